//! A file that replaces another only once it is complete.

use std::fs::{File, Metadata};
use std::io;
use std::path::{Path, PathBuf};

use platform::files::{copy_access, creation_permissions, name_file, unnamed_file};
use tempfile::{Builder, TempPath};

/// The place of such a file. If the system allows it, the file has no name until then, so a signal leaves nothing.
#[derive(Debug)]
pub(crate) struct Draft {
    temporary: Option<TempPath>,
    pub(super) target: PathBuf,
}

impl Draft {
    /// Begins the file at `target`, with the permissions of the `old` one.
    pub(crate) fn new(target: PathBuf, old: Option<&Metadata>) -> io::Result<(File, Self)> {
        let (folder, permissions) = (folder_of(&target)?, creation_permissions(old));
        let (file, temporary) = if let Some(file) = unnamed_file(folder, permissions.as_ref()) {
            (file, None)
        } else {
            let mut builder = Builder::new();
            permissions.map(|it| builder.permissions(it));
            let (file, temporary) = builder.tempfile_in(folder)?.into_parts();
            (file, Some(temporary))
        };

        if let Some(old) = old {
            copy_access(old, &file)?;
        }
        Ok((file, Self { temporary, target }))
    }

    /// Gives the file its name, atomically.
    pub(crate) fn finish(self, file: &File) -> io::Result<()> {
        let temporary = match self.temporary {
            Some(temporary) => temporary,
            None => {
                Builder::new().make_in(folder_of(&self.target)?, |it| name_file(file, it))?.into_temp_path()
            }
        };
        Ok(temporary.persist(self.target)?)
    }
}

fn folder_of(file: &Path) -> io::Result<&Path> {
    file.parent().ok_or(io::ErrorKind::InvalidInput.into())
}
