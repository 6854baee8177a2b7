//! `--strict`: a proof without implicit assumptions.

use anyhow::Result;
use lang::typed::{ImplicitAssumptionKind, Module};
use vcgen::decompose::with_finiteness;

use super::{Front, Run, families, prove_without_witnesses};
use crate::assumptions;
use crate::attempt::Solving;
use crate::model::assumptions::without_model_assumptions;
use crate::search::has_open_theorem;
use crate::select::Selection;

/// Proves a module without implicit assumptions. If a theorem fails, a second proof with them finds out which
/// ones the user should write; it changes no verdict.
pub(super) fn prove_strictly(
    mut front: Front,
    selection: &Selection,
    solving: &Solving<'_>,
    finish: &dyn Fn(&mut Run),
) -> Result<Run> {
    let original = front.typed.clone();
    // Analysis has already added the basic assumptions of the configured model.
    let is_configured = |typed: &&Module| {
        typed.implicit_assumptions.iter().any(|it| it.about == ImplicitAssumptionKind::Value)
    };
    if let Some(typed) = original.as_ref().filter(is_configured) {
        let typed = without_model_assumptions(typed, |_| true);
        front = with_module(&front, typed);
    }

    let is_open = std::cell::Cell::new(false);
    let withhold = |run: &mut Run| {
        is_open
            .set(is_open.get() || run.proof.as_ref().is_some_and(|proof| has_open_theorem(&proof.verdicts)));
        assumptions::withhold_all(run);
    };
    let mut run = families::prove(front, selection, solving, &withhold, finish)?;

    let is_open = is_open.get() && !super::is_verified(&run);
    let may_help = |typed: &Module| run.front.model.is_some() || with_finiteness(typed).is_some();
    if let Some(typed) = original.filter(|typed| is_open && !solving.stop.is_set() && may_help(typed)) {
        let lenient = Solving {
            is_strict: false,
            search: None,
            learning: None,
            dump_smt: None,
            on_proof: &|_| {},
            ..*solving
        };
        let front = with_module(&run.front, typed);
        let second = prove_without_witnesses(front, selection, &lenient)?;
        run.front.times = second.front.times;
        assumptions::suggest_assumptions(&mut run, &second);
    }
    Ok(run)
}

/// A copy of `front` with another typed module.
fn with_module(front: &Front, typed: Module) -> Front {
    Front { typed: Some(typed), ..front.without_obligations() }
}
