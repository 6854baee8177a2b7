//! `paxprove model-check`: explores the reachable states of one finite model.
//!
//! With a TLC configuration, it checks the configured model (`configured`). Without one, it derives a small
//! finite instance from the module's sorts (`typed`).
//!
//! Invariant: the exit code is 0 only if every requested property was checked.

mod configured;
mod dump;
mod export;
mod huge_pages;
mod identity;
mod instance;
pub(crate) mod json;
mod liveness;
mod notation;
mod picture;
mod sorts;
mod storage;
mod text;
pub mod tlc;
mod typed;
mod unrolled;

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};
use std::{fs, thread};

use anyhow::{Context as _, Result};
use budget::stop::Reason;
use checker::{
    Confirmation, ErrorKind, Limit, Limits, Model, Outcome, Progress, Report, Stepping, Traversal, Walks,
};
use lang::diag::{Diagnostic, Severity};
use lang::source::{SourceMap, Span};
use project::configuration::module_path;
use project::load::{LoadedModule, load_configured, sibling_module_names};
use project::omissions;
use refute::UnrollResult;
use report::diagnostics::render_diagnostics;
use report::text::Style;
use untyped_prover::written::one_file::inner_theorem_errors;
use verdict::exit::ExitStatus;

pub(super) use self::configured::constant_binding;
use super::Output;
use crate::args::{DeadlockPolicy, ModelCheck, TraceFormat};
use crate::progress::ProgressWatcher;
use crate::supervisor::Supervisor;

/// The default length of a random walk.
const WALK_DEPTH: usize = 100;
/// The time between two updates of the progress line.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);
/// The time between two evaluations of the formula under `_PERIODIC`.
const PERIOD: Duration = Duration::from_secs(10);
/// With fewer states, the speed of a search is not worth a remark.
const LONG_SEARCH_STATES: usize = 10_000;
/// The memory of the process besides a large search.
const PROGRAM_BYTES: usize = 64 << 20;

/// A finished search, with everything that is reported about it.
struct ModelCheckResult {
    sources: SourceMap,
    /// The name of the configuration, if there is one.
    configuration: Option<String>,
    model: Model,
    report: Report,
    /// The constants with their values as text.
    constants: Vec<(String, String)>,
    /// Remarks on the model, one line each.
    notes: Vec<String>,
    /// The lines of `Print` and `PrintT`, unless they have been written already.
    printed: Vec<String>,
    /// Warnings besides those of the report.
    warnings: Vec<Diagnostic>,
    /// The bindings of the configuration that replace infinite sets.
    replaced_sets: Vec<String>,
    /// Remarks on the violation.
    hints: Vec<String>,
    /// The predicates that could not be evaluated in some state.
    not_evaluated: Vec<String>,
    /// The properties whose liveness part is left out of the compiled model.
    skipped_liveness: Vec<String>,
    /// Whether the module has theorems, which a search of its configuration ignores as TLC does.
    has_other_theorems: bool,
    /// The assumptions that could not be evaluated.
    unevaluated_assumptions: Vec<String>,
    /// Whether a violation counts only if it is fully confirmed, since infinite sets were replaced by finite
    /// ranges.
    needs_confirmation: bool,
    /// The extent of the bounded model check, if `--unroll` was given.
    unrolled: Option<UnrollResult>,
    /// The ITF values of the states in the traces. Sorts distinguish tuples from sequences and records from
    /// functions.
    sorted_itf: BTreeMap<Vec<checker::Value>, Vec<serde_json::Value>>,
}

/// The errors that prevent a search.
struct SetupErrors {
    sources: SourceMap,
    errors: Vec<Diagnostic>,
}

/// The command line, with the limits of a search in the checker's terms.
#[derive(Clone, Copy)]
struct SearchRequest<'a> {
    args: &'a ModelCheck,
    options: checker::Options<'a>,
    /// The model values and strings that the checkpoint to be resumed has numbered.
    resumed_symbols: &'a [String],
    deadline: Instant,
    supervisor: &'a Supervisor,
}

/// Where the output of a running search goes.
#[derive(Clone, Copy)]
struct Listeners<'a> {
    print: &'a (dyn Fn(&str) + Sync),
    progress: &'a (dyn Fn(Progress) + Sync),
    /// Called after each checkpoint.
    saved: &'a (dyn Fn() + Sync),
}

/// Runs the model checker and reports the result.
pub fn run(args: &ModelCheck, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let started = Instant::now();
    let loaded = load_configured(&args.file, &args.include, args.config.as_deref())?;
    super::note_ignored_modules(&args.file, &loaded.sources, &loaded.root)?;
    if args.format != TraceFormat::Human || style.detail == 0 {
        super::warn_of_ignored_code(&loaded.diagnostics)?;
    }

    if let Some(folder) = args.state_dir.as_ref().filter(|_| !args.resume) {
        fs::create_dir_all(folder).with_context(|| format!("cannot create `{}`", folder.display()))?;
    }

    let mut watcher = ProgressWatcher::new(supervisor);
    let (last_update, printed) = (Mutex::new(started), Mutex::new(Vec::new()));
    let progress = |Progress { n_states, n_queued, depth, .. }| {
        if let Some(mut last) = last_update.lock().ok().filter(|last| last.elapsed() > PROGRESS_INTERVAL) {
            *last = Instant::now();
            watcher.start_phase(&format!("{n_states} states, {n_queued} in the queue, depth {depth}"));
        }
    };
    let print = |line: &str| match args.format {
        TraceFormat::Human if style.detail > 0 => {
            watcher.suspend(|| drop(super::write_stdout(&format!("{line}\n"))));
        }
        TraceFormat::Json => printed.lock().unwrap_or_else(PoisonError::into_inner).push(line.to_owned()),
        TraceFormat::Human | TraceFormat::Itf => {}
    };
    let checked =
        search(loaded, args, supervisor, Listeners { print: &print, progress: &progress, saved: &|| {} });
    watcher.finish();

    match checked? {
        Ok(mut checked) => {
            checked.printed = printed.into_inner().unwrap_or_else(PoisonError::into_inner);
            if checked.report.trace().is_none() && checked.report.n_passed > 0 {
                let position = checked.first_passed_violation().unwrap_or(0);
                checked.report.outcome = Outcome::Violation(checked.report.passed.remove(position));
            }
            checked.export(args)?;
            checked.output(args, style, started.elapsed(), supervisor.stop.reason())
        }
        Err(SetupErrors { sources, errors }) => {
            Ok(Output { text: render_diagnostics(&sources, &errors, style), status: ExitStatus::Usage })
        }
    }
}

/// Searches the model of a module within the limits of the command line.
fn search(
    loaded: LoadedModule,
    args: &ModelCheck,
    supervisor: &Supervisor,
    listeners: Listeners<'_>,
) -> Result<Result<ModelCheckResult, SetupErrors>> {
    if loaded.diagnostics.iter().any(|found| found.severity == Severity::Error) {
        return Ok(Err(SetupErrors { sources: loaded.sources, errors: loaded.diagnostics }));
    }
    supervisor.handle_interrupts()?;
    if args.checkpoint.is_some() || args.resume {
        supervisor.wait_for_saving();
    }

    let deadline = Instant::now() + Duration::from_secs(args.timeout.into());
    let at_deadline = if args.is_timeout_planned { Limit::Exit } else { Limit::Time };
    let huge_pages = huge_pages::Switch::new(args.memory);
    let stop = || {
        huge_pages.poll();
        supervisor
            .stop
            .is_set()
            .then_some(Limit::Interrupted)
            .or((Instant::now() > deadline).then_some(at_deadline))
    };

    let options = checker::Options {
        limits: Limits {
            states: args.max_states,
            depth: args.depth.unwrap_or(if args.walks.is_some() { WALK_DEPTH } else { usize::MAX }),
            memory: search_memory(args.memory),
            ..Limits::default()
        },
        threads: args
            .jobs
            .map_or_else(|| thread::available_parallelism().map_or(1, std::num::NonZero::get), usize::from),
        walks: args.walks.map(|count| Walks { count, seed: args.seed }),
        keeps_walks: args.tests.is_some() || args.itf.is_some() || args.format == TraceFormat::Itf,
        stepping: stepping(args),
        traversal: traversal(args),
        allows_races: args.jobs.is_some(),
        fingerprint_seed: args.fingerprint_seed,
        period: PERIOD,
        stop: &stop,
        progress: listeners.progress,
        print: listeners.print,
        continues: args.continues,
        learning: args.learning,
        ..checker::Options::default()
    };
    storage::with_storage(loaded, args, options, listeners.saved, |loaded, options, resumed_symbols| {
        let request = SearchRequest { args, options, resumed_symbols, deadline, supervisor };
        if loaded.configuration.is_some() {
            configured::check(loaded, request)
        } else {
            let others = if args.check.is_empty() { theorems_of_other_modules(&loaded) } else { Vec::new() };
            let mut checked = typed::check(loaded, request)?;
            if let Ok(checked) = &mut checked {
                checked.warnings.extend(others);
            }
            Ok(checked)
        }
    })
}

/// A warning for each other module of the file that has theorems.
fn theorems_of_other_modules(LoadedModule { sources, root, .. }: &LoadedModule) -> Vec<Diagnostic> {
    let warning = |name: String| {
        let message = format!("the theorems of the module `{name}` were not checked");
        let error =
            Diagnostic::error(omissions::SKIPPED_THEOREM, message, root.name.span, "only this one is");
        error.help("move that module to a file of its own")
    };
    let siblings = sibling_module_names(sources, root).into_iter().map(warning);
    inner_theorem_errors(root).into_iter().chain(siblings).map(Diagnostic::warning).collect()
}

/// The warning that a module without a configuration has a theorem that the search does not check.
fn skipped_theorem(name: &str, span: Span) -> Diagnostic {
    let subject =
        if name.contains('@') { "a theorem without a name".to_owned() } else { format!("`{name}`") };
    let label = "no property of the specification that was searched";
    Diagnostic::error(omissions::SKIPPED_THEOREM, format!("{subject} was not checked"), span, label)
        .warning()
        .help("name what is to be checked with `--check`, or with a configuration")
}

fn stepping(args: &ModelCheck) -> Stepping {
    match (args.sample_steps, &args.tests) {
        (true, _) => Stepping::Sampled,
        // An action with few instances would be rare in the test cases.
        (false, Some(_)) => Stepping::All,
        (false, None) => Stepping::Instance,
    }
}

fn traversal(args: &ModelCheck) -> Traversal {
    if args.depth_first {
        Traversal::DepthFirst
    } else if args.guided {
        Traversal::Guided
    } else if args.breadth_first {
        Traversal::BreadthFirst
    } else {
        Traversal::Mixed
    }
}

/// The bytes for the search itself. The program needs some of the megabytes, and the allocator wastes a part.
fn search_memory(megabytes: u32) -> usize {
    let n_bytes = (megabytes as usize).saturating_mul(1 << 20);
    (n_bytes / 8 * 7).saturating_sub(PROGRAM_BYTES).max(n_bytes / 2)
}

/// The caveat of a search for which [`ModelCheckResult::may_miss_levels`] holds.
const MISSED_LEVELS: &str = "the model reads the level, so a breadth-first search may reach more";

impl ModelCheckResult {
    /// Whether the search may have reached a state too late to go on from it.
    fn may_miss_levels(&self, args: &ModelCheck) -> bool {
        args.depth_first && self.model.depends_on_level()
    }

    fn new(sources: SourceMap, model: Model, mut report: Report, args: &ModelCheck) -> Self {
        match args.deadlock {
            Some(DeadlockPolicy::Allow) => report.deadlock = None,
            // The step may exist with a number that the search has left out.
            None if !report.bounded.is_empty() => {}
            Some(DeadlockPolicy::Error) | None => report.reject_deadlock(&model),
        }

        let task = model.task();
        let warnings =
            task.skipped_theorems.iter().map(|(name, span)| skipped_theorem(name, *span)).collect();
        let is_symmetry_unused = task.symmetry.is_some() && !task.liveness.is_empty();
        let note = "no symmetry reduction: it would be unsound for the liveness properties";
        Self {
            sources,
            configuration: None,
            constants: model
                .constants()
                .into_iter()
                .map(|(name, value)| (name.to_owned(), value.to_string()))
                .collect(),
            model,
            report,
            notes: is_symmetry_unused.then(|| note.to_owned()).into_iter().collect(),
            printed: Vec::new(),
            warnings,
            replaced_sets: Vec::new(),
            hints: Vec::new(),
            not_evaluated: Vec::new(),
            skipped_liveness: Vec::new(),
            has_other_theorems: false,
            unevaluated_assumptions: Vec::new(),
            needs_confirmation: false,
            unrolled: None,
            sorted_itf: BTreeMap::new(),
        }
    }

    fn output(
        &self,
        args: &ModelCheck,
        style: Style,
        time: Duration,
        stop: Option<Reason>,
    ) -> Result<Output> {
        let file = module_path(&args.file).display().to_string();
        let summary = Summary { checked: self, args, file, status: self.status(args), time, stop };
        let text = match args.format {
            TraceFormat::Human => text::render(&summary, style),
            TraceFormat::Json => json::render(&summary)?,
            TraceFormat::Itf => self.itf_text()?,
        };
        Ok(Output { text, status: summary.status })
    }

    /// The probability of a collision of fingerprints, if a search has compared any and relies on them.
    fn collision_probability(&self, args: &ModelCheck) -> Option<f64> {
        let is_relevant = args.walks.is_none()
            && self.unrolled.is_none()
            && self.model.task().behavior.is_some()
            && matches!(self.report.outcome, Outcome::Complete | Outcome::Stopped(_));
        is_relevant.then(|| self.report.collision_probability())
    }

    /// For a long search, one line for each place in the model that has slowed it.
    fn slowdowns(&self) -> Vec<String> {
        let effort = self.report.effort;
        let place = |span: Span| {
            format!("line {} of {}", self.sources.line_col(span).0, self.sources.files[span.file].name)
        };
        let causes = [
            (effort.needs_one_thread, "without `-j`, the search took one thread"),
            (effort.needs_closures, "states were evaluated one by one"),
        ];
        let line = |(span, effect): (Option<Span>, &str)| {
            Some(format!("{effect}, because of the side effect or the register at {}", place(span?)))
        };
        causes.into_iter().filter(|_| self.report.n_states >= LONG_SEARCH_STATES).filter_map(line).collect()
    }

    /// The names of the formulas that are checked.
    fn checked_names(&self) -> Vec<&str> {
        let task = self.model.task();
        let lists = [
            &task.invariants[..],
            &task.initial_properties,
            &task.action_properties,
            &task.liveness,
            &task.postconditions,
            &task.possible,
        ];
        let names: indexmap::IndexSet<&str> =
            lists.into_iter().flatten().map(|named| named.name.as_str()).collect();
        names.into_iter().collect()
    }

    /// The names of the properties whose liveness part is neither violated nor known to hold.
    fn unchecked_liveness(&self) -> Vec<String> {
        let mut names = self.skipped_liveness.clone();
        names.extend(
            self.model.task().liveness_names().into_iter().filter(|_| !self.report.is_liveness_checked),
        );
        if let Outcome::Violation(violation) = &self.report.outcome {
            names.retain(|name| *name != violation.name);
        }
        names
    }

    /// Whether no initial state was found, and an infinite set was cut to a few numbers, which may be the cause.
    pub(super) fn may_lack_initial_states(&self) -> bool {
        self.model.task().behavior.is_some() && self.report.n_states == 0 && !self.report.bounded.is_empty()
    }

    /// Why no violation was possible, if that is so.
    fn vacuity(&self) -> Option<&'static str> {
        let is_complete =
            matches!(self.report.outcome, Outcome::Complete) && self.model.task().behavior.is_some();
        if is_complete && self.report.n_states == 0 && self.report.bounded.is_empty() {
            Some("the model has no initial state")
        } else {
            (is_complete && self.report.has_no_fair_behavior).then_some("the model has no fair behavior")
        }
    }

    /// The position of the first violation that counts, among those after which the search has gone on.
    fn first_passed_violation(&self) -> Option<usize> {
        self.report
            .passed
            .iter()
            .position(|it| !self.needs_confirmation || it.confirmation == Confirmation::Confirmed)
    }

    /// The warnings that something was left out.
    fn omissions(&self) -> impl Iterator<Item = &Diagnostic> {
        self.report.asymmetry.iter().chain(&self.warnings).filter(|it| omissions::is_omission(it))
    }

    fn status(&self, args: &ModelCheck) -> ExitStatus {
        let task = self.model.task();
        // Like TLC, a configuration without properties checks assumptions, assertions and evaluation.
        let has_checks =
            self.configuration.is_some() || !self.checked_names().is_empty() || task.behavior.is_none();
        let is_settled = self.not_evaluated.is_empty()
            && self.unevaluated_assumptions.is_empty()
            && self.unchecked_liveness().is_empty()
            && self.omissions().next().is_none()
            && !self.may_lack_initial_states();
        let passed = match (is_settled, has_checks) {
            (false, _) => ExitStatus::Undecided,
            _ if self.vacuity().is_some() => ExitStatus::Vacuous,
            (true, false) => ExitStatus::NothingSelected,
            (true, true) => ExitStatus::Proved,
        };
        match &self.report.outcome {
            Outcome::Violation(violation) => match violation.confirmation {
                Confirmation::Confirmed => ExitStatus::Refuted,
                Confirmation::Partial(_) if !self.needs_confirmation => ExitStatus::Refuted,
                Confirmation::Denied(_) if self.report.bounded.is_empty() => ExitStatus::Internal,
                Confirmation::Partial(_) | Confirmation::Denied(_) => ExitStatus::Undecided,
            },
            Outcome::EvaluationError(error, _) if error.kind == ErrorKind::Internal => ExitStatus::Internal,
            Outcome::EvaluationError(..) if self.first_passed_violation().is_some() => ExitStatus::Refuted,
            Outcome::EvaluationError(error, _) if error.kind == ErrorKind::Unassigned => ExitStatus::Usage,
            Outcome::Stopped(_) if self.unrolled.is_some() && self.checked_names().is_empty() => {
                ExitStatus::NothingSelected
            }
            Outcome::Stopped(Limit::Depth)
                if args.depth.is_some() && task.postconditions.is_empty() && task.possible.is_empty() =>
            {
                passed
            }
            Outcome::Complete | Outcome::Stopped(Limit::Exit) => passed,
            Outcome::EvaluationError(..) | Outcome::Stopped(_) => ExitStatus::Undecided,
        }
    }
}

/// The input of the renderers.
struct Summary<'a> {
    checked: &'a ModelCheckResult,
    args: &'a ModelCheck,
    file: String,
    status: ExitStatus,
    time: Duration,
    /// Why the run was interrupted, if it was.
    stop: Option<Reason>,
}
