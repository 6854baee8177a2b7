//! Converts paxprove's diagnostics to LSP diagnostics.

use std::path::Path;

use gen_lsp_types::{Code, Diagnostic, DiagnosticRelatedInformation, DiagnosticSeverity, Location, Message};
use lang::diag::{self, Severity};
use lang::source::{FileId, SourceMap, Span};
use problem::Problem;
use verdict::finding::Finding;

use crate::documents::Documents;
use crate::positions::range;

/// The `source` field of every diagnostic.
const SOURCE: &str = "paxprove";

/// Converts a finding of a proof.
pub(crate) fn finding(problem: &Problem, documents: &Documents, found: &Finding) -> Diagnostic {
    // Show counterexamples in full, because an editor has no way to request more detail.
    convert(problem, documents, &found.flattened(true), found.is_defect)
}

/// Converts a diagnostic about the text of a module.
pub(crate) fn diagnostic(problem: &Problem, documents: &Documents, found: &diag::Diagnostic) -> Diagnostic {
    convert(problem, documents, found, problem.defects.contains(found))
}

/// Converts a diagnostic for display in the root module. One that belongs to another module is shown at the
/// root module's name.
///
/// An error is shown as one only if it `is_defect`, which shows that the module is invalid or false. Any other may be a
/// limit of the prover, and is shown as a warning.
pub(crate) fn convert(
    problem: &Problem,
    documents: &Documents,
    found: &diag::Diagnostic,
    is_defect: bool,
) -> Diagnostic {
    let (sources, root) = (&problem.sources, problem.ast.name.span);
    let found = problem.unnamed.describe_diagnostic(found);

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
            Severity::Error if !is_defect => DiagnosticSeverity::Warning,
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
