//! Proves a TLC model again for any sets of names, once it is proved for the configured ones: `Node = {"a", "b"}`.
//!
//! The fixed sets come first, because their proof is easier, and may be the only one.
//!
//! Sound: the wider family is proved like any other, and includes the configured model.

use std::time::Duration;

use anyhow::Result;
use lang::diag::Diagnostic;

use super::{Front, Run, check_model, exit, front_for, prove_checked};
use crate::attempt::Solving;
use crate::exit::ExitStatus;
use crate::model::assumptions::Strength;
use crate::select::Selection;

/// The module with its sets of names left free, if it has any.
pub(super) fn widened(front: &Front, earlier: &[Diagnostic]) -> Option<Front> {
    front_for(front, front.model.as_ref()?.with_free_names()?, earlier)
}

/// Returns the run with free names, if it proves all that this one has proved. `earlier` are the diagnostics
/// from before the proof.
pub(super) fn prove(
    run: &Run,
    earlier: &[Diagnostic],
    selection: &Selection,
    solving: &Solving<'_>,
    time_limit: Duration,
) -> Result<Option<Run>> {
    // A stored proof says which family it is about, and all shards must have the same obligations.
    let may_widen = run.front.stored.is_none() && solving.may_redecompose && !selection.is_sharded();
    let is_proved = |run: &Run| exit(run) == ExitStatus::Proved && !solving.stop.is_set();
    let Some(front) = (may_widen && is_proved(run)).then(|| widened(&run.front, earlier)).flatten() else {
        return Ok(None);
    };

    tracing::info!("task: free names");
    let wide = prove_checked(check_model(front, solving), selection, solving, time_limit)?;
    let fixes_numbers = |run: &Run| run.front.model.as_ref().is_some_and(|it| it.strength > Strength::Bounds);
    Ok(Some(wide).filter(|wide| is_proved(wide) && (fixes_numbers(run) || !fixes_numbers(wide))))
}
