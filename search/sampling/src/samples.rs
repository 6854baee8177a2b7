//! Collects reachable states by random walks, and finds the violations among them.

use std::time::Duration;

use budget::Budget;
use budget::stop::Stop;
use checker::{Start, Violation};

use crate::formulas::{Formula, Formulas};
use crate::{Mutator, PlainSpace, Reached, State, Swarm};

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
