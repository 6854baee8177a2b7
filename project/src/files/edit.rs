//! Changes the text of a module's file. Unchanged lines keep their bytes; new ones get the encoding of the file and
//! the line ending of the line before them.

use std::fs;
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use lang::decode::UNDECODABLE;
use lang::source::SourceMap;
use similar::{ChangeTag, TextDiff};

use super::encoded_lines::EncodedLines;
use super::{CHANGED, OutputFile, WriteMode, copy_access, write_failure, write_with};

/// A change to a source file. If it cannot be saved, the error shows it as a diff.
#[derive(Clone, Copy, Debug)]
pub struct SourceEdit<'a> {
    /// The file.
    pub path: &'a Path,
    /// Its text when it was loaded. The edit is refused if it has another by now.
    pub old: &'a str,
    /// The text that it should have.
    pub new: &'a str,
}

impl SourceEdit<'_> {
    /// Changes the file.
    pub fn save(self) -> Result<()> {
        self.save_after(|_| Ok(()))
    }

    /// Changes the file after making a backup, and returns the path of that.
    pub fn save_with_backup(self) -> Result<PathBuf> {
        self.save_after(|bytes| write_backup(self.path, &self.path.with_added_extension("orig"), bytes))
    }

    /// Changes the file after copying it to the first unused name of `copy`, `copy2`, and so on. Returns that name.
    pub fn save_with_new_copy(self, copy: &Path) -> Result<PathBuf> {
        self.save_after(|bytes| write_backup(self.path, copy, bytes))
    }

    /// Changes the file after copying it to `copy`, which is replaced.
    pub fn save_with_copy(self, copy: &Path) -> Result<()> {
        self.save_after(|bytes| {
            write_copy(self.path, copy, WriteMode::Replace, bytes).with_context(|| write_failure(copy))
        })
    }

    /// Passes the old bytes to `prepare`, and then replaces them.
    fn save_after<T>(self, prepare: impl FnOnce(&[u8]) -> Result<T>) -> Result<T> {
        let save = || -> Result<T> {
            ensure!(self.path != Path::new("-"), "`--write` needs a file, not standard input");
            ensure!(fs::metadata(self.path)?.is_file(), "it is no regular file");
            let old = fs::read(self.path)?;
            ensure!(is_read_as(&old, self.old), CHANGED);

            let new = apply(self, &old).filter(|bytes| is_read_as(bytes, self.new));
            let new =
                new.context("the new lines would be misread; save it as UTF-8, without a copied margin")?;

            let prepared = prepare(&old)?;
            write_with(self.path, WriteMode::Edit(&old), &new)?;
            Ok(prepared)
        };

        save().map_err(|error| {
            let diff = TextDiff::from_lines(self.old, self.new);
            let (failure, diff) = (write_failure(self.path), diff.unified_diff().to_string());
            anyhow!("{failure}: {error:#}\nthis change was not written:\n{}", diff.trim_end())
        })
    }
}

fn is_read_as(bytes: &[u8], text: &str) -> bool {
    let mut sources = SourceMap::default();
    let file = lang::read::read(&mut sources, "", bytes).value;
    *sources.files[file].text == *text
}

/// Applies an edit to the bytes of its old text.
fn apply(edit: SourceEdit<'_>, bytes: &[u8]) -> Option<Vec<u8>> {
    let diff = TextDiff::from_lines(edit.old, edit.new);
    let old = EncodedLines::new(bytes);
    let mut new = old.byte_order_mark.to_vec();
    let mut line_idx = 0;

    for change in diff.iter_all_changes() {
        line_idx = change.old_index().unwrap_or(line_idx);
        let line = old.lines.get(line_idx)?;
        match change.tag() {
            ChangeTag::Equal => new.extend_from_slice(line),
            // The line has lost the bytes that could not be decoded.
            ChangeTag::Insert if change.value().contains(UNDECODABLE) => return None,
            ChangeTag::Insert => new.extend(old.encode_like(change.value(), line)),
            ChangeTag::Delete => {}
        }
    }

    Some(new)
}

/// Writes a backup under the first unused name of `first`, `first2`, and so on.
fn write_backup(file: &Path, first: &Path, bytes: &[u8]) -> Result<PathBuf> {
    for number in std::iter::once(String::new()).chain((2..u32::MAX).map(|it| it.to_string())) {
        let path = PathBuf::from(format!("{}{number}", first.display()));
        let written = write_copy(file, &path, WriteMode::Create, bytes);

        if !written.as_ref().is_err_and(|error| error.kind() == ErrorKind::AlreadyExists) {
            return written.with_context(|| write_failure(&path)).map(|()| path);
        }
    }
    bail!("there is no unused name for a backup")
}

fn write_copy(file: &Path, copy: &Path, mode: WriteMode<'_>, bytes: &[u8]) -> std::io::Result<()> {
    let mut output = OutputFile::open(copy, mode)?;
    copy_access(&fs::metadata(file)?, &output.file)?;
    output.write_all(bytes)?;
    output.finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    const OLD: &str = "---- MODULE M ----\n\\* 100 °C\nA == 1\n====\n";
    const NEW: &str = "---- MODULE M ----\n\\* 100 °C\nB == \"é\"\nA == 1\n====\n";

    #[test]
    fn an_edit_keeps_the_form_of_its_file() {
        let forms: [fn(&str) -> Vec<u8>; 6] = [
            |text| format!("\u{feff}{text}").into(),
            |text| text.replace('\n', "\r").into(),
            |text| text.replace('\n', "\r\n").replace("1\r\n", "1\n").into(),
            |text| text.replace("A ==", "A\u{2003}==").into(),
            |text| format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_be_bytes).collect(),
            |text| {
                format!("\u{feff}{text}")
                    .replace('\n', "\r\n")
                    .encode_utf16()
                    .flat_map(u16::to_le_bytes)
                    .collect()
            },
        ];
        let folder = tempfile::tempdir().unwrap();
        let path = &folder.path().join("M.tla");

        for encode in forms {
            fs::write(path, encode(OLD)).unwrap();
            let backup = SourceEdit { path, old: OLD, new: NEW }.save_with_backup().unwrap();

            assert_eq!(fs::read(path).unwrap(), encode(NEW));
            assert_eq!(fs::read(backup).unwrap(), encode(OLD));
        }
    }

    #[test]
    fn an_edit_loses_no_undecodable_byte() {
        let folder = tempfile::tempdir().unwrap();
        let path = &folder.path().join("M.tla");
        let old = "A == 1 \\* 100 \u{fffd}C\n";
        fs::write(path, b"A == 1 \\* 100 \xb0C\n").unwrap();

        let error = SourceEdit { path, old, new: &old.replace("A ==", "B ==") }.save().unwrap_err();
        assert!(error.to_string().contains("save it as UTF-8"), "{error}");

        SourceEdit { path, old, new: &format!("{old}B == 2\n") }.save().unwrap();
        assert_eq!(fs::read(path).unwrap(), b"A == 1 \\* 100 \xb0C\nB == 2\n");
    }
}
