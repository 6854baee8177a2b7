//! Proposes traces that violate a goal although small instances seem to satisfy it.

use std::time::Duration;

use budget::Budget;
use eval::samples::{Size, most_typical};
use eval::specification::specification;
use eval::successors::SpecPlan;
use refute::violation::ViolationSearch;

use crate::evidence::{ViolatingTrace, large_instances};
use crate::search::pool::GoalId;
use crate::search::prover::Prover;

/// The size of the instance from which the deep search starts.
const TYPICAL: Size = Size { members: 3, highest: 2 };

/// A violation that needs a larger model than the configured one.
pub(in crate::search) fn in_large_instance(prover: &Prover<'_>, goal: GoalId) -> Option<ViolatingTrace> {
    let (model, goal) = (prover.front.model.as_ref()?, &prover.pool.goals[goal]);
    let module = prover.assumptions.module(&goal.assumptions);
    let limits = prover.search_limits(prover.settings.search)?;
    large_instances::find_violation(&module, model, goal.fact, &prover.front.samples, limits)
}

/// A violation that needs many steps or unusual constants.
pub(in crate::search) fn deep(
    prover: &Prover<'_>,
    goal: GoalId,
    allowance: Duration,
) -> Option<ViolatingTrace> {
    let goal = &prover.pool.goals[goal];
    let module = prover.assumptions.module(&goal.assumptions);
    let theorem = &module.facts[goal.fact];
    let search =
        ViolationSearch::of_theorem(&module, theorem, prover.stop.flag())?.adding_to(&prover.front.samples);

    let steps = SpecPlan::new(&module, &specification(&module, theorem)?);
    let samples = prover.front.samples.of_size(&steps, TYPICAL, &|| prover.stop.is_set());
    let typical = most_typical(samples.all.iter()).map(|it| &it.instance);
    search.find_deep(typical, Budget::new(allowance)).map(Into::into)
}
