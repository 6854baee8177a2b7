//! The states that a search has visited, numbered in the order of their discovery. Under symmetry reduction,
//! one state is stored for each orbit (class of symmetric states).

use indexmap::IndexMap;

use crate::compiled::Generator;
use crate::hash::FastHash;
use crate::successors::SuccessorError;
use crate::value::State;

/// The visited states of a search that evaluates typed formulas on them. Expanding them by position is
/// breadth-first.
#[derive(Debug)]
pub struct Visited<'m> {
    generator: Generator<'m>,
    /// By fingerprint: the state, and the position of its parent. See NOTE(real-states).
    states: IndexMap<u64, (State, Option<usize>), FastHash>,
}

impl<'m> Visited<'m> {
    /// No states yet.
    pub fn new(generator: Generator<'m>) -> Self {
        Self { generator, states: IndexMap::default() }
    }

    /// The number of states.
    #[expect(clippy::len_without_is_empty, reason = "callers compare it with positions")]
    pub fn len(&self) -> usize {
        self.states.len()
    }

    /// The state at a position.
    pub fn state(&self, position: usize) -> &State {
        &self.states[position].0
    }

    /// Adds at most `limit` initial states.
    pub fn add_initial(&mut self, limit: usize, is_over: &dyn Fn() -> bool) -> Result<(), SuccessorError> {
        for state in self.generator.successors(None, is_over)?.into_iter().take(limit) {
            self.insert(state, None);
        }
        Ok(())
    }

    /// Adds the successors of the state at a position. Returns them all, whether new or not.
    pub fn expand(
        &mut self,
        position: usize,
        is_over: &dyn Fn() -> bool,
    ) -> Result<Vec<State>, SuccessorError> {
        let successors = self.generator.successors(Some(&self.states[position].0), is_over)?;
        for state in &successors {
            self.insert(state.clone(), Some(position));
        }
        Ok(successors)
    }

    /// The position of a state's orbit, if it was visited.
    pub fn position(&mut self, state: &State) -> Option<usize> {
        self.states.get_index_of(&self.generator.fingerprint(state))
    }

    /// The states from an initial one to the one at a position.
    pub fn path(&self, position: usize) -> Vec<State> {
        let positions = std::iter::successors(Some(position), |at| self.states[*at].1);
        let mut states: Vec<State> = positions.map(|at| self.state(at).clone()).collect();
        states.reverse();
        states
    }

    fn insert(&mut self, state: State, parent: Option<usize>) -> usize {
        let entry = self.states.entry(self.generator.fingerprint(&state));
        let position = entry.index();
        entry.or_insert((state, parent));
        position
    }
}
