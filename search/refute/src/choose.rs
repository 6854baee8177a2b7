//! The encoding of `CHOOSE`: one of the candidates (the values that satisfy the predicate) or, if there is
//! none, some value of the sort.
//!
//! Equal candidate sets must give equal choices. This constraint is added lazily: each model is checked, and
//! the constraint is added only for the pairs of choices that violate it.

use lang::sort::Sort;
use lang::typed::{Binder, Expr};

use crate::builder::Builder;
use crate::circuit::{Lit, Truth};
use crate::evaluate::Polarity;
use crate::value::V;

/// One evaluation of a `CHOOSE`.
#[derive(Clone, Debug)]
pub(crate) struct Choice {
    /// The sort of the chosen value.
    pub(crate) sort: Sort,
    /// The candidates, each with the condition under which it qualifies.
    pub(crate) candidates: Vec<(V, Truth)>,
    /// The chosen value.
    pub(crate) chosen: V,
}

impl Builder<'_> {
    /// `CHOOSE x \in S : body`
    pub(crate) fn choose(&mut self, binder: &Binder, body: &Expr, sort: &Sort) -> V {
        let domain = self.domain_of(binder);
        let (mut items, is_exact) = self.expand(domain).unwrap_or((Vec::new(), false));
        if !is_exact && self.is_composite(domain) {
            let one_more = self.fresh_member(domain, 1);
            items.push(one_more);
        }
        let mut candidates: Vec<(V, Truth)> = Vec::with_capacity(items.len());
        for (item, present) in items {
            let holds = self.with(binder.local, item, |this| this.formula(body, Polarity::BOTH));
            let holds = self.circuit.meet(present, holds);
            if holds.no != Lit::TRUE {
                candidates.push((item, holds));
            }
        }
        let none = self.circuit.and(candidates.iter().map(|(_, holds)| holds.no));
        let total = candidates.iter().all(|(_, holds)| holds.is_total());
        let guards: Vec<Lit> = if let [(_, only)] = &candidates[..] {
            vec![only.yes]
        } else if self.is_exhaustive {
            let mut none_before = Lit::TRUE;
            let is_first = |(_, holds): &(V, Truth)| {
                let guard = self.circuit.both(none_before, holds.yes);
                none_before = self.circuit.both(none_before, holds.no);
                guard
            };
            candidates.iter().map(is_first).collect()
        } else {
            let guards: Vec<Lit> = candidates.iter().map(|_| self.circuit.input()).collect();
            self.circuit.at_most_one(&guards);
            for (guard, (_, holds)) in guards.iter().zip(&candidates) {
                self.circuit.clauses.push(vec![!*guard, holds.yes]);
            }
            if total {
                self.circuit.clauses.push(guards.iter().copied().chain([none]).collect());
            }
            guards
        };
        let mut cases: Vec<(Lit, V)> =
            guards.into_iter().zip(&candidates).map(|(guard, (value, _))| (guard, *value)).collect();
        if none != Lit::FALSE {
            cases.push((none, self.witnessless_choice(sort)));
        }
        let chosen = self.select(&cases, total);
        if candidates.len() > 1 {
            self.choices.push(Choice { sort: sort.clone(), candidates, chosen });
        }
        chosen
    }

    /// The value of a `CHOOSE` of this sort that has no witness.
    pub(crate) fn witnessless_choice(&mut self, sort: &Sort) -> V {
        if let Some(known) = self.witnessless_choices.get(sort) {
            return *known;
        }
        // The value is part of the instance, so minimization should prefer small ones.
        let outer = std::mem::replace(&mut self.is_state, true);
        let value = self.fresh_of_sort(sort, 1);
        self.is_state = outer;
        self.witnessless_choices.insert(sort.clone(), value);
        value
    }

    /// Returns a clause stating that two choices are equal if their candidate sets are equal.
    pub(crate) fn make_consistent(&mut self, left: usize, right: usize) -> Vec<Lit> {
        let (left, right) = (self.choices[left].clone(), self.choices[right].clone());
        let left_set = self.explicit_set(left.candidates);
        let right_set = self.explicit_set(right.candidates);
        let same_set = self.equal(left_set, right_set);
        let same = self.equal(left.chosen, right.chosen);
        vec![same_set.no, same.yes]
    }
}
