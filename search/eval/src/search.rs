//! Explicit-state search of the states that a specification reaches in an instance.
//!
//! Invariant: every reported state was reached by steps of the specification. Its trace is reconstructed from
//! an initial state, and [`confirm_trace`] checks each step with the strict evaluator, for which `Nat` is
//! infinite. A result covers all states only if the search ended with [`SearchEnd::Exhausted`], and then only
//! for this instance, with infinite sets restricted to its integers.
//!
//! NOTE(real-states): under symmetry reduction, one state represents its whole orbit (all its permutations).
//! It is the first one visited, stored without permutation, and its successors are computed from it. Chains
//! of stored states are therefore real traces, and nothing has to be permuted back.

mod breadth;
mod confirm;
mod predicates;
pub mod symmetry;
mod visited;

use std::collections::{BTreeMap, BTreeSet};

use lang::source::Span;
use lang::typed::Expr;

use crate::evaluate::Stuck;
use crate::instance::Instance;
use crate::successors::{Label, SpecPlan, Stepper, SuccessorError};
use crate::value::State;

pub use breadth::search;
pub use checker::Limit;
pub use confirm::{Confirmation, check_trace, confirm_trace, confirm_trace_until};
pub use predicates::{conjuncts, default_predicates, is_checked};
pub use visited::Visited;

/// A state predicate that is expected to be an invariant.
#[derive(Clone, Debug)]
pub struct Predicate {
    /// Its name: that of an operator, followed by the position of the conjunct.
    pub name: String,
    /// The formula.
    pub formula: Expr,
    /// Whether it depends on the state. If not, one evaluation suffices.
    pub reads_state: bool,
}

/// The input of a search.
#[derive(Clone, Copy)]
pub struct SearchTask<'a> {
    /// The specification.
    pub steps: &'a SpecPlan<'a>,
    /// The instance.
    pub instance: &'a Instance,
    /// The predicates to check in each state.
    pub predicates: &'a [Predicate],
}

/// The limits of a search.
#[derive(Clone, Copy)]
pub struct Limits<'a> {
    /// The maximum number of states.
    pub states: usize,
    /// The maximum number of steps from an initial state.
    pub depth: usize,
    /// Polled periodically; returning a limit ends the search.
    pub stop: &'a (dyn Fn() -> Option<Limit> + Sync),
}

/// How a search ended.
#[derive(Clone, Debug)]
pub enum SearchEnd {
    /// Every reachable state was visited.
    Exhausted,
    /// The search stopped at a limit.
    Limited(Limit),
    /// A predicate is false in the last state of the trace.
    Violated {
        /// The index of the predicate in the task.
        predicate: usize,
        /// The trace to the violating state.
        trace: Trace,
    },
    /// The initial states, or the successors of a state, could not be computed.
    Failed {
        /// The error.
        trouble: SuccessorError,
        /// The trace to that state; empty if the initial states could not be computed.
        trace: Trace,
    },
}

/// A finite prefix of a behavior.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Trace {
    /// The states, starting with an initial state.
    pub states: Vec<State>,
    /// The label of each step.
    pub labels: Vec<Label>,
}

impl<'a> SearchTask<'a> {
    /// Creates a task without predicates.
    pub fn unchecked(steps: &'a SpecPlan<'a>, instance: &'a Instance) -> Self {
        Self { steps, instance, predicates: &[] }
    }
}

impl Trace {
    /// Builds a trace by labeling the steps between these states. Returns `None` if some pair is not a step.
    pub fn from_states(stepper: &Stepper<'_>, states: Vec<State>) -> Option<Self> {
        let label = |pair: &[State]| Some(stepper.steps().label(&stepper.step_to(&pair[0], &pair[1])?));
        let labels = states.windows(2).map(label).collect::<Option<_>>()?;
        Some(Self { states, labels })
    }
}

/// The result of a breadth-first search.
#[derive(Clone, Debug)]
pub struct SearchResult {
    /// How it ended.
    pub end: SearchEnd,
    /// The number of states visited, up to symmetry.
    pub states: usize,
    /// The number of transitions taken.
    pub transitions: u64,
    /// The greatest distance of a visited state from an initial state.
    pub depth: usize,
    /// A trace to a deadlock, if one was found.
    pub deadlock: Option<Trace>,
    /// The predicates that could not be evaluated in some state, by index, with the reason.
    pub undecided: BTreeMap<usize, Stuck>,
    /// The locations at which an infinite set was restricted to the instance's integers.
    pub bounded: BTreeSet<Span>,
    /// The number of permutations used for symmetry reduction.
    pub permutations: usize,
}
