//! Concatenation, which relates the sequences of a FIFO channel (`sent = received \o channel`) although the
//! module itself rarely uses it. A queue of records takes part with the sequence of one of their fields. If several
//! channels share the queue, only the records with a given key in another field do.

use lang::ids::Id;
use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{
    Arithmetic, Binder, Comparison, Expr, ExprKind as K, LocalId, Module, Operator, OperatorId, Symbol, Time,
};
use vcgen::expr::{equal, range};

use crate::expr::{fresh_name, local_expr, project, used_names};

/// The position of the parameter that may be a queue of records: the part between the received and the unsent.
pub(super) const QUEUE: usize = 2;

/// How a queue of records gives a sequence.
#[derive(Clone, Copy)]
pub(super) struct Projection<'a> {
    /// The sort of the queue.
    pub(super) sort: &'a Sort,
    /// The field that has the items.
    pub(super) field: usize,
    /// The operator that [selects](add_selection) the records with a key.
    pub(super) selection: Option<OperatorId>,
}

/// Builds `whole = first \o second \o ...` for sequences of a sort, and returns it with these parameters. With a
/// `queue`, the second part is its projection; the key, if it has one, is a further parameter.
pub(super) fn concatenation(
    module: &mut Module,
    sort: &Sort,
    n_parts: usize,
    queue: Option<Projection<'_>>,
    span: Span,
) -> Option<(Expr, Vec<LocalId>)> {
    let Sort::Function(_, item) = sort else { return None };
    let mut local =
        |sort: &Sort| module.locals.push(Symbol { name: "x".to_owned(), sort: sort.clone(), span });
    let (index, operands) = (local(&Sort::Int), [sort; 2].map(&mut local));
    let sort_at = |position| queue.filter(|_| position == QUEUE).map_or(sort, |it| it.sort);
    let mut params: Vec<LocalId> = (0..=n_parts).map(|position| local(sort_at(position))).collect();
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
    if let Some(Projection { sort, field, selection }) = queue {
        if let Some(selection) = selection {
            let key = module.locals.push(module.locals[module.operators[selection].params[0]].clone());
            params.push(key);
            let args = vec![local_expr(module, key), parts[QUEUE].clone()];
            parts[QUEUE] = make(K::Apply(selection, args, Time::Now), sort);
        }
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

/// Adds the operator `SelectSeq(queue, LAMBDA item : item.field = key)`, with the parameters `key` and `queue`, as
/// sort inference would instantiate it.
pub(super) fn add_selection(
    module: &mut Module,
    sort: &Sort,
    field: usize,
    span: Span,
) -> Option<OperatorId> {
    let Sort::Function(_, record) = sort else { return None };
    let make = |kind, sort: &Sort| Expr::new(kind, sort.clone(), span);
    let int = |kind| make(kind, &Sort::Int);
    let add_local = |module: &mut Module, name: &str, sort: &Sort| {
        let local = module.locals.push(Symbol { name: name.to_owned(), sort: sort.clone(), span });
        (local, local_expr(module, local))
    };
    let add_operator = |module: &mut Module, name: String, params, body, recursive| {
        module.operators.push(Operator { name, definition: None, params, body, recursive, span })
    };

    // No generated name of a bound variable has an underscore.
    let item_name = fresh_name(&mut used_names(module), "item_");
    let (item_id, item) = add_local(module, &item_name, record);
    let key_field = project(module, &item, field);
    let (key_id, key) = add_local(module, "key", &key_field.sort);
    let name = format!("field{field}.LAMBDA");
    let test = add_operator(module, name.clone(), vec![key_id, item_id], equal(&key_field, &key), false);

    let (queue_id, queue) = add_local(module, "s", sort);
    let [(i_id, i), (j_id, j)] = ["i", "j"].map(|name| add_local(module, name, &Sort::Int));
    let function_sort = Sort::Function(Sort::Int.into(), sort.clone().into());
    let own_id = OperatorId::from_index(module.operators.len());
    let function = make(K::Apply(own_id, vec![queue.clone(), key.clone()], Time::Now), &function_sort);
    let [zero, one, length] = [K::Int(0), K::Int(1), K::Len(queue.clone())].map(int);

    let before = int(K::Arithmetic(Arithmetic::Subtract, i.clone(), one.clone()));
    let (previous, current) =
        (make(K::Index(function.clone(), before), sort), make(K::Index(queue, i.clone()), record));
    let longer = int(K::Arithmetic(Arithmetic::Add, int(K::Len(previous.clone())), one.clone()));
    let value = K::If(equal(&j, &longer), current.clone(), make(K::Index(previous.clone(), j), record));
    let appended =
        K::Function(Binder { local: j_id, domain: Some(range(&one, &longer)) }, make(value, record));
    let passes = make(K::Apply(test, vec![key, current], Time::Now), &Sort::Bool);
    let step = make(K::If(passes, make(appended, sort), previous), sort);
    let selected = make(K::If(equal(&i, &zero), make(K::Sequence(Vec::new()), sort), step), sort);
    let body = make(
        K::Function(Binder { local: i_id, domain: Some(range(&zero, &length)) }, selected),
        &function_sort,
    );
    add_operator(module, format!("SelectSeq[{name}].F"), vec![queue_id, key_id], body, true);

    let whole = make(K::Index(function, length), sort);
    Some(add_operator(module, format!("SelectSeq[{name}]"), vec![key_id, queue_id], whole, false))
}
