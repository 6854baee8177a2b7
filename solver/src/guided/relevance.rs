//! Finds the terms with which a model makes the assertions true, and tabulates their values.
//!
//! The instances for one case of a proof stay asserted, but their terms are irrelevant in the other cases. If they matched
//! triggers there, each case would be larger than the one before.

use std::collections::BTreeMap;

use indexmap::IndexMap;
use rustc_hash::FxBuildHasher;

use super::ground::{Valuation, Value};
use super::instances::Instances;
use super::terms::{Head, SymbolId, TermId, Terms};

/// The relevant part of a model.
pub(super) struct Tables {
    /// For each symbol, the first relevant application for each list of arguments, the earlier generations first.
    pub(super) of_symbols: Vec<IndexMap<Vec<Value>, Entry, FxBuildHasher>>,
    /// The rows of those tables that have a value in some place.
    index: IndexMap<Column, Vec<usize>, FxBuildHasher>,
    /// The symbol and the row of each relevant application.
    rows_of_terms: Vec<Option<(SymbolId, usize)>>,
}

/// A value at one place of the applications of a symbol.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Column {
    pub(super) symbol: SymbolId,
    /// The position of an argument, or `None` for the result.
    pub(super) argument: Option<usize>,
    pub(super) value: Value,
}

/// An application of a symbol, with its value.
#[derive(Clone, Copy)]
pub(super) struct Entry {
    pub(super) term: TermId,
    pub(super) value: Value,
    /// Zero for a term of the script, and otherwise the generation of the instance that has made it relevant.
    pub(super) generation: u32,
}

impl Tables {
    /// The tables of the terms that justify some formulas, and the instances whose causes are among those terms.
    pub(super) fn new(
        terms: &Terms,
        roots: &[TermId],
        instances: &Instances,
        valuation: &mut Valuation<'_>,
    ) -> Self {
        let of_symbols = vec![IndexMap::default(); terms.symbols.len()];
        let mut tables =
            Self { of_symbols, index: IndexMap::default(), rows_of_terms: vec![None; terms.len()] };
        let mut is_relevant = vec![false; terms.len()];
        let mut n_missing: Vec<usize> = instances.asserted.iter().map(|it| it.n_causes).collect();

        let mut waiting = BTreeMap::from([(0, roots.to_vec())]);
        while let Some((generation, mut pending)) = waiting.pop_first() {
            while let Some(term) = pending.pop() {
                if std::mem::replace(&mut is_relevant[term.0], true) {
                    continue;
                }
                tables.insert(terms, term, generation, valuation);
                pending.extend(reasons(terms, term, &is_relevant, valuation));

                for position in instances.caused_by(term) {
                    n_missing[*position] -= 1;
                    let instance = &instances.asserted[*position];
                    if n_missing[*position] == 0 && valuation.of(instance.atom) != 0 {
                        waiting
                            .entry(instance.generation.max(generation + 1))
                            .or_default()
                            .push(instance.body);
                    }
                }
            }
        }
        tables
    }

    fn insert(&mut self, terms: &Terms, term: TermId, generation: u32, valuation: &mut Valuation<'_>) {
        let node = terms.node(term);
        let Head::Symbol(symbol) = node.head else { return };
        let arguments: Vec<Value> = node.args.iter().map(|arg| valuation.of(*arg)).collect();
        let table = &mut self.of_symbols[symbol.0];
        let known = table.get_index_of(&arguments);
        self.rows_of_terms[term.0] = Some((symbol, known.unwrap_or(table.len())));
        if known.is_some() {
            return;
        }

        let value = valuation.of(term);
        let places = arguments.iter().enumerate().map(|(position, value)| (Some(position), *value));
        for (argument, value) in places.chain([(None, value)]) {
            self.index.entry(Column { symbol, argument, value }).or_default().push(table.len());
        }
        table.insert(arguments, Entry { term, value, generation });
    }

    pub(super) fn row_of(&self, term: TermId) -> Option<(SymbolId, usize)> {
        self.rows_of_terms[term.0]
    }

    pub(super) fn rows(&self, column: &Column) -> &[usize] {
        self.index.get(column).map_or(&[], Vec::as_slice)
    }
}

/// The operands that determine the value of a term. Of several that would suffice, one that is relevant anyway is best.
fn reasons(terms: &Terms, term: TermId, is_relevant: &[bool], valuation: &mut Valuation<'_>) -> Vec<TermId> {
    let node = terms.node(term);
    let args = &node.args;
    let value = valuation.of(term);
    if node.head == Head::If {
        vec![args[0], if valuation.of(args[0]) == 0 { args[2] } else { args[1] }]
    } else if node.head == if value == 0 { Head::And } else { Head::Or } {
        let deciding = args.iter().copied().filter(|arg| valuation.of(*arg) == value);
        Vec::from_iter(deciding.min_by_key(|arg| !is_relevant[arg.0]))
    } else {
        args.clone()
    }
}
