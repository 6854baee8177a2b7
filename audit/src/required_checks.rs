//! Makes sure that no side check is skipped silently.
//!
//! Each proved theorem has a cell for each check that [its statement](problem::statement_form) requires. A cell is "not
//! run" unless something has filled it, so a new method of proof cannot pass a check by ignoring it.

use std::collections::{BTreeMap, BTreeSet};

use instances::ConfiguredModel;
use problem::Problem;
use problem::proof::STEPS;
use problem::statement_form::StatementForm;
use vcgen::decompose::BY_MODEL_CHECK;
use vcgen::obligation::{SpecificationPart, TheoremPlan};
use verdict::theorem::TheoremStatus;

use crate::run::Run;
use crate::statuses::Verdicts;
use crate::statuses::checks::{CheckKind, CheckResult, SideCheck};

/// Why no check has covered a theorem.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Obstacle {
    NoSorts,
    UnusualForm,
    /// Each `[][A]_v` of the specification is checked alone, although together they may allow no step.
    SeveralActions,
    /// The checks are about the configured module, and the proof is about the module as it is written.
    ReplacedDefinitions,
}

/// The side checks without which the proof of a theorem may be vacuous.
pub(crate) fn required_checks(problem: &Problem, verdicts: &Verdicts, plan: &TheoremPlan) -> Vec<CheckKind> {
    let Some(form) = problem.statement_forms.get(&plan.name) else { return Vec::new() };
    let cells = [
        (CheckKind::InitialState, form.needs_initial_state()),
        (CheckKind::DeadActions, form.has_actions()),
        (CheckKind::Fairness, form.may_use_fairness(verdicts.is_given(plan.fact))),
    ];
    cells.into_iter().filter(|(_, is_required)| *is_required).map(|(kind, _)| kind).collect()
}

/// Records each empty cell as a check that was not run.
pub(super) fn record_missing(run: &mut Run) {
    let (Some(proof), Some(decomposition)) = (&mut run.proof, &run.decomposition) else { return };
    // A changed copy of a module, such as a mutant, is judged only by whether it is proved.
    if !run.problem.model.as_ref().is_none_or(ConfiguredModel::is_original) {
        return;
    }

    let has_replaced_definitions =
        run.ledger.written().is_some_and(|written| written.has_replaced_definitions);
    let mut missing: BTreeMap<(CheckKind, Obstacle), BTreeSet<usize>> = BTreeMap::new();
    for (plan, verdict) in decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems) {
        if verdict.status != TheoremStatus::Proved {
            continue;
        }

        let is_given = proof.verdicts.is_given(plan.fact);
        let is_written = proof.verdicts.kernel.of(plan.fact).is_some_and(|it| it.method == STEPS);
        let has_sorts = decomposition.program.module.facts[plan.fact].rejection.is_none();
        let specification = decomposition.first_specification(plan.fact);
        let has_several_actions = specification.as_ref().is_some_and(|it| it.next.len() > 1);
        let has_vacuity_check = |part| {
            // A complete model check has found an initial state, and names the actions that it never took.
            let is_model_checked = plan.alternatives.iter().any(|it| it.name == BY_MODEL_CHECK);
            let is_checked = specification
                .as_ref()
                .is_some_and(|it| proof.verdicts.has_vacuity_checks(&decomposition.tree, &it.key, part));
            is_model_checked
                || (is_checked
                    && !(is_given
                        && run
                            .problem
                            .statement_forms
                            .get(&plan.name)
                            .is_some_and(StatementForm::is_irregular)))
        };
        for kind in required_checks(&run.problem, &proof.verdicts, plan) {
            let is_recorded = |check: &SideCheck| check.kind == kind && check.theorems.contains(&plan.fact);
            let is_filled = proof.verdicts.checks.iter().any(is_recorded)
                || (kind == CheckKind::InitialState && has_vacuity_check(SpecificationPart::Initial))
                || (kind == CheckKind::DeadActions && has_vacuity_check(SpecificationPart::Actions));
            let obstacle = match (is_filled, has_sorts) {
                _ if has_replaced_definitions && is_written => Obstacle::ReplacedDefinitions,
                _ if kind == CheckKind::DeadActions && has_several_actions => Obstacle::SeveralActions,
                (true, _) => continue,
                (false, true) => Obstacle::UnusualForm,
                (false, false) => Obstacle::NoSorts,
            };
            missing.entry((kind, obstacle)).or_default().insert(plan.fact);
        }
    }

    for ((kind, obstacle), theorems) in missing {
        let not_run = |reason: &str| CheckResult::NotRun(reason.to_owned());
        let result = match obstacle {
            Obstacle::NoSorts => CheckResult::without_sorts(),
            Obstacle::UnusualForm => {
                not_run("the premises of the theorem do not have the form of a specification")
            }
            Obstacle::SeveralActions => not_run("the specification conjoins several next-state actions"),
            Obstacle::ReplacedDefinitions => {
                not_run("the written proof is about definitions that the configuration replaces")
            }
        };
        proof.verdicts.record(&decomposition.tree, [SideCheck::new(kind, theorems, result)]);
    }
}
