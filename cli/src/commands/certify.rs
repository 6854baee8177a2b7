//! `paxprove certify`: cross-checks proofs with a second solver, cvc5.

use std::fmt::Write as _;
use std::time::Duration;

use anyhow::{Context, Result};
use audit::recheck::recheck;
use audit::run::{Run, search_status};
use describe::{line_without_kernel, module_diagnostics};
use engine::driver;
use engine::options::Options;
use indexmap::IndexMap;
use problem::select::Selection;
use report::json::millis;
use report::schema_enums;
use report::text::Style;
use resources::event::Event;
use schemars::JsonSchema;
use serde::Serialize;
use solver::cvc5::Cvc5;
use sorted_prover::decomposed::{RECHECKS, decompose_selected};
use studies::certify::{CrossCheck, CrossCheckOutcome, certify, find_cvc5, version};
use verdict::exit::ExitStatus;
use verdict::wording::counted;

use super::Output;
use crate::args::{Certify, TableFormat};
use crate::progress::ProgressWatcher;
use crate::prover::session;
use crate::supervisor::Supervisor;

/// Proves each file with Z3, and sends cvc5 both Z3's queries and the formulas that were proved without a
/// solver.
pub fn run(args: &Certify, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let cvc5 = Cvc5::new(find_cvc5(args.cvc5.clone()), Duration::from_secs(args.timeout.into()));
    let version = version(&cvc5)?;
    let selection = Selection::new(&args.only).context("invalid glob in `--only`")?;
    let session = session(supervisor, Options { jobs: args.jobs, ..Options::default() }, None)?;
    let mut watcher = ProgressWatcher::new(supervisor);
    let on_event = |event: Event<'_>| watcher.on_event(event);
    let solving = session.solving(&supervisor.stop, &on_event);
    let mut modules = Vec::new();
    for file in &args.input.files {
        let wanted = &args.input.wanted(&[]);
        for decomposed in decompose_selected(problem::source::read_all(file, wanted)?, &selection, RECHECKS) {
            let mut run = driver::prove(decomposed, &selection, &solving)?;
            recheck(&mut run, &solving)?;
            let certified = certify(&run, &cvc5, &solving)?;
            modules.push(CrossCheckedModule { status: status(&run, &certified), run, certified });
        }
    }
    watcher.finish();
    let status = modules.iter().map(|module| module.status).fold(ExitStatus::Proved, ExitStatus::and);
    let text = match args.format {
        TableFormat::Text => {
            let texts = modules.iter().map(|module| render_text(module, &version, style));
            texts.collect::<Vec<_>>().join("\n")
        }
        TableFormat::Json => render_json(&modules, &version, status)?,
    };
    Ok(Output { text, status })
}

/// A module with the results of its cross-check.
struct CrossCheckedModule {
    run: Run,
    certified: Vec<CrossCheck>,
    status: ExitStatus,
}

fn status(run: &Run, certified: &[CrossCheck]) -> ExitStatus {
    let of_one = |query: &CrossCheck| match query.outcome {
        CrossCheckOutcome::Agreed => ExitStatus::Proved,
        CrossCheckOutcome::GaveUp(_) | CrossCheckOutcome::Stopped => ExitStatus::Undecided,
        CrossCheckOutcome::Disagreement => ExitStatus::Internal,
    };
    certified.iter().map(of_one).fold(search_status(run), ExitStatus::and)
}

/// The number of queries with each result.
#[derive(Clone, Copy, Default, Serialize, JsonSchema)]
struct Tally {
    questions: usize,
    obligations: usize,
    agreed: usize,
    gave_up: usize,
    disagreed: usize,
    time_ms: f64,
}

impl Tally {
    fn add(&mut self, query: &CrossCheck) {
        self.questions += 1;
        self.obligations += query.n_obligations;
        self.time_ms += millis(query.time);
        match query.outcome {
            CrossCheckOutcome::Agreed => self.agreed += 1,
            CrossCheckOutcome::GaveUp(_) | CrossCheckOutcome::Stopped => self.gave_up += 1,
            CrossCheckOutcome::Disagreement => self.disagreed += 1,
        }
    }
}

/// Tallies the results by kind of obligation, and in total under `all`.
fn tallies(certified: &[CrossCheck]) -> IndexMap<&'static str, Tally> {
    let mut tallies: IndexMap<&'static str, Tally> = IndexMap::new();
    for query in certified {
        tallies.entry(query.kind).or_default().add(query);
    }
    let mut all = Tally::default();
    for query in certified {
        all.add(query);
    }
    tallies.insert("all", all);
    tallies
}

fn render_text(module: &CrossCheckedModule, version: &str, style: Style) -> String {
    let run = &module.run;
    let mut out = module_diagnostics(&run.problem, &run.problem.diagnostics, style);
    let _ = writeln!(out, "{}: Z3: {}", run.problem.file.display(), line_without_kernel(run));
    let tallies = tallies(&module.certified);
    if style.detail > 0 {
        let _ = writeln!(
            out,
            "{:14} {:>9} {:>11} {:>7} {:>8} {:>9} {:>8}",
            "kind", "queries", "obligations", "agreed", "gave up", "disagreed", "seconds"
        );
        for (kind, tally) in &tallies {
            let _ = writeln!(
                out,
                "{kind:14} {:>9} {:>11} {:>7} {:>8} {:>9} {:>8.2}",
                tally.questions,
                tally.obligations,
                tally.agreed,
                tally.gave_up,
                tally.disagreed,
                tally.time_ms / 1000.0
            );
        }
        for query in &module.certified {
            let line = match &query.outcome {
                CrossCheckOutcome::Agreed if style.detail < 2 => continue,
                CrossCheckOutcome::Agreed => "agreed".to_owned(),
                CrossCheckOutcome::GaveUp(reason) => format!("gave up: {reason}"),
                CrossCheckOutcome::Disagreement => "DISAGREES: cvc5 found a model".to_owned(),
                CrossCheckOutcome::Stopped => "stopped".to_owned(),
            };
            let _ = writeln!(out, "  {} {line} [{:.2} s]", query.id, query.time.as_secs_f64());
        }
    }
    let all = tallies.get("all").copied().unwrap_or_default();
    let word = if module.status == ExitStatus::Internal {
        "DISAGREEMENT"
    } else if all.agreed == all.questions && all.questions > 0 {
        "AGREED"
    } else {
        "NOT ALL AGREED"
    };
    let queries = if all.questions == 1 { "query" } else { "queries" };
    let _ = writeln!(
        out,
        "{word}: {version} agrees on {} of {} {queries}, covering {}",
        all.agreed,
        all.questions,
        counted(all.obligations, "obligation"),
    );
    out
}

/// The report of `certify --format json`.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Report<'a> {
    /// Incremented on each incompatible change to this format.
    schema_version: u32,
    /// The name and version of the second solver.
    second_solver: &'a str,
    /// The exit code of the run.
    exit_code: u8,
    modules: Vec<Module<'a>>,
}

/// The result for one file.
#[derive(Serialize, JsonSchema)]
struct Module<'a> {
    /// The file as the user named it.
    file: String,
    /// The exit code for this file alone.
    exit_code: u8,
    kinds: IndexMap<&'static str, Tally>,
    questions: Vec<Question<'a>>,
}

/// A query to the second solver.
#[derive(Serialize, JsonSchema)]
struct Question<'a> {
    id: &'a str,
    kind: &'a str,
    obligations: usize,
    #[schemars(extend("enum" = schema_enums::CROSS_CHECK_RESULTS))]
    opinion: &'static str,
    reason: Option<&'a str>,
    time_ms: f64,
}

fn render_json(modules: &[CrossCheckedModule], version: &str, status: ExitStatus) -> Result<String> {
    let modules = modules
        .iter()
        .map(|module| Module {
            file: module.run.problem.file.display().to_string(),
            exit_code: module.status.code(),
            kinds: tallies(&module.certified),
            questions: module.certified.iter().map(query_json).collect(),
        })
        .collect();
    let report = Report { schema_version: 1, second_solver: version, exit_code: status.code(), modules };
    Ok(serde_json::to_string_pretty(&report)? + "\n")
}

fn query_json(query: &CrossCheck) -> Question<'_> {
    let CrossCheck { id, kind, n_obligations, outcome: second, time } = query;
    let (keyword, reason) = match second {
        CrossCheckOutcome::Agreed => ("agreed", None),
        CrossCheckOutcome::GaveUp(reason) => ("gave-up", Some(reason.as_str())),
        CrossCheckOutcome::Disagreement => ("disagreed", None),
        CrossCheckOutcome::Stopped => ("stopped", None),
    };
    Question { id, kind, obligations: *n_obligations, opinion: keyword, reason, time_ms: millis(*time) }
}
