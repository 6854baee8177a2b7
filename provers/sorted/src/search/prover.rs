//! The prover of a search: the only part that adds derivations and results to the pool.

pub(super) mod assumptions;
mod counterexamples;
pub(super) mod inductive;
mod open_steps;
mod other_proofs;
mod sampling;
pub(super) mod solve;
mod unneeded_assumptions;
mod written;

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Result;
use budget::Budget;
use budget::stop::Stop;
use problem::Problem;
use problem::ledger::Ledger;
use problem::select::Selection;
use vcgen::decompose::DerivationId;
use vcgen::obligation::VacuitySubject;
use verdict::times::StageTimes;

use super::earlier_proofs::EarlierProofs;
use super::pool::{GoalId, Pool};
use super::step_results::StepResults;
use super::strategy::Strategy;
use crate::imported::ProveImport;
use crate::solving::Solving;

/// A pool, with the means to derive and solve.
pub(super) struct Prover<'a> {
    pub(super) problem: &'a Problem,
    pub(super) plan: &'a Strategy,
    pub(super) selection: Selection,
    /// The solver settings, without the flag that cancels the search.
    pub(super) settings: Solving<'a>,
    pub(super) prove_import: ProveImport,
    pub(super) stop: Stop,
    /// The work that the current task may do.
    pub(super) budget: Budget,
    /// The work after which even a derivation is given up. That is lost, so it may exceed the budget of its task.
    pub(super) limit: Budget,
    pub(super) times: StageTimes,
    pub(super) pool: Pool,
    pub(super) assumptions: assumptions::Offer,
    pub(super) earlier_proofs: EarlierProofs,
    /// What all methods had found when the turn began.
    pub(super) ledger: Ledger,
    /// The number of instances that were searched without sorts. Each search has another seed.
    pub(super) n_sampled_instances: u64,
    /// The results of earlier runs, if the plan keeps them.
    pub(super) steps: Option<StepResults>,
}

impl<'a> Prover<'a> {
    /// The solver settings, with the current flag.
    pub(super) fn solving<'s>(&self, stop: &'s Stop) -> Solving<'s>
    where
        'a: 's,
    {
        self.settings.stopped_by(stop)
    }

    /// Replaces the flag, and forgets the attempts that the last one has interrupted.
    pub(super) fn set_stop(&mut self, stop: &Stop) {
        self.pool.attempts.retain(|_, attempt| !attempt.is_interrupted());
        self.stop = stop.clone();
        self.pool.decomposition.set_stop_flag(Arc::clone(stop.flag()));
    }

    /// Lets a proposer read the pool, and records its time.
    pub(super) fn ask<T>(&mut self, proposer: impl FnOnce(&Self) -> T) -> T {
        let start = Instant::now();
        let proposal = proposer(self);
        self.times.search += start.elapsed();
        proposal
    }

    /// Whether the current task must end.
    pub(super) fn is_over(&self) -> bool {
        self.stop.is_set() || self.budget.is_exhausted()
    }

    /// A percentage of `--search`.
    pub(super) fn share(&self, percent: u32) -> Duration {
        self.plan.unit * percent / 100
    }

    /// Proves what has become provable.
    pub(super) fn settle(&mut self) -> Result<()> {
        loop {
            let proved = self.pool.settle(self.assumptions.granted(), self.assumptions.conditions());
            if proved.is_empty() {
                return Ok(());
            }

            for goal in proved {
                self.announce_proof(goal)?;
            }
        }
    }

    /// Tells the observer that a goal has a proof, unless it knows that or the premises are contradictory.
    pub(super) fn announce_proof(&mut self, goal: GoalId) -> Result<()> {
        let is_whole = !self.has_found_proof(goal)
            && self.selection.is_everything()
            && self.pool.decomposition.program.module.facts[self.pool.goals[goal].fact].root;
        let Some(id) = self.pool.goals[goal].proof.filter(|_| is_whole) else { return Ok(()) };
        self.attempt_checks(&self.vacuity_checks(id).into_iter().collect())?;

        let checks = &self.pool.decomposition.tree.vacuity[self.pool.derivation(id).extent.vacuity.clone()];
        let mut initial = checks.iter().filter(|it| matches!(it.subject, VacuitySubject::Initial { .. }));
        let is_vacuous = initial.any(|check| self.pool.is_proved(check.obligation));
        if !is_vacuous && !self.is_contradictory(&self.assumptions.initial().clone())? && !self.stop.is_set()
        {
            (self.settings.on_proof)(self.pool.name(goal));
        }
        Ok(())
    }

    /// Proves a configured property by the model check, if that has covered everything that the theorem states.
    pub(super) fn prove_by_model_check(&mut self, goal: GoalId) -> Result<()> {
        // A theorem that the prover rejects may not mean what the checker has checked.
        let is_supported = |id: &DerivationId| !self.pool.derivation(*id).plan.alternatives.is_empty();
        let (name, stop) = (self.pool.name(goal), self.stop.clone());
        let work = self.plan.model_check_work;
        let is_settled = self.plan.proves_by_model_check
            && self.selection.selects_theorem(name)
            && self.pool.goals[goal].derivations.first().is_some_and(is_supported)
            && self
                .problem
                .model
                .as_ref()
                .is_some_and(|it| it.is_settled_by_search(name, work, &self.solving(&stop)));
        if !is_settled {
            return Ok(());
        }

        let Some(id) = self.pool.decomposition.derive_by_model_check(self.pool.goals[goal].fact) else {
            return Ok(());
        };
        self.pool.goals[goal].derivations.push(id);
        self.pool.progress.entry(id).or_default();
        self.solve(&[id], self.plan.first_effort)
    }
}
