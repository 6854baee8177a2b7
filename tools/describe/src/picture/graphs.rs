//! Dependency graphs derived from unsat cores: among the conjuncts of an invariant, and from theorems to the
//! facts (assumptions and theorems) that they use.
//!
//! A core is sufficient but not necessarily minimal. Continuity lemmas, which the prover generates to show
//! that a step keeps a predicate true, get no nodes: their dependencies are attributed to the obligations
//! that use them.

use std::collections::{BTreeMap, BTreeSet};

use audit::run::{Proof, Run};
use audit::statuses::has_failed;
use indexmap::IndexMap;
use lang::typed::FactKind;
use serde::Serialize;
use sorted_prover::attempt::Finding;
use studies::vacuity::usage::{Item, ProofUses};
use vcgen::decompose::Decomposition;
use vcgen::lower::hypothesis_of;
use vcgen::obligation::{ClosingMethod, ObligationIdx, Source};

use super::texts::source_excerpt;

/// A dependency graph.
#[derive(Clone, Debug, Serialize)]
pub struct Graph {
    /// The name of the theorem or module.
    pub subject: String,
    /// The nodes, in source order.
    pub nodes: Vec<Node>,
    /// The edges, sorted by the node that they start from.
    pub edges: Vec<Edge>,
}

/// A fact or a conjunct.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Node {
    /// The name of the fact or conjunct.
    pub name: String,
    /// The kind of node.
    pub kind: NodeKind,
    /// The status of a theorem, or of a conjunct that is not proved.
    pub standing: Option<&'static str>,
    /// The source text.
    pub text: String,
}

/// The kind of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum NodeKind {
    /// An assumption or axiom.
    Assumption,
    /// A theorem that the module states.
    Theorem,
    /// A theorem of an instantiated module.
    Inherited,
    /// A conjunct of an invariant.
    Conjunct,
}

/// An edge from a node to another node whose proof uses it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Edge {
    /// The index of the node that is used.
    pub from: usize,
    /// The index of the node whose proof uses it.
    pub to: usize,
    /// The number of obligations of `to` that the solver proved using `from`.
    pub by_solver: usize,
    /// The number of obligations of `to` that were proved without the solver using `from`.
    pub by_rewriting: usize,
}

/// Identifies a node before indices are assigned.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum NodeKey {
    Fact(usize),
    Inherited(usize),
    Conjunct(usize),
}

/// For each edge, the numbers of obligations proved with and without the solver.
type EdgeCounts = BTreeMap<(NodeKey, NodeKey), (usize, usize)>;

impl Graph {
    /// The graph for a drawing, in which unnamed assumptions and theorems are labeled by their lines.
    #[must_use]
    pub fn described(mut self, run: &Run) -> Self {
        for name in self.nodes.iter_mut().map(|node| &mut node.name).chain([&mut self.subject]) {
            *name = run.problem.unnamed.describe(name);
        }
        self
    }

    /// The nodes that a node uses, and the nodes that use it.
    pub fn neighbors(&self, node: usize) -> (Vec<usize>, Vec<usize>) {
        let helpers = self.edges.iter().filter(|edge| edge.to == node).map(|edge| edge.from);
        let helped = self.edges.iter().filter(|edge| edge.from == node).map(|edge| edge.to);
        (helpers.collect(), helped.collect())
    }

    fn of(subject: String, nodes: IndexMap<NodeKey, Node>, counts: &EdgeCounts) -> Self {
        let edges = counts.iter().filter_map(|((from, to), (by_solver, by_rewriting))| {
            let (from, to) = (nodes.get_index_of(from)?, nodes.get_index_of(to)?);
            Some(Edge { from, to, by_solver: *by_solver, by_rewriting: *by_rewriting })
        });
        let mut edges: Vec<Edge> = edges.collect();
        edges.sort_by_key(|edge| (edge.from, edge.to));
        Self { subject, nodes: nodes.into_values().collect(), edges }
    }
}

/// For each invariant with several conjuncts, the graph of the conjuncts' dependencies and users.
pub fn conjunct_graphs(run: &Run) -> Vec<Graph> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return Vec::new();
    };
    let uses = ProofUses::new(decomposition, proof);
    let theorems = 0..decomposition.tree.theorems.len();
    theorems.filter_map(|theorem_idx| conjunct_graph(run, proof, decomposition, &uses, theorem_idx)).collect()
}

fn conjunct_graph(
    run: &Run,
    proof: &Proof,
    decomposition: &Decomposition,
    uses: &ProofUses<'_>,
    theorem_idx: usize,
) -> Option<Graph> {
    let plan = &decomposition.tree.theorems[theorem_idx];
    let conjuncts = uses.conjuncts(theorem_idx);
    if conjuncts.len() < 2 {
        return None;
    }
    let mut counts = EdgeCounts::new();
    let key = |item: &Item| match item {
        Item::Fact(fact_idx) => Some(NodeKey::Fact(*fact_idx)),
        Item::Conjunct(owner, position) if *owner == theorem_idx => Some(NodeKey::Conjunct(*position)),
        Item::Conjunct(..) | Item::Obligation(_) => None,
    };
    for (position, conjunct) in conjuncts.iter().enumerate() {
        for idx in &conjunct.obligations {
            let items = transitive_uses(decomposition, uses, theorem_idx, *idx);
            count_uses(&mut counts, proof, *idx, NodeKey::Conjunct(position), items.iter().filter_map(key));
        }
    }
    for (user_idx, user) in decomposition.tree.theorems.iter().enumerate() {
        if user_idx == theorem_idx {
            continue;
        }
        for idx in &proof.verdicts.theorems[user_idx].needed {
            let items = uses.by_obligation(user_idx, *idx);
            let items = items.iter().filter_map(key).filter(|key| matches!(key, NodeKey::Conjunct(_)));
            count_uses(&mut counts, proof, *idx, NodeKey::Fact(user.fact), items);
        }
    }
    let is_user = |fact_idx: &usize| counts.keys().any(|(_, to)| *to == NodeKey::Fact(*fact_idx));
    let (above, below): (Vec<usize>, Vec<usize>) = linked_facts(&counts).into_iter().partition(is_user);
    let fact = |fact_idx: usize| (NodeKey::Fact(fact_idx), fact_node(run, proof, decomposition, fact_idx));
    let mut nodes: IndexMap<NodeKey, Node> = below.into_iter().map(fact).collect();
    let is_open = |idx: &ObligationIdx| {
        proof.verdicts.theorems[theorem_idx].needed.contains(idx)
            && proof.verdicts.obligations.get(idx).is_some_and(has_failed)
    };
    nodes.extend(conjuncts.iter().enumerate().map(|(position, conjunct)| {
        let node = Node {
            name: conjunct.name.clone(),
            kind: NodeKind::Conjunct,
            standing: conjunct.obligations.iter().any(is_open).then_some("not-proved"),
            text: source_excerpt(&run.problem.sources, conjunct.span),
        };
        (NodeKey::Conjunct(position), node)
    }));
    nodes.extend(above.into_iter().map(fact));
    Some(Graph::of(plan.name.clone(), nodes, &counts))
}

/// The facts, conjuncts and obligations that an obligation's proof uses, directly or through helper lemmas.
fn transitive_uses(
    decomposition: &Decomposition,
    uses: &ProofUses<'_>,
    theorem_idx: usize,
    obligation_idx: ObligationIdx,
) -> BTreeSet<Item> {
    let mut seen: BTreeSet<Item> = BTreeSet::new();
    let mut todo: Vec<Item> = uses.by_obligation(theorem_idx, obligation_idx).into_iter().collect();
    while let Some(item) = todo.pop() {
        if !seen.insert(item) {
            continue;
        }
        if let Item::Obligation(helper) = item {
            assert!(helper != obligation_idx, "`{}`", decomposition.tree.obligations[helper].id);
            todo.extend(uses.by_obligation(theorem_idx, helper));
        }
    }
    seen
}

/// Counts an obligation on the edge to `to` from each other node that its proof uses.
fn count_uses(
    counts: &mut EdgeCounts,
    proof: &Proof,
    obligation_idx: ObligationIdx,
    to: NodeKey,
    used: impl Iterator<Item = NodeKey>,
) {
    let Some(Finding::Proved { means, .. }) = proof.attempts.get(&obligation_idx).map(|it| &it.finding)
    else {
        return;
    };
    for from in used.filter(|from| *from != to) {
        let (by_solver, by_rewriting) = counts.entry((from, to)).or_default();
        match means {
            ClosingMethod::Z3 | ClosingMethod::ModelCheck | ClosingMethod::Kernel => *by_solver += 1,
            ClosingMethod::Frame | ClosingMethod::Increment | ClosingMethod::Rewriting => *by_rewriting += 1,
        }
    }
}

/// The graph of the facts that each theorem uses, according to the cores of its obligations.
pub fn theorem_graph(run: &Run) -> Option<Graph> {
    let (proof, decomposition) = (run.proof.as_ref()?, run.decomposition.as_ref()?);
    let tree = &decomposition.tree;
    let mut counts = EdgeCounts::new();
    for (plan, verdict) in tree.theorems.iter().zip(&proof.verdicts.theorems) {
        for idx in &verdict.needed {
            count_uses(
                &mut counts,
                proof,
                *idx,
                NodeKey::Fact(plan.fact),
                used_facts(decomposition, proof, *idx).into_iter(),
            );
        }
        let of_kernel = run.kernel_proof(plan.fact).filter(|_| !verdict.goals.is_empty());
        for used in of_kernel.map_or_default(problem::proof::Proof::premises) {
            counts.entry((NodeKey::Fact(used), NodeKey::Fact(plan.fact))).or_default().0 += 1;
        }
    }
    let module = &decomposition.program.module;
    let linked = linked_facts(&counts);
    let shown = module.facts.iter().enumerate();
    let shown = shown.filter(|(fact_idx, fact)| fact.root || linked.contains(fact_idx));
    let mut nodes: IndexMap<NodeKey, Node> = shown
        .map(|(fact_idx, _)| (NodeKey::Fact(fact_idx), fact_node(run, proof, decomposition, fact_idx)))
        .collect();
    let inherited: BTreeSet<usize> = counts.keys().filter_map(|(from, _)| from.inherited()).collect();
    nodes.extend(
        inherited
            .into_iter()
            .map(|position| (NodeKey::Inherited(position), inherited_node(proof, decomposition, position))),
    );
    Some(Graph::of(module.name.clone(), nodes, &counts))
}

/// The facts that the proof of an obligation uses.
fn used_facts(
    decomposition: &Decomposition,
    proof: &Proof,
    obligation_idx: ObligationIdx,
) -> BTreeSet<NodeKey> {
    let Some(Finding::Proved { core, .. }) = proof.attempts.get(&obligation_idx).map(|it| &it.finding) else {
        return BTreeSet::new();
    };
    let obligation = &decomposition.tree.obligations[obligation_idx];
    let labels: BTreeSet<&str> = core.iter().map(|label| hypothesis_of(label)).collect();
    let used = obligation.hypotheses.iter().filter(|it| labels.contains(it.label.as_str()));
    let sources = used.flat_map(|hypothesis| &hypothesis.sources).chain(&obligation.dependencies);
    let keys = sources.filter_map(|source| match source {
        Source::Fact(fact_idx) => Some(NodeKey::Fact(*fact_idx)),
        Source::Inherited(position) => Some(NodeKey::Inherited(*position)),
        Source::Obligation(_) | Source::Definition(_) => None,
    });
    keys.collect()
}

/// The facts that are an endpoint of some edge.
fn linked_facts(counts: &EdgeCounts) -> BTreeSet<usize> {
    let keys = counts.keys().flat_map(|(from, to)| [*from, *to]);
    let facts = keys.filter_map(|key| match key {
        NodeKey::Fact(fact_idx) => Some(fact_idx),
        NodeKey::Inherited(_) | NodeKey::Conjunct(_) => None,
    });
    facts.collect()
}

impl NodeKey {
    fn inherited(self) -> Option<usize> {
        match self {
            Self::Inherited(position) => Some(position),
            Self::Fact(_) | Self::Conjunct(_) => None,
        }
    }
}

fn fact_node(run: &Run, proof: &Proof, decomposition: &Decomposition, fact_idx: usize) -> Node {
    let fact = &decomposition.program.module.facts[fact_idx];
    let mut plans = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
    let theorem = plans.find(|(plan, _)| plan.fact == fact_idx);
    Node {
        name: fact.name.clone(),
        kind: match fact.kind {
            FactKind::Assumption | FactKind::Axiom => NodeKind::Assumption,
            FactKind::Theorem => NodeKind::Theorem,
        },
        standing: theorem.map(|(_, verdict)| verdict.status.name()),
        text: run.problem.sources.text(fact.statement.span).to_owned(),
    }
}

fn inherited_node(proof: &Proof, decomposition: &Decomposition, position: usize) -> Node {
    let theorem = &decomposition.program.module.inherited[position];
    let other = proof.imports.get(&theorem.module);
    let is_proved = other.is_some_and(|other| other.proved.contains(&theorem.fact));
    Node {
        name: theorem.name(),
        kind: NodeKind::Inherited,
        standing: Some(if is_proved { "proved" } else { "not proved there" }),
        text: format!("of module {}", theorem.module),
    }
}
