//! What a tool needs to edit a file that may have an algorithm: its tokens, and the checksums of its translation.

use super::checksum;
use super::lexer::{is_word_character, span_of, tokenize};
use super::source::Source;
use crate::parse::module_start;
use crate::source::{FileId, Span};

/// The tokens of the modules and of the algorithm of a file, in order.
pub fn token_spans(file: FileId, text: &str) -> Vec<Span> {
    let of_modules = tokenize(file, text, module_start(text).unwrap_or(text.len()));
    let of_algorithm = Source::find(file, text).map_or_default(|source| source.tokens);
    let mut spans: Vec<Span> = of_modules.iter().chain(&of_algorithm).map(|token| token.span).collect();
    spans.sort_unstable();
    spans.dedup();
    spans
}

/// The words of the algorithm that may refer to a declaration, and so are no fields of records.
pub fn names_in_algorithm(file: FileId, text: &str) -> Vec<Span> {
    let tokens = Source::find(file, text).map_or_default(|source| source.tokens);
    let mut brackets = Vec::new();
    let mut names = Vec::new();
    for (position, token) in tokens.iter().enumerate().skip(1) {
        let before = tokens[position - 1].text;
        let after = tokens.get(position + 1).map_or("", |it| it.text);
        match token.text {
            "[" | "{" | "(" => brackets.push(token.text),
            "]" | "]_" | "}" | ")" => _ = brackets.pop(),
            word if word.starts_with(is_word_character) => {
                let begins_field = brackets.last() == Some(&"[") && matches!(before, "[" | ",");
                if before != "." && !(begins_field && matches!(after, "|->" | "↦" | ":")) {
                    names.push(token.span);
                }
            }
            _ => {}
        }
    }
    names
}

/// For each checksum that is right in an old text, its place there, and its digits for a new text.
pub fn updated_checksums(file: FileId, old: &str, new: &str) -> Vec<(Span, String)> {
    let (Some(old), Some(new)) = (Source::find(file, old), Source::find(file, new)) else {
        return Vec::new();
    };
    let of_translation =
        |source: &Source<'_>| Some(checksum::of_translation(&source.text[source.written.clone()?]));
    let checksums = [
        (checksum::PCAL, checksum::of_algorithm(&old), checksum::of_algorithm(&new)),
        (checksum::TLA, of_translation(&old), of_translation(&new)),
    ];
    let update = |(subjects, before, after): (&[&str], Option<u32>, Option<u32>)| {
        let digits = old.recorded_checksum(subjects).filter(|_| before != after)?;
        let is_right = u32::from_str_radix(&old.text[digits.clone()], 16) == Ok(before?);
        is_right.then_some((span_of(file, digits), format!("{:x}", after?)))
    };
    checksums.into_iter().filter_map(update).collect()
}
