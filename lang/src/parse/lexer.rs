//! The lexer: tokenizes a module from its first line to its `====`.
//!
//! Invariant: spans are byte offsets into the whole file and lie on character boundaries. Each lexical error
//! is reported once, and appears in the stream as a [`Kind::Broken`] operand (or as the intended token).
#![expect(clippy::wildcard_enum_match_arm, reason = "a pass names the tokens that concern it")]

use std::ops::Range;

use logos::Logos;

use super::errors::ParseError;
use super::operators;
use super::token::{Kind, TAB, Token};
use crate::copied_text::intended_text;
use crate::decode::UNDECODABLE;
use crate::source::{FileId, LINE_ENDS, Span};

/// The output of the lexer.
pub(super) struct Lexed<'s> {
    /// Tokens from `---- MODULE` to the matching `====`, both included where present.
    pub(super) tokens: Vec<Token<'s>>,
    /// Lexical errors.
    pub(super) errors: Vec<ParseError>,
}

/// The offset of the first `----` that is followed by `MODULE`; any text before it is a comment.
pub(crate) fn module_start(text: &str) -> Option<usize> {
    let mut from = 0;
    while let Some(found) = text[from..].find("----") {
        let start = from + found;
        let dashes = text[start..].len() - text[start..].trim_start_matches('-').len();
        let rest = text[start + dashes..].trim_start();
        if let Some(after) = rest.strip_prefix("MODULE")
            && after.starts_with(char::is_whitespace)
        {
            return Some(start);
        }
        from = start + dashes;
    }
    None
}

/// The offset of the next module header at or after `from`. Text between modules is a comment, so only a full
/// line `---- MODULE Name ----` counts.
pub(super) fn next_module(text: &str, mut from: usize) -> Option<usize> {
    while let Some(start) = module_start(&text[from..]).map(|start| from + start) {
        let is_first = text[..start].rsplit(LINE_ENDS).next().is_some_and(|before| before.trim().is_empty());
        let line = text[start..].split(LINE_ENDS).next().unwrap_or_default();
        let words: Vec<&str> = line.split_whitespace().collect();
        if is_first && matches!(words.as_slice(), [_, "MODULE", _, dashes] if dashes.starts_with("----")) {
            return Some(start);
        }
        from = start + "----".len();
    }
    None
}

/// Reads the tokens of `text` from byte `start`.
pub(super) fn lex(file: FileId, text: &str, start: usize) -> Lexed<'_> {
    let mut lexer = Kind::lexer(text);
    lexer.bump(start);
    let line_start = text[..start].rfind(LINE_ENDS).map_or(0, |newline| newline + 1);
    let mut reader =
        Reader { file, text, cursor: Cursor { line: 0, line_start, counted: line_start, column: 0 } };
    let mut tokens: Vec<Token<'_>> = Vec::new();
    let mut errors = Vec::new();
    let mut words = WordScanner::default();
    let mut depth = 0_usize;
    while let Some(found) = lexer.next() {
        let range = lexer.span();
        let Ok(kind) = found else {
            if let Some((at, meant)) = entity(text, &mut tokens, range.clone()) {
                let same = |error: &ParseError| matches!(error, ParseError::UnknownOperator { similar, .. } if *similar == Some(meant));
                if !errors.iter().any(same) {
                    let text = text[at..range.end].to_owned();
                    let at = reader.span(at, range.end);
                    errors.push(ParseError::UnknownOperator { text, similar: Some(meant), at });
                }
                continue;
            }
            // Report a run of unknown characters once.
            let again = tokens
                .last()
                .is_some_and(|last| last.kind == Kind::Broken && last.end as usize == range.start);
            if again && let Some(last) = tokens.last_mut() {
                last.end = offset(range.end);
            } else {
                let character = text[range.clone()].chars().next().unwrap_or('?');
                let kind = intended_text(character);
                let is_same = |error: &&mut ParseError| matches!(error, ParseError::UnknownCharacter { character, .. } if intended_text(*character) == kind);
                let same = kind.and_then(|_| errors.iter_mut().find(is_same));
                // Report characters with the same suggested replacement once.
                if let Some(ParseError::UnknownCharacter { n_more, .. }) = same {
                    *n_more += 1;
                } else {
                    let at = reader.span(range.start, range.end);
                    errors.push(ParseError::UnknownCharacter { character, n_more: 0, at });
                }
                tokens.push(reader.token(Kind::Broken, range.start, range.end));
            }
            continue;
        };
        match kind {
            Kind::Space => {}
            Kind::LineComment => {
                let rest = lexer.remainder();
                lexer.bump(rest.find(LINE_ENDS).unwrap_or(rest.len()));
            }
            Kind::CommentOpen => {
                let rest = lexer.remainder();
                let length = comment_length(rest).unwrap_or_else(|| {
                    errors.push(ParseError::UnterminatedComment { at: reader.span(range.start, range.end) });
                    rest.len()
                });
                lexer.bump(length);
            }
            Kind::Quote => match string_length(lexer.remainder()) {
                Ok(length) => {
                    lexer.bump(length);
                    let end = range.end + length;
                    errors.extend(errors_in_string(&reader, range.start, &text[range.start..end]));
                    tokens.push(reader.token(Kind::Text, range.start, end));
                }
                Err(length) => {
                    lexer.bump(length);
                    let end = range.end + length;
                    errors.push(ParseError::UnterminatedString { at: reader.span(range.start, end) });
                    tokens.push(reader.token(Kind::Broken, range.start, end));
                }
            },
            Kind::Word => {
                let (kind, length) = words.at(text, range.start);
                lexer.bump(length - 1);
                let range = lexer.span();
                if kind != Kind::Word {
                    tokens.push(reader.token(kind, range.start, range.end));
                    continue;
                }
                let word = lexer.slice();
                if tokens.last().is_some_and(|last| {
                    last.kind == Kind::Dot && !text[last.end as usize..range.start].contains(LINE_ENDS)
                }) {
                    // Any word may be a field's name.
                    tokens.push(reader.token(Kind::Name, range.start, range.end));
                    continue;
                }
                let fairness = match word.get(..3) {
                    Some("WF_") => Some(Kind::Weak),
                    Some("SF_") => Some(Kind::Strong),
                    _ => None,
                };
                let Some(fairness) = fairness else {
                    let kind = Kind::of_word(word);
                    let begins = tokens.last().is_some_and(|last| last.kind == Kind::Separator);
                    depth += usize::from(kind == Kind::Module && begins);
                    tokens.push(reader.token(kind, range.start, range.end));
                    continue;
                };
                let middle = range.start + 3;
                tokens.push(reader.token(fairness, range.start, middle));
                if middle < range.end {
                    tokens.push(reader.token(Kind::Name, middle, range.end));
                }
            }
            Kind::Infix if lexer.slice() == "<" => {
                let step = step_length(&text[range.start..]);
                lexer.bump(step.map_or(0, |length| length - 1));
                let kind = if step.is_some() { Kind::Step } else { kind };
                tokens.push(reader.token(kind, range.start, lexer.span().end));
            }
            Kind::Command => {
                let follows_operand = tokens.last().is_some_and(|last| last.kind.ends_operand());
                if let Some((kind, end)) = command(text, range.clone(), follows_operand) {
                    tokens.push(reader.token(kind, range.start, end));
                    if end < range.end {
                        // The operand follows without a space: restart the lexer after the operator.
                        lexer = Kind::lexer(text);
                        lexer.bump(end);
                    }
                } else {
                    let command = lexer.slice();
                    errors.push(ParseError::UnknownOperator {
                        text: command.to_owned(),
                        similar: closest_command(command),
                        at: reader.span(range.start, range.end),
                    });
                    tokens.push(reader.token(Kind::Broken, range.start, range.end));
                }
            }
            Kind::ModuleEnd => {
                tokens.push(reader.token(kind, range.start, range.end));
                depth = depth.saturating_sub(1);
                if depth == 0 {
                    break;
                }
            }
            _ => tokens.push(reader.token(kind, range.start, range.end)),
        }
    }
    if !tokens.last().is_some_and(|last| last.kind == Kind::ModuleEnd) {
        drop_short_end(&mut tokens);
    }
    Lexed { tokens, errors }
}

/// Merges an HTML entity such as `&lt;`, whose `;` is at `range`, into one broken operand. Returns its start
/// offset and the character that it encodes.
fn entity(text: &str, tokens: &mut Vec<Token<'_>>, range: Range<usize>) -> Option<(usize, &'static str)> {
    let [.., and, word] = tokens.as_slice() else { return None };
    let is_one = &text[range.clone()] == ";" && and.end == word.start && word.end as usize == range.start;
    let meant = match (and.text, word.text) {
        ("&", "lt") => "<",
        ("&", "gt") => ">",
        ("&", "amp") => "&",
        ("&", "quot") => "\"",
        _ => return None,
    };
    let whole = Token { kind: Kind::Broken, end: offset(range.end), ..*and };
    is_one.then(|| {
        tokens.truncate(tokens.len() - 2);
        tokens.push(whole);
        (whole.start as usize, meant)
    })
}

/// Drops a last line `===`, which is too short to end a module and has no other meaning.
fn drop_short_end(tokens: &mut Vec<Token<'_>>) {
    let is_equals = |token: &Token<'_>| token.text.chars().all(|letter| letter == '=');
    let Some(last) = tokens.iter().rposition(|token| !is_equals(token)) else { return };
    if tokens.get(last + 1).is_some_and(|next| next.line > tokens[last].line) {
        tokens.truncate(last + 1);
    }
}

/// Converts a byte offset to the `u32` used in spans; `parse` rejects files that are too long for it.
pub(super) fn offset(byte: usize) -> u32 {
    u32::try_from(byte).unwrap_or(u32::MAX)
}

/// The line and column reached so far, so that computing columns never rescans a line.
struct Cursor {
    line: u32,
    line_start: usize,
    counted: usize,
    column: u32,
}

struct Reader<'s> {
    file: FileId,
    text: &'s str,
    cursor: Cursor,
}

impl<'s> Reader<'s> {
    fn span(&self, start: usize, end: usize) -> Span {
        Span { file: self.file, start: offset(start), end: offset(end) }
    }

    fn token(&mut self, kind: Kind, start: usize, end: usize) -> Token<'s> {
        let cursor = &mut self.cursor;
        for (at, byte) in self.text.as_bytes()[cursor.counted..start].iter().enumerate() {
            // Line numbers are only compared, so it does not matter that `\r\n` counts twice.
            if matches!(*byte, b'\n' | b'\r') {
                cursor.line += 1;
                cursor.line_start = cursor.counted + at + 1;
                cursor.column = 0;
            } else if *byte == b'\t' {
                cursor.column = (cursor.column / TAB + 1) * TAB;
            } else if *byte & 0b1100_0000 != 0b1000_0000 {
                cursor.column += 1;
            }
        }
        cursor.counted = start;
        Token {
            kind,
            text: &self.text[start..end],
            start: offset(start),
            end: offset(end),
            line: cursor.line,
            column: cursor.column,
            begins_definition: false,
            paired: false,
        }
    }
}

/// Scans runs of letters, digits and `_`.
#[derive(Default)]
struct WordScanner {
    /// The end of the last run known to contain no letter.
    letterless: usize,
}

impl WordScanner {
    /// The kind and length of the word, number or `_` at `start`. A run that contains a letter is one word;
    /// any other run is split into numbers and `_`.
    fn at(&mut self, text: &str, start: usize) -> (Kind, usize) {
        let bytes = text.as_bytes();
        let run = |from: usize, is_in: fn(&u8) -> bool| {
            bytes[from..].iter().position(|byte| !is_in(byte)).unwrap_or(bytes.len() - from)
        };
        if start >= self.letterless {
            let end = start + run(start, |byte| byte.is_ascii_alphanumeric() || *byte == b'_');
            if bytes[start..end].iter().any(u8::is_ascii_alphabetic) {
                return (Kind::Word, end - start);
            }
            self.letterless = end;
        }
        let whole = run(start, u8::is_ascii_digit);
        if whole == 0 {
            return (Kind::Underscore, 1);
        }
        let dot = start + whole;
        let fraction = if bytes.get(dot) == Some(&b'.') { run(dot + 1, u8::is_ascii_digit) } else { 0 };
        (Kind::Number, if fraction == 0 { whole } else { whole + 1 + fraction })
    }
}

/// The length of the remainder of a block comment, given the text after its `(*`; `None` if unterminated.
pub(crate) fn comment_length(rest: &str) -> Option<usize> {
    let bytes = rest.as_bytes();
    let mut depth = 1_usize;
    let mut at = 0;
    while at + 1 < bytes.len() {
        match (bytes[at], bytes[at + 1]) {
            (b'(', b'*') => {
                depth += 1;
                at += 2;
            }
            (b'*', b')') => {
                depth -= 1;
                at += 2;
                if depth == 0 {
                    return Some(at);
                }
            }
            _ => at += 1,
        }
    }
    None
}

/// The length of the remainder of a string, given the text after its opening quote. If the line ends first,
/// the error holds the length up to the end of the line.
fn string_length(rest: &str) -> Result<usize, usize> {
    let mut escaped = false;
    for (at, byte) in rest.bytes().enumerate() {
        match byte {
            b'\n' | b'\r' => return Err(rest[..at].trim_end().len()),
            b'"' if !escaped => return Ok(at + 1),
            _ => escaped = byte == b'\\' && !escaped,
        }
    }
    Err(rest.trim_end().len())
}

/// The length of the proof step name at the start of `text`, if there is one: `<1>`, `<2>3.`, `<*>a`.
fn step_length(text: &str) -> Option<usize> {
    let inside = text.strip_prefix('<')?;
    let after = match inside.strip_prefix(['*', '+']) {
        Some(after) => after,
        None => inside.trim_start_matches(|digit: char| digit.is_ascii_digit()),
    };
    let name = after.strip_prefix('>').filter(|_| after.len() < inside.len())?;
    let is_letter = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
    let behind = match name.strip_prefix(['*', '-']) {
        Some(behind) => behind,
        None => name.trim_start_matches(is_letter),
    };
    Some(text.len() - behind.trim_start_matches('.').len())
}

/// The kind and end offset of the operator at the start of `range`, which holds a backslash and letters:
/// `x\inS` is `x \in S`, and `S\T` is `S \ T`. `None` if it is a misspelled operator.
fn command(text: &str, range: Range<usize>, follows_operand: bool) -> Option<(Kind, usize)> {
    let command = &text[range.clone()];
    if let Some(kind) = command_kind(command) {
        return Some((kind, range.end));
    }
    // If an operand follows, the whole command was intended as an operator, not as a shorter operator joined
    // to its operand.
    let rest = text[range.end..].trim_start_matches([' ', '\t']);
    let word = rest.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_').next();
    let is_separate = rest.len() < text.len() - range.end;
    let names = word.is_some_and(|word| !word.is_empty() && Kind::of_word(word).begins_operand());
    if is_separate && (names || rest.starts_with(['{', '(', '"'])) {
        return None;
    }
    let known = (2..command.len()).rev().find_map(|length| Some((command_kind(&command[..length])?, length)));
    match known {
        // `S\Acceptors`: no quantifier follows an operand.
        Some((kind, length)) if !(follows_operand && kind == Kind::Quantifier) => {
            Some((kind, range.start + length))
        }
        _ => follows_operand.then_some((Kind::Infix, range.start + 1)),
    }
}

fn command_kind(command: &str) -> Option<Kind> {
    match command {
        "\\A" | "\\E" | "\\forall" | "\\exists" => Some(Kind::Quantifier),
        "\\AA" | "\\EE" => Some(Kind::TemporalQuantifier),
        "\\in" => Some(Kind::In),
        "\\land" => Some(Kind::And),
        "\\lor" => Some(Kind::Or),
        "\\lnot" | "\\neg" => Some(Kind::Prefix),
        _ => operators::COMMANDS.contains(&command).then_some(Kind::Infix),
    }
}

/// The known command (an operator such as `\cup`) closest to a misspelled one, if any is close.
fn closest_command(command: &str) -> Option<&'static str> {
    let best = operators::COMMANDS
        .iter()
        .map(|known| (edit_distance(command, known), *known))
        .min_by_key(|(distance, known)| (*distance, std::cmp::Reverse(known.len())))?;
    (best.0 <= 2 && best.1.len() > 3).then_some(best.1)
}

/// The Levenshtein distance between two words; only the first 32 characters of `from` count.
fn edit_distance(from: &str, to: &str) -> usize {
    strsim::levenshtein(&from.chars().take(32).collect::<String>(), to)
}

fn errors_in_string(reader: &Reader<'_>, start: usize, quoted: &str) -> Vec<ParseError> {
    let mut errors = Vec::new();
    let mut letters = quoted.char_indices();
    while let Some((at, letter)) = letters.next() {
        if letter == '\\'
            && let Some((next, escaped)) = letters.next()
            && unescape(escaped).is_none()
        {
            let at = reader.span(start + at, start + next + escaped.len_utf8());
            errors.push(ParseError::UnknownEscape { character: escaped, at });
        }
    }
    errors.extend(quoted.find(UNDECODABLE).map(|offset| {
        let at = reader.span(start + offset, start + offset + UNDECODABLE.len_utf8());
        ParseError::UnknownCharacter { character: UNDECODABLE, n_more: 0, at }
    }));
    errors
}

/// The character denoted by the escape sequence `\letter`.
pub(super) fn unescape(letter: char) -> Option<char> {
    match letter {
        '"' => Some('"'),
        '\\' => Some('\\'),
        't' => Some('\t'),
        'n' => Some('\n'),
        'f' => Some('\x0c'),
        'r' => Some('\r'),
        _ => None,
    }
}
