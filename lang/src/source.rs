//! Source files and spans.

use std::sync::Arc;

use crate::ids::{IdVec, define_id};

/// The characters that end a line in a file on disk; `\r\n` is one line ending. A [`SourceMap`] contains only
/// `\n`.
pub const LINE_ENDS: [char; 2] = ['\n', '\r'];

define_id! {
    /// A source file, by its position in the [`SourceMap`].
    pub struct FileId;
}

/// A byte range in one file, with `start <= end`. Never optional: a generated term has the span of the
/// expression from which it was generated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub struct Span {
    /// The file.
    pub file: FileId,
    /// First byte.
    pub start: u32,
    /// One past the last byte.
    pub end: u32,
}

impl Span {
    /// The smallest span that covers both. If they are in different files, as can happen with instances,
    /// returns `self`.
    #[must_use]
    pub fn to(self, other: Self) -> Self {
        if self.file != other.file {
            return self;
        }
        Self { file: self.file, start: self.start.min(other.start), end: self.end.max(other.end) }
    }

    /// Whether another span lies within this one.
    pub fn encloses(self, other: Self) -> bool {
        self.file == other.file && self.start <= other.start && other.end <= self.end
    }
}

/// One file that was read.
#[derive(Clone, Debug)]
pub struct SourceFile {
    /// How messages name the file.
    pub name: String,
    /// Its text, with line endings normalized to `\n` so that all consumers count lines the same way.
    pub text: Arc<str>,
}

/// All files of a run, in the order in which they were read.
#[derive(Clone, Debug, Default)]
pub struct SourceMap {
    /// The files.
    pub files: IdVec<FileId, SourceFile>,
}

impl SourceMap {
    /// Adds a file.
    pub fn add(&mut self, name: impl Into<String>, text: impl Into<Arc<str>>) -> FileId {
        let text = text.into();
        let text = if text.contains('\r') { with_line_feeds(text.to_string()).into() } else { text };
        self.files.push(SourceFile { name: name.into(), text })
    }

    /// The text under a span.
    pub fn text(&self, span: Span) -> &str {
        &self.files[span.file].text[span.start as usize..span.end as usize]
    }

    /// Line and column, both counted from 1, columns in characters, of a span's first byte.
    pub fn line_col(&self, span: Span) -> (usize, usize) {
        let before = &self.files[span.file].text[..span.start as usize];
        let line_start = before.rfind('\n').map_or(0, |newline| newline + 1);
        (before.matches('\n').count() + 1, before[line_start..].chars().count() + 1)
    }
}

/// Normalizes line endings to `\n`.
pub(crate) fn with_line_feeds(text: String) -> String {
    if text.contains('\r') { text.replace("\r\n", "\n").replace('\r', "\n") } else { text }
}
