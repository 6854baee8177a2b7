//! Changes a user's module, after making a backup.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};

use crate::emit;

/// Overwrites a module, preserving its line endings, and returns the path of the backup.
pub(super) fn overwrite_module(file: &Path, text: &str) -> Result<PathBuf> {
    if file == Path::new("-") {
        bail!("`--write` needs a file, not standard input");
    }
    let old = fs::read(file).with_context(|| format!("cannot read `{}`", file.display()))?;
    let backup = write_backup(file, &old)?;
    let has_returns = old.windows(2).any(|pair| pair == b"\r\n");
    let text = if has_returns { text.replace('\n', "\r\n") } else { text.to_owned() };
    emit::write(file, &text)?;
    Ok(backup)
}

/// Writes a backup under the first unused name of `FILE.orig`, `FILE.orig2`, and so on.
fn write_backup(file: &Path, old: &[u8]) -> Result<PathBuf> {
    let names = std::iter::once(String::new()).chain((2..).map(|number: u32| number.to_string()));
    for number in names {
        let path = PathBuf::from(format!("{}.orig{number}", file.display()));
        match fs::File::options().write(true).create_new(true).open(&path) {
            Ok(mut new) => {
                std::io::Write::write_all(&mut new, old)
                    .with_context(|| format!("cannot write `{}`", path.display()))?;
                return Ok(path);
            }
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
            Err(error) => return Err(error).with_context(|| format!("cannot write `{}`", path.display())),
        }
    }
    bail!("cannot find an unused name for a backup of `{}`", file.display())
}
