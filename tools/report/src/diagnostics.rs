//! Renders diagnostics as text.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use codespan_reporting::files::SimpleFiles;
use codespan_reporting::term::termcolor::Buffer;
use codespan_reporting::{diagnostic as codespan, term};
use lang::diag::{Diagnostic, Severity};
use lang::ids::Id;
use lang::pluscal::Origins;
use lang::print::on_one_line;
use lang::source::SourceMap;
use verdict::unnamed::UnnamedFacts;
use verdict::wording::severity_name;

use crate::text::Style;

/// Renders a diagnostic on one line.
pub fn format_diagnostic(sources: &SourceMap, diagnostic: &Diagnostic) -> String {
    let (line, column) = sources.line_col(diagnostic.primary.span);
    let file = &sources.files[diagnostic.primary.span.file].name;
    let severity = severity_name(diagnostic.severity);
    format!("{file}:{line}:{column}: {severity}[{}]: {}", diagnostic.code.0, diagnostic.message)
}

/// Like [`render_diagnostics`], with the module's unnamed assumptions and theorems described by their lines.
pub fn module_diagnostics(
    sources: &SourceMap,
    unnamed: &UnnamedFacts,
    diagnostics: &[Diagnostic],
    style: Style,
) -> String {
    let described: Vec<Diagnostic> = diagnostics.iter().map(|it| unnamed.describe_diagnostic(it)).collect();
    render_diagnostics(sources, &described, style)
}

/// Renders diagnostics with source snippets, in the style of rustc.
pub fn render_diagnostics(sources: &SourceMap, diagnostics: &[Diagnostic], style: Style) -> String {
    let mut files = SimpleFiles::new();
    for file in &sources.files {
        files.add(file.name.as_str(), &*file.text);
    }
    let mut buffer = if style.is_colored { Buffer::ansi() } else { Buffer::no_color() };
    let config = term::Config::default();
    let mut failed = String::new();
    let mut origins = BTreeMap::new();
    for diagnostic in diagnostics {
        let file = diagnostic.primary.span.file;
        let of_file = origins.entry(file).or_insert_with(|| Origins::new(file, &sources.files[file].text));
        let explained = to_codespan(&of_file.explain(diagnostic.clone()));
        let rendered = term::emit_to_write_style(&mut buffer, &config, &files, &explained);
        if rendered.is_err() {
            let _ = writeln!(failed, "{}", format_diagnostic(sources, diagnostic));
        }
    }
    String::from_utf8_lossy(buffer.as_slice()).into_owned() + &failed
}

fn to_codespan(diagnostic: &Diagnostic) -> codespan::Diagnostic<usize> {
    let severity = match diagnostic.severity {
        Severity::Error => codespan::Severity::Error,
        Severity::Warning => codespan::Severity::Warning,
        Severity::Note => codespan::Severity::Note,
    };
    let label = |style, label: &lang::diag::Label| {
        let range = label.span.start as usize..label.span.end as usize;
        codespan::Label::new(style, label.span.file.index(), range).with_message(on_one_line(&label.message))
    };
    let mut labels = vec![label(codespan::LabelStyle::Primary, &diagnostic.primary)];
    labels.extend(diagnostic.secondary.iter().map(|it| label(codespan::LabelStyle::Secondary, it)));
    let mut notes = diagnostic.notes.clone();
    notes.extend(diagnostic.help.iter().map(|help| format!("help: {help}")));
    codespan::Diagnostic::new(severity)
        .with_code(diagnostic.code.0)
        .with_message(on_one_line(&diagnostic.message))
        .with_labels(labels)
        .with_notes(notes)
}
