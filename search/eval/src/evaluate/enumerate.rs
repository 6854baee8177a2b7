//! Enumerates the members of a set: all of them, or a sample if it is infinite or too large.
//!
//! Evaluation is *stuck* if it cannot determine a value. A *family* is an infinite set such as
//! `{<<a, n>> : n \in Nat}`.
//!
//! Invariant: every listed value is a member, and an incomplete list records why it is incomplete.
#![allow(clippy::wildcard_enum_match_arm, reason = "rows of products are tuples and nothing else")]

use std::ops::ControlFlow;
use std::sync::Arc;

use lang::sort::Sort;
use lang::source::Span;

use super::lazy::{Lazy, LazyValue, MemberList};
use super::{Evaluation, MAX_ELEMENTS, Stuck, StuckReason, stuck};
use crate::value::{Family, InfiniteSet, Value};

/// A complete or partial enumeration of a set.
#[derive(Debug)]
pub(super) struct Enumeration {
    /// The members.
    pub(super) list: MemberList,
    /// The reason why the list is incomplete, if it is.
    pub(super) missing: Option<StuckReason>,
}

impl Enumeration {
    fn all(list: Vec<Value>) -> Self {
        Self { list: MemberList::Vec(list), missing: None }
    }
}

/// The sample size for the subsets of an infinite set, and for infinite sets of composite values.
const MAX_SAMPLES: usize = 1 << 10;
/// The maximum number of integers sampled.
const MAX_INTEGERS: i64 = 1 << 12;
/// The maximum length of sampled sequences.
const MAX_LENGTH: usize = 3;

impl Evaluation<'_> {
    /// All members of a set. It is stuck if they cannot all be enumerated.
    pub(super) fn members(&mut self, set: &LazyValue, span: Span) -> Result<MemberList, Stuck> {
        let tried = self.enumerate(set, span)?;
        if let MemberList::Vec(listed) = &tried.list {
            self.evaluator.charge_members(listed.len(), span)?;
        }
        match tried.missing {
            None => Ok(tried.list),
            Some(why) => stuck(why, span),
        }
    }

    /// Enumerates a set, or samples it.
    pub(super) fn enumerate(&mut self, set: &LazyValue, span: Span) -> Result<Enumeration, Stuck> {
        let lazy = match set {
            LazyValue::Plain(Value::Set(items)) => {
                return Ok(Enumeration { list: MemberList::Slice(Arc::clone(items)), missing: None });
            }
            LazyValue::Plain(Value::Infinite(whole)) => {
                let list = match whole {
                    InfiniteSet::Nat => self.integers(0),
                    InfiniteSet::Int => self.integers(i64::MIN),
                    InfiniteSet::Str => MemberList::Vec(self.strings()),
                };
                return Ok(Enumeration { list, missing: Some(StuckReason::Infinite) });
            }
            LazyValue::Plain(Value::Families(set)) => {
                let mut items = set.others().to_vec();
                for family in set.families() {
                    let MemberList::Range(low, high) = self.integers(family.least()) else { continue };
                    items.extend((low..=high.max(low)).map(|number| family.member(number)));
                }
                items.sort_unstable();
                items.dedup();
                return Ok(Enumeration {
                    list: MemberList::Vec(items),
                    missing: Some(StuckReason::Infinite),
                });
            }
            LazyValue::Plain(_) => return stuck(StuckReason::Unspecified, span),
            LazyValue::Stuck(reason) => return Err(reason.clone()),
            LazyValue::Lazy(lazy) => lazy,
        };
        if let Some(list) = self.enumerate_if_finite(set, span)? {
            return Ok(Enumeration { list, missing: None });
        }
        match &**lazy {
            Lazy::Range(low, high) => {
                if high.abs_diff(*low) >= u64::try_from(MAX_ELEMENTS).unwrap_or(u64::MAX) && low <= high {
                    let end = low.saturating_add(MAX_INTEGERS).min(*high);
                    return Ok(Enumeration {
                        list: MemberList::Range(*low, end),
                        missing: Some(StuckReason::TooLarge),
                    });
                }
                Ok(Enumeration { list: MemberList::Range(*low, *high), missing: None })
            }
            Lazy::Power(base) => {
                let tried = self.enumerate(base, span)?;
                let n = tried.list.len();
                let max =
                    if tried.missing.is_none() { MemberList::MAX_BITS } else { MAX_SAMPLES.ilog2() as usize };
                let mut items = Vec::new();
                for position in 0..n.min(max) {
                    items.extend(tried.list.get(position));
                }
                items.sort_unstable();
                let parts = MemberList::Power(items.into());
                let missing = tried.missing.or((n > max).then_some(StuckReason::TooLarge));
                let LazyValue::Plain(whole @ (Value::Infinite(_) | Value::Families(_))) = base else {
                    return Ok(Enumeration { list: parts, missing });
                };
                let mut list = vec![Value::set([]), whole.clone()];
                list.extend((1..parts.len()).filter_map(|position| parts.get(position)));
                Ok(Enumeration { list: MemberList::Vec(list), missing })
            }
            Lazy::Functions(domain, range) => self.functions(domain, range, span),
            Lazy::Records(sort, shape, sets) => {
                let Enumeration { list, missing } = self.product(sets, span)?;
                let rows = (0..list.len()).filter_map(|position| list.get(position));
                let rows = rows.filter_map(|row| match row {
                    Value::Tuple(values) => Some(Value::Record(*sort, *shape, values)),
                    _ => None,
                });
                Ok(Enumeration { list: MemberList::Vec(rows.collect()), missing })
            }
            Lazy::Product(sets) => self.product(sets, span),
            Lazy::Sequences(base) => {
                let tried = self.enumerate(base, span)?;
                if tried.list.len() == 0 && tried.missing.is_none() {
                    return Ok(Enumeration::all(vec![Value::sequence([])]));
                }
                let mut found = vec![Value::sequence([])];
                for length in 1..=MAX_LENGTH {
                    let sets = vec![base.clone(); length];
                    let rows = self.product(&sets, span)?.list;
                    let rows = (0..rows.len()).filter_map(|position| rows.get(position));
                    found.extend(rows.filter_map(|row| match row {
                        Value::Tuple(values) => Some(Value::sequence(values.iter().cloned())),
                        _ => None,
                    }));
                    if found.len() > MAX_SAMPLES {
                        break;
                    }
                }
                Ok(Enumeration { list: MemberList::Vec(found), missing: Some(StuckReason::Infinite) })
            }
            Lazy::Union(a, b) => {
                let (a, b) = (self.enumerate(a, span)?, self.enumerate(b, span)?);
                let mut items = all_of(&a.list);
                items.extend(all_of(&b.list));
                items.sort_unstable();
                items.dedup();
                Ok(Enumeration {
                    list: MemberList::Vec(items),
                    missing: combine_reasons(a.missing, b.missing),
                })
            }
            Lazy::Intersect(a, b) => {
                let (mut a, mut b) = (a, b);
                if self.is_finite(b, span)? == Some(true) {
                    std::mem::swap(&mut a, &mut b);
                }
                self.enumerate_filtered(a, span, |this, value| {
                    this.is_member(&LazyValue::Plain(value.clone()), b, span)
                })
            }
            Lazy::Minus(a, b) => self.enumerate_filtered(a, span, |this, value| {
                Ok(!this.is_member(&LazyValue::Plain(value.clone()), b, span)?)
            }),
            Lazy::Filter(base, closure) => self.enumerate_filtered(base, span, |this, value| {
                this.enter(closure, [LazyValue::Plain(value.clone())], |this| this.truth(&closure.body))
            }),
            Lazy::BigUnion(sets) => {
                let outer = self.enumerate(sets, span)?;
                let (mut missing, mut items) = (outer.missing, Vec::new());
                for set in all_of(&outer.list) {
                    let inner = self.enumerate(&LazyValue::Plain(set), span)?;
                    items.extend(all_of(&inner.list));
                    missing = combine_reasons(missing, inner.missing);
                    self.step(span)?;
                    if items.len() > MAX_ELEMENTS {
                        missing = combine_reasons(missing, Some(StuckReason::TooLarge));
                        break;
                    }
                }
                items.sort_unstable();
                items.dedup();
                Ok(Enumeration { list: MemberList::Vec(items), missing })
            }
            Lazy::Map(sets, closure) => {
                let rows = self.product(sets, span)?;
                let mut items = Vec::new();
                for row in all_of(&rows.list) {
                    let Value::Tuple(row) = row else { continue };
                    self.step(span)?;
                    let vals = row.iter().cloned().map(LazyValue::Plain);
                    items.push(self.enter(closure, vals, |this| this.value(&closure.body))?);
                }
                items.sort_unstable();
                items.dedup();
                Ok(Enumeration { list: MemberList::Vec(items), missing: rows.missing })
            }
            Lazy::Function(..) => stuck(StuckReason::Unspecified, span),
        }
    }

    /// The enumerated members of `base` that satisfy `passes`.
    fn enumerate_filtered(
        &mut self,
        base: &LazyValue,
        span: Span,
        mut passes: impl FnMut(&mut Self, &Value) -> Result<bool, Stuck>,
    ) -> Result<Enumeration, Stuck> {
        let Enumeration { list, missing } = self.enumerate(base, span)?;
        let mut items = Vec::new();
        for position in 0..list.len() {
            let Some(value) = list.get(position) else { break };
            self.step(span)?;
            if passes(self, &value)? {
                items.push(value);
            }
        }
        Ok(Enumeration { list: MemberList::Vec(items), missing })
    }

    /// Enumerates the Cartesian product of the sets.
    pub(super) fn product(&mut self, sets: &[LazyValue], span: Span) -> Result<Enumeration, Stuck> {
        let mut missing = None;
        let mut columns = Vec::with_capacity(sets.len());
        for set in sets {
            let tried = self.enumerate(set, span)?;
            if tried.list.len() == 0 && tried.missing.is_none() {
                return Ok(Enumeration::all(Vec::new()));
            }
            missing = combine_reasons(missing, tried.missing);
            columns.push(all_of(&tried.list));
        }
        let max = if missing.is_none() { MAX_ELEMENTS } else { MAX_SAMPLES };
        let mut rows = Vec::new();
        let mut row = Vec::with_capacity(columns.len());
        if rows_of(&columns, &mut row, &mut rows, max).is_break() {
            missing = combine_reasons(missing, Some(StuckReason::TooLarge));
        }
        Ok(Enumeration { list: MemberList::Vec(rows), missing })
    }

    fn functions(&mut self, domain: &LazyValue, range: &LazyValue, span: Span) -> Result<Enumeration, Stuck> {
        let arguments = self.enumerate(domain, span)?;
        if let Some(why) = arguments.missing {
            // No function on this domain can be materialized, except the empty function. With an empty range,
            // the set contains that function or nothing, depending on whether the domain is empty.
            return Ok(match self.is_empty(range, span)? {
                false => Enumeration { list: MemberList::Vec(Vec::new()), missing: Some(why) },
                true if self.is_empty(domain, span)? => Enumeration::all(vec![Value::function([])]),
                true => Enumeration::all(Vec::new()),
            });
        }
        let arguments = all_of(&arguments.list);
        let sets = vec![range.clone(); arguments.len()];
        let rows = self.product(&sets, span)?;
        let functions = all_of(&rows.list).into_iter().filter_map(|row| match row {
            Value::Tuple(values) => {
                Some(Value::function(arguments.iter().cloned().zip(values.iter().cloned())))
            }
            _ => None,
        });
        Ok(Enumeration { list: MemberList::Vec(functions.collect()), missing: rows.missing })
    }

    /// The integers of the instance that are at least `least`.
    fn integers(&self, least: i64) -> MemberList {
        let integers = &self.instance.integers;
        let low = (*integers.start()).max(least);
        MemberList::Range(low, (*integers.end()).min(low.saturating_add(MAX_INTEGERS)))
    }

    /// The sample of `STRING`: the strings that occur in the states, and the empty string.
    fn strings(&self) -> Vec<Value> {
        let mut found = vec![Value::Str("".into())];
        let mut values: Vec<&Value> = self.states.iter().flatten().flat_map(|state| state.iter()).collect();
        while let Some(value) = values.pop() {
            match value {
                Value::Str(_) => found.push(value.clone()),
                Value::Set(items) | Value::Tuple(items) | Value::Record(_, _, items) => {
                    values.extend(items.iter());
                }
                Value::Function(entries) => values.extend(entries.iter().flat_map(|(a, b)| [a, b])),
                Value::Sparse(sparse) => values.extend(sparse.exceptions().keys().chain(sparse.values())),
                Value::Families(set) => {
                    values.extend(set.others());
                    values.extend(set.families().iter().map(Family::pattern));
                }
                Value::Bool(_) | Value::Int(_) | Value::Element(..) | Value::Infinite(_) => {}
            }
        }
        found.sort_unstable();
        found.dedup();
        found
    }

    /// Enumerates or samples the values of a sort.
    pub(super) fn enumerate_sort(&mut self, sort: &Sort, span: Span) -> Result<Enumeration, Stuck> {
        let set = self.sort_set(sort, 4).ok_or(Stuck { reason: StuckReason::Infinite, span })?;
        self.enumerate(&set, span)
    }

    /// The set of all values of a sort, if the sort is nested at most `depth` deep.
    fn sort_set(&self, sort: &Sort, depth: u32) -> Option<LazyValue> {
        let depth = depth.checked_sub(1)?;
        Some(match sort {
            Sort::Bool => LazyValue::Plain(Value::set([Value::Bool(false), Value::Bool(true)])),
            Sort::Int => LazyValue::Plain(Value::Infinite(InfiniteSet::Int)),
            Sort::Str => LazyValue::Plain(Value::Infinite(InfiniteSet::Str)),
            Sort::Uninterpreted(id) => LazyValue::Plain(Value::Set(
                (0..self.instance.sizes[*id]).map(|n| Value::Element(*id, n)).collect(),
            )),
            Sort::Set(element) => LazyValue::lazy(Lazy::Power(self.sort_set(element, depth)?)),
            Sort::Function(from, to) => {
                // The domain may be any subset of the sort; only the full domain is tried.
                let domain = self.sort_set(from, depth)?;
                LazyValue::lazy(Lazy::Functions(domain, self.sort_set(to, depth)?))
            }
            Sort::Tuple(sorts) => {
                let sets = sorts.iter().map(|sort| self.sort_set(sort, depth)).collect::<Option<_>>()?;
                LazyValue::lazy(Lazy::Product(sets))
            }
            Sort::Record(id) => {
                let record = &self.module.sorts.records[*id];
                let sets = record.shapes.iter().enumerate().filter_map(|(shape, fields)| {
                    let sets = fields
                        .iter()
                        .map(|field| self.sort_set(&record.fields.get(*field)?.sort, depth))
                        .collect::<Option<_>>()?;
                    Some(LazyValue::lazy(Lazy::Records(*id, shape, sets)))
                });
                sets.reduce(|a, b| LazyValue::lazy(Lazy::Union(a, b)))?
            }
        })
    }
}

/// Collects a list into a vector.
pub(super) fn all_of(list: &MemberList) -> Vec<Value> {
    (0..list.len()).filter_map(|position| list.get(position)).collect()
}

/// Combines two reasons for an incomplete list, preferring `Infinite`, which a larger budget cannot fix.
fn combine_reasons(a: Option<StuckReason>, b: Option<StuckReason>) -> Option<StuckReason> {
    match (a, b) {
        (Some(StuckReason::Infinite), _) | (_, Some(StuckReason::Infinite)) => Some(StuckReason::Infinite),
        (a, b) => a.or(b),
    }
}

fn rows_of(
    columns: &[Vec<Value>],
    row: &mut Vec<Value>,
    rows: &mut Vec<Value>,
    max: usize,
) -> ControlFlow<()> {
    let Some(column) = columns.get(row.len()) else {
        if rows.len() >= max {
            return ControlFlow::Break(());
        }
        rows.push(Value::Tuple(row.as_slice().into()));
        return ControlFlow::Continue(());
    };
    for value in column {
        row.push(value.clone());
        let flow = rows_of(columns, row, rows, max);
        row.pop();
        flow?;
    }
    ControlFlow::Continue(())
}
