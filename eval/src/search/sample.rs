//! A few states out of all that a behaviour reaches: near ones, then some that random walks come to.

use std::collections::BTreeSet;

use super::Task;
use super::fingerprint::{Fingerprint, fingerprint};
use super::symmetry::Symmetry;
use crate::dice::Dice;
use crate::successors::{Stepper, Trouble};
use crate::value::State;

/// How many steps a walk takes.
const WALK: usize = 40;
/// After so many walks that met nothing new there are no more.
const WALKS_IN_VAIN: usize = 20;

/// States that are reached, each orbit once.
#[derive(Clone, Debug, Default)]
pub struct Sample {
    /// The states, the nearest first.
    pub states: Vec<State>,
}

/// Collects about `n` states beside the initial ones, the same ones for the same seed. Once `is_over`, it stops early.
pub fn sample(
    task: Task<'_>,
    symmetry: &Symmetry,
    (n, seed): (usize, u64),
    is_over: &dyn Fn() -> bool,
) -> Result<Sample, Trouble> {
    let stepper = Stepper::new(task.steps, task.instance).until(is_over);
    let mut known: BTreeSet<Fingerprint> = BTreeSet::new();
    let mut states: Vec<State> = Vec::new();
    let mut note = |state: &State, states: &mut Vec<State>| {
        if known.insert(fingerprint(state, symmetry)) {
            states.push(state.clone());
        }
    };
    for state in stepper.initial()?.into_iter().take(n) {
        note(&state, &mut states);
    }
    let n_initial = states.len();
    let mut position = 0;
    while position < states.len() && states.len() < n_initial + n / 2 && !is_over() {
        for step in stepper.successors(&states[position])? {
            note(&step.state, &mut states);
        }
        position += 1;
    }
    if position == states.len() {
        return Ok(Sample { states });
    }
    let dice = Dice::new(seed);
    let mut n_in_vain = 0;
    while states.len() < n_initial + n && n_in_vain < WALKS_IN_VAIN && !is_over() {
        let n_before = states.len();
        let Some(mut state) = dice.pick(&states[..n_initial]).cloned() else { break };
        for _ in 0..WALK {
            let steps = stepper.successors(&state)?;
            let Some(step) = dice.pick(&steps) else { break };
            state = step.state.clone();
            note(&state, &mut states);
        }
        n_in_vain = if states.len() == n_before { n_in_vain + 1 } else { 0 };
    }
    Ok(Sample { states })
}
