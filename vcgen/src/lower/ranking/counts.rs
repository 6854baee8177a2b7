//! Postpones the assumptions about the sizes of constant sets, in a step that counts nothing.
//!
//! An assumption such as `\A q \in Quorums : 2 * Cardinality(q) > Cardinality(Node)` brings in the axioms about
//! sizes, whose witnesses trigger every invariant. The solver gets it only after the invariants have not sufficed.
//! This only reorders hypotheses.

use std::borrow::Cow;

use lang::typed::{Expr, ExprKind, Form};

use crate::decompose::tier::REMOTE;
use crate::expr;
use crate::obligation::{Hypothesis, Obligation, ObligationKind};

/// The obligation with the conjuncts that count in a late tier, if only assumptions about constants have any.
pub(super) fn postpone(obligation: Cow<'_, Obligation>) -> Cow<'_, Obligation> {
    let is_step =
        matches!(obligation.kind, ObligationKind::Consecution { .. } | ObligationKind::Simulation { .. });
    let is_assumption = |it: &Hypothesis| !it.formula.has(Form::State) && !it.belongs_to_goal();
    let (assumptions, others): (Vec<_>, Vec<_>) =
        obligation.hypotheses.iter().partition(|it| is_assumption(it));
    if !is_step
        || !assumptions.iter().any(|it| counts(&it.formula))
        || others.iter().map(|it| &it.formula).chain([&obligation.goal]).any(counts)
    {
        return obligation;
    }
    let mut postponed = obligation.into_owned();
    for hypothesis in std::mem::take(&mut postponed.hypotheses) {
        if !is_assumption(&hypothesis) || !counts(&hypothesis.formula) {
            postponed.hypotheses.push(hypothesis);
            continue;
        }
        let (late, early): (Vec<Expr>, Vec<Expr>) =
            expr::conjuncts(&hypothesis.formula).into_iter().partition(counts);
        for (parts, tier) in [(early, hypothesis.tier), (late, hypothesis.tier.max(REMOTE))] {
            if !parts.is_empty() {
                let formula = expr::and(parts, hypothesis.formula.span);
                postponed.hypotheses.push(Hypothesis { formula, tier, ..hypothesis.clone() });
            }
        }
    }
    Cow::Owned(postponed)
}

fn counts(formula: &Expr) -> bool {
    expr::any(formula, &mut |part| matches!(part.kind, ExprKind::Cardinality(_)))
}
