//! How much work one obligation may be: so many steps of rewriting, whatever the machine, after which formulas stay as
//! they are. That is sound, since every formula equals itself; what was split by then is one obligation again.
//!
//! Whoever wants no more sets a flag, which ends all work in the same way. What comes of it then is of no use.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};

use lang::ids::Id;
use lang::typed::{Expr, OperatorId};

use crate::program::Program;

/// Steps of rewriting for each obligation.
const MAX_STEPS: u64 = 1_000_000;
/// An obligation of more parts than this, its hypotheses included, is not lowered.
pub const MAX_PARTS: u64 = 5_000_000;
/// No operator.
const NONE: usize = usize::MAX;

/// Why an obligation is too large to be tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TooLarge {
    /// The definition that was being written out when it was noticed, if there was one.
    pub definition: Option<OperatorId>,
}

impl TooLarge {
    /// The same in words.
    pub fn tell(&self, program: &Program) -> String {
        match self.definition {
            Some(operator) => {
                let name = &program.module.operators[operator].name;
                format!("it is too large to attempt, mostly because `{name}` is expanded too often")
            }
            None => "it is too large to attempt".to_owned(),
        }
    }
}

/// The steps that are left.
#[derive(Debug)]
pub struct Budget {
    n_steps: AtomicU64,
    max_steps: u64,
    /// The operator that was unfolded last.
    unfolded: AtomicUsize,
    /// Goals for which it did not suffice, until they are obligations.
    refused: Mutex<Vec<(Expr, TooLarge)>>,
    stop: Arc<AtomicBool>,
}

impl Budget {
    /// A budget for a decomposition from the beginning, until the same is set.
    pub(crate) fn renewed(&self) -> Self {
        Self::new(Arc::clone(&self.stop))
    }

    /// A budget for each obligation, until `stop` is set.
    pub fn new(stop: Arc<AtomicBool>) -> Self {
        Self {
            n_steps: AtomicU64::new(0),
            max_steps: MAX_STEPS,
            unfolded: AtomicUsize::new(NONE),
            refused: Mutex::default(),
            stop,
        }
    }

    /// The same with so many steps for each obligation.
    #[must_use]
    pub fn of_steps(self, max_steps: u64) -> Self {
        Self { max_steps, ..self }
    }

    /// Takes a step; whether there was one left.
    pub(crate) fn step(&self) -> bool {
        // One thread works with a program at a time, so nothing is lost between the two.
        let n_steps = self.n_steps.load(Relaxed) + 1;
        if n_steps > self.max_steps || (n_steps.is_multiple_of(256) && self.stop.load(Relaxed)) {
            self.n_steps.store(self.max_steps, Relaxed);
            return false;
        }
        self.n_steps.store(n_steps, Relaxed);
        true
    }

    /// How many steps were taken for the obligation at hand.
    pub(crate) fn n_steps(&self) -> u64 {
        self.n_steps.load(Relaxed)
    }

    /// Whether nothing is left.
    pub(crate) fn is_spent(&self) -> bool {
        self.n_steps.load(Relaxed) >= self.max_steps
    }

    /// Notes which definition is written out.
    pub(crate) fn unfold(&self, operator: OperatorId) {
        if !self.is_spent() {
            self.unfolded.store(operator.index(), Relaxed);
        }
    }

    /// Whether nobody wants any more.
    pub(crate) fn is_stopped(&self) -> bool {
        self.stop.load(Relaxed)
    }

    /// Begins with another obligation.
    pub(crate) fn renew(&self) {
        let n_steps = if self.is_stopped() { self.max_steps } else { 0 };
        self.n_steps.store(n_steps, Relaxed);
    }

    /// Whether a goal is too large to be split: then nothing is left of the steps for it.
    pub(crate) fn refuses(&self, goal: &Expr) -> bool {
        let is_spent = self.is_spent();
        if is_spent {
            let mut refused = self.refused.lock().unwrap_or_else(PoisonError::into_inner);
            refused.push((goal.clone(), self.too_large()));
            self.renew();
        }
        is_spent
    }

    /// Why a goal was refused, if it was.
    pub(crate) fn refused(&self, goal: &Expr) -> Option<TooLarge> {
        let mut refused = self.refused.lock().unwrap_or_else(PoisonError::into_inner);
        let position = refused.iter().position(|(known, _)| known.same_node(goal))?;
        Some(refused.swap_remove(position).1)
    }

    /// That something is too large, and what was written out last.
    pub(crate) fn too_large(&self) -> TooLarge {
        let unfolded = self.unfolded.load(Relaxed);
        TooLarge { definition: (unfolded != NONE).then(|| OperatorId::from_index(unfolded)) }
    }
}

impl Default for Budget {
    fn default() -> Self {
        Self::new(Arc::default())
    }
}
