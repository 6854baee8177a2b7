//! A static analysis that recognizes the fragment for which `integers.rs` decides quantifiers over all
//! integers: expressions that use integers only through their order and bounded differences.
//!
//! The *known* integers are those in the states, the constants, the free locals and the source. An expression
//! `moves` if it depends on a quantified integer. A *family* is an infinite set such as
//! `{<<a, n>> : n \in Nat}`.
//!
//! Invariant: an accepted expression is *generic*: equivalent assignments to the quantified integers, as
//! defined in `integers`, give values of the same structure with corresponding integers in the same
//! positions. Any form that is not listed as generic is rejected.

use std::collections::BTreeMap;

use lang::ids::IdVec;
use lang::sort::Sort;
use lang::typed::{Arithmetic, Binder, BuiltinSet, Expr, ExprKind, LocalId, Module, OperatorId, VariableId};

use super::lazy::{Closure, Lazy, LazyValue};
use super::{Evaluator, integers};
use crate::instance::Constant;
use crate::value::{InfiniteSet, Value};

/// The kind of a value, as far as this analysis distinguishes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ValueKind {
    /// An ordinary value, or a finite set whose members can be enumerated.
    Plain,
    /// A set that supports only membership tests, and whose members are integers or vary in a single integer.
    Integers,
    /// Any other set that supports only membership tests.
    Wide,
}

/// A bound on the distance from a known integer: `plain`, plus `scaled` times the greatest magnitude of the
/// known integers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct DistanceBound {
    pub(super) plain: u64,
    pub(super) scaled: u64,
}

impl DistanceBound {
    const MAGNITUDE: Self = Self { plain: 0, scaled: 1 };

    fn plus(self, other: Self) -> Self {
        Self {
            plain: self.plain.saturating_add(other.plain),
            scaled: self.scaled.saturating_add(other.scaled),
        }
    }
    fn max(self, other: Self) -> Self {
        Self { plain: self.plain.max(other.plain), scaled: self.scaled.max(other.scaled) }
    }
}

/// The abstract value of an expression.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct AbstractValue {
    form: ValueKind,
    /// Whether it may depend on a quantified integer.
    is_quantified: bool,
    /// The maximum distance of its integers from quantified or known ones; `None` if it is unbounded.
    distance: Option<DistanceBound>,
    /// The nesting depth of integer quantifiers needed to evaluate it or to test membership in it.
    rank: u32,
}

impl AbstractValue {
    const CONSTANT: Self = Self {
        form: ValueKind::Plain,
        is_quantified: false,
        distance: Some(DistanceBound { plain: 0, scaled: 0 }),
        rank: 0,
    };
    /// A quantified integer.
    const VARIABLE: Self = Self { is_quantified: true, ..Self::CONSTANT };
    /// An arbitrary value that does not depend on the quantified integers.
    const UNKNOWN: Self = Self { distance: None, ..Self::CONSTANT };

    /// The abstract value of a formula whose operands have this one.
    fn formula(self) -> Self {
        Self { form: ValueKind::Plain, distance: Some(DistanceBound::default()), ..self }
    }
}

/// The result of analyzing the body of a quantifier.
#[derive(Clone, Debug, Default)]
pub(super) struct Fragment {
    /// The range of the integer literals in the body, and of other integers known to the analysis.
    pub(super) known: integers::Hull,
    /// The free locals.
    pub(super) free: Vec<LocalId>,
    /// Subexpressions that must be evaluated first, so that their integers count as known.
    pub(super) needed: Vec<Expr>,
    /// The sum of all offsets that are added to integers: `T` in `integers`.
    pub(super) reach: DistanceBound,
    /// The nesting depth of integer quantifiers: `r` in `integers`.
    pub(super) rank: u32,
}

/// The maximum number of nodes analyzed for one quantifier.
const MAX_NODES: u32 = 20_000;

/// The current and next state.
type States<'a> = [Option<&'a IdVec<VariableId, Value>>; 2];

/// The state of one analysis.
pub(super) struct FragmentAnalysis<'a> {
    evaluator: &'a Evaluator<'a>,
    module: &'a Module,
    states: States<'a>,
    facts: BTreeMap<LocalId, AbstractValue>,
    found: Fragment,
    nodes: u32,
    /// The number of enclosing operator bodies. Subexpressions inside one cannot be evaluated in advance.
    depth: u32,
}

impl<'a> FragmentAnalysis<'a> {
    pub(super) fn new(evaluator: &'a Evaluator<'a>, states: States<'a>) -> Self {
        let (module, found) = (evaluator.module, Fragment::default());
        Self { evaluator, module, states, facts: BTreeMap::new(), found, nodes: 0, depth: 0 }
    }

    /// Analyzes a quantifier whose first binder ranges over integers.
    pub(super) fn quantifier(mut self, binders: &[Binder], body: &Expr) -> Option<Fragment> {
        let (first, others) = binders.split_first()?;
        let domain = self.facts(first.domain.as_ref()?)?;
        if domain.form == ValueKind::Wide {
            return None;
        }
        // The body treats the bound variable like any other quantified integer.
        self.facts.insert(first.local, AbstractValue::VARIABLE);
        let (inner, _) = self.under(others, body)?;
        self.found.rank = domain.rank.max(inner.rank);
        Some(self.found)
    }

    /// Analyzes sets of integers for membership tests.
    pub(super) fn sets(mut self, sets: &[&LazyValue]) -> Option<Fragment> {
        for set in sets {
            let facts = self.val(set)?;
            if facts.form == ValueKind::Wide {
                return None;
            }
            self.found.rank = self.found.rank.max(facts.rank);
        }
        Some(self.found)
    }

    /// Analyzes a set that contains a family, such as `{<<a, n>> : n \in Nat}`, and the other sets in which
    /// its members are looked up. A family's integer is never inside a sequence, so it does not matter
    /// whether the other sets contain sequences.
    pub(super) fn members(mut self, set: &LazyValue, others: &[&LazyValue]) -> Option<Fragment> {
        let facts = self.val(set)?;
        if facts.form == ValueKind::Wide {
            return None;
        }
        self.found.rank = facts.rank;
        for other in others {
            self.found.rank = self.found.rank.max(self.val(other)?.rank);
        }
        Some(self.found)
    }

    /// Analyzes the actual value of a free local, and binds the local to the result.
    pub(super) fn assume(&mut self, local: LocalId, val: &LazyValue) -> Option<()> {
        let facts = self.val(val)?;
        self.facts.insert(local, facts);
        Some(())
    }

    fn val(&mut self, val: &LazyValue) -> Option<AbstractValue> {
        self.nodes += 1;
        if self.nodes > MAX_NODES {
            return None;
        }
        let lazy = match val {
            // Any use of a stuck value is stuck, for all values of the integers.
            LazyValue::Stuck(_) => return Some(AbstractValue::CONSTANT),
            LazyValue::Plain(value) => return self.value(value),
            LazyValue::Lazy(lazy) => lazy,
        };
        match &**lazy {
            Lazy::Range(low, high) => {
                self.found.known.add(*low);
                self.found.known.add(*high);
                Some(AbstractValue::CONSTANT)
            }
            Lazy::Power(base) => Some(powerset(self.val(base)?)),
            Lazy::Functions(domain, range) => function_set(self.val(domain)?, self.val(range)?),
            Lazy::Records(_, _, sets) | Lazy::Product(sets) => {
                let sets = sets.iter().map(|set| self.val(set)).collect::<Option<Vec<_>>>()?;
                Some(product(&sets))
            }
            Lazy::Sequences(base) => Some(AbstractValue { form: ValueKind::Wide, ..self.val(base)? }),
            Lazy::Union(a, b) => {
                let (a, b) = (self.val(a)?, self.val(b)?);
                mixed(a, b)
            }
            // Members come from one operand and are tested against the other. If that one contains sequences,
            // no member is a sequence that depends on a quantified integer.
            Lazy::Intersect(a, b) => {
                let (a, b) = (self.val(a)?, self.val(b)?);
                known(AbstractValue { form: narrower(a.form, b.form), ..join(a, b) })
            }
            Lazy::Minus(a, b) => {
                let (a, b) = (self.val(a)?, self.val(b)?);
                known(AbstractValue { form: a.form, ..join(a, b) })
            }
            Lazy::Filter(base, Closure { locals, body, captured, .. }) => {
                let base = self.val(base)?;
                let before = self.facts.clone();
                for (local, val) in captured {
                    self.assume(*local, val)?;
                }
                self.facts.insert(*locals.first()?, element(base, base.is_quantified)?);
                // Nothing in the closure can be evaluated in advance, because it has its own environment.
                self.depth += 1;
                let body = self.facts(body);
                self.depth -= 1;
                self.facts = before;
                Some(filter(base, body?))
            }
            Lazy::BigUnion(_) | Lazy::Map(..) | Lazy::Function(..) => None,
        }
    }

    fn value(&mut self, value: &Value) -> Option<AbstractValue> {
        match value {
            Value::Infinite(InfiniteSet::Nat) => {
                self.found.known.add(0);
                Some(AbstractValue { form: ValueKind::Integers, ..AbstractValue::CONSTANT })
            }
            Value::Infinite(InfiniteSet::Int) => {
                Some(AbstractValue { form: ValueKind::Integers, ..AbstractValue::CONSTANT })
            }
            Value::Infinite(InfiniteSet::Str) => {
                Some(AbstractValue { form: ValueKind::Wide, ..AbstractValue::CONSTANT })
            }
            Value::Families(set) => self
                .found
                .known
                .add_families(set)
                .then_some(AbstractValue { form: ValueKind::Integers, ..AbstractValue::CONSTANT }),
            Value::Bool(_)
            | Value::Int(_)
            | Value::Str(_)
            | Value::Element(..)
            | Value::Set(_)
            | Value::Function(_)
            | Value::Sparse(_)
            | Value::Tuple(_)
            | Value::Record(..) => self.found.known.add_value(value).then_some(AbstractValue::CONSTANT),
        }
    }

    /// The abstract value of an expression, or `None` if it is not generic.
    fn facts(&mut self, e: &Expr) -> Option<AbstractValue> {
        self.nodes += 1;
        if self.nodes > MAX_NODES {
            return None;
        }
        let free = self.evaluator.free_locals(e);
        let moves = free.iter().any(|local| self.facts.get(local).is_some_and(|facts| facts.is_quantified));
        let needed = self.found.needed.len();
        let found = stacker::maybe_grow(super::RED_ZONE, super::MORE_STACK, || self.kind(e, moves));
        if moves {
            let found = found?;
            // Mixing quantified integers with unbounded ones is not generic.
            return (found.distance.is_some()).then_some(AbstractValue { is_quantified: true, ..found });
        }
        // The expression does not depend on the quantified integers.
        match found {
            Some(found) if found.distance.is_some() => {
                let rank = if found.form == ValueKind::Plain { 0 } else { found.rank };
                Some(AbstractValue { is_quantified: false, rank, ..found })
            }
            _ if e.sort == Sort::Bool => Some(AbstractValue::CONSTANT),
            _ => {
                let is_from_outside = free.iter().all(|local| !self.facts.contains_key(local));
                if self.depth == 0
                    && is_from_outside
                    && found.is_none_or(|found| found.form == ValueKind::Plain)
                {
                    self.found.needed.truncate(needed);
                    self.found.needed.push(e.clone());
                    self.outside(&free);
                    return Some(AbstractValue::CONSTANT);
                }
                Some(AbstractValue::UNKNOWN)
            }
        }
    }

    fn outside(&mut self, free: &[LocalId]) {
        for local in free {
            if !self.found.free.contains(local) {
                self.found.free.push(*local);
            }
        }
    }

    fn all<'x>(&mut self, items: impl IntoIterator<Item = &'x Expr>) -> Option<AbstractValue> {
        let mut all = AbstractValue::CONSTANT;
        for item in items {
            let facts = self.facts(item)?;
            if facts.form != ValueKind::Plain {
                return None;
            }
            all = join(all, facts);
        }
        Some(all)
    }

    /// Analyzes a body under binders. Returns the abstract value of the whole, and the join of those of the
    /// domains.
    fn under(&mut self, binders: &[Binder], body: &Expr) -> Option<(AbstractValue, AbstractValue)> {
        let mut n_integers = 0;
        let mut all = AbstractValue::CONSTANT;
        let mut bound = Vec::with_capacity(binders.len());
        for binder in binders {
            let (domain, element) = match &binder.domain {
                Some(domain) => {
                    let domain = self.facts(domain)?;
                    (domain, element(domain, domain.is_quantified)?)
                }
                // An unbounded variable ranges over its whole sort, whatever the quantified integers are.
                None => (AbstractValue::UNKNOWN, AbstractValue::UNKNOWN),
            };
            n_integers += u32::from(domain.form == ValueKind::Integers);
            let form = if all.form == ValueKind::Plain { domain.form } else { ValueKind::Wide };
            all = AbstractValue { form, ..join(all, domain) };
            bound.push((binder.local, element));
        }
        let before: Vec<(LocalId, Option<AbstractValue>)> =
            bound.into_iter().map(|(local, facts)| (local, self.facts.insert(local, facts))).collect();
        let inner = self.facts(body);
        for (local, before) in before.into_iter().rev() {
            match before {
                Some(before) => self.facts.insert(local, before),
                None => self.facts.remove(&local),
            };
        }
        let inner = inner?;
        let rank = all.rank.max(inner.rank).saturating_add(n_integers);
        Some((AbstractValue { rank, is_quantified: inner.is_quantified || all.is_quantified, ..inner }, all))
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "other forms are not generic")]
    fn kind(&mut self, e: &Expr, moves: bool) -> Option<AbstractValue> {
        match &e.kind {
            ExprKind::Bool(_) | ExprKind::Str(_) => Some(AbstractValue::CONSTANT),
            ExprKind::Variable(variable, _) => {
                // It is safe to ignore which state is read, because the facts for families also hold for
                // finite sets.
                let mut values = self.states.iter().flatten();
                let has_families = values.any(|state| matches!(state[*variable], Value::Families(_)));
                let form = if has_families { ValueKind::Integers } else { ValueKind::Plain };
                Some(AbstractValue { form, ..AbstractValue::CONSTANT })
            }
            ExprKind::Int(number) => {
                self.found.known.add(i64::try_from(*number).ok()?);
                Some(AbstractValue::CONSTANT)
            }
            ExprKind::Builtin(set) => Some(match set {
                BuiltinSet::Nat => {
                    self.found.known.add(0);
                    AbstractValue { form: ValueKind::Integers, ..AbstractValue::CONSTANT }
                }
                BuiltinSet::Int => AbstractValue { form: ValueKind::Integers, ..AbstractValue::CONSTANT },
                BuiltinSet::String => AbstractValue { form: ValueKind::Wide, ..AbstractValue::CONSTANT },
                BuiltinSet::Boolean => AbstractValue::CONSTANT,
            }),
            ExprKind::Local(local) => {
                if !self.facts.contains_key(local) {
                    self.outside(&[*local]);
                }
                Some(self.facts.get(local).copied().unwrap_or(AbstractValue::CONSTANT))
            }
            ExprKind::Constant(constant) => {
                match self
                    .evaluator
                    .instance
                    .constants
                    .iter()
                    .as_slice()
                    .get(lang::ids::Id::index(*constant))?
                {
                    Constant::Value(value) => {
                        let value = value.clone();
                        self.value(&value)
                    }
                    Constant::Operator { .. } => None,
                }
            }
            ExprKind::ConstantApply(_, args) => {
                // The result is one of finitely many table entries, selected by equality of the arguments, or
                // the default.
                self.all(args)
                    .map(|facts| AbstractValue { distance: Some(DistanceBound::default()), ..facts })
            }
            ExprKind::Apply(operator, args, _) => self.apply(*operator, args),
            ExprKind::Not(a) | ExprKind::IsFinite(a) => self.all([a]).map(AbstractValue::formula),
            ExprKind::And(items) | ExprKind::Or(items) => self.all(items).map(AbstractValue::formula),
            ExprKind::Implies(a, b) | ExprKind::Iff(a, b) => self.all([a, b]).map(AbstractValue::formula),
            ExprKind::Compare(_, a, b) | ExprKind::ActionBox(a, b) => {
                known(self.all([a, b])?).map(AbstractValue::formula)
            }
            ExprKind::Equal(a, b) => {
                let (a, b) = (self.facts(a)?, self.facts(b)?);
                let both = known(join(a, b))?;
                match (a.form, b.form) {
                    (ValueKind::Plain, ValueKind::Plain) => Some(both.formula()),
                    (ValueKind::Wide, _) | (_, ValueKind::Wide) => None,
                    // Set equality is a quantifier: for all integers, membership in one set is equivalent to
                    // membership in the other.
                    (ValueKind::Integers, _) | (_, ValueKind::Integers) => {
                        Some(AbstractValue { rank: both.rank.saturating_add(1), ..both.formula() })
                    }
                }
            }
            ExprKind::In(a, set) => {
                let sort = &a.sort;
                let (a, set) = (self.facts(a)?, self.facts(set)?);
                (a.form == ValueKind::Plain).then_some(())?;
                self.may_be_compared(a, sort, set)?;
                known(join(a, set)).map(AbstractValue::formula)
            }
            ExprKind::SubsetEq(a, b) => {
                let sort = &a.sort;
                let (a, b) = (self.facts(a)?, self.facts(b)?);
                self.may_be_compared(a, sort, b)?;
                let both = known(join(a, b))?.formula();
                match a.form {
                    ValueKind::Plain => Some(both),
                    ValueKind::Integers => Some(AbstractValue { rank: both.rank.saturating_add(1), ..both }),
                    ValueKind::Wide => None,
                }
            }
            ExprKind::If(condition, then, otherwise) => {
                let condition = self.all([condition])?;
                let (then, otherwise) = (self.facts(then)?, self.facts(otherwise)?);
                let value = mixed(then, otherwise)?;
                Some(AbstractValue {
                    is_quantified: condition.is_quantified || value.is_quantified,
                    rank: condition.rank.max(value.rank),
                    ..value
                })
            }
            ExprKind::Quantifier(_, binders, body) => {
                let (inner, _) = self.under(binders, body)?;
                Some(inner.formula())
            }
            ExprKind::Choose(binder, body) => {
                let choices = &self.evaluator.instance.choices;
                if moves && (choices.seed != 0 || !choices.table.is_empty()) {
                    return None;
                }
                let (inner, domain) = self.under(std::slice::from_ref(binder), body)?;
                (binder.domain.is_some() && domain.form == ValueKind::Plain).then_some(())?;
                // The result is the least candidate.
                Some(AbstractValue { is_quantified: inner.is_quantified, rank: inner.rank, ..domain })
            }
            ExprKind::SetEnum(items) | ExprKind::Record(_, _, items) | ExprKind::Tuple(items) => {
                self.all(items)
            }
            ExprKind::Sequence(items) => {
                self.found.known.add(1);
                self.found.known.add(i64::try_from(items.len()).ok()?);
                self.all(items)
            }
            ExprKind::SetFilter(binder, body) => {
                let (inner, base) = self.under(std::slice::from_ref(binder), body)?;
                // A membership test does not quantify over the base set.
                let over = u32::from(base.form == ValueKind::Integers);
                Some(filter(base, AbstractValue { rank: inner.rank.saturating_sub(over), ..inner }))
            }
            ExprKind::SetMap(body, binders) => {
                let (inner, domains) = self.under(binders, body)?;
                (inner.form == ValueKind::Plain).then_some(())?;
                match (domains.form, inner.distance) {
                    (ValueKind::Plain, _) => Some(inner),
                    // A family: a membership test is an existential quantifier over its integer.
                    (ValueKind::Integers, Some(DistanceBound { plain: 0, scaled: 0 }))
                        if binders.len() == 1 =>
                    {
                        Some(AbstractValue { form: ValueKind::Integers, ..inner })
                    }
                    (ValueKind::Integers | ValueKind::Wide, _) => None,
                }
            }
            ExprKind::Function(binder, body) => {
                let (inner, domain) = self.under(std::slice::from_ref(binder), body)?;
                ((domain.form, inner.form) == (ValueKind::Plain, ValueKind::Plain))
                    .then(|| join(domain, inner))
            }
            ExprKind::Union(a, b) | ExprKind::Intersect(a, b) | ExprKind::Minus(a, b) => {
                let (a, b) = (self.facts(a)?, self.facts(b)?);
                let is_part = match &e.kind {
                    ExprKind::Intersect(..) => a.form == ValueKind::Plain || b.form == ValueKind::Plain,
                    ExprKind::Minus(..) => a.form == ValueKind::Plain,
                    _ => false,
                };
                let both = mixed(a, b)?;
                Some(if is_part { AbstractValue { form: ValueKind::Plain, ..both } } else { both })
            }
            ExprKind::Powerset(a) => Some(powerset(self.facts(a)?)),
            ExprKind::BigUnion(a) | ExprKind::Field(a, _) | ExprKind::Component(a, _) => self.all([a]),
            ExprKind::Domain(a) => {
                matches!(a.sort, Sort::Function(..)).then_some(())?;
                self.all([a])
            }
            ExprKind::Range(a, b) => {
                let both = known(self.all([a, b])?)?;
                // A range between known integers lies within the known range.
                Some(if moves { AbstractValue { form: ValueKind::Integers, ..both } } else { both })
            }
            ExprKind::RecordSet(_, _, sets) | ExprKind::Product(sets) => {
                let sets = sets.iter().map(|set| self.facts(set)).collect::<Option<Vec<_>>>()?;
                Some(product(&sets))
            }
            ExprKind::FunctionSet(a, b) => function_set(self.facts(a)?, self.facts(b)?),
            ExprKind::SequenceSet(a) => Some(AbstractValue { form: ValueKind::Wide, ..self.facts(a)? }),
            ExprKind::FieldUpdate(a, _, b) | ExprKind::Index(a, b) => self.all([a, b]),
            ExprKind::Except(a, b, c) => self.all([a, b, c]),
            ExprKind::Len(a) if !moves => {
                // The length is in the domain of the sequence, or is zero.
                self.found.known.add(0);
                self.all([a])
            }
            ExprKind::Arithmetic(operator @ (Arithmetic::Add | Arithmetic::Subtract), a, b) => {
                let (left, right) = (self.all([a])?, self.all([b])?);
                match (left.is_quantified, right.is_quantified, operator) {
                    (true, true, _) | (false, true, Arithmetic::Subtract) => None,
                    (false, true, _) => self.shifted(right, left, a),
                    (false, false, Arithmetic::Add) if matches!(a.kind, ExprKind::Int(_)) => {
                        self.shifted(right, left, a)
                    }
                    (_, false, _) => self.shifted(left, right, b),
                }
            }
            ExprKind::Negate(a) if !moves => {
                if let ExprKind::Int(number) = a.kind {
                    self.found.known.add(i64::try_from(number).ok()?.checked_neg()?);
                    return Some(AbstractValue::CONSTANT);
                }
                let inner = self.all([a])?;
                // The negation differs from the operand by twice its magnitude.
                let once = self.shifted(inner, inner, a)?;
                self.shifted(once, inner, a)
            }
            ExprKind::Unchanged(a) => known(self.all([a])?).map(AbstractValue::formula),
            _ => None,
        }
    }

    /// Rejects membership tests that may ask whether a value is a sequence. That depends on the integers
    /// `1..n`, which need not be known ones.
    fn may_be_compared(&self, value: AbstractValue, sort: &Sort, set: AbstractValue) -> Option<()> {
        let may_hold_sequences =
            set.form == ValueKind::Wide && value.is_quantified && self.has_sequences(sort, 8);
        (!may_hold_sequences).then_some(())
    }

    /// Whether values of a sort may contain sequences. `depth` bounds the recursion on nested record sorts.
    fn has_sequences(&self, sort: &Sort, depth: u32) -> bool {
        let Some(depth) = depth.checked_sub(1) else { return true };
        match sort {
            Sort::Bool | Sort::Int | Sort::Str | Sort::Uninterpreted(_) => false,
            Sort::Set(element) => self.has_sequences(element, depth),
            Sort::Function(from, to) => {
                **from == Sort::Int || self.has_sequences(from, depth) || self.has_sequences(to, depth)
            }
            Sort::Tuple(sorts) => sorts.iter().any(|sort| self.has_sequences(sort, depth)),
            Sort::Record(id) => self.module.sorts.records[*id]
                .fields
                .iter()
                .any(|field| self.has_sequences(&field.sort, depth)),
        }
    }

    /// The abstract value of `number` shifted by `by`, an offset that does not depend on the quantified
    /// integers.
    fn shifted(&mut self, number: AbstractValue, by: AbstractValue, written: &Expr) -> Option<AbstractValue> {
        let by = if let ExprKind::Int(by) = written.kind {
            DistanceBound { plain: u64::try_from(by.unsigned_abs()).ok()?, scaled: 0 }
        } else {
            by.distance?.plus(DistanceBound::MAGNITUDE)
        };
        self.found.reach = self.found.reach.plus(by);
        Some(AbstractValue { distance: Some(number.distance?.plus(by)), ..number })
    }

    fn apply(&mut self, operator: OperatorId, args: &[Expr]) -> Option<AbstractValue> {
        let definition = &self.module.operators[operator];
        if definition.recursive {
            return None;
        }
        let mut vals = Vec::with_capacity(args.len());
        for (param, arg) in definition.params.iter().zip(args) {
            vals.push((*param, self.facts(arg)?));
        }
        let before: Vec<(LocalId, Option<AbstractValue>)> =
            vals.into_iter().map(|(local, facts)| (local, self.facts.insert(local, facts))).collect();
        self.depth += 1;
        let found = self.facts(&definition.body);
        self.depth -= 1;
        for (local, before) in before.into_iter().rev() {
            match before {
                Some(before) => self.facts.insert(local, before),
                None => self.facts.remove(&local),
            };
        }
        found
    }
}

/// Rejects an abstract value that depends on a quantified integer and also contains unbounded integers.
fn known(facts: AbstractValue) -> Option<AbstractValue> {
    (!facts.is_quantified || facts.distance.is_some()).then_some(facts)
}

/// The abstract value of a value built from two others.
fn join(a: AbstractValue, b: AbstractValue) -> AbstractValue {
    AbstractValue {
        form: ValueKind::Plain,
        is_quantified: a.is_quantified || b.is_quantified,
        distance: a.distance.zip(b.distance).map(|(a, b)| a.max(b)),
        rank: a.rank.max(b.rank),
    }
}

/// The abstract value of a set built from two sets, or of a choice between two values.
fn mixed(a: AbstractValue, b: AbstractValue) -> Option<AbstractValue> {
    let form = match (a.form, b.form) {
        (ValueKind::Plain, ValueKind::Plain) => ValueKind::Plain,
        (ValueKind::Wide, _) | (_, ValueKind::Wide) => ValueKind::Wide,
        (ValueKind::Integers, _) | (_, ValueKind::Integers) => ValueKind::Integers,
    };
    known(AbstractValue { form, ..join(a, b) })
}

fn narrower(a: ValueKind, b: ValueKind) -> ValueKind {
    match (a, b) {
        (ValueKind::Plain, _) | (_, ValueKind::Plain) => ValueKind::Plain,
        (ValueKind::Integers, _) | (_, ValueKind::Integers) => ValueKind::Integers,
        (ValueKind::Wide, ValueKind::Wide) => ValueKind::Wide,
    }
}

/// The abstract value of a member of a set.
fn element(set: AbstractValue, moves: bool) -> Option<AbstractValue> {
    match set.form {
        ValueKind::Plain => Some(AbstractValue {
            form: ValueKind::Plain,
            is_quantified: moves,
            distance: set.distance,
            rank: 0,
        }),
        ValueKind::Integers => Some(AbstractValue::VARIABLE),
        ValueKind::Wide if !moves => Some(AbstractValue::UNKNOWN),
        ValueKind::Wide => None,
    }
}

fn powerset(base: AbstractValue) -> AbstractValue {
    let form = if base.form == ValueKind::Plain { ValueKind::Plain } else { ValueKind::Wide };
    AbstractValue { form, ..base }
}

fn function_set(domain: AbstractValue, range: AbstractValue) -> Option<AbstractValue> {
    (domain.form == ValueKind::Plain).then_some(())?;
    Some(AbstractValue { form: powerset(range).form, ..join(domain, range) })
}

fn product(sets: &[AbstractValue]) -> AbstractValue {
    let is_plain = sets.iter().all(|set| set.form == ValueKind::Plain);
    let joined = sets.iter().copied().fold(AbstractValue::CONSTANT, join);
    AbstractValue { form: if is_plain { ValueKind::Plain } else { ValueKind::Wide }, ..joined }
}

fn filter(base: AbstractValue, body: AbstractValue) -> AbstractValue {
    AbstractValue {
        is_quantified: base.is_quantified || body.is_quantified,
        rank: base.rank.max(body.rank),
        ..base
    }
}
