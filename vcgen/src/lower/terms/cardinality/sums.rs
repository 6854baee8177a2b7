//! Sums over finite sets: what recursive definitions add up ([`Adds`]), as far as that follows
//! from which sets have which elements.
//!
//! The sets of the sums of a condition, and single elements at which functions were changed, cut their sort into
//! regions, as in a diagram of sizes. What is added up over a region is a number; a sum over a set is that of its
//! regions. So a sum does not depend on the order, is larger by what is added for one more element, and that of
//! disjoint sets is the sum of theirs.
//!
//! Sound because every model interprets the numbers: as the sum over the elements of the region, 0 if it is infinite.
//! Witnesses are elements of the region that are as they say, if there are any.

use std::collections::BTreeMap;

use indexmap::IndexMap;
use lang::sort::Sort;
use lang::typed::{Expr, ExprKind, Form, LocalId, OperatorId, Time};

use super::diagram::{Region, lies_in};
use super::{arith, at_most};
use crate::alpha::{Key, alike, key};
use crate::decompose::{Adds, Sum, adds_after, definition_label};
use crate::expr;
use crate::lower::clauses::Stated;
use crate::lower::terms::{Lowering, equal, implies, not};
use crate::obligation::Obligation;
use crate::rewrite::rewrite_closed;
use crate::vc::{AUXILIARY, ArithOp, Term, VcSort};

/// Sums are stated of at most so many sets.
const MAX_SUMS: usize = 12;

/// Of more summands than that only those are compared that speak of the same function.
const MAX_COMPARED: usize = 3;

/// The tier of what is known of single elements.
const LATE: u8 = 2;

/// How a hypothesis about sums is labelled.
const LABEL: &str = "background:sums";

/// The sums of a condition.
#[derive(Debug, Default)]
pub(super) struct Sums {
    /// What operators add up after the step, where that is stated.
    after: BTreeMap<OperatorId, Adds>,
    /// Sums over sets that depend on nothing bound.
    met: IndexMap<Key, Sum>,
    /// How many of them were seen to.
    n_stated: usize,
    /// What is known of single elements, which few proofs need.
    of_elements: Vec<Term>,
}

/// What is added up for each element, and the sum of it over each region.
struct Summand {
    element: LocalId,
    value: Expr,
    over: Vec<Term>,
}

impl Summand {
    /// Whether the summands speak of the same variable, constant or name, other than that of the element.
    fn shares(&self, other: &Self) -> bool {
        let names = |of: &Self| {
            let mut names = Vec::new();
            expr::any(&of.value, &mut |part| {
                match part.kind {
                    ExprKind::Local(id) if id == of.element => {}
                    ExprKind::Local(_) | ExprKind::Constant(_) | ExprKind::Variable(..) => {
                        names.push(key(part));
                    }
                    _ => {}
                }
                false
            });
            names
        };
        let own = names(self);
        names(other).iter().any(|name| own.contains(name))
    }
}

impl Lowering<'_> {
    /// Looks for what recursive operators add up after the step: their equations there have next values.
    pub(in crate::lower) fn read_sums(&mut self, obligation: &Obligation) {
        let program = self.program;
        for operator in program.recursive() {
            if program.recursion(operator).is_none_or(|known| known.adds.is_none()) {
                continue;
            }
            let label = definition_label(program, operator, Time::Next);
            let stated = obligation.hypotheses.iter().find(|hypothesis| hypothesis.label == label);
            let adds = stated.and_then(|stated| adds_after(program, operator, &stated.formula));
            self.measured.sums.after.extend(adds.map(|adds| (operator, adds)));
        }
    }

    /// Notes that a value of a recursive operator, or of a recursive function, is a sum; and sets of numbers of which
    /// an operator says something, such as which is the greatest.
    pub(in crate::lower::terms) fn notice_sum(&mut self, value: &Expr) {
        let program = self.program;
        let applied = match &value.kind {
            ExprKind::Index(function, _) => function,
            _ => value,
        };
        let ExprKind::Apply(operator, ref args, time) = applied.kind else { return };
        if !program.is_recursive(operator) {
            let numbers = Sort::Set(Sort::Int.into());
            for set in args.iter().filter(|arg| arg.sort == numbers && !arg.has(Form::Apply)) {
                self.notice_set(set.clone());
            }
        }
        let Some(adds) = program.recursion(operator).and_then(|known| known.adds.as_ref()) else { return };
        let after = self.measured.sums.after.get(&operator).filter(|_| time == Time::Next);
        let adds = after.cloned().unwrap_or_else(|| adds.clone());
        self.symbols.depends();
        let is_closed = self.parameters(value).is_empty()
            && expr::free_locals(value).iter().all(|id| !self.env.contains_key(id));
        let own = key(value);
        let is_full = self.measured.sums.met.len() >= MAX_SUMS;
        if !is_closed || is_full || self.measured.sums.met.contains_key(&own) {
            return;
        }
        if let Some(sum) = adds.at(program, value) {
            self.measured.sums.met.insert(own, sum);
        }
    }

    /// States what is known of the sums, if there are new ones.
    pub(super) fn state_sums(&mut self, tier: u8) -> Vec<(String, u8, Stated)> {
        if self.measured.sums.met.len() == self.measured.sums.n_stated {
            return Vec::new();
        }
        let sums: Vec<Sum> = self.measured.sums.met.values().cloned().collect();
        let mut sorts: Vec<Sort> = Vec::new();
        for sum in &sums {
            if !sorts.contains(&sum.set.sort) {
                sorts.push(sum.set.sort.clone());
            }
        }
        let mut out = Vec::new();
        for sort in sorts {
            let own: Vec<&Sum> = sums.iter().filter(|sum| sum.set.sort == sort).collect();
            self.sums_of(&sort, &own, &mut out);
        }
        self.measured.sums.n_stated = self.measured.sums.met.len();
        let later = std::mem::take(&mut self.measured.sums.of_elements);
        [(tier, out), (tier.max(LATE), later)]
            .map(|(tier, known)| (LABEL.to_owned(), tier, Stated::Plain(Term::And(known))))
            .into()
    }

    fn sums_of(&mut self, sort: &Sort, sums: &[&Sum], out: &mut Vec<Term>) {
        let Sort::Set(inner) = sort else { return };
        let mut sets: Vec<Expr> = sums.iter().map(|sum| sum.set.clone()).collect();
        for sum in sums {
            points(&sum.summand, sum.element, &mut |point| {
                if point.sort != **inner {
                    return;
                }
                let set = ExprKind::SetEnum(vec![point.clone()]);
                let set = Expr::new(set, sort.clone(), point.span);
                if !sets.iter().any(|known| alike(known, &set)) {
                    sets.push(set);
                }
            });
        }
        // What is known to be finite may include what is added up over.
        sets.extend(self.measured.closed.values().filter(|set| set.sort == *sort).cloned());
        let drawn = self.fitting(None, &sets);
        let regions = self.diagram(&drawn.atoms, &drawn.sets, out);
        let mut summands: Vec<Summand> = Vec::new();
        for sum in sums {
            let Some((_, area)) = drawn.sets.iter().find(|(set, _)| alike(set, &sum.set)) else { continue };
            let known = summands.iter().position(|known| self.same_summand(known, sum));
            let position = known.unwrap_or_else(|| {
                let over = self.over_regions(inner, &drawn.atoms, &regions, sum, out);
                let (element, value) = (sum.element, sum.summand.clone());
                summands.push(Summand { element, value, over });
                summands.len() - 1
            });
            let mut total = self.one(&sum.base);
            for (region, over) in regions.iter().zip(&summands[position].over) {
                total = match lies_in(area, region.mask) {
                    Term::Bool(false) => total,
                    Term::Bool(true) => arith(ArithOp::Add, total, over.clone()),
                    inside => {
                        let counted = Term::Ite(inside.into(), over.clone().into(), Term::Int(0).into());
                        arith(ArithOp::Add, total, counted)
                    }
                };
            }
            let set = self.one(&sum.set);
            let mut premises = vec![self.finite_element(sort, set.clone())];
            if let Some(within) = &sum.within {
                premises.push(self.included_in(inner, &set, &within.whole));
                if within.has_all {
                    let whole = self.one(&within.whole);
                    premises.push(self.finite_element(sort, whole));
                }
            }
            let value = self.one(&sum.value);
            out.push(implies(Term::And(premises), equal(value, total)));
        }
        let are_few = summands.len() <= MAX_COMPARED;
        for (position, left) in summands.iter().enumerate() {
            for right in summands[position + 1..].iter().filter(|right| are_few || left.shares(right)) {
                self.compared(inner, &drawn.atoms, &regions, [left, right], out);
                self.compared(inner, &drawn.atoms, &regions, [right, left], out);
            }
        }
    }

    fn same_summand(&self, known: &Summand, sum: &Sum) -> bool {
        let name = expr::local(known.element, self.program.sort_of(known.element), sum.summand.span);
        alike(&expr::substitute_one(self.program, &sum.summand, sum.element, &name), &known.value)
    }

    /// What is added up over each region: 0 if it is empty, what is added for an element if it is the only one, and
    /// nothing below 0 (above 0) unless that is so of what is added for some element.
    fn over_regions(
        &mut self,
        inner: &Sort,
        atoms: &[Expr],
        regions: &[Region],
        sum: &Sum,
        out: &mut Vec<Term>,
    ) -> Vec<Term> {
        let mut over = Vec::new();
        for region in regions {
            let number = self.next_number();
            let symbol = self.symbol(format!("{AUXILIARY}sum:{number}"), Vec::new(), VcSort::Int);
            let total = Term::App(symbol, Vec::new());
            out.push(implies(equal(region.size.clone(), Term::Int(0)), equal(total.clone(), Term::Int(0))));
            over.push(total);
        }
        for (position, atom) in atoms.iter().enumerate() {
            let Some(point) = only(atom) else { continue };
            let inside = regions.iter().zip(&over).filter(|(region, _)| region.mask >> position & 1 == 1);
            let total =
                inside.fold(Term::Int(0), |total, (_, over)| arith(ArithOp::Add, total, over.clone()));
            let value = expr::substitute_one(self.program, &sum.summand, sum.element, point);
            let value = self.one(&rewrite_closed(self.program, &value));
            out.push(equal(total, value));
        }
        for (region, total) in regions.iter().zip(&over) {
            if has_one_element(region, atoms) {
                continue;
            }
            let zero = Term::Int(0);
            for (bound, is_below) in [(at_most(&zero, total), true), (at_most(total, &zero), false)] {
                let (element, inside) = self.some_element(inner, atoms, region);
                let value = self.with_local(sum.element, &element, |this| this.one(&sum.summand));
                let beyond = if is_below { at_most(&zero, &value) } else { at_most(&value, &zero) };
                let exception = Term::And(vec![inside, not(beyond)]);
                if is_below {
                    self.each_at_most((inner, atoms, region), total, &exception, |this, element| {
                        this.with_local(sum.element, element, |this| this.one(&sum.summand))
                    });
                }
                out.push(Term::Or(vec![bound, exception]));
            }
        }
        over
    }

    /// Over each region the first sum is at most the second, unless more is added for some element.
    fn compared(
        &mut self,
        inner: &Sort,
        atoms: &[Expr],
        regions: &[Region],
        [left, right]: [&Summand; 2],
        out: &mut Vec<Term>,
    ) {
        for (position, region) in regions.iter().enumerate() {
            if has_one_element(region, atoms) {
                continue;
            }
            let (element, inside) = self.some_element(inner, atoms, region);
            let here = self.with_local(left.element, &element, |this| this.one(&left.value));
            let there = self.with_local(right.element, &element, |this| this.one(&right.value));
            let more = Term::And(vec![inside, Term::Lt(there.into(), here.into())]);
            let gap = arith(ArithOp::Sub, right.over[position].clone(), left.over[position].clone());
            self.each_at_most((inner, atoms, region), &gap, &more, |this, element| {
                let [here, there] = [left, right]
                    .map(|own| this.with_local(own.element, element, |this| this.one(&own.value)));
                arith(ArithOp::Sub, there, here)
            });
            out.push(Term::Or(vec![at_most(&left.over[position], &right.over[position]), more]));
        }
    }

    /// What is `added` for an element of a finite region is at most the total, unless for some element it `is_negative`.
    fn each_at_most(
        &mut self,
        (inner, atoms, region): (&Sort, &[Expr], &Region),
        total: &Term,
        is_negative: &Term,
        added: impl FnOnce(&mut Self, &[Term]) -> Term,
    ) {
        let (vars, element) = self.element_variable(inner);
        let inside = self.inside(region.mask, inner, &element, atoms);
        let each = Self::quant(true, vars, implies(inside, at_most(&added(self, &element), total)));
        self.measured.sums.of_elements.push(Term::Or(vec![
            not(region.finite.clone()),
            is_negative.clone(),
            each,
        ]));
    }

    fn some_element(&mut self, inner: &Sort, atoms: &[Expr], region: &Region) -> (Vec<Term>, Term) {
        let number = self.next_number();
        let element = self.apply_symbols(&format!("{AUXILIARY}summand:{number}"), &[], &[], inner);
        let inside = self.inside(region.mask, inner, &element, atoms);
        (element, inside)
    }

    fn next_number(&mut self) -> usize {
        let number = self.measured.n_regions;
        self.measured.n_regions += 1;
        number
    }
}

/// The only element of a set that is written out.
fn only(set: &Expr) -> Option<&Expr> {
    match &set.kind {
        ExprKind::SetEnum(items) => match items.as_slice() {
            [only] => Some(only),
            _ => None,
        },
        _ => None,
    }
}

/// Whether a region lies in a set of one element, whose summand says all.
fn has_one_element(region: &Region, atoms: &[Expr]) -> bool {
    atoms.iter().enumerate().any(|(position, atom)| region.mask >> position & 1 == 1 && only(atom).is_some())
}

/// The elements that a summand treats by themselves: where functions were changed, and what is asked for.
fn points(summand: &Expr, element: LocalId, found: &mut dyn FnMut(&Expr)) {
    let is_element = |e: &Expr| matches!(e.kind, ExprKind::Local(id) if id == element);
    let mut bound = Vec::new();
    expr::any(summand, &mut |part| {
        bound.extend(part.binders().iter().map(|binder| binder.local));
        let point = match &part.kind {
            ExprKind::Equal(left, right) if is_element(left) => right,
            ExprKind::Equal(left, right) if is_element(right) => left,
            ExprKind::Except(_, at, _) => at,
            _ => return false,
        };
        let is_closed = !expr::free_locals(point).iter().any(|id| *id == element || bound.contains(id));
        if is_closed {
            found(point);
        }
        false
    });
}
