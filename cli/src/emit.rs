//! Writes reports to files, in addition to standard output.
//!
//! Invariants: files are written atomically. A write error is reported and gives exit code 2, but does not
//! suppress the verdict.

use std::collections::BTreeSet;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail};
use engine::exit::ExitStatus;

use crate::args::{Emit, ReportFormat, ReportOptions};

/// The environment variable in which GitHub Actions names the file for a step's summary.
const STEP_SUMMARY: &str = "GITHUB_STEP_SUMMARY";

/// Fails if two reports have the same destination.
pub fn ensure_distinct_files(emits: &[Emit]) -> Result<()> {
    let mut seen = BTreeSet::new();
    match emits.iter().find(|emit| !seen.insert(&emit.file)) {
        Some(twice) => bail!("two reports would be written to `{}`: use two files", twice.file.display()),
        None => Ok(()),
    }
}

/// Writes the `--emit` reports and the GitHub step summary. Errors are printed to standard error.
pub fn emit_all(reporting: &ReportOptions, render: impl Fn(ReportFormat) -> Result<String>) -> ExitStatus {
    let mut status = ExitStatus::Proved;
    for Emit { format, file } in &reporting.emit {
        status = status.and(report_error(render(*format).and_then(|text| write(file, &text))));
    }
    let is_for_github = reporting.format == ReportFormat::Github
        || reporting.emit.iter().any(|emit| emit.format == ReportFormat::Github);
    if let Some(file) = std::env::var_os(STEP_SUMMARY).filter(|file| is_for_github && !file.is_empty()) {
        let summary = render(ReportFormat::GithubSummary);
        status = status.and(report_error(summary.and_then(|text| append(&PathBuf::from(file), &text))));
    }
    status
}

/// Prints the error, if any, and returns the corresponding exit status.
pub fn report_error(result: Result<()>) -> ExitStatus {
    let Err(error) = result else { return ExitStatus::Proved };
    // If standard error is not writable either, the exit code still reports the error.
    let _ = writeln!(io::stderr(), "error: {error:#}");
    ExitStatus::Usage
}

/// Writes a file atomically by renaming a temporary file, and creates missing parent directories.
pub fn write(file: &Path, text: &str) -> Result<()> {
    write_atomically(file, text.as_bytes()).with_context(|| format!("cannot write `{}`", file.display()))
}

fn write_atomically(file: &Path, bytes: &[u8]) -> io::Result<()> {
    // Write through a symbolic link instead of replacing it.
    let target = fs::canonicalize(file).unwrap_or_else(|_| file.to_owned());
    match fs::metadata(&target) {
        Ok(metadata) if metadata.is_dir() => return Err(io::ErrorKind::IsADirectory.into()),
        // A device or pipe cannot be replaced by renaming.
        Ok(metadata) if !metadata.is_file() => {
            return File::options().write(true).open(&target)?.write_all(bytes);
        }
        Ok(metadata) if metadata.permissions().readonly() => {
            return Err(io::ErrorKind::PermissionDenied.into());
        }
        Ok(_) | Err(_) => {}
    }
    let folder = target.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    fs::create_dir_all(folder)?;
    let mut builder = tempfile::Builder::new();
    #[cfg(unix)]
    {
        use std::os::unix::fs::PermissionsExt;
        // The usual mode for a new file; the umask still applies.
        builder.permissions(fs::Permissions::from_mode(0o666));
    }
    let mut temporary = builder.tempfile_in(folder)?;
    temporary.write_all(bytes)?;
    temporary.as_file().sync_all()?;
    temporary.persist(&target)?;
    Ok(())
}

fn append(file: &Path, text: &str) -> Result<()> {
    let opened = OpenOptions::new().create(true).append(true).open(file);
    opened
        .and_then(|mut opened| opened.write_all(text.as_bytes()))
        .with_context(|| format!("cannot write `{}`", file.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_replaced_atomically() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("new/report.json");
        write(&file, "a longer text").unwrap();
        write(&file, "short").unwrap();
        assert_eq!(fs::read_to_string(&file).unwrap(), "short");
        // No temporary file is left behind.
        assert_eq!(fs::read_dir(file.parent().unwrap()).unwrap().count(), 1);
    }

    #[cfg(unix)]
    #[test]
    fn links_devices_and_permissions_are_preserved() {
        use std::os::unix::fs::{PermissionsExt, symlink};
        let folder = tempfile::tempdir().unwrap();
        let (file, link) = (folder.path().join("file"), folder.path().join("link"));
        write(&file, "first").unwrap();
        symlink(&file, &link).unwrap();
        write(&link, "second").unwrap();
        assert!(fs::symlink_metadata(&link).unwrap().is_symlink());
        assert_eq!(fs::read_to_string(&file).unwrap(), "second");
        let plain = folder.path().join("plain");
        fs::write(&plain, "").unwrap();
        let mode = |file: &Path| fs::metadata(file).unwrap().permissions().mode();
        assert_eq!(mode(&file), mode(&plain));
        write(Path::new("/dev/null"), "gone").unwrap();
        assert!(!fs::metadata("/dev/null").unwrap().is_file());
    }

    #[test]
    fn a_write_error_names_the_file() {
        let folder = tempfile::tempdir().unwrap();
        let message = format!("{:#}", write(folder.path(), "text").unwrap_err());
        assert!(message.starts_with(&format!("cannot write `{}`: ", folder.path().display())), "{message}");
        let file = folder.path().join("file");
        write(&file, "text").unwrap();
        write(&file.join("below"), "text").unwrap_err();
        assert_eq!(fs::read_to_string(&file).unwrap(), "text");
    }

    #[test]
    fn reports_need_distinct_files() {
        let emit = |file: &str| Emit { format: ReportFormat::Json, file: PathBuf::from(file) };
        assert!(ensure_distinct_files(&[emit("a"), emit("b")]).is_ok());
        assert!(ensure_distinct_files(&[emit("a"), emit("b"), emit("a")]).is_err());
    }
}
