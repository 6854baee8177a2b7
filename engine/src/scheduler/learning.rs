//! Strengthens an invariant with conjuncts that the [`Learner`](crate::learning::Learner) proposes.
//!
//! The proposal is appended to the module as a definition, in a source of its own, and its conjuncts are proved
//! as auxiliary invariants. The user's theorems and their locations do not change.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::fmt::Write as _;

use anyhow::Result;
use lang::parse;
use lang::typed::{ImplicitAssumptionKind, Module};
use vcgen::decompose::{Guidance, assume_finite};
use vcgen::obligation::ObligationIdx;

use super::written_proofs::reanalyze;
use super::{ProofState, Prover, Tie};
use crate::driver::{Front, assume_configured};
use crate::event::{Event, Phase};
use crate::evidence::Reachability;
use crate::learning::{Learned, Proposal, Request};
use crate::load::add_standard;
use crate::model::assumptions::{Strength, add_model_assumptions};
use crate::resources::timed;
use crate::verdict::{ObligationVerdict, TheoremStatus};
use crate::wording::listed;

/// The resource units that take about as long as a search that finds nothing.
const FAILURE_COST: u64 = 12_000_000;

/// Learns conjuncts for the invariants and refinements that are not proved.
pub(super) fn strengthen(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    if prover.learned_under.is_some() {
        return Ok(());
    }
    strengthen_under(prover, state, Strength::Relations)
}

/// Learns again with the numbers of the configured model, if there are any to fix. A type such as `20..29` makes
/// a property false for other values, often beyond those of the sampled instances.
pub(super) fn strengthen_with_values(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    if prover.solving.is_strict || prover.learned_under.is_none_or(|it| it == Strength::Values) {
        return Ok(());
    }
    let mut front = prover.front.without_obligations();
    assume_configured(&mut front, Strength::Bounds);
    if assume_configured(&mut front, Strength::Values) {
        strengthen_under(prover, state, Strength::Values)?;
    }
    Ok(())
}

fn strengthen_under(prover: &mut Prover<'_>, state: &mut ProofState, least: Strength) -> Result<()> {
    let Prover { selection, solving, .. } = *prover;
    if !solving.may_redecompose || !selection.is_everything() {
        return Ok(());
    }
    let violated = state.theorems(|status| matches!(status, TheoremStatus::Refuted(_)));
    let refuted = false_in_narrowest_family(prover, state);
    let is_violated = !violated.is_subset(&refuted);
    let has_failed = is_violated
        || !state.theorems(|status| matches!(status, TheoremStatus::NotProved(_))).is_empty()
        || !refuted.is_empty()
            && !state.theorems(|status| matches!(status, TheoremStatus::Blocked { .. })).is_empty();
    let names =
        |facts: &BTreeSet<usize>| facts.iter().map(|idx| state.module.facts[*idx].name.clone()).collect();
    let request = Request::Properties {
        implied: if refuted.is_empty() { implied_theorems(state) } else { BTreeSet::new() },
        proved: names(&state.theorems(|status| *status == TheoremStatus::Proved)),
        refuted: names(&refuted),
    };
    if has_failed && let Some((front, proposal)) = learn(prover, request, least, is_violated) {
        prover.with_new_budget(|prover| propose(prover, state, front, &proposal, &refuted))?;
    }
    Ok(())
}

/// The theorems of a TLC model with a violation that no assumption about the constants excludes.
fn false_in_narrowest_family(prover: &Prover<'_>, state: &ProofState) -> BTreeSet<usize> {
    let Some(model) = &prover.front.model else { return BTreeSet::new() };
    let narrowest = LazyCell::new(|| {
        let mut module = state.module.clone();
        if !prover.solving.is_strict {
            add_model_assumptions(&mut module, model, Strength::Values);
        }
        module
    });
    let is_in_family = |idx: &ObligationIdx| match state.results.verdicts.obligations.get(idx) {
        Some(ObligationVerdict::Refuted(refutation)) if refutation.refutes_theorem => {
            let instance = match &refutation.reach {
                Some(Reachability::Violated(run)) => &run.instance,
                _ => &refutation.counterexample.instance,
            };
            instance.satisfies_assumptions(&narrowest, &|| prover.solving.stop.is_set()) == Some(true)
        }
        _ => false,
    };
    let theorems = state.decomposition.tree.theorems.iter().zip(&state.results.verdicts.theorems);
    theorems
        .filter(|(_, verdict)| verdict.needed.iter().any(is_in_family))
        .map(|(plan, _)| plan.fact)
        .collect()
}

/// The invariants that are proved as soon as the earlier theorems are, without induction.
fn implied_theorems(state: &ProofState) -> BTreeSet<String> {
    let theorems = state.decomposition.tree.theorems.iter().zip(&state.results.verdicts.theorems);
    let implied = theorems.filter(|(plan, verdict)| {
        matches!(verdict.status, TheoremStatus::Blocked { .. })
            && verdict.alternative.is_some_and(|idx| plan.alternatives[idx].name == "implied")
    });
    implied.map(|(plan, _)| plan.name.clone()).collect()
}

/// Asks the learner for an invariant, under the assumptions of the configured model up to `least`. If a property
/// is false for some values of the constants, it tries again with stronger ones.
pub(super) fn learn(
    prover: &mut Prover<'_>,
    mut request: Request,
    least: Strength,
    mut is_violated: bool,
) -> Option<(Front, Proposal)> {
    let solving = prover.solving;
    let learner = solving.learner.filter(|_| solving.may_infer && !prover.is_exhausted())?;
    let model = prover.front.model.as_ref().filter(|_| !solving.is_strict);
    let mut front = prover.front.without_obligations();
    for strength in [Strength::Relations, Strength::Bounds, Strength::Values].map(|it| it.max(least)) {
        let is_narrower = model.is_some() && assume_configured(&mut front, strength);
        if is_violated && !is_narrower {
            continue;
        }
        if let (Request::Premises(demand), Some(model)) = (&mut request, model) {
            add_model_assumptions(&mut demand.module, model, strength);
        }
        (solving.on_event)(Event::Phase(Phase::Strengthen));
        let outcome = timed(&mut prover.times.search, || learner(&front, solving, &request));
        // Once a search has refuted the violated property, the others get another chance.
        prover.learned_under =
            matches!(outcome, Learned::Invariant(_) | Learned::Nothing).then_some(strength);
        match outcome {
            Learned::Inductive => break,
            Learned::Invariant(proposal) => return Some((front, proposal)),
            Learned::Violation => is_violated = true,
            Learned::Nothing => {
                prover.charge(FAILURE_COST);
                break;
            }
        }
    }
    None
}

/// Proves the module with the proposed invariant and without the `refuted` theorems, and says so in a note.
fn propose(
    prover: &mut Prover<'_>,
    state: &mut ProofState,
    mut front: Front,
    proposal: &Proposal,
    refuted: &BTreeSet<usize>,
) -> Result<()> {
    let before = state.theorems(|status| *status == TheoremStatus::Proved);
    let facts = state.module.facts.iter().enumerate();
    let mut open =
        facts.filter(|(idx, fact)| proposal.theorems.contains(&fact.name) && !before.contains(idx));
    let Some((first_open, _)) = open.next() else { return Ok(()) };
    let mut candidate = None;
    if let Some(module) = with_definition(prover, &state.module, &mut front, proposal) {
        // An earlier theorem that the proposal does not cover would block those that it does.
        let mut unproved = state.theorems(|status| *status != TheoremStatus::Proved);
        unproved.retain(|idx| *idx < first_open && !state.awaits_liveness(*idx));
        unproved.extend(refuted);
        let guidance = Guidance { unproved, ..guidance_for(proposal, first_open) };
        candidate = prover.prove_variant(state, module, &guidance)?;
    }
    let (strength, sources) = (front.model.as_ref().map(|model| model.strength), Some(front.sources));
    let is_accepted =
        candidate.is_some_and(|it| state.accept(ProofState { strength, sources, ..it }, Tie::Current));
    let mut note = if is_accepted {
        let new = &state.theorems(|status| *status == TheoremStatus::Proved) - &before;
        let names: Vec<String> = new.iter().map(|idx| state.module.facts[*idx].name.clone()).collect();
        format!(
            "the proof of {} uses an inferred invariant; `paxprove infer --write` adds it:",
            listed(&names)
        )
    } else {
        let given = proposal.assumed.as_ref().map(|it| format!(" with `ASSUME {it}`")).unwrap_or_default();
        format!("`paxprove infer --write` adds an invariant that can be proved{given}:")
    };
    for conjunct in &proposal.conjuncts {
        let _ = write!(note, "\n  /\\ {conjunct}");
    }
    state.decomposition.tree.notes.push(note);
    Ok(())
}

/// The guidance that proves a proposed invariant before a theorem.
pub(super) fn guidance_for(proposal: &Proposal, theorem: usize) -> Guidance {
    Guidance {
        eliminated_candidates: [((theorem, 0), BTreeSet::new())].into(),
        candidate_definition: Some(proposal.name.clone()),
        has_larger_budget: true,
        ..Guidance::default()
    }
}

/// Appends the proposed invariant to the module of `front`. Returns that module, analyzed like `current`.
pub(super) fn with_definition(
    prover: &Prover<'_>,
    current: &Module,
    front: &mut Front,
    proposal: &Proposal,
) -> Option<Module> {
    let original = front.typed.take()?;
    let text = format!("---- MODULE Inferred ----\n{}====\n", proposal.definition);
    front
        .ast
        .units
        .extend(parse::parse(front.sources.add("inferred invariant", text.as_str()), &text).value.units);
    for name in &proposal.modules {
        add_standard(name, &mut front.sources, &mut front.library);
    }
    let followed = current.facts.iter().filter(|fact| !fact.steps.is_empty());
    let followed = followed.map(|fact| fact.name.clone()).collect();
    let module = reanalyze(front, &original, followed, prover.solving.is_strict)?;
    let assumed = current.implicit_assumptions.iter().filter(|it| it.about == ImplicitAssumptionKind::Size);
    let names: Vec<&String> = assumed.map(|it| &it.name).chain(&proposal.finite_sets).collect();
    let sets =
        module.constants.iter_enumerated().filter(|(_, it)| names.contains(&&it.name)).map(|(id, _)| id);
    let finite = assume_finite(&module, sets);
    Some(finite.unwrap_or(module))
}
