//! What is not proved afresh is tried along the steps of its written proof, if it has one.
//!
//! Invariant: nothing here decides a verdict. The module is read again with these steps, and its obligations are tried and
//! judged like the first ones; they take their place only if no fewer theorems are proved by them.

use std::collections::BTreeSet;

use anyhow::Result;
use lang::check::check_apart;
use lang::resolve::{Lost, Options, resolve_with};
use lang::source::Span;
use lang::typed::{Module, Proof};
use vcgen::decompose::{Decomposition, Guidance, may_follow_steps};
use vcgen::obligation::{Alternative, ObligationIdx, TheoremPlan, Worth};

use super::strengthen::{Outcome, again};
use super::{Before, Front, origin_note, settle};
use crate::attempt::Solving;
use crate::model::{self, assumptions};
use crate::resources::{StageTimes, timed};
use crate::select::Selection;
use crate::verdict::{Standing, TheoremVerdict, Verdicts};

/// Spends little on lemmas with a structured proof, but for those that are `followed`: whoever wrote it knew that they are
/// hard, and to fail with all that may be spent takes longer than their steps do. Says whether there are any.
pub(super) fn spare(
    decomposition: &mut Decomposition,
    (selection, solving): (&Selection, &Solving<'_>),
    followed: &BTreeSet<String>,
) -> bool {
    let is_due = |plan: &&TheoremPlan| {
        may_follow(decomposition, plan, (selection, solving))
            && is_spared(decomposition, plan)
            && !followed.contains(&plan.name)
    };
    let plans = decomposition.tree.theorems.iter().filter(is_due);
    let spared: Vec<ObligationIdx> =
        plans.flat_map(|plan| &plan.alternatives).flat_map(Alternative::all).collect();
    for idx in &spared {
        let worth = &mut decomposition.tree.obligations[*idx].worth;
        *worth = (*worth).min(Worth::Tentative);
    }
    !spared.is_empty()
}

/// The better of what there is and what comes of following written proofs, after which what was spared gets all that may be
/// spent. Whatever is tried later has these steps, too.
pub(super) fn follow_steps(
    front: &mut Front,
    selection: &Selection,
    solving: &Solving<'_>,
    before: Outcome,
    times: &mut StageTimes,
) -> Result<Outcome> {
    let open = open(&before, (selection, solving));
    if open.is_empty() || solving.stop.is_set() {
        return Ok(before);
    }
    let were_spared = open.iter().any(|plan| is_spared(&before.0, plan));
    let theorems: BTreeSet<String> = open.into_iter().map(|plan| plan.name.clone()).collect();
    let with_steps = timed(&mut times.check, || with_steps(front, theorems.clone(), solving.is_strict));
    let Some(typed) = with_steps.or_else(|| front.typed.clone()) else { return Ok(before) };
    let Some(mut decomposition) = again(&typed, front.extras, &Guidance::default(), solving, times) else {
        return Ok(before);
    };
    spare(&mut decomposition, (selection, solving), &theorems);
    let known = Before { others: before.1.others.clone(), ..Before::default() };
    let settled = settle(front, &decomposition, selection, (solving, None), known, times)?;
    if n_held(&settled.verdicts) + usize::from(were_spared) <= n_held(&before.1.verdicts) {
        return Ok(before);
    }
    decomposition.tree.notes.extend(origin_note(&front.ast, &front.sources));
    front.typed = Some(typed);
    Ok((decomposition, settled))
}

/// Whether the proof of a theorem is followed if it fails. Who asks for a part of it, or for a shard, gets just that.
fn may_follow(
    decomposition: &Decomposition,
    plan: &TheoremPlan,
    (selection, solving): (&Selection, &Solving<'_>),
) -> bool {
    let program = &decomposition.program;
    solving.strengthens
        && !selection.is_of_shards()
        && selection.selects_theorem(&plan.name)
        && may_follow_steps(program, &program.module.facts[plan.fact])
}

fn is_lemma(plan: &TheoremPlan) -> bool {
    plan.alternatives.iter().all(|alternative| alternative.conjuncts.is_empty())
}

fn is_spared(decomposition: &Decomposition, plan: &TheoremPlan) -> bool {
    is_lemma(plan) && matches!(decomposition.program.module.facts[plan.fact].proof, Proof::Structured(_))
}

/// How many theorems are proved, as far as they are selected.
fn n_held(verdicts: &Verdicts) -> usize {
    verdicts
        .theorems
        .iter()
        .filter(|own| matches!(own.standing, Standing::Proved | Standing::Partial))
        .count()
}

/// The theorems that have a proof to follow, and failed. So have lemmas that wait for another: their own proof may not cite
/// it.
fn open<'o>((decomposition, settled): &'o Outcome, run: (&Selection, &Solving<'_>)) -> Vec<&'o TheoremPlan> {
    let is_open = |(plan, verdict): &(&TheoremPlan, &TheoremVerdict)| {
        let waits = is_lemma(plan) && matches!(verdict.standing, Standing::Blocked { .. });
        (waits || matches!(verdict.standing, Standing::Failed(_))) && may_follow(decomposition, plan, run)
    };
    let theorems = decomposition.tree.theorems.iter().zip(&settled.verdicts.theorems);
    theorems.filter(is_open).map(|(plan, _)| plan).collect()
}

/// The module with the steps of the proofs of these theorems, if it has the same facts then.
fn with_steps(front: &Front, theorems: BTreeSet<String>, is_strict: bool) -> Option<Module> {
    let options =
        Options { followed: theorems, bindings: model::bindings(front.model.as_ref()), ..Options::default() };
    let resolved = resolve_with(&front.ast, &front.library, Lost::default(), &options);
    let checked = check_apart(&resolved.value).checked;
    if resolved.has_errors() || checked.has_errors() {
        return None;
    }
    let mut typed = checked.value;
    if let (Some(model), false) = (&front.model, is_strict) {
        assumptions::assume(&mut typed, model, model.strength);
    }
    let places = |module: &Module| module.facts.iter().map(|fact| fact.span).collect::<Vec<Span>>();
    (places(&typed) == places(front.typed.as_ref()?)).then_some(typed)
}
