//! Searches for counterexamples to the properties of a TLC model without sorts, before a solver is asked about them.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use instances::sampled_counterexamples::{Question, SampledCounterexample};
use problem::assumptions::Strength;
use resources::usage::timed;

use crate::search::pool::GoalId;
use crate::search::prover::Prover;
use crate::search::prover::assumptions::Constants;

impl Prover<'_> {
    /// Records a violation or a counterexample to induction for some of these goals. The state before a step also
    /// satisfies the `known` invariants.
    pub(in crate::search) fn search_samples(
        &mut self,
        goals: &[GoalId],
        known: &[String],
        allowance: Duration,
    ) -> Result<()> {
        let problem = self.problem;
        let Some(model) =
            problem.model.as_ref().filter(|it| it.is_original() && self.settings.search.is_some())
        else {
            return Ok(());
        };
        let mut goals = goals.to_vec();
        goals.retain(|goal| {
            model.is_configured(self.pool.name(*goal)) && self.pool.goals[*goal].sampled.is_none()
        });
        let Some(first) = goals.first().copied() else { return Ok(()) };

        let budget = Budget::new(allowance);
        self.offer(Strength::Relations)?;
        let predicates = [known, &self.plan.saved_conjuncts, &self.kernel_invariants(first)].concat();
        // A theorem that the configuration does not name would be missing from the hypotheses.
        let wants_steps = self.pool.goals.ids().all(|goal| {
            model.is_configured(self.pool.name(goal))
                || (self.pool.subjects(goal).is_empty() && !self.lacks_sorts(goal))
        });

        // What is open after a first search and the solver's attempts is little, and deserves a closer look.
        let is_directed = self.n_sampled_instances > 0;
        let mut instances = Vec::new();
        while !goals.is_empty() && !budget.is_exhausted() && !self.stop.is_set() {
            if instances.is_empty() {
                let mut assumptions = self.assumptions.granted().clone();
                for known in goals.iter().map(|goal| &self.pool.goals[*goal]) {
                    // A violation that only the sorted search has found may lack a place in the report.
                    if known.sampled_violation.is_some() || known.trace.is_none() {
                        assumptions.extend(&known.assumptions);
                    }
                }
                instances = model.sampled_instances(&self.implicit_texts(&assumptions), &self.stop);
            }
            let part = budget.left() / u32::try_from(instances.len()).unwrap_or(u32::MAX);
            let instance = instances.remove(0);

            self.n_sampled_instances += 1;
            let question = Question {
                open: &self.names_of(goals.iter().copied()),
                assumed: &self.names_of(self.pool.goals.ids().filter(|goal| !self.is_refuted_goal(*goal))),
                predicates: &predicates,
                wants_steps,
                is_directed,
                seed: self.n_sampled_instances,
                stop: &self.stop,
            };
            let found = timed(&mut self.times.search, || model.search_instance(&instance, &question, part));

            let has_violation = found.iter().any(SampledCounterexample::is_violation);
            let is_enough = self.plan.judging.stops_at_counterexample && !found.is_empty();
            for counterexample in found {
                let Some(position) = goals.iter().position(|it| self.pool.name(*it) == counterexample.name)
                else {
                    continue;
                };
                let goal = goals[position];
                self.record_sampled(goal, counterexample)?;
                if self.pool.goals[goal].sampled.is_some() {
                    goals.remove(position);
                }
            }

            if has_violation {
                // The goal has stronger assumptions now, or is no hypothesis any more.
                instances.clear();
            } else if instances.is_empty() || is_enough {
                break;
            }
        }
        Ok(())
    }

    /// The types that the kernel's search proposes for the specification of a goal, and what its proofs have inferred.
    fn kernel_invariants(&self, goal: GoalId) -> Vec<String> {
        let source = problem::kernel_source::source(self.problem, self.ledger.written());
        let mut invariants = untyped::proposed_types(&source, self.pool.name(goal));
        let lemmas = self.ledger.inductions().flat_map(|(_, proof)| &proof.lemmas);
        invariants.extend(lemmas.filter_map(|lemma| lemma.of.text()).cloned());
        invariants
    }

    fn names_of(&self, goals: impl Iterator<Item = GoalId>) -> BTreeSet<String> {
        goals.map(|goal| self.pool.name(goal).to_owned()).collect()
    }

    /// Keeps a counterexample, unless the goal may assume what excludes its constants.
    fn record_sampled(&mut self, goal: GoalId, counterexample: SampledCounterexample) -> Result<()> {
        if counterexample.is_violation() {
            let Some(id) = self.derive_written(goal) else { return Ok(()) };
            self.exclude_violation(goal, id, Constants::Sampled(&counterexample))?;
            self.pool.goals[goal].sampled_violation = Some(counterexample.clone());
            if !self.is_refuted_goal(goal) {
                return Ok(());
            }
        }
        self.pool.goals[goal].sampled = Some(counterexample);
        Ok(())
    }

    /// Whether a trace violates a goal, and no assumption that a proof may make excludes it.
    pub(in crate::search) fn is_refuted_goal(&self, goal: GoalId) -> bool {
        let known = &self.pool.goals[goal];
        known.is_false || !known.assumptions.is_disjoint(self.assumptions.conditions())
    }
}
