//! Tracks helper lemmas: one is attempted when a proof uses it, and withdrawn if it is not proved.
//!
//! A *helper lemma* is an obligation that the prover conjectures and offers to others as a hypothesis, such
//! as a *continuity lemma*: that a predicate, once true, stays true across an action. A *termination
//! obligation* states that a recursive call decreases a measure.

use std::collections::{BTreeMap, BTreeSet};

use vcgen::decompose::Decomposition;
use vcgen::obligation::{ObligationIdx, ObligationKind, Source};

use crate::attempt::{Attempt, Finding, Withdrawn};
use crate::select::Selection;
use crate::verdict;

/// The selected obligations that proofs use and that have no attempt yet.
pub(super) fn untried_helpers(
    decomposition: &Decomposition,
    selection: &Selection,
    attempts: &BTreeMap<ObligationIdx, Attempt>,
) -> BTreeSet<ObligationIdx> {
    attempts
        .iter()
        .flat_map(|(user, attempt)| {
            let mut used = used_obligations(decomposition, *user, attempt);
            if matches!(attempt.finding, Finding::Proved { .. }) {
                used.extend(obligations_of(&decomposition.tree.obligations[*user].dependencies));
            }
            used
        })
        .filter(|used| {
            !attempts.contains_key(used) && verdict::is_selected_with_owner(decomposition, selection, *used)
        })
        .collect()
}

/// The termination obligations that `wanted` depends on. They go first, so that a canceled run proves
/// something.
pub(super) fn untried_termination(
    decomposition: &Decomposition,
    selection: &Selection,
    wanted: &BTreeSet<ObligationIdx>,
    attempts: &BTreeMap<ObligationIdx, Attempt>,
) -> Vec<ObligationIdx> {
    let all = &decomposition.tree.obligations;
    let ends = wanted.iter().flat_map(|user| obligations_of(&all[*user].dependencies));
    ends.filter(|end| matches!(all[*end].kind, ObligationKind::Termination { .. }))
        .filter(|end| {
            !attempts.contains_key(end) && verdict::is_selected_with_owner(decomposition, selection, *end)
        })
        .collect()
}

/// Withdraws unproved obligations from the proofs that used them, and returns these users for another
/// attempt. An obligation that decomposition closed has no other proof, and is not returned. One that needs a
/// recursion without a termination proof is retried once without it, and otherwise stays blocked.
pub(super) fn withdraw_failed(
    decomposition: &Decomposition,
    attempts: &mut BTreeMap<ObligationIdx, Attempt>,
    withdrawn: &mut Withdrawn,
) -> BTreeSet<ObligationIdx> {
    let is_open = |idx: ObligationIdx| decomposition.tree.obligations[idx].closed.is_none();
    let is_termination = |idx: &ObligationIdx| {
        matches!(decomposition.tree.obligations[*idx].kind, ObligationKind::Termination { .. })
    };
    let has_failed = |idx: &ObligationIdx| {
        attempts.get(idx).is_some_and(|attempt| !matches!(attempt.finding, Finding::Proved { .. }))
    };
    let mut users = BTreeSet::new();
    let mut failed = Vec::new();
    for (user, attempt) in &*attempts {
        let used = used_obligations(decomposition, *user, attempt);
        let used_failed = used.into_iter().filter(has_failed);
        let (unended, others): (Vec<ObligationIdx>, Vec<ObligationIdx>) =
            used_failed.partition(is_termination);
        let goes = if others.is_empty() {
            !unended.is_empty() && !withdrawn.waiting.contains_key(user)
        } else {
            // Withdraw helper lemmas first: the remaining hypotheses may give a proof that is not blocked.
            withdrawn.waiting.remove(user);
            true
        };
        if !goes || !is_open(*user) {
            continue;
        }
        users.insert(*user);
        if others.is_empty() {
            withdrawn.waiting.insert(*user, attempt.clone());
            failed.extend(unended);
        }
        failed.extend(others);
    }
    withdrawn.obligations.extend(failed);
    attempts.retain(|idx, _| !users.contains(idx));
    users
}

/// The obligations that a proof uses directly, according to its unsat core.
pub(super) fn used_obligations(
    decomposition: &Decomposition,
    obligation_idx: ObligationIdx,
    attempt: &Attempt,
) -> BTreeSet<ObligationIdx> {
    let core = match &attempt.finding {
        Finding::Proved { core, .. } => core.iter().collect(),
        Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_) => BTreeSet::new(),
    };
    let hypotheses = &decomposition.tree.obligations[obligation_idx].hypotheses;
    let in_core = hypotheses.iter().filter(|hypothesis| core.contains(&hypothesis.label));
    obligations_of(in_core.flat_map(|hypothesis| &hypothesis.sources)).collect()
}

/// The obligations among sources.
pub(super) fn obligations_of<'a>(
    sources: impl IntoIterator<Item = &'a Source>,
) -> impl Iterator<Item = ObligationIdx> {
    sources.into_iter().filter_map(|source| match source {
        Source::Obligation(used) => Some(*used),
        Source::Fact(_) | Source::Inherited(_) | Source::Definition(_) => None,
    })
}
