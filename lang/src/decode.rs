//! Decodes the bytes of a source file to text, detecting the encoding.
//!
//! UTF-8 and UTF-16 are accepted with or without a byte order mark; without one, UTF-16 is recognized by its
//! zero bytes. Bytes that are not valid UTF-8 are decoded individually as Windows-1252, so that one character
//! saved by an old editor does not corrupt the text around it.
//!
//! Invariant: every line ends with `\n`, and decoding is injective within one encoding, so that distinct
//! string literals stay distinct.

use std::borrow::Cow;

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

use crate::diag::{Code, Diagnostic, Severity};
use crate::source::{FileId, Span, with_line_feeds};

/// A text, and whether its encoding had to be guessed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decoded {
    /// The text, without a byte order mark.
    pub text: String,
    /// The encoding, if it was guessed.
    pub guessed: Option<GuessedEncoding>,
}

/// An encoding that was guessed, because no byte order mark identifies it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GuessedEncoding {
    /// ISO 8859-1, which has no printable characters from 128 to 159.
    Latin1,
    /// Latin-1 with quotes, dashes and some letters in the range 128 to 159.
    Windows1252,
}

/// Decodes a file; `None` if it is not a text file.
pub fn decode(bytes: &[u8]) -> Option<Decoded> {
    let (encoding, body) = detect_encoding(bytes);
    let decoded = if encoding == UTF_8 { utf8(body) } else { utf16(encoding, body)? };
    let text = with_line_feeds(decoded.text);
    (!text.contains('\0')).then_some(Decoded { text, ..decoded })
}

/// The Unicode encoding of a file, and its bytes after the byte order mark.
fn detect_encoding(bytes: &[u8]) -> (&'static Encoding, &[u8]) {
    match bytes {
        [0xEF, 0xBB, 0xBF, rest @ ..] => (UTF_8, rest),
        [0xFF, 0xFE, rest @ ..] => (UTF_16LE, rest),
        [0xFE, 0xFF, rest @ ..] => (UTF_16BE, rest),
        // A module begins with ASCII characters, each of which has one zero byte in UTF-16.
        [0, first, ..] if *first != 0 => (UTF_16BE, bytes),
        [first, 0, ..] if *first != 0 => (UTF_16LE, bytes),
        _ => (UTF_8, bytes),
    }
}

/// The bytes of a file, divided into the lines of its decoded text.
#[derive(Clone, Debug)]
pub struct EncodedLines<'b> {
    /// Empty if the file has none.
    pub byte_order_mark: &'b [u8],
    /// Each line with its ending.
    pub lines: Vec<&'b [u8]>,
    /// The odd byte after a text in UTF-16.
    pub padding: &'b [u8],
    encoding: &'static Encoding,
}

impl<'b> EncodedLines<'b> {
    /// Divides a file.
    pub fn new(bytes: &'b [u8]) -> Self {
        let (encoding, body) = detect_encoding(bytes);
        let byte_order_mark = &bytes[..bytes.len() - body.len()];
        let encoding =
            if encoding == UTF_8 && str::from_utf8(body).is_err() { WINDOWS_1252 } else { encoding };

        let [line_feed, carriage_return] = ["\n", "\r"].map(|it| encode(encoding, it));
        let width = line_feed.len();
        let (body, padding) = body.split_at(body.len() - body.len() % width);

        let (mut lines, mut start) = (Vec::new(), 0);
        for end in (width..=body.len()).step_by(width) {
            let (unit, rest) = (&body[end - width..end], &body[end..]);
            if unit == line_feed
                || unit == carriage_return && !rest.starts_with(&line_feed)
                || rest.is_empty()
            {
                lines.push(&body[start..end]);
                start = end;
            }
        }
        Self { byte_order_mark, lines, padding, encoding }
    }

    /// Encodes new text for this file, with the ending of one of its lines.
    pub fn encode_like(&self, text: &str, line: &[u8]) -> Vec<u8> {
        let ending = ["\r\n", "\r"].into_iter().find(|it| line.ends_with(&encode(self.encoding, it)));
        encode(self.encoding, &text.replace('\n', ending.unwrap_or("\n")))
    }
}

/// Encodes a text. One that Windows-1252 cannot express is left in UTF-8, since [`decode`] reads a mix of both.
fn encode(encoding: &'static Encoding, text: &str) -> Vec<u8> {
    if encoding == UTF_16LE || encoding == UTF_16BE {
        let to_bytes = if encoding == UTF_16LE { u16::to_le_bytes } else { u16::to_be_bytes };
        return text.encode_utf16().flat_map(to_bytes).collect();
    }

    let (bytes, _, is_lossy) = encoding.encode(text);
    if is_lossy { text.into() } else { bytes.into_owned() }
}

/// Decodes UTF-16 in the given byte order; `None` if it is malformed.
fn utf16(encoding: &'static Encoding, bytes: &[u8]) -> Option<Decoded> {
    // A tool unaware of UTF-16 may have appended a single newline byte.
    let bytes = if bytes.len() % 2 == 1 { bytes.strip_suffix(b"\n")? } else { bytes };
    let text = encoding.decode_without_bom_handling_and_without_replacement(bytes)?.into_owned();
    Some(Decoded { text, guessed: None })
}

/// Decodes UTF-8, falling back to Windows-1252 for invalid bytes.
fn utf8(bytes: &[u8]) -> Decoded {
    let mut text = String::with_capacity(bytes.len());
    let mut guessed = None;
    for part in bytes.utf8_chunks() {
        text.push_str(part.valid());
        if part.invalid().is_empty() {
            continue;
        }
        let is_printable = part.invalid().iter().any(|byte| (0x80..0xA0).contains(byte));
        let is_windows = is_printable || guessed == Some(GuessedEncoding::Windows1252);
        guessed = Some(if is_windows { GuessedEncoding::Windows1252 } else { GuessedEncoding::Latin1 });
        let (letters, _): (Cow<'_, str>, bool) = WINDOWS_1252.decode_without_bom_handling(part.invalid());
        text.push_str(&letters);
    }
    Decoded { text, guessed }
}

impl GuessedEncoding {
    /// The note that reports the guessed encoding of `file`.
    pub fn note(self, file: FileId) -> Diagnostic {
        let name = match self {
            Self::Latin1 => "Latin-1",
            Self::Windows1252 => "Windows-1252",
        };
        let at = Span { file, start: 0, end: 0 };
        let message = format!("the file is not UTF-8, so it is read as {name}");
        let note = Diagnostic::error(Code("file-encoding"), message, at, "").help("save it as UTF-8");
        Diagnostic { severity: Severity::Note, ..note }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "---- MODULE M ----\n\\* Café ∈ “x”\n====\n";

    fn text(bytes: &[u8]) -> (String, Option<GuessedEncoding>) {
        let decoded = decode(bytes).unwrap();
        (decoded.text, decoded.guessed)
    }

    #[test]
    fn a_text_is_the_same_in_every_encoding() {
        let units: Vec<u16> = TEXT.encode_utf16().collect();
        let ends = |end: &str| TEXT.replace('\n', end).into_bytes();
        let little: Vec<u8> = units.iter().flat_map(|unit| unit.to_le_bytes()).collect();
        let big: Vec<u8> = units.iter().flat_map(|unit| unit.to_be_bytes()).collect();
        let marked = |mark: &[u8], rest: &[u8]| [mark, rest].concat();
        for bytes in [
            ends("\n"),
            ends("\r\n"),
            ends("\r"),
            marked(b"\xEF\xBB\xBF", TEXT.as_bytes()),
            marked(b"\xFF\xFE", &little),
            marked(b"\xFE\xFF", &big),
            marked(&little, b"\n"),
            little,
            big,
        ] {
            assert_eq!(text(&bytes), (TEXT.to_owned(), None), "{:?}", &bytes[..4]);
        }
    }

    #[test]
    fn other_encodings_are_guessed() {
        let latin = Some(GuessedEncoding::Latin1);
        let windows = Some(GuessedEncoding::Windows1252);
        assert_eq!(text(b"caf\xE9 cr\xE8me"), ("café crème".to_owned(), latin));
        assert_eq!(text(b"caf\xE9 \x93x\x94"), ("café “x”".to_owned(), windows));
        assert_eq!(text("é ∈ ".as_bytes()), ("é ∈ ".to_owned(), None));
        // A file saved by two editors with different encodings.
        assert_eq!(text(&["∈ ".as_bytes(), b"caf\xE9"].concat()), ("∈ café".to_owned(), latin));
        let strings: Vec<String> = (0x80..=0xFF).map(|byte| text(&[b'"', byte, b'"']).0).collect();
        assert!(strings.iter().all(|one| strings.iter().filter(|other| *other == one).count() == 1));
    }

    #[test]
    fn binary_files_are_rejected() {
        for bytes in [&b"\x7fELF\0\0\0"[..], b"a\0\0\0", b"\xFF\xFE\x00\xD8a\0", b"\xFF\xFEa\0b"] {
            assert_eq!(decode(bytes), None, "{bytes:?}");
        }
        assert_eq!(text(b"").0, "");
    }
}
