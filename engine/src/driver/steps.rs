//! What is not proved afresh is tried along the steps of its written proof, if it has one.
//!
//! Invariant: nothing here decides a verdict. The module is read again with these steps, and its obligations are tried and
//! judged like the first ones; they take their place only if more theorems are proved by them.

use std::collections::BTreeSet;

use anyhow::Result;
use lang::check::check_apart;
use lang::resolve::{Lost, resolve_with_steps};
use lang::source::Span;
use lang::typed::Module;
use vcgen::decompose::{Guidance, may_follow_steps};
use vcgen::obligation::TheoremPlan;

use super::strengthen::{Outcome, again};
use super::{Before, Front, settle};
use crate::attempt::Solving;
use crate::claims;
use crate::resources::{StageTimes, timed};
use crate::select::Selection;
use crate::verdict::{Standing, TheoremVerdict, Verdicts};

/// The better of what there is and what comes of following written proofs. Whatever is tried later has these steps, too.
pub(super) fn follow_steps(
    front: &mut Front,
    selection: &Selection,
    solving: &Solving<'_>,
    before: Outcome,
    times: &mut StageTimes,
) -> Result<Outcome> {
    let theorems = wanted(&before, selection);
    if theorems.is_empty() || !solving.strengthens || selection.is_of_shards() || solving.stop.is_set() {
        return Ok(before);
    }
    let Some(typed) = timed(&mut times.check, || with_steps(front, theorems)) else { return Ok(before) };
    let Some(mut decomposition) = again(&typed, front.extras, &Guidance::default(), solving, times) else {
        return Ok(before);
    };
    let known = Before { others: before.1.others.clone(), ..Before::default() };
    let settled = settle(front, &decomposition, selection, (solving, None), known, times)?;
    if n_held(&settled.verdicts) <= n_held(&before.1.verdicts) {
        return Ok(before);
    }
    decomposition.tree.notes.extend(claims::notes(&front.ast, &front.library, &front.sources));
    front.typed = Some(typed);
    Ok((decomposition, settled))
}

/// How many theorems are proved, as far as they are selected.
fn n_held(verdicts: &Verdicts) -> usize {
    verdicts
        .theorems
        .iter()
        .filter(|own| matches!(own.standing, Standing::Proved | Standing::Partial))
        .count()
}

/// The theorems that have a proof to follow, and failed as a whole. So have lemmas that wait for another: their own proof may
/// not cite it.
fn wanted((decomposition, settled): &Outcome, selection: &Selection) -> BTreeSet<String> {
    let program = &decomposition.program;
    let is_wanted = |(plan, verdict): &(&TheoremPlan, &TheoremVerdict)| {
        let is_lemma = plan.alternatives.iter().all(|alternative| alternative.conjuncts.is_empty());
        let is_open = matches!(verdict.standing, Standing::Failed(_))
            || is_lemma && matches!(verdict.standing, Standing::Blocked { .. });
        is_open
            && selection.selects_theorem(&plan.name)
            && may_follow_steps(program, &program.module.facts[plan.fact])
    };
    let theorems = decomposition.tree.theorems.iter().zip(&settled.verdicts.theorems);
    theorems.filter(is_wanted).map(|(plan, _)| plan.name.clone()).collect()
}

/// The module with the steps of the proofs of these theorems, if it has the same facts then.
fn with_steps(front: &Front, theorems: BTreeSet<String>) -> Option<Module> {
    let resolved = resolve_with_steps(&front.ast, &front.library, Lost::default(), theorems);
    let checked = check_apart(&resolved.value).checked;
    if resolved.has_errors() || checked.has_errors() {
        return None;
    }
    let mut typed = checked.value;
    claims::assume_values(&mut typed, front.beside.as_ref());
    let places = |module: &Module| module.facts.iter().map(|fact| fact.span).collect::<Vec<Span>>();
    (places(&typed) == places(front.typed.as_ref()?)).then_some(typed)
}
