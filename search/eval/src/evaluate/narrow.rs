//! Narrows an infinite quantifier domain to the finitely many values that the body allows. For example,
//! `\E l \in Seq(S) : logs' = logs \cup {l}` only needs to try the members of `logs'`.
//!
//! Soundness: no value outside the list can decide the quantifier. The bound variables are left without a
//! value (stuck) during the analysis, so any subexpression that evaluates has that value for all of their
//! values.
#![allow(clippy::wildcard_enum_match_arm, reason = "other forms leave any value possible")]

use lang::typed::{Binder, Expr, ExprKind as K, LocalId, Quantifier, Time};

use super::enumerate::all_of;
use super::lazy::LazyValue;
use super::{Evaluation, Stuck, StuckReason};
use crate::value::Value;

impl Evaluation<'_> {
    /// The members of `set` for which the first bound variable can make `body` equal to `decided`. Returns
    /// `None` if the body does not restrict it to finitely many.
    pub(super) fn narrow_domain(
        &mut self,
        binders: &[Binder],
        set: &LazyValue,
        body: &Expr,
        decided: bool,
    ) -> Option<Vec<Value>> {
        let unknown = |binder: &Binder| {
            (binder.local, LazyValue::Stuck(Stuck { reason: StuckReason::Infinite, span: body.span }))
        };
        let name = binders.first()?.local;
        let mut possible =
            self.with(binders.iter().map(unknown), |this| this.possible_values(name, body, decided))?;
        possible.sort_unstable();
        possible.dedup();
        let mut members = Vec::new();
        for value in possible {
            if self.is_member(&LazyValue::Plain(value.clone()), set, body.span).ok()? {
                members.push(value);
            }
        }
        Some(members)
    }

    /// A finite superset of the values of `name` for which `formula` has the value `truth`.
    fn possible_values(&mut self, name: LocalId, formula: &Expr, truth: bool) -> Option<Vec<Value>> {
        self.step(formula.span).ok()?;
        if !self.evaluator.free_locals(formula).contains(&name) {
            return None;
        }
        match (&formula.kind, truth) {
            (K::Not(inner), _) => self.possible_values(name, inner, !truth),
            (K::And(items), true) | (K::Or(items), false) => {
                items.iter().find_map(|item| self.possible_values(name, item, truth))
            }
            (K::Or(items), true) | (K::And(items), false) => {
                let each: Option<Vec<_>> =
                    items.iter().map(|item| self.possible_values(name, item, truth)).collect();
                Some(each?.concat())
            }
            (K::Implies(premise, _), false) => self.possible_values(name, premise, true),
            (K::In(element, set), true) if is_name(element, name) => self.all_members(set),
            (K::Equal(left, right), true) => {
                [(left, right), (right, left)].into_iter().find_map(|(side, other)| {
                    if is_name(side, name) {
                        return Some(vec![self.value(other).ok()?]);
                    }
                    is_listed_in(side, name).then(|| self.all_members(other))?
                })
            }
            (K::Quantifier(Quantifier::Exists, binders, body), true) => {
                self.possible_values_under_exists(name, binders, body)
            }
            (K::Apply(operator, args, Time::Now), _) if !self.module.operators[*operator].recursive => {
                let definition = &self.module.operators[*operator];
                let param = definition.params[args.iter().position(|arg| is_name(arg, name))?];
                let vals: Vec<LazyValue> =
                    args.iter().map(|arg| self.eval(arg).unwrap_or_else(LazyValue::Stuck)).collect();
                self.with(definition.params.iter().copied().zip(vals), |this| {
                    this.possible_values(param, &definition.body, truth)
                })
            }
            _ => None,
        }
    }

    /// Like `possible_values`, under an existential quantifier over `others`. A variable with an infinite
    /// domain is treated as unknown.
    fn possible_values_under_exists(
        &mut self,
        name: LocalId,
        others: &[Binder],
        body: &Expr,
    ) -> Option<Vec<Value>> {
        let Some((first, rest)) = others.split_first() else { return self.possible_values(name, body, true) };
        let vals = match first.domain.as_ref().and_then(|set| self.all_members(set)) {
            Some(members) => members.into_iter().map(LazyValue::Plain).collect(),
            None => vec![LazyValue::Stuck(Stuck { reason: StuckReason::Infinite, span: body.span })],
        };
        let each = vals.into_iter().map(|val| {
            self.with([(first.local, val)], |this| this.possible_values_under_exists(name, rest, body))
        });
        Some(each.collect::<Option<Vec<_>>>()?.concat())
    }

    fn all_members(&mut self, set: &Expr) -> Option<Vec<Value>> {
        let val = self.eval(set).ok()?;
        Some(all_of(&self.members(&val, set.span).ok()?))
    }
}

fn is_name(e: &Expr, name: LocalId) -> bool {
    matches!(e.kind, K::Local(local) if local == name)
}

/// Whether `name` is syntactically an element of `set`.
fn is_listed_in(set: &Expr, name: LocalId) -> bool {
    match &set.kind {
        K::SetEnum(items) => items.iter().any(|item| is_name(item, name)),
        K::Union(left, right) => is_listed_in(left, name) || is_listed_in(right, name),
        _ => false,
    }
}
