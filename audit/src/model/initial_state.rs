//! Checks with the model checker that a specification has an initial state. Without one, all its properties hold
//! vacuously.

use budget::stop::Stop;
use instances::theorems::ModelOfPremises;
use instances::{ConfiguredModel, ModelCheck, backend, theorems};
use lang::diag::{Code, Diagnostic};
use lang::typed::Fact;
use problem::Problem;
use problem::statement_form::StatementForm;
use vcgen::decompose::Decomposition;
use vcgen::obligation::SpecificationPart;
use verdict::theorem::TheoremStatus;

use crate::required_checks::required_checks;
use crate::statuses::Verdicts;
use crate::statuses::checks::{CheckKind, CheckResult, Failure, SideCheck};

/// Whether the configured model has a state. The model check does not count the states that violate a constraint.
pub(super) fn check(model: &ConfiguredModel, check: &ModelCheck, stop: &Stop) -> CheckResult {
    if check.n_states > 0 {
        return CheckResult::Passed;
    }

    let config = &model.configuration().config;
    match backend::has_initial_state(model.spec(), config, stop) {
        Ok(true) => CheckResult::Passed,
        Err(reason) => CheckResult::NotRun(reason),
        Ok(false) => {
            let at =
                config.init.as_ref().or(config.specification.as_ref()).map_or(model.span(), |it| it.span);
            let message = "the configured model has no initial state";
            let error = Diagnostic::error(Code("no-initial-state"), message, at, "no state satisfies this")
                .help("compare the values of the constants with those that the initial predicate expects");
            Failure::Vacuous(Box::new(error)).into()
        }
    }
}

/// Checks the proved theorems that the vacuity checks do not cover: the specification has no sorts, the constants
/// may switch off a part of its initial predicate, or a further condition on the first state follows it.
pub(crate) fn check_theorems(
    problem: &Problem,
    decomposition: &Decomposition,
    verdicts: &Verdicts,
    stop: &Stop,
) -> Vec<SideCheck> {
    let mut checks = Vec::new();
    for (plan, verdict) in decomposition.tree.theorems.iter().zip(&verdicts.theorems) {
        // The check of the configured model does not count for a proof without its bounding overrides.
        let is_about_model =
            |model: &ConfiguredModel| model.is_configured(&plan.name) && !model.family().is_unbounded();
        let is_configured = problem.model.as_ref().is_some_and(is_about_model);
        let form = problem.statement_forms.get(&plan.name);
        let has_vacuity_check = || {
            let specification = decomposition.first_specification(plan.fact);
            specification.is_some_and(|it| {
                verdicts.has_vacuity_checks(&decomposition.tree, &it.key, SpecificationPart::Initial)
            })
        };
        let is_uncovered = (!is_configured && !has_vacuity_check())
            || form.is_some_and(StatementForm::has_condition_outside_specification);
        let is_due = verdict.status == TheoremStatus::Proved
            && is_uncovered
            && required_checks(problem, verdicts, plan).contains(&CheckKind::InitialState);
        if is_due {
            let result = check_theorem(problem, &decomposition.program.module.facts[plan.fact], stop);
            checks.push(SideCheck::new(CheckKind::InitialState, [plan.fact], result));
        }
    }
    checks
}

/// Looks for a state of a theorem's specification, with the configured constants if there are any.
fn check_theorem(problem: &Problem, theorem: &Fact, stop: &Stop) -> CheckResult {
    let unconfigured = crate::model::small_instances::without_values(problem);
    let (whole, base) = match &problem.model {
        Some(model) => (model.spec(), &model.family_config()),
        None => (&unconfigured.spec, &unconfigured.config),
    };
    let Some((spec, config)) = theorems::model_of(whole, base, theorem) else {
        return CheckResult::NotRun(theorems::no_model(theorem));
    };

    match backend::has_initial_state(&spec, &config, stop) {
        Ok(true) => {
            let form = problem.statement_forms.get(&theorem.name);
            let conditions = form.map_or(&[][..], StatementForm::further_conditions);
            let is_met = |all: ModelOfPremises| {
                conditions.iter().all(|condition| all.includes(*condition))
                    && backend::has_initial_state(&all.spec, &all.config, stop) == Ok(true)
            };
            if conditions.is_empty() || theorems::model_of_premises(whole, base, theorem).is_some_and(is_met)
            {
                return CheckResult::Passed;
            }
            // Other values of the constants may satisfy them.
            CheckResult::NotRun(format!("no state was found for all premises of `{}`", theorem.name))
        }
        Err(reason) => CheckResult::NotRun(reason),
        Ok(false) => {
            let message = format!("`{}` is vacuous: its specification has no initial state", theorem.name);
            let error = Diagnostic::error(Code("vacuous"), message, theorem.span, "holds of no behavior")
                .help("remove the conjuncts of the initial predicate one by one, to find those that contradict each other");
            Failure::Vacuous(Box::new(error)).into()
        }
    }
}
