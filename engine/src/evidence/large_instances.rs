//! Searches for violations that need many processes or large numbers, by random walks on enlargements of the
//! configured model. No invariant would help with such a theorem, and the search for one would use up the run.
//!
//! Soundness: the evaluator confirms the assumptions and the whole trace.

use std::sync::atomic::Ordering;

use budget::Budget;
use eval::instance::Instance;
use eval::search::symmetry::Symmetry;
use eval::search::{
    Confirmation, Limit, Limits, Predicate, SearchEnd, SearchTask, Swarm, Trace, confirm_trace, conjuncts,
    search,
};
use eval::specification::{SafetySpec, invariance_claim};
use eval::successors::SpecPlan;
use lang::typed::{Expr, Module};

use super::ViolatingTrace;
use super::search::SearchLimits;
use crate::model::ConfiguredModel;
use crate::scope::sizes::named_numbers;

/// The size of the largest sets, and the largest increase of a number.
const LARGEST: u8 = 12;
/// The largest number of the module that constants are raised to.
const MAX_SENTINEL: i64 = 100_000;
/// The number of states that the walks visit in one instance.
const N_STATES: usize = 600;
/// The work on one instance is `--search` divided by this.
const INSTANCE_DIVISOR: u32 = 50;

/// The ways to enlarge an instance. Numbers come last, because a proof can fix them but not the sets.
const ENLARGEMENTS: [fn(&Instance, u8) -> Instance; 2] = [
    |instance, size| instance.with_larger_sets(size.into()),
    |instance, size| instance.with_numbers(|number| number.saturating_add(size.into())),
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

    let enlarged = ENLARGEMENTS.iter().find_map(|enlarge| {
        let violation = |size| {
            let instance = Some(enlarge(&configured, size)).filter(|it| *it != configured)?;
            violation_in(module, &claim.spec, instance, &predicates, limits, walk)
        };
        let large = violation(LARGEST)?;
        (1..LARGEST).find_map(violation).or(Some(large))
    });
    enlarged.or_else(|| {
        let sentinel = least_sentinel(module, &theorem.statement)?;
        let instance = Some(configured.with_numbers(|it| it.max(sentinel))).filter(|it| *it != configured)?;
        // Few of the many steps of such an instance meet the number.
        violation_in(module, &claim.spec, instance, &predicates, limits, explore)
    })
}

/// The least number beyond the enlargements that a theorem depends on by name, such as `Missing == 9999`.
fn least_sentinel(module: &Module, theorem: &Expr) -> Option<i64> {
    let mut numbers =
        named_numbers(module, [theorem]).into_iter().filter_map(|(it, _)| i64::try_from(it).ok());
    numbers.find(|it| (LARGEST.into()..=MAX_SENTINEL).contains(it))
}

/// Looks for a trace to a state that falsifies a predicate, and returns it with the position of that predicate.
type Finder = fn(SearchTask<'_>, &(dyn Fn() -> bool + Sync)) -> Option<(Trace, usize)>;

/// A confirmed trace to a state that falsifies a predicate, if `find` finds one.
fn violation_in(
    module: &Module,
    spec: &SafetySpec,
    instance: Instance,
    predicates: &[Predicate],
    limits: SearchLimits<'_>,
    find: Finder,
) -> Option<ViolatingTrace> {
    let budget = Budget::new(limits.time / INSTANCE_DIVISOR);
    let is_over = || budget.is_exhausted() || limits.stop.load(Ordering::Relaxed);
    instance.satisfies_assumptions(module, &is_over).filter(|holds| *holds)?;

    let steps = SpecPlan::new(module, spec);
    let task = SearchTask { steps: &steps, instance: &instance, predicates };
    let (trace, predicate) = find(task, &is_over)?;
    let is_confirmed =
        matches!(confirm_trace(task, spec, &trace, &predicates[predicate]), Confirmation::Confirmed);
    is_confirmed.then_some(ViolatingTrace { instance, is_other_instance: false, trace })
}

fn walk(task: SearchTask<'_>, is_over: &(dyn Fn() -> bool + Sync)) -> Option<(Trace, usize)> {
    let mut swarm = Swarm::new(task, 0);
    let mut n_checked = 0;
    loop {
        swarm.grow(n_checked + 1, is_over);
        let new = n_checked..swarm.states().len();
        if new.is_empty() || n_checked >= N_STATES {
            return None;
        }

        n_checked = new.end;
        if let Some((at, predicate)) =
            new.into_iter().find_map(|at| Some((at, swarm.false_predicate(at, is_over)?)))
        {
            return Some((swarm.trace(at)?, predicate));
        }
    }
}

fn explore(task: SearchTask<'_>, is_over: &(dyn Fn() -> bool + Sync)) -> Option<(Trace, usize)> {
    let stop = || is_over().then_some(Limit::Time);
    let found =
        search(task, &Symmetry::none(), Limits { states: usize::MAX, depth: usize::MAX, stop: &stop }, 1);
    let SearchEnd::Violated { predicate, trace } = found.end else { return None };
    Some((trace, predicate))
}
