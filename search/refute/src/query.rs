//! The interface of the counterexample search: the query, its budget and its outcome.
//!
//! A *size* is an `InstanceSize`: bounds on sorts, integers and sets. A candidate is *confirmed* if the
//! caller's check, normally a replay on the evaluator, accepts it.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use eval::replay::Counterexample;
use lang::typed::{Expr, Module};

use crate::builder::InstanceSize;

/// A query: are there an instance and states that satisfy all the hypotheses and falsify the goal?
#[derive(Clone, Debug)]
pub struct CounterexampleQuery<'m> {
    /// The module that declares the operators, bound variables, constants and variables.
    pub module: &'m Module,
    /// Hypotheses about constants.
    pub assumptions: Vec<Expr>,
    /// Hypotheses about the pre-state, or about the only state if there is no step.
    pub before: Vec<Expr>,
    /// The action that the step satisfies.
    pub step: Option<Expr>,
    /// The formula to falsify. It is about the post-state if there is a step, and otherwise about constants
    /// or the only state.
    pub goal: Expr,
}

/// The resource limits of a search.
#[derive(Clone, Debug)]
pub struct SearchBudget<'a> {
    /// The limit on its work.
    pub time: Duration,
    /// The SAT conflict budget for each size.
    pub conflicts: u64,
    /// The sizes to try, in this order.
    pub sizes: Vec<InstanceSize>,
    /// Set by the caller to cancel the search.
    pub stop: &'a AtomicBool,
}

impl<'a> SearchBudget<'a> {
    /// A budget with the default sizes and conflict limit.
    pub fn new(time: Duration, stop: &'a AtomicBool) -> Self {
        Self { time, conflicts: 200_000, sizes: InstanceSize::schedule(), stop }
    }
}

/// The result of a search.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchOutcome {
    /// A confirmed counterexample, minimized as far as the budget allowed.
    Found {
        /// The counterexample.
        counterexample: Box<Counterexample>,
        /// The size at which it was found.
        size: InstanceSize,
    },
    /// The encoding of the query, which is approximate, has no counterexample at these sizes.
    NotFound {
        /// The sizes that were searched exhaustively.
        tried: Vec<InstanceSize>,
    },
    /// The search did not finish.
    GaveUp {
        /// The reason.
        why: GiveUpReason,
        /// The sizes that were searched exhaustively.
        tried: Vec<InstanceSize>,
    },
}

/// The reason why a search did not finish.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GiveUpReason {
    /// The time or conflict budget ran out, or the search was canceled.
    Budget,
    /// There were candidates, but none was confirmed.
    Unconfirmed,
}

impl std::fmt::Display for GiveUpReason {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            GiveUpReason::Budget => "the search budget ran out",
            GiveUpReason::Unconfirmed => "a candidate counterexample could not be confirmed",
        })
    }
}

impl std::fmt::Display for InstanceSize {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let plural = |n: usize| if n == 1 { "" } else { "s" };
        let InstanceSize { elements, highest, slots, other_elements: _, inner_slots: _ } = self;
        write!(f, "up to {elements} element{} of each sort, ", plural(*elements as usize))?;
        write!(f, "integers up to {highest}, sets of up to {slots} composite element{}", plural(*slots))
    }
}

impl InstanceSize {
    /// The default sizes, ascending. Each also covers smaller sets and functions.
    pub fn schedule() -> Vec<InstanceSize> {
        [
            (1, 1, 1, 2, 1),
            (2, 2, 1, 3, 1),
            (2, 2, 2, 4, 2),
            (3, 2, 2, 6, 1),
            (3, 2, 2, 8, 2),
            (3, 3, 3, 8, 2),
            (4, 3, 3, 10, 3),
        ]
        .into_iter()
        .map(|(elements, few, highest, slots, inner_slots)| InstanceSize {
            elements,
            other_elements: few,
            highest,
            slots,
            inner_slots,
        })
        .collect()
    }
}
