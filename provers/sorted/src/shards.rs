//! Assigns the obligations of a proof to shards.
//!
//! Invariants: every obligation belongs to one shard, the same on every machine. A choice that depends on the
//! results of other obligations (which of its alternative proofs a theorem uses, which abstract step a branch
//! of an action simulates) is made within one shard.

use std::collections::{BTreeMap, BTreeSet};

use problem::select::Selection;
use problem::shard::Shards;
use vcgen::obligation::{Alternative, ObligationIdx, ProofTree, TheoremPlan};

/// A selection whose shards have their obligations. Until then, the shards are empty.
pub fn assign(selection: &Selection, tree: &ProofTree) -> Selection {
    selection.with_shard_ids(|shards| ids(shards, tree, true))
}

/// The ids of the obligations in some shards, or else in the others, vacuity checks included. Helper lemmas, which the
/// prover conjectures, belong to no alternative of a theorem and so to no shard: they are attempted wherever they are used.
pub fn ids(shards: &Shards, tree: &ProofTree, is_included: bool) -> BTreeSet<String> {
    let wanted = shard_groups(tree).into_iter().filter(|(_, group)| shards.has(group) == is_included);
    wanted.map(|(obligation_idx, _)| tree.obligations[obligation_idx].id.clone()).collect()
}

/// The name that is hashed to assign each obligation to a shard. An obligation that is a fallback for another
/// has the same name as that one.
fn shard_groups(tree: &ProofTree) -> BTreeMap<ObligationIdx, String> {
    let mut groups = BTreeMap::new();
    for plan in &tree.theorems {
        group_theorem(tree, plan, &mut groups);
    }
    for check in &tree.vacuity {
        groups.insert(check.obligation, tree.obligations[check.obligation].id.clone());
    }
    groups
}

fn group_theorem(tree: &ProofTree, plan: &TheoremPlan, groups: &mut BTreeMap<ObligationIdx, String>) {
    let by_itself = |idx: &ObligationIdx| (*idx, tree.obligations[*idx].id.clone());
    let [alternative] = plan.alternatives.as_slice() else {
        let all = plan.alternatives.iter().flat_map(Alternative::all_obligations);
        groups.extend(all.map(|idx| (idx, plan.name.clone())));
        return;
    };
    groups.extend(alternative.obligations.iter().map(by_itself));
    for part in &alternative.parts {
        let name = format!("{} {}", plan.name, part.branch);
        let all = part.candidates.iter().flat_map(|candidate| &candidate.obligations);
        groups.extend(all.map(|idx| (*idx, name.clone())));
    }
}
