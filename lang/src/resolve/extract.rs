//! Extracts subexpressions into definitions, as if the user had written `LET part == ... IN`. This avoids
//! copying a subexpression that is used several times, and bounds the depth of trees for later passes.

use super::Resolver;
use super::scope::Meaning;
use crate::ast;
use crate::resolved::{Expr, ExprKind};
use crate::stack::with_stack_growth;
use crate::typed::Time;

/// Up to this many updates in one `EXCEPT`, each update holds a copy of the value that it updates.
pub(super) const MAX_COPIED: usize = 3;

/// Maximum number of items of a long chain, such as a sum, in one expression.
pub(super) const MAX_TERMS: usize = 100;

impl<'a> Resolver<'a> {
    /// Extracts `expr` into a new definition, parameterized by its free bound variables, and returns a call
    /// of it.
    pub(super) fn named_part(&mut self, expr: &Expr) -> Expr {
        let (span, inner) = (expr.span, self.out.defs.len());
        let owner = self.defining.last().map_or_default(|owner| format!("{owner}."));
        let name = format!("{owner}part{inner}");
        let Meaning::Def { id, captured, .. } =
            self.define(name, Vec::new(), expr.clone(), span, inner, None)
        else {
            return expr.clone();
        };
        // A part with a recursive call is open, so this inlines it again.
        self.apply(id, captured, Time::Now, span)
    }

    /// Resolves an expression that is nested too deeply, and extracts it into a definition.
    pub(super) fn deep_part(&mut self, expr: &'a ast::Expr) -> Expr {
        let depth = std::mem::take(&mut self.depth);
        let resolved = with_stack_growth(|| self.expr(expr));
        self.depth = depth;
        self.named_part(&resolved)
    }

    /// Resolves `[base EXCEPT ...]` with many updates. Each intermediate value becomes a definition, because
    /// `@` would otherwise double the size with every update. A field that no earlier update touched is read
    /// directly from `base`.
    pub(super) fn many_updates(&mut self, base: &Expr, updates: &'a [ast::ExceptUpdate]) -> Expr {
        let mut current = base.clone();
        for (position, update) in updates.iter().enumerate() {
            let is_new = |field: &ast::Name| {
                updates[..position].iter().all(|before| match before.path.first() {
                    Some(ast::ExceptStep::Field(other)) => other.text != field.text,
                    Some(ast::ExceptStep::Index(_)) | None => false,
                })
            };
            if position > 0 && position % MAX_TERMS == 0 {
                current = self.named_part(&current);
            }
            current = match update.path.split_first() {
                Some((ast::ExceptStep::Field(field), rest)) if is_new(field) => {
                    let name = super::name(field);
                    let before = self.make(ExprKind::Field(base.clone(), name.clone()), field.span);
                    let value = self.update(&before, rest, &update.value, update.span);
                    self.make(ExprKind::FieldUpdate(current, name, value), update.span)
                }
                Some(_) | None => {
                    let before = if position > 0 { self.named_part(&current) } else { current };
                    self.update(&before, &update.path, &update.value, update.span)
                }
            };
        }
        current
    }
}
