//! States and values with sorts, as the walks and mutations of [`sampling`] see them.

use std::hash::BuildHasher;
use std::mem::discriminant;

use lang::ids::Id;
use sampling::{Compound, Dice, Interner, Parts, Space, StateFact};

use crate::compiled::Generator;
use crate::hash::FastHash;
use crate::successors::{ActionId, SuccessorError};
use crate::value::{State, Value};

/// A function on `Nat` or `Int` is changed at the numbers below this, and where it has been changed before.
const N_SMALL_ARGUMENTS: i64 = 4;

impl Space for Generator<'_> {
    type State = State;
    type Error = SuccessorError;

    fn n_actions(&self) -> usize {
        self.task().steps.actions.len()
    }

    fn pick(
        &mut self,
        from: Option<&State>,
        dice: &Dice,
        limit: usize,
        penalty: &dyn Fn(usize) -> usize,
        is_over: &dyn Fn() -> bool,
    ) -> Result<Option<(usize, State)>, SuccessorError> {
        let step = self.random_step(from, dice, limit, &|action| penalty(action.index()), is_over)?;
        Ok(step.map(|(action, state)| (action.index(), state)))
    }

    fn step_of(&mut self, from: &State, action: usize, dice: &Dice) -> Option<State> {
        self.random_step_of(from, ActionId::from_index(action), dice)
    }

    fn successors(
        &mut self,
        from: Option<&State>,
        is_over: &dyn Fn() -> bool,
    ) -> Result<Vec<State>, SuccessorError> {
        Generator::successors(self, from, is_over)
    }

    fn facts(&self, state: &State) -> Vec<StateFact> {
        let mut facts = Vec::new();
        for (variable, value) in state.iter().enumerate() {
            collect_facts(StateFact::default().marked(variable), value, &mut facts);
        }
        facts
    }
}

/// Adds the facts of the value at a path.
fn collect_facts(path: StateFact, value: &Value, facts: &mut Vec<StateFact>) {
    if let Value::Set(items) = value {
        facts.extend(items.iter().map(|item| extended(path.clone(), item)));
    } else if let Value::Function(entries) = value {
        entries.iter().for_each(|(at, value)| collect_facts(extended(path.clone(), at), value, facts));
    } else {
        facts.push(extended(path, value));
    }
}

fn extended(fact: StateFact, value: &Value) -> StateFact {
    match value {
        Value::Element(sort, element) => fact.with_element(sort.index(), *element),
        Value::Set(items) => fact.marked(items.len()),
        Value::Function(entries) => fact.marked(entries.len()),
        Value::Sparse(function) => fact.marked(function.exceptions().len()),
        Value::Tuple(items) | Value::Record(_, _, items) => items.iter().fold(fact, extended),
        Value::Bool(_) | Value::Int(_) | Value::Str(_) | Value::Infinite(_) | Value::Families(_) => {
            fact.marked(value)
        }
    }
}

/// The interner of states with sorts, which hold their values themselves.
#[derive(Clone, Copy, Debug)]
pub struct Uninterned;

impl Interner for Uninterned {
    type Key = Value;
    type Value = Value;

    fn value(&self, key: &Value) -> Value {
        key.clone()
    }

    fn key(&mut self, value: Value) -> Value {
        value
    }
}

impl Compound for Value {
    fn number(number: i64) -> Self {
        Self::Int(number)
    }

    fn with_parts<T>(&mut self, work: impl FnOnce(Parts<'_, Self>) -> T) -> T {
        let (result, changed) = match &*self {
            Self::Set(members) => {
                let mut members = members.to_vec();
                (work(Parts::Members(&mut members)), Self::set(members))
            }
            Self::Function(pairs) => {
                let mut pairs = pairs.to_vec();
                (work(Parts::Results(&mut pairs)), Self::function(pairs))
            }
            Self::Sparse(function) => {
                let mut pairs = function.exceptions().clone();
                for argument in (0..N_SMALL_ARGUMENTS).map(Self::Int) {
                    pairs.extend(function.at(&argument).map(|result| (argument.clone(), result.clone())));
                }
                let mut pairs = Vec::from_iter(pairs);
                let result = work(Parts::Results(&mut pairs));
                let changed =
                    pairs.into_iter().fold((**function).clone(), |it, (at, new)| it.except(at, new));
                (result, changed.into())
            }
            Self::Tuple(items) => {
                let mut items = items.to_vec();
                (work(Parts::Fields(0, items.iter_mut().collect())), Self::Tuple(items.into()))
            }
            Self::Record(sort, shape, items) => {
                let (mut items, hash) = (items.to_vec(), FastHash::default().hash_one((1, sort, shape)));
                (
                    work(Parts::Fields(hash, items.iter_mut().collect())),
                    Self::Record(*sort, *shape, items.into()),
                )
            }
            Self::Bool(_)
            | Self::Int(_)
            | Self::Str(_)
            | Self::Element(..)
            | Self::Infinite(_)
            | Self::Families(_) => {
                return work(Parts::None);
            }
        };
        *self = changed;
        result
    }

    fn sort(&self) -> Option<u64> {
        let sort = match self {
            Self::Bool(_) | Self::Int(_) | Self::Str(_) => 0,
            Self::Element(sort, _) => sort.index(),
            Self::Record(sort, ..) => sort.index(),
            Self::Set(_)
            | Self::Infinite(_)
            | Self::Families(_)
            | Self::Function(_)
            | Self::Sparse(_)
            | Self::Tuple(_) => {
                return None;
            }
        };
        Some(FastHash::default().hash_one((discriminant(self), sort)))
    }

    fn adjacent(&self) -> Vec<Self> {
        if let Self::Int(number) = self {
            [number.checked_sub(1), number.checked_add(1)].into_iter().flatten().map(Self::Int).collect()
        } else if let Self::Bool(truth) = self {
            vec![Self::Bool(!truth)]
        } else {
            Vec::new()
        }
    }
}

#[cfg(test)]
mod tests {
    use sampling::{Mutator, without_one_member};

    use super::*;
    use crate::value::{InfiniteSet, Sparse};

    fn pairs(items: &[(i64, &str)]) -> Value {
        let pair = |(number, text): &(i64, &str)| {
            Value::Tuple([Value::Int(*number), Value::Str((*text).into())].into())
        };
        Value::set(items.iter().map(pair))
    }

    fn mutants(samples: &[Value]) -> Vec<Value> {
        let mutator = Mutator::new(&Uninterned, samples.iter().map(|it| vec![it.clone()]).collect());
        let mutator = mutator.expect("there is a variable");
        (0..2_000).flat_map(|_| mutator.mutant(&mut Uninterned, &samples[..1], &[])).collect()
    }

    #[test]
    fn mutations_combine_the_observed_parts() {
        let found = mutants(&[pairs(&[(1, "a")]), pairs(&[(5, "b")])]);
        for expected in [&[][..], &[(1, "b")], &[(2, "a")], &[(1, "a"), (5, "b")], &[(1, "a"), (1, "b")]] {
            assert!(found.contains(&pairs(expected)), "{expected:?}");
        }
    }

    #[test]
    fn a_function_on_the_naturals_is_changed_at_a_small_argument() {
        let with =
            |at| Sparse::constant(InfiniteSet::Nat, Value::Int(0)).except(Value::Int(at), Value::Int(7));
        let expected = with(9).except(Value::Int(2), Value::Int(7));
        assert!(mutants(&[with(9).into()]).contains(&expected.into()));
    }

    #[test]
    fn members_are_removed_at_any_depth() {
        let nested = |inner: &[(i64, &str)]| Value::sequence([pairs(inner)]);
        let smaller = without_one_member(&nested(&[(1, "a"), (2, "b")]));
        assert_eq!(smaller, [nested(&[(2, "b")]), nested(&[(1, "a")])]);
    }
}
