//! Derives goals with the sorted prover: as they are written, and again from what has been proved since.

use std::time::Duration;

use anyhow::Result;
use solver::discharge::Round;
use vcgen::decompose::{DerivationId, has_written_proof};
use vcgen::expr::mentions_next;

use super::candidates::{prove_predicates, prove_types};
use super::inference::{has_session, infer};
use super::liveness::{prove_liveness, wants_liveness_proof};
use crate::evidence::search::SearchEffort;
use crate::search::Search;
use crate::search::goal_sets::Goals;
use crate::search::pool::{GoalId, Status};
use crate::search::prover::Prover;
use crate::search::prover::solve::{Effort, Tactic};
use crate::search::stored::StoredProof;
use crate::search::strategy::FirstPass;
use crate::search::turns::Division;

impl Prover<'_> {
    /// Derives theorems as they are written, and solves them together. Those that an earlier run has proved in another
    /// way are left to its replay.
    pub(in crate::search) fn first_pass(&mut self, stored: &StoredProof) -> Result<()> {
        let decomposition = &self.pool.decomposition;
        let goals = &self.pool.goals;
        let program = &decomposition.program;
        let theorem = |goal: &GoalId| &program.module.facts[goals[*goal].fact];
        let is_included = |goal: &GoalId| match self.plan.first_pass {
            _ if goals[*goal].is_skipped || self.has_found_proof(*goal) => false,
            FirstPass::All => true,
            FirstPass::WithProofs => {
                has_written_proof(program, theorem(goal))
                    || !self.selection.selects_theorem(&theorem(goal).name)
            }
        };

        // The work may run out before the steps of a large specification are decomposed, so other lemmas go first.
        let is_late = |goal: &GoalId| {
            self.budget.is_limited()
                && (decomposition.is_temporal(goals[*goal].fact)
                    || mentions_next(program, &theorem(goal).statement))
        };
        let (late, early): (Vec<GoalId>, Vec<GoalId>) = goals.ids().filter(is_included).partition(is_late);

        for goals in [early].into_iter().chain(Some(late).filter(|it| !it.is_empty())) {
            let mut batch = Vec::new();
            for goal in goals {
                batch.extend(self.derive_written(goal).filter(|_| !stored.replaces(self.pool.name(goal))));
            }
            self.assign_shards();
            self.solve(&batch, Effort { round: Round::Full, ..self.plan.first_effort })?;
            self.settle()?;
        }
        Ok(())
    }

    /// Derives the lemmas with written proofs that the first pass has left open, and that other goals may need.
    pub(in crate::search) fn derive_written_lemmas(&mut self) -> Result<()> {
        for goal in self.heed_written_proofs(false) {
            let premises = self.pool.premises(goal, self.assumptions.initial(), true);
            let derived = self.derive(goal, premises);
            self.solve(derived.as_slice(), self.plan.first_effort)?;
            self.settle()?;
        }
        Ok(())
    }

    /// Proves what has become provable, and acts on a counterexample that shows a goal to be false. Returns whether
    /// the goal is still open, under the assumptions that it had.
    pub(in crate::search) fn draw_consequences(&mut self, goal: GoalId) -> Result<bool> {
        let n_exclusions = self.pool.goals[goal].excluding.len();
        self.settle()?;
        self.heed_violation(goal)?;
        Ok(self.pool.is_open(goal) && self.pool.goals[goal].excluding.len() == n_exclusions)
    }

    /// Whether there is evidence that a goal needs another invariant.
    fn lacks_invariant(&self, goal: GoalId) -> bool {
        self.pool.goals[goal].is_not_inductive
            || self.pool.latest(goal).is_some_and(|id| self.lacks_invariant_in(id))
    }

    /// Whether a derivation has a counterexample, or cannot show that a term is well defined.
    fn lacks_invariant_in(&self, id: DerivationId) -> bool {
        self.has_counterexample(id) || self.has_undefined_term(id)
    }
}

impl Search<'_, '_> {
    /// Gives a theorem that has failed as written the chances that need no search.
    pub(in crate::search) fn retry_as_written(&mut self, goal: GoalId, _: Duration) -> Result<()> {
        self.prover.retry(goal, Tactic::WithoutLemmas)?;
        if self.prover.draw_consequences(goal)? && self.derive_again(goal)? {
            self.prover.retry(goal, Tactic::WithoutLemmas)?;
        }
        Ok(())
    }

    /// Searches for counterexamples to such a theorem.
    #[expect(clippy::unnecessary_wraps, reason = "every task has this signature")]
    pub(in crate::search) fn refute_as_written(&mut self, goal: GoalId, _: Duration) -> Result<()> {
        if !self.prover.has_kernel_proof(goal) {
            self.prover.refute_goal(goal, SearchEffort::Moderate);
        }
        Ok(())
    }

    /// If it has none, a matching loop may be in the way.
    pub(in crate::search) fn retry_breadth_first(&mut self, goal: GoalId, _: Duration) -> Result<()> {
        if !self.prover.has_kernel_proof(goal) {
            self.prover.retry(goal, Tactic::BreadthFirst)?;
        }
        Ok(())
    }

    /// Derives a goal and gives it the solver's rounds up to this one, then proves types and derives it again.
    pub(in crate::search) fn derive_with_types(&mut self, goal: GoalId, round: Round) -> Result<()> {
        if !(self.derive_again(goal)? && self.solve_latest(goal, round)?) {
            return Ok(());
        }

        // The author of a theorem that has had all rounds has usually written its types too.
        let is_undecided = self.prover.is_among(Goals::Failed, goal) && !self.prover.lacks_invariant(goal);
        if self.prover.may_lack_invariant(goal) && !(is_undecided && round == Round::Cheap) {
            prove_types(&mut self.prover, &mut self.invariants, goal, round)?;
            if self.prover.draw_consequences(goal)? && self.derive_again(goal)? {
                self.solve_latest(goal, round)?;
            }
        }
        Ok(())
    }

    /// Strengthens a goal by the module's own predicates, and then by inference.
    pub(in crate::search) fn strengthen(
        &mut self,
        goal: GoalId,
        round: Round,
        allowance: Duration,
    ) -> Result<()> {
        let budget = budget::Budget::new(allowance);
        if !self.derive_again(goal)? {
            return Ok(());
        }
        if round > Round::Cheap || self.prover.lacks_invariant(goal) {
            prove_predicates(&mut self.prover, &mut self.invariants, goal, round)?;
            if !(self.prover.draw_consequences(goal)? && self.derive_again(goal)?) {
                return Ok(());
            }
        }

        // In the first round, a goal that seems to be inductive is left to the solver.
        let is_refuted = self.prover.pool.latest(goal).is_some_and(|id| self.prover.lacks_invariant_in(id));
        infer(
            &mut self.prover,
            &mut self.invariants,
            goal,
            budget.left(),
            round == Round::Cheap && !is_refuted,
        )
    }

    pub(in crate::search) fn infer_from_more_samples(
        &mut self,
        goal: GoalId,
        allowance: Duration,
    ) -> Result<()> {
        self.invariants.sample_thoroughly(&self.prover);
        infer(&mut self.prover, &mut self.invariants, goal, allowance, false)
    }

    pub(in crate::search) fn needs_invariant(&self, goal: GoalId) -> bool {
        self.prover.pool.is_open(goal) && self.prover.may_lack_invariant(goal)
    }

    pub(in crate::search) fn needs_liveness_proof(&self, goal: GoalId) -> bool {
        self.prover.pool.is_open(goal) && wants_liveness_proof(&self.prover, goal)
    }

    pub(in crate::search) fn prove_liveness(&mut self, goal: GoalId, allowance: Duration) -> Result<()> {
        if self.derive_again(goal)? {
            prove_liveness(&mut self.prover, &mut self.liveness, &mut self.invariants, goal, allowance)?;
            self.is_cut_off |= self.prover.pool.is_open(goal) && self.liveness.is_cut_short(goal);
        }
        Ok(())
    }

    /// Gives each open goal all rounds and retries, and begins again as long as that proves one.
    pub(in crate::search) fn solve_with_full_budget(&mut self) -> Result<()> {
        loop {
            let n_proofs = self.prover.pool.proofs.len();
            self.for_each(Goals::Open, Division::Even, |it, goal, _| {
                if it.derive_again(goal)? && it.solve_latest(goal, Round::Full)? {
                    it.prover.retry(goal, Tactic::BreadthFirst)?;
                    it.prover.retry(goal, Tactic::DoubleBudget)?;
                }
                Ok(())
            })?;
            if self.prover.pool.proofs.len() == n_proofs {
                return Ok(());
            }
        }
    }

    /// Once every goal has a proof, searches for sorted ones in place of the kernel's.
    pub(in crate::search) fn show_definedness(&mut self) -> Result<()> {
        if self.prover.pool.goals.ids().any(|goal| self.prover.lacks_any_proof(goal)) {
            return Ok(());
        }

        self.step_budget = self.step_budget.without_grace();
        for round in [Round::Cheap, Round::Moderate] {
            self.for_each(Goals::ProvedByKernel, Division::Greedy, |it, goal, _| {
                it.derive_with_types(goal, round)?;
                if it.prover.draw_consequences(goal)? && it.needs_invariant(goal) {
                    it.strengthen(goal, round, it.step_budget.left() / 2)?;
                }
                Ok(())
            })?;
        }
        Ok(())
    }

    /// Whether inference has a counterexample to the induction of a goal. It is asked only once it has samples, and not
    /// about a theorem whose obligations are all reported.
    fn is_known_not_inductive(&mut self, goal: GoalId) -> Result<bool> {
        let Self { prover, invariants, .. } = self;
        let is_reported_fully = !prover.plan.first_effort.stops_at_failure;
        if is_reported_fully || !has_session(prover, invariants, goal) {
            return Ok(false);
        }

        infer(prover, invariants, goal, Duration::ZERO, true)?;
        Ok(prover.pool.goals[goal].is_not_inductive)
    }

    /// Derives a goal from what is proved now, if that can make a difference. Returns whether it is still open.
    fn derive_again(&mut self, goal: GoalId) -> Result<bool> {
        let prover = &mut self.prover;
        // All shards attempt the same obligations.
        if prover.selection.is_sharded() {
            return Ok(true);
        }
        prover.grant_relations(goal)?;
        if prover.pool.awaits_liveness(goal) {
            return Ok(true);
        }

        let is_blocked =
            prover.pool.goals[goal].derivations.iter().any(|id| prover.pool.status(*id) > Status::Open);
        let is_independent = is_blocked && prover.plan.varies_derivations;
        let assumptions = prover.pool.goals[goal].assumptions.clone();
        let premises = prover.pool.premises(goal, &assumptions, is_independent);
        let is_stale = prover.pool.latest(goal).is_none_or(|id| prover.may_gain(goal, id, &premises));
        if is_stale && !self.is_known_not_inductive(goal)? {
            let derived = self.prover.derive(goal, premises);
            let effort = if is_independent || self.prover.has_kernel_proof(goal) {
                Effort::until_failure(Round::Cheap)
            } else {
                self.prover.plan.first_effort
            };
            self.prover.solve(derived.as_slice(), effort)?;
        }
        self.prover.draw_consequences(goal)
    }

    /// Gives the last derivation of a goal the solver's rounds up to this one, unless it is known to fail. Returns
    /// whether the goal is still open.
    fn solve_latest(&mut self, goal: GoalId, round: Round) -> Result<bool> {
        let Some(id) = self.prover.pool.latest(goal).filter(|_| !self.prover.selection.is_sharded()) else {
            return Ok(true);
        };
        let progress = &self.prover.pool.progress[&id];
        let has_had_round = progress.round >= Some(round) && !progress.is_cut_off;
        if has_had_round || self.prover.has_counterexample(id) || self.is_known_not_inductive(goal)? {
            return Ok(self.prover.pool.is_open(goal));
        }
        self.prover.solve(&[id], Effort::until_failure(round))?;
        self.prover.draw_consequences(goal)
    }
}
