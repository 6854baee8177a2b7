//! The result of invariant inference, as data for reports.

use eval::instance::Instance;
use eval::search::Trace;
use eval::successors::Label;
use eval::value::State;
use lang::typed::VariableId;

/// An inferred conjunct of the invariant.
#[derive(Clone, Debug)]
pub struct Conjunct {
    /// Its TLA+ text.
    pub text: String,
    /// A counterexample to induction that shows why it is needed, if a small instance has one.
    pub justification: Option<InductionFailure>,
}

/// A counterexample to induction that an additional conjunct must exclude.
#[derive(Clone, Debug)]
pub struct InductionFailure {
    /// The formula that is false after the step.
    pub falsified: Falsified,
    /// The action taken, or `None` if the formula is already false in `before`.
    pub label: Option<Label>,
    /// The finite instance.
    pub instance: Instance,
    /// The state before the step. If the example justifies a conjunct, no other conjunct excludes this state.
    pub before: State,
    /// The state after the step.
    pub after: State,
    /// The variables that the failure depends on, if they are known.
    pub variables: Option<Vec<VariableId>>,
}

/// The formula that a counterexample to induction falsifies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Falsified {
    /// A property, by its name in the module.
    Claim(String),
    /// Another inferred conjunct, by index.
    Conjunct(usize),
    /// The next-state action is not well defined in the state.
    Definedness,
}

/// A trace that violates a property.
#[derive(Clone, Debug)]
pub struct Violation {
    /// The violated property.
    pub claim: String,
    /// The indices of the theorems that state it, among the module's facts.
    pub theorems: Vec<usize>,
    /// The finite instance.
    pub instance: Instance,
    /// The trace from an initial state.
    pub trace: Trace,
}

/// The progress of a search that ended without a proof.
#[derive(Clone, Debug, Default)]
pub struct PartialResult {
    /// Conjuncts that the properties depend on in a small instance, but that are not proved.
    pub candidates: Vec<Conjunct>,
    /// The indices of the candidates that were not shown to be preserved even in that instance.
    pub unpreserved: Vec<usize>,
    /// The obligations that the prover left unproved with these candidates.
    pub open: Vec<String>,
    /// Actions that are never enabled. If there are any and `open` is empty, the proof is complete but
    /// vacuous.
    pub dead_actions: Vec<String>,
    /// The property for which no supporting conjuncts were found, if that ended the search.
    pub unsupported: Option<String>,
    /// The counterexample to induction at which the search ended, or else one for the properties alone.
    pub induction_failure: Option<InductionFailure>,
    /// The part of the properties and candidates that the prover has proved.
    pub lemmas: Option<Lemmas>,
    /// Why the search ended early, if it did.
    pub stopped: Option<budget::stop::Reason>,
    /// The number of reachable states that random walks visited.
    pub n_states: usize,
}

/// Invariants that are proved for all sizes, although they do not imply all properties.
#[derive(Clone, Debug)]
pub struct Lemmas {
    /// Their TLA+ text.
    pub texts: Vec<String>,
    /// The theorems of the module that they imply.
    pub theorems: Vec<String>,
}
