//! Finds the algorithm of a file, and the place of its translation.
//!
//! Invariant: prose that mentions `--algorithm` or `BEGIN TRANSLATION` is mistaken for neither, as far as its
//! form shows that it is prose.

use std::ops::Range;

use super::lexer::{Token, span_of, tokenize};
use crate::parse::comment_length;
use crate::source::{FileId, Span};

/// Only this many occurrences of `--algorithm` are examined, since each takes a pass over the file.
const MAX_CANDIDATES: usize = 16;

/// A file with an algorithm. Its lines end with `\n`.
pub(super) struct Source<'t> {
    pub(super) file: FileId,
    pub(super) text: &'t str,
    /// The words `--algorithm` or `--fair algorithm`.
    pub(super) keyword: Span,
    pub(super) is_fair: bool,
    /// The tokens from there to the end of the enclosing comment, or else of the file.
    pub(super) tokens: Vec<Token<'t>>,
    /// The `BEGIN TRANSLATION` line, with its line end.
    pub(super) header: Option<Range<usize>>,
    /// The lines between that one and the `END TRANSLATION` line, if there are both.
    pub(super) written: Option<Range<usize>>,
}

impl<'t> Source<'t> {
    pub(super) fn find(file: FileId, text: &'t str) -> Option<Self> {
        u32::try_from(text.len()).ok()?;
        let keywords = text.match_indices("algorithm").filter_map(|(start, word)| {
            let before = &text[..start];
            let before = before.strip_suffix("--").or_else(|| before.trim_end().strip_suffix("--fair"))?;
            Some(before.len()..start + word.len())
        });
        let (keyword, tokens) = keywords.take(MAX_CANDIDATES).find_map(|keyword| {
            let tokens = tokenize(file, text, keyword.end);
            is_algorithm(&text[..keyword.start], &tokens).then_some((keyword, tokens))
        })?;

        let header = find_marker(text, 0, "BEGIN");
        let written =
            header.as_ref().and_then(|header| Some(header.end..find_marker(text, header.end, "END")?.start));
        let is_fair = text[keyword.clone()].starts_with("--fair");
        Some(Self { file, text, keyword: span_of(file, keyword), is_fair, tokens, header, written })
    }

    /// Whether there is more than comments between the markers.
    pub(super) fn has_written_translation(&self) -> bool {
        self.written.clone().is_some_and(|written| !tokenize(self.file, &self.text[written], 0).is_empty())
    }

    /// The offset after the comment that holds the algorithm.
    pub(super) fn comment_end(&self) -> Option<usize> {
        let start = self.keyword.end as usize;
        Some(start + comment_length(&self.text[start..])?)
    }

    /// The first `variable` or `variables`, and the token after it.
    pub(super) fn first_declaration(&self) -> Option<&[Token<'t>]> {
        self.tokens.windows(2).find(|pair| matches!(pair[0].text, "variable" | "variables"))
    }

    /// The line and the column, both counted from 1, of the token at which a span starts.
    ///
    /// The lines of a translation above the algorithm are not counted, so that a translation does not depend
    /// on its own length.
    pub(super) fn position(&self, span: Span) -> (usize, usize) {
        let idx = self.tokens.partition_point(|token| token.span.start < span.start);
        let Some(token) = self.tokens.get(idx) else { return (0, 0) };
        let above = self.written.clone().filter(|written| written.end <= span.start as usize);
        let n_skipped = above.map_or(0, |written| self.text[written].matches('\n').count());
        (token.line + 1 - n_skipped, token.column + 1)
    }

    /// The digits of `chksum(subject) = "digits"` in the header; `chksum(subject) \in STRING` has none.
    pub(super) fn recorded_checksum(&self, subjects: &[&str]) -> Option<Range<usize>> {
        let header = self.header.clone()?;
        let line = self.text[header.clone()].to_ascii_lowercase();
        let (_, rest) = subjects.iter().find_map(|subject| line.split_once(&format!("ksum({subject})")))?;
        let rest = rest.trim_start().strip_prefix('=')?.trim_start().strip_prefix('"')?;
        let start = header.end - rest.len();
        let digits = &rest[..rest.find('"')?];
        digits.chars().all(char::is_alphanumeric).then_some(start..start + digits.len())
    }
}

/// Whether `--algorithm` begins an algorithm, given the text before it and the tokens after it.
fn is_algorithm(before: &str, tokens: &[Token<'_>]) -> bool {
    let is_opening = |token: &Token<'_>| {
        matches!(
            token.text,
            "{" | "variable" | "variables" | "define" | "macro" | "procedure" | "fair" | "process" | "begin"
        )
    };
    let line = before.rsplit('\n').next().unwrap_or_default();
    let begins_line = !line.contains(char::is_alphanumeric);
    let has_code = || tokens.iter().any(|token| matches!(token.text, ":=" | "≔" | ";" | "begin"));
    !line.contains("\\*") && (tokens.get(1).is_some_and(is_opening) || begins_line && has_code())
}

/// The first line from offset `from` on with a comment that begins with `word TRANSLATION`.
fn find_marker(text: &str, from: usize, word: &str) -> Option<Range<usize>> {
    let is_marker = |line: &str| {
        line.split_once(word).is_some_and(|(before, after)| {
            let comment = before.rsplit_once("\\*").map_or(before, |(_, comment)| comment);
            !comment.contains(char::is_alphanumeric) && after.trim_start().starts_with("TRANSLATION")
        })
    };
    let mut end = from;
    text[from..].split_inclusive('\n').find_map(|line| {
        end += line.len();
        is_marker(line).then(|| end - line.len()..end)
    })
}
