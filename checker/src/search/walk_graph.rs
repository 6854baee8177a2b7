//! Checks liveness on the states and steps of one random walk. A fair loop among them is one of the model.

use indexmap::IndexMap;

use super::worker::Finding;
use crate::liveness::{Allowance, Edges, Liveness, StateGraph};
use crate::threads::Threads;

/// Searches for a lasso. `visited` has the fingerprint of each state of the walk, and `edges` its edges. The states
/// of a lasso are numbered in the order of their first visits; `checks` gets the low half of each fingerprint.
pub(super) fn find_lasso(
    liveness: &Liveness,
    visited: &[u64],
    edges: &Edges,
    allowance: Allowance<'_>,
    checks: &mut Vec<u32>,
) -> Result<(), Finding> {
    let mut visits: IndexMap<u64, Vec<usize>> = IndexMap::new();
    for (position, fingerprint) in visited.iter().enumerate() {
        visits.entry(*fingerprint).or_default().push(position);
    }

    let (mut graph, mut merged) = (StateGraph::new(liveness.atoms.len()), Edges::default());
    let width = liveness.atoms.len().div_ceil(32);
    for (number, (fingerprint, positions)) in visits.iter().enumerate() {
        graph.add_states(vec![*fingerprint], number == 0);
        for (n_earlier, position) in positions.iter().enumerate() {
            // Each visit begins with the stuttering step, which a state must have once.
            let start =
                position.checked_sub(1).map_or(0, |before| edges.ends[before]) + usize::from(n_earlier > 0);
            let end = edges.ends[*position];
            merged.targets.extend_from_slice(&edges.targets[start..end]);
            merged.labels.extend_from_slice(&edges.labels[start * width..end * width]);
        }
        merged.ends.push(merged.targets.len());
    }
    let threads = Threads::new(1);
    graph.add_edges(merged);
    graph.resolve_edges(&threads);

    let Some(lasso) = liveness.find_lasso(&graph, allowance, &threads).map_err(Finding::Limit)? else {
        return Ok(());
    };
    checks.extend(visits.keys().map(|fingerprint| *fingerprint as u32));
    Err(Finding::Lasso(Box::new(lasso)))
}
