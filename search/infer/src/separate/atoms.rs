//! Enumerates the atomic formulas over a list of bound variables, cheapest first.
//!
//! The *cost* of an atom measures its syntactic size. The *vocabulary* holds the module's own predicates and
//! terms. A *role* is a class of values that the module compares with or assigns to each other, such as
//! ballots. `names` are bound variables.
#![allow(clippy::wildcard_enum_match_arm, reason = "few sorts have atoms of their own")]

use indexmap::IndexSet;
use lang::sort::Sort;
use lang::typed::ExprKind;

use super::evaluate::MAX_ARGS;
use super::grammar::{Grammar, Variant};
use super::terms::{Literal, Op, Term, TermInfo, set_bits};
use crate::expr::{is_scalar, part_sorts};
use crate::vocabulary::WordKind;

/// The maximum cost of an atom, and of an atom that applies a predicate of the vocabulary.
const MAX_COST: u32 = 8;
const MAX_COST_OF_CALLS: u32 = 5;
/// The extra cost of comparing values of different roles, and of a quantifier inside an atom.
pub(super) const UNRELATED_ROLE_COST: u32 = 4;
const QUANTIFIER_COST: u32 = 2;
/// The extra cost of asserting a [chain](Grammar::is_chain).
const CHAIN_COST: u32 = 4;
/// The extra cost of [comparing an item with an end](Grammar::compares_with_end) of its sequence.
const END_COST: u32 = 3;
/// The depth of the parts of a sequence that are searched for a value: its items, and their fields.
const MAX_ITEM_DEPTH: usize = 2;
/// The maximum number of terms considered as summands.
const MAX_SUMMANDS: usize = 10;

impl Grammar<'_> {
    /// Returns up to `most` of the cheapest atoms over these bound variables, each with both signs, and the
    /// `equations`, by ascending cost.
    pub(crate) fn literals(
        &mut self,
        names: &[Term],
        most: usize,
        equations: &[(Literal, u32)],
    ) -> Vec<(Literal, u32)> {
        let mut all = equations.to_vec();
        for atom in self.atoms(names, most) {
            let (cost, (op, args)) = (self.terms[atom].cost, self.terms.node(atom));
            // "No such message exists" reads better as a clause over all messages, so the negation costs
            // more.
            let more = match (op, args.first().map(|set| &self.terms[*set].sort)) {
                (Op::HasMember(fields), Some(Sort::Set(of))) if matches!(**of, Sort::Record(_)) => {
                    fields.count_ones()
                }
                (Op::Exists, _) => 1,
                _ => 0,
            };
            let chain_cost = if self.is_chain(atom) { CHAIN_COST } else { 0 };
            let cost = cost + if self.compares_with_end(atom) { END_COST } else { 0 };
            all.extend([((atom, true), cost + chain_cost), ((atom, false), cost + more)]);
        }
        all.sort_by_key(|(_, cost)| *cost);
        all
    }

    /// Whether an atom is `\E q : f[p] < f[q]` or the like. A clause that asserts it for all `p` is a matching loop.
    fn is_chain(&self, atom: Term) -> bool {
        let (Op::Exists, &[_, body]) = self.terms.node(atom) else { return false };
        let (Op::Less, &[low, high]) = self.terms.node(body) else { return false };
        matches!((self.terms.node(low), self.terms.node(high)), ((Op::Index, [one, _]), (Op::Index, [other, _])) if one == other)
    }

    /// Whether an atom compares any item of a sequence with a particular one, such as its head. That is a special case
    /// of comparing any two, and rarely inductive.
    fn compares_with_end(&self, atom: Term) -> bool {
        let (Op::Equal | Op::Less, &[one, other]) = self.terms.node(atom) else { return false };
        let whole = |mut term: Term| {
            while let (Op::Part(_), &[record]) = self.terms.node(term) {
                term = record;
            }
            term
        };
        [[one, other], [other, one]].into_iter().any(|sides| {
            let [item, end] = sides.map(whole);
            let (Op::Index, &[sequence, _]) = self.terms.node(item) else { return false };
            matches!(self.terms.node(end).0, Op::Word(_))
                && self.terms.vocabulary.sequences.contains(&self.terms[sequence].role)
                && self.terms[end].variables == self.terms[sequence].variables
                && self.terms[end].role == self.terms[item].role
        })
    }

    fn atoms(&mut self, names: &[Term], most: usize) -> Vec<Term> {
        let values = self.enumerate_terms(names);
        let mut later = self.comparisons(&values);
        later.extend(self.item_atoms(names, &values));
        later.extend(self.bounded_member_atoms(names, &values));
        let mut all: IndexSet<Term> = IndexSet::new();
        for cost in 0..=MAX_COST {
            if all.len() >= most {
                break;
            }
            if cost == QUANTIFIER_COST + 1 {
                later.extend(self.arithmetic_atoms(names, &values));
                later.extend(self.quantified_atoms(names));
            }
            all.extend(later.extract_if(.., |atom| self.terms[*atom].cost <= cost));
            if cost <= MAX_COST_OF_CALLS {
                all.extend(self.predicate_atoms(&values, cost));
            }
        }
        all.sort_by_cached_key(|atom| self.terms[*atom].cost);
        all.into_iter().take(most).collect()
    }

    /// Builds an atom whose cost is that of its arguments plus `more`.
    pub(super) fn atom(&mut self, op: Op, args: &[Term], more: u32) -> Term {
        let cost = more + args.iter().map(|arg| self.terms[*arg].cost).sum::<u32>();
        self.terms.intern(op, args, Sort::Bool, self.terms[args[0]].role, cost)
    }

    pub(crate) fn is_constant(&self, term: Term) -> bool {
        self.terms[term].slots == 0 && !self.terms[term].reads_state()
    }

    /// Whether a term is a constant other than a declared one, such as `0` or `N - 1`.
    pub(crate) fn is_fixed_value(&self, term: Term) -> bool {
        let words = &self.terms.vocabulary.words;
        let is_declared = matches!(self.terms.node(term).0, Op::Word(id) if matches!(words[id].body.kind, ExprKind::Constant(_)));
        self.is_constant(term) && !is_declared
    }

    /// Builds the emptiness tests, membership tests and comparisons over these terms.
    pub(crate) fn comparisons(&mut self, values: &[Term]) -> Vec<Term> {
        let mut all = Vec::new();
        for (position, &one) in values.iter().enumerate() {
            let info = self.terms[one].clone();
            let is_sequence = self.terms.vocabulary.sequences.contains(&info.role);
            if info.sort == Sort::Bool {
                all.push(one);
                continue;
            }
            if info.reads_state() && (is_sequence || matches!(info.sort, Sort::Set(_))) {
                all.push(self.atom(Op::IsEmpty, &[one], 0));
            }
            if let Some((sort, role)) = self.element(one) {
                let members =
                    [self.matching_terms(values, &sort, role), self.injections(values, &sort, role)];
                for member in members.concat() {
                    let is_its_domain =
                        matches!(self.terms.node(member), (Op::Bound { .. }, [set, ..]) if *set == one);
                    if !(is_its_domain || self.is_constant(member) && self.is_constant(one)) {
                        all.push(self.atom(Op::In, &[member, one], self.is_constant(one).into()));
                    }
                }
            }
            self.add_union_equations(one, values, &mut all);
            let related = self.matching_terms(&values[..position], &info.sort, info.role);
            for &other in &values[..position] {
                let are_constant = [one, other].map(|term| self.is_constant(term));
                let pair = if are_constant[0] { [other, one] } else { [one, other] };
                if related.contains(&other) && are_constant != [true; 2] {
                    self.add_comparisons(pair, 0, &mut all);
                } else if are_constant == [false; 2]
                    && self.terms[other].sort == info.sort
                    && !matches!(info.sort, Sort::Str | Sort::Function(..))
                {
                    self.add_comparisons(pair, UNRELATED_ROLE_COST, &mut all);
                }
            }
        }
        all
    }

    /// Builds the equations between a value of the union sort and the values of its variants. Unlike those
    /// about its projections, they are defined whichever variant it has.
    fn add_union_equations(&mut self, whole: Term, values: &[Term], all: &mut Vec<Term>) {
        if !self.is_constant(whole) {
            let info = self.terms[whole].clone();
            for injected in self.injections(values, &info.sort, info.role) {
                all.push(self.atom(Op::Equal, &[whole, injected], 0));
            }
        }
    }

    fn add_comparisons(&mut self, [one, other]: [Term; 2], more: u32, all: &mut Vec<Term>) {
        let order = match self.terms[one].sort {
            Sort::Int => Some(Op::Less),
            Sort::Set(_) => Some(Op::Subset),
            _ if [one, other]
                .iter()
                .all(|it| self.terms.vocabulary.sequences.contains(&self.terms[*it].role)) =>
            {
                Some(Op::Prefix)
            }
            _ => None,
        };
        let more = more + u32::from(matches!(order, Some(Op::Subset | Op::Prefix)));
        // A comparison with a constant bound is often true only in small instances.
        let is_bound = self.is_constant(other);
        if !self.is_projection(one) && !self.is_projection(other) {
            all.push(self.atom(Op::Equal, &[one, other], more));
        }
        for pair in [[one, other], [other, one]] {
            all.extend(order.map(|order| self.atom(order, &pair, more + u32::from(is_bound))));
        }
    }

    /// Builds the atoms of exactly this cost that apply a predicate of the vocabulary, or assert that a set
    /// has a record with given fields.
    fn predicate_atoms(&mut self, values: &[Term], cost: u32) -> Vec<Term> {
        let words =
            self.terms.vocabulary.words.iter_enumerated().filter(|(_, word)| word.body.sort == Sort::Bool);
        let mut all: Vec<Term> = words.flat_map(|(id, _)| self.calls(id, values, cost)).collect();
        for &set in values {
            let Some((sort, role)) = self.element(set).filter(|_| self.terms[set].cost <= cost.min(1)) else {
                continue;
            };
            let columns = self.columns(values, &sort, role);
            if (1..=64).contains(&columns.len()) {
                for variant in self.variants(&sort, role) {
                    self.add_member_atoms(set, &variant, &columns, cost, &mut all);
                }
            }
        }
        all
    }

    /// Builds the atoms asserting that `set` has an element with given values in some fields, most specific
    /// first.
    fn add_member_atoms(
        &mut self,
        set: Term,
        variant: &Variant,
        columns: &[Vec<Term>],
        cost: u32,
        all: &mut Vec<Term>,
    ) {
        let usable = variant.fields.iter().copied().filter(|at| !columns[*at].is_empty());
        let usable: Vec<usize> = usable.take(MAX_ARGS - 2).collect();
        for choice in (u64::from(variant.tag.is_none())..1 << usable.len()).rev() {
            let fields: Vec<usize> = set_bits(choice).map(|at| usable[at]).collect();
            let base_cost = self.terms[set].cost + u32::from(fields.len() < variant.fields.len());
            let Some(left) = cost.checked_sub(base_cost) else { continue };
            let chosen: Vec<Vec<Term>> = fields.iter().map(|at| columns[*at].clone()).collect();
            for values in self.argument_lists(&chosen, left) {
                let mut parts: Vec<(usize, Term)> =
                    fields.iter().copied().zip(values).chain(variant.tag).collect();
                parts.sort_unstable();
                let op = Op::HasMember(parts.iter().map(|(at, _)| 1 << at).sum());
                let args: Vec<Term> =
                    [set].into_iter().chain(parts.iter().map(|(_, value)| *value)).collect();
                all.push(self.terms.intern(op, &args, Sort::Bool, self.terms[set].role, cost));
            }
        }
    }

    /// Builds the arithmetic atoms: comparisons with successors, cardinalities and sums of two numbers.
    fn arithmetic_atoms(&mut self, names: &[Term], values: &[Term]) -> Vec<Term> {
        let vocabulary = self.terms.vocabulary;
        let mut all = Vec::new();
        // A total, such as the sum of a function, is as simple as a variable.
        let is_total =
            |term: Term| self.terms[term].slots == 0 && matches!(self.terms.node(term).0, Op::Word(_));
        let cheap: Vec<Term> = values
            .iter()
            .copied()
            .filter(|term| self.terms[*term].cost <= 1 || names.is_empty() && is_total(*term))
            .collect();
        let is_counter = |term: &Term| vocabulary.counters.contains(&self.terms[*term].role);
        let (constants, mut numbers): (Vec<Term>, Vec<Term>) =
            cheap.iter().copied().filter(is_counter).partition(|term| self.is_constant(*term));
        for &number in &numbers {
            let info = self.terms[number].clone();
            let next = self.terms.intern(Op::Successor, &[number], Sort::Int, info.role, info.cost + 1);
            for &other in numbers.iter().filter(|other| **other != number) {
                let more = if self.terms[other].role == info.role { 0 } else { UNRELATED_ROLE_COST };
                all.extend([
                    self.atom(Op::Equal, &[other, next], more),
                    self.atom(Op::Less, &[next, other], more),
                ]);
            }
        }
        if names.len() > 1 || numbers.is_empty() {
            return all;
        }
        numbers.truncate(MAX_SUMMANDS);
        let counters = numbers.clone();
        for size in self.cardinalities(names, &cheap) {
            for number in &counters {
                self.add_comparisons([size, *number], UNRELATED_ROLE_COST, &mut all);
            }
            numbers.extend(vocabulary.uses_cardinality.then_some(size));
        }
        for (position, &one) in counters.iter().enumerate() {
            for &other in numbers[position + 1..].iter().take(MAX_SUMMANDS) {
                let cost = self.terms[one].cost.min(1) + self.terms[other].cost.min(1) + UNRELATED_ROLE_COST;
                let sum = self.terms.intern(Op::Sum, &[one, other], Sort::Int, self.terms[one].role, cost);
                for &total in counters.iter().chain(&constants).filter(|total| ![one, other].contains(total))
                {
                    all.extend([
                        self.atom(Op::Equal, &[sum, total], 0),
                        self.atom(Op::Less, &[total, sum], 0),
                    ]);
                }
            }
        }
        all
    }

    /// Builds the cardinalities of the sets in `values`, and of the subsets of a constant set that satisfy an
    /// atom.
    pub(crate) fn cardinalities(&mut self, names: &[Term], values: &[Term]) -> Vec<Term> {
        let (role, mut all) = (self.roles.fresh(), Vec::new());
        // Counting needs the assumption that a set is finite.
        let more = u32::from(!self.terms.vocabulary.uses_cardinality);
        for &set in values {
            let words = &self.terms.vocabulary.words;
            let is_window =
                matches!(self.terms.node(set).0, Op::Word(id) if words[id].kind == WordKind::Window);
            if self.terms[set].reads_state() && !is_window && self.element(set).is_some() {
                all.push(self.terms.intern(Op::Size, &[set], Sort::Int, role, 1 + more));
            }
        }
        for set in if names.is_empty() { self.domains.clone() } else { Vec::new() } {
            for (name, atoms) in self.atoms_over_members(names, set, 0) {
                all.extend(
                    atoms
                        .into_iter()
                        .map(|atom| self.terms.intern(Op::Count, &[name, atom], Sort::Int, role, 2 + more)),
                );
            }
        }
        all
    }

    /// Builds the atoms asserting that a predicate holds for some or all elements of a constant set, or for
    /// all members of some quorum.
    fn quantified_atoms(&mut self, names: &[Term]) -> Vec<Term> {
        let mut all = Vec::new();
        for set in self.domains.clone() {
            for (name, atoms) in self.atoms_over_members(names, set, names.len()) {
                let is_bound = |atom: &Term| matches!(self.terms.node(*atom), (Op::Less, sides) if sides.contains(&name));
                let simple = atoms.iter().copied().filter(|atom| self.terms[*atom].cost == 1);
                let (bounds, others): (Vec<Term>, Vec<Term>) = simple.partition(is_bound);
                // Numbered processes often take turns, so also try "some process up to a bound satisfies the
                // predicate".
                for (bound, other) in
                    bounds.iter().flat_map(|bound| others.iter().map(move |other| (*bound, *other)))
                {
                    let within = self.atom(Op::Not, &[bound], 0);
                    all.push(self.atom(Op::Exists, &[name, within, other], QUANTIFIER_COST));
                }
                for atom in atoms {
                    let negation = self.atom(Op::Not, &[atom], 0);
                    all.extend(
                        [atom, negation].map(|body| self.atom(Op::Exists, &[name, body], QUANTIFIER_COST)),
                    );
                }
            }
            for quorum in self.bound_variables_in(set, names.len()) {
                for (member, atoms) in self.atoms_over_members(names, quorum, names.len() + 1) {
                    for atom in atoms {
                        for exception in [self.atom(Op::Not, &[atom], 0), atom] {
                            let some = self.atom(Op::Exists, &[member, exception], 0);
                            let none = self.atom(Op::Not, &[some], 0);
                            all.push(self.atom(Op::Exists, &[quorum, none], QUANTIFIER_COST + 1));
                        }
                    }
                }
            }
        }
        all
    }

    /// Builds the atoms asserting that a process or a message has a record with a given key and at least a given
    /// number, as when a later vote for the same slot has replaced an earlier one.
    pub(super) fn bounded_member_atoms(&mut self, names: &[Term], values: &[Term]) -> Vec<Term> {
        let mut all = Vec::new();
        let mut parts = values.to_vec();
        parts.retain(|term| self.terms[*term].cost == 0 && self.terms[*term].slots != 0);
        for &set in values {
            let info = self.terms[set].clone();
            let is_local = info.cost <= 1 && info.reads_state() && info.slots != 0;
            let Some((sort, role)) = self.element(set).filter(|_| is_local) else { continue };
            let (columns, sorts) = (self.columns(&parts, &sort, role), part_sorts(self.terms.module, &sort));
            for member in self.bound_variables_in(set, names.len()) {
                let (mut keys, mut bounds) = (Vec::new(), Vec::new());
                for (at, column) in columns.iter().enumerate() {
                    for &value in column {
                        let field = self.terms.intern(
                            Op::Part(at),
                            &[member],
                            sorts[at].clone(),
                            self.terms[value].role,
                            0,
                        );
                        keys.push((at, self.atom(Op::Equal, &[field, value], 0)));
                        if sorts[at] == Sort::Int {
                            let is_below = self.atom(Op::Less, &[field, value], 0);
                            bounds.push((at, self.atom(Op::Not, &[is_below], 0)));
                        }
                    }
                }
                for &(at, bound) in &bounds {
                    for &(_, key) in keys.iter().filter(|(other, _)| *other != at) {
                        all.push(self.atom(Op::Exists, &[member, key, bound], info.cost + QUANTIFIER_COST));
                    }
                }
            }
        }
        all
    }

    /// Builds the atoms asserting that a sequence has an item that equals a value, or has it as a part; also
    /// on one side of an index that a variable holds, or after another item.
    fn item_atoms(&mut self, names: &[Term], values: &[Term]) -> Vec<Term> {
        let mut all = Vec::new();
        for &sequence in values {
            let info = self.terms[sequence].clone();
            if info.cost > 1 || !info.reads_state() || !self.terms.vocabulary.sequences.contains(&info.role) {
                continue;
            }
            let indices = self.domain(sequence, &Sort::Int);
            for index in self.bound_variables_in(indices, names.len()) {
                let mut cursors = self.matching_terms(values, &Sort::Int, self.terms[index].role);
                cursors.retain(|cursor| {
                    self.terms[*cursor].cost == 1
                        && matches!(self.terms.node(*cursor).0, Op::Variable(_) | Op::Index)
                });
                let mut bounds: Vec<Term> =
                    cursors.iter().map(|cursor| self.atom(Op::Less, &[index, *cursor], 0)).collect();
                cursors.extend(names.iter().filter(|name| self.terms.node(**name).1[0] == indices));
                bounds.extend(cursors.iter().map(|cursor| self.atom(Op::Less, &[*cursor, index], 0)));
                let mut parts = IndexSet::new();
                self.add_parts(sequence, &[index], MAX_ITEM_DEPTH, &mut parts);
                parts.retain(|part| self.terms[*part].depth() > names.len());
                for part in parts {
                    let TermInfo { sort, role, .. } = self.terms[part].clone();
                    for value in self.matching_terms(values, &sort, role) {
                        let is_it = self.atom(Op::Equal, &[part, value], 0);
                        all.push(self.atom(Op::Exists, &[index, is_it], 1));
                        for bound in &bounds {
                            all.push(self.atom(Op::Exists, &[index, *bound, is_it], 1));
                        }
                    }
                }
            }
        }
        all
    }

    /// Returns bound variables over a set of scalars, each with the cheap atoms that mention both it and the
    /// state.
    fn atoms_over_members(&mut self, names: &[Term], set: Term, slot: usize) -> Vec<(Term, Vec<Term>)> {
        let mut members = self.bound_variables_in(set, slot);
        members.retain(|name| is_scalar(&self.terms[*name].sort));
        let with_atoms = |name: Term| {
            let mut values = self.enumerate_terms(&[names, &[name]].concat());
            values.retain(|term| self.terms[*term].cost <= 1);
            let mut atoms = self.comparisons(&values);
            atoms.extend([1, 2].into_iter().flat_map(|cost| self.predicate_atoms(&values, cost)));
            atoms.retain(|atom| {
                let info = &self.terms[*atom];
                info.reads_state() && info.depth() == slot + 1 && (1..=2).contains(&info.cost)
            });
            (name, atoms)
        };
        members.into_iter().map(with_atoms).collect()
    }
}
