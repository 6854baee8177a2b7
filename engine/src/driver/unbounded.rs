//! Proves a TLC model without its *bounding overrides*, which only make infinite sets finite: `Nat <- SmallNat`.
//!
//! The author means the specification with all of `Nat`. The finite sets limit a proof to one size, and often make
//! a type invariant false at their upper end.
//!
//! Sound: the theorems of the module without these overrides are proved like any others. They say nothing about the
//! configured model, so the proof is tried only if the model check has explored all states of that model.

use std::time::Duration;

use anyhow::Result;
use lang::diag::{Diagnostic, Severity};

use super::{Front, Run, Until, check_model, exit, prove_checked};
use crate::attempt::Solving;
use crate::exit::ExitStatus;
use crate::load::LoadedModule;
use crate::model::{CheckEnd, ConfiguredModel};
use crate::select::Selection;

/// Returns the run without bounding overrides, if there are any and it succeeds or is canceled.
pub(super) fn prove(
    Run { front, model: outcome, .. }: &Run,
    selection: &Selection,
    solving: &Solving<'_>,
    backstop: Duration,
) -> Result<Option<Run>> {
    let is_complete = outcome.as_ref().is_some_and(|it| it.check.end == CheckEnd::Complete);
    // All shards must have the same obligations.
    let model =
        front.model.as_ref().filter(|_| is_complete && solving.may_redecompose && !selection.is_sharded());
    let Some(model) = model.and_then(ConfiguredModel::without_bounds) else { return Ok(None) };
    let Front { file, sources, ast, library, .. } = front;
    let loaded = LoadedModule::from_parsed(sources.clone(), ast.clone(), library.clone(), Some(model));
    let mut unbounded = super::front(file, loaded, front.times, Until::Typed);
    super::decompose(&mut unbounded, front.extras, solving.stop);
    if unbounded.has_errors() || unbounded.decomposition.is_none() {
        return Ok(None);
    }
    // Loading is not repeated, and neither are its warnings.
    let warnings = front.diagnostics.iter().filter(|it| it.severity != Severity::Error);
    unbounded.diagnostics.extend(warnings.cloned());
    unbounded.diagnostics.sort_by_key(Diagnostic::sort_key);
    unbounded.diagnostics.dedup();
    tracing::info!("strategy: unbounded sets");
    let run = prove_checked(check_model(unbounded, solving), selection, solving, backstop)?;
    Ok((exit(&run) == ExitStatus::Proved || solving.stop.is_set()).then_some(run))
}
