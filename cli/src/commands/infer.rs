//! `paxprove infer`: infers conjuncts that make an invariant inductive, and with `--write` adds them to the
//! module.
//!
//! Invariant: a module is overwritten only after its new text is proved and a backup is made.

use std::slice::from_ref;
use std::time::Duration;

use annotate::InferenceOutcome;
use anyhow::Result;
use audit::run::Run;
use describe::infer::{InferenceReport, render_json, render_short, render_text, status};
use describe::{Request, module_diagnostics};
use engine::driver;
use engine::options::Options;
use engine::session::Session;
use problem::source::ProofRequest;
use report::text::Style;
use resources::event::Event;
use verdict::Policy;
use verdict::exit::ExitStatus;

use super::Output;
use crate::args::{Format, Infer};
use crate::emit;
use crate::progress::ProgressWatcher;
use crate::prover::worker_command;
use crate::supervisor::Supervisor;

/// The memory limit of paxprove itself, in megabytes.
const MEMORY_MB: u32 = 4096;

/// Runs invariant inference and reports the result.
pub fn run(args: &Infer, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let (include, invariants, config) = (args.include.clone(), args.invariants.clone(), args.config.clone());
    let wanted = ProofRequest { include, invariants, config, ..ProofRequest::default() };
    let mut problem = problem::source::read_main(&args.file, &wanted)?;

    super::note_ignored_modules(&args.file, &problem.sources, &problem.ast)?;
    if problem.has_errors() && problem.model.is_none() {
        let text = module_diagnostics(&problem, &problem.diagnostics, style);
        return Ok(Output { text, status: ExitStatus::Usage });
    }
    super::warn_of_ignored_code(&problem.diagnostics)?;
    supervisor.handle_interrupts()?;
    let options = Options { jobs: args.jobs, ..Options::default() };
    // The search enforces its own time limit; work that overruns it by far is abandoned.
    supervisor.set_limits(&Options {
        timeout: args.seconds.saturating_add(options.timeout),
        memory: MEMORY_MB,
        ..options.clone()
    });
    let session = Session::new(options, worker_command()?, args.caching.open()?);
    let mut watcher = ProgressWatcher::new(supervisor);
    let on_event = |event: Event<'_>| match event {
        // The search reports its own phases.
        Event::Phase(_) => {}
        Event::Expected(_) | Event::Started(_) | Event::Done(..) | Event::Asked(_) => watcher.on_event(event),
    };
    let search = infer::Options {
        time: Duration::from_secs(args.seconds.into()),
        size: args.size,
        n_names: args.names.into(),
        n_literals: args.literals.into(),
        seed: args.seed,
    };
    let solving = session.solving(&supervisor.stop, &on_event);
    let model = driver::check_model(&mut problem, &solving);
    let checked = Run::unproved(problem, model);
    if checked.problem.typed.is_none()
        || checked.model.as_ref().is_some_and(|it| it.is_violated() || it.status == ExitStatus::Internal)
    {
        watcher.finish();
        return report_model(args, &checked, style);
    }
    let problem = checked.problem;
    let policy = Policy { kernel: args.waiver.demand(), ..Policy::default() };
    let answer = annotate::infer(&problem, &solving, search, policy.kernel, args.write, &|phase| {
        watcher.start_phase(phase);
    })?;
    let verdict =
        answer.proof_run().map(|run| describe::judge(run, &Request { policy, ..Request::default() }));
    watcher.finish();
    session.cache().inspect(|cache| cache.finish_run());

    let change = match &answer.outcome {
        InferenceOutcome::Invariant(found) => Some(&found.change),
        InferenceOutcome::Partial(_) => answer.lemmas.as_ref().filter(|_| args.partial),
        InferenceOutcome::AlreadyProved(_) | InferenceOutcome::Violation(_) => None,
    };
    let original = &problem.sources.files[problem.ast.span.file].text;
    let edited = change.filter(|_| args.write).map(|change| change.apply(original));
    let (backup, saved) = emit::save_module(&problem, edited.as_deref());
    let kept = answer.proof_run().filter(|_| args.write && saved == ExitStatus::Proved);
    let saved = kept.map_or(saved, |run| emit::keep_proof(run, supervisor));
    let file = problem.file.display().to_string();
    let inference = InferenceReport {
        file: &file,
        answer: &answer,
        verdict: verdict.as_ref(),
        written: backup.as_deref(),
    };
    let text = match args.format {
        Format::Human => problem.unnamed.describe(&render_text(inference, style)),
        Format::Short => problem.unnamed.describe(&render_short(inference)),
        Format::Json => render_json(inference, &problem)?,
    };
    Ok(Output { text, status: status(inference).and(saved) })
}

/// Reports a module whose model check failed, or that has no sorts, as `prove` does.
fn report_model(args: &Infer, run: &Run, style: Style) -> Result<Output> {
    let verdict = describe::judge(run, &Request::default());
    let render = |form| describe::render(form, from_ref(run), from_ref(&verdict), &Request::default(), style);
    let text = match args.format {
        Format::Human => render(describe::OutputFormat::Human)?,
        Format::Short => render(describe::OutputFormat::Short)?,
        Format::Json => {
            describe::infer::render_model_check_json(&run.problem.file.display().to_string(), run, &verdict)?
        }
    };
    Ok(Output { text, status: verdict.status() })
}
