//! Searches for violations that need many processes or large numbers, by random walks on enlargements of the
//! configured model. No invariant would help with such a theorem, and the search for one would use up the run.
//!
//! Soundness: the evaluator confirms the assumptions and the whole trace.

use std::sync::atomic::Ordering;

use budget::Budget;
use eval::instance::Instance;
use eval::search::{Confirmation, Predicate, SearchTask, Swarm, confirm_trace, conjuncts};
use eval::specification::{SafetySpec, invariance_claim};
use eval::successors::SpecPlan;
use lang::typed::Module;

use super::ViolatingTrace;
use super::search::SearchLimits;
use crate::model::ConfiguredModel;

/// The size of the largest sets, and the largest increase of a number.
const LARGEST: u8 = 12;
/// The number of states that the walks visit in one instance.
const N_STATES: usize = 600;
/// The work on one instance is `--search` divided by this.
const INSTANCE_DIVISOR: u32 = 50;

/// The ways to enlarge an instance. Numbers come last, because a proof can fix them but not the sets.
const ENLARGEMENTS: [fn(&Instance, u8) -> Instance; 2] = [
    |instance, size| instance.with_larger_sets(size.into()),
    |instance, size| instance.with_larger_numbers(size.into()),
];

/// A trace that violates an invariant, on the smallest enlargement where the walks find one.
pub(crate) fn find_violation(
    module: &Module,
    model: &ConfiguredModel,
    fact: usize,
    limits: SearchLimits<'_>,
) -> Option<ViolatingTrace> {
    let (configured, theorem) = (model.similar_instance(module)?, &module.facts[fact]);
    let claim = invariance_claim(module, theorem)?;
    let parts = claim.invariants.iter().flat_map(|formula| conjuncts(module, &theorem.name, formula));
    let predicates: Vec<Predicate> = parts.collect();

    ENLARGEMENTS.iter().find_map(|enlarge| {
        let search = |size| {
            let instance = Some(enlarge(&configured, size)).filter(|it| *it != configured)?;
            walk(module, &claim.spec, instance, &predicates, limits)
        };
        let large = search(LARGEST)?;
        (1..LARGEST).find_map(search).or(Some(large))
    })
}

/// A confirmed trace to a state that falsifies a predicate, if the walks find one.
fn walk(
    module: &Module,
    spec: &SafetySpec,
    instance: Instance,
    predicates: &[Predicate],
    limits: SearchLimits<'_>,
) -> Option<ViolatingTrace> {
    let budget = Budget::new(limits.time / INSTANCE_DIVISOR);
    let is_over = || budget.is_exhausted() || limits.stop.load(Ordering::Relaxed);
    instance.satisfies_assumptions(module, &is_over).filter(|holds| *holds)?;
    let steps = SpecPlan::new(module, spec);
    let task = SearchTask { steps: &steps, instance: &instance, predicates };
    let mut swarm = Swarm::new(task, 0);
    let mut n_checked = 0;
    let (position, predicate) = loop {
        swarm.grow(n_checked + 1, &is_over);
        let new = n_checked..swarm.states().len();
        if new.is_empty() || n_checked >= N_STATES {
            return None;
        }
        n_checked = new.end;
        if let Some(found) = new.into_iter().find_map(|at| Some((at, swarm.false_predicate(at, &is_over)?))) {
            break found;
        }
    };
    let trace = swarm.trace(position)?;
    let is_confirmed =
        matches!(confirm_trace(task, spec, &trace, &predicates[predicate]), Confirmation::Confirmed);
    drop(swarm);
    is_confirmed.then_some(ViolatingTrace { instance, is_other_instance: false, trace })
}
