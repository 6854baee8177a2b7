//! Proves a TLC model without its *bounding overrides*, which only make infinite sets finite: `Nat <- SmallNat`.
//!
//! The author means the specification with all of `Nat`. The finite sets limit a proof to one size, and often make
//! a type invariant false at their upper end.
//!
//! Sound: the theorems of the module without these overrides are proved like any others. They say nothing about the
//! configured model, so the proof is tried only if the model check has explored all states of that model.
//! Nor does that model show that the assumptions can be met without the overrides, so they are evaluated again.

use std::time::Duration;

use anyhow::Result;

use super::{Run, check_model, exit, front_for, prove_checked};
use crate::attempt::Solving;
use crate::exit::ExitStatus;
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

/// Whether the configured constants satisfy, without the overrides, each assumption that they satisfy with them.
fn is_consistent(unbounded: &ConfiguredModel, bounded: &ConfiguredModel) -> bool {
    let tests = unbounded.test_assumptions();
    tests.false_facts.is_empty() && tests.untested.is_subset(&bounded.test_assumptions().untested)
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
    let unbounded = model
        .and_then(|model| model.without_bounds().filter(|unbounded| is_consistent(unbounded, model)))
        .and_then(|model| front_for(front, model, &front.diagnostics));
    let Some(unbounded) = unbounded else { return Ok(None) };

    tracing::info!("task: unbounded sets");
    prove_checked(check_model(unbounded, solving), selection, solving, time_limit).map(Some)
}
