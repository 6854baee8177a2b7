//! Random finite systems with a random liveness property. The model checker decides the property, and a
//! property with a lasso must not be proved: neither by the search, nor by the proof of a similar system.
//!
//! `PAXPROVE_LIVENESS=N` sets the number of systems.

use checker::Outcome;
use engine::driver::Request;
use engine::options::Options;
use tests::random_specs::Random;
use tests::{Setup, prove, read};
use vcgen::decompose::Approach;
use verdict::gate::Demand;
use verdict::theorem::TheoremStatus;

use super::{is_confirmed, prove_with, status};

const N_SYSTEMS: u64 = 30;

/// Predicates and assignments; `p` is the parameter of an action, or a name that the property fixes.
const PREDICATES: [&str; 14] = [
    "x = 0",
    "x = 2",
    "x > 0",
    "x < 2",
    "b",
    "~b",
    "x # 1",
    "s = {}",
    "s = P",
    "s # P",
    "p \\in s",
    "p \\notin s",
    "x = p",
    "b /\\ x = 1",
];
const OF_X: [&str; 8] = [
    "x' = x",
    "x' = x",
    "x' = x",
    "x < 2 /\\ x' = x + 1",
    "x > 0 /\\ x' = x - 1",
    "x' = 0",
    "x' = p",
    "x' \\in {x, 2}",
];
const OF_B: [&str; 6] = ["b' = b", "b' = b", "b' = b", "b' = ~b", "b' = TRUE", "b' = FALSE"];
const OF_S: [&str; 6] =
    ["s' = s", "s' = s", "s' = s", "s' = s \\cup {p}", "s' = s \\cup {p}", "s' = s \\ {p}"];
const SUBSCRIPTS: [&str; 6] = ["vars", "vars", "vars", "vars", "x", "<<b, s>>"];
/// Formulas about the action `A`, the subscript `V`, and the predicates `Q` and `R`.
const FAIRNESS: [&str; 8] = [
    "\\A p \\in P : WF_V(A(p))",
    "\\A p \\in P : WF_V(A(p))",
    "\\A p \\in P : SF_V(A(p))",
    "\\A p \\in P : SF_V(A(p))",
    "WF_V(\\E p \\in P : A(p))",
    "SF_V(\\E p \\in P : A(p))",
    "\\E p \\in P : WF_V(A(p))",
    "\\A p \\in P : (Q) ~> (R)",
];
const PROPERTIES: [&str; 10] = [
    "\\A p \\in P : <>(Q)",
    "\\A p \\in P : (Q) ~> (R)",
    "\\A p \\in P : (Q) ~> (R)",
    "\\A p \\in P : []<>(Q)",
    "\\A p \\in P : <>[](Q)",
    "\\A p \\in P : <>[](Q) \\/ []<>(R)",
    "\\A p \\in P : []<>(Q) => []<>(R)",
    "\\A p \\in P : WF_V(A(p))",
    "\\A p \\in P : SF_V(A(p))",
    "\\A p \\in P : []<><<A(p)>>_V",
];
const N_ACTIONS: usize = 3;
const N_CHOICES: usize = 40;

/// The text of the system that a list of numbers encodes. Changing one number changes one detail.
fn system(choices: &[usize], suffix: &str) -> String {
    let mut choices = choices.iter();
    let mut pick = |texts: &[&'static str]| texts[choices.next().expect("enough choices") % texts.len()];
    let mut actions = Vec::new();
    let mut formulas = Vec::new();
    for (position, forms) in [&FAIRNESS[..], &FAIRNESS, &FAIRNESS, &PROPERTIES].into_iter().enumerate() {
        let action = format!("(Act{}{suffix}(p))", position % N_ACTIONS);
        let parts = [("A(p)", action.as_str()), ("_V", &format!("_{}", pick(&SUBSCRIPTS)))];
        let form = pick(forms).replace('Q', pick(&PREDICATES)).replace('R', pick(&PREDICATES));
        formulas.push(parts.iter().fold(form, |form, part| form.replace(part.0, part.1)));
    }
    for action in 0..N_ACTIONS {
        let guard =
            if pick(&["guard", "guard", ""]).is_empty() { pick(&["TRUE"]) } else { pick(&PREDICATES) };
        let conjuncts = [guard, pick(&OF_X), pick(&OF_B), pick(&OF_S)].join(" /\\ ");
        actions.push(format!("Act{action}{suffix}(p) == {conjuncts}\n"));
    }
    // A fair action need not be a step of `Next`.
    let last = pick(&["2", "2", "2", "1"]);
    let next = format!("\\E p \\in P : Act0{suffix}(p) \\/ Act1{suffix}(p) \\/ Act{last}{suffix}(p)");
    let init = format!(
        "{} /\\ {} /\\ s = {{}}",
        pick(&["x = 0", "x = 2", "x \\in 0..2"]),
        pick(&["b = FALSE", "b \\in BOOLEAN"])
    );
    let fairness = formulas[..N_ACTIONS].join(") /\\ (");
    let (text, property) = (actions.concat(), &formulas[N_ACTIONS]);
    format!("{text}Spec{suffix} == {init} /\\ [][{next}]_vars /\\ ({fairness})\nLive{suffix} == {property}\n")
}

/// Whether the model checker finds a behavior of a specification that violates a property.
fn has_lasso(text: &str, specification: &str, property: &str) -> bool {
    let decomposed = read("Random.tla", text, &[]);
    let mut sources = decomposed.problem.sources.clone();
    let config = format!("SPECIFICATION {specification} PROPERTY {property} CHECK_DEADLOCK FALSE");
    let config = lang::config::parse(sources.add("Random.cfg", config.as_str()), &config).value;
    let model = project::model_check::compile(
        &mut sources,
        &decomposed.problem.ast,
        &decomposed.problem.library,
        &config,
    )
    .expect("a model");
    match checker::check(&model, &checker::Options::default()).outcome {
        Outcome::Complete => false,
        Outcome::Violation(_) => true,
        other @ (Outcome::Stopped(_) | Outcome::EvaluationError(..)) => panic!("{other:?} in\n{text}"),
    }
}

#[derive(Debug, Default)]
struct Tally {
    /// The number of true properties, other than those that are reported as vacuous.
    valid: u64,
    /// The number of systems that are reported to have no fair behavior.
    vacuous: u64,
    proved: u64,
    confirmed: u64,
    invalid: u64,
    /// The number of false variants that were given the proof of their original.
    transplanted: u64,
}

fn check(seed: u64, tally: &mut Tally) {
    let mut random = Random::new(seed);
    let choices: Vec<usize> = (0..N_CHOICES).map(|_| random.below(840)).collect();
    let module = |variant: &[usize], theorems: &str| {
        let header = "---- MODULE Random ----\nEXTENDS Integers\nVARIABLES x, b, s\nvars == <<x, b, s>>\nP == 1..2\nNever == []<>(x = 3)\n";
        format!("{header}{}{}{theorems}====\n", system(&choices, "A"), system(variant, "B"))
    };
    let is_false = has_lasso(&module(&choices, ""), "SpecA", "LiveA");
    let variants = (0..if is_false { 0 } else { 10 }).map(|_| {
        let mut variant = choices.clone();
        variant[random.below(N_CHOICES)] = random.below(840);
        variant
    });
    let variant = variants.into_iter().find(|variant| has_lasso(&module(variant, ""), "SpecB", "LiveB"));
    let theorems = "THEOREM A == SpecA => LiveA\n".to_owned()
        + if variant.is_some() { "THEOREM B == SpecB => LiveB\n" } else { "" };
    let text = module(variant.as_ref().unwrap_or(&choices), &theorems);
    let request = Request { kernel: Demand::Usual, ..read("Random.tla", &text, &[]).into() };
    let work = Options::default().search_time();
    let run = prove(request, &Setup { search: work, learning: work, ..Setup::default() });
    let is_proved = status(&run, "A") == TheoremStatus::Proved;
    assert!(!(is_proved && is_false), "seed {seed}: `A` is proved, but has a lasso:\n{text}");
    let is_vacuous = status(&run, "A") == TheoremStatus::Vacuous;
    assert!(
        !(is_vacuous && has_lasso(&text, "SpecA", "Never")),
        "seed {seed}: `A` has a fair behavior:\n{text}"
    );
    tally.vacuous += u64::from(is_vacuous);
    tally.invalid += u64::from(is_false);
    tally.valid += u64::from(!is_false && !is_vacuous);
    tally.proved += u64::from(is_proved);
    tally.confirmed +=
        u64::from(is_proved && run.proof.iter().flat_map(|it| &it.kernel).any(|it| it.confirms("A")));
    let Some(decomposition) = run.decomposition.as_ref().filter(|_| variant.is_some()) else { return };
    assert_ne!(status(&run, "B"), TheoremStatus::Proved, "seed {seed}: `B` has a lasso:\n{text}");
    let of_original =
        decomposition.tree.liveness.iter().filter(|goal| goal.id.0 == decomposition.tree.theorems[0].fact);
    let liveness = of_original.filter_map(|goal| Some((goal.id.1, goal.proof.clone()?))).collect();
    tally.transplanted += u64::from(is_proved);
    let transplanted =
        prove_with(read("Random.tla", &text, &[]), &Approach { liveness, ..Approach::default() });
    assert_ne!(
        status(&transplanted, "B"),
        TheoremStatus::Proved,
        "seed {seed}: the proof of `A` proves `B`:\n{text}"
    );
    assert!(!is_confirmed(&transplanted, "B"), "seed {seed}: the kernel confirms `B`:\n{text}");
}

#[test]
fn no_property_with_a_lasso_is_proved() {
    let n_systems =
        std::env::var("PAXPROVE_LIVENESS").map_or(N_SYSTEMS, |text| text.parse().expect("a number"));
    let mut tally = Tally::default();
    for seed in 0..n_systems {
        check(seed, &mut tally);
    }
    eprintln!("{tally:?}");
    assert!(tally.invalid > 0 && tally.transplanted > 0, "{tally:?}");
    assert!(10 * tally.confirmed >= 9 * tally.proved, "the kernel confirms too few proofs: {tally:?}");
    assert!(10 * tally.proved >= 9 * tally.valid, "too few true properties are proved: {tally:?}");
}
