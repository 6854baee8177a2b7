//! Runs a typed module on the model checker of the crate `checker`, which compiles untyped TLA+ to closures.
//!
//! The sorts are erased (`erase`) and the constants take the values of an instance. Compiled code handles
//! finite values only. Where it fails, for instance on a quantifier over `Nat` or a function on an infinite
//! set, this crate's evaluator computes the successors of that state or decides that predicate.

mod convert;
mod erase;
mod generator;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};

use checker::{Choice, ErrorKind, EvaluationError, Fallback, Limit, Model, Options, Report, Settings, Step};
use lang::source::Span;
use lang::typed::Expr;

pub use self::convert::{Converter, configured_instance, without_variants};
pub use self::generator::Generator;
use crate::evaluate::{Bounds, Evaluator, Moment, Stuck};
use crate::search::SearchTask;
use crate::search::symmetry::Symmetry;
use crate::show::Names;
use crate::successors::{Stepper, SuccessorError};

/// A finished search.
#[derive(Debug)]
pub struct CompiledSearch {
    /// The compiled model. Its invariants are the predicates of the task.
    pub model: Model,
    /// The checker's report. Its field `bounded` includes the locations where the evaluator restricted an
    /// infinite set.
    pub report: Report,
    /// The predicates that could not be evaluated in some state.
    pub undecided: BTreeMap<usize, Stuck>,
    /// The evaluator's reason, if the report ends with an evaluation error.
    pub error: Option<SuccessorError>,
}

/// The formulas that a model may have besides those of its task.
#[derive(Clone, Copy, Debug, Default)]
pub struct Extras<'a> {
    /// Formulas about steps, which become its action properties.
    pub step_formulas: &'a [Expr],
    /// The state function by which a guided search groups the states.
    pub cell: Option<&'a Expr>,
}

/// Compiles a task on its instance.
pub fn compile(
    task: SearchTask<'_>,
    extras: Extras<'_>,
    symmetry: &Symmetry,
    converter: &Converter<'_>,
) -> Model {
    let choices = &task.instance.choices;
    let is_least = choices.seed == 0 && choices.table.is_empty();
    let settings = Settings {
        model_values: converter.model_values(),
        integers: Some(task.instance.integers.clone()),
        // The two evaluators order composite values differently, so only the evaluator chooses among those.
        choice: if is_least { Choice::FirstScalar } else { Choice::Unique },
        guards_strings: true,
        ..Settings::default()
    };
    let (module, task) = erase::erase(task, extras, symmetry, converter);
    Model::new(module, task, &settings)
}

/// Searches the states of a task: a specification, an instance and the predicates to check. `check` runs the checker, and
/// may observe it. The checker cannot permute infinite values, so if a state has one, the search starts again without symmetry.
pub fn search<E>(
    task: SearchTask<'_>,
    extras: Extras<'_>,
    symmetry: &Symmetry,
    converter: &Converter<'_>,
    options: Options<'_>,
    check: &dyn Fn(&Model, Options<'_>) -> Result<Report, E>,
) -> Result<CompiledSearch, E> {
    let model = compile(task, extras, symmetry, converter);
    let is_symmetric = symmetry.permutations().len() > 1;
    let stop =
        || if is_symmetric && converter.has_infinite_values() { Some(Limit::Exit) } else { (options.stop)() };
    let fallback = EvaluatorFallback { task, converter, stop: &stop, log: Mutex::default() };
    let mut report = check(&model, Options { fallback: Some(&fallback), stop: &stop, ..options })?;
    budget::Work::State.charge(report.n_states as u64);
    if is_symmetric && converter.has_infinite_values() {
        return search(task, extras, &Symmetry::none(), converter, options, check);
    }
    let FallbackLog { undecided, mut bounded, errors, .. } = std::mem::take(&mut *fallback.log());
    bounded.extend(&report.bounded);
    report.bounded = bounded.into_iter().collect();
    let error =
        if let checker::Outcome::EvaluationError(error, _) = &report.outcome { Some(error) } else { None };
    let failure =
        errors.into_iter().find(|failure| Some(&evaluation_error(failure, converter.names())) == error);
    Ok(CompiledSearch { model, report, undecided, error: failure })
}

/// The evaluator as the checker's fallback.
struct EvaluatorFallback<'a> {
    task: SearchTask<'a>,
    converter: &'a Converter<'a>,
    stop: &'a (dyn Fn() -> Option<Limit> + Sync),
    log: Mutex<FallbackLog>,
}

#[derive(Default)]
struct FallbackLog {
    undecided: BTreeMap<usize, Stuck>,
    bounded: BTreeSet<Span>,
    errors: Vec<SuccessorError>,
    /// The constant predicates that are known not to be violated.
    passed: BTreeSet<usize>,
}

impl EvaluatorFallback<'_> {
    fn log(&self) -> MutexGuard<'_, FallbackLog> {
        self.log.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Fallback for EvaluatorFallback<'_> {
    fn steps(&self, from: Option<&[checker::Value]>) -> Result<Vec<Step>, EvaluationError> {
        let (SearchTask { steps, instance, .. }, converter) = (self.task, self.converter);
        let is_over = || (self.stop)().is_some();
        let stepper = Stepper::new(steps, instance).until(&is_over);
        let mut found = Vec::new();
        let result = match from.map(|state| converter.typed_state(state)) {
            None => stepper
                .initial()
                .map(|states| found.extend(states.iter().map(|state| converter.step(None, state)))),
            Some(Some(state)) => stepper.transitions(&state, &mut |transition| {
                found.push(converter.step(Some(&steps.label(&transition)), &transition.state));
            }),
            Some(None) => Err(Stuck {
                reason: crate::evaluate::StuckReason::Unspecified,
                span: steps.formulas().1.span,
            }
            .into()),
        };
        let mut notes = self.log();
        notes.bounded.extend(stepper.bounded_at());
        result.map(|()| found).map_err(|failure| {
            let error = evaluation_error(&failure, converter.names());
            notes.errors.push(failure);
            error
        })
    }

    /// A predicate that is false only because an infinite set was read as finite is not violated.
    fn violates(&self, invariant: usize, state: &[checker::Value]) -> bool {
        let SearchTask { steps, instance, predicates } = self.task;
        let predicate = &predicates[invariant];
        if !predicate.reads_state && !self.log().passed.insert(invariant) {
            return false;
        }
        let (state, is_over) = (self.converter.typed_state(state), || (self.stop)().is_some());
        let moment = Moment { now: state.as_ref(), next: None };
        let evaluator = |bounds| Evaluator::new(steps.module(), instance, bounds).until(&is_over);
        let bounded = evaluator(Bounds::Bounded);
        let holds = match bounded.formula(&predicate.formula, moment) {
            Ok(false) => evaluator(Bounds::Strict).formula(&predicate.formula, moment),
            other => other,
        };
        let mut notes = self.log();
        notes.bounded.extend(bounded.bounded_at());
        if let Err(stuck) = &holds {
            notes.undecided.entry(invariant).or_insert_with(|| stuck.clone());
        }
        holds == Ok(false)
    }
}

fn evaluation_error(failure: &SuccessorError, names: &Names<'_>) -> EvaluationError {
    match failure {
        SuccessorError::Stuck(stuck) => {
            EvaluationError::new(ErrorKind::Undefined, stuck.reason.to_string(), stuck.span)
        }
        SuccessorError::NotAssigned { variable, within, read_at } => {
            let name = &names.module().variables[*variable].name;
            let problem = if read_at.is_some() {
                "is read before it is assigned a value"
            } else {
                "is not assigned a value"
            };
            EvaluationError::new(
                ErrorKind::Unassigned,
                format!("`{name}` {problem}"),
                read_at.unwrap_or(*within),
            )
        }
    }
}
