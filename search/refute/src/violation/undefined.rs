//! Traces that pass an undefined term, to which their instance gives an arbitrary value.
//!
//! Any such trace shows that its invariant is not valid. But it is reported only if that value does not seem to be the
//! cause, since the undefined term would then explain the failure better.

use eval::evaluate::{Bounds, Evaluator};
use eval::instance::{Arbitrary, Instance};
use eval::search::{Confirmation, Predicate, Trace, check_trace};
use eval::successors::{Reads, Stepper};
use eval::value::State;
use lang::typed::Time;

use super::{NoViolation, ViolationSearch};

/// The most traces that are followed at once.
const MAX_TRACES: usize = 32;

impl ViolationSearch<'_> {
    /// Runs a search for false invariants. If an undefined term stops it, it goes on with arbitrary values.
    pub(super) fn past_undefined<T>(
        &self,
        instance: &Instance,
        mut search: impl FnMut(&Instance) -> Result<T, NoViolation>,
    ) -> Result<T, NoViolation> {
        match search(instance) {
            Err(NoViolation::Failed(error)) if error.is_undefined() && !self.invariants().is_empty() => {
                search(&instance.with_undefined(Some(Arbitrary::First))).or(Err(NoViolation::Failed(error)))
            }
            result => result,
        }
    }

    /// Whether the same actions violate an invariant if undefined terms have other values, while its variables do not.
    pub(super) fn recurs_with_other_values(
        &self,
        instance: &Instance,
        trace: &Trace,
        invariant: &Predicate,
        is_over: &dyn Fn() -> bool,
    ) -> bool {
        let (module, other) = (self.steps.module(), instance.with_undefined(Some(Arbitrary::Second)));
        let stepper = Stepper::new(&self.steps, &other).until(is_over);
        let read = Reads::new(module).of(&invariant.formula, Time::Now);
        let agree = |one: &State, other: &State| read.iter().all(|it| one[*it] == other[*it]);

        let mut paths = vec![trace.states[..1].to_vec()];
        for (label, wanted) in trace.labels.iter().zip(&trace.states[1..]) {
            let mut longer = Vec::new();
            for path in &paths {
                // The steps before a failure are still steps.
                let _ = stepper.transitions(&path[path.len() - 1], &mut |step| {
                    if longer.len() < MAX_TRACES
                        && agree(&step.state, wanted)
                        && self.steps.label(&step) == *label
                    {
                        longer.push([path, &[step.state][..]].concat());
                    }
                });
            }
            paths = longer;
        }

        let evaluator = Evaluator::new(module, &other, Bounds::Strict).until(is_over);
        paths.into_iter().any(|states| {
            let similar = Trace { states, labels: trace.labels.clone() };
            check_trace(&evaluator, &self.spec, &similar, Some(invariant)) == Confirmation::Confirmed
        })
    }
}
