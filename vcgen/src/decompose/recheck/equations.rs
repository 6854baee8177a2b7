//! Validates rewriting: each rewrite step in a trail becomes an obligation that its two sides are equal.
//!
//! As in all rechecks, nothing is rewritten here, so an unsound rewrite rule leaves an equation that is not
//! provable.

use std::collections::BTreeMap;

use lang::ids::Id;

use super::{Across, definitions, mentioned, obligation, plain, records, tier};
use crate::expr;
use crate::obligation::{Hypothesis, NodeId, Obligation, ObligationKind};
use crate::program::Program;
use crate::trail::Move;

/// Builds the obligation that the two sides of a move are equal in its context; `None` if the move is not an
/// equation.
pub fn equation(program: &Program, id: String, own: &Move) -> Option<Obligation> {
    if !own.rule.is_equation() {
        return None;
    }
    let goal = plain(program, &expr::equal(&own.before, &own.after));
    let known = own.known.iter().enumerate();
    let mut hypotheses: Vec<Hypothesis> = known
        .map(|(position, known)| Hypothesis::near(format!("known.{}", position + 1), plain(program, known)))
        .collect();
    // Lowering asserts the existence only of the records that it has to name, so assert it for the others.
    let exists = records(program, &goal, &goal).into_iter().enumerate();
    hypotheses.extend(
        exists.map(|(position, exists)| Hypothesis::near(format!("exists.{}", position + 1), exists)),
    );
    let mut wanted = BTreeMap::new();
    mentioned(&goal, tier::NEAR, &mut wanted);
    for hypothesis in &hypotheses {
        mentioned(&hypothesis.formula, tier::FAR, &mut wanted);
    }
    hypotheses.extend(definitions(program, wanted, None, &mut Across::default()));
    let (node, span) = (NodeId::from_index(0), goal.span);
    Some(obligation(id, node, ObligationKind::Implication, hypotheses, goal, span, None))
}
