//! Turns the well-definedness conditions that a derivation lacks into conjuncts, which inference proves like the
//! properties themselves.
//!
//! A *condition* here is a closed state predicate: wherever the path to a term is taken, the term is defined.

use budget::Budget;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::samples::{Size, VisitedStates};
use eval::specification::SafetySpec;
use eval::successors::SpecPlan;
use lang::typed::{Expr, Module};
use vcgen::decompose::Subject;
use vcgen::obligation::{ObligationIdx, Remedy};

use crate::search::pool::GoalId;
use crate::search::prover::Prover;

/// The sizes of the instances in whose states a formula is evaluated.
const SIZES: [Size; 2] = [Size { members: 3, highest: 3 }, Size { members: 2, highest: 2 }];

/// The work on one formula in the instances of one size, in percent of `--search`.
const EVALUATION_PERCENT: u32 = 1;

/// The condition that an obligation states, if it is about well-definedness.
pub(in crate::search) fn condition<'p>(prover: &'p Prover<'_>, idx: ObligationIdx) -> Option<&'p Expr> {
    let conjecture = prover.pool.decomposition.tree.obligations[idx].conjecture.as_ref();
    let is_condition = prover.pool.decomposition.tree.obligations[idx].undefined.is_some();
    conjecture.filter(|_| is_condition).map(|it| it.goal.as_written())
}

/// For each formula, whether it is true in the sampled states of a goal's specification, as far as the budget
/// reaches, or `None` if it cannot be evaluated in some.
pub(super) fn truths_in_samples(
    prover: &Prover<'_>,
    goal: GoalId,
    subject: &Subject,
    formulas: &[Expr],
) -> Vec<Option<bool>> {
    let mut truths = vec![Some(true); formulas.len()];
    if subject.has_state_constraint || formulas.is_empty() {
        return truths;
    }

    let (module, is_stopped) = (
        prover.module_with_locals(&(&prover.pool.goals[goal].assumptions | prover.assumptions.granted())),
        || prover.stop.is_set(),
    );
    let steps =
        SpecPlan::new(&module, &SafetySpec { init: subject.init.clone(), next: subject.next.clone() });
    for size in SIZES {
        let sampled = prover.problem.samples.of_size(&steps, size, &is_stopped);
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

    let visited = prover.problem.samples.visited(&steps);
    tracing::debug!(n_searches = visited.len(), "conditions are tested in visited states");
    for (formula, truth) in formulas.iter().zip(&mut truths).filter(|(_, it)| **it != Some(false)) {
        let budget = Budget::new(prover.share(EVALUATION_PERCENT));
        if visited
            .iter()
            .any(|it| is_false_in(&module, it, formula, &|| budget.is_exhausted() || is_stopped()))
        {
            *truth = Some(false);
        }
    }
    truths
}

/// Whether a formula is false in a state that a search has reached. Its numbers may exceed those of the instance.
fn is_false_in(module: &Module, visited: &VisitedStates, formula: &Expr, is_over: &dyn Fn() -> bool) -> bool {
    let evaluator = Evaluator::new(module, &visited.instance, Bounds::Strict).until(is_over);
    let mut states = visited.states.iter().take_while(|_| !is_over());
    states.any(|state| evaluator.formula(formula, Moment { now: Some(state), next: None }) == Ok(false))
}

/// The `suggested` invariant for an obligation, or else its exact condition, unless that is false in a sampled state too.
pub(in crate::search) fn remedy(
    prover: &Prover<'_>,
    goal: GoalId,
    subject: &Subject,
    idx: ObligationIdx,
    suggested: Expr,
) -> Remedy {
    let candidates: Vec<Expr> = [suggested].into_iter().chain(condition(prover, idx).cloned()).collect();
    let truths = truths_in_samples(prover, goal, subject, &candidates);

    let plausible = candidates.into_iter().zip(truths).find(|(_, truth)| *truth != Some(false));
    plausible.map_or(Remedy::Reachable, |(it, _)| Remedy::Invariant(it))
}
