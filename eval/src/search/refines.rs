//! Searches for a step that violates a refinement.

use lang::typed::{Expr, Module};

use super::confirm::ask;
use super::symmetry::Symmetry;
use super::{Confirmation, Swarm, Task, Trace, Visited};
use crate::behaviour::Refinement;
use crate::compiled::Generator;
use crate::evaluate::behaviours::View;
use crate::evaluate::{Bounds, Evaluator, Moment};
use crate::instance::Instance;
use crate::successors::{Stepper, Steps};
use crate::value::State;

/// Searches breadth-first for a trace whose last step violates a refinement, and confirms it with the strict
/// evaluator. `stop` receives the number of visited states.
pub fn violating_step(
    module: &Module,
    refinement: &Refinement,
    instance: &Instance,
    stop: &dyn Fn(usize) -> bool,
) -> Option<Trace> {
    let behaviour = &refinement.behaviour;
    let steps = Steps::new(module, behaviour);
    let is_over = || stop(0);
    let evaluator = Evaluator::new(module, instance, Bounds::Strict).until(&is_over);
    let actions = behaviour.next.iter().map(|(action, _)| action);
    let formulas: Vec<&Expr> =
        behaviour.init.iter().chain(actions).chain(std::iter::once(&refinement.conclusion)).collect();
    let symmetry = Symmetry::of(module, instance, &formulas);
    let violates = |before: &State, after: &State| {
        let moment = Moment { now: Some(before), next: Some(after) };
        evaluator.seen(&refinement.conclusion, View::Step, moment) == Ok(false)
    };
    let mut visited = Visited::new(Generator::new(Task::unchecked(&steps, instance), &symmetry));
    visited.add_initial(usize::MAX, &is_over).ok()?;
    let mut position = 0;
    while position < visited.len() && !stop(visited.len()) {
        let successors = visited.expand(position, &is_over).ok()?;
        if let Some(after) = successors.into_iter().find(|after| violates(visited.state(position), after)) {
            let states = visited.path(position).into_iter().chain([after]).collect();
            let found = Trace::through(&Stepper::new(&steps, instance), states)?;
            return (ask(&evaluator, behaviour, &found, None) == Confirmation::Confirmed).then_some(found);
        }
        position += 1;
    }
    None
}

/// Searches the walks of a swarm for an initial state or a step that violates a refinement, and confirms the
/// trace with the strict evaluator. The first `n_known` states are skipped.
pub fn violating_walk(
    refinement: &Refinement,
    swarm: &Swarm<'_>,
    n_known: usize,
    is_over: &dyn Fn() -> bool,
) -> Option<Trace> {
    let Task { steps, instance, .. } = swarm.task();
    let evaluator = Evaluator::new(steps.module(), instance, Bounds::Strict).until(is_over);
    let mut new = swarm.states().enumerate().skip(n_known).take_while(|_| !is_over());
    let (position, _) = new.find(|&(position, state)| {
        let (view, moment) = match swarm.before(position) {
            Some(before) => (View::Step, Moment { now: Some(before), next: Some(state) }),
            None => (View::First, Moment { now: Some(state), next: None }),
        };
        evaluator.seen(&refinement.conclusion, view, moment) == Ok(false)
    })?;
    let found = swarm.trace(position)?;
    (ask(&evaluator, &refinement.behaviour, &found, None) == Confirmation::Confirmed).then_some(found)
}
