//! Justifies each inferred conjunct with a counterexample to induction that only this conjunct excludes.

use eval::successors::{SpecPlan, Stepper};
use refute::StepExample;

use crate::choose::{Chooser, Goal};
use crate::pool::CandidateId;
use crate::result::{Falsified, InductionFailure};
use crate::states::InstanceSet;

/// Finds the justification for the conjunct at `position`. Each conjunct is a group of merged candidates, and
/// `claim` maps the index of a property to its name.
pub(crate) fn justify_conjunct(
    chooser: &mut Chooser<'_>,
    conjuncts: &[Vec<CandidateId>],
    position: usize,
    steps: &SpecPlan<'_>,
    instances: &InstanceSet,
    claim: &dyn Fn(usize) -> String,
) -> Option<InductionFailure> {
    let others = || conjuncts.iter().enumerate().filter(|(other, _)| *other != position);
    let held: Vec<CandidateId> = others().flat_map(|(_, group)| group.iter().copied()).collect();
    let claims = chooser.claims().enumerate().map(|(at, goal)| (goal, Falsified::Claim(claim(at))));
    let rest = others().flat_map(|(other, group)| {
        group.iter().map(move |candidate| (Goal::Candidate(*candidate), Falsified::Conjunct(other)))
    });
    claims.chain(rest).find_map(|(goal, falsified)| {
        chooser.support_of(goal).iter().find(|id| conjuncts[position].contains(id))?;
        find_induction_failure(chooser, goal, falsified, &held, steps, instances)
    })
}

/// Finds a counterexample to induction for a goal, with the candidates in `held` assumed before the step.
pub(crate) fn find_induction_failure(
    chooser: &mut Chooser<'_>,
    goal: Goal,
    broken: Falsified,
    held: &[CandidateId],
    steps: &SpecPlan<'_>,
    instances: &InstanceSet,
) -> Option<InductionFailure> {
    let (instance_id, StepExample { before, after, .. }) = chooser.find_counterexample(goal, held)?;
    let instance = &instances.instances[instance_id];
    let label = if chooser.is_after_step(goal) {
        Some(steps.label(&Stepper::new(steps, instance).step_to(&before, &after)?))
    } else {
        None
    };
    Some(InductionFailure { falsified: broken, label, instance: instance.clone(), before, after })
}
