//! Filters candidate invariants on finite instances, before any solver query.
//!
//! A candidate that is false in a reachable state is no invariant. One that a step falsifies from a state
//! that satisfies all candidates is in no inductive subset. The solver would drop both anyway, at a higher cost.

use std::collections::BTreeMap;
use std::time::Duration;

use budget::Budget;
use budget::stop::Stop;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::Instance;
use eval::replay::Counterexample;
use eval::specification::SafetySpec;
use eval::successors::{SpecPlan, Stepper, formulas};
use eval::value::State;
use lang::typed::{Expr, Module};
use refute::{Gate, StepProblem, StepSolver};
use untyped::inductive_subset::{self, Answer};
use vcgen::decompose::{Leaf, Subject};

/// The number of states of each instance in which a candidate is evaluated.
const N_STATES: usize = 60;
/// The work of all SAT queries about steps, and the conflict budget of each.
const WORK_FOR_STEPS: Duration = Duration::from_millis(500);
const CONFLICTS: u64 = 3_000;
/// The size limit of the circuit for these queries.
const MAX_GATES: usize = 300_000;

/// The samples of a specification.
pub(super) struct Filter<'a> {
    pub(super) module: &'a Module,
    pub(super) subject: &'a Subject,
    /// Instances with reachable states, the most typical first.
    pub(super) samples: Vec<(&'a Instance, Vec<&'a State>)>,
    pub(super) stop: &'a Stop,
}

/// The result of checking the steps of one instance.
#[derive(Default)]
pub(super) struct StepCheck {
    pub(super) dropped: Vec<(Leaf, Counterexample)>,
    /// Whether the check has shown, for each other candidate, that all candidates together preserve it.
    pub(super) is_complete: bool,
}

fn is_false(evaluator: &Evaluator<'_>, candidate: &Leaf, state: &State) -> bool {
    evaluator.formula(&candidate.raw, Moment { now: Some(state), next: None }) == Ok(false)
}

impl Filter<'_> {
    /// Removes and returns the candidates that are false in a sampled state.
    pub(super) fn drop_false(&self, candidates: &mut Vec<Leaf>) -> Vec<Leaf> {
        let (mut dropped, is_over) = (Vec::new(), || self.stop.is_set());
        for (instance, states) in &self.samples {
            let evaluator = Evaluator::new(self.module, instance, Bounds::Strict).until(&is_over);
            let some = || states.iter().step_by(states.len().div_ceil(N_STATES).max(1));
            dropped
                .extend(candidates.extract_if(.., |it| some().any(|state| is_false(&evaluator, it, state))));
        }
        dropped
    }

    /// On one instance, removes and returns the candidates that some step falsifies from a state that
    /// satisfies the `known` invariants, the `types` and all remaining candidates, each with such a step. The
    /// evaluator confirms it. A candidate whose step satisfies all candidates gets that one.
    pub(super) fn drop_not_inductive(
        &self,
        candidates: &mut Vec<Leaf>,
        known: &[Leaf],
        types: &[Leaf],
    ) -> StepCheck {
        let Some((instance, _)) = self.samples.first() else { return StepCheck::default() };
        let spec = SafetySpec { init: self.subject.init.clone(), next: self.subject.next.clone() };
        let ((_, next), plan) = (formulas(self.module, &spec), SpecPlan::new(self.module, &spec));

        let allowance = Budget::new(WORK_FOR_STEPS);
        let is_over = || self.stop.is_set() || allowance.is_exhausted();
        let typing: Vec<Expr> = types.iter().map(|leaf| leaf.raw.clone()).collect();
        let problem = StepProblem {
            module: self.module,
            instance,
            typing: &typing,
            next: &next,
            is_exhaustive: false,
            max_gates: MAX_GATES,
        };
        let mut step = StepSolver::new(&problem, self.stop.flag(), allowance, &is_over);

        let evaluator = Evaluator::new(self.module, instance, Bounds::Bounded);
        let stepper = Stepper::new(&plan, instance);
        // Returns whether no further candidate fails, or `None` if it cannot tell.
        let mut check_once = |held: &[Leaf], failed: &mut BTreeMap<usize, Counterexample>| {
            let mut open: Vec<usize> = (0..held.len()).filter(|at| !failed.contains_key(at)).collect();
            let after: Vec<Gate> = open.iter().map(|at| step.after(&held[*at].raw)).collect();
            let mut assumed = vec![step.is_taken(), !step.all(&after)];
            assumed.extend(held.iter().chain(known).map(|it| step.before(&it.raw)));
            if is_over() || step.is_incomplete() {
                return None;
            }
            if !step.is_satisfiable(&assumed, CONFLICTS)? {
                return Some(true);
            }

            let (before, after) = step.states()?;
            stepper.step_to(&before, &after)?;
            // The witness of an existential formula may lie beyond the integers of the instance.
            let exact = Evaluator::new(self.module, instance, Bounds::Strict);
            open.retain(|at| is_false(&exact, &held[*at], &after));
            if open.is_empty() || held.iter().any(|it| is_false(&evaluator, it, &before)) {
                return None;
            }

            let states =
                Counterexample { instance: (*instance).clone(), before: Some(before), after: Some(after) };
            failed.extend(open.into_iter().map(|at| (at, states.clone())));
            Some(false)
        };

        let mut is_complete = None;
        let ask_circuit = |held: &[Leaf]| {
            let mut failed = BTreeMap::new();
            let has_ended = std::iter::from_fn(|| check_once(held, &mut failed)).any(|is_last| is_last);
            is_complete.get_or_insert(has_ended);
            Ok::<_, !>(Answer::Failed(failed))
        };
        let Ok(outcome) = inductive_subset::find(candidates, |_| false, ask_circuit);
        StepCheck { dropped: outcome.dropped, is_complete: is_complete == Some(true) }
    }
}
