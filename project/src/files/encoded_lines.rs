//! The bytes of a file, divided into the lines of its decoded text.

use encoding_rs::{Encoding, UTF_8, UTF_16LE};

/// A file in lines.
#[derive(Clone, Debug)]
pub(super) struct EncodedLines<'b> {
    /// Empty if the file has none.
    pub(super) byte_order_mark: &'b [u8],
    /// Each line with its ending.
    pub(super) lines: Vec<&'b [u8]>,
    encoding: &'static Encoding,
}

impl<'b> EncodedLines<'b> {
    pub(super) fn new(bytes: &'b [u8]) -> Self {
        let (encoding, mark_length) = Encoding::for_bom(bytes).unwrap_or((UTF_8, 0));
        let (byte_order_mark, body) = bytes.split_at(mark_length);
        let [line_feed, carriage_return] = ["\n", "\r"].map(|it| encode(encoding, it));
        let width = line_feed.len();

        let (mut lines, mut start) = (Vec::new(), 0);
        for end in (width..=body.len()).step_by(width) {
            let (unit, rest) = (&body[end - width..end], &body[end..]);
            if unit == line_feed || unit == carriage_return && !rest.starts_with(&line_feed) {
                lines.push(&body[start..end]);
                start = end;
            }
        }
        lines.extend((start < body.len()).then(|| &body[start..]));
        Self { byte_order_mark, lines, encoding }
    }

    /// Encodes new text for this file, with the ending of one of its lines.
    pub(super) fn encode_like(&self, text: &str, line: &[u8]) -> Vec<u8> {
        let ending = ["\r\n", "\r"].into_iter().find(|it| line.ends_with(&encode(self.encoding, it)));
        encode(self.encoding, &text.replace('\n', ending.unwrap_or("\n")))
    }
}

/// `encoding_rs` has no encoder for UTF-16.
fn encode(encoding: &'static Encoding, text: &str) -> Vec<u8> {
    if encoding == UTF_8 {
        return text.into();
    }
    let to_bytes = if encoding == UTF_16LE { u16::to_le_bytes } else { u16::to_be_bytes };
    text.encode_utf16().flat_map(to_bytes).collect()
}
