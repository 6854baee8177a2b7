//! Adds the bytes of a file to the source map: decodes them, repairs copied text, and reports both.
//!
//! Every user file enters the program through this module.

use crate::diag::{Checked, Code, Diagnostic};
use crate::source::{FileId, SourceMap, Span};
use crate::{copied_text, decode};

/// Adds a file to `sources`; if its bytes are not text, it is added as empty, with an error.
pub fn read(sources: &mut SourceMap, name: &str, bytes: &[u8]) -> Checked<FileId> {
    let Some(decoded) = decode::decode(bytes) else {
        return unreadable(sources, name, "it is not a text file");
    };
    let mended = copied_text::repair(&decoded.text);
    let notes = |file| mended.iter().flat_map(move |mended| mended.notes(file));
    let text = mended.as_ref().map_or(&decoded.text, |mended| &mended.text);
    let file = sources.add(name, text.as_str());
    let diagnostics = decoded.guessed.iter().map(|guess| guess.note(file)).chain(notes(file)).collect();
    Checked { value: file, diagnostics }
}

/// Adds a file that cannot be read, with an error that gives the reason.
pub fn unreadable(sources: &mut SourceMap, name: &str, why: &str) -> Checked<FileId> {
    let file = sources.add(name, "");
    let at = Span { file, start: 0, end: 0 };
    let error = Diagnostic::error(Code("unreadable-file"), format!("cannot read `{name}`: {why}"), at, "")
        .help("pass a file that contains a TLA+ module");
    Checked { value: file, diagnostics: vec![error] }
}
