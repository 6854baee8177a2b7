//! The JSON report of a trace validation. These structs are the schema.

use conform::{Line, Outcome, Position};
use engine::resources::peak_memory;
use indexmap::IndexMap;
use report::json;
use schemars::JsonSchema;
use serde::Serialize;

use super::{Validation, text};

/// The report of `conform --format json`.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Report<'a> {
    /// Incremented on each incompatible change to this format.
    schema_version: u32,
    /// The file as the user named it.
    file: String,
    module: &'a str,
    /// The TLC configuration, if there is one.
    configuration: Option<&'a str>,
    logs: Vec<String>,
    #[schemars(extend("enum" = ["accepted", "rejected", "undecided", "empty", "invalid-log", "invalid-specification"]))]
    verdict: &'static str,
    /// The number of logged steps that fit.
    steps: u64,
    /// The number of states that the search visited.
    states: u64,
    /// The first line that does not fit or cannot be read.
    at: Option<Place<'a>>,
    /// The conjunct that does not fit that line.
    conjunct: Option<Conjunct<'a>>,
    /// Why that line cannot be read.
    problem: Option<&'a str>,
    /// The errors that are located in the specification.
    diagnostics: Vec<json::Message<'a>>,
    /// Names of assumptions that could not be evaluated.
    unsettled_assumptions: &'a [String],
    /// The peak resident memory of the process.
    peak_memory_kb: Option<u64>,
    /// The exit code of the run.
    exit_code: u8,
    wall_ms: u128,
}

/// A line of a log, or a state of an ITF trace.
#[derive(Serialize, JsonSchema)]
struct Place<'a> {
    log: String,
    /// The line, counted from 1.
    line: Option<u64>,
    /// The state, counted from 0.
    state: Option<u64>,
    /// Its text, abbreviated.
    text: &'a str,
}

/// A conjunct of the specification.
#[derive(Serialize, JsonSchema)]
struct Conjunct<'a> {
    file: &'a str,
    line: usize,
    column: usize,
    text: &'a str,
    /// What is wrong with it.
    reason: &'a str,
    /// Expressions with their values as abbreviated TLA+ text.
    values: &'a IndexMap<String, String>,
}

pub(super) fn render(validation: &Validation<'_>) -> serde_json::Result<String> {
    let (loaded, report) = (&validation.loaded, validation.report.as_ref().ok());
    let (mut line, mut mismatch, mut problem) = (None, None, None);
    let verdict = match report.map(|report| &report.outcome) {
        None => "invalid-specification",
        Some(Outcome::Accepted) => "accepted",
        Some(Outcome::Empty) => "empty",
        Some(Outcome::Invalid(invalid)) => {
            (line, problem) = (Some(&invalid.line), Some(invalid.message.as_str()));
            "invalid-log"
        }
        Some(Outcome::Failed(failure)) => {
            (line, mismatch) = (failure.line.as_ref(), failure.mismatch.as_ref());
            if failure.gap.is_none() { "rejected" } else { "undecided" }
        }
    };
    let (sources, diagnostics) = (&loaded.sources, text::diagnostics(validation));
    let conjunct = mismatch.map(|mismatch| {
        let (line, column) = sources.line_col(mismatch.span);
        let (file, text) = (&sources.files[mismatch.span.file].name, sources.text(mismatch.span));
        Conjunct { file, line, column, text, reason: &mismatch.reason, values: &mismatch.values }
    });
    let report = Report {
        schema_version: json::SCHEMA_VERSION,
        file: validation.file(),
        module: &loaded.root.name.text,
        configuration: loaded.configuration.as_ref().map(|found| found.name.as_str()),
        logs: (0..validation.args.logs.len()).map(|log| validation.log_name(log)).collect(),
        verdict,
        steps: report.map_or(0, |report| report.n_steps),
        states: report.map_or(0, |report| report.n_states),
        at: line.map(|line| place(validation, line)),
        conjunct,
        problem,
        diagnostics: diagnostics.iter().map(|found| json::message(sources, found)).collect(),
        unsettled_assumptions: &validation.unevaluated_assumptions,
        peak_memory_kb: peak_memory().process_kb,
        exit_code: validation.status().code(),
        wall_ms: validation.time.as_millis(),
    };
    Ok(serde_json::to_string_pretty(&report)? + "\n")
}

fn place<'a>(validation: &Validation<'_>, line: &'a Line) -> Place<'a> {
    let (number, state) = match line.position {
        Position::Line(number) => (Some(number), None),
        Position::State(index) => (None, Some(index)),
    };
    Place { log: validation.log_name(line.log), line: number, state, text: &line.text }
}
