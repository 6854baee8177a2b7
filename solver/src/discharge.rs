//! Discharges verification conditions: runs the stages of each, several conditions in parallel, with the
//! cheap stages of all conditions first.
//!
//! Invariants: [`Outcome::Proved`] is constructed in one place, from a backend's unsat result for that same
//! condition. Outcomes are returned in job order and depend neither on the number of workers nor on a
//! worker's earlier jobs.
//!
//! A *stage* is one solver call on a verification condition, with its own hypotheses and budget. Hypotheses
//! are ranked in *tiers*, the most relevant in tier 0, and a stage asserts those up to some tier. A *round*
//! is a pass over the open conditions, with larger budgets than the last.

mod call_cache;
mod rounds;
mod tactics;

use std::time::Duration;

use serde::{Deserialize, Serialize};
use vcgen::vc::Vc;

use crate::backend::{SolverError, UnknownReason};
use crate::canonical::Key;
use crate::model::Model;
pub use call_cache::CallCache;
pub use rounds::{Hooks, POSTPONED, Round, Triage, discharge, is_skipped};
pub use tactics::CHEAP_BUDGET;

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
    /// The largest budget of any stage.
    pub max_budget: u32,
    /// Whether the job waits until the others have had their first round.
    pub is_deferred: bool,
}

impl Job {
    /// The cache key of the job.
    pub fn key(&self, seed: u32) -> Key {
        Key::with_budget(&self.vc, seed, self.max_budget)
    }

    /// A job without a hint or a theorem.
    pub fn new(id: &str, vc: Vc) -> Self {
        Self {
            id: id.to_owned(),
            vc,
            hint: Vec::new(),
            theorem: None,
            max_budget: u32::MAX,
            is_deferred: false,
        }
    }
}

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
    /// Whether the job was given up before its last stage.
    pub fn is_cut_short(&self) -> bool {
        matches!(&self.outcome, Outcome::NotProved(NotProved::Unknown(reason)) if is_skipped(reason))
    }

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
