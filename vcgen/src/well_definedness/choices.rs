//! The well-definedness conditions of `CHOOSE`: its predicate has the same witnesses in both readings,
//! untyped TLA+ and many-sorted logic, and there is at least one.

use lang::typed::{Binder, Expr, ExprKind, LocalId};

use super::{Condition, Demand, Range, Walk, holds_anything, is_plain};
use crate::program::Program;
use crate::{expr, extremes};

impl Walk<'_> {
    /// The conditions under which the predicate of a choice means the same in both readings.
    pub(super) fn candidates(&mut self, binder: &Binder, body: &Expr) -> Vec<Condition> {
        if let Some(sets) = excluded_sets(self.program, binder, body) {
            return sets.iter().flat_map(|set| self.visit(set, Demand::Defined)).collect();
        }
        let is_sorted = binder.domain.is_none() && is_confined(binder.local, body);
        self.bind(std::slice::from_ref(binder), Range { is_sorted, is_single: false }, |walk| {
            let mut conditions = walk.visit(body, Demand::Defined);
            // The terms that confine the candidates must be defined for candidates outside the sort, too.
            for condition in conditions.iter_mut().filter(|_| is_sorted) {
                if !expr::mentions_free(&condition.term, binder.local) {
                    condition.drop_premises_about(binder.local);
                }
            }
            conditions
        })
    }

    /// The formula that a `CHOOSE` has a witness and that all witnesses lie in its sort.
    pub(super) fn has_witness(&self, choice: &Expr, binder: &Binder, body: &Expr) -> Expr {
        if binder.domain.is_some() || is_confined(binder.local, body) {
            extremes::exists(self.program, binder, body)
        } else {
            expr::bool(false, choice.span)
        }
    }
}

/// Whether a formula puts a variable into a set or equates it with a term, as the encoding of `CASE` does.
fn is_confined(name: LocalId, formula: &Expr) -> bool {
    let is_name = |side: &Expr| matches!(side.kind, ExprKind::Local(id) if id == name);
    match &formula.kind {
        ExprKind::And(items) => items.iter().any(|item| is_confined(name, item)),
        ExprKind::Or(items) => !items.is_empty() && items.iter().all(|item| is_confined(name, item)),
        ExprKind::In(element, set) | ExprKind::SubsetEq(element, set) => {
            is_name(element) && !expr::mentions_free(set, name)
        }
        // A written `<=>` has no plain variable as an operand, so this is `=` on Booleans.
        ExprKind::Equal(left, right) | ExprKind::Iff(left, right) => {
            (is_name(left) && !expr::mentions_free(right, name))
                || (is_name(right) && !expr::mentions_free(left, name))
        }
        _ => false,
    }
}

/// Whether a `CHOOSE` asks for a value outside some sets, in a sort that may be taken to contain all values.
/// There is one, since no set contains all values.
pub(crate) fn is_choose_outside(program: &Program, binder: &Binder, body: &Expr) -> bool {
    excluded_sets(program, binder, body).is_some()
}

/// The sets of such a `CHOOSE`.
fn excluded_sets(program: &Program, binder: &Binder, body: &Expr) -> Option<Vec<Expr>> {
    let sort = program.sort_of(binder.local);
    if !is_plain(program, &sort) && !holds_anything(program, &sort) {
        return None;
    }
    let excluded_set = |part: &Expr| {
        let ExprKind::Not(inner) = &part.kind else { return None };
        let ExprKind::In(element, set) = &inner.kind else { return None };
        let element = element.as_injection(&program.module.sorts).unwrap_or(element);
        let is_about_choice = matches!(element.kind, ExprKind::Local(id) if id == binder.local)
            && !expr::mentions_free(set, binder.local);
        is_about_choice.then(|| set.clone())
    };
    if binder.domain.is_some() { None } else { expr::conjuncts(body).iter().map(excluded_set).collect() }
}
