//! A direct interpreter of resolved expressions: slow, and written to be obviously right.
#![allow(clippy::wildcard_enum_match_arm, reason = "values of another kind, and other forms, have no value")]

use std::cell::{Cell, OnceCell, RefCell};
use std::cmp::Ordering;
use std::rc::Rc;

use lang::ids::Id as _;
use lang::resolved::{Binder, Expr, ExprKind as K, LocalId};
use lang::source::Span;
use lang::typed::{Arithmetic, BuiltinSet, Comparison, Quantifier, TemporalOp, Time};

use super::enabled::Trial;
use crate::model::Model;
use crate::stack::with_stack;
use crate::value::Value::{self, Bool, Function, Int, Set, Str};

/// The interpreter gives up after this many steps, or at this depth.
const FUEL: usize = 2_000_000;
const MAX_DEPTH: usize = 20_000;

/// A value, or the location of an expression that has none or is beyond this interpreter.
pub(super) type Outcome<T = Value> = Result<T, Span>;

/// The bound names, and whether variables are read in the next state.
#[derive(Clone, Default)]
pub(super) struct Env<'a> {
    locals: Vec<(LocalId, Rc<Thunk<'a>>)>,
    pub(super) is_primed: bool,
}

/// A bound value, or an argument that is evaluated when it is needed.
struct Thunk<'a> {
    argument: Option<(&'a Expr, Env<'a>)>,
    value: OnceCell<Value>,
}

impl Env<'_> {
    fn with(&self, local: LocalId, value: Value) -> Self {
        let mut env = self.clone();
        env.locals.push((local, Rc::new(Thunk { argument: None, value: value.into() })));
        env
    }

    /// A copy in which no argument has been evaluated yet, for use in another state.
    pub(super) fn uncached(&self) -> Self {
        let mut env = self.clone();
        for (_, thunk) in &mut env.locals {
            if let Some((argument, outer)) = &thunk.argument {
                *thunk =
                    Rc::new(Thunk { argument: Some((argument, outer.uncached())), value: OnceCell::new() });
            }
        }
        env
    }

    pub(super) fn primed(&self, time: Time) -> Self {
        Self { is_primed: self.is_primed || time == Time::Next, ..self.clone() }
    }
}

pub(super) struct Interpreter<'a> {
    model: &'a Model,
    states: [&'a [Value]; 2],
    fuel: Cell<usize>,
    depth: Cell<usize>,
    /// Under `ENABLED`, the next values that are being tried. They replace the next state.
    pub(super) trial: RefCell<Option<Trial>>,
    /// How often a value of the trial was read.
    pub(super) n_tried_reads: Cell<usize>,
}

impl<'a> Interpreter<'a> {
    pub(super) fn new(model: &'a Model, now: &'a [Value], next: &'a [Value]) -> Self {
        let (trial, n_tried_reads) = Default::default();
        Self { model, states: [now, next], fuel: Cell::new(FUEL), depth: Cell::new(0), trial, n_tried_reads }
    }

    pub(super) fn evaluate(&self, expr: &'a Expr) -> Outcome {
        self.value(expr, &Env::default())
    }

    /// The innermost conjunct that makes a formula false, through definitions without parameters.
    pub(super) fn false_conjunct(&self, formula: &'a Expr) -> &'a Expr {
        match &formula.kind {
            K::And(items) => items.iter().find(|item| self.evaluate(item) == Ok(Bool(false))),
            K::Apply(id, args, Time::Now) if args.is_empty() && self.spend(FUEL / 100, formula).is_ok() => {
                Some(&self.model.module.defs[*id].body)
            }
            _ => None,
        }
        .map_or(formula, |inner| self.false_conjunct(inner))
    }

    /// Values of the variables that `\A` binds in a false formula, for which it is false.
    pub(super) fn false_instance(&self, mut formula: &'a Expr) -> Vec<(String, Value)> {
        let (mut env, mut values) = (Env::default(), Vec::new());
        while self.spend(FUEL / 100, formula).is_ok() {
            let is_false = |part: &'a Expr, env: &Env<'a>| self.truth(part, env) == Ok(false);
            let inner = match &formula.kind {
                K::And(items) => items.iter().find(|it| is_false(it, &env)).map(|it| (it, env.clone())),
                K::Implies(_, conclusion) => Some((conclusion, env.clone())),
                K::Quantifier(Quantifier::Forall, binders, body) => {
                    let instances = self.bindings(binders, &env, formula).unwrap_or_default();
                    let found = instances.into_iter().find(|it| is_false(body, it));
                    let bound = found.iter().flat_map(|it| &it.locals[env.locals.len()..]);
                    values.extend(bound.filter_map(|(local, thunk)| {
                        Some((self.model.module.locals[*local].text.clone(), thunk.value.get()?.clone()))
                    }));
                    found.map(|it| (body, it))
                }
                _ => self.unfold(formula, &env),
            };
            let Some(inner) = inner else { break };
            (formula, env) = inner;
        }
        values
    }

    fn spend(&self, steps: usize, at: &Expr) -> Outcome<()> {
        self.fuel.set(self.fuel.get().saturating_sub(steps));
        if self.fuel.get() == 0 || self.depth.get() > MAX_DEPTH { Err(at.span) } else { Ok(()) }
    }

    pub(super) fn nested<T>(&self, at: &Expr, work: impl FnOnce() -> Outcome<T>) -> Outcome<T> {
        self.spend(1, at)?;
        self.depth.set(self.depth.get() + 1);
        let result = with_stack(work);
        self.depth.set(self.depth.get() - 1);
        result
    }

    /// The body of an applied definition, or the argument that a parameter stands for, with its environment.
    pub(super) fn unfold(&self, expr: &'a Expr, env: &Env<'a>) -> Option<(&'a Expr, Env<'a>)> {
        match &expr.kind {
            K::Apply(id, args, time) if self.as_unknown(expr, env).is_none() => {
                let def = &self.model.module.defs[*id];
                let thunk =
                    |arg| Rc::new(Thunk { argument: Some((arg, env.clone())), value: OnceCell::new() });
                let locals = def.params.iter().copied().zip(args.iter().map(thunk)).collect();
                Some((&def.body, Env { locals, is_primed: env.is_primed || *time == Time::Next }))
            }
            K::Local(local, time) => {
                let (argument, outer) =
                    env.locals.iter().rfind(|bound| bound.0 == *local)?.1.argument.as_ref()?;
                Some((argument, outer.primed(if env.is_primed { Time::Next } else { *time })))
            }
            _ => None,
        }
    }

    pub(super) fn value(&self, expr: &'a Expr, env: &Env<'a>) -> Outcome {
        self.nested(expr, || self.compute(expr, env))
    }

    pub(super) fn truth(&self, expr: &'a Expr, env: &Env<'a>) -> Outcome<bool> {
        if let Bool(truth) = self.value(expr, env)? { Ok(truth) } else { Err(expr.span) }
    }

    fn int(&self, expr: &'a Expr, env: &Env<'a>) -> Outcome<i64> {
        if let Int(number) = self.value(expr, env)? { Ok(number) } else { Err(expr.span) }
    }

    pub(super) fn elements(&self, expr: &'a Expr, env: &Env<'a>) -> Outcome<Vec<Value>> {
        if let Set(items) = self.value(expr, env)? { Ok(items) } else { Err(expr.span) }
    }

    fn pairs(&self, expr: &'a Expr, env: &Env<'a>) -> Outcome<Vec<(Value, Value)>> {
        if let Function(pairs) = self.value(expr, env)? { Ok(pairs) } else { Err(expr.span) }
    }

    fn compute(&self, expr: &'a Expr, env: &Env<'a>) -> Outcome {
        let (value, stuck) = (|e| self.value(e, env), expr.span);
        let (truth, int, elements) =
            (|e| self.truth(e, env), |e| self.int(e, env), |e| self.elements(e, env));
        let unchanged = |e| self.is_unchanged(e, env);
        if let Some(unknown) = self.as_unknown(expr, env) {
            return self.tried_value(unknown).ok_or(stuck);
        }
        Ok(match &expr.kind {
            K::Bool(truth) => Bool(*truth),
            K::Int(number) => Int(i64::try_from(*number).map_err(|_| stuck)?),
            K::Str(text) => Str(text.to_string()),
            K::Builtin(BuiltinSet::Boolean) => Set(vec![Bool(false), Bool(true)]),
            K::Constant(id, _) if self.model.module.model_values.contains(id) => {
                Value::Model(self.model.module.constants[*id].name.text.clone())
            }
            K::Variable(id, time) => {
                match self.states[usize::from(env.is_primed || *time == Time::Next)].get(id.index()) {
                    Some(Value::Symbolic(_)) | None => return Err(stuck),
                    Some(value) => value.clone(),
                }
            }
            K::Local(local, time) => {
                let thunk = &env.locals.iter().rfind(|bound| bound.0 == *local).ok_or(stuck)?.1;
                match (self.unfold(expr, env), thunk.value.get()) {
                    (Some((argument, env)), _) if env.is_primed || *time == Time::Next => {
                        self.value(argument, &env)?
                    }
                    (_, Some(known)) => known.clone(),
                    (Some((argument, env)), None) => {
                        let n_tried_reads = self.n_tried_reads.get();
                        let new = self.value(argument, &env)?;
                        // The values of a trial change as it backtracks.
                        if self.n_tried_reads.get() == n_tried_reads {
                            thunk.value.get_or_init(|| new.clone());
                        }
                        new
                    }
                    (None, None) => return Err(stuck),
                }
            }
            K::Apply(id, args, _) => match (self.model.module.defs[*id].builtin.as_deref(), &args[..]) {
                (Some("Functions!Size"), [set]) => Int(elements(set)?.len() as i64),
                (Some("TLC!ToString"), [arg]) => Str(value(arg)?.to_string()),
                (Some("SequencesExt!SetToSeq" | "Functions!InOrder"), [set]) => {
                    Value::sequence(elements(set)?)
                }
                _ => self.unfold(expr, env).map_or(Err(stuck), |(body, env)| self.value(body, &env))?,
            },
            K::Not(a) => Bool(!truth(a)?),
            K::And(items) => Bool(!any(items.iter().map(|item| truth(item).map(|holds| !holds)))?),
            K::Or(items) => Bool(any(items.iter().map(truth))?),
            K::Implies(a, b) => Bool(!truth(a)? || truth(b)?),
            K::Iff(a, b) => Bool(truth(a)? == truth(b)?),
            K::Equal(a, b) => Bool(value(a)? == value(b)?),
            K::If(condition, then, otherwise) => value(if truth(condition)? { then } else { otherwise })?,
            K::Quantifier(quantifier, binders, body) => {
                let wanted = *quantifier == Quantifier::Exists;
                let instances = self.bindings(binders, env, expr)?.into_iter();
                Bool(any(instances.map(|env| Ok(self.truth(body, &env)? == wanted)))? == wanted)
            }
            K::Choose(binder, body) => {
                for item in self.range(binder, env, expr)? {
                    if self.truth(body, &env.with(binder.local, item.clone()))? {
                        return Ok(item);
                    }
                }
                return Err(stuck);
            }
            K::In(item, set) => Bool(self.contains(set, env, &value(item)?)?),
            K::SubsetEq(a, b) => Bool(self.contains_all(b, env, &elements(a)?)?),
            K::SetEnum(items) => self.set(items.iter().map(value).collect::<Outcome<_>>()?),
            K::SetFilter(Binder { domain: Some(base), .. }, _)
            | K::Intersect(base, _)
            | K::Minus(base, _) => {
                let kept = elements(base)?
                    .into_iter()
                    .map(|item| Ok(self.contains(expr, env, &item)?.then_some(item)));
                Set(kept.filter_map(Result::transpose).collect::<Outcome<_>>()?)
            }
            K::SetMap(binders, body) => self.set(
                self.bindings(binders, env, expr)?
                    .iter()
                    .map(|env| self.value(body, env))
                    .collect::<Outcome<_>>()?,
            ),
            K::Union(a, b) => self.set([elements(a)?, elements(b)?].concat()),
            K::BigUnion(family) => {
                let members = elements(family)?
                    .into_iter()
                    .map(|set| if let Set(items) = set { Ok(items) } else { Err(stuck) });
                self.set(members.collect::<Outcome<Vec<_>>>()?.concat())
            }
            K::Powerset(base) => self.set(self.subsets(base, env)?),
            K::Range(low, high) => Set((int(low)?..=int(high)?)
                .map(|number| self.spend(1, expr).map(|()| Int(number)))
                .collect::<Outcome<_>>()?),
            K::RecordSet(_) | K::FunctionSet(..) | K::Product(_) => {
                let (keys, sets): (Vec<Value>, Vec<&Expr>) = self.components(expr, env)?.into_iter().unzip();
                let rows = self.product(sets.into_iter().map(elements).collect::<Outcome<_>>()?, expr)?;
                self.set(
                    rows.into_iter()
                        .map(|row| self.function(keys.iter().cloned().zip(row).collect()))
                        .collect(),
                )
            }
            K::Record(fields) => self.function(
                fields
                    .iter()
                    .map(|(name, e)| Ok((Str(name.text.clone()), value(e)?)))
                    .collect::<Outcome<_>>()?,
            ),
            K::Tuple(items) => Value::sequence(items.iter().map(value).collect::<Outcome<Vec<_>>>()?),
            K::Function(binder, body) => {
                let pair = |key: Value| Ok((key.clone(), self.value(body, &env.with(binder.local, key))?));
                Function(self.range(binder, env, expr)?.into_iter().map(pair).collect::<Outcome<_>>()?)
            }
            K::Index(function, key) => self.apply(function, env, value(key)?)?,
            K::Field(record, field) => self.apply(record, env, Str(field.text.clone()))?,
            K::Component(tuple, position, _) => self.apply(tuple, env, Int(*position as i64 + 1))?,
            K::Except(function, key, new) => self.update(function, &value(key)?, new, env)?,
            K::FieldUpdate(record, field, new) => self.update(record, &Str(field.text.clone()), new, env)?,
            K::Domain(function) => Set(self.pairs(function, env)?.into_iter().map(|pair| pair.0).collect()),
            K::IsFinite(set) => elements(set).map(|_| Bool(true))?,
            K::Cardinality(set) => Int(elements(set)?.len() as i64),
            K::Len(sequence) => Int(value(sequence)?.as_sequence().ok_or(stuck)?.len() as i64),
            K::Arithmetic(operator, a, b) => Int(arithmetic(*operator, int(a)?, int(b)?).ok_or(stuck)?),
            K::Negate(a) => Int(int(a)?.checked_neg().ok_or(stuck)?),
            K::Compare(Comparison::Less, a, b) => Bool(int(a)? < int(b)?),
            K::Compare(Comparison::LessEqual, a, b) => Bool(int(a)? <= int(b)?),
            K::Unchanged(a) => Bool(unchanged(a)?),
            K::ActionBox(action, subscript) => Bool(unchanged(subscript)? || truth(action)?),
            K::Temporal(TemporalOp::AngleAction, operands) => {
                Bool(truth(&operands[0])? && !unchanged(&operands[1])?)
            }
            K::Temporal(TemporalOp::Enabled, operands) if !env.is_primed => {
                Bool(self.enabled(&operands[0], None, &operands[1..], env)?)
            }
            _ => return Err(stuck),
        })
    }

    /// `UNCHANGED expr`. A tuple has changed if one component has, even if others have no next value.
    pub(super) fn is_unchanged(&self, expr: &'a Expr, env: &Env<'a>) -> Outcome<bool> {
        let primed = env.primed(Time::Next);
        let body = self.unfold(expr, env).filter(|_| self.as_unknown(expr, &primed).is_none());
        self.nested(expr, || match (&expr.kind, body) {
            (K::Tuple(items), _) => Ok(!any(items.iter().map(|item| Ok(!self.is_unchanged(item, env)?)))?),
            (K::Apply(_, args, _), Some((body, env))) if args.is_empty() => self.is_unchanged(body, &env),
            _ => Ok(self.value(expr, &primed)? == self.value(expr, env)?),
        })
    }

    pub(super) fn subsets(&self, set: &'a Expr, env: &Env<'a>) -> Outcome<Vec<Value>> {
        let choices = self.elements(set, env)?.into_iter().map(|item| vec![None, Some(item)]).collect();
        Ok(self
            .product(choices, set)?
            .into_iter()
            .map(|kept| Set(kept.into_iter().flatten().collect()))
            .collect())
    }

    /// `item \in set`, without building the set where its form allows that.
    fn contains(&self, set: &'a Expr, env: &Env<'a>, item: &Value) -> Outcome<bool> {
        let within = |part| self.contains(part, env, item);
        self.nested(set, || match (&set.kind, item) {
            (K::Builtin(BuiltinSet::Nat), _) => Ok(matches!(item, Int(0..))),
            (K::Builtin(BuiltinSet::Int), _) => Ok(matches!(item, Int(_))),
            (K::Builtin(BuiltinSet::String), _) => Ok(matches!(item, Str(_))),
            (K::Range(low, high), Int(number)) => {
                Ok((self.int(low, env)?..=self.int(high, env)?).contains(number))
            }
            (K::Union(a, b), _) => Ok(within(a)? || within(b)?),
            (K::Intersect(a, b), _) => Ok(within(a)? && within(b)?),
            (K::Minus(a, b), _) => Ok(within(a)? && !within(b)?),
            (K::SetFilter(binder @ Binder { local, domain: Some(base), .. }, condition), _) => {
                Ok(matches(binder, item)
                    && within(base)?
                    && self.truth(condition, &env.with(*local, item.clone()))?)
            }
            (K::Powerset(base), Set(items)) => self.contains_all(base, env, items),
            (K::SequenceSet(range), _) => {
                item.as_sequence().map_or(Ok(false), |items| self.contains_all(range, env, items))
            }
            (K::RecordSet(_) | K::FunctionSet(..) | K::Product(_), Function(pairs)) => {
                let components = self.components(set, env)?;
                let is_outside =
                    |(key, range): &(Value, &'a Expr)| match pairs.iter().find(|pair| pair.0 == *key) {
                        Some((_, value)) => self.contains(range, env, value).map(|is_inside| !is_inside),
                        None => Ok(true),
                    };
                Ok(components.len() == pairs.len() && !any(components.iter().map(is_outside))?)
            }
            (K::Range(..) | K::Powerset(_) | K::RecordSet(_) | K::FunctionSet(..) | K::Product(_), _) => {
                Ok(false)
            }
            _ => match self.unfold(set, env) {
                Some((body, env)) => self.contains(body, &env, item),
                None => Ok(self.elements(set, env)?.contains(item)),
            },
        })
    }

    fn contains_all<'v>(
        &self,
        set: &'a Expr,
        env: &Env<'a>,
        items: impl IntoIterator<Item = &'v Value>,
    ) -> Outcome<bool> {
        Ok(!any(items.into_iter().map(|item| Ok(!self.contains(set, env, item)?)))?)
    }

    /// The keys of the functions in a set of functions, records or tuples, each with the set of its values.
    fn components(&self, set: &'a Expr, env: &Env<'a>) -> Outcome<Vec<(Value, &'a Expr)>> {
        Ok(match &set.kind {
            K::RecordSet(fields) => {
                fields.iter().map(|(name, range)| (Str(name.text.clone()), range)).collect()
            }
            K::FunctionSet(domain, range) => {
                self.elements(domain, env)?.into_iter().map(|key| (key, range)).collect()
            }
            K::Product(ranges) => (1..).map(Int).zip(ranges).collect(),
            _ => return Err(set.span),
        })
    }

    /// `function[key]`. A function constructor is applied without building it, which gives recursive
    /// functions a value.
    fn apply(&self, function: &'a Expr, env: &Env<'a>, key: Value) -> Outcome {
        self.nested(function, || match (&function.kind, self.unfold(function, env)) {
            (K::Function(binder @ Binder { local, domain: Some(domain), .. }, body), _)
                if matches(binder, &key) && self.contains(domain, env, &key)? =>
            {
                self.value(body, &env.with(*local, key))
            }
            (K::Apply(id, ..), Some((body, env))) if self.model.module.defs[*id].builtin.is_none() => {
                self.apply(body, &env, key)
            }
            _ => self
                .pairs(function, env)?
                .into_iter()
                .find(|pair| pair.0 == key)
                .map(|pair| pair.1)
                .ok_or(function.span),
        })
    }

    fn update(&self, function: &'a Expr, key: &Value, new: &'a Expr, env: &Env<'a>) -> Outcome {
        let mut pairs = self.pairs(function, env)?;
        if let Some(pair) = pairs.iter_mut().find(|pair| pair.0 == *key) {
            pair.1 = self.value(new, env)?;
        }
        Ok(Function(pairs))
    }

    /// The values of a bound variable.
    fn range(&self, binder: &'a Binder, env: &Env<'a>, at: &Expr) -> Outcome<Vec<Value>> {
        let mut members = self.elements(binder.domain.as_ref().ok_or(at.span)?, env)?;
        members.retain(|member| matches(binder, member));
        Ok(members)
    }

    /// One environment for each way to bind the names.
    pub(super) fn bindings(&self, binders: &'a [Binder], env: &Env<'a>, at: &Expr) -> Outcome<Vec<Env<'a>>> {
        let domains = binders.iter().map(|binder| self.range(binder, env, at));
        let bind = |row: Vec<Value>| {
            binders.iter().zip(row).fold(env.clone(), |env, (binder, value)| env.with(binder.local, value))
        };
        Ok(self.product(domains.collect::<Outcome<_>>()?, at)?.into_iter().map(bind).collect())
    }

    fn product<T: Clone>(&self, factors: Vec<Vec<T>>, at: &Expr) -> Outcome<Vec<Vec<T>>> {
        factors.into_iter().try_fold(vec![Vec::new()], |rows: Vec<Vec<T>>, factor| {
            self.spend(rows.len() * factor.len() * 4, at)?;
            Ok(rows
                .iter()
                .flat_map(|row| factor.iter().map(|item| [&row[..], std::slice::from_ref(item)].concat()))
                .collect())
        })
    }

    fn set(&self, mut items: Vec<Value>) -> Value {
        items.sort_by(|a, b| self.compare(a, b));
        items.dedup();
        Set(items)
    }

    fn function(&self, mut pairs: Vec<(Value, Value)>) -> Value {
        pairs.sort_by(|a, b| self.compare(&a.0, &b.0));
        Function(pairs)
    }

    /// TLC's order, which decides `CHOOSE`.
    fn compare(&self, a: &Value, b: &Value) -> Ordering {
        let symbols = &self.model.heap.symbols;
        let rank = |value: &Value| match value {
            Value::Model(name) => (0, symbols.model_values.get_index_of(name).unwrap_or(usize::MAX)),
            Str(text) => (1, symbols.strings.get_index_of(text).unwrap_or(usize::MAX)),
            Bool(_) => (2, 0),
            Int(_) => (3, 0),
            Function(pairs) => (4, pairs.len()),
            Set(items) => (5, items.len()),
            Value::Symbolic(_) => (6, 0),
        };
        let first_difference = |pairs: &mut dyn Iterator<Item = (&Value, &Value)>| {
            pairs.map(|(a, b)| self.compare(a, b)).find(|order| order.is_ne()).unwrap_or(Ordering::Equal)
        };
        rank(a).cmp(&rank(b)).then_with(|| match (a, b) {
            (Set(left), Set(right)) => first_difference(&mut left.iter().zip(right)),
            (Function(left), Function(right)) => {
                let both = || left.iter().zip(right);
                first_difference(
                    &mut both().map(|(a, b)| (&a.0, &b.0)).chain(both().map(|(a, b)| (&a.1, &b.1))),
                )
            }
            _ => a.cmp(b),
        })
    }
}

/// Whether a bound variable takes a member of its set. A pattern takes only the tuples of its length.
fn matches(binder: &Binder, member: &Value) -> bool {
    binder.arity.is_none_or(|arity| member.as_sequence().is_some_and(|items| items.len() == arity))
}

/// A disjunction: true if any operand is, even if others have no value.
pub(super) fn any(operands: impl Iterator<Item = Outcome<bool>>) -> Outcome<bool> {
    let mut result = Ok(false);
    for operand in operands {
        if operand == Ok(true) {
            return operand;
        }
        result = result.and(operand);
    }
    result
}

fn arithmetic(operator: Arithmetic, a: i64, b: i64) -> Option<i64> {
    match operator {
        Arithmetic::Add => a.checked_add(b),
        Arithmetic::Subtract => a.checked_sub(b),
        Arithmetic::Multiply => a.checked_mul(b),
        Arithmetic::Divide if b < 0 => a.checked_neg()?.checked_div_euclid(b.checked_neg()?),
        Arithmetic::Divide => a.checked_div_euclid(b),
        Arithmetic::Modulo => (b > 0).then(|| a.rem_euclid(b)),
        Arithmetic::Power => a.checked_pow(u32::try_from(b).ok()?).filter(|_| (a, b) != (0, 0)),
    }
}
