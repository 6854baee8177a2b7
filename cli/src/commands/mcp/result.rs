//! The result of a tool, as text and as structured content with its schema.

use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, Schema};
use serde::Serialize;
use serde_json::{Value, json};
use verdict::exit::ExitStatus;

use super::details::Details;

/// The result of a command.
#[derive(Serialize, JsonSchema)]
struct ToolResult<'a> {
    /// The meaning of the exit code. A `success` is a proof only for `prove` and `try`.
    #[schemars(extend("enum" = ExitStatus::ALL.map(outcome)))]
    outcome: &'static str,
    exit_code: u8,
    #[serde(flatten)]
    details: Details,
    /// The report, with traces and advice.
    // Some clients give an agent only the structured content.
    text: &'a str,
}

/// The result of `tools/call`.
pub(super) fn render(text: &str, status: ExitStatus, details: Details) -> Value {
    json!({
        "content": [{ "type": "text", "text": text }],
        "structuredContent": ToolResult { outcome: outcome(status), exit_code: status.code(), details, text },
        "isError": matches!(status, ExitStatus::Usage | ExitStatus::Internal),
    })
}

/// The schema of the structured content. It has no references and names no dialect, so that every client can read it.
pub(super) fn schema() -> Schema {
    let mut settings = SchemaSettings::draft2020_12().for_serialize();
    (settings.inline_subschemas, settings.meta_schema) = (true, None);
    settings.into_generator().into_root_schema_for::<ToolResult<'_>>()
}

fn outcome(status: ExitStatus) -> &'static str {
    match status {
        ExitStatus::Proved => "success",
        ExitStatus::NothingSelected => "nothing-checked",
        ExitStatus::Regressed => "regressed",
        ExitStatus::Vacuous => "vacuous",
        ExitStatus::Undecided => "undecided",
        ExitStatus::Refuted => "refuted",
        ExitStatus::Usage => "invalid-input",
        ExitStatus::Internal => "internal-error",
    }
}
