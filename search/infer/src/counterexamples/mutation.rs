//! Mutates states, as a structure-aware fuzzer does: one part of a variable takes a value that the same
//! *position* has in some sampled state. A position is a variable with a path of fields, elements and function
//! results.
#![allow(clippy::wildcard_enum_match_arm, reason = "infinite values are only replaced as a whole")]

use std::hash::{Hash, Hasher};
use std::mem::discriminant;
use std::sync::Arc;

use eval::dice::Dice;
use eval::hash::{Fast, FastHash};
use eval::value::{State, Value};
use indexmap::{IndexMap, IndexSet};
use lang::ids::{Id, IdVec};
use lang::typed::VariableId;

/// The number of values that are kept for a position.
const MAX_VALUES: usize = 64;
/// A function on `Nat` or `Int` is changed at the numbers below this, and where it has been changed before.
const N_SMALL_ARGUMENTS: usize = 4;

/// A hash of a position, or of a kind of value.
type Key = u64;

/// The values that mutations use.
#[derive(Debug, Default)]
pub(super) struct Mutator {
    values: IndexMap<Key, IndexSet<Value, FastHash>, FastHash>,
    /// The variables, each repeated according to the size of its values.
    weighted: Vec<VariableId>,
}

fn key(parts: impl Hash) -> Key {
    let mut hasher = Fast::default();
    (1, parts).hash(&mut hasher);
    hasher.finish()
}

/// The position of the part with this index. All elements of a set and all results of a function share one.
fn part_position(whole: &Value, position: Key, index: usize) -> Key {
    match whole {
        Value::Record(_, shape, _) => key((position, 1 + shape, index)),
        Value::Tuple(_) => key((position, 0_usize, index)),
        _ => key(position),
    }
}

/// The kind of a scalar or record. Values of one kind have the same sort.
fn kind(value: &Value) -> Option<Key> {
    let sort = match value {
        Value::Bool(_) | Value::Int(_) | Value::Str(_) => 0,
        Value::Element(sort, _) => sort.index(),
        Value::Record(sort, ..) => sort.index(),
        _ => return None,
    };
    Some(key((discriminant(value), sort, usize::MAX)))
}

fn parts(value: &Value) -> Vec<&Value> {
    match value {
        Value::Set(items) | Value::Tuple(items) | Value::Record(_, _, items) => items.iter().collect(),
        Value::Function(entries) => entries.iter().map(|(_, result)| result).collect(),
        Value::Sparse(function) => function.exceptions().values().collect(),
        _ => Vec::new(),
    }
}

impl Mutator {
    /// Collects the values of these states.
    pub(super) fn new(states: &[&State], dice: &Dice) -> Self {
        let mut mutator = Self::default();
        for variable in states.first().into_iter().flat_map(|state| state.ids()) {
            let sizes = states.iter().map(|state| mutator.observe(&state[variable], key(variable), dice));
            let size = sizes.sum::<usize>() / states.len();
            mutator.weighted.extend(std::iter::repeat_n(variable, (4 * size).isqrt()));
        }
        mutator
    }

    /// Records a value and its parts, and returns their number.
    fn observe(&mut self, value: &Value, position: Key, dice: &Dice) -> usize {
        for key in kind(value).into_iter().chain([position]) {
            let known = self.values.entry(key).or_default();
            if known.insert(value.clone()) && known.len() > MAX_VALUES {
                known.swap_remove_index(dice.below(known.len()));
            }
        }
        let parts = parts(value).into_iter().enumerate();
        1 + parts
            .map(|(at, part)| self.observe(part, part_position(value, position, at), dice))
            .sum::<usize>()
    }

    fn pick(&self, key: Key, dice: &Dice) -> Option<&Value> {
        let known = self.values.get(&key)?;
        known.get_index(dice.below(known.len()))
    }

    /// Changes one part of a state. Returns `None` if a few attempts leave it as it is.
    pub(super) fn mutate(&self, state: &State, dice: &Dice) -> Option<State> {
        (0..8).find_map(|_| {
            let variable = *dice.pick(&self.weighted)?;
            with_value(state, variable, self.mutate_value(&state[variable], key(variable), dice)?)
        })
    }

    /// Gives a variable the value that it has in another state, unless that is the same.
    pub(super) fn replace(&self, state: &State, variable: VariableId, dice: &Dice) -> Option<State> {
        with_value(state, variable, self.pick(key(variable), dice)?.clone())
    }

    fn mutate_value(&self, value: &Value, position: Key, dice: &Dice) -> Option<Value> {
        let mutate_part =
            |at: usize, part: &Value| self.mutate_value(part, part_position(value, position, at), dice);
        let mutate_item = |items: &[Value]| {
            let (mut items, at) = (items.to_vec(), dice.below(items.len()));
            items[at] = mutate_part(at, items.get(at)?)?;
            Some(items)
        };
        Some(match (value, dice.below(8)) {
            (Value::Set(items), 1 | 2) => {
                let dropped = dice.pick(items)?;
                Value::set(items.iter().filter(|item| *item != dropped).cloned())
            }
            (Value::Set(items), 3 | 4) => {
                Value::set(items.iter().chain(self.pick(key(position), dice)).cloned())
            }
            (Value::Set(items), 5) => {
                let like = dice.pick(items).or_else(|| self.pick(key(position), dice))?;
                Value::set(items.iter().cloned().chain(mutate_part(0, like)))
            }
            (Value::Set(items), 6 | 7) => Value::set(mutate_item(items)?),
            // Another domain, which also lengthens and shortens sequences.
            (Value::Function(entries), 1) => {
                let Value::Function(other) = self.pick(position, dice)? else { return None };
                let own = |entry: &'_ (Value, Value)| {
                    entries.iter().find(|(at, _)| *at == entry.0).unwrap_or(entry).clone()
                };
                Value::Function(other.iter().map(own).collect())
            }
            (Value::Function(entries), 2..) if !entries.is_empty() => {
                let (mut entries, at) = (entries.to_vec(), dice.below(entries.len()));
                entries[at].1 = mutate_part(at, &entries[at].1)?;
                Value::Function(entries.into())
            }
            (Value::Sparse(function), 2..) => {
                let keys: Vec<&Value> = function.exceptions().keys().collect();
                let number = Value::Int(i64::try_from(dice.below(N_SMALL_ARGUMENTS)).ok()?);
                let at = dice.pick(&keys).filter(|_| dice.below(2) == 0).map_or(number, |key| (*key).clone());
                let result = mutate_part(0, function.at(&at)?)?;
                (**function).clone().except(at, result).into()
            }
            (Value::Tuple(items), 2..) => Value::Tuple(mutate_item(items)?.into()),
            (Value::Record(sort, shape, items), 3..) => {
                Value::Record(*sort, *shape, mutate_item(items)?.into())
            }
            (Value::Bool(truth), _) => Value::Bool(!truth),
            (Value::Int(number), 2) => Value::Int(number.checked_add(1)?),
            (Value::Int(number), 3) => Value::Int(number.checked_sub(1)?),
            // The type invariant may allow more than was ever seen at this position.
            (_, 1) if kind(value).is_some() => self.pick(kind(value)?, dice)?.clone(),
            _ => self.pick(position, dice)?.clone(),
        })
    }
}

/// The states that lack one element of a set, at any depth.
pub(super) fn smaller_states(state: &State) -> impl Iterator<Item = State> {
    state.ids().flat_map(move |variable| {
        smaller_values(&state[variable])
            .into_iter()
            .filter_map(move |value| with_value(state, variable, value))
    })
}

fn smaller_values(value: &Value) -> Vec<Value> {
    let with_part = |at: usize, part: Value| {
        let replaced =
            |items: &[Value]| [&items[..at], std::slice::from_ref(&part), &items[at + 1..]].concat();
        match value {
            Value::Set(items) => Value::set(replaced(items)),
            Value::Tuple(items) => Value::Tuple(replaced(items).into()),
            Value::Record(sort, shape, items) => Value::Record(*sort, *shape, replaced(items).into()),
            Value::Function(entries) => Value::Function(
                [&entries[..at], &[(entries[at].0.clone(), part)], &entries[at + 1..]].concat().into(),
            ),
            Value::Sparse(function) => {
                let key = function.exceptions().keys().nth(at);
                key.map_or_else(|| value.clone(), |key| (**function).clone().except(key.clone(), part).into())
            }
            _ => value.clone(),
        }
    };
    let mut all = Vec::new();
    if let Value::Set(items) = value {
        all.extend((0..items.len()).map(|at| Value::Set([&items[..at], &items[at + 1..]].concat().into())));
    }
    for (at, part) in parts(value).into_iter().enumerate() {
        all.extend(smaller_values(part).into_iter().map(|smaller| with_part(at, smaller)));
    }
    all
}

fn with_value(state: &State, variable: VariableId, value: Value) -> Option<State> {
    (state[variable] != value).then(|| {
        let mut values: IdVec<VariableId, Value> = (**state).clone();
        values[variable] = value;
        Arc::new(values)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mutations_combine_the_observed_parts() {
        let pair = |number, text: &str| Value::Tuple([Value::Int(number), Value::Str(text.into())].into());
        let state =
            |items: &[Value]| -> State { Arc::new([Value::set(items.to_vec())].into_iter().collect()) };
        let (start, other, dice) = (state(&[pair(1, "a")]), state(&[pair(5, "b")]), Dice::new(0));
        let mutator = Mutator::new(&[&start, &other], &dice);
        let mutants: Vec<State> = (0..500).filter_map(|_| mutator.mutate(&start, &dice)).collect();
        assert!(!mutants.contains(&start));
        for expected in [&[][..], &[pair(1, "b")], &[pair(2, "a")], &[pair(1, "a"), pair(5, "b")]] {
            assert!(mutants.contains(&state(expected)), "{expected:?}");
        }
    }
}
