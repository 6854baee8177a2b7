//! Proves goals without the solver, by case analysis on conditionals, such as `IF x = p THEN v ELSE f[x]`
//! from a function update.
//!
//! Where the condition holds, the goal is about the new value only. Where it does not, the goal is the same
//! conjunct in the pre-state.
//!
//! Sound by the excluded middle: the condition occurs outside all binders, so it has no bound variable free.

use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Expr, ExprKind, Form};

use crate::expr;
use crate::program::Program;
use crate::rewrite::{Known, rewrite};

/// The maximum depth of the case analysis. Most actions update a function at one or two arguments.
const MAX_CONDITIONS: u32 = 4;

/// Whether rewriting derives the goal, in every case, from the pre-state conjunct `now`.
pub(super) fn closes_by_cases(program: &Program, known: &Known, now: &Expr, goal: &Expr) -> bool {
    let mut known = known.clone();
    known.assume(&rewrite(program, &known, now));
    holds_in_each_case(program, &known, now, goal, MAX_CONDITIONS)
}

fn holds_in_each_case(program: &Program, known: &Known, now: &Expr, goal: &Expr, n_left: u32) -> bool {
    let left = rewrite(program, known, goal);
    if expr::is_bool(&left, true)
        || known.contradictory()
        || is_alpha_equivalent(&rewrite(program, known, now), &left)
    {
        return true;
    }
    let Some(condition) = first_condition(&left).filter(|_| n_left > 0) else { return false };
    [condition.clone(), expr::not(&condition)].iter().all(|case| {
        let mut known = known.clone();
        known.assume(case);
        holds_in_each_case(program, &known, now, &left, n_left - 1)
    })
}

/// Returns the condition of the first conditional that is outside all binders.
fn first_condition(part: &Expr) -> Option<Expr> {
    if !part.has(Form::If) {
        return None;
    }
    match &part.kind {
        ExprKind::If(condition, ..) => Some(condition.clone()),
        ExprKind::Quantifier(..)
        | ExprKind::Choose(..)
        | ExprKind::SetFilter(..)
        | ExprKind::SetMap(..)
        | ExprKind::Function(..) => None,
        _ => {
            let mut found = None;
            part.for_each_child(&mut |child| {
                if found.is_none() {
                    found = first_condition(child);
                }
            });
            found
        }
    }
}
