//! The states that walks have reached, each with the shortest path to it that they have seen.

use std::hash::Hash;

use indexmap::IndexMap;
use rustc_hash::FxBuildHasher;

/// Distinct states. Each is a start state, or a successor of its parent.
#[derive(Debug)]
pub struct Reached<State>(IndexMap<State, Origin, FxBuildHasher>);

/// The parent and depth of a state, on the shortest path seen.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Origin {
    pub(crate) parent: Option<usize>,
    pub(crate) depth: usize,
    /// The action of the last step, if a walk has taken it.
    pub(crate) action: Option<usize>,
}

impl<State> Default for Reached<State> {
    fn default() -> Self {
        Self(IndexMap::default())
    }
}

impl<State: Clone + Eq + Hash> Reached<State> {
    /// The states, in order of discovery. The first is a start state.
    pub fn states(&self) -> impl ExactSizeIterator<Item = &State> {
        self.0.keys()
    }

    /// The state at a position.
    pub fn state(&self, position: usize) -> &State {
        self.0.get_index(position).expect("a position is that of a state").0
    }

    /// The parent of the state at a position; `None` for a start state.
    pub fn parent(&self, position: usize) -> Option<&State> {
        Some(self.state(self.origin(position).parent?))
    }

    /// The states from a start state to the one at a position.
    pub fn path_to(&self, position: usize) -> Vec<State> {
        let mut states: Vec<State> = self.ancestors(position).map(|at| self.state(at).clone()).collect();
        states.reverse();
        states
    }

    /// The known actions of the path to the state at a position, the last one first.
    pub(crate) fn actions_to(&self, position: usize) -> impl Iterator<Item = usize> {
        self.ancestors(position).filter_map(|at| self.origin(at).action)
    }

    /// A position, and those before it on its path, the last one first.
    fn ancestors(&self, position: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(position), |at| self.origin(*at).parent)
    }

    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn origin(&self, position: usize) -> Origin {
        self.0[position]
    }

    /// Adds a state, or a shorter path to it. Returns its position.
    pub(crate) fn record(&mut self, state: State, origin: Origin) -> usize {
        let entry = self.0.entry(state);
        let position = entry.index();
        let known = entry.or_insert(origin);
        if origin.depth < known.depth {
            *known = origin;
        }
        position
    }
}
