//! The table that ends a run on a folder: a row for each model, and a last line with their numbers.

use std::fmt::Write as _;
use std::path::Path;

use indexmap::IndexMap;
use verdict::Verdict;
use verdict::exit::ExitStatus;
use verdict::model::ModelEnd;
use verdict::wording::{counted, cut};

/// The most characters of the last column of a failure, whose report precedes the table.
const MAX_DETAIL: usize = 100;

/// The result for one model.
#[derive(Debug)]
pub struct Row {
    /// The path of its configuration or module.
    name: String,
    result: &'static str,
    /// The numbers of states and of proved theorems, where they are known.
    states: String,
    proved: String,
    detail: String,
    has_warnings: bool,
    has_checks_not_run: bool,
    /// Its contribution to the exit code.
    pub status: ExitStatus,
}

impl Row {
    /// The row of a run. `is_expected` says that it has found the violation that its configuration expects.
    pub fn of(name: String, verdict: &Verdict, is_expected: bool) -> Self {
        let status = verdict.status();
        let result = match status {
            _ if is_expected => "violated as expected",
            ExitStatus::Proved if verdict.has_searched() => "checked",
            ExitStatus::Proved => "proved",
            ExitStatus::Refuted => "violated",
            ExitStatus::Vacuous => "vacuous",
            ExitStatus::NothingSelected => "nothing to prove",
            ExitStatus::Undecided | ExitStatus::Regressed => "not proved",
            ExitStatus::Usage | ExitStatus::Internal => "error",
        };
        let line = verdict.line();
        let detail = match line.split_once("; ").filter(|_| status == ExitStatus::Undecided) {
            _ if status == ExitStatus::Proved => {
                let suffix = verdict.for_family(String::new()).and(verdict.clauses(true));
                suffix.sentence().trim_start_matches([' ', ';']).to_owned()
            }
            Some((_, rest)) => cut(rest, MAX_DETAIL),
            None => cut(line.split_once(": ").map_or(&*line, |(_, rest)| rest), MAX_DETAIL),
        };
        let theorems = verdict.own_theorems();
        let n_proved = theorems.iter().filter(|it| verdict.counts(it)).count();

        // A model with nothing to prove has passed if all of its states are checked.
        let is_checked =
            verdict.model.as_ref().is_some_and(|it| it.end == ModelEnd::Complete && it.n_states > 0);
        let has_passed = is_expected || (status == ExitStatus::NothingSelected && is_checked);
        Self {
            name,
            result,
            states: verdict.model.as_ref().map_or_default(|it| it.n_states.to_string()),
            proved: verdict.proof.as_ref().map_or_default(|_| format!("{n_proved} of {}", theorems.len())),
            detail: verdict.unnamed.describe(&detail),
            has_warnings: !verdict.warnings().is_empty(),
            has_checks_not_run: verdict.caveats.has_checks_not_run,
            status: if has_passed { ExitStatus::Proved } else { status },
        }
    }

    /// The row of a model that a limit has kept from being run.
    pub fn of_untried(name: String) -> Self {
        Self { result: "not tried", status: ExitStatus::Undecided, ..Self::of_error(name, String::new()) }
    }

    /// The row of a model that could not be run.
    pub fn of_error(name: String, detail: String) -> Self {
        let (states, proved) = (String::new(), String::new());
        Self {
            name,
            result: "error",
            states,
            proved,
            detail,
            has_warnings: false,
            has_checks_not_run: false,
            status: ExitStatus::Usage,
        }
    }
}

/// The exit status of all rows.
pub fn exit_status(rows: &[Row]) -> ExitStatus {
    rows.iter().map(|row| row.status).reduce(ExitStatus::and).unwrap_or(ExitStatus::NothingSelected)
}

/// Renders the table without the last line.
pub fn render_table(rows: &[Row]) -> String {
    let cells = rows.iter().map(|it| [&*it.name, it.result, &it.states, &it.proved, &it.detail]);
    let lines: Vec<[&str; 5]> =
        [["model", "result", "states", "proved", ""]].into_iter().chain(cells).collect();
    let width = |column: usize| lines.iter().map(|line| line[column].chars().count()).max().unwrap_or(0);
    let [first, second, third, fourth] = [0, 1, 2, 3].map(width);

    let mut out = String::new();
    for [name, result, states, proved, detail] in lines {
        let line = format!("{name:first$}  {result:second$}  {states:>third$}  {proved:>fourth$}  {detail}");
        let _ = writeln!(out, "{}", line.trim_end());
    }
    out
}

/// The line for a file or folder that got no run.
pub fn render_skipped(path: &Path, reason: &str) -> String {
    format!("skipped: `{}`: {reason}\n", path.trim_prefix(".").display())
}

/// The last line.
pub fn summary(rows: &[Row], n_skipped: usize) -> String {
    if rows.is_empty() {
        return "NOTHING CHECKED: no configuration and no module with a theorem was found\n".to_owned();
    }

    let mut counts: IndexMap<&str, usize> = IndexMap::new();
    for row in rows {
        *counts.entry(row.result).or_default() += 1;
    }
    counts.insert("with warnings", rows.iter().filter(|row| row.has_warnings).count());
    counts.insert("with checks not run", rows.iter().filter(|row| row.has_checks_not_run).count());
    counts.insert("skipped", n_skipped);
    counts.retain(|_, n| *n > 0);

    let counts: Vec<String> = counts.iter().map(|(result, n)| format!("{result}: {n}")).collect();
    let verdict = if exit_status(rows) == ExitStatus::Proved { "PASSED" } else { "FAILED" };
    format!("{verdict}: {}; {}\n", counted(rows.len(), "model"), counts.join(", "))
}
