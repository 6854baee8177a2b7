//! The laws that say which constructed sets are finite, and how the size of a filter changes.

use indexmap::IndexMap;

use crate::binding::{open, open_fresh, substitute};
use crate::logic::{
    and, apply, arithmetic, at_most, binder, cases, equal, implies, int, is_integer, make, member, or,
    triggered, truth, unary,
};
use crate::smt::axioms::for_all_values;
use crate::term::{Op, SetOp, Term};

/// A true formula that says when a constructed set is finite. `named` is equal to the set.
///
/// - Premises: the bounds of a range are integers; one operand of `\cap` is finite; so is the first operand
///   of `\`, of a filter, of an image or of `SUBSET`; so are all operands of `\cup`, of `[S -> T]` or of a
///   set of records; and so are the operand of `UNION` and all its members.
/// - Side conditions:
///   1. Nothing is stated about `Nat`, `Int`, `STRING` and `Seq(S)`.
/// - Conclusion: the set is finite. An image is no larger than its domain, and a filter has
///   [`change_at_key`].
/// - Soundness: these are theorems about finite sets, by induction on their size.
pub(in crate::smt) fn finiteness(set: &Term, named: &Term) -> Term {
    let Op::Set(kind) = &set.op else { return truth(true) };
    let args = &set.args;
    let premise = match kind {
        // Side condition 1 makes the premise false.
        SetOp::Nat | SetOp::Int | SetOp::Strings | SetOp::Sequences => truth(false),
        SetOp::Empty | SetOp::Singleton => truth(true),
        SetOp::Range => and(args.iter().map(is_integer)),
        SetOp::Intersection => or(args.iter().map(is_finite)),
        SetOp::Difference | SetOp::Filter | SetOp::Image | SetOp::Powerset => is_finite(&args[0]),
        SetOp::Union | SetOp::Functions | SetOp::Records(_) => and(args.iter().map(is_finite)),
        SetOp::BigUnion => and([is_finite(&args[0]), binder(Op::Forall, &args[0], is_finite)]),
    };

    let about_size = match kind {
        SetOp::Image => at_most(&size(named), &size(&args[0])),
        SetOp::Filter => change_at_key(set, named).unwrap_or_else(|| truth(true)),
        _ => truth(true),
    };
    implies(&premise, and([is_finite(named), about_size]))
}

/// The size of `{e(x) : x \in S}` if `e` is injective; `TRUE` for any other set. `named` is equal to the set.
///
/// - Premises: `S` is finite, and members of `S` with the same `e` are equal.
/// - Side conditions: none.
/// - Conclusion: the set has the size of `S`.
/// - Soundness: `e` is a bijection between the two sets.
pub(in crate::smt) fn injection(set: &Term, named: &Term) -> Term {
    let (Op::Set(SetOp::Image), [domain, value]) = (&set.op, &set.args[..]) else { return truth(true) };
    let is_injective = binder(Op::Forall, domain, |x| {
        binder(Op::Forall, domain, |y| implies(&equal(&open(value, x), &open(value, y)), equal(x, y)))
    });
    implies(&and([is_finite(domain), is_injective]), equal(&size(named), &size(domain)))
}

/// That a set is finite and has a size. The triggers keep it out of the axioms that compare all counted sets.
///
/// - Premises: none.
/// - Side conditions:
///   1. The set lists `n_members` distinct strings, which the caller must ensure.
/// - Conclusion: each value that equals the set is finite, and has that size.
/// - Soundness: different string literals are different values.
pub(in crate::smt) fn size_on_demand(set: &Term, n_members: usize) -> Term {
    let when_counted = for_all_values(|x| {
        let has_size = and([is_finite(x), equal(&size(x), &int(n_members as i128))]);
        triggered(&size(x), implies(&equal(x, set), has_size))
    });
    let when_tested = for_all_values(|x| triggered(&is_finite(x), implies(&equal(x, set), is_finite(x))));
    and([when_counted, when_tested])
}

/// Compares a filter `A` that mentions `[f EXCEPT ![k] = v]` with the same filter `B` of `f`, for each
/// [member that may change](changed_members).
///
/// - Premises: `A` is finite, which the caller must ensure; `B` is finite; and they agree on all members but
///   that one.
/// - Side conditions:
///   1. The update mentions no variable that is bound in the filter.
/// - Conclusion: their sizes are equal if both or neither contain it; otherwise the one with it is larger
///   by one.
/// - Soundness: this holds of any two finite sets and any value, so the update only suggests `B` and the member.
fn change_at_key(filter: &Term, named: &Term) -> Option<Term> {
    // Side condition 1 lets the key leave the filter.
    let update =
        filter.args[1].subterms().into_iter().find(|term| term.op == Op::Except && term.n_loose == 0)?;
    let before = &substitute(filter, &IndexMap::from([(update.clone(), update.args[0].clone())]));

    let change = |key: &Term| {
        let agree = and([
            is_finite(before),
            is_within_but_for(before, filter, key),
            is_within_but_for(filter, before, key),
        ]);
        let was_member = member(key, before);
        let is_same = equal(&size(named), &size(before));
        let if_member = cases(&was_member, is_same.clone(), is_one_larger(named, before));
        let otherwise = cases(&was_member, is_one_larger(before, named), is_same);
        implies(&agree, cases(&member(key, filter), if_member, otherwise))
    };
    Some(and(changed_members(filter, &update).iter().map(change)))
}

/// The members that `[f EXCEPT ![k] = v]` may add to a filter or take from it. That is `k`, unless the filter is of pairs and
/// applies the function to one component. Then it is `k` paired with the old or the new value.
fn changed_members(filter: &Term, update: &Term) -> Vec<Term> {
    let [function, key, value] = &update.args[..] else { return Vec::new() };
    let (pair, test) = open_fresh(&filter.args[1]);
    let is_argument = |field: &Term| test.subterms().contains(&apply(update, &apply(&pair, field)));
    if let Op::Set(SetOp::Records(fields)) = &filter.args[0].op
        && fields.len() == 2
        && let Some(position) = fields.iter().position(is_argument)
    {
        let paired = |other: Term| {
            let mut components = vec![other];
            components.insert(position, key.clone());
            make(Op::Record(fields.clone()), components)
        };
        return vec![paired(apply(function, key)), paired(value.clone())];
    }
    vec![key.clone()]
}

/// `\A x \in part : x = key \/ x \in whole`
fn is_within_but_for(part: &Term, whole: &Term, key: &Term) -> Term {
    binder(Op::Forall, part, |x| or([equal(x, key), member(x, whole)]))
}

/// `Cardinality(larger) = Cardinality(smaller) + 1`
fn is_one_larger(larger: &Term, smaller: &Term) -> Term {
    equal(&size(larger), &arithmetic("+", &size(smaller), &int(1)))
}

/// `IsFiniteSet(set)`
fn is_finite(set: &Term) -> Term {
    unary(Op::IsFinite, set)
}

/// `Cardinality(set)`
fn size(set: &Term) -> Term {
    unary(Op::Cardinality, set)
}
