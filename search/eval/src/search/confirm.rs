//! Confirms traces with the evaluator in strict mode (`Bounds::Strict`), step by step, against the module's
//! formulas.
//!
//! Soundness: a trace is confirmed only if the instance satisfies every assumption, the first state satisfies
//! the initial predicate, each step satisfies `[Next]_v`, and the predicate is false in the last state. All
//! of this is evaluated strictly, with `Nat` infinite, and independently of the code that generated the
//! states.

use lang::typed::{Expr, ExprKind, FactKind};

use super::{Predicate, SearchTask, Trace};
use crate::evaluate::{Bounds, Evaluator, Moment, Stuck};
use crate::specification::SafetySpec;
use crate::value::State;

/// The result of checking a trace with the strict evaluator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Confirmation {
    /// The trace is a prefix of a behavior, and violates the predicate.
    Confirmed,
    /// No formula rejects the trace, but one could not be evaluated.
    Undecided(Stuck),
    /// The trace is rejected: the formula at this span is false, or it is the predicate and true.
    Rejected(lang::source::Span),
}

/// Checks that a trace satisfies the specification and violates a predicate.
pub fn confirm_trace(
    task: SearchTask<'_>,
    spec: &SafetySpec,
    trace: &Trace,
    predicate: &Predicate,
) -> Confirmation {
    confirm_trace_until(task, spec, trace, predicate, &|| false)
}

/// Like [`confirm_trace`], but long evaluations remain undecided once `is_over` returns true.
pub fn confirm_trace_until(
    task: SearchTask<'_>,
    spec: &SafetySpec,
    trace: &Trace,
    predicate: &Predicate,
    is_over: &dyn Fn() -> bool,
) -> Confirmation {
    let evaluator = Evaluator::new(task.steps.module(), task.instance, Bounds::Strict).until(is_over);
    check_trace(&evaluator, spec, trace, Some(predicate))
}

/// Checks a trace with a strict evaluator and, if a predicate is given, that it is false in the last state.
pub fn check_trace(
    evaluator: &Evaluator<'_>,
    spec: &SafetySpec,
    trace: &Trace,
    predicate: Option<&Predicate>,
) -> Confirmation {
    let mut checks: Vec<(&Expr, Moment<'_>, bool)> = Vec::new();
    for fact in &evaluator.module().facts {
        if matches!(fact.kind, FactKind::Assumption | FactKind::Axiom) {
            checks.push((&fact.statement, Moment::default(), true));
        }
    }
    let boxed = spec.next.iter().map(|(action, subscript)| {
        let kind = ExprKind::ActionBox(action.clone(), subscript.clone());
        Expr::new(kind, action.sort.clone(), action.span)
    });
    let boxed: Vec<Expr> = boxed.collect();
    if let Some(first) = trace.states.first() {
        checks.extend(spec.init.iter().map(|init| (init, in_state(first), true)));
    }
    for pair in trace.states.windows(2) {
        let moment = Moment { now: pair.first(), next: pair.last() };
        checks.extend(boxed.iter().map(|step| (step, moment, true)));
    }
    if let (Some(last), Some(predicate)) = (trace.states.last(), predicate) {
        checks.push((&predicate.formula, in_state(last), false));
    }
    let mut open = None;
    for (formula, moment, wanted) in checks {
        match evaluator.formula(formula, moment) {
            Ok(truth) if truth == wanted => {}
            Ok(_) => return Confirmation::Rejected(formula.span),
            Err(stuck) => {
                open.get_or_insert(stuck);
            }
        }
    }
    open.map_or(Confirmation::Confirmed, Confirmation::Undecided)
}

fn in_state(state: &State) -> Moment<'_> {
    Moment { now: Some(state), next: None }
}
