//! Mentions the elements at which a step may change a counted filter, so that the laws of Venn regions have instances
//! there. They are the terms that the filter compares its variable with, and the ends of its range.
//!
//! Sound: each formula is an instance of the definition of the filter.

use indexmap::IndexSet;
use lang::sort::Sort;
use lang::typed::alpha::{AlphaEquivalent, is_alpha_equivalent};
use lang::typed::{Expr, ExprKind as K, LocalId};

use crate::expr;
use crate::lower::terms::{Lowering, Polarity, equal};
use crate::rewrite::rewrite_closed;
use crate::vc::Term;

/// The maximum number of elements for one filter.
const MAX_POINTS: usize = 4;

impl Lowering<'_> {
    /// Says of each such element whether it is a member. Only the filters of numbers and tuples need this: any other
    /// element is a term of the step already.
    pub(super) fn memberships_of_points(&mut self, set: &Expr) -> Vec<Term> {
        let K::SetFilter(binder, condition) = &set.kind else { return Vec::new() };
        let element = self.program.local_expr(binder.local);
        let mut inner = vec![binder.local];
        expr::any(condition, &mut |part| {
            inner.extend(part.binders().iter().map(|it| it.local));
            false
        });

        let mut points = Vec::new();
        if let Some(K::Range(_, high)) = binder.domain.as_ref().map(|it| &it.kind) {
            points.push(high.clone());
        }
        if matches!(element.sort, Sort::Int | Sort::Tuple(_)) {
            points.extend(compared_values(condition, &element, &inner));
        }

        let membership = |point: &Expr| {
            let (terms, holds) = (self.term(point), rewrite_closed(self.program, &expr::is_in(point, set)));
            equal(self.in_atom(&element.sort, &terms, set), self.formula(&holds, Polarity::Both))
        };
        points.iter().take(MAX_POINTS).map(membership).collect()
    }
}

/// The terms without `inner` variables that a formula compares `term` with; for a tuple, their combinations.
fn compared_values(formula: &Expr, term: &Expr, inner: &[LocalId]) -> Vec<Expr> {
    if let Sort::Tuple(sorts) = &term.sort {
        let mut rows = vec![Vec::new()];
        for (position, sort) in sorts.iter().enumerate() {
            let component = Expr::new(K::Component(term.clone(), position), sort.clone(), term.span);
            let values = compared_values(formula, &component, inner);
            let longer =
                rows.iter().flat_map(|row| values.iter().map(move |it| [row, &[it.clone()][..]].concat()));
            rows = longer.take(MAX_POINTS).collect();
        }
        return rows.into_iter().map(|row| Expr::new(K::Tuple(row), term.sort.clone(), term.span)).collect();
    }

    let mut values = IndexSet::new();
    expr::any(formula, &mut |part| {
        if let Some((_, at, _, argument)) = updated_lookup(part)
            && is_alpha_equivalent(argument, term)
        {
            add_cases(at, &mut values);
        }
        if let K::Equal(left, right) | K::Compare(_, left, right) = &part.kind {
            for (_, other) in
                [(left, right), (right, left)].into_iter().filter(|it| is_alpha_equivalent(it.0, term))
            {
                add_cases(other, &mut values);
            }
        }
        false
    });
    let is_closed = |value: &Expr| inner.iter().all(|local| !expr::mentions_free(value, *local));
    values.into_iter().map(|it| it.0).filter(is_closed).collect()
}

/// The parts of `[function EXCEPT ![at] = value][argument]`.
fn updated_lookup(e: &Expr) -> Option<(&Expr, &Expr, &Expr, &Expr)> {
    let K::Index(updated, argument) = &e.kind else { return None };
    let K::Except(function, at, value) = &updated.kind else { return None };
    Some((function, at, value, argument))
}

/// Adds the value of each case of a conditional, or the old and the new value of an update.
fn add_cases(value: &Expr, into: &mut IndexSet<AlphaEquivalent>) {
    if let K::If(_, then, otherwise) = &value.kind {
        add_cases(then, into);
        add_cases(otherwise, into);
    } else if let Some((function, at, new, _)) = updated_lookup(value) {
        let old = Expr::new(K::Index(function.clone(), at.clone()), value.sort.clone(), value.span);
        into.extend([new.clone(), old].map(AlphaEquivalent));
    } else {
        into.insert(AlphaEquivalent(value.clone()));
    }
}
