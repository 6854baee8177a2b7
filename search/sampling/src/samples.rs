//! Collects reachable states by random walks, and finds the violations among them.

use std::time::Duration;

use budget::Budget;
use budget::stop::Stop;
use checker::{Start, Violation};
use indexmap::IndexMap;
use rustc_hash::FxBuildHasher;

use crate::formulas::{Formula, Formulas};
use crate::{Mutator, PlainSpace, State, Swarm};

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

/// Distinct reachable states.
#[derive(Debug, Default)]
pub struct Samples {
    /// Each state with the position of the one before it, unless it is initial.
    parents: IndexMap<State, Option<usize>, FxBuildHasher>,
}

impl Samples {
    /// Walks in a model.
    pub fn walk(formulas: &mut Formulas, limits: WalkLimits<'_>) -> Self {
        let budget = Budget::new(limits.work);
        let is_over = || limits.stop.is_set() || budget.is_exhausted();
        let mut swarm = Swarm::new(PlainSpace { formulas, constraints: limits.constraints }, 0);
        // The steps of a configured model may be costly, and none is computed in vain.
        swarm.max_offers = 1;
        swarm.grow(limits.n_states, &is_over);
        swarm.complete(limits.n_states, &is_over);
        let parents = swarm.states().enumerate().map(|(at, state)| (state.clone(), swarm.parent(at)));
        Self { parents: parents.collect() }
    }

    /// A mutator with their values.
    pub fn mutator(&self, formulas: &Formulas) -> Option<Mutator> {
        Mutator::new(&formulas.stepper, self.states().cloned().collect())
    }

    /// The states, in the order in which they were found. The first is initial.
    pub fn states(&self) -> impl ExactSizeIterator<Item = &State> {
        self.parents.keys()
    }

    fn state(&self, position: usize) -> &State {
        self.parents.get_index(position).expect("a position is that of a sample").0
    }

    /// The violation of a formula with the shortest trace among the samples, unless the budget ends before the first.
    pub fn violation(&self, formulas: &mut Formulas, formula: Formula, budget: Budget) -> Option<Violation> {
        let mut shortest: Option<Vec<State>> = None;
        for (position, (state, parent)) in self.parents.iter().enumerate() {
            if budget.is_exhausted() {
                break;
            }
            let before = parent.map_or(state, |parent| self.state(parent));
            if formulas.is_violated(formula, before, state) {
                let path = self.path_to(position);
                if shortest.as_ref().is_none_or(|known| path.len() < known.len()) {
                    shortest = Some(path);
                }
            }
        }
        formulas.violation(formula, Start::Initial, &shortest?)
    }

    /// The states from an initial one to a sample.
    fn path_to(&self, position: usize) -> Vec<State> {
        let positions = std::iter::successors(Some(position), |position| self.parents[*position]);
        let mut path: Vec<State> = positions.map(|position| self.state(position).clone()).collect();
        path.reverse();
        path
    }
}
