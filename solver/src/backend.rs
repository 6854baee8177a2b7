//! The interface to solvers: the [`Backend`] trait, its limits and its results.
//!
//! All types here are plain data that can cross threads and processes; no solver object outlives a check.
//!
//! A *stage* is one solver call on a verification condition, with its own hypotheses and budget. Hypotheses
//! are ranked in *tiers*, the most relevant in tier 0, and a stage asserts those up to some tier.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use thiserror::Error;
use vcgen::vc::{Stage, Vc};

use crate::model::Model;
use crate::script::Script;

/// A solver that tries to refute the negated goal of a verification condition.
pub trait Backend {
    /// Checks one stage of `vc`: the hypotheses up to the stage's tier, together with the negated goal.
    ///
    /// If the solver gives up, exhausts a limit or crashes, the result is [`Answer::Unknown`]. An error means
    /// that the query could not be submitted, so retrying is pointless.
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError>;

    /// Checks the assertions of an SMT-LIB script. A backend without this ability leaves them undecided.
    fn check_script(&mut self, _script: &Script, _limits: Limits) -> Result<Check, SolverError> {
        let reason = UnknownReason::Incomplete("the backend reads no scripts".to_owned());
        Ok(Check { answer: Answer::Unknown(reason), rlimit: 0, time: Duration::ZERO })
    }
}

/// The default memory limit of a process, in megabytes.
pub const DEFAULT_MEMORY_MB: u32 = 2048;

/// The limits of a check, in addition to the resource limit of its [`Stage`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Limits {
    /// Wall time; a backstop, since it depends on the machine.
    pub timeout: Duration,
    /// Seed of all the solver's random choices.
    pub seed: u32,
    /// Memory limit of the solver process, in megabytes; zero means unlimited.
    pub memory_mb: u32,
}

impl Default for Limits {
    fn default() -> Self {
        Self { timeout: Duration::from_secs(30), seed: 0, memory_mb: DEFAULT_MEMORY_MB }
    }
}

/// A solver result with its cost.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Check {
    /// The solver's result.
    pub answer: Answer,
    /// Resource units used by the check; zero if the solver did not report them.
    pub rlimit: u64,
    /// Wall time, from the start of encoding to the result.
    pub time: Duration,
}

/// The satisfiability of the hypotheses together with the negated goal.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Answer {
    /// Unsatisfiable, so the verification condition is valid.
    Unsat {
        /// The unsat core, as hypothesis labels in the condition's order; not necessarily minimal.
        core: Vec<String>,
    },
    /// Satisfiable, with a model.
    Sat(Model),
    /// The solver could not decide.
    Unknown(UnknownReason),
}

/// Why a solver found neither a proof nor a model.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum UnknownReason {
    /// The stage's resource units were used up.
    ResourceLimit,
    /// The wall-time limit was reached.
    Timeout,
    /// The memory was used up.
    Memory,
    /// The solver's method is incomplete here; the text is the solver's own.
    Incomplete(String),
    /// The run was canceled.
    Interrupted,
    /// The solver process died or sent an invalid reply; the text gives the details.
    SolverDied(String),
}

impl std::fmt::Display for UnknownReason {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            UnknownReason::ResourceLimit => f.write_str("the resource limit was reached"),
            UnknownReason::Timeout => f.write_str("the time limit was reached"),
            UnknownReason::Memory => f.write_str("the memory limit was reached"),
            UnknownReason::Incomplete(why) => write!(f, "the solver gave up: {why}"),
            UnknownReason::Interrupted => f.write_str("the run was stopped"),
            UnknownReason::SolverDied(how) => write!(f, "the solver died: {how}"),
        }
    }
}

/// Why a query could not be submitted to a solver.
#[derive(Clone, Debug, PartialEq, Eq, Error, Serialize, Deserialize)]
pub enum SolverError {
    /// The verification condition violates an invariant of `Vc`.
    #[error("the verification condition is ill-formed: {0}")]
    IllFormed(String),
    /// The library at run time is not the one that was built against.
    #[error(
        "expected Z3 {expected}, but the library loaded at run time is {found}: remove that library from the \
         search path, or install paxprove again"
    )]
    WrongVersion {
        /// The pinned version.
        expected: String,
        /// The version that the library reports.
        found: String,
    },
    /// The solver process could not be started.
    #[error("cannot start the solver process `{program}`: {problem}")]
    Spawn {
        /// The program that was to run.
        program: String,
        /// The operating system's error message.
        problem: String,
    },
    /// The result is not cached, and solving is disabled (`--cache enforce`).
    #[error("the result is not cached, and `--cache enforce` disables the solver")]
    NotKept,
    /// The solver failed for a reason unrelated to the validity of the verification condition.
    #[error("the solver failed: {0}")]
    Internal(String),
}
