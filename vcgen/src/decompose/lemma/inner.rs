//! Selects an induction variable that is not bound first, such as `n` in
//! `TypeOK => \A v \in Value, n \in Nat : P`.
//!
//! Sound: bound variables are distinct, so the quantifier can be moved outside the premises and the other
//! quantifiers. Its domain stays in place as a premise.

use lang::typed::{Binder, BuiltinSet, Expr, ExprKind as K, Quantifier};

use crate::alpha::alike;
use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// Returns the first variable that ranges over `Nat`, and the induction predicate for it.
pub(super) fn natural(program: &Program, claim: &Expr) -> Option<(Binder, Expr)> {
    let is_nat = |set: &Expr| matches!(rewrite_closed(program, set).kind, K::Builtin(BuiltinSet::Nat));
    let own = prefix(claim).0.into_iter().find(|binder| binder.domain.as_ref().is_some_and(is_nat))?;
    Some((own.clone(), freed(program, claim, &own)))
}

/// Returns the last variable that a premise states to be finite, or that ranges over the subsets of such a
/// set, and the induction predicate for it. The predicate holds trivially for infinite sets.
pub(super) fn finite(program: &Program, claim: &Expr) -> Option<(Binder, Expr)> {
    let (binders, premises) = prefix(claim);
    let is_finite =
        |set: &Expr| premises.iter().any(|own| matches!(&own.kind, K::IsFinite(of) if alike(of, set)));
    let own = binders.into_iter().rfind(|binder| {
        is_finite(&program.named(binder.local))
            || matches!(binder.domain.as_ref().map(|set| &set.kind), Some(K::Powerset(of)) if is_finite(of))
    })?;
    Some((own.clone(), freed(program, claim, &own)))
}

/// Returns the universal binders and the premises that precede the conclusion of a formula.
fn prefix(mut claim: &Expr) -> (Vec<Binder>, Vec<Expr>) {
    let (mut binders, mut premises) = (Vec::new(), Vec::new());
    loop {
        claim = match &claim.kind {
            K::Quantifier(Quantifier::Forall, own, body) => {
                binders.extend_from_slice(own);
                body
            }
            K::Implies(premise, conclusion) => {
                premises.extend(expr::conjuncts(premise));
                conclusion
            }
            _ => return (binders, premises),
        };
    }
}

/// Removes one binder from a formula, leaving its variable free and its domain as a premise.
fn freed(program: &Program, claim: &Expr, own: &Binder) -> Expr {
    match &claim.kind {
        K::Quantifier(Quantifier::Forall, binders, body) => {
            let others: Vec<Binder> =
                binders.iter().filter(|other| other.local != own.local).cloned().collect();
            let body = if others.len() == binders.len() {
                freed(program, body, own)
            } else {
                let placed = own.domain.iter().map(|set| expr::is_in(&program.named(own.local), set));
                expr::implies(&expr::and(placed, claim.span), body)
            };
            expr::quantifier(Quantifier::Forall, others, body)
        }
        K::Implies(premise, conclusion) => expr::implies(premise, &freed(program, conclusion, own)),
        _ => claim.clone(),
    }
}
