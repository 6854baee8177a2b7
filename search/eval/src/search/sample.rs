//! Samples reachable states, first by breadth-first search and then by random walks.

use super::symmetry::Symmetry;
use super::{SearchTask, Visited};
use crate::compiled::Generator;
use crate::dice::Dice;
use crate::successors::SuccessorError;
use crate::value::State;

/// The number of steps in a walk.
const WALK_LENGTH: usize = 40;
/// Sampling ends after this many consecutive walks without a new state.
const MAX_FRUITLESS_WALKS: usize = 20;

/// A sample of reachable states, with at most one per orbit.
#[derive(Clone, Debug, Default)]
pub struct Sample {
    /// The states in order of discovery.
    pub states: Vec<State>,
}

/// Collects about `n` states besides the initial ones. The result is determined by the seed, unless `is_over`
/// ends the search early.
pub fn sample_states(
    task: SearchTask<'_>,
    symmetry: &Symmetry,
    n: usize,
    seed: u64,
    is_over: &dyn Fn() -> bool,
) -> Result<Sample, SuccessorError> {
    let mut visited = Visited::new(Generator::new(task, symmetry));
    visited.add_initial(n, is_over)?;
    let n_initial = visited.len();
    let mut position = 0;
    while position < visited.len() && visited.len() < n_initial + n / 2 && !is_over() {
        visited.expand(position, is_over)?;
        position += 1;
    }
    let (dice, mut n_fruitless) = (Dice::new(seed), 0);
    let is_complete = position == visited.len();
    while !is_complete && visited.len() < n_initial + n && n_fruitless < MAX_FRUITLESS_WALKS && !is_over() {
        let n_before = visited.len();
        let mut position = dice.below(n_initial);
        for _ in 0..WALK_LENGTH {
            let Some(next) = visited.step_at_random(position, &dice, is_over)? else { break };
            position = next;
        }
        n_fruitless = if visited.len() == n_before { n_fruitless + 1 } else { 0 };
    }
    Ok(Sample { states: (0..visited.len()).map(|position| visited.state(position).clone()).collect() })
}
