//! Describes counterexamples to induction for reports, and justifies each inferred conjunct with one that only
//! this conjunct excludes.

use eval::successors::Stepper;

use crate::choose::Chooser;
use crate::counterexamples::{Goal, Path};
use crate::pool::CandidateId;
use crate::result::{Falsified, InductionFailure};
use crate::states::Explorer;

/// Finds the justification for the conjunct at `position`. Each conjunct is a group of merged candidates, and
/// `describe` names a goal that is not among them.
pub(crate) fn justify_conjunct(
    explorer: Explorer<'_>,
    chooser: &mut Chooser<'_>,
    conjuncts: &[Vec<CandidateId>],
    position: usize,
    describe: &dyn Fn(Goal) -> Falsified,
) -> Option<InductionFailure> {
    let (mut held, goals) = chooser.proof_graph();
    held.retain(|id| !conjuncts[position].contains(id));
    goals.into_iter().find_map(|goal| {
        let own = conjuncts.iter().position(|group| group.iter().any(|id| goal == Goal::Candidate(*id)));
        let path = chooser.known_counterexample(goal, &held).filter(|_| own != Some(position))?;
        induction_failure(explorer, chooser, path, own.map_or_else(|| describe(goal), Falsified::Conjunct))
    })
}

/// Describes the last step of a path.
pub(crate) fn induction_failure(
    explorer: Explorer<'_>,
    chooser: &Chooser<'_>,
    mut path: Path,
    falsified: Falsified,
) -> Option<InductionFailure> {
    let (instance, before) = (chooser.pool.instance(path.instance), path.states.pop()?);
    let label = match &path.after {
        Some(after) => {
            let steps = explorer.sampling_steps;
            Some(steps.label(&Stepper::new(steps, instance).step_to(&before, after)?))
        }
        None => None,
    };
    let after = path.after.unwrap_or_else(|| before.clone());
    Some(InductionFailure { falsified, label, instance: instance.clone(), before, after, variables: None })
}
