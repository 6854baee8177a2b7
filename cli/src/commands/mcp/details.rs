//! The findings of a command as data, for the structured result of a tool.
//!
//! A command that the server has started prints its ordinary report, and sends these details of the same run as one
//! line on standard error. The JSON reports would not do: they can have megabytes, and `try` searches longer for one.

use std::io::{self, Write as _};

use audit::run::Run;
use describe::conjuncts::Explained;
use describe::explanation::Explanation;
use engine::conjuncts::{Judgment, Row, Status};
use lang::diag::Diagnostic;
use lang::source::SourceMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use verdict::theorem::Theorem;
use verdict::wording::{cut, severity_name};
use verdict::{Verdict, ranked_findings};

/// The environment variable by which the server asks for the details.
pub(super) const VARIABLE: &str = "PAXPROVE_MCP_DETAILS";
/// The start of the line with the details.
const PREFIX: &str = "details: ";
/// The size of each list as JSON.
const MAX_LIST_BYTES: usize = 6_000;
/// The most characters of a verdict, a message or a reason.
const MAX_TEXT_CHARS: usize = 1_000;

/// What a command has found.
#[derive(Clone, Default, Serialize, Deserialize, JsonSchema)]
pub(crate) struct Details {
    /// The verdict line of the report, with its scope and caveats; of several, the most severe.
    verdict: Option<String>,
    /// The theorems, the conjuncts or the obligation; those that are not proved come first.
    formulas: Vec<Formula>,
    /// For `try`, the table of the induction, with a row for each conjunct; those that are not complete come first.
    table: Vec<TableRow>,
    /// The errors, warnings and notes that have a source location; errors come first.
    diagnostics: Vec<Message>,
    /// The number of formulas, rows and diagnostics that did not fit.
    left_out: usize,
}

#[derive(Clone, Serialize, Deserialize, JsonSchema)]
struct Formula {
    name: String,
    /// As in the report, such as `proved`, `not proved`, `not inductive`, `false` or `refuted`.
    status: String,
    reason: Option<String>,
    /// The id of an open obligation, for `explain`.
    obligation: Option<String>,
}

#[derive(Clone, Serialize, Deserialize, JsonSchema)]
struct TableRow {
    conjunct: String,
    /// The number of its proved cells. There is one cell for `Init` and for each branch, unless it is `implied`.
    n_proved: usize,
    /// The branches of its open cells. The id of each is `open.BRANCH.CONJUNCT`, with `Next` for `implied`.
    open: Vec<String>,
    /// The branches with a sampled step that violates it.
    violated: Vec<String>,
}

#[derive(Clone, Serialize, Deserialize, JsonSchema)]
struct Message {
    #[schemars(extend("enum" = report::schema_enums::SEVERITIES))]
    severity: String,
    /// The name of a page that `explain` shows.
    code: String,
    file: String,
    line: usize,
    column: usize,
    text: String,
}

impl Details {
    /// Whether the server has started this process.
    pub(crate) fn are_wanted() -> bool {
        std::env::var_os(VARIABLE).is_some()
    }

    /// If the details are wanted, collects them, sends them to the server, and returns them.
    pub(crate) fn send(collect: impl FnOnce() -> Self) -> Option<Self> {
        let mut details = Self::are_wanted().then(collect)?;

        details.formulas.sort_by_key(|it| it.status == "proved");
        details.diagnostics.sort_by_key(|it| it.severity != "error");
        details.table.sort_by_key(|it| it.open.is_empty() && it.violated.is_empty());
        details.left_out += truncate(&mut details.formulas)
            + truncate(&mut details.table)
            + truncate(&mut details.diagnostics);

        // If the server is gone, no one needs them.
        let _ = writeln!(io::stderr(), "{PREFIX}{}", serde_json::to_string(&details).ok()?);
        Some(details)
    }

    /// Reads a line that [`Self::send`] wrote.
    pub(super) fn parse(line: &[u8]) -> Option<Self> {
        serde_json::from_slice(line.strip_prefix(PREFIX.as_bytes())?).ok()
    }

    /// The details of `check` or `prove`.
    pub(crate) fn of_verdicts(verdicts: &[Verdict]) -> Self {
        let findings = ranked_findings(verdicts, false);
        let diagnostics = findings.iter().map(|(verdict, it)| Message::new(&verdict.sources, &it.diagnostic));
        let mut details = Self { diagnostics: diagnostics.collect(), ..Self::default() };

        for verdict in verdicts {
            let formula =
                |it: &Theorem| Formula::new(verdict.unnamed.describe(&it.name), verdict.label_of(it), None);
            details.formulas.extend(verdict.theorems().iter().map(formula));
        }
        match verdicts.iter().filter(|it| !it.policy().is_check).max_by_key(|it| it.status()) {
            Some(worst) => details.with_verdict(&worst.line()),
            None => details,
        }
    }

    /// The details of `try`.
    pub(crate) fn of_judgment(judgment: &Judgment, verdict: &Verdict) -> Self {
        let Judgment { run, judged, .. } = judgment;
        if judged.is_empty() {
            return Self::of_verdicts(std::slice::from_ref(verdict));
        }

        let unnamed = &run.problem.unnamed;
        let formulas = judged.iter().map(|it| {
            let Explained { name, answer, reason, obligation, .. } = Explained::of(run, it);
            let formula =
                Formula::new(unnamed.describe(name), answer, reason.map(|it| unnamed.describe(&it)));
            Formula { obligation: obligation.map(str::to_owned), ..formula }
        });

        let found = [run.problem.diagnostics.clone(), describe::conjuncts::errors_of_proof(verdict)].concat();
        let found: Vec<Diagnostic> = found.iter().map(|it| unnamed.describe_diagnostic(it)).collect();
        let table = judgment.rows().filter(|it| !it.is_inferred).map(TableRow::new).collect();
        Self { formulas: formulas.collect(), table, ..Self::of_diagnostics(&run.problem.sources, &found) }
            .with_verdict(&unnamed.describe(&describe::conjuncts::summary(judgment, verdict)))
    }

    /// The details of `explain`.
    pub(crate) fn of_explanation(run: &Run, explanation: &Explanation) -> Self {
        let reason = run.problem.unnamed.describe(&explanation.says);
        Self {
            formulas: vec![Formula::new(explanation.id.clone(), explanation.verdict, Some(reason))],
            ..Self::default()
        }
    }

    /// The details of a command that judges no formulas one by one.
    pub(crate) fn of_diagnostics(sources: &SourceMap, diagnostics: &[Diagnostic]) -> Self {
        Self {
            diagnostics: diagnostics.iter().map(|it| Message::new(sources, it)).collect(),
            ..Self::default()
        }
    }

    /// Sets the verdict line.
    pub(crate) fn with_verdict(self, line: &str) -> Self {
        Self { verdict: Some(cut(line.trim_end(), MAX_TEXT_CHARS)), ..self }
    }
}

impl Formula {
    fn new(name: String, status: &str, reason: Option<String>) -> Self {
        let reason = reason.map(|it| cut(&it, MAX_TEXT_CHARS));
        Self { name, status: status.to_owned(), reason, obligation: None }
    }
}

impl TableRow {
    fn new(row: &Row) -> Self {
        let with = |status| -> Vec<String> {
            row.cells
                .iter()
                .filter(|(_, cell)| cell.status == status)
                .map(|(branch, _)| branch.clone())
                .collect()
        };
        Self {
            conjunct: row.conjunct.clone(),
            n_proved: with(Status::Proved).len(),
            open: with(Status::Open),
            violated: with(Status::False),
        }
    }
}

impl Message {
    fn new(sources: &SourceMap, diagnostic: &Diagnostic) -> Self {
        let (line, column) = sources.line_col(diagnostic.primary.span);
        Self {
            severity: severity_name(diagnostic.severity).to_owned(),
            code: diagnostic.code.0.to_owned(),
            file: sources.files[diagnostic.primary.span.file].name.clone(),
            line,
            column,
            text: cut(&diagnostic.message, MAX_TEXT_CHARS),
        }
    }
}

/// Removes the items beyond [`MAX_LIST_BYTES`], and returns their number.
fn truncate(items: &mut Vec<impl Serialize>) -> usize {
    let (n_items, mut n_bytes) = (items.len(), 0);
    items.retain(|item| {
        n_bytes += serde_json::to_string(item).map_or(0, |it| it.len());
        n_bytes <= MAX_LIST_BYTES
    });
    n_items - items.len()
}
