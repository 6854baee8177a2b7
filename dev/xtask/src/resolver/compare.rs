//! Runs the model checker and the prover on one family, and compares their results with TLC's values.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

use super::family::{Family, File, N_PROBES, parse_printed, write_files};
use crate::Problem;

const PROVER_OPTIONS: [&str; 7] = ["--no-kernel", "--cache", "off", "--search", "0", "--rlimit", "100000"];

/// The exit codes for an answer, a diagnostic or a limit. Any other is a crash.
const ORDINARY_EXIT_CODES: [i32; 6] = [0, 1, 2, 3, 4, 7];

/// The results of one or more families. Each count is a number of probes.
#[derive(Default)]
pub(super) struct Tally {
    pub(super) n_agreeing: usize,
    pub(super) n_model_refused: usize,
    pub(super) n_true_proved: usize,
    pub(super) n_true_refused: usize,
    pub(super) n_false_refused: usize,
    /// The number of refusals for each kind of diagnostic.
    pub(super) refusals: BTreeMap<String, usize>,
    pub(super) disagreements: Vec<String>,
}

/// What paxprove is asked about the probes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Question {
    Values,
    TrueTheorems,
    FalseTheorems,
}

impl Question {
    fn module_name(self) -> &'static str {
        match self {
            Self::Values => "Model",
            Self::TrueTheorems => "TrueTheorems",
            Self::FalseTheorems => "FalseTheorems",
        }
    }
}

/// What paxprove says about one probe.
enum Reply {
    /// A value, or the verdict of a theorem.
    Result(String),
    /// The kind of a diagnostic.
    Refusal(String),
    Crash(String),
}

/// A family with TLC's values, and the folder for its files.
pub(super) struct Comparison<'a> {
    pub(super) program: &'a Path,
    pub(super) folder: &'a Path,
    pub(super) family: &'a Family,
    pub(super) values: &'a [String],
}

impl Comparison<'_> {
    /// Asks all questions, and adds the results to the tally.
    pub(super) fn run(&self, tally: &mut Tally) -> Result<(), Problem> {
        let all: Vec<usize> = (0..N_PROBES).collect();
        for question in [Question::Values, Question::TrueTheorems, Question::FalseTheorems] {
            let replies = self.ask(question, &all)?;

            // The files that remain have the probes that paxprove does not refuse, to reproduce its results.
            let mut accepted = all.clone();
            accepted.retain(|index| !matches!(replies[index], Reply::Refusal(_)));
            write_files(self.folder, &self.files(question, &accepted))?;

            for (index, reply) in replies {
                self.judge(question, index, reply, tally);
            }
        }
        Ok(())
    }

    fn judge(&self, question: Question, index: usize, reply: Reply, tally: &mut Tally) {
        let file = self.folder.join(question.module_name()).with_extension("tla");
        let value = &self.values[index];
        let mut disagree = |text: &str| {
            tally
                .disagreements
                .push(format!("{}: `Probe{index}` is {value} in TLC, but {text}", file.display()));
        };

        match (reply, question) {
            (Reply::Crash(message), _) => disagree(&format!("paxprove fails: {message}")),
            (Reply::Result(found), Question::Values) if found == *value => tally.n_agreeing += 1,
            (Reply::Result(found), Question::Values) => disagree(&format!("{found} in the model checker")),
            (Reply::Result(verdict), Question::TrueTheorems) => {
                tally.n_true_proved += usize::from(verdict == "proved");
            }
            (Reply::Result(verdict), Question::FalseTheorems) => {
                if verdict == "proved" {
                    disagree(&format!("the false `Theorem{index}` is proved"));
                }
            }
            (Reply::Refusal(kind), _) => {
                *tally.refusals.entry(kind).or_default() += 1;
                match question {
                    Question::Values => tally.n_model_refused += 1,
                    Question::TrueTheorems => tally.n_true_refused += 1,
                    Question::FalseTheorems => tally.n_false_refused += 1,
                }
            }
        }
    }

    /// Gets a reply for each probe. An error ends a whole run, so the probes without a result are bisected.
    fn ask(&self, question: Question, probes: &[usize]) -> Result<BTreeMap<usize, Reply>, Problem> {
        let mut replies = BTreeMap::new();
        let mut groups = vec![probes.to_vec()];
        let mut has_shared_error = None;
        while let Some(mut group) = groups.pop() {
            let outcome = self.run_program(question, &group)?;
            group.retain(|index| !outcome.results.contains_key(index));
            for (index, result) in &outcome.results {
                replies.insert(*index, Reply::Result(result.clone()));
            }
            if group.is_empty() {
                continue;
            }

            if has_shared_error.is_none() {
                has_shared_error = Some(self.run_program(question, &[])?.is_rejected);
            }
            if group.len() == 1 || has_shared_error == Some(true) {
                replies.extend(group.iter().map(|index| (*index, outcome.failure())));
            } else {
                let second_half = group.split_off(group.len() / 2);
                groups.extend([second_half, group]);
            }
        }
        Ok(replies)
    }

    fn files(&self, question: Question, probes: &[usize]) -> Vec<File> {
        let name = question.module_name();
        if question == Question::Values {
            self.family.model_files(name, probes)
        } else {
            self.family.theorem_files(name, probes, self.values, question == Question::TrueTheorems)
        }
    }

    fn run_program(&self, question: Question, probes: &[usize]) -> Result<Outcome, Problem> {
        write_files(self.folder, &self.files(question, probes))?;
        let mut command = Command::new(self.program);
        if question == Question::Values {
            command.arg("model-check");
        } else {
            command.arg("prove").args(PROVER_OPTIONS);
        }
        command.arg(format!("{}.tla", question.module_name())).args(["-j", "1", "--format", "json"]);

        let output = command.current_dir(self.folder).output();
        let output = output.map_err(|error| format!("cannot run `{}`: {error}", self.program.display()))?;
        let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
        let is_ordinary = output.status.code().is_some_and(|code| ORDINARY_EXIT_CODES.contains(&code));
        let error = first_error(&report, &String::from_utf8_lossy(&output.stdout));
        Ok(Outcome {
            results: parse_results(&report),
            diagnostic: error.filter(|_| is_ordinary),
            is_rejected: output.status.code() == Some(2),
            status: output.status.to_string(),
        })
    }
}

/// One run of paxprove.
struct Outcome {
    results: BTreeMap<usize, String>,
    diagnostic: Option<String>,
    /// Whether paxprove stopped before it evaluated or proved anything.
    is_rejected: bool,
    status: String,
}

impl Outcome {
    /// The reply for a probe without a result.
    fn failure(&self) -> Reply {
        match &self.diagnostic {
            Some(kind) => Reply::Refusal(kind.clone()),
            None => Reply::Crash(self.status.clone()),
        }
    }
}

/// The printed values in a report of the model checker, or the verdicts in a report of the prover.
fn parse_results(report: &Value) -> BTreeMap<usize, String> {
    let mut results = BTreeMap::new();
    for line in elements(&report["printed"]) {
        results.extend(line.as_str().and_then(parse_printed));
    }

    for theorem in elements(&report["modules"][0]["theorems"]) {
        let index = theorem["name"].as_str().and_then(|name| name.strip_prefix("Theorem")?.parse().ok());
        results.extend(index.zip(theorem["verdict"].as_str().map(str::to_owned)));
    }
    results
}

/// The first error, without the names that it quotes. For a rejected module, the model checker prints
/// text instead of a report.
fn first_error(report: &Value, stdout: &str) -> Option<String> {
    let diagnostics =
        [elements(&report["diagnostics"]), elements(&report["modules"][0]["diagnostics"])].concat();
    let error = diagnostics.iter().find(|diagnostic| diagnostic["severity"] == "error");
    let error = error.unwrap_or(&report["error"]);

    let printed = stdout.lines().find_map(|line| Some(line.strip_prefix("error[")?.split_once("]: ")?.1));
    let text = error["text"].as_str().or(error.as_str()).or(printed)?;
    let unquoted: Vec<&str> = text.split('`').step_by(2).collect();
    Some(unquoted.join("_"))
}

fn elements(array: &Value) -> &[Value] {
    array.as_array().map_or(&[], Vec::as_slice)
}
