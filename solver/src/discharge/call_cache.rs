//! An in-memory cache of one run's solver calls. The derivations of a goal share most of their calls, although
//! their verification conditions differ in hypotheses that these calls do not assert.
//!
//! Invariant: a hit has the answer and the cost that the solver would give, so only time depends on the cache.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use vcgen::vc::{Stage, Vc};

use crate::backend::{Answer, Check, UnknownReason};
use crate::canonical::Key;

/// The results of solver calls, by the canonical form of the asserted formulas.
#[derive(Debug, Default)]
pub struct CallCache {
    /// A call that exhausts its budget says nothing about other budgets, so that is part of its key.
    calls: Mutex<BTreeMap<(Key, Option<u32>), Call>>,
    /// The number of batches of jobs that have begun.
    n_batches: AtomicUsize,
}

#[derive(Debug)]
struct Call {
    check: Check,
    /// The positions of the hypotheses in the unsat core, whose labels may differ in the next condition.
    core: Vec<usize>,
    budget: u32,
    batch: usize,
}

/// A result from the cache.
pub(super) struct Hit {
    pub(super) check: Check,
    /// Whether an earlier batch made the call. Hits within a batch depend on the timing of the workers.
    pub(super) is_from_earlier_batch: bool,
}

impl Call {
    /// Whether the call would also finish within this budget. The margin covers units that are not reported.
    fn fits_in(&self, budget: u32) -> bool {
        budget >= self.budget || u64::from(budget) > 2 * self.check.rlimit
    }
}

impl CallCache {
    fn calls(&self) -> MutexGuard<'_, BTreeMap<(Key, Option<u32>), Call>> {
        self.calls.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn begin_batch(&self) {
        self.n_batches.fetch_add(1, Ordering::Relaxed);
    }

    /// The result of asserting all hypotheses of a condition with the settings of a stage, if it is known.
    pub(super) fn look_up(&self, key: Key, vc: &Vc, stage: &Stage) -> Option<Hit> {
        let calls = self.calls();
        let finished = calls.get(&(key, None)).filter(|call| call.fits_in(stage.rlimit));
        let call = finished.or_else(|| calls.get(&(key, Some(stage.rlimit))))?;
        let mut check = call.check.clone();
        if let Answer::Unsat { core } = &mut check.answer {
            *core = call.core.iter().map(|position| vc.hypotheses[*position].label.clone()).collect();
        }
        Some(Hit { check, is_from_earlier_batch: call.batch < self.n_batches.load(Ordering::Relaxed) })
    }

    /// Stores a result, unless it depends on names or on the machine, or is faulty.
    pub(super) fn insert(&self, key: Key, vc: &Vc, stage: &Stage, check: &Check) {
        let position = |label: &String| vc.hypotheses.iter().position(|it| it.label == *label);
        let core = match &check.answer {
            Answer::Unsat { core } => core.iter().map(position).collect(),
            Answer::Unknown(UnknownReason::ResourceLimit | UnknownReason::Incomplete(_)) => Some(Vec::new()),
            Answer::Sat(_) | Answer::Unknown(_) => None,
        };
        let Some(core) = core else { return };
        let batch = self.n_batches.load(Ordering::Relaxed);
        let key =
            (key, (check.answer == Answer::Unknown(UnknownReason::ResourceLimit)).then_some(stage.rlimit));
        self.calls().entry(key).or_insert(Call { check: check.clone(), core, budget: stage.rlimit, batch });
    }
}
