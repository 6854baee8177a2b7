//! Searches for a short violating trace whose integers a solver has suggested.
//!
//! The integers are only a hint. The states come from the specification's own actions, and the trace is confirmed
//! like any other.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use budget::Budget;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::Instance;
use eval::successors::Stepper;
use eval::value::{State, Value};
use indexmap::IndexMap;

use super::{Violation, ViolationSearch};

/// A state that waits to be expanded. The greatest comes first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Waiting {
    /// The number of its integers that the instance does not list. The suggested trace has few or none.
    n_unlisted: Reverse<usize>,
    depth: Reverse<usize>,
    position: Reverse<usize>,
}

impl ViolationSearch<'_> {
    /// A trace of at most `n_steps` steps that violates an invariant, with the large integers of the instance.
    pub fn find_with_large_integers(
        &self,
        instance: &Instance,
        n_steps: usize,
        budget: Budget,
    ) -> Option<Violation> {
        let is_over = || self.is_over(budget);
        let stepper = Stepper::new(&self.steps, instance).until(&is_over);
        let evaluator = Evaluator::new(self.steps.module(), instance, Bounds::Strict).until(&is_over);

        // Each state, with the position of its predecessor.
        let mut visited: IndexMap<State, Option<usize>> = IndexMap::new();
        let mut waiting = BinaryHeap::new();
        let mut found = stepper.initial().ok()?;
        let mut parent = None;
        let mut depth = 0;
        while !is_over() {
            for state in found.drain(..) {
                if visited.contains_key(&state) {
                    continue;
                }
                let moment = Moment { now: Some(&state), next: None };
                let invariant = self
                    .invariants()
                    .iter()
                    .position(|it| evaluator.formula(&it.formula, moment) == Ok(false));
                let n_unlisted = Reverse(state.iter().map(|value| n_unlisted(value, instance)).sum());
                let (position, _) = visited.insert_full(state, parent);

                if invariant.is_some() {
                    return self.confirm_states(instance, path(&visited, position), invariant);
                }
                if depth < n_steps {
                    waiting.push(Waiting { n_unlisted, depth: Reverse(depth), position: Reverse(position) });
                }
            }

            let next = waiting.pop()?;
            parent = Some(next.position.0);
            depth = next.depth.0 + 1;
            let (state, _) = visited.get_index(next.position.0)?;
            // The successors that were found before an error are real ones.
            let _ = stepper.transitions(state, &mut |transition| found.push(transition.state));
        }
        None
    }
}

/// The states from an initial one to the one at a position.
fn path(visited: &IndexMap<State, Option<usize>>, end: usize) -> Vec<State> {
    let steps = std::iter::successors(visited.get_index(end), |(_, parent)| visited.get_index((**parent)?));
    let mut states: Vec<State> = steps.map(|(state, _)| state.clone()).collect();
    states.reverse();
    states
}

/// The number of integers in a value that an instance does not list.
fn n_unlisted(value: &Value, instance: &Instance) -> usize {
    match value {
        Value::Int(number) => {
            usize::from(!instance.integers.contains(number) && !instance.large_integers.contains(number))
        }
        Value::Set(parts) | Value::Tuple(parts) | Value::Record(_, _, parts) => {
            parts.iter().map(|part| n_unlisted(part, instance)).sum()
        }
        Value::Function(pairs) => pairs.iter().map(|(_, result)| n_unlisted(result, instance)).sum(),
        Value::Bool(_)
        | Value::Str(_)
        | Value::Element(..)
        | Value::Infinite(_)
        | Value::Families(_)
        | Value::Sparse(_) => 0,
    }
}
