//! Counterexamples to obligations that the solver did not prove: the results of search and replay.

pub(crate) mod large_instances;
pub(crate) mod large_integers;
mod reachability;
pub mod search;

use std::collections::BTreeMap;

use eval::instance::Instance;
use eval::replay::Counterexample;
use eval::search::Trace;
use lang::source::Span;
use lang::typed::Module;
use problem::Problem;
use refute::InstanceSize;
use refute::violation::{NoViolation, Violation};
use vcgen::decompose::Decomposition;
use vcgen::obligation::ObligationIdx;

/// The counterexample search for each obligation that was examined.
pub type Evidence = BTreeMap<ObligationIdx, CounterexampleSearch>;

/// The result and the extent of a search for a counterexample.
#[derive(Clone, Debug, PartialEq)]
pub struct CounterexampleSearch {
    /// The result.
    pub finding: SearchFinding,
    /// The largest instance size that was searched exhaustively, if any.
    pub largest_size: Option<InstanceSize>,
    /// Whether all sizes were searched before the budget ran out.
    pub is_complete: bool,
}

/// The result of a counterexample search.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchFinding {
    /// A counterexample that the evaluator replayed and confirmed.
    Refuted(Box<Refutation>),
    /// A candidate counterexample that could be evaluated only in part.
    Possible {
        /// The states.
        counterexample: Box<Counterexample>,
        /// The parts that could not be evaluated.
        open: Vec<UnevaluatedPart>,
    },
    /// No counterexample was found.
    NotFound,
}

/// A counterexample that the evaluator confirmed.
#[derive(Clone, Debug, PartialEq)]
pub struct Refutation {
    /// The states.
    pub counterexample: Counterexample,
    /// Whether such a state is reachable in its finite instance; `None` if the property is not about
    /// behaviors.
    pub reach: Option<Reachability>,
    /// Whether the theorem itself is false. Otherwise only this proof attempt is refuted, since a
    /// counterexample to induction need not be reachable.
    pub refutes_theorem: bool,
}

/// A part of a candidate counterexample that could not be evaluated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnevaluatedPart {
    /// The role of the formula in the counterexample, for messages.
    pub part: &'static str,
    /// The reason why it could not be evaluated.
    pub reason: String,
    /// The location of the expression.
    pub span: Span,
}

/// A trace from an initial state to a violation, in a finite instance.
#[derive(Clone, Debug, PartialEq)]
pub struct ViolatingTrace {
    /// The finite instance.
    pub instance: Instance,
    /// Whether the instance differs from that of the counterexample to induction.
    pub is_other_instance: bool,
    /// The states and steps.
    pub trace: Trace,
}

/// Whether the property that a counterexample falsifies is also violated in a reachable state, either in the
/// counterexample's finite instance or in a default small one.
#[derive(Clone, Debug, PartialEq)]
pub enum Reachability {
    /// The evaluator confirmed a trace that violates the property.
    Violated(Box<ViolatingTrace>),
    /// The evaluator confirmed that the counterexample's pre-state is reachable, so the property is false.
    Reached {
        /// The number of steps from an initial state.
        n_steps: usize,
        /// These steps and the counterexample's, up to symmetry.
        run: Box<ViolatingTrace>,
    },
    /// No reachable state violates it, with numbers restricted to those of the instance.
    Unreachable {
        /// The number of reachable states, up to symmetry.
        n_states: usize,
    },
    /// No violation was found within the budget.
    BudgetExhausted {
        /// The number of visited states, up to symmetry.
        n_states: usize,
        /// The largest distance of a visited state from an initial state.
        depth: usize,
    },
    /// The states could not be enumerated, for this reason.
    Unknown(String),
}

impl ViolatingTrace {
    /// The trace of a counterexample that needs no step.
    pub(crate) fn of_initial_state(Counterexample { instance, before, .. }: &Counterexample) -> Self {
        let trace = Trace { states: before.iter().cloned().collect(), labels: Vec::new() };
        Self { instance: instance.clone(), is_other_instance: false, trace }
    }
}

impl From<Violation> for ViolatingTrace {
    fn from(Violation { instance, trace, .. }: Violation) -> Self {
        Self { instance, is_other_instance: false, trace }
    }
}

impl From<Result<Violation, NoViolation>> for Reachability {
    fn from(result: Result<Violation, NoViolation>) -> Self {
        match result {
            Ok(violation) => Self::Violated(Box::new(violation.into())),
            Err(NoViolation::Exhausted { n_states }) => Self::Unreachable { n_states },
            Err(NoViolation::Incomplete { n_states, depth }) => Self::BudgetExhausted { n_states, depth },
            Err(NoViolation::Failed(error)) => Self::Unknown(error.to_string()),
        }
    }
}

/// A confirmed counterexample, reported while the run goes on. A counterexample to induction is reported again
/// if a trace then shows that it refutes its theorem.
#[derive(Clone, Copy, Debug)]
pub struct EarlyCounterexample<'a> {
    /// The sources and the configured model.
    pub problem: &'a Problem,
    /// The variant of the module that is being proved.
    pub module: &'a Module,
    /// Its obligations.
    pub decomposition: &'a Decomposition,
    /// The index of the theorem among the module's facts.
    pub fact: usize,
    /// The obligation that is false.
    pub obligation: ObligationIdx,
    /// The counterexample.
    pub refutation: &'a Refutation,
}
