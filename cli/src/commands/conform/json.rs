//! The JSON report of a trace validation. These structs are the schema.

use conform::{Line, Mismatch, Outcome, Position};
use indexmap::IndexMap;
use lang::source::SourceMap;
use report::json;
use resources::usage::peak_memory;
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
    /// The number of lines that the options skipped.
    skipped_lines: u64,
    /// The first line that does not fit, violates an invariant, or cannot be read.
    at: Option<Place<'a>>,
    /// The conjunct that does not fit that line.
    conjunct: Option<Conjunct<'a>>,
    /// Why that line cannot be read.
    problem: Option<&'a str>,
    /// An option, or a change to the log, that may help to read it.
    help: Option<&'a str>,
    /// The invariants and properties that a behavior which fits the log violates, in the order of the log.
    violated_invariants: Vec<ViolatedInvariant<'a>>,
    /// Names of invariants that could not be evaluated in some state.
    unsettled_invariants: &'a [String],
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

/// An invariant that is false in some state.
#[derive(Serialize, JsonSchema)]
struct ViolatedInvariant<'a> {
    name: &'a str,
    /// The line that leads to the state; none for an initial state that the log does not mention.
    at: Option<Place<'a>>,
    /// Whether an unlogged step before that line leads to the state.
    is_unlogged: bool,
    /// The false conjunct.
    conjunct: Conjunct<'a>,
}

/// A line of a log, or a state of a trace.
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
    let violations = report.map_or(&[][..], |report| &report.violations);
    let (mut line, mut mismatch, mut problem) = (None, None, None);
    let verdict = match report.map(|report| &report.outcome) {
        None => "invalid-specification",
        Some(Outcome::Accepted) if validation.omission().is_some() => "undecided",
        Some(Outcome::Accepted) => "accepted",
        Some(Outcome::Violated) => {
            line = violations.first().and_then(|first| first.line.as_ref());
            "rejected"
        }
        Some(Outcome::Empty) => "empty",
        Some(Outcome::Invalid(invalid)) => {
            (line, problem) = (Some(&invalid.line), Some(&invalid.problem));
            "invalid-log"
        }
        Some(Outcome::Failed(failure)) => {
            (line, mismatch) = (failure.line.as_ref(), failure.mismatch.as_ref());
            if failure.gap.is_none() { "rejected" } else { "undecided" }
        }
    };
    let (sources, diagnostics) = (&loaded.sources, text::diagnostics(validation));
    let violated = violations.iter().map(|violation| ViolatedInvariant {
        name: &violation.name,
        at: violation.line.as_ref().map(|line| place(validation, line)),
        is_unlogged: violation.is_unlogged,
        conjunct: conjunct(sources, &violation.conjunct),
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
        skipped_lines: report.map_or(0, |report| report.n_skipped),
        at: line.map(|line| place(validation, line)),
        conjunct: mismatch.map(|mismatch| conjunct(sources, mismatch)),
        problem: problem.map(|problem| problem.message.as_str()),
        help: problem.and_then(|problem| problem.help.as_deref()),
        violated_invariants: violated.collect(),
        unsettled_invariants: report.map_or(&[], |report| &report.unevaluated_invariants),
        diagnostics: diagnostics.iter().map(|found| json::message(sources, found)).collect(),
        unsettled_assumptions: &validation.unchecked.assumptions,
        peak_memory_kb: peak_memory().process_kb,
        exit_code: validation.status().code(),
        wall_ms: validation.time.as_millis(),
    };
    Ok(serde_json::to_string_pretty(&report)? + "\n")
}

fn conjunct<'a>(sources: &'a SourceMap, mismatch: &'a Mismatch) -> Conjunct<'a> {
    let (line, column) = sources.line_col(mismatch.span);
    let (file, text) = (&sources.files[mismatch.span.file].name, sources.text(mismatch.span));
    Conjunct { file, line, column, text, reason: &mismatch.reason, values: &mismatch.values }
}

fn place<'a>(validation: &Validation<'_>, line: &'a Line) -> Place<'a> {
    let (number, state) = match line.position {
        Position::Line(number) => (Some(number), None),
        Position::State(index) => (None, Some(index)),
    };
    Place { log: validation.log_name(line.log), line: number, state, text: &line.text }
}
