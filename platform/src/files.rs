//! Files and folders: positional I/O, identity, permissions, locks, and the user's cache folder.

use std::fs::{File, Metadata, Permissions};
use std::io;
use std::path::{Path, PathBuf};

use crate::system::files as system;

/// Fills the buffer from an offset. Threads may do so at once; the file's own position becomes unspecified.
pub fn read_exact_at(file: &File, buffer: &mut [u8], offset: u64) -> io::Result<()> {
    system::read_exact_at(file, buffer, offset)
}

/// Writes all bytes at an offset. Threads may do so at once; the file's own position becomes unspecified.
pub fn write_all_at(file: &File, bytes: &[u8], offset: u64) -> io::Result<()> {
    system::write_all_at(file, bytes, offset)
}

/// Whether two paths name one existing file.
pub fn is_same_file(one: &Path, other: &Path) -> bool {
    system::is_same_file(one, other).unwrap_or(false)
}

/// Standard output or standard error, if it goes to this file. Both writers share one position.
pub fn standard_stream(path: &Path) -> Option<File> {
    let mut streams = system::standard_streams().into_iter().flatten().map(File::from);
    streams.find(|stream| system::is_file_at(stream, path).unwrap_or(false))
}

/// The permissions with which a temporary file becomes an ordinary one, or the replacement of `old`. The umask
/// still applies. On Windows there are none, because a file inherits those of its folder.
pub fn creation_permissions(old: Option<&Metadata>) -> Option<Permissions> {
    #[cfg(unix)]
    return Some(old.map_or_else(system::default_permissions, Metadata::permissions));
    #[cfg(windows)]
    old.and(None)
}

/// Creates the missing parts of a folder's path, and closes them and the folder to other users. On Windows, the folders
/// of a user are closed already.
pub fn create_private_folder(folder: &Path) -> io::Result<()> {
    #[cfg(unix)]
    return system::create_private_folder(folder);
    #[cfg(windows)]
    std::fs::create_dir_all(folder)
}

/// A new file in a folder that has no name yet, so that nothing is left of it if the process is killed. Only some file
/// systems of Linux have such files.
pub fn unnamed_file(folder: &Path, permissions: Option<&Permissions>) -> Option<File> {
    #[cfg(target_os = "linux")]
    return system::unnamed_file(folder, permissions?).ok();
    #[cfg(not(target_os = "linux"))]
    permissions.zip(Some(folder)).and(None)
}

/// Gives an [`unnamed_file`] a name, which must be free.
pub fn name_file(file: &File, path: &Path) -> io::Result<()> {
    #[cfg(target_os = "linux")]
    return system::name_file(file, path);
    #[cfg(not(target_os = "linux"))]
    Err(io::Error::other(format!("{file:?} cannot be named `{}`", path.display())))
}

/// Gives a file the permissions of another, and on Unix, as far as this user may, its group and owner.
pub fn copy_access(from: &Metadata, to: &File) -> io::Result<()> {
    #[cfg(unix)]
    system::copy_owner(from, to);
    to.set_permissions(from.permissions())
}

/// Gives a program a new name, which must be free. On Unix that is a symbolic link. On Windows it is a hard link or
/// else a copy, and the `libz3.dll` beside the program goes with it.
pub fn link_program(program: &Path, link: &Path) -> io::Result<()> {
    system::link_program(program, link)
}

/// Makes the renamings in a folder durable. Windows leaves that to the journal of the file system.
pub fn sync_folder(folder: &Path) -> io::Result<()> {
    if cfg!(windows) { Ok(()) } else { File::open(folder)?.sync_all() }
}

/// An advisory lock on a folder. The system releases it when the process ends.
#[derive(Debug)]
pub struct FolderLock {
    _lock: system::Lock,
}

impl FolderLock {
    /// Locks an existing folder, or returns `None` if it is locked already.
    pub fn try_new(folder: &Path) -> io::Result<Option<Self>> {
        Ok(system::try_lock(folder)?.map(|lock| Self { _lock: lock }))
    }
}

/// The user's cache folder for a program. `XDG_CACHE_HOME` takes precedence on every system.
pub fn cache_folder(program: &str) -> Option<PathBuf> {
    let variable = |name: &str| std::env::var_os(name).map(PathBuf::from).filter(|path| path.is_absolute());

    match variable("XDG_CACHE_HOME") {
        Some(caches) => Some(caches.join(program)),
        None if cfg!(windows) => Some(variable("LOCALAPPDATA")?.join(program).join("cache")),
        None => Some(variable("HOME")?.join(".cache").join(program)),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn bytes_are_read_where_they_were_written() {
        let file = tempfile::tempfile().unwrap();
        write_all_at(&file, b"def", 3).unwrap();
        write_all_at(&file, b"abc", 0).unwrap();

        let mut buffer = [0; 4];
        read_exact_at(&file, &mut buffer, 1).unwrap();
        assert_eq!(&buffer, b"bcde");
        assert_eq!(read_exact_at(&file, &mut buffer, 3).unwrap_err().kind(), io::ErrorKind::UnexpectedEof);
    }

    #[test]
    fn a_file_is_recognized_under_another_name() {
        let folder = tempfile::tempdir().unwrap();
        let [file, link, copy, missing] =
            ["file", "link", "copy", "missing"].map(|it| folder.path().join(it));
        fs::write(&file, "text").unwrap();
        fs::write(&copy, "text").unwrap();
        fs::hard_link(&file, &link).unwrap();

        assert!(is_same_file(&file, &link));
        assert!(!is_same_file(&file, &copy) && !is_same_file(&missing, &missing));
        assert!(standard_stream(&file).is_none());
    }

    #[test]
    fn a_link_to_a_program_replaces_nothing() {
        let folders = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let [program, link] = folders.each_ref().map(|it| it.path().join("program"));
        fs::write(&program, "code").unwrap();
        fs::write(program.with_file_name("libz3.dll"), "library").unwrap();

        link_program(&program, &link).unwrap();
        assert_eq!(link_program(&program, &link).unwrap_err().kind(), io::ErrorKind::AlreadyExists);
        assert_eq!(fs::read(&link).unwrap(), b"code");
        assert_eq!(link.with_file_name("libz3.dll").exists(), cfg!(windows));
    }

    #[test]
    fn a_lock_is_exclusive_and_leaves_nothing_behind() {
        let folder = tempfile::tempdir().unwrap();
        let try_lock = || FolderLock::try_new(folder.path()).unwrap();

        let first = try_lock().unwrap();
        assert!(try_lock().is_none());
        sync_folder(folder.path()).unwrap();

        drop(first);
        assert!(try_lock().is_some());
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 0);
    }
}
