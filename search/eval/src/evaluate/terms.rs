//! Evaluates terms: expressions that are not formulas.
//!
//! Evaluation is *stuck* if it cannot determine a value. A *lazy* set or function is one whose members are
//! not computed yet. A *shape* is one variant of a record sort: a list of fields.
#![allow(
    clippy::wildcard_enum_match_arm,
    reason = "values of other sorts than the expression's do not occur"
)]

use std::sync::Arc;

use lang::ids::Id;
use lang::sort::{RecordId, Sort};
use lang::source::Span;
use lang::typed::{Arithmetic, Binder, BuiltinSet, Expr, ExprKind};

use super::lazy::{Lazy, LazyValue};
use super::{Evaluation, MAX_ELEMENTS, Stuck, StuckReason, stuck};
use crate::instance::Constant;
use crate::value::{InfiniteSet, Sparse, Value};

impl Evaluation<'_> {
    /// Borrows the value of an expression, if it is available without computation.
    pub(super) fn peek(&self, e: &Expr) -> Option<&Value> {
        match &e.kind {
            ExprKind::Local(local) => match self.env.get(local.index())?.as_ref()? {
                LazyValue::Plain(value) => Some(value),
                LazyValue::Lazy(_) | LazyValue::Stuck(_) => None,
            },
            ExprKind::Variable(variable, time) => self.state(*time)?.iter().as_slice().get(variable.index()),
            ExprKind::Constant(constant) => {
                match self.instance.constants.iter().as_slice().get(constant.index())? {
                    Constant::Value(value) => Some(value),
                    Constant::Operator { .. } => None,
                }
            }
            ExprKind::Field(record, field) => match self.peek(record)? {
                Value::Record(sort, shape, values) => values.get(self.slot(*sort, *shape, *field)?),
                _ => None,
            },
            ExprKind::Component(tuple, position) => match self.peek(tuple)? {
                Value::Tuple(values) => values.get(*position),
                _ => None,
            },
            ExprKind::Index(function, argument) => match self.peek(function)? {
                Value::Function(entries) => find(entries, self.peek(argument)?),
                _ => None,
            },
            ExprKind::Except(..) | ExprKind::FieldUpdate(..) => {
                let key = (e.address(), self.under_prime);
                self.bases.iter().rfind(|(known, _)| *known == key).map(|(_, value)| value)
            }
            _ => None,
        }
    }

    /// The new value in an `EXCEPT` clause, where `@` may refer to `base`, whose value is `old`.
    fn updated_value(&mut self, base: &Expr, old: Value, new: &Expr) -> Result<Value, Stuck> {
        self.bases.push(((base.address(), self.under_prime), old));
        let value = self.value(new);
        self.bases.pop();
        value
    }

    /// The index of a field among the values of a record shape, if the shape has that field with that sort.
    pub(super) fn slot(&self, sort: RecordId, shape: usize, field: usize) -> Option<usize> {
        self.module.sorts.records[sort].shapes.get(shape)?.binary_search(&field).ok()
    }

    /// The value of an expression, fully materialized.
    pub(super) fn value(&mut self, e: &Expr) -> Result<Value, Stuck> {
        match self.eval(e)? {
            LazyValue::Plain(value) => Ok(value),
            val => self.force(val, e.span),
        }
    }

    /// Evaluates an integer expression.
    pub(super) fn int(&mut self, e: &Expr) -> Result<i64, Stuck> {
        match &e.kind {
            ExprKind::Int(number) => {
                i64::try_from(*number).map_err(|_| Stuck { reason: StuckReason::TooLarge, span: e.span })
            }
            ExprKind::Arithmetic(operator, a, b) => {
                let (a, b) = (self.int(a)?, self.int(b)?);
                let is_undefined = b == 0 && matches!(operator, Arithmetic::Divide);
                if is_undefined && let Value::Int(number) = self.undefined(e)? {
                    return Ok(number);
                }
                arithmetic(*operator, a, b, e.span)
            }
            _ => {
                if let Some(Value::Int(number)) = self.peek(e) {
                    return Ok(*number);
                }
                match self.value(e)? {
                    Value::Int(number) => Ok(number),
                    _ => stuck(StuckReason::Unspecified, e.span),
                }
            }
        }
    }

    fn values(&mut self, items: &[Expr]) -> Result<Arc<[Value]>, Stuck> {
        items.iter().map(|item| self.value(item)).collect()
    }

    fn eval_all(&mut self, items: &[Expr]) -> Result<Vec<LazyValue>, Stuck> {
        items.iter().map(|item| self.eval(item)).collect()
    }

    /// Evaluates an expression to a possibly lazy value.
    pub(super) fn eval(&mut self, e: &Expr) -> Result<LazyValue, Stuck> {
        if let Some(value) = self.peek(e) {
            return Ok(LazyValue::Plain(value.clone()));
        }
        let value = match &e.kind {
            ExprKind::Bool(_)
            | ExprKind::Not(_)
            | ExprKind::And(_)
            | ExprKind::Or(_)
            | ExprKind::Implies(..)
            | ExprKind::Iff(..)
            | ExprKind::Equal(..)
            | ExprKind::In(..)
            | ExprKind::SubsetEq(..)
            | ExprKind::Quantifier(..)
            | ExprKind::IsFinite(_)
            | ExprKind::IsSequence(_)
            | ExprKind::Compare(..)
            | ExprKind::Unchanged(_)
            | ExprKind::ActionBox(..)
            | ExprKind::Always(_)
            | ExprKind::Temporal(..) => Value::Bool(self.truth(e)?),
            ExprKind::Int(_) | ExprKind::Arithmetic(..) => Value::Int(self.int(e)?),
            ExprKind::Negate(a) => {
                let number = self.int(a)?.checked_neg();
                Value::Int(number.ok_or(Stuck { reason: StuckReason::TooLarge, span: e.span })?)
            }
            ExprKind::Str(text) => Value::Str(Arc::clone(text)),
            ExprKind::Local(local) => {
                return match self.env.get(local.index()).and_then(Clone::clone) {
                    Some(LazyValue::Stuck(reason)) => Err(reason),
                    Some(val) => Ok(val),
                    None => stuck(StuckReason::Unspecified, e.span),
                };
            }
            ExprKind::Variable(..) => return stuck(StuckReason::NoState, e.span),
            ExprKind::Constant(_) => return stuck(StuckReason::Unspecified, e.span),
            ExprKind::ConstantApply(constant, args) => {
                let args: Vec<Value> = args.iter().map(|arg| self.value(arg)).collect::<Result<_, _>>()?;
                match self.instance.constants.iter().as_slice().get(constant.index()) {
                    Some(Constant::Operator { entries, otherwise }) => {
                        entries.get(&args).unwrap_or(otherwise).clone()
                    }
                    Some(Constant::Value(_)) | None => return stuck(StuckReason::Unspecified, e.span),
                }
            }
            ExprKind::Apply(operator, args, time) => {
                return self.apply(*operator, args, *time, e.span, Self::eval);
            }
            ExprKind::If(..) if e.sort == Sort::Bool => Value::Bool(self.truth(e)?),
            ExprKind::If(condition, then, otherwise) => {
                return if self.truth(condition)? { self.eval(then) } else { self.eval(otherwise) };
            }
            ExprKind::Choose(binder, body) => return self.choose(e, binder, body).map(LazyValue::Plain),
            ExprKind::SetEnum(items) => {
                let items = items.iter().map(|item| self.value(item)).collect::<Result<_, _>>()?;
                self.set_of(items, e.span)?
            }
            ExprKind::SetFilter(binder, body) => return self.filter(binder, body, e.span),
            ExprKind::SetMap(body, binders) => return self.map(body, binders, e.span),
            ExprKind::Union(a, b) => {
                let (a, b) = (self.eval(a)?, self.eval(b)?);
                return self.union(a, b, e.span);
            }
            ExprKind::Intersect(a, b) => {
                let (a, b) = (self.eval(a)?, self.eval(b)?);
                return self.intersection(a, b, e.span);
            }
            ExprKind::Minus(a, b) => {
                let (a, b) = (self.eval(a)?, self.eval(b)?);
                return self.difference(a, b, e.span);
            }
            ExprKind::Powerset(a) => return Ok(LazyValue::lazy(Lazy::Power(self.eval(a)?))),
            ExprKind::BigUnion(a) => return self.big_union(a, e.span),
            ExprKind::Range(a, b) => return Ok(LazyValue::lazy(Lazy::Range(self.int(a)?, self.int(b)?))),
            ExprKind::Builtin(set) => match set {
                BuiltinSet::Nat => Value::Infinite(InfiniteSet::Nat),
                BuiltinSet::Int => Value::Infinite(InfiniteSet::Int),
                BuiltinSet::String => Value::Infinite(InfiniteSet::Str),
                BuiltinSet::Boolean => Value::set([Value::Bool(false), Value::Bool(true)]),
            },
            ExprKind::RecordSet(sort, shape, sets) => {
                return Ok(LazyValue::lazy(Lazy::Records(*sort, *shape, self.eval_all(sets)?)));
            }
            ExprKind::FunctionSet(a, b) => {
                return Ok(LazyValue::lazy(Lazy::Functions(self.eval(a)?, self.eval(b)?)));
            }
            ExprKind::Product(items) => return Ok(LazyValue::lazy(Lazy::Product(self.eval_all(items)?))),
            ExprKind::SequenceSet(a) => return Ok(LazyValue::lazy(Lazy::Sequences(self.eval(a)?))),
            ExprKind::Record(sort, shape, values) => Value::Record(*sort, *shape, self.values(values)?),
            ExprKind::Field(record, field) => return self.field(e, record, *field),
            ExprKind::FieldUpdate(record, field, value) => {
                let Value::Record(sort, shape, values) = self.value(record)? else {
                    return stuck(StuckReason::Unspecified, e.span);
                };
                match self.slot(sort, shape, *field) {
                    Some(slot) => {
                        let before = Value::Record(sort, shape, Arc::clone(&values));
                        let mut values = values.to_vec();
                        if let Some(old) = values.get_mut(slot) {
                            *old = self.updated_value(record, before, value)?;
                        }
                        Value::Record(sort, shape, values.into())
                    }
                    None if self.has_field_of_name(sort, shape, *field) => {
                        return stuck(StuckReason::Unspecified, e.span);
                    }
                    // `EXCEPT` on a missing field leaves the record unchanged.
                    None => Value::Record(sort, shape, values),
                }
            }
            ExprKind::Tuple(items) => Value::Tuple(self.values(items)?),
            ExprKind::Component(tuple, position) => return self.component(e, tuple, *position),
            ExprKind::Sequence(items) => {
                let items = items.iter().map(|item| self.value(item)).collect::<Result<Vec<_>, _>>()?;
                Value::sequence(items)
            }
            ExprKind::Function(binder, body) => return self.function(binder, body, e.span),
            ExprKind::Index(function, argument) => return self.index(e, function, argument),
            ExprKind::Except(function, argument, value) => self.except(function, argument, value, e.span)?,
            ExprKind::Domain(function) => return self.domain_of(function, e.span),
            ExprKind::Cardinality(set) => {
                let val = self.eval(set)?;
                Value::Int(self.count(&val, e.span)?)
            }
            ExprKind::Len(sequence) => {
                if let Some(value) = self.peek(sequence) {
                    Value::Int(length(value).ok_or(Stuck { reason: StuckReason::Unspecified, span: e.span })?)
                } else {
                    let value = self.value(sequence)?;
                    Value::Int(
                        length(&value).ok_or(Stuck { reason: StuckReason::Unspecified, span: e.span })?,
                    )
                }
            }
        };
        Ok(LazyValue::Plain(value))
    }

    fn field(&mut self, e: &Expr, record: &Expr, field: usize) -> Result<LazyValue, Stuck> {
        if let ExprKind::Record(sort, shape, values) = &record.kind
            && let Some(value) = self.slot(*sort, *shape, field).and_then(|slot| values.get(slot))
        {
            return self.eval(value);
        }
        let Value::Record(sort, shape, values) = self.value(record)? else {
            return stuck(StuckReason::Unspecified, e.span);
        };
        match self.slot(sort, shape, field).and_then(|slot| values.get(slot)) {
            Some(value) => Ok(LazyValue::Plain(value.clone())),
            // A field of another sort, such as another variant of a union, has a value.
            None if self.has_field_of_name(sort, shape, field) => stuck(StuckReason::Unspecified, e.span),
            None => self.undefined(e).map(LazyValue::Plain),
        }
    }

    /// Whether records of a shape have a field of the same name, perhaps of another sort.
    fn has_field_of_name(&self, sort: RecordId, shape: usize, field: usize) -> bool {
        let record = &self.module.sorts.records[sort];
        let Some(wanted) = record.fields.get(field) else { return false };
        let fields = record.shapes.get(shape).into_iter().flatten();
        fields.filter_map(|position| record.fields.get(*position)).any(|found| found.name == wanted.name)
    }

    fn component(&mut self, e: &Expr, tuple: &Expr, position: usize) -> Result<LazyValue, Stuck> {
        if let ExprKind::Tuple(items) = &tuple.kind
            && let Some(item) = items.get(position)
        {
            return self.eval(item);
        }
        match self.value(tuple)? {
            Value::Tuple(values) if position < values.len() => Ok(LazyValue::Plain(values[position].clone())),
            _ => stuck(StuckReason::Unspecified, e.span),
        }
    }

    /// `[f EXCEPT ![x] = e]`
    fn except(&mut self, base: &Expr, argument: &Expr, value: &Expr, span: Span) -> Result<Value, Stuck> {
        let (function, argument) = (self.value(base)?, self.value(argument)?);
        match &function {
            Value::Function(entries) => {
                let Some(position) = self.position(entries, &argument, span)? else { return Ok(function) };
                let mut entries = entries.to_vec();
                entries[position].1 = self.updated_value(base, function.clone(), value)?;
                Ok(Value::Function(entries.into()))
            }
            Value::Sparse(sparse) => Ok(Sparse::clone(sparse).except(argument, self.value(value)?).into()),
            _ => stuck(StuckReason::TooLarge, span),
        }
    }

    /// `f[x]`
    fn index(&mut self, e: &Expr, function: &Expr, argument: &Expr) -> Result<LazyValue, Stuck> {
        let argument = self.eval(argument)?;
        if let (Some(Value::Function(entries)), LazyValue::Plain(argument)) = (self.peek(function), &argument)
        {
            return match self.position(entries, argument, e.span)? {
                Some(position) => Ok(LazyValue::Plain(entries[position].1.clone())),
                None => self.undefined(e).map(LazyValue::Plain),
            };
        }

        let function = self.eval_deferred(function)?;
        if self.instance.choices.undefined.is_some() {
            let domain = self.domain_of_value(function.clone(), e.span)?;
            if !self.is_member(&argument, &domain, e.span)? {
                return self.undefined(e).map(LazyValue::Plain);
            }
        }
        self.apply_function(&function, argument, e.span)
    }

    /// The value that the instance gives to an undefined term, if it gives one.
    pub(super) fn undefined(&self, e: &Expr) -> Result<Value, Stuck> {
        let value =
            self.instance.choices.undefined.and_then(|it| it.value(self.module, self.instance, &e.sort));
        value.ok_or(Stuck { reason: StuckReason::Unspecified, span: e.span })
    }

    /// The value of a function at an argument.
    pub(super) fn apply_function(
        &mut self,
        function: &LazyValue,
        argument: LazyValue,
        span: Span,
    ) -> Result<LazyValue, Stuck> {
        match function {
            LazyValue::Plain(Value::Function(entries)) => {
                let argument = self.force(argument, span)?;
                match self.position(entries, &argument, span)? {
                    Some(position) => Ok(LazyValue::Plain(entries[position].1.clone())),
                    None => stuck(StuckReason::Unspecified, span),
                }
            }
            LazyValue::Plain(Value::Sparse(sparse)) => match sparse.at(&self.force(argument, span)?) {
                Some(value) => Ok(value.clone().into()),
                None => stuck(StuckReason::Unspecified, span),
            },
            LazyValue::Lazy(lazy) => match &**lazy {
                Lazy::Function(domain, closure, memo) => {
                    if let LazyValue::Plain(argument) = &argument
                        && let Some(known) = memo.borrow().get(argument)
                    {
                        return known.clone();
                    }
                    if !self.is_member(&argument, domain, span)? {
                        return stuck(StuckReason::Unspecified, span);
                    }
                    self.step(span)?;
                    if self.n_calls >= super::MAX_CALLS {
                        return stuck(StuckReason::TooLarge, span);
                    }
                    self.n_calls += 1;
                    let result = self.enter(closure, [argument.clone()], |this| this.eval(&closure.body));
                    self.n_calls -= 1;
                    if let LazyValue::Plain(argument) = argument {
                        memo.borrow_mut().insert(argument, result.clone());
                    }
                    result
                }
                _ => stuck(StuckReason::Unspecified, span),
            },
            LazyValue::Plain(_) => stuck(StuckReason::Unspecified, span),
            LazyValue::Stuck(reason) => Err(reason.clone()),
        }
    }

    /// Like `eval`, but a function constructor stays lazy, so that its values are computed on demand.
    pub(super) fn eval_deferred(&mut self, e: &Expr) -> Result<LazyValue, Stuck> {
        if let ExprKind::Function(Binder { local, domain: Some(domain) }, body) = &e.kind {
            let domain = self.eval(domain)?;
            return Ok(LazyValue::function(domain, self.make_closure(vec![*local], body)));
        }
        self.eval(e)
    }

    /// `[x \in S |-> e]`
    fn function(&mut self, binder: &Binder, body: &Expr, span: Span) -> Result<LazyValue, Stuck> {
        let Some(domain) = &binder.domain else { return stuck(StuckReason::Infinite, span) };
        let domain = self.eval(domain)?;
        if let LazyValue::Plain(Value::Infinite(whole)) = domain
            && !self.evaluator.free_locals(body).contains(&binder.local)
            && let Ok(usual) = self.value(body)
        {
            return Ok(LazyValue::Plain(Sparse::constant(whole, usual).into()));
        }
        let list = match self.members(&domain, span) {
            Ok(list) if list.len() <= MAX_ELEMENTS => list,
            Ok(_) | Err(Stuck { reason: StuckReason::Infinite | StuckReason::TooLarge, .. }) => {
                return Ok(LazyValue::function(domain, self.make_closure(vec![binder.local], body)));
            }
            Err(reason) => return Err(reason),
        };
        let mut entries = Vec::with_capacity(list.len());
        for position in 0..list.len() {
            let Some(argument) = list.get(position) else { break };
            self.step(span)?;
            let before = self.bind(binder.local, LazyValue::Plain(argument.clone()));
            let value = self.value(body);
            self.unbind(binder.local, before);
            entries.push((argument, value?));
        }
        Ok(LazyValue::Plain(Value::function(entries)))
    }

    /// `DOMAIN f`, also of records and tuples.
    fn domain_of(&mut self, function: &Expr, span: Span) -> Result<LazyValue, Stuck> {
        if let ExprKind::Function(Binder { domain: Some(domain), .. }, _) = &function.kind {
            return self.eval(domain);
        }
        if let ExprKind::Except(function, ..) = &function.kind {
            return self.domain_of(function, span);
        }
        let function = self.eval_deferred(function)?;
        self.domain_of_value(function, span)
    }

    fn domain_of_value(&self, function: LazyValue, span: Span) -> Result<LazyValue, Stuck> {
        Ok(match function {
            LazyValue::Plain(Value::Function(entries)) => {
                LazyValue::Plain(Value::Set(entries.iter().map(|(argument, _)| argument.clone()).collect()))
            }
            LazyValue::Plain(Value::Sparse(sparse)) => sparse.domain().into(),
            LazyValue::Plain(Value::Record(sort, shape, _)) => {
                let record = &self.module.sorts.records[sort];
                let fields = record.shapes.get(shape).into_iter().flatten();
                let names = fields.filter_map(|field| record.fields.get(*field));
                LazyValue::Plain(Value::set(names.map(|field| Value::Str(field.name.as_str().into()))))
            }
            LazyValue::Plain(Value::Tuple(items)) => {
                LazyValue::lazy(Lazy::Range(1, i64::try_from(items.len()).unwrap_or(i64::MAX)))
            }
            LazyValue::Lazy(lazy) => match &*lazy {
                Lazy::Function(domain, ..) => domain.clone(),
                _ => return stuck(StuckReason::Unspecified, span),
            },
            LazyValue::Plain(_) => return stuck(StuckReason::Unspecified, span),
            LazyValue::Stuck(reason) => return Err(reason),
        })
    }

    /// The position of an argument among the entries of a function.
    fn position(
        &self,
        entries: &[(Value, Value)],
        argument: &Value,
        span: Span,
    ) -> Result<Option<usize>, Stuck> {
        match entries.binary_search_by(|entry| entry.0.cmp(argument)) {
            Ok(position) => Ok(Some(position)),
            Err(_) if self.evaluator.is_confusable => {
                for (known, _) in entries {
                    self.equal_values(known, argument, span)?;
                }
                Ok(None)
            }
            Err(_) => Ok(None),
        }
    }
}

/// The value of a function at an argument.
fn find<'v>(entries: &'v [(Value, Value)], argument: &Value) -> Option<&'v Value> {
    let position = entries.binary_search_by(|entry| entry.0.cmp(argument)).ok()?;
    entries.get(position).map(|(_, value)| value)
}

/// The length of a sequence.
pub(super) fn length(value: &Value) -> Option<i64> {
    let Value::Function(entries) = value else { return None };
    let length = i64::try_from(entries.len()).ok()?;
    // The arguments ascend, so the ends decide. A scan would take more time than is charged for it.
    let ends = entries.first().zip(entries.last());
    ends.is_none_or(|(first, last)| first.0 == Value::Int(1) && last.0 == Value::Int(length))
        .then_some(length)
}

/// Integer arithmetic. Division rounds down. Non-positive divisors, negative exponents and `0 ^ 0` are
/// unspecified.
fn arithmetic(operator: Arithmetic, a: i64, b: i64, span: Span) -> Result<i64, Stuck> {
    let result = match operator {
        Arithmetic::Add => a.checked_add(b),
        Arithmetic::Subtract => a.checked_sub(b),
        Arithmetic::Multiply => a.checked_mul(b),
        Arithmetic::Divide | Arithmetic::Modulo if b <= 0 => return stuck(StuckReason::Unspecified, span),
        Arithmetic::Divide => Some(a.div_euclid(b)),
        Arithmetic::Modulo => Some(a.rem_euclid(b)),
        Arithmetic::Power if b < 0 || (a == 0 && b == 0) => return stuck(StuckReason::Unspecified, span),
        Arithmetic::Power => match a {
            0 | 1 => Some(a),
            -1 => Some(if b % 2 == 0 { 1 } else { -1 }),
            _ => u32::try_from(b).ok().and_then(|b| a.checked_pow(b)),
        },
    };
    result.ok_or(Stuck { reason: StuckReason::TooLarge, span })
}
