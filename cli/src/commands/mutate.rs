//! `paxprove mutate`: mutation testing, which finds the changes to a spec that its theorems do not detect.

use std::fmt::Write as _;
use std::path::PathBuf;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

use anyhow::{Context, Error, Result};
use audit::run::search_status;
use budget::stop::Reason;
use describe::line_without_kernel;
use describe::mutate::{self, MutationResults};
use engine::options::Options;
use problem::select::Selection;
use report::text::Style;
use resources::event::unwatched;
use studies::mutate::Mutant;
use studies::mutate::record::{MutationLog, RecordedOutcomes, key};
use studies::mutate::run::{
    Fate, MutantResult, MutationOptions, MutationTarget, prepare_target, run_mutants,
};
use verdict::exit::ExitStatus;

use super::Output;
use crate::args::{Format, Mutate};
use crate::progress::{ProgressCounter, ProgressForm};
use crate::prover::session;
use crate::supervisor::Supervisor;

/// Checks the mutants of each file.
pub fn run(args: &Mutate, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let selection = Selection::new(&args.only).context("invalid glob in `--only`")?;
    let session = session(supervisor, options(args), None)?;
    session.warm_up();
    let solving = session.solving(&supervisor.stop, &unwatched);
    let judging = MutationOptions { solving, is_exhaustive: args.exhaustive };
    let mut notes = String::new();
    let (known, log) = open_logs(args, &mut notes)?;
    let log = Mutex::new(log);
    let mut subjects: Vec<MutationTarget> = Vec::new();
    for file in &args.input.files {
        let loaded = problem::source::load_main(file, &args.input.wanted(&[]))?;
        super::warn_of_ignored_code(&loaded.module.diagnostics)?;
        super::note_ignored_modules(file, &loaded.module.sources, &loaded.module.root)?;
        subjects.push(prepare_target(file, loaded, &judging)?);
    }
    let mut status = ExitStatus::Proved;
    let mut outcomes = Vec::new();
    let mut text = notes;
    for subject in &subjects {
        let selected = |mutant: &&Mutant| selection.selects(&mutant.name, Some(&mutant.definition));
        let mutants: Vec<&Mutant> =
            subject.mutants.iter().filter(selected).take(args.limit.unwrap_or(usize::MAX)).collect();
        if !subject.is_proved() {
            text.push_str(&render_unproved(subject, args, style));
            status = status.and(search_status(&subject.run)).and(ExitStatus::Undecided);
            if !args.list {
                continue;
            }
        }
        if mutants.is_empty() {
            status = status.and(ExitStatus::NothingSelected);
        }
        let judged = if args.list {
            vec![None; mutants.len()]
        } else {
            check_mutants(subject, &mutants, &judging, &known, &log, supervisor.form)?
        };
        outcomes.push(MutationResults { subject, mutants: mutants.into_iter().zip(judged).collect() });
    }
    if !args.list {
        status = outcomes.iter().map(|outcome| outcome_status(outcome, args)).fold(status, ExitStatus::and);
    }
    match args.format {
        Format::Json => text = mutate::render_json(&outcomes, status.code())?,
        Format::Human | Format::Short => {
            for outcome in &outcomes {
                let report = match args.format {
                    _ if args.list => mutate::list(outcome),
                    Format::Human => mutate::render_text(outcome, style.detail),
                    Format::Short | Format::Json => mutate::render_short(outcome),
                };
                text.push_str(&outcome.subject.run.problem.unnamed.describe(&report));
            }
        }
    }
    Ok(Output { text, status })
}

/// Extracts the options that `mutate` shares with `prove`.
fn options(args: &Mutate) -> Options {
    Options { seed: args.seed, search: args.search, ..args.limits.options() }
}

/// Reads the earlier outcomes for `--resume`, and opens the log for new outcomes.
fn open_logs(args: &Mutate, notes: &mut String) -> Result<(RecordedOutcomes, Option<MutationLog>)> {
    if args.list {
        return Ok((RecordedOutcomes::default(), None));
    }
    if let Some(path) = &args.resume {
        let known = RecordedOutcomes::read(path)?;
        for line in &known.damaged {
            let _ = writeln!(notes, "{}:{line}: skipped a malformed line", path.display());
        }
        let log = MutationLog::append(path, &known)?;
        return Ok((known, Some(log)));
    }
    let log = args.out.as_ref().map(|path: &PathBuf| MutationLog::create(path)).transpose()?;
    Ok((RecordedOutcomes::default(), log))
}

/// Renders the report for a spec that is not proved, whose mutants would therefore be uninformative.
fn render_unproved(subject: &MutationTarget, args: &Mutate, style: Style) -> String {
    let run = &subject.run;
    let mut out = String::new();
    if style.detail > 0 {
        out.push_str(&describe::module_diagnostics(&run.problem, &run.problem.diagnostics, style));
    }
    let conclusion = line_without_kernel(run);
    let _ = writeln!(out, "{}: {conclusion}", run.problem.file.display());
    if run.proof.is_some() {
        let _ = writeln!(
            out,
            "mutation testing needs a proved spec, and this one is not proved with `--rlimit {}`",
            args.limits.rlimit.unwrap_or_default()
        );
    }
    out
}

/// Returns the outcome of each mutant, checking those that have no earlier outcome.
fn check_mutants(
    subject: &MutationTarget,
    mutants: &[&Mutant],
    judging: &MutationOptions<'_>,
    known: &RecordedOutcomes,
    log: &Mutex<Option<MutationLog>>,
    progress: ProgressForm,
) -> Result<Vec<Option<MutantResult>>> {
    let sources = &subject.run.problem.sources;
    let keys: Vec<String> = mutants.iter().map(|mutant| key(sources, mutant, judging)).collect();
    let mut judged: Vec<Option<MutantResult>> = keys.iter().map(|key| known.look_up(key).cloned()).collect();
    let open: Vec<usize> = (0..mutants.len()).filter(|idx| judged[*idx].is_none()).collect();
    let wanted: Vec<&Mutant> = open.iter().map(|idx| mutants[*idx]).collect();
    let counter = ProgressCounter::new(progress, wanted.len());
    let n_survivors = AtomicUsize::new(0);
    let failure: Mutex<Option<Error>> = Mutex::default();
    let on_done = |position: usize, done: &MutantResult| {
        let n_before = n_survivors.fetch_add(usize::from(done.fate == Fate::Survives), Ordering::Relaxed);
        let n_now = n_before + usize::from(done.fate == Fate::Survives);
        counter.done(&format!("{n_now} survive; {} {}", wanted[position].name, done.fate.word()));
        let mut log = log.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(Err(error)) =
            log.as_mut().map(|log| log.add(sources, wanted[position], &keys[open[position]], done))
        {
            failure.lock().unwrap_or_else(PoisonError::into_inner).get_or_insert(error);
            // Stop, because further outcomes could not be saved.
            judging.solving.stop.set(Reason::Asked);
        }
    };
    let found = run_mutants(subject, &wanted, judging, &on_done);
    counter.finish();
    if let Some(error) = failure.into_inner().unwrap_or_else(PoisonError::into_inner) {
        return Err(error);
    }
    for (idx, found) in open.into_iter().zip(found) {
        judged[idx] = found;
    }
    Ok(judged)
}

/// Returns the exit status for one file.
fn outcome_status(outcome: &MutationResults<'_>, args: &Mutate) -> ExitStatus {
    let has_disagreement = [false, true]
        .into_iter()
        .any(|is_implied| outcome.with_outcome(Fate::Disagreement, is_implied).next().is_some());
    let wanted = args.min_score.map(|percent| usize::try_from(percent).unwrap_or(usize::MAX) * 10);
    let is_below = wanted.is_some_and(|wanted| outcome.total().score().is_some_and(|score| score < wanted));
    if has_disagreement {
        ExitStatus::Internal
    } else if outcome.n_not_run() > 0 {
        ExitStatus::Undecided
    } else if is_below {
        ExitStatus::Regressed
    } else {
        ExitStatus::Proved
    }
}
