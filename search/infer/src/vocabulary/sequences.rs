//! Concatenation, which relates the sequences of a FIFO channel (`sent = received \o channel`) although the
//! module itself rarely uses it.

use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{
    Arithmetic, Binder, Comparison, Expr, ExprKind as K, LocalId, Module, Operator, Symbol, Time,
};
use vcgen::expr::equal;

use crate::expr::local_expr;

/// Builds `whole = first \o second \o ...` for sequences of a sort, and returns it with these parameters.
pub(super) fn concatenation(
    module: &mut Module,
    sort: &Sort,
    n_parts: usize,
    span: Span,
) -> Option<(Expr, Vec<LocalId>)> {
    let Sort::Function(_, item) = sort else { return None };
    let mut local =
        |sort: &Sort| module.locals.push(Symbol { name: "x".to_owned(), sort: sort.clone(), span });
    let (index, operands) = (local(&Sort::Int), [sort; 2].map(&mut local));
    let params: Vec<LocalId> = (0..=n_parts).map(|_| local(sort)).collect();
    let make = |kind, sort: &Sort| Expr::new(kind, sort.clone(), span);
    let int = |kind| make(kind, &Sort::Int);
    let (position, [front, back]) = (local_expr(module, index), operands.map(|it| local_expr(module, it)));
    let length = int(K::Len(front.clone()));
    let total = int(K::Arithmetic(Arithmetic::Add, length.clone(), int(K::Len(back.clone()))));
    let value = K::If(
        make(K::Compare(Comparison::LessEqual, position.clone(), length.clone()), &Sort::Bool),
        make(K::Index(front, position.clone()), item),
        make(K::Index(back, int(K::Arithmetic(Arithmetic::Subtract, position, length))), item),
    );
    let indices = make(K::Range(int(K::Int(1)), total), &Sort::Set(Sort::Int.into()));
    let operator = module.operators.push(Operator {
        name: "\\o".to_owned(),
        definition: None,
        params: operands.to_vec(),
        body: make(K::Function(Binder { local: index, domain: Some(indices) }, make(value, item)), sort),
        recursive: false,
        span,
    });
    let parts = params[1..].iter().map(|it| local_expr(module, *it));
    let joined = parts.reduce(|front, back| make(K::Apply(operator, vec![front, back], Time::Now), sort))?;
    Some((equal(&local_expr(module, params[0]), &joined), params))
}
