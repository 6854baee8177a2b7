//! Chooses the obligations of a theorem that are attempted and required.
//!
//! An *alternative* is one way to prove a theorem, such as induction. In a refinement, an alternative has a
//! *part* for each branch (case) of the action, and each *candidate* proof of a part names an abstract step
//! that the branch may simulate. A *helper lemma* is an obligation that the prover conjectures and offers to
//! others as a hypothesis, such as a *continuity lemma*: that a predicate, once true, stays true across an action.

use std::collections::BTreeSet;

use problem::select::Selection;
use vcgen::decompose::Decomposition;
use vcgen::obligation::{Alternative, NodeId, ObligationIdx, ObligationKind, Part, ProofTree, TheoremPlan};

/// The chosen alternative of each theorem.
pub type AlternativeChoices = Vec<ChosenAlternative>;

/// A proof alternative of a theorem, with a candidate proof for each of its parts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChosenAlternative {
    /// The index of the alternative.
    pub alternative: usize,
    /// For each part, the index of the candidate proof.
    pub candidates: Vec<usize>,
}

impl ChosenAlternative {
    /// Chooses for each part of an alternative the first candidate proof with a selected obligation, or else
    /// the first one.
    pub fn first_candidates(
        tree: &ProofTree,
        selection: &Selection,
        plan: &TheoremPlan,
        alternative: usize,
    ) -> Self {
        let parts = plan.alternatives.get(alternative).into_iter().flat_map(|chosen| &chosen.parts);
        let first = |part: &Part| next_candidate(tree, selection, plan, part, 0).unwrap_or(0);
        Self { alternative, candidates: parts.map(first).collect() }
    }
}

/// The first candidate proof of a part, starting at index `from`, that has a selected obligation.
pub fn next_candidate(
    tree: &ProofTree,
    selection: &Selection,
    plan: &TheoremPlan,
    part: &Part,
    from: usize,
) -> Option<usize> {
    let is_selected = |idx: &ObligationIdx| selection.selects(&tree.obligations[*idx].id, Some(&plan.name));
    (from..part.candidates.len())
        .find(|candidate| part.candidates[*candidate].obligations.iter().any(is_selected))
}

/// The selected obligations of a theorem's chosen alternative. If only some of them are selected, the result
/// also includes the theorem's helper lemmas that the selection names. Otherwise helper lemmas, which belong
/// to no alternative, are attempted only where they are used.
pub fn selected_obligations(
    tree: &ProofTree,
    selection: &Selection,
    plan: &TheoremPlan,
    chosen: &ChosenAlternative,
) -> BTreeSet<ObligationIdx> {
    let Some(alternative) = plan.alternatives.get(chosen.alternative) else {
        return BTreeSet::new();
    };
    let id = |obligation_idx: ObligationIdx| &tree.obligations[obligation_idx].id;
    let is_selected = |idx: &ObligationIdx| selection.selects(id(*idx), Some(&plan.name));
    let mut selected: BTreeSet<ObligationIdx> =
        alternative.obligations_with(&chosen.candidates).filter(is_selected).collect();
    if alternative.obligations_with(&chosen.candidates).all(|idx| selected.contains(&idx)) {
        return selected;
    }
    let in_alternatives: BTreeSet<ObligationIdx> =
        plan.alternatives.iter().flat_map(Alternative::all_obligations).collect();
    let helpers = tree.obligations.iter_enumerated().filter(|(idx, obligation)| {
        obligation.kind != ObligationKind::Vacuity
            && !in_alternatives.contains(idx)
            && selection.selects(&obligation.id, None)
            && root_node(tree, obligation.node) == root_node(tree, plan.node)
    });
    selected.extend(helpers.map(|(idx, _)| idx));
    selected
}

/// Whether all obligations of a theorem's chosen alternative are selected.
pub fn is_fully_selected(
    tree: &ProofTree,
    selection: &Selection,
    plan: &TheoremPlan,
    chosen: &ChosenAlternative,
) -> bool {
    let is_selected = |idx: ObligationIdx| selection.selects(&tree.obligations[idx].id, Some(&plan.name));
    plan.alternatives
        .get(chosen.alternative)
        .is_none_or(|it| it.obligations_with(&chosen.candidates).all(is_selected))
}

/// The obligations that the chosen alternative requires. Continuity lemmas count only where a proof uses them,
/// unless individual obligations were selected, in which case all selected ones count.
pub fn required_obligations(
    tree: &ProofTree,
    selection: &Selection,
    plan: &TheoremPlan,
    chosen: &ChosenAlternative,
) -> BTreeSet<ObligationIdx> {
    let mut required = selected_obligations(tree, selection, plan, chosen);
    if is_fully_selected(tree, selection, plan, chosen) {
        required.retain(|idx| !matches!(tree.obligations[*idx].kind, ObligationKind::Continuity { .. }));
    }
    required
}

/// Whether an obligation that a proof uses may be attempted, because it or its whole theorem is selected.
/// Continuity lemmas, lemmas about recursions and auxiliary invariants are conjectured by the prover and may be false,
/// so they are always attempted when used.
pub fn is_selected_with_owner(
    decomposition: &Decomposition,
    selection: &Selection,
    obligation_idx: ObligationIdx,
) -> bool {
    let tree = &decomposition.tree;
    let root = root_node(tree, tree.obligations[obligation_idx].node);
    let owner = tree.theorems.iter().find(|plan| root_node(tree, plan.node) == root);
    is_selected_in(tree, selection, owner, obligation_idx)
}

/// Like [`is_selected_with_owner`], given the plan that the obligation belongs to.
pub(crate) fn is_selected_in(
    tree: &ProofTree,
    selection: &Selection,
    owner: Option<&TheoremPlan>,
    obligation_idx: ObligationIdx,
) -> bool {
    let obligation = &tree.obligations[obligation_idx];
    let is_auxiliary = tree.generated_invariants.iter().any(|found| {
        found.whole == obligation_idx
            || found.conjuncts.iter().any(|it| it.obligations.contains(&obligation_idx))
    });
    if is_auxiliary
        || matches!(
            obligation.kind,
            ObligationKind::Termination { .. }
                | ObligationKind::Postcondition { .. }
                | ObligationKind::Continuity { .. }
        )
    {
        return true;
    }
    // The well-definedness of an assumption belongs to every theorem that uses the assumption.
    if owner.is_none() && obligation.undefined.is_some() {
        return true;
    }
    let name = owner.map(|plan| plan.name.as_str());
    let is_helper = || {
        !owner
            .iter()
            .flat_map(|plan| &plan.alternatives)
            .any(|it| it.all_obligations().any(|idx| idx == obligation_idx))
    };
    selection.selects(&obligation.id, name) || (selection.may_use(&obligation.id, name) && is_helper())
}

/// The root of the subtree that contains `node`.
pub fn root_node(tree: &ProofTree, mut node: NodeId) -> NodeId {
    while let Some(parent) = tree.nodes[node].parent {
        node = parent;
    }
    node
}
