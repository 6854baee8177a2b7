//! Set constructors, and the materialization of lazy sets.
//!
//! Invariant: a materialized set is sorted and free of duplicates, and no two of its members could be equal
//! in TLA+.
#![allow(clippy::wildcard_enum_match_arm, reason = "few kinds of sets are special for each question")]

use std::sync::Arc;

use lang::source::Span;
use lang::typed::{Binder, Expr, ExprKind, LocalId};

use super::enumerate::all_of;
use super::lazy::{Closure, Lazy, LazyValue, MemberList};
use super::{Evaluation, MAX_ELEMENTS, Stuck, StuckReason, stuck};
use crate::value::{Family, Value};

impl Evaluation<'_> {
    /// Materializes a lazy set or function.
    pub(super) fn force(&mut self, val: LazyValue, span: Span) -> Result<Value, Stuck> {
        match val {
            LazyValue::Plain(value) => Ok(value),
            LazyValue::Stuck(reason) => Err(reason),
            LazyValue::Lazy(lazy) => {
                if let Lazy::Function(domain, closure, _) = &*lazy {
                    return self.force_function(domain, closure, span);
                }
                let list = self.members(&LazyValue::Lazy(lazy), span)?;
                if list.len() > MAX_ELEMENTS {
                    return stuck(StuckReason::TooLarge, span);
                }
                match list {
                    MemberList::Slice(items) => Ok(Value::Set(items)),
                    MemberList::Vec(items) => self.set_of(items, span),
                    list @ (MemberList::Range(..) | MemberList::Power(_)) => Ok(Value::set(all_of(&list))),
                }
            }
        }
    }

    fn force_function(&mut self, domain: &LazyValue, closure: &Closure, span: Span) -> Result<Value, Stuck> {
        let list = self.members(domain, span)?;
        if list.len() > MAX_ELEMENTS {
            return stuck(StuckReason::TooLarge, span);
        }
        let mut entries = Vec::with_capacity(list.len());
        for argument in all_of(&list) {
            self.step(span)?;
            let value =
                self.enter(closure, [LazyValue::Plain(argument.clone())], |this| this.value(&closure.body))?;
            entries.push((argument, value));
        }
        Ok(Value::function(entries))
    }

    /// Builds a set from values. Evaluation is stuck (has no result) if TLA+ does not specify whether two of
    /// them are equal.
    pub(super) fn set_of(&self, mut items: Vec<Value>, span: Span) -> Result<Value, Stuck> {
        budget::Work::Member.charge(items.len() as u64);
        items.sort_unstable();
        items.dedup();
        if self.evaluator.is_confusable {
            for (position, a) in items.iter().enumerate() {
                for b in &items[position + 1..] {
                    self.equal_values(a, b, span)?;
                }
            }
        }
        Ok(Value::Set(items.into()))
    }

    /// `{x \in S : p}`
    pub(super) fn filter(&mut self, binder: &Binder, body: &Expr, span: Span) -> Result<LazyValue, Stuck> {
        let Some(domain) = &binder.domain else { return stuck(StuckReason::Infinite, span) };
        let base = self.eval(domain)?;
        let Some(list) = members_if_small(&base, span)? else {
            return Ok(LazyValue::lazy(Lazy::Filter(base, self.make_closure(vec![binder.local], body))));
        };
        let mut kept = Vec::new();
        for position in 0..list.len() {
            let Some(item) = list.get(position) else { break };
            self.step(span)?;
            let before = self.bind(binder.local, LazyValue::Plain(item.clone()));
            let truth = self.truth(body);
            self.unbind(binder.local, before);
            match truth {
                Ok(true) => kept.push(item),
                Ok(false) => {}
                // Stay lazy: some queries about the set may still be decidable.
                Err(_) => {
                    return Ok(LazyValue::lazy(Lazy::Filter(
                        base,
                        self.make_closure(vec![binder.local], body),
                    )));
                }
            }
        }
        Ok(LazyValue::Plain(Value::Set(kept.into())))
    }

    /// `{e : x \in S, y \in T}`
    pub(super) fn map(&mut self, body: &Expr, binders: &[Binder], span: Span) -> Result<LazyValue, Stuck> {
        let mut sets = Vec::with_capacity(binders.len());
        for binder in binders {
            let Some(domain) = &binder.domain else { return stuck(StuckReason::Infinite, span) };
            sets.push(self.eval(domain)?);
        }
        if let ([binder], [set]) = (binders, &sets[..])
            && let Some(list) = members_if_small(set, span)?
        {
            let mut items = Vec::with_capacity(list.len());
            for position in 0..list.len() {
                let Some(item) = list.get(position) else { break };
                self.step(span)?;
                let before = self.bind(binder.local, LazyValue::Plain(item));
                let image = self.value(body);
                self.unbind(binder.local, before);
                let Ok(image) = image else {
                    return Ok(LazyValue::lazy(Lazy::Map(sets, self.make_closure(vec![binder.local], body))));
                };
                items.push(image);
            }
            return self.set_of(items, span).map(LazyValue::Plain);
        }
        if let ([binder], [set]) = (binders, &sets[..])
            && let Some(families) = self.families(body, binder.local, set, span)?
        {
            return Ok(LazyValue::Plain(families));
        }
        let closure = self.make_closure(binders.iter().map(|binder| binder.local).collect(), body);
        Ok(LazyValue::lazy(Lazy::Map(sets, closure)))
    }

    /// Recognizes a set such as `{<<e, n>> : n \in Nat}` as a family, which is an infinite set in which the
    /// integer occurs in one component of a tuple or record, and the other components do not depend on it.
    fn families(
        &mut self,
        body: &Expr,
        local: LocalId,
        set: &LazyValue,
        span: Span,
    ) -> Result<Option<Value>, Stuck> {
        let mut path = Vec::new();
        if self.evaluator.is_confusable || !self.path_to_local(body, local, &mut path) || path.is_empty() {
            return Ok(None);
        }
        let Some((numbers, least)) = self.numbers_from(set, span)? else { return Ok(None) };
        let before = self.bind(local, LazyValue::Plain(Value::Int(least)));
        let pattern = self.value(body);
        self.unbind(local, before);
        // Stay lazy: some queries about the set may still be decidable.
        let Some(family) = pattern.ok().and_then(|pattern| Family::new(&pattern, &path, least)) else {
            return Ok(None);
        };
        let others: Vec<Value> = numbers.into_iter().map(|number| family.member(number)).collect();
        Ok(Some(Value::of_families(others, [family])))
    }

    /// Finds the path to the only occurrence of a local in nested tuples and records.
    fn path_to_local(&self, e: &Expr, local: LocalId, path: &mut Vec<usize>) -> bool {
        match &e.kind {
            ExprKind::Local(id) => *id == local,
            ExprKind::Tuple(items) | ExprKind::Record(_, _, items) => {
                let mut parts = items.iter().enumerate();
                let mut mentions =
                    parts.by_ref().filter(|(_, item)| self.evaluator.free_locals(item).contains(&local));
                let (Some((at, item)), None) = (mentions.next(), mentions.next()) else { return false };
                path.push(at);
                self.path_to_local(item, local, path)
            }
            _ => false,
        }
    }

    pub(super) fn union(&mut self, a: LazyValue, b: LazyValue, span: Span) -> Result<LazyValue, Stuck> {
        if let (LazyValue::Plain(Value::Set(left)), LazyValue::Plain(Value::Set(right))) = (&a, &b) {
            if left.is_empty() {
                return Ok(b);
            }
            if right.is_empty() {
                return Ok(a);
            }
            let items = left.iter().chain(right.iter()).cloned().collect();
            return self.set_of(items, span).map(LazyValue::Plain);
        }
        if !self.evaluator.is_confusable {
            match (&a, &b) {
                (LazyValue::Plain(Value::Families(families)), LazyValue::Plain(Value::Set(items)))
                | (LazyValue::Plain(Value::Set(items)), LazyValue::Plain(Value::Families(families))) => {
                    return Ok(LazyValue::Plain(families.union_with(items, &[])));
                }
                (LazyValue::Plain(Value::Families(left)), LazyValue::Plain(Value::Families(right))) => {
                    return Ok(LazyValue::Plain(left.union_with(right.others(), right.families())));
                }
                _ => {}
            }
        }
        Ok(LazyValue::lazy(Lazy::Union(a, b)))
    }

    pub(super) fn intersection(
        &mut self,
        a: LazyValue,
        b: LazyValue,
        span: Span,
    ) -> Result<LazyValue, Stuck> {
        let (finite, other) = match (&a, &b) {
            (LazyValue::Plain(Value::Set(items)), _) => (Arc::clone(items), &b),
            (_, LazyValue::Plain(Value::Set(items))) => (Arc::clone(items), &a),
            _ => return Ok(LazyValue::lazy(Lazy::Intersect(a, b))),
        };
        self.filter_by_membership(&finite, other, true, span)
    }

    pub(super) fn difference(&mut self, a: LazyValue, b: LazyValue, span: Span) -> Result<LazyValue, Stuck> {
        match &a {
            LazyValue::Plain(Value::Set(items)) => {
                let items = Arc::clone(items);
                self.filter_by_membership(&items, &b, false, span)
            }
            LazyValue::Plain(Value::Families(families)) if !self.evaluator.is_confusable => {
                let smaller = match &b {
                    LazyValue::Plain(Value::Set(items)) => families.without(items).map(LazyValue::Plain),
                    _ => None,
                };
                Ok(smaller.unwrap_or_else(|| LazyValue::lazy(Lazy::Minus(a.clone(), b))))
            }
            _ => Ok(LazyValue::lazy(Lazy::Minus(a, b))),
        }
    }

    fn filter_by_membership(
        &mut self,
        items: &[Value],
        set: &LazyValue,
        wanted: bool,
        span: Span,
    ) -> Result<LazyValue, Stuck> {
        let mut kept = Vec::new();
        for item in items {
            if self.is_member(&LazyValue::Plain(item.clone()), set, span)? == wanted {
                kept.push(item.clone());
            }
        }
        Ok(LazyValue::Plain(Value::Set(kept.into())))
    }

    /// `UNION S`
    pub(super) fn big_union(&mut self, sets: &Expr, span: Span) -> Result<LazyValue, Stuck> {
        let sets = self.eval(sets)?;
        match &sets {
            LazyValue::Plain(Value::Set(items)) if items.iter().all(|item| matches!(item, Value::Set(_))) => {
                let inner = items.iter().filter_map(|item| match item {
                    Value::Set(items) => Some(items.iter().cloned()),
                    _ => None,
                });
                self.set_of(inner.flatten().collect(), span).map(LazyValue::Plain)
            }
            // `UNION SUBSET S` is `S`.
            LazyValue::Lazy(lazy) => match &**lazy {
                Lazy::Power(base) => Ok(base.clone()),
                _ => Ok(LazyValue::lazy(Lazy::BigUnion(sets))),
            },
            LazyValue::Plain(_) => Ok(LazyValue::lazy(Lazy::BigUnion(sets))),
            LazyValue::Stuck(reason) => Err(reason.clone()),
        }
    }
}

/// The members of a set, if it is cheap to enumerate.
fn members_if_small(set: &LazyValue, span: Span) -> Result<Option<MemberList>, Stuck> {
    Ok(match set {
        LazyValue::Plain(Value::Set(items)) => Some(MemberList::Slice(Arc::clone(items))),
        LazyValue::Lazy(lazy) => match &**lazy {
            Lazy::Range(low, high) if low > high || high.abs_diff(*low) < 1 << 12 => {
                Some(MemberList::Range(*low, *high))
            }
            _ => None,
        },
        LazyValue::Plain(Value::Infinite(_) | Value::Families(_)) => None,
        LazyValue::Plain(_) => return stuck(StuckReason::Unspecified, span),
        LazyValue::Stuck(reason) => return Err(reason.clone()),
    })
}
