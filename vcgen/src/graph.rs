//! The dependency graph of proofs, which ensures that nothing counts as proved if it depends on something
//! unproved.
//!
//! The nodes are facts and obligations, and an edge leads from a node to one that its proof uses. Invariant:
//! there are no duplicate nodes or edges, and edges are never removed.

use std::collections::{BTreeMap, BTreeSet};

use petgraph::Direction;
use petgraph::algo::tarjan_scc;
use petgraph::graph::{DiGraph, NodeIndex};

use crate::obligation::ObligationIdx;

/// A node of the graph: a fact or obligation that a proof may use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ProofNode {
    /// An assumption, axiom or theorem: a position in `typed::Module::facts`.
    Fact(usize),
    /// An obligation of the proof tree.
    Obligation(ObligationIdx),
    /// A theorem of an instantiated module: a position in `typed::Module::inherited`.
    Inherited(usize),
}

/// The dependencies among facts and obligations.
#[derive(Clone, Debug, Default)]
pub struct ProofGraph {
    graph: DiGraph<ProofNode, ()>,
    nodes: BTreeMap<ProofNode, NodeIndex>,
    /// An index of the edges: a theorem uses thousands of obligations, too many for a linear search.
    uses: BTreeSet<(NodeIndex, NodeIndex)>,
}

impl ProofGraph {
    /// Records that the proof of `claim` uses `premise`.
    pub fn add_use(&mut self, claim: ProofNode, premise: ProofNode) {
        let (claim, premise) = (self.node(claim), self.node(premise));
        if self.uses.insert((claim, premise)) {
            self.graph.add_edge(claim, premise, ());
        }
    }

    /// The cycles, as sorted strongly connected components (Tarjan's algorithm).
    fn cycles(&self) -> Vec<Vec<ProofNode>> {
        let mut cycles: Vec<Vec<ProofNode>> = tarjan_scc(&self.graph)
            .into_iter()
            .filter(|group| match group.as_slice() {
                [single] => self.graph.contains_edge(*single, *single),
                _ => true,
            })
            .map(|group| {
                let mut claims: Vec<ProofNode> = group.into_iter().map(|node| self.graph[node]).collect();
                claims.sort_unstable();
                claims
            })
            .collect();
        cycles.sort_unstable();
        cycles
    }

    /// The nodes that depend, transitively, on a node of `unproved` or on a cycle. Each maps to its direct
    /// dependencies that are unproved or are themselves such nodes. A node of `unproved` is included only if
    /// it has such a dependency.
    pub fn blocked(&self, unproved: &BTreeSet<ProofNode>) -> BTreeMap<ProofNode, BTreeSet<ProofNode>> {
        let mut bad: BTreeSet<NodeIndex> =
            unproved.iter().filter_map(|claim| self.nodes.get(claim).copied()).collect();
        bad.extend(self.cycles().iter().flatten().filter_map(|claim| self.nodes.get(claim).copied()));
        let mut todo: Vec<NodeIndex> = bad.iter().copied().collect();
        while let Some(node) = todo.pop() {
            for user in self.graph.neighbors_directed(node, Direction::Incoming) {
                if bad.insert(user) {
                    todo.push(user);
                }
            }
        }
        let mut blocked = BTreeMap::new();
        for node in &bad {
            let on: BTreeSet<ProofNode> = self
                .graph
                .neighbors_directed(*node, Direction::Outgoing)
                .filter(|used| bad.contains(used))
                .map(|used| self.graph[used])
                .collect();
            if !on.is_empty() {
                blocked.insert(self.graph[*node], on);
            }
        }
        blocked
    }

    fn node(&mut self, claim: ProofNode) -> NodeIndex {
        *self.nodes.entry(claim).or_insert_with(|| self.graph.add_node(claim))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lang::ids::Id;

    fn fact(index: usize) -> ProofNode {
        ProofNode::Fact(index)
    }

    fn obligation(index: usize) -> ProofNode {
        ProofNode::Obligation(ObligationIdx::from_index(index))
    }

    fn graph(uses: &[(ProofNode, ProofNode)]) -> ProofGraph {
        let mut graph = ProofGraph::default();
        for (claim, premise) in uses {
            graph.add_use(*claim, *premise);
        }
        graph
    }

    #[test]
    fn unproved_nodes_block_transitively() {
        let graph = graph(&[
            (fact(2), obligation(0)),
            (obligation(0), fact(1)),
            (fact(1), fact(0)),
            (fact(3), fact(4)),
        ]);
        let blocked = graph.blocked(&BTreeSet::from([fact(0)]));
        let claims: Vec<ProofNode> = blocked.keys().copied().collect();
        assert_eq!(claims, [fact(1), fact(2), obligation(0)]);
        assert_eq!(blocked[&fact(2)], BTreeSet::from([obligation(0)]));
    }

    #[test]
    fn an_unused_failure_blocks_nothing() {
        let graph = graph(&[(fact(1), fact(0))]);
        assert!(graph.blocked(&BTreeSet::from([fact(7), fact(1)])).is_empty());
    }

    #[test]
    fn a_cycle_blocks_itself_and_its_users() {
        let graph = graph(&[
            (obligation(0), obligation(1)),
            (obligation(1), obligation(0)),
            (fact(0), obligation(1)),
        ]);
        assert_eq!(graph.cycles(), [vec![obligation(0), obligation(1)]]);
        let blocked = graph.blocked(&BTreeSet::new());
        assert_eq!(blocked.len(), 3);
    }

    #[test]
    fn a_self_loop_is_a_cycle() {
        let graph = graph(&[(fact(0), fact(0)), (fact(1), fact(2))]);
        assert_eq!(graph.cycles(), [vec![fact(0)]]);
    }

    #[test]
    fn a_diamond_is_not_a_cycle() {
        let graph = graph(&[(fact(3), fact(1)), (fact(3), fact(2)), (fact(1), fact(0)), (fact(2), fact(0))]);
        assert_eq!(graph.cycles().first(), None);
    }
}
