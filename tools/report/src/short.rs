//! The short format: one line per diagnostic, `file:line:col: error[code]: message`, without times or costs.

use std::fmt::Write as _;

use engine::driver::Run;
use engine::driver::exit;
use lang::diag::Diagnostic;
use lang::source::SourceMap;

use super::assumptions::added_notes;
use super::findings::{proof_diagnostics, run_level_problems, severity_name};
use super::{Request, text};

/// Renders the report of all runs.
pub fn render(runs: &[Run], request: &Request) -> String {
    runs.iter().map(|run| render_run(run, request)).collect()
}

fn render_run(run: &Run, request: &Request) -> String {
    let mut out = String::new();
    for diagnostic in
        run.front.diagnostics.iter().chain(&added_notes(run)).chain(&proof_diagnostics(run, request))
    {
        let _ = writeln!(out, "{}", format_diagnostic(&run.front.sources, diagnostic));
    }

    let file = run.front.file.display();
    for remark in run.proof.iter().flat_map(run_level_problems) {
        let _ = writeln!(out, "{file}: {remark}");
    }
    let _ = writeln!(out, "{file}: {}", text::verdict_line(run, exit(run)));
    run.front.unnamed.describe(&out)
}

/// Renders a diagnostic on one line.
pub fn format_diagnostic(sources: &SourceMap, diagnostic: &Diagnostic) -> String {
    let (line, column) = sources.line_col(diagnostic.primary.span);
    let file = &sources.files[diagnostic.primary.span.file].name;
    let severity = severity_name(diagnostic.severity);
    format!("{file}:{line}:{column}: {severity}[{}]: {}", diagnostic.code.0, diagnostic.message)
}
