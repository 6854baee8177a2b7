//! Searches for a step that violates a refinement.
//!
//! A trace that is found is checked by the strict evaluator, which does not restrict `Nat` to a finite range.

use lang::typed::{Expr, Module};

use super::confirm::check_trace;
use super::symmetry::Symmetry;
use super::{Confirmation, SearchTask, Swarm, Trace, Visited};
use crate::compiled::Generator;
use crate::evaluate::temporal::TemporalPart;
use crate::evaluate::{Bounds, Evaluator, Moment};
use crate::instance::Instance;
use crate::specification::Refinement;
use crate::successors::{SpecPlan, Stepper};
use crate::value::State;

/// Searches breadth-first for a trace whose last step violates a refinement, and confirms it with the strict
/// evaluator. `stop` receives the number of visited states.
pub fn violating_step(
    module: &Module,
    refinement: &Refinement,
    instance: &Instance,
    stop: &dyn Fn(usize) -> bool,
) -> Option<Trace> {
    let spec = &refinement.spec;
    let steps = SpecPlan::new(module, spec);
    let is_over = || stop(0);
    let evaluator = Evaluator::new(module, instance, Bounds::Strict).until(&is_over);
    let actions = spec.next.iter().map(|(action, _)| action);
    let formulas: Vec<&Expr> =
        spec.init.iter().chain(actions).chain(std::iter::once(&refinement.conclusion)).collect();
    let symmetry = Symmetry::of(module, instance, &formulas);
    let violates = |before: &State, after: &State| {
        let moment = Moment { now: Some(before), next: Some(after) };
        evaluator.temporal_part(&refinement.conclusion, TemporalPart::Step, moment) == Ok(false)
    };
    let mut visited = Visited::new(Generator::new(SearchTask::unchecked(&steps, instance), &symmetry));
    visited.add_initial(usize::MAX, &is_over).ok()?;
    let mut position = 0;
    while position < visited.len() && !stop(visited.len()) {
        let successors = visited.expand(position, &is_over).ok()?;
        if let Some(after) = successors.into_iter().find(|after| violates(visited.state(position), after)) {
            let states = visited.path(position).into_iter().chain([after]).collect();
            let trace = Trace::from_states(&Stepper::new(&steps, instance), states)?;
            return (check_trace(&evaluator, spec, &trace, None) == Confirmation::Confirmed).then_some(trace);
        }
        position += 1;
    }
    None
}

/// Searches a set of random walks (a swarm) for an initial state or a step that violates a refinement, and
/// confirms the trace with the strict evaluator. The first `n_known` states are skipped.
pub fn violating_walk(
    refinement: &Refinement,
    swarm: &Swarm<'_>,
    n_known: usize,
    is_over: &dyn Fn() -> bool,
) -> Option<Trace> {
    let SearchTask { steps, instance, .. } = swarm.task();
    let evaluator = Evaluator::new(steps.module(), instance, Bounds::Strict).until(is_over);
    let mut new = swarm.states().enumerate().skip(n_known).take_while(|_| !is_over());
    let (position, _) = new.find(|&(position, state)| {
        let (view, moment) = match swarm.parent_state(position) {
            Some(before) => (TemporalPart::Step, Moment { now: Some(before), next: Some(state) }),
            None => (TemporalPart::InitialState, Moment { now: Some(state), next: None }),
        };
        evaluator.temporal_part(&refinement.conclusion, view, moment) == Ok(false)
    })?;
    let trace = swarm.trace(position)?;
    (check_trace(&evaluator, &refinement.spec, &trace, None) == Confirmation::Confirmed).then_some(trace)
}
