//! Annotations for GitHub Actions: one workflow command per finding (an error, warning or note).
//!
//! The runner reads `::error file=F,line=L,...::MESSAGE`, one command per line, with delimiters
//! percent-encoded. It shows only ten annotations of each severity per step, so findings are sorted by
//! priority.

use std::fmt::Write as _;

use lang::diag::{Diagnostic, Severity};
use lang::source::SourceMap;
use verdict::exit::ExitStatus;
use verdict::finding::Finding;
use verdict::{Verdict, ranked_findings};

use crate::location::{Columns, source_range};

/// Renders the annotations of all modules.
pub fn render(verdicts: &[Verdict], show_all: bool) -> String {
    let mut out = String::new();
    for verdict in verdicts {
        let file = escape_message(&verdict.file.display().to_string());
        // Some unsuccessful runs, such as those that select nothing, have no source location to annotate.
        let is_bad = verdict.status() != ExitStatus::Proved;
        for remark in verdict.problems().iter().filter(|_| is_bad) {
            let _ = writeln!(out, "::error title=paxprove::{file}: {}", escape_message(remark));
        }
        for mark in crate::kernel::marks(verdict).iter().filter(|mark| mark.confirmed) {
            let _ = writeln!(out, "::debug::{file}: the kernel confirms `{}`", escape_message(mark.theorem));
        }
    }
    for (verdict, finding) in ranked_findings(verdicts, show_all) {
        let _ = writeln!(out, "{}", annotation(&verdict.sources, &finding));
    }
    out
}

/// Formats a finding as a workflow command.
fn annotation(sources: &SourceMap, finding: &Finding) -> String {
    let Diagnostic { severity, code, message, primary, secondary: _, notes, help } = &finding.diagnostic;
    let range = source_range(sources, primary.span, Columns::Characters);
    let (line, end_line) = (range.start.0, range.end.0);
    let command = match severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
        Severity::Note => "notice",
    };
    let mut out = format!("::{command} file={},line={line}", escape_property(range.file));
    // The runner drops the columns of a range that spans several lines.
    if line == end_line {
        let _ = write!(out, ",col={},endLine={end_line},endColumn={}", range.start.1, range.end.1);
    } else {
        let _ = write!(out, ",endLine={end_line}");
    }
    let is_named = finding.obligation.is_some();
    let title = if is_named { format!("{}: {}", code.0, finding.subject) } else { code.0.to_owned() };
    let _ = write!(out, ",title={}", escape_property(&title));
    let label = (!primary.message.is_empty()).then(|| primary.message.clone());
    let help = help.iter().map(|help| format!("help: {help}"));
    let parts = std::iter::once(message.clone()).chain(label).chain(notes.iter().cloned()).chain(help);
    let _ = write!(out, "::{}", escape_message(&parts.collect::<Vec<_>>().join("\n")));
    out
}

/// Escapes the message of a workflow command.
fn escape_message(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

/// Escapes a property value of a workflow command.
fn escape_property(text: &str) -> String {
    escape_message(text).replace(':', "%3A").replace(',', "%2C")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delimiters_are_escaped() {
        assert_eq!(escape_message("100%\r\na: b, c"), "100%25%0D%0Aa: b, c");
        assert_eq!(escape_property("100%\r\na: b, c"), "100%25%0D%0Aa%3A b%2C c");
        assert_eq!(escape_property("%2C"), "%252C");
    }
}
