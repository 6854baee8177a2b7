//! Expansion of PlusCal macros.
//!
//! Invariant: all expansions of an algorithm share one budget, since nested macros can grow exponentially.

use super::expr::Expr;
use super::tree::{Kind, Statement, visit_mut};

/// A macro, with the macros that it calls already expanded.
pub(super) struct Macro<'t> {
    pub(super) name: &'t str,
    pub(super) parameters: Vec<&'t str>,
    pub(super) body: Vec<Statement>,
}

impl Macro<'_> {
    /// The body with non-empty `arguments` substituted; each statement and token is charged to `budget`.
    pub(super) fn expand(&self, arguments: &[Expr], budget: &mut usize) -> Option<Vec<Statement>> {
        if arguments.len() != self.parameters.len() {
            return None;
        }
        let argument =
            |name: &str| Some(&arguments[self.parameters.iter().position(|&other| other == name)?]);
        let mut charge = |cost: usize| {
            *budget = budget.saturating_sub(cost);
            *budget > 0
        };
        let mut body = self.body.clone();
        visit_mut(&mut body, &mut |statement| {
            charge(1);
            for operand in &mut statement.operands {
                charge(operand.atoms.len());
                *operand = operand.normalize_from(0);
                operand.substitute(|name| argument(name).filter(|value| charge(value.atoms.len())).cloned());
            }
            let Kind::Assign(variables) = &mut statement.kind else { return };
            for (variable, subscript) in variables.iter_mut().zip(statement.operands.iter_mut().step_by(2)) {
                // `p[j] := e` with `a[i]` for `p` is `a[i][j] := e`.
                if let Some(target) = argument(variable).filter(|target| charge(target.atoms.len())) {
                    variable.clone_from(&target.atoms[0].text);
                    let outer = std::mem::replace(subscript, target.normalize_from(1));
                    subscript.append(&outer);
                }
            }
        });
        (*budget > 0).then_some(body)
    }

    /// How deeply the statements of the body are nested.
    pub(super) fn depth(&self) -> usize {
        fn depth(body: &[Statement]) -> usize {
            body.iter().flat_map(|statement| &statement.bodies).map(|body| 1 + depth(body)).max().unwrap_or(0)
        }
        depth(&self.body)
    }
}
