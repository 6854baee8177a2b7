//! Finds the operator constants that are used only as formulas, and so need not be assumed to be Boolean-valued.

use std::collections::BTreeSet;

use crate::resolved::{Expr, ExprKind, Module};
use crate::typed::{ConstantId, TemporalOp};

/// The operator constants that some facts apply, and only where a formula is expected.
///
/// Sound: a value `v` means `v = TRUE` there. So no fact changes its meaning if `P(x)` is replaced by `P(x) = TRUE`, which
/// is a Boolean, and what follows from the facts for all Boolean operators follows for all operators.
pub(super) fn predicates<'m>(
    module: &'m Module,
    facts: impl IntoIterator<Item = &'m Expr>,
) -> BTreeSet<ConstantId> {
    let mut pending: Vec<(&Expr, bool)> = facts.into_iter().map(|fact| (fact, true)).collect();
    let mut as_formulas = BTreeSet::new();
    let mut as_values = BTreeSet::new();
    let mut seen = BTreeSet::new();
    while let Some((expr, is_formula)) = pending.pop() {
        if let ExprKind::Constant(id, args) = &expr.kind
            && !args.is_empty()
        {
            if is_formula { &mut as_formulas } else { &mut as_values }.insert(*id);
        } else if let ExprKind::Apply(def, ..) = expr.kind
            && seen.insert((def, is_formula))
        {
            // A recursive definition is an equation between values.
            let def = &module.defs[def];
            pending.push((&def.body, is_formula && !def.recursive));
        }

        let mut position = 0;
        expr.kind.for_each_child(|operand| {
            pending.push((operand, expects_formula(&expr.kind, position, is_formula)));
            position += 1;
        });
    }
    &as_formulas - &as_values
}

/// Whether only the truth of an operand matters. `is_formula` says that of the whole expression.
#[expect(clippy::wildcard_enum_match_arm, reason = "any other operand is a value")]
fn expects_formula(whole: &ExprKind, position: usize, is_formula: bool) -> bool {
    match whole {
        // A list with one item is that item.
        ExprKind::And(items) | ExprKind::Or(items) => is_formula || items.len() > 1,
        ExprKind::Not(_)
        | ExprKind::Implies(..)
        | ExprKind::Iff(..)
        | ExprKind::Always(_)
        | ExprKind::Temporal(TemporalOp::LeadsTo, _) => true,
        ExprKind::If(..) => is_formula || position == 0,
        // A subscript follows the action.
        ExprKind::ActionBox(..) | ExprKind::Temporal(..) => position == 0,
        // The body follows the domains.
        ExprKind::Quantifier(..) | ExprKind::Choose(..) | ExprKind::SetFilter(..) => {
            position == whole.binders().iter().filter(|binder| binder.domain.is_some()).count()
        }
        _ => false,
    }
}
