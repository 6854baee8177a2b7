//! `paxprove DIR`: proves every model under a folder, and ends with a table.

use std::collections::VecDeque;
use std::fs;
use std::io::{self, Write as _};
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use anyhow::{Result, bail};
use audit::run::Run;
use engine::folder::{self, Entry, Model, Skipped};
use engine::session::Session;
use problem::source::ProofRequest;
use project::configuration::module_path;
use report::folder::{Row, exit_status, render_skipped, render_table, summary};
use report::text::{self, Printed, Style};
use verdict::exit::ExitStatus;

use super::known_runs::KnownRuns;
use super::{ProveSettings, prove_files};
use crate::args::{Prove, ReportFormat};
use crate::commands::mcp::Details;
use crate::commands::{Output, write_stdout};
use crate::prover::session;
use crate::supervisor::Supervisor;

/// Whether an argument names a folder. `Foo` means `Foo.tla` if that exists too.
pub(super) fn is_folder(argument: &Path) -> bool {
    module_path(argument).is_dir()
}

/// The results for the models so far.
#[derive(Default)]
struct Results {
    rows: Vec<Row>,
    /// The runs, without those that have found the violation that was expected.
    runs: Vec<Run>,
    /// The names of the models that have not been begun.
    waiting: VecDeque<String>,
    /// What gets no run, and no run has read.
    skipped: Vec<Skipped>,
}

/// Proves the models of all folders. Each that fails gets its report at once, and each other its warnings.
pub(super) fn run(args: &Prove, style: Style, supervisor: &Supervisor) -> Result<Output> {
    reject_options_of_files(args)?;
    let (mut entries, mut skipped) = (Vec::new(), Vec::new());
    for folder in &args.input.files {
        entries.extend(folder::entries(folder, &args.input.include, &mut skipped)?);
    }
    let session = session(supervisor, args.solving.options(), args.caching.open()?)?;

    let name = |path: &Path| path.trim_prefix(".").display().to_string();
    let waiting = entries.iter().map(|entry| name(&entry.path)).collect();
    let results = Arc::new(Mutex::new(Results { waiting, skipped, ..Results::default() }));
    for Entry { path, model } in entries {
        let name = name(&path);
        lock(&results).waiting.pop_front();
        let proved = model.and_then(|model| {
            let known = KnownRuns::default();
            let last_report = {
                let known = known.clone();
                let results = Arc::clone(&results);
                let args = args.clone();
                let name = name.clone();
                let model = model.clone();
                move |reason| {
                    let mut results = lock(&results);
                    results.add(&args, &name, &model, known.take_stopped(reason), style)?;
                    results.report(&args, style)
                }
            };
            let runs = supervisor
                .with_last_report(last_report, || prove_model(args, &model, known, &session, supervisor))?;
            Ok((runs, model))
        });

        match proved {
            Ok((runs, model)) => lock(&results).add(args, &name, &model, runs, style)?,
            Err(error) => {
                let message = format!("{error:#}");
                writeln!(io::stderr(), "error: `{name}`: {message}")?;
                let mut results = lock(&results);
                results.runs.push(folder::failed_run(&path, &message));
                results.rows.push(Row::of_error(name, message));
            }
        }
    }
    lock(&results).report(args, style)
}

fn lock(results: &Mutex<Results>) -> MutexGuard<'_, Results> {
    results.lock().unwrap_or_else(PoisonError::into_inner)
}

fn is_human(args: &Prove) -> bool {
    args.output.reporting.format == ReportFormat::Human
}

impl Results {
    /// Adds the runs for a model, and prints their reports.
    fn add(&mut self, args: &Prove, name: &str, model: &Model, runs: Vec<Run>, style: Style) -> Result<()> {
        let request = super::request(args, &wanted(args, model), style);
        if runs.is_empty() {
            self.rows.push(Row::of_untried(name.to_owned()));
        }
        for mut run in runs {
            let read: Vec<_> =
                run.problem.sources.files.iter().flat_map(|it| fs::canonicalize(&it.name)).collect();
            self.skipped.retain(|it| !fs::canonicalize(&it.path).is_ok_and(|path| read.contains(&path)));
            let property = model.violates.as_ref().filter(|_| run.model.is_some());
            let is_expected = property.is_some_and(|it| folder::expect_violation(&mut run, it));
            let verdict = describe::judge(&run, &request);
            let row = Row::of(name.to_owned(), &verdict, is_expected);
            if is_human(args) && style.detail > u8::from(row.status == ExitStatus::Proved) {
                write_stdout(&(text::render(&verdict, &Printed::default(), style) + "\n"))?;
            } else if is_human(args) && style.detail > 0 {
                write_stdout(&text::diagnostics(&verdict, &verdict.warnings(), style))?;
            }
            self.rows.push(row);
            if !is_expected {
                self.runs.push(run);
            }
        }
        Ok(())
    }

    /// The report for all models.
    fn report(&mut self, args: &Prove, style: Style) -> Result<Output> {
        let Self { rows, runs, waiting, skipped } = self;
        rows.extend(waiting.drain(..).map(Row::of_untried));

        let request = super::request(args, &args.input.wanted(&[]), style);
        let verdicts = describe::judge_all(runs, &request);
        let Output { text, status } = super::report_verdicts(runs, &verdicts, &request, &args.output, style)?;
        let summary = summary(rows, skipped.len());
        Details::send(|| Details::of_verdicts(&verdicts).with_verdict(&summary));
        let mut table = if style.detail > 0 && !rows.is_empty() { render_table(rows) } else { String::new() };
        if style.detail > 0 {
            table.extend(skipped.iter().map(|it| render_skipped(&it.path, it.reason)));
        }

        // Only a report that could not be written adds to the status of the rows.
        let of_files = if status == ExitStatus::Usage { status } else { ExitStatus::Proved };
        let text = if is_human(args) { table + &summary } else { text };
        Ok(Output { text, status: exit_status(rows).and(of_files) })
    }
}

fn reject_options_of_files(args: &Prove) -> Result<()> {
    if let Some(file) = args.input.files.iter().find(|it| !is_folder(it)) {
        bail!("`{}` is no folder; pass either folders or files", file.display());
    }
    let options = [
        ("--config", args.input.config.is_some()),
        ("--invariant", !args.input.invariants.is_empty()),
        ("--only", !args.solving.only.is_empty()),
        ("--shard", args.shard.is_some()),
        ("--save", args.save.is_some()),
        ("--write", args.write),
        ("--certificate", args.kernel.certificate.is_some()),
    ];
    if let Some((option, _)) = options.iter().find(|(_, is_given)| *is_given) {
        bail!("`{option}` needs files, not a folder");
    }
    Ok(())
}

fn wanted(args: &Prove, model: &Model) -> ProofRequest {
    ProofRequest { files: vec![model.module.clone()], config: model.config.clone(), ..args.input.wanted(&[]) }
}

/// The runs for the modules of a model's file, with the kernel's results.
fn prove_model(
    args: &Prove,
    model: &Model,
    known: KnownRuns,
    session: &Session,
    supervisor: &Supervisor,
) -> Result<Vec<Run>> {
    let settings = ProveSettings { is_unconfigured: model.is_unconfigured, known, ..ProveSettings::of(args) };
    prove_files(session, &wanted(args, model), &settings, supervisor)
}
