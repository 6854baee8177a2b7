//! Finds the *quorum facts*: clauses that say that if a quorum can still form for a proposal in a round, then every
//! message or record of some kind respects it, as in "a later ballot proposes the same value".
//!
//! This is the central lemma of a protocol with rounds. It is larger than the many lemmas that exclude the same
//! counterexamples by accident, and those make each further counterexample larger. So it is not learned, but
//! computed from the samples. Its conclusion only compares the bound variables and their fields.

use std::collections::BTreeSet;

use super::evaluate::{InternedState, TermEvaluator};
use super::grammar::Grammar;
use super::terms::{Clause, Literal, Term, Terms, set_bits};
use crate::expr::is_scalar;
use crate::vocabulary::{Word, WordId, WordKind};

/// The maximum number of bound variables in a fact, and of literals that it may choose from and that it has.
const MAX_BOUND_VARIABLES: usize = 5;
const MAX_CHOICES: usize = 32;
const MAX_LITERALS: usize = 3;

/// The truth table for the facts with one premise and one list of bound variables.
#[derive(Debug)]
pub(super) struct QuorumTable {
    /// The atom that says that a quorum can still form.
    premise: Term,
    bound_variables: Vec<Term>,
    literals: Vec<Literal>,
    /// The sets of literals that are true together for some values of the bound variables: where the premise is
    /// false, and where it is true.
    rows: [BTreeSet<u64>; 2],
}

impl QuorumTable {
    /// Adds the rows of a reachable state.
    pub(super) fn observe<'m>(
        &mut self,
        grammar: &Grammar<'m>,
        evaluator: &mut TermEvaluator<'m>,
        state: &InternedState,
    ) {
        evaluator.view(&grammar.terms, state).for_each_case(&self.bound_variables, 0, &mut |view| {
            let row = view.row(&self.literals)[0];
            if !self.rows[1].contains(&row) {
                self.rows[usize::from(view.row(&[(self.premise, true)])[0] != 0)].insert(row);
            }
        });
    }

    /// The minimal clauses that hold in all observed states, would not without the premise, and relate all of
    /// its variables to the record.
    pub(super) fn facts(&self, terms: &Terms<'_>) -> Vec<Clause> {
        let mut covers: Vec<u64> = Vec::new();
        let mut level = vec![0_u64];
        for _ in 0..=MAX_LITERALS {
            let mut next = BTreeSet::new();
            for chosen in level {
                if covers.iter().all(|cover| cover & !chosen != 0) {
                    match self.rows[1].iter().find(|row| *row & chosen == 0) {
                        Some(row) => next.extend(set_bits(*row).map(|literal| chosen | 1 << literal)),
                        None => covers.push(chosen),
                    }
                }
            }
            level = next.into_iter().collect();
        }
        covers.retain(|cover| {
            let slots = set_bits(*cover).fold(0, |slots, at| slots | terms[self.literals[at].0].slots);
            terms[self.premise].slots & !slots == 0 && self.rows[0].iter().any(|row| row & cover == 0)
        });
        let clause = |cover| Clause {
            bound_variables: self.bound_variables.clone(),
            literals: [(self.premise, false)]
                .into_iter()
                .chain(set_bits(cover).map(|at| self.literals[at]))
                .collect(),
        };
        covers.into_iter().map(clause).collect()
    }
}

impl Grammar<'_> {
    /// Empty tables for each quorum condition and each kind of record: the members of a set in the state, and of
    /// the sets that such a member or a process has.
    pub(super) fn quorum_tables(&mut self) -> Vec<QuorumTable> {
        let mut tables = Vec::new();
        for (id, word) in self.terms.vocabulary.words_of_kind(WordKind::PossibleQuorum) {
            let Some((premise, given)) = self.apply_to_bound_variables(id, word) else { continue };
            for first in self.next_bound_variables(&given) {
                let outer = [&given[..], &[first]].concat();
                let mut parts = self.next_bound_variables(&outer);
                parts.retain(|part| {
                    let set = &self.terms[self.terms.node(*part).1[0]];
                    set.depth() == outer.len() && (set.cost == 0 || !self.terms[first].reads_state())
                });
                let nested: Vec<_> = parts.into_iter().map(|part| [&outer[..], &[part]].concat()).collect();
                for bound_variables in
                    self.terms[first].reads_state().then_some(outer).into_iter().chain(nested)
                {
                    let literals = self.field_comparisons(&bound_variables);
                    let used = literals.iter().fold(0, |slots, (atom, _)| slots | self.terms[*atom].slots);
                    if bound_variables.len() <= MAX_BOUND_VARIABLES && self.terms[premise].slots & !used == 0
                    {
                        tables.push(QuorumTable {
                            premise,
                            bound_variables,
                            literals,
                            rows: Default::default(),
                        });
                    }
                }
            }
        }
        tables
    }

    /// A word about a round and a proposal, applied to new bound variables, and these variables.
    fn apply_to_bound_variables(&mut self, id: WordId, word: &Word) -> Option<(Term, Vec<Term>)> {
        let mut names = Vec::new();
        for (param, role) in &word.params {
            let wanted = Some((self.terms.module.locals[*param].sort.clone(), *role));
            let set = self.domains.clone().into_iter().find(|set| self.element(*set) == wanted)?;
            names.push(*self.bound_variables_in(set, names.len()).first()?);
        }
        (names.len() > 1).then(|| (self.apply_word(id, &names), names))
    }

    /// The literals that compare these bound variables and their scalar fields with each other.
    fn field_comparisons(&mut self, names: &[Term]) -> Vec<Literal> {
        let mut values = self.enumerate_terms(names);
        values.retain(|term| {
            let info = &self.terms[*term];
            info.cost == 0 && info.slots != 0 && is_scalar(&info.sort)
        });
        let atoms = self.comparisons(&values).into_iter().filter(|atom| self.terms[*atom].cost == 0);
        atoms.flat_map(|atom| [(atom, true), (atom, false)]).take(MAX_CHOICES).collect()
    }
}
