//! `paxprove try`: judges conjuncts together with the properties of a module, and with `--write` saves them.

use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context as _, Result};
use audit::run::Run;
use describe::Request;
use describe::conjuncts::{AnswersSoFar, Shown, Written, render_json, render_rest};
use engine::conjuncts::skeleton::OpenStep;
use engine::conjuncts::{Judgment, judge_with};
use engine::options::Options;
use problem::Problem;
use problem::select::Selection;
use problem::source::ProofRequest;
use project::configuration::module_path;
use project::files::{self, InputKind};
use project::load::load_configured;
use report::text::Style;
use resources::event::Event;
use sorted_prover::answers::{Judged, Judging};
use sorted_prover::solving::Solving;
use verdict::Policy;
use verdict::exit::ExitStatus;
use verdict::gate::Demand;

use super::mcp::Details;
use super::stored_report::StoredReport;
use super::{Output, open_step};
use crate::args::{AnswerFormat, Conjuncts, Try};
use crate::emit;
use crate::progress::ProgressWatcher;
use crate::prover::session;
use crate::supervisor::Supervisor;

/// Judges the conjuncts, and reports the answers.
pub fn run(args: &Try, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let conjuncts = texts(&args.given)?;
    let loaded = load_configured(&args.file, &args.include, args.config.as_deref())?;
    super::note_ignored_modules(&args.file, &loaded.sources, &loaded.root)?;
    super::warn_of_ignored_code(&loaded.diagnostics)?;

    // An action that is never enabled does not bear on the conjuncts; `prove` reports it.
    let options = Options {
        jobs: args.jobs,
        rlimit: args.rlimit,
        search: args.search,
        memory: args.memory,
        allows_dead_actions: true,
        ..Options::default()
    };
    let session = session(supervisor, options, args.caching.open()?)?;

    let (file, include, config) = (module_path(&args.file), args.include.clone(), args.config.clone());
    let wanted = ProofRequest { files: vec![file.clone()], include, config, ..ProofRequest::default() };
    let stored_steps =
        session.cache().and_then(|cache| Some((open_step::entry(&wanted, &conjuncts)?, cache)));
    let cache = session.cache().filter(|_| !args.write && !args.skeleton && style.detail <= 1);
    let stored = cache.and_then(|cache| {
        Some((StoredReport::new(wanted, format!("{args:?} {conjuncts:?} {style:?}"))?, cache))
    });
    if let Some(output) = stored.as_ref().and_then(|(stored, cache)| stored.load(cache)) {
        return Ok(output);
    }

    let mut watcher = ProgressWatcher::new(supervisor);
    let on_event = |event: Event<'_>| watcher.on_event(event);

    let (is_human, shown) =
        (args.format == AnswerFormat::Human, Mutex::new((Shown::default(), String::new())));
    let so_far = Arc::new(Mutex::new(AnswersSoFar::default()));
    let on_answer = |problem: &Problem, judged: &Judged| {
        so_far.lock().unwrap_or_else(PoisonError::into_inner).add(problem, judged);
        if is_human && style.detail > 0 {
            let (shown, printed) = &mut *shown.lock().unwrap_or_else(PoisonError::into_inner);
            let text = shown.render(problem, judged, style);
            printed.push_str(&text);
            // If standard output is not writable, writing the report fails too, and says so.
            watcher.suspend(|| drop(super::write_stdout(&text)));
        }
    };
    let solving = Solving { on_answer: &on_answer, ..session.solving(&supervisor.stop, &on_event) };

    let only = Some(Selection::new(&args.only).context("invalid glob in `--only`")?)
        .filter(|it| !it.is_everything());
    let judging = Judging {
        stops_at_counterexample: is_human && !args.all && only.is_none(),
        only,
        keeps_proof: args.write || args.skeleton,
        ..Judging::default()
    };
    let known = Arc::clone(&so_far);
    let last_report = move |reason| {
        let known = known.lock().unwrap_or_else(PoisonError::into_inner);
        let text = if is_human { known.summary(reason) + "\n" } else { known.render_json(reason)? };
        Ok(Output { text, status: known.exit() })
    };
    let judgment = supervisor.with_last_report(last_report, || {
        judge_with(&file, &loaded, &conjuncts, judging, args.waiver.demand(), &solving)
    })?;
    watcher.finish();
    if let Some(cache) = session.cache() {
        cache.finish_run();
    }

    let open = judgment.open_steps();
    if let Some((entry, cache)) = stored_steps.filter(|_| !open.is_empty() && !supervisor.has_stopped()) {
        open_step::store(&entry, cache, &open)?;
    }

    let (backup, proof_file, saved) = save(args, &judgment, &open, supervisor);
    let written = Written { backup: backup.as_deref(), proof_file: proof_file.as_deref() };

    // Only a success is confirmed, and only it can be refused.
    let kernel =
        if judgment.search_status() == ExitStatus::Proved { args.waiver.demand() } else { Demand::Waived };
    let policy = Policy { kernel, ..Policy::default() };
    let request =
        Request { include: args.include.clone(), config: args.config.clone(), policy, ..Request::default() };
    let verdict = describe::judge(&judgment.run, &request);
    let (shown, printed) = shown.into_inner().unwrap_or_else(PoisonError::into_inner);
    let text = match args.format {
        AnswerFormat::Human => render_rest(&judgment, &verdict, shown, &request, written, style),
        AnswerFormat::Json => render_json(&judgment, &verdict, written)?,
    };
    let details = Details::send(|| Details::of_judgment(&judgment, &verdict));

    let status = describe::conjuncts::status(&judgment, &verdict).and(saved);
    if let Some((stored, cache)) = stored.filter(|_| !supervisor.has_stopped()) {
        stored.store(cache, &[judgment.run], &Output { text: printed + &text, status }, details);
    }
    Ok(Output { text, status })
}

/// Writes what `--write` and `--skeleton` ask for. Returns the names of the backup and of the proof file, and the status.
fn save(
    args: &Try,
    judgment: &Judgment,
    open: &[OpenStep],
    supervisor: &Supervisor,
) -> (Option<String>, Option<String>, ExitStatus) {
    let reported = |result: Result<Option<String>>| match result {
        Ok(text) => (text, ExitStatus::Proved),
        Err(error) => (None, emit::report_error(Err(error))),
    };
    let (skeleton, of_skeleton) =
        reported((args.skeleton && !open.is_empty()).then(|| judgment.with_skeleton(open)).transpose());
    let is_saved = args.write || skeleton.is_some();
    let edited =
        skeleton.or_else(|| annotate::conjuncts::with_new_conjuncts(judgment).filter(|_| args.write));
    let (backup, of_module) = emit::save_module(&judgment.run.problem, edited.as_deref());

    // The table of a run that was cut off may lack cells that the file has.
    let is_kept = is_saved && of_module == ExitStatus::Proved && !supervisor.has_stopped();
    let (proof_file, of_proof) = reported(if is_kept { keep_proof(&judgment.run) } else { Ok(None) });
    (backup, proof_file, of_skeleton.and(of_module).and(of_proof))
}

/// The conjuncts of the command line, and then those of `--from`.
pub(super) fn texts(given: &Conjuncts) -> Result<Vec<String>> {
    let of_file = given.from.as_deref().map(read_conjuncts).transpose()?;
    Ok([given.conjuncts.clone(), of_file.unwrap_or_default()].concat())
}

/// The items of a file of conjuncts.
fn read_conjuncts(file: &Path) -> Result<Vec<String>> {
    let text = files::read(file, InputKind::Source)
        .and_then(|bytes| lang::decode::source(&bytes))
        .with_context(|| format!("cannot read `{}`", file.display()))?;
    Ok(problem::conjuncts::fragment::items(&text))
}

/// Writes the proof file of a run, if it has a table. Returns the name of that file.
fn keep_proof(run: &Run) -> Result<Option<String>> {
    Ok(engine::kept::write(run)?.map(|path| path.display().to_string()))
}
