//! Breadth-first search by the compiled model checker, with the result in typed form.

use checker::Outcome;

use super::symmetry::Symmetry;
use super::{End, Found, Limits, Task, Trace};
use crate::compiled::{self, Converter, Searched};
use crate::evaluate::{Stuck, Why};
use crate::show::Names;
use crate::successors::Stepper;

/// Searches all reachable states, and stops at the first that violates a predicate. The result does not
/// depend on the number of threads.
pub fn search(task: Task<'_>, symmetry: &Symmetry, limits: Limits<'_>, n_threads: usize) -> Found {
    let converter = Converter::new(Names::new(task.steps.module(), task.instance));
    let bounds = checker::Limits { states: limits.states, depth: limits.depth, ..checker::Limits::default() };
    let options = checker::Options {
        limits: bounds,
        threads: n_threads,
        stop: limits.stop,
        ..checker::Options::default()
    };
    let Searched { report, unsettled, trouble, .. } = compiled::search(task, symmetry, &converter, options);
    let stepper = Stepper::new(task.steps, task.instance);
    let typed = |trace: &checker::Trace| Trace::through(&stepper, converter.typed_states(trace)?);
    let failed = |span, trace| End::Failed {
        trouble: trouble.unwrap_or(Stuck { why: Why::Unspecified, span }.into()),
        trace,
    };
    let end = match &report.outcome {
        Outcome::Complete => End::Exhausted,
        Outcome::Stopped(limit) => End::Limited(*limit),
        Outcome::EvaluationError(error, trace) => failed(error.span, typed(trace).unwrap_or_default()),
        Outcome::Violation(violation) => match typed(&violation.trace) {
            Some(trace) => End::Violated { predicate: violation.position, trace },
            None => failed(violation.span, Trace::default()),
        },
    };
    Found {
        end,
        states: report.n_states,
        transitions: report.n_transitions,
        depth: report.depth,
        deadlock: report.deadlock.as_ref().and_then(typed),
        unsettled,
        bounded: report.bounded.iter().copied().collect(),
        permutations: report.n_permutations,
    }
}
