//! The defining axioms of the terms that the encoding replaces with uninterpreted symbols.
//!
//! In each function, `named` equals the term that is defined. It is wrapped in [`Op::Opaque`], so that the
//! encoder keeps its symbol where it expands the term itself.

use std::rc::Rc;

use super::definitions::{instances, is_division, is_function_on, key_set, open_all, strings, tuple_length};
use super::encode::is_variable;
use super::{Encoding, laws};
use crate::binding::{name_of, open};
use crate::logic::{
    and, apply, at_most, binary, binder, cases, equal, forall, implies, int, is_integer, is_natural,
    last_index, less, make, member, triggered, truth, unary,
};
use crate::term::{Op, SetOp, Term};

/// The defining axiom of a value or predicate, for all values of the variables of SMT quantifiers in it. The
/// encoding may add the formulas of [`super::laws`].
///
/// A conditional equals the branch that its condition selects, and a shared constant equals its value. A
/// power has no definition here, but only the axioms of `Axioms.tla`.
pub(super) fn axiom(term: &Term, encoding: Encoding) -> Term {
    let named = &Term::new(Op::Opaque, vec![term.clone()]);
    let args = &term.args;
    let definition = match &term.op {
        Op::Call(_) => return predicate_axiom(term),
        Op::Shared => return equal(&args[0], term),
        Op::Set(_) => set_axiom(term, named, encoding),
        Op::If => cases(&args[0], equal(named, &args[1]), equal(named, &args[2])),
        Op::Choose => choice_axiom(term, named, encoding),
        Op::Function => function_axiom(&args[0], &args[1], named),
        Op::Record(keys) => record_axiom(keys, args, named),
        Op::Arithmetic(name) if *name != "^" => arithmetic_axiom(term, named),
        _ => truth(true),
    };
    let variables: Vec<Term> = term.subterms().into_iter().filter(is_variable).collect();
    forall(&variables, triggered(named, definition))
}

/// The axiom of a constructed set.
///
/// - Premises: none.
/// - Side conditions:
///   1. The term is a set, and so has no [`Op::Anything`] as a part.
/// - Conclusion: `\A x : x \in named <=> x \in set`, where the encoder expands the second membership.
/// - Soundness: each constructor of TLA+ gives a set with exactly these members.
fn set_axiom(set: &Term, named: &Term, encoding: Encoding) -> Term {
    // Side condition 1 is checked by the encoder, which cannot encode `named` otherwise, and then drops the
    // axiom.
    let elements = match instances(set, &|x| member(x, named)) {
        Some(memberships) if !is_power(set) => memberships,
        _ => truth(true),
    };
    let direction = |from: &Term, to: &Term| {
        for_all_values(|x| triggered(&member(x, named), implies(&member(x, from), member(x, to))))
    };
    // The third and fourth conjuncts follow from the others, and produce terms for other triggers.
    let mut conjuncts =
        vec![direction(named, set), direction(set, named), elements, binary(Op::Subset, named, named)];
    if encoding.has_finiteness {
        conjuncts.push(match strings(set) {
            Some(members) if encoding.shares => laws::size_on_demand(named, members.len()),
            _ if encoding.has_injections => and([laws::finiteness(set, named), laws::injection(set, named)]),
            _ => laws::finiteness(set, named),
        });
    }
    and(conjuncts)
}

/// The axiom of `CHOOSE x \in S : P(x)`.
///
/// - Premises: `\E x \in S : P(x)`, or a formula that implies it.
/// - Side conditions:
///   1. The premise is left out only for a choice [outside a set](is_outside_a_set).
/// - Conclusion: `named \in S /\ P(named)`.
/// - Soundness: this is the axiom of `CHOOSE`. Without a witness, nothing is stated about the value.
fn choice_axiom(choice: &Term, named: &Term, encoding: Encoding) -> Term {
    let has_witness = match laws::has_extreme(choice).or_else(|| laws::has_subset(choice)) {
        Some(condition) if encoding.has_laws => condition,
        // Side condition 1 is checked here.
        _ if is_outside_a_set(choice) => truth(true),
        _ => make(Op::Exists, choice.args.clone()),
    };
    implies(&has_witness, and([member(named, &choice.args[0]), open(&choice.args[1], named)]))
}

/// Whether a term is `CHOOSE x : x \notin S`.
///
/// - Premises: none.
/// - Side conditions:
///   1. The choice is unbounded.
///   2. `S` does not mention `x`.
/// - Conclusion: it has a witness.
/// - Soundness: no set contains every value. `S` may also be `Seq(Anything)`, and not every value is a
///   sequence.
fn is_outside_a_set(choice: &Term) -> bool {
    let body = &choice.args[1].args[0];
    let (Op::Not, [membership]) = (&body.op, &body.args[..]) else { return false };
    let (Op::In, [x, set]) = (&membership.op, &membership.args[..]) else { return false };
    // Side conditions 1 and 2 are the first and the last conjunct.
    choice.args[0].op == Op::Anything && x.op == Op::Bound(0) && set.n_loose == 0
}

/// The axiom of `[x \in keys |-> body(x)]`.
///
/// - Premises: none.
/// - Side conditions:
///   1. The value at `x` is stated only for `x \in keys`.
///   2. The length is stated only if the domain is `1..n` and `n` is a natural number.
/// - Conclusion: `named` is a function on `keys`, `named[x] = body(x)`, and `Len(named) = n`.
/// - Soundness: these follow from the definitions of the function constructor and of `Len`.
fn function_axiom(keys: &Term, body: &Term, named: &Term) -> Term {
    let values = for_all_values(|x| {
        let result = apply(named, x);
        // Side condition 1 is the premise of the implication.
        triggered(&result, implies(&member(x, keys), equal(&result, &open(body, x))))
    });
    let mut conjuncts = vec![is_function_on(named, keys), values];
    // Side condition 2 is needed because `1..n` is empty for a negative `n`.
    if let Some(last) = last_index(keys) {
        conjuncts.push(implies(&is_natural(last), equal(&unary(Op::Len, named), last)));
    }
    and(conjuncts)
}

/// The axiom of a record or tuple.
///
/// - Premises: none.
/// - Side conditions:
///   1. The length is stated only for a tuple.
/// - Conclusion: `named` is a function on the keys, with the fields as its values, and their number as its
///   length.
/// - Soundness: TLA+ defines records and tuples as these functions. The keys are distinct literals of one
///   kind.
fn record_axiom(keys: &Rc<[Term]>, fields: &[Term], named: &Term) -> Term {
    let values = and(keys.iter().zip(fields).map(|(key, field)| equal(&apply(named, key), field)));
    let mut conjuncts = vec![is_function_on(named, &key_set(keys)), values];
    // Side condition 1 is checked by `tuple_length`.
    if let Some(length) = tuple_length(keys) {
        conjuncts.push(equal(&unary(Op::Len, named), &length));
    }
    and(conjuncts)
}

/// The axiom of an arithmetic operation other than a power.
///
/// - Premises: both operands are integers, and a divisor is positive.
/// - Side conditions: none.
/// - Conclusion: `named` is an integer, and equals the operation.
/// - Soundness: the integers are closed under these operations.
fn arithmetic_axiom(operation: &Term, named: &Term) -> Term {
    let mut premises: Vec<Term> = operation.args.iter().map(is_integer).collect();
    if is_division(&operation.op) {
        premises.push(less(&int(0), &operation.args[1]));
    }
    // The encoder turns `operation` into SMT arithmetic inside a comparison, and leaves `named` a symbol.
    implies(&and(premises), and([is_integer(named), at_most(named, operation), at_most(operation, named)]))
}

/// The axiom of an unexpanded predicate, which is given as an [`Op::Call`] without arguments.
///
/// - Premises: none.
/// - Side conditions: none.
/// - Conclusion: for all arguments, a call is equivalent to the body.
/// - Soundness: this is the meaning of [`Op::Call`].
fn predicate_axiom(predicate: &Term) -> Term {
    let (params, body) = open_all(&predicate.args[0], |binder, _| Term::fresh(name_of(binder)));
    let call = Term::new(predicate.op.clone(), [&predicate.args[..], &params].concat());
    let directions = [implies(&call, body.clone()), implies(&body, call.clone())];
    let mut conjuncts = vec![and(directions.map(|direction| forall(&params, triggered(&call, direction))))];

    // If the body equates a parameter with a term, repeat `body => call` without the trigger on the call, so
    // that the solver can derive calls that do not yet occur in the query.
    let fixes = |term: &Term| term.op == Op::Equal && term.args.iter().any(|side| params.contains(side));
    if body.op == Op::Exists && body.subterms().iter().any(fixes) {
        conjuncts.push(forall(&params, implies(&body, call)));
    }
    and(conjuncts)
}

/// `\A x : body(x)`
pub(super) fn for_all_values(body: impl FnOnce(&Term) -> Term) -> Term {
    binder(Op::Forall, &Term::leaf(Op::Anything), body)
}

/// Whether the set is `SUBSET S`, `[S -> T]`, `Seq(S)`, `Nat` or `Int`, or is derived from one. Such sets are
/// too large for an axiom to enumerate their elements.
fn is_power(set: &Term) -> bool {
    match &set.op {
        Op::Set(SetOp::Filter | SetOp::Image | SetOp::Difference | SetOp::Intersection) => {
            is_power(&set.args[0])
        }
        Op::Set(SetOp::Powerset | SetOp::Functions | SetOp::Sequences | SetOp::Nat | SetOp::Int) => true,
        _ => false,
    }
}
