//! Schedules the stages of many verification conditions in rounds. The cheap stages of all conditions run
//! first, so that easy conditions do not wait behind hard or unprovable ones. Between rounds the caller may
//! drop conditions that are not worth a larger budget.
//!
//! Invariant: the set of stages that run, and hence the outcomes, do not depend on the number of workers.
//!
//! A *stage* is one solver call on a verification condition, with its own hypotheses and budget. A *probe* is
//! an additional call with a small budget. A *job* is a condition with its settings.

use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use super::tactics::{InProgress, Solver};
use super::{CHEAP_BUDGET, CallCache, Discharged, Job, NotProved, Outcome};
use crate::backend::{Backend, Limits, SolverError, UnknownReason};
use crate::panic_text;

/// A theorem is abandoned once this many of its conditions have failed with their full budget.
const MAX_FAILURES: usize = 4;
/// The number of conditions in the first batch of the last two rounds. A batch in which most are proved is
/// followed by one of twice the size.
const FIRST_BATCH_SIZE: usize = 4;

/// The caller's callbacks, which identify jobs by index.
///
/// `on_start` and `on_done` are called from any thread and in any order; a stopped job may start and never
/// finish. A job that is waiting after its cheap stages does not count as started.
#[derive(Clone, Copy)]
pub struct Hooks<'a> {
    /// Called once when a job starts.
    pub on_start: &'a (dyn Fn(usize) + Sync),
    /// Called when a job finishes.
    pub on_done: &'a (dyn Fn(usize, &Discharged) + Sync),
    /// Given some open jobs and the last round that they have had, returns those to drop.
    pub triage: Option<&'a Triage<'a>>,
    /// The solver calls that need not be repeated.
    pub calls: Option<&'a CallCache>,
    /// The last round to run. Jobs that it leaves open are postponed, for the caller to resume later.
    pub last_round: Round,
}

/// See [`Hooks::triage`].
pub type Triage<'a> = dyn Fn(Option<Round>, &[usize]) -> Vec<usize> + 'a;

impl Hooks<'_> {
    /// No callbacks.
    pub const NONE: Hooks<'static> =
        Hooks { on_start: &|_| {}, on_done: &|_, _| {}, triage: None, calls: None, last_round: Round::Full };
}

/// A round of solver calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Round {
    /// E-matching with small budgets, which proves nearly all true conditions.
    Cheap,
    /// Everything but the largest budgets.
    Moderate,
    /// The remaining stages.
    Full,
}

/// A job whose first budget exceeds this, which only a user can give, skips the probes and runs in the last
/// round.
const MAX_PROBED: u32 = 50_000_000;

/// The reasons why a job is given up.
const DROPPED: &str = "not tried with the full budget, because a counterexample was found";
const ABANDONED: &str = "not tried with the full budget, because many other obligations are not proved";
/// The reason of a job that is [postponed](Hooks::last_round).
pub const POSTPONED: &str = "not tried with the full budget yet";

/// Whether a reason says that the job was given up before its last stage.
pub fn is_skipped(reason: &UnknownReason) -> bool {
    matches!(reason, UnknownReason::Incomplete(why) if [DROPPED, ABANDONED, POSTPONED].contains(&why.as_str()))
}

/// Whether some stage of a job has a larger budget than the cheap round. The others are speculative
/// obligations and vacuity checks.
fn is_large(job: &Job) -> bool {
    job.vc.stages.iter().any(|stage| stage.rlimit.min(job.max_budget) > CHEAP_BUDGET)
}

/// The progress of a job.
enum JobState {
    Waiting,
    InProgress(InProgress),
    Done(Discharged),
}

/// The scheduler's state: the jobs, their progress, and the workers' backends.
struct Rounds<'a, J> {
    jobs: &'a [J],
    states: Vec<Mutex<JobState>>,
    backends: Vec<Mutex<Option<Box<dyn Backend + Send>>>>,
    limits: Limits,
    make_backend: &'a (dyn Fn(usize) -> Box<dyn Backend + Send> + Sync),
    stop: &'a AtomicBool,
    on_start: &'a (dyn Fn(usize) + Sync),
    on_done: &'a (dyn Fn(usize, &Discharged) + Sync),
    has_started: Vec<AtomicBool>,
    /// The nanoseconds of work that the threads have done, and that the caller has not been charged.
    work: AtomicU64,
    calls: Option<&'a CallCache>,
}

/// Discharges `jobs` on `n_workers` threads, each with its own backends from `make_backend`.
///
/// Once `stop` is set no further stage begins, and an unfinished job has no result. A backend that panics
/// fails only its current job.
pub fn discharge<J: Borrow<Job> + Sync>(
    jobs: &[J],
    n_workers: usize,
    limits: Limits,
    make_backend: &(dyn Fn(usize) -> Box<dyn Backend + Send> + Sync),
    stop: &AtomicBool,
    hooks: Hooks<'_>,
) -> Vec<Option<Discharged>> {
    let states = jobs.iter().map(|_| Mutex::new(JobState::Waiting)).collect();
    let backends = (0..n_workers.clamp(1, jobs.len().max(1))).map(|_| Mutex::new(None)).collect();
    let has_started = jobs.iter().map(|_| AtomicBool::new(false)).collect();
    let Hooks { on_start, on_done, triage, calls, last_round } = hooks;
    calls.inspect(|calls| calls.begin_batch());
    let rounds = Rounds {
        jobs,
        states,
        backends,
        limits,
        make_backend,
        stop,
        on_start,
        on_done,
        has_started,
        work: AtomicU64::new(0),
        calls,
    };
    let (deferred, first): (Vec<usize>, Vec<usize>) =
        (0..jobs.len()).partition(|job_idx| jobs[*job_idx].borrow().is_deferred);
    let mut open = rounds.run_and_triage(&first, Round::Cheap, triage);
    open.extend(rounds.run_and_triage(&rounds.triage(deferred, None, triage), Round::Cheap, triage));
    let postponed =
        open.extract_if(.., |job_idx| last_round == Round::Cheap && is_large(jobs[*job_idx].borrow()));
    postponed.for_each(|job_idx| rounds.give_up(job_idx, POSTPONED));
    let mut batch_size = FIRST_BATCH_SIZE;
    let mut n_failures: BTreeMap<&str, usize> = BTreeMap::new();
    while !open.is_empty() && !stop.load(Ordering::Relaxed) {
        let batch: Vec<usize> = open.drain(..batch_size.min(open.len())).collect();
        let hard = rounds.run_and_triage(&batch, Round::Moderate, triage);
        if last_round == Round::Full {
            rounds.run(&hard, Round::Full);
        } else {
            for job_idx in hard {
                rounds.give_up(job_idx, POSTPONED);
            }
        }
        let failed: Vec<usize> =
            batch.iter().copied().filter(|job_idx| rounds.has_failed(*job_idx)).collect();
        for theorem in failed.iter().filter_map(|job_idx| rounds.theorem(*job_idx)) {
            *n_failures.entry(theorem).or_default() += 1;
        }
        // A job whose budgets are too large for the first round has not been tried at all.
        let is_abandoned = |job_idx: &mut usize| {
            rounds.theorem(*job_idx).is_some_and(|theorem| n_failures.get(theorem) >= Some(&MAX_FAILURES))
                && matches!(*rounds.state(*job_idx), JobState::InProgress(_))
        };
        open.extract_if(.., is_abandoned).for_each(|job_idx| rounds.give_up(job_idx, ABANDONED));
        open = rounds.triage(open, None, triage);
        if 2 * failed.len() < batch.len() {
            batch_size *= 2;
        }
    }
    let result = |state: Mutex<JobState>| match state.into_inner().unwrap_or_else(PoisonError::into_inner) {
        JobState::Done(done) => Some(done),
        JobState::Waiting | JobState::InProgress(_) => None,
    };
    rounds.states.into_iter().map(result).collect()
}

impl<J: Borrow<Job> + Sync> Rounds<'_, J> {
    fn state(&self, job_idx: usize) -> MutexGuard<'_, JobState> {
        self.states[job_idx].lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The theorem that depends on a job.
    fn theorem(&self, job_idx: usize) -> Option<&str> {
        self.jobs[job_idx].borrow().theorem.as_deref()
    }

    fn has_failed(&self, job_idx: usize) -> bool {
        matches!(&*self.state(job_idx), JobState::Done(done) if !matches!(done.outcome, Outcome::Proved { .. }))
    }

    /// Runs a round and lets the caller drop jobs. Returns the jobs that are still open.
    fn run_and_triage(&self, wanted: &[usize], round: Round, triage: Option<&Triage<'_>>) -> Vec<usize> {
        self.triage(self.run(wanted, round), Some(round), triage)
    }

    /// Lets the caller drop jobs. Returns the others.
    fn triage(&self, mut open: Vec<usize>, round: Option<Round>, triage: Option<&Triage<'_>>) -> Vec<usize> {
        if let Some(triage) = triage.filter(|_| !open.is_empty() && !self.stop.load(Ordering::Relaxed)) {
            let dropped: BTreeSet<usize> = triage(round, &open).into_iter().collect();
            open.extract_if(.., |it| dropped.contains(it)).for_each(|job_idx| self.give_up(job_idx, DROPPED));
        }
        open
    }

    fn announce_start(&self, job_idx: usize) {
        if !self.has_started[job_idx].swap(true, Ordering::Relaxed) {
            (self.on_start)(job_idx);
        }
    }

    /// Finishes an open job as undecided.
    fn give_up(&self, job_idx: usize, reason: &str) {
        let mut state = self.state(job_idx);
        let mut so_far = match &*state {
            JobState::InProgress(begun) => begun.so_far.clone(),
            JobState::Waiting => InProgress::new().so_far,
            JobState::Done(_) => return,
        };
        so_far.outcome = Outcome::NotProved(NotProved::Unknown(UnknownReason::Incomplete(reason.to_owned())));
        self.announce_start(job_idx);
        (self.on_done)(job_idx, &so_far);
        *state = JobState::Done(so_far);
    }

    /// Runs a round of the `wanted` jobs. Returns the jobs that are still open.
    fn run(&self, wanted: &[usize], round: Round) -> Vec<usize> {
        budget::threads::map(self.backends.len(), wanted, |worker_idx, job_idx| {
            let mut backend = self.backends[worker_idx].lock().unwrap_or_else(PoisonError::into_inner);
            if !self.stop.load(Ordering::Relaxed) {
                self.advance(*job_idx, round, worker_idx, &mut backend);
            }
        });
        budget::charge(Duration::from_nanos(self.work.swap(0, Ordering::Relaxed)));

        let is_open = |job_idx: &usize| !matches!(*self.state(*job_idx), JobState::Done(_));
        wanted.iter().copied().filter(is_open).collect()
    }

    /// Runs a round of a job.
    fn advance(
        &self,
        job_idx: usize,
        round: Round,
        worker_idx: usize,
        backend: &mut Option<Box<dyn Backend + Send>>,
    ) {
        let job = self.jobs[job_idx].borrow();
        if round != Round::Full && job.vc.stages.first().is_some_and(|stage| stage.rlimit > MAX_PROBED) {
            return;
        }
        let mut state = self.state(job_idx);
        let known = std::mem::replace(&mut *state, JobState::Waiting);
        if round != Round::Cheap {
            self.announce_start(job_idx);
        }
        let attempt = catch_unwind(AssertUnwindSafe(|| {
            let backend = &mut **backend.get_or_insert_with(|| (self.make_backend)(worker_idx));
            let mut begun = match known {
                JobState::Waiting => InProgress::new(),
                JobState::InProgress(begun) => begun,
                JobState::Done(_) => return known,
            };
            let (limits, stop, calls) = (self.limits, self.stop, self.calls);
            let mut solver = Solver { backend, limits, stop, calls, work: Duration::ZERO };
            begun.advance(job, round, &mut solver);
            self.work.fetch_add(u64::try_from(solver.work.as_nanos()).unwrap_or(0), Ordering::Relaxed);
            // A job that the user interrupted has no result.
            let is_through = begun.is_through(job) && !self.stop.load(Ordering::Relaxed);
            if begun.is_settled() || is_through {
                JobState::Done(begun.so_far)
            } else {
                JobState::InProgress(begun)
            }
        }));
        *state = attempt.unwrap_or_else(|payload| {
            *backend = None;
            JobState::Done(Discharged::failed(SolverError::Internal(panic_text(&*payload))))
        });
        if let JobState::Done(done) = &*state {
            self.announce_start(job_idx);
            (self.on_done)(job_idx, done);
        }
    }
}
