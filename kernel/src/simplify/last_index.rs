//! Separates the item that a step appends to a sequence from the old ones, so that a set or a formula over those is the old one.

use super::Simplifier;
use super::integers::Least;
use crate::binding::{bind, open, open_fresh};
use crate::logic::{and, binary, enumeration, equal, int, last_index, member, not, or, range};
use crate::term::{Op, SetOp, Term};

impl Simplifier {
    /// An equal term for an image or an existential quantifier over `1..(n + 1)`; `None` for other terms.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. `n` is a natural number.
    /// - Conclusion: `{e(x) : x \in 1..(n + 1)} = {e(x) : x \in 1..n} \cup {e(n + 1)}`, and likewise for `\E` with `\/`.
    /// - Soundness: the domain is then the disjoint union of `1..n` and `{n + 1}`, which also gives the assumptions under which
    ///   each part is simplified.
    pub(super) fn with_last_apart(&mut self, op: &Op, domain: &Term, binder: &Term) -> Option<Term> {
        let last = last_index(domain)
            .filter(|_| self.splits_last && matches!(op, Op::Exists | Op::Set(SetOp::Image)))?;
        let (Op::Arithmetic("+"), [count, one]) = (&last.op, &last.args[..]) else { return None };
        // Side condition 1 is needed because the range is empty for a negative `n`.
        if *one != int(1) || self.least(count)? < Least::Number(0) {
            return None;
        }

        let earlier = range(one, count);
        let (x, body) = open_fresh(binder);
        let is_earlier = and([member(&x, domain), member(&x, &earlier), not(&equal(&x, last))]);
        let body = self.under(&is_earlier, |this| this.simplified(&body));
        let old = binary(op.clone(), &earlier, &bind(&x, &body));
        let new = self.under(&member(last, domain), |this| this.simplified(&open(binder, last)));
        Some(if *op == Op::Exists {
            or([old, new])
        } else {
            binary(Op::Set(SetOp::Union), &old, &enumeration(&[new]))
        })
    }
}
