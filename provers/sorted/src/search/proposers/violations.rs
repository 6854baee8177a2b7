//! Proposes traces that violate a goal although small instances seem to satisfy it.

use std::collections::BTreeMap;
use std::time::Duration;

use budget::Budget;
use eval::instance::Instance;
use eval::samples::{Sample, Size, most_typical};
use eval::search::conjuncts;
use eval::specification::{invariance_claim, specification};
use eval::successors::SpecPlan;
use lang::typed::{Fact, Module};
use refute::violation::{Property, ViolationSearch};

use crate::evidence::{ViolatingTrace, large_instances, large_integers};
use crate::search::pool::GoalId;
use crate::search::prover::Prover;

/// The size of the instance from which the deep search starts.
const TYPICAL: Size = Size { members: 3, highest: 2 };

/// A violation that needs a larger model than the configured one.
pub(in crate::search) fn in_large_instance(prover: &Prover<'_>, goal: GoalId) -> Option<ViolatingTrace> {
    let (model, goal) = (prover.problem.model.as_ref()?, &prover.pool.goals[goal]);
    let module = prover.assumptions.module(&goal.assumptions);
    let limits = prover.search_limits(prover.settings.search)?;
    large_instances::find_violation(&module, model, goal.fact, &prover.problem.samples, limits)
}

/// A violation that needs an action to choose a large integer.
pub(in crate::search) fn with_large_integers(
    prover: &Prover<'_>,
    goal: GoalId,
    allowance: Duration,
) -> Option<ViolatingTrace> {
    let goal = &prover.pool.goals[goal];
    let module = prover.assumptions.module(&goal.assumptions);
    let instance = || match &prover.problem.model {
        Some(model) => model.similar_instance(&module),
        None => typical_instance(prover, &module, &module.facts[goal.fact]),
    };
    let solving = prover.solving(&prover.stop);
    let budget = Budget::new(allowance);
    large_integers::find_violation(
        &module,
        goal.fact,
        &instance,
        &prover.pool.decomposition.program,
        &solving,
        budget,
    )
}

/// The violations of some invariants of a model that one series of walks finds, beyond its constraints and with at least
/// three members in each set.
pub(in crate::search) fn near_model(
    prover: &Prover<'_>,
    goals: &[GoalId],
    allowance: Duration,
) -> Option<BTreeMap<GoalId, ViolatingTrace>> {
    let assumptions = goals.iter().flat_map(|it| &prover.pool.goals[*it].assumptions).copied().collect();
    let (module, budget) = (prover.assumptions.module(&assumptions), Budget::new(allowance));
    let is_over = || budget.is_exhausted() || prover.stop.is_set();

    let configured = prover.problem.model.as_ref()?.similar_instance(&module)?;
    let mut instances = [configured.with_larger_sets(TYPICAL.members as usize), configured].into_iter();
    let instance = instances.find(|it| it.satisfies_assumptions(&module, &is_over) == Some(true))?;

    let (mut spec, mut predicates, mut owners) = (None, Vec::new(), Vec::new());
    for goal in goals {
        let theorem = &module.facts[prover.pool.goals[*goal].fact];
        let Some(claim) = invariance_claim(&module, theorem) else { continue };
        predicates.extend(claim.invariants.iter().flat_map(|it| conjuncts(&module, &theorem.name, it)));
        owners.resize(predicates.len(), *goal);
        spec = Some(claim.spec);
    }

    let search = ViolationSearch::new(&module, spec?, Property::Invariants(predicates), prover.stop.flag());
    search
        .find_each(&instance, budget)
        .into_iter()
        .map(|it| Some((owners[it.invariant?], it.into())))
        .collect()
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
        ViolationSearch::of_theorem(&module, theorem, prover.stop.flag())?.adding_to(&prover.problem.samples);

    search
        .find_deep(typical_instance(prover, &module, theorem).as_ref(), Budget::new(allowance))
        .map(Into::into)
}

/// An instance in which the specification of a theorem has many behaviors.
fn typical_instance(prover: &Prover<'_>, module: &Module, theorem: &Fact) -> Option<Instance> {
    let steps = SpecPlan::new(module, &specification(module, theorem)?);
    let samples = prover.problem.samples.of_size(&steps, TYPICAL, &|| prover.stop.is_set());
    most_typical(samples.all.iter()).map(Sample::instance_for_walks)
}
