//! Collects reachable states by random walks, and finds the violations among them.

use std::collections::BTreeMap;
use std::time::Duration;

use budget::Budget;
use budget::stop::Stop;
use checker::{Order, Start, Violation};
use indexmap::IndexMap;
use rustc_hash::FxBuildHasher;

use crate::State;
use crate::formulas::{Formula, Formulas};

/// The number of steps of one walk.
const WALK_LENGTH: usize = 12;

/// When the walks end.
#[derive(Clone, Copy, Debug)]
pub struct WalkLimits<'a> {
    /// The number of distinct states. There are at most half as many walks.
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
    /// Each state with the position of the one from which it was first reached, unless it is initial.
    parents: IndexMap<State, Option<usize>, FxBuildHasher>,
}

impl Samples {
    /// Each walk continues from a state that some action has reached. The actions take turns, so rare ones get their
    /// share.
    pub fn walk(formulas: &mut Formulas, limits: WalkLimits<'_>) -> Self {
        let budget = Budget::new(limits.work);
        let mut samples = Self::default();
        let mut reached_by_action: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        let mut seed = 0;

        for number in 0..limits.n_states / 2 {
            if limits.stop.is_set() || budget.is_exhausted() || samples.parents.len() >= limits.n_states {
                break;
            }

            let starts = reached_by_action.values().nth(number % (reached_by_action.len() + 1));
            let mut current = starts.map(|all| all[number * number % all.len()]);
            for _ in 0..WALK_LENGTH {
                seed += 1;
                let from = current.map(|position| &samples.state(position)[..]);
                let successors = formulas.stepper.successors(from, Order::Random { seed, limit: 1 });
                let Some(next) = successors.into_iter().flatten().next() else { break };
                let is_within =
                    limits.constraints.iter().all(|it| formulas.holds(*it, &next.state) != Some(false));

                let n_known = samples.parents.len();
                let entry = samples.parents.entry(next.state);
                let position = entry.index();
                entry.or_insert(current);
                if !is_within {
                    break;
                }
                if position == n_known {
                    reached_by_action.entry(next.action).or_default().push(position);
                }
                current = Some(position);
            }
        }
        samples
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
