//! The warning for `Spec => Inv` without `[]`, which constrains only the initial states and is rarely
//! intended.
//!
//! The warning does not affect any obligation.

use lang::diag::{Code, Diagnostic};
use lang::typed::{Expr, ExprKind, Fact, FactKind, Quantifier};

use super::facts::is_constant;
use super::property::{is_temporal, unfold_temporal};
use crate::expr;
use crate::program::Program;

/// Returns a warning if a theorem of the root module concludes a state predicate from a temporal premise.
pub(super) fn missing_always_warning(program: &Program, fact: &Fact) -> Option<Diagnostic> {
    let is_theorem = match fact.kind {
        FactKind::Theorem => fact.root,
        FactKind::Assumption | FactKind::Axiom => false,
    };
    if !is_theorem || !is_temporal(program, &fact.statement) {
        return None;
    }
    let mut statement = unfold_temporal(program, &fact.statement);
    while let ExprKind::Quantifier(Quantifier::Forall, _, body) = &statement.kind {
        statement = unfold_temporal(program, body);
    }
    let ExprKind::Implies(premise, conclusion) = &statement.kind else { return None };
    let is_open = |expr: &Expr| !is_temporal(program, expr) && !is_constant(program, expr);
    if !contains_always(program, premise) || !is_open(conclusion) {
        return None;
    }
    let message = format!("`{}` constrains only the initial states", fact.name);
    let warning = Diagnostic::error(Code("initial-claim"), message, conclusion.span, "no `[]` before this")
        .help("write `[]` before it to state it for all reachable states");
    Some(warning.warning())
}

/// Whether a formula contains `[]`, directly or through definitions. The test for temporal formulas is not
/// enough, because it also accepts `ENABLED`.
fn contains_always(program: &Program, formula: &Expr) -> bool {
    expr::any(formula, &mut |node| match &node.kind {
        ExprKind::Always(_) => true,
        ExprKind::Apply(operator, _, _) if program.is_recursive(*operator) => false,
        ExprKind::Apply(operator, _, _) => {
            contains_always(program, &program.module.operators[*operator].body)
        }
        _ => false,
    })
}
