//! The rewriting budget: a machine-independent limit on the rewriting steps for one obligation.
//!
//! Once it is spent, formulas are left unchanged, which is sound, and a partly split goal becomes one
//! obligation again. The caller cancels all work by setting a flag, which has the same effect; the result
//! must then be discarded.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};

use budget::Budget;
use lang::ids::Id;
use lang::typed::{Expr, OperatorId};

use crate::program::Program;

/// The limit on rewriting steps for each obligation.
const MAX_STEPS: u64 = 1_000_000;
/// An obligation with more nodes than this, including its hypotheses, is not lowered.
pub const MAX_PARTS: u64 = 5_000_000;
/// The value of [`StepLimit::unfolded`] before any operator is unfolded.
const NONE: usize = usize::MAX;

/// Why an obligation is too large to attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TooLarge {
    /// The definition that was being unfolded when the limit was reached, if any.
    pub definition: Option<OperatorId>,
}

impl TooLarge {
    /// The reason as a message.
    pub fn describe(&self, program: &Program) -> String {
        match self.definition {
            Some(operator) => {
                let name = &program.module.operators[operator].name;
                format!("it is too large to attempt, mostly because `{name}` is expanded too often")
            }
            None => "it is too large to attempt".to_owned(),
        }
    }
}

/// The counter of rewriting steps for the current obligation.
#[derive(Debug)]
pub struct StepLimit {
    n_steps: AtomicU64,
    max_steps: u64,
    /// The operator that was unfolded last.
    unfolded: AtomicUsize,
    /// The goals that exhausted the budget, kept until they become obligations.
    take_rejection: Mutex<Vec<(Expr, TooLarge)>>,
    stop: Arc<AtomicBool>,
    /// The work that may be done; once it is spent, the effect is that of `stop`.
    work: Budget,
}

impl StepLimit {
    /// The default budget for each obligation, until `stop` is set.
    pub fn new(stop: Arc<AtomicBool>) -> Self {
        Self {
            n_steps: AtomicU64::new(0),
            max_steps: MAX_STEPS,
            unfolded: AtomicUsize::new(NONE),
            take_rejection: Mutex::default(),
            stop,
            work: Budget::UNLIMITED,
        }
    }

    /// Sets the limit on steps for each obligation.
    #[must_use]
    pub fn with_max_steps(self, max_steps: u64) -> Self {
        Self { max_steps, ..self }
    }

    /// The same limit, which also cancels once this work is done.
    pub(crate) fn within(&self, work: Budget) -> Self {
        Self { work, ..Self::new(Arc::clone(&self.stop)).with_max_steps(self.max_steps) }
    }

    /// Consumes a step. Returns whether one was left.
    pub(crate) fn step(&self) -> bool {
        budget::Work::Rewrite.charge(1);
        // Only one thread uses a program at a time, so no update is lost between the load and the store.
        let n_steps = self.n_steps.load(Relaxed) + 1;
        if n_steps > self.max_steps || (n_steps.is_multiple_of(256) && self.is_stopped()) {
            self.n_steps.store(self.max_steps, Relaxed);
            return false;
        }
        self.n_steps.store(n_steps, Relaxed);
        true
    }

    /// Runs optional work with at most `n_steps` steps, which are not charged to the current obligation.
    pub(crate) fn with_limit<T>(&self, n_steps: u64, work: impl FnOnce() -> T) -> T {
        let taken = self.n_steps.swap(self.max_steps.saturating_sub(n_steps), Relaxed);
        let result = work();
        self.n_steps.store(if self.is_stopped() { self.max_steps } else { taken }, Relaxed);
        result
    }

    /// The number of steps taken for the current obligation.
    pub(crate) fn n_steps(&self) -> u64 {
        self.n_steps.load(Relaxed)
    }

    /// Whether no steps are left.
    pub(crate) fn is_spent(&self) -> bool {
        self.n_steps.load(Relaxed) >= self.max_steps
    }

    /// Records which definition is being unfolded.
    pub(crate) fn record_unfolding(&self, operator: OperatorId) {
        if !self.is_spent() {
            self.unfolded.store(operator.index(), Relaxed);
        }
    }

    /// Whether the caller has canceled the work.
    pub(crate) fn is_stopped(&self) -> bool {
        self.stop.load(Relaxed) || self.work.is_exhausted()
    }

    /// Resets the counter for the next obligation.
    pub(crate) fn reset(&self) {
        let n_steps = if self.is_stopped() { self.max_steps } else { 0 };
        self.n_steps.store(n_steps, Relaxed);
    }

    /// If the budget is spent, records `goal` as too large to split, resets the counter and returns true.
    pub(crate) fn reject_if_spent(&self, goal: &Expr) -> bool {
        let is_spent = self.is_spent();
        if is_spent {
            let mut refused = self.take_rejection.lock().unwrap_or_else(PoisonError::into_inner);
            refused.push((goal.clone(), self.too_large()));
            self.reset();
        }
        is_spent
    }

    /// Removes and returns the record that a goal was too large, if there is one.
    pub(crate) fn take_rejection(&self, goal: &Expr) -> Option<TooLarge> {
        let mut refused = self.take_rejection.lock().unwrap_or_else(PoisonError::into_inner);
        let position = refused.iter().position(|(known, _)| known.same_node(goal))?;
        Some(refused.swap_remove(position).1)
    }

    /// The reason to report, with the definition that was unfolded last.
    pub(crate) fn too_large(&self) -> TooLarge {
        let unfolded = self.unfolded.load(Relaxed);
        TooLarge { definition: (unfolded != NONE).then(|| OperatorId::from_index(unfolded)) }
    }
}

impl Default for StepLimit {
    fn default() -> Self {
        Self::new(Arc::default())
    }
}
