//! Searches for violations that need many processes or large numbers, by random walks on enlargements of the
//! configured model. No invariant would help with such a theorem, and the search for one would use up the run.
//!
//! Soundness: the evaluator confirms the assumptions and the whole trace.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;

use eval::instance::Instance;
use eval::search::{Confirmation, Predicate, SearchTask, Swarm, confirm_trace, conjuncts};
use eval::specification::{SafetySpec, invariance_claim};
use eval::successors::SpecPlan;
use lang::typed::Module;
use refute::Deadline;

use super::ViolatingTrace;
use super::reachability::record_violation;
use super::search::{Refuter, SearchLimits, Searches, Target, unproved_targets};
use crate::verdict::Verdicts;

/// The size of the largest sets, and the largest increase of a number.
const LARGEST: u8 = 12;
/// The number of states that the walks visit in one instance.
const N_STATES: usize = 600;
/// As a backstop, the processor time of `--search` is divided by these: for one instance, and for all theorems.
const INSTANCE_DIVISOR: u32 = 50;
const TOTAL_DIVISOR: u32 = 10;

/// The ways to enlarge an instance. Numbers come last, because a proof can fix them but not the sets.
const ENLARGEMENTS: [fn(&Instance, u8) -> Instance; 2] = [
    |instance, size| instance.with_larger_sets(size.into()),
    |instance, size| instance.with_larger_numbers(size.into()),
];

impl Refuter<'_> {
    /// Refutes the unproved invariants that walks on large instances violate.
    pub(crate) fn refute_on_large_instances(&self, searches: &mut Searches, verdicts: &Verdicts) {
        let module = self.module;
        let Some(configured) = self.front.model.as_ref().and_then(|model| model.similar_instance(module))
        else {
            return;
        };
        let targets = unproved_targets(self.decomposition, verdicts);
        let deadline = Deadline::after(self.limits.time / TOTAL_DIVISOR);
        for fact in targets.iter().map(|it| it.fact).collect::<BTreeSet<_>>() {
            let own: Vec<&Target<'_>> = targets.iter().filter(|it| it.fact == fact).collect();
            let is_refuted =
                own.iter().any(|it| searches.refutation(it.claim).is_some_and(|it| it.refutes_theorem));
            let theorem = &module.facts[fact];
            let Some(claim) =
                invariance_claim(module, theorem).filter(|_| !is_refuted && !deadline.is_past())
            else {
                continue;
            };
            let parts = claim.invariants.iter().flat_map(|formula| conjuncts(module, &theorem.name, formula));
            let predicates: Vec<Predicate> = parts.collect();
            let violation = ENLARGEMENTS.iter().find_map(|enlarge| {
                let search = |size| {
                    let instance = Some(enlarge(&configured, size)).filter(|it| *it != configured)?;
                    walk(module, &claim.spec, instance, &predicates, self.limits)
                };
                let large = search(LARGEST)?;
                (1..LARGEST).find_map(search).or(Some(large))
            });
            if let Some(violation) = violation {
                tracing::debug!(theorem = theorem.name, "violated on a large instance");
                searches.has_large_violation = true;
                record_violation(self, searches, &own, &violation);
                self.announce(searches, &own);
            }
        }
    }
}

/// A confirmed trace to a state that falsifies a predicate, if the walks find one.
fn walk(
    module: &Module,
    spec: &SafetySpec,
    instance: Instance,
    predicates: &[Predicate],
    limits: SearchLimits<'_>,
) -> Option<ViolatingTrace> {
    let deadline = Deadline::after(limits.time / INSTANCE_DIVISOR);
    let is_over = || deadline.is_past() || limits.stop.load(Ordering::Relaxed);
    instance.satisfies_assumptions(module, &is_over).filter(|holds| *holds)?;
    let steps = SpecPlan::new(module, spec);
    let task = SearchTask { steps: &steps, instance: &instance, predicates };
    let mut swarm = Swarm::new(task, 0);
    let mut n_checked = 0;
    let (position, predicate) = loop {
        swarm.grow(n_checked + 1, &is_over);
        let new = n_checked..swarm.states().len();
        if new.is_empty() || n_checked >= N_STATES {
            return None;
        }
        n_checked = new.end;
        if let Some(found) = new.into_iter().find_map(|at| Some((at, swarm.false_predicate(at, &is_over)?))) {
            break found;
        }
    };
    let trace = swarm.trace(position)?;
    let is_confirmed =
        matches!(confirm_trace(task, spec, &trace, &predicates[predicate]), Confirmation::Confirmed);
    drop(swarm);
    is_confirmed.then_some(ViolatingTrace { instance, is_other_instance: false, trace })
}
