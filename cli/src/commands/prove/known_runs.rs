//! The results of a command so far, from which it has a report even if it is abandoned.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use audit::run::Run;
use budget::stop::Reason;
use problem::Problem;
use project::load::load_text;

/// The runs of some files. Its clones share them.
#[derive(Clone, Debug, Default)]
pub struct KnownRuns(Arc<Mutex<Runs>>);

#[derive(Debug, Default)]
struct Runs {
    finished: Vec<Run>,
    /// The file that is being parsed and sorted.
    reading: Option<PathBuf>,
    /// The module that is being proved, with the result of its model check.
    current: Option<Run>,
}

impl KnownRuns {
    fn runs(&self) -> MutexGuard<'_, Runs> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records that nothing is known of a file yet.
    pub(super) fn begin_reading(&self, file: &Path) {
        self.runs().reading = Some(file.to_owned());
    }

    /// Records what is known of a module before its proof.
    pub(super) fn begin(&self, unproved: Run) {
        let mut runs = self.runs();
        (runs.reading, runs.current) = (None, Some(unproved));
    }

    /// Records the result for that module.
    pub(super) fn finish(&self, run: Run) {
        let mut runs = self.runs();
        runs.current = None;
        runs.finished.push(run);
    }

    pub(super) fn len(&self) -> usize {
        self.runs().finished.len()
    }

    /// Removes the runs from a position on that fail a test, unless they all do.
    pub(super) fn prefer(&self, start: usize, is_wanted: impl Fn(&Run) -> bool) {
        let finished = &mut self.runs().finished;
        let mut last = finished.split_off(start.min(finished.len()));
        if last.iter().any(&is_wanted) {
            last.retain(is_wanted);
        }
        finished.append(&mut last);
    }

    /// Takes the finished runs.
    pub(super) fn take(&self) -> Vec<Run> {
        std::mem::take(&mut self.runs().finished)
    }

    /// Takes all runs. The unfinished one says why it has no result.
    pub(super) fn take_stopped(&self, reason: Reason) -> Vec<Run> {
        let Runs { mut finished, reading, current } = std::mem::take(&mut *self.runs());
        if let Some(mut run) = current.or_else(|| unread_run(&reading?)) {
            run.record_stop(reason);
            finished.push(run);
        }
        finished
    }
}

/// The run of a file whose modules are not known. An empty module of the file's name stands for them.
fn unread_run(file: &Path) -> Option<Run> {
    let stem = file.file_stem()?.to_string_lossy();
    let loaded = load_text(&file.to_string_lossy(), format!("---- MODULE {stem} ----\n===="), &[]).ok()?;
    let problem = problem::pose(file, loaded);
    Some(Run::unproved(Problem { diagnostics: Vec::new(), ..problem }, None))
}

#[cfg(test)]
mod tests {
    use verdict::exit::ExitStatus;

    use super::*;

    #[test]
    fn a_file_that_is_still_being_read_is_not_proved() {
        let known = KnownRuns::default();
        known.begin_reading(Path::new("specs/Large.tla"));

        let runs = known.take_stopped(Reason::Memory);

        assert_eq!(runs.iter().map(audit::run::search_status).collect::<Vec<_>>(), [ExitStatus::Undecided]);
        assert_eq!(runs[0].problem.ast.name.text, "Large");
    }
}
