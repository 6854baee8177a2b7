//! An in-memory cache of one run's undecided verification conditions, so that they are not solved again when
//! the module is decomposed differently.
//!
//! Invariant: only a result that all stages (solver calls) would give again is stored, and it is never a
//! proof.

use std::collections::BTreeMap;
use std::sync::Mutex;

use solver::backend::UnknownReason;
use solver::canonical::Key;
use solver::discharge::{Discharged, Job, NotProved, Outcome};

use super::locked;

/// The verification conditions that stayed undecided.
#[derive(Debug, Default)]
pub struct UndecidedCache(Mutex<BTreeMap<Key, Discharged>>);

impl UndecidedCache {
    /// The earlier result for the same condition, if it was undecided.
    pub(super) fn look_up(&self, job: &Job, seed: u32) -> Option<Discharged> {
        let known = locked(&self.0);
        if known.is_empty() { None } else { known.get(&job.key(seed)).cloned() }
    }

    pub(super) fn insert(&self, job: &Job, seed: u32, answer: &Discharged) {
        let is_undecided = matches!(
            answer.outcome,
            Outcome::NotProved(NotProved::Unknown(
                UnknownReason::ResourceLimit | UnknownReason::Incomplete(_)
            ))
        );
        if is_undecided && !answer.is_cut_short() {
            locked(&self.0).insert(job.key(seed), answer.clone());
        }
    }
}
