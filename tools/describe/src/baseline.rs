//! The reports of `paxprove baseline`: the result of writing a baseline (a file that records proofs and their
//! costs) or of comparing a run with one, as text and JSON.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use anyhow::Result;
use report::text::{Style, diagnostics};
use serde::Serialize;
use studies::baseline::Baseline;
use studies::baseline::compare::{Change, Comparison, Finding, Kind, Level};
use verdict::Verdict;
use verdict::exit::ExitStatus;
use verdict::wording::{counted, listed};

/// Maximum number of notes of one kind shown by default.
const N_NOTES: usize = 5;

/// The version of the JSON format. It changes whenever an existing reader would misread a new report.
const SCHEMA_VERSION: u32 = 1;

/// A module with the result of comparing it with its baseline.
#[derive(Debug)]
pub struct BaselineCheck {
    /// The path of the module.
    pub file: PathBuf,
    /// The run; `None` if there is no baseline to compare it with.
    pub verdict: Option<Verdict>,
    /// The result of the comparison.
    pub outcome: ComparisonOutcome,
}

/// The result of comparing a run with a baseline.
#[derive(Debug)]
pub enum ComparisonOutcome {
    /// The run was compared.
    Compared {
        /// The exit status.
        status: ExitStatus,
        /// The differences.
        comparison: Comparison,
    },
    /// The baseline is missing or unreadable.
    NoBaseline {
        /// The error message.
        problem: String,
    },
    /// The run stopped early, so it was not compared.
    Stopped {
        /// The exit status.
        status: ExitStatus,
    },
}

impl BaselineCheck {
    /// A module without a baseline.
    pub fn without_baseline(file: &Path, problem: &str) -> Self {
        let outcome = ComparisonOutcome::NoBaseline { problem: problem.to_owned() };
        Self { file: file.to_owned(), verdict: None, outcome }
    }

    /// The exit status for this module.
    pub fn status(&self) -> ExitStatus {
        match &self.outcome {
            ComparisonOutcome::Compared { status, comparison: _ } | ComparisonOutcome::Stopped { status } => {
                *status
            }
            ComparisonOutcome::NoBaseline { problem: _ } => ExitStatus::Usage,
        }
    }
}

/// Renders the result of writing a module's baseline.
pub fn render_write_result(
    verdict: &Verdict,
    path: &Path,
    written: Option<&Baseline>,
    style: Style,
) -> String {
    let mut out = proof_text(verdict, style);
    match written {
        Some(baseline) => {
            let costs: Vec<u64> =
                baseline.entries().filter_map(|entry| entry.method.cost()?.median).collect();
            let _ = writeln!(
                out,
                "WRITTEN: {}: {}, {} of them solver queries with median costs totaling {}",
                path.display(),
                counted(baseline.entries().count(), "obligation"),
                costs.len(),
                costs.iter().sum::<u64>(),
            );
        }
        None if verdict.status() == ExitStatus::Proved => {
            let _ = writeln!(
                out,
                "NOT WRITTEN: {}: some trials with other seeds did not finish; try a larger `--timeout`",
                path.display()
            );
        }
        None => {
            let _ = writeln!(
                out,
                "NOT WRITTEN: {}: only a fully proved module can be recorded; see `paxprove {}`",
                path.display(),
                verdict.file.display()
            );
        }
    }
    out
}

/// Renders the diagnostics and the verdict line of `prove`.
fn proof_text(verdict: &Verdict, style: Style) -> String {
    let mut out = diagnostics(verdict, &verdict.diagnostics, style);
    if style.detail > 0 {
        out.push_str(&diagnostics(verdict, &verdict.proof_diagnostics(style.detail > 1), style));
    }
    let _ = writeln!(out, "{}: {}", verdict.file.display(), verdict.line());
    out
}

/// Renders the comparison for one module; with every difference if `show_all`.
pub fn render_comparison(module: &BaselineCheck, show_all: bool, style: Style) -> String {
    let mut out = module.verdict.as_ref().map_or_default(|verdict| proof_text(verdict, style));
    match &module.outcome {
        ComparisonOutcome::NoBaseline { problem } => {
            let _ = writeln!(out, "{}: error: {problem}\nNOT COMPARED", module.file.display());
        }
        ComparisonOutcome::Stopped { status: _ } => out.push_str("NOT COMPARED: the run did not finish\n"),
        ComparisonOutcome::Compared { status: _, comparison } => {
            if style.detail > 0 {
                let show_all = show_all || style.detail > 1;
                write_findings(&mut out, &comparison.findings, if show_all { usize::MAX } else { N_NOTES });
                if show_all {
                    write_cost_table(&mut out, &comparison.changes);
                }
            }
            let is_proved = module.verdict.as_ref().is_some_and(|it| it.status() == ExitStatus::Proved);
            if is_proved && comparison.exit() == ExitStatus::Regressed && !show_all && style.detail > 0 {
                out.push_str(
                    "if this is intended, accept it with `paxprove baseline write` and have the diff \
                     reviewed\n",
                );
            }
            let _ = writeln!(out, "{}", comparison_verdict(comparison, is_proved));
        }
    }
    module.verdict.as_ref().map(|it| it.unnamed.describe(&out)).unwrap_or(out)
}

/// The last line for several modules, so that it is not the verdict on the last one alone.
pub fn render_summary(modules: &[BaselineCheck]) -> String {
    let failed = modules.iter().filter(|module| module.status() != ExitStatus::Proved);
    let failed: Vec<String> = failed.map(|module| module.file.display().to_string()).collect();
    if modules.len() < 2 || failed.is_empty() {
        return String::new();
    }
    format!("\nFAILED: {} of {} modules: {}\n", failed.len(), modules.len(), listed(&failed))
}

/// Writes the findings (differences from the baseline), with at most `n_notes` notes of each kind.
fn write_findings(out: &mut String, findings: &[Finding], n_notes: usize) {
    let mut n_of_kind = 0;
    let mut last = None;
    for (position, finding) in findings.iter().enumerate() {
        let Finding { level, kind, subject, detail } = finding;
        if last != Some((*level, *kind)) {
            (last, n_of_kind) = (Some((*level, *kind)), 0);
        }
        n_of_kind += 1;
        if *level == Level::Note && n_of_kind > n_notes {
            let n_left = findings[position..]
                .iter()
                .filter(|other| (other.level, other.kind) == (*level, *kind))
                .count();
            if n_of_kind == n_notes + 1 {
                let _ = writeln!(out, "note: {}: {n_left} more", kind_text(*kind).trim_end_matches(':'));
            }
            continue;
        }
        let word = match level {
            Level::Error => "error",
            Level::Warning => "warning",
            Level::Note => "note",
        };
        let _ = match subject.as_str() {
            "" => writeln!(out, "{word}: {detail}"),
            subject => writeln!(out, "{word}: {} `{subject}`: {detail}", kind_text(*kind)),
        };
    }
}

/// The label that precedes the subject of a finding.
fn kind_text(kind: Kind) -> &'static str {
    match kind {
        Kind::Inconsistent => "cost of",
        Kind::Statement => "changed:",
        Kind::Scope => "scope of",
        Kind::Gone => "missing:",
        Kind::Unconfirmed => "not confirmed:",
        Kind::NotRecorded => "not recorded:",
        Kind::Costlier | Kind::Total | Kind::Growth => "costlier:",
        Kind::NoMedian => "unknown cost of",
        Kind::Solver => "solver",
        Kind::Rule => "theorem",
        Kind::Edited => "edited:",
        Kind::Resplit => "split differently:",
        Kind::Closed => "obligation",
        Kind::Added => "new:",
        Kind::Dropped => "dropped:",
    }
}

/// Writes a table of the costs that changed.
fn write_cost_table(out: &mut String, changes: &[Change]) {
    if changes.is_empty() {
        return;
    }
    let _ = writeln!(out, "{:>10}  {:>10}  {:>7}  obligation", "recorded", "now", "ratio");
    for Change { subject, before, after, ratio } in changes {
        let _ = writeln!(out, "{before:>10}  {after:>10}  {ratio:>7.2}  {subject}");
    }
}

/// The verdict line.
fn comparison_verdict(comparison: &Comparison, is_proved: bool) -> String {
    let Comparison { n_same, n_changed, total: _, n_obligations, cost, changes, findings: _ } = comparison;
    let status = comparison.exit();
    let word = if !is_proved {
        "NOT PROVED"
    } else if status == ExitStatus::Proved {
        "AS RECORDED"
    } else if status == ExitStatus::Regressed {
        "REGRESSED"
    } else {
        "NOT COMPARED IN FULL"
    };
    let mut out = format!("{word}: {} unchanged", counted(*n_same, "verification condition"));
    let _ = write!(out, ", {n_changed} changed");
    if let Some(worst) = changes.first() {
        let _ = write!(out, ", costing up to {:.2} times as much", worst.ratio);
    }
    let _ = write!(out, "; {}, {} recorded", counted(n_obligations.1, "obligation"), n_obligations.0);
    match cost {
        Some((before, after)) => {
            let _ = write!(out, "; {after} resource units in total, {before} recorded");
        }
        None => out.push_str("; the recorded costs are from a different solver"),
    }
    out
}

#[derive(Serialize)]
struct Report<'a> {
    schema_version: u32,
    exit_code: u8,
    modules: Vec<Module<'a>>,
}

#[derive(Serialize)]
struct Module<'a> {
    file: String,
    exit_code: u8,
    /// The exit code of the proof; null if it was not run.
    proof_exit_code: Option<u8>,
    /// The last line of that proof's report, with the scope and the caveats.
    proof_summary: Option<String>,
    /// Why nothing was compared.
    problem: Option<&'a str>,
    comparison: Option<&'a Comparison>,
}

/// Renders the JSON report.
pub fn render_json(modules: &[BaselineCheck], status: ExitStatus) -> Result<String> {
    let modules = modules.iter().map(module).collect();
    let report = Report { schema_version: SCHEMA_VERSION, exit_code: status.code(), modules };
    Ok(serde_json::to_string_pretty(&report)? + "\n")
}

fn module(module: &BaselineCheck) -> Module<'_> {
    let (problem, comparison) = match &module.outcome {
        ComparisonOutcome::Compared { status: _, comparison } => (None, Some(comparison)),
        ComparisonOutcome::NoBaseline { problem } => (Some(problem.as_str()), None),
        ComparisonOutcome::Stopped { status: _ } => (Some("the run did not finish"), None),
    };
    Module {
        file: module.file.display().to_string(),
        exit_code: module.status().code(),
        proof_exit_code: module.verdict.as_ref().map(|it| it.status().code()),
        proof_summary: module.verdict.as_ref().map(Verdict::line),
        problem,
        comparison,
    }
}
