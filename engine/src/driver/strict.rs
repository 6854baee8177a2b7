//! `--strict`: a proof without implicit assumptions.

use std::collections::BTreeSet;

use anyhow::Result;
use lang::sort::Sort;
use lang::typed::{ExprKind, FactKind, ImplicitAssumption, ImplicitAssumptionKind, Module};
use vcgen::decompose::with_finiteness;
use vcgen::expr::visit_reachable;

use super::{Front, Run, families, prove_without_witnesses};
use crate::assumptions;
use crate::attempt::Solving;
use crate::model::assumptions::without_model_assumptions;
use crate::search::has_open_theorem;
use crate::select::Selection;

/// Proves a module without implicit assumptions. If a theorem fails, a second proof with them finds out which
/// ones the user should write; it changes no verdict.
pub(super) fn prove_strictly(
    mut front: Front,
    selection: &Selection,
    solving: &Solving<'_>,
    finish: &dyn Fn(&mut Run),
) -> Result<Run> {
    let original = front.typed.clone();
    // Analysis has already added the basic assumptions of the configured model.
    let is_configured = |typed: &&Module| {
        typed.implicit_assumptions.iter().any(|it| it.about == ImplicitAssumptionKind::Value)
    };
    if let Some(typed) = original.as_ref().filter(is_configured) {
        let typed = without_model_assumptions(typed, |_| true);
        front = with_module(&front, typed);
    }

    let conditional = front.typed.as_ref().and_then(with_conditional_operators);
    let has_conditions = conditional.is_some();
    if let Some(typed) = conditional {
        front = with_module(&front, typed);
    }

    let is_open = std::cell::Cell::new(false);
    let withhold = |run: &mut Run| {
        is_open
            .set(is_open.get() || run.proof.as_ref().is_some_and(|proof| has_open_theorem(&proof.verdicts)));
        assumptions::withhold_all(run);
    };
    let mut run = families::prove(front, selection, solving, &withhold, finish)?;

    let is_open = is_open.get() && !super::is_verified(&run);
    let may_help =
        |typed: &Module| has_conditions || run.front.model.is_some() || with_finiteness(typed).is_some();
    if let Some(typed) = original.filter(|typed| is_open && !solving.stop.is_set() && may_help(typed)) {
        let lenient = Solving {
            is_strict: false,
            search: None,
            learning: None,
            dump_smt: None,
            on_proof: &|_| {},
            ..*solving
        };
        let front = with_module(&run.front, typed);
        let second = prove_without_witnesses(front, selection, &lenient)?;
        run.front.times = second.front.times;
        assumptions::suggest_assumptions(&mut run, &second);
    }
    Ok(run)
}

/// The module without the implicit assumptions that the operators in its assumptions are number-valued everywhere, if
/// it has any. Each use must then show that its value is a number: after `ASSUME \A d \in Data : Time(d) \in Nat`, by
/// showing that its argument lies in `Data`, as for a function.
///
/// Sound: nothing is assumed of a conditionally typed constant, and by NOTE(strict operators) no other type was derived
/// from such an assumption.
fn with_conditional_operators(module: &Module) -> Option<Module> {
    let assumptions = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
    let mut applied = BTreeSet::new();
    visit_reachable(module, assumptions.map(|fact| &fact.statement), |part| {
        if let ExprKind::ConstantApply(id, _) = part.kind {
            applied.insert(id);
        }
    });

    // An implicit assumption has only the name of its constant, which a `NEW` of a theorem may share.
    let is_replaced = |assumption: &ImplicitAssumption| {
        let mut namesakes = module.constants.iter_enumerated().filter(|(_, it)| it.name == assumption.name);
        assumption.about == ImplicitAssumptionKind::Constant
            && namesakes.next().is_some_and(|(id, it)| applied.contains(&id) && it.sort == Sort::Int)
            && namesakes.next().is_none()
    };
    let (replaced, kept): (Vec<_>, Vec<_>) =
        module.implicit_assumptions.iter().cloned().partition(is_replaced);
    if replaced.is_empty() {
        return None;
    }

    applied.retain(|id| replaced.iter().any(|it| it.name == module.constants[*id].name));
    let conditionally_typed = &module.conditionally_typed | &applied;
    Some(Module { implicit_assumptions: kept, conditionally_typed, ..module.clone() })
}

/// A copy of `front` with another typed module.
fn with_module(front: &Front, typed: Module) -> Front {
    Front { typed: Some(typed), ..front.without_obligations() }
}
