//! Runs the sessions of inference, and proves their proposals in the pool.

mod judge;

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use infer::result::Violation;
use infer::{Demand, Formula, Request, SearchEnd, Session};
use lang::typed::alpha::key;
use lang::typed::{Expr, ExprKind};
use problem::assumptions::Strength;
use solver::discharge::Round;
use vcgen::decompose::Leaf;
use vcgen::expr::any_reachable;

use self::judge::PoolJudge;
use super::candidates::prove_candidates;
use super::definedness::lacking_conditions;
use crate::evidence::ViolatingTrace;
use crate::search::pool::{GoalId, Inference, Origin, Status};
use crate::search::proposers::candidates::add_types_by_rule;
use crate::search::proposers::invariants::Invariants;
use crate::search::prover::Prover;
use crate::search::prover::inductive::Target;
use crate::search::prover::solve::Effort;

/// Searches for an invariant with which a goal is proved. If it `needs_counterexample`, a goal whose
/// properties seem to be inductive is left to the solver.
pub(in crate::search) fn infer(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    goal: GoalId,
    allowance: Duration,
    needs_counterexample: bool,
) -> Result<()> {
    let Some(target) = inference_target(prover, goal) else { return Ok(()) };
    let (fact, budget) = (prover.pool.goals[goal].fact, Budget::new(allowance));
    loop {
        if !allowance.is_zero() {
            let conditions = unseen_conditions(prover, invariants, &target)?;
            prover.ask(|it| invariants.slot(it, &target).add_conditions(it, &target, conditions));
        }
        let allowance = budget.left();
        open_session(prover, invariants, &target)?;
        let Some(mut session) = invariants.slot(prover, &target).session.take_if(|it| it.covers(fact)) else {
            if invariants.slot(prover, &target).has_failed {
                prover.pool.goals[goal].inference = Some(Inference::WithoutSamples);
            }
            return Ok(());
        };

        let request =
            Request { theorem: Some(fact), slice: &target.subject.slice, allowance, needs_counterexample };
        let (end, n_candidates) =
            (run_session(prover, invariants, &mut session, &target, request), session.n_candidates());
        invariants.slot(prover, &target).session = Some(session);

        let end = end?;
        tracing::debug!(?end, "inference has ended");
        if !allowance.is_zero() {
            // A later session, for a narrower family, may have had little budget.
            let known = &mut prover.pool.goals[goal].inference;
            let earlier =
                if let Some(Inference::Searched { n_candidates, .. }) = *known { n_candidates } else { 0 };
            *known = Some(Inference::Searched { end, n_candidates: n_candidates.max(earlier) });
        }
        if needs_counterexample {
            prover.pool.goals[goal].is_not_inductive = end != SearchEnd::Inductive;
        }
        if end == SearchEnd::Proved
            || budget.is_exhausted()
            || unseen_conditions(prover, invariants, &target)?.is_empty()
        {
            return open_session(prover, invariants, &target);
        }
    }
}

/// Derives a goal with all assumptions that are true of the configured model. They exclude degenerate
/// instances and make arithmetic linear, which leaves easy queries. Inference may do `allowance` more work.
pub(in crate::search) fn prove_for_narrowest_family(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    goal: GoalId,
    allowance: Duration,
) -> Result<()> {
    let (own, mut all) = (prover.pool.goals[goal].assumptions.clone(), prover.offer(Strength::Values)?);
    let module = &prover.pool.decomposition.program.module;
    let is_finiteness = |it: &Expr| matches!(it.kind, ExprKind::IsFinite(_));
    if prover.problem.model.is_some()
        && any_reachable(module, [&module.facts[prover.pool.goals[goal].fact].statement], is_finiteness)
    {
        let sets =
            module.constants.iter_enumerated().filter(|(_, it)| matches!(it.sort, lang::sort::Sort::Set(_)));
        all.extend(prover.offer_finiteness(&sets.map(|(id, _)| id).collect::<Vec<_>>()));
    }
    if all.is_subset(&own) {
        return Ok(());
    }

    let all = &own | &all;
    prover.pool.goals[goal].assumptions.clone_from(&all);
    let premises = prover.pool.premises(goal, &all, true);
    let is_new = prover.pool.latest(goal).is_none_or(|id| prover.may_gain(goal, id, &premises));
    if let Some(id) = is_new.then(|| prover.derive(goal, premises)).flatten() {
        prover.solve(&[id], Effort::until_failure(Round::Moderate))?;
    }

    prover.settle()?;
    if prover.pool.is_open(goal) && !allowance.is_zero() {
        infer(prover, invariants, goal, allowance, false)?;
        prover.settle()?;
    }
    if prover.pool.goals[goal].proof.is_none() {
        prover.pool.goals[goal].assumptions = own;
    }
    Ok(())
}

/// Searches for an invariant from which the premises of liveness proofs follow. Returns whether one is proved.
pub(in crate::search) fn infer_for_premises(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    target: &Target,
    demand: &Demand,
    allowance: Duration,
) -> Result<bool> {
    add_types_by_rule(prover, target);
    let Some(mut session) = prover.ask(|it| invariants.session_for(it, target, demand)) else {
        return Ok(false);
    };

    let n_groups = prover.pool.groups.len();
    let slice = prover.pool.decomposition.program.module.variables.ids().collect();
    run_session(
        prover,
        invariants,
        &mut session,
        target,
        Request { theorem: None, slice: &slice, allowance, needs_counterexample: false },
    )?;
    Ok(prover.pool.groups.len() > n_groups)
}

/// Proves the inductive part of the candidates for a goal, so that the work of a failed search is not lost.
pub(in crate::search) fn prove_lemmas(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    goal: GoalId,
) -> Result<()> {
    let Some(target) = inference_target(prover, goal) else { return Ok(()) };
    let Some(selected) = prover.ask(|it| invariants.give_up(it, &target)) else { return Ok(()) };

    let mut candidates: Vec<Leaf> = selected.iter().filter_map(|it| import(prover, it)).flatten().collect();
    candidates.extend(target.subject.conjuncts.clone());
    prover.retain_new(&target, &mut candidates);
    prove_candidates(prover, invariants, &target, candidates, &BTreeSet::new(), Round::Cheap).map(drop)
}

/// The types that the properties state or that fit the samples; none without samples.
pub(in crate::search) fn sampled_types(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    target: &Target,
) -> Result<Vec<Leaf>> {
    open_session(prover, invariants, target)?;
    let types = invariants.get(prover, target).map_or_default(Session::types);
    let conjuncts: Vec<Leaf> = types.iter().filter_map(|formula| import(prover, formula)).flatten().collect();
    Ok(conjuncts.into_iter().map(|leaf| with_stated_name(prover, target, leaf)).collect())
}

/// Whether there are samples for a goal.
pub(in crate::search) fn has_session(
    prover: &mut Prover<'_>,
    invariants: &Invariants<'_>,
    goal: GoalId,
) -> bool {
    inference_target(prover, goal).is_some_and(|target| invariants.get(prover, &target).is_some())
}

/// Makes sure that a target has a session without a violation, unless that is impossible.
pub(in crate::search) fn open_session(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    target: &Target,
) -> Result<()> {
    while prover.plan.sampling.is_some() && !prover.stop.is_set() {
        let slot = invariants.slot(prover, target);
        slot.leave_out_violated(prover, target);
        if slot.session.is_none() && !slot.has_failed {
            // A session with conditions replaces an earlier one, so it starts from what that has proved.
            let lemmas = if slot.has_conditions() { auxiliary_conjuncts(prover, target) } else { Vec::new() };
            add_types_by_rule(prover, target);
            prover.ask(|it| invariants.sample(it, target, lemmas));
        }

        let Some(Violation { theorems, instance, trace, .. }) =
            invariants.slot(prover, target).take_violation()
        else {
            break;
        };
        let trace = ViolatingTrace { instance, is_other_instance: false, trace };
        for fact in theorems {
            if let Some(goal) = prover.pool.goal_of_fact(fact).filter(|it| prover.pool.is_open(*it)) {
                prover.record_violation(goal, &trace)?;
            }
        }
        if !prover.pool.is_open(target.goal) {
            break;
        }
    }
    Ok(())
}

/// The proved conjuncts that no theorem states.
fn auxiliary_conjuncts(prover: &mut Prover<'_>, target: &Target) -> Vec<Expr> {
    let stated = prover.pool.theorem_conjuncts();
    let known = prover.proved_conjuncts(target).into_iter();
    known.filter(|(key, _)| !stated.contains(key)).map(|(_, it)| it.raw).collect()
}

/// The conditions that the last derivation of a target's goal lacks, and that have not been considered.
fn unseen_conditions(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    target: &Target,
) -> Result<Vec<Expr>> {
    let Some(id) = prover.pool.latest(target.goal).filter(|id| prover.pool.status(*id) == Status::Open)
    else {
        return Ok(Vec::new());
    };
    let conditions = lacking_conditions(prover, target.goal, id)?;
    Ok(invariants.slot(prover, target).unseen(target, conditions))
}

fn run_session(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    session: &mut Session<'_>,
    target: &Target,
    request: Request<'_>,
) -> Result<SearchEnd> {
    let (before, start) = (prover.times, std::time::Instant::now());
    let mut judge = PoolJudge::new(invariants, prover, target, request.theorem.is_some());
    let end = session.search(request, &mut judge);

    // The time of the judge is counted under its own stages.
    prover.times.search +=
        start.elapsed().saturating_sub(prover.times.total().saturating_sub(before.total()));
    end
}

/// The target of inference for a goal, under the weak assumptions if it has no stronger ones.
fn inference_target(prover: &mut Prover<'_>, goal: GoalId) -> Option<Target> {
    let target = prover.targets(goal, Origin::Inferred).into_iter().next()?;
    Some(Target { assumptions: &target.assumptions | prover.assumptions.granted(), ..target })
}

/// The conjuncts of a formula of inference.
fn import(prover: &mut Prover<'_>, formula: &Formula) -> Option<Vec<Leaf>> {
    let imported =
        prover.pool.decomposition.import(&formula.module, |importer| importer.formula(&formula.expr))?;
    let conjuncts = prover.pool.decomposition.conjuncts(&imported);
    if let ([leaf], true) = (&conjuncts[..], formula.is_source()) {
        prover.pool.readable.entry(key(&leaf.formula)).or_insert_with(|| formula.text.clone());
    }
    Some(conjuncts)
}

/// Gives a conjunct the name that it has in a theorem, if one states it.
fn with_stated_name(prover: &mut Prover<'_>, target: &Target, conjunct: Leaf) -> Leaf {
    let (wanted, mut goals) = (key(&conjunct.formula), prover.pool.goals.ids());
    let stated = goals.find_map(|goal| {
        let subject = prover.pool.subjects(goal).into_iter().find(|it| it.key == target.subject.key)?;
        subject.conjuncts.into_iter().find(|leaf| key(&leaf.formula) == wanted)
    });
    stated.unwrap_or(conjunct)
}
