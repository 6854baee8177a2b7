//! The directory of a log: its lock, and the durable creation of its files.

use std::fs::{self, File, TryLockError};
use std::io::{ErrorKind, Write};
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};

pub(super) const WAL_FILE: &str = "wal";

/// The file that is locked. It is empty until the directory has a log with a header, so that a log that is
/// deleted or cut to nothing differs from a new one.
pub(super) const LOCK_FILE: &str = "lock";

/// A directory that no other process uses until this value is dropped.
pub(super) struct Folder {
    path: PathBuf,
    lock: File,
}

impl Folder {
    /// Creates a directory if it is missing, and locks it.
    pub(super) fn lock(path: &Path) -> Result<Self> {
        fs::create_dir_all(path)?;
        let lock = File::options().write(true).create(true).truncate(false).open(path.join(LOCK_FILE))?;
        match lock.try_lock() {
            Err(TryLockError::WouldBlock) => bail!("another node is using this directory"),
            result => result.context("cannot lock the directory")?,
        }
        Ok(Self { path: path.to_owned(), lock })
    }

    /// The bytes of the log; none if the node is new.
    pub(super) fn read_log(&self) -> Result<Vec<u8>> {
        let bytes = match fs::read(self.path.join(WAL_FILE)) {
            Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
            result => result?,
        };
        let is_new = self.is_new()?;
        ensure!(
            is_new || !bytes.is_empty(),
            "the log is damaged: it is missing or empty, but the node has run"
        );
        Ok(bytes)
    }

    /// Creates or replaces the log, in one step.
    pub(super) fn replace_log(&self, bytes: &[u8]) -> Result<()> {
        let draft = self.path.join(format!("{WAL_FILE}.new"));
        write_synced(File::create(&draft)?, bytes)?;
        fs::rename(draft, self.path.join(WAL_FILE))?;
        Ok(File::open(&self.path)?.sync_all()?)
    }

    /// Copies bytes to a new file with this label in its name, and returns its path.
    pub(super) fn keep(&self, label: &str, bytes: &[u8]) -> Result<PathBuf> {
        let mut paths = (1..=u32::MAX).map(|n| self.path.join(format!("{WAL_FILE}.{label}-{n}")));
        let path = paths.find(|path| !path.exists()).context("there are too many copies")?;
        write_synced(File::create_new(&path)?, bytes)?;
        File::open(&self.path)?.sync_all()?;
        Ok(path)
    }

    /// The first time, makes the path to the log durable, and then notes that there is a log.
    pub(super) fn mark_used(&self) -> Result<()> {
        if !self.is_new()? {
            return Ok(());
        }

        for folder in folders_to_sync(&self.path)? {
            folder.sync_all()?;
        }
        self.lock.write_all_at(b"This node has a log.\n", 0)?;
        Ok(self.lock.sync_all()?)
    }

    fn is_new(&self) -> Result<bool> {
        Ok(self.lock.metadata()?.len() == 0)
    }
}

fn write_synced(mut file: File, bytes: &[u8]) -> Result<()> {
    file.write_all(bytes)?;
    Ok(file.sync_all()?)
}

/// A directory and its ancestors in the same file system. The caller, or an earlier process that crashed, may
/// have created any of them, except one that this user cannot read.
fn folders_to_sync(path: &Path) -> Result<Vec<File>> {
    let (device, mut folders) = (fs::metadata(path)?.dev(), Vec::new());
    for folder in fs::canonicalize(path)?.ancestors() {
        match File::open(folder) {
            Ok(folder) if folder.metadata()?.dev() == device => folders.push(folder),
            Err(error) if error.kind() != ErrorKind::PermissionDenied => return Err(error.into()),
            _ => break,
        }
    }
    Ok(folders)
}
