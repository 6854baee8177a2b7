//! Reachable states of the configured model and of some neighbors, from random walks that ignore its constraints.

pub(super) mod instances;

use std::time::Duration;

use budget::Budget;
use budget::stop::Stop;
use checker::{Handle, Stepper, Task, Value};
use lang::config::Config;
use project::load::import_core_modules;
use sampling::{Formulas, WalkLimits};
use untyped::Samples;

use crate::neighbors::{Values, with_values};
use crate::{ConfiguredModel, ParsedSpec, backend};

/// The most states and work of all walks.
const MAX_STATES: usize = 4_000;
const WALKING: Duration = Duration::from_millis(500);
/// Divides these limits for the instances after the first.
const FURTHER_DIVISOR: u8 = 4;
/// The work after which a predicate is not evaluated in further states.
const EVALUATING: Duration = Duration::from_millis(20);

/// Distinct states, each with the values of the variables in the order of their declarations.
pub struct SampledStates {
    spec: ParsedSpec,
    config: Config,
    stop: Stop,
    states: Vec<Vec<Value>>,
}

impl SampledStates {
    /// The samples of some instances that satisfy these implicit assumptions, if the model checker finds their states.
    pub fn of(model: &ConfiguredModel, assumptions: &[String], stop: &Stop) -> Vec<Self> {
        let mut all = Vec::new();
        for changed in instances::choose(model, assumptions, stop) {
            let divisor = if all.is_empty() { 1 } else { FURTHER_DIVISOR };
            let (samples, work) = budget::measure(|| Self::of_instance(model, &changed, divisor, stop));
            let n_states = samples.as_ref().map_or(0, |it| it.states.len());
            all.extend(samples);

            // A walk cannot end within a step, and the steps of the larger instances would cost yet more.
            if work >= WALKING && n_states < MAX_STATES / usize::from(FURTHER_DIVISOR) {
                break;
            }
        }
        all
    }

    fn of_instance(model: &ConfiguredModel, changed: &Values, divisor: u8, stop: &Stop) -> Option<Self> {
        let (mut spec, config) = with_values(&model.shared.spec, &model.configuration().config, changed);
        import_core_modules(&mut spec.sources, &mut spec.root, &mut spec.library);
        let mut this = Self { spec, config, stop: stop.clone(), states: Vec::new() };

        this.walk(divisor);
        Some(this).filter(|it| !it.states.is_empty())
    }

    fn walk(&mut self, divisor: u8) {
        let Some((stepper, _)) = self.stepper(&[]) else { return };
        let limits = WalkLimits {
            n_states: MAX_STATES / usize::from(divisor),
            work: WALKING / u32::from(divisor),
            constraints: &[],
            stop: &self.stop,
        };
        let mut formulas = Formulas::new(stepper);
        let samples = sampling::Samples::walk(&mut formulas, limits);
        // Without them, each formula that only a missed action violates would cost the search a failed proof.
        let rare = if samples.states().len() < limits.n_states {
            Vec::new()
        } else {
            let n_states = limits.n_states / usize::from(FURTHER_DIVISOR);
            samples.after_missed_actions(&mut formulas, WalkLimits { n_states, ..limits })
        };

        let export = |state: &Vec<Handle>| state.iter().map(|it| formulas.stepper.export(*it)).collect();
        self.states = samples.states().chain(&rare).map(export).collect();
    }

    fn stepper(&self, predicates: &[String]) -> Option<(Stepper, Vec<Option<usize>>)> {
        let behavior = |task: Task| Task { behavior: task.behavior, ..Task::default() };
        backend::stepper(&self.spec, &self.config, behavior, predicates)
    }
}

impl Samples for SampledStates {
    fn truths(&self, predicates: &[String]) -> Box<dyn FnMut(usize) -> Option<bool> + '_> {
        let Some((mut stepper, positions)) = self.stepper(predicates) else { return Box::new(|_| None) };
        let mut states: Vec<(usize, Option<Vec<Handle>>)> =
            (0..self.states.len()).map(|it| (it, None)).collect();
        // The budget may end an evaluation early, so the first states should differ much.
        states.sort_by_key(|(number, _)| number.reverse_bits());

        Box::new(move |number| {
            let (position, budget) = (positions[number]?, Budget::new(EVALUATING));
            for at in (0..states.len()).take_while(|_| !self.stop.is_set() && !budget.is_exhausted()) {
                let (number, imported) = &mut states[at];
                let state = imported.get_or_insert_with(|| {
                    self.states[*number].iter().map(|it| stepper.import(it)).collect()
                });
                let truth = stepper.holds(position, state);
                if truth != Some(true) {
                    // It is likely to refute the next predicate too.
                    states[..=at].rotate_right(1);
                    return truth;
                }
            }
            Some(true)
        })
    }

    fn states(&self) -> &[Vec<Value>] {
        &self.states
    }

    fn values(&self, constants: &[String]) -> Vec<Option<Value>> {
        backend::evaluate(&self.spec, &self.config, constants)
    }
}
