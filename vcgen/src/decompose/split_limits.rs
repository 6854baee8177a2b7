//! Limits the splitting of quantifiers over a growing set into cases for old and new elements.
//!
//! Each split doubles the number of cases below it. So after a few nested splits, a quantifier is split only
//! if the goal mentions its variable, and after a few more, none is. An unsplit quantifier yields one
//! equivalent case, for an arbitrary element of the whole set.

use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Expr, ExprKind, LocalId};

use crate::expr;
use crate::rewrite::Known;

/// The number of nested quantifiers that are always split.
const MAX_SPLITS: usize = 3;
/// The number of nested quantifiers that are split if the goal mentions their variables.
const MAX_USED_SPLITS: usize = 4;

/// Whether to split a quantifier that is nested in `n_splits` split quantifiers.
pub(super) fn should_split(n_splits: usize, local: LocalId, rest: &[Binder], body: &Expr) -> bool {
    n_splits < MAX_SPLITS || (n_splits < MAX_USED_SPLITS && is_used(local, rest, body))
}

/// Whether the variable of a quantifier occurs in its body or in the domains of the remaining binders.
fn is_used(local: LocalId, rest: &[Binder], body: &Expr) -> bool {
    let domains = rest.iter().filter_map(|binder| binder.domain.as_ref());
    domains.chain([body]).any(|part| expr::mentions_free(part, local))
}

/// Chooses the term at which the pre-state conjunct is instantiated when the goal is about the fresh constant
/// `name`. This is `name` itself, unless the variable is unused: then any known member of the old set will
/// do.
pub(super) fn pre_state_instance(
    known: &Known,
    name: &Expr,
    local: LocalId,
    rest: &[Binder],
    body: &Expr,
    before: &Expr,
) -> Expr {
    if is_used(local, rest, body) {
        return name.clone();
    }
    let member = known.formulas().iter().find_map(|formula| match &formula.kind {
        ExprKind::In(element, set) if is_alpha_equivalent(set, before) => Some(element.clone()),
        _ => None,
    });
    member.unwrap_or_else(|| name.clone())
}
