//! Retries the few obligations of a nearly proved theorem that hit the resource limit.
//!
//! The usual cause is a matching loop: two quorums share a member, which has voted, for which there was a
//! quorum, and so on. So the first retry limits the depth of quantifier instantiation, and the second doubles
//! the budget.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use solver::backend::UnknownReason;
use vcgen::decompose::Decomposition;
use vcgen::obligation::ObligationIdx;

use super::alternatives::choices;
use super::{ProofState, Prover, Results};
use crate::attempt::{AttemptContext, Finding, Solving, attempt};
use crate::event::{Event, Phase};
use crate::select::Selection;
use crate::verdict::{self, ChosenAlternative, TheoremStatus, TheoremVerdict};

/// The solver settings of a retry.
#[derive(Clone, Copy, Debug)]
pub(super) struct Retry {
    /// The depth to which quantifiers are instantiated eagerly.
    depth: Option<u8>,
    /// The budget of the last stage.
    rlimit: u32,
    /// A theorem with more open obligations is not retried.
    max_per_theorem: usize,
    /// No further theorem is retried once this many obligations are.
    max_total: usize,
}

/// Breadth-first quantifier instantiation.
pub(super) const SHALLOW: Retry =
    Retry { depth: Some(1), rlimit: 4_000_000, max_per_theorem: 4, max_total: 12 };
/// The usual stages with twice the budget.
pub(super) const DOUBLE: Retry = Retry { depth: None, rlimit: 8_000_000, max_per_theorem: 2, max_total: 4 };

/// Retries obligations with the given settings, and keeps the proofs that this finds.
pub(super) fn retry(prover: &mut Prover<'_>, state: &mut ProofState, retry: Retry) -> Result<()> {
    let Prover { selection, solving, .. } = *prover;
    // A shard attempts a fixed set of queries, and a budget that the user gave is not raised.
    if !solving.may_retry || selection.is_sharded() || (solving.rlimit.is_some() && retry.depth.is_none()) {
        return Ok(());
    }
    let ProofState { module, decomposition, results, .. } = state;
    let open = open_obligations(decomposition, results, selection, retry);
    if open.is_empty() {
        return Ok(());
    }
    (solving.on_event)(Event::Phase(Phase::Retry));
    let rlimit = solving.rlimit.or(Some(retry.rlimit));
    let retrying = Solving { rlimit, depth: retry.depth, ..*solving };
    let mut proofs = BTreeMap::new();
    attempt(
        decomposition,
        &open,
        &results.withdrawn,
        AttemptContext::plain(&retrying),
        &mut proofs,
        prover.times,
    )?;
    proofs.retain(|_, attempt| matches!(attempt.finding, Finding::Proved { .. }));
    if !proofs.is_empty() {
        results.withdrawn.obligations.retain(|idx| !proofs.contains_key(idx));
        results.attempts.extend(proofs);
        *results = prover.solve(module, decomposition, std::mem::take(results), None)?;
    }
    Ok(())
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
