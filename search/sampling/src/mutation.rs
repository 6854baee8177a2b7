//! Changes a state a little, with values that the samples have at the same place. The result has the types of a
//! reachable state, although nobody has stated them, but need not be reachable.

use std::collections::BTreeMap;
use std::mem::discriminant;

use budget::Work;
use checker::{Handle, Stepper, Value};
use indexmap::IndexSet;
use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};
use rustc_hash::FxBuildHasher;

use crate::{Samples, State};

/// Mutates states at random.
#[derive(Debug)]
pub struct Mutator {
    samples: Vec<State>,
    /// The place of each variable.
    variables: Vec<Place>,
    random: Random,
}

/// A variable or a part of one, such as "the field `term` of a member of `messages`".
#[derive(Debug, Default)]
struct Place {
    /// Its values in the samples.
    values: IndexSet<Value, FxBuildHasher>,
    /// Whether these include functions with different domains.
    has_several_domains: bool,
    parts: BTreeMap<Part, Place>,
}

/// A step from a value to a part of it.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    /// Any member of a set.
    Member,
    /// The value of a function for any argument.
    Result,
    /// One field of the records or tuples with this domain.
    Field { domain: Vec<Value>, key: Value },
}

impl Mutator {
    /// A mutator with the values of some samples. There is none without a state or a variable.
    pub fn new(stepper: &Stepper, samples: &Samples) -> Option<Self> {
        let samples: Vec<State> = samples.states().cloned().collect();
        let mut variables = Vec::new();
        for variable in 0..samples.first()?.len() {
            let handles: IndexSet<Handle, FxBuildHasher> = samples.iter().map(|it| it[variable]).collect();
            let mut place = Place::default();
            for handle in handles {
                place.add(&stepper.export(handle));
            }
            variables.push(place);
        }
        (!variables.is_empty()).then(|| Self {
            samples,
            variables,
            random: Random(SplitMix64::seed_from_u64(0)),
        })
    }

    /// Makes the following mutations depend on this number alone.
    pub fn seed(&mut self, seed: u64) {
        self.random = Random(SplitMix64::seed_from_u64(seed));
    }

    /// The samples. The first is an initial state.
    pub(crate) fn samples(&self) -> &[State] {
        &self.samples
    }

    /// A random one of them.
    pub(crate) fn sample(&mut self) -> State {
        self.samples[self.random.below(self.samples.len())].clone()
    }

    /// A random number below a positive one.
    pub(crate) fn below(&mut self, limit: usize) -> usize {
        self.random.below(limit)
    }

    /// A state that differs from this one in a few places, or in none. Most changes are to the `preferred` variables,
    /// if there are any.
    pub(crate) fn mutant(&mut self, stepper: &mut Stepper, state: &[Handle], preferred: &[usize]) -> State {
        if self.random.below(5) == 0
            && let Some(mutant) = self.with_other_process(stepper, state)
        {
            return mutant;
        }

        let mut mutant = state.to_vec();
        loop {
            let variable = if preferred.is_empty() || self.random.below(4) == 0 {
                self.random.below(state.len())
            } else {
                preferred[self.random.below(preferred.len())]
            };
            let mut value = stepper.export(mutant[variable]);
            self.variables[variable].mutate(&mut value, &mut self.random);
            mutant[variable] = import(stepper, &value);
            if self.random.below(2) == 0 {
                return mutant;
            }
        }
    }

    /// Gives one argument, in all variables with the same domain, the values that another has in some sample. The
    /// variables of a process often constrain each other, so that it cannot get there by single changes.
    fn with_other_process(&mut self, stepper: &mut Stepper, state: &[Handle]) -> Option<State> {
        let Value::Function(chosen) = stepper.export(state[self.random.below(state.len())]) else {
            return None;
        };
        if chosen.is_empty() {
            return None;
        }
        let sample = &self.samples[self.random.below(self.samples.len())];
        let target = self.random.below(chosen.len());
        let source = self.random.below(chosen.len());

        let mut mutant = state.to_vec();
        for (handle, sampled) in mutant.iter_mut().zip(sample) {
            if let Value::Function(mut own) = stepper.export(*handle)
                && let Value::Function(mut other) = stepper.export(*sampled)
                && have_same_domain(&own, &chosen)
                && have_same_domain(&other, &chosen)
            {
                let source = if has_fields(&own) { target } else { source };
                own[target].1 = other.swap_remove(source).1;
                *handle = import(stepper, &Value::Function(own));
            }
        }
        Some(mutant)
    }
}

impl Place {
    fn add(&mut self, value: &Value) {
        Work::Member.charge(n_parts(value));
        if self.values.contains(value) {
            return;
        }
        match value {
            Value::Set(members) => {
                for member in members {
                    self.parts.entry(Part::Member).or_default().add(member);
                }
            }
            Value::Function(pairs) => {
                if let Some(Value::Function(last)) = self.values.last() {
                    self.has_several_domains |= !have_same_domain(last, pairs);
                }
                for (position, (_, result)) in pairs.iter().enumerate() {
                    self.parts.entry(Part::of(pairs, position)).or_default().add(result);
                }
            }
            Value::Bool(_) | Value::Int(_) | Value::Str(_) | Value::Model(_) | Value::Symbolic(_) => {}
        }
        self.values.insert(value.clone());
    }

    /// One of the values. The early ones are small, and are preferred.
    fn draw(&self, random: &mut Random) -> Value {
        let n_first =
            if random.below(2) == 0 { self.values.len() } else { random.below(self.values.len()) + 1 };
        self.values[random.below(n_first)].clone()
    }

    fn mutate(&self, value: &mut Value, random: &mut Random) {
        let is_changed = random.below(6) > 0
            && match value {
                Value::Set(members) => self.mutate_set(members, random).is_some(),
                Value::Function(pairs) => self.mutate_function(pairs, random).is_some(),
                Value::Bool(_) | Value::Int(_) | Value::Str(_) | Value::Model(_) | Value::Symbolic(_) => {
                    false
                }
            };
        if !is_changed {
            *value = self.draw(random);
        }
    }

    fn mutate_set(&self, members: &mut Vec<Value>, random: &mut Random) -> Option<()> {
        let place = self.parts.get(&Part::Member)?;
        if members.is_empty() || random.below(3) == 0 {
            members.push(place.draw(random));
            return Some(());
        }

        let position = random.below(members.len());
        if random.below(2) == 0 {
            members.remove(position);
        } else {
            place.mutate(&mut members[position], random);
        }
        Some(())
    }

    fn mutate_function(&self, pairs: &mut Vec<(Value, Value)>, random: &mut Random) -> Option<()> {
        let may_resize = self.has_several_domains && !has_fields(pairs);
        if may_resize && (pairs.is_empty() || random.below(3) == 0) {
            return self.resize(pairs, random);
        }
        if pairs.is_empty() {
            return None;
        }
        let position = random.below(pairs.len());
        self.parts.get(&Part::of(pairs, position))?.mutate(&mut pairs[position].1, random);
        Some(())
    }

    /// Adds an argument or removes one. A sequence changes at its end, and so stays one.
    fn resize(&self, pairs: &mut Vec<(Value, Value)>, random: &mut Random) -> Option<()> {
        let Value::Function(mut other) = self.draw(random) else { return None };
        if has_fields(&other) {
            return None;
        }
        let are_sequences = is_sequence(pairs) && is_sequence(&other);

        if !pairs.is_empty() && (other.is_empty() || random.below(2) == 0) {
            pairs.remove(if are_sequences { pairs.len() - 1 } else { random.below(pairs.len()) });
        } else if !other.is_empty() {
            let (mut key, result) = other.swap_remove(random.below(other.len()));
            if are_sequences {
                key = Value::Int(i64::try_from(pairs.len()).ok()? + 1);
            }
            pairs.retain(|(known, _)| *known != key);
            pairs.push((key, result));
        }
        Some(())
    }
}

impl Part {
    /// The part of a function at a position among its pairs.
    fn of(pairs: &[(Value, Value)], position: usize) -> Self {
        if !has_fields(pairs) {
            return Self::Result;
        }
        Self::Field {
            domain: pairs.iter().map(|(key, _)| key.clone()).collect(),
            key: pairs[position].0.clone(),
        }
    }
}

/// Whether a function is a record, or a tuple of values of different kinds, so that its results are not interchangeable.
fn has_fields(pairs: &[(Value, Value)]) -> bool {
    let Some((first_key, first)) = pairs.first() else { return false };
    let is_mixed = || pairs.iter().any(|(_, result)| discriminant(result) != discriminant(first));
    matches!(first_key, Value::Str(_)) || (is_sequence(pairs) && is_mixed())
}

fn is_sequence(pairs: &[(Value, Value)]) -> bool {
    (1..).zip(pairs).all(|(index, (key, _))| *key == Value::Int(index))
}

fn have_same_domain(left: &[(Value, Value)], right: &[(Value, Value)]) -> bool {
    left.iter().map(|(key, _)| key).eq(right.iter().map(|(key, _)| key))
}

/// Interns a value, and charges the work of that and of its export.
pub(crate) fn import(stepper: &mut Stepper, value: &Value) -> Handle {
    Work::Member.charge(n_parts(value));
    stepper.import(value)
}

fn n_parts(value: &Value) -> u64 {
    match value {
        Value::Set(members) => 1 + members.iter().map(n_parts).sum::<u64>(),
        Value::Function(pairs) => 1 + pairs.iter().map(|(key, it)| n_parts(key) + n_parts(it)).sum::<u64>(),
        Value::Bool(_) | Value::Int(_) | Value::Str(_) | Value::Model(_) | Value::Symbolic(_) => 1,
    }
}

#[derive(Debug)]
struct Random(SplitMix64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        usize::try_from(self.0.next_u64() % limit as u64).expect("it is below a `usize`")
    }
}
