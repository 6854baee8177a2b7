//! Bounded model checking by a SAT solver. Each candidate is replayed by the evaluator before it is reported.

use checker::{Limit, Outcome, Report, Violation, ViolationKind};
use eval::behaviour::Behaviour;
use eval::compiled::Converter;
use eval::instance::Choices;
use eval::search::{Confirmation, Task, Trace, confirm};
use eval::successors::{Stepper, Transition, formulas};
use refute::{Behaviours, Bound, Ending, On, Run, Unrolled, unroll};

/// The result of bounded model checking.
pub(super) struct Solved {
    /// The depth reached, and the reason for stopping.
    pub(super) unrolled: Unrolled,
    /// The interpretation of `CHOOSE` in the trace found.
    pub(super) choices: Option<Choices>,
}

/// Looks for a violation within the bound.
pub(super) fn search(
    task: Task<'_>,
    behaviour: &Behaviour,
    bound: &Bound<'_>,
    converter: &Converter<'_>,
) -> (Report, Solved) {
    let module = task.steps.module();
    let (init, next) = formulas(module, behaviour);
    let claims = task.predicates.iter().map(|predicate| predicate.formula.clone()).collect();
    let behaviours = Behaviours { module, on: On::Instance(task.instance), init, next, claims };
    let mut best: Option<Replayed> = None;
    let unrolled = unroll(&behaviours, bound, &mut |run| {
        let Some(replayed) = replayed(task, run) else { return false };
        let own = Task { instance: &run.instance, ..task };
        let answer = confirm(own, behaviour, &replayed.trace, &task.predicates[run.claim]);
        match answer {
            Confirmation::Confirmed => best = Some(replayed),
            Confirmation::Open(_) if best.is_none() => best = Some(replayed),
            Confirmation::Open(_) | Confirmation::Denied(_) => {}
        }
        answer == Confirmation::Confirmed
    });
    let mut report = Report {
        outcome: Outcome::Stopped(if unrolled.end == Ending::Searched { Limit::Depth } else { Limit::Time }),
        n_states: 0,
        n_transitions: 0,
        depth: unrolled.searched.unwrap_or(0),
        coverage: Vec::new(),
        deadlock: None,
        n_permutations: 1,
        printed: Vec::new(),
        bounded: Vec::new(),
    };
    let choices = best.map(|Replayed { run, trace }| {
        let predicate = &task.predicates[run.claim];
        (report.depth, report.n_states) = (trace.labels.len(), trace.states.len());
        report.n_transitions = trace.labels.len() as u64;
        report.outcome = Outcome::Violation(Violation {
            kind: ViolationKind::Invariant,
            position: run.claim,
            name: predicate.name.clone(),
            span: predicate.formula.span,
            trace: converter.plain_trace(&trace),
            confirmation: checker::Confirmation::Partial(predicate.formula.span),
        });
        run.instance.choices
    });
    (report, Solved { unrolled, choices })
}

/// A candidate from the solver, with the action labels that the evaluator gives its steps.
struct Replayed {
    run: Run,
    trace: Trace,
}

/// Replays a candidate. Returns `None` if one of its steps does not satisfy the next-state relation.
fn replayed(task: Task<'_>, run: &Run) -> Option<Replayed> {
    let stepper = Stepper::new(task.steps, &run.instance);
    let steps = run.states.windows(2).map(|pair| stepper.step_to(&pair[0], &pair[1]));
    let steps: Vec<Transition> = steps.collect::<Option<_>>()?;
    let labels = steps.iter().map(|step| task.steps.label(step)).collect();
    let trace = Trace { states: run.states.clone(), labels };
    Some(Replayed { run: run.clone(), trace })
}
