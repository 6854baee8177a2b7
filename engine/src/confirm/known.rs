//! The proofs that the kernel has found itself, and so need not check again.

use std::collections::{BTreeMap, BTreeSet};

use audit::assumptions::added_assumptions;
use audit::run::Run;
use lang::typed::{Fact, FactKind};
use problem::written::WrittenProofs;
use verdict::confirmation::{Confirmation, TheoremConfirmation};

/// Marks the theorems that the kernel has proved during the search, or by their written steps, as confirmed.
pub(super) fn add_known_proofs(run: &Run, confirmation: &mut Confirmation, has_untyped: bool) {
    let proved = crate::confirm::proved_theorems(run);
    let by_steps = run
        .ledger
        .written()
        .map_or_default(WrittenProofs::confirmed_theorems)
        .into_iter()
        .map(|(name, _)| name);
    let by_steps: BTreeSet<String> =
        by_steps.filter(|name| proved.iter().any(|it| run.name(*it) == name)).collect();
    let untyped = if has_untyped { confirmed_by_construction(run) } else { BTreeMap::new() };
    // The kernel's searches leave out a theorem that shares its name, so such a name would stand for another one.
    let is_unique = |name: &String| {
        run.problem.typed.iter().flat_map(|it| &it.facts).filter(|it| it.name == *name).count() == 1
    };

    for theorem in confirmation.theorems.iter_mut().filter(|it| is_unique(&it.name)) {
        if let Some(proof) = untyped.get(&theorem.name).filter(|_| theorem.outcome.is_err()) {
            theorem.outcome = Ok(Vec::new());
            confirmation.n_goals += proof.goals.len();
            for added in added_assumptions(run).filter(|it| proof.assumptions.contains(&it.statement)) {
                let text = format!("ASSUME {}", added.statement);
                confirmation.assumptions.extend((!confirmation.assumptions.contains(&text)).then_some(text));
            }
        }
        if by_steps.contains(&theorem.name) {
            theorem.outcome = Ok(theorem.outcome.clone().unwrap_or_default());
            let leaves = run.checked_leaves().iter();
            confirmation.n_goals +=
                leaves.filter(|it| it.theorem == theorem.name && it.answer.holds()).count();
        }
    }
}

/// Marks the theorems as confirmed whose written proofs are complete, and cite only assumptions and confirmed theorems.
///
/// Sound: the kernel has checked each step, and has confirmed each cited theorem as it is written, without type premises.
/// Those theorems come earlier, and a theorem that is marked here does not count as cited, so there is no cycle.
pub(super) fn add_corollaries(run: &Run, confirmation: &mut Confirmation) {
    let Some(facts) = run.problem.typed.as_ref().map(|it| &it.facts) else { return };
    let Some(written) = run.ledger.written().filter(|written| !written.has_replaced_definitions) else {
        return;
    };
    let is_unique = |name: &str| facts.iter().filter(|it| it.name == name).count() == 1;
    let holds = |fact: &usize| {
        let Fact { name, kind, .. } = &facts[*fact];
        let has_no_premise = |it: &TheoremConfirmation| it.outcome.as_ref().is_ok_and(Vec::is_empty);
        *kind != FactKind::Theorem || (is_unique(name) && confirmation.named(name).any(has_no_premise))
    };

    let proofs =
        crate::confirm::proved_theorems(run).into_iter().filter_map(|theorem| written.theorems.get(&theorem));
    let complete = proofs.filter(|it| {
        it.gaps.is_empty() && !it.has_state_lemma && is_unique(&it.name) && it.facts.iter().all(holds)
    });
    let names: Vec<&String> = complete.map(|it| &it.name).collect();
    for theorem in
        confirmation.theorems.iter_mut().filter(|it| it.outcome.is_err() && names.contains(&&it.name))
    {
        theorem.outcome = Ok(Vec::new());
    }
}

/// The kernel's own proofs, by theorem, as far as they assume no more than the report says of that theorem.
pub(super) fn confirmed_by_construction(run: &Run) -> BTreeMap<&String, &untyped::Proof> {
    let Some(typed) = &run.problem.typed else { return BTreeMap::new() };
    let is_reported = |theorem: usize, name: &String| {
        let is_implicit = typed.implicit_assumptions.iter().any(|it| it.statement == *name);
        let is_written =
            !is_implicit && typed.facts.iter().any(|it| it.kind != FactKind::Theorem && it.name == *name);
        is_written || added_assumptions(run).any(|it| it.statement == *name && it.theorems.contains(&theorem))
    };
    let reported: BTreeSet<usize> =
        run.proved_theorems().filter(|theorem| run.kernel_proof(*theorem).is_some()).collect();
    let confirmed = run.ledger.inductions().filter(|(theorem, proof)| {
        reported.contains(theorem) || proof.assumptions.iter().all(|used| is_reported(*theorem, used))
    });
    confirmed.map(|(theorem, proof)| (&typed.facts[theorem].name, proof)).collect()
}
