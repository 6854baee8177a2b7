//! Enumerates candidate values for constants, most *natural* first: those that a user would write in a TLC
//! configuration.
//!
//! The order is a heuristic and does not affect soundness: full sets come before their subsets, symmetric
//! sets of sets before asymmetric ones, and large numbers before small ones.

use std::cell::RefCell;

use lang::ids::IdVec;
use lang::sort::{RecordId, Sort, SortId};
use lang::typed::Module;

use super::Instance;
use crate::value::{InfiniteSet, Value};

/// The maximum number of candidates in a list.
const MAX_CANDIDATES: usize = 4096;
/// The maximum number of entries in a list of functions.
const MAX_ENTRIES: usize = 32 * MAX_CANDIDATES;
/// The maximum number of values in those entries, at any depth.
const MAX_PARTS: usize = 16 * MAX_ENTRIES;
/// The maximum length of a sequence.
const MAX_LENGTH: usize = 4;
/// The maximum nesting depth of a recursive record sort.
const MAX_DEPTH: usize = 2;

/// The maximum number of fresh strings, or of negative numbers, in a set.
const MAX_FRESH: i64 = 4;

/// The inputs for enumerating candidate values.
pub(super) struct ValueEnumerator<'m> {
    pub(super) module: &'m Module,
    /// The maximum size of a constant set of each sort. The sort may have more elements (see
    /// `Sizes::members`).
    pub(super) members: &'m IdVec<SortId, u32>,
    /// The number of elements of each sort.
    pub(super) sizes: &'m IdVec<SortId, u32>,
    pub(super) integers: std::ops::RangeInclusive<i64>,
    /// The string literals of the module.
    pub(super) strings: Vec<Value>,
    /// The record sorts under construction, to limit recursion.
    pub(super) outer: RefCell<Vec<RecordId>>,
}

impl Instance {
    /// Values of a sort, up to a limit, that are made of the instance's elements and integers and these strings.
    pub fn values(&self, module: &Module, sort: &Sort, strings: Vec<Value>) -> Vec<Value> {
        let (members, sizes, integers) = (&self.sizes, &self.sizes, self.integers.clone());
        ValueEnumerator { module, members, sizes, integers, strings, outer: RefCell::default() }.values(sort)
    }
}

impl ValueEnumerator<'_> {
    /// Enumerates values of a sort, up to a limit.
    pub(super) fn values(&self, sort: &Sort) -> Vec<Value> {
        let mut values = match sort {
            Sort::Bool => vec![Value::Bool(true), Value::Bool(false)],
            Sort::Int => self.integers.clone().rev().take(MAX_CANDIDATES).map(Value::Int).collect(),
            Sort::Str => self.strings.clone(),
            // Elements outside every constant set come first, since a separately declared constant is usually
            // a model value. The others follow in descending order, so that the unnamed ones keep their
            // numbers.
            Sort::Uninterpreted(id) => {
                let members = self.members[*id];
                let elements = (members..self.sizes[*id]).chain((0..members).rev());
                elements.map(|element| Value::Element(*id, element)).collect()
            }
            Sort::Set(element) => match &**element {
                Sort::Set(inner) => self.sets_of_sets(inner),
                Sort::Bool
                | Sort::Int
                | Sort::Str
                | Sort::Uninterpreted(_)
                | Sort::Function(..)
                | Sort::Tuple(_)
                | Sort::Record(_) => self.sets(element),
            },
            Sort::Function(from, to) => {
                let (domain, values) = (self.members(from), self.values(to));
                let mut all = functions(&domain, &values);
                if **from == Sort::Int {
                    all.truncate(MAX_CANDIDATES / 2);
                    all.extend(sequences(domain.len().min(MAX_LENGTH), &values));
                }
                all
            }
            Sort::Tuple(parts) => {
                let parts: Vec<Vec<Value>> = parts.iter().map(|part| self.values(part)).collect();
                product(&parts).into_iter().map(|items| Value::Tuple(items.into())).collect()
            }
            Sort::Record(id) => {
                let n_outer = self.outer.borrow().iter().filter(|outer| *outer == id).count();
                if n_outer >= MAX_DEPTH {
                    return Vec::new();
                }
                self.outer.borrow_mut().push(*id);
                let record = &self.module.sorts.records[*id];
                let mut records = Vec::new();
                for (shape, fields) in record.shapes.iter().enumerate() {
                    let sorts = fields.iter().filter_map(|field| record.fields.get(*field));
                    let values: Vec<Vec<Value>> = sorts.map(|field| self.values(&field.sort)).collect();
                    records.extend(
                        product(&values).into_iter().map(|items| Value::Record(*id, shape, items.into())),
                    );
                }
                self.outer.borrow_mut().pop();
                records
            }
        };
        values.truncate(MAX_CANDIDATES);
        values
    }

    /// Builds a fresh string, or a set of them, named after a constant. This suits constants that are
    /// compared with strings, as when a lock is either `"free"` or a process.
    pub(super) fn fresh_strings(&self, name: &str, sort: &Sort) -> Option<Value> {
        let text =
            |text: String| Some(Value::Str(text.into())).filter(|string| !self.strings.contains(string));
        if *sort == Sort::Str {
            return text(name.to_owned());
        }
        let members =
            (1..=(*self.integers.end()).clamp(1, MAX_FRESH)).filter_map(|n| text(format!("{name}{n}")));
        (*sort == Sort::Set(Sort::Str.into())).then(|| Value::set(members))
    }

    /// The elements of the largest constant set of this sort.
    fn members(&self, sort: &Sort) -> Vec<Value> {
        match sort {
            Sort::Uninterpreted(id) => {
                (0..self.members[*id]).map(|element| Value::Element(*id, element)).collect()
            }
            Sort::Int => {
                let low = (*self.integers.start()).max(0);
                (low..=*self.integers.end()).take(MAX_CANDIDATES).map(Value::Int).collect()
            }
            Sort::Bool | Sort::Str | Sort::Set(_) | Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_) => {
                let mut values = self.values(sort);
                values.sort_unstable();
                values.dedup();
                values
            }
        }
    }

    /// Enumerates sets, largest first. For integers it includes `Nat`, `Int` and sets with negative numbers.
    fn sets(&self, element: &Sort) -> Vec<Value> {
        let mut sets = subsets(&self.members(element), MAX_CANDIDATES);
        if matches!(element, Sort::Int) {
            sets.insert(1.min(sets.len()), Value::Infinite(InfiniteSet::Nat));
            sets.push(Value::Infinite(InfiniteSet::Int));
            // These precede the empty set, so that an assumption such as `S \cap Nat = {}` gets a nonempty
            // solution first.
            let n_members = (*self.integers.end()).clamp(1, MAX_FRESH);
            let negative = (1..=n_members).rev().map(|n| Value::set((-n..0).map(Value::Int)));
            let mixed = Value::set((-1..n_members).map(Value::Int));
            let empty = sets.iter().position(|set| *set == Value::set([])).unwrap_or(sets.len());
            sets.splice(empty..empty, negative.chain([mixed]));
        }
        sets
    }

    /// Enumerates sets of sets. The symmetric ones come first: all sets of size `k`, then all sets of size at
    /// least `k`, then other combinations of sizes. The asymmetric ones follow, smallest first.
    fn sets_of_sets(&self, inner: &Sort) -> Vec<Value> {
        let universe = self.members(inner);
        let n = universe.len();
        if n > 12 {
            return vec![Value::set([Value::set(universe)]), Value::set([])];
        }
        let sets = subsets(&universe, 1 << 12);
        let size = |set: &Value| if let Value::Set(items) = set { items.len() } else { 0 };
        let of_sizes = |is_wanted: &dyn Fn(usize) -> bool| {
            Value::set(sets.iter().filter(|set| is_wanted(size(set))).cloned())
        };
        let mut families: Vec<Value> = (1..=n).map(|k| of_sizes(&|size| size == k)).collect();
        families.extend((1..n).map(|k| of_sizes(&|size| size >= k)));
        families.extend((1..1_usize << (n + 1)).map(|sizes| of_sizes(&|size| sizes >> size & 1 == 1)));
        if sets.len() <= 8 {
            let mut others: Vec<Vec<Value>> = (1..1_usize << sets.len())
                .map(|bits| {
                    let chosen = sets.iter().enumerate().filter(|(bit, _)| bits >> bit & 1 == 1);
                    chosen.map(|(_, set)| set.clone()).collect()
                })
                .collect();
            others.sort_by_key(Vec::len);
            families.extend(others.into_iter().map(Value::set));
        } else {
            families.extend(sets.iter().map(|set| Value::set([set.clone()])));
        }
        families.push(Value::set([]));
        let unique: indexmap::IndexSet<Value> = families.into_iter().collect();
        unique.into_iter().take(MAX_CANDIDATES).collect()
    }
}

/// Enumerates the subsets of a sorted list without duplicates, largest first, up to `max`.
fn subsets(set: &[Value], max: usize) -> Vec<Value> {
    if set.len() > 12 {
        // There are too many, so take only the full set, those that lack one element, and the empty set.
        let without = |left: usize| Value::Set([&set[..left], &set[left + 1..]].concat().into());
        let whole = Value::Set(set.into());
        // Each of those is as large as the set, so their number is bounded too.
        let nearly_whole = (0..set.len().min(64)).map(without);
        return std::iter::once(whole).chain(nearly_whole).chain([Value::set([])]).collect();
    }
    let mut parts: Vec<Vec<Value>> = (0..1_usize << set.len())
        .map(|bits| {
            // Among subsets of equal size, those with the first elements come first.
            let chosen = set.iter().enumerate().filter(|(bit, _)| bits >> bit & 1 == 1);
            chosen.map(|(_, item)| item.clone()).collect()
        })
        .collect();
    parts.sort_by_key(|part| std::cmp::Reverse(part.len()));
    parts.truncate(max);
    parts.into_iter().map(Value::set).collect()
}

/// Enumerates functions from `domain` to `values`, constant functions first, up to a limit.
fn functions(domain: &[Value], values: &[Value]) -> Vec<Value> {
    let constant = values
        .iter()
        .map(|value| Value::function(domain.iter().map(|argument| (argument.clone(), value.clone()))));
    let n_parts = domain.iter().map(size).sum::<usize>() + domain.len() * values.first().map_or(0, size);
    let n_wanted = MAX_CANDIDATES.min(MAX_ENTRIES / domain.len().max(1)).min(MAX_PARTS / n_parts.max(1));
    let others = rows(vec![values; domain.len()]).map(|row| Value::function(domain.iter().cloned().zip(row)));

    let unique: indexmap::IndexSet<Value> = constant.take(n_wanted).chain(others.take(n_wanted)).collect();
    unique.into_iter().take(n_wanted).collect()
}

/// The number of values in a value, at any depth. Candidates share their parts, but a hash reads them all.
fn size(value: &Value) -> usize {
    1 + match value {
        Value::Set(parts) | Value::Tuple(parts) | Value::Record(_, _, parts) => parts.iter().map(size).sum(),
        Value::Function(entries) => {
            entries.iter().map(|(argument, value)| size(argument) + size(value)).sum()
        }
        Value::Bool(_)
        | Value::Int(_)
        | Value::Str(_)
        | Value::Element(..)
        | Value::Infinite(_)
        | Value::Families(_)
        | Value::Sparse(_) => 0,
    }
}

/// Enumerates sequences of the given values, longest first.
fn sequences(longest: usize, values: &[Value]) -> impl Iterator<Item = Value> {
    let values = &values[..values.len().min(MAX_LENGTH + 1)];
    (0..=longest).rev().flat_map(move |length| product(&vec![values.to_vec(); length])).map(Value::sequence)
}

/// The Cartesian product of the columns, up to a limit.
pub(super) fn product(columns: &[Vec<Value>]) -> Vec<Vec<Value>> {
    rows(columns.iter().map(Vec::as_slice).collect()).take(MAX_CANDIDATES).collect()
}

/// The Cartesian product of the columns, in lexicographic order.
fn rows(columns: Vec<&[Value]>) -> impl Iterator<Item = Vec<Value>> {
    let n_rows = columns.iter().fold(1, |n: usize, column| n.saturating_mul(column.len()));
    (0..n_rows).map(move |mut number| {
        let mut row = Vec::with_capacity(columns.len());
        for column in columns.iter().rev() {
            row.push(column[number % column.len()].clone());
            number /= column.len();
        }

        row.reverse();
        row
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_domain_has_few_candidate_functions() {
        let numbers = |n: i64| (0..n).map(Value::Int).collect::<Vec<_>>();

        assert_eq!(functions(&numbers(3), &numbers(2)).len(), 8);
        assert_eq!(functions(&numbers(4096), &numbers(4096)).len(), 32);
        assert_eq!(functions(&numbers(4096), &[Value::set(numbers(4096))]), []);
    }
}
