//! Implicit assumptions about constants, which are added when a proof fails without them: that counted sets are finite,
//! and the relations that the configured model satisfies.
//!
//! Invariant: a theorem that depends on such an assumption is reported with it.

use std::collections::BTreeSet;

use anyhow::Result;
use lang::typed::AssumedAbout;
use vcgen::decompose::{Decomposition, Guidance, assumed_of_constants, with_unsaid};

use super::strengthen::{Outcome, again};
use super::{Before, Front, n_proved, settle};
use crate::attempt::Solving;
use crate::model::assumptions::{Strength, assume};
use crate::resources::StageTimes;
use crate::select::Selection;
use crate::verdict::{Standing, Verdicts};

/// Whether some theorem has failed, or depends on one that has.
pub(super) fn has_open_theorem(verdicts: &Verdicts) -> bool {
    verdicts.theorems.iter().any(|it| {
        matches!(it.standing, Standing::Failed(_) | Standing::Refuted(_) | Standing::Blocked { .. })
    })
}

/// Proves again with implicit assumptions; keeps the new result unless it proves fewer theorems. The counterexample search
/// then makes these assumptions too.
pub(super) fn assume_unsaid(
    front: &mut Front,
    selection: &Selection,
    solving: &Solving<'_>,
    before: Outcome,
    times: &mut StageTimes,
) -> Result<Outcome> {
    if !has_open_theorem(&before.1.verdicts) || selection.is_of_shards() || solving.stop.is_set() {
        return Ok(before);
    }
    let Some(typed) = &front.typed else { return Ok(before) };
    let valued = front.model.as_ref().and_then(|model| {
        let mut module = typed.clone();
        assume(&mut module, model, Strength::Relations).then_some(module)
    });
    let Some(assuming) = with_unsaid(valued.as_ref().unwrap_or(typed)).or(valued) else { return Ok(before) };
    let Some(mut decomposition) = again(&assuming, front.extras, &Guidance::default(), solving, times) else {
        return Ok(before);
    };
    let known = Before { others: before.1.others.clone(), ..Before::default() };
    let settled = settle(front, &decomposition, selection, (solving, None), known, times)?;
    if n_proved(&settled.verdicts) < n_proved(&before.1.verdicts) {
        return Ok(before);
    }
    decomposition.tree.notes.clone_from(&before.0.tree.notes);
    front.typed = Some(assuming);
    if let Some(model) = &mut front.model {
        model.strength = model.strength.max(Strength::Relations);
    }
    Ok((decomposition, settled))
}

/// Keeps, of what is assumed of constants, what proofs rest on, and says so.
pub(super) fn tell_assumed(decomposition: &mut Decomposition, verdicts: &Verdicts) {
    let is_proved = |standing: &Standing| matches!(standing, Standing::Proved | Standing::Partial);
    let theorems = || {
        let all = decomposition.tree.theorems.iter().zip(&verdicts.theorems);
        all.filter(|(_, verdict)| is_proved(&verdict.standing))
    };
    let resting = |statement: &str| {
        let mut names: BTreeSet<&str> = BTreeSet::from([statement]);
        loop {
            let n_names = names.len();
            let rests = theorems()
                .filter(|(_, verdict)| verdict.uses.iter().any(|used| names.contains(used.as_str())));
            let more: Vec<&str> = rests.map(|(plan, _)| plan.name.as_str()).collect();
            names.extend(more);
            if names.len() == n_names {
                break theorems()
                    .filter(|(plan, _)| names.contains(plan.name.as_str()))
                    .map(|(plan, _)| plan.fact)
                    .collect();
            }
        }
    };
    let mut assumed = decomposition.program.module.assumed_sorts.clone();
    for own in &mut assumed {
        if matches!(own.about, AssumedAbout::Size | AssumedAbout::Value) {
            own.theorems = resting(&own.statement);
        }
    }
    assumed.retain(|own| !own.theorems.is_empty());
    decomposition.program.module.assumed_sorts = assumed;
    let notes = assumed_of_constants(&decomposition.program.module);
    decomposition.tree.notes.splice(0..0, notes);
}
