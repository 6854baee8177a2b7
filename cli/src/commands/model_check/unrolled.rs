//! Bounded model checking by a SAT solver. Each candidate trace is replayed by the evaluator before it is
//! reported.

use checker::{Limit, Outcome, Progress, Report, Violation, ViolationKind};
use eval::compiled::Converter;
use eval::instance::Choices;
use eval::search::{Confirmation, SearchTask, Trace, confirm_trace};
use eval::specification::SafetySpec;
use eval::successors::{Stepper, Transition, formulas};
use refute::{
    InstanceScope, TransitionSystem, UnrollEnd, UnrollLimits, UnrollResult, ViolatingTrace, unroll,
};

/// The result of bounded model checking.
pub(super) struct BoundedResult {
    /// The depth reached, and the reason for stopping.
    pub(super) unrolled: UnrollResult,
    /// The interpretation of `CHOOSE` in the trace found.
    pub(super) choices: Option<Choices>,
}

/// Looks for a violation within the bound.
pub(super) fn search(
    task: SearchTask<'_>,
    spec: &SafetySpec,
    bound: &UnrollLimits<'_>,
    converter: &Converter<'_>,
) -> (Report, BoundedResult) {
    let module = task.steps.module();
    let (init, next) = formulas(module, spec);
    let claims = task.predicates.iter().map(|predicate| predicate.formula.clone()).collect();
    let traces =
        TransitionSystem { module, instances: InstanceScope::Instance(task.instance), init, next, claims };
    let mut best: Option<Replayed> = None;
    let unrolled = unroll(&traces, bound, &mut |run| {
        let Some(replayed) = replay_candidate(task, run) else { return false };
        let candidate_task = SearchTask { instance: &run.instance, ..task };
        let answer = confirm_trace(candidate_task, spec, &replayed.trace, &task.predicates[run.claim]);
        match answer {
            Confirmation::Confirmed => best = Some(replayed),
            Confirmation::Undecided(_) if best.is_none() => best = Some(replayed),
            Confirmation::Undecided(_) | Confirmation::Rejected(_) => {}
        }
        answer == Confirmation::Confirmed
    });
    let mut report = Report {
        outcome: Outcome::Stopped(if unrolled.end == UnrollEnd::Exhausted {
            Limit::Depth
        } else {
            Limit::Time
        }),
        n_states: 0,
        n_transitions: 0,
        depth: unrolled.searched.unwrap_or(0),
        coverage: Vec::new(),
        deadlock: None,
        walks: Vec::new(),
        is_liveness_checked: false,
        may_hide_loops: false,
        has_no_fair_behavior: false,
        asymmetry: None,
        is_trace_guided: false,
        n_permutations: 1,
        progress: Progress::default(),
        passed: Vec::new(),
        n_passed: 0,
        disk_error: None,
        effort: checker::Effort::default(),
        bounded: Vec::new(),
    };
    let choices = best.map(|Replayed { run, trace }| {
        let predicate = &task.predicates[run.claim];
        (report.depth, report.n_states) = (trace.labels.len(), trace.states.len());
        report.n_transitions = trace.labels.len() as u64;
        let (name, trace) = (predicate.name.clone(), converter.plain_trace(&trace));
        let violation = Violation::new(ViolationKind::Invariant, name, predicate.formula.span, trace);
        report.outcome = Outcome::Violation(Violation { position: run.claim, ..violation });
        run.instance.choices
    });
    (report, BoundedResult { unrolled, choices })
}

/// A candidate from the solver, with the action labels that the evaluator gives its steps.
struct Replayed {
    run: ViolatingTrace,
    trace: Trace,
}

/// Replays a candidate. Returns `None` if one of its steps does not satisfy the next-state relation.
fn replay_candidate(task: SearchTask<'_>, run: &ViolatingTrace) -> Option<Replayed> {
    let stepper = Stepper::new(task.steps, &run.instance);
    let steps = run.states.windows(2).map(|pair| stepper.step_to(&pair[0], &pair[1]));
    let steps: Vec<Transition> = steps.collect::<Option<_>>()?;
    let labels = steps.iter().map(|step| task.steps.label(step)).collect();
    let trace = Trace { states: run.states.clone(), labels };
    Some(Replayed { run: run.clone(), trace })
}
