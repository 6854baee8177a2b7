//! Evaluates small constant expressions without sorts, with TLC's rules for model values.
//!
//! Invariant: an expression that is too large, ill defined or of another form has no value.
#![allow(clippy::wildcard_enum_match_arm, reason = "all other forms have no value here")]

use std::collections::BTreeMap;
use std::fmt;

use lang::resolved::{Binder, Expr, ExprKind as K, LocalId, Module};
use lang::typed::{Arithmetic, BuiltinSet, Comparison, Quantifier};

/// How many subexpressions are evaluated at most, and how deep.
const FUEL: usize = 1_000_000;
const MAX_DEPTH: usize = 100;

/// A finite value. Evaluation gives sets and functions in ascending order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::model) enum Value {
    Bool(bool),
    Int(i64),
    Str(String),
    Model(String),
    Set(Vec<Value>),
    Function(Vec<(Value, Value)>),
    /// An infinite set, by its name.
    #[expect(dead_code, reason = "only the model checker evaluates infinite sets")]
    Symbolic(String),
}

/// The name of the `idx`-th model value in a module that has no other names of the user's.
pub(super) fn model_value_name(idx: usize) -> String {
    format!("ModelValueNumber{idx}")
}

impl Value {
    /// The value as TLA+, each model value being named by its position in `model_values`.
    pub(super) fn to_tla(&self, model_values: &mut Vec<String>) -> String {
        self.render(&mut |name| {
            let known = model_values.iter().position(|known| known == name);
            model_value_name(known.unwrap_or_else(|| {
                model_values.push(name.to_owned());
                model_values.len() - 1
            }))
        })
    }

    fn render(&self, model_value: &mut dyn FnMut(&str) -> String) -> String {
        match self {
            Self::Bool(truth) => lang::config::Value::Bool(*truth).to_string(),
            Self::Int(number) => number.to_string(),
            Self::Str(text) => lang::config::Value::Str(text.clone()).to_string(),
            Self::Model(name) => model_value(name),
            Self::Symbolic(text) => text.clone(),
            Self::Set(items) => format!(
                "{{{}}}",
                items.iter().map(|it| it.render(model_value)).collect::<Vec<_>>().join(", ")
            ),
            Self::Function(pairs) if pairs.is_empty() => "<<>>".to_owned(),
            Self::Function(pairs) => {
                let pairs = pairs
                    .iter()
                    .map(|(from, to)| format!("{} :> {}", from.render(model_value), to.render(model_value)));
                format!("({})", pairs.collect::<Vec<_>>().join(" @@ "))
            }
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.render(&mut str::to_owned))
    }
}

/// The value of an expression whose only constants are model values.
pub(super) fn evaluate(module: &Module, expr: &Expr) -> Option<Value> {
    Evaluator { module, locals: BTreeMap::new(), fuel: FUEL, depth: 0 }.value(expr)
}

struct Evaluator<'m> {
    module: &'m Module,
    locals: BTreeMap<LocalId, Value>,
    fuel: usize,
    depth: usize,
}

fn set_of(mut items: Vec<Value>) -> Value {
    items.sort();
    items.dedup();
    Value::Set(items)
}

impl Evaluator<'_> {
    fn value(&mut self, expr: &Expr) -> Option<Value> {
        self.fuel = self.fuel.checked_sub(1).filter(|_| self.depth < MAX_DEPTH)?;
        self.depth += 1;
        let value = self.compute(expr);
        self.depth -= 1;
        value
    }

    fn compute(&mut self, expr: &Expr) -> Option<Value> {
        Some(match &expr.kind {
            K::Bool(truth) => Value::Bool(*truth),
            K::Int(number) => Value::Int(i64::try_from(*number).ok()?),
            K::Str(text) => Value::Str(text.to_string()),
            K::Builtin(BuiltinSet::Boolean) => set_of(vec![Value::Bool(false), Value::Bool(true)]),
            K::Local(id, _) => self.locals.get(id)?.clone(),
            K::Constant(id, _) if self.module.model_values.contains(id) => {
                Value::Model(self.module.constants[*id].name.text.clone())
            }
            K::Apply(def, args, _) => {
                let def = &self.module.defs[*def];
                let args = self.values(args)?;
                let outer = self.locals.clone();
                self.locals.extend(def.params.iter().copied().zip(args));
                let value = self.value(&def.body);
                self.locals = outer;
                value?
            }
            K::Not(inner) => Value::Bool(!self.truth(inner)?),
            K::And(items) => {
                Value::Bool(items.iter().try_fold(true, |all, it| Some(all && self.truth(it)?))?)
            }
            K::Or(items) => {
                Value::Bool(items.iter().try_fold(false, |any, it| Some(any || self.truth(it)?))?)
            }
            K::Equal(left, right) => Value::Bool(self.value(left)? == self.value(right)?),
            K::If(test, then, otherwise) => {
                let branch = if self.truth(test)? { then } else { otherwise };
                self.value(branch)?
            }
            K::Quantifier(quantifier, binders, body) => {
                let decisive = *quantifier == Quantifier::Exists;
                let truths = self.for_each(binders, body)?;
                let is_boolean = truths.iter().all(|(_, it)| matches!(it, Value::Bool(_)));
                is_boolean.then(|| {
                    Value::Bool(truths.iter().any(|(_, it)| *it == Value::Bool(decisive)) == decisive)
                })?
            }
            K::In(element, set) => {
                let element = self.value(element)?;
                Value::Bool(self.contains(set, &element)?)
            }
            K::SubsetEq(left, right) => {
                let items = self.set(left)?;
                Value::Bool(self.contains_all(right, &items)?)
            }
            K::SetEnum(items) => set_of(self.values(items)?),
            K::SetMap(binders, body) => {
                set_of(self.for_each(binders, body)?.into_iter().map(|(_, it)| it).collect())
            }
            K::SetFilter(binder, body) => {
                let pairs = self.for_each(std::slice::from_ref(binder), body)?;
                let is_boolean = pairs.iter().all(|(_, it)| matches!(it, Value::Bool(_)));
                is_boolean.then(|| {
                    set_of(
                        pairs
                            .into_iter()
                            .filter(|(_, it)| *it == Value::Bool(true))
                            .map(|(it, _)| it)
                            .collect(),
                    )
                })?
            }
            K::Union(left, right) => set_of([self.set(left)?, self.set(right)?].concat()),
            K::Intersect(left, right) | K::Minus(left, right) => {
                let (left, right) = (self.set(left)?, self.set(right)?);
                let is_kept = matches!(expr.kind, K::Intersect(..));
                set_of(left.into_iter().filter(|it| right.contains(it) == is_kept).collect())
            }
            K::Range(low, high) => {
                let (low, high) = (self.int(low)?, self.int(high)?);
                (high.checked_sub(low)? < 10_000)
                    .then(|| Value::Set((low..=high).map(Value::Int).collect()))?
            }
            K::Tuple(items) => Value::Function((1..).map(Value::Int).zip(self.values(items)?).collect()),
            K::Function(binder, body) => Value::Function(self.for_each(std::slice::from_ref(binder), body)?),
            K::Index(function, arg) => {
                let arg = self.value(arg)?;
                self.function(function)?.into_iter().find(|(from, _)| *from == arg)?.1
            }
            K::Domain(function) => {
                set_of(self.function(function)?.into_iter().map(|(from, _)| from).collect())
            }
            K::IsFinite(set) => self.set(set).map(|_| Value::Bool(true))?,
            K::Cardinality(set) => Value::Int(i64::try_from(self.set(set)?.len()).ok()?),
            K::Negate(inner) => Value::Int(self.int(inner)?.checked_neg()?),
            K::Arithmetic(Arithmetic::Add, left, right) => {
                Value::Int(self.int(left)?.checked_add(self.int(right)?)?)
            }
            K::Arithmetic(Arithmetic::Subtract, left, right) => {
                Value::Int(self.int(left)?.checked_sub(self.int(right)?)?)
            }
            K::Arithmetic(Arithmetic::Multiply, left, right) => {
                Value::Int(self.int(left)?.checked_mul(self.int(right)?)?)
            }
            K::Compare(Comparison::Less, left, right) => Value::Bool(self.int(left)? < self.int(right)?),
            K::Compare(Comparison::LessEqual, left, right) => {
                Value::Bool(self.int(left)? <= self.int(right)?)
            }
            _ => return None,
        })
    }

    /// Membership, without enumerating sets that may be infinite.
    fn contains(&mut self, set: &Expr, element: &Value) -> Option<bool> {
        Some(match (&set.kind, element) {
            (K::Builtin(BuiltinSet::Nat), Value::Int(number)) => *number >= 0,
            (K::Builtin(BuiltinSet::Int), Value::Int(_))
            | (K::Builtin(BuiltinSet::String), Value::Str(_)) => true,
            (K::Builtin(_) | K::Powerset(_) | K::FunctionSet(..), Value::Model(_)) => false,
            (K::Apply(def, args, _), _) if args.is_empty() && !self.module.defs[*def].recursive => {
                self.contains(&self.module.defs[*def].body, element)?
            }
            (K::Powerset(base), Value::Set(items)) => self.contains_all(base, items)?,
            (K::FunctionSet(domain, range), Value::Function(pairs)) => {
                let (from, to): (Vec<Value>, Vec<Value>) = pairs.iter().cloned().unzip();
                self.set(domain)? == from && self.contains_all(range, &to)?
            }
            _ => self.set(set)?.contains(element),
        })
    }

    fn contains_all(&mut self, set: &Expr, items: &[Value]) -> Option<bool> {
        items.iter().try_fold(true, |all, item| Some(all && self.contains(set, item)?))
    }

    /// The value of `body` for each choice of the bound variables, with the value of the last of them.
    fn for_each(&mut self, binders: &[Binder], body: &Expr) -> Option<Vec<(Value, Value)>> {
        let (first, rest) = binders.split_first()?;
        let mut results = Vec::new();
        for item in self.set(first.domain.as_ref()?)? {
            self.locals.insert(first.local, item.clone());
            if rest.is_empty() {
                results.push((item, self.value(body)?));
            } else {
                results.extend(self.for_each(rest, body)?);
            }
        }
        Some(results)
    }

    fn values(&mut self, exprs: &[Expr]) -> Option<Vec<Value>> {
        exprs.iter().map(|expr| self.value(expr)).collect()
    }

    fn truth(&mut self, expr: &Expr) -> Option<bool> {
        if let Value::Bool(truth) = self.value(expr)? { Some(truth) } else { None }
    }

    fn int(&mut self, expr: &Expr) -> Option<i64> {
        if let Value::Int(number) = self.value(expr)? { Some(number) } else { None }
    }

    fn set(&mut self, expr: &Expr) -> Option<Vec<Value>> {
        if let Value::Set(items) = self.value(expr)? { Some(items) } else { None }
    }

    fn function(&mut self, expr: &Expr) -> Option<Vec<(Value, Value)>> {
        if let Value::Function(pairs) = self.value(expr)? { Some(pairs) } else { None }
    }
}
