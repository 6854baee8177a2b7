//! Expands `ENABLED A` to its definition, the state formula `\E x', y' : A` over all variables.
//!
//! A variable to which a branch (disjunct) of `A` assigns a next value is eliminated by the one-point rule.
//! Each remaining primed variable becomes a bound variable. `<<A>>_v` expands to `A /\ v' # v`.

mod one_point;
mod witnesses;

use std::collections::BTreeMap;

use lang::typed::{Expr, ExprKind, TemporalOp, Time, VariableId};

use crate::action::{Branch, branches};
use crate::expr;
use crate::program::Program;
pub(crate) use witnesses::extreme_members;

/// Expands `ENABLED` and `<<A>>_v`, except inside temporal formulas.
pub fn expand_enabled(program: &Program, formula: &Expr) -> Expr {
    let needs_expansion = |node: &Expr| {
        matches!(node.kind, ExprKind::Temporal(TemporalOp::Enabled | TemporalOp::AngleAction, _))
    };
    if expr::any(formula, &mut |node| needs_expansion(node)) {
        expand(program, formula)
    } else {
        formula.clone()
    }
}

fn expand(program: &Program, formula: &Expr) -> Expr {
    match &formula.kind {
        ExprKind::Temporal(TemporalOp::Enabled, operands) => match operands.as_slice() {
            [action] => enabled(program, &expand(program, action)).unwrap_or_else(|| formula.clone()),
            _ => formula.clone(),
        },
        ExprKind::Temporal(TemporalOp::AngleAction, operands) => match operands.as_slice() {
            [action, subscript] => {
                let changes = expr::not(&expr::unchanged(program, subscript));
                expr::and([expand(program, action), changes], formula.span)
            }
            _ => formula.clone(),
        },
        ExprKind::Temporal(..) => formula.clone(),
        _ => expr::map_children(formula, &mut |child| expand(program, child)),
    }
}

/// The expansion of `ENABLED A`; `None` if `A` applies a recursive operator in the next state.
fn enabled(program: &Program, action: &Expr) -> Option<Expr> {
    if !expr::mentions_next(program, action) {
        return Some(one_point::eliminate(program, action));
    }
    let disjuncts: Option<Vec<Expr>> =
        branches(program, action).into_iter().map(|branch| branch_enabled(program, branch)).collect();
    Some(expr::or(disjuncts?, action.span))
}

/// The formula that a branch is enabled.
fn branch_enabled(program: &Program, branch: Branch) -> Option<Expr> {
    let mut values = branch.next.clone();
    let mut params = branch.params.clone();
    let mut guards = Vec::new();
    for guard in &branch.guards {
        let guard = witnesses::with_whole_sets(program, guard);
        guards.push(substitute_primed(program, &guard, &mut |variable| {
            let value = values.entry(variable).or_insert_with(|| {
                let symbol = &program.module.variables[variable];
                let local = program.fresh(&symbol.name, symbol.sort.clone(), symbol.span);
                params.push(local);
                program.local_expr(local)
            });
            value.clone()
        })?);
    }
    let formula = Branch { params, guards, next: BTreeMap::new(), ..branch }.formula(program);
    Some(witnesses::with_singletons(program, &formula))
}

/// Substitutes a value for each primed variable.
fn substitute_primed(
    program: &Program,
    expr: &Expr,
    value_of: &mut dyn FnMut(VariableId) -> Expr,
) -> Option<Expr> {
    match &expr.kind {
        ExprKind::Variable(variable, Time::Next) => {
            let value = value_of(*variable);
            // A value may mention primed variables that have no assignment.
            if expr::mentions_next(program, &value) {
                substitute_primed(program, &value, value_of)
            } else {
                Some(value)
            }
        }
        ExprKind::Apply(operator, args, time)
            if (*time == Time::Next && !program.support(*operator, Time::Now).is_empty())
                || program.is_action(*operator) =>
        {
            let is_recursive = program.is_recursive(*operator);
            (!is_recursive)
                .then(|| substitute_primed(program, &program.unfold(*operator, args, *time), value_of))?
        }
        ExprKind::Unchanged(_) | ExprKind::ActionBox(..) => {
            substitute_primed(program, &expr::with_primes(program, expr)?, value_of)
        }
        _ => {
            let mut is_whole = true;
            let mapped = expr::map_children(expr, &mut |child| {
                substitute_primed(program, child, value_of).unwrap_or_else(|| {
                    is_whole = false;
                    child.clone()
                })
            });
            is_whole.then_some(mapped)
        }
    }
}
