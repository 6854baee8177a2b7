//! Prints the result of each file's model check and its first violation as soon as they are known, while the
//! theorems are still being proved.

use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

use audit::model::outcome::ModelOutcome;
use describe::findings::early_violation;
use describe::record::model::model;
use describe::{Request, module_diagnostics};
use lang::diag::Diagnostic;
use problem::Problem;
use report::text::{self, Style, model_line};
use sorted_prover::evidence::EarlyCounterexample;
use verdict::Verdict;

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
    /// The violations, each with its file.
    violations: Vec<(PathBuf, Diagnostic)>,
    /// The files whose model check was printed.
    models: Vec<PathBuf>,
    text: String,
    /// The last file for which another kind of counterexample was mentioned.
    mentioned: Option<PathBuf>,
}

impl<'a> ReportStream<'a> {
    pub(super) fn new(request: &'a Request, style: Style) -> Self {
        Self { request, style, printed: Mutex::default() }
    }

    /// Prints the result of a model check that found no violation.
    pub(super) fn print_model(&self, problem: &Problem, outcome: &ModelOutcome, watcher: &ProgressWatcher) {
        let mut printed = self.printed.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(text) =
            model_line(&model(problem, outcome)).filter(|_| !printed.models.contains(&problem.file))
        {
            watcher.suspend(|| drop(write_stdout(&text)));
            printed.text.push_str(&text);
            printed.models.push(problem.file.clone());
        }
    }

    /// Prints a trace that violates a theorem. Any other counterexample may be superseded by a proof with a
    /// stronger invariant, so the progress display only mentions it.
    pub(super) fn print(&self, found: EarlyCounterexample<'_>, watcher: &ProgressWatcher) {
        let mut printed = self.printed.lock().unwrap_or_else(PoisonError::into_inner);
        let file = &found.problem.file;
        if printed.violations.iter().any(|(known, _)| known == file) {
            return;
        }
        if let Some(diagnostic) = early_violation(found, self.request) {
            let text = module_diagnostics(found.problem, std::slice::from_ref(&diagnostic), self.style);
            // If standard output is not writable, writing the report fails too, and says so.
            watcher.suspend(|| drop(write_stdout(&text)));
            printed.text.push_str(&text);
            printed.violations.push((file.clone(), diagnostic));
        } else if printed.mentioned.replace(file.clone()).as_ref() != Some(file) {
            let theorem = &found.decomposition.program.module.facts[found.fact].name;
            watcher.show_obstacle(&found.problem.unnamed.describe(theorem));
        }
    }

    /// The text that was printed, and the rest of the report.
    pub(super) fn finish(self, verdicts: &[Verdict]) -> (String, String) {
        let Printed { text, violations, models, .. } =
            self.printed.into_inner().unwrap_or_else(PoisonError::into_inner);
        let rest = |verdict: &Verdict| {
            let violations =
                violations.iter().filter(|(file, _)| *file == verdict.file).map(|(_, it)| it.clone());
            let printed =
                text::Printed { has_model: models.contains(&verdict.file), violations: violations.collect() };
            text::render(verdict, &printed, self.style)
        };
        (text, verdicts.iter().map(rest).collect::<Vec<_>>().join("\n"))
    }
}
