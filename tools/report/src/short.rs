//! The short format: one line per diagnostic, `file:line:col: error[code]: message`, without times or costs.

use std::fmt::Write as _;

use verdict::Verdict;

use crate::diagnostics::format_diagnostic;

/// Renders the report of one module.
pub fn render(verdict: &Verdict) -> String {
    let mut out = String::new();
    let added = verdict.added.iter().map(|it| &it.note);
    for diagnostic in
        verdict.diagnostics.iter().chain(added).chain(verdict.findings.iter().map(|it| &it.diagnostic))
    {
        let _ = writeln!(out, "{}", format_diagnostic(&verdict.sources, diagnostic));
    }

    for line in verdict.problems().iter().chain([&verdict.line()]) {
        let _ = writeln!(out, "{}: {line}", verdict.file.display());
    }
    verdict.unnamed.describe(&out)
}
