//! The constructors of terms. Each builds its term with [`make`], which applies a few local simplifications.
//!
//! Formulas and values are kept apart, under the liberal interpretation of Boolean operators (Lamport,
//! Specifying Systems, 16.1.3): a value `v` used as a formula means `v = TRUE`. So a formula is always true
//! or false, and classical logic holds of formulas whatever the values in them are.

mod patterns;
mod reductions;

pub use self::patterns::last_index;
pub(crate) use self::patterns::{bounded_sequences, listed};
pub use self::reductions::make;
use crate::binding::bind;
use crate::term::{Op, SetOp, Term};

/// The formula `TRUE` or `FALSE`.
pub fn truth(value: bool) -> Term {
    Term::leaf(if value { Op::And } else { Op::Or })
}

/// Converts a value `v` to the formula `v = TRUE`; a formula stays as it is. The comparison moves into both
/// branches of a conditional.
pub(crate) fn as_formula(term: Term) -> Term {
    match term.op {
        _ if term.is_formula() => term,
        Op::If => cases(&term.args[0], as_formula(term.args[1].clone()), as_formula(term.args[2].clone())),
        _ => equal(&term, &Term::leaf(Op::Bool(true))),
    }
}

/// Converts a formula `P` to the value `IF P THEN TRUE ELSE FALSE`; a value stays as it is.
pub(crate) fn as_value(term: Term) -> Term {
    if !term.is_formula() {
        return term;
    }
    make(Op::If, vec![term, Term::leaf(Op::Bool(true)), Term::leaf(Op::Bool(false))])
}

/// The conjunction of some formulas; `TRUE` if there are none.
pub(crate) fn and(items: impl IntoIterator<Item = Term>) -> Term {
    make(Op::And, items.into_iter().collect())
}

/// The disjunction of some formulas; `FALSE` if there are none.
pub(crate) fn or(items: impl IntoIterator<Item = Term>) -> Term {
    make(Op::Or, items.into_iter().collect())
}

/// The negation of a formula.
pub fn not(formula: &Term) -> Term {
    unary(Op::Not, formula)
}

/// `premise => conclusion`, as the disjunction `~premise \/ conclusion`.
pub(crate) fn implies(premise: &Term, conclusion: Term) -> Term {
    or([not(premise), conclusion])
}

/// `left <=> right`, as two implications.
pub(crate) fn iff(left: &Term, right: &Term) -> Term {
    and([implies(left, right.clone()), implies(right, left.clone())])
}

/// `IF condition THEN yes ELSE no`, for formulas.
pub(crate) fn cases(condition: &Term, yes: Term, no: Term) -> Term {
    or([and([condition.clone(), yes]), and([not(condition), no])])
}

/// `<>formula`
pub(crate) fn eventually(formula: &Term) -> Term {
    unary(Op::Liveness("<>"), formula)
}

/// [`make`] with one operand.
pub(crate) fn unary(op: Op, operand: &Term) -> Term {
    make(op, vec![operand.clone()])
}

/// [`make`] with two operands.
pub(crate) fn binary(op: Op, left: &Term, right: &Term) -> Term {
    make(op, vec![left.clone(), right.clone()])
}

/// `left = right`, for values.
pub(crate) fn equal(left: &Term, right: &Term) -> Term {
    binary(Op::Equal, left, right)
}

/// `element \in set`
pub(crate) fn member(element: &Term, set: &Term) -> Term {
    binary(Op::In, element, set)
}

/// `function[argument]`
pub(crate) fn apply(function: &Term, argument: &Term) -> Term {
    binary(Op::Apply, function, argument)
}

/// `DOMAIN function`
pub(crate) fn domain(function: &Term) -> Term {
    unary(Op::Domain, function)
}

/// An integer literal.
pub(crate) fn int(value: i128) -> Term {
    Term::leaf(Op::Int(value))
}

/// `value \in Int`
pub(crate) fn is_integer(value: &Term) -> Term {
    member(value, &Term::leaf(Op::Set(SetOp::Int)))
}

/// `value \in Nat`
pub(crate) fn is_natural(value: &Term) -> Term {
    member(value, &Term::leaf(Op::Set(SetOp::Nat)))
}

/// `{a, b, ...}`
pub(crate) fn enumeration(items: &[Term]) -> Term {
    match items {
        [] => Term::leaf(Op::Set(SetOp::Empty)),
        [item] => unary(Op::Set(SetOp::Singleton), item),
        _ => {
            // A balanced tree keeps the recursion over a long list shallow.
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
    let keys = (1..).take(items.len()).map(int).collect();
    make(Op::Record(keys), items.to_vec())
}

/// The formula that a value is a function on `1..Len(value)`, where that length is a natural number.
pub fn is_sequence(value: &Term) -> Term {
    let length = unary(Op::Len, value);
    and([unary(Op::IsFunction, value), is_natural(&length), equal(&domain(value), &range(&int(1), &length))])
}

/// `low..high`
pub(crate) fn range(low: &Term, high: &Term) -> Term {
    binary(Op::Set(SetOp::Range), low, high)
}

/// An arithmetic operation, given by the name of its operator in SMT-LIB.
pub(crate) fn arithmetic(operator: &'static str, left: &Term, right: &Term) -> Term {
    binary(Op::Arithmetic(operator), left, right)
}

/// `left =< right`
pub(crate) fn at_most(left: &Term, right: &Term) -> Term {
    binary(Op::LessEqual, left, right)
}

/// `left < right`
pub(crate) fn less(left: &Term, right: &Term) -> Term {
    binary(Op::Less, left, right)
}

/// Equality of integers, in the form that the solver's arithmetic sees.
pub(crate) fn same_number(left: &Term, right: &Term) -> Term {
    and([at_most(left, right), at_most(right, left)])
}
