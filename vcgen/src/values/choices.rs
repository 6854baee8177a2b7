//! What `CHOOSE` needs: something that has the property.

use lang::typed::{Binder, Expr, ExprKind, LocalId};

use super::{About, Values, holds_anything};
use crate::alpha::Alike;
use crate::decompose::may_be_alike;
use crate::{expr, extremes};

impl Values<'_> {
    /// A choice has a value of its sort if something has the property, and all that has it lies in a set.
    pub(super) fn choice(&self, e: &Expr, binder: &Binder, body: &Expr, whole: bool, out: &mut Vec<Expr>) {
        if holds_anything(self.program, &e.sort) && is_beside(binder, body) {
            return;
        }
        let own = std::slice::from_ref(binder);
        self.add_domains(own, whole, out);
        // The name is of the kind of what it is compared with, then.
        let has_kind = self.has_kinds && may_be_alike(&self.program.module, e);
        if !has_kind {
            self.within(own, body, true, out);
        }
        if !whole || has_kind {
            return;
        }
        if binder.domain.is_some() || is_placed(binder.local, body) {
            if matches!(self.about, About::Whole | About::Surface | About::Premises { .. }) {
                out.push(extremes::exists(self.program, binder, body));
            } else {
                // That an invariant's choices have witnesses is often as hard to show as all the rest.
                self.taken.borrow_mut().insert(Alike(e.clone()));
            }
        } else {
            out.push(expr::bool(false, e.span));
        }
    }
}

/// Whether a formula says of a name in which set it is, or to what it is equal, as a `CASE` does whose guards may hold
/// together.
fn is_placed(name: LocalId, formula: &Expr) -> bool {
    let is_name = |side: &Expr| matches!(side.kind, ExprKind::Local(id) if id == name);
    match &formula.kind {
        ExprKind::And(items) => items.iter().any(|item| is_placed(name, item)),
        ExprKind::Or(items) => !items.is_empty() && items.iter().all(|item| is_placed(name, item)),
        ExprKind::In(element, _) | ExprKind::SubsetEq(element, _) => is_name(element),
        ExprKind::Equal(left, right) => {
            (is_name(left) && !expr::mentions_free(right, name))
                || (is_name(right) && !expr::mentions_free(left, name))
        }
        _ => false,
    }
}

/// Whether something is chosen that is in none of some sets: there is such a value, as no set holds all, and a plain sort
/// may be taken to hold it.
pub(crate) fn is_beside(binder: &Binder, body: &Expr) -> bool {
    sets_beside(binder, body).is_some()
}

/// The sets, if all that is said of what is chosen is that it is in none of them.
pub(crate) fn sets_beside(binder: &Binder, body: &Expr) -> Option<Vec<Expr>> {
    let beside = |part: &Expr| {
        let ExprKind::Not(inner) = &part.kind else { return None };
        let ExprKind::In(element, set) = &inner.kind else { return None };
        let is_own = matches!(element.kind, ExprKind::Local(id) if id == binder.local)
            && !expr::mentions_free(set, binder.local);
        is_own.then(|| set.clone())
    };
    if binder.domain.is_some() { None } else { expr::conjuncts(body).iter().map(beside).collect() }
}
