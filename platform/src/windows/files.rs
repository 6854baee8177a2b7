//! Files and folders on Windows.

use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::os::windows::fs::{FileExt as _, OpenOptionsExt as _};
use std::os::windows::io::{AsHandle as _, OwnedHandle};
use std::path::Path;

use same_file::Handle;
pub(crate) use same_file::is_same_file;
use winsafe::co::{ERROR, FILE_FLAG};

/// A file in the folder that nobody else can open, and that is deleted when it is closed.
pub(crate) type Lock = File;

pub(crate) fn read_exact_at(file: &File, buffer: &mut [u8], offset: u64) -> io::Result<()> {
    Cursor { file, offset }.read_exact(buffer)
}

pub(crate) fn write_all_at(file: &File, bytes: &[u8], offset: u64) -> io::Result<()> {
    Cursor { file, offset }.write_all(bytes)
}

/// A position in a file that other threads do not share.
struct Cursor<'a> {
    file: &'a File,
    offset: u64,
}

impl Read for Cursor<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.file.seek_read(buffer, self.offset).inspect(|n_bytes| self.offset += *n_bytes as u64)
    }
}

impl Write for Cursor<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.seek_write(bytes, self.offset).inspect(|n_bytes| self.offset += *n_bytes as u64)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

pub(crate) fn is_file_at(file: &File, path: &Path) -> io::Result<bool> {
    Ok(Handle::from_file(file.try_clone()?)? == Handle::from_path(path)?)
}

pub(crate) fn standard_streams() -> [io::Result<OwnedHandle>; 2] {
    [io::stdout().as_handle().try_clone_to_owned(), io::stderr().as_handle().try_clone_to_owned()]
}

pub(crate) fn link_program(program: &Path, link: &Path) -> io::Result<()> {
    let [library, linked_library] = [program, link].map(|it| it.with_file_name("libz3.dll"));
    if library.exists() && !linked_library.exists() {
        link_or_copy(&library, &linked_library)?;
    }
    link_or_copy(program, link)
}

/// A symbolic link needs privileges, and a hard link cannot leave its volume.
fn link_or_copy(from: &Path, to: &Path) -> io::Result<()> {
    fs::hard_link(from, to)
        .or_else(|_| io::copy(&mut File::open(from)?, &mut File::create_new(to)?).map(drop))
}

pub(crate) fn try_lock(folder: &Path) -> io::Result<Option<Lock>> {
    let mut options = File::options();
    options.write(true).create(true).share_mode(0).custom_flags(FILE_FLAG::DELETE_ON_CLOSE.raw());

    match options.open(folder.join(".paxprove-lock")) {
        Err(error) if error.raw_os_error() == Some(ERROR::SHARING_VIOLATION.raw().cast_signed()) => Ok(None),
        result => result.map(Some),
    }
}
