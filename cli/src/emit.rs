//! Writes reports and edited modules to files, in addition to standard output.
//!
//! Invariants: files are written atomically. A write error is reported and gives exit code 2, but does not
//! suppress the verdict.

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail};
use audit::run::Run;
use problem::Problem;
use project::files::{self, SourceEdit, WriteMode};
use verdict::exit::ExitStatus;

use crate::args::{Emit, ReportFormat, ReportOptions};
use crate::supervisor::Supervisor;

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
        status = status.and(report_error(render(*format).and_then(|text| files::write(file, text))));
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

/// Saves the edit of `--write`, if there is one. Returns the name of the backup, and the status of the write.
pub fn save_module(problem: &Problem, new: Option<&str>) -> (Option<String>, ExitStatus) {
    let old = &problem.sources.files[problem.ast.span.file].text;
    match new.map(|new| SourceEdit { path: &problem.file, old, new }.save_with_backup()).transpose() {
        Ok(backup) => (backup.map(|path| path.display().to_string()), ExitStatus::Proved),
        Err(error) => (None, report_error(Err(error))),
    }
}

/// Writes the proof file of a run, and says so. A run that was cut off leaves the file alone.
pub fn keep_proof(run: &Run, supervisor: &Supervisor) -> ExitStatus {
    if supervisor.has_stopped() {
        return ExitStatus::Proved;
    }
    report_error(engine::kept::write(run).and_then(|path| {
        let note = path.map_or_default(|it| format!("note: the proof is kept in `{}`\n", it.display()));
        Ok(io::stderr().write_all(note.as_bytes())?)
    }))
}

fn append(file: &Path, text: &str) -> Result<()> {
    files::write_with(file, WriteMode::Append, text.as_bytes()).with_context(|| files::write_failure(file))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reports_need_distinct_files() {
        let emit = |file: &str| Emit { format: ReportFormat::Json, file: PathBuf::from(file) };
        assert!(ensure_distinct_files(&[emit("a"), emit("b")]).is_ok());
        assert!(ensure_distinct_files(&[emit("a"), emit("b"), emit("a")]).is_err());
    }
}
