//! What is done before a theorem is given up: the invariants that the module has are looked for, and what failed is
//! no longer offered to what could do without.
//!
//! Invariant: nothing here decides a verdict. What was learnt guides another decomposition, whose obligations are
//! tried and judged like those of the first; it takes the place of the first only if more theorems are proved by it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use anyhow::Result;
use lang::source::Span;
use lang::typed::Module;
use solver::backend::UnknownReason;
use vcgen::budget::Budget;
use vcgen::decompose::{About, Decomposition, Extras, FOUND, Guidance, decompose_within, with_images};
use vcgen::lower::hypothesis_of;
use vcgen::obligation::{FoundInvariants, ObligationIdx, ObligationKind, TheoremPlan};

use super::reached::worthy;
use super::withdraw::{obligations_of, used_obligations, used_untried, withdraw_failed};
use super::{Before, Front, Settled, n_proved, settle};
use crate::attempt::{Attempt, Finding, Solving, Withdrawn, attempt};
use crate::event::{Event, Phase};
use crate::resources::{StageTimes, timed};
use crate::select::Selection;
use crate::verdict::{Standing, TheoremVerdict, Verdicts};
use crate::words::listed;

/// Other invariants are looked for until that has cost so many resource units, or half as many as all that was tried before:
/// whoever waits for what is wrong shall not wait a multiple of what a proof takes.
const EFFORT: u64 = 50_000_000;

/// What is said then.
const GIVEN_UP: &str = "that other definitions of the module are invariants was not tried to the end, since it would \
                        have cost more than all else; state those that you know to hold as theorems";

/// What was tried, and what is not offered any more.
type Known = (BTreeMap<ObligationIdx, Attempt>, Withdrawn);
/// A decomposition with what came of it.
pub(super) type Outcome = (Decomposition, Settled);

/// The better of what there is and what comes of trying again.
pub(super) fn strengthen(
    front: &Front,
    selection: &Selection,
    solving: &Solving<'_>,
    mut best: Outcome,
    times: &mut StageTimes,
) -> Result<Outcome> {
    let is_stopped = || solving.stop.is_set() || !solving.strengthens;
    // What a shard tries is known beforehand, so that others can try the rest.
    let Some(typed) = front.typed.as_ref().filter(|_| !selection.is_of_shards() && !is_stopped()) else {
        return Ok(best);
    };
    let (n_before, notes) = (n_proved(&best.1.verdicts), best.0.tree.notes.clone());
    let mut left = EFFORT.max(units(&best.1.attempts) / 2);
    let mut guidance = Guidance::default();
    let mut open = facts(&best, |standing| {
        !matches!(
            standing,
            Standing::Proved
                | Standing::Partial
                | Standing::NotSelected
                | Standing::NoProof
                | Standing::Refuted(_)
        )
    });
    // Who asks for a part of a theorem wants to know of that part, and soon.
    open.retain(|fact| selection.selects_theorem(&typed.facts[*fact].name));
    guidance.joint = with_images(&best.0, &open);
    if !guidance.joint.is_empty() {
        let Some(decomposition) = again(typed, front.extras, &guidance, solving, times) else {
            return Ok(best);
        };
        let known = Before { others: best.1.others.clone(), ..Before::default() };
        let settled = settle(front, &decomposition, selection, (solving, None), known, times)?;
        left = left.saturating_sub(units(&settled.attempts));
        best = better(best, (decomposition, settled));
    }
    let proved = facts(&best, |standing| *standing == Standing::Proved);
    open.retain(|fact| !proved.contains(fact));
    if !open.is_empty() && !is_stopped() {
        let refuted = facts(&best, |standing| matches!(standing, Standing::Refuted(_)));
        guidance.found = worthy(&best.0, open, (&proved, &refuted), solving.stop);
    }
    if !guidance.found.is_empty() {
        (solving.tell)(Event::Phase(Phase::Strengthen));
        let found = inductive(typed, front.extras, &mut guidance, (solving, &mut left), times)?;
        let Some((decomposition, known)) = found else {
            if left == 0 {
                best.0.tree.notes.push(GIVEN_UP.to_owned());
            }
            return Ok(best);
        };
        if !decomposition.tree.found.is_empty() && !is_stopped() {
            let (attempts, withdrawn) = known;
            let known = Before { attempts, withdrawn, others: best.1.others.clone() };
            let settled = settle(front, &decomposition, selection, (solving, None), known, times)?;
            best = better(best, (decomposition, settled));
        }
    }
    // What rests on what failed may be proved without. Each round tells more of what failed.
    while !is_stopped() && left > 0 && has_blocked(&best.1.verdicts) {
        let failed = facts(&best, |standing| {
            matches!(
                standing,
                Standing::Failed(_) | Standing::Refuted(_) | Standing::NoProof | Standing::Assumed
            )
        });
        if failed.is_subset(&guidance.unproved) {
            break;
        }
        guidance.unproved.extend(failed);
        let Some(decomposition) = again(typed, front.extras, &guidance, solving, times) else {
            return Ok(best);
        };
        let known = Before { others: best.1.others.clone(), ..Before::default() };
        let settled = settle(front, &decomposition, selection, (solving, None), known, times)?;
        left = left.saturating_sub(units(&settled.attempts));
        let n_so_far = n_proved(&best.1.verdicts);
        best = better(best, (decomposition, settled));
        if n_proved(&best.1.verdicts) == n_so_far {
            break;
        }
    }
    if n_proved(&best.1.verdicts) > n_before {
        let reasons = because(&best.0, &best.1);
        best.0.tree.notes = notes.iter().cloned().chain(reasons).collect();
    }
    Ok(best)
}

/// What attempts cost, in resource units.
fn units(attempts: &BTreeMap<ObligationIdx, Attempt>) -> u64 {
    attempts.values().map(|attempt| attempt.rlimit).sum()
}

fn better(before: Outcome, after: Outcome) -> Outcome {
    if n_proved(&after.1.verdicts) > n_proved(&before.1.verdicts) { after } else { before }
}

fn has_blocked(verdicts: &Verdicts) -> bool {
    verdicts.theorems.iter().any(|verdict| matches!(verdict.standing, Standing::Blocked { .. }))
}

/// The theorems that stand so, by the positions of their facts.
fn facts((decomposition, settled): &Outcome, is_wanted: fn(&Standing) -> bool) -> BTreeSet<usize> {
    let theorems = decomposition.tree.theorems.iter().zip(&settled.verdicts.theorems);
    theorems.filter(|(_, verdict)| is_wanted(&verdict.standing)).map(|(plan, _)| plan.fact).collect()
}

/// Decomposes a module anew. Nothing if the run was stopped: half a decomposition would be judged as if it were whole.
pub(super) fn again(
    typed: &Module,
    extras: Extras,
    guidance: &Guidance,
    solving: &Solving<'_>,
    times: &mut StageTimes,
) -> Option<Decomposition> {
    let budget = Budget::new(Arc::clone(solving.stop.flag()));
    let decomposed = timed(&mut times.decompose, || decompose_within(typed, budget, extras, guidance).value);
    (!solving.stop.is_set()).then_some(decomposed)
}

/// Drops candidates until what is left is inductive: a decomposition with the proofs of these, as far as they were
/// needed to know that.
///
/// Those go first of which a model says that they fail. What is open, or rests on what is, is tried once more, and harder,
/// when nothing else is left to drop. Nothing if the run was stopped, or no effort is left.
fn inductive(
    typed: &Module,
    extras: Extras,
    guidance: &mut Guidance,
    (solving, left): (&Solving<'_>, &mut u64),
    times: &mut StageTimes,
) -> Result<Option<(Decomposition, Known)>> {
    while *left > 0 {
        let Some(decomposition) = again(typed, extras, guidance, solving, times) else {
            return Ok(None);
        };
        let mut known = Known::default();
        let mut is_inductive = true;
        // What does not hold at first is cheap to find, and spares its steps.
        for is_initial in [true, false] {
            let is_due = |idx: &ObligationIdx| {
                (decomposition.tree.obligations[*idx].kind == ObligationKind::Initiation) == is_initial
            };
            let conjuncts = decomposition.tree.found.iter().flat_map(|found| &found.conjuncts);
            let wanted = conjuncts.flat_map(|own| own.obligations.iter().copied().filter(is_due)).collect();
            try_all(&decomposition, wanted, solving, &mut known, times)?;
            let mut failed: Vec<(About, &str, bool)> = Vec::new();
            for found in &decomposition.tree.found {
                for conjunct in &found.conjuncts {
                    let due = || conjunct.obligations.iter().filter(|idx| is_due(idx));
                    if due().any(|idx| !holds(&decomposition, &known, *idx)) {
                        let is_certain = due().any(|idx| is_given_up(&known, *idx));
                        failed.push((found.about, &conjunct.name, is_certain));
                    }
                }
            }
            if failed.is_empty() {
                continue;
            }
            is_inductive = false;
            let has_certain = failed.iter().any(|(_, _, is_certain)| *is_certain);
            if has_certain || guidance.is_patient {
                let dropped = failed.iter().filter(|(_, _, is_certain)| *is_certain || !has_certain);
                for (about, name, _) in dropped {
                    guidance.found.entry(*about).or_default().insert((*name).to_owned());
                }
            } else {
                guidance.is_patient = true;
            }
            break;
        }
        if is_inductive || solving.stop.is_set() {
            return Ok(Some((decomposition, known)));
        }
        *left = left.saturating_sub(units(&known.0));
    }
    Ok(None)
}

/// Tries obligations and what their proofs use.
fn try_all(
    decomposition: &Decomposition,
    mut wanted: BTreeSet<ObligationIdx>,
    solving: &Solving<'_>,
    (attempts, withdrawn): &mut Known,
    times: &mut StageTimes,
) -> Result<()> {
    let everything = Selection::default();
    while !wanted.is_empty() && !solving.stop.is_set() {
        attempt(decomposition, &wanted, withdrawn, (solving, None), attempts, times)?;
        wanted = used_untried(decomposition, &everything, attempts);
        wanted.extend(withdraw_failed(decomposition, attempts, withdrawn));
    }
    Ok(())
}

/// Whether it would not help an obligation to be tried harder, as far as anybody knows.
fn is_given_up((attempts, _): &Known, obligation: ObligationIdx) -> bool {
    attempts.get(&obligation).is_none_or(|attempt| match &attempt.finding {
        Finding::Proved { .. }
        | Finding::Unknown(UnknownReason::ResourceLimit | UnknownReason::Incomplete(_)) => false,
        Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_) => true,
    })
}

/// Whether an obligation is proved, and so is what its proof uses directly.
fn holds(decomposition: &Decomposition, (attempts, _): &Known, obligation: ObligationIdx) -> bool {
    let proof = |idx: &ObligationIdx| {
        attempts.get(idx).filter(|attempt| matches!(attempt.finding, Finding::Proved { .. }))
    };
    let Some(own) = proof(&obligation) else { return false };
    let rests_on = obligations_of(&decomposition.tree.obligations[obligation].rests_on);
    let used = used_obligations(decomposition, obligation, own).into_iter().chain(rests_on);
    used.into_iter().all(|idx| proof(&idx).is_some())
}

/// Says of each theorem that was proved so which of the invariants it needs that nobody claimed.
fn because(decomposition: &Decomposition, settled: &Settled) -> Vec<String> {
    let tree = &decomposition.tree;
    let theorems = tree.theorems.iter().zip(&settled.verdicts.theorems);
    let of_theorem = |(plan, verdict): (&TheoremPlan, &TheoremVerdict)| {
        let found = tree.found.iter().filter(|found| verdict.needed.contains(&found.whole));
        let mut names: Vec<String> =
            found.flat_map(|found| needed(decomposition, settled, verdict, found)).collect();
        let mut seen = BTreeSet::new();
        names.retain(|name| seen.insert(name.clone()));
        let (are, kind) = if names.len() == 1 { ("is", "an invariant") } else { ("are", "invariants") };
        let is_proved = verdict.standing == Standing::Proved && !names.is_empty();
        is_proved.then(|| format!("`{}` holds because {} {are} {kind}", plan.name, listed(&names)))
    };
    theorems.filter_map(of_theorem).collect()
}

/// The names of the found invariants that a theorem needs, those included that the others need.
fn needed(
    decomposition: &Decomposition,
    settled: &Settled,
    verdict: &TheoremVerdict,
    found: &FoundInvariants,
) -> Vec<String> {
    let core = |idx: &ObligationIdx| match settled.attempts.get(idx).map(|attempt| &attempt.finding) {
        Some(Finding::Proved { core, .. }) => core.clone(),
        Some(Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_)) | None => {
            Vec::new()
        }
    };
    let own: BTreeSet<ObligationIdx> =
        found.conjuncts.iter().flat_map(|conjunct| conjunct.obligations.iter().copied()).collect();
    let is_of_theorem = |idx: &&ObligationIdx| !own.contains(idx) && **idx != found.whole;
    let prefix = format!("{FOUND}.");
    let labels = verdict.needed.iter().filter(is_of_theorem).flat_map(core);
    let name_of = |label: &str| hypothesis_of(label).trim_end_matches('\'').to_owned();
    let mut waiting: Vec<String> =
        labels.filter_map(|label| name_of(&label).strip_prefix(&prefix).map(ToOwned::to_owned)).collect();
    let mut used: BTreeSet<String> = BTreeSet::new();
    while let Some(name) = waiting.pop() {
        let Some(conjunct) = found.conjuncts.iter().find(|conjunct| conjunct.name == name) else { continue };
        if used.insert(name) {
            waiting.extend(conjunct.obligations.iter().flat_map(core).map(|label| name_of(&label)));
        }
    }
    let mut names = Vec::new();
    // What is claimed itself is no reason.
    let claimed: BTreeSet<Span> = verdict
        .needed
        .iter()
        .filter(is_of_theorem)
        .map(|idx| decomposition.tree.obligations[*idx].span)
        .collect();
    for (conjunct, text) in found.conjuncts.iter().zip(&found.texts) {
        if !used.contains(&conjunct.name) || claimed.contains(&conjunct.span) {
            continue;
        }
        let operator = conjunct.name.split('.').next().unwrap_or(&conjunct.name);
        let operators = &decomposition.program.module.operators;
        let is_written = operators.iter().any(|known| known.name == operator);
        let name = if is_written { &conjunct.name } else { text };
        if !names.contains(name) {
            names.push(name.clone());
        }
    }
    names
}
