//! Bounds the resource units that a run spends on verification conditions that it does not prove, so that a
//! module that is far from a proof is answered about as soon as one that is close.
//!
//! These units are the *waste*. A *round* is a pass over the open conditions, with larger budgets than the
//! last.
//!
//! Resource units track time badly, and miss the work outside the solver. So a run may also have a *backstop*:
//! a limit on its processor time.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use super::{CHEAP_BUDGET, Round};
use crate::clock::Stopwatch;

/// The waste after which a round is no longer run.
const MAX_FOR_FULL: u64 = 16_000_000;
const MAX_FOR_MODERATE: u64 = 26_000_000;
/// The waste after which no other way to prove the module should be tried.
const MAX_FOR_RUN: u64 = 36_000_000;
/// A module with more conditions than this gets proportionally larger limits.
const SMALL_MODULE: u64 = 150;
/// Each unit of a costly proof makes up for this many wasted ones, so that a module whose hard conditions are
/// provable gets larger limits.
const CREDIT: u64 = 3;
/// The time after the backstop, in percent of the time before it, in which a run may finish what it has begun.
const GRACE_PERCENT: u32 = 25;

/// The resource units of a run's finished conditions. Read it between rounds only: then it does not depend on
/// the number of workers.
#[derive(Debug)]
pub struct Waste {
    n_conditions: u64,
    proved: AtomicU64,
    unproved: AtomicU64,
    backstop: Option<Backstop>,
}

#[derive(Debug)]
struct Backstop {
    stopwatch: Stopwatch,
    allowed: Duration,
    /// The milliseconds of costly proofs, which do not count.
    credit_ms: AtomicU64,
}

impl Backstop {
    /// The processor time until this share of the allowed time is used.
    fn time_until(&self, percent: u32) -> Duration {
        let credit = Duration::from_millis(self.credit_ms.load(Ordering::Relaxed));
        (self.allowed * percent / 100 + credit).saturating_sub(self.stopwatch.elapsed())
    }
}

impl Waste {
    /// No waste yet, for a module with this many conditions.
    pub fn new(n_conditions: usize) -> Self {
        let n_conditions = SMALL_MODULE.max(n_conditions as u64);
        Self { n_conditions, proved: AtomicU64::new(0), unproved: AtomicU64::new(0), backstop: None }
    }

    /// Also gives up after this much processor time, solvers included.
    #[must_use]
    pub fn with_backstop(self, allowed: Duration) -> Self {
        let backstop = Backstop { stopwatch: Stopwatch::start(), allowed, credit_ms: AtomicU64::new(0) };
        Self { backstop: Some(backstop), ..self }
    }

    /// The processor time until the backstop, if there is one.
    pub fn time_left(&self) -> Option<Duration> {
        self.backstop.as_ref().map(|backstop| backstop.time_until(100))
    }

    /// Whether the grace period after the backstop is over too.
    pub fn is_overdue(&self) -> bool {
        self.backstop.as_ref().is_some_and(|backstop| backstop.time_until(100 + GRACE_PERCENT).is_zero())
    }

    /// Whether the backstop has been reached.
    pub fn is_out_of_time(&self) -> bool {
        self.time_left() == Some(Duration::ZERO)
    }

    pub(super) fn add(&self, rlimit: u64, time: Duration, is_proved: bool) {
        if !is_proved {
            self.unproved.fetch_add(rlimit, Ordering::Relaxed);
        } else if rlimit > u64::from(CHEAP_BUDGET) {
            self.proved.fetch_add(rlimit, Ordering::Relaxed);
            if let Some(backstop) = &self.backstop {
                backstop.credit_ms.fetch_add(u64::try_from(time.as_millis()).unwrap_or(0), Ordering::Relaxed);
            }
        }
    }

    /// Adds the nominal cost of a search without the solver that led to no proof.
    pub fn charge(&self, units: u64) {
        self.unproved.fetch_add(units * self.n_conditions / SMALL_MODULE, Ordering::Relaxed);
    }

    /// The units of unproved conditions, less the credit for proved ones, scaled to a small module.
    pub fn net(&self) -> u64 {
        let credit = CREDIT * self.proved.load(Ordering::Relaxed);
        self.unproved.load(Ordering::Relaxed).saturating_sub(credit) * SMALL_MODULE / self.n_conditions
    }

    /// Whether a round may still run.
    pub fn allows(&self, round: Round) -> bool {
        match round {
            Round::Cheap => true,
            Round::Moderate => self.net() < MAX_FOR_MODERATE,
            Round::Full => self.net() < MAX_FOR_FULL,
        }
    }

    /// Whether the run should give up.
    pub fn is_excessive(&self) -> bool {
        self.net() >= MAX_FOR_RUN || self.is_out_of_time()
    }
}
