//! What a run says about the model of its TLC configuration, in the parts that the output formats share.

use engine::driver::Run;
use engine::model::CheckEnd;
use engine::model::outcome::ModelOutcome;
use lang::diag::{Code, Diagnostic, Severity};
use schemars::JsonSchema;
use serde::Serialize;

/// The configured model, and the family of models that is proved.
#[derive(Serialize, JsonSchema)]
pub struct Model<'a> {
    /// The file of the configuration.
    configuration: &'a str,
    /// How the model check ended.
    #[schemars(extend("enum" = ["complete", "stopped", "violated", "evaluation-error", "not-checked", "internal-error"]))]
    check: &'static str,
    /// The same as a sentence.
    summary: String,
    /// How many distinct states it found.
    states: u64,
    /// The configured values of the generalized constants.
    values: &'a [String],
    /// The constants that proved theorems leave free.
    generalized: &'a [String],
    /// The bindings that keep their values.
    kept: &'a [String],
    /// The assumptions that proved theorems depend on, as TLA+; each is true of the configured model.
    assumptions: &'a [String],
    /// What no proof covers, but only the model check.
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
                CheckEnd::NotChecked(_) => "not-checked",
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

/// What follows `PROVED: 2 theorems`: the family, and what the proof does not cover.
pub fn proved_suffix(outcome: &ModelOutcome) -> String {
    let family = outcome.family_text();
    let mut parts = vec![if family.is_empty() { family } else { format!(" {family}") }];
    parts.extend(outcome.model_only_text());
    parts.join("; ")
}

/// The family of proved theorems as a note, for formats that consist of diagnostics.
pub fn family_note(run: &Run) -> Option<Diagnostic> {
    let (outcome, proof) = (run.model.as_ref()?, run.proof.as_ref()?);
    let has_proved =
        proof.verdicts.theorems.iter().any(|it| it.standing == engine::verdict::Standing::Proved);
    let suffix = Some(proved_suffix(outcome)).filter(|suffix| has_proved && !suffix.is_empty())?;
    let note = Diagnostic::error(
        Code("model-family"),
        format!("proved theorems hold{suffix}"),
        run.front.ast.name.span,
        "",
    );
    Some(Diagnostic { severity: Severity::Note, ..note.note(outcome.check.summary()) })
}
