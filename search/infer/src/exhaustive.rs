//! One search for an invariant of all properties, for a user who waits for it: it also searches for violations,
//! and explains a failure.
//!
//! Invariant: after a timeout or an interrupt, the search ends promptly with its best result so far.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc;
use std::time::{Duration, Instant};

use anyhow::Result;
use budget::stop::{Reason, Stop};
use lang::source::SourceMap;
use lang::typed::Module;

use crate::judge::{Effort, Judge};
use crate::result::{Outcome, PartialResult};
use crate::session::{Options, Prepared, Problem, STAGES, Session, Storage};
use crate::stage::{Stage, StageContext, StageOutcome};
use crate::states::Explorer;
use crate::violation::ViolationSearch;

/// The proof of the unedited module may take the total time divided by one of these numbers: the first if its
/// properties have no counterexample to induction.
const SHARES_FOR_UNEDITED: [u32; 2] = [4, 20];
/// The first breadth-first search for a violation is limited to `FIRST_STATES` states and to the total time
/// divided by `SHARE_FOR_VIOLATIONS`. A search without a state limit runs after the last stage.
const FIRST_STATES: usize = 1_000;
const SHARE_FOR_VIOLATIONS: u32 = 20;
/// The delay after which a second thread searches for violations far from the initial states.
const DEEP_SEARCH_DELAY: Duration = Duration::from_secs(2);
/// That search takes up to three cores, so in a long run it gets only this share of the time, or the minimum.
const SHARE_FOR_DEEP_SEARCH: u32 = 10;
const MIN_DEEP_SEARCH: Duration = Duration::from_secs(60);
/// The share of the time, in percent, after which no more clauses are learned; the rest is for proving the
/// inductive part.
const LEARNING_PERCENT: u32 = 85;

/// A judge that can also try the module as it is.
pub trait ModuleJudge: Judge {
    /// Whether the properties are proved without new conjuncts, in this much time.
    fn prove_unchanged(&mut self, effort: Effort, time: Duration) -> Result<bool>;
}

/// Runs `work` with the limits of a search that takes at most this much wall-clock time.
pub fn with_time_limit<T>(stop: &Stop, time: Duration, work: impl FnOnce(&TimeLimit<'_>) -> T) -> T {
    let (start, is_late) = (Instant::now(), Arc::new(AtomicBool::new(false)));
    let poll = || {
        is_late.store(start.elapsed() >= time * LEARNING_PERCENT / 100, Ordering::Relaxed);
        start.elapsed() >= time
    };
    stop.with_limit(poll, |stop| work(&TimeLimit { stop, is_late: &is_late }))
}

/// The time limit of a search.
#[derive(Clone, Copy, Debug)]
pub struct TimeLimit<'a> {
    /// Set when the time is over.
    pub stop: &'a Stop,
    /// Set a little earlier, when no more clauses may be learned.
    is_late: &'a Arc<AtomicBool>,
}

/// Infers conjuncts with which the judge proves all properties. Also returns the module that the states in the
/// outcome belong to. Returns an error if no states can be generated.
pub fn infer_all(
    problem: Problem,
    sources: &SourceMap,
    options: Options,
    limit: &TimeLimit<'_>,
    judge: &mut dyn ModuleJudge,
) -> Result<(Outcome, Module)> {
    judge.report_progress("sampling reachable states");
    let storage = Storage::default();
    let prepared = storage.prepare(problem, sources, options, limit.stop, Arc::clone(limit.is_late));
    let module = Module::clone(&prepared.inputs.module);
    Ok((search_with_violations(&storage, prepared, judge)?, module))
}

fn search_with_violations<'a>(
    storage: &'a Storage<'a>,
    Prepared { inputs, explorer, instances }: Prepared<'a>,
    judge: &mut dyn ModuleJudge,
) -> Result<Outcome> {
    let Explorer { options, stop, .. } = explorer;
    let natural = instances.as_ref().ok().and_then(|it| it.instances.iter().next());
    let near =
        |instance| explorer.search_violation(instance, FIRST_STATES, options.time / SHARE_FOR_VIOLATIONS);
    if let Some(ViolationSearch::Violated(violation)) = natural.map(near) {
        return Ok(Outcome::Violation(violation));
    }

    // The longer the search for an invariant takes, the more likely it is that a property is violated.
    let (searching, search_ends) = mpsc::channel::<()>();
    let (deep_search_running, deep_search_ends) = mpsc::channel::<()>();
    let deep_search = move || {
        let _ = search_ends.recv_timeout(DEEP_SEARCH_DELAY);
        let until = Instant::now() + MIN_DEEP_SEARCH.max(options.time / SHARE_FOR_DEEP_SEARCH);
        let search = |stop: &Stop| Explorer { stop, ..explorer }.deep_violation(natural);
        let violation = stop.with_limit(|| Instant::now() >= until, search);
        if violation.is_some() {
            stop.set(Reason::Time);
        }
        drop(deep_search_running);
        violation
    };

    let (violation, outcome) = budget::threads::beside(deep_search, || {
        let outcome = match instances {
            Ok(instances) if natural.is_some() => Session::sample(storage, inputs, explorer, instances)
                .and_then(|mut session| search(&mut session, judge)),
            Ok(_) => Ok(partial_outcome(explorer, PartialResult::default())),
            Err(no_states) => prove_unchanged(judge, Effort::Full, options.time)
                .and_then(|is_proved| is_proved.then_some(Outcome::AlreadyProved).ok_or(no_states)),
        };
        let grace_period = match &outcome {
            Ok(Outcome::Partial(_)) | Err(_) => options.time / SHARE_FOR_VIOLATIONS,
            Ok(Outcome::AlreadyProved | Outcome::Invariant(_) | Outcome::Violation(_)) => Duration::ZERO,
        };

        drop(searching);
        let _ = deep_search_ends.recv_timeout(grace_period);
        stop.set(Reason::Time);
        outcome
    });
    violation.flatten().map_or(outcome, |violation| Ok(Outcome::Violation(violation)))
}

fn prove_unchanged(judge: &mut dyn ModuleJudge, effort: Effort, time: Duration) -> Result<bool> {
    judge.report_progress("proving the module without new conjuncts");
    judge.prove_unchanged(effort, time)
}

/// Tries the unedited module, and then the stages.
fn search(session: &mut Session<'_>, judge: &mut dyn ModuleJudge) -> Result<Outcome> {
    let explorer = session.explorer;
    let Explorer { module, protocol, options, .. } = explorer;
    if let Some(violation) = session.chooser.pool.violation.take() {
        return Ok(Outcome::Violation(violation));
    }

    session.chooser.set_claims(&session.claims_of(None), &[]);
    let is_inductive = session.chooser.is_inductive();
    // If the properties are already inductive, no conjunct is missing, but an assumption may be.
    if is_inductive
        && let Some(violation) = explorer.violation_without_distinctness(options.time / SHARE_FOR_VIOLATIONS)
    {
        return Ok(Outcome::Violation(violation));
    }

    // An unsuccessful proof is slow, so skip it if the properties are not inductive and the module has no
    // other facts that could help.
    let types: Vec<_> = session.typing.added.iter().map(|it| it.formula.clone()).collect();
    if is_inductive || protocol.has_unused_facts(module, &types) {
        let effort = if is_inductive { Effort::Full } else { Effort::Brief };
        if prove_unchanged(judge, effort, options.time / SHARES_FOR_UNEDITED[usize::from(!is_inductive)])? {
            return Ok(Outcome::AlreadyProved);
        }
    }
    run_stages(StageContext::new(session, judge).with_explanations())
}

/// Runs the stages. If none finds a proof, searches the first instance for a violation.
fn run_stages(mut context: StageContext<'_, '_>) -> Result<Outcome> {
    let explorer = context.session.explorer;
    let chooser = &mut context.session.chooser;
    let goals = chooser.proof_graph().1;
    if let Some(path) = goals.into_iter().find_map(|goal| chooser.known_counterexample(goal, &[])) {
        context.record_induction_failure(path);
    }

    for mut stage in std::iter::successors(Some(Stage::default()), Stage::next) {
        let progress = format!("inferring conjuncts, stage {} of {}", stage.index + 1, STAGES.len());
        context.judge.report_progress(&progress);
        match context.run_stage(&mut stage)? {
            StageOutcome::Proved(conjuncts) => return Ok(Outcome::Invariant(conjuncts)),
            StageOutcome::Hopeless => return Ok(partial_outcome(explorer, context.best)),
            StageOutcome::NotFound if context.session.chooser.pool.is_over() => break,
            StageOutcome::NotFound => context.session.chooser.pool.grow_once(),
        }
    }

    let stopped = explorer.is_late.load(Ordering::Relaxed).then_some(Reason::Time);
    let mut lemmas = None;
    if context.session.violation().is_none() && !explorer.stop.is_set() {
        context.session.chooser.pool.set_language(explorer.options.language(0));
        lemmas = context.prove_lemmas()?;
    }
    let pool = &mut context.session.chooser.pool;
    let best = PartialResult { lemmas, stopped, n_states: pool.reached_states().len(), ..context.best };

    context.judge.report_progress("searching for a violation");
    let instance = pool.main_instance();
    let search = || explorer.search_violation(instance, usize::MAX, explorer.options.time);
    Ok(match pool.violation.take().map_or_else(search, ViolationSearch::Violated) {
        ViolationSearch::Violated(violation) => Outcome::Violation(violation),
        ViolationSearch::Exhausted => {
            partial_outcome(explorer, PartialResult { is_exhaustive: true, ..best })
        }
        ViolationSearch::Incomplete => partial_outcome(explorer, best),
    })
}

fn partial_outcome(explorer: Explorer<'_>, best: PartialResult) -> Outcome {
    Outcome::Partial(Box::new(PartialResult { stopped: explorer.stop.reason().or(best.stopped), ..best }))
}
