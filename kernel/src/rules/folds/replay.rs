//! The laws of a *replay*: a recursion `F(s, a) == IF s = <<>> THEN a ELSE F(Tail(s), G(a, Head(s)))`, which updates an
//! accumulator with each item of a sequence. It takes items from the front, whereas a log grows at its end.

use indexmap::IndexMap;

use super::join::updated;
use super::traversal::Traversal;
use super::{Branches, Laws, any_call, replace};
use crate::binding::{name_of, substitute};
use crate::logic::{
    and, apply, arithmetic, binder, equal, forall, implies, int, is_sequence, range, same_number, unary,
};
use crate::rules::{Statement, mentions};
use crate::term::{Op, Term};

/// The laws of the operator `call == body` with these parameters; none unless it is a replay.
///
/// # Premises
///
/// None: the rule has no goals.
///
/// # Side conditions
///
/// 1. The body is `IF done THEN a ELSE step`, or has these branches the other way around, for a parameter `a`. For another
///    parameter `s`, the test `done` and `Tail(s)` are those of the [`Traversal`] of a sequence.
/// 2. In each of its cases, the step is the call that has `Tail(s)` for `s`, some term for `a`, and all other operands unchanged.
/// 3. That term, with the tests of the cases, has no recursive call, and mentions `s` only through `Head(s)`. Call it
///    `G(a, Head(s))`.
/// 4. No other recursive definition that the body uses depends on this one. The caller checks this, in
///    `Checker::definition`.
///
/// # Conclusion
///
/// For sequences `s` and `t`: `F(s, a) = a` if `s` is empty. If `t` begins with the items of `s`, then `F(t, a) = F(s, a)` if it has
/// no others, and `F(t, a) = G(F(s, a), e)` if it has one more, `e`.
///
/// # Soundness
///
/// For a sequence the recursion ends, whatever the other operands are, so the defining equation holds. `G` is the same at each
/// depth. By induction on the length, the value is `G(... G(G(a, s[1]), s[2]) ..., s[Len(s)])`. The definition holds in every
/// state, so the laws hold for all values of the state variables too.
pub(crate) fn replay_laws(call: &Term, params: &[Term], body: &Term) -> Option<Statement> {
    let Branches { is_done, base, step } = Branches::of(body, &call.op)?;
    let item = Term::fresh("item");
    // Side condition 1: the base is a parameter, and another is traversed.
    let mut others = params.iter().filter(|param| *param != base && params.contains(base));
    let (items, update) = others.find_map(|param| {
        let mut tails = step.subterms().into_iter().filter(|term| term.n_loose == 0 && term.op == Op::If);
        tails.find_map(|next| {
            let traversal =
                Traversal::of(param, &is_done, &next, &item).filter(|it| it.guard == is_sequence(param))?;
            // Side condition 2 is checked by `updated`.
            let update =
                replace(&updated(step, &replace(call, param, &next), base)?, &traversal.current, &item);
            // Side condition 3: the update is the same at every depth.
            (!mentions(&update, &call.op) && !update.subterms().contains(param)).then_some((param, update))
        })
    })?;

    let longer = Term::fresh("t");
    let [length, longer_length] = [items, &longer].map(|it| unary(Op::Len, it));
    let longer_call = replace(call, items, &longer);
    let last = IndexMap::from([(base.clone(), call.clone()), (item, apply(&longer, &longer_length))]);
    let agree =
        binder(Op::Forall, &range(&int(1), &length), |at| equal(&apply(items, at), &apply(&longer, at)));
    let given = |lengths: Term, value: &Term| {
        implies(
            &and([is_sequence(items), is_sequence(&longer), lengths, agree.clone()]),
            equal(&longer_call, value),
        )
    };
    let of_two = and([
        given(same_number(&longer_length, &length), call),
        given(same_number(&longer_length, &arithmetic("+", &length, &int(1))), &substitute(&update, &last)),
    ]);
    let of_empty = implies(&and([is_sequence(items), same_number(&length, &int(0))]), equal(call, base));

    let any_state = any_call(&[], call);
    let law = |own: &[Term], parts: Vec<Term>| {
        let variables: Vec<Term> = params.iter().chain(own).chain(any_state.values()).cloned().collect();
        forall(&variables, substitute(&Term::new(Op::Trigger, parts), &any_state))
    };
    let formulas = vec![
        law(&[], vec![of_empty, call.clone()]),
        law(std::slice::from_ref(&longer), vec![of_two, call.clone(), longer_call.clone()]),
    ];
    Some(Laws { kind: "replay", formulas }.into_statement(name_of(call)))
}
