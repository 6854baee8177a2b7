//! Validates rewriting: each step of a recorded derivation (a *trail*) becomes an obligation that its two
//! sides are equal.
//!
//! As in all rechecks (the obligations that validate decomposition), nothing is rewritten here, so an unsound
//! rewrite rule leaves an equation that is not provable.

use std::collections::BTreeMap;

use lang::ids::Id;

use super::{
    OperatorLemmas, collect_operators, definitions, expand_definitions, obligation, record_existence_axioms,
    tier,
};
use crate::expr;
use crate::obligation::{Hypothesis, NodeId, Obligation, ObligationKind};
use crate::program::Program;
use crate::trail::Move;

/// Builds the obligation that the two sides of a step are equal in its context; `None` if the step is not an
/// equation.
pub fn rewrite_step_obligation(program: &Program, id: String, rewrite_step: &Move) -> Option<Obligation> {
    if !rewrite_step.rule.is_equation() {
        return None;
    }
    let goal = expand_definitions(program, &expr::equal(&rewrite_step.before, &rewrite_step.after));
    let known = rewrite_step.known.iter().enumerate();
    let mut hypotheses: Vec<Hypothesis> = known
        .map(|(position, known)| {
            Hypothesis::local(format!("known.{}", position + 1), expand_definitions(program, known))
        })
        .collect();
    // Lowering asserts the existence only of the records that it has to name, so assert it for the others.
    let exists = record_existence_axioms(program, &goal, &goal).into_iter().enumerate();
    hypotheses.extend(
        exists.map(|(position, exists)| Hypothesis::local(format!("exists.{}", position + 1), exists)),
    );
    let mut wanted = BTreeMap::new();
    collect_operators(&goal, tier::NEAR_TIER, &mut wanted);
    for hypothesis in &hypotheses {
        collect_operators(&hypothesis.formula, tier::FAR_TIER, &mut wanted);
    }
    hypotheses.extend(definitions(program, wanted, None, &mut OperatorLemmas::default()));
    let (node, span) = (NodeId::from_index(0), goal.span);
    Some(obligation(id, node, ObligationKind::Implication, hypotheses, goal, span, None))
}
