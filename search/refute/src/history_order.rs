//! Symmetry breaking for bounded model checking: of the behaviors that differ only by a renaming of
//! elements, one is enough.
//!
//! Soundness: a permutation within a group of interchangeable elements maps behaviors to behaviors and
//! preserves violations. The history of an element lists, for each state, its membership in each variable
//! that is a set of such elements, and its value under each variable that is a function from them to scalars.
//! Values that are themselves elements are omitted, so that permuting other sorts does not change a history.
//! Sorting the elements of a group by history is such a permutation. Hence every behavior has a symmetric
//! one whose histories are in descending lexicographic order, and only those are searched. A variable whose
//! symbolic form yields no history is omitted for all elements.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms of value have a history")]

use lang::sort::{Sort, SortId};
use lang::typed::VariableId;

use crate::builder::Builder;
use crate::circuit::Lit;
use crate::value::{Atom, Node, V};

/// Two adjacent elements of a group. The history of the first must not be less than that of the second.
#[derive(Clone, Debug)]
pub(crate) struct Neighbors {
    sort: SortId,
    first: u32,
    second: u32,
    /// Holds if their histories are equal so far.
    same: Lit,
}

/// The adjacent pairs in groups of interchangeable elements.
pub(crate) fn neighbors(groups: &[(SortId, Vec<Vec<u32>>)]) -> Vec<Neighbors> {
    let groups = groups.iter().flat_map(|(sort, groups)| groups.iter().map(move |group| (*sort, group)));
    groups
        .flat_map(|(sort, group)| {
            group.windows(2).map(move |pair| Neighbors {
                sort,
                first: pair[0],
                second: pair[1],
                same: Lit::TRUE,
            })
        })
        .collect()
}

impl Builder<'_> {
    /// Extends the histories by the current state, and constrains them to descend.
    pub(crate) fn order_neighbors(&mut self, order: &mut [Neighbors]) {
        for variable in self.module.variables.ids() {
            for pair in order.iter_mut() {
                let Some((first, second)) = self.histories(variable, pair) else { continue };
                let (same, ascends) = self.compare_one_hot(&first, &second);
                self.circuit.clauses.push(vec![!pair.same, !ascends]);
                pair.same = self.circuit.both(pair.same, same);
            }
        }
    }

    /// The history entries of two elements for one variable, as one-hot literals over the same cases in
    /// ascending order.
    fn histories(&self, variable: VariableId, pair: &Neighbors) -> Option<(Vec<Lit>, Vec<Lit>)> {
        let value = self.now[variable]?;
        let atoms = [pair.first, pair.second].map(|element| Atom::Element(pair.sort, element));
        let element = Sort::Uninterpreted(pair.sort);
        match (&self.module.variables[variable].sort, self.node(value)) {
            (Sort::Set(of), Node::Listed(items)) if **of == element => {
                if items.iter().any(|(_, present)| !present.is_total()) {
                    return None;
                }
                let [first, second] = atoms.map(|atom| {
                    let item = items.iter().find(|(item, _)| self.values.constant(*item) == Some(atom));
                    let present = item.map_or(Lit::FALSE, |(_, present)| present.yes);
                    vec![!present, present]
                });
                Some((first, second))
            }
            (Sort::Function(from, to), Node::Function(entries)) if **from == element => {
                let is_plain = matches!(**to, Sort::Int | Sort::Str | Sort::Bool);
                let is_whole = entries.iter().all(|(key, present, value)| {
                    present.yes == Lit::TRUE
                        && self.values.constant(*key).is_some()
                        && match self.node(*value) {
                            Node::Scalar(_, is_total) => *is_total,
                            Node::Truth(truth) => truth.is_total(),
                            _ => false,
                        }
                });
                if !is_plain || !is_whole {
                    return None;
                }
                let of = |atom: Atom| {
                    let mut entries = entries.iter();
                    entries.find(|(key, _, _)| self.values.constant(*key) == Some(atom)).map(|entry| entry.2)
                };
                let [first, second] = atoms.map(of);
                self.aligned(first?, second?)
            }
            _ => None,
        }
    }

    /// The one-hot literals of two scalars, aligned case by case.
    fn aligned(&self, first: V, second: V) -> Option<(Vec<Lit>, Vec<Lit>)> {
        match (self.node(first), self.node(second)) {
            (Node::Truth(first), Node::Truth(second)) => {
                Some((vec![first.no, first.yes], vec![second.no, second.yes]))
            }
            (Node::Scalar(first, _), Node::Scalar(second, _)) => {
                let mut atoms: Vec<Atom> = first.iter().chain(second).map(|(atom, _)| *atom).collect();
                atoms.sort_unstable();
                atoms.dedup();
                let guards = |cases: &[(Atom, Lit)]| {
                    let guard = |atom: &Atom| {
                        let case = cases.iter().find(|(case_atom, _)| case_atom == atom);
                        case.map_or(Lit::FALSE, |(_, guard)| *guard)
                    };
                    atoms.iter().map(guard).collect()
                };
                Some((guards(first), guards(second)))
            }
            _ => None,
        }
    }

    /// Compares two one-hot values. Returns the literals for `first = second` and `first < second`.
    fn compare_one_hot(&mut self, first: &[Lit], second: &[Lit]) -> (Lit, Lit) {
        let mut same = Vec::with_capacity(first.len());
        let mut less = Vec::with_capacity(first.len());
        for (position, guard) in first.iter().enumerate() {
            same.push(self.circuit.both(*guard, second[position]));
            let above = self.circuit.or(second[position + 1..].iter().copied());
            less.push(self.circuit.both(*guard, above));
        }
        (self.circuit.or(same), self.circuit.or(less))
    }
}
