//! Retries the few obligations of a nearly proved theorem that hit the resource limit.
//!
//! The usual cause is a matching loop: two quorums share a member, which has voted, for which there was a
//! quorum, and so on. So the first retry limits the depth of quantifier instantiation, and the second doubles
//! the budget.
//!
//! A *helper lemma* is an obligation that the prover conjectures and offers to others as a hypothesis, such
//! as a *continuity lemma*: that a predicate, once true, stays true across an action.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use solver::backend::UnknownReason;
use vcgen::decompose::Decomposition;
use vcgen::lower::budget;
use vcgen::obligation::{Effort, ObligationIdx, ObligationKind};

use super::alternatives::choices;
use super::helpers::obligations_of;
use super::{ProofState, Prover, Results};
use crate::attempt::{AttemptContext, Finding, Solving, Withdrawn, attempt, theorem_name};
use crate::event::{Event, Phase};
use crate::evidence::search::has_failed;
use crate::select::Selection;
use crate::verdict::{self, ChosenAlternative, ObligationVerdict, TheoremStatus, TheoremVerdict};

/// The solver settings of a retry.
#[derive(Clone, Copy, Debug)]
pub(super) struct Retry {
    /// Whether quantifiers are instantiated breadth-first.
    is_breadth_first: bool,
    /// The budget of the last solver call for a query.
    rlimit: u32,
    /// A theorem with more open obligations is not retried.
    max_per_theorem: usize,
    /// No further theorem is retried once this many obligations are.
    max_total: usize,
}

/// Breadth-first quantifier instantiation.
pub(super) const SHALLOW: Retry =
    Retry { is_breadth_first: true, rlimit: 4_000_000, max_per_theorem: 4, max_total: 12 };
/// The usual solver calls with twice the budget.
pub(super) const DOUBLE: Retry =
    Retry { is_breadth_first: false, rlimit: 8_000_000, max_per_theorem: 2, max_total: 4 };

/// The number of helper lemmas that get the full budget.
const MAX_HELPERS: usize = 4;

/// Gives the obligations that the quick sweep postponed their whole budget, except those of theorems that are
/// proved or have a counterexample.
pub(super) fn resume_postponed(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    let ProofState { module, decomposition, results, .. } = state;
    let theorems = decomposition.tree.theorems.iter().zip(&results.verdicts.theorems);
    let is_refuted = |idx: &ObligationIdx| {
        decomposition.tree.obligations[*idx].effort == Effort::Decisive
            && matches!(results.verdicts.obligations.get(idx), Some(ObligationVerdict::Refuted(_)))
    };
    let done = theorems.filter(|(plan, verdict)| {
        let is_hopeless =
            plan.alternatives.last().is_some_and(|it| it.all_obligations().any(|idx| is_refuted(&idx)));
        verdict.status == TheoremStatus::Proved || is_hopeless
    });
    let done: BTreeSet<&str> = done.map(|(plan, _)| plan.name.as_str()).collect();
    let n_attempts = results.attempts.len();
    results.attempts.retain(|idx, attempt| {
        !attempt.is_postponed() || done.contains(theorem_name(&decomposition.tree, *idx))
    });
    if results.attempts.len() < n_attempts {
        // Obligations may have failed for want of a postponed helper lemma.
        if results.withdrawn.obligations.iter().any(|idx| !results.attempts.contains_key(idx)) {
            results.withdrawn = Withdrawn::default();
            results.attempts.retain(|_, attempt| matches!(attempt.finding, Finding::Proved { .. }));
        }
        *results = prover.solve(module, decomposition, std::mem::take(results), None)?;
    }
    Ok(())
}

/// Retries obligations with the given settings, and keeps the proofs that this finds.
pub(super) fn retry(prover: &mut Prover<'_>, state: &mut ProofState, retry: Retry) -> Result<()> {
    let Prover { selection, solving, .. } = *prover;
    // A shard attempts a fixed set of queries, and a budget that the user gave is not raised.
    if !solving.may_retry || selection.is_sharded() || (solving.rlimit.is_some() && !retry.is_breadth_first) {
        return Ok(());
    }
    let ProofState { module, decomposition, results, .. } = state;
    let open = open_obligations(decomposition, results, selection, retry);
    let rlimit = solving.rlimit.or(Some(retry.rlimit));
    let retrying = Solving { rlimit, is_breadth_first: retry.is_breadth_first, ..*solving };
    if !prove_again(prover, &retrying, decomposition, results, &BTreeSet::new(), &open)?.is_empty() {
        *results = prover.solve(module, decomposition, std::mem::take(results), None)?;
    }
    Ok(())
}

/// Gives the full budget to a few helper lemmas that exhausted their small one and that failed obligations
/// could use. Those obligations are attempted again if a helper is proved.
pub(super) fn retry_helpers(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    let ProofState { module, decomposition, results, .. } = state;
    if prover.solving.rlimit.is_some() || prover.selection.is_sharded() || results.has_counterexample() {
        return Ok(());
    }
    let all = &decomposition.tree.obligations;
    let is_exhausted = |idx: &ObligationIdx| {
        matches!(all[*idx].kind, ObligationKind::Continuity { .. })
            && all[*idx].effort == Effort::Decisive
            && results.withdrawn.obligations.contains(idx)
            && matches!(
                results.verdicts.obligations.get(idx),
                Some(ObligationVerdict::Undecided(UnknownReason::ResourceLimit))
            )
    };
    let helpers_of =
        |user: ObligationIdx| obligations_of(all[user].hypotheses.iter().flat_map(|it| &it.sources));
    let needed = results.verdicts.theorems.iter().flat_map(|it| it.needed.iter().copied());
    let users: Vec<ObligationIdx> =
        needed.filter(|idx| results.verdicts.obligations.get(idx).is_some_and(has_failed)).collect();
    let helpers: BTreeSet<ObligationIdx> =
        users.iter().flat_map(|it| helpers_of(*it)).filter(is_exhausted).collect();
    let helpers = helpers.into_iter().take(MAX_HELPERS).collect();
    let retrying = Solving { rlimit: Some(budget::ALL), ..*prover.solving };
    let settled = prove_again(prover, &retrying, decomposition, results, &BTreeSet::new(), &helpers)?;
    if !settled.is_empty() {
        for user in users.into_iter().filter(|user| helpers_of(*user).any(|it| settled.contains(&it))) {
            results.attempts.remove(&user);
        }
        *results = prover.solve(module, decomposition, std::mem::take(results), None)?;
    }
    Ok(())
}

/// Attempts obligations with other settings and without the `withheld` facts, and records the proofs. Returns the
/// obligations that are now proved.
pub(super) fn prove_again(
    prover: &mut Prover<'_>,
    solving: &Solving<'_>,
    decomposition: &Decomposition,
    results: &mut Results,
    withheld: &BTreeSet<usize>,
    open: &BTreeSet<ObligationIdx>,
) -> Result<BTreeSet<ObligationIdx>> {
    if open.is_empty() {
        return Ok(BTreeSet::new());
    }
    (solving.on_event)(Event::Phase(Phase::Retry));
    let mut proofs = BTreeMap::new();
    attempt(
        decomposition,
        open,
        &Withdrawn { facts: withheld.clone(), ..results.withdrawn.clone() },
        AttemptContext::plain(solving),
        &mut proofs,
        prover.times,
    )?;
    proofs.retain(|_, attempt| matches!(attempt.finding, Finding::Proved { .. }));
    let settled: BTreeSet<ObligationIdx> = proofs.keys().copied().collect();
    results.withdrawn.obligations.retain(|idx| !settled.contains(idx));
    results.attempts.extend(proofs);
    Ok(settled)
}

/// The undecided obligations of the theorems that have only a few, and no refuted one.
fn open_obligations(
    decomposition: &Decomposition,
    results: &Results,
    selection: &Selection,
    retry: Retry,
) -> BTreeSet<ObligationIdx> {
    let selection = &selection.for_tree(&decomposition.tree);
    let mut found = BTreeSet::new();
    let is_refuted = |verdict: &TheoremVerdict| matches!(verdict.status, TheoremStatus::Refuted(_));
    if results.verdicts.theorems.iter().any(is_refuted) {
        // The user must fix that first.
        return found;
    }
    for (theorem_idx, verdict) in results.verdicts.theorems.iter().enumerate() {
        if !matches!(verdict.status, TheoremStatus::NotProved(_)) {
            continue;
        }
        let plan = &decomposition.tree.theorems[theorem_idx];
        let open = |alternative: usize| {
            let chosen =
                ChosenAlternative::first_candidates(&decomposition.tree, selection, plan, alternative);
            let wanted = verdict::selected_obligations(decomposition, selection, theorem_idx, &chosen);
            let mut open = BTreeSet::new();
            for idx in wanted {
                match &results.attempts.get(&idx)?.finding {
                    Finding::Proved { .. } => {}
                    _ if results.searches.is_refuted(&decomposition.tree.obligations[idx]) => return None,
                    Finding::Unknown(UnknownReason::ResourceLimit) => {
                        open.insert(idx);
                    }
                    Finding::Unknown(_) | Finding::PossibleCounterexample { .. } | Finding::Failed(_) => {
                        return None;
                    }
                }
            }
            (1..=retry.max_per_theorem).contains(&open.len()).then_some(open)
        };
        let all = choices(decomposition, selection, theorem_idx).into_iter().filter_map(open);
        found.extend(all.min_by_key(BTreeSet::len).into_iter().flatten());
        if found.len() >= retry.max_total {
            break;
        }
    }
    found
}
