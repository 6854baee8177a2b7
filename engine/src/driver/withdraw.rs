//! What proofs use: what has not been tried yet is tried, and what failed is withdrawn.

use std::collections::{BTreeMap, BTreeSet};

use vcgen::decompose::Decomposition;
use vcgen::obligation::{ObligationIdx, ObligationKind, Source};

use crate::attempt::{Attempt, Finding, Withdrawn};
use crate::select::Selection;
use crate::verdict;

/// Obligations that proofs use, that are selected, and that nobody has tried.
pub(super) fn used_untried(
    decomposition: &Decomposition,
    selection: &Selection,
    attempts: &BTreeMap<ObligationIdx, Attempt>,
) -> BTreeSet<ObligationIdx> {
    attempts
        .iter()
        .flat_map(|(user, attempt)| {
            let mut used = used_obligations(decomposition, *user, attempt);
            if matches!(attempt.finding, Finding::Proved { .. }) {
                used.extend(obligations_of(&decomposition.tree.obligations[*user].rests_on));
            }
            used
        })
        .filter(|used| {
            !attempts.contains_key(used) && verdict::is_selected_with_owner(decomposition, selection, *used)
        })
        .collect()
}

/// That the recursions end on which these obligations rest: a run that is stopped early would prove nothing without.
pub(super) fn untried_ends(
    decomposition: &Decomposition,
    selection: &Selection,
    wanted: &BTreeSet<ObligationIdx>,
    attempts: &BTreeMap<ObligationIdx, Attempt>,
) -> Vec<ObligationIdx> {
    let all = &decomposition.tree.obligations;
    let ends = wanted.iter().flat_map(|user| obligations_of(&all[*user].rests_on));
    ends.filter(|end| matches!(all[*end].kind, ObligationKind::Termination { .. }))
        .filter(|end| {
            !attempts.contains_key(end) && verdict::is_selected_with_owner(decomposition, selection, *end)
        })
        .collect()
}

/// Withdraws obligations that failed from those that used them, and returns the users, which may be proved
/// without them. What decomposition closed has no other way and stays as it is; what needs a recursion that
/// was not shown to end is tried without once, and else waits for it.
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
            // Helpers go first: with what is left, there may be a proof that waits for nothing else.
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

/// The obligations that a proof uses directly, and might do without.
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
