//! Prints the result of each file's model check and its first violation as soon as they are known, while the
//! theorems are still being proved, and the results of the proof before the kernel checks it.

use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

use engine::driver::{Front, Run};
use engine::event::EarlyCounterexample;
use engine::model::outcome::ModelOutcome;
use report::findings::early_violation;
use report::text::{Style, model_line, module_diagnostics, render_conclusion, render_results};
use report::{PrintedViolation, Request};

use crate::commands::write_stdout;
use crate::progress::ProgressWatcher;

/// The part of the human-readable report that is printed during the run.
#[derive(Debug)]
pub struct ReportStream<'a> {
    request: &'a Request,
    style: Style,
    printed: Mutex<Printed>,
}

#[derive(Debug, Default)]
struct Printed {
    violations: Vec<PrintedViolation>,
    /// The files whose model check was printed.
    models: Vec<PathBuf>,
    text: String,
    /// The last lines of the latest report, which follow all notes on standard error.
    conclusion: String,
    /// The last file for which another kind of counterexample was mentioned.
    mentioned: Option<PathBuf>,
}

impl<'a> ReportStream<'a> {
    pub(super) fn new(request: &'a Request, style: Style) -> Self {
        Self { request, style, printed: Mutex::default() }
    }

    /// Prints the result of a model check that found no violation.
    pub(super) fn print_model(&self, front: &Front, outcome: &ModelOutcome, watcher: &ProgressWatcher) {
        let mut printed = self.printed.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(text) = model_line(outcome).filter(|_| !printed.models.contains(&front.file)) {
            watcher.suspend(|| drop(write_stdout(&text)));
            printed.text.push_str(&text);
            printed.models.push(front.file.clone());
        }
    }

    /// Prints a trace that violates a theorem. Any other counterexample may be superseded by a proof with a
    /// stronger invariant, so the progress display only mentions it.
    pub(super) fn print(&self, found: EarlyCounterexample<'_>, watcher: &ProgressWatcher) {
        let mut printed = self.printed.lock().unwrap_or_else(PoisonError::into_inner);
        let file = &found.front.file;
        if printed.violations.iter().any(|it| it.file == *file) {
            return;
        }
        if let Some(diagnostic) = early_violation(found, self.request) {
            let text = module_diagnostics(found.front, std::slice::from_ref(&diagnostic), self.style);
            // If standard output is not writable, writing the report fails too, and says so.
            watcher.suspend(|| drop(write_stdout(&text)));
            printed.text.push_str(&text);
            printed.violations.push(PrintedViolation { file: file.clone(), diagnostic });
        } else if printed.mentioned.replace(file.clone()).as_ref() != Some(file) {
            let theorem = &found.decomposition.program.module.facts[found.fact].name;
            watcher.show_obstacle(&found.front.unnamed.describe(theorem));
        }
    }

    /// Prints the report of a run up to the kernel's result.
    pub(super) fn print_results(&self, run: &Run) {
        let mut printed = self.printed.lock().unwrap_or_else(PoisonError::into_inner);
        let (violations, models) = (printed.violations.clone(), printed.models.clone());
        let rest = Request { printed: violations, printed_models: models, ..self.request.clone() };

        let mut text = std::mem::take(&mut printed.conclusion);
        if !text.is_empty() {
            text.push('\n');
        }
        text += &render_results(run, &rest, self.style);
        drop(write_stdout(&text));
        printed.text.push_str(&text);
    }

    /// Notes the last lines of a run's report, which are printed before the next report or at the end.
    pub(super) fn conclude(&self, run: &Run) {
        let mut printed = self.printed.lock().unwrap_or_else(PoisonError::into_inner);
        printed.conclusion = render_conclusion(run, self.style);
    }

    /// The text that was printed, and the rest of the report.
    pub(super) fn finish(self) -> (String, String) {
        let Printed { text, conclusion, .. } =
            self.printed.into_inner().unwrap_or_else(PoisonError::into_inner);
        (text, conclusion)
    }
}
