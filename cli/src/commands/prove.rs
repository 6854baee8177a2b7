//! `paxprove prove`: proves the theorems of modules.

mod certificate;
mod folder;
mod known_runs;
mod stream;

use std::io::{self, Write as _};
use std::path::Path;

use anyhow::{Context, Result, ensure};
use audit::recheck::recheck;
use audit::run::{Run, search_status};
use cache::Cache;
use describe::findings::obligation_counterexample;
use describe::{Request, judge_all};
use engine::driver;
use engine::options::Options;
use engine::saved::{RunParameters, SavedProof, SavedRun};
use engine::session::Session;
use problem::select::Selection;
use problem::shard::{Shard, Shards};
use problem::source::ProofRequest;
use problem::written::StepOptions;
use project::configuration::ApalacheOptions;
use project::files;
use report::json;
use report::text::Style;
use resources::Resources;
use resources::event::Event;
use sorted_prover::decomposed::{PLAIN, RECHECKS};
use sorted_prover::evidence::EarlyCounterexample;
use sorted_prover::solving::Solving;
use untyped_prover::written::FAILURE_CODES;
use verdict::exit::ExitStatus;
use verdict::gate::Demand;
use verdict::{Policy, Verdict};

use self::certificate::write_certificate;
use self::known_runs::KnownRuns;
use self::stream::ReportStream;
use super::Output;
use super::mcp::Details;
use super::stored_report::StoredReport;
use crate::args::{CacheOptions, OutputOptions, Prove, ReportFormat};
use crate::progress::ProgressWatcher;
use crate::prover::session;
use crate::supervisor::Supervisor;
use crate::{bundle, emit};

/// Proves each file and reports on all of them.
pub fn run(args: &Prove, style: Style, supervisor: &Supervisor) -> Result<Output> {
    emit::ensure_distinct_files(&args.output.reporting.emit)?;
    if args.input.files.iter().any(|it| folder::is_folder(it)) {
        ensure!(
            args.apalache.options() == ApalacheOptions::default(),
            "`--init`, `--next`, `--cinit` and `--inv` need a module, not a folder"
        );
        return folder::run(args, style, supervisor);
    }
    let mut cache = args.caching.open()?;
    let stored = cache.as_ref().and_then(|_| StoredReport::of(args, style));
    if let Some(output) = stored.as_ref().zip(cache.as_ref()).and_then(|(stored, cache)| stored.load(cache)) {
        return Ok(output);
    }
    if args.save.is_some() {
        cache = Some(cache.unwrap_or_else(Cache::off).recording().with_steps(String::new()));
    }
    let session = session(supervisor, args.solving.options(), cache)?;
    let wanted = args.input.wanted(&args.solving.only);
    let apalache = args.apalache.options();
    let request = request(args, &wanted, style);
    let is_streamed = args.output.reporting.format == ReportFormat::Human && style.detail > 0;
    let stream = ReportStream::new(&request, style);
    let settings = ProveSettings {
        shards: args.shard.and_then(Shards::one),
        apalache,
        stream: is_streamed.then_some(&stream),
        ..ProveSettings::of(args)
    };
    let known = settings.known.clone();
    let last_request = request.clone();
    let output = args.output.clone();
    let last_report = move |reason| report_runs(&known.take_stopped(reason), &last_request, &output, style);
    let runs =
        supervisor.with_last_report(last_report, || prove_files(&session, &wanted, &settings, supervisor))?;

    let mut status = ExitStatus::Proved;
    if let Some(path) = &args.kernel.certificate {
        status = emit::report_error(write_certificate(path, &runs));
    }
    if args.write {
        status = runs.iter().map(|run| emit::keep_proof(run, supervisor)).fold(status, ExitStatus::and);
    }
    let trusted_cache = session.cache().filter(|cache| !cache.is_shared_distrusted());
    if let (Some(path), Some(cache)) = (&args.save, trusted_cache) {
        let asked = RunParameters::new(&runs, &wanted, &args.solving.options());
        let answers = cache.take_record().into_values().collect();
        let proofs = runs.iter().filter_map(SavedProof::of).collect();
        let saved = SavedRun {
            asked,
            shard: args.shard.unwrap_or(Shard::WHOLE),
            answers,
            proofs,
            steps: args.require_steps.then(|| cache.recorded_steps()),
        };
        status = status.and(emit::report_error(saved.write(path)));
    }
    if let Some(cache) = session.cache() {
        io::stderr().write_all(cache.render_summary(style.detail > 1).as_bytes())?;
    }
    let verdicts = judge_all(&runs, &request);
    let mut output = report_verdicts(&runs, &verdicts, &request, &args.output, style)?;
    let (printed_text, rest) = stream.finish(&verdicts);
    if is_streamed {
        output.text = rest;
    }

    let details = Details::send(|| Details::of_verdicts(&verdicts));
    if let Some((stored, cache)) = stored.zip(session.cache()).filter(|_| !supervisor.has_stopped()) {
        stored.store(cache, &runs, &Output { text: printed_text + &output.text, ..output }, details);
    }
    Ok(Output { status: output.status.and(status), ..output })
}

/// What the options of `prove` ask of a report.
fn request(args: &Prove, wanted: &ProofRequest, style: Style) -> Request {
    let options = args.solving.options();
    let policy = policy(args.kernel.demand(), &options, args.require_steps);
    Request {
        apalache: args.apalache.options(),
        policy: Policy { denied: [&args.deny[..], &policy.denied].concat(), ..policy },
        ..report_request(wanted, &options, style.detail > 1)
    }
}

/// The policy of a command whose exit code says whether a module is proved.
pub fn policy(kernel: Demand, options: &Options, requires_steps: bool) -> Policy {
    let denied = FAILURE_CODES.iter().filter(|_| requires_steps).map(|code| (*code).to_owned()).collect();
    Policy { kernel, denied, rejects_deadlock: !options.allows_deadlock, is_check: false }
}

/// Judges some runs, and [reports the verdicts](report_verdicts).
pub fn report_runs(runs: &[Run], request: &Request, options: &OutputOptions, style: Style) -> Result<Output> {
    report_verdicts(runs, &judge_all(runs, request), request, options, style)
}

/// Renders the report for standard output, and writes the `--emit` reports, counterexamples and bug bundles
/// to files. A write error changes the exit code but does not suppress the verdict.
fn report_verdicts(
    runs: &[Run],
    verdicts: &[Verdict],
    request: &Request,
    options: &OutputOptions,
    style: Style,
) -> Result<Output> {
    let mut status = verdict::combined_status(verdicts);
    for (run, verdict) in runs.iter().zip(verdicts).filter(|(_, it)| it.status() == ExitStatus::Internal) {
        status = status.and(emit::report_error(write_bundle(&options.bug_dir, run, verdict, request)));
    }
    for (folder, run) in
        options.counterexamples.iter().flat_map(|folder| runs.iter().map(move |run| (folder, run)))
    {
        status = status.and(emit::report_error(write_counterexamples(folder, run)));
    }
    let reporting = &options.reporting;
    let plain = Style { is_colored: false, ..style };
    let emitted =
        emit::emit_all(reporting, |format| describe::render(format.into(), runs, verdicts, request, plain));
    let text = describe::render(reporting.format.into(), runs, verdicts, request, style)?;
    Ok(Output { text, status: status.and(emitted) })
}

/// Writes a bug bundle for a run with an internal error, and prints its location.
fn write_bundle(bug_dir: &Path, run: &Run, verdict: &Verdict, request: &Request) -> Result<()> {
    let whole = json::render(std::slice::from_ref(verdict), &request.header())?;
    let folder = bundle::write_bundle(bug_dir, run, request.options.rlimit, &whole)?;
    writeln!(io::stderr(), "internal error: the files for a bug report are in `{}`", folder.display())?;
    Ok(())
}

/// Writes the counterexamples of a run as traces in the ITF format, one file for each obligation.
fn write_counterexamples(folder: &Path, run: &Run) -> Result<()> {
    if let Some(itf) = run.model.as_ref().and_then(|outcome| outcome.check.itf.as_ref()) {
        write_trace(folder, &run.problem.ast.name.text, itf)?;
    }
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else { return Ok(()) };
    for (obligation_idx, verdict) in &proof.verdicts.obligations {
        let Some(found) = obligation_counterexample(run, decomposition, *obligation_idx, verdict) else {
            continue;
        };
        let id = &decomposition.tree.obligations[*obligation_idx].id;
        write_trace(folder, id, &found.itf)?;
    }
    Ok(())
}

fn write_trace(folder: &Path, name: &str, itf: &serde_json::Value) -> Result<()> {
    let path = folder.join(resources::query_file_name(name)).with_extension("itf.json");
    let text = serde_json::to_string_pretty(itf)? + "\n";
    files::write(&path, text)
}

/// Collects the options that reports include, for a command that does not ask the kernel.
pub fn report_request(wanted: &ProofRequest, options: &Options, is_whole: bool) -> Request {
    let ProofRequest { files: _, include, invariants, config, only } = wanted.clone();
    Request {
        include,
        invariants,
        config,
        only,
        options: options.clone(),
        show_all: is_whole,
        policy: Policy::without_kernel(),
        ..Request::default()
    }
}

/// Settings of a proof run other than the solver options.
#[derive(Clone, Debug, Default)]
pub struct ProveSettings<'a> {
    /// The shards (subsets of the obligations) to prove; all if `None`.
    pub shards: Option<Shards>,
    /// Whether the solver rechecks the obligations that decomposition discharged.
    pub is_rechecked: bool,
    /// How written proofs are checked.
    pub steps: StepOptions,
    /// Whether the configuration beside a module is left out.
    pub is_unconfigured: bool,
    /// What the kernel must check; if `None`, it is not asked.
    pub kernel: Option<Demand>,
    /// Whether the proofs are to be kept.
    pub wants_certificate: bool,
    /// The behaviors that the command line names.
    pub apalache: ApalacheOptions,
    /// The proofs to start from.
    pub proofs: &'a [SavedProof],
    /// Prints results as they are found, if they are wanted before the report.
    pub stream: Option<&'a ReportStream<'a>>,
    /// Receives each run when it is finished.
    pub known: KnownRuns,
}

impl ProveSettings<'_> {
    /// The settings that `prove` has for a file and for a folder alike.
    fn of(args: &Prove) -> Self {
        Self {
            steps: args.step_options(),
            is_rechecked: args.recheck,
            kernel: Some(args.kernel.demand()),
            wants_certificate: args.write,
            ..Self::default()
        }
    }
}

/// Proves the selected obligations of each file, without a cache.
pub fn prove_uncached(wanted: &ProofRequest, options: &Options, supervisor: &Supervisor) -> Result<Vec<Run>> {
    prove_files(&session(supervisor, options.clone(), None)?, wanted, &ProveSettings::default(), supervisor)
}

/// Proves the selected obligations of each file, using the cache.
pub fn prove_cached(
    wanted: &ProofRequest,
    options: &Options,
    caching: &CacheOptions,
    kernel: Demand,
    supervisor: &Supervisor,
) -> Result<Vec<Run>> {
    let session = session(supervisor, options.clone(), caching.open()?)?;
    let runs = prove_files(
        &session,
        wanted,
        &ProveSettings { kernel: Some(kernel), ..ProveSettings::default() },
        supervisor,
    )?;
    if let Some(cache) = session.cache() {
        io::stderr().write_all(cache.render_summary(false).as_bytes())?;
    }
    Ok(runs)
}

/// Proves the selected obligations of each file in the given session, showing progress.
pub fn prove_files(
    session: &Session,
    wanted: &ProofRequest,
    settings: &ProveSettings<'_>,
    supervisor: &Supervisor,
) -> Result<Vec<Run>> {
    let ProveSettings {
        shards, is_rechecked, is_unconfigured, apalache, proofs, stream, steps, known, ..
    } = settings;
    let extras = if *is_rechecked { RECHECKS } else { PLAIN };
    let selection = Selection::new(&wanted.only).context("invalid glob in `--only`")?;
    let selection = selection.in_shards(shards.clone());
    let mut watcher = ProgressWatcher::new(supervisor);
    let on_event = |event: Event<'_>| watcher.on_event(event);
    let on_counterexample = |found: EarlyCounterexample<'_>| {
        stream.inspect(|stream| stream.print(found, &watcher));
    };
    for file in &wanted.files {
        if !session.cache().is_some_and(|cache| cache.has_seen(file)) {
            session.warm_up();
        }
        watcher.start_phase(&format!("proving {}", file.display()));
        let stop = supervisor.next_file_stop();
        let solving = Solving {
            on_counterexample: &on_counterexample,
            steps: *steps,
            ..session.solving(&stop, &on_event)
        };
        let n_earlier = known.len();
        known.begin_reading(file);
        let problems = if *is_unconfigured {
            problem::source::read_unconfigured(file, wanted)?
        } else {
            problem::source::read_all_with(file, wanted, apalache)?
        };
        for mut problem in problems {
            // The proof may be slow, so the result of the model check is printed first.
            let model = driver::check_model(&mut problem, &solving);
            if let Some((stream, outcome)) = stream.zip(model.as_ref()) {
                stream.print_model(&problem, outcome, &watcher);
            }
            known.begin(Run::unproved(problem.afresh(), model));
            // After an interrupt, the remaining files get no obligations and are reported as not tried.
            let saved =
                proofs.iter().find(|it| it.file == problem.file && it.module == problem.ast.name.text);
            let stored = saved.map(|it| it.proof.clone());

            let unnamed = problem.unnamed.clone();
            let on_proof = |theorem: &str| watcher.show_proof(&unnamed.describe(theorem));
            let shown =
                Solving { resources: Resources { on_proof: &on_proof, ..solving.resources }, ..solving };
            let request = driver::Request {
                stored,
                kernel: settings.kernel.unwrap_or(Demand::Waived),
                wants_certificate: settings.wants_certificate,
                ..driver::Request::new(problem, extras)
            };
            let mut run = driver::prove_with_premises(request, &selection, &shown)?;
            if *is_rechecked {
                recheck(&mut run, &solving)?;
            }
            known.finish(run);
        }
        // `--only` may match in just one of the file's modules; omit the others.
        known.prefer(n_earlier, |run| search_status(run) != ExitStatus::NothingSelected);
        if let Some(cache) = session.cache() {
            cache.mark_seen(file);
        }
    }
    if let Some(cache) = session.cache() {
        cache.finish_run();
    }
    watcher.finish();
    Ok(known.take())
}
