//! Enumerates the counts and sums that a counter may track: the holders of an object, the messages of a kind, the
//! running tasks in a sequence, or the amounts in transit.
//!
//! They are too many for atoms, so they occur only in the equations that [`affine`](super) computes.
//! `names` are bound variables.

use indexmap::IndexSet;
use lang::sort::Sort;

use crate::expr::is_scalar;
use crate::separate::grammar::Grammar;
use crate::separate::terms::{Op, Term, TermInfo};

/// The counts and sums over one set.
#[derive(Default)]
pub(super) struct Aggregates {
    pub(super) counts: Vec<Term>,
    pub(super) sums: Vec<Term>,
}

impl Grammar<'_> {
    /// The variables that can be bound after `names`, and for a set of tagged records also one for all of them.
    pub(super) fn aggregated_members(&mut self, names: &[Term]) -> IndexSet<Term> {
        let mut all = IndexSet::new();
        for member in self.next_bound_variables(names) {
            let (TermInfo { sort, role, .. }, set) =
                (self.terms[member].clone(), self.terms.node(member).1[0]);
            let untagged =
                self.terms.intern(Op::Bound { slot: names.len(), tag: None }, &[set], sort, role, 0);
            all.extend([untagged, member]);
        }
        all
    }

    /// Whether a number is a variable, a part of one, or a declared constant.
    pub(super) fn is_unknown(&self, term: Term) -> bool {
        let is_computed = matches!(self.terms.node(term).0, Op::Word(_)) && !self.is_constant(term);
        !is_computed && !self.is_fixed_value(term)
    }

    /// The counts and sums over the values of a bound variable that follows `names`. Each mentions all of `names`.
    pub(super) fn aggregates(&mut self, names: &[Term], member: Term) -> Aggregates {
        let mut values = self.enumerate_terms(&[names, &[member]].concat());
        values.retain(|term| self.terms[*term].cost <= 1);
        let is_about_member = |grammar: &Self, term: &Term| {
            grammar.terms[*term].reads_state() && grammar.terms[*term].depth() == names.len() + 1
        };
        let mut cases = self.comparisons(&values);
        cases.retain(|atom| is_about_member(self, atom) && self.is_selector(*atom, member));
        let mut amounts = values;
        amounts.retain(|term| {
            is_about_member(self, term)
                && *term != member
                && !self.is_projection(*term)
                && self.is_amount(*term)
        });
        let (role, mut all) = (self.roles.fresh(), Aggregates::default());
        let is_tagged = matches!(self.terms.node(member).0, Op::Bound { tag: Some(_), .. });
        let selections = std::iter::once(None).chain(cases.into_iter().map(Some));
        for case in selections {
            if case.is_some() || is_tagged {
                let args: Vec<Term> = [member].into_iter().chain(case).collect();
                all.counts.push(self.terms.intern(Op::Count, &args, Sort::Int, role, 2));
            }
            let is_phase = case.is_none_or(|it| self.is_phase(it));
            for &amount in amounts.iter().filter(|_| is_phase) {
                let args: Vec<Term> = [member, amount].into_iter().chain(case).collect();
                all.sums.push(self.terms.intern(Op::Total, &args, Sort::Int, role, 2));
            }
        }
        for terms in [&mut all.counts, &mut all.sums] {
            terms.retain(|term| self.terms[*term].depth() == names.len());
        }
        all
    }

    /// Whether a term is a number that the module adds or subtracts, or a size.
    pub(super) fn is_amount(&self, term: Term) -> bool {
        let info = &self.terms[term];
        info.sort == Sort::Int
            && (self.terms.vocabulary.counters.contains(&info.role) || self.terms.node(term).0 == Op::Size)
    }

    /// Whether a term is an amount that the state holds, or a sum of them, rather than one that the module computes.
    pub(super) fn is_stored_amount(&self, term: Term) -> bool {
        let op = self.terms.node(term).0;
        op == Op::Total || !matches!(op, Op::Word(_)) && self.is_amount(term)
    }

    /// Whether an atom is a flag of a member, or says that one of its attributes has a given value or a given member.
    fn is_selector(&self, atom: Term, member: Term) -> bool {
        let is_attribute = |side: &Term| self.terms[*side].depth() == self.terms[member].depth();
        match self.terms.node(atom) {
            (Op::Equal, sides @ &[one, other]) => {
                is_attribute(&one) != is_attribute(&other)
                    && !sides.contains(&member)
                    && self.terms[atom].cost <= 2
            }
            (Op::In, [element, set]) => !is_attribute(element) && is_attribute(set),
            (op, _) => matches!(op, Op::Index | Op::Part(_)),
        }
    }

    /// Whether a selector is a flag, or compares with a constant other than an amount.
    fn is_phase(&self, atom: Term) -> bool {
        match self.terms.node(atom) {
            (Op::Equal, &[attribute, value]) => {
                self.is_constant(value)
                    && is_scalar(&self.terms[attribute].sort)
                    && !self.is_amount(attribute)
            }
            (op, _) => op != Op::In,
        }
    }

    /// Whether an atom or a count compares an amount.
    pub(super) fn is_about_number(&self, term: Term) -> bool {
        match self.terms.node(term) {
            (Op::Equal, sides) => sides.iter().any(|side| self.is_amount(*side)),
            (Op::Count | Op::Indicator, parts) => parts.iter().any(|part| self.is_about_number(*part)),
            _ => false,
        }
    }
}
