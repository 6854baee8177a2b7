//! `--recheck`, which gives Z3 the formulas that decomposition proved or split without a solver. Z3 confirms
//! them for the specs, never disagrees with a correct decomposition, and detects an incorrect one.

use std::path::Path;

use audit::recheck::{RecheckOutcome, RecheckResults, RecheckedFormula, recheck_formulas, select_rechecks};
use budget::stop::Stop;
use harness::examples::{Coverage, Example, Survey};
use project::load::load_text;
use sorted_prover::decomposed::{Decomposed, RECHECKS, decompose};
use sorted_prover::solving::Solving;
use tests::expectations::{FILE, annotated_names, load, parse_expectations};
use tests::{Block, files, local_solving, read_file, root, soundness_blocks};
use vcgen::obligation::{Closed, ClosingMethod, ObligationIdx, ProofTree};

/// Budget for modules that are only checked for disagreements.
const SMALL: u32 = 50_000;

pub(crate) fn all() -> Vec<Example> {
    let mut all = vec![
        Example::new("recheck::a_wrongly_closed_case_is_detected", a_wrongly_closed_case_is_detected),
        Example::new("recheck::a_missing_case_is_detected", a_missing_case_is_detected),
    ];
    for (name, path) in files(&root().join("specs"), "pax") {
        let example = Example::new(format!("recheck::specs::{name}"), move || check_spec(&name, &path));
        all.push(example.ignore("long: repeats on a spec what `recheck::soundness` checks"));
    }

    let is_accepted = |block: &Block| parse_expectations(&block.text).refused.is_empty();
    let mut survey = Survey::default();
    let mut of_blocks = Vec::new();
    for Block { name, text } in soundness_blocks().into_iter().filter(is_accepted) {
        of_blocks.push(survey.example(format!("recheck::soundness::{name}"), move || check_block(&text)));
    }
    of_blocks.push(
        survey.total("recheck::soundness::total", |closed| closed.n_decided * 10 >= closed.n_claims * 8),
    );
    all.extend(
        of_blocks.into_iter().map(|example| example.ignore("ci: a second check of the soundness suite")),
    );
    all
}

fn check_spec(name: &str, path: &Path) {
    let problem = read(&path.display().to_string(), &read_file(path));
    let rechecked = recheck(&problem, None);
    let (n_confirmed, n_closed) = rechecked.closed_counts();
    assert_eq!(disagreements(&rechecked), "");
    let is_small = ["ado", "atomic_calls", "consensus", "consensus_decides", "voting"].contains(&name);
    // Decomposition has little to do for a spec with written proofs.
    let n_least = match name {
        _ if is_small => 8,
        "multipaxos_steps" => 40,
        _ => 100,
    };
    assert!(n_closed > n_least, "only {n_closed} obligations are closed");
    // Obligations that depend on cardinalities or sequence lengths may remain unconfirmed, because the
    // solver receives only some of their axioms.
    let n_allowed = match name {
        "consensus" | "consensus_decides" => 2,
        "ado" => 7,
        "ado_calls" => 8,
        "replicated_calls" => 19,
        _ => 0,
    };
    assert!(n_closed - n_confirmed <= n_allowed, "{n_confirmed} of {n_closed} are confirmed");
}

fn check_block(block: &str) -> Coverage {
    let problem = decompose(problem::pose(Path::new(FILE), load(block)), RECHECKS);
    let rechecked = recheck(&problem, Some(SMALL));
    let is_disagreement =
        |whole: &&RecheckedFormula| matches!(whole.outcome, RecheckOutcome::Disagreement(_));
    let found: Vec<&str> =
        rechecked.formulas.iter().filter(is_disagreement).map(|whole| whole.id.as_str()).collect();
    // On the marked formulas, `--recheck` is known to raise a false alarm: without rewriting, the solver does not
    // know that equal sets or records are interchangeable, or what `ENABLED` means.
    assert_eq!(found, annotated_names(block, "recheck disagrees: "), "{}", disagreements(&rechecked));
    assert!(!rechecked.formulas.iter().any(|whole| matches!(whole.outcome, RecheckOutcome::Failed(_))));
    let (n_decided, n_claims) = rechecked.closed_counts();
    Coverage { n_decided, n_claims }
}

/// A module in which neither action preserves the invariant, and each affects only one conjunct.
const BROKEN: &str = r"
---- MODULE M ----
EXTENDS Integers
VARIABLES x, y, s
Init == x = 0 /\ y = 0 /\ s = {}
Up == x' = x - 1 /\ UNCHANGED <<y, s>>
Add == s' = s \cup {x - 1} /\ UNCHANGED <<x, y>>
Next == Up \/ Add
Spec == Init /\ [][Next]_<<x, y, s>>
Inv == x >= 0 /\ \A n \in s : n >= 0
THEOREM Spec => []Inv
====
";

fn a_wrongly_closed_case_is_detected() {
    let decomposed = read("M.pax", BROKEN);
    assert_eq!(disagreements(&recheck(&decomposed, None)), "");
    for means in [ClosingMethod::Frame, ClosingMethod::Increment, ClosingMethod::Rewriting] {
        for id in ["step.Up.Inv.1", "step.Add.Inv.2.new"] {
            let mut decomposed = read("M.pax", BROKEN);
            let tree = &mut decomposed.decomposition.as_mut().expect("no errors").tree;
            let false_one = find_obligation(tree, id);
            assert!(tree.obligations[false_one].closed.is_none(), "{id} is false");
            tree.obligations[false_one].closed = Some(Closed { means, used: Vec::new() });
            assert_ne!(disagreements(&recheck(&decomposed, None)), "", "{id}");
        }
    }
}

fn a_missing_case_is_detected() {
    let mut decomposed = read("M.pax", BROKEN);
    let tree = &mut decomposed.decomposition.as_mut().expect("no errors").tree;
    let forgotten = find_obligation(tree, "step.Add.Inv.2.new");
    for recheck in &mut tree.rechecks {
        recheck.cases.retain(|(case, _)| *case != forgotten);
    }
    assert_ne!(disagreements(&recheck(&decomposed, None)), "");
}

fn find_obligation(tree: &ProofTree, id: &str) -> ObligationIdx {
    let mut all = tree.obligations.iter_enumerated();
    all.find(|(_, obligation)| obligation.id.ends_with(id)).expect("the case").0
}

fn read(name: &str, text: &str) -> Decomposed {
    let loaded = load_text(name, text.to_owned(), &[root().join("specs")]).expect("readable files");
    decompose(problem::pose(name.as_ref(), loaded), RECHECKS)
}

fn recheck(decomposed: &Decomposed, rlimit: Option<u32>) -> RecheckResults {
    let decomposition = decomposed.decomposition.as_ref().expect("no errors");
    let stop = Stop::default();
    let solving = Solving { rlimit, ..local_solving(&stop) };
    let wanted = select_rechecks(decomposition, &|_| true);
    recheck_formulas(decomposition, &wanted, &solving).expect("no I/O errors")
}

/// Lists the rechecks for which Z3 found a model or reported an error.
fn disagreements(rechecked: &RecheckResults) -> String {
    let found = rechecked.formulas.iter().filter_map(|whole| match &whole.outcome {
        RecheckOutcome::Disagreement(model) => Some(format!("{}\n{model}", whole.id)),
        RecheckOutcome::Failed(error) => Some(format!("{}: {error}", whole.id)),
        RecheckOutcome::Confirmed
        | RecheckOutcome::ConfirmedForOldElements
        | RecheckOutcome::DependsOn(_)
        | RecheckOutcome::NotConfirmed(_) => None,
    });
    found.collect::<Vec<_>>().join("\n")
}
