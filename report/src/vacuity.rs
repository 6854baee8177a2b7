//! The report of `paxprove vacuity`: the findings, and a table of the checks that were run.

use std::fmt::Write as _;

use engine::driver::Run;
use engine::exit::ExitStatus;
use engine::words::counted;
use lang::diag::Diagnostic;
use schemars::JsonSchema;
use serde::Serialize;
use studies::vacuity::{Answer, Kind, Row};

use super::text::{Style, diagnostics};
use super::{json, short, words};

/// A module with the results of its vacuity checks.
#[derive(Debug)]
pub struct Looked {
    /// The run that attempted the module's proofs.
    pub run: Run,
    /// The checks and their results.
    pub rows: Vec<Row>,
}

impl Looked {
    /// The exit status for this module.
    pub fn exit(&self) -> ExitStatus {
        let Some(proof) = &self.run.proof else { return ExitStatus::Usage };
        let internal =
            if proof.verdicts.internal.is_empty() { ExitStatus::Proved } else { ExitStatus::Internal };
        let selected = if self.rows.is_empty() { ExitStatus::NothingSelected } else { ExitStatus::Proved };
        self.rows.iter().map(Row::exit).fold(internal.and(selected), ExitStatus::and)
    }

    /// The findings, in source order.
    pub fn findings(&self) -> Vec<Diagnostic> {
        let found = self.rows.iter().filter_map(|row| match &row.answer {
            Answer::Found(finding) => Some((**finding).clone()),
            Answer::Witnessed
            | Answer::Fine
            | Answer::NoneFound
            | Answer::FoundAlready
            | Answer::Unsettled(_) => None,
        });
        let mut findings: Vec<Diagnostic> = self.run.front.diagnostics.iter().cloned().chain(found).collect();
        findings.sort_by_key(Diagnostic::sort_key);
        findings
    }

    fn internal(&self) -> impl Iterator<Item = &String> {
        self.run.proof.iter().flat_map(|proof| &proof.verdicts.internal)
    }

    /// The verdict line.
    fn conclusion(&self) -> String {
        let checks = counted(self.rows.len(), "check");
        let count =
            |is_wanted: fn(&Answer) -> bool| self.rows.iter().filter(|row| is_wanted(&row.answer)).count();
        let n_found = count(|answer| matches!(answer, Answer::Found(_)));
        let n_unsettled = count(|answer| matches!(answer, Answer::Unsettled(_)));
        match self.exit() {
            ExitStatus::Proved if n_found == 0 => format!("NOTHING VACUOUS FOUND: {checks}"),
            ExitStatus::Proved => format!("NOTHING VACUOUS FOUND: {checks}, {}", counted(n_found, "remark")),
            ExitStatus::NothingSelected => "NOTHING CHECKED".to_owned(),
            ExitStatus::Vacuous => format!("VACUOUS: {checks}, {}", counted(n_found, "finding")),
            ExitStatus::Undecided => {
                format!("UNDECIDED: {n_unsettled} of {checks}, {}", counted(n_found, "finding"))
            }
            ExitStatus::Internal => "INTERNAL ERROR: do not rely on the results above".to_owned(),
            ExitStatus::Usage | ExitStatus::Refuted | ExitStatus::Regressed => "NOT CHECKED".to_owned(),
        }
    }
}

fn is_found(answer: &Answer) -> bool {
    match answer {
        Answer::Found(_) | Answer::FoundAlready => true,
        Answer::Witnessed | Answer::Fine | Answer::NoneFound | Answer::Unsettled(_) => false,
    }
}

/// Renders the human-readable report.
pub fn human(looked: &[Looked], style: Style) -> String {
    let one = |looked: &Looked| {
        let mut out = String::new();
        let front = &looked.run.front;
        if style.detail > 0 {
            out.push_str(&diagnostics(&front.sources, &looked.findings(), style));
            if looked.run.proof.is_some() {
                let _ = writeln!(out, "{}: module {}\n", front.file.display(), front.ast.name.text);
                table(&mut out, &looked.rows, style);
            }
        }
        for problem in looked.internal() {
            let _ = writeln!(out, "internal error: {problem}");
        }
        let _ = writeln!(out, "{}", looked.conclusion());
        out
    };
    looked.iter().map(one).collect::<Vec<_>>().join("\n")
}

/// Writes a row for each kind of check, then a line for each inconclusive check.
fn table(out: &mut String, rows: &[Row], style: Style) {
    let width = Kind::ALL.iter().map(|kind| kind.title().chars().count()).max().unwrap_or(0);
    let _ = writeln!(out, "{:width$}  checked  found  inconclusive  witnessed", "check");
    for kind in Kind::ALL {
        let of_kind: Vec<&Row> = rows.iter().filter(|row| row.kind == kind).collect();
        if of_kind.is_empty() {
            continue;
        }
        let n_found = of_kind.iter().filter(|row| is_found(&row.answer)).count();
        let n_met = of_kind.iter().filter(|row| row.answer == Answer::Witnessed).count();
        let n_unsettled = of_kind.iter().filter(|row| matches!(row.answer, Answer::Unsettled(_))).count();
        let _ = writeln!(
            out,
            "{:width$}  {:>7}  {n_found:>5}  {n_unsettled:>12}  {n_met:>9}",
            kind.title(),
            of_kind.len()
        );
    }
    out.push('\n');
    for row in rows {
        match &row.answer {
            Answer::Unsettled(why) => {
                let _ = writeln!(out, "inconclusive: {} ({}): {why}", row.subject, row.kind.title());
            }
            Answer::Witnessed
            | Answer::Fine
            | Answer::NoneFound
            | Answer::Found(_)
            | Answer::FoundAlready
                if style.detail > 1 =>
            {
                let (word, _) = answer_words(&row.answer);
                let seconds = row.time.as_secs_f64();
                let _ = writeln!(
                    out,
                    "{} ({}): {word} [rlimit {}, {seconds:.2} s]",
                    row.subject,
                    row.kind.title(),
                    row.rlimit
                );
            }
            Answer::Witnessed
            | Answer::Fine
            | Answer::NoneFound
            | Answer::Found(_)
            | Answer::FoundAlready => {}
        }
    }
}

/// The JSON name of a check's result, and its detail text.
fn answer_words(answer: &Answer) -> (&'static str, Option<&str>) {
    match answer {
        Answer::Witnessed => ("witnessed", None),
        Answer::Fine => ("fine", None),
        Answer::NoneFound => ("none-found", None),
        Answer::Found(finding) => ("found", Some(finding.message.as_str())),
        Answer::FoundAlready => ("found-already", None),
        Answer::Unsettled(why) => ("not-settled", Some(why.as_str())),
    }
}

/// Renders the short format: one line per finding.
pub fn short(looked: &[Looked]) -> String {
    let mut out = String::new();
    for looked in looked {
        for finding in looked.findings() {
            let _ = writeln!(out, "{}", short::line(&looked.run.front.sources, &finding));
        }
        let file = looked.run.front.file.display();
        for row in &looked.rows {
            if let Answer::Unsettled(why) = &row.answer {
                let _ = writeln!(out, "{file}: inconclusive: {} ({}): {why}", row.subject, row.kind.title());
            }
        }
        for problem in looked.internal() {
            let _ = writeln!(out, "{file}: internal error: {problem}");
        }
        let _ = writeln!(out, "{file}: {}", looked.conclusion());
    }
    out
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
    #[schemars(extend("enum" = Kind::ALL.map(Kind::word)))]
    kind: &'static str,
    /// The subject of the check.
    subject: &'a str,
    #[schemars(extend("enum" = words::ANSWERS))]
    answer: &'static str,
    detail: Option<&'a str>,
    rlimit: u64,
    time_ms: f64,
}

/// Renders the JSON report.
pub fn json(looked: &[Looked], status: ExitStatus) -> serde_json::Result<String> {
    let findings: Vec<Vec<Diagnostic>> = looked.iter().map(Looked::findings).collect();
    let modules = looked.iter().zip(&findings).map(|(looked, findings)| {
        let front = &looked.run.front;
        Module {
            file: front.file.display().to_string(),
            name: &front.ast.name.text,
            exit_code: looked.exit().code(),
            diagnostics: findings.iter().map(|it| json::message(&front.sources, it)).collect(),
            remarks: looked.internal().collect(),
            checks: looked.rows.iter().map(check).collect(),
        }
    });
    let report =
        Report { schema_version: json::SCHEMA_VERSION, exit_code: status.code(), modules: modules.collect() };
    let mut text = serde_json::to_string_pretty(&report)?;
    text.push('\n');
    Ok(text)
}

fn check(row: &Row) -> Check<'_> {
    let (answer, detail) = answer_words(&row.answer);
    Check {
        kind: row.kind.word(),
        subject: &row.subject,
        answer,
        detail,
        rlimit: row.rlimit,
        time_ms: json::millis(row.time),
    }
}
