//! Turns the bytes of a file into text: UTF-8, or UTF-16 with a byte order mark.

use std::io;

use encoding_rs::UTF_8;

use crate::diag::{Code, Diagnostic};
use crate::source::{Span, with_line_feeds};

/// What stands for bytes that cannot be decoded. Different bytes then look alike, so the parsers accept it only in
/// comments.
pub const UNDECODABLE: char = char::REPLACEMENT_CHARACTER;

const NO_TEXT: &str = "it is not text in UTF-8, or in UTF-16 with a byte order mark";

/// The text of a module or a configuration, with `\n` at the end of each line. It may have [`UNDECODABLE`].
pub fn source(bytes: &[u8]) -> io::Result<String> {
    let text = with_line_feeds(UTF_8.decode(bytes).0.into_owned());
    if text.contains('\0') { Err(io::Error::other(NO_TEXT)) } else { Ok(text) }
}

/// The exact text of a file of data, all of which must be decoded.
pub fn data(bytes: &[u8]) -> io::Result<String> {
    let (text, _, has_errors) = UTF_8.decode(bytes);
    if has_errors { Err(io::Error::other(NO_TEXT)) } else { Ok(text.into_owned()) }
}

/// The error for [`UNDECODABLE`] outside a comment.
pub(crate) fn undecodable(at: Span) -> Diagnostic {
    Diagnostic::error(Code("file-encoding"), "this text is not UTF-8", at, "cannot be decoded")
        .help("save the file as UTF-8")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_source_may_have_undecodable_bytes() {
        assert_eq!(source(b"caf\xE9\r\n").unwrap(), "caf\u{fffd}\n");
        assert_eq!(data(b"caf\xE9").unwrap_err().to_string(), NO_TEXT);
        assert_eq!(data(b"\xFF\xFEa\0\r\0\n\0").unwrap(), "a\r\n");
        assert_eq!(source(b"a\0b\0").unwrap_err().to_string(), NO_TEXT);
    }
}
