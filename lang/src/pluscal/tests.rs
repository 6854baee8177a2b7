//! Tests of the translator, and their shared helpers.

use super::{Options, translate};
use crate::diag::Diagnostic;
use crate::ids::Id;
use crate::source::{FileId, Span};

mod constructs;
mod errors;
mod files;
mod loading;
mod mutations;
mod stale;

fn file() -> FileId {
    FileId::from_index(0)
}

/// A module with an algorithm on its second line.
fn module(algorithm: &str) -> String {
    format!("---- MODULE M ----\n(* {algorithm} *)\n====\n")
}

fn slice(text: &str, span: Span) -> &str {
    &text[span.start as usize..span.end as usize]
}

/// The code and the marked text of each diagnostic.
fn marked(text: &str, diagnostics: &[Diagnostic]) -> Vec<String> {
    diagnostics
        .iter()
        .map(|found| format!("{} at {}", found.code.0, slice(text, found.primary.span)))
        .collect()
}

#[track_caller]
fn translated(text: &str) -> String {
    translated_with(text, &Options::default())
}

/// Translates a file without diagnostics, and asserts that translating again changes nothing.
#[track_caller]
fn translated_with(text: &str, options: &Options) -> String {
    let first = translate(file(), text, options);
    assert_eq!(first.diagnostics, []);
    let first = first.value.unwrap();
    assert_eq!(translate(file(), &first, options).value.as_ref(), Some(&first));
    first
}
