//! The kinds of states that a guided search tells apart.
//!
//! A *projection* takes the part of a state that may matter, such as the variables of the nodes without the network.
//! The states with the same part form a *cell*. No single projection suits all models, so a few are chosen from the
//! properties and from a sample of states.

use std::collections::BTreeSet;

use indexmap::IndexMap;
use rustc_hash::FxBuildHasher;

use super::worker::{Finding, Worker};
use crate::heap::{Id, mix_pair};

/// At most this many projections come from the properties.
const MAX_OF_PROPERTIES: usize = 2;
/// A cell is meant to have several states, so a projection may have at most this fraction of the values of the sample.
const COARSENESS: [usize; 2] = [2, 8];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Projection {
    /// The value of [`crate::Task::cell`].
    Given,
    Variables(Vec<usize>),
    /// For each of this many nodes, its values of some functions. A state lies in one cell for each node.
    Nodes {
        n_nodes: usize,
        variables: Vec<usize>,
    },
}

/// The number of states so far in each cell of a projection.
pub(super) struct Cells {
    projection: Projection,
    counts: IndexMap<u64, u32, FxBuildHasher>,
}

impl Cells {
    pub(super) fn new(projection: Projection) -> Self {
        Self { projection, counts: IndexMap::default() }
    }

    pub(super) fn n_bytes(&self) -> usize {
        64 * self.counts.len()
    }

    /// Counts a new state, and returns the number of earlier ones in its emptiest cell.
    pub(super) fn add(&mut self, worker: &mut Worker<'_>, state: &[Id]) -> Result<u32, Finding> {
        let mut count = |cell: u64| {
            let count = self.counts.entry(cell).or_insert(0);
            std::mem::replace(count, count.saturating_add(1))
        };
        Ok(match &self.projection {
            Projection::Given => {
                let code = worker.model.code.cell.as_ref().expect("a cell is given");
                worker.m.registers[..state.len()].copy_from_slice(state);
                let value = code.value(&mut worker.m).map_err(|_| worker.failure(code.span))?;
                count(worker.m.heap.arena.fingerprint(value))
            }
            Projection::Variables(variables) => count(hash(worker, variables.iter().map(|it| state[*it]))),
            Projection::Nodes { n_nodes, variables } => {
                let arena = &worker.m.heap.arena;
                let of_node = |node: usize| {
                    let items =
                        variables.iter().map(|it| arena.item_at(state[*it], node).unwrap_or(state[*it]));
                    count(mix_pair(node as u64, hash(worker, items)))
                };
                (0..*n_nodes).map(of_node).min().unwrap_or(0)
            }
        })
    }
}

fn hash(worker: &Worker<'_>, values: impl Iterator<Item = Id>) -> u64 {
    values.fold(1, |hash, value| mix_pair(hash, worker.m.heap.arena.fingerprint(value)))
}

/// Chooses projections, given the variables of some states.
pub(super) fn choose(worker: &Worker<'_>, samples: &[Id]) -> Vec<Projection> {
    if worker.model.code.cell.is_some() {
        return vec![Projection::Given];
    }
    let n = worker.m.n_variables;
    let n_values = |variables: &[usize]| {
        let cell = |state: &[Id]| hash(worker, variables.iter().map(|it| state[*it]));
        samples.chunks_exact(n).map(cell).collect::<BTreeSet<u64>>().len()
    };
    let mut by_values: Vec<usize> = (0..n).collect();
    by_values.sort_by_cached_key(|it| n_values(&[*it]));
    let n_states = n_values(&by_values);

    // The longest beginning of a list that is coarse enough, in the order of the variables.
    let coarse = |variables: &[usize], divisor: usize| {
        let lengths: Vec<usize> = (1..=variables.len()).collect();
        let length = lengths.partition_point(|it| n_values(&variables[..*it]) * divisor <= n_states);
        let mut kept = variables[..length.max(1).min(variables.len())].to_vec();
        kept.sort_unstable();
        kept
    };

    let mut chosen: Vec<Projection> = Vec::new();
    let read = read_by_properties(worker, &by_values);
    let candidates =
        (read.iter().map(|it| Projection::Variables(coarse(it, COARSENESS[0]))).take(MAX_OF_PROPERTIES))
            .chain(COARSENESS.map(|divisor| Projection::Variables(coarse(&by_values, divisor))))
            .chain(of_nodes(worker, samples));
    for candidate in candidates {
        if !chosen.contains(&candidate) {
            chosen.push(candidate);
        }
    }
    chosen
}

/// Those of a list of variables that any property reads, and that some single ones do. A property that reads nearly
/// all, as a type invariant does, says nothing about which matter.
fn read_by_properties(worker: &Worker<'_>, variables: &[usize]) -> Vec<Vec<usize>> {
    let source = &worker.model.source;
    let n = variables.len();
    let properties = source.formulas.invariants.iter().chain(&source.formulas.action_properties);
    let inputs =
        properties.map(|it| source.graph[*it].inputs.iter().filter(|it| **it < 2 * n).map(|it| it % n));
    let mut sets: Vec<BTreeSet<usize>> = inputs.map(Iterator::collect).collect();
    sets.retain(|it| !it.is_empty() && (4 * it.len() <= 3 * n || n < 4));
    sets.sort_by_key(BTreeSet::len);
    if sets.len() > 1 {
        sets.insert(0, sets.iter().flatten().copied().collect());
    }
    sets.iter().map(|set| variables.iter().copied().filter(|it| set.contains(it)).collect()).collect()
}

/// The nodes are the domain that most variables have in all samples.
fn of_nodes(worker: &Worker<'_>, samples: &[Id]) -> Option<Projection> {
    let n = worker.m.n_variables;
    let arena = &worker.m.heap.arena;
    let keys = |value: Id| arena.pairs(value).into_iter().map(|it| it.0).collect::<Vec<Id>>();
    let mut by_domain: IndexMap<Vec<Id>, Vec<usize>> = IndexMap::new();
    for variable in 0..n {
        let domain = keys(samples[variable]);
        if domain.len() > 1 && samples.chunks_exact(n).all(|state| keys(state[variable]) == domain) {
            by_domain.entry(domain).or_default().push(variable);
        }
    }
    let (domain, variables) = by_domain.into_iter().max_by_key(|(_, variables)| variables.len())?;
    Some(Projection::Nodes { n_nodes: domain.len(), variables })
}
