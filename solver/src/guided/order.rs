//! The order in which instances are made. Each has a *generation*: that of the terms that match its trigger, and a weight.

use super::relevance::Tables;
use super::terms::{Quantifier, Sort, TermId, Terms};

/// The most instances of one quantifier in a round. The next model often satisfies the others.
const MAX_INSTANCES: usize = 8;
/// The same for a quantifier with witnesses, in the order of depth.
const MAX_WITH_WITNESSES: usize = 2;
/// The numbers of instances that a quantifier with witnesses, and any other with several variables, may have before it
/// weighs more. Each doubling then adds one generation.
const FREE_WITH_WITNESSES: u32 = 2;
const FREE_WITH_SEVERAL_VARIABLES: u32 = 16;

/// What a generation counts.
pub(super) enum Order {
    /// The instances that have led to a term, as Z3 does. This suits a short chain of facts about ever new terms.
    Derivation,
    /// The depth of a term above those of the script; the list has that of each term so far. A long argument about the
    /// values in the goal then ends before the hypotheses about their witnesses, and about those of the witnesses, begin.
    Depth(Vec<u32>),
}

/// What an instance of some quantifier adds to its generation, and how many a round may make.
#[derive(Clone, Copy)]
pub(super) struct Quota {
    pub(super) weight: u32,
    pub(super) n_instances: usize,
}

impl Order {
    /// The order of depth for a script with these terms.
    pub(super) fn by_depth(terms: &Terms) -> Self {
        Self::Depth(vec![0; terms.len()])
    }

    /// Gives the entries of some tables their generations. They come with those of their derivations.
    pub(super) fn assign_generations(&mut self, terms: &Terms, tables: &mut Tables) {
        let Self::Depth(depths) = self else { return };
        let of_arguments =
            |depths: &[u32], term| terms.node(term).args.iter().map(|it| depths[it.0]).max().unwrap_or(0);
        for term in (depths.len()..terms.len()).map(TermId) {
            depths.push(of_arguments(depths, term) + u32::from(terms.sort(term) == Sort::Value));
        }
        for entry in tables.of_symbols.iter_mut().flat_map(|table| table.values_mut()) {
            entry.generation = of_arguments(depths, entry.term);
        }
    }

    /// The quota of a quantifier that has had some instances. A script gives a weight above 1 to one with witnesses.
    pub(super) fn quota(&self, quantifier: &Quantifier, n_made: u32) -> Quota {
        let doublings = |n_free: u32| (1 + n_made / n_free).ilog2();
        let n_variables = u32::try_from(quantifier.n_bound).unwrap_or(u32::MAX);
        match self {
            Self::Derivation => Quota { weight: quantifier.weight, n_instances: MAX_INSTANCES },
            Self::Depth(_) if quantifier.weight > 1 => Quota {
                weight: n_variables + doublings(FREE_WITH_WITNESSES),
                n_instances: MAX_WITH_WITNESSES,
            },
            Self::Depth(_) => Quota {
                weight: 1 + if n_variables > 1 { doublings(FREE_WITH_SEVERAL_VARIABLES) } else { 0 },
                n_instances: MAX_INSTANCES,
            },
        }
    }
}
