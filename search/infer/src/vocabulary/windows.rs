//! Windows: the interval between two counters of which one trails the other, as in a queue. A lookup at the
//! trailing counter is generalized to any index in the interval.

use lang::sort::Sort;
use lang::typed::{Arithmetic, Comparison, Expr, ExprKind as K, VariableId};
use vcgen::expr::{any, map_children};

/// For a guard `a < b` between variables, returns `a` and the interval `a..b - 1`.
pub(super) fn window_of_guard(guard: &Expr) -> Option<(VariableId, Expr)> {
    let K::Compare(Comparison::Less, low, high) = &guard.kind else { return None };
    let (K::Variable(behind, _), K::Variable(..)) = (&low.kind, &high.kind) else { return None };
    let int = |kind| Expr::new(kind, Sort::Int, guard.span);
    let last = int(K::Arithmetic(Arithmetic::Subtract, high.clone(), int(K::Int(1))));
    Some((*behind, Expr::new(K::Range(low.clone(), last), Sort::Set(Sort::Int.into()), guard.span)))
}

/// For `f[e]` where `e` is computed from a counter, replaces the counter with a bound variable.
pub(super) fn generalize_lookup(
    lookup: &Expr,
    counter: VariableId,
    name: &mut dyn FnMut(&Expr) -> Expr,
) -> Option<Expr> {
    let K::Index(_, key) = &lookup.kind else { return None };
    let mut found = None;
    any(key, &mut |part| {
        found = is_counter(part, counter).then(|| part.clone());
        found.is_some()
    });
    // A clause about neighbors passes for inductive on a short array, but its proof needs an induction.
    let is_neighbor = matches!(&key.kind, K::Arithmetic(Arithmetic::Add | Arithmetic::Subtract, of, by)
        if is_counter(of, counter) && matches!(by.kind, K::Int(_)));
    let name = name(&found.filter(|_| !is_counter(key, counter) && !is_neighbor)?);
    Some(replace_counter(lookup, counter, &name))
}

fn is_counter(e: &Expr, counter: VariableId) -> bool {
    matches!(e.kind, K::Variable(variable, _) if variable == counter)
}

fn replace_counter(e: &Expr, counter: VariableId, by: &Expr) -> Expr {
    if is_counter(e, counter) {
        by.clone()
    } else {
        map_children(e, &mut |part| replace_counter(part, counter, by))
    }
}
