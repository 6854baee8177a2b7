//! Restates a quantifier that mentions `f[i + c]` in terms of `f[j]`.
//!
//! No trigger finds the instance `j - c` for a known `f[j]`. But that is the position of an item in a `Tail`, a `SubSeq` or
//! a concatenation, which each proof that the item is still there needs.

use indexmap::IndexMap;

use crate::binding::substitute;
use crate::logic::{and, apply, arithmetic, binder, implies, is_integer, member, triggered};
use crate::term::{Op, SetOp, Term};

/// Some formulas that `\A i \in set : body(i)` implies, one for each of its indices `i + c`, `c + i` and `i - c`.
///
/// - Premises: the quantifier.
/// - Side conditions:
///   1. The offset `c` is closed, and does not mention `i`.
///   2. The index is replaced by `j` only under the premise that `j` and `c` are integers.
/// - Conclusion: for all integers `j`, if `c` is an integer and `j - c` is in the set, then `body(j - c)` holds with `j` in
///   place of `(j - c) + c`. Likewise for the other forms.
/// - Soundness: this is an instance, in which an integer replaces an equal one.
pub(super) fn shifted(set: &Term, body: &dyn Fn(&Term) -> Term) -> Vec<Term> {
    let i = Term::fresh("i");
    let mut instance = body(&i);
    if instance.op == Op::Trigger {
        // Of the axioms, only that of a function is about indices.
        if !instance.args[1..].iter().all(|trigger| trigger.op == Op::Apply && trigger.args[1] == i) {
            return Vec::new();
        }
        instance = instance.args[0].clone();
    } else if !matches!(set.op, Op::Set(SetOp::Range) | Op::Domain) {
        return Vec::new();
    }
    let subterms = instance.subterms();
    let instance = implies(&member(&i, set), instance);

    let copy = |item: &Term| {
        let (Op::Apply, [function, index]) = (&item.op, &item.args[..]) else { return None };
        let (inverse, offset) = match (&index.op, &index.args[..]) {
            (Op::Arithmetic("+"), [left, offset]) if *left == i => ("-", offset),
            (Op::Arithmetic("+"), [offset, right]) if *right == i => ("-", offset),
            (Op::Arithmetic("-"), [left, offset]) if *left == i => ("+", offset),
            _ => return None,
        };
        // Side condition 1 gives the offset one value, and the trigger needs the same of the function.
        if item.n_loose > 0 || offset.subterms().contains(&i) || function.subterms().contains(&i) {
            return None;
        }
        Some(binder(Op::Forall, &Term::leaf(Op::Anything), |j| {
            let values =
                IndexMap::from([(index.clone(), j.clone()), (i.clone(), arithmetic(inverse, j, offset))]);
            // Side condition 2 is needed because arithmetic is unspecified on other values.
            let are_integers = and([is_integer(j), is_integer(offset)]);
            triggered(&apply(function, j), implies(&are_integers, substitute(&instance, &values)))
        }))
    };
    subterms.iter().filter_map(copy).collect()
}
