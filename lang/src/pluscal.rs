//! Checks that a module's PlusCal algorithm has a translation, and that the translation is up to date.
//!
//! The translator, `pcal.trans`, writes two CRC-32 checksums into the `BEGIN TRANSLATION` line, and TLC
//! verifies them. `chksum(tla)` covers the text of the translation. `chksum(pcal)` covers the translator's
//! syntax tree, which the submodules rebuild. Without a usable `chksum(pcal)`, the weaker textual check in
//! `search.rs` applies.
//!
//! Invariant: nothing here affects any proof, and an algorithm that cannot be parsed is never reported
//! as changed.

use std::ops::Range;

use crate::diag::{Code, Diagnostic};
use crate::source::{FileId, Span};

mod expr;
mod labels;
mod lexer;
mod lower;
mod macros;
mod options;
mod parser;
mod rename;
mod render;
mod search;
#[cfg(test)]
mod tests;
mod tree;

use options::Options;
use tree::Algorithm;

/// The code of the error for an algorithm without a translation.
pub const UNTRANSLATED: Code = Code("untranslated-algorithm");

/// Reports a missing or stale translation; `declared` is whether the module itself declares a variable.
pub fn check(file: FileId, text: &str, declared: impl Fn(&str) -> bool) -> Vec<Diagnostic> {
    let Some((start, is_fair)) = find_algorithm(text) else { return Vec::new() };
    let tokens = lexer::tokenize(text, start);
    let Some(&lexer::Token { text: name, start, .. }) = tokens.first() else { return Vec::new() };
    let name_range = start..start + name.len();
    let span = |range: Range<usize>| {
        let offset = |byte: usize| u32::try_from(byte).unwrap_or(u32::MAX);
        Span { file, start: offset(range.start), end: offset(range.end) }
    };
    let algorithm = parser::parse(&tokens);
    let Some((header, translation)) = find_translation(text) else {
        let end = algorithm.map_or(text.len(), |algorithm| algorithm.end);
        let declaration = tokens.windows(2).find(|pair| matches!(pair[0].text, "variable" | "variables"));
        if declaration.is_none_or(|pair| pair[1].start > end || declared(pair[1].text)) {
            return Vec::new();
        }
        let message = format!("the PlusCal algorithm `{name}` has no translation");
        let error =
            Diagnostic::error(UNTRANSLATED, message, span(name_range), "TLA+ treats this as a comment")
                .help("translate it first, with `pcal.trans` or in the editor");
        return vec![error];
    };
    let mut diagnostics = Vec::new();
    let mut warn = |message: String, range: Range<usize>, label: &str| {
        let warning = Diagnostic::error(Code("stale-translation"), message, span(range), label)
            .help("translate the algorithm again: proofs are about the translation")
            .warning();
        diagnostics.push(warning);
    };
    let differs =
        |recorded: &Range<usize>, checksum| u32::from_str_radix(&text[recorded.clone()], 16) != Ok(checksum);
    if let Some(recorded) = find_checksum(text, &header, &["tla", "tla+"])
        && differs(&recorded, crc32fast::hash(translation.lines().collect::<String>().as_bytes()))
    {
        let message = format!("the translation of `{name}` was edited after it was generated");
        warn(message, recorded, "this checksum does not match the translation");
    }
    let Some(algorithm) = algorithm else { return diagnostics };
    let untranslated = search::find_untranslated(&algorithm, translation);
    // TLC ignores the checksum of an algorithm that is outside a comment, before the module.
    let is_bare = start < header.start && tokens.last().is_some_and(|last| last.start > header.start);
    let is_changed = match find_checksum(text, &header, &["pcal", "pluscal"]).filter(|_| !is_bare) {
        // For every `--fair algorithm`, the translator records the checksum of the word `fair`.
        Some(recorded) if is_fair => differs(&recorded, crc32fast::hash(b"fair")) || untranslated.is_some(),
        Some(recorded) => differs(&recorded, compute_checksum(algorithm, &Options::find(text))),
        None => untranslated.is_some(),
    };
    if is_changed {
        let message = format!("the PlusCal algorithm `{name}` was changed after its translation");
        let (range, label) = match untranslated {
            Some(range) => (range, "not found in the translation"),
            None => (name_range, "does not match `chksum(pcal)` in the `BEGIN TRANSLATION` line"),
        };
        warn(message, range, label);
    }
    diagnostics
}

/// The value of `chksum(pcal)` for an algorithm that is not `--fair`.
fn compute_checksum(mut algorithm: Algorithm, options: &Options<'_>) -> u32 {
    labels::add_labels(&mut algorithm, options.label_root);
    rename::resolve_names(&mut algorithm);
    lower::lower(&mut algorithm);
    crc32fast::hash(render::render_algorithm(&algorithm, options).as_bytes())
}

/// The offset after the first `--algorithm` or `--fair algorithm`, and whether it is the latter.
fn find_algorithm(text: &str) -> Option<(usize, bool)> {
    text.match_indices("algorithm").find_map(|(start, word)| {
        let is_fair = text[..start].trim_end().ends_with("--fair");
        (is_fair || text[..start].ends_with("--")).then_some((start + word.len(), is_fair))
    })
}

/// The `BEGIN TRANSLATION` line, and the lines between it and the `END TRANSLATION` line.
fn find_translation(text: &str) -> Option<(Range<usize>, &str)> {
    let mut lines = text.split_inclusive('\n').scan(0, |end, line| {
        *end += line.len();
        Some(*end - line.len()..*end)
    });
    let mut find_line = |marker: &str| {
        lines.find(|line| {
            text[line.clone()].split_once("\\*").is_some_and(|(_, comment)| comment.contains(marker))
        })
    };
    let header = find_line("BEGIN TRANSLATION")?;
    let translation = &text[header.end..find_line("END TRANSLATION")?.start];
    Some((header, translation))
}

/// The digits of `chksum(subject) = "digits"` in the header line; `chksum(subject) \in STRING` has none.
fn find_checksum(text: &str, header: &Range<usize>, subjects: &[&str]) -> Option<Range<usize>> {
    let line = text[header.clone()].to_ascii_lowercase();
    let (_, rest) = subjects.iter().find_map(|subject| line.split_once(&format!("ksum({subject})")))?;
    let rest = rest.trim_start().strip_prefix('=')?.trim_start().strip_prefix('"')?;
    let start = header.end - rest.len();
    Some(start..start + rest.find('"')?)
}
