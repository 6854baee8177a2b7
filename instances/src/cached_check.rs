//! Keeps the result of a model check that has passed in the cache, so that unchanged inputs are checked once.

use std::path::PathBuf;

use cache::Cache;
use lang::diag::{Code, Diagnostic, Label, Severity};
use lang::source::Span;
use project::module_environment::hash_environment;
use project::module_files::{FileReads, ReadRecording};
use project::texts::hash_sources;
use resources::Resources;
use serde::{Deserialize, Serialize};

use crate::{ActionCoverage, CheckEnd, ModelCheck, ParsedSpec};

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

/// The place of one check in the cache, if there is a cache.
pub(super) struct CachedCheck<'a> {
    cache: Option<&'a Cache>,
    name: String,
    module: PathBuf,
}

impl<'a> CachedCheck<'a> {
    /// For these sources, which include the configuration, and the limits that `extent` names.
    pub(super) fn new(spec: &ParsedSpec, extent: &str, resources: &Resources<'a>) -> Self {
        let environment = hash_environment(spec.sources.files.iter().map(|file| &*file.text));
        Self {
            cache: resources.cache,
            name: format!(
                "model check {extent} {}{environment} {}",
                hash_sources(&spec.sources),
                resources.build
            ),
            module: PathBuf::from(&spec.sources.files[spec.root.span.file].name),
        }
    }

    /// The stored result, unless a file that it depends on has changed.
    pub(super) fn load(&self) -> Option<ModelCheck> {
        let (reads, passed): (FileReads, PassedCheck) =
            serde_json::from_str(&self.cache?.report(&self.name)?).ok()?;
        reads.first_changed(&self.module).is_none().then(|| passed.into_check())
    }

    /// Stores a check that has passed, with the files that were read meanwhile.
    pub(super) fn store(&self, check: &ModelCheck, recording: &ReadRecording) {
        let text = PassedCheck::of(check)
            .and_then(|passed| serde_json::to_string(&(recording.reads(), passed)).ok());
        if let Some((cache, text)) = self.cache.zip(text) {
            cache.store_report(&self.name, &text);
        }
    }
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
