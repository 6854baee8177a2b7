//! What a module may read besides the files in its own folder.
//!
//! Anything that a module reads can reach a report or the cache, and the module may be a stranger's. So it gets only
//! what the user has named. The grant is made once for the whole process, so that no caller can widen it.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

/// In place of the name of a variable, it stands for all.
const ALL_VARIABLES: &str = "*";

static GRANTS: OnceLock<Grants> = OnceLock::new();

enum Grants {
    Named { variables: Vec<String>, folders: Vec<PathBuf> },
    Everything,
}

/// Lets modules read these environment variables, and the files under these folders. Only the first grant counts.
pub fn grant(variables: &[String], folders: &[PathBuf]) {
    let folders = folders.iter().flat_map(fs::canonicalize).collect();
    GRANTS.get_or_init(|| Grants::Named { variables: variables.to_vec(), folders });
}

/// Lets modules read all that the process can, as in TLC.
pub fn grant_everything() {
    GRANTS.get_or_init(|| Grants::Everything);
}

/// Whether a module may read this variable, or with `None`, any variable at all.
pub(crate) fn has_variable(name: Option<&str>) -> bool {
    GRANTS.get().is_some_and(|grants| match grants {
        Grants::Named { variables, .. } => {
            variables.iter().any(|it| it == ALL_VARIABLES || name.is_none_or(|name| it == name))
        }
        Grants::Everything => true,
    })
}

/// Whether a module in this folder may read a file. Both paths are canonical.
pub(crate) fn has_file(file: &Path, module_folder: &Path) -> bool {
    // A checkout keeps its credentials in files such as `.env` and `.git/config`.
    let is_plain = |inner: &Path| inner.iter().all(|part| !part.as_encoded_bytes().starts_with(b"."));
    file.strip_prefix(module_folder).is_ok_and(is_plain)
        || GRANTS.get().is_some_and(|grants| match grants {
            Grants::Named { folders, .. } => folders.iter().any(|folder| file.starts_with(folder)),
            Grants::Everything => true,
        })
}
