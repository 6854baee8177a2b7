//! Finds the constants that can be arbitrarily large under some assumptions.
//!
//! The *magnitude* of a number is its value, that of a set its cardinality, and that of a function the cardinality
//! of its domain. Each comparison, membership and inclusion becomes a linear inequality between the rates at which
//! magnitudes grow, where literals have rate 0. The values of a constant share one rate, which
//! also bounds the rate of each of their fields. A constant is unbounded if its rate is positive in some solution.
//!
//! The analysis is syntactic. All cases of a disjunction must allow the growth, and the constants of a formula that
//! is not understood count as bounded.
#![allow(clippy::wildcard_enum_match_arm, reason = "other expressions are not understood")]

use std::collections::BTreeMap;

use lang::sort::{RecordId, Sort};
use lang::typed::{Arithmetic, Binder, BuiltinSet, ConstantId, Expr, ExprKind, LocalId, Quantifier};
use problem::consistency::constants_of;
use problem::sizes::Sizing;
use vcgen::expr;
use vcgen::program::Program;

use crate::scope::inequalities::{Linear, Unknown, may_be_positive};

/// The rate at which the magnitude of an expression grows.
#[derive(Clone, Debug)]
enum Rate {
    Finite(Linear),
    /// The expression is an infinite set, or ranges over one.
    Infinite,
}

const ZERO: fn() -> Rate = || Rate::Finite(Linear::default());

/// The inequalities that some assumptions imply.
pub(super) struct Growth<'p> {
    program: &'p Program,
    /// Each of these is at most 0.
    sums: Vec<Linear>,
    /// For each bound variable in scope, the rate of its domain, and whether it is universal.
    bound: BTreeMap<LocalId, (Option<Rate>, bool)>,
    /// The disjunctions around the formula that is being assumed.
    disjunctions: Vec<Expr>,
}

impl<'p> Growth<'p> {
    pub(super) fn under(program: &'p Program, assumptions: &[Expr]) -> Self {
        let mut growth = Self { program, sums: Vec::new(), bound: BTreeMap::new(), disjunctions: Vec::new() };
        for assumption in assumptions {
            if growth.assume(assumption, true).is_none() {
                for id in constants_of(&program.module, assumption) {
                    growth.sums.extend([Unknown::Constant(id), Unknown::Parts(id)].map(Linear::unknown));
                }
            }
        }
        growth.bound_fields();
        growth
    }

    /// Bounds each field of a record constant by the rate of its parts. If that rate in turn bounds something, as in
    /// `R = K`, a bound on any field must carry over, so all fields share the rate.
    fn bound_fields(&mut self) {
        let module = &self.program.module;
        for (id, constant) in module.constants.iter_enumerated() {
            let Some(record) = record_of(&constant.sort) else { continue };
            let parts = Linear::unknown(Unknown::Parts(id));
            let is_bound = self.sums.iter().any(|sum| sum.coefficient(Unknown::Parts(id)) < 0);

            for position in 0..module.sorts.records[record].fields.len() {
                let field = Linear::unknown(Unknown::Field(id, position));
                self.sums.extend(field.clone().plus(-1, &parts));
                if is_bound {
                    self.sums.extend(parts.clone().plus(-1, &field));
                }
            }
        }
    }

    pub(super) fn is_unbounded(&self, id: ConstantId) -> bool {
        may_be_positive(&self.sums, Unknown::Constant(id)) == Some(true)
    }

    /// Whether the parts of a constant can be arbitrarily large. Of a record, only the fields that are sizes count.
    pub(super) fn has_unbounded_parts(&self, id: ConstantId, sizing: &Sizing) -> bool {
        let module = &self.program.module;
        let may_grow = |part| may_be_positive(&self.sums, part) == Some(true);
        let Some(record) = record_of(&module.constants[id].sort) else { return may_grow(Unknown::Parts(id)) };

        module.sorts.records[record].fields.iter().enumerate().all(|(position, field)| {
            let is_size = match field.sort {
                Sort::Bool | Sort::Str | Sort::Uninterpreted(_) => false,
                Sort::Int => sizing.fields.contains(&(record, position)),
                Sort::Set(_) | Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_) => true,
            };
            !is_size || may_grow(Unknown::Field(id, position))
        })
    }

    /// Whether the magnitude of an expression is infinite, or can be arbitrarily large.
    pub(super) fn may_grow(&self, e: &Expr) -> bool {
        match self.rate(e) {
            Some(Rate::Finite(rate)) => {
                let sum = Linear::unknown(Unknown::Query).plus(-1, &rate);
                sum.and_then(|sum| may_be_positive(&[&self.sums[..], &[sum]].concat(), Unknown::Query))
                    == Some(true)
            }
            Some(Rate::Infinite) => true,
            None => false,
        }
    }

    /// Adds the inequalities of a formula, or of its negation. Returns `None` if it is not understood.
    fn assume(&mut self, formula: &Expr, is_positive: bool) -> Option<()> {
        let is_disjunction = match formula.kind {
            ExprKind::Or(_) | ExprKind::Implies(..) => is_positive,
            ExprKind::And(_) => !is_positive,
            _ => false,
        };

        let depth = self.disjunctions.len();
        self.disjunctions.extend(is_disjunction.then(|| formula.clone()));
        let result = self.assume_parts(formula, is_positive);
        self.disjunctions.truncate(depth);
        result
    }

    fn assume_parts(&mut self, formula: &Expr, is_positive: bool) -> Option<()> {
        match &formula.kind {
            ExprKind::Not(inner) => self.assume(inner, !is_positive),
            ExprKind::And(items) | ExprKind::Or(items) => {
                items.iter().try_for_each(|item| self.assume(item, is_positive))
            }
            ExprKind::Implies(premise, conclusion) => {
                self.assume(premise, !is_positive)?;
                self.assume(conclusion, is_positive)
            }
            ExprKind::Iff(left, right) => {
                [left, right].into_iter().try_for_each(|side| self.assume_either(side))
            }
            ExprKind::If(condition, then, otherwise) => {
                self.assume_either(condition)?;
                [then, otherwise].into_iter().try_for_each(|arm| self.assume(arm, is_positive))
            }
            ExprKind::Quantifier(quantifier, binders, body) => {
                let is_universal = (*quantifier == Quantifier::Forall) == is_positive;
                for Binder { local, domain } in binders {
                    let rate = domain.as_ref().map_or(Some(Rate::Infinite), |domain| self.rate(domain));
                    self.bound.insert(*local, (rate, is_universal));
                }
                self.assume(body, is_positive)
            }
            ExprKind::Apply(..) => self.assume(&self.unfolded(formula)?, is_positive),
            ExprKind::Compare(_, left, right) if is_positive => self.at_most(left, right),
            ExprKind::Compare(_, left, right) => self.at_most(right, left),
            ExprKind::Equal(left, right) if is_positive => self.assume_equal(left, right),
            ExprKind::In(element, set) if is_positive => self.assume_member(element, set),
            ExprKind::SubsetEq(part, whole) if is_positive => match &part.kind {
                ExprKind::SetEnum(items) => items.iter().try_for_each(|item| self.assume_member(item, whole)),
                _ => self.at_most(part, whole),
            },
            ExprKind::Equal(..) | ExprKind::In(..) | ExprKind::SubsetEq(..) if excludes_a_number(formula) => {
                None
            }
            // Another assumption may define the predicate.
            ExprKind::ConstantApply(_, args) if args.iter().any(is_size) => None,
            // Outside a set such as `Nat \ 0..3`, few numbers are left.
            ExprKind::In(element, set) if element.sort == Sort::Int => {
                matches!(self.rate(set)?, Rate::Finite(_)).then_some(())
            }
            ExprKind::Equal(..)
            | ExprKind::In(..)
            | ExprKind::SubsetEq(..)
            | ExprKind::IsFinite(_)
            | ExprKind::IsSequence(_)
            | ExprKind::Bool(_)
            | ExprKind::Local(_)
            | ExprKind::Constant(_)
            | ExprKind::ConstantApply(..)
            | ExprKind::Index(..)
            | ExprKind::Field(..) => Some(()),
            _ => None,
        }
    }

    fn assume_either(&mut self, formula: &Expr) -> Option<()> {
        self.assume(formula, true)?;
        self.assume(formula, false)
    }

    fn assume_equal(&mut self, left: &Expr, right: &Expr) -> Option<()> {
        let is_empty = |e: &Expr| matches!(&e.kind, ExprKind::SetEnum(items) if items.is_empty());
        if matches!(left.kind, ExprKind::Intersect(..)) && is_empty(right) {
            return (!excludes_a_number(left)).then_some(());
        }

        // All members of a set can equal something only if the set is small, or another case tells them apart.
        for (side, other) in [(left, right), (right, left)] {
            if let ExprKind::Local(id) = side.kind
                && self.bound.get(&id)?.1
                && (!expr::mentions_free(other, id) || other.sort == Sort::Int)
            {
                self.require(self.rate(side)?, self.distinguishable(id)?)?;
            }
        }

        // A constant that is given a compound value has the parts of that value.
        for (side, value) in [(left, right), (right, left)] {
            if let (ExprKind::Constant(id), Sort::Function(..) | Sort::Record(_) | Sort::Tuple(_)) =
                (&side.kind, &side.sort)
            {
                let mut others = self.sources_of_parts(value).into_iter().map(Linear::unknown);
                let excess =
                    others.try_fold(Linear::unknown(Unknown::Parts(*id)), |sum, it| sum.plus(-1, &it))?;
                self.sums.push(excess);
            }
        }

        self.at_most(left, right)?;
        self.at_most(right, left)
    }

    /// The unknowns with which the parts of a compound value may grow.
    fn sources_of_parts(&self, value: &Expr) -> Vec<Unknown> {
        let module = &self.program.module;
        let source = |id: ConstantId| match module.constants[id].sort {
            Sort::Function(..) | Sort::Record(_) | Sort::Tuple(_) => Unknown::Parts(id),
            _ => Unknown::Constant(id),
        };
        match &value.kind {
            ExprKind::Function(binder, body) if !expr::mentions_free(body, binder.local) => {
                self.sources_of_parts(body)
            }
            _ => constants_of(module, value).into_iter().map(source).collect(),
        }
    }

    /// The rate of the number of values of a bound variable that the disjunctions around an equation tell apart:
    /// any number by a relation, and by a function as many as it has values.
    fn distinguishable(&self, variable: LocalId) -> Option<Rate> {
        let mut terms = Vec::new();
        for disjunction in &self.disjunctions {
            expr::any(disjunction, &mut |part| {
                if expr::mentions_free(part, variable) && self.part(part).is_some() {
                    terms.push(part.clone());
                }
                false
            });
        }

        let n_variables =
            |term: &Expr| self.bound.keys().filter(|id| expr::mentions_free(term, **id)).count();
        if terms.iter().any(|term| term.sort == Sort::Bool && n_variables(term) > 1) {
            return Some(Rate::Infinite);
        }
        self.combination(terms.iter().map(|term| (1, term)))
    }

    /// Bounds a part of a constant that is a member of a set of functions, records or tuples.
    fn assume_part_in(&mut self, part: Unknown, set: &Expr) -> Option<()> {
        let is_measured = |set: &Expr| matches!(&set.sort, Sort::Set(member) if **member != Sort::Bool);
        let module = &self.program.module;
        match &set.kind {
            ExprKind::Apply(..) => self.assume_part_in(part, &self.unfolded(set)?),
            ExprKind::FunctionSet(_, values) | ExprKind::SequenceSet(values) => {
                self.assume_part_in(part, values)
            }
            ExprKind::RecordSet(record, shape, fields) => {
                let positions = &module.sorts.records[*record].shapes[*shape];
                let mut measured = positions.iter().zip(fields).filter(|(_, set)| is_measured(set));
                measured.try_for_each(|(position, set)| {
                    self.assume_part_in(self.field_of(part, *record, *position), set)
                })
            }
            ExprKind::Product(sets) => {
                sets.iter().filter(|set| is_measured(set)).try_for_each(|set| self.assume_part_in(part, set))
            }
            _ => self.require(Rate::Finite(Linear::unknown(part)), self.rate(set).unwrap_or_else(ZERO)),
        }
    }

    /// The unknown for a field of a part. Only the outermost record of a constant has one for each field.
    fn field_of(&self, part: Unknown, record: RecordId, position: usize) -> Unknown {
        match part {
            Unknown::Parts(id) if record_of(&self.program.module.constants[id].sort) == Some(record) => {
                Unknown::Field(id, position)
            }
            _ => part,
        }
    }

    /// The unknown for a value, a field or a component of a constant.
    fn part(&self, e: &Expr) -> Option<Unknown> {
        let of_whole = |whole: &Expr| match whole.kind {
            ExprKind::Constant(id) => Some(Unknown::Parts(id)),
            _ => self.part(whole),
        };
        match &e.kind {
            ExprKind::ConstantApply(id, _) => Some(Unknown::Parts(*id)),
            ExprKind::Index(whole, _) | ExprKind::Component(whole, _) => of_whole(whole),
            ExprKind::Field(whole, position) => match whole.sort {
                Sort::Record(record) => Some(self.field_of(of_whole(whole)?, record, *position)),
                _ => of_whole(whole),
            },
            _ => None,
        }
    }

    fn assume_member(&mut self, element: &Expr, set: &Expr) -> Option<()> {
        // These sets are reduced to others below, which then bound the parts.
        let is_reduced =
            matches!(set.kind, ExprKind::Apply(..) | ExprKind::SetFilter(Binder { domain: Some(_), .. }, _));
        if let ExprKind::Constant(id) = element.kind
            && !is_reduced
        {
            self.assume_part_in(Unknown::Parts(id), set)?;
        }

        match &set.kind {
            ExprKind::Apply(..) => self.assume_member(element, &self.unfolded(set)?),
            ExprKind::Range(low, high) => {
                self.at_most(low, element)?;
                self.at_most(element, high)
            }
            ExprKind::SetFilter(Binder { local, domain: Some(domain) }, condition) => {
                self.assume_member(element, domain)?;
                self.assume(&expr::substitute_one(self.program, condition, *local, element), true)
            }
            ExprKind::Builtin(BuiltinSet::Nat) => {
                self.rate(element).map_or(Some(()), |rate| self.require(ZERO(), rate))
            }
            ExprKind::Product(sets) => match &element.kind {
                ExprKind::Tuple(items) => {
                    items.iter().zip(sets).try_for_each(|(item, set)| self.assume_member(item, set))
                }
                _ => self.at_most(element, set),
            },
            ExprKind::FunctionSet(domain, _) => {
                self.require(self.rate(element)?, self.rate(domain)?)?;
                let is_constant = matches!(element.kind, ExprKind::Constant(_));
                if is_constant { self.at_most(domain, element) } else { Some(()) }
            }
            _ => self.at_most(element, set),
        }
    }

    fn at_most(&mut self, small: &Expr, large: &Expr) -> Option<()> {
        match self.rate(large)? {
            Rate::Infinite => Some(()),
            large @ Rate::Finite(_) => self.require(self.rate(small)?, large),
        }
    }

    fn require(&mut self, small: Rate, large: Rate) -> Option<()> {
        match (small, large) {
            (_, Rate::Infinite) => {}
            // Only a constant that is infinite itself can have an infinite part.
            (Rate::Infinite, Rate::Finite(large)) => return (!large.is_zero()).then_some(()),
            (Rate::Finite(small), Rate::Finite(large)) => self.sums.push(small.plus(-1, &large)?),
        }
        Some(())
    }

    fn unfolded(&self, application: &Expr) -> Option<Expr> {
        let ExprKind::Apply(id, args, time) = &application.kind else { return None };
        (!self.program.is_recursive(*id)).then(|| self.program.unfold(*id, args, *time))
    }

    /// The rate of an expression. Products and power sets count as sums and as their base, which grow whenever
    /// they do.
    fn rate(&self, e: &Expr) -> Option<Rate> {
        if let Some(operand) = e.as_conversion(&self.program.module.sorts) {
            return self.rate(operand);
        }
        if let Some(part) = self.part(e).filter(|_| e.sort != Sort::Bool) {
            return Some(Rate::Finite(Linear::unknown(part)));
        }

        Some(match &e.kind {
            ExprKind::Constant(id) if matches!(e.sort, Sort::Int | Sort::Set(_) | Sort::Function(..)) => {
                Rate::Finite(Linear::unknown(Unknown::Constant(*id)))
            }
            ExprKind::Local(id) => self.bound.get(id)?.0.clone()?,
            ExprKind::Apply(..) => self.rate(&self.unfolded(e)?)?,
            ExprKind::Builtin(BuiltinSet::Nat | BuiltinSet::Int | BuiltinSet::String)
            | ExprKind::SequenceSet(_) => Rate::Infinite,
            ExprKind::Cardinality(inner)
            | ExprKind::Len(inner)
            | ExprKind::Domain(inner)
            | ExprKind::Powerset(inner) => self.rate(inner)?,
            ExprKind::Function(binder, _) | ExprKind::SetFilter(binder, _) => {
                self.rate(binder.domain.as_ref()?).filter(|rate| matches!(rate, Rate::Finite(_)))?
            }
            ExprKind::SetMap(image, binders)
                if is_injective(image) && binders.iter().all(|it| expr::mentions_free(image, it.local)) =>
            {
                self.combination(binders.iter().filter_map(|binder| Some((1, binder.domain.as_ref()?))))?
            }
            ExprKind::Range(low, high) => self.combination([(1, high), (-1, low)])?,
            ExprKind::Negate(inner) => self.combination([(-1, inner)])?,
            ExprKind::Arithmetic(operator, left, right) => self.arithmetic(*operator, left, right)?,
            ExprKind::Union(left, right) | ExprKind::FunctionSet(left, right) => {
                self.combination([(1, left), (1, right)])?
            }
            ExprKind::Product(parts) | ExprKind::RecordSet(_, _, parts) => {
                self.combination(parts.iter().map(|part| (1, part)))?
            }
            ExprKind::Minus(left, right) => {
                self.rate(left).filter(|_| matches!(self.rate(right), Some(Rate::Finite(_))))?
            }
            ExprKind::Intersect(left, right) => match (self.rate(left)?, self.rate(right)?) {
                (Rate::Infinite, smaller) => smaller,
                (_, Rate::Finite(smaller)) if smaller.is_zero() => ZERO(),
                (smaller, _) => smaller,
            },
            // A member or a field may be bounded, even if the whole is not.
            ExprKind::Index(..)
            | ExprKind::Field(..)
            | ExprKind::Component(..)
            | ExprKind::ConstantApply(..)
            | ExprKind::Choose(..)
            | ExprKind::Constant(_)
            | ExprKind::Bool(_)
            | ExprKind::Int(_)
            | ExprKind::Str(_)
            | ExprKind::Builtin(BuiltinSet::Boolean)
            | ExprKind::SetEnum(_)
            | ExprKind::Tuple(_)
            | ExprKind::Sequence(_)
            | ExprKind::Record(..) => ZERO(),
            _ => return None,
        })
    }

    fn arithmetic(&self, operator: Arithmetic, left: &Expr, right: &Expr) -> Option<Rate> {
        match (operator, &left.kind, &right.kind) {
            (Arithmetic::Add, ..) => self.combination([(1, left), (1, right)]),
            (Arithmetic::Subtract, ..) => self.combination([(1, left), (-1, right)]),
            (Arithmetic::Multiply, ExprKind::Int(factor), _) => self.combination([(*factor, right)]),
            (Arithmetic::Multiply, _, ExprKind::Int(factor)) => self.combination([(*factor, left)]),
            (Arithmetic::Divide, _, ExprKind::Int(divisor)) => match self.rate(left)? {
                Rate::Finite(rate) => rate.divided(*divisor).map(Rate::Finite),
                Rate::Infinite => Some(Rate::Infinite),
            },
            (Arithmetic::Modulo, _, ExprKind::Int(_)) => Some(ZERO()),
            _ => None,
        }
    }

    /// The rate of a sum of multiples.
    fn combination<'e>(&self, parts: impl IntoIterator<Item = (i128, &'e Expr)>) -> Option<Rate> {
        let mut sum = Linear::default();
        for (factor, part) in parts {
            match self.rate(part)? {
                Rate::Finite(rate) => sum = sum.plus(factor, &rate)?,
                Rate::Infinite => return (factor > 0).then_some(Rate::Infinite),
            }
        }
        Some(Rate::Finite(sum))
    }
}

/// Whether a negative formula may keep a number out of a range that starts at 0 or 1, as `4 \notin 1..N` does.
fn excludes_a_number(formula: &Expr) -> bool {
    let is_large = |part: &Expr| matches!(part.kind, ExprKind::Int(number) if number > 1);
    let is_of_range =
        |part: &Expr| matches!(part.kind, ExprKind::Range(..) | ExprKind::Local(_) | ExprKind::Apply(..));
    expr::any(formula, &mut |part| is_large(part)) && expr::any(formula, &mut |part| is_of_range(part))
}

/// Whether an expression only combines bound variables into tuples, records, sums and multiples.
fn is_injective(image: &Expr) -> bool {
    match &image.kind {
        ExprKind::Local(_) | ExprKind::Int(1..) | ExprKind::Str(_) => true,
        ExprKind::Arithmetic(Arithmetic::Add | Arithmetic::Multiply, left, right) => {
            is_injective(left) && is_injective(right)
        }
        ExprKind::Tuple(parts) | ExprKind::Record(_, _, parts) => parts.iter().all(is_injective),
        _ => false,
    }
}

/// Whether an expression is a constant that is a number or a set.
fn is_size(e: &Expr) -> bool {
    matches!((&e.kind, &e.sort), (ExprKind::Constant(_), Sort::Int | Sort::Set(_)))
}

/// The sort of a record, or that of the records that are the values of a function.
fn record_of(sort: &Sort) -> Option<RecordId> {
    match sort {
        Sort::Record(record) => Some(*record),
        Sort::Function(_, values) => record_of(values),
        _ => None,
    }
}
