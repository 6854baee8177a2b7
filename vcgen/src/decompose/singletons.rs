//! Conjectures that a set has at most one member, for a refinement whose abstract action sets it to a singleton.
//!
//! With `chosen == {v \in Value : ...}`, the step `chosen' = {v}` needs agreement both before and after it. As an
//! invariant, agreement is derived once from the known ones, and in one state, which is far easier for a solver.
//!
//! The conjecture is not trusted: a proof that uses it depends on its obligations.

use lang::sort::Sort;
use lang::typed::{Expr, ExprKind, Quantifier};

use super::action_lemma::unprime;
use super::property::AbstractAction;
use crate::expr;
use crate::program::Program;
use crate::size_test::at_most_one;

/// The conjecture for the first set comprehension that some abstract action sets to a singleton, unless one of the
/// `known` invariants has the same form.
pub(super) fn conjecture(program: &Program, actions: &[AbstractAction], known: &[Expr]) -> Option<Expr> {
    let set = actions.iter().find_map(|it| assigned_singleton(program, &it.action))?;
    let Sort::Set(element) = &set.sort else { return None };
    let is_stated = known.iter().any(|invariant| is_uniqueness(invariant, element, 0));
    if is_stated { None } else { at_most_one(program, &set) }
}

/// The state function `S` in some `S' = {e}`.
fn assigned_singleton(program: &Program, action: &Expr) -> Option<Expr> {
    match &action.kind {
        ExprKind::Equal(left, right) if matches!(&right.kind, ExprKind::SetEnum(items) if items.len() == 1) =>
        {
            let set = unprime(program, left)?;
            (expr::free_locals(&set).is_empty() && is_comprehension(program, &set)).then_some(set)
        }
        ExprKind::Apply(operator, args, time) if program.is_action(*operator) => {
            assigned_singleton(program, &program.unfold(*operator, args, *time))
        }
        ExprKind::And(items) | ExprKind::Or(items) => {
            items.iter().find_map(|it| assigned_singleton(program, it))
        }
        ExprKind::Quantifier(Quantifier::Exists, _, body) => assigned_singleton(program, body),
        _ => None,
    }
}

fn is_comprehension(program: &Program, set: &Expr) -> bool {
    match &set.kind {
        ExprKind::Apply(operator, ..) if !program.is_recursive(*operator) => {
            is_comprehension(program, &program.module.operators[*operator].body)
        }
        kind => matches!(kind, ExprKind::SetFilter(..) | ExprKind::SetMap(..)),
    }
}

/// Whether a formula below `n_bound` variables is `\A x, y : P => x = y`, for two variables of a sort.
fn is_uniqueness(formula: &Expr, sort: &Sort, n_bound: usize) -> bool {
    match &formula.kind {
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            is_uniqueness(body, sort, n_bound + binders.len())
        }
        ExprKind::Implies(_, conclusion) => is_uniqueness(conclusion, sort, n_bound),
        ExprKind::Equal(left, right) => {
            n_bound == 2
                && [left, right].iter().all(|it| matches!(it.kind, ExprKind::Local(_)) && it.sort == *sort)
        }
        _ => false,
    }
}
