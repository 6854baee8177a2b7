//! Proves a property with an inductive invariant that is stated after it, as in `INVARIANTS Safe Inv`.
//!
//! Sound: a theorem never assumes a later one. The invariant is proved again, as an auxiliary invariant.

use anyhow::Result;
use eval::specification::invariance_claim;
use lang::typed::ExprKind;
use vcgen::decompose::Guidance;

use super::{ProofState, Prover, Tie};
use crate::verdict::TheoremStatus;

/// Proves the first open invariant again, with the last proved one after it.
pub(super) fn reuse(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    let (module, current) = (&state.module, &state.decomposition.guidance);
    if !prover.solving.may_redecompose
        || !prover.solving.may_infer
        || !prover.selection.is_everything()
        || !current.eliminated_candidates.is_empty()
    {
        return Ok(());
    }
    let claim = |fact: usize| invariance_claim(module, &module.facts[fact]);
    let open = state.theorems(|status| matches!(status, TheoremStatus::NotProved(_)));
    let Some(first) = open.into_iter().find(|fact| claim(*fact).is_some()) else { return Ok(()) };
    let named = |fact: &usize| {
        let ExprKind::Apply(id, args, _) = &claim(*fact)?.invariants.pop()?.kind.clone() else { return None };
        args.is_empty().then(|| module.operators[*id].name.clone())
    };
    let finished = state.theorems(|status| *status == TheoremStatus::Proved);
    let Some(name) = finished.range(first..).rev().find_map(named) else { return Ok(()) };
    let note = format!("the proof of `{}` uses `{name}`, which is stated after it", module.facts[first].name);
    let mut guidance = Guidance { has_larger_budget: true, ..current.clone() };
    guidance.unproved.remove(&first);
    guidance.eliminated_candidates.insert((first, 0), [].into());
    guidance.candidate_definition = Some(name);
    let candidate = prover.prove_variant(state, module.clone(), &guidance)?;
    if candidate.is_some_and(|it| state.accept(it, Tie::Current)) {
        state.decomposition.tree.notes.push(note);
    }
    Ok(())
}
