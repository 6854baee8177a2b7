//! Recognizes a recursive function that selects the items of a sequence, as `SelectSeq` does:
//! `F[i \in 0..n] == IF i = 0 THEN <<>> ELSE IF t(i) THEN Append(F[i - 1], e(i)) ELSE F[i - 1]`.
//!
//! By induction on `i`, `F[i]` is the sequence of `e(j)` for the `j \in 1..i` with `t(j)`, in increasing
//! order. A solver cannot do that induction, so its result is stated beside the definition.

pub(crate) mod comparison;

use lang::sort::Sort;
use lang::typed::{
    Arithmetic, Binder, Comparison, Expr, ExprKind as K, LocalId, OperatorId, Quantifier, Time,
};

use super::sums::{Sum, SumDefinition};
use crate::alpha::is_alpha_equivalent;
use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// What is known of such a function, in terms of the operator's parameters.
#[derive(Clone, Debug)]
pub(crate) struct Selection {
    /// For all `i`: that `F[i]` is a sequence of at most `i` items, and which those are.
    pub(crate) size: Expr,
    pub(crate) items: Expr,
    /// `Len(F[i])`, as a count.
    pub(crate) length: SumDefinition,
    /// `i`, `n`, `t(i)` and `e(i)`.
    index: LocalId,
    last: Expr,
    test: Expr,
    item: Expr,
}

pub(super) fn describe_selection(program: &Program, operator: OperatorId) -> Option<Selection> {
    let K::Function(index, body) = &program.module.operators[operator].body.kind else { return None };
    let K::Range(first, last) = &index.domain.as_ref()?.kind else { return None };
    let K::If(is_first, empty, step) = &body.kind else { return None };
    let K::If(test, appended, skipped) = &step.kind else { return None };
    let Sort::Function(_, item_sort) = &body.sort else { return None };
    let item = appended_item(appended)?;

    let span = body.span;
    let int = |kind| Expr::new(kind, Sort::Int, span);
    let (one, i) = (int(K::Int(1)), program.local_expr(index.local));
    let at = |function: &Expr, argument: &Expr, sort: &Sort| {
        Expr::new(K::Index(function.clone(), argument.clone()), sort.clone(), span)
    };
    let up_to =
        |last: &Expr| Expr::new(K::Range(one.clone(), last.clone()), Sort::Set(Sort::Int.into()), span);
    let number_in = |set: Expr| {
        let local = program.fresh("k", Sort::Int, span);
        (Binder { local, domain: Some(set) }, program.local_expr(local))
    };
    let function = program.applied(operator, Time::Now);
    let previous =
        at(&function, &int(K::Arithmetic(Arithmetic::Subtract, i.clone(), one.clone())), &body.sort);
    let longer = int(K::Arithmetic(Arithmetic::Add, int(K::Len(previous.clone())), one.clone()));
    let (binder, k) = number_in(up_to(&longer));
    let value = K::If(expr::equal(&k, &longer), item.clone(), at(&previous, &k, item_sort));
    let append = K::Function(binder, Expr::new(value, item.sort.clone(), span));
    let recurs = |e: &Expr| expr::any(e, &mut |node| matches!(node.kind, K::Apply(id, ..) if id == operator));
    let is_selection = matches!(first.kind, K::Int(0))
        && is_alpha_equivalent(is_first, &expr::equal(&i, first))
        && matches!(&empty.kind, K::Sequence(items) if items.is_empty())
        && is_alpha_equivalent(skipped, &previous)
        && item.sort == **item_sort
        && !recurs(test)
        && !recurs(item)
        && appended.binders().iter().all(|it| !expr::mentions_free(item, it.local))
        && is_alpha_equivalent(
            &rewrite_closed(program, appended),
            &rewrite_closed(program, &Expr::new(append, body.sort.clone(), span)),
        );
    if !is_selection {
        return None;
    }

    // `source` maps the positions of the result to the selected numbers, and `target` is its inverse.
    let mappings = ["source", "target"].map(|name| Binder {
        local: program.fresh(name, Sort::Function(Sort::Int.into(), Sort::Int.into()), span),
        domain: None,
    });
    let source = |k: &Expr| at(&program.local_expr(mappings[0].local), k, &Sort::Int);
    let target = |j: &Expr| at(&program.local_expr(mappings[1].local), j, &Sort::Int);
    let of = |part: &Expr, j: &Expr| expr::substitute_one(program, part, index.local, j);
    let compare =
        |comparison, a: &Expr, b: &Expr| expr::formula(K::Compare(comparison, a.clone(), b.clone()), span);
    let result = at(&function, &i, &body.sort);
    let length = int(K::Len(result.clone()));
    let pairs = |k: &Expr, j: &Expr| expr::equal(&at(&result, k, item_sort), &of(item, j));

    let (position, k) = number_in(up_to(&length));
    let j = source(&k);
    let selected = [expr::is_in(&j, &up_to(&i)), of(test, &j), pairs(&k, &j), expr::equal(&target(&j), &k)];
    let only_selected = expr::for_all(std::slice::from_ref(&position), expr::and(selected, span));
    let (later, l) = number_in(up_to(&length));
    let increases =
        expr::implies(&compare(Comparison::Less, &k, &l), &compare(Comparison::Less, &j, &source(&l)));
    let is_ordered = expr::quantifier(Quantifier::Forall, vec![position, later], increases);
    let (number, j) = number_in(up_to(&i));
    let k = target(&j);
    let kept =
        expr::and([expr::is_in(&k, &up_to(&length)), pairs(&k, &j), expr::equal(&source(&k), &j)], span);
    let is_shorter = compare(Comparison::Less, &length, &i);
    let cases = [expr::implies(&of(test, &j), &kept), expr::or([of(test, &j), is_shorter.clone()], span)];
    let all_selected = expr::for_all(&[number], expr::and(cases, span));
    // The result is shorter by the number of rejected items, of which the first two are named.
    let [(first, j), (second, k)] = [(); 2].map(|()| number_in(up_to(&i)));
    let lacks_two =
        compare(Comparison::Less, &int(K::Arithmetic(Arithmetic::Add, length.clone(), one.clone())), &i);
    let is_second = expr::and([expr::not(&of(test, &k)), compare(Comparison::Less, &j, &k)], span);
    let rejected = expr::and([expr::not(&of(test, &j)), expr::implies(&lacks_two, &is_second)], span);
    let rejected = expr::quantifier(Quantifier::Exists, vec![first, second], rejected);
    let items = expr::and([only_selected, is_ordered, all_selected], span);
    let is_sequence = expr::formula(K::IsSequence(result.clone()), span);
    let bounds = [(&int(K::Int(0)), &length), (&length, &i)]
        .map(|(low, high)| compare(Comparison::LessEqual, low, high));
    let size =
        [expr::and(bounds, span), is_sequence].map(|it| expr::for_all(std::slice::from_ref(index), it));
    let size = expr::and(size, span);
    let parts = [
        expr::implies(&is_shorter, &rejected),
        expr::quantifier(Quantifier::Exists, mappings.to_vec(), items),
    ];
    let items = expr::for_all(std::slice::from_ref(index), expr::and(parts, span));

    let (counted, j) = number_in(up_to(&i));
    let sum = Sum {
        set: up_to(&i),
        guard: expr::is_in(&i, index.domain.as_ref()?),
        superset: None,
        element: counted.local,
        summand: int(K::If(of(test, &j), one.clone(), int(K::Int(0)))),
        base: int(K::Int(0)),
    };
    let variables = [&program.module.operators[operator].params[..], &[index.local]].concat();
    let length = SumDefinition { variables, is_unprimed: true, sum };
    Some(Selection {
        size,
        items,
        length,
        index: index.local,
        last: last.clone(),
        test: test.clone(),
        item: item.clone(),
    })
}

/// The probable `e` of `Append(s, e)`, as a call or unfolded.
fn appended_item(appended: &Expr) -> Option<&Expr> {
    if let K::Apply(_, args, _) = &appended.kind {
        return args.last();
    }

    let K::Function(_, value) = &appended.kind else { return None };
    let K::If(_, item, _) = &value.kind else { return None };
    Some(item)
}
