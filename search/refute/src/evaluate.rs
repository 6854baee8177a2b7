//! Symbolic evaluation: maps an expression to a symbolic value, and a formula to the conditions under which
//! it is true and false.
//!
//! Invariant: a formula evaluates to true or false only where it does in TLA+, except that a quantifier over
//! too many values ranges over a sample of them. The caller states which polarity it needs. This allows
//! Skolemization: a fresh unknown serves as the witness of a `\E` that is asserted true, or of a `\A` that is
//! asserted false.
//!
//! An *unknown* is a symbolic value that the SAT solver chooses. Values are *composite* if they are sets,
//! functions, records or tuples.
#![allow(clippy::wildcard_enum_match_arm, reason = "formulas and terms are handled apart")]

use std::rc::Rc;

use lang::sort::Sort;
use lang::typed::{Binder, BuiltinSet, Expr, ExprKind, OperatorId, Quantifier, Time};

use crate::builder::{Builder, Closure, Key};
use crate::circuit::{Lit, Truth};
use crate::value::{Atom, Node, V};

/// The polarities of a formula that the caller needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Polarity {
    /// The condition under which it is true is needed.
    pub(crate) yes: bool,
    /// The condition under which it is false is needed.
    pub(crate) no: bool,
}

impl Polarity {
    /// Both polarities.
    pub(crate) const BOTH: Polarity = Polarity { yes: true, no: true };
    /// Positive polarity only.
    pub(crate) const YES: Polarity = Polarity { yes: true, no: false };
    /// Negative polarity only.
    pub(crate) const NO: Polarity = Polarity { yes: false, no: true };

    fn flipped(self) -> Polarity {
        Polarity { yes: self.no, no: self.yes }
    }
}

/// The maximum unfolding depth of recursive operators.
const MAX_DEPTH: usize = 10;
/// A set of composite values with more elements than this is not expanded if one unknown witness suffices.
const MAX_EXPANDED_COMPOSITES: usize = 8;

/// An existential formula: `body`, negated if `is_negated`, with each binder ranging over its domain.
#[derive(Clone, Copy)]
struct Existential<'e> {
    binders: &'e [Binder],
    domains: &'e [V],
    body: &'e Expr,
    is_negated: bool,
}

impl Builder<'_> {
    fn key(&mut self, expr: &Expr, want: u8) -> Key {
        let reads: Rc<_> = self.reads(expr);
        let reads_next = reads.variables.iter().any(|(_, time)| self.is_primed || matches!(time, Time::Next));
        let version = match reads_next {
            true => self.version,
            false if reads.variables.is_empty() => 0,
            false => self.now_version,
        };
        let is_primed = self.is_primed && !reads.variables.is_empty();
        let undefined = self.undefined();
        let locals = reads.locals.iter().map(|local| self.locals.get(local).copied().unwrap_or(undefined));
        let locals = locals.collect();
        (expr.address(), is_primed, version, want, locals)
    }

    /// Evaluates a formula to the conditions under which it is true and false.
    pub(crate) fn formula(&mut self, expr: &Expr, want: Polarity) -> Truth {
        match &expr.kind {
            ExprKind::Bool(value) => return Truth::constant(*value),
            ExprKind::Not(inner) => return !self.formula(inner, want.flipped()),
            ExprKind::Local(local) => {
                return self.locals.get(local).map_or(Truth::UNKNOWN, |value| self.as_truth(*value));
            }
            _ => {}
        }
        if self.is_stopped() {
            return Truth::UNKNOWN;
        }
        if self.true_by_construction.contains(&expr.address()) && !self.is_primed {
            return Truth::TRUE;
        }
        let key = self.key(expr, u8::from(want.yes) + 2 * u8::from(want.no));
        if let Some(known) = self.truth_cache.get(&key) {
            return *known;
        }
        let truth = self.formula_of(expr, want);
        self.truth_cache.insert(key, truth);
        truth
    }

    fn formula_of(&mut self, expr: &Expr, want: Polarity) -> Truth {
        match &expr.kind {
            ExprKind::And(items) => self.all_of(items, want),
            ExprKind::Or(items) => {
                let mut parts = Vec::with_capacity(items.len());
                for item in items {
                    let part = self.formula(item, want);
                    if part == Truth::TRUE {
                        return part;
                    }
                    parts.push(part);
                }
                self.circuit.any(&parts)
            }
            ExprKind::Implies(premise, conclusion) => {
                let premise = self.formula(premise, want.flipped());
                if premise.no == Lit::TRUE {
                    return Truth::TRUE;
                }
                let conclusion = self.formula(conclusion, want);
                self.circuit.any(&[!premise, conclusion])
            }
            ExprKind::Iff(left, right) => {
                let left = self.formula(left, Polarity::BOTH);
                let right = self.formula(right, Polarity::BOTH);
                self.circuit.iff(left, right)
            }
            ExprKind::Equal(left, right) => {
                let left = self.value(left);
                let right = self.value(right);
                self.equal(left, right)
            }
            ExprKind::If(condition, then, otherwise) => {
                let condition = self.formula(condition, Polarity::BOTH);
                if condition == Truth::TRUE {
                    return self.formula(then, want);
                }
                if condition == Truth::FALSE {
                    return self.formula(otherwise, want);
                }
                let then = self.formula(then, want);
                let otherwise = self.formula(otherwise, want);
                let cases = [(condition.yes, then), (condition.no, otherwise)];
                self.circuit.select(&cases, condition.is_total())
            }
            ExprKind::Quantifier(quantifier, binders, body) => {
                let domains: Vec<V> = binders.iter().map(|binder| self.domain_of(binder)).collect();
                match quantifier {
                    Quantifier::Exists => self.exists(binders, &domains, body, false, want),
                    Quantifier::Forall => !self.exists(binders, &domains, body, true, want.flipped()),
                }
            }
            ExprKind::In(value, set) => {
                let value = self.value(value);
                let set = self.value(set);
                self.member(value, set)
            }
            ExprKind::SubsetEq(left, right) => {
                let left = self.value(left);
                let right = self.value(right);
                self.subset(left, right)
            }
            ExprKind::Compare(op, left, right) => {
                let left = self.value(left);
                let right = self.value(right);
                self.compare(*op, left, right)
            }
            ExprKind::IsFinite(set) => {
                let set = self.value(set);
                self.is_finite(set)
            }
            ExprKind::IsSequence(function) => {
                let function = self.value(function);
                self.is_sequence(function)
            }
            ExprKind::Unchanged(inner) => {
                let before = self.value(inner);
                let after = self.primed(|this| this.value(inner));
                self.equal(before, after)
            }
            ExprKind::ActionBox(action, subscript) => {
                let action = self.formula(action, want);
                let before = self.value(subscript);
                let after = self.primed(|this| this.value(subscript));
                let stutters = self.equal(before, after);
                self.circuit.any(&[action, stutters])
            }
            ExprKind::Apply(operator, args, time) => self.with_operator_body(
                *operator,
                args,
                *time,
                |this, body| this.formula(body, want),
                Truth::UNKNOWN,
            ),
            ExprKind::Always(_) | ExprKind::Temporal(..) => Truth::UNKNOWN,
            _ => {
                let value = self.term(expr);
                self.as_truth(value)
            }
        }
    }

    /// Evaluates the conjunction of `items`.
    pub(crate) fn all_of(&mut self, items: &[Expr], want: Polarity) -> Truth {
        let mut parts = Vec::with_capacity(items.len());
        for item in items {
            let part = self.formula(item, want);
            if part == Truth::FALSE {
                return part;
            }
            parts.push(part);
        }
        self.circuit.all(&parts)
    }

    /// Reads variables in the next state while `body` runs.
    pub(crate) fn primed<T>(&mut self, body: impl FnOnce(&mut Self) -> T) -> T {
        let outer = std::mem::replace(&mut self.is_primed, true);
        let result = body(self);
        self.is_primed = outer;
        result
    }

    /// Runs `body` on an operator's definition with its parameters bound. Returns `too_deep` at the recursion
    /// limit.
    fn with_operator_body<T>(
        &mut self,
        operator: OperatorId,
        args: &[Expr],
        time: Time,
        body: impl FnOnce(&mut Self, &Expr) -> T,
        too_deep: T,
    ) -> T {
        let args: Vec<V> = args.iter().map(|arg| self.value(arg)).collect();
        let definition = &self.module.operators[operator];
        if definition.recursive {
            if self.depth >= MAX_DEPTH {
                return too_deep;
            }
            self.depth += 1;
        }
        let outer: Vec<_> = definition
            .params
            .iter()
            .zip(args)
            .map(|(param, value)| (*param, self.locals.insert(*param, value)))
            .collect();
        let outer_primed = self.is_primed;
        self.is_primed |= time == Time::Next;
        let result = body(self, &definition.body);
        self.is_primed = outer_primed;
        for (param, value) in outer {
            match value {
                Some(value) => {
                    self.locals.insert(param, value);
                }
                None => {
                    self.locals.swap_remove(&param);
                }
            }
        }
        if definition.recursive {
            self.depth -= 1;
        }
        result
    }

    /// The set that a bound variable ranges over.
    pub(crate) fn domain_of(&mut self, binder: &Binder) -> V {
        if let Some(domain) = &binder.domain {
            return self.value(domain);
        }
        let sort = self.module.locals[binder.local].sort.clone();
        self.universe(&sort)
    }

    /// Whether a set has composite elements and is represented lazily, rather than as a list of elements.
    pub(crate) fn is_composite(&self, set: V) -> bool {
        match self.node(set) {
            Node::Powerset(_)
            | Node::Functions(..)
            | Node::Records(..)
            | Node::Product(_)
            | Node::Sequences(_) => true,
            Node::Join(left, right) => self.is_composite(*left) || self.is_composite(*right),
            Node::Within(set, _, _) | Node::Filter(set, _) => self.is_composite(*set),
            Node::Cases(cases) => cases.iter().any(|(_, set)| self.is_composite(*set)),
            _ => false,
        }
    }

    /// Evaluates `\E x \in S : body` or, if `is_negated`, `\E x \in S : ~body`.
    fn exists(
        &mut self,
        binders: &[Binder],
        domains: &[V],
        body: &Expr,
        is_negated: bool,
        want: Polarity,
    ) -> Truth {
        let ([binder, binders @ ..], [domain, domains @ ..]) = (binders, domains) else {
            return if is_negated { !self.formula(body, want.flipped()) } else { self.formula(body, want) };
        };
        let rest = Existential { binders, domains, body, is_negated };
        if self.is_composite(*domain) {
            let expanded = self.expand(*domain);
            let is_small = matches!(&expanded, Some((items, true)) if items.len() <= MAX_EXPANDED_COMPOSITES);
            if !is_small {
                let mut truth = Truth::UNKNOWN;
                if want.yes {
                    let (value, inside) = self.fresh_member(*domain, 1);
                    let here = self.with(binder.local, value, |this| {
                        this.exists(binders, domains, body, is_negated, Polarity::YES)
                    });
                    truth.yes = self.circuit.both(inside.yes, here.yes);
                }
                if want.no
                    && let Some((items, _)) = expanded
                {
                    let found = self.exists_among(&items, binder, rest, Polarity::NO);
                    truth.no = found.no;
                }
                return truth;
            }
        }
        match self.expand(*domain) {
            Some((items, _)) => self.exists_among(&items, binder, rest, want),
            None => Truth::UNKNOWN,
        }
    }

    fn exists_among(
        &mut self,
        items: &[(V, Truth)],
        binder: &Binder,
        rest: Existential<'_>,
        want: Polarity,
    ) -> Truth {
        let Existential { binders, domains, body, is_negated } = rest;
        let mut parts = Vec::with_capacity(items.len());
        for (item, present) in items {
            let here =
                self.with(binder.local, *item, |this| this.exists(binders, domains, body, is_negated, want));
            let here = self.circuit.meet(*present, here);
            if here == Truth::TRUE {
                return here;
            }
            parts.push(here);
        }
        self.circuit.any(&parts)
    }

    /// The value of an expression.
    pub(crate) fn value(&mut self, expr: &Expr) -> V {
        match &expr.kind {
            ExprKind::Local(local) => {
                return match self.locals.get(local) {
                    Some(value) => *value,
                    None => self.undefined(),
                };
            }
            ExprKind::Variable(variable, time) => {
                if *time == Time::Next || self.is_primed {
                    return match self.next[*variable] {
                        Some(value) => value,
                        None => self.undefined(),
                    };
                }
                return match self.now[*variable] {
                    Some(value) => value,
                    None => self.undefined(),
                };
            }
            ExprKind::Constant(constant) => {
                return match self.constants[*constant] {
                    Some(value) => value,
                    None => self.undefined(),
                };
            }
            _ => {}
        }
        if self.is_stopped() {
            return self.undefined();
        }
        let key = self.key(expr, 0);
        if let Some(known) = self.value_cache.get(&key) {
            return *known;
        }
        let value = self.value_of(expr);
        self.value_cache.insert(key, value);
        value
    }

    fn value_of(&mut self, expr: &Expr) -> V {
        use ExprKind as K;
        match &expr.kind {
            K::Bool(_)
            | K::Not(_)
            | K::And(_)
            | K::Or(_)
            | K::Implies(..)
            | K::Iff(..)
            | K::Equal(..)
            | K::Quantifier(..)
            | K::In(..)
            | K::SubsetEq(..)
            | K::IsFinite(_)
            | K::IsSequence(_)
            | K::Compare(..)
            | K::Unchanged(_)
            | K::ActionBox(..)
            | K::Always(_)
            | K::Temporal(..) => {
                let truth = self.formula(expr, Polarity::BOTH);
                self.truth(truth)
            }
            K::Apply(operator, args, time) => {
                let undefined = self.undefined();
                self.with_operator_body(*operator, args, *time, Self::value, undefined)
            }
            _ => self.term(expr),
        }
    }

    fn terms(&mut self, items: &[Expr]) -> Box<[V]> {
        items.iter().map(|item| self.value(item)).collect()
    }

    /// Evaluates an expression that is not syntactically a formula.
    fn term(&mut self, expr: &Expr) -> V {
        use ExprKind as K;
        match &expr.kind {
            K::Int(value) => match i64::try_from(*value) {
                Ok(value) => self.integer(value),
                Err(_) => self.undefined(),
            },
            K::Str(text) => {
                let (position, _) = self.strings.insert_full(text.clone());
                self.atom(Atom::Str(u32::try_from(position).unwrap_or(u32::MAX)))
            }
            K::Local(_) | K::Variable(..) | K::Constant(_) => self.value(expr),
            K::ConstantApply(id, args) => {
                let args = self.terms(args);
                self.constant_apply(*id, &args, &expr.sort)
            }
            K::If(condition, then, otherwise) => {
                let condition = self.formula(condition, Polarity::BOTH);
                if condition == Truth::TRUE {
                    return self.value(then);
                }
                if condition == Truth::FALSE {
                    return self.value(otherwise);
                }
                let then = self.value(then);
                let otherwise = self.value(otherwise);
                self.if_then_else(condition, then, otherwise)
            }
            K::Choose(binder, body) => self.choose(binder, body, &expr.sort),
            K::SetEnum(items) => {
                let items = self.terms(items);
                self.explicit_set(items.iter().map(|item| (*item, Truth::TRUE)).collect())
            }
            K::SetFilter(binder, body) => {
                let domain = self.domain_of(binder);
                let Node::Listed(items) = self.node(domain).clone() else {
                    return self.filtered(domain, binder, body);
                };
                let mut kept = Vec::with_capacity(items.len());
                for (item, present) in items {
                    let holds = self.with(binder.local, item, |this| this.formula(body, Polarity::BOTH));
                    kept.push((item, self.circuit.meet(present, holds)));
                }
                self.explicit_set(kept)
            }
            K::SetMap(element, binders) => {
                let domains: Vec<V> = binders.iter().map(|binder| self.domain_of(binder)).collect();
                let mut items = Vec::new();
                self.map_into(element, binders, &domains, Truth::TRUE, &mut items);
                self.explicit_set(items)
            }
            K::Union(left, right) => {
                let left = self.value(left);
                let right = self.value(right);
                self.union(left, right)
            }
            K::Intersect(left, right) => {
                let left = self.value(left);
                let right = self.value(right);
                self.intersect_or_subtract(left, right, false)
            }
            K::Minus(left, right) => {
                let left = self.value(left);
                let right = self.value(right);
                self.intersect_or_subtract(left, right, true)
            }
            K::Powerset(set) => {
                let set = self.value(set);
                self.values.intern(Node::Powerset(set))
            }
            K::BigUnion(set) => {
                let set = self.value(set);
                self.big_union(set)
            }
            K::Range(low, high) => {
                let low = self.value(low);
                let high = self.value(high);
                self.range(low, high)
            }
            K::Builtin(BuiltinSet::Nat) => self.values.intern(Node::Naturals),
            K::Builtin(BuiltinSet::Int) => self.values.intern(Node::Integers),
            K::Builtin(BuiltinSet::String) => self.values.intern(Node::Strings),
            K::Builtin(BuiltinSet::Boolean) => self.universe(&Sort::Bool),
            K::RecordSet(id, shape, sets) => {
                let sets = self.terms(sets);
                self.values.intern(Node::Records(*id, *shape, sets))
            }
            K::FunctionSet(from, to) => {
                let from = self.value(from);
                let to = self.value(to);
                self.values.intern(Node::Functions(from, to))
            }
            K::Product(sets) => {
                let sets = self.terms(sets);
                self.values.intern(Node::Product(sets))
            }
            K::SequenceSet(set) => {
                let set = self.value(set);
                self.values.intern(Node::Sequences(set))
            }
            K::Record(id, shape, items) => {
                let items = self.terms(items);
                let sort = &self.module.sorts.records[*id];
                let mut fields = vec![None; sort.fields.len()];
                for (position, value) in sort.shapes[*shape].iter().zip(items) {
                    fields[*position] = Some(value);
                }
                self.record(*id, vec![(*shape, Lit::TRUE)], true, fields)
            }
            K::Field(record, position) => {
                let record = self.value(record);
                self.field(record, *position)
            }
            K::FieldUpdate(record, position, value) => {
                let record = self.value(record);
                let value = self.value(value);
                let Node::Record(id, shapes, total, mut fields) = self.node(record).clone() else {
                    return self.undefined();
                };
                if fields[*position].is_some() {
                    fields[*position] = Some(value);
                }
                self.values.intern(Node::Record(id, shapes, total, fields))
            }
            K::Tuple(items) => {
                let items = self.terms(items);
                self.values.intern(Node::Tuple(items))
            }
            K::Component(tuple, position) => {
                let tuple = self.value(tuple);
                match self.node(tuple) {
                    Node::Tuple(items) if *position < items.len() => items[*position],
                    _ => self.undefined(),
                }
            }
            K::Function(binder, body) => {
                let domain = self.domain_of(binder);
                let Some((items, _)) = self.expand(domain) else { return self.undefined() };
                let mut entries = Vec::with_capacity(items.len());
                for (item, present) in items {
                    let value = self.with(binder.local, item, |this| this.value(body));
                    entries.push((item, present, value));
                }
                self.values.intern(Node::Function(entries.into()))
            }
            K::Index(function, argument) => {
                let function = self.value(function);
                let argument = self.value(argument);
                self.index(function, argument)
            }
            K::Except(function, argument, value) => {
                let function = self.value(function);
                let argument = self.value(argument);
                let value = self.value(value);
                self.except(function, argument, value)
            }
            K::Domain(function) => {
                let function = self.value(function);
                self.domain(function)
            }
            K::Cardinality(set) => {
                let set = self.value(set);
                self.cardinality(set)
            }
            K::Sequence(items) => {
                let items = self.terms(items);
                self.sequence(&items)
            }
            K::Len(sequence) => {
                let sequence = self.value(sequence);
                self.length(sequence)
            }
            K::Arithmetic(op, left, right) => {
                let left = self.value(left);
                let right = self.value(right);
                self.arithmetic(*op, left, right)
            }
            K::Negate(value) => {
                let value = self.value(value);
                self.negate(value)
            }
            K::Bool(_)
            | K::Apply(..)
            | K::Not(_)
            | K::And(_)
            | K::Or(_)
            | K::Implies(..)
            | K::Iff(..)
            | K::Equal(..)
            | K::Quantifier(..)
            | K::In(..)
            | K::SubsetEq(..)
            | K::IsFinite(_)
            | K::IsSequence(_)
            | K::Compare(..)
            | K::Unchanged(_)
            | K::ActionBox(..)
            | K::Always(_)
            | K::Temporal(..) => self.value_of(expr),
        }
    }

    /// `record.field`
    fn field(&mut self, record: V, position: usize) -> V {
        let Node::Record(id, shapes, total, fields) = self.node(record).clone() else {
            return self.undefined();
        };
        let Some(value) = fields.get(position).copied().flatten() else { return self.undefined() };
        let sort = &self.module.sorts.records[id];
        let has = |shape: &usize| sort.shapes[*shape].binary_search(&position).is_ok();
        if total && shapes.iter().all(|(shape, _)| has(shape)) {
            return value;
        }
        let having: Vec<Lit> =
            shapes.iter().filter(|(shape, _)| has(shape)).map(|(_, guard)| *guard).collect();
        let having = self.circuit.or(having);
        self.select(&[(having, value)], false)
    }

    fn map_into(
        &mut self,
        element: &Expr,
        binders: &[Binder],
        domains: &[V],
        present: Truth,
        into: &mut Vec<(V, Truth)>,
    ) {
        let ([binder, binders @ ..], [domain, domains @ ..]) = (binders, domains) else {
            let value = self.value(element);
            into.push((value, present));
            return;
        };
        let Some((items, _)) = self.expand(*domain) else { return };
        for (item, inside) in items {
            let both = self.circuit.meet(present, inside);
            if both.no != Lit::TRUE {
                self.with(binder.local, item, |this| this.map_into(element, binders, domains, both, into));
            }
        }
    }

    fn filtered(&mut self, domain: V, binder: &Binder, body: &Expr) -> V {
        let reads = self.reads(body);
        let captured = reads
            .locals
            .iter()
            .filter_map(|local| self.locals.get(local).map(|value| (*local, *value)))
            .collect();
        self.closures.push(Closure {
            local: binder.local,
            body: body.clone(),
            captured,
            is_primed: self.is_primed,
            moment: self.moment(),
        });
        self.values.intern(Node::Filter(domain, self.closures.len() - 1))
    }
}
