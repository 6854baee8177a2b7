//! The result for the model of a TLC configuration.

use crate::exit::ExitStatus;

/// The configured model, and the family of models that the proofs cover.
#[derive(Clone, Debug)]
pub struct Model {
    /// The path of the configuration.
    pub configuration: String,
    /// Whether that is a file, and not the command line.
    pub has_file: bool,
    /// How the model check has ended.
    pub end: ModelEnd,
    /// Whether it has run, and found nothing wrong.
    pub has_passed: bool,
    /// Its result as a sentence.
    pub summary: String,
    /// The number of distinct states that it has found.
    pub n_states: u64,
    /// The name of each configured property, and whether it is the one that is violated.
    pub properties: Vec<(String, bool)>,
    /// The configured values of the generalized constants.
    pub values: Vec<String>,
    /// The constants that proved theorems leave free.
    pub generalized: Vec<String>,
    /// The bindings that keep their configured values in the proofs.
    pub kept: Vec<String>,
    /// The assumptions that proved theorems depend on; each is true of the model.
    pub assumptions: Vec<String>,
    /// The assumptions and derived invariants that could not be evaluated on the model.
    pub untested: Vec<String>,
    /// The actions of which the model check has taken no step.
    pub never_taken: Vec<String>,
    /// The checks that no proof covers.
    pub model_only: Vec<String>,
    /// The clause that lists them.
    pub model_only_text: Option<String>,
    /// Whether the configuration names properties, and the search has proved all.
    pub are_properties_proved: bool,
    /// The trace of a violation, in the ITF format.
    pub itf: Option<serde_json::Value>,
    /// The contribution to the exit code.
    pub status: ExitStatus,
}

/// How a model check ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ModelEnd {
    /// All states are checked.
    Complete,
    /// It has reached a limit without a violation.
    Stopped,
    /// Something is violated.
    Violated,
    /// An expression has no value.
    EvaluationError,
    /// No state was checked.
    NotChecked,
    /// The checker has found a bug in itself.
    InternalError,
}

impl Model {
    /// Whether the configured model violates something.
    pub fn is_violated(&self) -> bool {
        self.status == ExitStatus::Refuted
    }
}
