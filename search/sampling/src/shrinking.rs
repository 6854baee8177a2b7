//! Makes a counterexample to induction easy to read, by resetting all that it does not need to the initial state.

use std::time::Duration;

use budget::Budget;
use checker::{Handle, Stepper, Value};

use crate::{Formula, InductionSearch, Interner, State};

/// The most work for one counterexample.
const WORK: Duration = Duration::from_millis(200);

/// A state that also satisfies the hypotheses and has a step that violates the goal, and differs less from `initial`.
pub(crate) fn shrink(
    search: &mut InductionSearch<'_>,
    goal: Formula,
    mut state: State,
    initial: &[Handle],
) -> State {
    let budget = Budget::new(WORK);
    loop {
        let mut has_changed = false;
        for first in 0..state.len() {
            for candidate in simpler_states(&mut search.formulas.stepper, &state, first, initial) {
                if budget.is_exhausted() || search.stop.is_set() {
                    return state;
                }
                if search.satisfies_hypotheses(&candidate)
                    && search.violating_successor(goal, &candidate).is_some()
                {
                    (state, has_changed) = (candidate, true);
                    break;
                }
            }
        }
        if !has_changed {
            return state;
        }
    }
}

/// The states with a simpler value of one variable. A guard may compare that with a later one, so both are also reset
/// together.
fn simpler_states(stepper: &mut Stepper, state: &[Handle], first: usize, initial: &[Handle]) -> Vec<State> {
    let with = |changes: &[(usize, Handle)]| {
        let mut changed = state.to_vec();
        for (variable, value) in changes {
            changed[*variable] = *value;
        }
        changed
    };
    let values = simpler(&stepper.export(state[first]), Some(&stepper.export(initial[first])));
    let mut all: Vec<State> = values.into_iter().map(|value| with(&[(first, stepper.key(value))])).collect();

    let differs = |variable: &usize| state[*variable] != initial[*variable];
    for second in (first + 1..state.len()).filter(|it| differs(&first) && differs(it)) {
        all.push(with(&[(first, initial[first]), (second, initial[second])]));
    }
    all
}

/// The values that are one change closer to the initial one, the greatest changes first.
fn simpler(value: &Value, initial: Option<&Value>) -> Vec<Value> {
    if initial == Some(value) {
        return Vec::new();
    }
    let mut all = Vec::from_iter(initial.cloned());
    match (value, initial) {
        (Value::Set(members), _) => {
            let is_initial = |member| matches!(initial, Some(Value::Set(first)) if first.contains(member));
            for member in members.iter().filter(|member| !is_initial(member)) {
                all.push(Value::Set(members.iter().filter(|it| *it != member).cloned().collect()));
            }
        }
        (Value::Function(pairs), Some(Value::Function(first))) => {
            // Only the last item of a sequence can go, but any key of another function whose domain has grown.
            let n_kept = if value.as_sequence().is_some() { pairs.len().saturating_sub(1) } else { 0 };
            let may_lose_keys =
                pairs.len() > first.len() && (first.is_empty() || value.as_record().is_none());
            for (position, (key, result)) in pairs.iter().enumerate() {
                let at_first = first.iter().find(|(known, _)| known == key).map(|(_, result)| result);
                if at_first.is_none() && may_lose_keys && position >= n_kept {
                    all.push(Value::Function([&pairs[..position], &pairs[position + 1..]].concat()));
                }
                for result in simpler(result, at_first) {
                    let mut changed = pairs.clone();
                    changed[position].1 = result;
                    all.push(Value::Function(changed));
                }
            }
        }
        _ => {}
    }
    all
}
