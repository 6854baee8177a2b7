//! Partial results of loops. A loop that counts up to a bound keeps its postcondition true with the counter in
//! the place of that bound (Gries's "replacing a constant by a variable").

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Arithmetic, Comparison, Expr, ExprKind as K, VariableId};
use vcgen::expr::{free_locals, map_children};

use crate::expr::formula;

/// For a guard that compares an integer variable with a bound other than a number, returns the two.
pub(super) fn loop_of_guard(guard: &Expr) -> Option<(&Expr, &Expr)> {
    let (K::Compare(_, one, other) | K::Equal(one, other)) = &guard.kind else { return None };
    let is_loop = |(counter, bound): &(&Expr, &Expr)| {
        matches!((&counter.kind, &counter.sort), (K::Variable(..), Sort::Int))
            && !matches!(bound.kind, K::Int(_))
            && free_locals(bound).is_empty()
    };
    [(one, other), (other, one)].into_iter().find(is_loop)
}

/// A term with the counter, and with its predecessor, for the bound, where that ends a range or is passed to an
/// operator. Each comes with the condition that the bound is not exceeded.
pub(super) fn partial_results(term: &Expr, counter: &Expr, bound: &Expr) -> Vec<(Expr, Expr)> {
    let int = |kind| Expr::new(kind, Sort::Int, counter.span);
    let before = int(K::Arithmetic(Arithmetic::Subtract, counter.clone(), int(K::Int(1))));
    let results = [counter, &before].map(|value| {
        let is_within = K::Compare(Comparison::LessEqual, value.clone(), bound.clone());
        (replace_bound(term, bound, value), formula(is_within, value))
    });
    results.into_iter().filter(|(result, _)| !is_alpha_equivalent(result, term)).collect()
}

/// For `a..v \subseteq S` or `\A i \in a..v : P`, returns the variable `v`.
pub(super) fn prefix_bound(condition: &Expr) -> Option<(VariableId, &Expr)> {
    let range = if let K::SubsetEq(range, _) = &condition.kind {
        range
    } else {
        condition.binders().first()?.domain.as_ref().filter(|_| condition.sort == Sort::Bool)?
    };
    let K::Range(_, bound) = &range.kind else { return None };
    if let K::Variable(id, _) = bound.kind { Some((id, bound)) } else { None }
}

/// Replaces an expression where it ends a range or is passed to an operator.
pub(super) fn replace_bound(term: &Expr, bound: &Expr, value: &Expr) -> Expr {
    let takes_bound = matches!(term.kind, K::Range(..) | K::Apply(..));
    map_children(term, &mut |part| {
        if takes_bound && is_alpha_equivalent(part, bound) {
            value.clone()
        } else {
            replace_bound(part, bound, value)
        }
    })
}
