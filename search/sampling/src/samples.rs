//! Collects reachable states by random walks, and finds the violations among them.

use std::collections::BTreeSet;
use std::time::Duration;

use budget::Budget;
use budget::stop::Stop;
use checker::{Start, Violation};

use crate::formulas::{Formula, Formulas};
use crate::{Mutator, PlainSpace, Reached, Space as _, State, Swarm};

/// When the walks end.
#[derive(Clone, Copy, Debug)]
pub struct WalkLimits<'a> {
    /// The number of distinct states.
    pub n_states: usize,
    /// The work of all walks.
    pub work: Duration,
    /// The positions of the invariants that serve as constraints: a walk ends in a state that violates one.
    pub constraints: &'a [usize],
    /// Cancels the walks.
    pub stop: &'a Stop,
}

/// Distinct reachable states of a compiled model.
pub type Samples = Reached<State>;

impl Samples {
    /// Walks in a model.
    pub fn walk(formulas: &mut Formulas, limits: WalkLimits<'_>) -> Self {
        let budget = Budget::new(limits.work);
        let is_over = || limits.stop.is_set() || budget.is_exhausted();
        let mut swarm = Swarm::new(PlainSpace { formulas, constraints: limits.constraints }, 0);
        // The steps of a configured model may be costly, so a walk computes only those that it takes.
        swarm.max_offers = 1;
        swarm.grow(limits.n_states, &is_over);
        swarm.complete(limits.n_states, &is_over);
        swarm.into_reached()
    }

    /// Other states, whose paths have an action that these walks have never taken. Such an action may need many steps in a
    /// row that each have an alternative, as a commit needs all votes, so the further walks avoid random actions.
    pub fn after_missed_actions(&self, formulas: &mut Formulas, limits: WalkLimits<'_>) -> Vec<State> {
        let budget = Budget::new(limits.work);
        let is_over = || limits.stop.is_set() || budget.is_exhausted();
        let taken: BTreeSet<usize> = (0..self.len()).filter_map(|at| self.origin(at).action).collect();
        let mut swarm = Swarm::new(PlainSpace { formulas, constraints: limits.constraints }, 1);

        let mut found = Vec::new();
        while taken.len() < swarm.space.n_actions()
            && found.len() < limits.n_states
            && !swarm.is_saturated()
            && !is_over()
        {
            let n_before = swarm.len();
            swarm.grow(n_before + 1, &is_over);
            let is_missed = |at: &usize| swarm.actions_to(*at).any(|action| !taken.contains(&action));
            found.extend((n_before..swarm.len()).filter(is_missed).map(|at| swarm.state(at).clone()));
        }
        found
    }

    /// A mutator with their values.
    pub fn mutator(&self, formulas: &Formulas) -> Option<Mutator> {
        Mutator::new(&formulas.stepper, self.states().cloned().collect())
    }

    /// The violation of a formula with the shortest trace among the samples, unless the budget ends before the first.
    pub fn violation(&self, formulas: &mut Formulas, formula: Formula, budget: Budget) -> Option<Violation> {
        let mut shortest: Option<Vec<State>> = None;
        for (position, state) in self.states().enumerate() {
            if budget.is_exhausted() {
                break;
            }
            let before = self.parent(position).unwrap_or(state);
            if formulas.is_violated(formula, before, state) {
                let path = self.path_to(position);
                if shortest.as_ref().is_none_or(|known| path.len() < known.len()) {
                    shortest = Some(path);
                }
            }
        }
        formulas.violation(formula, Start::Initial, &shortest?)
    }
}
