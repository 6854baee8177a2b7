//! Reads and writes the user's files. Every output goes through [`OutputFile::open`] (`tidy`).
//!
//! Invariant: an output never replaces a file that this process has read as an input, under any of its names,
//! nor any other module or configuration. The inputs are recorded for the whole process, so that no caller can forget to pass one on.

pub(crate) mod draft;
mod edit;
mod encoded_lines;
pub mod generated;

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read as _, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use anyhow::{Context as _, Result};
use platform::files::{copy_access, is_same_file, standard_stream};

use self::draft::Draft;
pub use self::edit::SourceEdit;

/// Why an edit is refused.
const CHANGED: &str = "it was changed while the command ran";

/// The canonical paths of the inputs.
static INPUTS: Mutex<BTreeSet<(PathBuf, InputKind)>> = Mutex::new(BTreeSet::new());

/// Determines which writes an input permits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum InputKind {
    /// A module, a configuration, a log or the like. It permits only [`WriteMode::Edit`].
    Source,
    /// A file that its reader may maintain, such as a baseline or the data of a module. It also permits
    /// [`WriteMode::Update`] and [`WriteMode::Append`].
    Data,
}

/// How a write treats an existing file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteMode<'a> {
    /// Replaces it atomically.
    Replace,
    /// Like `Replace`, but a new file can be read while it grows.
    Stream,
    /// Like `Replace`, also for [`InputKind::Data`], and for a module or configuration that is no input.
    Update,
    /// Like `Replace`, also for any input, but only while the file has these bytes.
    Edit(&'a [u8]),
    /// Adds to its end.
    Append,
    /// Fails with [`ErrorKind::AlreadyExists`].
    Create,
}

/// Opens an input, and protects it from outputs.
pub fn open(path: &Path, kind: InputKind) -> io::Result<File> {
    protect(path, kind);
    File::open(path)
}

/// Reads an input, and protects it from outputs.
pub fn read(path: &Path, kind: InputKind) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    open(path, kind)?.read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Reads an input as [text](lang::decode::data), and protects it from outputs.
pub fn read_text(path: &Path, kind: InputKind) -> io::Result<String> {
    lang::decode::data(&read(path, kind)?)
}

/// Protects a file from outputs, if it exists.
pub fn protect(path: &Path, kind: InputKind) {
    if let Ok(path) = fs::canonicalize(path) {
        INPUTS.lock().unwrap_or_else(PoisonError::into_inner).insert((path, kind));
    }
}

/// Writes a whole output with [`WriteMode::Replace`].
pub fn write(path: &Path, contents: impl AsRef<[u8]>) -> Result<()> {
    write_with(path, WriteMode::Replace, contents.as_ref()).with_context(|| write_failure(path))
}

/// Writes a module or configuration that the command generates.
pub fn write_source(path: &Path, contents: impl AsRef<[u8]>) -> Result<()> {
    write_with(path, WriteMode::Update, contents.as_ref()).with_context(|| write_failure(path))
}

/// Writes a whole output.
pub fn write_with(path: &Path, mode: WriteMode<'_>, contents: &[u8]) -> io::Result<()> {
    let mut file = OutputFile::open(path, mode)?;
    file.write_all(contents)?;
    file.finish()
}

/// Deletes an output of an earlier run.
fn remove(path: &Path) -> Result<()> {
    let removed = check_permitted(path, WriteMode::Update).and_then(|()| fs::remove_file(path));
    removed.with_context(|| format!("cannot remove `{}`", path.display()))
}

/// The context for an error of a write.
pub fn write_failure(path: &Path) -> String {
    format!("cannot write `{}`", path.display())
}

/// An open output. A file that it replaces is intact until [`Self::finish`].
#[derive(Debug)]
pub struct OutputFile<'a> {
    file: File,
    mode: WriteMode<'a>,
    /// Absent if the file is written in place.
    draft: Option<Draft>,
}

impl<'a> OutputFile<'a> {
    /// Opens an output, and creates missing folders. Symbolic links and permissions are preserved.
    pub fn open(path: &Path, mode: WriteMode<'a>) -> io::Result<Self> {
        let in_place = |file| Self { file, mode, draft: None };
        if mode == WriteMode::Create {
            return File::create_new(path).map(in_place);
        }

        check_permitted(path, mode)?;
        let old = match fs::metadata(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            result => Some(result?),
        };
        if let Some(old) = &old {
            if let Some(stream) = standard_stream(path) {
                return Ok(in_place(stream));
            }
            // A device or a pipe cannot be replaced by renaming.
            if !old.is_file() {
                return File::options().write(true).open(path).map(in_place);
            }
            if old.permissions().readonly() {
                return Err(ErrorKind::PermissionDenied.into());
            }
        }

        let target = follow_links(path)?;
        let folder = target.parent().ok_or(ErrorKind::InvalidInput)?;
        fs::create_dir_all(folder)?;
        if mode == WriteMode::Append || mode == WriteMode::Stream && old.is_none() {
            return File::options().create(true).append(true).open(target).map(in_place);
        }

        let (file, draft) = Draft::new(target, old.as_ref())?;
        Ok(Self { file, mode, draft: Some(draft) })
    }

    /// Gives the output its name.
    pub fn finish(self) -> io::Result<()> {
        let Some(draft) = self.draft else { return Ok(()) };
        // Other outputs can be computed again after a crash.
        if matches!(self.mode, WriteMode::Edit(_)) {
            self.file.sync_all()?;
        }

        // The file may have been read or edited since the output was opened.
        check_permitted(&draft.target, self.mode)?;
        draft.finish(&self.file)
    }
}

impl Write for OutputFile<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

/// Fails if a write would destroy an input or an edit.
fn check_permitted(path: &Path, mode: WriteMode<'_>) -> io::Result<()> {
    let permitted = match mode {
        WriteMode::Edit(expected) if fs::read(path)? == expected => return Ok(()),
        WriteMode::Edit(_) => return Err(io::Error::other(CHANGED)),
        WriteMode::Update | WriteMode::Append => Some(InputKind::Data),
        WriteMode::Replace | WriteMode::Stream | WriteMode::Create => None,
    };
    if !path.is_file() {
        return Ok(());
    }

    let inputs = INPUTS.lock().unwrap_or_else(PoisonError::into_inner);
    let mut protected = inputs.iter().filter(|(_, kind)| Some(*kind) != permitted);
    if protected.any(|(input, _)| is_same_file(input, path)) {
        return Err(io::Error::other("it is an input of this command"));
    }
    let is_source = |it: &OsStr| ["tla", "pax", "cfg"].iter().any(|known| it.eq_ignore_ascii_case(known));
    if mode != WriteMode::Update && fs::canonicalize(path)?.extension().is_some_and(is_source) {
        return Err(io::Error::other("it is a module or a configuration"));
    }
    Ok(())
}

/// The absolute path at the end of an acyclic chain of symbolic links. It need not exist.
fn follow_links(path: &Path) -> io::Result<PathBuf> {
    let mut path = std::path::absolute(path)?;
    while let Ok(target) = fs::read_link(&path) {
        path.pop();
        path.push(target);
    }
    Ok(path)
}

#[cfg(test)]
mod tests {
    use std::fs::Permissions;
    use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, symlink};

    use super::*;

    #[test]
    fn a_file_is_intact_until_its_replacement_is_finished() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("new/report.json");
        write(&file, "a longer text").unwrap();

        OutputFile::open(&file, WriteMode::Stream).unwrap().write_all(b"abandoned").unwrap();
        assert_eq!(fs::read(&file).unwrap(), b"a longer text");

        write(&file, "short").unwrap();
        assert_eq!(fs::read(&file).unwrap(), b"short");
        assert_eq!(fs::read_dir(file.parent().unwrap()).unwrap().count(), 1);
    }

    #[test]
    fn links_and_permissions_are_preserved() {
        let folder = tempfile::tempdir().unwrap();
        let [file, link, plain] = ["file", "link", "plain"].map(|name| folder.path().join(name));
        let mode = |path: &Path| fs::metadata(path).unwrap().mode() & 0o777;

        symlink("file", &link).unwrap();
        write(&link, "first").unwrap();
        fs::write(&plain, "").unwrap();
        assert_eq!(mode(&file), mode(&plain));

        fs::set_permissions(&file, Permissions::from_mode(0o660)).unwrap();
        write(&link, "second").unwrap();
        assert!(link.is_symlink());
        assert_eq!((fs::read(&file).unwrap(), mode(&file)), (b"second".to_vec(), 0o660));
    }

    #[test]
    fn a_pipe_is_written_in_place() {
        let folder = tempfile::tempdir().unwrap();
        let pipe = folder.path().join("pipe");
        nix::unistd::mkfifo(&pipe, nix::sys::stat::Mode::S_IRWXU).unwrap();
        let mut reader = File::options().read(true).write(true).open(&pipe).unwrap();

        write(&pipe, "text").unwrap();
        assert!(!pipe.is_file());

        let mut received = [0; 4];
        reader.read_exact(&mut received).unwrap();
        assert_eq!(&received, b"text");
    }

    #[test]
    fn only_data_can_be_updated() {
        let folder = tempfile::tempdir().unwrap();
        for (kind, expected) in [(InputKind::Source, "old"), (InputKind::Data, "newnew")] {
            let file = folder.path().join(expected);
            write(&file, "old").unwrap();
            read(&file, kind).unwrap();

            for mode in [WriteMode::Update, WriteMode::Append, WriteMode::Replace] {
                let _ = write_with(&file, mode, b"new");
            }
            assert_eq!(fs::read_to_string(&file).unwrap(), expected);
            assert_eq!(remove(&file).is_ok(), kind == InputKind::Data);
        }
    }

    #[test]
    fn an_edit_yields_to_one_that_is_saved_while_it_is_written() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("file");
        write(&file, "old").unwrap();

        let output = OutputFile::open(&file, WriteMode::Edit(b"old")).unwrap();
        fs::write(&file, "saved").unwrap();
        assert_eq!(output.finish().unwrap_err().to_string(), CHANGED);
        assert_eq!(fs::read(&file).unwrap(), b"saved");
    }
}
