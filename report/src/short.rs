//! The short format: one line per finding, `file:line:col: error[code]: message`, without times or costs.

use std::fmt::Write as _;

use engine::driver::Run;
use engine::driver::exit;
use lang::diag::Diagnostic;
use lang::source::SourceMap;

use super::assumptions::added_notes;
use super::findings::{findings, remarks, severity_word};
use super::{Request, text};

/// Renders the report of all runs.
pub fn render(runs: &[Run], request: &Request) -> String {
    let mut out = String::new();
    for run in runs {
        for diagnostic in run.front.diagnostics.iter().chain(&added_notes(run)).chain(&findings(run, request))
        {
            let _ = writeln!(out, "{}", line(&run.front.sources, diagnostic));
        }
        let file = run.front.file.display();
        for remark in run.proof.iter().flat_map(remarks) {
            let _ = writeln!(out, "{file}: {remark}");
        }
        let _ = writeln!(out, "{file}: {}", text::conclusion(run, exit(run)));
    }
    out
}

/// Renders a diagnostic on one line.
pub fn line(sources: &SourceMap, diagnostic: &Diagnostic) -> String {
    let (line, column) = sources.line_col(diagnostic.primary.span);
    let file = &sources.files[diagnostic.primary.span.file].name;
    let severity = severity_word(diagnostic.severity);
    format!("{file}:{line}:{column}: {severity}[{}]: {}", diagnostic.code.0, diagnostic.message)
}
