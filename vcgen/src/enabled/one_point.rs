//! Eliminates unbounded existential quantifiers by the one-point rule: `\E x : x = e /\ P(x)` is `P(e)`.
//!
//! The `ENABLED` of an instantiated module quantifies like this over the next values of its variables. Each
//! step is an equivalence: a quantifier moves into the branches of a disjunction or conditional, and past
//! another one.

use lang::source::Span;
use lang::typed::{Binder, Expr, ExprKind as K, LocalId, Quantifier};

use crate::expr;
use crate::program::Program;

/// Eliminates the variables of `\E x, y : P` that `P` determines. Any other formula is returned as it is.
pub(super) fn eliminate(program: &Program, formula: &Expr) -> Expr {
    match &formula.kind {
        K::Quantifier(Quantifier::Exists, binders, body) if binders.iter().all(|it| it.domain.is_none()) => {
            let unknowns: Vec<LocalId> = binders.iter().map(|binder| binder.local).collect();
            exists(program, &unknowns, vec![body.clone()], formula.span)
        }
        _ => formula.clone(),
    }
}

/// A formula that is equivalent to `\E unknowns : conjuncts`.
fn exists(program: &Program, unknowns: &[LocalId], conjuncts: Vec<Expr>, span: Span) -> Expr {
    let mut conjuncts = flatten(conjuncts);
    let is_open = |part: &Expr| unknowns.iter().any(|unknown| expr::mentions_free(part, *unknown));
    let unknown = |term: &Expr, other: &Expr| match term.kind {
        K::Local(id) if unknowns.contains(&id) && !expr::mentions_free(other, id) => {
            Some((id, other.clone()))
        }
        _ => None,
    };
    let without = |id: LocalId| unknowns.iter().copied().filter(|it| *it != id).collect::<Vec<_>>();
    let equation = conjuncts.iter().enumerate().find_map(|(position, part)| match &part.kind {
        K::Equal(left, right) | K::Iff(left, right) => {
            Some((position, unknown(left, right).or(unknown(right, left))?))
        }
        _ => None,
    });
    if let Some((position, (id, value))) = equation {
        conjuncts.remove(position);
        let rest = conjuncts.iter().map(|part| expr::substitute_one(program, part, id, &value));
        return exists(program, &without(id), rest.collect(), span);
    }
    for (position, part) in conjuncts.iter().enumerate().filter(|(_, part)| is_open(part)) {
        let with = |unknowns: &[LocalId], parts: &[Expr]| {
            exists(
                program,
                unknowns,
                [&conjuncts[..position], parts, &conjuncts[position + 1..]].concat(),
                span,
            )
        };
        match &part.kind {
            K::Or(items) => return expr::or(items.chunks(1).map(|item| with(unknowns, item)), span),
            K::If(condition, then, otherwise) => {
                let cases = [[condition.clone(), then.clone()], [expr::not(condition), otherwise.clone()]];
                return expr::or(cases.iter().map(|case| with(unknowns, case)), span);
            }
            K::Quantifier(Quantifier::Exists, binders, _)
                if !binders.iter().flat_map(|it| &it.domain).any(is_open) =>
            {
                let renamed = expr::substitute(program, part, &[].into());
                let K::Quantifier(_, binders, body) = &renamed.kind else { continue };
                let body = with(unknowns, std::slice::from_ref(body));
                return expr::quantifier(Quantifier::Exists, binders.clone(), body);
            }
            K::In(element, set) if !is_open(set) => {
                let Some((local, domain)) = unknown(element, set) else { continue };
                let binder = Binder { local, domain: Some(domain) };
                return expr::quantifier(Quantifier::Exists, vec![binder], with(&without(local), &[]));
            }
            _ => {}
        }
    }
    let body = expr::and(conjuncts, span);
    let used = unknowns.iter().filter(|unknown| expr::mentions_free(&body, **unknown));
    expr::quantifier(
        Quantifier::Exists,
        used.map(|local| Binder { local: *local, domain: None }).collect(),
        body,
    )
}

fn flatten(parts: Vec<Expr>) -> Vec<Expr> {
    let of_part =
        |part: Expr| if let K::And(items) = &part.kind { flatten(items.clone()) } else { vec![part] };
    parts.into_iter().flat_map(of_part).collect()
}
