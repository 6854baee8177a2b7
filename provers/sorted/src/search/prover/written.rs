//! Decides which goals with written proofs the sorted prover still derives.
//!
//! Sound: a written proof stays outside the pool's proofs. A later derivation may assume its theorem only once that is shown
//! to be well defined.

use lang::typed::Proof;
use problem::written::WrittenProofs;

use crate::search::pool::GoalId;
use crate::search::prover::Prover;

impl Prover<'_> {
    /// Whether its written proof is the one that a goal should get. A corollary of open theorems may well have another.
    fn prefers_written_proof(&self, written: &WrittenProofs, goal: GoalId) -> bool {
        let fact = self.pool.goals[goal].fact;
        written.complete(self.problem, fact).is_some_and(|proof| {
            proof.is_written
                || !self.pool.decomposition.is_temporal(fact)
                || written.is_unconditional(self.problem, fact)
        })
    }

    /// Skips the goals that need no sorted proof. Returns those with a written proof that should still be derived, because a
    /// later one may need them.
    pub(in crate::search) fn heed_written_proofs(&mut self, skips_unselected: bool) -> Vec<GoalId> {
        let ledger = self.ledger.clone();
        let Some(written) = ledger.written() else { return Vec::new() };
        let fact = |goal: GoalId| self.pool.goals[goal].fact;
        let is_selected = |goal: GoalId| self.selection.selects_theorem(self.pool.name(goal));
        let is_open = |goal: &GoalId| {
            (self.lacks_any_proof(*goal) || (is_selected(*goal) && written.admitted(fact(*goal)).is_some()))
                && !self.problem.is_standard(fact(*goal))
                && self.pool.goals[*goal].proof.is_none()
        };
        let open: Vec<GoalId> = self.pool.goals.ids().filter(is_open).collect();

        let is_final = |goal: GoalId| {
            let is_written = !matches!(self.problem.facts()[fact(goal)].proof, Proof::None)
                || written.admitted(fact(goal)).is_some_and(|it| it.is_written);
            self.settings.steps.is_required && is_written
        };
        let is_settled = |goal: GoalId| {
            is_final(goal) || (self.plan.may_prove_untyped && self.prefers_written_proof(written, goal))
        };
        let last_unsettled = open.iter().copied().rfind(|goal| !is_settled(*goal));
        let is_skipped = |goal: GoalId| {
            Some(goal) > last_unsettled
                || (is_final(goal) && written.complete(self.problem, fact(goal)).is_none())
        };
        let (mut skipped, mut needed): (Vec<GoalId>, Vec<GoalId>) =
            open.iter().partition(|goal| is_skipped(**goal));
        // An unselected theorem is derived only for the automatic proofs after it.
        let is_unused =
            |goal: &GoalId| skips_unselected && !is_selected(*goal) && Some(*goal) > last_unsettled;
        skipped.extend(self.pool.goals.ids().filter(is_unused));
        needed.retain(|goal| self.prefers_written_proof(written, *goal) && !written.has_replaced_definitions);

        for goal in skipped {
            self.pool.goals[goal].is_skipped = true;
        }
        for goal in &needed {
            let goal = &mut self.pool.goals[*goal];
            goal.approach.written =
                written.complete(self.problem, goal.fact).map(|it| it.facts.iter().copied().collect());
        }
        needed
    }
}
