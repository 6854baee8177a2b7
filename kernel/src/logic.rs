//! Smart constructors for terms, which apply a few local simplifications such as constant folding.
//!
//! Formulas and values are kept apart, under the liberal interpretation of Boolean operators (Lamport,
//! Specifying Systems, 16.1.3): a value `v` used as a formula means `v = TRUE`.

use std::mem::discriminant;

use crate::binding::{bind, is_false_of};
use crate::term::{Op, SetOp, Term};

/// Builds `op(args)`, or a simpler term that is equal to it in TLA+.
pub fn make(op: Op, mut args: Vec<Term>) -> Term {
    let simplified = match &op {
        Op::And | Op::Or => {
            let (neutral, absorbing) = (truth(op == Op::And), truth(op == Op::Or));
            args.retain(|arg| *arg != neutral);
            if args.contains(&absorbing) {
                Some(absorbing)
            } else {
                (args.len() == 1).then(|| args[0].clone())
            }
        }
        Op::Not if args[0].op == Op::Not => Some(args[0].args[0].clone()),
        Op::Not => constant(&args[0]).map(|value| truth(!value)),
        Op::Label(_) => constant(&args[0]).map(truth),
        Op::Equal => simplify_equation(&args[0], &args[1]),
        Op::In if args[1].op == Op::Anything => Some(truth(true)),
        // `s \in Seq({s[i] : i \in DOMAIN s})` says only that `s` is a sequence.
        Op::In if args[1].op == Op::Set(SetOp::Sequences) && is_range_of(&args[1].args[0], &args[0]) => {
            Some(member(&args[0], &unary(args[1].op.clone(), &Term::leaf(Op::Anything))))
        }
        Op::If => constant(&args[0]).map(|value| args[if value { 1 } else { 2 }].clone()),
        Op::Apply => match &args[0].op {
            Op::Record(keys) => {
                keys.iter().position(|key| *key == args[1]).map(|at| args[0].args[at].clone())
            }
            _ => None,
        },
        Op::Domain => match &args[0].op {
            Op::Function => Some(args[0].args[0].clone()),
            Op::Except => Some(domain(&args[0].args[0])),
            _ => None,
        },
        Op::IsFunction => {
            matches!(args[0].op, Op::Function | Op::Except | Op::Record(_)).then(|| truth(true))
        }
        // `{x \in S \cup {e} : P(x)}` does not depend on `e` if `P(e)` is false.
        Op::Set(SetOp::Filter) if args[0].op == Op::Set(SetOp::Union) => {
            let (old, new) = (&args[0].args[0], &args[0].args[1]);
            let is_excluded = new.op == Op::Set(SetOp::Singleton) && is_false_of(&args[1], &new.args[0]);
            is_excluded.then(|| binary(op.clone(), old, &args[1]))
        }
        _ => None,
    };
    simplified.unwrap_or_else(|| Term::new(op, args))
}

/// Simplifies `left = right`, if a rule applies. Different literals of one kind, such as two strings, are
/// unequal; TLA+ does not specify whether `1 = "a"`.
fn simplify_equation(left: &Term, right: &Term) -> Option<Term> {
    let is_conditional_literal =
        |term: &Term| term.op == Op::If && term.args[1..].iter().all(Term::is_literal);
    if left == right {
        Some(truth(true))
    } else if left.is_literal() && discriminant(&left.op) == discriminant(&right.op) {
        Some(truth(false))
    } else if matches!(left.op, Op::Record(_)) && left.op == right.op {
        Some(and(left.args.iter().zip(&right.args).map(|(a, b)| equal(a, b))))
    } else if let Some(items) = counted_items(left, right) {
        let pairs = items.iter().enumerate().flat_map(|(at, a)| items[..at].iter().map(move |b| (b, a)));
        Some(and(pairs.map(|(a, b)| not(&equal(a, b)))))
    } else if is_conditional_literal(left) {
        Some(cases(&left.args[0], equal(&left.args[1], right), equal(&left.args[2], right)))
    } else {
        is_conditional_literal(right).then(|| equal(right, left))
    }
}

/// The items of `Cardinality({a, b, ...}) = n`, if there are `n`. The equation then says that they are distinct.
fn counted_items(size: &Term, n: &Term) -> Option<Vec<Term>> {
    let (Op::Cardinality, Op::Int(n)) = (&size.op, &n.op) else { return None };
    listed(&size.args[0]).filter(|items| usize::try_from(*n) == Ok(items.len()))
}

/// The items of `{a, b, ...}`.
pub(crate) fn listed(set: &Term) -> Option<Vec<Term>> {
    match set.op {
        Op::Set(SetOp::Singleton) => Some(set.args.clone()),
        Op::Set(SetOp::Union) => Some([listed(&set.args[0])?, listed(&set.args[1])?].concat()),
        _ => None,
    }
}

/// `UNION {[1..n -> S] : n \in a..b}` with a natural literal `a`, as `{s \in Seq(S) : Len(s) \in a..b}`.
pub(crate) fn bounded_sequences(union: &Term) -> Option<Term> {
    let (Op::Set(SetOp::BigUnion), [sets]) = (&union.op, &union.args[..]) else { return None };
    let (Op::Set(SetOp::Image), [lengths, body]) = (&sets.op, &sets.args[..]) else { return None };
    let each = &body.args[0];
    let (Op::Set(SetOp::Functions), [indices, items]) = (&each.op, &each.args[..]) else { return None };

    let are_natural = lengths.op == Op::Set(SetOp::Range) && matches!(lengths.args[0].op, Op::Int(0..));
    let has_length = |it: &Term| member(&unary(Op::Len, it), lengths);
    (are_natural && items.n_loose == 0 && last_index(indices)?.op == Op::Bound(0))
        .then(|| binder(Op::Set(SetOp::Filter), &unary(Op::Set(SetOp::Sequences), items), has_length))
}

fn is_range_of(set: &Term, function: &Term) -> bool {
    set.op == Op::Set(SetOp::Image)
        && function.n_loose == 0
        && set.args[0] == domain(function)
        && set.args[1].args[0] == apply(function, &Term::leaf(Op::Bound(0)))
}

/// The truth value of the formulas `TRUE` and `FALSE`.
fn constant(formula: &Term) -> Option<bool> {
    (matches!(formula.op, Op::And | Op::Or) && formula.args.is_empty()).then(|| formula.op == Op::And)
}

/// The formula `TRUE` or `FALSE`.
pub fn truth(value: bool) -> Term {
    Term::leaf(if value { Op::And } else { Op::Or })
}

/// Converts a value `v` to the formula `v = TRUE`; a formula stays as it is.
pub(crate) fn as_formula(term: Term) -> Term {
    match term.op {
        _ if term.is_formula() => term,
        Op::If => cases(&term.args[0], as_formula(term.args[1].clone()), as_formula(term.args[2].clone())),
        _ => equal(&term, &Term::leaf(Op::Bool(true))),
    }
}

/// Converts a formula `P` to the value `IF P THEN TRUE ELSE FALSE`; a value stays as it is.
pub(crate) fn as_value(term: Term) -> Term {
    let [yes, no] = [true, false].map(|value| Term::leaf(Op::Bool(value)));
    if term.is_formula() { make(Op::If, vec![term, yes, no]) } else { term }
}

pub(crate) fn and(items: impl IntoIterator<Item = Term>) -> Term {
    make(Op::And, items.into_iter().collect())
}

pub(crate) fn or(items: impl IntoIterator<Item = Term>) -> Term {
    make(Op::Or, items.into_iter().collect())
}

/// The negation of a formula.
pub fn not(formula: &Term) -> Term {
    unary(Op::Not, formula)
}

pub(crate) fn implies(premise: &Term, conclusion: Term) -> Term {
    or([not(premise), conclusion])
}

pub(crate) fn iff(left: &Term, right: &Term) -> Term {
    and([implies(left, right.clone()), implies(right, left.clone())])
}

/// `IF condition THEN yes ELSE no`, for formulas.
pub(crate) fn cases(condition: &Term, yes: Term, no: Term) -> Term {
    or([and([condition.clone(), yes]), and([not(condition), no])])
}

pub(crate) fn eventually(formula: &Term) -> Term {
    unary(Op::Liveness("<>"), formula)
}

pub(crate) fn unary(op: Op, operand: &Term) -> Term {
    make(op, vec![operand.clone()])
}

pub(crate) fn binary(op: Op, left: &Term, right: &Term) -> Term {
    make(op, vec![left.clone(), right.clone()])
}

pub(crate) fn equal(left: &Term, right: &Term) -> Term {
    binary(Op::Equal, left, right)
}

pub(crate) fn member(element: &Term, set: &Term) -> Term {
    binary(Op::In, element, set)
}

pub(crate) fn apply(function: &Term, argument: &Term) -> Term {
    binary(Op::Apply, function, argument)
}

pub(crate) fn domain(function: &Term) -> Term {
    unary(Op::Domain, function)
}

pub(crate) fn int(value: i128) -> Term {
    Term::leaf(Op::Int(value))
}

pub(crate) fn is_integer(value: &Term) -> Term {
    member(value, &Term::leaf(Op::Set(SetOp::Int)))
}

pub(crate) fn is_natural(value: &Term) -> Term {
    member(value, &Term::leaf(Op::Set(SetOp::Nat)))
}

/// `{a, b, ...}`
pub(crate) fn enumeration(items: &[Term]) -> Term {
    match items {
        [] => Term::leaf(Op::Set(SetOp::Empty)),
        [item] => unary(Op::Set(SetOp::Singleton), item),
        _ => {
            let (left, right) = items.split_at(items.len() / 2);
            binary(Op::Set(SetOp::Union), &enumeration(left), &enumeration(right))
        }
    }
}

/// A construct that binds one variable over a domain, with the body that `body` builds for it.
pub(crate) fn binder(op: Op, domain: &Term, body: impl FnOnce(&Term) -> Term) -> Term {
    let variable = Term::fresh("x");
    binary(op, domain, &bind(&variable, &body(&variable)))
}

/// `\A variables : body`, where the variables are constants in `body`.
pub(crate) fn forall(variables: &[Term], body: Term) -> Term {
    let anything = Term::leaf(Op::Anything);
    variables.iter().rev().fold(body, |body, variable| binary(Op::Forall, &anything, &bind(variable, &body)))
}

/// The formula, annotated with a trigger (instantiation pattern) for the quantifier around it.
pub(crate) fn triggered(trigger: &Term, formula: Term) -> Term {
    Term::new(Op::Trigger, vec![formula, trigger.clone()])
}

/// `<<item, ...>>`.
pub(crate) fn sequence(items: &[Term]) -> Term {
    make(Op::Record((1..).zip(items).map(|(index, _)| int(index)).collect()), items.to_vec())
}

pub(crate) fn is_sequence(value: &Term) -> Term {
    let length = unary(Op::Len, value);
    and([unary(Op::IsFunction, value), is_natural(&length), equal(&domain(value), &range(&int(1), &length))])
}

pub(crate) fn range(low: &Term, high: &Term) -> Term {
    binary(Op::Set(SetOp::Range), low, high)
}

/// The `n` of `1..n`.
pub fn last_index(set: &Term) -> Option<&Term> {
    (set.op == Op::Set(SetOp::Range) && set.args[0] == int(1)).then(|| &set.args[1])
}

pub(crate) fn arithmetic(operator: &'static str, left: &Term, right: &Term) -> Term {
    binary(Op::Arithmetic(operator), left, right)
}

pub(crate) fn at_most(left: &Term, right: &Term) -> Term {
    binary(Op::LessEqual, left, right)
}

pub(crate) fn less(left: &Term, right: &Term) -> Term {
    binary(Op::Less, left, right)
}

/// Equality of integers, in the form that the solver's arithmetic sees.
pub(crate) fn same_number(left: &Term, right: &Term) -> Term {
    and([at_most(left, right), at_most(right, left)])
}
