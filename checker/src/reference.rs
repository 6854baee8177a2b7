//! The reference interpreter's verdict on traces and formulas.
//!
//! The interpreter ([`interpret()`]) walks the resolved tree on plain values. It shares no code with the
//! compiler, reads the standard modules' TLA+ definitions where the compiler has native code, and treats an
//! action as a predicate of two states where the compiler generates successors.

mod enabled;
mod interpret;
mod temporal;

use lang::resolved::Expr;
use lang::source::Span;

use self::interpret::Interpreter;
use self::temporal::LassoInterpreter;
use crate::model::{Behavior, Model};
use crate::report::{Confirmation, ViolationKind};
use crate::trace::{Start, Trace};
use crate::value::Value;

/// The value of a closed expression of the model's module in a state or a step, by the reference interpreter.
/// The error is the location of a subexpression that it cannot evaluate.
pub fn interpret(model: &Model, expr: &Expr, now: &[Value], next: &[Value]) -> Result<Value, Span> {
    Interpreter::new(model, now, next).evaluate(expr)
}

/// The false conjunct of a formula, with the members for which it is false.
pub(crate) struct Culprit {
    pub(crate) span: Span,
    pub(crate) bindings: Vec<(String, Value)>,
}

/// Checks that the trace is a behavior of the model, and that the formula is false at its end. Also returns
/// the false conjunct of the formula.
///
/// For a lasso, checks the step that closes the loop, the fairness of the specification, and that the formula
/// is false of the whole behavior.
pub(crate) fn confirm(
    model: &Model,
    trace: &Trace,
    violated: Option<(&Expr, ViolationKind)>,
) -> (Confirmation, Option<Culprit>) {
    confirm_from(model, Start::Initial, trace, violated)
}

/// [`confirm`] for a trace that may begin anywhere.
pub(crate) fn confirm_from(
    model: &Model,
    start: Start,
    trace: &Trace,
    violated: Option<(&Expr, ViolationKind)>,
) -> (Confirmation, Option<Culprit>) {
    let states: Vec<&[Value]> = trace.steps.iter().map(|step| step.state.as_slice()).collect();
    let mut steps: Vec<[&[Value]; 2]> = states.windows(2).map(|pair| [pair[0], pair[1]]).collect();
    let closing = trace.cycle.as_ref().and_then(|cycle| cycle.closing.as_deref());
    steps.extend(states.last().zip(closing).map(|(last, closing)| [*last, closing.state.as_slice()]));
    let truth = |formula, step: [&[Value]; 2]| {
        interpret(model, formula, step[0], step[1]).map(|value| value == Value::Bool(true))
    };
    // Each formula with its truth value and the expected one.
    let mut answers: Vec<(Span, Result<bool, Span>, bool)> = Vec::new();
    if let Some(Behavior { init, next }) = &model.task.behavior {
        if let (Start::Initial, Some(first)) = (start, states.first()) {
            answers.push((init.span, truth(init, [first, &[]]), true));
        }
        answers.extend(steps.iter().map(|step| (next.span, truth(next, *step), true)));
    }
    let mut culprit = None;
    match (violated, &trace.cycle) {
        (Some((formula, _)), Some(cycle)) => {
            let start = states[cycle.start];
            steps.extend(closing.is_none().then_some([start, start]));
            if closing.is_some_and(|closing| closing.state != start) {
                // Under a `VIEW`, the loop returns to a state that only looks like its first.
                let view = model.task.view.as_ref();
                answers.push((formula.span, view.map_or(Ok(false), |view| Err(view.span)), true));
            }
            let lasso = LassoInterpreter { model, steps: &steps, loop_start: cycle.start };
            answers.extend(model.task.fairness.iter().map(|it| (it.span, lasso.holds(it), true)));
            answers.push((formula.span, lasso.holds(formula), false));
        }
        (Some((formula, kind)), None) => {
            let end: [&[Value]; 2] = match (&states[..], kind) {
                ([.., before, after], ViolationKind::ActionProperty) => [before, after],
                ([.., last], _) => [last, &[]],
                ([], _) => [&[], &[]],
            };
            answers.push((formula.span, truth(formula, end), false));
            let interpreter = || Interpreter::new(model, end[0], end[1]);
            let conjunct = interpreter().false_conjunct(formula);
            culprit = Some(Culprit { span: conjunct.span, bindings: interpreter().false_instance(conjunct) });
        }
        (None, _) => {}
    }
    let mut verdict = Confirmation::Confirmed;
    for (span, answer, expected) in answers {
        match answer {
            Ok(truth) if truth == expected => {}
            // Registers and statistics may have led the replay elsewhere than the search.
            Ok(_) if model.has_hidden_state => verdict = Confirmation::Partial(span),
            Ok(_) => return (Confirmation::Denied(span), None),
            Err(span) => verdict = Confirmation::Partial(span),
        }
    }
    (verdict, culprit)
}
