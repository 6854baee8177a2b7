//! The answers for the leaves of written proofs.

use audit::run::Run;
use problem::proof::STEPS;
use problem::written::{CheckedLeaf, LeafAnswer};
use verdict::record::{STEP_ANSWERS, WrittenStep};
use verdict::wording::counted;

pub(super) fn step(leaf: &CheckedLeaf) -> WrittenStep {
    WrittenStep {
        theorem: leaf.theorem.clone(),
        path: leaf.path.clone(),
        span: leaf.span,
        is_condition: leaf.is_condition,
        answer: leaf.answer.name(),
        missing: if let LeafAnswer::LacksCitation(missing) = &leaf.answer {
            Some(missing.clone())
        } else {
            None
        },
        values: if let LeafAnswer::False(values) = &leaf.answer { Some(values.clone()) } else { None },
        rlimit: leaf.rlimit,
    }
}

/// `12 written steps: 11 proved, 1 false`
pub(super) fn note(run: &Run) -> Option<String> {
    let leaves = run.checked_leaves();
    let count = |(name, words): &(&str, &str)| {
        Some(leaves.iter().filter(|it| it.answer.name() == *name).count())
            .filter(|n| *n > 0)
            .map(|n| format!("{n} {words}"))
    };
    let counts: Vec<String> = STEP_ANSWERS.iter().filter_map(count).collect();
    (!counts.is_empty()).then(|| format!("{}: {}", counted(leaves.len(), "written step"), counts.join(", ")))
}

/// What the conclusion says of the steps that do not hold, and of replacements.
pub(super) fn clauses(run: &Run) -> Vec<String> {
    let mut clauses = Vec::new();
    let n_open = run.checked_leaves().iter().filter(|leaf| !leaf.answer.holds()).count();
    if n_open > 0 {
        clauses.push(format!("{} not proved", counted(n_open, "written step")));
    }
    if is_as_written(run) {
        clauses.push("written proofs are about the module without replacements".to_owned());
    }
    clauses
}

/// Whether a written proof counts although the configuration replaces definitions, which it does not know of.
pub(super) fn is_as_written(run: &Run) -> bool {
    let has_replaced = run.ledger.written().is_some_and(|written| written.has_replaced_definitions);
    let mut proofs = run.proof.iter().flat_map(|proof| proof.verdicts.kernel.proofs.values());
    proofs.any(|it| it.proof.method == STEPS) && has_replaced
}
