//! Rewrites a conjunct to an equivalent formula that a user might write.
#![allow(clippy::wildcard_enum_match_arm, reason = "a condition is a path of few connectives")]

use std::collections::BTreeSet;

use instances::family::Family;
use lang::typed::alpha::{is_alpha_equivalent, key};
use lang::typed::{Expr, ExprKind as K, Module, Quantifier, Time};
use vcgen::expr::{and, bool, conjuncts, for_all, implies, is_bool, is_in, local, map_children, not};

/// Replaces each set that is the configured value of a constant by that constant, so that other configurations still fit.
pub(super) fn with_set_names(module: &Module, family: &Family, formula: &Expr) -> Expr {
    let members = |set: &Expr| {
        if let K::SetEnum(items) = &set.kind { items.iter().map(key).collect() } else { BTreeSet::new() }
    };
    let own = members(formula);
    let mut kept =
        module.operators.iter_enumerated().filter(|(_, it)| it.params.is_empty() && family.keeps(&it.name));

    match (!own.is_empty()).then(|| kept.find(|(_, it)| members(&it.body) == own)).flatten() {
        Some((id, _)) => Expr::new(K::Apply(id, Vec::new(), Time::Now), formula.sort.clone(), formula.span),
        None => map_children(formula, &mut |part| with_set_names(module, family, part)),
    }
}

/// A condition of well-definedness with one implication under its quantifiers, and without repeated or trivial parts.
pub(super) fn condition(formula: &Expr) -> Expr {
    let (mut binders, mut premises, mut body) = (Vec::new(), Vec::<Expr>::new(), without_constants(formula));
    loop {
        body = match &body.kind {
            K::Quantifier(Quantifier::Forall, own, inner) if premises.is_empty() => {
                binders.push(own.clone());
                inner.clone()
            }
            K::Implies(premise, conclusion) => {
                premises.extend(conjuncts(premise));
                conclusion.clone()
            }
            _ => break,
        };
    }

    let is_bound = |premise: &Expr| {
        let K::In(member, _) = &premise.kind else { return false };
        let membership = |id, set| is_in(&local(id, member.sort.clone(), member.span), set);
        binders.iter().flatten().any(|it| {
            it.domain.as_ref().is_some_and(|set| is_alpha_equivalent(&membership(it.local, set), premise))
        })
    };
    let mut kept: Vec<Expr> = Vec::new();
    for premise in premises.into_iter().filter(|it| !is_bound(it)) {
        kept.extend(kept.iter().all(|it| !is_alpha_equivalent(it, &premise)).then_some(premise));
    }

    let body = implies(&and(kept, formula.span), &body);
    binders.iter().rfold(body, |body, own| for_all(own, body))
}

/// Removes the `TRUE` and `FALSE` with which `Assert` and an incomplete `CASE` are encoded.
fn without_constants(formula: &Expr) -> Expr {
    let formula = map_children(formula, &mut without_constants);
    match &formula.kind {
        K::Quantifier(Quantifier::Exists, _, body) if is_bool(body, false) => bool(false, formula.span),
        K::Iff(left, right) if is_bool(right, true) => left.clone(),
        K::Implies(premise, conclusion) if is_bool(conclusion, false) => not(premise),
        _ => formula,
    }
}
