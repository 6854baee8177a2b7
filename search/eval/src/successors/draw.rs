//! Draws random elements of sets that cannot be enumerated, such as `{n \in Nat : n > last}`, `Seq(S)` or
//! `[S -> Nat]`, for random steps.
//!
//! Invariant: a drawn value is an element of the set, but a failure to draw does not mean that the set is
//! empty.
#![allow(clippy::wildcard_enum_match_arm, reason = "other sets are evaluated as a whole")]

use lang::sort::Sort;
use lang::typed::{Expr, ExprKind as K, LocalId, Time};

use crate::evaluate::{Evaluator, Moment};
use crate::value::{InfiniteSet, Value};
use sampling::Dice;

/// The exclusive upper bound on the size of drawn sequences and subsets.
const MAX_ITEMS: usize = 4;
/// The amount by which drawn numbers may exceed the instance's integers. Actions often require a number
/// larger than all earlier ones.
const INTEGER_MARGIN: i64 = 3;

/// Draws random values in one state.
pub(super) struct ValueDrawer<'a, 'm> {
    pub(super) evaluator: &'a Evaluator<'m>,
    pub(super) moment: Moment<'a>,
    pub(super) dice: &'a Dice,
}

impl ValueDrawer<'_, '_> {
    /// Draws an element of a set, with the given values for bound variables.
    pub(super) fn member(&self, set: &Expr, names: &[(LocalId, Value)]) -> Option<Value> {
        let Self { evaluator, moment, dice } = *self;
        let value = |e: &Expr| evaluator.value_with(e, names, moment).ok();
        let one = |of: &Expr| self.member(of, names);
        let some = |of| (0..dice.below(MAX_ITEMS)).filter_map(move |_| one(of));
        Some(match &set.kind {
            K::SetFilter(binder, condition) => {
                let drawn = one(binder.domain.as_ref()?)?;
                let names = [names, &[(binder.local, drawn.clone())]].concat();
                evaluator.formula_with(condition, &names, moment).ok()?.then_some(drawn)?
            }
            K::Minus(whole, others) => {
                let Value::Set(others) = value(others)? else { return None };
                one(whole).filter(|drawn| !others.contains(drawn))?
            }
            K::Union(left, right) => one([left, right][dice.below(2)])?,
            K::Powerset(of) => Value::set(some(of)),
            K::SequenceSet(of) => Value::sequence(some(of)),
            K::Product(sets) => Value::Tuple(sets.iter().map(one).collect::<Option<_>>()?),
            K::RecordSet(id, shape, sets) => {
                Value::Record(*id, *shape, sets.iter().map(one).collect::<Option<_>>()?)
            }
            K::FunctionSet(from, to) => {
                let Value::Set(keys) = value(from)? else { return None };
                Value::Function(keys.iter().map(|key| Some((key.clone(), one(to)?))).collect::<Option<_>>()?)
            }
            K::Apply(id, args, Time::Now) if !evaluator.module().operators[*id].recursive => {
                let operator = &evaluator.module().operators[*id];
                let args = operator.params.iter().zip(args).map(|(param, arg)| Some((*param, value(arg)?)));
                self.member(&operator.body, &args.collect::<Option<Vec<_>>>()?)?
            }
            _ => match value(set)? {
                Value::Set(items) => dice.pick(&items)?.clone(),
                Value::Infinite(InfiniteSet::Nat) => self.number(0)?,
                Value::Infinite(InfiniteSet::Int) => self.number(*evaluator.instance().integers.start())?,
                _ => return None,
            },
        })
    }

    /// Draws a value of a sort, for a variable that a step leaves unconstrained.
    pub(super) fn value_of_sort(&self, sort: &Sort, depth: usize) -> Option<Value> {
        let one = |of: &Sort| self.value_of_sort(of, depth.checked_sub(1)?);
        let some = |of| (0..self.dice.below(MAX_ITEMS)).filter_map(move |_| one(of));
        Some(match sort {
            Sort::Bool => Value::Bool(self.dice.below(2) == 0),
            Sort::Int => self.number(-1)?,
            Sort::Str => Value::Str("anything".into()),
            Sort::Uninterpreted(id) => {
                let element = self.dice.below(self.evaluator.instance().sizes[*id] as usize);
                Value::Element(*id, element.try_into().ok()?)
            }
            Sort::Set(of) => Value::set(some(of)),
            Sort::Function(from, to) => Value::function(some(from).filter_map(|key| Some((key, one(to)?)))),
            Sort::Tuple(parts) => Value::Tuple(parts.iter().map(one).collect::<Option<_>>()?),
            Sort::Record(id) => {
                let record = &self.evaluator.module().sorts.records[*id];
                let shape = self.dice.below(record.shapes.len());
                let fields = record.shapes.get(shape)?.iter().map(|at| one(&record.fields[*at].sort));
                Value::Record(*id, shape, fields.collect::<Option<_>>()?)
            }
        })
    }

    fn number(&self, least: i64) -> Option<Value> {
        let mut all = least..=self.evaluator.instance().integers.end().saturating_add(INTEGER_MARGIN);
        all.nth(self.dice.below(all.size_hint().0)).map(Value::Int)
    }
}
