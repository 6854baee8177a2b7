//! Writes the statement behind an obligation as the `ASSUME` and `PROVE` of a lemma.

use lang::typed::{Expr, ExprKind};

use super::in_scope;
use crate::expr::mentions_free;
use crate::obligation::{Goal, OriginalFormula};
use crate::program::Program;

/// The assumptions and the goal, as text that can be added to the module.
pub fn sequent(program: &Program, statement: &OriginalFormula) -> (Vec<String>, String) {
    let branch = statement.branch.as_deref();
    let params = branch.map_or(&[][..], |it| &it.params);
    let text = |formula: &Expr| in_scope(program, params, formula).1;
    let (names, goal) = in_scope(program, params, statement.goal.as_written());

    let mut assumptions: Vec<String> = statement.before.iter().map(text).collect();
    let Some(branch) = branch else { return (assumptions, goal) };

    let mut guards: Vec<&Expr> = branch.guards.iter().collect();
    for (position, name) in names.iter().enumerate() {
        let is_bound = |guard: &&Expr| {
            matches!(&guard.kind, ExprKind::In(member, set)
                if matches!(member.kind, ExprKind::Local(it) if it == params[position])
                    && !params[position..].iter().any(|it| mentions_free(set, *it)))
        };
        let bound = guards.iter().position(is_bound).map(|at| text(guards.remove(at)));
        assumptions.push(format!("NEW {}", bound.as_ref().unwrap_or(name)));
    }
    assumptions.extend(guards.into_iter().map(text));

    let mut kept = Vec::new();
    for (variable, equation) in branch.next.keys().zip(branch.assignments(program)) {
        if branch.keeps(*variable) {
            kept.push(program.module.variables[*variable].name.as_str());
        } else {
            assumptions.push(text(&equation));
        }
    }
    if !kept.is_empty() {
        assumptions.push(format!("UNCHANGED <<{}>>", kept.join(", ")));
    }

    let is_name = goal.chars().all(|it| it.is_alphanumeric() || it == '_');
    let goal = match statement.goal {
        Goal::State(_) if is_name => format!("{goal}'"),
        Goal::State(_) => format!("({goal})'"),
        Goal::Step(_) => goal,
    };
    (assumptions, goal)
}
