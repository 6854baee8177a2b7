//! Searches for counterexamples to induction: steps that violate a formula, from a state that satisfies all invariants.
//!
//! The search wanders among the states that satisfy the invariants. It starts from the samples, and moves on by mutations
//! and by steps. It also follows the *near misses*, which would be counterexamples if one invariant did not exclude them.

use std::collections::BTreeMap;

use budget::stop::Stop;
use budget::{Budget, Work};
use checker::{Handle, Order, Start, Successor, Violation};
use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

use crate::formulas::{Formula, Formulas};
use crate::mutation::Mutator;
use crate::{State, shrinking};

/// The number of mutants in a row that are not new, after which the instance counts as exhausted.
const MAX_REPETITIONS: usize = 300;

/// The most near misses that are kept. A small number lets the search move on from the earlier ones.
const MAX_NEAR_MISSES: usize = 200;

/// A search in one instance.
#[derive(Debug)]
pub struct InductionSearch<'a> {
    /// The model.
    pub formulas: &'a mut Formulas,
    /// Its samples.
    pub mutator: &'a Mutator,
    /// The positions of the invariants that a state before a step must satisfy.
    pub hypotheses: Vec<usize>,
    /// The formulas for which counterexamples are wanted.
    pub goals: Vec<Formula>,
    /// Limits the search, but not the shrinking of what it has found.
    pub budget: Budget,
    /// Cancels both.
    pub stop: &'a Stop,
}

impl InductionSearch<'_> {
    /// A counterexample to each goal for which one is found.
    pub fn run(mut self) -> Vec<Violation> {
        let found = self.find_states();
        found.into_iter().filter_map(|(goal, state)| self.counterexample(goal, state)).collect()
    }

    /// The counterexample that begins in a state which satisfies the hypotheses, or in one that is closer to an initial state.
    pub fn counterexample(&mut self, goal: Formula, state: State) -> Option<Violation> {
        let initial = self.mutator.samples()[0].clone();
        let state = shrinking::shrink(self, goal, state, &initial);
        let after = self.violating_successor(goal, &state)?;
        self.formulas.violation(goal, Start::Anywhere, &[state, after])
    }

    /// For some goals, a state that satisfies the hypotheses and has a step that violates the goal.
    fn find_states(&mut self) -> BTreeMap<Formula, State> {
        let mut found = BTreeMap::new();
        let mut bases = self.mutator.samples().to_vec();
        let mut near_misses: Vec<(State, usize)> = Vec::new();
        let mut seen: IndexSet<State, FxBuildHasher> = IndexSet::default();
        let mut n_repetitions = 0;

        while found.len() < self.goals.len() && n_repetitions < MAX_REPETITIONS && !self.is_over() {
            Work::CompiledCall.charge(1);
            // A near miss must come to satisfy the invariant that excludes it, and another state to violate some goal.
            let (base, aim) = if near_misses.is_empty() || self.mutator.below(2) == 0 {
                (&bases[self.mutator.below(bases.len())], self.goals[self.mutator.below(self.goals.len())])
            } else {
                let (state, excluding) = &near_misses[self.mutator.below(near_misses.len())];
                (state, Formula::Invariant(*excluding))
            };
            let preferred = match aim {
                Formula::Invariant(position) => self.formulas.variables(position).to_vec(),
                Formula::Step(_) => Vec::new(),
            };
            let mutant = self.mutator.mutant(&mut self.formulas.stepper, base, &preferred);
            if !seen.insert(mutant.clone()) {
                n_repetitions += 1;
                continue;
            }
            n_repetitions = 0;
            if !self.satisfies_hypotheses(&mutant) {
                if self.is_near_miss(&mutant, &found) {
                    if near_misses.len() == MAX_NEAR_MISSES {
                        near_misses.swap_remove(self.mutator.below(MAX_NEAR_MISSES));
                    }
                    near_misses.push((mutant, self.hypotheses[0]));
                }
                continue;
            }

            let mut successors = self.successors(&mutant);
            for goal in &self.goals {
                let is_violated = |it: &Successor| self.formulas.is_broken(*goal, &mutant, &it.state);
                if !found.contains_key(goal) && successors.iter().any(is_violated) {
                    found.insert(*goal, mutant.clone());
                }
            }
            // A step keeps the relations between variables, which a mutation seldom does.
            if !successors.is_empty() {
                let next = successors.swap_remove(self.mutator.below(successors.len())).state;
                if self.satisfies_hypotheses(&next) {
                    bases.push(next);
                }
            }
            bases.push(mutant);
        }
        tracing::debug!(
            n_samples = self.mutator.samples().len(),
            n_mutants = seen.len(),
            n_bases = bases.len(),
            "mutation"
        );
        found
    }

    fn is_over(&self) -> bool {
        self.budget.is_exhausted() || self.stop.is_set()
    }

    /// Whether all hypotheses are true. One that is not goes first, since it is likely to exclude the next state too.
    pub(crate) fn satisfies_hypotheses(&mut self, state: &[Handle]) -> bool {
        let failed = self.hypotheses.iter().position(|it| self.formulas.holds(*it, state) != Some(true));
        if let Some(position) = failed {
            self.hypotheses[..=position].rotate_right(1);
        }
        failed.is_none()
    }

    /// Whether a state that violates the first hypothesis satisfies the others, and has a step that violates another goal.
    fn is_near_miss(&mut self, state: &[Handle], found: &BTreeMap<Formula, State>) -> bool {
        if !self.hypotheses[1..].iter().all(|it| self.formulas.holds(*it, state) == Some(true)) {
            return false;
        }
        let excluding = Formula::Invariant(self.hypotheses[0]);
        let successors = self.successors(state);
        let mut open = self.goals.iter().filter(|goal| **goal != excluding && !found.contains_key(goal));
        open.any(|goal| successors.iter().any(|it| self.formulas.is_broken(*goal, state, &it.state)))
    }

    /// All successors, unless an action is undefined in this state.
    fn successors(&mut self, state: &[Handle]) -> Vec<Successor> {
        self.formulas.stepper.successors(Some(state), Order::All).unwrap_or_default()
    }

    /// The first successor with which a step violates a goal.
    pub(crate) fn violating_successor(&mut self, goal: Formula, state: &[Handle]) -> Option<State> {
        let mut successors = self.successors(state).into_iter().map(|it| it.state);
        successors.find(|after| self.formulas.is_broken(goal, state, after))
    }
}
