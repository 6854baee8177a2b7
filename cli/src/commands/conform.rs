//! `paxprove conform`: checks that logs of an implementation are a behavior of a specification.
//!
//! Invariant: the exit code is 0 only if the logs were read to their ends, and a behavior fits all their
//! lines and satisfies the configured invariants and properties, as far as a finite behavior can.

pub(crate) mod json;
mod text;

use std::cell::RefCell;
use std::io::{self, BufReader};
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, anyhow, ensure};
use budget::stop::Reason;
use checker::{Evaluator, Limit, Named, Program, Task};
use conform::{Layout, Log, Outcome, Report};
use indexmap::IndexSet;
use lang::diag::{Code, Diagnostic, Severity};
use lang::resolved::{Expr, ExprKind, Module};
use lang::typed::TemporalOp;
use project::configuration::module_path;
use project::files::{self, InputKind};
use project::load::{LoadedModule, load_configured};
use project::model_check::{Prepared, prepare};
use project::omissions;
use report::text::Style;
use verdict::exit::ExitStatus;
use verdict::unnamed::UnnamedFacts;
use verdict::wording::listed;

use super::Output;
use super::model_check::constant_binding;
use crate::args::{Conform, ExplanationFormat};
use crate::progress::ProgressWatcher;
use crate::supervisor::Supervisor;

/// The default of `--max-unlogged` if `--unlogged` is given.
const DEFAULT_MAX_UNLOGGED: u16 = 8;
/// The names that `--constant` reads as sets.
const INFINITE_SETS: [&str; 3] = ["Nat", "Int", "STRING"];
/// The evaluation steps for one assumption.
const ASSUMPTION_STEPS: u64 = 2_000_000;
/// The time between two updates of the progress line.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

/// A finished run, as the input of the renderers.
struct Validation<'a> {
    args: &'a Conform,
    loaded: LoadedModule,
    unchecked: Unchecked,
    /// The result, or the errors that prevented a search.
    report: Result<Report, Vec<Diagnostic>>,
    time: Duration,
}

/// The names of the formulas that the search does not check.
#[derive(Default)]
struct Unchecked {
    /// The assumptions that could not be evaluated.
    assumptions: Vec<String>,
    /// The properties with a part that no finite behavior violates.
    liveness: IndexSet<String>,
    /// The properties with another temporal part.
    temporal: IndexSet<String>,
}

/// Validates the logs and reports the result.
pub fn run(args: &Conform, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let started = Instant::now();
    let mut loaded = load_configured(&args.file, &args.include, args.config.as_deref())?;
    super::note_ignored_modules(&args.file, &loaded.sources, &loaded.root)?;
    ensure!(args.logs.iter().filter(|log| is_stdin(log)).count() <= 1, "`-` may be given only once");
    let logs = args.logs.iter().map(|log| open(log)).collect::<Result<Vec<_>>>()?;
    super::warn_of_ignored_code(&loaded.diagnostics)?;
    supervisor.handle_interrupts()?;
    let mut unnamed = UnnamedFacts::default();
    let mut unchecked = Unchecked::default();
    let report = match compile(&mut loaded, args, &mut unnamed, &mut unchecked)? {
        Ok(program) => Ok(search(&program, &loaded, logs, args, supervisor)?),
        Err(errors) => Err(errors),
    };
    let validation = Validation { args, loaded, unchecked, report, time: started.elapsed() };
    let text = match args.format {
        ExplanationFormat::Human => unnamed.describe(&text::render(&validation, style)),
        ExplanationFormat::Json => json::render(&validation)?,
    };
    Ok(Output { text, status: validation.status() })
}

fn is_stdin(log: &Path) -> bool {
    log == Path::new("-")
}

fn open(log: &Path) -> Result<Log<'static>> {
    if is_stdin(log) {
        return Ok(Box::new(io::stdin().lock()));
    }
    let file =
        files::open(log, InputKind::Source).with_context(|| format!("cannot read `{}`", log.display()))?;
    Ok(Box::new(BufReader::new(file)))
}

/// Compiles the specification with its constants, and checks the assumptions about them.
fn compile(
    loaded: &mut LoadedModule,
    args: &Conform,
    unnamed: &mut UnnamedFacts,
    unchecked: &mut Unchecked,
) -> Result<Result<Program, Vec<Diagnostic>>> {
    if loaded.diagnostics.iter().any(|found| found.severity == Severity::Error) {
        return Ok(Err(loaded.diagnostics.clone()));
    }
    let mut config = loaded.configuration.as_ref().map_or_default(|found| found.config.clone());
    for (name, text) in &args.constant {
        // In the syntax of a configuration, a bare name would be a model value.
        let text = if INFINITE_SETS.contains(&text.as_str()) { format!("({text})") } else { text.clone() };
        config.bind(constant_binding(loaded, name, &text)?);
    }
    let at = loaded.root.name.span;
    let compiled =
        prepare(&mut loaded.sources, &loaded.root, &loaded.library, &config).and_then(|prepared| {
            let Prepared { mut module, settings } = prepared;
            *unnamed = UnnamedFacts::new(&module, &loaded.sources, at.file);

            let mut task = Task::configured(&mut module, &config, &settings)?;
            if args.no_invariants {
                task.clear_properties();
            }
            for Named { name, formula } in &task.liveness {
                let list = if is_liveness(&module, formula) {
                    &mut unchecked.liveness
                } else {
                    &mut unchecked.temporal
                };
                list.insert(name.clone());
            }

            // The theorems of the module are not checked, but may name its specification.
            let mut of_theorems = Task::default();
            if task.behavior.is_none() {
                of_theorems.add_theorems(&mut module, &[], at)?;
            }
            let behavior = task.behavior.as_ref().or(of_theorems.behavior.as_ref());
            let program = Program::new(&module, behavior.expect("there was no error"), &task, &settings);
            let mut evaluator = Evaluator::new(&program, 1 << 30, &|| None);
            for (assumption, (name, term)) in task.assumptions.iter().zip(&program.assumptions) {
                evaluator.allow_steps(ASSUMPTION_STEPS);
                match evaluator.test(*term) {
                    Ok(true) => {}
                    Ok(false) => {
                        let message = "an assumption is false for these constants";
                        let error = Diagnostic::error(
                            Code("invalid-configuration"),
                            message,
                            assumption.formula.span,
                            "",
                        );
                        return Err(vec![error.help("give the constants the values that the program had")]);
                    }
                    Err(_) => unchecked.assumptions.push(name.clone()),
                }
            }
            Ok(program)
        });
    Ok(compiled)
}

/// Whether a temporal formula asks only that something happen in the future, so that no log violates it.
#[expect(clippy::wildcard_enum_match_arm, reason = "any other formula may be false of a finite behavior")]
fn is_liveness(module: &Module, formula: &Expr) -> bool {
    use TemporalOp::{Eventually, LeadsTo, StrongFair, WeakFair};
    match &formula.kind {
        ExprKind::Temporal(Eventually | LeadsTo | WeakFair | StrongFair, _) => true,
        ExprKind::And(items) => items.iter().all(|it| is_liveness(module, it)),
        ExprKind::Or(items) => items.iter().any(|it| is_liveness(module, it)),
        ExprKind::Always(body) | ExprKind::Implies(_, body) | ExprKind::Quantifier(_, _, body) => {
            is_liveness(module, body)
        }
        ExprKind::Apply(id, ..) => !module.defs[*id].recursive && is_liveness(module, &module.defs[*id].body),
        _ => false,
    }
}

fn search(
    program: &Program,
    loaded: &LoadedModule,
    logs: Vec<Log<'_>>,
    args: &Conform,
    supervisor: &Supervisor,
) -> Result<Report> {
    let stop = || {
        let is_late = |reason: Reason| matches!(reason, Reason::Deadline);
        supervisor.stop.reason().map(|reason| if is_late(reason) { Limit::Time } else { Limit::Interrupted })
    };
    let shown = RefCell::new((ProgressWatcher::new(supervisor), Instant::now()));
    let progress = |n_steps: u64| {
        let (watcher, last_update) = &mut *shown.borrow_mut();
        if last_update.elapsed() > PROGRESS_INTERVAL {
            *last_update = Instant::now();
            watcher.start_phase(&format!("{n_steps} steps fit"));
        }
    };
    let options = conform::Options {
        layout: &layout(args),
        unlogged: &args.unlogged,
        max_unlogged: max_unlogged(args).into(),
        max_states: args.max_states as usize,
        memory: (args.memory as usize).saturating_mul(1 << 20),
        stop: &stop,
        progress: &progress,
    };
    let report = conform::validate(program, &loaded.sources, logs, options);
    shown.borrow_mut().0.finish();
    report.map_err(|message| anyhow!("`--unlogged`: {message}"))
}

fn layout(args: &Conform) -> Layout {
    let given = args.layout.clone();
    Layout {
        action_key: given.action_key,
        args_key: given.args_key,
        state_key: given.state_key,
        clock_key: given.clock_key,
        skipped_keys: given.skip_key,
        skipped_lines: given.skip_lines,
        only_lines: given.only_lines,
        skipped_prefix: given.skip_prefix,
        action_names: given.action_name,
        null: given.null,
    }
}

fn max_unlogged(args: &Conform) -> u16 {
    args.max_unlogged.unwrap_or(if args.unlogged.is_empty() { 0 } else { DEFAULT_MAX_UNLOGGED })
}

impl Validation<'_> {
    fn status(&self) -> ExitStatus {
        match self.report.as_ref().map(|report| &report.outcome) {
            Ok(Outcome::Accepted) if self.omission().is_some() => ExitStatus::Undecided,
            Ok(Outcome::Accepted) => ExitStatus::Proved,
            Ok(Outcome::Violated) => ExitStatus::Refuted,
            Ok(Outcome::Empty) => ExitStatus::NothingSelected,
            Ok(Outcome::Failed(failure)) if failure.gap.is_none() => ExitStatus::Refuted,
            Ok(Outcome::Failed(_)) => ExitStatus::Undecided,
            Ok(Outcome::Invalid(_)) | Err(_) => ExitStatus::Usage,
        }
    }

    /// Why a log that fits may still violate what the user has asked for.
    fn omission(&self) -> Option<String> {
        let unevaluated = self.report.as_ref().map_or(&[][..], |report| &report.unevaluated_invariants);
        let temporal = Vec::from_iter(self.unchecked.temporal.iter().cloned());
        if !unevaluated.is_empty() {
            Some(format!("{} could not be evaluated", listed(unevaluated)))
        } else if !temporal.is_empty() {
            Some(format!("{} cannot be checked on a log", listed(&temporal)))
        } else {
            omissions::describe(&self.loaded.diagnostics)
        }
    }

    fn file(&self) -> String {
        module_path(&self.args.file).display().to_string()
    }

    fn log_name(&self, log: usize) -> String {
        let path = &self.args.logs[log];
        if is_stdin(path) { "<stdin>".to_owned() } else { path.display().to_string() }
    }
}
