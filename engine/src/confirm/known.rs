//! The proofs that the kernel has found itself, and so need not check again.

use std::collections::{BTreeMap, BTreeSet};

use lang::typed::{Fact, FactKind};
use vcgen::decompose::BY_DEFINED_STEPS;
use verdict::confirmation::{Confirmation, TheoremConfirmation};
use verdict::theorem::TheoremStatus;

use crate::assumptions::added_assumptions;
use crate::driver::Run;

/// Marks the theorems that the kernel has proved during the search, or by their written steps, as confirmed.
pub(super) fn add_known_proofs(run: &Run, confirmation: &mut Confirmation, has_untyped: bool) {
    let proved = super::proved_theorems(run);
    let by_steps = run.front.confirmed_by_steps().into_iter().map(|(name, _)| name);
    let by_steps: BTreeSet<String> =
        by_steps.filter(|name| proved.iter().any(|it| it.name == *name)).collect();
    let untyped = if has_untyped { run.confirmed_by_construction() } else { BTreeMap::new() };
    // The kernel's searches leave out a theorem that shares its name, so such a name would stand for another one.
    let is_unique = |name: &String| {
        run.front.typed.iter().flat_map(|it| &it.facts).filter(|it| it.name == *name).count() == 1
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
            let leaves = run.front.checked_leaves().iter();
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
    let Some(facts) = run.front.typed.as_ref().map(|it| &it.facts) else { return };
    if run.front.has_replaced_definitions() {
        return;
    }
    let is_unique = |name: &str| facts.iter().filter(|it| it.name == name).count() == 1;
    let holds = |fact: &usize| {
        let Fact { name, kind, .. } = &facts[*fact];
        let has_no_premise = |it: &TheoremConfirmation| it.outcome.as_ref().is_ok_and(Vec::is_empty);
        *kind != FactKind::Theorem || (is_unique(name) && confirmation.named(name).any(has_no_premise))
    };

    let proofs =
        super::proved_theorems(run).into_iter().filter_map(|plan| run.front.written_proof(plan.fact));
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

impl Run {
    /// The names of the theorems that only the kernel has proved.
    pub fn untyped_theorems(&self) -> Vec<String> {
        let plans = self.front.decomposition.iter().flat_map(|it| &it.tree.theorems);
        let verdicts = self.proof.iter().flat_map(|it| &it.verdicts.theorems);
        let proved =
            plans.zip(verdicts).filter(|(_, it)| it.status == TheoremStatus::Proved).map(|(plan, _)| plan);
        proved.filter(|plan| plan.is_untyped()).map(|it| it.name.clone()).collect()
    }

    /// Those, and the lemmas with written proofs of which the sorted prover has only shown the definedness.
    pub fn kernel_theorems(&self) -> BTreeSet<String> {
        let mut names = BTreeSet::from_iter(self.untyped_theorems());
        for plan in self.front.decomposition.iter().flat_map(|decomposition| &decomposition.tree.theorems) {
            if plan.alternatives.iter().any(|alternative| alternative.name == BY_DEFINED_STEPS) {
                names.insert(plan.name.clone());
            }
        }
        names
    }

    /// The kernel's own proofs, by theorem, as far as they assume no more than the report says of that theorem.
    pub(crate) fn confirmed_by_construction(&self) -> BTreeMap<&String, &untyped::Proof> {
        let Some((proof, typed)) = self.proof.as_ref().zip(self.front.typed.as_ref()) else {
            return BTreeMap::new();
        };
        let is_reported = |theorem: &String, name: &String| {
            let is_implicit = typed.implicit_assumptions.iter().any(|it| it.statement == *name);
            let is_written =
                !is_implicit && typed.facts.iter().any(|it| it.kind != FactKind::Theorem && it.name == *name);
            let mut dependents =
                added_assumptions(self).filter(|it| it.statement == *name).flat_map(|it| &it.theorems);
            is_written || dependents.any(|it| typed.facts[*it].name == *theorem)
        };

        let reported = self.untyped_theorems();
        let all = proof.findings.untyped.iter();
        all.filter(|(name, it)| {
            reported.contains(name) || it.assumptions.iter().all(|used| is_reported(name, used))
        })
        .collect()
    }
}
