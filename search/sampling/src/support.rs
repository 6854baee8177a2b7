//! Finds the *support* of a goal: a few of the other invariants, with which an action seems to preserve it.
//!
//! Without any, a step that violates the goal is easy to find. The search mutates its first state until as few invariants
//! as possible exclude that, adds one of them to the support, and starts again. If none is left that excludes the state,
//! it is a counterexample to induction.

use budget::stop::Stop;
use budget::{Budget, Work};
use checker::{Handle, Order};

use crate::{Formulas, Mutator, State};

/// The number of mutations without a gain, after which a state counts as excluded by as few invariants as it can be.
const PATIENCE: usize = 200;

/// A search in one instance. Invariants are given by their positions in its task.
#[derive(Debug)]
pub struct SupportSearch<'a> {
    /// The model.
    pub formulas: &'a mut Formulas,
    /// Its samples.
    pub mutator: &'a Mutator,
    /// The invariant that the steps must preserve.
    pub goal: usize,
    /// The positions of their actions.
    pub actions: &'a [usize],
    /// The invariants that hold in any case, such as types.
    pub given: &'a [usize],
    /// Those from which the support is chosen, the preferred ones first.
    pub offered: &'a [usize],
    /// Limits the search.
    pub budget: Budget,
    /// Cancels it.
    pub stop: &'a Stop,
}

/// A state with a step that does not preserve the goal.
struct Failure {
    state: State,
    /// The offered invariants that are false in it.
    excluding: Vec<usize>,
}

/// What the steps from a state do to the goal, the worst last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Steps {
    Disabled,
    Preserving,
    /// The action or the goal has no value. A proof must exclude such a state, but it is no counterexample.
    Undefined,
    Violating,
}

impl SupportSearch<'_> {
    /// Extends a support. Returns the first state of a counterexample to induction if it meets one.
    pub fn extend(&mut self, support: &mut Vec<usize>) -> Option<State> {
        // The states in which an action is enabled, and those of the failures, lead to further failures.
        let mut enabled: Vec<State> = Vec::new();
        let mut failed: Vec<State> = Vec::new();

        while !self.is_over() {
            let base = match self.mutator.below(4) {
                0 if !failed.is_empty() => failed[self.mutator.below(failed.len())].clone(),
                0..=2 if !enabled.is_empty() => enabled[self.mutator.below(enabled.len())].clone(),
                _ => self.mutator.sample().clone(),
            };
            let Some(first) = self.try_mutant(&base, self.goal, support, &mut enabled) else { continue };
            let Failure { state, excluding } = self.descend(first, support, &mut failed);
            match excluding.first() {
                Some(invariant) => support.push(*invariant),
                None => return Some(state),
            }
        }
        None
    }

    /// Mutates a failure into one that fewer invariants exclude. Appends the states on the way to `visited`.
    fn descend(&mut self, mut best: Failure, support: &[usize], visited: &mut Vec<State>) -> Failure {
        let mut n_without_gain = 0;
        while n_without_gain < PATIENCE && !best.excluding.is_empty() && !self.is_over() {
            n_without_gain += 1;
            let aim = best.excluding[self.mutator.below(best.excluding.len())];
            let Some(next) = self.try_mutant(&best.state, aim, support, &mut Vec::new()) else { continue };
            if next.excluding.len() < best.excluding.len() {
                n_without_gain = 0;
            }
            if next.excluding.len() <= best.excluding.len() {
                visited.push(std::mem::replace(&mut best, next).state);
            }
        }
        visited.push(best.state.clone());
        best
    }

    /// A mutant of a state, if it satisfies the support and is a failure. Appends it to `enabled` if it only has a step.
    /// It mostly differs in the variables of the invariant `aim`.
    fn try_mutant(
        &mut self,
        base: &[Handle],
        aim: usize,
        support: &[usize],
        enabled: &mut Vec<State>,
    ) -> Option<Failure> {
        Work::CompiledCall.charge(1);
        let preferred = self.formulas.variables(aim).to_vec();
        let state = self.mutator.mutant(&mut self.formulas.stepper, base, &preferred);
        let required = [&[self.goal], support, self.given].concat();
        if !required.iter().all(|it| self.formulas.holds(*it, &state) == Some(true)) {
            return None;
        }

        let steps = self.steps(&state);
        if steps == Steps::Preserving {
            enabled.push(state);
            return None;
        }
        if steps == Steps::Disabled {
            return None;
        }

        let truths: Vec<Option<bool>> =
            self.offered.iter().map(|it| self.formulas.holds(*it, &state)).collect();
        let pairs = self.offered.iter().zip(&truths);
        let excluding: Vec<usize> =
            pairs.filter(|(_, truth)| **truth == Some(false)).map(|(it, _)| *it).collect();
        let is_counterexample = steps == Steps::Violating && !truths.contains(&None);
        (is_counterexample || !excluding.is_empty()).then_some(Failure { state, excluding })
    }

    fn steps(&mut self, state: &[Handle]) -> Steps {
        let mut worst = Steps::Disabled;
        let mut successors = Vec::new();
        if let Some(all) = self.formulas.stepper.successors(Some(state), Order::All) {
            successors.extend(all.into_iter().filter(|it| self.actions.contains(&it.action)));
        } else {
            // The action without a value may be another one.
            for action in self.actions.iter().copied() {
                match self.formulas.stepper.successors(Some(state), Order::OfAction { seed: 0, action }) {
                    Some(found) => successors.extend(found),
                    None => worst = Steps::Undefined,
                }
            }
        }

        for successor in successors {
            if !self.formulas.is_affected(self.goal, state, &successor.state) {
                worst = worst.max(Steps::Preserving);
                continue;
            }
            worst = worst.max(match self.formulas.holds(self.goal, &successor.state) {
                Some(true) => Steps::Preserving,
                None => Steps::Undefined,
                Some(false) => Steps::Violating,
            });
        }
        worst
    }

    fn is_over(&self) -> bool {
        self.budget.is_exhausted() || self.stop.is_set()
    }
}
