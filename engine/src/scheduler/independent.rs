//! Proves blocked theorems without the unproved ones. A theorem is *blocked* if its proof uses an unproved one,
//! which it may not need.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::Result;
use vcgen::decompose::{Decomposition, Guidance};
use vcgen::obligation::{Alternative, ObligationIdx};

use super::{ProofState, Prover, Results, Tie};
use crate::attempt::Finding;
use crate::verdict::{ObligationVerdict, TheoremStatus};

/// After a counterexample, only a proof of fewer resource units is repeated without the unproved theorems.
const CHEAP: u64 = 500_000;

/// Proves the blocked theorems of a TLC model. Its properties are separate questions, so a type invariant should
/// not wait for a safety property that happens to come first.
pub(super) fn prove_blocked(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    let guidance = state.decomposition.guidance.clone();
    withhold_unproved(prover, state, guidance, |state| {
        !state.theorems(|status| matches!(status, TheoremStatus::Blocked { .. })).is_empty()
    })
}

/// [`prove_separable`] with a new budget: the effort that the unproved theorems have wasted should not cost the
/// others their proofs.
pub(super) fn prove_with_new_budget(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    if !prover.solving.may_redecompose
        || prover.selection.is_sharded()
        || prover.time_left() == Some(Duration::ZERO)
    {
        return Ok(());
    }
    let guidance = state.decomposition.guidance.clone();
    prover.with_new_budget(|prover| prove_separable(prover, state, guidance))
}

/// Proves the blocked theorems that are worth another proof. After a counterexample, a theorem is so only if it
/// has no other rule left, which suggests that it depends on the unproved ones by accident.
pub(super) fn prove_separable(
    prover: &mut Prover<'_>,
    state: &mut ProofState,
    guidance: Guidance,
) -> Result<()> {
    withhold_unproved(prover, state, guidance, |state| {
        let mut theorems = state.decomposition.tree.theorems.iter().zip(&state.results.verdicts.theorems);
        theorems.any(|(plan, verdict)| {
            let is_last_rule = verdict.alternative.is_some_and(|idx| idx + 1 == plan.alternatives.len());
            matches!(verdict.status, TheoremStatus::Blocked { .. })
                && (!state.results.has_counterexample() || (is_last_rule && state.results.cost() < CHEAP))
        })
    })
}

/// Repeats the proof while `is_due` holds, since each round may expose more unproved theorems.
fn withhold_unproved(
    prover: &mut Prover<'_>,
    state: &mut ProofState,
    mut guidance: Guidance,
    is_due: fn(&ProofState) -> bool,
) -> Result<()> {
    while is_due(state) {
        let unproved = state.theorems(|status| {
            matches!(
                status,
                TheoremStatus::NotProved(_)
                    | TheoremStatus::Refuted(_)
                    | TheoremStatus::NoProof
                    | TheoremStatus::Assumed
            )
        });
        if unproved.is_subset(&guidance.unproved) {
            break;
        }
        guidance.unproved.extend(unproved);
        let Some(decomposition) = prover.decompose(&state.module, &guidance) else { break };
        let known = known_failures(state, &decomposition);
        let candidate = prover.candidate(state, state.module.clone(), decomposition, known)?;
        if !state.accept(candidate, Tie::Current) {
            break;
        }
    }
    Ok(())
}

/// The undecided obligations of the withheld theorems, which would only use up their budgets again. One that has
/// lost hypotheses gets another try, since they may have been in the way, unless it is about well-definedness.
fn known_failures(state: &ProofState, variant: &Decomposition) -> Results {
    let (Results { attempts, verdicts, .. }, before) =
        (&state.results, &state.decomposition.tree.obligations);
    let undecided = attempts.iter().filter(|(idx, attempt)| {
        matches!(attempt.finding, Finding::Unknown(_))
            && !matches!(verdicts.obligations.get(idx), Some(ObligationVerdict::Refuted(_)))
    });
    let by_id: BTreeMap<&str, ObligationIdx> = undecided.map(|(idx, _)| (&*before[*idx].id, *idx)).collect();
    let failure = |idx| {
        let obligation = &variant.tree.obligations[idx];
        let known = by_id.get(&*obligation.id)?;
        let is_same = obligation.hypotheses.len() == before[*known].hypotheses.len();
        (is_same || obligation.undefined.is_some()).then(|| (idx, attempts[known].clone()))
    };
    let withheld = variant.tree.theorems.iter().filter(|plan| variant.guidance.unproved.contains(&plan.fact));
    let obligations = withheld.flat_map(|plan| &plan.alternatives).flat_map(Alternative::all_obligations);
    Results { attempts: obligations.filter_map(failure).collect(), ..Results::default() }
}
