//! Runs a step of the schedule within its share of the account, and divides that share among goals.

use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use budget::clock::Stopwatch;

use super::Search;
use super::goal_sets::Goals;
use super::pool::GoalId;
use crate::account::{Cancellation, Charge};

/// How the goals of a step divide its share.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Division {
    /// Each may take all that is left, because the later ones may need it.
    Greedy,
    /// Each may take twice its even part of what is left.
    Even,
}

/// The work that a step may do.
#[derive(Clone, Copy)]
pub(super) struct StepBudget {
    share: Budget,
    /// How far its tasks may exceed that, to prove what they have proposed.
    grace: Duration,
}

impl StepBudget {
    pub(super) const UNLIMITED: Self = Self { share: Budget::UNLIMITED, grace: Duration::ZERO };

    pub(super) fn without_grace(self) -> Self {
        Self { grace: Duration::ZERO, ..self }
    }

    pub(super) fn left(self) -> Duration {
        self.share.left()
    }
}

impl Search<'_, '_> {
    /// A percentage of `--search`.
    pub(super) fn share(&self, percent: u32) -> Duration {
        self.prover.share(percent)
    }

    /// What the account has for the current step.
    pub(super) fn work_left(&self) -> Duration {
        self.request.account.left().saturating_sub(self.kept)
    }

    /// The work that is kept for the explanation of failures.
    pub(super) fn explanation_share(&self) -> Duration {
        self.request.account.total() / 20
    }

    /// Runs steps that leave this much work in the account.
    pub(super) fn keeping(
        &mut self,
        reserve: Duration,
        steps: impl FnOnce(&mut Self) -> Result<()>,
    ) -> Result<()> {
        let before = self.kept;
        self.kept = before.max(self.request.kept + reserve);
        let result = steps(self);
        self.kept = before;
        result
    }

    /// Runs a step with at most a share of the work, unless every goal is settled.
    pub(super) fn step(
        &mut self,
        name: &str,
        share: Duration,
        step: impl FnOnce(&mut Self) -> Result<()>,
    ) -> Result<()> {
        let pool = &self.prover.pool;
        if !pool.goals.ids().any(|goal| pool.is_open(goal) || self.prover.lacks_any_proof(goal)) {
            return Ok(());
        }
        if self.prover.settings.stop.is_short_of_memory() {
            self.has_lacked_memory = true;
            return Ok(());
        }
        let allowed = share.min(self.work_left());
        if allowed.is_zero() {
            self.is_cut_off = true;
            return Ok(());
        }
        self.run_step(name, allowed, self.prover.plan.charge, step)
    }

    /// Runs a step about what the author has written, or an earlier run has stored.
    pub(super) fn written_step(
        &mut self,
        name: &str,
        step: impl FnOnce(&mut Self) -> Result<()>,
    ) -> Result<()> {
        match self.prover.plan.written_charge {
            Charge::Nothing => self.run_step(name, Duration::MAX, Charge::Nothing, step),
            charge @ (Charge::Work | Charge::WorkAndTime) => {
                self.run_step(name, self.work_left().saturating_sub(self.allowance / 8), charge, step)
            }
        }
    }

    /// A step that has one task for each of some goals.
    pub(super) fn step_for_each(
        &mut self,
        goals: Goals,
        name: &str,
        share: Duration,
        task: impl FnMut(&mut Self, GoalId, Duration) -> Result<()>,
    ) -> Result<()> {
        if self.prover.members(goals).is_empty() {
            return Ok(());
        }
        self.step(name, share, |it| it.for_each(goals, Division::Even, task))
    }

    /// Runs a step under the watchdog, and logs what it has cost and achieved.
    pub(super) fn run_step(
        &mut self,
        name: &str,
        allowed: Duration,
        charge: Charge,
        step: impl FnOnce(&mut Self) -> Result<()>,
    ) -> Result<()> {
        let caller = self.prover.settings.stop;
        let stopwatch = Stopwatch::start();
        let unproved = self.prover.members(Goals::Unproved);

        // Only proposers heed a share if the user wants each obligation to get its whole budget.
        let limit = self.work_left().max(allowed);
        self.prover.limit =
            if charge == Charge::WorkAndTime { Budget::new(limit) } else { Budget::UNLIMITED };
        self.prover.budget =
            if charge == Charge::WorkAndTime { Budget::new(allowed) } else { Budget::UNLIMITED };
        self.step_budget = StepBudget { share: Budget::new(allowed), grace: allowed };
        let ((result, cancellation), work) = budget::measure(|| {
            self.request.account.spend(charge, caller, |stop| {
                self.prover.set_stop(stop);
                step(self)
            })
        });
        self.prover.set_stop(caller);
        self.prover.limit = Budget::UNLIMITED;
        self.prover.budget = Budget::UNLIMITED;
        self.step_budget = StepBudget::UNLIMITED;
        self.has_met_watchdog |= cancellation == Some(Cancellation::Watchdog);
        self.has_lacked_memory |= cancellation == Some(Cancellation::Memory);

        let changed = unproved.into_iter().filter(|goal| !self.prover.is_among(Goals::Unproved, *goal));
        let changed: Vec<&str> = changed.map(|goal| self.prover.pool.name(goal)).collect();
        if !work.is_zero() || !changed.is_empty() {
            tracing::info!(?work, time = ?stopwatch.elapsed(), ?changed, ?cancellation, "step: {name}");
        }
        result
    }

    /// Runs a task for each of some goals, in the order of the source, with the work that its proposer may do.
    pub(super) fn for_each(
        &mut self,
        goals: Goals,
        division: Division,
        task: impl FnMut(&mut Self, GoalId, Duration) -> Result<()>,
    ) -> Result<()> {
        self.for_each_where(goals, |_, _| true, division, task)
    }

    /// The same for those that pass a test.
    pub(super) fn for_each_where(
        &mut self,
        goals: Goals,
        is_wanted: impl Fn(&Self, GoalId) -> bool,
        division: Division,
        mut task: impl FnMut(&mut Self, GoalId, Duration) -> Result<()>,
    ) -> Result<()> {
        let is_due = |this: &Self, goal: GoalId| this.prover.is_among(goals, goal) && is_wanted(this, goal);
        let StepBudget { share, grace } = self.step_budget;
        for goal in self.prover.pool.goals.ids() {
            if !is_due(self, goal) {
                continue;
            }
            if self.prover.stop.is_set() || share.is_exhausted() {
                self.is_cut_off = true;
                break;
            }

            let mut allowance = share.left();
            if division == Division::Even {
                let later =
                    self.prover.pool.goals.ids().filter(|other| *other > goal && is_due(self, *other));
                let n_waiting = u32::try_from(later.count() + 1).unwrap_or(u32::MAX);
                allowance = allowance.min(allowance / n_waiting * 2);
            }
            if self.prover.limit.is_limited() {
                self.prover.budget =
                    Budget::new(allowance.saturating_add(grace).min(self.prover.limit.left()));
            }

            let stopwatch = Stopwatch::start();
            let (result, work) = budget::measure(|| task(self, goal, allowance));
            result?;
            self.is_cut_off |= work >= allowance;
            self.prover.draw_consequences(goal)?;
            if !work.is_zero() {
                tracing::info!(?work, time = ?stopwatch.elapsed(), "task: {}", self.prover.pool.name(goal));
            }
        }
        Ok(())
    }
}
