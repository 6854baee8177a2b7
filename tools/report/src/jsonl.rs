//! The JSON Lines report: the objects of the JSON report, one per line in the order of the proof tree, then
//! the summary.
//!
//! Invariant: each line is an object of the JSON report, unchanged except for the added `type` and `module`.

use schemars::JsonSchema;
use serde::Serialize;
use verdict::Verdict;

use crate::json::{
    Header, Memory, Message, Module, ModuleHead, ModuleRest, Obligation, Summary, Theorem, Vacuity, summary,
    with_modules,
};

/// A line of `--format jsonl`.
#[derive(Serialize, JsonSchema)]
#[serde(tag = "type", rename_all = "kebab-case")]
pub enum Line<'a> {
    /// A diagnostic of a module.
    Diagnostic(Of<'a, &'a Message<'a>>),
    /// The result for a theorem.
    Theorem(Of<'a, &'a Theorem<'a>>),
    /// The result for an obligation.
    Obligation(Of<'a, &'a Obligation<'a>>),
    /// The result of a check for contradictory hypotheses.
    Vacuity(Of<'a, &'a Vacuity<'a>>),
    /// The result for a file; it follows the lines of that file's parts.
    Module(Whole<'a>),
    /// The overall result; always the last line.
    Summary(Last<'a>),
}

/// An item tagged with the name of its module.
#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Of<'a, T> {
    /// The module's name.
    module: &'a str,
    #[serde(flatten)]
    part: T,
}

/// A module's results without its diagnostics, theorems, obligations and vacuity checks.
#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Whole<'a> {
    #[serde(flatten)]
    head: &'a ModuleHead<'a>,
    #[serde(flatten)]
    rest: &'a ModuleRest<'a>,
}

/// The overall result for all modules.
#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Last<'a> {
    #[serde(flatten)]
    summary: Summary<'a>,
    peak_memory_kb: Memory,
}

/// Renders the report of all modules.
pub fn render(verdicts: &[Verdict], header: &Header<'_>) -> serde_json::Result<String> {
    with_modules(verdicts, header.show_all, |modules| {
        let mut out = String::new();
        let mut write = |line: &Line<'_>| {
            out.push_str(&serde_json::to_string(line)?);
            out.push('\n');
            serde_json::Result::Ok(())
        };
        for module in &modules {
            for line in lines(module) {
                write(&line)?;
            }
        }
        let summary = summary(verdicts, header, &modules);
        write(&Line::Summary(Last { summary, peak_memory_kb: header.memory }))?;
        Ok(out)
    })
}

fn lines<'a>(of: &'a Module<'a>) -> Vec<Line<'a>> {
    let Module { head, diagnostics, theorems, obligations, vacuity, rest } = of;
    let module = head.name;
    let diagnostics = diagnostics.iter().map(|part| Line::Diagnostic(Of { module, part }));
    let theorems = theorems.iter().map(|part| Line::Theorem(Of { module, part }));
    let obligations = obligations.iter().map(|part| Line::Obligation(Of { module, part }));
    let vacuity = vacuity.iter().map(|part| Line::Vacuity(Of { module, part }));
    let parts = diagnostics.chain(theorems).chain(obligations).chain(vacuity);
    parts.chain([Line::Module(Whole { head, rest })]).collect()
}
