//! Finds liveness theorems that hold only because a fair action is missing from the next-state action.
//!
//! Such a fairness condition removes the behaviors in which the action stays enabled, instead of making it happen.
//! An action is missing if, in a finite model, it is enabled where no step takes it, and either no step ever takes
//! it or no fair behavior passes through such a state. If no fair behavior is left at all, the theorem is vacuous.

use checker::{Deadlock, FairAction, Model, Named, Outcome, Task, Violation, ViolationKind};
use lang::config::Config;
use lang::diag::{Code, Diagnostic};
use lang::resolved::{Expr, ExprKind, Level};
use lang::source::Span;
use vcgen::decompose::{BY_MODEL_CHECK, Decomposition};

use super::backend::{SHORT_DIVISOR, explore};
use super::{ParsedSpec, instances, theorems};
use crate::driver::Front;
use crate::model_check::{self, Prepared};
use crate::stop::Stop;
use crate::verdict::{TheoremStatus, Verdicts};

/// The number of small instances that are tried for a module without a configuration.
const MAX_INSTANCES: usize = 2;

/// Marks the proved liveness theorems without a fair behavior as vacuous, with the missing action in their diagnostic
/// (`rejection`). Returns warnings for the missing actions that leave some behaviors.
pub(crate) fn mark_vacuous(
    front: &Front,
    decomposition: &mut Decomposition,
    verdicts: &mut Verdicts,
    stop: &Stop,
) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    // The configured properties share their specification.
    let mut of_configuration = None;
    let Decomposition { program, tree, .. } = decomposition;
    for (plan, verdict) in tree.theorems.iter_mut().zip(&mut verdicts.theorems) {
        // A proof by the model check has no liveness goal, but it relies on fairness too.
        let goal = tree.liveness.iter().find(|goal| goal.id.0 == plan.fact);
        let is_checked_property = plan.alternatives.iter().any(|it| it.name == BY_MODEL_CHECK)
            && front.model.as_ref().is_some_and(|model| {
                model.configuration().config.properties.iter().any(|it| it.text == plan.name)
            });
        if verdict.status != TheoremStatus::Proved || (goal.is_none() && !is_checked_property) {
            continue;
        }

        let fact = &program.module.facts[plan.fact];
        let find = |spec: &ParsedSpec, base: &Config| {
            let (spec, config) = theorems::model_of(spec, base, fact)?;
            find_missing_action(spec, &config, stop)
        };

        let missing = match &front.model {
            Some(model) if model.is_configured(&plan.name) => of_configuration
                .get_or_insert_with(|| find(&model.shared.spec, &model.family_config()))
                .clone(),
            Some(model) => find(&model.shared.spec, &model.family_config()),
            None => goal.and_then(|goal| {
                let instances = liveness::small_instances(program, goal, &front.samples, &|| stop.is_set());
                let models =
                    instances.iter().filter_map(|it| instances::as_model(front, &program.module, it));
                models.take(MAX_INSTANCES).find_map(|model| find(&model.spec, &model.config))
            }),
        };
        let Some(MissingAction { span, trace, has_behaviors }) = missing else { continue };
        let action = front.sources.text(span).split_whitespace().collect::<Vec<_>>().join(" ");
        let finding = if has_behaviors { "may hold only vacuously" } else { "is vacuous" };
        let message =
            format!("`{}` {finding}: the next-state action lacks the fair action `{action}`", plan.name);
        let error = Diagnostic::error(Code("vacuous"), message, span, "enabled where no step takes it")
            .note("so its fairness condition only rules out the behaviors in which it stays enabled")
            .note(format!("it is enabled at the end of this trace\n{trace}"))
            .help("add it to the next-state action, or remove its fairness condition");
        if has_behaviors {
            warnings.push(error.warning());
        } else {
            plan.rejection = Some(error);
            verdict.status = TheoremStatus::Vacuous;
        }
    }
    warnings
}

/// The property `TRUE ~> FALSE`, which every fair behavior violates.
pub(super) fn no_behavior(span: Span) -> Named {
    let truths = [true, false].map(|it| Expr::new(ExprKind::Bool(it), Level::Constant, span));
    let formula = Expr::new(ExprKind::Temporal("~>", truths.into()), Level::Temporal, span);
    Named { name: String::new(), formula }
}

/// A fair action that the next-state action lacks.
#[derive(Clone)]
struct MissingAction {
    span: Span,
    /// A trace to a state in which it is enabled.
    trace: String,
    /// Whether the specification has a fair behavior nevertheless.
    has_behaviors: bool,
}

fn find_missing_action(mut spec: ParsedSpec, config: &Config, stop: &Stop) -> Option<MissingAction> {
    let Prepared { mut module, settings } =
        model_check::prepare(&mut spec.sources, &spec.root, &spec.library, config).ok()?;
    let configured = Task::configured(&mut module, config, &settings).ok()?;
    let actions = configured.fair_actions(&mut module);

    // The constraints are left out, since a proof ignores them.
    let Task { behavior, fairness, .. } = configured;
    let base = Task { behavior, fairness, deadlock: Deadlock::Allow, ..Task::default() };
    let named = |formula: &Expr| Named { name: String::new(), formula: formula.clone() };
    let check = |task: Task| {
        let model = Model::new(module.clone(), task, &settings);
        let outcome = explore(&model, SHORT_DIVISOR, stop).outcome;
        (model, outcome)
    };

    let mut suspects: Vec<&FairAction> = actions.iter().collect();
    while !suspects.is_empty() {
        let invariants = suspects.iter().map(|action| named(&action.is_subaction)).collect();
        let (model, outcome) = check(Task { invariants, ..base.clone() });
        let Outcome::Violation(Violation { kind: ViolationKind::Invariant, position, trace, .. }) = outcome
        else {
            return None;
        };

        let action = suspects.remove(position);
        let (_, never) =
            check(Task { action_properties: vec![named(&action.is_never_taken)], ..base.clone() });
        let is_avoided = || {
            let (_, avoided) = check(Task { liveness: vec![named(&action.is_avoided)], ..base.clone() });
            matches!(avoided, Outcome::Complete)
        };
        if !stop.is_set() && (matches!(never, Outcome::Complete | Outcome::Stopped(_)) || is_avoided()) {
            let (_, behaviors) = check(Task { liveness: vec![no_behavior(action.span)], ..base.clone() });
            return Some(MissingAction {
                has_behaviors: matches!(behaviors, Outcome::Violation(_)),
                span: action.span,
                trace: trace.render(&model).trim_end().to_owned(),
            });
        }
    }
    None
}
