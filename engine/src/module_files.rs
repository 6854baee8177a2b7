//! The files that a module reads and writes while it is model checked.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

/// The file system, which is read-only unless the user allows writing.
#[derive(Debug)]
pub struct ModuleFiles {
    /// The folder of the module, where a file is read that the working directory lacks.
    folder: PathBuf,
    may_write: bool,
}

impl ModuleFiles {
    /// The files for the module at this path.
    pub fn new(module: &Path, may_write: bool) -> Self {
        Self { folder: module.parent().unwrap_or(Path::new("")).to_owned(), may_write }
    }
}

impl checker::Files for ModuleFiles {
    fn read(&self, path: &str) -> io::Result<String> {
        let path = if Path::new(path).exists() { PathBuf::from(path) } else { self.folder.join(path) };
        // A device or a pipe may never end.
        if !fs::metadata(&path)?.is_file() {
            return Err(io::Error::other("it is no regular file"));
        }
        fs::read_to_string(path)
    }

    fn write(&self, path: &str, text: &str, appends: bool) -> io::Result<()> {
        if !self.may_write {
            return Err(io::Error::other(
                "only `model-check --allow-writes` and `tlc -allowWrites` write files",
            ));
        }
        if let Some(folder) = Path::new(path).parent() {
            fs::create_dir_all(folder)?;
        }
        let mut file =
            File::options().create(true).write(true).append(appends).truncate(!appends).open(path)?;
        file.write_all(text.as_bytes())
    }
}
