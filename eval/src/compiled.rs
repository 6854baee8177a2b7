//! Runs a typed module on the compiled model checker.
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

pub use self::convert::{Converter, configured_instance};
pub use self::generator::Generator;
use crate::evaluate::{Bounds, Evaluator, Moment, Stuck};
use crate::search::Task;
use crate::search::symmetry::Symmetry;
use crate::show::Names;
use crate::successors::{Stepper, Trouble};

/// A finished search.
#[derive(Debug)]
pub struct Searched {
    /// The compiled model. Its invariants are the predicates of the task.
    pub model: Model,
    /// The checker's report. Its `bounded` includes the evaluator's.
    pub report: Report,
    /// The predicates that could not be evaluated in some state.
    pub unsettled: BTreeMap<usize, Stuck>,
    /// The evaluator's reason, if the report ends with an evaluation error.
    pub trouble: Option<Trouble>,
}

/// Compiles a task on its instance.
pub fn compile(task: Task<'_>, symmetry: &Symmetry, converter: &Converter<'_>) -> Model {
    let choices = &task.instance.choices;
    let is_least = choices.seed == 0 && choices.table.is_empty();
    let settings = Settings {
        model_values: converter.model_values(),
        integers: Some(task.instance.integers.clone()),
        // The two evaluators order composite values differently, so only the evaluator chooses among those.
        choice: if is_least { Choice::FirstScalar } else { Choice::Unique },
        ..Settings::default()
    };
    let (module, task) = erase::erase(task, symmetry, converter);
    Model::new(module, task, &settings)
}

/// Searches the states of a task. The checker cannot permute infinite values, so if a state has one, the
/// search starts again without symmetry.
pub fn search(
    task: Task<'_>,
    symmetry: &Symmetry,
    converter: &Converter<'_>,
    options: Options<'_>,
) -> Searched {
    let model = compile(task, symmetry, converter);
    let is_symmetric = symmetry.permutations().len() > 1;
    let stop =
        || if is_symmetric && converter.has_infinite_values() { Some(Limit::Exit) } else { (options.stop)() };
    let fallback = Interpreted { task, converter, stop: &stop, notes: Mutex::default() };
    let mut report = checker::check(&model, &Options { fallback: Some(&fallback), stop: &stop, ..options });
    if is_symmetric && converter.has_infinite_values() {
        return search(task, &Symmetry::none(), converter, options);
    }
    let Notes { unsettled, mut bounded, troubles, .. } = std::mem::take(&mut *fallback.notes());
    bounded.extend(&report.bounded);
    report.bounded = bounded.into_iter().collect();
    let error =
        if let checker::Outcome::EvaluationError(error, _) = &report.outcome { Some(error) } else { None };
    let trouble =
        troubles.into_iter().find(|trouble| Some(&evaluation_error(trouble, converter.names())) == error);
    Searched { model, report, unsettled, trouble }
}

/// The evaluator as the checker's fallback.
struct Interpreted<'a> {
    task: Task<'a>,
    converter: &'a Converter<'a>,
    stop: &'a (dyn Fn() -> Option<Limit> + Sync),
    notes: Mutex<Notes>,
}

#[derive(Default)]
struct Notes {
    unsettled: BTreeMap<usize, Stuck>,
    bounded: BTreeSet<Span>,
    troubles: Vec<Trouble>,
    /// The constant predicates that are known not to be violated.
    passed: BTreeSet<usize>,
}

impl Interpreted<'_> {
    fn notes(&self) -> MutexGuard<'_, Notes> {
        self.notes.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Fallback for Interpreted<'_> {
    fn steps(&self, from: Option<&[checker::Value]>) -> Result<Vec<Step>, EvaluationError> {
        let (Task { steps, instance, .. }, converter) = (self.task, self.converter);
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
            Some(None) => {
                Err(Stuck { why: crate::evaluate::Why::Unspecified, span: steps.formulas().1.span }.into())
            }
        };
        let mut notes = self.notes();
        notes.bounded.extend(stepper.bounded_at());
        result.map(|()| found).map_err(|trouble| {
            let error = evaluation_error(&trouble, converter.names());
            notes.troubles.push(trouble);
            error
        })
    }

    /// A predicate that is false only because an infinite set was read as finite is not violated.
    fn violates(&self, invariant: usize, state: &[checker::Value]) -> bool {
        let Task { steps, instance, predicates } = self.task;
        let predicate = &predicates[invariant];
        if !predicate.reads_state && !self.notes().passed.insert(invariant) {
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
        let mut notes = self.notes();
        notes.bounded.extend(bounded.bounded_at());
        if let Err(stuck) = &holds {
            notes.unsettled.entry(invariant).or_insert_with(|| stuck.clone());
        }
        holds == Ok(false)
    }
}

fn evaluation_error(trouble: &Trouble, names: &Names<'_>) -> EvaluationError {
    match trouble {
        Trouble::Stuck(stuck) => {
            EvaluationError { kind: ErrorKind::Undefined, message: stuck.why.to_string(), span: stuck.span }
        }
        Trouble::NotAssigned { variable, within, read_at } => {
            let name = &names.module().variables[*variable].name;
            let problem = if read_at.is_some() {
                "is read before it is assigned a value"
            } else {
                "is not assigned a value"
            };
            EvaluationError {
                kind: ErrorKind::Unassigned,
                message: format!("`{name}` {problem}"),
                span: read_at.unwrap_or(*within),
            }
        }
    }
}
