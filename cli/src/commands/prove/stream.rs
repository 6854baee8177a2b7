//! Prints the first violation of each file as soon as it is confirmed, while the other theorems are proved.

use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

use engine::event::EarlyCounterexample;
use report::findings::early_violation;
use report::text::{Style, render_diagnostics};
use report::{PrintedViolation, Request};

use crate::commands::write_stdout;
use crate::progress::ProgressWatcher;

/// The part of the human-readable report that is printed during the run.
#[derive(Debug)]
pub struct ViolationStream<'a> {
    request: &'a Request,
    style: Style,
    printed: Mutex<Printed>,
}

#[derive(Debug, Default)]
struct Printed {
    violations: Vec<PrintedViolation>,
    text: String,
    /// The last file for which another kind of counterexample was mentioned.
    mentioned: Option<PathBuf>,
}

impl<'a> ViolationStream<'a> {
    pub(super) fn new(request: &'a Request, style: Style) -> Self {
        Self { request, style, printed: Mutex::default() }
    }

    /// Prints a violation. Any other counterexample may be superseded by a proof with a stronger invariant, so
    /// the progress display only mentions it.
    pub(super) fn print(&self, found: EarlyCounterexample<'_>, watcher: &ProgressWatcher) {
        let mut printed = self.printed.lock().unwrap_or_else(PoisonError::into_inner);
        let file = &found.front.file;
        if printed.violations.iter().any(|it| it.file == *file) {
            return;
        }
        if let Some(diagnostic) = early_violation(found, self.request) {
            let text =
                render_diagnostics(&found.front.sources, std::slice::from_ref(&diagnostic), self.style);
            // If standard output is not writable, writing the report fails too, and says so.
            watcher.suspend(|| drop(write_stdout(&text)));
            printed.text.push_str(&text);
            printed.violations.push(PrintedViolation { file: file.clone(), diagnostic });
        } else if printed.mentioned.replace(file.clone()).as_ref() != Some(file) {
            watcher.show_counterexample(&found.decomposition.tree.obligations[found.obligation].id);
        }
    }

    /// The violations that were printed, and their text.
    pub(super) fn finish(self) -> (Vec<PrintedViolation>, String) {
        let printed = self.printed.into_inner().unwrap_or_else(PoisonError::into_inner);
        (printed.violations, printed.text)
    }
}
