//! Describes the auxiliary invariants of the kernel's proofs.

use std::collections::BTreeSet;

use indexmap::IndexMap;
use infer::Protocol;
use kernel::certificate::Origin;
use problem::ledger::reported::KernelProofs;

use super::{AuxiliaryInvariant, ConjunctKind, inferred_note};
use crate::search::prover::Prover;

/// One invariant for each specification whose untyped proofs infer something. Adds the notes that list them.
pub(super) fn describe(
    prover: &Prover<'_>,
    kernel: &KernelProofs,
    notes: &mut Vec<String>,
) -> Vec<AuxiliaryInvariant> {
    let (pool, mut by_specification) = (&prover.pool, IndexMap::<_, (Vec<String>, IndexMap<_, _>)>::new());
    for (goal, proof) in pool
        .goals
        .ids()
        .filter_map(|goal| Some((goal, kernel.of(pool.goals[goal].fact)?.induction.as_ref()?)))
    {
        let protocol =
            Protocol::of_theorem(&pool.decomposition.program.module, pool.goals[goal].fact, &BTreeSet::new());
        let Some(protocol) = protocol.filter(|_| proof.lemmas.iter().any(|it| it.inferred().is_some()))
        else {
            continue;
        };

        let (users, conjuncts) = by_specification.entry(protocol.name).or_default();
        users.push(pool.name(goal).to_owned());
        conjuncts.extend(proof.lemmas.iter().filter_map(|it| match &it.of {
            Origin::Theorem(_) => None,
            Origin::Conjunction(name) => Some((name.clone(), ConjunctKind::Stated)),
            Origin::Formula(text) if it.is_type => Some((text.clone(), ConjunctKind::Type)),
            Origin::Formula(text) => Some((text.clone(), ConjunctKind::Learned)),
        }));
    }

    let mut invariants = Vec::new();
    for (specification, (users, mut conjuncts)) in by_specification {
        conjuncts.sort_by_cached_key(|_, kind| *kind == ConjunctKind::Learned);
        let inferred = conjuncts.iter().filter(|(_, kind)| **kind != ConjunctKind::Stated);
        notes.push(inferred_note(pool, &users, inferred.map(|(text, _)| text)));
        invariants.push(AuxiliaryInvariant { specification, conjuncts: Vec::from_iter(conjuncts) });
    }
    invariants
}
