//! Reachable states of the configured model and of some neighbors, from random walks that ignore its constraints.

mod instances;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use budget::Budget;
use checker::{Handle, Model, Named, Order, Stepper, Task, Value};
use lang::config::Config;
use untyped::Samples;

use super::neighbors::{Values, with_values};
use super::{ConfiguredModel, ParsedSpec};
use crate::load::import_core_modules;
use crate::model_check::{self, Prepared};
use crate::stop::Stop;

/// The most walks, the length of each, and the most states and work of all.
const MAX_WALKS: usize = 2_000;
const WALK_LENGTH: usize = 12;
const MAX_STATES: usize = 4_000;
const WALKING: Duration = Duration::from_millis(500);
/// Divides these limits for the instances after the first.
const FURTHER_DIVISOR: u8 = 4;
/// The work after which a predicate is not evaluated in further states.
const EVALUATING: Duration = Duration::from_millis(20);

/// Distinct states, each with the values of the variables in the order of their declarations.
pub(crate) struct SampledStates {
    spec: ParsedSpec,
    config: Config,
    stop: Stop,
    states: Vec<Vec<Value>>,
}

impl SampledStates {
    /// The samples of some instances that satisfy these implicit assumptions, if the model checker finds their states.
    pub(crate) fn of(model: &ConfiguredModel, assumptions: &[String], stop: &Stop) -> Vec<Self> {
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

    /// Each walk continues from a state that some action has reached. The actions take turns, so rare ones get their share.
    fn walk(&mut self, divisor: u8) {
        let Some((mut stepper, _)) = self.stepper(&[]) else { return };
        let (budget, mut visited, mut seed) = (Budget::new(WALKING / u32::from(divisor)), BTreeSet::new(), 0);
        let mut reached: BTreeMap<usize, Vec<Vec<Handle>>> = BTreeMap::new();

        for number in 0..MAX_WALKS / usize::from(divisor) {
            if self.stop.is_set()
                || budget.is_exhausted()
                || self.states.len() >= MAX_STATES / usize::from(divisor)
            {
                break;
            }

            let starts = reached.values().nth(number % (reached.len() + 1));
            let mut state = starts.map(|all| all[number * number % all.len()].clone());
            for _ in 0..WALK_LENGTH {
                seed += 1;
                let successors = stepper.successors(state.as_deref(), Order::Random { seed, limit: 1 });
                let Some(next) = successors.into_iter().flatten().next() else { break };
                if visited.insert(stepper.fingerprint(&next.state, false)) {
                    self.states.push(next.state.iter().map(|it| stepper.export(*it)).collect());
                    reached.entry(next.action).or_default().push(next.state.clone());
                }
                state = Some(next.state);
            }
        }
    }

    /// A stepper with the predicates that can be compiled, and the position of each among its invariants.
    fn stepper(&self, predicates: &[String]) -> Option<(Stepper, Vec<Option<usize>>)> {
        let ParsedSpec { sources, root, library } = &self.spec;
        let (Prepared { mut module, settings }, formulas) =
            model_check::prepare_with(&mut sources.clone(), root, library, &self.config, predicates).ok()?;
        let behavior = Task::configured(&mut module, &self.config, &settings).ok()?.behavior;

        let (mut task, mut positions) = (Task { behavior, ..Task::default() }, Vec::new());
        for formula in formulas {
            positions.push(formula.is_ok().then_some(task.invariants.len()));
            task.invariants.extend(formula.map(|formula| Named { name: String::new(), formula }));
        }
        Some((Stepper::new(Arc::new(Model::new(module, task, &settings))), positions))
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
        super::backend::evaluate(&self.spec, &self.config, constants)
    }
}
