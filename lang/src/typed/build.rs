//! Builds typed expressions. Only the Boolean connectives simplify their operands.

#![allow(clippy::wildcard_enum_match_arm, reason = "few forms are simplified")]

use super::{Arithmetic, Binder, Comparison, Expr, ExprKind, LocalId, Quantifier};
use crate::sort::Sort;
use crate::source::Span;

/// `TRUE` or `FALSE`.
pub fn bool(value: bool, span: Span) -> Expr {
    Expr::new(ExprKind::Bool(value), Sort::Bool, span)
}

/// Whether the expression is this truth value.
pub fn is_bool(expr: &Expr, value: bool) -> bool {
    matches!(expr.kind, ExprKind::Bool(found) if found == value)
}

/// A Boolean expression.
pub fn formula(kind: ExprKind, span: Span) -> Expr {
    Expr::new(kind, Sort::Bool, span)
}

/// Conjunction: flattened, without `TRUE`, `FALSE` if one operand is.
pub fn and(items: impl IntoIterator<Item = Expr>, span: Span) -> Expr {
    junction(items, span, true)
}

/// Disjunction: flattened, without `FALSE`, `TRUE` if one operand is.
pub fn or(items: impl IntoIterator<Item = Expr>, span: Span) -> Expr {
    junction(items, span, false)
}

fn junction(items: impl IntoIterator<Item = Expr>, span: Span, conjunction: bool) -> Expr {
    let mut flat: Vec<Expr> = Vec::new();
    for item in items {
        match &item.kind {
            ExprKind::Bool(value) if *value == conjunction => {}
            ExprKind::Bool(_) => return bool(!conjunction, span),
            ExprKind::And(inner) if conjunction => flat.extend(inner.iter().cloned()),
            ExprKind::Or(inner) if !conjunction => flat.extend(inner.iter().cloned()),
            _ => flat.push(item),
        }
    }
    match flat.len() {
        0 => bool(conjunction, span),
        1 => flat.swap_remove(0),
        _ if conjunction => formula(ExprKind::And(flat), span),
        _ => formula(ExprKind::Or(flat), span),
    }
}

/// Negation, without double negation.
pub fn not(expr: &Expr) -> Expr {
    match &expr.kind {
        ExprKind::Bool(value) => bool(!value, expr.span),
        ExprKind::Not(inner) => inner.clone(),
        _ => formula(ExprKind::Not(expr.clone()), expr.span),
    }
}

/// Implication.
pub fn implies(premise: &Expr, conclusion: &Expr) -> Expr {
    if is_bool(premise, true) || is_bool(conclusion, true) {
        return conclusion.clone();
    }
    if is_bool(premise, false) {
        return bool(true, conclusion.span);
    }
    formula(ExprKind::Implies(premise.clone(), conclusion.clone()), conclusion.span)
}

/// Equality, or equivalence of truth values.
pub fn equal(left: &Expr, right: &Expr) -> Expr {
    let kind = if left.sort == Sort::Bool {
        ExprKind::Iff(left.clone(), right.clone())
    } else {
        ExprKind::Equal(left.clone(), right.clone())
    };
    formula(kind, left.span)
}

/// Membership.
pub fn is_in(element: &Expr, set: &Expr) -> Expr {
    formula(ExprKind::In(element.clone(), set.clone()), element.span)
}

/// An integer literal.
pub fn number(value: i128, span: Span) -> Expr {
    Expr::new(ExprKind::Int(value), Sort::Int, span)
}

/// An operation on two integers.
pub fn arithmetic(operation: Arithmetic, left: &Expr, right: &Expr) -> Expr {
    Expr::new(ExprKind::Arithmetic(operation, left.clone(), right.clone()), Sort::Int, left.span)
}

/// `start + step`, written with a positive literal.
pub fn plus(start: &Expr, step: i128) -> Expr {
    let operation = if step < 0 { Arithmetic::Subtract } else { Arithmetic::Add };
    arithmetic(operation, start, &number(step.abs(), start.span))
}

/// `low =< high`.
pub fn at_most(low: &Expr, high: &Expr) -> Expr {
    formula(ExprKind::Compare(Comparison::LessEqual, low.clone(), high.clone()), high.span)
}

/// `low < high`.
pub fn less(low: &Expr, high: &Expr) -> Expr {
    formula(ExprKind::Compare(Comparison::Less, low.clone(), high.clone()), high.span)
}

/// `Len(sequence)`.
pub fn length(sequence: &Expr) -> Expr {
    Expr::new(ExprKind::Len(sequence.clone()), Sort::Int, sequence.span)
}

/// `function[argument]`, which has this sort.
pub fn item_at(function: &Expr, argument: &Expr, sort: &Sort) -> Expr {
    Expr::new(ExprKind::Index(function.clone(), argument.clone()), sort.clone(), function.span)
}

/// `low..high`.
pub fn range(low: &Expr, high: &Expr) -> Expr {
    Expr::new(ExprKind::Range(low.clone(), high.clone()), Sort::Set(Sort::Int.into()), high.span)
}

/// `DOMAIN f`, if it is a function.
pub fn domain(function: &Expr) -> Option<Expr> {
    let Sort::Function(from, _) = &function.sort else { return None };
    Some(Expr::new(ExprKind::Domain(function.clone()), Sort::Set(from.clone()), function.span))
}

/// A quantified formula, or just the body if there are no binders.
pub fn quantifier(quantifier: Quantifier, binders: Vec<Binder>, body: Expr) -> Expr {
    if binders.is_empty() {
        return body;
    }
    let span = body.span;
    formula(ExprKind::Quantifier(quantifier, binders, body), span)
}

/// `\A x \in S : \A y \in T : P`, where each domain may mention earlier variables.
pub fn for_all(binders: &[Binder], body: Expr) -> Expr {
    let nested = |inner, binder: &Binder| quantifier(Quantifier::Forall, vec![binder.clone()], inner);
    binders.iter().rev().fold(body, nested)
}

/// `\E binder : body`.
pub fn exists(binder: Binder, body: Expr) -> Expr {
    quantifier(Quantifier::Exists, vec![binder], body)
}

/// A bound variable or Skolem constant.
pub fn local(id: LocalId, sort: Sort, span: Span) -> Expr {
    Expr::new(ExprKind::Local(id), sort, span)
}

/// The conjuncts of a formula; the formula itself if it is not a conjunction.
pub fn conjuncts(expr: &Expr) -> Vec<Expr> {
    match &expr.kind {
        ExprKind::And(items) => items.clone(),
        ExprKind::Bool(true) => Vec::new(),
        _ => vec![expr.clone()],
    }
}
