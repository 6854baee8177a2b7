//! Files and folders on Unix.

use std::fs::{self, File, Metadata, Permissions};
use std::io;
use std::os::fd::{AsFd as _, OwnedFd};
pub(crate) use std::os::unix::fs::symlink as link_program;
use std::os::unix::fs::{DirBuilderExt as _, FileExt as _, MetadataExt as _, PermissionsExt as _, fchown};
use std::path::Path;

use nix::errno::Errno;
use nix::fcntl::{Flock, FlockArg};

pub(crate) type Lock = Flock<File>;

pub(crate) fn read_exact_at(file: &File, buffer: &mut [u8], offset: u64) -> io::Result<()> {
    file.read_exact_at(buffer, offset)
}

pub(crate) fn write_all_at(file: &File, bytes: &[u8], offset: u64) -> io::Result<()> {
    file.write_all_at(bytes, offset)
}

/// Opens neither file, because opening a pipe may block.
pub(crate) fn is_same_file(one: &Path, other: &Path) -> io::Result<bool> {
    Ok(identity(&fs::metadata(one)?) == identity(&fs::metadata(other)?))
}

pub(crate) fn is_file_at(file: &File, path: &Path) -> io::Result<bool> {
    Ok(identity(&file.metadata()?) == identity(&fs::metadata(path)?))
}

fn identity(file: &Metadata) -> (u64, u64) {
    (file.dev(), file.ino())
}

pub(crate) fn standard_streams() -> [io::Result<OwnedFd>; 2] {
    [io::stdout().as_fd().try_clone_to_owned(), io::stderr().as_fd().try_clone_to_owned()]
}

pub(crate) fn default_permissions() -> Permissions {
    Permissions::from_mode(0o666)
}

pub(crate) fn create_private_folder(folder: &Path) -> io::Result<()> {
    const PRIVATE: u32 = 0o700;
    fs::DirBuilder::new().recursive(true).mode(PRIVATE).create(folder)?;
    fs::set_permissions(folder, Permissions::from_mode(PRIVATE))
}

#[cfg(target_os = "linux")]
pub(crate) fn unnamed_file(folder: &Path, permissions: &Permissions) -> io::Result<File> {
    use std::os::unix::fs::OpenOptionsExt as _;
    let flags = nix::fcntl::OFlag::O_TMPFILE.bits();
    let file = File::options().write(true).mode(permissions.mode()).custom_flags(flags).open(folder)?;
    // Without `/proc`, it could never get a name.
    fs::metadata(path_of(&file)).map(|_| file)
}

#[cfg(target_os = "linux")]
pub(crate) fn name_file(file: &File, path: &Path) -> io::Result<()> {
    use nix::fcntl::{AT_FDCWD, AtFlags};
    Ok(nix::unistd::linkat(AT_FDCWD, &path_of(file), AT_FDCWD, path, AtFlags::AT_SYMLINK_FOLLOW)?)
}

#[cfg(target_os = "linux")]
fn path_of(file: &File) -> std::path::PathBuf {
    format!("/proc/self/fd/{}", std::os::fd::AsRawFd::as_raw_fd(file)).into()
}

pub(crate) fn copy_owner(from: &Metadata, to: &File) {
    let _ = (fchown(to, None, Some(from.gid())), fchown(to, Some(from.uid()), None));
}

pub(crate) fn try_lock(folder: &Path) -> io::Result<Option<Lock>> {
    match Flock::lock(File::open(folder)?, FlockArg::LockExclusiveNonblock) {
        Ok(lock) => Ok(Some(lock)),
        Err((_, Errno::EWOULDBLOCK)) => Ok(None),
        Err((_, error)) => Err(error.into()),
    }
}
