//! The model checker's two evaluators against the independent one of untyped TLA+, on values of the wrong shape and
//! on infinite sets. Any of them may fail to give a value, but no two may give different ones.

use checker::{Model, Named, Task, Value, interpret};
use lang::config::Config;
use lang::resolve::{UnparsedNames, resolve};
use project::model_check::{Prepared, prepare};
use tests::random_specs::Random;
use tests::untyped::evaluate::{Evaluator, Moment};
use tests::untyped::model::UntypedModel;

const N_MODULES: u64 = 20;
const N_FORMULAS: usize = 100;

/// In a template, `V` is a value, `S` a set and `F` a formula. The first few of each list have no holes.
const N_LEAVES: usize = 5;
const VALUES: &[&str] = &[
    "1",
    "<<1, 2>>",
    "<<2, 1, 0>>",
    "<<0>>",
    "[a |-> 1, b |-> 2]",
    "<<V, V>>",
    "<<V, V, V>>",
    "<<>>",
    r"[X \in 0..2 |-> V]",
    "[a |-> V]",
];
const SETS: &[&str] = &[
    "{}",
    "{0, 1}",
    "Nat",
    "{<<1, 2>>, <<2, 1>>}",
    "{<<1, 2, 3>>}",
    "{V}",
    "{V, V}",
    "Int",
    r"(S \X S)",
    r"(S \X S \X S)",
    "[S -> S]",
    "[a : S]",
    "(SUBSET S)",
    r"(S \cup S)",
    r"(S \cap S)",
    r"(S \ S)",
    "Seq(S)",
    "(IF F THEN S ELSE S)",
    // Whether these are finite shows only at run time.
    r"(CHOOSE X \in {S} : TRUE)",
    r"(CHOOSE X \in {Nat} : TRUE)",
    r"{<<X, Y>> \in S : X = V \/ TRUE}",
    r"{CHOOSE <<X, Y>> \in S \cup {<<0, 3>>} : Y = 3 /\ X = 0}",
    r"{Y : <<X, Y>> \in S}",
    r"(DOMAIN [<<X, Y>> \in S |-> 0])",
];
const FORMULAS: &[&str] = &[
    "TRUE",
    "FALSE",
    "1 = 1",
    "0 = 1",
    "IsFiniteSet({})",
    "IsFiniteSet(S)",
    r"IsFiniteSet(S \X S)",
    "IsFiniteSet([S -> S])",
    r"V \in S",
    "S = {}",
    r"(\E <<X, Y>> \in S : TRUE)",
    r"(\A <<X, Y>> \in S : X = Y)",
    r"(\E <<X, Y>> \in S : Y = 2)",
    r"S \subseteq S",
];

struct Generator {
    random: Random,
    n_names: usize,
}

impl Generator {
    fn fill(&mut self, templates: &[&str], depth: usize) -> String {
        let n_choices = if depth == 0 { N_LEAVES } else { templates.len() };
        let template = templates[self.random.below(n_choices)];
        self.n_names += 1;
        let suffix = self.n_names.to_string();

        let mut text = String::new();
        for piece in template.split_inclusive(|it: char| !it.is_alphabetic() && it != '\\') {
            let word = piece.trim_end_matches(|it: char| !it.is_alphabetic());
            text += &match word {
                "V" => self.fill(VALUES, depth - 1),
                "S" => self.fill(SETS, depth - 1),
                "F" => self.fill(FORMULAS, depth - 1),
                "X" | "Y" => [word, &suffix].concat(),
                _ => word.to_owned(),
            };
            text += &piece[word.len()..];
        }
        text
    }
}

#[test]
fn no_two_evaluators_disagree() {
    let (mut n_compared, mut disagreements) = (0, Vec::new());
    for seed in 0..N_MODULES {
        let mut generator = Generator { random: Random::new(seed), n_names: 0 };
        let formulas: Vec<String> = (0..N_FORMULAS).map(|it| generator.fill(FORMULAS, 2 + it % 2)).collect();
        let definitions = formulas.iter().enumerate().map(|(number, it)| format!("E{number} == {it}"));
        let definitions = Vec::from_iter(definitions).join("\n");
        let text =
            format!("---- MODULE Odd ----\nEXTENDS Integers, FiniteSets, Sequences\n{definitions}\n====\n");

        let mut loaded = project::load::load_text("Odd.tla", text, &[]).unwrap();
        let untyped = resolve(&loaded.root, &loaded.library, UnparsedNames::default()).value;
        let Prepared { module, settings } =
            prepare(&mut loaded.sources, &loaded.root, &loaded.library, &Config::default()).unwrap();
        let named = |name: String| Named { formula: module.names[&name].clone(), name };
        let constants: Vec<Named> = (0..N_FORMULAS).map(|number| named(format!("E{number}"))).collect();
        let model = Model::new(module, Task { constants: constants.clone(), ..Task::default() }, &settings);

        let mut independent = Evaluator::new(&untyped, UntypedModel::new(&untyped, &[], 1, seed).unwrap());
        for ((named, compiled), formula) in
            constants.iter().zip(model.evaluate_constants(100_000)).zip(&formulas)
        {
            let def = untyped.defs.iter().find(|def| def.name == named.name).unwrap();
            let Ok(expected) = independent.evaluate_formula(&def.body, Moment::FIRST) else { continue };
            for found in compiled.ok().into_iter().chain(interpret(&model, &named.formula, &[], &[]).ok()) {
                n_compared += 1;
                disagreements
                    .extend((found != Value::Bool(expected)).then(|| format!("{formula} is {expected}")));
            }
        }
    }
    assert!(disagreements.is_empty(), "{}", disagreements.join("\n"));
    assert!(n_compared > 2000, "only {n_compared} values were compared");
}
