//! The well-definedness conditions of `CHOOSE`: its predicate has the same witnesses in both readings,
//! untyped TLA+ and many-sorted logic, and there is at least one.

use lang::typed::{Binder, Expr, ExprKind, ImplicitAssumptionKind, LocalId};

use super::{Condition, Demand, Range, Walk, holds_anything, is_plain};
use crate::decompose::can_assume_choice_sort;
use crate::{expr, extremes};

impl Walk<'_> {
    /// The conditions under which the predicate of a choice means the same in both readings.
    pub(super) fn candidates(&mut self, choice: &Expr, binder: &Binder, body: &Expr) -> Vec<Condition> {
        let has_spare_value = is_plain(&choice.sort)
            || holds_anything(self.program, &choice.sort)
            || self.is_assumed_typed(choice);
        if let Some(sets) = excluded_sets(binder, body).filter(|_| has_spare_value) {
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

    /// The formula that a `CHOOSE` has a witness and that all witnesses lie in its sort; `None` if that is
    /// assumed.
    pub(super) fn has_witness(&self, choice: &Expr, binder: &Binder, body: &Expr) -> Option<Expr> {
        if self.is_assumed_typed(choice) {
            None
        } else if binder.domain.is_some() || is_confined(binder.local, body) {
            Some(extremes::exists(self.program, binder, body))
        } else {
            Some(expr::bool(false, choice.span))
        }
    }

    /// Whether an implicit assumption gives the type of a choice: see `decompose/unbounded_choice.rs`.
    fn is_assumed_typed(&self, choice: &Expr) -> bool {
        let module = &self.program.module;
        module.implicit_assumptions.iter().any(|it| it.about == ImplicitAssumptionKind::Choice)
            && can_assume_choice_sort(module, choice)
    }
}

/// Whether a formula puts a variable into a set or equates it with a term, as the encoding of `CASE` does.
fn is_confined(name: LocalId, formula: &Expr) -> bool {
    let is_name = |side: &Expr| matches!(side.kind, ExprKind::Local(id) if id == name);
    match &formula.kind {
        ExprKind::And(items) => items.iter().any(|item| is_confined(name, item)),
        ExprKind::Or(items) => !items.is_empty() && items.iter().all(|item| is_confined(name, item)),
        ExprKind::In(element, _) | ExprKind::SubsetEq(element, _) => is_name(element),
        ExprKind::Equal(left, right) => {
            (is_name(left) && !expr::mentions_free(right, name))
                || (is_name(right) && !expr::mentions_free(left, name))
        }
        _ => false,
    }
}

/// Whether a `CHOOSE` asks for a value outside some sets. There is one, since no set contains all values.
pub(crate) fn is_choose_outside(binder: &Binder, body: &Expr) -> bool {
    excluded_sets(binder, body).is_some()
}

/// The sets, if a `CHOOSE` asks only for a value outside them.
pub(crate) fn excluded_sets(binder: &Binder, body: &Expr) -> Option<Vec<Expr>> {
    let excluded_set = |part: &Expr| {
        let ExprKind::Not(inner) = &part.kind else { return None };
        let ExprKind::In(element, set) = &inner.kind else { return None };
        let is_about_choice = matches!(element.kind, ExprKind::Local(id) if id == binder.local)
            && !expr::mentions_free(set, binder.local);
        is_about_choice.then(|| set.clone())
    };
    if binder.domain.is_some() { None } else { expr::conjuncts(body).iter().map(excluded_set).collect() }
}
