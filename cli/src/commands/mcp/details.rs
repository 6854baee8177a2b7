//! The findings of a command as data, for the structured result of a tool.
//!
//! A command that the server has started prints its ordinary report, and sends these details of the same run as one
//! line on standard error. The JSON reports would not do: they can have megabytes, and `try` searches longer for one.

use std::io::{self, Write as _};

use engine::conjuncts::Judgment;
use engine::driver::{Run, exit};
use lang::diag::Diagnostic;
use lang::source::SourceMap;
use report::Request;
use report::conjuncts::Explained;
use report::counterexample::cut;
use report::explanation::Explanation;
use report::findings::{ranked_findings, severity_name};
use report::text::{status_label, verdict_line};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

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
    /// The errors, warnings and notes that have a source location; errors come first.
    diagnostics: Vec<Message>,
    /// The number of formulas and diagnostics that did not fit.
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
        details.left_out += truncate(&mut details.formulas) + truncate(&mut details.diagnostics);

        // If the server is gone, no one needs them.
        let _ = writeln!(io::stderr(), "{PREFIX}{}", serde_json::to_string(&details).ok()?);
        Some(details)
    }

    /// Reads a line that [`Self::send`] wrote.
    pub(super) fn parse(line: &[u8]) -> Option<Self> {
        serde_json::from_slice(line.strip_prefix(PREFIX.as_bytes())?).ok()
    }

    /// The details of `check` or `prove`.
    pub(crate) fn of_runs(runs: &[Run], request: &Request) -> Self {
        let findings = ranked_findings(runs, request);
        let diagnostics = findings.iter().map(|(run, it)| Message::new(&run.front.sources, &it.diagnostic));
        let mut details = Self { diagnostics: diagnostics.collect(), ..Self::default() };

        for Run { front, proof, .. } in runs {
            let plans = front.decomposition.iter().flat_map(|it| &it.tree.theorems);
            for (plan, verdict) in plans.zip(proof.iter().flat_map(|it| &it.verdicts.theorems)) {
                let name = front.unnamed.describe(&plan.name);
                details.formulas.push(Formula::new(name, status_label(&verdict.status), None));
            }
        }

        match runs.iter().max_by_key(|run| exit(run)).filter(|_| !request.is_check) {
            Some(run) => details.with_verdict(&verdict_line(run, exit(run))),
            None => details,
        }
    }

    /// The details of `try`.
    pub(crate) fn of_judgment(judgment: &Judgment, request: &Request) -> Self {
        let Judgment { run, judged, .. } = judgment;
        if judged.is_empty() {
            return Self::of_runs(std::slice::from_ref(run), request);
        }

        let unnamed = &run.front.unnamed;
        let formulas = judged.iter().map(|it| {
            let Explained { name, answer, reason, obligation, .. } = Explained::of(run, it);
            let formula =
                Formula::new(unnamed.describe(name), answer, reason.map(|it| unnamed.describe(&it)));
            Formula { obligation: obligation.map(str::to_owned), ..formula }
        });

        let found = [run.front.diagnostics.clone(), report::conjuncts::errors_of_proof(run)].concat();
        let found: Vec<Diagnostic> = found.iter().map(|it| unnamed.describe_diagnostic(it)).collect();
        Self { formulas: formulas.collect(), ..Self::of_diagnostics(&run.front.sources, &found) }
            .with_verdict(&unnamed.describe(&report::conjuncts::summary(judgment)))
    }

    /// The details of `explain`.
    pub(crate) fn of_explanation(run: &Run, explanation: &Explanation) -> Self {
        let reason = run.front.unnamed.describe(&explanation.says);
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
