//! Error recovery: collects the names that unparsed source may have declared.
//!
//! Invariant: a file without errors has no such names. Otherwise every word outside the parsed declarations
//! and outside comments counts, so that no name is reported as unknown merely because its declaration has a
//! syntax error.

use lang::ast;
use lang::diag::{Checked, Diagnostic, Severity};
use lang::resolve::UnparsedNames;
use lang::source::{SourceMap, Span};

/// Adds the words in the unparsed parts of a module to `lost`.
pub(super) fn collect_unparsed_names(
    sources: &SourceMap,
    parsed: &Checked<ast::Module>,
    lost: &mut UnparsedNames,
) {
    let is_error = |diagnostic: &&Diagnostic| diagnostic.severity == Severity::Error;
    let Some(first) = parsed.diagnostics.iter().find(is_error) else { return };
    let file = first.primary.span.file;
    let mut read: Vec<Span> = Vec::new();
    collect_parsed_spans(&parsed.value, &mut read);
    read.retain(|span| span.file == file);
    read.sort_unstable();
    let text = &sources.files[file].text;
    let mut from = parsed.value.name.span.end as usize;
    for span in read {
        let until = span.start as usize;
        if until > from {
            add_words(&text[from..until], parsed.value.extends.is_empty(), lost);
        }
        from = from.max(span.end as usize);
    }
    let end = parsed.value.span.end as usize;
    add_words(text.get(from..end).unwrap_or_default(), parsed.value.extends.is_empty(), lost);
}

/// Collects the spans of the declarations that were parsed.
fn collect_parsed_spans(module: &ast::Module, read: &mut Vec<Span>) {
    for unit in &module.units {
        if let ast::UnitKind::Module(inner) = &unit.kind {
            collect_parsed_spans(inner, read);
        } else {
            read.push(unit.span);
        }
    }
}

/// Adds the words of an unparsed piece of source.
fn add_words(text: &str, no_extends: bool, lost: &mut UnparsedNames) {
    let text = without_comments(text);
    let words = text.split(|c: char| !(c.is_alphanumeric() || c == '_')).filter(|word| !word.is_empty());
    for word in words {
        match word {
            "EXTENDS" => lost.any |= no_extends,
            "INSTANCE" => lost.any = true,
            _ => {
                lost.names.insert(word.to_owned());
            }
        }
    }
}

/// Removes the comments from TLA+ source.
pub(super) fn without_comments(text: &str) -> String {
    let mut kept = String::new();
    let mut rest = text;
    let mut depth = 0_usize;
    while let Some(next) = rest.chars().next() {
        if rest.starts_with("(*") {
            depth += 1;
            rest = &rest[2..];
        } else if depth > 0 && rest.starts_with("*)") {
            depth -= 1;
            rest = &rest[2..];
        } else if depth == 0 && rest.starts_with("\\*") {
            rest = rest.find('\n').map_or("", |end| &rest[end..]);
        } else {
            if depth == 0 {
                kept.push(next);
            }
            rest = &rest[next.len_utf8()..];
        }
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_in_comments_are_ignored() {
        let mut lost = UnparsedNames::default();
        add_words("A == 1 \\* B\n(* C (* D *) E *) F", true, &mut lost);
        assert_eq!(lost.names.into_iter().collect::<Vec<_>>(), ["1", "A", "F"]);
        assert!(!lost.any);
    }
}
