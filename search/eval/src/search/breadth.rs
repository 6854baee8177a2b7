//! Breadth-first search by the compiled model checker, with the result in typed form.

use checker::Outcome;
use std::convert::Infallible;

use super::symmetry::Symmetry;
use super::{Limits, SearchEnd, SearchResult, SearchTask, Trace};
use crate::compiled::{self, CompiledSearch, Converter, Extras};
use crate::evaluate::{Stuck, StuckReason};
use crate::show::Names;
use crate::successors::Stepper;

/// The checker builds all successors of a state before it counts them. Memory in proportion to the limit on states
/// ends a search in which one state has millions.
const BYTES_PER_STATE: usize = 2 << 10;
const MIN_BYTES: usize = 32 << 20;

/// Searches all reachable states, and stops at the first that violates a predicate. The result does not
/// depend on the number of threads.
pub fn search(
    task: SearchTask<'_>,
    symmetry: &Symmetry,
    limits: Limits<'_>,
    n_threads: usize,
) -> SearchResult {
    let converter = Converter::new(Names::new(task.steps.module(), task.instance));
    let most = checker::Limits::default();
    let memory = limits.states.saturating_mul(BYTES_PER_STATE).clamp(MIN_BYTES, most.memory);
    let bounds = checker::Limits { states: limits.states, depth: limits.depth, memory, ..most };
    let options = checker::Options {
        limits: bounds,
        threads: n_threads,
        stop: limits.stop,
        ..checker::Options::default()
    };
    let check = |model: &checker::Model, options: checker::Options<'_>| {
        Ok::<_, Infallible>(checker::check(model, &options))
    };
    let Ok(CompiledSearch { report, undecided: unsettled, error: trouble, .. }) =
        compiled::search(task, Extras::default(), symmetry, &converter, options, &check);
    let stepper = Stepper::new(task.steps, task.instance);
    let typed = |trace: &checker::Trace| Trace::from_states(&stepper, converter.typed_states(trace)?);
    let failed = |span, trace| SearchEnd::Failed {
        trouble: trouble.unwrap_or(Stuck { reason: StuckReason::Unspecified, span }.into()),
        trace,
    };
    let end = match &report.outcome {
        Outcome::Complete => SearchEnd::Exhausted,
        Outcome::Stopped(limit) => SearchEnd::Limited(*limit),
        Outcome::EvaluationError(error, trace) => failed(error.span, typed(trace).unwrap_or_default()),
        Outcome::Violation(violation) => match typed(&violation.trace) {
            Some(trace) => SearchEnd::Violated { predicate: violation.position, trace },
            None => failed(violation.span, Trace::default()),
        },
    };
    SearchResult {
        end,
        states: report.n_states,
        transitions: report.n_transitions,
        depth: report.depth,
        deadlock: report.deadlock.as_ref().and_then(typed),
        undecided: unsettled,
        bounded: report.bounded.iter().copied().collect(),
        permutations: report.n_permutations,
    }
}
