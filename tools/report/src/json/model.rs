//! The configured model in the JSON report.

use schemars::JsonSchema;
use serde::Serialize;
use verdict::model::{self, ModelEnd};

/// The model of the TLC configuration, and the family of models that the proofs cover.
#[derive(Serialize, JsonSchema)]
pub struct Model<'a> {
    /// The path of the configuration file.
    configuration: &'a str,
    /// How the model check ended.
    #[schemars(extend("enum" = [
        "complete", "stopped", "violated", "evaluation-error", "not-checked", "internal-error"
    ]))]
    check: &'static str,
    /// The result of the model check, as a sentence.
    summary: &'a str,
    /// The number of distinct states found.
    states: u64,
    /// The configured values of the generalized constants.
    values: &'a [String],
    /// The constants that proved theorems leave free.
    generalized: &'a [String],
    /// The constant bindings that keep their configured values in the proofs.
    kept: &'a [String],
    /// The assumptions that proved theorems depend on, as TLA+; each is true of the configured model.
    assumptions: &'a [String],
    /// The assumptions and derived invariants that could not be evaluated on the configured model.
    #[schemars(default)]
    untested: &'a [String],
    /// The actions of which the model check has taken no step.
    #[schemars(default)]
    never_taken: &'a [String],
    /// The properties that were only model checked, not proved.
    not_proved: &'a [String],
    /// The trace of a violation, in the ITF format.
    itf: Option<&'a serde_json::Value>,
}

impl<'a> From<&'a model::Model> for Model<'a> {
    fn from(model: &'a model::Model) -> Self {
        Self {
            configuration: &model.configuration,
            check: match model.end {
                ModelEnd::Complete => "complete",
                ModelEnd::Stopped => "stopped",
                ModelEnd::Violated => "violated",
                ModelEnd::EvaluationError => "evaluation-error",
                ModelEnd::NotChecked => "not-checked",
                ModelEnd::InternalError => "internal-error",
            },
            summary: &model.summary,
            states: model.n_states,
            values: &model.values,
            generalized: &model.generalized,
            kept: &model.kept,
            assumptions: &model.assumptions,
            untested: &model.untested,
            never_taken: &model.never_taken,
            not_proved: &model.model_only,
            itf: model.itf.as_ref(),
        }
    }
}
