//! Strengthens an invariant with conjuncts that the [`Learner`](crate::learning::Learner) proposes.
//!
//! The proposal is appended to the module as a definition, in a source of its own, and its conjuncts are proved
//! as auxiliary invariants. The user's theorems and their locations do not change.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use anyhow::Result;
use lang::parse;
use lang::typed::{ImplicitAssumptionKind, Module};
use vcgen::decompose::{Guidance, with_finiteness};

use super::written_proofs::reanalyze;
use super::{ProofState, Prover, Tie};
use crate::driver::{Front, assume_configured};
use crate::event::{Event, Phase};
use crate::learning::{Learned, Proposal};
use crate::load::add_standard;
use crate::model::assumptions::Strength;
use crate::resources::timed;
use crate::verdict::TheoremStatus;
use crate::wording::listed;

/// The resource units that take about as long as a search that finds nothing.
pub(super) const FAILURE_COST: u64 = 12_000_000;

/// Learns conjuncts for the invariants and refinements that are not proved. If a property is false for some
/// values of the constants, it tries again with stronger assumptions from the configured model.
pub(super) fn strengthen(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    let Prover { selection, solving, .. } = *prover;
    let has_failed = !state
        .theorems(|status| matches!(status, TheoremStatus::NotProved(_) | TheoremStatus::Refuted(_)))
        .is_empty();
    let is_wanted = solving.may_infer && solving.may_redecompose && selection.is_everything() && has_failed;
    let Some(learn) = solving.learner.filter(|_| is_wanted && !prover.is_exhausted()) else {
        return Ok(());
    };
    let may_narrow = prover.front.model.is_some() && !solving.is_strict;
    let mut is_violated = !state.theorems(|status| matches!(status, TheoremStatus::Refuted(_))).is_empty();
    let mut front = prover.front.without_obligations();
    for strength in [Strength::Relations, Strength::Bounds, Strength::Values] {
        let is_narrower = may_narrow && assume_configured(&mut front, strength);
        if is_violated && !is_narrower {
            continue;
        }
        (solving.on_event)(Event::Phase(Phase::Strengthen));
        match timed(&mut prover.times.search, || learn(&front, solving, None)) {
            Learned::Invariant(proposal) => return propose(prover, state, front, &proposal),
            Learned::Violation => is_violated = true,
            Learned::Nothing => {
                prover.charge(FAILURE_COST);
                break;
            }
        }
    }
    Ok(())
}

/// Proves the module with the proposed invariant, and says so in a note.
fn propose(
    prover: &mut Prover<'_>,
    state: &mut ProofState,
    mut front: Front,
    proposal: &Proposal,
) -> Result<()> {
    let before = state.theorems(|status| *status == TheoremStatus::Proved);
    let facts = state.module.facts.iter().enumerate();
    let mut open =
        facts.filter(|(idx, fact)| proposal.theorems.contains(&fact.name) && !before.contains(idx));
    let Some((first_open, _)) = open.next() else { return Ok(()) };
    let Some(module) = with_definition(prover, &state.module, &mut front, proposal) else { return Ok(()) };
    let guidance = Guidance {
        eliminated_candidates: [((first_open, 0), BTreeSet::new())].into(),
        candidate_definition: Some(proposal.name.clone()),
        has_larger_budget: true,
        ..Guidance::default()
    };
    let Some(mut candidate) = prover.prove_variant(state, module, &guidance)? else { return Ok(()) };
    candidate.strength = front.model.as_ref().map(|model| model.strength);
    candidate.sources = Some(front.sources);
    let mut note = if state.accept(candidate, Tie::Current) {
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
    let mut module = reanalyze(front, &original, followed, prover.solving.is_strict)?;
    let may_count = !prover.solving.is_strict && proposal.definition.contains("Cardinality(");
    if may_count || current.implicit_assumptions.iter().any(|it| it.about == ImplicitAssumptionKind::Size) {
        module = with_finiteness(&module).unwrap_or(module);
    }
    Some(module)
}
