//! Miniscoping: moves subformulas that do not mention a bound variable out of its quantifier.
//!
//! `\E x \in S : P(x) \/ Q` becomes `(\E x \in S : P(x)) \/ Q /\ \E x \in S : TRUE`. In the original form,
//! every instance creates a Skolem element of `S`, from which other hypotheses may generate further elements;
//! in the new form that happens only if `Q` is false. `\A x \in S : Q` becomes `(\A x \in S : FALSE) \/ Q`,
//! so that the solver need not find an `x` for each use of `Q`.

use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Expr, ExprKind, Quantifier};

use crate::expr;

/// An equivalent formula with some parts moved out of the quantifier; `None` if nothing can be moved.
pub(super) fn miniscope(quantifier: Quantifier, binders: &[Binder], body: &Expr) -> Option<Expr> {
    match quantifier {
        Quantifier::Exists => miniscope_exists(binders, body),
        Quantifier::Forall => miniscope_forall(binders, body),
    }
}

fn miniscope_exists(binders: &[Binder], body: &Expr) -> Option<Expr> {
    let mentions = |part: &Expr| binders.iter().any(|binder| expr::mentions_free(part, binder.local));
    let (inside, outside): (Vec<Expr>, Vec<Expr>) = disjuncts(body).into_iter().partition(mentions);
    if outside.is_empty() || (inside.is_empty() && expr::is_bool(body, true)) {
        return None;
    }
    let exists = |body| expr::quantifier(Quantifier::Exists, binders.to_vec(), body);
    let truth = expr::bool(true, body.span);
    let some = if binders.iter().all(|binder| binder.domain.is_none()) { truth } else { exists(truth) };
    let outside = expr::and([expr::or(outside, body.span), some], body.span);
    if inside.is_empty() {
        return Some(outside);
    }
    Some(expr::or([exists(expr::or(inside, body.span)), outside], body.span))
}

/// The disjuncts of a formula, treating an implication as a disjunction.
fn disjuncts(formula: &Expr) -> Vec<Expr> {
    match &formula.kind {
        ExprKind::Or(items) => items.iter().flat_map(disjuncts).collect(),
        ExprKind::Implies(premise, conclusion) => {
            let denied = expr::conjuncts(premise).into_iter().map(|premise| expr::not(&premise));
            denied.chain(disjuncts(conclusion)).collect()
        }
        _ => vec![formula.clone()],
    }
}

fn miniscope_forall(binders: &[Binder], body: &Expr) -> Option<Expr> {
    let (used, unused): (Vec<Binder>, Vec<Binder>) =
        binders.iter().cloned().partition(|binder| expr::mentions_free(body, binder.local));
    if unused.is_empty() || expr::is_bool(body, false) {
        return None;
    }
    let mut domains: Vec<&Binder> = Vec::new();
    for binder in &unused {
        let is_same = |other: &&Binder| match (&other.domain, &binder.domain) {
            (Some(other), Some(this_domain)) => is_alpha_equivalent(other, this_domain),
            _ => false,
        };
        if binder.domain.is_some() && !domains.iter().any(is_same) {
            domains.push(binder);
        }
    }
    let nothing = expr::bool(false, body.span);
    let are_empty = domains
        .into_iter()
        .map(|binder| expr::quantifier(Quantifier::Forall, vec![binder.clone()], nothing.clone()));
    let rest = expr::quantifier(Quantifier::Forall, used, body.clone());
    Some(expr::or(are_empty.chain([rest]), body.span))
}
