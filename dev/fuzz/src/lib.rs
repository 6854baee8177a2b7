//! Properties of the parser and the printer that must hold for any input. Each check panics on a violation.

use lang::ast;
use lang::diag::Diagnostic;
use lang::ids::Id;
use lang::parse::parse;
use lang::print;
use lang::source::FileId;

/// Wraps the input in a module unless it contains `MODULE`, so that most inputs get past the header.
pub fn module(text: &str) -> String {
    if text.contains("MODULE") { text.to_owned() } else { format!("---- MODULE M ----\n{text}\n====\n") }
}

fn read(text: &str) -> (ast::Module, Vec<Diagnostic>) {
    let parsed = parse(FileId::from_index(0), text);
    (parsed.value, parsed.diagnostics)
}

/// Checks that parsing yields a printable tree and that all spans lie on character boundaries in the input.
pub fn parses(text: &str) {
    let (module, diagnostics) = read(text);
    for diagnostic in &diagnostics {
        let others = diagnostic.secondary.iter().map(|label| label.span);
        for span in others.chain([diagnostic.primary.span]) {
            within(text, span.start as usize, span.end as usize);
        }
    }
    let (_, spans) = bare(&module);
    for (start, end) in spans {
        within(text, start, end);
    }
    print::module(&module);
}

/// Returns whether the input parses. If it does, checks that printing and reparsing yields the same tree and
/// the same printed text.
pub fn comes_back(text: &str) -> bool {
    let (module, diagnostics) = read(text);
    if !diagnostics.is_empty() {
        return false;
    }
    let printed = print::module(&module);
    let (again, diagnostics) = read(&printed);
    assert!(diagnostics.is_empty(), "{text}\n--- is printed as ---\n{printed}\n--- but {diagnostics:#?}");
    let (before, after) = (bare(&module).0, bare(&again).0);
    assert!(before == after, "{text}\n--- is printed as ---\n{printed}\n--- but was\n{before}\n--- is\n{after}");
    assert_eq!(print::module(&again), printed, "{text}");
    true
}

fn within(text: &str, start: usize, end: usize) {
    assert!(text.get(start..end).is_some(), "no text at {start}..{end} of {text:?}");
}

/// Returns the debug text of a tree with its spans removed, and the spans.
fn bare(module: &ast::Module) -> (String, Vec<(usize, usize)>) {
    let debug = format!("{module:?}");
    let mut out = String::with_capacity(debug.len());
    let mut spans = Vec::new();
    let mut rest = debug.as_str();
    while let Some(start) = rest.find("Span {") {
        let length = rest[start..].find('}').map_or(rest.len() - start, |end| end + 1);
        out.push_str(&rest[..start]);
        spans.extend(span(&rest[start..start + length]));
        rest = &rest[start + length..];
    }
    (out + rest, spans)
}

/// Parses the byte range of a span's debug text. Returns `None` for a string that only resembles one.
fn span(debug: &str) -> Option<(usize, usize)> {
    let field = |name: &str| {
        let rest = &debug[debug.find(name)? + name.len()..];
        rest.split([',', ' ', '}']).next()?.parse().ok()
    };
    Some((field("start: ")?, field("end: ")?))
}

/// Detects changes to the debug format of spans, on which [`bare`] depends.
#[test]
fn spans_are_found() {
    let debug = format!("{:?}", lang::source::Span { file: FileId::from_index(0), start: 3, end: 5 });
    assert_eq!(span(&debug), Some((3, 5)));
}
