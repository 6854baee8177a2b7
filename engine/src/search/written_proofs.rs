//! Follows the written proofs of theorems that are not proved automatically.
//!
//! The module is resolved again with the steps of these proofs, which become obligations like any others.
//!
//! A *lemma* here is a theorem that is not proved by induction over the steps of a specification.

use std::collections::BTreeSet;

use lang::check::check_isolating_errors;
use lang::resolve::{Options, UnparsedNames, resolve_with};
use lang::source::Span;
use lang::typed::{FactKind, Module, Proof};
use vcgen::decompose::{DerivationId, may_follow_steps};
use vcgen::obligation::{Alternative, Effort, ObligationIdx, TheoremPlan};

use super::pool::Status;
use super::prover::Prover;
use crate::driver::Front;
use crate::model::{self, assumptions};
use crate::resources::timed;

/// Reduces the budget of lemmas with a structured proof, except those that are `followed`. Their author knew
/// that they are hard, and failing with the full budget takes longer than proving the steps.
pub(super) fn reduce_budgets(prover: &mut Prover<'_>, batch: &[DerivationId], followed: &BTreeSet<String>) {
    let facts = &prover.pool.decomposition.program.module.facts;
    let is_due = |plan: &&TheoremPlan| {
        let is_structured = matches!(facts[plan.fact].proof, Proof::Structured(_));
        is_structured && is_lemma(plan) && may_follow(prover, plan) && !followed.contains(&plan.name)
    };
    let plans = batch.iter().map(|id| &prover.pool.derivation(*id).plan).filter(is_due);
    let reduced: Vec<ObligationIdx> =
        plans.flat_map(|plan| &plan.alternatives).flat_map(Alternative::all_obligations).collect();

    for idx in &reduced {
        let worth = &mut prover.pool.decomposition.tree.obligations[*idx].effort;
        *worth = (*worth).min(Effort::Tentative);
    }
}

/// The module with the steps of the written proofs of unproved theorems, and the names of these. Blocked
/// lemmas count, because their proofs may not cite the theorem that blocks them.
pub(super) fn module_with_steps(prover: &mut Prover<'_>) -> Option<(Module, BTreeSet<String>)> {
    let unproved = prover.pool.goals.iter().filter(|goal| goal.proof.is_none() && !goal.is_false);
    let is_due = |id: &DerivationId| {
        let plan = &prover.pool.derivation(*id).plan;
        (prover.pool.status(*id) == Status::Open || is_lemma(plan)) && may_follow(prover, plan)
    };
    let open = unproved.filter_map(|goal| goal.written).filter(is_due);
    let theorems: BTreeSet<String> = open.map(|id| prover.pool.derivation(id).plan.name.clone()).collect();
    if theorems.is_empty() || prover.stop.is_set() {
        return None;
    }

    let (front, is_strict) = (prover.front, prover.settings.is_strict);
    let current = front.typed.as_ref()?;
    let module = timed(&mut prover.times.check, || reanalyze(front, current, theorems.clone(), is_strict));
    Some((module.unwrap_or_else(|| current.clone()), theorems))
}

/// Whether a theorem's proof is followed if needed. It is not for a selection of single obligations, or a shard.
fn may_follow(prover: &Prover<'_>, plan: &TheoremPlan) -> bool {
    let program = &prover.pool.decomposition.program;
    prover.plan.varies_derivations
        && prover.selection.selects_theorem(&plan.name)
        && may_follow_steps(program, &program.module.facts[plan.fact])
}

fn is_lemma(plan: &TheoremPlan) -> bool {
    plan.alternatives.iter().all(|alternative| alternative.conjuncts.is_empty())
}

/// Resolves and checks the module of `front` with the proof steps of the given theorems. Returns it if it has
/// the same theorems as `current`, in the same positions.
fn reanalyze(front: &Front, current: &Module, theorems: BTreeSet<String>, is_strict: bool) -> Option<Module> {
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
