//! Chooses the alternative of each theorem to try next, and the one to report.
//!
//! An *alternative* is one way to prove a theorem, such as induction. In a refinement, an alternative has a
//! *part* for each branch (case) of the action, and each *candidate* proof of a part names an abstract step
//! that the branch may simulate.

use std::collections::{BTreeMap, BTreeSet};

use vcgen::decompose::{BY_STEPS, Decomposition};
use vcgen::obligation::{ObligationIdx, Part, ProofTree, TheoremPlan};

use crate::attempt::{Attempt, Finding};
use crate::select::Selection;
use crate::verdict::{self, AlternativeChoices, ChosenAlternative, TheoremStatus, Verdicts};

/// The alternatives of a theorem that have a selected obligation.
pub(super) fn choices(
    decomposition: &Decomposition,
    selection: &Selection,
    theorem_idx: usize,
) -> Vec<usize> {
    let plan = &decomposition.tree.theorems[theorem_idx];
    let is_selected = |idx: &usize| {
        let chosen = ChosenAlternative::first_candidates(&decomposition.tree, selection, plan, *idx);
        !verdict::selected_obligations(decomposition, selection, theorem_idx, &chosen).is_empty()
    };
    (0..plan.alternatives.len()).filter(is_selected).collect()
}

pub(super) fn first_choice(decomposition: &Decomposition, selection: &Selection) -> AlternativeChoices {
    (0..decomposition.tree.theorems.len())
        .map(|theorem_idx| {
            let first = choices(decomposition, selection, theorem_idx).first().copied().unwrap_or(0);
            ChosenAlternative::first_candidates(
                &decomposition.tree,
                selection,
                &decomposition.tree.theorems[theorem_idx],
                first,
            )
        })
        .collect()
}

/// Advances the theorems that are not proved: each unproved part to its next candidate, or else the theorem
/// to its next alternative. Blocked theorems advance only when no other can, and those in `waiting` not at
/// all. Returns whether any advanced.
pub(super) fn next_choice(
    decomposition: &Decomposition,
    selection: &Selection,
    attempts: &BTreeMap<ObligationIdx, Attempt>,
    verdicts: &Verdicts,
    waiting: &BTreeSet<String>,
    choice: &mut AlternativeChoices,
) -> bool {
    let is_failed =
        |status: &TheoremStatus| matches!(status, TheoremStatus::NotProved(_) | TheoremStatus::Refuted(_));
    let is_blocked = |status: &TheoremStatus| matches!(status, TheoremStatus::Blocked { .. });
    for is_due in [is_failed as fn(&TheoremStatus) -> bool, is_blocked] {
        let mut has_moved = false;
        for (theorem_idx, verdict) in verdicts.theorems.iter().enumerate() {
            let plan = &decomposition.tree.theorems[theorem_idx];
            if !is_due(&verdict.status) || waiting.contains(&plan.name) {
                continue;
            }
            let current = &mut choice[theorem_idx];
            if next_candidates(&decomposition.tree, selection, plan, attempts, current) {
                has_moved = true;
                continue;
            }
            let mut others = choices(decomposition, selection, theorem_idx).into_iter();
            if let Some(next) = others.find(|idx| *idx > current.alternative) {
                *current = ChosenAlternative::first_candidates(&decomposition.tree, selection, plan, next);
                has_moved = true;
            }
        }
        if has_moved {
            return true;
        }
    }
    false
}

/// Advances each unproved part of an alternative to its next candidate, if any. Returns whether any advanced.
fn next_candidates(
    tree: &ProofTree,
    selection: &Selection,
    plan: &TheoremPlan,
    attempts: &BTreeMap<ObligationIdx, Attempt>,
    chosen: &mut ChosenAlternative,
) -> bool {
    let Some(alternative) = plan.alternatives.get(chosen.alternative) else { return false };
    let mut has_moved = false;
    for (part, candidate_idx) in alternative.parts.iter().zip(&mut chosen.candidates) {
        let tried =
            part.candidates[*candidate_idx].obligations.iter().filter(|idx| attempts.contains_key(idx));
        if n_failures(attempts, tried) == 0 {
            continue;
        }
        if let Some(next) = verdict::next_candidate(tree, selection, plan, part, *candidate_idx + 1) {
            *candidate_idx = next;
            has_moved = true;
        }
    }
    has_moved
}

/// The number of these obligations that are not proved.
fn n_failures<'a>(
    attempts: &BTreeMap<ObligationIdx, Attempt>,
    obligations: impl Iterator<Item = &'a ObligationIdx>,
) -> usize {
    let is_proved = |idx: &&ObligationIdx| {
        attempts.get(idx).is_some_and(|attempt| matches!(attempt.finding, Finding::Proved { .. }))
    };
    obligations.filter(|idx| !is_proved(idx)).count()
}

/// For each theorem that is not proved, the alternative that came closest.
pub(super) fn best_choice(
    decomposition: &Decomposition,
    selection: &Selection,
    attempts: &BTreeMap<ObligationIdx, Attempt>,
    verdicts: &Verdicts,
    mut choice: AlternativeChoices,
) -> AlternativeChoices {
    for (theorem_idx, verdict) in verdicts.theorems.iter().enumerate() {
        match verdict.status {
            TheoremStatus::Refuted(_) | TheoremStatus::NotProved(_) | TheoremStatus::Blocked { .. } => {}
            TheoremStatus::Proved
            | TheoremStatus::Partial
            | TheoremStatus::NoProof
            | TheoremStatus::Assumed
            | TheoremStatus::Vacuous
            | TheoremStatus::NotSelected => continue,
        }
        let plan = &decomposition.tree.theorems[theorem_idx];
        let last = choice[theorem_idx].clone();
        let tried = choices(decomposition, selection, theorem_idx).into_iter();
        let tried = tried.filter(|alternative_idx| *alternative_idx <= last.alternative);
        let closest = tried.map(|alternative| {
            let parts = &plan.alternatives[alternative].parts;
            let best_way = |(position, part): (usize, &Part)| {
                let is_tried = |candidate_idx: &usize| {
                    let is_past =
                        alternative < last.alternative || *candidate_idx <= last.candidates[position];
                    is_past
                        && verdict::next_candidate(&decomposition.tree, selection, plan, part, *candidate_idx)
                            == Some(*candidate_idx)
                };
                let tried = (0..part.candidates.len()).filter(is_tried);
                tried
                    .min_by_key(|candidate_idx| {
                        n_failures(attempts, part.candidates[*candidate_idx].obligations.iter())
                    })
                    .unwrap_or(0)
            };
            ChosenAlternative { alternative, candidates: parts.iter().enumerate().map(best_way).collect() }
        });
        // A failed induction is more informative than a derivation from earlier invariants, and may have a trace.
        let distance = |chosen: &ChosenAlternative| {
            let selected = verdict::selected_obligations(decomposition, selection, theorem_idx, chosen);
            let alternative = &plan.alternatives[chosen.alternative];
            let n_failures = n_failures(attempts, selected.iter());
            // A step of a structured proof has no counterexample to show.
            (alternative.name == BY_STEPS, alternative.conjuncts.is_empty(), n_failures)
        };
        if let Some(best) = closest.min_by_key(distance) {
            choice[theorem_idx] = best;
        }
    }
    choice
}
