//! Discharges verification conditions: runs the stages of each, several conditions in parallel, with the
//! cheap stages of all conditions first.
//!
//! Invariants: [`Outcome::Proved`] is constructed in one place, from a backend's unsat result for that same
//! condition. Outcomes are returned in job order and depend neither on the number of workers nor on a
//! worker's earlier jobs.

mod rounds;

use std::borrow::Cow;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use vcgen::lower::GOAL;
use vcgen::vc::{Stage, Vc};

use crate::backend::{Answer, Backend, Check, Limits, SolverError, UnknownReason};
use crate::model::Model;
pub use rounds::{CHEAP_BUDGET, Hooks, Round, Triage, discharge};

/// One verification condition to discharge.
#[derive(Clone, Debug, PartialEq)]
pub struct Job {
    /// The id of the obligation that the condition belongs to.
    pub id: String,
    /// The condition, with its stages.
    pub vc: Vc,
    /// The labels of an unsat core from a similar condition. These hypotheses are tried first, on their own.
    /// Empty if no core is known.
    pub hint: Vec<String>,
    /// The theorem that depends on this job, if any. If many other jobs of that theorem fail, only the cheap
    /// stages of this one run.
    pub theorem: Option<String>,
}

impl Job {
    /// A job without a hint or a theorem.
    pub fn new(id: &str, vc: Vc) -> Self {
        Self { id: id.to_owned(), vc, hint: Vec::new(), theorem: None }
    }
}

/// The budget for the attempt with the hinted hypotheses, in solver resource units.
const HINT_BUDGET: u32 = 100_000;

/// The result of a job, with its cost.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Discharged {
    /// Whether the condition was proved.
    pub outcome: Outcome,
    /// The stages that ran, in order, not counting the attempt with the hinted hypotheses.
    pub stages: Vec<StageReport>,
    /// Whether a hinted attempt was made, in which case the cost depends on earlier runs.
    pub had_hint: bool,
    /// Resource units of all stages.
    pub rlimit_total: u64,
    /// Wall time of all stages.
    pub time_total: Duration,
}

impl Discharged {
    /// The result for a query that could not be submitted.
    pub fn failed(error: SolverError) -> Self {
        Self {
            outcome: Outcome::NotProved(NotProved::Failed(error)),
            stages: Vec::new(),
            had_hint: false,
            rlimit_total: 0,
            time_total: Duration::ZERO,
        }
    }
}

/// Whether a verification condition was proved.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Outcome {
    /// Proved: some stage was unsat.
    Proved {
        /// The unsat core, as hypothesis labels.
        core: Vec<String>,
    },
    /// Not proved.
    NotProved(NotProved),
}

/// Why a verification condition was not proved.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum NotProved {
    /// A model satisfies every hypothesis of the condition and falsifies its goal.
    ///
    /// This refutes only the encoded condition. Whether it refutes the user's formula is decided by a
    /// separate replay that shares no code with the encoding.
    Satisfiable(Model),
    /// Neither a proof nor such a model was found; the reason is that of the last stage.
    Unknown(UnknownReason),
    /// The query could not be submitted.
    Failed(SolverError),
}

/// One stage that ran.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StageReport {
    /// Hypotheses up to this tier were asserted.
    pub tier: u8,
    /// Whether model-based quantifier instantiation was on.
    pub mbqi: bool,
    /// The solver's result.
    pub said: SatResultKind,
    /// Resource units used.
    pub rlimit: u64,
    /// Wall time.
    pub time: Duration,
}

/// A solver result without its core or model.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SatResultKind {
    /// Unsatisfiable.
    Unsat,
    /// Satisfiable.
    Sat,
    /// Neither.
    Unknown(UnknownReason),
}

/// A job in progress: its result so far, the index of its next stage, and whether the result is final.
struct InProgress {
    so_far: Discharged,
    next: usize,
    is_settled: bool,
}

/// Starts a job by running the attempt with the hinted hypotheses, if there is one.
fn start_job(job: &Job, limits: Limits, backend: &mut dyn Backend) -> InProgress {
    let no_stage = UnknownReason::Incomplete("the condition has no stages".to_owned());
    let mut so_far = Discharged {
        outcome: Outcome::NotProved(NotProved::Unknown(no_stage)),
        stages: Vec::new(),
        had_hint: false,
        rlimit_total: 0,
        time_total: Duration::ZERO,
    };
    let mut is_settled = false;
    if let Some((less, stage)) = restrict_to_hint(job) {
        // A failed attempt implies nothing about the full condition; only its cost is recorded.
        so_far.had_hint = true;
        if let Ok(Check { answer, rlimit, time }) = backend.check(&less, &stage, limits) {
            so_far.rlimit_total += rlimit;
            so_far.time_total += time;
            if let (outcome @ Outcome::Proved { .. }, true) = interpret_answer(&less, &stage, answer) {
                so_far.outcome = outcome;
                is_settled = true;
            }
        }
    }
    InProgress { so_far, next: 0, is_settled }
}

/// The part of a job that one round runs.
#[derive(Clone, Copy)]
struct Slice {
    /// The largest budget of a stage.
    largest: u32,
    /// Whether a stage with a larger budget is tried with `largest`. The solver is deterministic, so a probe
    /// that ends early has the result and the cost of the whole stage. Any other probe is discarded.
    is_probing: bool,
    /// The budget for one more probe of a job that stays open, with breadth-first quantifier instantiation.
    /// Most hard queries are hard because of a matching loop, which this avoids.
    shallow: Option<u32>,
}

impl InProgress {
    /// Runs the next stages until one gives a final result or does not fit the slice.
    fn advance(
        &mut self,
        vc: &Vc,
        slice: Slice,
        limits: Limits,
        backend: &mut dyn Backend,
        stop: &AtomicBool,
    ) {
        let is_over = |job: &Self| job.is_settled || stop.load(Ordering::Relaxed);
        while let Some(stage) =
            vc.stages.get(self.next).filter(|it| slice.is_probing || it.rlimit <= slice.largest)
        {
            if is_over(self) {
                return;
            }
            let limited = Stage { rlimit: stage.rlimit.min(slice.largest), ..stage.clone() };
            let Some(check) = self.check(vc, &limited, limits, backend) else { return };
            if limited.rlimit < stage.rlimit && check.answer == Answer::Unknown(UnknownReason::ResourceLimit)
            {
                break;
            }
            self.next += 1;
            self.record(vc, stage, check);
        }
        if let Some(budget) = slice.shallow
            && !is_over(self)
            && vc.stages[self.next..].iter().any(|it| it.rlimit > budget && it.depth.is_none())
            && let Some(widest) =
                vc.stages.iter().filter(|it| !it.mbqi && !it.is_close).max_by_key(|it| it.tier)
        {
            let stage = Stage { rlimit: budget, depth: Some(1), ..widest.clone() };
            let check = self.check(vc, &stage, limits, backend);
            if let Some(check) = check.filter(|it| matches!(it.answer, Answer::Unsat { .. })) {
                self.record(vc, &stage, check);
            }
        }
    }

    /// Submits one stage. If that is impossible, the job ends with the error.
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits, backend: &mut dyn Backend) -> Option<Check> {
        // Send only the hypotheses that this stage asserts.
        let sees_all = vc.hypotheses.iter().all(|hypothesis| stage.asserts(hypothesis));
        let seen = if sees_all { Cow::Borrowed(vc) } else { Cow::Owned(vc.for_stage(stage)) };
        match backend.check(&seen, stage, limits) {
            Ok(check) => Some(check),
            Err(error) => {
                self.so_far.outcome = Outcome::NotProved(NotProved::Failed(error));
                self.is_settled = true;
                None
            }
        }
    }

    /// Adds the result of a stage to that of the job.
    fn record(&mut self, vc: &Vc, stage: &Stage, check: Check) {
        let Check { answer, rlimit, time } = check;
        let result_kind = match &answer {
            Answer::Unsat { .. } => SatResultKind::Unsat,
            Answer::Sat(_) => SatResultKind::Sat,
            Answer::Unknown(reason) => SatResultKind::Unknown(reason.clone()),
        };
        self.so_far.stages.push(StageReport {
            tier: stage.tier,
            mbqi: stage.mbqi,
            said: result_kind,
            rlimit,
            time,
        });
        self.so_far.rlimit_total += rlimit;
        self.so_far.time_total += time;
        (self.so_far.outcome, self.is_settled) = interpret_answer(vc, stage, answer);
    }
}

/// The condition restricted to the hinted hypotheses, and the stage that tries it. A proof of it also proves
/// the full condition, which has these hypotheses and more.
fn restrict_to_hint(job: &Job) -> Option<(Vc, Stage)> {
    let last = job.vc.stages.iter().filter(|stage| !stage.mbqi).max_by_key(|stage| stage.tier)?;
    let less = job.vc.restricted(|label| label == GOAL || job.hint.iter().any(|hinted| hinted == label));
    let is_less = !job.hint.is_empty() && less.hypotheses.len() < job.vc.hypotheses.len();
    is_less.then(|| (less, Stage { rlimit: last.rlimit.min(HINT_BUDGET), ..last.clone() }))
}

/// The outcome for `vc` of a solver result for `stage`, and whether it is final.
fn interpret_answer(vc: &Vc, stage: &Stage, answer: Answer) -> (Outcome, bool) {
    match answer {
        Answer::Unsat { core } => match core.iter().find(|label| !is_asserted(vc, stage, label)) {
            None => (Outcome::Proved { core }, true),
            Some(unknown_label) => {
                let problem = format!(
                    "its unsat core contains `{unknown_label}`, which is not a hypothesis of the stage"
                );
                (Outcome::NotProved(NotProved::Failed(SolverError::Internal(problem))), true)
            }
        },
        Answer::Sat(model) if vc.hypotheses.iter().all(|hypothesis| stage.asserts(hypothesis)) => {
            (Outcome::NotProved(NotProved::Satisfiable(model)), true)
        }
        Answer::Sat(_) => {
            let reason = UnknownReason::Incomplete("some hypotheses were not looked at".to_owned());
            (Outcome::NotProved(NotProved::Unknown(reason)), false)
        }
        Answer::Unknown(reason) => (Outcome::NotProved(NotProved::Unknown(reason)), false),
    }
}

fn is_asserted(vc: &Vc, stage: &Stage, label: &str) -> bool {
    vc.hypotheses.iter().any(|hypothesis| hypothesis.label == label && stage.asserts(hypothesis))
}
