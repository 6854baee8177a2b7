//! Substitutes expressions for bound variables.
//!
//! Invariant: no variable is captured. Every binder in a module has a unique id, and an argument comes from
//! outside the definition whose parameter it replaces, so it never mentions a variable bound there.

use std::collections::BTreeMap;

use lang::typed::{Expr, ExprKind, LocalId};

/// Replaces the variables in `values` throughout an expression.
pub fn substitute(expr: &Expr, values: &BTreeMap<LocalId, Expr>) -> Expr {
    if let ExprKind::Local(local) = &expr.kind {
        return values.get(local).unwrap_or(expr).clone();
    }
    // Unchanged parts are copied too, because callers tell the unfoldings of a definition apart by address.
    let kind = expr.kind.map_children(&mut |child| substitute(child, values));
    kind.map_or_else(|| expr.clone(), |kind| Expr::new(kind, expr.sort.clone(), expr.span))
}
