//! Converts paxprove's diagnostics to LSP diagnostics.

use std::path::Path;

use engine::driver::Front;
use gen_lsp_types::{Code, Diagnostic, DiagnosticRelatedInformation, DiagnosticSeverity, Location, Message};
use lang::diag::{self, Severity};
use lang::source::{FileId, SourceMap, Span};
use report::Request;
use report::findings::{Finding, Priority};

use crate::documents::Documents;
use crate::positions::range;

/// The `source` field of every diagnostic.
const SOURCE: &str = "paxprove";

/// The codes which say that the prover does not support something, or has no proof that counts. The module may be
/// valid and its theorems true, so the editor shows a warning.
const LIMITS_OF_THE_PROVER: &[&str] = &[
    "assumed",
    "assumed-goal",
    "borrowed-sort",
    "contradiction",
    "false-assumption",
    "infinite-sort",
    "inner-theorem",
    "missing-assumption",
    "no-liveness-proof",
    "no-measure",
    "no-next-value",
    "no-proof-rule",
    "no-value",
    "not-confirmed",
    "not-evaluated",
    "not-honored",
    "not-implied",
    "not-inductive",
    "not-initial",
    "not-simulated",
    "not-terminating",
    "omitted-step",
    "out-of-time",
    "outside-model",
    "sort-mismatch",
    "stopped",
    "unknown-field",
    "unproved-fact",
    "unproved-step",
    "unsupported-construct",
    "unsupported-specification",
    "unsupported-theorem",
    "vacuity-unchecked",
    "vacuous",
];

/// Converts a finding of a proof. One that shows a theorem to be false is an error, whatever its code.
pub(crate) fn finding(front: &Front, documents: &Documents, found: Finding) -> Diagnostic {
    let is_false = found.priority == Priority::Refutation && found.diagnostic.severity == Severity::Error;
    // Show counterexamples in full, because an editor has no way to request more detail.
    let whole = Request { show_all: true, ..Request::default() };
    let mut converted = diagnostic(front, documents, &found.flatten(&whole).diagnostic);
    if is_false {
        converted.severity = Some(DiagnosticSeverity::Error);
    }
    converted
}

/// Converts a diagnostic for display in the root module. One that belongs to another module is shown at the
/// root module's name.
pub(crate) fn diagnostic(front: &Front, documents: &Documents, found: &diag::Diagnostic) -> Diagnostic {
    let (sources, root) = (&front.sources, front.ast.name.span);
    let found = front.unnamed.describe_diagnostic(found);

    let is_here = found.primary.span.file == root.file;
    let at = if is_here { found.primary.span } else { root };
    let mut message = found.message.clone();
    if !is_here {
        let (line, _) = sources.line_col(found.primary.span);
        message = format!("{}:{line}: {message}", sources.files[found.primary.span.file].name);
    }
    let label = Some(&found.primary.message).filter(|label| !label.is_empty());
    let notes = found.notes.iter().chain(label);
    let lines = notes.cloned().chain(found.help.iter().map(|help| format!("help: {help}")));
    for line in lines {
        message.push('\n');
        message.push_str(&line);
    }
    let elsewhere = (!is_here).then_some((found.primary.span, found.message.as_str()));
    let related = found.secondary.iter().map(|label| (label.span, label.message.as_str())).chain(elsewhere);
    let related: Vec<DiagnosticRelatedInformation> = related
        .filter_map(|(span, message)| {
            let location = location(sources, documents, span)?;
            Some(DiagnosticRelatedInformation { location, message: message.to_owned() })
        })
        .collect();
    Diagnostic {
        range: range(sources, at),
        severity: Some(match found.severity {
            Severity::Error if LIMITS_OF_THE_PROVER.contains(&found.code.0) => DiagnosticSeverity::Warning,
            Severity::Error => DiagnosticSeverity::Error,
            Severity::Warning => DiagnosticSeverity::Warning,
            Severity::Note => DiagnosticSeverity::Information,
        }),
        code: Some(Code::String(found.code.0.to_owned())),
        source: Some(SOURCE.to_owned()),
        message: Message::String(message),
        related_information: (!related.is_empty()).then_some(related),
        ..Diagnostic::default()
    }
}

/// The LSP location of a span, if the editor can open its file.
pub(crate) fn location(sources: &SourceMap, documents: &Documents, span: Span) -> Option<Location> {
    let path = file(sources, span.file)?;
    Some(Location { uri: documents.uri_of(path), range: range(sources, span) })
}

/// The path of a source file. Standard modules have none.
fn file(sources: &SourceMap, id: FileId) -> Option<&Path> {
    let path = Path::new(&sources.files[id].name);
    path.is_absolute().then_some(path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_limit_of_the_prover_is_a_known_code() {
        for code in LIMITS_OF_THE_PROVER {
            assert!(engine::stdlib::error_page(code).is_some(), "{code}");
        }
    }
}
