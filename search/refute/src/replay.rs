//! Replays a candidate counterexample on the evaluator, which shares no code with the search.

use eval::evaluate::{Bounds, Evaluator, Moment};
use lang::typed::Expr;

use eval::replay::Counterexample;

use crate::query::CounterexampleQuery;

/// Whether the candidate satisfies all hypotheses of the query and falsifies its goal, under TLA+ semantics.
pub fn replay(question: &CounterexampleQuery<'_>, candidate: &Counterexample) -> bool {
    rejecting_formula(question, candidate, Bounds::Strict).is_none()
}

/// The first formula on which the evaluator rejects the candidate, with the reason.
pub fn rejecting_formula<'q>(
    question: &'q CounterexampleQuery<'_>,
    candidate: &Counterexample,
    bounds: Bounds,
) -> Option<(&'q Expr, String)> {
    let evaluator = Evaluator::new(question.module, &candidate.instance, bounds);
    let now = Moment { now: candidate.before.as_ref(), next: None };
    let step = Moment { now: candidate.before.as_ref(), next: candidate.after.as_ref() };
    let check = |formula: &'q Expr, moment: Moment<'_>, wanted: bool| match evaluator.formula(formula, moment)
    {
        Ok(truth) if truth == wanted => None,
        Ok(truth) => Some((formula, format!("it is {truth}"))),
        Err(stuck) => Some((formula, format!("{}, at {:?}", stuck.reason, stuck.span))),
    };
    let failing = question
        .assumptions
        .iter()
        .map(|formula| (formula, Moment::default()))
        .chain(question.before.iter().map(|formula| (formula, now)))
        .chain(question.step.iter().map(|formula| (formula, step)))
        .find_map(|(formula, moment)| check(formula, moment, true));
    failing.or_else(|| check(&question.goal, step, false))
}
