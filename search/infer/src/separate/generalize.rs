//! Generalizes a learned clause by splitting a bound variable in two.
//!
//! Learning prefers few bound variables, so it finds `d \in votes[c] /\ d \in votes[d] => c = d` where the invariant
//! is `n \in votes[c] /\ n \in votes[d] => c = d`. Such a special case suffices on three processes and fails on
//! four. The general clause implies it, so it excludes the same counterexample.

use super::terms::{Clause, Op, Term, TermInfo, Terms};
use crate::expr::is_scalar;

/// The maximum number of bound variables of a generalized clause.
const MAX_VARIABLES: usize = 4;
/// A variable with more occurrences is not split.
const MAX_OCCURRENCES: u32 = 6;

/// The clauses in which a new last variable replaces some occurrences of another that ranges over a constant set.
pub(super) fn splittings(terms: &mut Terms<'_>, clause: &Clause) -> Vec<Clause> {
    let (names, mut all) = (&clause.bound_variables, Vec::new());
    for &old in names.iter().filter(|_| names.len() < MAX_VARIABLES) {
        let TermInfo { sort, role, cost, variables, .. } = terms[old].clone();
        let domain = terms.node(old).1.to_vec();
        if !is_scalar(&sort) || variables != 0 {
            continue;
        }
        let new = terms.intern(Op::Bound { slot: names.len(), tag: None }, &domain, sort, role, cost);
        let mut split = |chosen| {
            let mut splitter = Splitter { terms, old, new, first_inner: names.len(), chosen, n_seen: 0 };
            let literals =
                clause.literals.iter().map(|(atom, sign)| (splitter.apply(*atom), *sign)).collect();
            (Clause { bound_variables: [&names[..], &[new]].concat(), literals }, splitter.n_seen)
        };
        let n_occurrences = split(0).1;
        if (2..=MAX_OCCURRENCES).contains(&n_occurrences) {
            // The last occurrence keeps the old variable, since the two are symmetric.
            all.extend((1..1 << (n_occurrences - 1)).map(|chosen| split(chosen).0));
        }
    }
    all
}

struct Splitter<'t, 'm> {
    terms: &'t mut Terms<'m>,
    old: Term,
    new: Term,
    /// The slot of the new variable. Those of inner quantifiers move up by one.
    first_inner: usize,
    /// The bit set of the occurrences to replace, and the number of occurrences so far.
    chosen: u64,
    n_seen: u32,
}

impl Splitter<'_, '_> {
    fn apply(&mut self, term: Term) -> Term {
        if term == self.old {
            self.n_seen += 1;
            return if self.chosen.checked_shr(self.n_seen - 1).is_some_and(|it| it & 1 == 1) {
                self.new
            } else {
                term
            };
        }
        let (op, args) = self.terms.node(term);
        let args = args.to_vec();
        let (op, args) = if let Op::Bound { slot, tag } = op {
            if slot < self.first_inner {
                return term;
            }
            // All occurrences of an inner variable must keep one domain.
            (Op::Bound { slot: slot + 1, tag }, self.shifted(&args))
        } else {
            (op, args.into_iter().map(|arg| self.apply(arg)).collect())
        };
        let TermInfo { sort, role, cost, .. } = self.terms[term].clone();
        self.terms.intern(op, &args, sort, role, cost)
    }

    /// Moves the inner variables of these terms, and replaces nothing.
    fn shifted(&mut self, args: &[Term]) -> Vec<Term> {
        let mut plain = Splitter { terms: self.terms, chosen: 0, n_seen: 0, ..*self };
        args.iter().map(|arg| plain.apply(*arg)).collect()
    }
}
