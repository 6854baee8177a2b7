//! The results for the theorems of a run.

use std::collections::BTreeSet;

use audit::run::{Proof, Run};
use audit::scope::Scopes;
use audit::statuses::checks::{CheckKind, Failure};
use audit::statuses::{ObligationVerdict, TheoremVerdict};
use indexmap::IndexSet;
use lang::ids::Id;
use project::load::is_standard_file;
use vcgen::decompose::{BY_MODEL_CHECK, Decomposition};
use vcgen::obligation::{ObligationIdx, TheoremPlan, VacuitySubject};
use verdict::record::Emptiness;
use verdict::theorem::{Prover, Theorem};

use super::model::{model, result_in_model};
use super::obligations::goal_number;

/// All theorems, in order.
pub(super) fn all(run: &Run, proof: &Proof, decomposition: &Decomposition) -> Vec<Theorem> {
    let (scopes, of_kernel) = (Scopes::of(run), proved_alone(run));
    let theorem = |(plan, verdict): (&TheoremPlan, &TheoremVerdict)| {
        let method = proof.verdicts.method(plan, verdict).map(str::to_owned);
        let goals = || verdict.goals.iter().map(|goal| goal_number(&decomposition.tree, *goal));
        let wider = run.wider().iter().find(|it| it.theorems.contains(&plan.name)).map(|it| &it.run);
        let simulated = simulated_steps(proof, plan, verdict).into_iter();
        Theorem {
            name: plan.name.clone(),
            span: plan.span,
            status: verdict.status.clone(),
            is_of_library: !plan.root && is_standard_file(&run.problem.library, plan.span.file),
            is_configured: run.problem.model.as_ref().is_some_and(|it| it.is_configured(&plan.name)),
            prover: match method.as_deref() {
                Some(BY_MODEL_CHECK) if wider.is_none() => Prover::Search,
                _ if of_kernel.contains(&plan.name) => Prover::Kernel,
                _ => Prover::Sorted,
            },
            method,
            scope: scopes.as_ref().and_then(|it| it.of_theorem(plan.fact)),
            wider: wider.and_then(|run| Some(model(&run.problem, run.model.as_ref()?))),
            in_model: result_in_model(run, plan, &verdict.status),
            tried: verdict.tried.iter().map(|idx| idx.index()).chain(goals()).collect(),
            needed: verdict.needed.iter().map(|idx| idx.index()).chain(goals()).collect(),
            uses: verdict.uses.clone(),
            simulates: simulated.map(|(action, step)| (action.to_owned(), step.to_owned())).collect(),
            argument: liveness_argument(decomposition, plan).into_iter().map(str::to_owned).collect(),
            n_hints: plan.hints,
            is_omitted: plan.omitted,
            is_root: plan.root,
        }
    };
    decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems).map(theorem).collect()
}

/// The names of the theorems whose reported proofs are the kernel's own.
fn proved_alone(run: &Run) -> BTreeSet<String> {
    let mut names = run.kernel_theorems();
    for wider in run.wider() {
        names.retain(|name| !wider.theorems.contains(name));
        names.extend(wider.run.kernel_theorems().intersection(&wider.theorems).cloned());
    }
    names
}

/// The proof of a liveness theorem in words, line by line. It is valid if the theorem is proved.
pub fn liveness_argument<'a>(decomposition: &'a Decomposition, plan: &TheoremPlan) -> Vec<&'a str> {
    let goals = decomposition.tree.liveness.iter().filter(|goal| goal.id.0 == plan.fact);
    goals.flat_map(|goal| &goal.derivation).flat_map(|it| &it.lines).map(String::as_str).collect()
}

/// For a refinement, pairs each action with the abstract step that it is proved to simulate.
pub fn simulated_steps<'a>(
    proof: &Proof,
    plan: &'a TheoremPlan,
    verdict: &TheoremVerdict,
) -> Vec<(&'a str, &'a str)> {
    let alternative = verdict.alternative.map(|idx| &plan.alternatives[idx]);
    let parts = alternative.into_iter().flat_map(|alternative| &alternative.parts).zip(&verdict.candidates);
    let candidates = parts.filter_map(|(part, candidate)| Some((part, part.candidates.get(*candidate)?)));
    let is_proved = |idx: &ObligationIdx| {
        matches!(proof.verdicts.obligations.get(idx), Some(ObligationVerdict::Proved(_)))
    };
    candidates
        .filter(|(_, candidate)| candidate.obligations.iter().all(is_proved))
        .map(|(part, candidate)| (part.branch.as_str(), candidate.name.as_str()))
        .collect()
}

/// Why theorems are vacuous, if any are.
pub(super) fn emptiness(run: &Run, proof: &Proof) -> Emptiness {
    match dead_actions(run, proof) {
        Some(names) => Emptiness::DeadActions(names),
        None if is_vacuous_by(proof, CheckKind::InitialState) => Emptiness::NoInitialState,
        None if proof.contradictions.is_empty() && is_vacuous_by(proof, CheckKind::Fairness) => {
            Emptiness::NoFairBehavior
        }
        None => Emptiness::Contradiction,
    }
}

/// Whether a side check of this kind has found a theorem vacuous.
fn is_vacuous_by(proof: &Proof, kind: CheckKind) -> bool {
    proof
        .verdicts
        .failures()
        .any(|(check, failure)| check.kind == kind && matches!(failure, Failure::Vacuous(_)))
}

/// The names of the actions that are never enabled, unless there is another contradiction.
fn dead_actions(run: &Run, proof: &Proof) -> Option<Vec<String>> {
    let mut names = IndexSet::new();
    for check in &run.decomposition.as_ref()?.tree.vacuity {
        match (proof.contradictions.get(&check.obligation), &check.subject) {
            (None, _) => {}
            (Some(found), VacuitySubject::Action { branch, .. }) if found.is_dead_action(check) => {
                names.insert(branch.clone());
            }
            (Some(_), _) => return None,
        }
    }
    (!names.is_empty()).then(|| names.into_iter().collect())
}
