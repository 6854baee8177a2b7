//! Names the theorems from which another is proved.

use std::collections::BTreeSet;

use indexmap::IndexSet;
use lang::typed::alpha::{Key, key};
use problem::proof::Proof;
use untyped::Lemma;
use vcgen::decompose::{DerivationId, FOUND, Leaf};

use crate::answers::Support;
use crate::attempt::Finding;
use crate::search::pool::GoalId;
use crate::search::prover::Prover;

/// The other theorems whose conjuncts the kernel's proof of a theorem uses directly.
pub(super) fn kernel_support(name: &str, proof: &Proof) -> Support {
    let lemmas = || proof.induction.iter().flat_map(|induction| &induction.lemmas);
    let own = || lemmas().filter(|it| it.stated_by().is_some_and(|it| it == name));
    let used = || lemmas().filter(|it| own().any(|own| own.uses.contains(&it.name)));
    let names: IndexSet<&String> = used().filter_map(Lemma::stated_by).filter(|it| *it != name).collect();
    Support {
        names: names.into_iter().cloned().collect(),
        is_inferred: used().any(|it| it.inferred().is_some()),
    }
}

/// The same for a sorted proof.
pub(super) fn support(prover: &mut Prover<'_>, goal: GoalId, proof: DerivationId) -> Support {
    let stated: Vec<(GoalId, Key)> = (prover.pool.goals.ids())
        .flat_map(|other| {
            prover
                .pool
                .subjects(other)
                .into_iter()
                .flat_map(|it| it.conjuncts)
                .map(move |it| (other, key(&it.formula)))
        })
        .collect();
    let owners = |leaf: &Leaf| {
        let wanted = key(&leaf.formula);
        stated.iter().filter(move |(_, it)| *it == wanted).map(|(other, _)| *other)
    };

    let mut obligations = prover.required_obligations(proof);
    for group in &prover.pool.groups {
        let plans =
            prover.pool.derivation(group.derivation).plan.alternatives.iter().flat_map(|it| &it.conjuncts);
        let own = group.conjuncts.iter().zip(plans).filter(|(leaf, _)| owners(leaf).any(|it| it == goal));
        obligations.extend(own.flat_map(|(_, plan)| plan.obligations.iter().copied()));
    }

    let (mut used, mut is_inferred) = (BTreeSet::new(), false);
    for attempt in obligations.iter().filter_map(|idx| prover.pool.attempts.get(idx)) {
        let Finding::Proved { used: labels, .. } = &attempt.finding else { continue };
        for label in labels.iter().map(|label| label.trim_end_matches('\'')) {
            let (first, rest) = label.split_once('.').unwrap_or((label, ""));
            let name = if first.starts_with(FOUND) { rest } else { label };
            let leaves = prover.pool.groups.iter().flat_map(|it| &it.conjuncts).filter(|it| it.name == name);
            is_inferred |= leaves.clone().any(|leaf| owners(leaf).next().is_none());
            used.extend(leaves.flat_map(owners));
            used.extend(prover.pool.goals.ids().filter(|other| prover.pool.name(*other) == first));
        }
    }
    used.remove(&goal);
    Support { names: used.into_iter().map(|other| prover.pool.name(other).to_owned()).collect(), is_inferred }
}
