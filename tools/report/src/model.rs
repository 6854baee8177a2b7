//! The result of checking the model in a TLC configuration, in the form that all output formats share.
//!
//! The proofs cover a family of models, which generalizes the configured one: a generalized constant ranges
//! over sets of any size, or over numbers.

use engine::driver::Run;
use engine::model::CheckEnd;
use engine::model::outcome::ModelOutcome;
use lang::diag::{Code, Diagnostic, Severity};
use schemars::JsonSchema;
use serde::Serialize;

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
    summary: String,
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
    /// The properties that were only model checked, not proved.
    not_proved: &'a [String],
    /// The trace of a violation, in the ITF format.
    itf: Option<&'a serde_json::Value>,
}

impl<'a> From<&'a ModelOutcome> for Model<'a> {
    fn from(outcome: &'a ModelOutcome) -> Self {
        Self {
            configuration: &outcome.configuration,
            check: match outcome.check.end {
                CheckEnd::Complete => "complete",
                CheckEnd::Stopped => "stopped",
                CheckEnd::Violated(_) => "violated",
                CheckEnd::EvaluationError(_) => "evaluation-error",
                CheckEnd::AssumptionsHold | CheckEnd::NotChecked(_) => "not-checked",
                CheckEnd::InternalError(_) => "internal-error",
            },
            summary: outcome.check.summary(),
            states: outcome.check.n_states,
            values: &outcome.values,
            generalized: &outcome.generalized,
            kept: &outcome.kept,
            assumptions: &outcome.assumptions,
            not_proved: &outcome.model_only,
            itf: outcome.check.itf.as_ref(),
        }
    }
}

/// The text after `PROVED: 2 theorems`: the family of models covered, and the properties that were only model
/// checked.
pub fn proved_suffix(outcome: &ModelOutcome) -> String {
    let family = outcome.family_text();
    let mut parts = vec![if family.is_empty() { family } else { format!(" {family}") }];
    parts.extend(outcome.model_only_text());
    parts.join("; ")
}

/// A note that names the family of models that the proofs cover, for formats that consist of diagnostics.
pub fn family_note(run: &Run) -> Option<Diagnostic> {
    let (outcome, proof) = (run.model.as_ref()?, run.proof.as_ref()?);
    let has_proved =
        proof.verdicts.theorems.iter().any(|it| it.status == engine::verdict::TheoremStatus::Proved);
    let suffix = Some(proved_suffix(outcome)).filter(|suffix| has_proved && !suffix.is_empty())?;
    let note = Diagnostic::error(
        Code("model-family"),
        format!("proved theorems hold{suffix}"),
        run.front.ast.name.span,
        "",
    );
    Some(Diagnostic { severity: Severity::Note, ..note.note(outcome.check.summary()) })
}
