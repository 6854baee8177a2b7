//! Membership and inclusion.
//!
//! A test is *stuck* if its truth value cannot be determined. A *family* is an infinite set such as
//! `{<<a, n>> : n \in Nat}`. A *shape* is one variant of a record sort; `is_confusable` says that records of
//! different shapes may be equal (see `equality.rs`).
//!
//! Invariant: a set is not materialized if its structure decides the test.
//!
//! A *ray* is an unbounded interval of integers, such as `{n \in Int : n >= k}`.
#![allow(clippy::wildcard_enum_match_arm, reason = "few kinds of sets are special for each question")]

use std::sync::Arc;

use lang::source::Span;

use super::enumerate::all_of;
use super::lazy::{Lazy, LazyValue};
use super::{Evaluation, Stuck, StuckReason, stuck};
use crate::value::{InfiniteSet, Value};

impl Evaluation<'_> {
    /// Whether a value is in a finite set.
    pub(super) fn is_member_of(&self, a: &Value, items: &[Value], span: Span) -> Result<bool, Stuck> {
        if items.binary_search(a).is_ok() {
            return Ok(true);
        }
        if self.evaluator.is_confusable {
            for item in items {
                if self.equal_values(a, item, span)? {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Whether a value is in a set.
    pub(super) fn is_member(&mut self, val: &LazyValue, set: &LazyValue, span: Span) -> Result<bool, Stuck> {
        let lazy = match set {
            LazyValue::Stuck(reason) => return Err(reason.clone()),
            LazyValue::Plain(Value::Set(items)) => {
                let value = match val {
                    LazyValue::Plain(value) => value.clone(),
                    val => {
                        if items.is_empty() {
                            return Ok(false);
                        }
                        return self.any(items.iter(), |this, item| {
                            this.equal(val, &LazyValue::Plain(item.clone()), span)
                        });
                    }
                };
                return self.is_member_of(&value, items, span);
            }
            LazyValue::Plain(Value::Infinite(whole)) => {
                return match val {
                    LazyValue::Plain(value) => Ok(whole.contains(value)),
                    LazyValue::Lazy(_) => Ok(false),
                    LazyValue::Stuck(reason) => Err(reason.clone()),
                };
            }
            LazyValue::Plain(Value::Families(families)) => {
                let value = self.force(val.clone(), span)?;
                return match families.contains(&value) {
                    // A member may still be equal to the value, even though their fields have different
                    // sorts.
                    false if self.evaluator.is_confusable => stuck(StuckReason::Unspecified, span),
                    is_member => Ok(is_member),
                };
            }
            LazyValue::Plain(_) => return stuck(StuckReason::Unspecified, span),
            LazyValue::Lazy(lazy) => lazy,
        };
        // Count a step: a recursion that removes one element at a time from an infinite set nests lazy sets
        // without bound.
        self.evaluator.charge(span)?;
        match &**lazy {
            Lazy::Range(low, high) => match self.force(val.clone(), span)? {
                Value::Int(number) => Ok(*low <= number && number <= *high),
                _ => Ok(false),
            },
            Lazy::Power(base) => self.is_subset(val, base, span),
            Lazy::Functions(domain, range) => self.is_function(val, domain, range, span),
            Lazy::Records(sort, shape, sets) => {
                let value = self.force(val.clone(), span)?;
                self.is_record(&value, *sort, *shape, sets, span)
            }
            Lazy::Product(sets) => match self.force(val.clone(), span)? {
                Value::Tuple(items) if items.len() == sets.len() => self
                    .all(items.iter().zip(sets), |this, (item, set)| {
                        this.is_member(&LazyValue::Plain(item.clone()), set, span)
                    }),
                _ => Ok(false),
            },
            Lazy::Sequences(base) => {
                let value = self.force(val.clone(), span)?;
                match (&value, super::terms::length(&value)) {
                    (Value::Function(entries), Some(_)) => self.all(entries.iter(), |this, (_, item)| {
                        this.is_member(&LazyValue::Plain(item.clone()), base, span)
                    }),
                    _ => Ok(false),
                }
            }
            Lazy::Union(a, b) => self.any([a, b].into_iter(), |this, set| this.is_member(val, set, span)),
            Lazy::Intersect(a, b) => self.all([a, b].into_iter(), |this, set| this.is_member(val, set, span)),
            Lazy::Minus(a, b) => self.all([(a, true), (b, false)].into_iter(), |this, (set, wanted)| {
                Ok(this.is_member(val, set, span)? == wanted)
            }),
            Lazy::BigUnion(sets) => {
                let tried = self.enumerate(sets, span)?;
                let list = all_of(&tried.list);
                if self
                    .any(list.into_iter(), |this, set| this.is_member(val, &LazyValue::Plain(set), span))?
                {
                    return Ok(true);
                }
                self.require_complete(tried.missing, span).map(|()| false)
            }
            Lazy::Filter(base, closure) => match self.is_member(val, base, span) {
                Ok(false) => Ok(false),
                within => match self.enter(closure, [val.clone()], |this| this.truth(&closure.body)) {
                    Ok(true) => within,
                    Ok(false) => Ok(false),
                    Err(reason) => within.and(Err(reason)),
                },
            },
            Lazy::Map(sets, closure) => {
                let rows = self.product(sets, span)?;
                let found = self.any(all_of(&rows.list).into_iter(), |this, row| {
                    let Value::Tuple(row) = row else { return Ok(false) };
                    this.step(span)?;
                    let image = this.enter(closure, row.iter().cloned().map(LazyValue::Plain), |this| {
                        this.eval(&closure.body)
                    })?;
                    this.equal(val, &image, span)
                })?;
                if found {
                    return Ok(true);
                }
                self.require_complete(rows.missing, span).map(|()| false)
            }
            Lazy::Function(..) => stuck(StuckReason::Unspecified, span),
        }
    }

    /// Succeeds if an enumeration was complete, or if the set is infinite and evaluation is restricted to the
    /// instance's integers (`Bounds::Bounded`).
    pub(super) fn require_complete(&mut self, missing: Option<StuckReason>, span: Span) -> Result<(), Stuck> {
        match missing {
            None => Ok(()),
            Some(StuckReason::Infinite) => self.bounded(span),
            Some(why) => stuck(why, span),
        }
    }

    /// Three-valued conjunction over `items`, stopping at the first false one.
    pub(super) fn all<T>(
        &mut self,
        mut items: impl Iterator<Item = T>,
        mut check: impl FnMut(&mut Self, T) -> Result<bool, Stuck>,
    ) -> Result<bool, Stuck> {
        Ok(!self.any(&mut items, |this, item| check(this, item).map(|truth| !truth))?)
    }

    /// Three-valued disjunction over `items`, stopping at the first true one.
    pub(super) fn any<T>(
        &mut self,
        items: impl Iterator<Item = T>,
        mut check: impl FnMut(&mut Self, T) -> Result<bool, Stuck>,
    ) -> Result<bool, Stuck> {
        let mut open = None;
        for item in items {
            match check(self, item) {
                Ok(true) => return Ok(true),
                Ok(false) => {}
                Err(reason) => {
                    open.get_or_insert(reason);
                }
            }
        }
        open.map_or(Ok(false), Err)
    }

    /// `f \in [S -> T]`
    fn is_function(
        &mut self,
        val: &LazyValue,
        domain: &LazyValue,
        range: &LazyValue,
        span: Span,
    ) -> Result<bool, Stuck> {
        match val {
            LazyValue::Plain(Value::Function(entries)) => {
                let arguments: Value =
                    Value::Set(entries.iter().map(|(argument, _)| argument.clone()).collect());
                let same = self.equal(&LazyValue::Plain(arguments), domain, span);
                if same == Ok(false) {
                    return Ok(false);
                }
                let within = self.all(entries.iter(), |this, (_, value)| {
                    this.is_member(&LazyValue::Plain(value.clone()), range, span)
                });
                match (same, within) {
                    (_, Ok(false)) => Ok(false),
                    (Err(reason), _) | (_, Err(reason)) => Err(reason),
                    (Ok(same), Ok(within)) => Ok(same && within),
                }
            }
            LazyValue::Plain(Value::Sparse(actual)) => {
                Ok(self.equal(&actual.domain().into(), domain, span)?
                    && self.all(actual.values(), |this, value| {
                        this.is_member(&value.clone().into(), range, span)
                    })?)
            }
            LazyValue::Plain(_) => Ok(false),
            LazyValue::Stuck(reason) => Err(reason.clone()),
            LazyValue::Lazy(lazy) => {
                let Lazy::Function(actual, closure, _) = &**lazy else { return Ok(false) };
                if !self.equal(actual, domain, span)? {
                    return Ok(false);
                }
                let tried = self.enumerate(actual, span)?;
                let within = self.all(all_of(&tried.list).into_iter(), |this, argument| {
                    let value =
                        this.enter(closure, [LazyValue::Plain(argument)], |this| this.eval(&closure.body))?;
                    this.is_member(&value, range, span)
                })?;
                if !within {
                    return Ok(false);
                }
                self.require_complete(tried.missing, span).map(|()| true)
            }
        }
    }

    fn is_record(
        &mut self,
        value: &Value,
        sort: lang::sort::RecordId,
        shape: usize,
        sets: &[LazyValue],
        span: Span,
    ) -> Result<bool, Stuck> {
        let Value::Record(own_sort, own_shape, values) = value else { return Ok(false) };
        if *own_sort != sort {
            return Ok(false);
        }
        if *own_shape == shape {
            return self.all(values.iter().zip(sets), |this, (value, set)| {
                this.is_member(&LazyValue::Plain(value.clone()), set, span)
            });
        }
        let record = &self.module.sorts.records[sort];
        let (Some(actual_fields), Some(fields)) = (record.shapes.get(*own_shape), record.shapes.get(shape))
        else {
            return Ok(false);
        };
        let names = |fields: &[usize]| {
            let mut names: Vec<&str> = fields
                .iter()
                .filter_map(|field| record.fields.get(*field))
                .map(|field| field.name.as_str())
                .collect();
            names.sort_unstable();
            names
        };
        if record.is_union() || actual_fields.len() != fields.len() || names(actual_fields) != names(fields) {
            return Ok(false);
        }
        for (field, value) in actual_fields.iter().zip(values.iter()) {
            let set = fields.binary_search(field).ok().and_then(|slot| sets.get(slot));
            if let Some(set) = set
                && self.is_member(&LazyValue::Plain(value.clone()), set, span) == Ok(false)
            {
                return Ok(false);
            }
        }
        // The result is false if a field's set is empty. Otherwise it depends on the equality of values of
        // different sorts, which is unspecified.
        for set in sets {
            if self.is_empty(set, span) == Ok(true) {
                return Ok(false);
            }
        }
        stuck(StuckReason::Unspecified, span)
    }

    /// `S \subseteq T`
    pub(super) fn is_subset(&mut self, a: &LazyValue, b: &LazyValue, span: Span) -> Result<bool, Stuck> {
        match (a, b) {
            (LazyValue::Stuck(reason), _) => return Err(reason.clone()),
            (LazyValue::Plain(Value::Set(items)), _) => {
                let items = Arc::clone(items);
                return self.all(items.iter(), |this, item| {
                    this.is_member(&LazyValue::Plain(item.clone()), b, span)
                });
            }
            (LazyValue::Plain(Value::Infinite(a)), LazyValue::Plain(Value::Infinite(b))) => {
                return Ok(a == b || (*a == InfiniteSet::Nat && *b == InfiniteSet::Int));
            }
            (LazyValue::Plain(Value::Infinite(_) | Value::Families(_)), LazyValue::Plain(Value::Set(_))) => {
                return Ok(false);
            }
            (LazyValue::Plain(Value::Families(families)), LazyValue::Plain(Value::Families(others))) => {
                return match families.is_subset_of(others) {
                    false if self.evaluator.is_confusable => stuck(StuckReason::Unspecified, span),
                    is_part => Ok(is_part),
                };
            }
            (LazyValue::Lazy(a), LazyValue::Lazy(b)) => {
                if let (Lazy::Power(a), Lazy::Power(b)) = (&**a, &**b) {
                    return self.is_subset(a, b, span);
                }
                if let (Lazy::Sequences(a), Lazy::Sequences(b)) = (&**a, &**b) {
                    return self.is_subset(a, b, span);
                }
            }
            _ => {}
        }
        if let Some(rays) = self.rays_of_both(a, b, span)? {
            return Ok(rays.0.is_subset_of(&rays.1));
        }
        let tried = self.enumerate(a, span)?;
        let within =
            self.all((0..tried.list.len()).filter_map(|position| tried.list.get(position)), |this, item| {
                this.step(span)?;
                this.is_member(&LazyValue::Plain(item), b, span)
            })?;
        if !within {
            return Ok(false);
        }
        if tried.missing.is_none() || self.is_structural_subset(a, b, span)? {
            return Ok(true);
        }
        self.require_complete(tried.missing, span).map(|()| true)
    }

    /// Whether the structure of two sets shows that `a` is a subset of `b`.
    fn is_structural_subset(&mut self, a: &LazyValue, b: &LazyValue, span: Span) -> Result<bool, Stuck> {
        if let (LazyValue::Lazy(a), LazyValue::Lazy(b)) = (a, b) {
            match (&**a, &**b) {
                (Lazy::Functions(domain, range), Lazy::Functions(other, wider)) => {
                    return Ok(self.equal(domain, other, span)? && self.is_subset(range, wider, span)?);
                }
                (Lazy::Records(sort, shape, sets), Lazy::Records(other, other_shape, wider))
                    if (sort, shape) == (other, other_shape) =>
                {
                    return self.all(sets.iter().zip(wider), |this, (a, b)| this.is_subset(a, b, span));
                }
                (Lazy::Product(sets), Lazy::Product(wider)) if sets.len() == wider.len() => {
                    return self.all(sets.iter().zip(wider), |this, (a, b)| this.is_subset(a, b, span));
                }
                _ => {}
            }
        }
        if let LazyValue::Lazy(a) = a {
            match &**a {
                Lazy::Union(first, second) => {
                    return Ok(self.is_subset(first, b, span)? && self.is_subset(second, b, span)?);
                }
                Lazy::Filter(base, _) | Lazy::Minus(base, _) => {
                    return Ok(self.is_subset(base, b, span) == Ok(true));
                }
                Lazy::Intersect(first, second) => {
                    return Ok(self.is_subset(first, b, span) == Ok(true)
                        || self.is_subset(second, b, span) == Ok(true));
                }
                _ => {}
            }
        }
        if let LazyValue::Lazy(b) = b
            && let Lazy::Union(first, second) = &**b
        {
            return Ok(
                self.is_subset(a, first, span) == Ok(true) || self.is_subset(a, second, span) == Ok(true)
            );
        }
        Ok(false)
    }
}
