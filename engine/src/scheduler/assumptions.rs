//! The strategies that add assumptions about constants: finiteness, and facts read off the configured model.
//!
//! [`crate::assumptions`] decides afterwards which of them a verdict may depend on.
//!
//! The *family* is the set of models that a proof covers: the configured one, with some constants left free.
//! Each added assumption narrows it.

use anyhow::Result;
use lang::typed::{ImplicitAssumptionKind, Module};
use vcgen::decompose::{Guidance, with_finiteness};
use vcgen::obligation::VacuitySubject;

use super::{ProofState, Prover, Tie, has_open_theorem, houdini, retry};
use crate::attempt::Solving;
use crate::model::assumptions::{Strength, add_model_assumptions, without_model_assumptions};
use crate::verdict::{TheoremStatus, VacuityVerdict};

/// The maximum number of assumptions whose removal is tried.
const MAX_TRIALS: usize = 6;
/// Only a proof of fewer resource units is repeated with weaker assumptions, or with Houdini.
const CHEAP: u64 = 5_000_000;

/// The resource units that take as long as lowering and posing a query again in each round of a variant. A
/// rejected variant wastes them for each obligation, up to this many; the run's limits grow with the rest.
const QUERY_COST: u64 = 50_000;
const MAX_CHARGED: usize = 150;

fn may_assume(prover: &Prover<'_>, state: &ProofState) -> bool {
    !prover.solving.is_strict && !prover.selection.is_sharded() && has_open_theorem(&state.results.verdicts)
}

/// Proves again, assuming that the sets passed to `Cardinality` are finite and that the relations of the
/// configured model hold, unless that is contradictory. On a tie the assumptions stay, so that
/// counterexamples satisfy them.
pub(super) fn add_implicit(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    if !may_assume(prover, state) {
        return Ok(());
    }
    let related = prover.front.model.as_ref().and_then(|model| {
        let mut module = state.module.clone();
        add_model_assumptions(&mut module, model, Strength::Relations).then_some(module)
    });
    let Some(module) = with_finiteness(related.as_ref().unwrap_or(&state.module)).or(related) else {
        return Ok(());
    };
    let Some(mut candidate) = prover.prove_variant(state, module, &Guidance::default())? else {
        return Ok(());
    };
    let mut checks = candidate.decomposition.tree.vacuity.iter().zip(&candidate.results.verdicts.vacuity);
    let is_contradictory = checks.any(|(check, verdict)| {
        check.subject == VacuitySubject::Assumptions
            && matches!(verdict, VacuityVerdict::Contradictory { .. })
    });
    if !is_contradictory {
        candidate.strength = candidate.strength.map(|it| it.max(Strength::Relations));
        state.accept(candidate, Tie::Candidate);
    }
    Ok(())
}

/// [`add_implicit`], unless there is a counterexample to induction. That mostly calls for a stronger invariant,
/// and clause learning makes the same assumptions.
pub(super) fn add_implicit_unless_refuted(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    let is_violated = !state.theorems(|status| matches!(status, TheoremStatus::Refuted(_))).is_empty();
    if state.results.has_counterexample() && !is_violated { Ok(()) } else { add_implicit(prover, state) }
}

/// Proves again for the narrowest family of models, then drops the assumptions that the proof does not need.
pub(super) fn narrow_family(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    let Some(model) = prover.front.model.as_ref().filter(|_| prover.solving.may_redecompose) else {
        return Ok(());
    };
    let mut module = state.module.clone();
    if !may_assume(prover, state) || !add_model_assumptions(&mut module, model, Strength::Values) {
        return Ok(());
    }
    let base = state.module.clone();
    // These assumptions exclude degenerate instances and make arithmetic linear, which leaves easy queries.
    let solving = &Solving { postpones: true, ..*prover.solving };
    prover.with_solving(solving, |prover| {
        if propose(prover, state, module, Tie::Current)? {
            return weaken(prover, state, &base);
        }
        prover.charge(state.results.attempts.len().min(MAX_CHARGED) as u64 * QUERY_COST);
        Ok(())
    })?;
    retry::resume_postponed(prover, state)
}

/// Proves a variant with other assumptions, with Houdini if needed. Returns whether it was accepted.
fn propose(prover: &mut Prover<'_>, state: &mut ProofState, module: Module, tie: Tie) -> Result<bool> {
    let Some(mut candidate) = prover.prove_variant(state, module, &Guidance::default())? else {
        return Ok(false);
    };
    if !state.prefers(&candidate, tie) && candidate.results.cost() < CHEAP {
        houdini::strengthen(prover, &mut candidate)?;
    }
    Ok(state.accept(candidate, tie))
}

/// Tries to drop each used assumption that `base` lacks, the strongest first, because an unsat core need not
/// name the weakest.
fn weaken(prover: &mut Prover<'_>, state: &mut ProofState, base: &Module) -> Result<()> {
    let mut tried: Vec<String> = Vec::new();
    while tried.len() < MAX_TRIALS && state.results.cost() < CHEAP {
        let is_used = |text: &String| state.results.verdicts.theorems.iter().any(|it| it.uses.contains(text));
        let added = state.module.implicit_assumptions.iter();
        let added = added.filter(|it| {
            it.about == ImplicitAssumptionKind::Value && !base.implicit_assumptions.contains(it)
        });
        let added: Vec<&String> = added.map(|it| &it.statement).collect();
        let Some(idx) = added.iter().rposition(|text| is_used(text) && !tried.contains(text)) else {
            break;
        };
        tried.push(added[idx].clone());
        // Later assumptions are stronger, so an unused one must not replace the dropped one.
        let dropped: Vec<&String> =
            added[idx + 1..].iter().copied().filter(|text| !is_used(text)).chain([added[idx]]).collect();
        let weaker = without_model_assumptions(&state.module, |statement| {
            dropped.iter().any(|text| *text == statement)
        });
        propose(prover, state, weaker, Tie::Candidate)?;
    }
    Ok(())
}
