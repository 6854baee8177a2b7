//! The tokens of a PlusCal algorithm or of its translation, split as `pcal.trans` splits them.
//!
//! Invariant: lexing never fails, because prose may follow an algorithm. An unknown character is a token.

use std::ops::Range;

use crate::parse::comment_length;
use crate::source::{FileId, Span};

/// A word, number, symbol or string (with its quotes).
#[derive(Clone, Copy)]
pub(super) struct Token<'t> {
    pub(super) text: &'t str,
    pub(super) span: Span,
    pub(super) line: usize,
    /// The column, with a tab stop every 8 columns.
    pub(super) column: usize,
}

/// The symbols of more than one character, longest first, except those like `\in`.
const SYMBOLS: &str = r"-+-> (\X) <=> ::= (+) (-) (.) (/) |-> ... >>_ ⟩_ ]_ << >> <> ^+ ^* ^# => ~>
    /\ \/ || && ++ -- ** // ^^ |- |= -| =| <: :> := /= =< <= >= -> <- == [] .. $$ ?? %% ##
    @@ !! -.";

/// The tokens from byte `start` to the end of the enclosing comment, or else of the source.
pub(super) fn tokenize(file: FileId, source: &str, start: usize) -> Vec<Token<'_>> {
    let advance = |(line, column): (usize, usize), character: char| match character {
        '\n' => (line + 1, 0),
        '\t' => (line, column + 8 - column % 8),
        '\u{feff}' => (line, column),
        _ => (line, column + character.len_utf16()),
    };
    let mut position = source[..start].chars().fold((0, 0), advance);
    let mut tokens = Vec::new();
    let mut rest = &source[start..];
    while let Some(first) = rest.chars().next()
        && !rest.starts_with("*)")
    {
        let length = if let Some(comment) = rest.strip_prefix("(*") {
            2 + comment_length(comment).unwrap_or(comment.len())
        } else if rest.starts_with("\\*") {
            rest.find('\n').unwrap_or(rest.len())
        } else if first.is_whitespace() {
            first.len_utf8()
        } else {
            let text = &rest[..token_length(rest, first)];
            let (line, column) = position;
            let start = source.len() - rest.len();
            tokens.push(Token { text, span: span_of(file, start..start + text.len()), line, column });
            text.len()
        };
        position = rest[..length].chars().fold(position, advance);
        rest = &rest[length..];
    }
    tokens
}

/// The span of a range of bytes.
pub(super) fn span_of(file: FileId, range: Range<usize>) -> Span {
    let offset = |byte: usize| u32::try_from(byte).unwrap_or(u32::MAX);
    Span { file, start: offset(range.start), end: offset(range.end) }
}

/// Whether a character can be part of an identifier.
pub(super) fn is_word_character(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

fn token_length(rest: &str, first: char) -> usize {
    let run =
        |from: usize, is_part: fn(char) -> bool| rest.len() - rest[from..].trim_start_matches(is_part).len();
    match rest.as_bytes() {
        [b'"', ..] => string_length(rest),
        // The `*` of a closing `*)` is not part of a symbol, as in `**)`.
        [_, b'*', b')', ..] => 1,
        [b'W' | b'S', b'F', b'_', ..] => 3,
        [b'\\', b'b' | b'B' | b'o' | b'O' | b'h' | b'H', b'0'..=b'9', ..] => run(2, is_word_character),
        [b'\\', b'a'..=b'z' | b'A'..=b'Z', ..] => run(1, char::is_alphabetic),
        _ if is_word_character(first) => run(0, is_word_character),
        _ => SYMBOLS
            .split_whitespace()
            .find(|symbol| rest.starts_with(symbol))
            .map_or(first.len_utf8(), str::len),
    }
}

/// The length of a string with its quotes; an unterminated string ends with its line.
fn string_length(rest: &str) -> usize {
    let mut is_escaped = false;
    for (offset, byte) in rest.bytes().enumerate().skip(1) {
        match byte {
            b'\n' => return offset,
            b'"' if !is_escaped => return offset + 1,
            _ => is_escaped = byte == b'\\' && !is_escaped,
        }
    }
    rest.len()
}
