//! The form of a type premise, under which a lemma about states may be confirmed.
//!
//! A type premise only gives the shape of a variable's value, and says which parts of it are integers or Booleans.
//! So it cannot state the lemma itself, unless that is a type.

use crate::binding::open_fresh;
use crate::logic::{apply, domain, enumeration};
use crate::term::{Op, SetOp, Symbol, Term};

/// Whether a formula is a type premise.
pub(crate) fn is_type_premise(formula: &Term) -> bool {
    let formula = formula.unlabeled();
    match (&formula.op, &formula.args[..]) {
        (Op::And, items) => items.iter().all(is_type_premise),
        (Op::Or, shapes) => !shapes.is_empty() && shapes.iter().all(is_type_premise),
        (Op::In, [part, set]) => {
            let booleans = enumeration(&[true, false].map(Op::Bool).map(Term::leaf));
            is_part(part) && (*set == booleans || set.op == Op::Set(SetOp::Int))
        }
        (Op::Forall, [set, body]) => {
            let container = if set.op == Op::Domain { &set.args[0] } else { set };
            is_part(container) && is_type_premise(&open_fresh(body).1)
        }
        (Op::Equal, [part, copy]) => is_part(part) && is_copy(part, copy),
        _ => false,
    }
}

/// Whether a term is a state variable, a member of one, or a component of those.
fn is_part(term: &Term) -> bool {
    let is_bound = |it: &Term| matches!(it.op, Op::Symbol(Symbol::Fresh(_), _));
    match (&term.op, &term.args[..]) {
        (Op::Variable(..), _) => true,
        (Op::Apply, [whole, key]) => is_part(whole) && (key.is_literal() || is_bound(key)),
        _ => is_bound(term),
    }
}

/// Whether `copy` is the function, record or tuple of the components of `part`.
fn is_copy(part: &Term, copy: &Term) -> bool {
    match (&copy.op, &copy.args[..]) {
        (Op::Function, [keys, body]) => {
            let (key, value) = open_fresh(body);
            *keys == domain(part) && value == apply(part, &key)
        }
        (Op::Record(keys), values) => {
            !keys.is_empty() && keys.iter().zip(values).all(|(key, value)| *value == apply(part, key))
        }
        _ => false,
    }
}
