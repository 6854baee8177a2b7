//! Adds the bytes of a file to the source map: decodes them, and repairs copied text with a note.
//!
//! Every user file enters the program through this module.

use crate::diag::{Checked, Code, Diagnostic};
use crate::source::{FileId, SourceMap, Span};
use crate::{copied_text, decode};

/// Adds a file to `sources`; if its bytes are not text, it is added as empty, with an error.
pub fn read(sources: &mut SourceMap, name: &str, bytes: &[u8]) -> Checked<FileId> {
    let decoded = match decode::source(bytes) {
        Ok(text) => text,
        Err(error) => return unreadable(sources, name, &error.to_string()),
    };
    let mended = copied_text::repair(&decoded);
    let file = sources.add(name, mended.as_ref().map_or(&decoded, |mended| &mended.text).as_str());
    Checked { value: file, diagnostics: mended.iter().flat_map(|mended| mended.notes(file)).collect() }
}

/// Adds a file that cannot be read, with an error that gives the reason.
pub fn unreadable(sources: &mut SourceMap, name: &str, why: &str) -> Checked<FileId> {
    let file = sources.add(name, "");
    let at = Span { file, start: 0, end: 0 };
    let error = Diagnostic::error(Code("unreadable-file"), format!("cannot read `{name}`: {why}"), at, "")
        .help("pass a file that contains a TLA+ module");
    Checked { value: file, diagnostics: vec![error] }
}
