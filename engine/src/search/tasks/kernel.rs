//! The steps in which the kernel works: on written proofs, and in its own search.

use std::time::Duration;

use anyhow::Result;
use untyped::Effort;

use crate::account::Charge;
use crate::search::Search;
use crate::search::goal_sets::Goals;
use crate::search::prover::untyped::Pass;

impl Search<'_, '_> {
    /// Checks the written proofs. The share applies if they are charged, and not required.
    pub(in crate::search) fn check_written_steps(&mut self, share: Duration) -> Result<()> {
        let charge = self.prover.plan.written_charge;
        let (allowed, charge) = if charge == Charge::Nothing || self.prover.settings.steps.is_required {
            (Duration::MAX, Charge::Nothing)
        } else {
            (share.min(self.work_left()), charge)
        };
        self.run_step("written steps", allowed, charge, |it| it.prover.check_written_proofs().map(drop))
    }

    /// Has the kernel search for proofs of some goals. Its candidates include what the sorted prover has found, and the
    /// invariants of a narrower family.
    pub(in crate::search) fn kernel(&mut self, goals: Goals, effort: Effort, share: Duration) -> Result<()> {
        let mut conjectures = self.request.conjectures.to_vec();
        if effort > Effort::Stated {
            conjectures.extend(self.invariants.conjectures(&self.prover, effort == Effort::Thorough));
        }
        let proposes_clauses = self.prover.plan.proposes_clauses;
        let pass = Pass {
            effort,
            conjectures: &conjectures,
            proposes_clauses,
            is_complete: false,
            ..Pass::OF_CONJUNCTS
        };
        self.kernel_step(goals, share, pass)
    }

    /// The same for the goals that the induction of all conjuncts has left, such as lemmas.
    pub(in crate::search) fn kernel_without_clauses(&mut self, goals: Goals, share: Duration) -> Result<()> {
        if self.answers.are_closed(&self.prover) {
            return Ok(());
        }
        let conjectures = self.invariants.conjectures(&self.prover, false);
        self.kernel_step(goals, share, Pass { conjectures: &conjectures, ..Pass::OF_CONJUNCTS })
    }

    /// Lists the goals that the induction of all conjuncts leaves open, unless a counterexample says what to do first.
    pub(in crate::search) fn list_open_goals(&mut self, share: Duration) -> Result<()> {
        if self.prover.pool.goals.ids().any(|goal| self.answers.has_counterexample_to(&self.prover, goal)) {
            return Ok(());
        }
        let goals = self.prover.members(Goals::Unproved);
        // Its share is its own, since the steps before it use up the account when goals are open.
        self.run_step("open goals", share, self.prover.plan.charge, |it| {
            it.prover.prove_untyped(goals, Pass { lists_open_goals: true, ..Pass::OF_CONJUNCTS }, share)
        })
    }

    fn kernel_step(&mut self, goals: Goals, share: Duration, pass: Pass<'_>) -> Result<()> {
        let mut goals = self.prover.members(goals);
        if !pass.proposes_clauses {
            goals.retain(|goal| !self.answers.has_counterexample_to(&self.prover, *goal));
        }
        if goals.is_empty() {
            return Ok(());
        }
        let name = format!("kernel, {:?}", pass.effort).to_lowercase();
        self.step(&name, share, |it| it.prover.prove_untyped(goals, pass, it.step_budget.left()))
    }
}
