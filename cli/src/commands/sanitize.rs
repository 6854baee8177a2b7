//! Sanitizes terminal output: sources and file names may contain control characters or bidirectional
//! overrides.
//!
//! Invariant: color escape sequences and all other characters are preserved.

use std::borrow::Cow;

/// Replaces each control or bidirectional formatting character with U+FFFD, except newlines, tabs and color
/// sequences.
pub(super) fn sanitize_for_terminal(text: &str) -> Cow<'_, str> {
    if !text.contains(is_control_or_bidi) {
        return Cow::Borrowed(text);
    }
    let mut sanitized = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find(is_control_or_bidi) {
        sanitized.push_str(&rest[..at]);
        let length = if let Some(length) = color_sequence_length(&rest[at..]) {
            sanitized.push_str(&rest[at..at + length]);
            length
        } else {
            sanitized.push(char::REPLACEMENT_CHARACTER);
            rest[at..].chars().next().map_or(1, char::len_utf8)
        };
        rest = &rest[at + length..];
    }
    sanitized.push_str(rest);
    Cow::Owned(sanitized)
}

fn is_control_or_bidi(letter: char) -> bool {
    let is_bidi =
        matches!(letter, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    is_bidi || letter.is_control() && !matches!(letter, '\n' | '\t')
}

/// Returns the length of the color (SGR) escape sequence at the start of `text`, if there is one.
fn color_sequence_length(text: &str) -> Option<usize> {
    let codes = text.strip_prefix("\x1b[")?;
    let rest = codes.trim_start_matches(|letter: char| letter.is_ascii_digit() || letter == ';');
    rest.starts_with('m').then(|| text.len() - rest.len() + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_colors_reach_the_terminal() {
        let colored = "\x1b[1;31merror\x1b[0m: x\t\u{2208} y\n";
        assert_eq!(sanitize_for_terminal(colored), colored);
        assert_eq!(
            sanitize_for_terminal("a\x1b[2Jb\x07\u{9b}c\r\u{202e}d"),
            "a\u{fffd}[2Jb\u{fffd}\u{fffd}c\u{fffd}\u{fffd}d"
        );
        assert_eq!(sanitize_for_terminal("\x1b[31"), "\u{fffd}[31");
    }
}
