//! `paxprove baseline`: records in a file how each obligation is proved and at what solver cost, and compares
//! later runs with that file to detect regressions.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Result, bail};
use audit::run::{Run, search_status};
use cache::Cache;
use describe::Request;
use describe::baseline::{
    BaselineCheck, ComparisonOutcome, render_comparison, render_json, render_summary, render_write_result,
};
use engine::driver;
use problem::select::Selection;
use problem::written::StepOptions;
use report::text::Style;
use resources::event::Event;
use sorted_prover::search::stored::StoredProof;
use sorted_prover::solving::Solving;
use studies::baseline::compare::{Thresholds, ids_needing_medians};
use studies::baseline::requirements::{Requirements, compare_requiring};
use studies::baseline::{Baseline, add_medians, configuration_name, file, observe};
use verdict::Policy;
use verdict::exit::ExitStatus;

use super::Output;
use super::prove::policy;
use crate::args::TableFormat;
use crate::args::baseline::{Action, Baseline as Args, BaselineOptions, Compare, Write};
use crate::progress::ProgressWatcher;
use crate::prover::session;
use crate::supervisor::Supervisor;

/// Runs `baseline write`, `check` or `diff`.
pub fn run(args: &Args, style: Style, supervisor: &Supervisor) -> Result<Output> {
    match &args.action {
        Action::Write(args) => write_baselines(args, style, supervisor),
        Action::Check(args) => check_baselines(args, style, supervisor, ExitStatus::and),
        Action::Diff(args) => check_baselines(args, style, supervisor, |run, _| run),
    }
}

/// Writes a baseline for each module that is fully proved.
fn write_baselines(args: &Write, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let options = &args.subject;
    let mut status = ExitStatus::Proved;
    let mut out = String::new();
    let request = request(options, style);
    for_each_module(options, style, supervisor, &mut |path, prove| {
        let last = StoredProof { is_outdated: true, ..file::read(path).map_or_default(|old| old.proof) };
        let (mut run, solving) = prove.run(options.limits.rlimit, last)?;
        // `check` replays the proof without the attempts that have led to it, so that is what is measured.
        let found = run.proof.as_ref().map(|proof| proof.stored.clone()).filter(|it| !it.is_empty());
        if let Some(found) = found.filter(|_| search_status(&run) == ExitStatus::Proved) {
            (run, _) = prove.run(options.limits.rlimit, found)?;
        }

        let verdict = describe::judge(&run, &request);
        let ended = verdict.status();
        let measured =
            if ended == ExitStatus::Proved { measure_baseline(&run, &solving) } else { Err(ended) };
        match &measured {
            Ok(baseline) => file::write(path, baseline)?,
            Err(ended) => status = status.and(*ended),
        }
        out.push_str(&render_write_result(&verdict, path, measured.as_ref().ok(), style));
        Ok(())
    })?;
    Ok(Output { text: out, status })
}

/// Builds the baseline of a proved module, including the median cost of each query over several seeds.
/// Returns the exit status if a median cannot be measured.
fn measure_baseline(run: &Run, solving: &Solving<'_>) -> Result<Baseline, ExitStatus> {
    let (mut baseline, jobs) = observe(run, solving).ok_or(ExitStatus::Undecided)?;
    let all: Vec<String> = jobs.keys().cloned().collect();
    let is_whole = add_medians(&mut baseline, &all, &jobs, solving);
    let has_medians =
        baseline.entries().all(|entry| entry.method.cost().is_none_or(|cost| cost.median.is_some()));
    if is_whole && has_medians { Ok(baseline) } else { Err(ExitStatus::Undecided) }
}

/// Compares each module with its baseline. `judge` combines the exit statuses of the proof and the
/// comparison.
fn check_baselines(
    args: &Compare,
    style: Style,
    supervisor: &Supervisor,
    judge: fn(ExitStatus, ExitStatus) -> ExitStatus,
) -> Result<Output> {
    let options = &args.subject;
    let thresholds = Thresholds {
        warn_ratio: args.warn_ratio,
        max_ratio: args.max_ratio,
        max_total: args.max_total,
        floor: args.floor,
    };
    let requirements = Requirements {
        max_growth: args.max_growth,
        is_confirmation_required: args.require_confirmed,
        is_comparison_required: args.require_comparable,
    };
    let request = request(options, style);
    let mut modules = Vec::new();
    for_each_module(options, style, supervisor, &mut |path, prove| {
        let old = match file::read(path) {
            Ok(old) => old,
            Err(problem) => {
                modules.push(BaselineCheck::without_baseline(prove.file, &format!("{problem:#}")));
                return Ok(());
            }
        };
        let (run, solving) = prove.run(options.limits.rlimit.or(old.rlimit), old.proof.clone())?;
        if let Some(recorded) =
            old.configuration.as_ref().filter(|name| configuration_name(&run).as_ref() != Some(name))
        {
            let problem = format!(
                "`{}` was written with the configuration `{recorded}`: pass it with `--config`",
                path.display()
            );
            modules.push(BaselineCheck::without_baseline(prove.file, &problem));
            return Ok(());
        }
        let verdict = describe::judge(&run, &request);
        let outcome = match observe_changes(&run, &old, &solving) {
            Some(new) => {
                let comparison = compare_requiring(&old, &new, &thresholds, &requirements);
                let status = judge(verdict.status(), comparison.exit());
                ComparisonOutcome::Compared { status, comparison }
            }
            None => ComparisonOutcome::Stopped { status: verdict.status().and(ExitStatus::Undecided) },
        };
        modules.push(BaselineCheck { file: prove.file.to_owned(), verdict: Some(verdict), outcome });
        Ok(())
    })?;
    let status = modules.iter().map(BaselineCheck::status).fold(ExitStatus::Proved, ExitStatus::and);
    let is_whole = matches!(judge(ExitStatus::Proved, ExitStatus::Regressed), ExitStatus::Proved);
    let text = match args.format {
        TableFormat::Text => {
            let texts = modules.iter().map(|module| render_comparison(module, is_whole, style));
            texts.collect::<Vec<_>>().join("\n") + &render_summary(&modules)
        }
        TableFormat::Json => render_json(&modules, status)?,
    };
    Ok(Output { text, status })
}

/// The baseline of a run, with the medians of what differs from `old`. Returns `None` if the run was stopped or has
/// errors.
fn observe_changes(run: &Run, old: &Baseline, solving: &Solving<'_>) -> Option<Baseline> {
    let (mut new, jobs) = observe(run, solving)?;
    let wanted = ids_needing_medians(old, &new);
    add_medians(&mut new, &wanted, &jobs, solving).then_some(new)
}

/// Callbacks that prove one module with a given budget.
struct ModuleProver<'a> {
    file: &'a Path,
    run: &'a dyn Fn(Option<u32>, StoredProof) -> Result<Run>,
    solving: &'a dyn Fn(Option<u32>) -> Solving<'a>,
}

impl<'a> ModuleProver<'a> {
    /// Proves the module with this budget, starting from a stored proof.
    fn run(&self, rlimit: Option<u32>, stored: StoredProof) -> Result<(Run, Solving<'a>)> {
        Ok(((self.run)(rlimit, stored)?, (self.solving)(rlimit)))
    }
}

/// Calls `work` for each module, with the path of its baseline.
fn for_each_module(
    options: &BaselineOptions,
    style: Style,
    supervisor: &Supervisor,
    work: &mut dyn FnMut(&Path, &ModuleProver<'_>) -> Result<()>,
) -> Result<()> {
    let BaselineOptions { input, baseline, .. } = options;
    if baseline.is_some() && input.files.len() > 1 {
        bail!("`--baseline` requires a single module: remove it, or pass one module at a time");
    }
    // Unsat cores cached by other runs would change the costs.
    let cache = options.caching.open()?.map(Cache::without_hints);
    let session = session(supervisor, options.options(), cache)?;
    let kernel = request(options, style).policy.kernel;
    let steps = StepOptions { is_required: options.require_steps, ..StepOptions::default() };
    let mut watcher = ProgressWatcher::new(supervisor);
    let on_event = |event: Event<'_>| watcher.on_event(event);
    for file in &input.files {
        let solving =
            |rlimit: Option<u32>| Solving { rlimit, steps, ..session.solving(&supervisor.stop, &on_event) };
        let run = |rlimit: Option<u32>, stored: StoredProof| {
            if !session.cache().is_some_and(|cache| cache.has_seen(file)) {
                session.warm_up();
            }
            let problem = problem::source::read_main(file, &input.wanted(&[]))?;
            super::note_ignored_modules(file, &problem.sources, &problem.ast)?;
            driver::prove(
                driver::Request { stored: Some(stored), kernel, ..problem.into() },
                &Selection::default(),
                &solving(rlimit),
            )
        };
        // Each configuration of a module has its own baseline.
        let usual =
            || file::default_path(input.config.as_ref().filter(|_| input.files.len() == 1).unwrap_or(file));
        let path: PathBuf = baseline.clone().unwrap_or_else(usual);
        work(&path, &ModuleProver { file, run: &run, solving: &solving })?;
        if let Some(cache) = session.cache() {
            cache.mark_seen(file);
        }
    }
    watcher.finish();
    if let Some(cache) = session.cache() {
        cache.finish_run();
        io::stderr().write_all(cache.render_summary(style.detail > 1).as_bytes())?;
    }
    Ok(())
}

fn request(subject: &BaselineOptions, style: Style) -> Request {
    Request {
        include: subject.input.include.clone(),
        config: subject.input.config.clone(),
        options: subject.options(),
        show_all: style.detail > 1,
        policy: Policy {
            rejects_deadlock: false,
            ..policy(subject.waiver.demand(), &subject.options(), subject.require_steps)
        },
        ..Request::default()
    }
}
