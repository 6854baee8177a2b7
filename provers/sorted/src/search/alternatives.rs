//! Chooses the alternative of a derivation to try next, and the one to report.
//!
//! An *alternative* is one way to prove a theorem, such as induction. In a refinement, an alternative has a
//! *part* for each branch (case) of the action, and each *candidate* proof of a part names an abstract step
//! that the branch may simulate.

use std::collections::{BTreeMap, BTreeSet};

use problem::select::Selection;
use vcgen::obligation::{CandidateProof, ObligationIdx, Part, ProofTree, STUTTERS, TheoremPlan};

use crate::attempt::Attempt;
use crate::selected::ChosenAlternative;

/// The alternatives of a derivation, as far as they are selected.
#[derive(Clone, Copy)]
pub(super) struct Alternatives<'a> {
    pub(super) tree: &'a ProofTree,
    pub(super) plan: &'a TheoremPlan,
    pub(super) selection: &'a Selection,
    pub(super) attempts: &'a BTreeMap<ObligationIdx, Attempt>,
}

impl Alternatives<'_> {
    /// The selected obligations of a choice.
    pub(super) fn obligations(&self, chosen: &ChosenAlternative) -> BTreeSet<ObligationIdx> {
        crate::selected::selected_obligations(self.tree, self.selection, self.plan, chosen)
    }

    /// The first choice of each alternative that has a selected obligation.
    pub(super) fn all(&self) -> impl Iterator<Item = ChosenAlternative> {
        let first = |alternative| {
            ChosenAlternative::first_candidates(self.tree, self.selection, self.plan, alternative)
        };
        (0..self.plan.alternatives.len()).map(first).filter(|chosen| !self.obligations(chosen).is_empty())
    }

    pub(super) fn first(&self) -> ChosenAlternative {
        let unselected = || ChosenAlternative::first_candidates(self.tree, self.selection, self.plan, 0);
        self.all().next().unwrap_or_else(unselected)
    }

    /// The choice after one that has failed: the next candidate of each unproved part, or else the next
    /// alternative.
    pub(super) fn next(&self, failed: &ChosenAlternative) -> Option<ChosenAlternative> {
        let mut next = failed.clone();
        let parts = &self.plan.alternatives.get(failed.alternative)?.parts;
        for (part, candidate) in parts.iter().zip(&mut next.candidates) {
            let mut tried =
                part.candidates[*candidate].obligations.iter().filter_map(|idx| self.attempts.get(idx));
            if tried.any(|attempt| !attempt.is_proved()) {
                *candidate = self.next_candidate(part, *candidate + 1).unwrap_or(*candidate);
            }
        }

        if next == *failed { self.all().find(|it| it.alternative > failed.alternative) } else { Some(next) }
    }

    /// The choice that came closest, among those up to `last`.
    pub(super) fn best(&self, last: &ChosenAlternative) -> ChosenAlternative {
        let closest = |ChosenAlternative { alternative, .. }| {
            let best_candidate = |(position, part): (usize, &Part)| {
                let is_tried = |candidate: &usize| {
                    (alternative < last.alternative || *candidate <= last.candidates[position])
                        && self.next_candidate(part, *candidate) == Some(*candidate)
                };
                // That a branch fails to stutter says little, if it resembles an abstract action.
                let is_informative = |candidate: &usize| {
                    let CandidateProof { name, obligations, .. } = &part.candidates[*candidate];
                    *candidate == 0 || name != STUTTERS || self.n_unproved(obligations) == 0
                };
                let tried = (0..part.candidates.len()).filter(is_tried).filter(is_informative);
                tried.min_by_key(|it| self.n_unproved(&part.candidates[*it].obligations)).unwrap_or(0)
            };
            let parts = self.plan.alternatives[alternative].parts.iter().enumerate();
            ChosenAlternative { alternative, candidates: parts.map(best_candidate).collect() }
        };

        // A failed induction is more informative than a derivation from earlier invariants, and may have a trace.
        let distance = |chosen: &ChosenAlternative| {
            let alternative = &self.plan.alternatives[chosen.alternative];
            (alternative.conjuncts.is_empty(), self.n_unproved(&self.obligations(chosen)))
        };
        let tried = self.all().filter(|it| it.alternative <= last.alternative);
        tried.map(closest).min_by_key(distance).unwrap_or_else(|| last.clone())
    }

    fn next_candidate(&self, part: &Part, from: usize) -> Option<usize> {
        crate::selected::next_candidate(self.tree, self.selection, self.plan, part, from)
    }

    fn n_unproved<'i>(&self, obligations: impl IntoIterator<Item = &'i ObligationIdx>) -> usize {
        obligations.into_iter().filter(|idx| !self.attempts.get(idx).is_some_and(Attempt::is_proved)).count()
    }
}
