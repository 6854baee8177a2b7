//! Reduces a decomposition to the derivations that a run reports: one for each theorem, with the auxiliary
//! invariants that they assume.
//!
//! Sound: an obligation is dropped only if no remaining one refers to it, and indices are translated through one
//! table. A proof that depends on a part of another derivation keeps that part.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use lang::ids::{Id, IdVec};

use super::Decomposition;
use super::derivations::{Decomposer, DerivationId, Extent};
use crate::obligation::{Conjunct, Node, NodeId, Obligation, ObligationIdx, ProofTree, Source};

/// The position of a part of the tree in the reduced one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    /// It belongs to no theorem, as termination obligations do.
    Shared,
    /// It belongs to the theorem with this fact index.
    Theorem(usize, Section),
    /// It belongs to a derivation that is not reported, and stays only if something refers to it.
    Superseded,
    /// It belongs to the check of the assumptions.
    Consistency,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Section {
    Root,
    Invariants,
    Proof,
}

impl Decomposition {
    /// Keeps these derivations, which must include exactly one of each theorem, and this consistency check.
    /// Returns the new index of each obligation that is kept. No derivation can be added afterward.
    pub fn retain(
        &mut self,
        reported: &BTreeSet<DerivationId>,
        consistency_check: usize,
    ) -> BTreeMap<ObligationIdx, ObligationIdx> {
        let mut theorems: Vec<DerivationId> = reported.iter().copied().collect();
        theorems.retain(|id| self.derivations()[*id].is_theorem);
        theorems.sort_by_key(|id| self.derivations()[*id].plan.fact);
        self.tree.theorems = self.plans_with_supports(&theorems);

        let Decomposer { derivations, consistency_checks, .. } = std::mem::take(&mut self.decomposer);
        let mut extents: Vec<(&Extent, Place)> = Vec::new();
        for (id, derivation) in derivations.iter_enumerated() {
            let section = if derivation.is_theorem { Section::Proof } else { Section::Invariants };
            let place = Place::Theorem(derivation.plan.fact, section);
            extents
                .push((&derivation.extent, if reported.contains(&id) { place } else { Place::Superseded }));
        }
        for (position, extent) in consistency_checks.iter().enumerate() {
            let is_kept = position == consistency_check;
            extents.push((extent, if is_kept { Place::Consistency } else { Place::Superseded }));
        }

        let tree = &mut self.tree;
        let mut places = places(&extents, tree.nodes.len(), |extent| extent.nodes.clone());
        let roots: BTreeMap<usize, NodeId> =
            tree.theorems.iter().map(|plan| (plan.fact, plan.node)).collect();
        for (fact, root) in &roots {
            places[root.index()] = Place::Theorem(*fact, Section::Root);
        }
        for group in reported.iter().map(|id| &derivations[*id]).filter(|it| !it.is_theorem) {
            graft(tree, group.plan.node, roots[&group.plan.fact]);
            places[group.plan.node.index()] = Place::Superseded;
        }

        retain_lists(tree, &extents);
        let renumbering = Renumbering::new(tree, &places);
        renumbering.apply(tree, &places);
        self.program.map_recursion_sources(|sources| renumbering.sources(sources));
        renumbering.obligations
    }
}

/// The place of each of `n_items` items of a list.
fn places(
    extents: &[(&Extent, Place)],
    n_items: usize,
    range: impl Fn(&Extent) -> Range<usize>,
) -> Vec<Place> {
    let mut places = vec![Place::Shared; n_items];
    for (extent, place) in extents {
        places[range(extent)].fill(*place);
    }
    places
}

/// Moves the children of one root to another, before the children of that.
fn graft(tree: &mut ProofTree, from: NodeId, to: NodeId) {
    for child in std::mem::take(&mut tree.nodes[from].children) {
        tree.nodes[child].parent = Some(to);
        tree.nodes[to].children.push(child);
    }
}

/// Sorts the lists of a tree by place, without the items of superseded derivations.
fn retain_lists(tree: &mut ProofTree, extents: &[(&Extent, Place)]) {
    fn retain<T>(items: &mut Vec<T>, extents: &[(&Extent, Place)], range: fn(&Extent) -> Range<usize>) {
        let mut placed: Vec<(Place, T)> =
            places(extents, items.len(), range).into_iter().zip(std::mem::take(items)).collect();
        placed.retain(|(place, _)| *place != Place::Superseded);
        placed.sort_by_key(|(place, _)| *place);
        items.extend(placed.into_iter().map(|(_, item)| item));
    }

    retain(&mut tree.continuity, extents, |extent| extent.continuity.clone());
    retain(&mut tree.vacuity, extents, |extent| extent.vacuity.clone());
    retain(&mut tree.rechecks, extents, |extent| extent.rechecks.clone());
    retain(&mut tree.generated_invariants, extents, |extent| extent.generated_invariants.clone());
    retain(&mut tree.derived_invariants, extents, |extent| extent.derived_invariants.clone());
    retain(&mut tree.liveness, extents, |extent| extent.liveness.clone());
    retain(&mut tree.notes, extents, |extent| extent.notes.clone());
}

/// The obligations among sources.
fn used_obligations<'s>(
    sources: impl IntoIterator<Item = &'s Source>,
) -> impl Iterator<Item = ObligationIdx> {
    sources.into_iter().filter_map(Source::obligation)
}

/// The obligations that an obligation refers to.
fn references(obligation: &Obligation) -> impl Iterator<Item = ObligationIdx> {
    used_obligations(obligation.hypotheses.iter().flat_map(|it| &it.sources).chain(&obligation.dependencies))
}

/// The new indices of the nodes and obligations that are kept.
struct Renumbering {
    nodes: BTreeMap<NodeId, NodeId>,
    obligations: BTreeMap<ObligationIdx, ObligationIdx>,
}

impl Renumbering {
    fn new(tree: &ProofTree, places: &[Place]) -> Self {
        let place = |idx: &ObligationIdx| places[tree.obligations[*idx].node.index()];
        let mut pending: Vec<ObligationIdx> = tree.obligations.ids().collect();
        pending.retain(|idx| place(idx) != Place::Superseded);
        pending.extend(used_obligations(tree.derived_invariants.iter().flat_map(|it| &it.sources)));
        pending.extend(tree.rechecks.iter().flat_map(|it| references(&it.whole)));

        let mut obligations = BTreeSet::new();
        while let Some(idx) = pending.pop() {
            if obligations.insert(idx) {
                pending
                    .extend(references(&tree.obligations[idx]).filter(|it| place(it) == Place::Superseded));
            }
        }

        let mut nodes: BTreeSet<NodeId> = tree.nodes.ids().collect();
        nodes.retain(|node| places[node.index()] != Place::Superseded);
        for idx in obligations.iter().filter(|idx| place(idx) == Place::Superseded) {
            let leaf = tree.obligations[*idx].node;
            nodes.extend(std::iter::successors(Some(leaf), |node| tree.nodes[*node].parent));
        }
        Self {
            nodes: numbered(nodes, |node| places[node.index()]),
            obligations: numbered(obligations, place),
        }
    }

    fn apply(&self, tree: &mut ProofTree, places: &[Place]) {
        // The reported derivation of the same theorem may have the same paths.
        for (old, new) in self.nodes.iter().filter(|(old, _)| places[old.index()] == Place::Superseded) {
            let node = &mut tree.nodes[*old];
            if let Some(idx) = node.obligation {
                node.path = format!("{}#earlier{}", node.path, new.index());
                tree.obligations[idx].id.clone_from(&node.path);
            }
        }

        reorder(&mut tree.nodes, &self.nodes);
        reorder(&mut tree.obligations, &self.obligations);
        tree.nodes.ids().for_each(|id| self.node(&mut tree.nodes[id]));
        tree.obligations.ids().for_each(|idx| self.obligation(&mut tree.obligations[idx]));
        tree.trails = self.keys(std::mem::take(&mut tree.trails));
        tree.too_large = self.keys(std::mem::take(&mut tree.too_large));

        for plan in &mut tree.theorems {
            plan.node = self.nodes[&plan.node];
            for alternative in &mut plan.alternatives {
                alternative.node = self.nodes[&alternative.node];
                self.indices(&mut alternative.obligations);
                self.conjuncts(&mut alternative.conjuncts);
                let candidates = alternative.parts.iter_mut().flat_map(|part| &mut part.candidates);
                candidates.for_each(|candidate| self.indices(&mut candidate.obligations));
            }
        }
        for recheck in &mut tree.rechecks {
            self.obligation(&mut recheck.whole);
            self.indices(recheck.cases.iter_mut().map(|(case, _)| case));
        }
        for group in &mut tree.generated_invariants {
            self.conjuncts(&mut group.conjuncts);
            self.indices([&mut group.whole]);
        }
        for goal in &mut tree.liveness {
            self.indices(&mut goal.common_obligations);
            let premises = goal.derivation.iter_mut().flat_map(|it| &mut it.premises);
            self.indices(premises.flat_map(|premise| &mut premise.obligations));
        }
        self.indices(tree.continuity.iter_mut().flat_map(|lemma| &mut lemma.obligations));
        self.indices(tree.vacuity.iter_mut().map(|check| &mut check.obligation));
        tree.derived_invariants.iter_mut().for_each(|invariant| self.sources(&mut invariant.sources));
    }

    fn node(&self, node: &mut Node) {
        node.parent = node.parent.map(|parent| self.nodes[&parent]);
        node.children = node.children.iter().filter_map(|child| self.nodes.get(child).copied()).collect();
        node.children.sort_unstable();
        self.indices(&mut node.obligation);
    }

    fn obligation(&self, obligation: &mut Obligation) {
        obligation.node = self.nodes[&obligation.node];
        self.sources(&mut obligation.dependencies);
        obligation.hypotheses.iter_mut().for_each(|hypothesis| self.sources(&mut hypothesis.sources));
    }

    fn conjuncts(&self, conjuncts: &mut [Conjunct]) {
        self.indices(conjuncts.iter_mut().flat_map(|conjunct| &mut conjunct.obligations));
    }

    fn sources(&self, sources: &mut [Source]) {
        for source in sources {
            if let Source::Obligation(idx) = source {
                *idx = self.obligations[idx];
            }
        }
    }

    fn indices<'i>(&self, indices: impl IntoIterator<Item = &'i mut ObligationIdx>) {
        for idx in indices {
            *idx = self.obligations[idx];
        }
    }

    fn keys<T>(&self, map: BTreeMap<ObligationIdx, T>) -> BTreeMap<ObligationIdx, T> {
        map.into_iter().filter_map(|(idx, value)| Some((*self.obligations.get(&idx)?, value))).collect()
    }
}

/// Numbers ids by place, and within a place in their old order.
fn numbered<I: Id + Ord>(ids: BTreeSet<I>, place: impl Fn(&I) -> Place) -> BTreeMap<I, I> {
    let mut ids: Vec<I> = ids.into_iter().collect();
    ids.sort_by_key(place);
    ids.into_iter().enumerate().map(|(position, id)| (id, I::from_index(position))).collect()
}

/// Moves the items of a list to their new positions, and drops the others.
fn reorder<I: Id + Ord, T>(items: &mut IdVec<I, T>, new_ids: &BTreeMap<I, I>) {
    let all = std::mem::take(items).into_iter().enumerate();
    let kept: BTreeMap<I, T> =
        all.filter_map(|(old, item)| Some((*new_ids.get(&I::from_index(old))?, item))).collect();
    *items = kept.into_values().collect();
}
