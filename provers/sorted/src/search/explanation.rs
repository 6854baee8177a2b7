//! Explains the failures of a search: gives each unproved goal a derivation to report, with counterexamples.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use solver::discharge::Round;
use vcgen::decompose::DerivationId;
use vcgen::obligation::ObligationIdx;

use super::pool::{GoalId, Status};
use super::proposers::liveness::Liveness;
use super::prover::Prover;
use super::strategy::Explanation;
use super::tasks::definedness::correct_remedies;
use crate::evidence::search::SearchEffort;

const EFFORTS: [SearchEffort; 3] = [SearchEffort::Brief, SearchEffort::Moderate, SearchEffort::Full];

/// Explains the failures as the plan says.
pub(super) fn explain_failures(prover: &mut Prover<'_>, liveness: &Liveness, share: Duration) -> Result<()> {
    let Some(explanation) = prover.plan.explanation else { return Ok(()) };
    let mut failed = Vec::new();
    for goal in prover
        .pool
        .goals
        .ids()
        .filter(|goal| {
            prover.pool.goals[*goal].proof.is_none()
                && !prover.pool.goals[*goal].is_skipped
                && !prover.has_kernel_proof(*goal)
        })
        .collect::<Vec<_>>()
    {
        if reported(prover, liveness, goal).is_none_or(|id| prover.pool.progress[&id].round.is_none()) {
            derive_for_report(prover, goal)?;
        }
        let open = reported(prover, liveness, goal).filter(|id| prover.pool.status(*id) == Status::Open);
        failed.extend(open.map(|id| (goal, id)));
    }
    prover.settle()?;

    let ids: Vec<DerivationId> = failed.iter().map(|(_, id)| *id).collect();
    let correct =
        |prover: &mut Prover<'_>| failed.iter().for_each(|(goal, id)| correct_remedies(prover, *goal, *id));
    match explanation {
        Explanation::EachObligation => {
            correct(prover);
            for effort in EFFORTS {
                if !prover.stop.is_set() && (effort == SearchEffort::Brief || !prover.is_over()) {
                    prover.refute_derivations(&ids, effort, Duration::MAX);
                }
            }
        }
        Explanation::EachTheorem => {
            let budget = Budget::new(share);
            for id in ids.iter().take_while(|_| !budget.is_exhausted()) {
                attempt_each_conjunct(prover, *id)?;
            }
            correct(prover);
            refute_each(prover, ids, budget);
        }
    }
    Ok(())
}

/// Searches for one counterexample to each derivation, and briefly for a trace.
fn refute_each(prover: &mut Prover<'_>, mut failed: Vec<DerivationId>, budget: Budget) {
    for effort in EFFORTS {
        failed.retain(|id| !prover.has_counterexample(*id) || effort == SearchEffort::Moderate);
        for id in &failed {
            if !budget.is_exhausted() && !prover.stop.is_set() {
                prover.refute_derivations(&[*id], effort, budget.left());
            }
        }
    }
}

/// The derivation to report: the proof, or one that shows a violation, or what the goal waits for, or where
/// it fails although the theorems before it are assumed.
pub(super) fn reported(prover: &Prover<'_>, liveness: &Liveness, goal: GoalId) -> Option<DerivationId> {
    let known = &prover.pool.goals[goal];
    let own = || {
        let is_allowed = |id: &DerivationId| {
            prover.pool.derivation(*id).premises.assumptions.is_subset(&known.assumptions)
        };
        known.derivations.iter().copied().filter(is_allowed)
    };
    let tried = || own().filter(|id| prover.pool.progress[id].round.is_some());

    (known.proof.or(known.checks))
        .or(known.violated.as_ref().map(|(id, _)| *id))
        .or(liveness.derivation(goal))
        .or_else(|| own().find(|id| prover.pool.status(*id) == Status::Complete))
        .or_else(|| own().find(|id| prover.pool.status(*id) == Status::Blocked))
        .or_else(|| tried().rfind(|id| prover.pool.progress[id].is_fully_attempted))
        .or_else(|| tried().next_back())
        .or_else(|| own().next())
}

/// Derives a goal that no derivation has been tried for.
fn derive_for_report(prover: &mut Prover<'_>, goal: GoalId) -> Result<()> {
    let derivation = if prover.pool.goals[goal].written.is_none() {
        let assumptions = &prover.pool.goals[goal].assumptions | prover.assumptions.granted();
        let premises = prover.pool.premises(goal, &assumptions, false);
        prover.pool.goals[goal].assumptions = assumptions;
        prover.derive(goal, premises)
    } else {
        prover.derive_written(goal)
    };
    derivation.map_or(Ok(()), |id| prover.solve(&[id], prover.plan.first_effort))
}

/// Gives each conjunct of a derivation the cheap round, up to its first failure.
fn attempt_each_conjunct(prover: &mut Prover<'_>, id: DerivationId) -> Result<()> {
    let alternative =
        prover.pool.derivation(id).plan.alternatives.get(prover.pool.progress[&id].choice.alternative);
    let conjuncts = alternative.iter().flat_map(|it| it.conjuncts.iter().enumerate());
    let owners: BTreeMap<ObligationIdx, usize> =
        conjuncts.flat_map(|(position, it)| it.obligations.iter().map(move |idx| (*idx, position))).collect();

    let unit = |idx| owners.get(&idx).copied().unwrap_or(usize::MAX);
    prover.attempt_until_failure(id, &prover.required_obligations(id), Round::Cheap, &unit).map(drop)
}
