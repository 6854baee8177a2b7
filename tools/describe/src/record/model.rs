//! The result for the configured model, and the family of models that the proofs cover.

use audit::model::outcome::ModelOutcome;
use audit::run::{Run, WiderProof};
use audit::scope::Scopes;
use instances::CheckEnd;
use lang::diag::{Code, Diagnostic};
use problem::Problem;
use project::configuration::NO_FILE;
use vcgen::obligation::TheoremPlan;
use verdict::family::Family;
use verdict::model::{Model, ModelEnd};
use verdict::theorem::TheoremStatus;

/// The result for the model of a module.
pub fn model(problem: &Problem, outcome: &ModelOutcome) -> Model {
    let configs = problem.model.iter().map(|model| &model.configuration().config);
    let names =
        configs.flat_map(|config| config.invariants.iter().chain(&config.properties)).map(|name| &name.text);
    Model {
        configuration: outcome.configuration.clone(),
        has_file: outcome.configuration != NO_FILE,
        end: match outcome.check.end {
            CheckEnd::Complete => ModelEnd::Complete,
            CheckEnd::Stopped => ModelEnd::Stopped,
            CheckEnd::Violated(_) => ModelEnd::Violated,
            CheckEnd::EvaluationError(_) => ModelEnd::EvaluationError,
            CheckEnd::AssumptionsHold | CheckEnd::NotChecked(_) => ModelEnd::NotChecked,
            CheckEnd::InternalError(_) => ModelEnd::InternalError,
        },
        has_passed: outcome.check.has_passed(),
        summary: outcome.check.summary(),
        n_states: outcome.check.n_states,
        properties: names.map(|name| (name.clone(), outcome.check.violated.as_ref() == Some(name))).collect(),
        values: outcome.values.clone(),
        generalized: outcome.generalized.clone(),
        kept: outcome.kept.clone(),
        assumptions: outcome.assumptions.clone(),
        untested: outcome.untested.clone(),
        never_taken: outcome.check.actions.never_taken.clone(),
        model_only: outcome.model_only.clone(),
        model_only_text: outcome.model_only_text(),
        are_properties_proved: outcome.are_properties_proved,
        itf: outcome.check.itf.clone(),
        status: outcome.status,
    }
}

/// The models that the proofs of a run cover.
pub(super) fn family(run: &Run) -> Family {
    let mut family = without_wider(run);
    for WiderProof { theorems, only_here, run } in run.wider() {
        family.add_wider(
            &without_wider(run),
            &Vec::from_iter(theorems - only_here),
            &Vec::from_iter(only_here.clone()),
        );
    }
    family
}

fn without_wider(run: &Run) -> Family {
    // The scope and the conditions are those of the configured module, in which such a theorem may be false.
    if super::steps::is_as_written(run) {
        let model = run.problem.model.as_ref();
        let assumed = Vec::from_iter(model.and_then(|model| model.configuration().assumed.clone()));
        return Family {
            remark: Some("for the module that their proofs are about"),
            conditions: assumed.iter().map(|predicate| format!("with `{predicate}`")).collect(),
            assumed,
            ..Family::default()
        };
    }
    let scope = Scopes::of(run).and_then(|scopes| scopes.of_module());
    let Some(outcome) = &run.model else { return Family { scope, ..Family::default() } };
    Family {
        scope,
        conditions: outcome.conditions().collect(),
        assumed: [&outcome.kept[..], &outcome.assumptions].concat(),
        dropped: outcome.dropped.clone(),
        ..Family::default()
    }
}

/// What the model check has shown of a property without a proof.
pub(super) fn result_in_model(run: &Run, plan: &TheoremPlan, status: &TheoremStatus) -> Option<&'static str> {
    let outcome = run.model.as_ref().filter(|_| status.is_open())?;
    let holds =
        outcome.check.end == CheckEnd::Complete && run.problem.model.as_ref()?.is_configured(&plan.name);
    let is_false =
        |found: &Diagnostic| found.code == Code("outside-model") && found.primary.span == plan.span;

    Some(match (holds, outcome.diagnostics.iter().any(is_false)) {
        _ if outcome.check.violated.as_ref() == Some(&plan.name) => "violated in the model",
        (_, true) if !outcome.is_wider => "false for a choice that the model check has not made",
        (_, true) if outcome.check.is_unchecked() => "false for some values of the constants",
        (true, true) => "holds in the model, but is false for other constants or beyond its constraints",
        (true, false) => "holds in the model",
        (false, true) => "false for other constants or beyond the model's constraints",
        (false, false) => "open",
    })
}
