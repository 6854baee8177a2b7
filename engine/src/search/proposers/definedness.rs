//! Turns the well-definedness conditions that a derivation lacks into conjuncts, which inference proves like the
//! properties themselves.
//!
//! A *condition* here is a closed state predicate: wherever the path to a term is taken, the term is defined.

use std::collections::BTreeSet;

use anyhow::Result;
use budget::Budget;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::samples::Size;
use eval::specification::SafetySpec;
use eval::successors::SpecPlan;
use lang::typed::Expr;
use solver::discharge::Round;
use vcgen::decompose::DerivationId;
use vcgen::obligation::{ObligationIdx, Remedy};

use crate::search::pool::GoalId;
use crate::search::prover::Prover;
use crate::search::prover::solve::AttemptOptions;

/// The sizes of the instances in whose states a formula is evaluated.
const SIZES: [Size; 2] = [Size { members: 3, highest: 3 }, Size { members: 2, highest: 2 }];

/// The work on one formula in the instances of one size, in percent of `--search`.
const EVALUATION_PERCENT: u32 = 1;

/// The conditions of the well-definedness obligations that a derivation does not prove cheaply, if it has
/// failed at one.
pub(super) fn lacking_conditions(prover: &mut Prover<'_>, id: DerivationId) -> Result<Vec<Expr>> {
    if !prover.has_undefined_term(id) {
        return Ok(Vec::new());
    }
    let mut obligations = prover.required_obligations(id);
    obligations.retain(|idx| condition(prover, *idx).is_some());
    prover.attempt(&obligations, Round::Cheap, AttemptOptions::HURRIED)?;

    let failed = obligations.into_iter().filter(|idx| !prover.pool.is_proved(*idx));
    Ok(failed.filter_map(|idx| condition(prover, idx)).cloned().collect())
}

fn condition<'p>(prover: &'p Prover<'_>, idx: ObligationIdx) -> Option<&'p Expr> {
    let conjecture = prover.pool.decomposition.tree.obligations[idx].conjecture.as_ref();
    let is_condition = prover.pool.decomposition.tree.obligations[idx].undefined.is_some();
    conjecture.filter(|_| is_condition).map(|it| it.goal.as_written())
}

/// For each formula, whether it is true in the sampled states of a goal's specification, as far as the budget
/// reaches, or `None` if it cannot be evaluated in some.
pub(super) fn truths_in_samples(
    prover: &mut Prover<'_>,
    goal: GoalId,
    formulas: &[Expr],
) -> Vec<Option<bool>> {
    let mut truths = vec![Some(true); formulas.len()];
    let subject = prover.pool.subjects(goal).into_iter().next();
    let Some(subject) = subject.filter(|it| !it.has_state_constraint && !formulas.is_empty()) else {
        return truths;
    };

    let (module, is_stopped) = (
        prover.module_with_locals(&(&prover.pool.goals[goal].assumptions | prover.assumptions.granted())),
        || prover.stop.is_set(),
    );
    let steps = SpecPlan::new(&module, &SafetySpec { init: subject.init, next: subject.next });
    for size in SIZES {
        let sampled = prover.front.samples.of_size(&steps, size, &is_stopped);
        for (formula, truth) in formulas.iter().zip(&mut truths).filter(|(_, it)| **it == Some(true)) {
            let budget = Budget::new(prover.share(EVALUATION_PERCENT));
            for sample in &sampled.all {
                let evaluator = Evaluator::new(&module, &sample.instance, Bounds::Bounded).until(&is_stopped);
                let states = sample.states.iter().take_while(|_| !budget.is_exhausted() && !is_stopped());
                let value = |state| evaluator.formula(formula, Moment { now: Some(state), next: None }).ok();
                *truth = states.map(value).find(|it| *it != Some(true)).unwrap_or(*truth);
            }
        }
    }
    truths
}

/// Replaces each invariant that a report would suggest for a derivation, and that is false in a sampled state,
/// by the exact condition.
pub(in crate::search) fn correct_remedies(prover: &mut Prover<'_>, goal: GoalId, id: DerivationId) {
    let failed: BTreeSet<ObligationIdx> = prover.failed_obligations(id).into_iter().collect();
    for idx in failed {
        if prover.stop.is_set() {
            break;
        }

        let undefined = prover.pool.decomposition.tree.obligations[idx].undefined.as_ref();
        let Some(Remedy::Invariant(suggested)) = undefined.and_then(|it| it.remedy.clone()) else {
            continue;
        };
        let candidates: Vec<Expr> = [suggested].into_iter().chain(condition(prover, idx).cloned()).collect();

        let truths = truths_in_samples(prover, goal, &candidates);
        let plausible = candidates.into_iter().zip(truths).find(|(_, truth)| *truth != Some(false));
        if let Some(undefined) = &mut prover.pool.decomposition.tree.obligations[idx].undefined {
            undefined.remedy = Some(plausible.map_or(Remedy::Reachable, |(it, _)| Remedy::Invariant(it)));
        }
    }
}
