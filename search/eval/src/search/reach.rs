//! Bounded reachability of a single target state.
//!
//! A trace that is found is checked by the strict evaluator, which does not restrict `Nat` to a finite range.

use lang::typed::{Expr, Module};

use super::confirm::check_trace;
use super::symmetry::Symmetry;
use super::{Confirmation, SearchTask, Trace, Visited};
use crate::compiled::Generator;
use crate::evaluate::{Bounds, Evaluator, Stuck, StuckReason};
use crate::instance::Instance;
use crate::specification::SafetySpec;
use crate::successors::{SpecPlan, SuccessorError};
use crate::value::{State, Value};

/// The result of a reachability search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reachability {
    /// The state is reachable, and the strict evaluator confirmed each step. No shorter trace exists with
    /// `Nat` restricted to the instance's integers.
    Reached {
        /// The length of the trace, in steps.
        steps: usize,
    },
    /// The state is not reachable within the depth searched, with `Nat` restricted to the instance's
    /// integers.
    NotWithin {
        /// The depth searched.
        steps: usize,
        /// The number of states visited, up to symmetry.
        states: usize,
        /// Whether the state space was exhausted, so that the state is unreachable at any depth.
        is_all: bool,
    },
    /// The budget ran out, or an evaluation error ended the search.
    GaveUp {
        /// The depth searched.
        steps: usize,
        /// The number of states visited, up to symmetry.
        states: usize,
        /// The evaluation error, if there was one.
        trouble: Option<SuccessorError>,
    },
}

/// Searches breadth-first for `state` within `depth` steps. `stop` receives the number of visited states and
/// can end the search.
///
/// Reaching a symmetric state suffices, because a permuted behavior is also a behavior.
pub fn search_reachability(
    module: &Module,
    spec: &SafetySpec,
    instance: &Instance,
    state: &State,
    depth: usize,
    stop: &dyn Fn(usize) -> bool,
) -> Reachability {
    let steps = SpecPlan::new(module, spec);
    let actions = spec.next.iter().map(|(action, _)| action);
    let formulas: Vec<&Expr> = spec.init.iter().chain(actions).collect();
    // Infinite values are not permuted, so with symmetry the search might meet only a permuted copy of such a
    // state.
    let is_finite = state.iter().all(Value::is_finite);
    let symmetry = if is_finite { Symmetry::of(module, instance, &formulas) } else { Symmetry::none() };
    let mut visited = Visited::new(Generator::new(SearchTask::unchecked(&steps, instance), &symmetry));
    if let Err(trouble) = visited.add_initial(usize::MAX, &|| false) {
        return Reachability::GaveUp { steps: 0, states: 0, trouble: Some(trouble) };
    }
    let (mut level, mut n_steps) = (0..visited.len(), 0);
    let position = 'search: loop {
        if let Some(position) = visited.position(state) {
            break position;
        }
        if n_steps == depth {
            return Reachability::NotWithin { steps: depth, states: visited.len(), is_all: false };
        }
        for position in level.clone() {
            let trouble = visited.expand(position, &|| false).err();
            if let Some(position) = visited.position(state) {
                n_steps += 1;
                break 'search position;
            }
            if trouble.is_some() || stop(visited.len()) {
                return Reachability::GaveUp { steps: n_steps, states: visited.len(), trouble };
            }
        }
        level = level.end..visited.len();
        if level.is_empty() {
            return Reachability::NotWithin { steps: n_steps, states: visited.len(), is_all: true };
        }
        n_steps += 1;
    };
    let trace = Trace { states: visited.path(position), labels: Vec::new() };
    let stuck = match check_trace(&Evaluator::new(module, instance, Bounds::Strict), spec, &trace, None) {
        Confirmation::Confirmed => return Reachability::Reached { steps: n_steps },
        Confirmation::Undecided(stuck) => stuck,
        // The step is valid only with infinite sets restricted to the instance's integers.
        Confirmation::Rejected(span) => Stuck { reason: StuckReason::Infinite, span },
    };
    Reachability::GaveUp { steps: n_steps, states: visited.len(), trouble: Some(stuck.into()) }
}
