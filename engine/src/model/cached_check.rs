//! Keeps the result of a model check that has passed in the cache, so that unchanged inputs are checked once.

use std::path::Path;

use lang::diag::{Code, Diagnostic, Label, Severity};
use lang::source::Span;
use serde::{Deserialize, Serialize};

use super::{ActionCoverage, CheckEnd, ModelCheck, ParsedSpec};
use crate::attempt::Solving;
use crate::identity::STAGES;
use crate::module_environment::hash_environment;
use crate::module_files::{FileReads, ReadRecording};
use crate::saved::hash_sources;

/// The only warning that a stored check may have.
const DEADLOCK: Code = Code("deadlock");

#[derive(Serialize, Deserialize)]
struct PassedCheck {
    is_complete: bool,
    n_states: u64,
    actions: ActionCoverage,
    liveness: Vec<String>,
    deadlock: Option<Deadlock>,
}

#[derive(Serialize, Deserialize)]
struct Deadlock {
    message: String,
    label: (Span, String),
    notes: Vec<String>,
    help: Option<String>,
}

/// The cached result for these sources, which include the configuration, or else the result of `run`.
pub(super) fn check_once(
    spec: &ParsedSpec,
    solving: &Solving<'_>,
    run: impl FnOnce() -> ModelCheck,
) -> ModelCheck {
    let Some(cache) = solving.cache else { return run() };
    let environment = hash_environment(spec.sources.files.iter().map(|file| &*file.text));
    let name = format!("model check {}{environment} {STAGES}", hash_sources(&spec.sources));
    let module = Path::new(&spec.sources.files[spec.root.span.file].name);

    let stored =
        cache.report(&name).and_then(|text| serde_json::from_str::<(FileReads, PassedCheck)>(&text).ok());
    if let Some((_, passed)) = stored.filter(|(reads, _)| reads.first_changed(module).is_none()) {
        return passed.into_check();
    }

    let recording = ReadRecording::start();
    let check = run();
    let passed = PassedCheck::of(&check).filter(|_| !solving.stop.is_set());
    if let Some(text) = passed.and_then(|it| serde_json::to_string(&(recording.reads(), it)).ok()) {
        cache.store_report(&name, &text);
    }
    check
}

impl PassedCheck {
    fn of(check: &ModelCheck) -> Option<Self> {
        let deadlock = match check.diagnostics.as_slice() {
            [] => None,
            [
                Diagnostic {
                    severity: Severity::Warning,
                    code: DEADLOCK,
                    message,
                    primary,
                    secondary,
                    notes,
                    help,
                },
            ] if secondary.is_empty() => {
                let label = (primary.span, primary.message.clone());
                Some(Deadlock { message: message.clone(), label, notes: notes.clone(), help: help.clone() })
            }
            _ => return None,
        };

        let is_complete = check.end == CheckEnd::Complete;
        check.has_passed().then(|| Self {
            is_complete,
            n_states: check.n_states,
            actions: check.actions.clone(),
            liveness: check.liveness.clone(),
            deadlock,
        })
    }

    fn into_check(self) -> ModelCheck {
        let warning = |Deadlock { message, label: (span, label), notes, help }| Diagnostic {
            severity: Severity::Warning,
            code: DEADLOCK,
            message,
            primary: Label { span, message: label },
            secondary: Vec::new(),
            notes,
            help,
        };
        ModelCheck {
            end: if self.is_complete { CheckEnd::Complete } else { CheckEnd::Stopped },
            n_states: self.n_states,
            actions: self.actions,
            diagnostics: self.deadlock.into_iter().map(warning).collect(),
            liveness: self.liveness,
            itf: None,
            violated: None,
            unassigned: Vec::new(),
        }
    }
}
