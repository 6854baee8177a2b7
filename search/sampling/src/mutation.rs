//! Changes a state a little, with values that the samples have at the same place. The result has the types of a
//! reachable state, although nobody has stated them, but need not be reachable.
//!
//! A value that knows its sort may also become any other of that sort, since a type invariant may allow more than was seen.

use std::collections::BTreeMap;
use std::hash::BuildHasher;

use budget::Work;
use checker::Stepper;
use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

use crate::{Compound, Dice, Interner, Parts};

/// Mutates states at random.
#[derive(Debug)]
pub struct Mutator<I: Interner = Stepper> {
    samples: Vec<Vec<I::Key>>,
    /// The place of each variable.
    variables: Vec<Place<I::Value>>,
    by_sort: BySort<I::Value>,
    dice: Dice,
}

type Values<V> = IndexSet<V, FxBuildHasher>;
type BySort<V> = BTreeMap<u64, Values<V>>;

/// A variable or a part of one, such as "the field `term` of a member of `messages`".
#[derive(Debug)]
struct Place<V> {
    /// Its values in the samples.
    values: Values<V>,
    /// The hashes of the domains of the functions among these.
    domains: Values<u64>,
    parts: BTreeMap<Part, Place<V>>,
}

/// A step from a value to a part of it.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    /// Any member of a set.
    Member,
    /// The value of a function for any argument.
    Result,
    /// One field of the records or tuples with this shape.
    Field { shape: u64, position: usize },
}

/// One mutation of a value.
struct Mutation<'m, V> {
    by_sort: &'m BySort<V>,
    dice: &'m Dice,
}

impl<I: Interner> Mutator<I> {
    /// A mutator with the values of some samples. There is none without a state or a variable.
    pub fn new(interner: &I, samples: Vec<Vec<I::Key>>) -> Option<Self> {
        let (mut variables, mut by_sort) = (Vec::new(), BySort::new());
        for variable in 0..samples.first()?.len() {
            let keys: Values<&I::Key> = samples.iter().map(|it| &it[variable]).collect();
            let mut place = Place::default();
            for key in keys {
                place.add(&mut interner.value(key), &mut by_sort);
            }
            variables.push(place);
        }
        (!variables.is_empty()).then(|| Self { samples, variables, by_sort, dice: Dice::new(0) })
    }

    /// Makes the following mutations depend on this number alone.
    pub fn seed(&mut self, seed: u64) {
        self.dice = Dice::new(seed);
    }

    /// The samples. The first is an initial state.
    pub(crate) fn samples(&self) -> &[Vec<I::Key>] {
        &self.samples
    }

    /// A random one of them.
    pub(crate) fn sample(&self) -> &Vec<I::Key> {
        &self.samples[self.below(self.samples.len())]
    }

    /// A random number below a positive one.
    pub(crate) fn below(&self, limit: usize) -> usize {
        self.dice.below(limit)
    }

    /// The positions of the variables, each the more often the more ways there are to change it.
    pub fn weighted_variables(&self) -> Vec<usize> {
        let repeated = |(variable, place): (usize, &Place<I::Value>)| {
            std::iter::repeat_n(variable, place.n_values().isqrt())
        };
        self.variables.iter().enumerate().flat_map(repeated).collect()
    }

    /// A state that differs from this one in a few places, or in none. Most changes are to the `preferred` variables,
    /// if there are any.
    pub fn mutant(&self, interner: &mut I, state: &[I::Key], preferred: &[usize]) -> Vec<I::Key> {
        if self.below(5) == 0
            && let Some(mutant) = self.with_other_process(interner, state)
        {
            return mutant;
        }

        let mut mutant = state.to_vec();
        loop {
            let variable = if preferred.is_empty() || self.below(4) == 0 {
                self.below(state.len())
            } else {
                preferred[self.below(preferred.len())]
            };
            mutant[variable] = self.changed(interner, variable, &mutant[variable]);
            if self.below(2) == 0 {
                return mutant;
            }
        }
    }

    /// A value for a variable that differs from this one in one place, or in none.
    pub fn changed(&self, interner: &mut I, variable: usize, key: &I::Key) -> I::Key {
        let mut value = interner.value(key);
        Mutation { by_sort: &self.by_sort, dice: &self.dice }.change(&self.variables[variable], &mut value);
        interner.key(value)
    }

    /// One of the values that a variable has in the samples.
    pub fn value_of(&self, variable: usize) -> I::Value {
        draw(&self.variables[variable].values, &self.dice)
    }

    /// Gives one argument, in all variables with the same domain, the values that another has in some sample. The
    /// variables of a process often constrain each other, so that it cannot get there by single changes.
    fn with_other_process(&self, interner: &mut I, state: &[I::Key]) -> Option<Vec<I::Key>> {
        let mut chosen = interner.value(&state[self.below(state.len())]);
        let (domain, n) = chosen.with_parts(|it| results(it).map(|(domain, all)| (domain, all.len())))?;
        let (sample, target, source) = (self.sample(), self.below(n), self.below(n));

        let mut mutant = state.to_vec();
        for (key, sampled) in mutant.iter_mut().zip(sample) {
            let result = interner.value(sampled).with_parts(|parts| {
                let source = if matches!(parts, Parts::Fields(..)) { target } else { source };
                results(parts).filter(|it| it.0 == domain)?.1.get(source).map(|it| (**it).clone())
            });
            let Some(result) = result else { continue };
            let mut own = interner.value(key);
            let replace = |parts: Parts<'_, I::Value>| {
                **results(parts).filter(|it| it.0 == domain)?.1.get_mut(target)? = result;
                Some(())
            };
            if own.with_parts(replace).is_some() {
                *key = interner.key(own);
            }
        }
        Some(mutant)
    }
}

impl<V> Default for Place<V> {
    fn default() -> Self {
        Self { values: Values::default(), domains: Values::default(), parts: BTreeMap::new() }
    }
}

impl<V: Compound> Place<V> {
    fn add(&mut self, value: &mut V, by_sort: &mut BySort<V>) {
        Work::Member.charge(value.cost());
        if self.values.contains(value) {
            return;
        }
        self.values.insert(value.clone());
        if let Some(sort) = value.sort() {
            by_sort.entry(sort).or_default().insert(value.clone());
        }
        value.with_parts(|parts| {
            if let Parts::Results(pairs) = &parts {
                self.domains.insert(domain(pairs));
            }
            for (part, value) in each_part(parts) {
                self.parts.entry(part).or_default().add(value, by_sort);
            }
        });
    }

    fn n_values(&self) -> usize {
        self.values.len() + self.parts.values().map(Self::n_values).sum::<usize>()
    }
}

impl<V: Compound> Mutation<'_, V> {
    fn change(&self, place: &Place<V>, value: &mut V) {
        let change_part = |parts: Parts<'_, V>| match parts {
            Parts::Members(members) => self.change_set(place, members),
            Parts::Results(pairs)
                if place.domains.len() > 1 && (pairs.is_empty() || self.dice.below(3) == 0) =>
            {
                self.resize(place, pairs)
            }
            Parts::None | Parts::Results(_) | Parts::Fields(..) => {
                let mut all = each_part(parts);
                let position = self.dice.below(all.len());
                let (part, value) = all.get_mut(position)?;
                self.change(place.parts.get(part)?, value);
                Some(())
            }
        };
        if self.dice.below(6) == 0 || value.with_parts(change_part).is_none() {
            *value = self.of_same_sort(value).unwrap_or_else(|| draw(&place.values, self.dice));
        }
    }

    /// Sometimes, a value that the samples need not have at this place.
    fn of_same_sort(&self, value: &V) -> Option<V> {
        let known = self.by_sort.get(&value.sort()?)?;
        match self.dice.below(8) {
            0 => Some(draw(known, self.dice)),
            1 | 2 => self.dice.pick(&value.adjacent()).cloned(),
            _ => None,
        }
    }

    fn change_set(&self, place: &Place<V>, members: &mut Vec<V>) -> Option<()> {
        let place = place.parts.get(&Part::Member)?;
        let position = self.dice.below(members.len());
        match if members.is_empty() { 0 } else { self.dice.below(7) } {
            0 | 1 => members.push(draw(&place.values, self.dice)),
            2 | 3 => drop(members.remove(position)),
            choice => {
                // Two messages that differ in one field break many invariants.
                members.extend((choice == 4).then(|| members[position].clone()));
                self.change(place, &mut members[position]);
            }
        }
        Some(())
    }

    /// Adds an argument or removes one. A sequence changes at its end, and so stays one.
    fn resize(&self, place: &Place<V>, pairs: &mut Vec<(V, V)>) -> Option<()> {
        let mut other = draw(&place.values, self.dice).with_parts(|it| {
            if let Parts::Results(pairs) = it { Some(std::mem::take(pairs)) } else { None }
        })?;
        let are_sequences = is_sequence(pairs) && is_sequence(&other);

        if !pairs.is_empty() && (other.is_empty() || self.dice.below(2) == 0) {
            pairs.remove(if are_sequences { pairs.len() - 1 } else { self.dice.below(pairs.len()) });
        } else if !other.is_empty() {
            let (mut key, result) = other.swap_remove(self.dice.below(other.len()));
            if are_sequences {
                key = V::number(i64::try_from(pairs.len()).ok()? + 1);
            }
            pairs.retain(|(known, _)| *known != key);
            pairs.push((key, result));
        }
        Some(())
    }
}

/// The values that lack one member of a set, at any depth.
pub fn without_one_member<V: Compound>(value: &V) -> Vec<V> {
    let edited = |edit: &dyn Fn(Parts<'_, V>)| {
        let mut copy = value.clone();
        copy.with_parts(edit);
        copy
    };
    let (is_set, parts): (bool, Vec<V>) = value.clone().with_parts(|parts| {
        (matches!(parts, Parts::Members(_)), parts.values().into_iter().map(|it| it.clone()).collect())
    });

    let mut all = Vec::new();
    for position in (0..parts.len()).filter(|_| is_set) {
        all.push(edited(&|parts| {
            if let Parts::Members(members) = parts {
                members.remove(position);
            }
        }));
    }
    for (position, part) in parts.iter().enumerate() {
        for smaller in without_one_member(part) {
            all.push(edited(&|parts| parts.values()[position].clone_from(&smaller)));
        }
    }
    all
}

/// One of some values. The early ones are small, and are preferred.
fn draw<V: Clone>(values: &Values<V>, dice: &Dice) -> V {
    let n_first = if dice.below(2) == 0 { values.len() } else { dice.below(values.len()) + 1 };
    values[dice.below(n_first)].clone()
}

fn each_part<V>(parts: Parts<'_, V>) -> Vec<(Part, &mut V)> {
    match parts {
        Parts::None => Vec::new(),
        Parts::Members(members) => members.iter_mut().map(|it| (Part::Member, it)).collect(),
        Parts::Results(pairs) => pairs.iter_mut().map(|(_, it)| (Part::Result, it)).collect(),
        Parts::Fields(shape, fields) => {
            (0..).zip(fields).map(|(position, it)| (Part::Field { shape, position }, it)).collect()
        }
    }
}

/// A hash of the domain of a function or a record that is not empty, and its results.
fn results<V: Compound>(parts: Parts<'_, V>) -> Option<(u64, Vec<&mut V>)> {
    match parts {
        Parts::Results(pairs) if !pairs.is_empty() => {
            Some((domain(pairs), pairs.iter_mut().map(|(_, it)| it).collect()))
        }
        Parts::Fields(shape, fields) => Some((shape, fields)),
        Parts::None | Parts::Members(_) | Parts::Results(_) => None,
    }
}

fn domain<V: Compound>(pairs: &[(V, V)]) -> u64 {
    FxBuildHasher.hash_one(Vec::from_iter(pairs.iter().map(|(key, _)| key)))
}

pub(crate) fn is_sequence<V: Compound>(pairs: &[(V, V)]) -> bool {
    (1..).zip(pairs).all(|(index, (key, _))| *key == V::number(index))
}
