//! Laws that follow from the definitions by induction, and so are beyond the solver: which constructed sets are
//! finite, how a filter's size changes, and when a `CHOOSE` of a greatest or least member has a witness. Those that need no schema are in
//! `Axioms.tla`.

use indexmap::IndexMap;

use crate::binding::{open, open_fresh, substitute};
use crate::logic::{
    and, binary, binder, cases, equal, implies, int, is_integer, member, not, or, truth, unary,
};
use crate::term::{Op, SetOp, Term};

/// A true formula that says when a constructed set is finite. `named` is equal to the set.
pub(super) fn finiteness(set: &Term, named: &Term) -> Term {
    let Op::Set(kind) = &set.op else { return truth(true) };
    let (args, is_finite) = (&set.args, |it: &Term| unary(Op::IsFinite, it));
    let condition = match kind {
        SetOp::Nat | SetOp::Int | SetOp::Strings | SetOp::Sequences => truth(false),
        SetOp::Empty | SetOp::Singleton => truth(true),
        SetOp::Range => and(args.iter().map(is_integer)),
        SetOp::Intersection => or(args.iter().map(is_finite)),
        SetOp::Difference | SetOp::Filter | SetOp::Image | SetOp::Powerset => is_finite(&args[0]),
        SetOp::Union | SetOp::Functions | SetOp::Records(_) => and(args.iter().map(is_finite)),
        SetOp::BigUnion => and([is_finite(&args[0]), binder(Op::Forall, &args[0], is_finite)]),
    };

    let size = |it: &Term| unary(Op::Cardinality, it);
    let is_smaller =
        matches!(kind, SetOp::Image).then(|| binary(Op::LessEqual, &size(named), &size(&args[0])));
    let change = matches!(kind, SetOp::Filter).then(|| change_at_key(set, named)).flatten();
    implies(&condition, and([is_finite(named)].into_iter().chain(is_smaller).chain(change)))
}

/// For a finite filter that mentions `[f EXCEPT ![k] = v]`: if it agrees with the same filter of `f` on all members
/// but `k`, then their sizes differ only by `k`. That holds of any two finite sets.
fn change_at_key(set: &Term, named: &Term) -> Option<Term> {
    let update = set.args[1].subterms().into_iter().find(|it| it.op == Op::Except && it.n_loose == 0)?;
    let (function, key) = (update.args[0].clone(), update.args[1].clone());
    let before = &substitute(set, &IndexMap::from([(update, function)]));

    let is_within = |part, whole| binder(Op::Forall, part, |x| or([equal(x, &key), member(x, whole)]));
    let size = |it: &Term| unary(Op::Cardinality, it);
    let is_one_more = |a, b| equal(&size(a), &binary(Op::Arithmetic("+"), &size(b), &int(1)));
    let is_same = equal(&size(named), &size(before));
    Some(implies(
        &and([unary(Op::IsFinite, before), is_within(before, set), is_within(set, before)]),
        cases(
            &member(&key, set),
            cases(&member(&key, before), is_same.clone(), is_one_more(named, before)),
            cases(&member(&key, before), is_one_more(before, named), is_same),
        ),
    ))
}

/// For `CHOOSE x \in S : \A y \in S : key(y) =< key(x)`, a formula that implies that it has a witness: `S` is not
/// empty, and its keys are integers that are finitely many or bounded. Likewise for `>=`.
pub(super) fn has_extreme(choice: &Term) -> Option<Term> {
    let set = &choice.args[0];
    let (x, condition) = open_fresh(&choice.args[1]);
    let (Op::Forall, [domain, comparison]) = (&condition.op, &condition.args[..]) else { return None };
    let (y, comparison) = open_fresh(comparison);
    let [low, high] = match (&comparison.op, &comparison.args[..]) {
        (Op::LessEqual, [low, high]) => [low, high],
        (Op::Not, [less]) if less.op == Op::Less => [&less.args[1], &less.args[0]],
        _ => return None,
    };

    let is_greatest = !low.subterms().contains(&x);
    let (of_other, of_chosen) = if is_greatest { (low, high) } else { (high, low) };
    let key = |element: &Term| substitute(of_other, &IndexMap::from([(y.clone(), element.clone())]));
    if domain != set || set.op == Op::Anything || of_other.subterms().contains(&x) || key(&x) != *of_chosen {
        return None;
    }

    let is_bound = |n: &Term| {
        let within = |it: &Term| if is_greatest { [key(it), n.clone()] } else { [n.clone(), key(it)] };
        binder(Op::Forall, set, |it| Term::new(Op::LessEqual, within(it).into()))
    };
    let is_bounded = binder(Op::Exists, &Term::leaf(Op::Set(SetOp::Int)), is_bound);
    Some(and([
        not(&binder(Op::Forall, set, |_| truth(false))),
        binder(Op::Forall, set, |it| is_integer(&key(it))),
        or([unary(Op::IsFinite, set), is_bound(&int(0)), is_bounded]),
    ]))
}

/// The formula that the value `named` of a `CHOOSE` is a witness.
pub(super) fn is_chosen(choice: &Term, named: &Term) -> Term {
    and([member(named, &choice.args[0]), open(&choice.args[1], named)])
}
