//! Removes the unused parts of a counterexample: elements that occur nowhere, and values of `CHOOSE` that
//! equal the default.

use eval::instance::Constant;
use eval::replay::Counterexample;
use eval::value::{Family, Value};
use lang::ids::IdVec;
use lang::sort::SortId;

/// Returns the counterexample without its unused parts.
pub(crate) fn shrink(counterexample: &Counterexample) -> Counterexample {
    let mut smaller = counterexample.clone();
    // Without an entry, `CHOOSE` takes the least candidate.
    smaller.instance.choices.table.retain(|candidates, chosen| candidates.first() != Some(chosen));
    let mut used: IdVec<SortId, u32> = IdVec::new();
    for _ in &smaller.instance.sizes {
        used.push(1);
    }
    let states = smaller.before.iter().chain(&smaller.after);
    states.flat_map(|state| state.iter()).for_each(|value| count_elements(value, &mut used));
    for constant in &smaller.instance.constants {
        match constant {
            Constant::Value(value) => count_elements(value, &mut used),
            Constant::Operator { entries, otherwise } => {
                count_elements(otherwise, &mut used);
                for (args, value) in entries {
                    args.iter().chain([value]).for_each(|value| count_elements(value, &mut used));
                }
            }
        }
    }
    let choices = &smaller.instance.choices;
    choices.without_witness.values().for_each(|value| count_elements(value, &mut used));
    for (candidates, chosen) in &choices.table {
        candidates.iter().chain([chosen]).for_each(|value| count_elements(value, &mut used));
    }
    smaller.instance.sizes = used;
    smaller
}

/// Raises the sort sizes in `used` to cover the elements that occur in a value.
fn count_elements(value: &Value, used: &mut IdVec<SortId, u32>) {
    match value {
        Value::Element(sort, element) => used[*sort] = used[*sort].max(element.saturating_add(1)),
        Value::Set(items) | Value::Tuple(items) | Value::Record(_, _, items) => {
            items.iter().for_each(|item| count_elements(item, used));
        }
        Value::Families(set) => {
            let patterns = set.families().iter().map(Family::pattern);
            set.others().iter().chain(patterns).for_each(|item| count_elements(item, used));
        }
        Value::Sparse(sparse) => sparse.values().for_each(|item| count_elements(item, used)),
        Value::Function(entries) => entries.iter().for_each(|(key, value)| {
            count_elements(key, used);
            count_elements(value, used);
        }),
        Value::Bool(_) | Value::Int(_) | Value::Str(_) | Value::Infinite(_) => {}
    }
}
