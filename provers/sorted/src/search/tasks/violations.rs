//! Searches for traces that violate open goals: in larger instances, and by long walks.

use std::time::Duration;

use anyhow::Result;

use crate::evidence::ViolatingTrace;
use crate::search::Search;
use crate::search::goal_sets::Goals;
use crate::search::pool::GoalId;
use crate::search::proposers::violations;

impl Search<'_, '_> {
    pub(in crate::search) fn search_larger_instances(
        &mut self,
        goal: GoalId,
        allowance: Duration,
    ) -> Result<()> {
        if !self.needs_invariant(goal) {
            return Ok(());
        }
        let trace = self.prover.ask(|it| {
            violations::in_large_instance(it, goal)
                .or_else(|| violations::with_large_integers(it, goal, allowance))
        });
        self.record_violation(goal, trace)
    }

    pub(in crate::search) fn search_deep_violation(
        &mut self,
        goal: GoalId,
        allowance: Duration,
    ) -> Result<()> {
        let trace = self.prover.ask(|it| violations::deep(it, goal, allowance));
        self.record_violation(goal, trace)
    }

    fn record_violation(&mut self, goal: GoalId, trace: Option<ViolatingTrace>) -> Result<()> {
        trace.map_or(Ok(()), |trace| self.prover.record_violation(goal, &trace))
    }

    /// Searches for violations of all open properties of a model together.
    pub(in crate::search) fn walk_near_model(&mut self) -> Result<()> {
        let mut goals = self.prover.members(Goals::Properties);
        goals.retain(|goal| self.needs_invariant(*goal));
        if goals.is_empty() {
            return Ok(());
        }

        // These walks take twice the time that their work stands for, so it is charged twice.
        let allowance = self.step_budget.left() / 2;
        let (traces, work) =
            budget::measure(|| self.prover.ask(|it| violations::near_model(it, &goals, allowance)));
        budget::charge(work);
        for (goal, trace) in traces.unwrap_or_default() {
            self.prover.record_violation(goal, &trace)?;
        }
        Ok(())
    }

    /// Searches for counterexamples to the properties without a sorted obligation, at which another search could show one.
    pub(in crate::search) fn search_without_sorts(&mut self) -> Result<()> {
        let pool = &self.prover.pool;
        let is_unproved = |goal: GoalId| pool.goals[goal].is_false || self.prover.lacks_any_proof(goal);
        let goals: Vec<GoalId> =
            pool.goals.ids().filter(|goal| pool.has_no_rule(*goal) && is_unproved(*goal)).collect();
        let known = self.invariants.conjectures(&self.prover, false);
        self.prover.search_samples(&goals, &known, self.step_budget.left())
    }
}
