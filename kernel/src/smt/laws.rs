//! Laws that follow from the definitions by induction, and so are beyond the solver: which constructed sets are
//! finite, how a filter's size changes, and when a `CHOOSE` has a witness. Those that need no schema are in `Axioms.tla`.

use indexmap::IndexMap;

use crate::binding::{open, open_fresh, substitute};
use crate::logic::{
    and, binary, binder, cases, equal, implies, int, is_integer, make, member, not, or, range, triggered,
    truth, unary,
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

/// That a set is finite and has a size. The triggers keep it out of the axioms that compare all counted sets.
pub(super) fn size_on_demand(set: &Term, size: usize) -> Term {
    let fact =
        |x: &Term| and([unary(Op::IsFinite, x), equal(&unary(Op::Cardinality, x), &int(size as i128))]);
    let on = |op: Op, fact: &dyn Fn(&Term) -> Term| {
        binder(Op::Forall, &Term::leaf(Op::Anything), |x| {
            triggered(&unary(op, x), implies(&equal(x, set), fact(x)))
        })
    };
    and([on(Op::Cardinality, &fact), on(Op::IsFinite, &|x| unary(Op::IsFinite, x))])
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

/// For `CHOOSE x \in S : A(x) /\ U(x)`, where `U` compares a key of `x`, a formula that implies that it has a witness.
/// Among the members with `A`, one has the greatest key if there are some, and their keys are integers that are
/// finitely many or bounded. It is a witness if every such member satisfies `U`. Likewise for the least key. That
/// holds for any key, so the key is only guessed.
pub(super) fn has_extreme(choice: &Term) -> Option<Term> {
    let set = Some(&choice.args[0]).filter(|it| it.op != Op::Anything)?;
    let (x, condition) = open_fresh(&choice.args[1]);
    let (of_x, is_greatest) = guess_order(&condition, &x, true)?;
    let parts = if condition.op == Op::And { condition.args.clone() } else { vec![condition.clone()] };
    let wanted = and(parts.into_iter().filter(|it| guess_order(it, &x, true).is_none()));

    let at = |term: &Term, element: &Term| substitute(term, &IndexMap::from([(x.clone(), element.clone())]));
    let all =
        |body: &dyn Fn(&Term) -> Term| binder(Op::Forall, set, |it| implies(&at(&wanted, it), body(it)));
    let within = |it: &Term, n: &Term| {
        if is_greatest { [at(&of_x, it), n.clone()] } else { [n.clone(), at(&of_x, it)] }
    };
    let is_bound = |n: &Term| all(&|it| Term::new(Op::LessEqual, within(it, n).into()));
    let is_bounded = binder(Op::Exists, &Term::leaf(Op::Set(SetOp::Int)), is_bound);
    let has_best = and([
        not(&all(&|_| truth(false))),
        all(&|it| is_integer(&at(&of_x, it))),
        or([unary(Op::IsFinite, set), is_bound(&int(0)), is_bounded]),
    ]);

    if condition.op == Op::Forall && condition.args[0] == *set {
        let (y, comparison) = open_fresh(&condition.args[1]);
        let [low, high] = within(&y, &of_x);
        if [binary(Op::LessEqual, &low, &high), not(&binary(Op::Less, &high, &low))].contains(&comparison) {
            return Some(has_best);
        }
    }
    let suffices = all(&|it| implies(&is_bound(&at(&of_x, it)), at(&condition, it)));
    Some(or([make(Op::Exists, choice.args.clone()), and([has_best, suffices])]))
}

/// For `CHOOSE x \in SUBSET S : Cardinality(x) = n`, a formula that implies that it has a witness.
pub(super) fn has_subset(choice: &Term) -> Option<Term> {
    let (sets, test) = (&choice.args[0], &choice.args[1].args[0]);
    let ([set], [size, n]) = (&sets.args[..], &test.args[..]) else { return None };
    let is_size = test.op == Op::Equal && *size == unary(Op::Cardinality, &Term::leaf(Op::Bound(0)));
    (sets.op == Op::Set(SetOp::Powerset) && is_size && n.n_loose == 0).then(|| {
        let fits = member(n, &range(&int(0), &unary(Op::Cardinality, set)));
        or([make(Op::Exists, choice.args.clone()), and([unary(Op::IsFinite, set), fits])])
    })
}

/// A term in `x` that a formula with this truth value compares with bound variables, and whether it is the greater.
fn guess_order(formula: &Term, x: &Term, value: bool) -> Option<(Term, bool)> {
    let has_x = |term: &Term| term.subterms().contains(x);
    let is_key =
        |key: &Term, other: &Term| key.n_loose == 0 && other.n_loose > 0 && has_x(key) && !has_x(other);
    match (&formula.op, &formula.args[..]) {
        (Op::Less | Op::LessEqual, [low, high]) if is_key(high, low) => Some((high.clone(), value)),
        (Op::Less | Op::LessEqual, [low, high]) if is_key(low, high) => Some((low.clone(), !value)),
        (Op::Not, [inner]) => guess_order(inner, x, !value),
        (Op::Forall | Op::Exists, [domain, body]) => guess_order(&body.args[0], x, value).or_else(|| {
            (domain.op == Op::Set(SetOp::Range) && has_x(domain)).then(|| (x.clone(), has_x(&domain.args[0])))
        }),
        (Op::And | Op::Or | Op::Label(_), parts) => {
            parts.iter().rev().find_map(|it| guess_order(it, x, value))
        }
        _ => None,
    }
}

/// The formula that the value `named` of a `CHOOSE` is a witness.
pub(super) fn is_chosen(choice: &Term, named: &Term) -> Term {
    and([member(named, &choice.args[0]), open(&choice.args[1], named)])
}
