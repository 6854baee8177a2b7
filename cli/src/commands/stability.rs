//! `paxprove stability`: measures how much proofs depend on the solver's seed, on names and on orderings.

use std::fmt::Write as _;

use anyhow::{Context, Result};
use audit::run::{Run, search_status};
use describe::{line_without_kernel, module_diagnostics};
use engine::driver;
use problem::select::Selection;
use report::text::Style;
use resources::event::Event;
use schemars::JsonSchema;
use serde::Serialize;
use sorted_prover::decomposed::{PLAIN, decompose_selected};
use studies::stability::{Stability, stability};
use verdict::exit::ExitStatus;
use verdict::wording::counted;

use super::Output;
use crate::args::{Stability as Args, TableFormat};
use crate::progress::ProgressWatcher;
use crate::prover::session;
use crate::supervisor::Supervisor;

/// The number of stable verification conditions listed after the unstable ones.
const N_STABLE: usize = 5;

/// Proves each file, then solves each proved verification condition again, with other solver seeds and with
/// shuffled names and hypotheses. Each such attempt is a trial.
pub fn run(args: &Args, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let selection = Selection::new(&args.solving.only).context("invalid glob in `--only`")?;
    let session = session(supervisor, args.solving.options(), None)?;
    session.warm_up();
    let mut watcher = ProgressWatcher::new(supervisor);
    let on_event = |event: Event<'_>| watcher.on_event(event);
    let solving = session.solving(&supervisor.stop, &on_event);
    let mut modules = Vec::new();
    for file in &args.input.files {
        let wanted = &args.input.wanted(&[]);
        for decomposed in decompose_selected(problem::source::read_all(file, wanted)?, &selection, PLAIN) {
            let run = driver::prove_for_study(decomposed, &selection, &solving)?;
            let trials = stability(&run, args.seeds, &solving);
            modules.push(ModuleTrials { status: status(&run, trials.as_deref()), run, trials });
        }
    }
    watcher.finish();
    let status = modules.iter().map(|module| module.status).fold(ExitStatus::Proved, ExitStatus::and);
    let text = match args.format {
        TableFormat::Text => {
            modules.iter().map(|module| render_text(module, style)).collect::<Vec<_>>().join("\n")
        }
        TableFormat::Json => render_json(&modules, args.seeds, status)?,
    };
    Ok(Output { text, status })
}

/// A module with its trials, which are `None` if the run was stopped.
struct ModuleTrials {
    run: Run,
    trials: Option<Vec<Stability>>,
    status: ExitStatus,
}

/// The status is success only if the module is proved and every trial proved its verification condition.
fn status(run: &Run, trials: Option<&[Stability]>) -> ExitStatus {
    let always = trials.is_some_and(|trials| trials.iter().all(|trial| trial.n_proved == trial.n_trials));
    search_status(run).and(if always { ExitStatus::Proved } else { ExitStatus::Undecided })
}

fn render_text(module: &ModuleTrials, style: Style) -> String {
    let mut out = module_diagnostics(&module.run.problem, &module.run.problem.diagnostics, style);
    let _ = writeln!(out, "{}: {}", module.run.problem.file.display(), line_without_kernel(&module.run));
    let Some(trials) = &module.trials else {
        out.push_str("STOPPED: the trials were not finished\n");
        return out;
    };
    let n_unstable = trials.iter().filter(|trial| !trial.is_stable()).count();
    let n_shown = if style.detail > 1 { trials.len() } else { n_unstable + N_STABLE };
    if style.detail > 0 && !trials.is_empty() {
        let _ = writeln!(
            out,
            "{:>9}  {:>9}  {:>9}  {:>9}  {:>7}  condition",
            "proved", "min", "median", "max", "max/med"
        );
        for trial in trials.iter().take(n_shown) {
            let (min, max) = trial.range();
            let _ = writeln!(
                out,
                "{:>9}  {min:>9}  {:>9}  {max:>9}  {:>7.1}  {}{}",
                format!("{}/{}", trial.n_proved, trial.n_trials),
                trial.median(),
                trial.ratio(),
                trial.id,
                if trial.is_stable() { "" } else { "  UNSTABLE" },
            );
            if let Some(remedy) = &trial.stabilized_by {
                let _ = writeln!(out, "{:>53}stabilized by {remedy}", "");
            }
        }
        if trials.len() > n_shown {
            let _ = writeln!(out, "{:>53}and {} more, all stable", "", trials.len() - n_shown);
        }
    }
    let n_trials: usize = trials.iter().map(|trial| trial.n_trials).sum();
    let n_proved: usize = trials.iter().map(|trial| trial.n_proved).sum();
    let worst = trials.iter().map(Stability::ratio).fold(0.0, f64::max);
    let word = if n_unstable == 0 { "STABLE" } else { "UNSTABLE" };
    let _ = writeln!(
        out,
        "{word}: {}, {n_unstable} unstable; {n_proved} of {n_trials} trials proved; \
         worst max/median {worst:.1}",
        counted(trials.len(), "condition"),
    );
    out
}

/// The report of `stability --format json`.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Report<'a> {
    /// Incremented on each incompatible change to this format.
    schema_version: u32,
    /// The number of seeds, and also of shuffles, tried for each condition.
    seeds: u32,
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
    /// Whether all trials were completed.
    complete: bool,
    conditions: Vec<Condition<'a>>,
}

/// The trials of one verification condition.
#[derive(Serialize, JsonSchema)]
struct Condition<'a> {
    id: &'a str,
    stable: bool,
    trials: usize,
    proved: usize,
    rlimit_min: u64,
    rlimit_median: u64,
    rlimit_max: u64,
    /// The maximum cost divided by the median.
    ratio: f64,
    /// The change that makes the trials stable, if one was found.
    steadied_by: Option<&'a str>,
}

fn render_json(modules: &[ModuleTrials], seeds: u32, status: ExitStatus) -> Result<String> {
    let condition = |trial: &'_ Stability| -> (u64, u64, f64) {
        let (min, max) = trial.range();
        (min, max, (trial.ratio() * 100.0).round() / 100.0)
    };
    let modules = modules
        .iter()
        .map(|module| Module {
            file: module.run.problem.file.display().to_string(),
            exit_code: module.status.code(),
            complete: module.trials.is_some(),
            conditions: module
                .trials
                .iter()
                .flatten()
                .map(|trial| {
                    let (rlimit_min, rlimit_max, ratio) = condition(trial);
                    Condition {
                        id: &trial.id,
                        stable: trial.is_stable(),
                        trials: trial.n_trials,
                        proved: trial.n_proved,
                        rlimit_min,
                        rlimit_median: trial.median(),
                        rlimit_max,
                        ratio,
                        steadied_by: trial.stabilized_by.as_deref(),
                    }
                })
                .collect(),
        })
        .collect();
    let report = Report { schema_version: 1, seeds, exit_code: status.code(), modules };
    Ok(serde_json::to_string_pretty(&report)? + "\n")
}
