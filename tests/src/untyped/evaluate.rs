//! Evaluates expressions in one model under the untyped semantics of TLA+.
//!
//! Invariants: the evaluator reads the tree before sort inference and shares no code with the prover or with
//! `eval`. Every result is correct for the model; if only some members of a set can be enumerated, there is a
//! result only if one of them decides it. As in TLAPS, a value `v` that is used as a formula
//! means `v = TRUE`.

use std::collections::BTreeMap;

use lang::ids::IdVec;
use lang::resolved::{Binder, DefId, Expr, ExprKind, LocalId, Module};
use lang::typed::{Arithmetic, Comparison, ConstantId, Quantifier, TemporalOp, Time};

use super::model::{Slot, UntypedModel};
use super::value::{EvalResult, Undecided, Value};

/// Maximum number of expressions evaluated for one formula.
const STEPS: u32 = 60_000;
/// Maximum nesting depth of definitions.
const DEPTH: u32 = 150;

/// The state in which an expression is evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    /// The number of the state.
    pub state: usize,
    /// Whether variables refer to the following state.
    pub is_next: bool,
}

impl Moment {
    /// The first state.
    pub const FIRST: Self = Self { state: 0, is_next: false };

    /// The same position, under a prime.
    #[must_use]
    pub fn next(self) -> Self {
        Self { is_next: true, ..self }
    }
}

/// An evaluator for a module in one model.
pub struct Evaluator<'m> {
    /// The module.
    pub module: &'m Module,
    /// The model.
    pub model: UntypedModel,
    /// The values of bound variables and parameters.
    locals: IdVec<LocalId, Option<EvalResult<Value>>>,
    steps: u32,
    depth: u32,
}

impl<'m> Evaluator<'m> {
    /// An evaluator of a module.
    pub fn new(module: &'m Module, world: UntypedModel) -> Self {
        let locals = module.locals.ids().map(|_| None).collect();
        Self { module, model: world, locals, steps: 0, depth: 0 }
    }

    /// Evaluates a top-level formula with a fresh evaluation budget.
    pub fn evaluate_formula(&mut self, formula: &Expr, at: Moment) -> EvalResult<bool> {
        self.steps = 0;
        self.truth(formula, at)
    }

    /// Whether a formula is true.
    pub fn truth(&mut self, formula: &Expr, at: Moment) -> EvalResult<bool> {
        let value = self.value(formula, at)?;
        UntypedModel::truth(&value)
    }

    /// Runs `work` with `local` bound to `value`.
    pub fn with<T>(
        &mut self,
        local: LocalId,
        value: EvalResult<Value>,
        work: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let before = self.locals[local].replace(value);
        let done = work(self);
        self.locals[local] = before;
        done
    }

    /// Runs `work` with the parameters of a definition bound to these arguments.
    pub fn inside<T>(
        &mut self,
        def: DefId,
        args: &[Expr],
        at: Moment,
        work: impl FnOnce(&mut Self, &'m Expr) -> EvalResult<T>,
    ) -> EvalResult<T> {
        let module = self.module;
        let def = &module.defs[def];
        if self.depth >= DEPTH {
            return Err(Undecided("the recursion limit"));
        }
        let args: Vec<EvalResult<Value>> = args.iter().map(|arg| self.value(arg, at)).collect();
        let mut before = Vec::new();
        for (param, value) in def.params.iter().zip(args) {
            before.push(self.locals[*param].replace(value));
        }
        self.depth += 1;
        let done = work(self, &def.body);
        self.depth -= 1;
        for (param, value) in def.params.iter().zip(before) {
            self.locals[*param] = value;
        }
        done
    }

    /// The values that a bound variable ranges over, and whether the list is complete.
    pub fn range(&mut self, binder: &Binder, at: Moment) -> EvalResult<(Vec<Value>, bool)> {
        let Some(domain) = &binder.domain else { return Ok((self.model.pool.clone(), false)) };
        let mut members = self.value(domain, at)?.members()?;
        if let Some(arity) = binder.arity {
            let arity = i64::try_from(arity).ok();
            members.items.retain(|item| item.length() == arity);
        }
        Ok((members.items, members.is_complete))
    }

    /// Evaluates a universal quantifier if `wanted` is true, and an existential one otherwise.
    fn quantified(
        &mut self,
        binders: &[Binder],
        body: &Expr,
        ranges: &[EvalResult<(Vec<Value>, bool)>],
        wanted: bool,
        at: Moment,
    ) -> EvalResult<bool> {
        let (Some((binder, binders)), Some((range, ranges))) = (binders.split_first(), ranges.split_first())
        else {
            return self.truth(body, at);
        };
        let (items, are_all) = range.clone()?;
        let mut result = if are_all {
            Ok(wanted)
        } else {
            Err(Undecided("a quantifier over a set too large to enumerate"))
        };
        for item in items {
            match self.with(binder.local, Ok(item), |this| this.quantified(binders, body, ranges, wanted, at))
            {
                Ok(truth) if truth != wanted => return Ok(truth),
                Ok(_) => {}
                Err(open) => result = Err(open),
            }
        }
        result
    }

    /// Evaluates a conjunction if `wanted` is true, and a disjunction otherwise.
    fn junction(&mut self, items: &[Expr], wanted: bool, at: Moment) -> EvalResult<bool> {
        let mut result = Ok(wanted);
        for item in items {
            match self.truth(item, at) {
                Ok(truth) if truth != wanted => return Ok(truth),
                Ok(_) => {}
                Err(open) => result = Err(open),
            }
        }
        result
    }

    /// `CHOOSE x : p`
    fn choose(&mut self, binder: &Binder, body: &Expr, at: Moment) -> EvalResult<Value> {
        // The only member may be an infinite set, which no value can hold.
        if let (Some(ExprKind::SetEnum(members)), ExprKind::Bool(true), None) =
            (binder.domain.as_ref().map(|it| &it.kind), &body.kind, binder.arity)
            && let [only] = &members[..]
        {
            return self.value(only, at);
        }
        let (mut items, are_all) = match self.candidates(binder.local, body, at) {
            Some(found) => (found?, true),
            None => self.range(binder, at)?,
        };
        if let Some(domain) = &binder.domain {
            let domain = self.value(domain, at)?;
            if !are_all {
                items.clone_from(&self.model.pool);
            }
            let mut kept = Vec::new();
            for item in items {
                if domain.has(&item)? {
                    kept.push(item);
                }
            }
            items = kept;
        }
        items.sort_by_cached_key(|item| self.model.rank(item));
        for item in items {
            if self.with(binder.local, Ok(item.clone()), |this| this.truth(body, at))? {
                return Ok(item);
            }
        }
        if are_all {
            self.model.unspecified("CHOOSE", &[])
        } else {
            Err(Undecided("a choice among all values"))
        }
    }

    /// The only values that can satisfy the predicate of a `CHOOSE`, if it lists them, as in
    /// `x = 1 \/ x = 2`.
    #[expect(clippy::wildcard_enum_match_arm, reason = "other forms do not list candidates")]
    fn candidates(&mut self, local: LocalId, body: &Expr, at: Moment) -> Option<EvalResult<Vec<Value>>> {
        let is_it = |expr: &Expr| matches!(expr.kind, ExprKind::Local(found, _) if found == local);
        match &body.kind {
            ExprKind::Bool(false) => Some(Ok(Vec::new())),
            ExprKind::Equal(a, b) | ExprKind::Equal(b, a) if is_it(a) && !mentions(b, local) => {
                Some(self.value(b, at).map(|value| vec![value]))
            }
            // A predicate that is false for every value has no candidates, even if parts of it cannot be
            // evaluated.
            ExprKind::And(items)
                if items.iter().any(|item| !mentions(item, local) && self.truth(item, at) == Ok(false)) =>
            {
                Some(Ok(Vec::new()))
            }
            ExprKind::And(items) => items.iter().find_map(|item| self.candidates(local, item, at)),
            ExprKind::Or(items) => {
                let parts = items.iter().map(|item| self.candidates(local, item, at));
                let parts: Option<Vec<EvalResult<Vec<Value>>>> = parts.collect();
                Some(parts?.into_iter().collect::<EvalResult<Vec<_>>>().map(|parts| parts.concat()))
            }
            _ => None,
        }
    }

    /// `f[x]`
    #[expect(clippy::wildcard_enum_match_arm, reason = "non-functions share one case")]
    fn apply(&self, function: &Value, argument: &Value) -> EvalResult<Value> {
        match function {
            Value::Function(pairs) => match pairs.get(argument) {
                Some(value) => Ok(value.clone()),
                None => self.model.unspecified("[]", &[function, argument]),
            },
            Value::Text(_) => Err(Undecided("a string as a sequence")),
            _ => self.model.unspecified("[]", &[function, argument]),
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "non-functions share one case")]
    fn domain(&self, function: &Value) -> EvalResult<Value> {
        match function {
            Value::Function(pairs) => Value::set(pairs.keys().cloned()),
            Value::Text(_) => Err(Undecided("a string as a sequence")),
            _ => self.model.unspecified("DOMAIN", &[function]),
        }
    }

    /// `[f EXCEPT ![x] = e]`
    fn except(&mut self, function: &Expr, argument: &Value, value: &Expr, at: Moment) -> EvalResult<Value> {
        let function = self.value(function, at)?;
        let Value::Function(pairs) = &function else {
            return Err(Undecided("`EXCEPT` of a non-function"));
        };
        if !pairs.contains_key(argument) {
            return Ok(function);
        }
        let value = self.value(value, at)?;
        Value::function(
            pairs
                .iter()
                .map(|(key, old)| (key.clone(), if key == argument { value.clone() } else { old.clone() })),
        )
    }

    fn arithmetic(&self, op: Arithmetic, a: &Value, b: &Value) -> EvalResult<Value> {
        let (Value::Number(x), Value::Number(y)) = (a, b) else {
            return self.model.unspecified(&format!("{op:?}"), &[a, b]);
        };
        let (x, y) = (*x, *y);
        let result = match op {
            Arithmetic::Add => x.checked_add(y),
            Arithmetic::Subtract => x.checked_sub(y),
            Arithmetic::Multiply => x.checked_mul(y),
            Arithmetic::Divide if y > 0 => x.checked_div_euclid(y),
            Arithmetic::Modulo if y > 0 => x.checked_rem_euclid(y),
            Arithmetic::Divide | Arithmetic::Modulo => {
                return self.model.unspecified(&format!("{op:?}"), &[a, b]);
            }
            Arithmetic::Power if x == 0 && y == 0 => return self.model.unspecified("^", &[a, b]),
            Arithmetic::Power => u32::try_from(y).ok().and_then(|y| x.checked_pow(y)),
        };
        result.map(Value::Number).ok_or(Undecided("a number that is too large, or none"))
    }

    /// `e' = e`
    #[expect(clippy::wildcard_enum_match_arm, reason = "other forms are compared as a whole")]
    fn unchanged(&mut self, expr: &Expr, at: Moment) -> EvalResult<bool> {
        // A tuple is unchanged if its components are; one changed component decides the result.
        match &expr.kind {
            ExprKind::Tuple(items) => super::value::all(items, |item| self.unchanged(item, at)),
            ExprKind::Apply(def, args, _) => {
                let module = self.module;
                if args.is_empty() {
                    return self.unchanged(&module.defs[*def].body, at);
                }
                self.value(expr, at)?.same(&self.value(expr, at.next())?)
            }
            _ => self.value(expr, at)?.same(&self.value(expr, at.next())?),
        }
    }

    /// Evaluates `[]formula` if `wanted` is true, and `<>formula` otherwise. The last state stutters forever.
    fn always(&mut self, formula: &Expr, at: Moment, wanted: bool) -> EvalResult<bool> {
        let mut result = Ok(wanted);
        for state in at.state..self.model.n_states() {
            match self.truth(formula, Moment { state, is_next: false }) {
                Ok(truth) if truth != wanted => return Ok(truth),
                Ok(_) => {}
                Err(open) => result = Err(open),
            }
        }
        result
    }

    /// The value of an expression.
    #[expect(clippy::wildcard_enum_match_arm, reason = "operands of other kinds share one case")]
    pub fn value(&mut self, expr: &Expr, at: Moment) -> EvalResult<Value> {
        self.steps += 1;
        if self.steps > STEPS {
            return Err(Undecided("the evaluation budget"));
        }
        let both = |this: &mut Self, a: &Expr, b: &Expr| Ok((this.value(a, at)?, this.value(b, at)?));
        let evaluated = match &expr.kind {
            ExprKind::Error | ExprKind::Unsupported(_) => return Err(Undecided("an unsupported expression")),
            ExprKind::Bool(truth) => Ok(*truth),
            ExprKind::Int(number) => {
                return i64::try_from(*number)
                    .map(Value::Number)
                    .map_err(|_| Undecided("a number that is too large"));
            }
            ExprKind::Str(text) => return Ok(Value::Text(text.clone())),
            ExprKind::Builtin(set) => return Ok(Value::builtin(*set)),
            ExprKind::Local(local, _) => {
                return self.locals[*local].clone().unwrap_or(Err(Undecided("a name out of scope")));
            }
            ExprKind::Constant(id, args) if args.is_empty() => return self.model.value(Slot::Constant(*id)),
            ExprKind::Constant(id, args) => {
                let args = args.iter().map(|arg| self.value(arg, at)).collect::<EvalResult<Vec<_>>>()?;
                let args: Vec<&Value> = args.iter().collect();
                return self.model.applied(*id, &args);
            }
            ExprKind::Variable(id, time) => {
                let is_next = at.is_next || *time == Time::Next;
                let state = self.model.state(at.state + usize::from(is_next));
                return self.model.value(Slot::Variable(*id, state));
            }
            ExprKind::Apply(def, args, time) => {
                let inner = if *time == Time::Next { at.next() } else { at };
                return self.inside(*def, args, at, |this, body| this.value(body, inner));
            }
            ExprKind::Not(a) => self.truth(a, at).map(|truth| !truth),
            ExprKind::And(items) => self.junction(items, true, at),
            ExprKind::Or(items) => self.junction(items, false, at),
            ExprKind::Implies(a, b) => match self.truth(a, at) {
                Ok(false) => Ok(true),
                Ok(true) => self.truth(b, at),
                Err(open) => {
                    if self.truth(b, at) == Ok(true) {
                        Ok(true)
                    } else {
                        Err(open)
                    }
                }
            },
            ExprKind::Iff(a, b) => Ok(self.truth(a, at)? == self.truth(b, at)?),
            ExprKind::Equal(a, b) => {
                let (a, b) = both(self, a, b)?;
                a.same(&b)
            }
            ExprKind::If(c, a, b) => {
                let chosen = if self.truth(c, at)? { a } else { b };
                return self.value(chosen, at);
            }
            ExprKind::Quantifier(quantifier, binders, body) => {
                if *quantifier == Quantifier::Forall
                    && let Some((constant, set)) = results_in(binders, body)
                    && let Some(results) = self.model.results(constant).map(<[Value]>::to_vec)
                {
                    let set = self.value(set, at)?;
                    return super::value::all(&results, |result| set.has(result)).map(Value::Truth);
                }
                let ranges: Vec<_> = binders.iter().map(|binder| self.range(binder, at)).collect();
                // With an empty range the result does not depend on the other sets.
                if ranges.iter().any(|range| matches!(range, Ok((items, true)) if items.is_empty())) {
                    Ok(*quantifier == Quantifier::Forall)
                } else {
                    self.quantified(binders, body, &ranges, *quantifier == Quantifier::Forall, at)
                }
            }
            ExprKind::Choose(binder, body) => return self.choose(binder, body, at),
            ExprKind::In(a, set) => {
                let (a, set) = both(self, a, set)?;
                set.has(&a)
            }
            ExprKind::SubsetEq(a, b) => {
                let (a, b) = both(self, a, b)?;
                a.is_subset_of(&b)
            }
            ExprKind::SetEnum(items) => {
                return Value::set(
                    items.iter().map(|item| self.value(item, at)).collect::<EvalResult<Vec<_>>>()?,
                );
            }
            ExprKind::SetFilter(binder, body) => {
                let (items, true) = self.range(binder, at)? else {
                    return Err(Undecided("a part of a large set"));
                };
                let mut kept = Vec::new();
                for item in items {
                    if self.with(binder.local, Ok(item.clone()), |this| this.truth(body, at))? {
                        kept.push(item);
                    }
                }
                return Value::set(kept);
            }
            ExprKind::SetMap(binders, body) => {
                let mut found = Vec::new();
                self.mapped(binders, body, at, &mut found)?;
                return Value::set(found);
            }
            ExprKind::Union(a, b) => return both(self, a, b).and_then(|(a, b)| Value::union(a, b)),
            ExprKind::Intersect(a, b) => {
                return both(self, a, b).and_then(|(a, b)| Value::intersection(a, b));
            }
            ExprKind::Minus(a, b) => return both(self, a, b).and_then(|(a, b)| Value::difference(a, b)),
            ExprKind::Powerset(a) => return self.value(a, at).and_then(Value::subsets),
            ExprKind::BigUnion(a) => {
                let members = self.value(a, at)?.members()?;
                if !members.is_complete {
                    return Err(Undecided("the union of too many sets"));
                }
                return members.items.into_iter().try_fold(Value::set([])?, Value::union);
            }
            ExprKind::Range(a, b) => {
                let (Value::Number(a), Value::Number(b)) = both(self, a, b)? else {
                    return Err(Undecided("a range with non-integer bounds"));
                };
                if b.saturating_sub(a) > 200 {
                    return Err(Undecided("a long range"));
                }
                return Value::set((a..=b).map(Value::Number));
            }
            ExprKind::RecordSet(fields) => {
                return Value::fields(self.fields(fields, at)?);
            }
            ExprKind::Record(fields) => return Value::function(self.fields(fields, at)?),
            ExprKind::FunctionSet(a, b) => return both(self, a, b).and_then(|(a, b)| Value::functions(a, b)),
            ExprKind::Product(sets) => {
                let sets = sets.iter().map(|set| self.value(set, at)).collect::<EvalResult<Vec<_>>>()?;
                return Value::fields((1..).map(Value::Number).zip(sets).collect());
            }
            ExprKind::Tuple(items) => {
                return Value::tuple(
                    items.iter().map(|item| self.value(item, at)).collect::<EvalResult<Vec<_>>>()?,
                );
            }
            ExprKind::Field(a, name) => {
                let a = self.value(a, at)?;
                return self.apply(&a, &Value::text(&name.text));
            }
            ExprKind::Component(a, index, _) => {
                let (a, index) = (self.value(a, at)?, i64::try_from(index + 1).unwrap_or(i64::MAX));
                return self.apply(&a, &Value::Number(index));
            }
            ExprKind::FieldUpdate(a, name, value) => {
                return self.except(a, &Value::text(&name.text), value, at);
            }
            ExprKind::Except(a, argument, value) => {
                let argument = self.value(argument, at)?;
                return self.except(a, &argument, value, at);
            }
            ExprKind::Function(binder, body) => {
                let (items, true) = self.range(binder, at)? else {
                    return Err(Undecided("a function on a large set"));
                };
                let mut pairs = Vec::new();
                for item in items {
                    let value = self.with(binder.local, Ok(item.clone()), |this| this.value(body, at))?;
                    pairs.push((item, value));
                }
                return Value::function(pairs);
            }
            ExprKind::Index(function, argument) => {
                let argument = self.value(argument, at)?;
                if let Some(value) = self.recursive(function, &argument, at) {
                    return value;
                }
                let function = self.value(function, at)?;
                return self.apply(&function, &argument);
            }
            ExprKind::Domain(a) => return self.value(a, at).and_then(|a| self.domain(&a)),
            ExprKind::IsFinite(a) => match self.value(a, at)? {
                Value::Set(_) => Ok(true),
                Value::Large(large) if large.is_infinite() => Ok(false),
                _ => Err(Undecided("finiteness of a large set or a non-set")),
            },
            ExprKind::Cardinality(a) => {
                return match self.value(a, at)? {
                    Value::Set(items) => {
                        i64::try_from(items.len()).map(Value::Number).map_err(|_| Undecided("a large set"))
                    }
                    other => self.model.unspecified("Cardinality", &[&other]),
                };
            }
            ExprKind::Len(a) => {
                let a = self.value(a, at)?;
                return match (a.length(), &a) {
                    (Some(length), _) => Ok(Value::Number(length)),
                    (None, Value::Text(_)) => Err(Undecided("a string as a sequence")),
                    // `CHOOSE n \in Nat : DOMAIN s = 1..n`
                    (None, _) => self.model.unspecified("CHOOSE", &[]),
                };
            }
            ExprKind::SequenceSet(a) => return self.value(a, at).and_then(Value::sequences),
            ExprKind::Arithmetic(op, a, b) => {
                let (a, b) = both(self, a, b)?;
                return self.arithmetic(*op, &a, &b);
            }
            ExprKind::Negate(a) => {
                return match self.value(a, at)? {
                    Value::Number(a) => Ok(Value::Number(-a)),
                    other => self.model.unspecified("-", &[&other]),
                };
            }
            ExprKind::Compare(op, a, b) => match (both(self, a, b)?, op) {
                ((Value::Number(a), Value::Number(b)), Comparison::Less) => Ok(a < b),
                ((Value::Number(a), Value::Number(b)), Comparison::LessEqual) => Ok(a <= b),
                ((a, b), op) => {
                    let value = self.model.unspecified(&format!("{op:?}"), &[&a, &b])?;
                    UntypedModel::truth(&value)
                }
            },
            ExprKind::Unchanged(a) => self.unchanged(a, at),
            ExprKind::ActionBox(action, subscript) => match self.truth(action, at) {
                Ok(true) => Ok(true),
                Ok(false) => self.unchanged(subscript, at),
                Err(open) => {
                    if self.unchanged(subscript, at) == Ok(true) {
                        Ok(true)
                    } else {
                        Err(open)
                    }
                }
            },
            ExprKind::Always(formula) => self.always(formula, at, true),
            ExprKind::Temporal(TemporalOp::Eventually, operands) => match operands.first() {
                Some(formula) => self.always(formula, at, false),
                None => Err(Undecided("an unsupported expression")),
            },
            ExprKind::Temporal(..) => Err(Undecided("fairness or `ENABLED`")),
        };
        evaluated.map(Value::Truth)
    }

    fn fields(
        &mut self,
        fields: &[(lang::resolved::Name, Expr)],
        at: Moment,
    ) -> EvalResult<BTreeMap<Value, Value>> {
        fields.iter().map(|(name, value)| Ok((Value::text(&name.text), self.value(value, at)?))).collect()
    }

    fn mapped(
        &mut self,
        binders: &[Binder],
        body: &Expr,
        at: Moment,
        found: &mut Vec<Value>,
    ) -> EvalResult<()> {
        let Some((binder, binders)) = binders.split_first() else {
            found.push(self.value(body, at)?);
            return Ok(());
        };
        let (items, true) = self.range(binder, at)? else {
            return Err(Undecided("the image of a large set"));
        };
        for item in items {
            self.with(binder.local, Ok(item), |this| this.mapped(binders, body, at, found))?;
        }
        Ok(())
    }

    /// The value of a function that is defined by recursion, at one argument.
    fn recursive(&mut self, function: &Expr, argument: &Value, at: Moment) -> Option<EvalResult<Value>> {
        let ExprKind::Apply(def, args, time) = &function.kind else { return None };
        let def_at = if *time == Time::Next { at.next() } else { at };
        let module = self.module;
        let ExprKind::Function(binder, body) = &module.defs[*def].body.kind else { return None };
        if !module.defs[*def].recursive {
            return None;
        }
        Some(self.inside(*def, args, at, |this, _| {
            let Some(domain) = &binder.domain else { return Err(Undecided("a function without a domain")) };
            if !this.value(domain, def_at)?.has(argument)? {
                return Err(Undecided("a recursive function outside of its domain"));
            }
            this.with(binder.local, Ok(argument.clone()), |this| this.value(body, def_at))
        }))
    }
}

/// Matches `\A x, y : P(x, y) \in S` and returns the constant operator `P` and the set `S`.
pub fn results_in<'e>(binders: &[Binder], body: &'e Expr) -> Option<(ConstantId, &'e Expr)> {
    let ExprKind::In(applied, set) = &body.kind else { return None };
    let ExprKind::Constant(constant, args) = &applied.kind else { return None };
    let is_bound = |(binder, arg): (&Binder, &Expr)| {
        binder.domain.is_none() && matches!(arg.kind, ExprKind::Local(local, _) if local == binder.local)
    };
    let is_type_statement = !args.is_empty()
        && args.len() == binders.len()
        && binders.iter().zip(args).all(is_bound)
        && !binders.iter().any(|binder| mentions(set, binder.local));
    is_type_statement.then_some((*constant, set))
}

fn mentions(expr: &Expr, local: LocalId) -> bool {
    let mut found = matches!(expr.kind, ExprKind::Local(known, _) if known == local);
    expr.kind.for_each_child(|child| found |= mentions(child, local));
    found
}
