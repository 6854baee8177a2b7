//! Finds the evidence for a mutant's outcome.

use std::collections::BTreeSet;

use audit::run::{Proof, Run, needed};
use audit::statuses::ObligationVerdict;
use solver::backend::UnknownReason;
use vcgen::obligation::{ProofTree, VacuitySubject};
use verdict::obligation::VacuityVerdict;
use verdict::theorem::TheoremStatus;

use super::Fate;

/// Describes the evidence for an outcome: an obligation, a theorem, contradictory premises or an internal
/// error.
pub(super) fn describe_outcome(run: &Run, outcome: Fate, first_failed: Option<String>) -> String {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return String::new();
    };
    match outcome {
        Fate::Survives | Fate::NoSpec => String::new(),
        Fate::Disagreement if !proof.verdicts.internal.is_empty() => proof.verdicts.internal.join("; "),
        Fate::Vacuous => describe_contradictions(proof, &decomposition.tree),
        Fate::Refuted | Fate::Disagreement => {
            first_refuted(proof, &decomposition.tree).or(first_failed).unwrap_or_default()
        }
        Fate::Undecided => {
            let failed = first_unproved_obligation(proof, &decomposition.tree).or(first_failed);
            failed.or_else(|| first_unproved_theorem(proof, &decomposition.tree)).unwrap_or_default()
        }
    }
}

fn first_refuted(proof: &Proof, tree: &ProofTree) -> Option<String> {
    let is_refuted = |verdict: &ObligationVerdict| matches!(verdict, ObligationVerdict::Refuted(_));
    let (idx, _) = proof.verdicts.obligations.iter().find(|(_, verdict)| is_refuted(verdict))?;
    Some(tree.obligations[*idx].id.clone())
}

/// The first failed obligation that a theorem needs, ignoring interrupted ones and blocked ones, whose proofs
/// depend on something unproved.
fn first_unproved_obligation(proof: &Proof, tree: &ProofTree) -> Option<String> {
    let needed = needed(proof);
    let is_failed = |verdict: &ObligationVerdict| match verdict {
        ObligationVerdict::Proved(_)
        | ObligationVerdict::Blocked { .. }
        | ObligationVerdict::Undecided(UnknownReason::Interrupted) => false,
        ObligationVerdict::Refuted(_)
        | ObligationVerdict::PossibleCounterexample(_)
        | ObligationVerdict::Undecided(_)
        | ObligationVerdict::Failed(_) => true,
    };
    let mut obligations = proof.verdicts.obligations.iter();
    let (idx, _) = obligations.find(|(idx, verdict)| needed.contains(idx) && is_failed(verdict))?;
    Some(tree.obligations[*idx].id.clone())
}

/// The first unproved theorem, or else the first vacuity check that could not be run.
fn first_unproved_theorem(proof: &Proof, tree: &ProofTree) -> Option<String> {
    let theorem = || {
        let mut theorems = tree.theorems.iter().zip(&proof.verdicts.theorems);
        theorems
            .find(|(_, verdict)| verdict.status != TheoremStatus::Proved)
            .map(|(plan, _)| plan.name.clone())
    };
    let check = || {
        let mut checks = tree.vacuity.iter().zip(&proof.verdicts.vacuity);
        let is_unchecked = |verdict: &VacuityVerdict| matches!(verdict, VacuityVerdict::NotChecked(_));
        checks
            .find(|(_, verdict)| is_unchecked(verdict))
            .map(|(check, _)| tree.obligations[check.obligation].id.clone())
    };
    theorem().or_else(check)
}

/// Describes the contradictions that the vacuity checks found.
fn describe_contradictions(proof: &Proof, tree: &ProofTree) -> String {
    let found = tree.vacuity.iter().zip(&proof.verdicts.vacuity).filter_map(|(check, verdict)| {
        let VacuityVerdict::Contradictory { .. } = verdict else {
            return None;
        };
        Some(match &check.subject {
            VacuitySubject::Assumptions => "the assumptions contradict each other".to_owned(),
            VacuitySubject::Action { branch, .. } => format!("`{branch}` is never enabled"),
            VacuitySubject::Initial { .. } => "there is no initial state".to_owned(),
        })
    });
    let found: BTreeSet<String> = found.collect();
    found.into_iter().collect::<Vec<_>>().join("; ")
}
