//! Selects an induction variable that is not bound first, such as `n` in
//! `TypeOK => \A v \in Value, n \in Nat : P`.
//!
//! Sound: bound variables are distinct, so the quantifier can be moved outside the premises and the other
//! quantifiers. Its domain stays in place as a premise.

use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, BuiltinSet, Expr, ExprKind as K, Quantifier};

use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// Returns the first variable that ranges over `Nat`, and the induction predicate for it.
pub(super) fn natural_variable(program: &Program, formula: &Expr) -> Option<(Binder, Expr)> {
    let is_nat = |set: &Expr| matches!(rewrite_closed(program, set).kind, K::Builtin(BuiltinSet::Nat));
    let variable = prefix(formula).0.into_iter().find(|binder| binder.domain.as_ref().is_some_and(is_nat))?;
    Some((variable.clone(), without_binder(program, formula, &variable)))
}

/// Returns the last variable that a premise states to be finite, or that ranges over the subsets of such a
/// set, and the induction predicate for it. The predicate holds trivially for infinite sets.
pub(super) fn finite_set_variable(program: &Program, formula: &Expr) -> Option<(Binder, Expr)> {
    let (binders, premises, _) = prefix(formula);
    let is_finite = |set: &Expr| {
        premises.iter().any(|item| matches!(&item.kind, K::IsFinite(of) if is_alpha_equivalent(of, set)))
    };
    let item = binders.into_iter().rfind(|binder| {
        is_finite(&program.local_expr(binder.local))
            || matches!(binder.domain.as_ref().map(|set| &set.kind), Some(K::Powerset(of)) if is_finite(of))
    })?;
    Some((item.clone(), without_binder(program, formula, &item)))
}

/// Splits a formula into its universal binders, its premises and its conclusion.
pub(super) fn prefix(mut formula: &Expr) -> (Vec<Binder>, Vec<Expr>, &Expr) {
    let (mut binders, mut premises) = (Vec::new(), Vec::new());
    loop {
        formula = match &formula.kind {
            K::Quantifier(Quantifier::Forall, inner_binders, body) => {
                binders.extend_from_slice(inner_binders);
                body
            }
            K::Implies(premise, conclusion) => {
                premises.extend(expr::conjuncts(premise));
                conclusion
            }
            _ => return (binders, premises, formula),
        };
    }
}

/// Removes one binder from a formula, leaving its variable free and its domain as a premise.
fn without_binder(program: &Program, formula: &Expr, variable: &Binder) -> Expr {
    match &formula.kind {
        K::Quantifier(Quantifier::Forall, binders, body) => {
            let others: Vec<Binder> =
                binders.iter().filter(|other| other.local != variable.local).cloned().collect();
            let body = if others.len() == binders.len() {
                without_binder(program, body, variable)
            } else {
                let membership =
                    variable.domain.iter().map(|set| expr::is_in(&program.local_expr(variable.local), set));
                expr::implies(&expr::and(membership, formula.span), body)
            };
            expr::quantifier(Quantifier::Forall, others, body)
        }
        K::Implies(premise, conclusion) => {
            expr::implies(premise, &without_binder(program, conclusion, variable))
        }
        _ => formula.clone(),
    }
}
