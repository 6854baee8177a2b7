//! Computes the lemmas of protocols with rounds from truth tables of the samples, instead of learning them.
//!
//! - A *quorum fact* says that if a quorum can still form for a proposal in a round, then every message or record
//!   of some kind respects it, as in "a later ballot proposes the same value".
//! - A *key fact* says that two messages, or two records in one, are equal if some of their fields are, as in "one
//!   proposal for each ballot".
//! - An *origin fact* says that each record that a process or a message holds satisfies a predicate of the module,
//!   as in "a reported vote was cast".
//! - A *coverage fact* says that a process or a message has a record for each message of some kind, or a later
//!   record with the same key, as in "a promise reports every earlier vote".
//!
//! They are larger than the many lemmas that exclude the same counterexamples by accident, and those make each
//! further counterexample larger. Each has one complex literal, its *pivot*. The others only compare the bound
//! variables and their fields.

use std::collections::BTreeSet;

use lang::sort::Sort;
use lang::typed::ExprKind;

use super::evaluate::{InternedState, TermEvaluator};
use super::grammar::Grammar;
use super::terms::{Clause, Literal, Op, Term, Terms, set_bits};
use crate::expr::is_scalar;
use crate::vocabulary::{Word, WordId, WordKind};

/// The maximum number of bound variables in a fact, and of literals that it may choose from and that it has.
const MAX_BOUND_VARIABLES: usize = 5;
const MAX_CHOICES: usize = 32;
const MAX_LITERALS: usize = 3;

/// The truth table for the facts with one pivot and one list of bound variables.
#[derive(Debug)]
pub(super) struct FactTable {
    pivot: Literal,
    bound_variables: Vec<Term>,
    /// The slots of the bound variables that the other literals must mention.
    compared: u8,
    literals: Vec<Literal>,
    /// The maximum number of them in a fact.
    max_literals: usize,
    /// The sets of literals that are true together for some values of the bound variables: where the pivot is
    /// true, and where it is not.
    rows: [BTreeSet<u64>; 2],
}

impl FactTable {
    fn new(
        pivot: Literal,
        bound_variables: Vec<Term>,
        compared: u8,
        mut literals: Vec<Literal>,
        max_literals: usize,
    ) -> Self {
        literals.truncate(MAX_CHOICES);
        Self { pivot, bound_variables, compared, literals, max_literals, rows: Default::default() }
    }

    /// Adds the rows of a reachable state.
    pub(super) fn observe<'m>(
        &mut self,
        grammar: &Grammar<'m>,
        evaluator: &mut TermEvaluator<'m>,
        state: &InternedState,
    ) {
        evaluator.view(&grammar.terms, state).for_each_case(&self.bound_variables, 0, &mut |view| {
            let row = view.row(&self.literals).first().copied().unwrap_or(0);
            if !self.rows[1].contains(&row) {
                self.rows[usize::from(view.row(&[self.pivot])[0] == 0)].insert(row);
            }
        });
    }

    /// The minimal clauses that hold in all observed states, and would not without the pivot.
    pub(super) fn facts(&self, terms: &Terms<'_>) -> Vec<Clause> {
        let mut covers: Vec<u64> = Vec::new();
        let mut level = vec![0_u64];
        for _ in 0..=self.max_literals {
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
            self.compared & !slots == 0 && self.rows[0].iter().any(|row| row & cover == 0)
        });
        // Of two facts, the one that demands the pivot in more rows is stronger, and else the shorter is kept.
        let demanded = |cover: u64| self.rows[0].iter().filter(move |row| *row & cover == 0);
        let implies = |one: u64, other: u64| demanded(other).all(|row| row & one == 0);
        let is_redundant = |cover: u64| {
            let is_shorter = |other: u64| other.count_ones() < cover.count_ones();
            covers.iter().any(|&other| implies(other, cover) && (is_shorter(other) || !implies(cover, other)))
        };
        let clause = |cover| Clause {
            bound_variables: self.bound_variables.clone(),
            literals: [self.pivot].into_iter().chain(set_bits(cover).map(|at| self.literals[at])).collect(),
        };
        covers.iter().copied().filter(|cover| !is_redundant(*cover)).map(clause).collect()
    }
}

impl Grammar<'_> {
    /// Empty tables for all facts. There are none unless the protocol has a quorum condition about rounds.
    pub(super) fn fact_tables(&mut self) -> Vec<FactTable> {
        let mut tables = Vec::new();
        for (id, word) in self.terms.vocabulary.words_of_kind(WordKind::PossibleQuorum) {
            let Some((premise, given)) = self.apply_to_bound_variables(id, word) else { continue };
            for names in self.record_scopes(&given) {
                tables.extend(self.fact_table((premise, false), names, self.terms[premise].slots));
            }
        }
        if tables.is_empty() {
            return tables;
        }
        let mut holders = self.record_scopes(&[]);
        for names in holders.clone() {
            for atom in self.origin_atoms(&names) {
                let fact = FactTable::new((atom, true), names.clone(), 0, Vec::new(), 0);
                tables.push(fact);
            }
            tables.extend(self.key_table(names));
        }
        holders.retain(|names| names.len() == 2 && self.terms[names[0]].reads_state());
        let holders: BTreeSet<Vec<Term>> = holders.iter().map(|names| vec![names[0]]).collect();
        for holder in [Vec::new()].into_iter().chain(holders) {
            for names in self.record_scopes(&holder) {
                for atom in self.coverage_atoms(&names, holder.len()) {
                    tables.extend(self.fact_table((atom, true), names.clone(), 0));
                }
            }
        }
        tables
    }

    fn fact_table(&mut self, pivot: Literal, bound_variables: Vec<Term>, compared: u8) -> Option<FactTable> {
        let literals = self.field_comparisons(&bound_variables);
        let used = literals.iter().fold(0, |slots, (atom, _)| slots | self.terms[*atom].slots);
        let is_usable = bound_variables.len() <= MAX_BOUND_VARIABLES && compared & !used == 0;
        is_usable.then(|| FactTable::new(pivot, bound_variables, compared, literals, MAX_LITERALS))
    }

    /// The table for the record that is bound last, and another one of the same kind from the same set.
    fn key_table(&mut self, mut names: Vec<Term>) -> Option<FactTable> {
        let record = *names.last()?;
        let domain = self.terms.node(record).1.to_vec();
        let mut others = self.bound_variables_in(domain[0], names.len()).into_iter();
        let other = others.find(|other| self.terms.node(*other).1 == domain)?;
        let are_equal =
            self.terms.intern(Op::Equal, &[other, record], Sort::Bool, self.terms[record].role, 0);
        names.push(other);
        let mut literals = self.field_comparisons(&names);
        literals.retain(|&(atom, sign)| match self.terms.node(atom) {
            (Op::Equal, &[left, right]) => {
                let (left, right) = (self.terms.node(left), self.terms.node(right));
                !sign && left.0 == right.0 && [left.1, right.1] == [[other], [record]]
            }
            _ => false,
        });
        // That equal fields make equal records is no fact about the protocol.
        let n_fields = self
            .variants(&self.terms[record].sort.clone(), self.terms[record].role)
            .into_iter()
            .find(|it| it.tag.map(|(_, tag)| tag) == domain.get(1).copied())?
            .fields
            .len();
        let max_literals = n_fields.checked_sub(1)?.min(MAX_LITERALS);
        let mut table =
            FactTable::new((are_equal, true), names, self.terms[are_equal].slots, literals, max_literals);
        // Only distinct records are observed. For equal ones, no literal is true.
        table.rows[0].insert(0);
        Some(table)
    }

    /// The module's predicates about the state, applied to all fields of a record in a process or a message, and
    /// to that holder.
    fn origin_atoms(&mut self, names: &[Term]) -> Vec<Term> {
        let &[_, record] = names else { return Vec::new() };
        let mut values = self.enumerate_terms(names);
        values.retain(|term| self.terms[*term].cost == 0 && self.terms[*term].slots != 0);
        let is_field = |term: &Term| matches!(self.terms.node(*term), (Op::Part(_), [of]) if *of == record);
        let fields: Vec<Term> = values.iter().copied().filter(is_field).collect();
        let mut atoms = Vec::new();
        for (id, word) in self.terms.vocabulary.words_of_kind(WordKind::Phrase) {
            let is_named = matches!(word.body.kind, ExprKind::Apply(..));
            if is_named && word.body.sort == Sort::Bool && !word.variables.is_empty() {
                atoms.extend(self.calls(id, &values, word.cost));
            }
        }
        atoms.retain(|atom| {
            let args = self.terms.node(*atom).1;
            self.terms[*atom].slots.count_ones() == 2 && fields.iter().all(|field| args.contains(field))
        });
        atoms
    }

    /// Extends `given` with the variables that bind each kind of record: the members of a set in the state, and of
    /// the sets that such a member or a process has.
    fn record_scopes(&mut self, given: &[Term]) -> Vec<Vec<Term>> {
        let mut scopes = Vec::new();
        for first in self.next_bound_variables(given) {
            let outer = [given, &[first]].concat();
            let mut parts = self.next_bound_variables(&outer);
            parts.retain(|part| {
                let set = &self.terms[self.terms.node(*part).1[0]];
                set.depth() == outer.len() && (set.cost == 0 || !self.terms[first].reads_state())
            });
            let nested: Vec<_> = parts.into_iter().map(|part| [&outer[..], &[part]].concat()).collect();
            scopes.extend(self.terms[first].reads_state().then_some(outer).into_iter().chain(nested));
        }
        scopes
    }

    /// The atoms that look for the record that is bound last: in a field of the first variable if there is such a
    /// holder (`n_holders` is 1), and otherwise in the state of a process.
    fn coverage_atoms(&mut self, names: &[Term], n_holders: usize) -> Vec<Term> {
        let values = self.enumerate_terms(names);
        let mut atoms = self.bounded_member_atoms(names, &values);
        let holder = u8::from(n_holders > 0);
        atoms.retain(|atom| {
            let (_, &[member, key, bound]) = self.terms.node(*atom) else { return false };
            let set = &self.terms[self.terms.node(member).1[0]];
            let compared = |atom: Term| self.terms[atom].slots & !(1 << names.len());
            let is_held = if holder == 0 { set.cost > 0 } else { set.cost == 0 && set.slots == holder };
            // A copy of a record is covered if the original is.
            let is_copy = self.terms[member].role == self.terms[names[names.len() - 1]].role;
            is_held && !is_copy && compared(key) >> (names.len() - 1) == 1 && compared(bound) & !holder != 0
        });
        atoms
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
        atoms.flat_map(|atom| [(atom, true), (atom, false)]).collect()
    }
}
