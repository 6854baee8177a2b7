//! Sufficient conditions for the existence of a sequence, which a solver cannot construct by itself.
//!
//! Like those of [`crate::extremes`], they become a further disjunct of the existential formula.

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Comparison, Expr, ExprKind, LocalId, Quantifier};

use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// The maximum length of a sequence that is searched item by item.
const MAX_LENGTH: i128 = 3;

/// A formula that implies `\E f \in D : P`, if `D` is a subset of `[1..n -> S]`.
pub(crate) fn sufficient_condition(program: &Program, binder: &Binder, body: &Expr) -> Option<Expr> {
    let sort = program.sort_of(binder.local);
    if !matches!(&sort, Sort::Function(from, _) if **from == Sort::Int) {
        return None;
    }
    let domain = rewrite_closed(program, binder.domain.as_ref()?);
    let ExprKind::SetFilter(Binder { local, domain: Some(functions) }, filter) = &domain.kind else {
        return None;
    };
    let ExprKind::FunctionSet(indices, items) = &functions.kind else { return None };
    let ExprKind::Range(first, last) = &indices.kind else { return None };
    if let (ExprKind::Int(1), ExprKind::Int(length @ 1..=MAX_LENGTH), Sort::Set(item)) =
        (&first.kind, &last.kind, &items.sort)
    {
        // The witness is `<<a, b>>` for some items.
        let binders: Vec<Binder> = (0..*length).map(|_| member(program, items, item)).collect();
        let values = binders.iter().map(|it| program.local_expr(it.local)).collect();
        let witness = Expr::new(ExprKind::Sequence(values), sort, body.span);
        let parts = [(filter, *local), (body, binder.local)]
            .map(|(part, name)| expr::substitute_one(program, part, name, &witness));
        return Some(expr::quantifier(Quantifier::Exists, binders, expr::and(parts, body.span)));
    }
    (is_alpha_equivalent(indices, items) && is_onto(program, *local, indices, filter))
        .then(|| sortable(program, binder.local, indices, &rewrite_closed(program, body)))?
}

fn member(program: &Program, set: &Expr, sort: &Sort) -> Binder {
    Binder { local: program.fresh("item", sort.clone(), set.span), domain: Some(set.clone()) }
}

fn apply(program: &Program, function: LocalId, argument: LocalId) -> Expr {
    let (function, argument) = (program.local_expr(function), program.local_expr(argument));
    Expr::new(ExprKind::Index(function.clone(), argument), Sort::Int, function.span)
}

/// Whether a formula is `\A w \in S : \E v \in S : f[v] = w`, as in the definition of `Permutations`.
fn is_onto(program: &Program, function: LocalId, set: &Expr, formula: &Expr) -> bool {
    let [value, argument] = [(); 2].map(|()| member(program, set, &Sort::Int));
    let hits = expr::equal(&apply(program, function, argument.local), &program.local_expr(value.local));
    let onto = expr::for_all(&[value], expr::quantifier(Quantifier::Exists, vec![argument], hits));
    is_alpha_equivalent(&rewrite_closed(program, &onto), formula)
}

/// For `\A i, j \in S : i < j => R(p[i], p[j])`: that `R` is transitive, and relates any two distinct numbers
/// in some order. Insertion sort then yields such a permutation `p` of the range `S`.
fn sortable(program: &Program, permutation: LocalId, set: &Expr, formula: &Expr) -> Option<Expr> {
    let (mut binders, mut inner) = (Vec::new(), formula);
    while let ExprKind::Quantifier(Quantifier::Forall, more, body) = &inner.kind {
        binders.extend(more);
        inner = body;
    }
    let ExprKind::Implies(premise, relation) = &inner.kind else { return None };
    let ExprKind::Compare(Comparison::Less, low, high) = &premise.kind else { return None };
    let (&ExprKind::Local(low), &ExprKind::Local(high)) = (&low.kind, &high.kind) else { return None };
    let is_index = |local| {
        let is_over_set = |it: &Binder| it.domain.as_ref().is_some_and(|of| is_alpha_equivalent(of, set));
        binders.iter().any(|it| it.local == local && is_over_set(it))
    };
    if binders.len() != 2 || low == high || !is_index(low) || !is_index(high) {
        return None;
    }
    let items = [(); 3].map(|()| member(program, set, &Sort::Int));
    let [a, b, c] = [0, 1, 2].map(|position| program.local_expr(items[position].local));
    let related = |left: &Expr, right: &Expr| {
        let half = expr::replace(relation, &apply(program, permutation, low), left);
        expr::replace(&half, &apply(program, permutation, high), right)
    };
    if [permutation, low, high].into_iter().any(|local| expr::mentions_free(&related(&a, &b), local)) {
        return None;
    }
    let span = formula.span;
    let total = expr::or([expr::equal(&a, &b), related(&a, &b), related(&b, &a)], span);
    let transitive = expr::implies(&expr::and([related(&a, &b), related(&b, &c)], span), &related(&a, &c));
    Some(expr::and([expr::for_all(&items[..2], total), expr::for_all(&items, transitive)], span))
}
