//! Concatenation, which relates the sequences of a FIFO channel (`sent = received \o channel`) although the
//! module itself rarely uses it. A queue of records takes part with the sequence of one of their fields.

use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{
    Arithmetic, Binder, Comparison, Expr, ExprKind as K, LocalId, Module, Operator, Symbol, Time,
};
use vcgen::expr::{equal, range};

use crate::expr::{local_expr, project};

/// The position of the parameter that may be a queue of records: the part between the received and the unsent.
pub(super) const QUEUE: usize = 2;

/// Builds `whole = first \o second \o ...` for sequences of a sort, and returns it with these parameters. With a
/// `queue`, a sort of sequence and a field of its items, the second part is the projection of such a sequence.
pub(super) fn concatenation(
    module: &mut Module,
    sort: &Sort,
    n_parts: usize,
    queue: Option<(&Sort, usize)>,
    span: Span,
) -> Option<(Expr, Vec<LocalId>)> {
    let Sort::Function(_, item) = sort else { return None };
    let mut local =
        |sort: &Sort| module.locals.push(Symbol { name: "x".to_owned(), sort: sort.clone(), span });
    let (index, operands) = (local(&Sort::Int), [sort; 2].map(&mut local));
    let sort_at = |position| queue.filter(|_| position == QUEUE).map_or(sort, |(of_queue, _)| of_queue);
    let params: Vec<LocalId> = (0..=n_parts).map(|position| local(sort_at(position))).collect();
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

    let mut parts: Vec<Expr> = params.iter().map(|it| local_expr(module, *it)).collect();
    if let Some((_, field)) = queue {
        parts[QUEUE] = projection(module, &parts[QUEUE], field)?;
    }
    let joined = parts
        .into_iter()
        .skip(1)
        .reduce(|front, back| make(K::Apply(operator, vec![front, back], Time::Now), sort))?;
    Some((equal(&local_expr(module, params[0]), &joined), params))
}

/// `[i \in 1..Len(queue) |-> queue[i].field]`.
fn projection(module: &mut Module, queue: &Expr, field: usize) -> Option<Expr> {
    let (Sort::Function(_, record), span) = (&queue.sort, queue.span) else { return None };
    let local = module.locals.push(Symbol { name: "i".to_owned(), sort: Sort::Int, span });

    let int = |kind| Expr::new(kind, Sort::Int, span);
    let indices = range(&int(K::Int(1)), &int(K::Len(queue.clone())));
    let item = Expr::new(K::Index(queue.clone(), local_expr(module, local)), (**record).clone(), span);
    let value = project(module, &item, field);

    let sort = Sort::Function(Sort::Int.into(), value.sort.clone().into());
    Some(Expr::new(K::Function(Binder { local, domain: Some(indices) }, value), sort, span))
}
