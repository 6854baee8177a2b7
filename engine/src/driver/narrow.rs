//! Retries failed theorems for a narrower family of models, then drops the assumptions that the proof can do without.
//!
//! Invariant: nothing here decides a verdict. Each attempt is a whole proof of a module with other assumptions, and it
//! replaces the last one only if it proves more theorems, or as many from fewer assumptions.

use anyhow::Result;
use lang::typed::{AssumedAbout, Module};
use vcgen::decompose::Guidance;

use super::implicit::has_open_theorem;
use super::strengthen::{Outcome, again, strengthen};
use super::{Before, Front, n_proved, settle};
use crate::attempt::Solving;
use crate::model::assumptions::{Strength, assume, without};
use crate::resources::StageTimes;
use crate::select::Selection;

/// How many assumptions are tried to be dropped, one at a time.
const MAX_TRIALS: usize = 6;
/// Assumptions are dropped only from a proof that cost fewer resource units: each trial costs as much again.
const CHEAP: u64 = 5_000_000;

/// The best of `best` and the proofs with stronger assumptions; `front.typed` becomes the module of that proof.
pub(super) fn narrow_family(
    front: &mut Front,
    selection: &Selection,
    solving: &Solving<'_>,
    mut best: Outcome,
    times: &mut StageTimes,
) -> Result<Outcome> {
    let (Some(model), Some(base)) = (front.model.clone(), front.typed.clone()) else { return Ok(best) };
    if !solving.strengthens || solving.is_strict || selection.is_of_shards() {
        return Ok(best);
    }
    let mut prover = Prover { front, selection, solving, times };
    for strength in [Strength::Bounds, Strength::Values] {
        let mut module = base.clone();
        let is_due = has_open_theorem(&best.1.verdicts) && assume(&mut module, &model, strength);
        if is_due && prover.improve(&mut best, module, 1)? {
            prover.weaken(&mut best, &base)?;
        }
    }
    Ok(best)
}

struct Prover<'a, 's> {
    front: &'a mut Front,
    selection: &'a Selection,
    solving: &'a Solving<'s>,
    times: &'a mut StageTimes,
}

impl Prover<'_, '_> {
    /// Proves a module, and keeps the result if it proves at least `n_more` theorems more.
    fn improve(&mut self, best: &mut Outcome, module: Module, n_more: usize) -> Result<bool> {
        let Self { selection, solving, .. } = *self;
        let Some(mut decomposition) =
            again(&module, self.front.extras, &Guidance::default(), solving, self.times)
        else {
            return Ok(false);
        };
        decomposition.tree.notes.clone_from(&best.0.tree.notes);
        let n_wanted = n_proved(&best.1.verdicts) + n_more;
        let known = Before { others: best.1.others.clone(), ..Before::default() };
        let settled = settle(self.front, &decomposition, selection, (solving, None), known, self.times)?;
        let previous = self.front.typed.replace(module);
        let mut outcome = (decomposition, settled);
        if n_proved(&outcome.1.verdicts) < n_wanted && cost(&outcome) < CHEAP {
            outcome = strengthen(self.front, selection, solving, outcome, self.times)?;
        }
        if n_proved(&outcome.1.verdicts) < n_wanted {
            self.front.typed = previous;
            return Ok(false);
        }
        *best = outcome;
        Ok(true)
    }

    /// Tries to do without each used assumption that `base` lacks, the strongest first: an unsat core need not name the
    /// weakest.
    fn weaken(&mut self, best: &mut Outcome, base: &Module) -> Result<()> {
        let mut tried: Vec<String> = Vec::new();
        while tried.len() < MAX_TRIALS && cost(best) < CHEAP {
            let Some(module) = &self.front.typed else { break };
            let is_used = |text: &String| best.1.verdicts.theorems.iter().any(|it| it.uses.contains(text));
            let added = module
                .assumed_sorts
                .iter()
                .filter(|it| it.about == AssumedAbout::Value && !base.assumed_sorts.contains(it));
            let added: Vec<&String> = added.map(|it| &it.statement).collect();
            let Some(idx) = added.iter().rposition(|text| is_used(text) && !tried.contains(text)) else {
                break;
            };
            tried.push(added[idx].clone());
            // Later assumptions are stronger: an unused one must not take its place.
            let dropped: Vec<&String> =
                added[idx + 1..].iter().copied().filter(|text| !is_used(text)).chain([added[idx]]).collect();
            let weaker = without(module, |statement| dropped.iter().any(|text| *text == statement));
            self.improve(best, weaker, 0)?;
        }
        Ok(())
    }
}

fn cost(outcome: &Outcome) -> u64 {
    outcome.1.attempts.values().map(|attempt| attempt.rlimit).sum()
}
