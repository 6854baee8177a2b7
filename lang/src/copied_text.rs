//! Repairs source text copied from a word processor, a web page or a PDF, where TLA+ characters were replaced
//! by Unicode lookalikes.
//!
//! An unambiguous lookalike is replaced and reported in a note. The others are left to the parser, which
//! suggests a replacement.
//!
//! Invariant: the contents of comments and strings are unchanged, and so are all columns, except that
//! invisible characters are removed.

mod margin;

use std::ops::Range;

use indexmap::IndexMap;

use crate::diag::{Code, Diagnostic, Severity};
use crate::source::{FileId, Span};

/// A class of characters that are replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum LookalikeKind {
    Quote,
    Prime,
    Dash,
    Space,
    Invisible,
    Margin,
}

/// A text whose lookalikes have been replaced, with the locations of the replacements.
#[derive(Clone, Debug)]
pub struct RepairedText {
    /// The text.
    pub text: String,
    /// For each kind, the byte range of the first replacement and the number of replacements.
    found: IndexMap<LookalikeKind, (Range<usize>, usize)>,
}

/// The TLA+ text that a non-TLA+ character probably represents, if known; empty for an invisible character.
pub(crate) fn intended_text(character: char) -> Option<&'static str> {
    let meant = match character {
        '\u{2018}'..='\u{201b}' | '\u{b4}' | '\u{2b9}' | '\u{2bc}' | '\u{ff07}' | '`' => "'",
        '\u{201c}'..='\u{201f}' | '\u{ab}' | '\u{bb}' | '\u{2033}' | '\u{ff02}' => "\"",
        '\u{2010}'..='\u{2015}' | '\u{2212}' | '\u{2500}' | '\u{2501}' | '\u{fe63}' | '\u{ff0d}' => "-",
        '\u{2000}'..='\u{200a}'
        | '\u{202f}'
        | '\u{205f}'
        | '\u{3000}'
        | '\u{85}'
        | '\u{2028}'
        | '\u{2029}' => " ",
        '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' => "",
        '\u{fb00}' => "ff",
        '\u{fb01}' => "fi",
        '\u{fb02}' => "fl",
        '\u{fb03}' => "ffi",
        '\u{fb04}' => "ffl",
        '\u{fb05}' | '\u{fb06}' => "st",
        '\u{2039}' | '\u{2329}' | '\u{3008}' | '\u{300a}' => "<<",
        '\u{203a}' | '\u{232a}' | '\u{3009}' | '\u{300b}' => ">>",
        '\u{2216}' | '\u{ff3c}' => "\\",
        '\u{b7}' | '\u{2217}' | '\u{ff0a}' => "*",
        '\u{b2}' => "^2",
        '\u{2215}' | '\u{2044}' | '\u{ff0f}' => "/",
        '\u{2223}' | '\u{ff5c}' => "|",
        '\u{2236}' | '\u{ff1a}' => ":",
        '\u{2a7d}' => "=<",
        '\u{2a7e}' => ">=",
        '\u{2205}' => "{}",
        '\u{ff08}' => "(",
        '\u{ff09}' => ")",
        '\u{ff0b}' => "+",
        '\u{ff0c}' => ",",
        '\u{ff1c}' => "<",
        '\u{ff1d}' => "=",
        '\u{ff1e}' => ">",
        '\u{ff3b}' => "[",
        '\u{ff3d}' => "]",
        '\u{ff5b}' => "{",
        '\u{ff5d}' => "}",
        _ => return None,
    };
    Some(meant)
}

fn is_quote(character: char) -> bool {
    character != '"' && intended_text(character) == Some("\"")
}

fn is_dash(character: char) -> bool {
    character == '-' || intended_text(character) == Some("-")
}

/// Whether a dash may represent two hyphens. Such a dash is ambiguous in an expression, because `--` is an
/// operator too.
fn is_long(dash: char) -> bool {
    matches!(dash, '\u{2014}' | '\u{2015}')
}

/// Replaces lookalikes and strips a copied margin; `None` if the text needs no repair.
pub fn repair(text: &str) -> Option<RepairedText> {
    let Some(margin::StrippedText { text, first, n_lines }) = margin::without_margin(text) else {
        return repair_characters(text);
    };
    let mut mended = repair_characters(&text).unwrap_or(RepairedText { text, found: IndexMap::new() });
    mended.found.insert(LookalikeKind::Margin, (first, n_lines));
    Some(mended)
}

fn repair_characters(text: &str) -> Option<RepairedText> {
    if text.is_ascii()
        || !text.chars().any(|character| !character.is_ascii() && intended_text(character).is_some())
    {
        return None;
    }
    let mut repairer = Repairer {
        out: RepairedText { text: String::with_capacity(text.len()), found: IndexMap::new() },
        comments: 0,
        modules: 0,
    };
    for line in text.split_inclusive('\n') {
        repairer.line(line);
    }
    (!repairer.out.found.is_empty()).then_some(repairer.out)
}

struct Repairer {
    out: RepairedText,
    /// The nesting depth of block comments.
    comments: usize,
    /// The nesting depth of modules; text outside all modules is a comment.
    modules: usize,
}

impl Repairer {
    fn line(&mut self, line: &str) {
        if self.comments == 0 {
            if let Some(word) = line.find("MODULE")
                && self.header(line, word)
            {
                return;
            }
            let inside = line.trim();
            if inside.starts_with("====") {
                self.modules = self.modules.saturating_sub(1);
                self.out.text.push_str(line);
                return;
            }
            if self.modules > 0 && inside.chars().all(is_dash) && inside.chars().any(is_long) {
                self.replace(LookalikeKind::Dash, "----");
                self.out.text.push('\n');
                return;
            }
        }
        if self.modules == 0 {
            self.out.text.push_str(line);
        } else {
            self.code(line);
        }
    }

    /// Normalizes a header `---- MODULE M ----` written with any kind of dash. Returns whether the line is
    /// one.
    fn header(&mut self, line: &str, word: usize) -> bool {
        let before = line[..word].trim_end();
        let start = before.trim_end_matches(is_dash).len();
        let after = line[word + "MODULE".len()..].trim_start();
        let name =
            after.split(|letter: char| !letter.is_alphanumeric() && letter != '_').next().unwrap_or("");
        let rest = after[name.len()..].trim_start();
        let dashes = &rest[..rest.len() - rest.trim_start_matches(is_dash).len()];
        if start == before.len() || name.is_empty() || dashes.is_empty() {
            return false;
        }
        self.modules += 1;
        if before[start..].is_ascii() && dashes.is_ascii() {
            self.out.text.push_str(line);
            return true;
        }
        self.out.text.push_str(&line[..start]);
        self.replace(LookalikeKind::Dash, "----");
        for part in [" MODULE ", name, " ----", &rest[dashes.len()..]] {
            self.out.text.push_str(part);
        }
        true
    }

    /// Repairs a line inside a module.
    fn code(&mut self, line: &str) {
        let mut rest = line;
        while let Some(next) = rest.chars().next() {
            let length = if rest.starts_with("(*") {
                self.comments += 1;
                2
            } else if self.comments > 0 {
                let closes = rest.starts_with("*)");
                self.comments -= usize::from(closes);
                if closes { 2 } else { next.len_utf8() }
            } else if rest.starts_with("\\*") {
                rest.len()
            } else if next == '"' || is_quote(next) {
                rest = self.string(next, rest);
                continue;
            } else {
                self.character(next);
                rest = &rest[next.len_utf8()..];
                continue;
            };
            self.out.text.push_str(&rest[..length]);
            rest = &rest[length..];
        }
    }

    /// Copies a string literal that begins with `quote`, and returns the text after it.
    fn string<'t>(&mut self, quote: char, text: &'t str) -> &'t str {
        let inside = &text[quote.len_utf8()..];
        let mut is_escaped = false;
        let plain = inside.char_indices().find(|(_, letter)| {
            let ends = *letter == '"' && !is_escaped;
            is_escaped = *letter == '\\' && !is_escaped;
            ends
        });
        let curly = inside.char_indices().find(|(_, letter)| is_quote(*letter));
        let end = if quote == '"' { plain.or(curly) } else { curly.into_iter().chain(plain).min() };
        self.quote(quote);
        let Some((end, last)) = end else {
            self.out.text.push_str(inside);
            return "";
        };
        self.out.text.push_str(&inside[..end]);
        self.quote(last);
        &inside[end + last.len_utf8()..]
    }

    /// Writes `"` for a plain or typographic quote.
    fn quote(&mut self, quote: char) {
        if quote == '"' {
            self.out.text.push('"');
        } else {
            self.replace(LookalikeKind::Quote, "\"");
        }
    }

    /// Repairs a character outside comments and strings.
    fn character(&mut self, character: char) {
        let follows_operand =
            self.out.text.ends_with(|last: char| last.is_ascii_alphanumeric() || "_)]}'".contains(last));
        let kind = match intended_text(character).filter(|_| !character.is_ascii()) {
            Some("'") if follows_operand => LookalikeKind::Prime,
            Some("-") if !is_long(character) => LookalikeKind::Dash,
            // Wide spaces are excluded: they take two columns, and bulleted lists depend on alignment.
            Some(" ") if matches!(character, '\u{2000}'..='\u{200a}' | '\u{202f}' | '\u{205f}') => {
                LookalikeKind::Space
            }
            // Bidirectional control characters are excluded, because they can hide text.
            Some("") if matches!(character, '\u{ad}' | '\u{200b}'..='\u{200d}' | '\u{2060}') => {
                LookalikeKind::Invisible
            }
            _ => {
                self.out.text.push(character);
                return;
            }
        };
        self.replace(kind, kind.replacement());
    }

    fn replace(&mut self, kind: LookalikeKind, written: &str) {
        let start = self.out.text.len();
        self.out.text.push_str(written);
        let range = start..self.out.text.len();
        self.out.found.entry(kind).or_insert((range, 0)).1 += 1;
    }
}

impl LookalikeKind {
    /// The replacement for a character of this kind.
    fn replacement(self) -> &'static str {
        match self {
            Self::Quote => "\"",
            Self::Prime => "'",
            Self::Dash => "-",
            Self::Space | Self::Margin => " ",
            Self::Invisible => "",
        }
    }
}

impl RepairedText {
    /// One note for each kind of replacement, located in `file`.
    pub fn notes(&self, file: FileId) -> Vec<Diagnostic> {
        self.found.iter().map(|(kind, (range, count))| self.note(file, *kind, range, *count)).collect()
    }

    fn note(&self, file: FileId, kind: LookalikeKind, range: &Range<usize>, count: usize) -> Diagnostic {
        let to_offset = |byte: usize| u32::try_from(byte).unwrap_or(u32::MAX);
        let at = Span { file, start: to_offset(range.start), end: to_offset(range.end) };
        let written = &self.text[range.clone()];
        let message = match kind {
            LookalikeKind::Quote => "typographic quotes are read as `\"`".to_owned(),
            LookalikeKind::Prime => "a typographic apostrophe is read as a prime".to_owned(),
            LookalikeKind::Dash => format!("a typographic dash is read as `{written}`"),
            LookalikeKind::Space => "a special space is read as an ordinary one".to_owned(),
            LookalikeKind::Invisible => "an invisible character is ignored".to_owned(),
            LookalikeKind::Margin => "the prefix of each line is ignored".to_owned(),
        };
        let help = match kind {
            LookalikeKind::Quote | LookalikeKind::Prime | LookalikeKind::Dash => format!("write `{written}`"),
            LookalikeKind::Space => "write an ordinary space".to_owned(),
            LookalikeKind::Invisible => "delete it".to_owned(),
            LookalikeKind::Margin => "copy the module without it".to_owned(),
        };
        let label =
            if count == 1 { "here".to_owned() } else { format!("here, and in {} more places", count - 1) };
        let note = Diagnostic::error(Code("copied-text"), message, at, label).help(help);
        Diagnostic { severity: Severity::Note, ..note }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::Id;

    /// Repairs a module with body `lines`; returns the new body and the help text of each note.
    fn mended(lines: &str) -> (String, Vec<String>) {
        let whole = format!("Don’t.\n---- MODULE M ----\n{lines}\n====\nDon’t.\n");
        let Some(mended) = repair(&whole) else { return (lines.to_owned(), Vec::new()) };
        let notes = mended.notes(FileId::from_index(0));
        let inside = mended.text.strip_prefix("Don’t.\n---- MODULE M ----\n").unwrap();
        let inside = inside.strip_suffix("\n====\nDon’t.\n").unwrap();
        (inside.to_owned(), notes.into_iter().filter_map(|note| note.help).collect())
    }

    #[test]
    fn unambiguous_lookalikes_are_repaired() {
        for (copied, meant, help) in [
            (
                "A == x’ = “a’b” /\\ y' = ”c“",
                "A == x' = \"a’b\" /\\ y' = \"c\"",
                &["write `'`", "write `\"`"][..],
            ),
            ("A == \"a”", "A == \"a\"", &["write `\"`"]),
            ("A == 1 – 2 − 3", "A == 1 - 2 - 3", &["write `-`"]),
            ("A ==\u{2003}1\u{202f}+ 2", "A == 1 + 2", &["write an ordinary space"]),
            ("A\u{200b}B ==\u{2060} 1", "AB == 1", &["delete it"]),
            ("————————\nA == 1", "----\nA == 1", &["write `----`"]),
            ("—- MODULE N ––\n====", "---- MODULE N ----\n====", &["write `----`"]),
        ] {
            let helps: Vec<String> = help.iter().map(|&help| help.to_owned()).collect();
            assert_eq!(mended(copied), (meant.to_owned(), helps), "{copied}");
        }
    }

    #[test]
    fn the_rest_is_left_to_the_parser() {
        for text in [
            "A == 1 \\* don’t – “really”",
            "A == (* don’t (* – *)\n “really” *) 1",
            "A == \"don’t – do\"",
            "A == 1 — 2",
            "De\u{fb01}ne == 1",
            "A ==\u{3000}1",
            "A == \u{202e}1",
        ] {
            assert_eq!(mended(text), (text.to_owned(), Vec::new()), "{text}");
        }
    }
}
