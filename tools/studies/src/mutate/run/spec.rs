//! Finds the final properties of the original spec, which are an input of mutant generation.

use audit::run::Run;
use problem::proof::GoalKind;
use vcgen::obligation::ObligationKind;

/// The indices of the root module's final properties: theorems that no other theorem uses and that are not
/// themselves proved by induction. They are the purpose of the spec.
pub(super) fn final_property_indices(run: &Run) -> Vec<usize> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return Vec::new();
    };
    let plans = &decomposition.tree.theorems;
    let verdicts = &proof.verdicts.theorems;
    let is_used = |name: &str| verdicts.iter().any(|verdict| verdict.uses.contains(name));
    let roots = plans.iter().zip(verdicts).filter(|(plan, _)| plan.root).enumerate();
    let ends = roots.filter(|(_, (plan, verdict))| {
        let is_induction = verdict.alternative.is_some_and(|idx| {
            plan.alternatives[idx].all_obligations().any(|obligation_idx| {
                match &decomposition.tree.obligations[obligation_idx].kind {
                    ObligationKind::Initiation | ObligationKind::Consecution { .. } => true,
                    ObligationKind::Continuity { .. }
                    | ObligationKind::Implication
                    | ObligationKind::Induction
                    | ObligationKind::Simulation { .. }
                    | ObligationKind::Termination { .. }
                    | ObligationKind::Postcondition { .. }
                    | ObligationKind::Vacuity => false,
                }
            })
        });
        let is_stepwise = proof
            .verdicts
            .kernel
            .goals_of(plan.fact)
            .any(|it| matches!(it.goal.kind, GoalKind::Initial | GoalKind::Step(_)));
        !is_used(&plan.name) && !is_induction && !is_stepwise
    });
    ends.map(|(theorem_idx, _)| theorem_idx).collect()
}
