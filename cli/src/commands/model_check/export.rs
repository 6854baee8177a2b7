//! Writes traces in the Informal Trace Format: that of a violation, or random walks as test cases.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Context as _, Result};
use checker::{Label, Trace};
use project::files;
use project::files::generated::{GeneratedFile, GeneratedFolder, Owner};
use serde_json::Value as Json;
use verdict::wording::{counted, listed};

use super::ModelCheckResult;
use crate::args::ModelCheck;

/// The variables of a test case for the step that leads to a state. The prefix is Quint's.
const ACTION: &str = "mbt::action";
const ARGS: &str = "mbt::args";

impl ModelCheckResult {
    /// Writes the files of `--itf` and `--tests`, with a note on each that the verdict does not explain.
    pub(super) fn export(&mut self, args: &ModelCheck) -> Result<()> {
        if let Some(file) = &args.itf {
            let (is_reported, walk) = (self.reported_trace().is_some(), self.best_walk());
            if is_reported || walk.is_some() {
                files::write(file, self.itf_text()?)?;
            }

            let note = match walk {
                Some(walk) => format!("has a walk of {}", counted(walk.length(), "step")),
                None => "is not written, since there is no trace".to_owned(),
            };
            self.notes.extend((!is_reported).then(|| format!("`{}` {note}", file.display())));
        }

        if let Some(folder) = &args.tests {
            self.write_tests(folder).with_context(|| format!("cannot write to `{}`", folder.display()))?;
            self.notes.push(self.describe_tests(folder));
        }
        Ok(())
    }

    /// The walk that takes the most actions.
    fn best_walk(&self) -> Option<&Trace> {
        let n_actions =
            |walk: &&Trace| walk.steps.iter().map(|it| &it.label.action).collect::<BTreeSet<_>>().len();
        self.report.walks.iter().max_by_key(n_actions)
    }

    fn reported_trace(&self) -> Option<&Trace> {
        self.report.trace().or(self.report.deadlock.as_ref().filter(|_| self.configuration.is_some()))
    }

    /// Replaces the test cases in a folder.
    fn write_tests(&self, folder: &Path) -> Result<()> {
        let mut cases = Vec::new();
        for (number, walk) in (1..).zip(&self.report.walks) {
            let name = format!("test-{number:03}.itf.json");
            let text = pretty(&self.test_case(walk))?;
            cases.push(GeneratedFile { name, text, owner: Owner::Command });
        }
        GeneratedFolder::open(folder, "tests")?.write(&cases).map(drop)
    }

    fn describe_tests(&self, folder: &Path) -> String {
        let (walks, actions) = (&self.report.walks, &self.report.coverage);
        let untaken: Vec<String> =
            actions.iter().filter(|it| it.n_transitions == 0).map(|it| it.action.clone()).collect();
        let coverage = if untaken.is_empty() {
            "every action is taken".to_owned()
        } else {
            format!("no walk takes {}; raise `--walks` or `--depth`", listed(&untaken))
        };

        let n_steps = counted(walks.iter().map(Trace::length).sum(), "step");
        format!("`{}` has {} with {n_steps}; {coverage}", folder.display(), counted(walks.len(), "test case"))
    }

    /// The text of `--itf` and `--format itf`: the trace of the report, or else a test case.
    pub(super) fn itf_text(&self) -> serde_json::Result<String> {
        pretty(&match (self.reported_trace(), self.best_walk()) {
            (Some(trace), _) => self.itf(trace),
            (None, Some(walk)) => self.test_case(walk),
            (None, None) => self.itf(&Trace::default()),
        })
    }

    /// A trace in the Informal Trace Format.
    pub(super) fn itf(&self, trace: &Trace) -> Json {
        let mut itf = trace.to_itf(&self.model);
        for (position, step) in trace.steps.iter().enumerate() {
            for (name, value) in
                self.model.variables().zip(self.sorted_itf.get(&step.state).into_iter().flatten())
            {
                itf["states"][position][name] = value.clone();
            }
        }
        itf
    }

    /// A trace with the action and the arguments of each step. They are variables, since some readers of ITF
    /// allow only strings in the `#meta` of a state.
    fn test_case(&self, walk: &Trace) -> Json {
        let mut itf = self.itf(walk);
        itf["vars"] = self.model.variables().chain([ACTION, ARGS]).collect();

        for (position, step) in walk.steps.iter().enumerate() {
            let (state, Label { action, args, witnesses }) = (&mut itf["states"][position], &step.label);
            state[ACTION] = action.as_str().into();
            // Of two arguments with the same name, the parameter is kept.
            state[ARGS] = witnesses.iter().chain(args).map(|it| (it.0.as_str(), it.1.to_itf())).collect();
        }
        itf
    }
}

fn pretty(itf: &Json) -> serde_json::Result<String> {
    serde_json::to_string_pretty(itf).map(|text| text + "\n")
}
