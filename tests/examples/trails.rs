//! Tests of trails, the recorded transformations from a formula to its obligations, which `paxprove explain`
//! shows. Recording does not change the obligations, and every recorded equation is valid.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::atomic::AtomicBool;

use harness::examples::{Coverage, Example, Survey};
use lang::sort::Sort;
use lang::typed::alpha::{Key, key};
use lang::typed::{Expr, ExprKind};
use project::load::load_text;
use solver::discharge::{Hooks, Job, discharge};
use sorted_prover::attempt::{Finding, attempt_from_result, verification_condition};
use sorted_prover::decomposed::{Decomposed, RECHECKS, TRAILS, decompose};
use tests::expectations::{FILE, module};
use tests::{Block, examples, files, read_file, root, soundness_blocks, z3};
use vcgen::decompose::{Decomposition, Extras, rewrite_step_obligation};
use vcgen::lower::is_complete_encoding;
use vcgen::obligation::{Obligation, Recheck};
use vcgen::trail::Move;
use vcgen::{expr, print};

/// Budgets for the equations of the specs, and for equations that may remain undecided.
const BUDGET: u32 = 200_000;
const SMALL: u32 = 50_000;
const LARGER: &str = "long: repeats on larger specs what the other tests check";

pub(crate) fn all() -> Vec<Example> {
    let mut all = vec![
        Example::new("trails::a_false_equation_is_detected", a_false_equation_is_detected),
        Example::new("trails::an_obligation_that_shares_subexpressions_is_unchanged", || {
            let text = read_file(&root().join("specs/broken/cas_lock_on_ado_impatient.pax"));
            assert!(compare_obligations(&text).n_decided > 0);
        }),
    ];
    all.extend(unchanged_obligations().into_iter().map(|example| example.ignore(LARGER)));

    for (name, path) in files(&root().join("specs"), "pax") {
        let test_name = format!("trails::equations::{name}");
        all.push(
            Example::new(test_name, move || each_equation_holds(&name, &read_file(&path))).ignore(LARGER),
        );
    }

    let mut survey = Survey::default();
    let mut sampled = Vec::new();
    for Block { name, text } in soundness_blocks() {
        sampled.push(
            survey.example(format!("trails::sample::{name}"), move || no_sampled_equation_is_false(&text)),
        );
    }
    sampled.push(survey.total("trails::sample::total", |total| {
        total.n_decided > 800 && (total.n_claims - total.n_decided) * 100 <= 8 * total.n_decided
    }));
    all.extend(
        sampled.into_iter().map(|example| example.ignore("ci: a second check of the soundness suite")),
    );
    all
}

/// A test for each spec and example, that its obligations are the same with trails as without.
fn unchanged_obligations() -> Vec<Example> {
    let mut modules = Vec::new();
    for folder in ["specs", "specs/broken", "tests/golden", "tests/mutants"] {
        for (name, path) in files(&root().join(folder), "pax") {
            modules.push((format!("{}::{name}", folder.replace('/', "::")), read_file(&path)));
        }
    }
    for (code, path) in files(&root().join("docs/errors"), "md") {
        for (number, example) in (1..).zip(examples(&read_file(&path))) {
            modules.push((format!("errors::{code}::{number}"), example));
        }
    }
    modules.extend(soundness_blocks().into_iter().map(|block| (block.name, module(&block.text))));

    let mut survey = Survey::default();
    let mut all = Vec::new();
    for (name, text) in modules {
        all.push(survey.example(format!("trails::unchanged::{name}"), move || compare_obligations(&text)));
    }
    all.push(survey.total("trails::unchanged::total", |total| total.n_decided > 3_000));
    all
}

fn read(name: &str, text: &str, extras: Extras) -> Decomposed {
    let folders = [root().join("specs"), root().join("tests/soundness/modules")];
    let loaded = load_text(name, text.to_owned(), &folders).expect("readable files");
    decompose(problem::pose(Path::new(name), loaded), extras)
}

/// Asserts that a module has the same obligations with trails as without, and counts the trails.
fn compare_obligations(text: &str) -> Coverage {
    let [plain, with_trails] = [RECHECKS, TRAILS].map(|extras| read(FILE, text, extras));
    assert_eq!(plain.problem.diagnostics, with_trails.problem.diagnostics);
    let (Some(plain), Some(with_trails)) = (plain.decomposition, with_trails.decomposition) else {
        return Coverage::default();
    };
    assert_eq!(print::tree(&plain.tree), print::tree(&with_trails.tree));

    // Canonical forms (keys) include free variables, so this also checks that recording a trail creates
    // no fresh names.
    let [expected, other] = [&plain, &with_trails]
        .map(|it| it.tree.obligations.iter().map(summarize_obligation).collect::<Vec<_>>());
    assert!(expected == other, "the obligations differ");
    let [expected, other] =
        [&plain, &with_trails].map(|it| it.tree.rechecks.iter().map(summarize_recheck).collect::<Vec<_>>());
    assert!(expected == other, "the rechecks differ");
    assert_eq!(plain.program.all_locals().len(), with_trails.program.all_locals().len());
    assert!(plain.tree.trails.is_empty());

    let n_trails = with_trails.tree.trails.len();
    Coverage { n_decided: n_trails, n_claims: n_trails }
}

/// Returns a comparable summary of an obligation: its metadata and the canonical forms of its formulas.
fn summarize_obligation(it: &Obligation) -> (String, Vec<Key>) {
    let hypotheses = it.hypotheses.iter();
    let labels: Vec<_> = hypotheses
        .clone()
        .map(|hypothesis| (&hypothesis.label, hypothesis.tier, &hypothesis.sources))
        .collect();
    let words =
        format!("{} {:?} {:?} {:?} {:?} {labels:?}", it.id, it.kind, it.closed, it.dependencies, it.effort);
    (words, hypotheses.map(|hypothesis| key(&hypothesis.formula)).chain([key(&it.goal)]).collect())
}

fn summarize_recheck(it: &Recheck) -> (String, Vec<Key>) {
    let (words, mut keys) = summarize_obligation(&it.whole);
    keys.extend(it.cases.iter().map(|(_, stated)| key(stated)).chain(it.rest.iter().map(key)));
    (words, keys)
}

/// Visits each transformation and, recursively, those that justify it.
fn visit_moves(moves: &[Move], visit: &mut dyn FnMut(&Move)) {
    for trail_move in moves {
        visit(trail_move);
        visit_moves(&trail_move.justification, visit);
    }
}

/// Returns the distinct equations of a module's trails, with `as_after` applied to each right-hand side.
fn equations(with_trails: &Decomposition, as_after: &dyn Fn(&Expr) -> Expr) -> Vec<(String, Obligation)> {
    let mut seen: BTreeSet<(Key, Key, Vec<Key>)> = BTreeSet::new();
    let mut found = Vec::new();
    for (idx, trail) in &with_trails.tree.trails {
        let id = &with_trails.tree.obligations[*idx].id;
        visit_moves(&trail.moves, &mut |trail_move| {
            let known = trail_move.known.iter().map(key).collect();
            if !seen.insert((key(&trail_move.before), key(&trail_move.after), known)) {
                return;
            }
            let trail_move = &Move { after: as_after(&trail_move.after), ..trail_move.clone() };
            if let Some(equation) =
                rewrite_step_obligation(&with_trails.program, format!("{id} {}", found.len()), trail_move)
            {
                let [before, after] = [&trail_move.before, &trail_move.after]
                    .map(|it| print::formula(&with_trails.program, it));
                let text = format!(
                    "{id}: {}:\n    {before}\n    {after}",
                    trail_move.describe(&with_trails.program)
                );
                found.push((text, equation));
            }
        });
    }
    found
}

/// Z3's results for a set of equations.
#[derive(Default)]
struct EquationResults {
    n_proved: usize,
    n_undecided: usize,
    /// Equations with a countermodel or a solver error.
    wrong: Vec<String>,
}

/// Whether the goal has a set such as `{<<>>}`. The solver is not told that functions with the same values are members
/// of the same sets.
fn lists_functions(equation: &Obligation) -> bool {
    let is_function = |item: &Expr| matches!(item.sort, Sort::Function(..));
    expr::any(
        &equation.goal,
        &mut |it| matches!(&it.kind, ExprKind::SetEnum(items) if items.iter().any(is_function)),
    )
}

fn check_equations(
    with_trails: &Decomposition,
    equations: &[(String, Obligation)],
    rlimit: u32,
) -> EquationResults {
    let job = |(_, equation): &(String, Obligation)| {
        Job::new(&equation.id, verification_condition(&with_trails.program, equation, Some(rlimit)))
    };
    let jobs: Vec<Job> = equations.iter().map(job).collect();
    let limits = tests::local_limits();
    let results = discharge(&jobs, 2, limits, &|_| z3(), &AtomicBool::new(false), Hooks::NONE);
    let mut outcome = EquationResults::default();
    for ((job, result), (text, equation)) in jobs.iter().zip(results).zip(equations) {
        match attempt_from_result(&job.vc, result).finding {
            Finding::Proved { .. } => outcome.n_proved += 1,
            // The solver receives only some axioms about cardinalities and out-of-domain values.
            Finding::PossibleCounterexample { .. }
                if !is_complete_encoding(equation) || lists_functions(equation) =>
            {
                outcome.n_undecided += 1;
            }
            Finding::PossibleCounterexample { model } => outcome.wrong.push(format!("{text}\n{model}")),
            Finding::Unknown(_) => outcome.n_undecided += 1,
            Finding::Failed(error) => outcome.wrong.push(format!("{text}\n{error}")),
        }
    }
    outcome
}

fn each_equation_holds(name: &str, text: &str) {
    let with_trails = read(name, text, TRAILS).decomposition.expect("a module without errors");
    let found = equations(&with_trails, &|after| after.clone());
    let EquationResults { n_proved, n_undecided, wrong } = check_equations(&with_trails, &found, BUDGET);
    assert_eq!(wrong, Vec::<String>::new());
    assert!(n_proved >= 9 && n_undecided * 100 <= 4 * n_proved, "{n_undecided} of {}", found.len());
}

/// Checks the first equation of each rule, since the others are mostly alike.
fn no_sampled_equation_is_false(block: &str) -> Coverage {
    let Some(with_trails) = read(FILE, &module(block), TRAILS).decomposition else {
        return Coverage::default();
    };
    let mut found = equations(&with_trails, &|after| after.clone());
    let mut rules = BTreeSet::new();
    found.retain(|(text, _)| {
        let heading = text.lines().next().unwrap_or_default();
        rules.insert(heading.split_once(": ").map(|(_, rule)| rule.to_owned()))
    });

    let results = check_equations(&with_trails, &found, SMALL);
    assert_eq!(results.wrong, Vec::<String>::new());
    Coverage { n_decided: results.n_proved, n_claims: found.len() }
}

fn a_false_equation_is_detected() {
    let path = root().join("specs/voting.pax");
    let with_trails =
        read("voting", &read_file(&path), TRAILS).decomposition.expect("a module without errors");
    let negated = |after: &Expr| if after.sort == Sort::Bool { expr::not(after) } else { after.clone() };
    let mut found = equations(&with_trails, &negated);
    found.retain(|(_, equation)| matches!(equation.goal.kind, ExprKind::Iff(..)));
    // A false equation uses up its budget, and a sample shows as much as all of them.
    let found: Vec<(String, Obligation)> = found.into_iter().step_by(5).collect();
    let EquationResults { n_proved, n_undecided: _, wrong } = check_equations(&with_trails, &found, SMALL);
    // Under contradictory hypotheses, a negated equation holds too.
    let absurd = |(text, equation): &(String, Obligation)| {
        (text.clone(), Obligation { goal: expr::bool(false, equation.span), ..equation.clone() })
    };
    assert_eq!(
        n_proved,
        check_equations(&with_trails, &found.iter().map(absurd).collect::<Vec<_>>(), SMALL).n_proved
    );
    assert!(wrong.len() * 3 > found.len(), "{} of {}", wrong.len(), found.len());
}
