//! Expansion of PlusCal macros.
//!
//! Invariant: all expansions of an algorithm share one budget, since nested macros can grow exponentially.

use super::errors::{ASSIGNMENT, Fallible, NAME, too_large, wrong_arity};
use super::expr::{Expr, Layout};
use super::lexer::is_word_character;
use super::tree::{Kind, Statement, descendants, visit_mut};
use crate::ast::Name;
use crate::diag::Diagnostic;
use crate::source::Span;

/// A macro, with the macros that it calls already expanded.
pub(super) struct Macro {
    pub(super) name: Name,
    pub(super) parameters: Vec<Name>,
    pub(super) body: Vec<Statement>,
}

impl Macro {
    /// The body with non-empty `arguments` substituted; each statement and token is charged to `budget`.
    pub(super) fn expand(
        &self,
        arguments: &[Expr],
        call: Span,
        layout: Layout,
        budget: &mut usize,
    ) -> Fallible<Vec<Statement>> {
        if arguments.len() != self.parameters.len() {
            return Err(wrong_arity(&self.name, self.parameters.len(), arguments.len(), call).into());
        }
        self.check_captures(arguments, call)?;

        let argument =
            |name: &str| Some(&arguments[self.parameters.iter().position(|other| other.text == name)?]);
        let mut charge = |cost: usize| {
            *budget = budget.saturating_sub(cost);
            *budget > 0
        };

        let mut body = self.body.clone();
        let mut error = None;
        visit_mut(&mut body, &mut |statement| {
            charge(1);
            statement.macro_call = Some(call);
            for operand in &mut statement.operands {
                charge(operand.size());
                *operand = operand.normalize_from(0, layout);
                operand.substitute(|name| argument(name).filter(|value| charge(0) && charge(value.size())));
            }
            let Kind::Assign(variables) = &mut statement.kind else { return };
            for (variable, subscript) in variables.iter_mut().zip(statement.operands.iter_mut().step_by(2)) {
                if let Some(target) = argument(&variable.text).filter(|it| charge(0) && charge(it.size())) {
                    error = error.take().or(retarget(variable, subscript, target, layout).err());
                }
            }
        });

        if *budget == 0 {
            return Err(too_large("the macros expand to too much text", call));
        }
        error.map_or(Ok(body), Err)
    }

    /// Fails if an argument would replace a name that a `with` binds, in this macro or in one that it calls.
    fn check_captures(&self, arguments: &[Expr], call: Span) -> Fallible<()> {
        for statement in descendants(&self.body) {
            if let Kind::With { variable, .. } = &statement.kind
                && let Some(position) = self.parameters.iter().position(|it| it.text == variable.text)
                && arguments[position].texts() != [variable.text.as_str()]
                && statement.bodies.iter().any(|body| mentions(body, &variable.text))
            {
                let (name, owner) = (&variable.text, &self.name.text);
                let message = format!(
                    "the parameter `{name}` of `{owner}` would replace the `{name}` that a `with` binds"
                );
                return Err(Diagnostic::error(NAME, message, self.parameters[position].span, "")
                    .because(variable.span, "bound here")
                    .because(call, "expanded here")
                    .help("rename one of them")
                    .into());
            }
        }
        Ok(())
    }

    /// How deeply the statements of the body are nested.
    pub(super) fn depth(&self) -> usize {
        fn depth(body: &[Statement]) -> usize {
            body.iter().flat_map(|statement| &statement.bodies).map(|body| 1 + depth(body)).max().unwrap_or(0)
        }
        depth(&self.body)
    }
}

/// Whether a substitution for this name would change an expression of the statements.
fn mentions(statements: &[Statement], name: &str) -> bool {
    let mut is_found = false;
    for operand in descendants(statements).into_iter().flat_map(|it| &it.operands) {
        operand.clone().rename(|text| is_found |= text == name);
    }
    is_found
}

/// Substitutes `target` for the assigned parameter `variable`: `p[j] := e` with `a[i]` is `a[i][j] := e`.
fn retarget(variable: &mut Name, subscript: &mut Expr, target: &Expr, layout: Layout) -> Fallible<()> {
    let first = &target.atoms[0];
    let is_name = first.text.starts_with(is_word_character) && first.text.contains(char::is_alphabetic);
    if !is_name || target.atoms.get(1).is_some_and(|second| !matches!(second.text.as_str(), "[" | ".")) {
        let message = format!("the macro assigns to `{}`, but its argument is not a variable", variable.text);
        return Err(Diagnostic::error(ASSIGNMENT, message, target.span.unwrap_or(variable.span), "")
            .because(variable.span, "assigned here")
            .help("pass a variable, or a part of one such as `x[i].f`")
            .into());
    }

    let mut combined = Expr::default();
    combined.append(&target.normalize_from(1, layout), &[variable.span]);
    combined.append(subscript, &[]);
    *subscript = combined;
    *variable =
        Name { text: first.text.clone(), span: first.origins.last().copied().unwrap_or(variable.span) };
    Ok(())
}
