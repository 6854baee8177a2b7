//! Searches for violations that need many processes or large numbers, by random walks on enlargements of the
//! configured model. No invariant would help with such a theorem, and the search for one would use up the run.
//!
//! Soundness: the evaluator confirms the assumptions and the whole trace.

use std::sync::atomic::Ordering;

use budget::Budget;
use eval::instance::Instance;
use eval::samples::Samples;
use instances::ConfiguredModel;
use lang::typed::{Expr, Module};
use problem::sizes::named_numbers;
use refute::violation::{Method, Property, ViolationSearch};

use crate::evidence::ViolatingTrace;
use crate::evidence::search::SearchLimits;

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
    samples: &Samples,
    limits: SearchLimits<'_>,
) -> Option<ViolatingTrace> {
    let (configured, theorem) = (model.similar_instance(module)?, &module.facts[fact]);
    let search = ViolationSearch::of_theorem(module, theorem, limits.stop);
    let search = search.filter(|it| matches!(it.property, Property::Invariants(_)))?.adding_to(samples);
    let find = |instance: Instance, method| {
        let budget = Budget::new(limits.time / INSTANCE_DIVISOR);
        let is_over = || budget.is_exhausted() || limits.stop.load(Ordering::Relaxed);
        if instance == configured || instance.satisfies_assumptions(module, &is_over) != Some(true) {
            return None;
        }
        search.find(&instance, method, budget).ok().map(ViolatingTrace::from)
    };

    let enlarged = ENLARGEMENTS.iter().find_map(|enlarge| {
        let violation = |size| find(enlarge(&configured, size), Method::Walks(N_STATES));
        let large = violation(LARGEST)?;
        (1..LARGEST).find_map(violation).or(Some(large))
    });
    enlarged.or_else(|| {
        let sentinel = least_sentinel(module, &theorem.statement)?;
        // Few of the many steps of such an instance meet the number.
        find(configured.with_numbers(|it| it.max(sentinel)), Method::BreadthFirst(usize::MAX))
    })
}

/// The least number beyond the enlargements that a theorem depends on by name, such as `Missing == 9999`.
fn least_sentinel(module: &Module, theorem: &Expr) -> Option<i64> {
    let mut numbers =
        named_numbers(module, [theorem]).into_iter().filter_map(|(it, _)| i64::try_from(it).ok());
    numbers.find(|it| (LARGEST.into()..=MAX_SENTINEL).contains(it))
}
