//! Follows the written proofs of theorems that are not proved automatically.
//!
//! The module is resolved again with the steps of these proofs, which become obligations like any others.
//!
//! A *lemma* here is a theorem that is not proved by induction over the steps of a specification.

use std::collections::BTreeSet;

use anyhow::Result;
use lang::check::check_isolating_errors;
use lang::resolve::{Options, UnparsedNames, resolve_with};
use lang::source::Span;
use lang::typed::{FactKind, Module, Proof};
use vcgen::decompose::{Decomposition, Guidance, may_follow_steps};
use vcgen::obligation::{Alternative, Effort, ObligationIdx, TheoremPlan};

use super::{ProofState, Prover, Results, Tie};
use crate::driver::Front;
use crate::model::{self, assumptions};
use crate::resources::timed;
use crate::verdict::{TheoremStatus, TheoremVerdict};

/// Reduces the budget of lemmas with a structured proof, except those that are `followed`. Their author knew
/// that they are hard, and failing with the full budget takes longer than proving the steps. Returns whether
/// there are any.
pub(super) fn reduce_budgets(
    prover: &Prover<'_>,
    decomposition: &mut Decomposition,
    followed: &BTreeSet<String>,
) -> bool {
    let is_due = |plan: &&TheoremPlan| {
        may_follow(prover, decomposition, plan)
            && is_structured_lemma(decomposition, plan)
            && !followed.contains(&plan.name)
    };
    let plans = decomposition.tree.theorems.iter().filter(is_due);
    let reduced: Vec<ObligationIdx> =
        plans.flat_map(|plan| &plan.alternatives).flat_map(Alternative::all_obligations).collect();
    for idx in &reduced {
        let worth = &mut decomposition.tree.obligations[*idx].effort;
        *worth = (*worth).min(Effort::Tentative);
    }
    !reduced.is_empty()
}

/// Proves again with the steps of the written proofs, and with the full budget for their lemmas.
pub(super) fn follow(prover: &mut Prover<'_>, state: &mut ProofState) -> Result<()> {
    let open = open_theorems(prover, state);
    if open.is_empty() {
        return Ok(());
    }
    let was_reduced = open.iter().any(|plan| is_structured_lemma(&state.decomposition, plan));
    let theorems: BTreeSet<String> = open.into_iter().map(|plan| plan.name.clone()).collect();
    let module = timed(&mut prover.times.check, || {
        reanalyze(prover.front, &state.module, theorems.clone(), prover.solving.is_strict)
    });
    let module = module.unwrap_or_else(|| state.module.clone());
    let Some(mut decomposition) = prover.decompose(&module, &Guidance::default()) else { return Ok(()) };
    reduce_budgets(prover, &mut decomposition, &theorems);
    let candidate = prover.candidate(state, module, decomposition, Results::default())?;
    state.accept(candidate, if was_reduced { Tie::Candidate } else { Tie::Current });
    Ok(())
}

/// Whether a theorem's proof is followed if needed. It is not for a selection of single obligations, or a
/// shard.
fn may_follow(prover: &Prover<'_>, decomposition: &Decomposition, plan: &TheoremPlan) -> bool {
    let program = &decomposition.program;
    prover.solving.may_redecompose
        && !prover.selection.is_sharded()
        && prover.selection.selects_theorem(&plan.name)
        && may_follow_steps(program, &program.module.facts[plan.fact])
}

fn is_lemma(plan: &TheoremPlan) -> bool {
    plan.alternatives.iter().all(|alternative| alternative.conjuncts.is_empty())
}

fn is_structured_lemma(decomposition: &Decomposition, plan: &TheoremPlan) -> bool {
    is_lemma(plan) && matches!(decomposition.program.module.facts[plan.fact].proof, Proof::Structured(_))
}

/// The unproved theorems that have a proof to follow. Blocked lemmas count, because their proofs may not cite
/// the theorem that blocks them.
fn open_theorems<'s>(prover: &Prover<'_>, state: &'s ProofState) -> Vec<&'s TheoremPlan> {
    let is_open = |(plan, verdict): &(&TheoremPlan, &TheoremVerdict)| {
        let is_blocked = is_lemma(plan) && matches!(verdict.status, TheoremStatus::Blocked { .. });
        (is_blocked || matches!(verdict.status, TheoremStatus::NotProved(_)))
            && may_follow(prover, &state.decomposition, plan)
    };
    let theorems = state.decomposition.tree.theorems.iter().zip(&state.results.verdicts.theorems);
    theorems.filter(is_open).map(|(plan, _)| plan).collect()
}

/// Resolves and checks the module of `front` with the proof steps of the given theorems. Returns it if it has
/// the same theorems as `current`, in the same positions.
pub(super) fn reanalyze(
    front: &Front,
    current: &Module,
    theorems: BTreeSet<String>,
    is_strict: bool,
) -> Option<Module> {
    let options =
        Options { followed: theorems, bindings: model::bindings(front.model.as_ref()), ..Options::default() };
    let mut resolved = resolve_with(&front.ast, &front.library, UnparsedNames::default(), &options);
    model::outline_constants(front.model.as_ref(), &mut resolved.value);
    let checked = check_isolating_errors(&resolved.value).checked;
    if resolved.has_errors() || checked.has_errors() {
        return None;
    }
    let mut typed = checked.value;
    if let (Some(model), false) = (&front.model, is_strict) {
        assumptions::add_model_assumptions(&mut typed, model, model.strength);
    }
    let spans = |module: &Module| {
        let theorems = module.facts.iter().enumerate().filter(|(_, fact)| fact.kind == FactKind::Theorem);
        theorems.map(|(position, fact)| (position, fact.span)).collect::<Vec<(usize, Span)>>()
    };
    (spans(&typed) == spans(current)).then_some(typed)
}
