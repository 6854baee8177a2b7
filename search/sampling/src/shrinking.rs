//! Makes a counterexample to induction easy to read, by resetting all that it does not need to the initial state.

use std::time::Duration;

use budget::Budget;
use checker::{Handle, Value};

use crate::mutation::import;
use crate::{Formula, InductionSearch, State};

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
    let mut has_changed = true;
    while std::mem::take(&mut has_changed) {
        for variable in 0..state.len() {
            let stepper = &search.formulas.stepper;
            for value in simpler(&stepper.export(state[variable]), Some(&stepper.export(initial[variable]))) {
                if budget.is_exhausted() || search.stop.is_set() {
                    return state;
                }
                let mut candidate = state.clone();
                candidate[variable] = import(&mut search.formulas.stepper, &value);
                if search.satisfies_hypotheses(&candidate)
                    && search.violating_successor(goal, &candidate).is_some()
                {
                    state = candidate;
                    has_changed = true;
                    break;
                }
            }
        }
    }
    state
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
