//! Searches for traces that violate a theorem when the single-step search refuted none of its obligations. A
//! wrong protocol often goes wrong with two elements of each sort, where the state space is small.
//!
//! Soundness: the evaluator confirms the whole trace, from an initial state through steps of the
//! specification to a state that violates the theorem. Other theorems may be false along the trace, in which
//! case they are not proved.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;
use std::time::Duration;

use eval::behaviour;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::replay::{Counterexample, Subject};
use eval::search::conjuncts;
use lang::typed::Module;
use refute::Question;

use super::seek::{Failed, Seeking, natural, reach_on};
use super::{Behaviour, Found, Reach, Refutation, Search};

/// The time budget for all theorems together.
const TIME: Duration = Duration::from_secs(3);

/// Searches for a violating trace for each theorem without a counterexample, and marks as refuted the
/// obligations that the end of the trace falsifies.
pub(super) fn look(
    typed: &Module,
    (failed, questions): (&[Failed<'_>], &[Question<'_>]),
    searches: &mut BTreeMap<usize, Search>,
    seeking: Seeking<'_>,
) {
    let mut open: BTreeSet<usize> = failed.iter().map(|failed| failed.fact).collect();
    for (position, search) in &*searches {
        if matches!(search.found, Found::Refuted(_)) {
            open.remove(&failed[*position].fact);
        }
    }
    if open.is_empty() {
        return;
    }
    let Some(instance) = natural(typed, seeking.stop) else { return };
    let time = TIME / u32::try_from(open.len()).unwrap_or(u32::MAX);
    for fact in open {
        if seeking.stop.load(Ordering::Relaxed) {
            break;
        }
        let theorem = &typed.facts[fact];
        let Some(claim) = behaviour::claim(typed, theorem) else { continue };
        let parts = claim.invariants.iter().flat_map(|formula| conjuncts(typed, &theorem.name, formula));
        let reach =
            reach_on(typed, &claim.behaviour, &instance, &parts.collect::<Vec<_>>(), (time, seeking.stop));
        let Reach::Violated(behaviour) = reach else { continue };
        for (position, search) in &mut *searches {
            let own = &failed[*position];
            if own.fact == fact
                && let Some(counterexample) = breaks(own, &questions[*position], &behaviour)
            {
                let reach = Some(Reach::Violated(behaviour.clone()));
                let refutation = Refutation { counterexample, reach, is_of_theorem: true };
                search.found = Found::Refuted(Box::new(refutation));
            }
        }
    }
}

/// The last step of a trace (for initiation, its only state), if it is a counterexample to this obligation.
fn breaks(failed: &Failed<'_>, question: &Question<'_>, behaviour: &Behaviour) -> Option<Counterexample> {
    let Behaviour { instance, trace, .. } = behaviour;
    let (before, after) = match (failed.subject, trace.states.as_slice()) {
        (Subject::Initiation, [only]) => (only, None),
        (Subject::Consecution, [.., before, after]) => (before, Some(after)),
        _ => return None,
    };
    let evaluator = Evaluator::new(question.module, instance, Bounds::Strict);
    let at = Moment { now: Some(before), next: after };
    let is_its_step = question.step.as_ref().is_none_or(|step| evaluator.formula(step, at) == Ok(true));
    if !is_its_step || evaluator.formula(&question.goal, at) != Ok(false) {
        return None;
    }
    Some(Counterexample { instance: instance.clone(), before: Some(before.clone()), after: after.cloned() })
}
