//! Proves a TLC model without its *bounding overrides*, which only make infinite sets finite: `Nat <- SmallNat`.
//!
//! The author means the specification with all of `Nat`. The finite sets limit a proof to one size, and often make
//! a type invariant false at their upper end.
//!
//! Sound: the theorems of the module without these overrides are proved like any others. They say nothing about the
//! configured model, so the proof is tried only if the model check has explored all states of that model.

use std::time::Duration;

use anyhow::Result;
use lang::diag::Severity;

use super::{Front, Run, Until, check_model, exit, prove_checked};
use crate::attempt::Solving;
use crate::exit::ExitStatus;
use crate::load::LoadedModule;
use crate::model::{CheckEnd, ConfiguredModel};
use crate::select::Selection;
use crate::verdict::TheoremStatus;

/// Whether the run without bounding overrides says more than the one with them.
pub(super) fn is_better(unbounded: &Run, bounded: &Run) -> bool {
    let n_proved = |run: &Run| {
        let theorems = run.proof.iter().flat_map(|proof| &proof.verdicts.theorems);
        theorems.filter(|it| it.status == TheoremStatus::Proved).count()
    };
    let are_open = [unbounded, bounded].iter().all(|run| exit(run) == ExitStatus::Undecided);
    are_open && n_proved(unbounded) >= n_proved(bounded).max(1)
}

/// Returns the run without bounding overrides, if there are any.
pub(super) fn prove(
    Run { front, model: outcome, .. }: &Run,
    selection: &Selection,
    solving: &Solving<'_>,
    time_limit: Duration,
) -> Result<Option<Run>> {
    let is_complete = outcome.as_ref().is_some_and(|it| it.check.end == CheckEnd::Complete);
    // All shards must have the same obligations.
    let model =
        front.model.as_ref().filter(|_| is_complete && solving.may_redecompose && !selection.is_sharded());
    let model = model.filter(|_| front.stored.as_ref().is_none_or(|it| it.is_empty() || it.is_unbounded));
    let Some(model) = model.and_then(ConfiguredModel::without_bounds) else { return Ok(None) };
    let Front { file, sources, ast, library, .. } = front;
    let loaded = LoadedModule::from_parsed(sources.clone(), ast.clone(), library.clone(), Some(model));
    let mut unbounded = super::front(file, loaded, front.times, Until::Typed);
    (unbounded.extras, unbounded.stored) = (front.extras, front.stored.clone());
    if unbounded.has_errors() {
        return Ok(None);
    }

    // Loading is not repeated, and neither are its warnings.
    let warnings = front.diagnostics.iter().filter(|it| it.severity != Severity::Error);
    unbounded.add_diagnostics(warnings.cloned());
    tracing::info!("task: unbounded sets");
    let mut run = prove_checked(check_model(unbounded, solving), selection, solving, time_limit)?;
    run.proof.iter_mut().for_each(|proof| proof.stored.is_unbounded = true);
    Ok(Some(run))
}
