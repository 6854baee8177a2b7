//! The results of a command so far, from which it has a report even if it is abandoned.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use engine::driver::Run;
use engine::stop::Reason;

/// The runs of some files. Its clones share them.
#[derive(Clone, Debug, Default)]
pub struct KnownRuns(Arc<Mutex<Runs>>);

#[derive(Debug, Default)]
struct Runs {
    finished: Vec<Run>,
    /// The module that is being proved, with the result of its model check.
    current: Option<Run>,
}

impl KnownRuns {
    fn runs(&self) -> MutexGuard<'_, Runs> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records what is known of a module before its proof.
    pub(super) fn begin(&self, unproved: Run) {
        self.runs().current = Some(unproved);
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
        let Runs { mut finished, current } = std::mem::take(&mut *self.runs());
        if let Some(mut run) = current {
            run.record_stop(reason);
            finished.push(run);
        }
        finished
    }
}
