//! Justifies each inferred conjunct with a counterexample to induction that only this conjunct excludes.

use eval::successors::{Stepper, Steps};
use refute::Case;

use crate::answer::{Broken, Need};
use crate::choose::{Chooser, Goal};
use crate::pool::CandidateId;
use crate::states::Worlds;

/// Finds the justification for the conjunct at `position`. Each conjunct is a group of merged candidates, and
/// `claim` maps the index of a property to its name.
pub(crate) fn need(
    chooser: &mut Chooser<'_>,
    (conjuncts, position): (&[Vec<CandidateId>], usize),
    (steps, worlds): (&Steps<'_>, &Worlds),
    claim: &dyn Fn(usize) -> String,
) -> Option<Need> {
    let others = || conjuncts.iter().enumerate().filter(|(other, _)| *other != position);
    let held: Vec<CandidateId> = others().flat_map(|(_, own)| own.iter().copied()).collect();
    let claims = chooser.claims().enumerate().map(|(at, goal)| (goal, Broken::Claim(claim(at))));
    let rest = others().flat_map(|(other, own)| {
        own.iter().map(move |candidate| (Goal::Candidate(*candidate), Broken::Conjunct(other)))
    });
    claims.chain(rest).find_map(|(goal, broken)| {
        chooser.rests_on(goal).iter().find(|id| conjuncts[position].contains(id))?;
        breach(chooser, (goal, broken), &held, (steps, worlds))
    })
}

/// Finds a counterexample to induction for a goal, with the candidates in `held` assumed before the step.
pub(crate) fn breach(
    chooser: &mut Chooser<'_>,
    (goal, broken): (Goal, Broken),
    held: &[CandidateId],
    (steps, worlds): (&Steps<'_>, &Worlds),
) -> Option<Need> {
    let (world, Case { before, after, .. }) = chooser.breach(goal, held)?;
    let instance = &worlds.instances[world];
    let label = if chooser.is_after_step(goal) {
        Some(steps.label(&Stepper::new(steps, instance).step_to(&before, &after)?))
    } else {
        None
    };
    Some(Need { broken, label, instance: instance.clone(), before, after })
}
