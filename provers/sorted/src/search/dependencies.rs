//! Follows what proofs use: a helper lemma is attempted when a proof uses it, and withdrawn if it is not proved.
//!
//! A *helper lemma* is an obligation that the prover conjectures and offers to others as a hypothesis, such
//! as a *continuity lemma*: that a predicate, once true, stays true across an action. A *termination
//! obligation* states that a recursive call decreases a measure.

use std::collections::BTreeSet;

use vcgen::decompose::DerivationId;
use vcgen::obligation::{ObligationIdx, ObligationKind, Source};

use super::pool::Pool;
use crate::attempt::{Attempt, Finding};

/// Everything that the proofs of some obligations use, directly or not.
#[derive(Debug, Default)]
pub(super) struct Dependencies {
    /// These obligations and those that they use, except those of proved groups.
    pub(super) obligations: BTreeSet<ObligationIdx>,
    pub(super) facts: BTreeSet<usize>,
    /// The derivations of the proved groups.
    pub(super) groups: BTreeSet<DerivationId>,
    /// Positions among the theorems of instantiated modules.
    pub(super) inherited: BTreeSet<usize>,
}

impl Pool {
    pub(super) fn is_proved(&self, idx: ObligationIdx) -> bool {
        self.attempts.get(&idx).is_some_and(Attempt::is_proved)
    }

    /// The sources of the hypotheses in the unsat core of an obligation.
    pub(super) fn core_sources(&self, idx: ObligationIdx) -> impl Iterator<Item = &Source> {
        let core = match self.attempts.get(&idx).map(|attempt| &attempt.finding) {
            Some(Finding::Proved { used, .. }) => used.as_slice(),
            Some(Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_))
            | None => &[],
        };
        let obligation = &self.decomposition.tree.obligations[idx];
        core.iter().flat_map(|label| obligation.hypotheses_named(label)).flat_map(|it| &it.sources)
    }

    /// The obligations that the proof of an obligation uses directly.
    pub(super) fn used_by(&self, idx: ObligationIdx) -> impl Iterator<Item = ObligationIdx> {
        let stated = &self.decomposition.tree.obligations[idx].dependencies;
        self.core_sources(idx).chain(stated).filter_map(Source::obligation)
    }

    pub(super) fn dependencies(&self, roots: impl IntoIterator<Item = ObligationIdx>) -> Dependencies {
        let mut found = Dependencies::default();
        let mut pending: Vec<ObligationIdx> = roots.into_iter().collect();
        while let Some(idx) = pending.pop() {
            if let Some(group) =
                self.groups.iter().find(|it| self.derivation(it.derivation).extent.contains(idx))
            {
                found.facts.extend(&self.progress[&group.derivation].uses);
                found.groups.insert(group.derivation);
                continue;
            }
            if !found.obligations.insert(idx) || !self.is_proved(idx) {
                continue;
            }

            for source in self.core_sources(idx).chain(&self.decomposition.tree.obligations[idx].dependencies)
            {
                match source {
                    Source::Obligation(used) => {
                        pending.extend((!found.obligations.contains(used)).then_some(used));
                    }
                    Source::Fact(fact) => found.facts.extend([fact]),
                    Source::Inherited(position) => found.inherited.extend([position]),
                    Source::Definition(_) => {}
                }
            }
        }
        found
    }

    /// The termination obligations that some obligations depend on.
    pub(super) fn terminations(&self, users: &BTreeSet<ObligationIdx>) -> Vec<ObligationIdx> {
        let all = &self.decomposition.tree.obligations;
        let used = users.iter().flat_map(|user| &all[*user].dependencies).filter_map(Source::obligation);
        used.filter(|idx| matches!(all[*idx].kind, ObligationKind::Termination { .. })).collect()
    }

    /// Withdraws the obligations that have failed for good from the proofs of these users, and forgets those
    /// proofs. Returns whether there were any.
    ///
    /// An obligation that decomposition closed has no other proof. One that needs a recursion without a
    /// termination proof is retried once without it, and otherwise stays blocked.
    pub(super) fn withdraw_failed(&mut self, users: &BTreeSet<ObligationIdx>) -> bool {
        let all = &self.decomposition.tree.obligations;
        let is_termination =
            |idx: &ObligationIdx| matches!(all[*idx].kind, ObligationKind::Termination { .. });
        let has_failed = |idx: &ObligationIdx| {
            self.attempts.get(idx).is_some_and(|it| !it.is_proved() && !it.is_interrupted())
                && !self.postponed.contains_key(idx)
        };

        let mut retried: Vec<(ObligationIdx, Vec<ObligationIdx>, bool)> = Vec::new();
        for user in users.iter().copied().filter(|user| all[*user].closed.is_none()) {
            let failed = self.core_sources(user).filter_map(Source::obligation).filter(has_failed);
            let (terminations, helpers): (Vec<_>, Vec<_>) = failed.partition(is_termination);
            // Helper lemmas go first: the remaining hypotheses may give a proof that is not blocked.
            if !helpers.is_empty() {
                retried.push((user, helpers, false));
            } else if !terminations.is_empty() && !self.withdrawn.waiting.contains_key(&user) {
                retried.push((user, terminations, true));
            }
        }

        let has_retried = !retried.is_empty();
        for (user, failed, is_waiting) in retried {
            self.withdrawn.obligations.extend(failed);
            match self.attempts.remove(&user).filter(|_| is_waiting) {
                Some(proof) => self.withdrawn.waiting.insert(user, proof),
                None => self.withdrawn.waiting.remove(&user),
            };
        }
        has_retried
    }
}
