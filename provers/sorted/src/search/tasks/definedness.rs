//! Finds the conditions of well-definedness at which a derivation fails, and chooses what its report suggests.

use std::collections::BTreeSet;

use anyhow::Result;
use lang::typed::Expr;
use solver::discharge::Round;
use vcgen::decompose::DerivationId;
use vcgen::obligation::Remedy;

use crate::search::pool::GoalId;
use crate::search::proposers::definedness::{condition, remedy};
use crate::search::prover::Prover;
use crate::search::prover::solve::AttemptOptions;

/// The conditions of the well-definedness obligations that a derivation does not prove cheaply, if it has
/// failed at one. Those that the kernel's open step does not read are left out.
pub(super) fn lacking_conditions(
    prover: &mut Prover<'_>,
    goal: GoalId,
    id: DerivationId,
) -> Result<Vec<Expr>> {
    if !prover.has_undefined_term(id) {
        return Ok(Vec::new());
    }
    let mut obligations = prover.required_obligations(id);
    obligations.retain(|idx| condition(prover, *idx).is_some() && prover.is_needed_term(goal, *idx));
    prover.attempt(&obligations, Round::Cheap, AttemptOptions::HURRIED)?;

    let failed = obligations.into_iter().filter(|idx| !prover.pool.is_proved(*idx));
    Ok(failed.filter_map(|idx| condition(prover, idx)).cloned().collect())
}

/// Replaces the invariants that a report would suggest for a derivation, and that are false in a sampled state.
pub(in crate::search) fn correct_remedies(prover: &mut Prover<'_>, goal: GoalId, id: DerivationId) {
    for idx in BTreeSet::from_iter(prover.failed_obligations(id)) {
        if prover.stop.is_set() {
            break;
        }

        let undefined = prover.pool.decomposition.tree.obligations[idx].undefined.as_ref();
        let Some(Remedy::Invariant(suggested)) = undefined.and_then(|it| it.remedy.clone()) else {
            continue;
        };
        let Some(subject) = prover.pool.subjects(goal).into_iter().next() else { break };

        let corrected = prover.ask(|it| remedy(it, goal, &subject, idx, suggested));
        if let Some(undefined) = &mut prover.pool.decomposition.tree.obligations[idx].undefined {
            undefined.remedy = Some(corrected);
        }
    }
}
