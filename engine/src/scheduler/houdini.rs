//! Houdini: strengthens an invariant with the largest inductive subset of the module's other state
//! predicates.
//!
//! The same strategy proves a refinement jointly with the invariants of the abstract module, and ends with the
//! [independent proofs](super::independent) of blocked theorems. All three only set the `Guidance`, the
//! options for another decomposition of the same module.

use std::collections::BTreeSet;

use anyhow::Result;
use lang::source::Span;
use lang::typed::Module;
use solver::backend::UnknownReason;
use vcgen::decompose::{Decomposition, FOUND, Guidance, SpecPosition, refinements_with_abstract_invariants};
use vcgen::lower::hypothesis_of;
use vcgen::obligation::{GeneratedInvariants, ObligationIdx, ObligationKind, TheoremPlan};

use super::candidate_filter::filter_candidates;
use super::helpers::{obligations_of, untried_helpers, used_obligations, withdraw_failed};
use super::independent::prove_separable;
use super::{ProofState, Prover, Results, Tie};
use crate::attempt::{AttemptContext, Finding, attempt};
use crate::event::{Event, Phase};
use crate::select::Selection;
use crate::verdict::{TheoremStatus, TheoremVerdict};
use crate::wording::listed;

/// The budget in resource units, or half the cost of the first pass if that is more: a failure should not
/// take many times as long as a proof.
const BUDGET: u64 = 20_000_000;

const OUT_OF_BUDGET: &str = "the search for invariants among the module's other definitions ran out of budget; \
                             state those that you know to be invariants as theorems";

/// Proves the open theorems again with additional invariants, and without the theorems that are not proved.
pub(super) fn strengthen(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    // A shard attempts a fixed set of queries, so that other shards can attempt the rest.
    if !prover.solving.may_redecompose || prover.selection.is_sharded() {
        return Ok(());
    }
    let n_before = state.n_proved();
    let budget = BUDGET.max(state.results.cost() / 2);
    let mut houdini = Houdini { prover, guidance: Guidance::default(), budget };
    houdini.run(state)?;
    if state.n_proved() > n_before {
        let notes = explain_proofs(&state.decomposition, &state.results);
        state.decomposition.tree.notes.extend(notes);
    }
    Ok(())
}

/// Adds to the guidance the inductive candidates for the specification of a theorem, unless an earlier theorem
/// has added them. Returns whether there are any.
pub(super) fn add_invariants(
    prover: &mut Prover<'_>,
    state: &ProofState,
    module: &Module,
    guidance: &mut Guidance,
    fact: usize,
) -> Result<bool> {
    if !prover.solving.may_infer || guidance.eliminated_candidates.keys().any(|position| position.0 <= fact) {
        return Ok(false);
    }
    let known = state.theorems(|status| *status == TheoremStatus::Proved);
    let found = filter_candidates(state, [fact].into(), &known, &BTreeSet::new(), prover.solving.stop);
    // The liveness proofs would only slow down each round.
    let mut trial = Guidance { liveness_proofs: [].into(), has_larger_budget: false, ..guidance.clone() };
    trial.eliminated_candidates.extend(found);
    let mut houdini = Houdini { prover, guidance: trial, budget: BUDGET };
    let Some((decomposition, _)) = houdini.fixpoint(module)? else { return Ok(false) };
    guidance.eliminated_candidates = houdini.guidance.eliminated_candidates;
    guidance.has_larger_budget |= houdini.guidance.has_larger_budget;
    Ok(decomposition.tree.generated_invariants.iter().any(|found| found.about.0 == fact))
}

struct Houdini<'p, 'a> {
    prover: &'p mut Prover<'a>,
    guidance: Guidance,
    /// The resource units that remain.
    budget: u64,
}

impl Houdini<'_, '_> {
    fn run(&mut self, state: &mut ProofState) -> Result<()> {
        let Prover { selection, solving, .. } = *self.prover;
        let refuted = state.theorems(|status| matches!(status, TheoremStatus::Refuted(_)));
        let mut open = state.theorems(|status| {
            matches!(
                status,
                TheoremStatus::NotProved(_)
                    | TheoremStatus::Blocked { .. }
                    | TheoremStatus::Vacuous
                    | TheoremStatus::Assumed
            )
        });
        // A selection of single obligations asks for a quick answer about those.
        open.retain(|fact| selection.selects_theorem(&state.module.facts[*fact].name));
        if state.results.has_counterexample() {
            // A blocked theorem is not tried another way: it is proved as soon as its blocker is.
            open = &open - &state.theorems(|status| matches!(status, TheoremStatus::Blocked { .. }));
        }
        self.guidance.use_abstract_invariants =
            refinements_with_abstract_invariants(&state.decomposition, &open);
        if !self.guidance.use_abstract_invariants.is_empty() {
            self.propose(state)?;
        }
        let proved = state.theorems(|status| *status == TheoremStatus::Proved);
        open = &open - &proved;
        if !open.is_empty() && solving.may_infer && !solving.stop.is_set() {
            self.guidance.eliminated_candidates =
                filter_candidates(state, open, &proved, &refuted, solving.stop);
        }
        if !self.guidance.eliminated_candidates.is_empty() {
            (solving.on_event)(Event::Phase(Phase::Strengthen));
            let Some((decomposition, known)) = self.fixpoint(&state.module)? else {
                state.decomposition.tree.notes.extend((self.budget == 0).then(|| OUT_OF_BUDGET.to_owned()));
                return Ok(());
            };
            if !decomposition.tree.generated_invariants.is_empty() && !solving.stop.is_set() {
                let candidate = self.prover.candidate(state, state.module.clone(), decomposition, known)?;
                state.accept(candidate, Tie::Current);
            }
        }
        let guidance = std::mem::take(&mut self.guidance);
        if self.budget == 0
            || (guidance.eliminated_candidates.is_empty() && guidance.use_abstract_invariants.is_empty())
        {
            return Ok(());
        }
        prove_separable(self.prover, state, guidance)
    }

    /// Proves the module with the current guidance. Returns whether the result was accepted.
    fn propose(&mut self, state: &mut ProofState) -> Result<bool> {
        let Some(candidate) = self.prover.prove_variant(state, state.module.clone(), &self.guidance)? else {
            return Ok(false);
        };
        self.budget = self.budget.saturating_sub(candidate.results.cost());
        Ok(state.accept(candidate, Tie::Current))
    }

    /// Drops candidates until the rest is inductive. Returns its decomposition with the attempts so far, or
    /// `None` if the run was canceled or the budget ran out.
    ///
    /// Candidates with a satisfiable query are dropped first. Undecided ones get one more round with a larger
    /// budget when there is nothing else to drop.
    fn fixpoint(&mut self, module: &Module) -> Result<Option<(Decomposition, Results)>> {
        while self.budget > 0 {
            let Some(decomposition) = self.prover.decompose(module, &self.guidance) else { return Ok(None) };
            let mut known = Results::default();
            // A failure in an initial state is cheap to find, and saves the candidate's steps.
            let has_failed = self.drop_failed(&decomposition, &mut known, true)?
                || self.drop_failed(&decomposition, &mut known, false)?;
            if !has_failed || self.prover.solving.stop.is_set() {
                return Ok(Some((decomposition, known)));
            }
            self.budget = self.budget.saturating_sub(known.cost());
        }
        Ok(None)
    }

    /// Attempts the candidates' initiation or consecution obligations, and updates the guidance. Returns
    /// whether any is not proved.
    fn drop_failed(
        &mut self,
        decomposition: &Decomposition,
        known: &mut Results,
        is_initial: bool,
    ) -> Result<bool> {
        let is_due = |idx: &ObligationIdx| {
            (decomposition.tree.obligations[*idx].kind == ObligationKind::Initiation) == is_initial
        };
        let conjuncts = decomposition.tree.generated_invariants.iter().flat_map(|found| &found.conjuncts);
        let mut wanted: BTreeSet<ObligationIdx> =
            conjuncts.flat_map(|conjunct| conjunct.obligations.iter().copied().filter(is_due)).collect();
        let solving = self.prover.solving;
        while !wanted.is_empty() && !solving.stop.is_set() {
            let Results { attempts, withdrawn, .. } = known;
            attempt(
                decomposition,
                &wanted,
                withdrawn,
                AttemptContext::plain(solving),
                attempts,
                self.prover.times,
            )?;
            wanted = untried_helpers(decomposition, &Selection::default(), attempts);
            wanted.extend(withdraw_failed(decomposition, attempts, withdrawn));
        }
        let mut failed: Vec<(SpecPosition, &str, bool)> = Vec::new();
        for found in &decomposition.tree.generated_invariants {
            for conjunct in &found.conjuncts {
                let due = || conjunct.obligations.iter().filter(|idx| is_due(idx));
                if due().any(|idx| !is_established(decomposition, known, *idx)) {
                    failed.push((
                        found.about,
                        &conjunct.name,
                        due().any(|idx| is_final_failure(known, *idx)),
                    ));
                }
            }
        }
        let has_final = failed.iter().any(|(_, _, is_final)| *is_final);
        if has_final || self.guidance.has_larger_budget {
            for (about, name, _) in failed.iter().filter(|(_, _, is_final)| *is_final || !has_final) {
                self.guidance.eliminated_candidates.entry(*about).or_default().insert((*name).to_owned());
            }
        } else if !failed.is_empty() {
            self.guidance.has_larger_budget = true;
        }
        Ok(!failed.is_empty())
    }
}

/// Whether a larger budget would not help an obligation.
fn is_final_failure(known: &Results, obligation: ObligationIdx) -> bool {
    known.attempts.get(&obligation).is_none_or(|attempt| match &attempt.finding {
        Finding::Proved { .. }
        | Finding::Unknown(UnknownReason::ResourceLimit | UnknownReason::Incomplete(_)) => false,
        Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_) => true,
    })
}

/// Whether an obligation is proved, and so are those that its proof uses directly.
pub(super) fn is_established(
    decomposition: &Decomposition,
    known: &Results,
    obligation: ObligationIdx,
) -> bool {
    let proof = |idx: &ObligationIdx| {
        known.attempts.get(idx).filter(|attempt| matches!(attempt.finding, Finding::Proved { .. }))
    };
    let Some(attempt) = proof(&obligation) else { return false };
    let required = obligations_of(&decomposition.tree.obligations[obligation].dependencies);
    let used = used_obligations(decomposition, obligation, attempt).into_iter().chain(required);
    used.into_iter().all(|idx| proof(&idx).is_some())
}

/// For each theorem that Houdini proved, a note that names the additional invariants.
fn explain_proofs(decomposition: &Decomposition, results: &Results) -> Vec<String> {
    let tree = &decomposition.tree;
    let theorems = tree.theorems.iter().zip(&results.verdicts.theorems);
    let of_theorem = |(plan, verdict): (&TheoremPlan, &TheoremVerdict)| {
        let found = tree.generated_invariants.iter().filter(|found| verdict.needed.contains(&found.whole));
        let mut names: Vec<String> =
            found.flat_map(|found| used_invariants(decomposition, results, verdict, found)).collect();
        let mut seen = BTreeSet::new();
        names.retain(|name| seen.insert(name.clone()));
        let (are, kind) = if names.len() == 1 { ("is", "an invariant") } else { ("are", "invariants") };
        let is_proved = verdict.status == TheoremStatus::Proved && !names.is_empty();
        is_proved.then(|| format!("`{}` holds because {} {are} {kind}", plan.name, listed(&names)))
    };
    theorems.filter_map(of_theorem).collect()
}

/// The names of the additional invariants that a theorem uses, directly or not.
fn used_invariants(
    decomposition: &Decomposition,
    results: &Results,
    verdict: &TheoremVerdict,
    found: &GeneratedInvariants,
) -> Vec<String> {
    let core = |idx: &ObligationIdx| match results.attempts.get(idx).map(|attempt| &attempt.finding) {
        Some(Finding::Proved { core, .. }) => core.clone(),
        Some(Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_)) | None => {
            Vec::new()
        }
    };
    let of_candidates: BTreeSet<ObligationIdx> =
        found.conjuncts.iter().flat_map(|conjunct| conjunct.obligations.iter().copied()).collect();
    let is_of_theorem = |idx: &&ObligationIdx| !of_candidates.contains(idx) && **idx != found.whole;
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
    // The theorem's own conjuncts are not additional.
    let claimed: BTreeSet<Span> = verdict
        .needed
        .iter()
        .filter(is_of_theorem)
        .map(|idx| decomposition.tree.obligations[*idx].span)
        .collect();
    for (conjunct, formula) in found.conjuncts.iter().zip(&found.formulas) {
        if !used.contains(&conjunct.name) || claimed.contains(&conjunct.span) {
            continue;
        }
        let operator = conjunct.name.split('.').next().unwrap_or(&conjunct.name);
        let operators = &decomposition.program.module.operators;
        let is_written = operators.iter().any(|known| known.name == operator);
        let text = || vcgen::print::formula(&decomposition.program, formula);
        let name = if is_written { conjunct.name.clone() } else { text() };
        if !names.contains(&name) {
            names.push(name);
        }
    }
    names
}
