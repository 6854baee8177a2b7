//! `--recheck`, which gives Z3 the formulas that decomposition proved or split without a solver. Z3 confirms
//! them for the specs, never disagrees with a correct decomposition, and detects an incorrect one.

use engine::attempt::Solving;
use engine::driver::{Front, Until, front};
use engine::load::load_text;
use engine::recheck::{RecheckOutcome, RecheckResults, recheck_formulas, select_rechecks};
use engine::resources::StageTimes;
use engine::stop::Stop;
use tests::{examples, files, local_solving, read_file, root};
use vcgen::obligation::{Closed, ClosingMethod, ObligationIdx, ProofTree};

/// Budget for modules that are only checked for disagreements.
const SMALL: u32 = 50_000;

#[test]
fn closed_obligations_of_the_specs_are_confirmed() {
    for (name, path) in files(&root().join("specs"), "pax") {
        let front = read(&path.display().to_string(), &read_file(&path));
        let rechecked = recheck(&front, None);
        let (n_confirmed, n_closed) = rechecked.closed_counts();
        assert_eq!(disagreements(&rechecked), "", "{name}");
        let at_least =
            if ["ado", "atomic_calls", "consensus", "consensus_decides", "voting"].contains(&name.as_str()) {
                8
            } else {
                100
            };
        assert!(n_closed > at_least, "{name}: only {n_closed} obligations are closed");
        // Obligations that depend on cardinalities or sequence lengths may remain unconfirmed, because the
        // solver receives only some of their axioms.
        let n_allowed = match name.as_str() {
            "consensus" | "consensus_decides" => 2,
            "ado" => 7,
            "ado_calls" => 8,
            _ => 0,
        };
        assert!(n_closed - n_confirmed <= n_allowed, "{name}: {n_confirmed} of {n_closed}");
    }
}

#[test]
fn correct_decompositions_have_no_disagreements() {
    let mut problems = Vec::new();
    let mut counts = (0, 0);
    let pages = files(&root().join("tests/soundness"), "md");
    let of_pages = pages.into_iter().flat_map(|(name, path)| {
        let blocks = examples(&read_file(&path)).into_iter().enumerate();
        blocks.map(move |(number, block)| (format!("{name} {number}"), block)).collect::<Vec<_>>()
    });
    for (name, text) in of_pages {
        let front = read(&format!("{name}.pax"), &text);
        if front.decomposition.is_none() {
            continue;
        }
        let rechecked = recheck(&front, Some(SMALL));
        let (n_confirmed, n_closed) = rechecked.closed_counts();
        counts = (counts.0 + n_confirmed, counts.1 + n_closed);
        let found = disagreements(&rechecked);
        if !found.is_empty() {
            problems.push(format!("{name}:\n{found}"));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
    assert!(counts.0 * 10 >= counts.1 * 8, "{} of {}", counts.0, counts.1);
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

#[test]
fn a_wrongly_closed_case_is_detected() {
    let front = read("M.pax", BROKEN);
    assert_eq!(disagreements(&recheck(&front, None)), "");
    for means in [ClosingMethod::Frame, ClosingMethod::Increment, ClosingMethod::Rewriting] {
        for id in ["step.Up.Inv.1", "step.Add.Inv.2.new"] {
            let mut front = read("M.pax", BROKEN);
            let tree = &mut front.decomposition.as_mut().expect("no errors").tree;
            let false_one = find_obligation(tree, id);
            assert!(tree.obligations[false_one].closed.is_none(), "{id} is false");
            tree.obligations[false_one].closed = Some(Closed { means, used: Vec::new() });
            assert_ne!(disagreements(&recheck(&front, None)), "", "{id}");
        }
    }
}

#[test]
fn a_missing_case_is_detected() {
    let mut front = read("M.pax", BROKEN);
    let tree = &mut front.decomposition.as_mut().expect("no errors").tree;
    let forgotten = find_obligation(tree, "step.Add.Inv.2.new");
    for recheck in &mut tree.rechecks {
        recheck.cases.retain(|(case, _)| *case != forgotten);
    }
    assert_ne!(disagreements(&recheck(&front, None)), "");
}

fn find_obligation(tree: &ProofTree, id: &str) -> ObligationIdx {
    let mut all = tree.obligations.iter_enumerated();
    all.find(|(_, obligation)| obligation.id.ends_with(id)).expect("the case").0
}

fn read(name: &str, text: &str) -> Front {
    let loaded = load_text(name, text.to_owned(), &[root().join("specs")]).expect("readable files");
    front(name.as_ref(), loaded, StageTimes::default(), Until::Rechecks)
}

fn recheck(front: &Front, rlimit: Option<u32>) -> RecheckResults {
    let decomposition = front.decomposition.as_ref().expect("no errors");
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
