//! An in-memory cache of the original spec's solver results, for reuse by its mutants.
//!
//! Invariant: a result is reused only for a byte-identical verification condition and stage (a selection of
//! hypotheses with a budget), under the same limits.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use indexmap::IndexMap;
use solver::backend::{Answer, Backend, Check, Limits, SolverError, UnknownReason};
use solver::script::Script;
use vcgen::vc::{Stage, Vc};

/// The solver results of a run, by verification condition and stage.
#[derive(Clone, Debug, Default)]
pub(super) struct ResultTable(Arc<Mutex<ResultsByCondition>>);

/// The results for the stages of each condition. The key is the whole serialized condition rather than a
/// hash, so collisions are impossible.
type ResultsByCondition = IndexMap<Vec<u8>, Vec<(Stage, Check)>>;

impl ResultTable {
    fn lock(&self) -> MutexGuard<'_, ResultsByCondition> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn find(&self, key: &[u8], stage: &Stage) -> Option<Check> {
        let answers = self.lock();
        let (_, check) = answers.get(key)?.iter().find(|(known, _)| known == stage)?;
        Some(check.clone())
    }
}

/// The serialized condition, or `None` if serialization fails.
fn key(vc: &Vc) -> Option<Vec<u8>> {
    postcard::to_vec(vc).ok()
}

/// Whether a result is deterministic, and so would be the same in another run.
fn is_deterministic(answer: &Answer) -> bool {
    match answer {
        Answer::Unsat { .. } | Answer::Sat(_) => true,
        Answer::Unknown(reason) => match reason {
            UnknownReason::ResourceLimit | UnknownReason::Incomplete(_) => true,
            UnknownReason::Timeout
            | UnknownReason::Memory
            | UnknownReason::Interrupted
            | UnknownReason::SolverDied(_) => false,
        },
    }
}

/// A backend wrapper that records its results in the table.
pub(super) struct Recorder {
    pub(super) inner: Box<dyn Backend + Send>,
    pub(super) table: ResultTable,
}

impl Backend for Recorder {
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError> {
        let check = self.inner.check(vc, stage, limits)?;
        if let Some(key) = key(vc).filter(|_| is_deterministic(&check.answer)) {
            self.table.lock().entry(key).or_default().push((stage.clone(), check.clone()));
        }
        Ok(check)
    }

    fn check_script(&mut self, script: &Script, limits: Limits) -> Result<Check, SolverError> {
        self.inner.check_script(script, limits)
    }
}

/// A backend wrapper that answers from the table where it can. Once `is_enough` is set, it skips all queries.
pub(super) struct Replayer {
    pub(super) table: ResultTable,
    pub(super) is_enough: Arc<AtomicBool>,
    pub(super) inner: Box<dyn Backend + Send>,
}

impl Backend for Replayer {
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError> {
        if self.is_enough.load(Ordering::Relaxed) {
            let answer = Answer::Unknown(UnknownReason::Interrupted);
            return Ok(Check { answer, rlimit: 0, time: Duration::ZERO });
        }
        if let Some(check) = key(vc).and_then(|key| self.table.find(&key, stage)) {
            return Ok(check);
        }
        self.inner.check(vc, stage, limits)
    }

    fn check_script(&mut self, script: &Script, limits: Limits) -> Result<Check, SolverError> {
        self.inner.check_script(script, limits)
    }
}
