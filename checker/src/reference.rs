//! The reference interpreter's verdict on traces and formulas.
//!
//! The interpreter ([`interpret()`]) walks the resolved tree on plain values. It shares no code with the
//! compiler, reads the standard modules' TLA+ definitions where the compiler has native code, and treats an
//! action as a predicate of two states where the compiler generates successors.

mod interpret;

use lang::resolved::Expr;
use lang::source::Span;

use self::interpret::Interpreter;
use crate::model::Model;
use crate::report::{Confirmation, ViolationKind};
use crate::trace::Trace;
use crate::value::Value;

/// The value of a closed expression of the model's module in a state or a step, by the reference interpreter.
/// The error is the location of a subexpression that it cannot evaluate.
pub fn interpret(model: &Model, expr: &Expr, now: &[Value], next: &[Value]) -> Result<Value, Span> {
    Interpreter::new(model, now, next).evaluate(expr)
}

/// Checks that the trace is a behavior of the model, and that the formula is false at its end. Also returns
/// the false conjunct of the formula.
pub(crate) fn confirm(
    model: &Model,
    trace: &Trace,
    violated: Option<(&Expr, ViolationKind)>,
) -> (Confirmation, Option<Span>) {
    let states: Vec<&[Value]> = trace.steps.iter().map(|step| step.state.as_slice()).collect();
    let mut questions: Vec<(&Expr, [&[Value]; 2], bool)> = Vec::new();
    if let Some(behavior) = &model.task.behavior {
        questions.extend(states.first().map(|first| (&behavior.init, [*first, &[]], true)));
        questions.extend(states.windows(2).map(|pair| (&behavior.next, [pair[0], pair[1]], true)));
    }
    let mut culprit = None;
    if let Some((formula, kind)) = violated {
        let end: [&[Value]; 2] = match (&states[..], kind) {
            ([.., before, after], ViolationKind::ActionProperty) => [before, after],
            ([.., last], _) => [last, &[]],
            ([], _) => [&[], &[]],
        };
        questions.push((formula, end, false));
        culprit = Some(Interpreter::new(model, end[0], end[1]).false_conjunct(formula));
    }
    let mut verdict = Confirmation::Confirmed;
    for (formula, [now, next], expected) in questions {
        match interpret(model, formula, now, next) {
            Ok(value) if value == Value::Bool(expected) => {}
            // Registers and statistics may have led the replay elsewhere than the search.
            Ok(_) if model.is_sequential => verdict = Confirmation::Partial(formula.span),
            Ok(_) => return (Confirmation::Denied(formula.span), None),
            Err(span) => verdict = Confirmation::Partial(span),
        }
    }
    (verdict, culprit)
}
