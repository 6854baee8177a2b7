//! The report of `paxprove vacuity`: the findings (diagnostics about vacuous parts of a spec), and a table of
//! the checks that were run.

use std::fmt::Write as _;

use audit::run::Run;
use lang::diag::Diagnostic;
use report::text::Style;
use report::{json, schema_enums};
use schemars::JsonSchema;
use serde::Serialize;
use studies::vacuity::{VacuityKind, VacuityResult, VacuityRow};
use verdict::exit::ExitStatus;
use verdict::wording::counted;

use crate::module_diagnostics;

/// A module with the results of its vacuity checks.
#[derive(Debug)]
pub struct VacuityRun {
    /// The run that attempted the module's proofs.
    pub run: Run,
    /// The checks and their results.
    pub rows: Vec<VacuityRow>,
}

impl VacuityRun {
    /// The exit status for this module.
    pub fn exit(&self) -> ExitStatus {
        let Some(proof) = &self.run.proof else { return ExitStatus::Usage };
        let internal =
            if proof.verdicts.internal.is_empty() { ExitStatus::Proved } else { ExitStatus::Internal };
        let selected = if self.rows.is_empty() { ExitStatus::NothingSelected } else { ExitStatus::Proved };
        self.rows.iter().map(VacuityRow::exit).fold(internal.and(selected), ExitStatus::and)
    }

    /// The findings, in source order.
    pub fn findings(&self) -> Vec<Diagnostic> {
        let found = self.rows.iter().filter_map(|row| match &row.result {
            VacuityResult::Found(finding) => Some((**finding).clone()),
            VacuityResult::Witnessed
            | VacuityResult::NonVacuous
            | VacuityResult::NoneFound
            | VacuityResult::AlreadyReported
            | VacuityResult::Inconclusive(_) => None,
        });
        let mut findings: Vec<Diagnostic> =
            self.run.problem.diagnostics.iter().cloned().chain(found).collect();
        findings.sort_by_key(Diagnostic::sort_key);
        findings
    }

    fn internal_errors(&self) -> impl Iterator<Item = &String> {
        self.run.proof.iter().flat_map(|proof| &proof.verdicts.internal)
    }

    /// The verdict line.
    fn verdict_line(&self) -> String {
        let checks = counted(self.rows.len(), "check");
        let count = |is_wanted: fn(&VacuityResult) -> bool| {
            self.rows.iter().filter(|row| is_wanted(&row.result)).count()
        };
        let n_found = count(|answer| matches!(answer, VacuityResult::Found(_)));
        let n_inconclusive = count(|answer| matches!(answer, VacuityResult::Inconclusive(_)));
        match self.exit() {
            ExitStatus::Proved if n_found == 0 => format!("NOTHING VACUOUS FOUND: {checks}"),
            ExitStatus::Proved => format!("NOTHING VACUOUS FOUND: {checks}, {}", counted(n_found, "remark")),
            ExitStatus::NothingSelected => "NOTHING CHECKED".to_owned(),
            ExitStatus::Vacuous => format!("VACUOUS: {checks}, {}", counted(n_found, "finding")),
            ExitStatus::Undecided => {
                format!("UNDECIDED: {n_inconclusive} of {checks}, {}", counted(n_found, "finding"))
            }
            ExitStatus::Internal => "INTERNAL ERROR: do not rely on the results above".to_owned(),
            ExitStatus::Usage | ExitStatus::Refuted | ExitStatus::Regressed => "NOT CHECKED".to_owned(),
        }
    }
}

fn is_found(answer: &VacuityResult) -> bool {
    match answer {
        VacuityResult::Found(_) | VacuityResult::AlreadyReported => true,
        VacuityResult::Witnessed
        | VacuityResult::NonVacuous
        | VacuityResult::NoneFound
        | VacuityResult::Inconclusive(_) => false,
    }
}

/// Renders the human-readable report.
pub fn render_text(checked: &[VacuityRun], style: Style) -> String {
    let one = |checked: &VacuityRun| {
        let mut out = String::new();
        let problem = &checked.run.problem;
        if style.detail > 0 {
            out.push_str(&module_diagnostics(problem, &checked.findings(), style));
            if checked.run.proof.is_some() {
                let _ = writeln!(out, "{}: module {}\n", problem.file.display(), problem.ast.name.text);
                write_table(&mut out, &checked.rows, style);
            }
        }
        for problem in checked.internal_errors() {
            let _ = writeln!(out, "internal error: {problem}");
        }
        let _ = writeln!(out, "{}", checked.verdict_line());
        problem.unnamed.describe(&out)
    };
    checked.iter().map(one).collect::<Vec<_>>().join("\n")
}

/// Writes a row for each kind of check, then a line for each inconclusive check.
fn write_table(out: &mut String, rows: &[VacuityRow], style: Style) {
    let width = VacuityKind::ALL.iter().map(|kind| kind.title().chars().count()).max().unwrap_or(0);
    let _ = writeln!(out, "{:width$}  checked  found  inconclusive  witnessed", "check");
    for kind in VacuityKind::ALL {
        let of_kind: Vec<&VacuityRow> = rows.iter().filter(|row| row.kind == kind).collect();
        if of_kind.is_empty() {
            continue;
        }
        let n_found = of_kind.iter().filter(|row| is_found(&row.result)).count();
        let n_witnessed = of_kind.iter().filter(|row| row.result == VacuityResult::Witnessed).count();
        let n_inconclusive =
            of_kind.iter().filter(|row| matches!(row.result, VacuityResult::Inconclusive(_))).count();
        let _ = writeln!(
            out,
            "{:width$}  {:>7}  {n_found:>5}  {n_inconclusive:>12}  {n_witnessed:>9}",
            kind.title(),
            of_kind.len()
        );
    }
    out.push('\n');
    for row in rows {
        match &row.result {
            VacuityResult::Inconclusive(why) => {
                let _ = writeln!(out, "inconclusive: {} ({}): {why}", row.subject, row.kind.title());
            }
            VacuityResult::Witnessed
            | VacuityResult::NonVacuous
            | VacuityResult::NoneFound
            | VacuityResult::Found(_)
            | VacuityResult::AlreadyReported
                if style.detail > 1 =>
            {
                let (word, _) = describe_result(&row.result);
                let seconds = row.time.as_secs_f64();
                let _ = writeln!(
                    out,
                    "{} ({}): {word} [rlimit {}, {seconds:.2} s]",
                    row.subject,
                    row.kind.title(),
                    row.rlimit
                );
            }
            VacuityResult::Witnessed
            | VacuityResult::NonVacuous
            | VacuityResult::NoneFound
            | VacuityResult::Found(_)
            | VacuityResult::AlreadyReported => {}
        }
    }
}

/// The JSON name of a check's result, and its detail text.
fn describe_result(answer: &VacuityResult) -> (&'static str, Option<&str>) {
    match answer {
        VacuityResult::Witnessed => ("witnessed", None),
        VacuityResult::NonVacuous => ("fine", None),
        VacuityResult::NoneFound => ("none-found", None),
        VacuityResult::Found(finding) => ("found", Some(finding.message.as_str())),
        VacuityResult::AlreadyReported => ("found-already", None),
        VacuityResult::Inconclusive(why) => ("not-settled", Some(why.as_str())),
    }
}

/// Renders the short format: one line per finding.
pub fn render_short(checked: &[VacuityRun]) -> String {
    let one = |checked: &VacuityRun| {
        let mut out = String::new();
        for finding in checked.findings() {
            let _ = writeln!(
                out,
                "{}",
                report::diagnostics::format_diagnostic(&checked.run.problem.sources, &finding)
            );
        }
        let file = checked.run.problem.file.display();
        for row in &checked.rows {
            if let VacuityResult::Inconclusive(why) = &row.result {
                let _ = writeln!(out, "{file}: inconclusive: {} ({}): {why}", row.subject, row.kind.title());
            }
        }
        for problem in checked.internal_errors() {
            let _ = writeln!(out, "{file}: internal error: {problem}");
        }
        let _ = writeln!(out, "{file}: {}", checked.verdict_line());
        checked.run.problem.unnamed.describe(&out)
    };
    checked.iter().map(one).collect()
}

/// The report of `vacuity --format json`.
#[derive(Serialize, JsonSchema)]
pub struct Report<'a> {
    /// The version of this format. It changes whenever an existing reader would misread a new report.
    schema_version: u32,
    /// The exit code of the process.
    exit_code: u8,
    /// One entry per input file.
    modules: Vec<Module<'a>>,
}

/// The results for one file.
#[derive(Serialize, JsonSchema)]
struct Module<'a> {
    /// The path as given on the command line.
    file: String,
    /// The name of the module.
    name: &'a str,
    /// The exit code for this file alone.
    exit_code: u8,
    diagnostics: Vec<json::Message<'a>>,
    /// Problems of the run as a whole, which have no source location.
    remarks: Vec<&'a String>,
    checks: Vec<Check<'a>>,
}

/// One vacuity check.
#[derive(Serialize, JsonSchema)]
struct Check<'a> {
    #[schemars(extend("enum" = VacuityKind::ALL.map(VacuityKind::keyword)))]
    kind: &'static str,
    /// The subject of the check.
    subject: &'a str,
    #[schemars(extend("enum" = schema_enums::VACUITY_RESULTS))]
    answer: &'static str,
    detail: Option<&'a str>,
    rlimit: u64,
    time_ms: f64,
}

/// Renders the JSON report.
pub fn json(checked: &[VacuityRun], status: ExitStatus) -> serde_json::Result<String> {
    let findings: Vec<Vec<Diagnostic>> = checked.iter().map(VacuityRun::findings).collect();
    let modules = checked.iter().zip(&findings).map(|(checked, findings)| {
        let problem = &checked.run.problem;
        Module {
            file: problem.file.display().to_string(),
            name: &problem.ast.name.text,
            exit_code: checked.exit().code(),
            diagnostics: findings.iter().map(|it| json::message(&problem.sources, it)).collect(),
            remarks: checked.internal_errors().collect(),
            checks: checked.rows.iter().map(check).collect(),
        }
    });
    let report =
        Report { schema_version: json::SCHEMA_VERSION, exit_code: status.code(), modules: modules.collect() };
    let mut text = serde_json::to_string_pretty(&report)?;
    text.push('\n');
    Ok(text)
}

fn check(row: &VacuityRow) -> Check<'_> {
    let (answer, detail) = describe_result(&row.result);
    Check {
        kind: row.kind.keyword(),
        subject: &row.subject,
        answer,
        detail,
        rlimit: row.rlimit,
        time_ms: json::millis(row.time),
    }
}
