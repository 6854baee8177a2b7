//! The proof attempts that differ in their implicit assumptions: a retry with more of them, and a strict proof with none.
//!
//! [`crate::assumptions`] decides afterwards which of them a verdict may depend on.

use anyhow::Result;
use lang::typed::{AssumedAbout, Module};
use vcgen::decompose::{Guidance, with_finiteness};
use vcgen::obligation::VacuitySubject;

use super::strengthen::{Outcome, again};
use super::{Before, Front, Run, check_and_prove, n_proved, origin_note, prove, settle};
use crate::assumptions;
use crate::attempt::Solving;
use crate::model::assumptions::{Strength, assume, without};
use crate::resources::StageTimes;
use crate::select::Selection;
use crate::verdict::{Standing, VacuityVerdict, Verdicts};

/// Whether some theorem has failed, or depends on one that has.
pub(super) fn has_open_theorem(verdicts: &Verdicts) -> bool {
    verdicts.theorems.iter().any(|it| {
        matches!(it.standing, Standing::Failed(_) | Standing::Refuted(_) | Standing::Blocked { .. })
    })
}

/// Proves again, assuming that counted sets are finite and that the relations of the configured model hold. Keeps the new
/// result unless it proves fewer theorems or these assumptions are contradictory. The counterexample search then makes them
/// too.
pub(super) fn retry_with_assumptions(
    front: &mut Front,
    selection: &Selection,
    solving: &Solving<'_>,
    before: Outcome,
    times: &mut StageTimes,
) -> Result<Outcome> {
    if solving.is_strict
        || !has_open_theorem(&before.1.verdicts)
        || selection.is_of_shards()
        || solving.stop.is_set()
    {
        return Ok(before);
    }
    let Some(typed) = &front.typed else { return Ok(before) };
    let valued = front.model.as_ref().and_then(|model| {
        let mut module = typed.clone();
        assume(&mut module, model, Strength::Relations).then_some(module)
    });
    let Some(assuming) = with_finiteness(valued.as_ref().unwrap_or(typed)).or(valued) else {
        return Ok(before);
    };
    let Some(mut decomposition) = again(&assuming, front.extras, &Guidance::default(), solving, times) else {
        return Ok(before);
    };
    let known = Before { others: before.1.others.clone(), ..Before::default() };
    let settled = settle(front, &decomposition, selection, (solving, None), known, times)?;
    let is_contradictory =
        decomposition.tree.vacuity.iter().zip(&settled.verdicts.vacuity).any(|(check, verdict)| {
            check.subject == VacuitySubject::Assumptions
                && matches!(verdict, VacuityVerdict::Contradictory { .. })
        });
    if is_contradictory || n_proved(&settled.verdicts) < n_proved(&before.1.verdicts) {
        return Ok(before);
    }
    decomposition.tree.notes.clone_from(&before.0.tree.notes);
    front.typed = Some(assuming);
    if let Some(model) = &mut front.model {
        model.strength = model.strength.max(Strength::Relations);
    }
    Ok((decomposition, settled))
}

/// Proves a module without implicit assumptions. If a theorem fails, a second proof with them finds out which ones the user
/// should write; it changes no verdict.
pub(super) fn prove_strictly(mut front: Front, selection: &Selection, solving: &Solving<'_>) -> Result<Run> {
    let original = front.typed.clone();
    // Analysis has already added the basic assumptions of the configured model.
    let is_configured =
        |typed: &&Module| typed.assumed_sorts.iter().any(|it| it.about == AssumedAbout::Value);
    if let Some(typed) = original.as_ref().filter(is_configured) {
        let typed = without(typed, |_| true);
        front = if front.decomposition.is_some() { with_module(&front, typed, solving) } else { front };
    }
    let mut run = check_and_prove(front, selection, solving)?;
    let is_open = run.proof.as_ref().is_some_and(|proof| has_open_theorem(&proof.verdicts));
    assumptions::withhold_all(&mut run);
    let may_help = |typed: &Module| run.front.model.is_some() || with_finiteness(typed).is_some();
    if let Some(typed) = original.filter(|typed| is_open && !solving.stop.is_set() && may_help(typed)) {
        let lenient = Solving { is_strict: false, search: None, dump_smt: None, ..*solving };
        let front = with_module(&run.front, typed, &lenient);
        let second = prove(front, selection, &lenient)?;
        run.front.times = second.front.times;
        assumptions::suggest(&mut run, &second);
    }
    Ok(run)
}

/// A copy of `front` with another typed module and its obligations; it has none if the run was stopped.
fn with_module(front: &Front, typed: Module, solving: &Solving<'_>) -> Front {
    let mut times = front.times;
    let mut decomposition = again(&typed, front.extras, &Guidance::default(), solving, &mut times);
    if let Some(decomposition) = &mut decomposition {
        decomposition.tree.notes.extend(origin_note(&front.ast, &front.sources));
    }
    Front {
        file: front.file.clone(),
        sources: front.sources.clone(),
        ast: front.ast.clone(),
        library: front.library.clone(),
        typed: Some(typed),
        model: front.model.clone(),
        decomposition,
        extras: front.extras,
        diagnostics: front.diagnostics.clone(),
        times,
    }
}
