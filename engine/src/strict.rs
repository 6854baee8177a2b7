//! `--strict`: a proof without implicit assumptions.

use std::collections::BTreeSet;

use anyhow::Result;
use audit::assumptions;
use audit::run::Run;
use lang::sort::Sort;
use lang::typed::walk::visit_reachable;
use lang::typed::{ExprKind, FactKind, ImplicitAssumption, ImplicitAssumptionKind, Module};
use problem::Problem;
use problem::assumptions::without_model_assumptions;
use problem::select::Selection;
use sorted_prover::decomposed::lacks_finiteness;
use sorted_prover::solving::{Solving, Techniques};
use verdict::theorem::TheoremStatus;

use crate::driver::{LastChecks, Request, prove_without_last_checks};
use crate::families;

/// Proves a module without implicit assumptions. If a theorem fails, a second proof with them finds out which
/// ones the user should write; it changes no verdict.
pub(crate) fn prove_strictly(
    mut request: Request,
    selection: &Selection,
    solving: &Solving<'_>,
    last_checks: LastChecks,
) -> Result<Run> {
    let original = request.problem().typed.clone();
    // Analysis has already added the basic assumptions of the configured model.
    let is_configured = |typed: &&Module| {
        typed.implicit_assumptions.iter().any(|it| it.about == ImplicitAssumptionKind::Value)
    };
    if let Some(typed) = original.as_ref().filter(is_configured) {
        let typed = without_model_assumptions(typed, |_| true);
        request = request.for_problem(with_module(request.problem(), typed));
    }

    let conditional = request.problem().typed.as_ref().and_then(with_conditional_operators);
    let has_conditions = conditional.is_some();
    if let Some(typed) = conditional {
        request = request.for_problem(with_module(request.problem(), typed));
    }

    let is_open = std::cell::Cell::new(false);
    let withhold = |run: &mut Run| {
        is_open.set(is_open.get() || run.theorems().any(|(_, verdict)| may_need_assumption(&verdict.status)));
        assumptions::withhold_all(run);
    };
    let again = request.afresh();
    let mut run = families::prove(request, selection, solving, &withhold, last_checks)?;

    let is_open = is_open.get() && !audit::run::is_verified(&run);
    let may_help = |typed: &Module| has_conditions || run.problem.model.is_some() || lacks_finiteness(typed);
    if let Some(typed) = original.filter(|typed| is_open && !solving.stop.is_set() && may_help(typed)) {
        let lenient = Solving {
            techniques: solving.techniques | Techniques::ASSUMPTIONS,
            search: None,
            learning: None,
            ..solving.unannounced()
        };
        let request = again.for_problem(with_module(&run.problem, typed));
        let second = prove_without_last_checks(request, selection, &lenient)?;
        run.problem.times = second.problem.times;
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

/// A copy of `problem` with another typed module.
fn with_module(problem: &Problem, typed: Module) -> Problem {
    Problem { typed: Some(typed), ..problem.afresh() }
}

/// Whether a theorem has an obligation that is not proved, or depends on such a theorem.
fn may_need_assumption(status: &TheoremStatus) -> bool {
    matches!(status, TheoremStatus::NotProved(_) | TheoremStatus::Refuted(_) | TheoremStatus::Blocked { .. })
}
