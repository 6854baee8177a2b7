//! The tokens of a configuration: words, strings and symbols, without comments.

use crate::ast::Name;
use crate::source::{FileId, Span};

/// Splits `text[start..]` into tokens. A comment or string that is not closed becomes a token of its own,
/// `(*` or `"`, which no rule of the parser accepts.
pub(super) fn tokenize(file: FileId, text: &str, start: usize) -> Vec<Name> {
    let mut tokens = Vec::new();
    let mut at = start;
    while let Some(first) = text[at..].chars().next() {
        let rest = &text[at..];
        let skipped = match first {
            _ if first.is_whitespace() || first == '\u{feff}' => Some(first.len_utf8()),
            _ if rest.starts_with("\\*") => Some(rest.find('\n').unwrap_or(rest.len())),
            _ if rest.starts_with("(*") => comment_length(rest),
            _ => None,
        };
        let length = skipped.unwrap_or_else(|| token_length(rest, first));
        if skipped.is_none() {
            let offset = |position: usize| u32::try_from(position).unwrap_or(u32::MAX);
            let span = Span { file, start: offset(at), end: offset(at + length) };
            tokens.push(Name { text: rest[..length].to_owned(), span });
        }
        at += length;
    }
    tokens
}

/// Whether a character can be part of an identifier.
pub(super) fn is_word_char(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

fn token_length(rest: &str, first: char) -> usize {
    let run = |from: usize, accept: fn(char) -> bool| {
        rest[from..].find(|c| !accept(c)).map_or(rest.len(), |end| from + end)
    };
    match first {
        '"' => string_length(rest).unwrap_or(1),
        _ if is_word_char(first) => run(0, is_word_char),
        _ if rest.starts_with("<-") || rest.starts_with("(*") => 2,
        // Infix operators can be overridden too: `\prec <- Before`, `++ <- Plus`.
        '\\' => run(1, char::is_alphabetic),
        '+' | '*' | '&' | '|' | '@' | '$' | '#' | '%' | '^' | '/' | '?' | ':' | '.' => {
            run(0, |c| "+*&|@$#%^/?:.>".contains(c))
        }
        _ => first.len_utf8(),
    }
}

/// The length of the nested comment at the start of a text, if it is closed.
fn comment_length(text: &str) -> Option<usize> {
    let bytes = text.as_bytes();
    let (mut at, mut depth) = (0, 0_usize);
    loop {
        match bytes.get(at..at + 2)? {
            b"(*" => (at, depth) = (at + 2, depth + 1),
            b"*)" if depth == 1 => return Some(at + 2),
            b"*)" => (at, depth) = (at + 2, depth - 1),
            _ => at += 1,
        }
    }
}

/// The length of the string literal at the start of a text, if it is closed on its line.
fn string_length(text: &str) -> Option<usize> {
    let mut chars = text.char_indices().skip(1);
    loop {
        match chars.next()? {
            (at, '"') => return Some(at + 1),
            (_, '\n') => return None,
            (_, '\\') => drop(chars.next()),
            _ => {}
        }
    }
}
