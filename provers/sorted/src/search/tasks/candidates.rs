//! Proves the inductive part of the proposed types and state predicates.

use std::collections::BTreeSet;

use anyhow::Result;
use lang::typed::alpha::{Key, key};
use solver::discharge::Round;
use vcgen::decompose::Leaf;

use super::inference::{has_session, sampled_types};
use crate::search::pool::{GoalId, Origin};
use crate::search::proposers::candidates::{predicates, weaker_types};
use crate::search::proposers::invariants::Invariants;
use crate::search::prover::Prover;
use crate::search::prover::inductive::Target;

/// Proves types for the variables that influence a goal: those that are stated or that fit the samples, and
/// where these fail, their parts and those that the text of the actions suggests.
pub(in crate::search) fn prove_types(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    goal: GoalId,
    round: Round,
) -> Result<()> {
    if !prover.plan.adds_invariants {
        return Ok(());
    }

    for target in &prover.targets(goal, Origin::Inferred) {
        let mut sampled = sampled_types(prover, invariants, target)?;
        if prover.pool.goals[goal].assumptions != target.assumptions || !prover.pool.is_open(goal) {
            break;
        }
        sampled.retain(|leaf| prover.pool.variables(leaf).is_subset(&target.subject.slice));

        let new = untried(prover, invariants, target, sampled.clone(), round);
        let dropped = prove_candidates(prover, invariants, target, new, &BTreeSet::new(), round)?;

        let weaker = weaker_types(prover, target, &sampled, &dropped);
        let new = untried(prover, invariants, target, weaker, round);
        // A type may have failed only because that of another variable did.
        if !new.is_empty() {
            prove_candidates(prover, invariants, target, [new, dropped].concat(), &BTreeSet::new(), round)?;
        }
    }
    Ok(())
}

/// Proves the conjuncts of the module's predicates that are inductive, if those of a goal are among them.
pub(in crate::search) fn prove_predicates(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    goal: GoalId,
    round: Round,
) -> Result<()> {
    let fact = prover.pool.goals[goal].fact;
    prover.pool.goals[goal].approach.assumes_abstract_invariants =
        prover.pool.decomposition.has_abstract_invariants(fact);

    if !prover.plan.adds_invariants {
        return Ok(());
    }

    for target in &prover.targets(goal, Origin::Stated) {
        let mut own = target.subject.conjuncts.clone();
        prover.retain_new(target, &mut own);
        let is_settled =
            own.is_empty() && !target.subject.conjuncts.is_empty() && !target.subject.has_step_property;
        if is_settled && !prover.pool.latest(goal).is_some_and(|id| prover.has_undefined_term(id))
            || own.iter().any(|it| invariants.tried.contains(target, it, round))
        {
            continue;
        }

        let theorems = has_session(prover, invariants, goal).then(|| prover.pool.theorem_conjuncts());
        let others = predicates(prover, target, theorems.as_ref());
        let others = untried(prover, invariants, target, others, round);
        let mut others = prover.ask(|it| invariants.true_in_samples(it, target, others));

        let required: BTreeSet<Key> = own.iter().map(|leaf| key(&leaf.formula)).collect();
        others.retain(|leaf| !required.contains(&key(&leaf.formula)));
        if !others.is_empty() {
            let mut all = [sampled_types(prover, invariants, target)?, others, own].concat();
            prover.retain_new(target, &mut all);
            prove_candidates(prover, invariants, target, all, &required, round)?;
        }
    }
    Ok(())
}

/// The candidates that are neither proved nor have been dropped in this round.
fn untried(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    target: &Target,
    mut candidates: Vec<Leaf>,
    round: Round,
) -> Vec<Leaf> {
    prover.retain_new(target, &mut candidates);
    candidates.retain(|leaf| !invariants.tried.contains(target, leaf, round));
    candidates
}

/// Proves the inductive subset of some candidates. The samples are asked first, then a circuit, and then the
/// solver. Returns the candidates that were dropped.
pub(super) fn prove_candidates(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    target: &Target,
    mut candidates: Vec<Leaf>,
    required: &BTreeSet<Key>,
    round: Round,
) -> Result<Vec<Leaf>> {
    if candidates.is_empty() {
        return Ok(Vec::new());
    }
    let types = sampled_types(prover, invariants, target)?;
    let known: Vec<Leaf> = prover.proved_conjuncts(target).into_values().collect();
    let mut dropped = prover.ask(|it| invariants.drop_refuted(it, target, &mut candidates, &known, &types));
    tracing::debug!(n_left = candidates.len(), n_dropped = dropped.len(), "filtered candidates");

    if dropped.iter().all(|leaf| !required.contains(&key(&leaf.formula))) {
        dropped.extend(prover.prove_inductive_subset(target, candidates, required, round)?);
    }
    // A candidate may have been dropped only for lack of work.
    if !prover.is_over() {
        invariants.tried.add(target, &dropped, round);
    }
    Ok(dropped)
}
