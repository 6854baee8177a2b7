//! Induction over a name that is not the first: `TypeOK => \A v \in Value, n \in Nat : P`.
//!
//! Sound: no name is bound twice, so that `\A` may go outside of premises and of other names; its set stays where it was,
//! as a premise.

use lang::typed::{Binder, BuiltinSet, Expr, ExprKind as K, Quantifier};

use crate::alpha::alike;
use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// The first name that ranges over the naturals, and what is claimed of it.
pub(super) fn natural(program: &Program, claim: &Expr) -> Option<(Binder, Expr)> {
    let is_nat = |set: &Expr| matches!(rewrite_closed(program, set).kind, K::Builtin(BuiltinSet::Nat));
    let own = prefix(claim).0.into_iter().find(|binder| binder.domain.as_ref().is_some_and(is_nat))?;
    Some((own.clone(), freed(program, claim, &own)))
}

/// The last name that a premise calls finite, or that ranges over the parts of such a set, and what is claimed of it:
/// that is true of infinite sets anyway.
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

/// The names and premises before a conclusion.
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

/// A claim in which one of these names is free.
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
