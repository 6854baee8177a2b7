//! `--strict`: a proof without implicit assumptions.

use anyhow::Result;
use lang::typed::{ImplicitAssumptionKind, Module};
use vcgen::decompose::{Guidance, with_finiteness};

use super::{Front, Run, check_and_prove, origin_note, prove};
use crate::assumptions;
use crate::attempt::Solving;
use crate::model::assumptions::without_model_assumptions;
use crate::scheduler::{decompose, has_open_theorem};
use crate::select::Selection;

/// Proves a module without implicit assumptions. If a theorem fails, a second proof with them finds out which
/// ones the user should write; it changes no verdict.
pub(super) fn prove_strictly(mut front: Front, selection: &Selection, solving: &Solving<'_>) -> Result<Run> {
    let original = front.typed.clone();
    // Analysis has already added the basic assumptions of the configured model.
    let is_configured = |typed: &&Module| {
        typed.implicit_assumptions.iter().any(|it| it.about == ImplicitAssumptionKind::Value)
    };
    if let Some(typed) = original.as_ref().filter(is_configured) {
        let typed = without_model_assumptions(typed, |_| true);
        front = if front.decomposition.is_some() { with_module(&front, typed, solving) } else { front };
    }
    let mut run = check_and_prove(front, selection, solving)?;
    let is_open = run.proof.as_ref().is_some_and(|proof| has_open_theorem(&proof.verdicts));
    assumptions::withhold_all(&mut run);
    let may_help = |typed: &Module| run.front.model.is_some() || with_finiteness(typed).is_some();
    if let Some(typed) = original.filter(|typed| is_open && !solving.stop.is_set() && may_help(typed)) {
        let lenient = Solving { is_strict: false, search: None, learner: None, dump_smt: None, ..*solving };
        let front = with_module(&run.front, typed, &lenient);
        let second = prove(front, selection, &lenient)?;
        run.front.times = second.front.times;
        assumptions::suggest_assumptions(&mut run, &second);
    }
    Ok(run)
}

/// A copy of `front` with another typed module and its obligations; it has none if the run was stopped.
fn with_module(front: &Front, typed: Module, solving: &Solving<'_>) -> Front {
    let mut times = front.times;
    let mut decomposition = decompose(&typed, front.extras, &Guidance::default(), solving, &mut times);
    if let Some(decomposition) = &mut decomposition {
        decomposition.tree.notes.extend(origin_note(&front.ast, &front.sources));
    }
    Front { typed: Some(typed), decomposition, times, ..front.without_obligations() }
}
