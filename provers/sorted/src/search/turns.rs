//! Takes a turn: reads the ledger, divides the turn's share among goals, and adds what has been found.

use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use budget::clock::Stopwatch;
use problem::ledger::{Finding, Ledger, Violation};
use problem::method::{End, Turn};

use super::Search;
use super::goal_sets::Goals;
use super::pool::GoalId;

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
    /// Takes note of what other methods have found.
    pub(super) fn heed(&mut self, ledger: &Ledger) {
        self.prover.ledger = ledger.clone();
        for goal in self.prover.pool.goals.ids() {
            let goal = &mut self.prover.pool.goals[goal];
            goal.is_skipped |= ledger.is_closed(goal.fact);
        }
    }

    /// Does some work within the allowance of a turn.
    pub(super) fn take_turn(
        &mut self,
        turn: &mut Turn<'_>,
        work: impl FnOnce(&mut Self, &mut Turn<'_>) -> Result<()>,
    ) -> Result<End> {
        self.heed(turn.ledger());
        let allowance = turn.allowance;
        self.step_budget = StepBudget { share: allowance.share, grace: allowance.share.left() };
        self.prover.budget = allowance.budget;
        self.prover.limit = allowance.limit;
        self.prover.times = *turn.times;
        self.prover.set_stop(turn.resources.stop);

        let result = work(self, turn);

        self.prover.set_stop(self.prover.settings.stop);
        *turn.times = self.prover.times;
        self.prover.budget = Budget::UNLIMITED;
        self.prover.limit = Budget::UNLIMITED;
        self.publish(turn);
        result.map(|()| if std::mem::take(&mut self.is_cut_off) { End::OutOfWork } else { End::Done })
    }

    /// Adds to the ledger what it lacks of the pool.
    fn publish(&self, turn: &mut Turn<'_>) {
        let Self { prover, answers, .. } = self;
        for goal in &prover.pool.goals {
            let violation = Violation {
                is_false: goal.is_false,
                excluding: prover.named_assumptions(&goal.excluding),
                is_conditional: !goal.excluding.is_disjoint(prover.assumptions.conditions()),
                satisfied: goal.violated.as_ref().map(|(_, satisfied)| satisfied.clone()),
            };
            if violation != turn.ledger().violation(goal.fact).cloned().unwrap_or_default() {
                turn.add(Finding::Violated(goal.fact, violation));
            }
        }
        for (id, goal) in prover.pool.goals.iter_enumerated() {
            if goal.proof.is_some() && !turn.ledger().is_defined(goal.fact) {
                turn.add(Finding::Defined(goal.fact));
            }
            if goal.is_skipped && !turn.ledger().is_closed(goal.fact) {
                turn.add(Finding::Closed(goal.fact));
            }
            if answers.has_counterexample_to(prover, id) && !turn.ledger().has_counterexample(goal.fact) {
                turn.add(Finding::Counterexample(goal.fact));
            }
        }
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
