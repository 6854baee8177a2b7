//! Proves a liveness theorem by proposed rules, whose premises become obligations. If these are not proved, inference is
//! asked for the invariants that they lack.

mod rounds;

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use infer::Demand;
use lang::typed::alpha::key;
use problem::select::glob_of;
use solver::discharge::Round;
use vcgen::decompose::DerivationId;
use vcgen::decompose::liveness::LIVENESS;

use self::rounds::search_rules;
use super::inference::infer_for_premises;
use crate::search::pool::{Assumptions, GoalId, Origin, Status};
use crate::search::proposers::invariants::Invariants;
use crate::search::proposers::liveness::{Failure, Liveness};
use crate::search::prover::Prover;
use crate::search::prover::solve::Effort;

/// Searches for a proof of a liveness theorem, unless the last search had as much to go on. A repeated search
/// may also make the assumptions of the proved theorems, in order to use these.
pub(in crate::search) fn prove_liveness(
    prover: &mut Prover<'_>,
    liveness: &mut Liveness,
    invariants: &mut Invariants<'_>,
    goal: GoalId,
    allowance: Duration,
) -> Result<()> {
    let proofs = prover.pool.goals.iter().filter_map(|it| it.proof).filter(|_| liveness.has_searched(goal));
    let inherited: Assumptions =
        proofs.flat_map(|id| prover.pool.progress[&id].uses.iter().copied()).collect();
    let is_due = !inherited.is_subset(&prover.pool.goals[goal].assumptions)
        || liveness.may_gain(&prover.pool, goal, allowance);
    if !wants_liveness_proof(prover, goal) || !is_due {
        return Ok(());
    }
    prover.grant_relations(goal)?;

    let (budget, assumptions) = (Budget::new(allowance), prover.pool.goals[goal].assumptions.clone());
    prover.pool.goals[goal].assumptions.extend(inherited);
    let mut failure = match liveness.failure_of_twin(prover, goal, allowance) {
        Some(failure) => Some(failure),
        None => search_rules(prover, invariants, goal, budget)?,
    };
    if let Some(lacking) = failure.as_ref().filter(|it| !it.best_proposal.is_empty() && !it.is_transferred)
        && infer_for_proposal(prover, invariants, goal, lacking, allowance)?
    {
        let is_proved = prover.pool.latest(goal).is_some_and(|id| prover.pool.status(id) >= Status::Complete);
        failure =
            if is_proved { None } else { search_rules(prover, invariants, goal, Budget::new(allowance))? };
    }

    let Some(failure) = failure else { return Ok(()) };
    let derivation = derive_with(prover, goal, &failure);
    if let Some(id) = derivation {
        let first = prover.plan.first_effort;
        let effort = Effort { round: first.round.max(Round::Moderate), ..first };
        prover.solve(&[id], effort)?;
    }
    if derivation.is_none_or(|id| prover.pool.status(id) != Status::Complete) {
        prover.pool.goals[goal].assumptions = assumptions;
    }
    prover.pool.goals[goal].approach.liveness.clear();
    liveness.record(&prover.pool, goal, failure, allowance, derivation);
    Ok(())
}

/// Whether a liveness theorem is selected, or precedes one that is and that may use it as a lemma.
pub(in crate::search) fn wants_liveness_proof(prover: &Prover<'_>, goal: GoalId) -> bool {
    let has_cases = |goal: GoalId| {
        prover.pool.goals[goal]
            .derivations
            .first()
            .is_some_and(|id| !prover.pool.liveness_cases(*id).is_empty())
    };
    let is_selected = |goal: GoalId| {
        let prefix = format!("{}.{LIVENESS}", glob_of(prover.pool.name(goal)));
        prover.selection.selects_theorem(prover.pool.name(goal))
            || prover.selection.globs().iter().any(|it| it.starts_with(&prefix))
    };
    let mut later = prover.pool.goals.ids().filter(|other| *other >= goal);
    prover.plan.searches_liveness
        && has_cases(goal)
        && later.any(|other| has_cases(other) && is_selected(other))
}

/// Derives a goal with the best proposal of a failed search, if there is one.
fn derive_with(prover: &mut Prover<'_>, goal: GoalId, failure: &Failure) -> Option<DerivationId> {
    failure.best_proposal.first_key_value()?;
    prover.pool.goals[goal].approach.liveness.clone_from(&failure.best_proposal);
    derive_from_proved(prover, goal)
}

fn derive_from_proved(prover: &mut Prover<'_>, goal: GoalId) -> Option<DerivationId> {
    let assumptions = prover.pool.goals[goal].assumptions.clone();
    let premises = prover.pool.premises(goal, &assumptions, true);
    prover.derive(goal, premises)
}

/// Infers an invariant from which the premises of the best proposal follow. Returns whether one is proved.
fn infer_for_proposal(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    goal: GoalId,
    failure: &Failure,
    allowance: Duration,
) -> Result<bool> {
    let Some(id) = derive_with(prover, goal, failure) else {
        return Ok(false);
    };
    let mut seen = BTreeSet::new();
    let premises =
        prover.pool.liveness_cases(id).iter().flat_map(|it| &it.derivation).flat_map(|it| &it.premises);
    let premises = premises.filter(|it| seen.insert(key(&it.formula))).map(|it| it.formula.clone()).collect();

    let known = &prover.pool.derivation(id).premises.derivations;
    let unproved = prover.pool.goals.iter().filter(|it| it.proof.is_none_or(|proof| !known.contains(&proof)));
    let demand = Demand {
        theorem: prover.pool.goals[goal].fact,
        premises,
        unproved: unproved.map(|it| it.fact).collect(),
    };

    let Some(target) = prover.targets(goal, Origin::Inferred).into_iter().next() else { return Ok(false) };
    infer_for_premises(prover, invariants, &target, &demand, allowance)
}
