//! The prover's interface to the model checker: validating a configuration, checking a model, evaluating
//! constants.
//!
//! Invariant: anything that cannot be evaluated or checked is reported as such, never as true.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::sync::Arc;
use std::time::Duration;

use budget::Work;
use budget::clock::Stopwatch;
pub use checker::Value;
use checker::{
    Confirmation, ErrorKind, Limit, Limits, Model, Named, Options, Order, Outcome, Report, Stepper, Storage,
    Task, Traversal, Violation, ViolationKind, Walks,
};
use lang::config::Config;
use lang::diag::{Code, Diagnostic};
use lang::parse;
use lang::source::{SourceMap, Span};

use crate::coincidences::NeighborCheck;
use crate::neighbors::definitions;
use crate::{ActionCoverage, CheckEnd, ModelCheck, ParsedSpec, TRACE};
use budget::stop::{Reason, Stop};
use project::load::{LoadedModule, add_standard};
use project::model_check::{self, Prepared};
use resources::Resources;
use verdict::wording::listed;

/// The standard modules that formulas about constants may use.
const STANDARD: [&str; 5] = ["Naturals", "Integers", "Sequences", "FiniteSets", "TLC"];

/// The budget of a model check before a proof: deterministic, and about a second.
const BRIEF: Limits = Limits { states: 200_000, depth: usize::MAX, steps: 20_000_000, memory: 256 << 20 };
/// That of the random walks that follow an incomplete check, since a breadth-first search sees only short traces.
const WALKS: Limits = Limits { states: 20_000, depth: 100, steps: BRIEF.steps / 2, ..BRIEF };
/// The guided search that comes last has this fraction of the budget of the breadth-first one.
const GUIDED_DIVISOR: u8 = 8;
/// The processor time of the check, for work that the budget does not count, such as a large symmetry group.
const TIME_LIMIT: Duration = Duration::from_secs(5);
/// That of the check and the deeper searches together. It is longer, so that a slow check does not leave them out.
const TIME_LIMIT_WITH_WALKS: Duration = Duration::from_secs(6);
/// Divides the brief budgets, where a run checks many models.
pub const SHORT_DIVISOR: u8 = 10;

const NO_STATE_IN_TIME: &str = "the search stopped before its first state";

/// Adds an error for each line of the configuration that only the model checker reads and that it rejects.
/// Returns why there is no model to check, if there is none.
///
/// It also adds the checker's own files to the sources, so that a later [`check`] reports no span outside
/// them.
pub(super) fn validate(loaded: &mut LoadedModule, config: &Config) -> Option<String> {
    let errors = match model_check::prepare(&mut loaded.sources, &loaded.root, &loaded.library, config) {
        Ok(Prepared { mut module, settings }) => Task::configured(&mut module, config, &settings).err()?,
        // The prover resolves the module too, and reports these itself.
        Err(errors) => return Some(first_message(&errors)),
    };
    let reason = first_message(&errors);
    let single = [&config.view, &config.symmetry, &config.alias];
    let lists = [&config.constraints, &config.action_constraints, &config.postconditions, &config.possible];
    let names = single.into_iter().flatten().chain(lists.into_iter().flatten());
    let mut spans: Vec<Span> = names.map(|name| name.span).collect();
    // Without properties, no theorem is made of the specification.
    if config.invariants.is_empty() && config.properties.is_empty() {
        spans.extend(
            [&config.specification, &config.init, &config.next].into_iter().flatten().map(|it| it.span),
        );
    }
    loaded.diagnostics.extend(errors.into_iter().filter(|error| spans.contains(&error.primary.span)));
    Some(reason)
}

fn first_message(errors: &[Diagnostic]) -> String {
    errors.first().map_or_default(|error| error.message.clone())
}

/// Checks the model within a small budget. The storage gets the state of the search if that reaches a limit.
pub(super) fn check(
    spec: &ParsedSpec,
    config: &Config,
    storage: &dyn Storage,
    resources: &Resources<'_>,
) -> ModelCheck {
    match model_check::compile(&mut spec.sources.clone(), &spec.root, &spec.library, config) {
        Ok(model) => result_of(&model, &explore_with(&model, 1, Some(storage), resources.stop)),
        Err(errors) => ModelCheck::not_checked(first_message(&errors)),
    }
}

/// The memory of a longer check, which leaves most of `--memory` to the provers.
pub(super) fn memory_bytes(resources: &Resources<'_>) -> usize {
    (resources.limits.memory_mb as usize) << 18
}

/// Searches breadth-first within some work, from the checkpoint of the storage if that has one.
pub(super) fn check_within(
    model: &Model,
    work: Duration,
    memory: usize,
    storage: &dyn Storage,
    stop: &Stop,
) -> ModelCheck {
    let n_states = usize::try_from(Work::State.units_in(work)).unwrap_or(usize::MAX);
    let limits = Limits {
        states: BRIEF.states.max(n_states),
        steps: Work::CompiledStep.units_in(work),
        memory,
        ..BRIEF
    };

    let limit = time_limit(Duration::MAX, stop);
    let report = checker::check(
        model,
        &Options { limits, stop: &limit, storage: Some(storage), tests_symmetry: true, ..Options::default() },
    );
    Work::State.charge(report.n_states as u64);
    result_of(model, &or_guided(model, report, &Options { limits, stop: &limit, ..Options::default() }))
}

/// The result of a search, as the prover sees it.
pub(super) fn result_of(model: &Model, report: &Report) -> ModelCheck {
    let (end, mut diagnostics) = (check_end(model, report), diagnostics_with_traces(model, report));
    if let CheckEnd::NotChecked(reason) = end {
        diagnostics.retain(|it| it.code == Code("not-assigned"));
        return ModelCheck { unassigned: diagnostics, ..ModelCheck::not_checked(reason) };
    }

    let (mut itf, mut violated) = (None, None);
    match (&end, &report.outcome) {
        (CheckEnd::InternalError(_), _) => diagnostics.clear(),
        (_, Outcome::Violation(Violation { trace, name, .. })) if !trace.steps.is_empty() => {
            violated = Some(name.clone());
            itf = Some(trace.to_itf(model));
        }
        _ => {}
    }
    ModelCheck {
        end,
        n_states: report.n_states as u64,
        actions: coverage(report),
        diagnostics,
        liveness: model.task().liveness_names(),
        violated,
        itf,
        unassigned: Vec::new(),
    }
}

fn coverage(report: &Report) -> ActionCoverage {
    let with_steps = report.coverage.iter().filter(|it| it.n_transitions > 0);
    let taken: BTreeSet<String> = with_steps.map(|it| it.action.clone()).collect();

    let mut seen = taken.clone();
    let all = report.coverage.iter().map(|it| it.action.clone());
    ActionCoverage { taken, never_taken: all.filter(|name| seen.insert(name.clone())).collect() }
}

fn check_end(model: &Model, report: &Report) -> CheckEnd {
    match &report.outcome {
        Outcome::Violation(violation @ Violation { confirmation: Confirmation::Denied(_), .. }) => {
            CheckEnd::InternalError(format!(
                "the reference interpreter rejects the finding: {}",
                violation.headline()
            ))
        }
        Outcome::Violation(violation) => CheckEnd::Violated(violation.headline()),
        Outcome::EvaluationError(error, _) => match error.kind {
            ErrorKind::Undefined | ErrorKind::Assertion => CheckEnd::EvaluationError(error.message.clone()),
            ErrorKind::Internal => CheckEnd::InternalError(error.message.clone()),
            ErrorKind::Infinite | ErrorKind::Unassigned | ErrorKind::Unsupported => {
                CheckEnd::NotChecked(error.message.clone())
            }
        },
        _ if let Some(asymmetry) = &report.asymmetry => CheckEnd::NotChecked(asymmetry.message.clone()),
        Outcome::Complete if model.task().behavior.is_none() => CheckEnd::AssumptionsHold,
        Outcome::Stopped(_) if model.task().behavior.is_none() => {
            CheckEnd::NotChecked("the assumptions take too long to evaluate".to_owned())
        }
        Outcome::Stopped(_) if report.n_states == 0 => CheckEnd::NotChecked(NO_STATE_IN_TIME.to_owned()),
        Outcome::Complete => CheckEnd::Complete,
        Outcome::Stopped(_) => CheckEnd::Stopped,
    }
}

/// Checks a model with other constants, within a fraction of the usual budget. If these violate an assumption of
/// the module, there is no model.
pub(super) fn check_neighbor(spec: &ParsedSpec, config: &Config, stop: &Stop) -> NeighborCheck {
    let no_model = NeighborCheck { end: CheckEnd::NotChecked(String::new()), actions: BTreeSet::new() };
    let Ok(model) = model_check::compile(&mut spec.sources.clone(), &spec.root, &spec.library, config) else {
        return no_model;
    };
    let report = explore(&model, SHORT_DIVISOR, stop);
    if matches!(report.outcome, Outcome::Violation(Violation { kind: ViolationKind::Assumption, .. })) {
        return no_model;
    }

    let taken = report.coverage.iter().filter(|action| action.n_transitions > 0);
    NeighborCheck { end: check_end(&model, &report), actions: taken.map(|action| action.span).collect() }
}

/// The violation of a property or an assumption, with its trace, if a brief check finds one. A false `Assert`
/// does not count.
pub(super) fn refute(
    spec: &ParsedSpec,
    config: &Config,
    resources: &Resources<'_>,
) -> Option<Vec<Diagnostic>> {
    let (model, report) = search(spec, config, resources).ok()?;
    let Outcome::Violation(violation) = &report.outcome else { return None };
    let is_denied = matches!(violation.confirmation, Confirmation::Denied(_));
    (violation.kind != ViolationKind::Assertion && !is_denied)
        .then(|| diagnostics_with_traces(&model, &report))
}

/// The confirmed violation of a property by a behavior, with its trace, if a brief check finds one.
pub fn refute_behavior(
    spec: &ParsedSpec,
    config: &Config,
    resources: &Resources<'_>,
) -> Option<Vec<Diagnostic>> {
    let (model, report) = search(spec, config, resources).ok()?;
    let Outcome::Violation(violation) = &report.outcome else { return None };
    let is_behavior = violation.kind != ViolationKind::Assertion && !violation.trace.steps.is_empty();
    (is_behavior && violation.confirmation == Confirmation::Confirmed)
        .then(|| diagnostics_with_traces(&model, &report))
}

fn search(
    spec: &ParsedSpec,
    config: &Config,
    resources: &Resources<'_>,
) -> Result<(Model, Report), Vec<Diagnostic>> {
    let model = model_check::compile(&mut spec.sources.clone(), &spec.root, &spec.library, config)?;
    let report = explore(&model, 1, resources.stop);
    Ok((model, report))
}

/// Whether the specification has an initial state, whatever the assumptions and constraints say. The error is the
/// reason why a short search cannot tell.
pub fn has_initial_state(spec: &ParsedSpec, config: &Config, stop: &Stop) -> Result<bool, String> {
    let (Prepared { module, settings }, Task { behavior, .. }) = configured_task(spec, config)?;
    let model = Arc::new(Model::new(module, Task { behavior, ..Task::default() }, &settings));

    let limits = Limits { states: 1, depth: 0, steps: BRIEF.steps / u64::from(SHORT_DIVISOR), ..BRIEF };
    let limit = time_limit(TIME_LIMIT, stop);
    let report = checker::check(&model, &Options { limits, stop: &limit, ..Options::default() });
    match report.outcome {
        _ if report.n_states > 0 => Ok(true),
        Outcome::Complete => Ok(false),
        Outcome::Stopped(Limit::Steps | Limit::Memory) if draws_initial_state(&model) => Ok(true),
        Outcome::Stopped(_) => Err(NO_STATE_IN_TIME.to_owned()),
        Outcome::Violation(violation) => Err(violation.headline()),
        Outcome::EvaluationError(error, _) => Err(error.message),
    }
}

/// Whether random choices give an initial state. The first members of a large set are often all filtered out.
fn draws_initial_state(model: &Arc<Model>) -> bool {
    let drawn = Stepper::new(Arc::clone(model)).successors(None, Order::Random { seed: 0, limit: 1 });
    drawn.is_some_and(|states| !states.is_empty())
}

/// The module, resolved with the bindings of a configuration, or the first error in it.
pub(super) fn prepare(spec: &ParsedSpec, config: &Config) -> Result<Prepared, String> {
    model_check::prepare(&mut spec.sources.clone(), &spec.root, &spec.library, config)
        .map_err(|errors| first_message(&errors))
}

/// The resolved module with the formulas that its configuration names, or the first error in them.
pub fn configured_task(spec: &ParsedSpec, config: &Config) -> Result<(Prepared, Task), String> {
    let mut prepared = prepare(spec, config)?;
    let task = Task::configured(&mut prepared.module, config, &prepared.settings)
        .map_err(|errors| first_message(&errors))?;
    Ok((prepared, task))
}

/// A stepper for a part of the configured task, with those predicates that can be compiled as further invariants.
/// Also returns the position of each predicate among the invariants.
pub(super) fn stepper(
    spec: &ParsedSpec,
    config: &Config,
    part: impl FnOnce(Task) -> Task,
    predicates: &[String],
) -> Option<(Stepper, Vec<Option<usize>>)> {
    let ParsedSpec { sources, root, library } = spec;
    let (Prepared { mut module, settings }, formulas) =
        model_check::prepare_with(&mut sources.clone(), root, library, config, predicates).ok()?;
    let mut task = part(Task::configured(&mut module, config, &settings).ok()?);

    let mut positions = Vec::new();
    for formula in formulas {
        positions.push(formula.is_ok().then_some(task.invariants.len()));
        task.invariants.extend(formula.map(|formula| Named { name: String::new(), formula }));
    }
    Some((Stepper::new(Arc::new(Model::new(module, task, &settings))), positions))
}

/// Tells a search to end once the run is canceled, or after this much processor time.
fn time_limit(allowed: Duration, stop: &Stop) -> impl Fn() -> Option<Limit> + Sync {
    let stopwatch = Stopwatch::start();
    move || {
        stop.reason().or(stopwatch.has_reached(allowed).then_some(Reason::Time)).map(|reason| match reason {
            Reason::Asked => Limit::Interrupted,
            Reason::Time | Reason::Deadline => Limit::Time,
            Reason::Memory => Limit::Memory,
        })
    }
}

/// Searches breadth-first, and if states remain by random walks and with guidance. All budgets are divided by `divisor`.
pub fn explore(model: &Model, divisor: u8, stop: &Stop) -> Report {
    explore_with(model, divisor, None, stop)
}

fn explore_with(model: &Model, divisor: u8, storage: Option<&dyn Storage>, stop: &Stop) -> Report {
    let [limit, total_limit] =
        [TIME_LIMIT, TIME_LIMIT_WITH_WALKS].map(|it| time_limit(it / u32::from(divisor), stop));

    let options = Options { limits: divided(BRIEF, divisor), stop: &limit, ..Options::default() };
    let mut report =
        checker::check(model, &Options { storage, tests_symmetry: storage.is_some(), ..options });
    if !matches!(
        report.outcome,
        Outcome::Stopped(Limit::States | Limit::Steps | Limit::Memory | Limit::Disk | Limit::Time)
    ) {
        return report;
    }

    let walks = Some(Walks { count: u64::MAX, seed: 0 });
    let deep = checker::check(
        model,
        &Options { limits: divided(WALKS, divisor), walks, stop: &total_limit, ..options },
    );
    if matches!(
        check_end(model, &deep),
        CheckEnd::Violated(_) | CheckEnd::EvaluationError(_) | CheckEnd::InternalError(_)
    ) {
        return Report { n_states: report.n_states, ..deep };
    }

    report.coverage.extend(deep.coverage);
    or_guided(model, report, &Options { stop: &total_limit, ..options })
}

fn divided(limits: Limits, divisor: u8) -> Limits {
    Limits {
        states: limits.states / usize::from(divisor),
        steps: limits.steps / u64::from(divisor),
        ..limits
    }
}

/// If a search with these options has reached a limit, the violation that a guided search finds, and otherwise the
/// same report.
fn or_guided(model: &Model, report: Report, options: &Options<'_>) -> Report {
    if !matches!(report.outcome, Outcome::Stopped(Limit::States | Limit::Steps | Limit::Memory))
        || !model.suits_guidance()
    {
        return report;
    }
    let limits = divided(options.limits, GUIDED_DIVISOR);
    let deep = checker::check(model, &Options { limits, traversal: Traversal::Guided, ..*options });
    Work::State.charge(deep.n_states as u64);
    if deep.is_trace_guided && matches!(deep.outcome, Outcome::Violation(_)) {
        Report { n_states: report.n_states, ..deep }
    } else {
        report
    }
}

fn diagnostics_with_traces(model: &Model, report: &Report) -> Vec<Diagnostic> {
    let mut diagnostics = report.diagnostics(model);
    // The violation, the error or the deadlock comes first.
    let trace = report.trace().or(report.deadlock.as_ref()).filter(|trace| !trace.steps.is_empty());
    if let (Some(trace), Some(first)) = (trace, diagnostics.first_mut()) {
        first.notes.push(format!("{TRACE}{}", trace.render(model).trim_end()));
    }
    let is_after_search =
        matches!(report.outcome, Outcome::Violation(Violation { kind: ViolationKind::Impossible, .. }));
    let invariants: Vec<String> = model.task().invariants.iter().map(|it| it.name.clone()).collect();
    if let Some(first) = diagnostics.first_mut().filter(|_| is_after_search && !invariants.is_empty()) {
        first.notes.push(format!("no reachable state violates {}", listed(&invariants)));
    }
    diagnostics
}

/// The configured value of each of these constants.
pub(super) fn evaluate(spec: &ParsedSpec, config: &Config, names: &[String]) -> Vec<Option<Value>> {
    let values = model_check::evaluate(&mut spec.sources.clone(), &spec.root, &spec.library, config, names);
    values.into_iter().map(Result::ok).collect()
}

/// The truth value of each formula where the constants have these values.
///
/// The formulas are evaluated in a separate module, where `Nat` is not overridden and bound variables cannot
/// clash with the user's definitions.
pub fn evaluate_formulas(values: &BTreeMap<String, Value>, formulas: &[String]) -> Vec<Option<bool>> {
    let mut text = "---- MODULE Constants ----\nEXTENDS Integers, FiniteSets, TLC".to_owned();
    // Only on demand, since a constant may be called `Head` or `Len`.
    if formulas.iter().any(|formula| formula.contains("Seq(")) {
        text.push_str(", Sequences");
    }
    let (units, model_values) = definitions(values);
    let _ = write!(text, "\n{units}====\n");
    let mut sources = SourceMap::default();
    let mut library = Vec::new();
    for name in STANDARD {
        add_standard(name, &mut sources, &mut library);
    }
    let root = parse::parse(sources.add("constants", text.as_str()), &text).value;
    let config = Config { bindings: model_values.bindings(root.name.span), ..Config::default() };
    let truth = |value| if let Ok(Value::Bool(truth)) = value { Some(truth) } else { None };
    model_check::evaluate(&mut sources, &root, &library, &config, formulas).into_iter().map(truth).collect()
}
