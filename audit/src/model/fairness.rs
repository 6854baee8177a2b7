//! Finds liveness theorems that hold only because their specification has no fair behavior, or because a fair action is
//! missing from the next-state action.
//!
//! Such a fairness condition removes the behaviors in which the action stays enabled, instead of making it happen.
//! An action is missing if, in a finite model, it is enabled where no step takes it, and either no step ever takes
//! it or no fair behavior passes through such a state. If no fair behavior is left at all, the theorem is vacuous.

use budget::stop::Stop;
use checker::{Deadlock, FairAction, Model, Named, Outcome, Settings, Task, Violation, ViolationKind};
use eval::specification::SafetySpec;
use instances::backend::{SHORT_DIVISOR, configured_task, explore};
use instances::theorems::ModelOfPremises;
use instances::{ConfiguredModel, ParsedSpec, theorems};
use lang::config::Config;
use lang::diag::{Code, Diagnostic};
use lang::resolved::{Expr, ExprKind, Level, Module};
use lang::source::Span;
use lang::typed::{Fact, TemporalOp};
use problem::Problem;
use problem::statement_form::StatementForm;
use project::model_check::Prepared;
use resources::stop_text;
use vcgen::decompose::{BY_MODEL_CHECK, Decomposition, Subject};
use vcgen::obligation::TheoremPlan;
use verdict::theorem::TheoremStatus;

use crate::model::small_instances::InstanceModel;
use crate::required_checks::required_checks;
use crate::statuses::Verdicts;
use crate::statuses::checks::{CheckKind, CheckResult, Failure, SideCheck};

/// The number of small instances that are tried for a module without a configuration.
const MAX_INSTANCES: usize = 2;

/// Checks each proved liveness theorem. Also returns warnings for the faults that leave some behaviors.
pub(crate) fn check(
    problem: &Problem,
    decomposition: &Decomposition,
    verdicts: &Verdicts,
    stop: &Stop,
) -> (Vec<SideCheck>, Vec<Diagnostic>) {
    let (mut checks, mut warnings) = (Vec::new(), Vec::new());
    // The configured properties share their specification.
    let mut of_configuration = None;
    let Decomposition { program, tree, .. } = decomposition;

    // A model that has been searched completely once can be searched again.
    let is_checked = |plan: &TheoremPlan| plan.alternatives.iter().any(|it| it.name == BY_MODEL_CHECK);
    let divisor = if tree.theorems.iter().any(is_checked) { 1 } else { SHORT_DIVISOR };

    for (plan, verdict) in tree.theorems.iter().zip(&verdicts.theorems) {
        // The sorted prover may also use fairness for a property that needs none by its form.
        let is_due = required_checks(problem, verdicts, plan).contains(&CheckKind::Fairness)
            || tree.liveness.iter().any(|goal| goal.id.0 == plan.fact);
        if verdict.status != TheoremStatus::Proved || !is_due {
            continue;
        }

        let fact = &program.module.facts[plan.fact];
        let further =
            problem.statement_forms.get(&plan.name).map_or(&[][..], StatementForm::further_premises);
        let find = |spec: &ParsedSpec, base: &Config| -> Finding {
            let (model, config) =
                theorems::model_of(spec, base, fact).ok_or_else(|| theorems::no_model(fact))?;
            match FairModel::new(&model, &config, divisor, stop)?.find_fault()? {
                None if !further.is_empty() => find_with_premises(spec, base, fact, further, divisor, stop),
                fault => Ok(fault),
            }
        };
        // A model without its bounding overrides may not be finite. With them it can show a fault, but not that
        // there is none.
        let in_model = |model: &ConfiguredModel| match find(model.spec(), &model.family_config()) {
            Err(reason) if model.family().is_unbounded() => {
                find(model.spec(), &model.configuration().config)?.map(Some).ok_or(reason)
            }
            finding => finding,
        };
        let finding = match &problem.model {
            Some(model) if model.is_configured(&plan.name) && further.is_empty() => {
                of_configuration.get_or_insert_with(|| in_model(model)).clone()
            }
            Some(model) => in_model(model),
            None => {
                let models = small_models(problem, decomposition, plan.fact, stop);
                most_informative(models.iter().map(|model| find(&model.spec, &model.config)))
            }
        };

        let result = match finding {
            Ok(None) => CheckResult::Passed,
            Err(reason) => CheckResult::NotRun(reason),
            Ok(Some(fault)) if fault.is_vacuous(problem) => {
                Failure::Vacuous(Box::new(fault.diagnostic(problem, &plan.name))).into()
            }
            Ok(Some(fault)) => {
                let warning = fault.diagnostic(problem, &plan.name).warning();
                warnings.push(warning.clone());
                Failure::Limited(warning.message).into()
            }
        };
        checks.push(SideCheck::new(CheckKind::Fairness, [plan.fact], result));
    }
    (checks, warnings)
}

/// The fault of a specification together with the further premises of a theorem.
fn find_with_premises(
    spec: &ParsedSpec,
    base: &Config,
    theorem: &Fact,
    further: &[Span],
    divisor: u8,
    stop: &Stop,
) -> Finding {
    let has_all = |model: &ModelOfPremises| further.iter().all(|premise| model.includes(*premise));
    let Some(model) = theorems::model_of_premises(spec, base, theorem).filter(has_all) else {
        return Err(format!("`{}` has a temporal premise besides its specification", theorem.name));
    };
    Ok(match FairModel::new(&model.spec, &model.config, divisor, stop)?.find_fault()? {
        Some(Fault::NoBehavior(conjuncts)) => Some(Fault::UnmetPremise(conjuncts[conjuncts.len() - 1])),
        fault => fault,
    })
}

/// Models of a theorem's specification for a module without a configuration. Without sorts, no values of constants
/// can be chosen.
fn small_models(
    problem: &Problem,
    decomposition: &Decomposition,
    theorem: usize,
    stop: &Stop,
) -> Vec<InstanceModel> {
    let Some(Subject { init, next, .. }) = decomposition.first_specification(theorem) else {
        return vec![crate::model::small_instances::without_values(problem)];
    };
    let program = &decomposition.program;
    let found =
        liveness::small_instances(program, &SafetySpec { init, next }, &problem.samples, &|| stop.is_set());
    let models = found
        .iter()
        .filter_map(|instance| crate::model::small_instances::as_model(problem, &program.module, instance));
    models.take(MAX_INSTANCES).collect()
}

/// The fault of a model if it has one, or the reason why the searches cannot tell.
type Finding = Result<Option<Fault>, String>;

/// The first fault, or else that some model has none.
fn most_informative(findings: impl Iterator<Item = Finding>) -> Finding {
    let mut best = Err("no small instance can be model checked".to_owned());
    for finding in findings {
        if matches!(finding, Ok(Some(_))) {
            return finding;
        }
        best = best.or(finding);
    }
    best
}

/// A reason to doubt that a liveness theorem says anything.
#[derive(Clone)]
enum Fault {
    /// The next-state action lacks a fair action, which is enabled at the end of the trace.
    MissingAction { span: Span, trace: String, has_behaviors: bool },
    /// No behavior satisfies all temporal conjuncts of the specification, of which these are the locations.
    NoBehavior(Vec<Span>),
    /// The specification has behaviors, but none of them satisfies the further premises, of which this is one.
    UnmetPremise(Span),
}

impl Fault {
    /// Whether no behavior is left. Another instance may satisfy a condition that a small one does not.
    fn is_vacuous(&self, problem: &Problem) -> bool {
        match self {
            Self::MissingAction { has_behaviors, .. } => !has_behaviors,
            Self::NoBehavior(_) => problem.model.is_some(),
            Self::UnmetPremise(_) => false,
        }
    }

    fn diagnostic(self, problem: &Problem, theorem: &str) -> Diagnostic {
        let finding = if self.is_vacuous(problem) { "is vacuous" } else { "may hold only vacuously" };
        match self {
            Self::MissingAction { span, trace, .. } => {
                let action = problem.sources.text(span).split_whitespace().collect::<Vec<_>>().join(" ");
                let message =
                    format!("`{theorem}` {finding}: the next-state action lacks the fair action `{action}`");
                Diagnostic::error(Code("vacuous"), message, span, "enabled where no step takes it")
                    .note("so its fairness condition only rules out the behaviors in which it stays enabled")
                    .note(format!("it is enabled at the end of this trace\n{trace}"))
                    .help("add it to the next-state action, or remove its fairness condition")
            }
            Self::NoBehavior(conjuncts) => {
                let message =
                    format!("`{theorem}` {finding}: no behavior of the model satisfies its specification");
                let label = "no behavior satisfies this, together with the other conjuncts";
                Diagnostic::error(Code("vacuous"), message, conjuncts[conjuncts.len() - 1], label)
                    .help("remove the temporal conjuncts one by one, to find those that contradict the steps")
            }
            Self::UnmetPremise(span) => {
                let message =
                    format!("`{theorem}` {finding}: no behavior of the model satisfies all its premises");
                Diagnostic::error(
                    Code("vacuous"),
                    message,
                    span,
                    "no behavior satisfies this, together with the others",
                )
                .help("check the theorem on a model in which its premises can hold")
            }
        }
    }
}

/// A finite model of a specification with its fairness conditions. The constraints are left out, since a proof
/// ignores them.
struct FairModel<'s> {
    module: Module,
    settings: Settings,
    base: Task,
    actions: Vec<FairAction>,
    /// Divides the budget of each search.
    divisor: u8,
    stop: &'s Stop,
}

fn unnamed(formula: &Expr) -> Named {
    Named { name: String::new(), formula: formula.clone() }
}

impl<'s> FairModel<'s> {
    fn new(spec: &ParsedSpec, config: &Config, divisor: u8, stop: &'s Stop) -> Result<Self, String> {
        let (Prepared { mut module, settings }, configured) = configured_task(spec, config)?;
        let actions = configured.fair_actions(&mut module);

        let Task { behavior, fairness, .. } = configured;
        let base = Task { behavior, fairness, deadlock: Deadlock::Allow, ..Task::default() };
        Ok(Self { module, settings, base, actions, divisor, stop })
    }

    fn check(&self, task: Task) -> (Model, Outcome) {
        let model = Model::new(self.module.clone(), task, &self.settings);
        let outcome = explore(&model, self.divisor, self.stop).outcome;
        (model, outcome)
    }

    /// Checks `TRUE ~> FALSE`, which every fair behavior violates.
    fn search_for_behavior(&self, span: Span) -> Outcome {
        let truths = [true, false].map(|it| Expr::new(ExprKind::Bool(it), Level::Constant, span));
        let formula =
            Expr::new(ExprKind::Temporal(TemporalOp::LeadsTo, truths.into()), Level::Temporal, span);
        self.check(Task { liveness: vec![unnamed(&formula)], ..self.base.clone() }).1
    }

    fn find_fault(&self) -> Finding {
        let finding = self.search_for_fault();
        // A canceled search looks like one that has found nothing.
        self.stop.reason().map_or(finding, |reason| Err(stop_text(reason).to_owned()))
    }

    fn search_for_fault(&self) -> Finding {
        let missing = self.find_missing_action();
        let conjuncts: Vec<Span> = self.base.fairness.iter().map(|it| it.span).collect();
        let (Ok(None) | Err(_), Some(first)) = (&missing, conjuncts.first()) else { return missing };

        match self.search_for_behavior(*first) {
            Outcome::Complete => Ok(Some(Fault::NoBehavior(conjuncts))),
            Outcome::Violation(Violation { kind: ViolationKind::Liveness, .. }) => missing,
            Outcome::Violation(violation) => Err(violation.headline()),
            Outcome::Stopped(_) => Err("a short search has found no fair behavior".to_owned()),
            Outcome::EvaluationError(error, _) => Err(error.message),
        }
    }

    fn find_missing_action(&self) -> Finding {
        let mut suspects: Vec<&FairAction> = self.actions.iter().collect();
        while !suspects.is_empty() {
            let invariants = suspects.iter().map(|action| unnamed(&action.is_subaction)).collect();
            let (model, outcome) = self.check(Task { invariants, ..self.base.clone() });
            let Violation { position, trace, .. } = match outcome {
                Outcome::Violation(violation) if violation.kind == ViolationKind::Invariant => violation,
                Outcome::Complete | Outcome::Stopped(_) => return Ok(None),
                Outcome::Violation(violation) => return Err(violation.headline()),
                Outcome::EvaluationError(error, _) => return Err(error.message),
            };

            let action = suspects.remove(position);
            let action_properties = vec![unnamed(&action.is_never_taken)];
            let (_, never) = self.check(Task { action_properties, ..self.base.clone() });
            let is_avoided = || {
                let liveness = vec![unnamed(&action.is_avoided)];
                matches!(self.check(Task { liveness, ..self.base.clone() }).1, Outcome::Complete)
            };
            if matches!(never, Outcome::Complete | Outcome::Stopped(_)) || is_avoided() {
                return Ok(Some(Fault::MissingAction {
                    has_behaviors: matches!(self.search_for_behavior(action.span), Outcome::Violation(_)),
                    span: action.span,
                    trace: trace.render(&model).trim_end().to_owned(),
                }));
            }
        }
        Ok(None)
    }
}
