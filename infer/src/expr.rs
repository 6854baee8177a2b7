//! What is asked of expressions everywhere here, and how they are made.

use eval::substitute::substitute;
use lang::sort::Sort;
use lang::typed::{Expr, ExprKind as K, LocalId, Module, Time};

/// A bound name as an expression.
pub(crate) fn name(module: &Module, local: LocalId) -> Expr {
    let symbol = &module.locals[local];
    Expr::new(K::Local(local), symbol.sort.clone(), symbol.span)
}

/// A formula that stands where another expression does.
pub(crate) fn formula(kind: K, near: &Expr) -> Expr {
    Expr::new(kind, Sort::Bool, near.span)
}

/// A field of a record or a component of a tuple.
pub(crate) fn part(module: &Module, whole: &Expr, at: usize) -> Expr {
    let make = if matches!(whole.sort, Sort::Tuple(_)) { K::Component } else { K::Field };
    Expr::new(make(whole.clone(), at), part_sorts(module, &whole.sort).swap_remove(at), whole.span)
}

/// The sorts of the fields or components of values of a sort.
pub(crate) fn part_sorts(module: &Module, sort: &Sort) -> Vec<Sort> {
    match sort {
        Sort::Tuple(parts) => parts.to_vec(),
        Sort::Record(id) => module.sorts.records[*id].fields.iter().map(|field| field.sort.clone()).collect(),
        Sort::Bool | Sort::Int | Sort::Str | Sort::Uninterpreted(_) | Sort::Set(_) | Sort::Function(..) => {
            Vec::new()
        }
    }
}

/// Whether values of a sort have no parts, and are no truth values.
pub(crate) fn is_scalar(sort: &Sort) -> bool {
    matches!(sort, Sort::Int | Sort::Str | Sort::Uninterpreted(_))
}

/// What a call stands for; anything else, and a recursive call, is itself.
pub(crate) fn opened(module: &Module, e: &Expr) -> Expr {
    let K::Apply(id, args, Time::Now) = &e.kind else { return e.clone() };
    let operator = &module.operators[*id];
    if operator.recursive {
        return e.clone();
    }
    substitute(&operator.body, &operator.params.iter().copied().zip(args.iter().cloned()).collect())
}

/// Whether an expression is a string, a number, or the bare name of a value without parts.
pub(crate) fn is_literal(e: &Expr) -> bool {
    let is_name = matches!(&e.kind, K::Apply(_, args, _) if args.is_empty());
    is_scalar(&e.sort) && (is_name || matches!(e.kind, K::Str(_) | K::Int(_) | K::Constant(_)))
}

/// Whether an operator can be called by this name: it is no symbol, and of no `LET` or instance.
pub(crate) fn is_plain_name(name: &str) -> bool {
    name.chars().all(|c| c.is_alphanumeric() || c == '_')
}
