//! Small instances with samples of their reachable states, for testing conjectures about a module cheaply.

use std::cell::Cell;
use std::ops::RangeInclusive;
use std::time::Duration;

use budget::Budget;
use lang::sort::Sort;
use lang::typed::{Expr, Module};

use super::symmetry::Symmetry;
use super::{Sample, SearchTask, sample_states};
use crate::evaluate::{Bounds, Evaluator, Moment};
use crate::instance::{Instance, Sizes, instances_until};
use crate::successors::SpecPlan;

/// The sample size for a main instance, and for a secondary one that serves as a cross-check.
const N_STATES: usize = 300;
const N_SECONDARY_STATES: usize = 60;
/// A sample with fewer states is uninformative, so further instances are tried.
const FEW_STATES: usize = 40;
/// The number of instances sampled per size.
const N_INSTANCES: usize = 6;
/// The main instance is the first in the order of enumeration, which puts typical ones first, whose sample is
/// larger than the largest sample divided by this number.
const SAMPLE_RATIO: usize = 2;
/// The time limit for secondary instances.
const SECONDARY_TIME: Duration = Duration::from_millis(200);
/// The integers of an instance, and the wider range used if those give few states.
const INTEGERS: RangeInclusive<i64> = -1..=2;
const MORE_INTEGERS: RangeInclusive<i64> = -1..=4;
/// An instance with a sample of its reachable states.
#[derive(Debug)]
pub struct SampledInstance {
    /// The instance.
    pub instance: Instance,
    /// The reachable states.
    pub sample: Sample,
}

/// The parameters for sampling instances.
#[derive(Clone, Copy)]
pub struct InstanceSampler<'a> {
    /// The specification.
    pub steps: &'a SpecPlan<'a>,
    /// The formulas that the symmetry must respect.
    pub formulas: &'a [&'a Expr],
    /// The number of elements of each constant set.
    pub size: u32,
    /// The seed of random walks.
    pub seed: u64,
    /// The time limit for one size, so that a size that is too large leaves time for a smaller one.
    pub time: Duration,
    /// Returns true when the caller wants to stop.
    pub is_over: &'a dyn Fn() -> bool,
}

impl InstanceSampler<'_> {
    /// Samples several instances, and returns the main one first.
    pub fn sample_instances(&self) -> Vec<SampledInstance> {
        let module = self.steps.module();
        let mut sampled: Vec<SampledInstance> = Vec::new();
        // The last two sizes are tried only if the others have no states at all.
        let sizes = [(self.size, INTEGERS), (self.size, MORE_INTEGERS), (2, INTEGERS), (4, INTEGERS)];
        for (number, (size, integers)) in sizes.into_iter().enumerate() {
            let has_enough = sampled.iter().any(|entry| entry.sample.states.len() >= FEW_STATES);
            if has_enough || (number > 1 && !sampled.is_empty()) {
                break;
            }
            self.sample_size(&Sizes::all(module, size, integers), &mut sampled);
        }
        if sampled.is_empty() {
            return sampled;
        }
        let n_most = sampled.iter().map(|entry| entry.sample.states.len()).max().unwrap_or(0);
        let main =
            sampled.iter().position(|entry| entry.sample.states.len() * SAMPLE_RATIO > n_most).unwrap_or(0);
        sampled[..=main].rotate_right(1);
        let larger = self.with_more_integers(&sampled[0].instance);
        sampled.splice(1..1, larger);
        sampled
    }

    /// Samples the same instance with more integers, if variables hold any. Some formulas hold only for a
    /// narrow range.
    fn with_more_integers(&self, instance: &Instance) -> Option<SampledInstance> {
        let module = self.steps.module();
        let has_numbers = module.variables.iter().any(|symbol| contains_integers(module, &symbol.sort));
        if !has_numbers || instance.integers == MORE_INTEGERS {
            return None;
        }
        let instance = Instance { integers: MORE_INTEGERS, ..instance.clone() };
        let until = Budget::new(self.time);
        let is_over = || (self.is_over)() || until.is_exhausted();
        let task = SearchTask::unchecked(self.steps, &instance);
        let sample = sample_states(task, &self.symmetry(&instance), N_STATES, self.seed, &is_over).ok()?;
        (!sample.states.is_empty()).then_some(SampledInstance { instance, sample })
    }

    /// Samples the instances of the given sizes.
    fn sample_size(&self, sizes: &Sizes, sampled: &mut Vec<SampledInstance>) {
        let until = Cell::new(Budget::new(self.time));
        let mut n_states = N_STATES;
        let is_over = || (self.is_over)() || until.get().is_exhausted();
        for found in instances_until(self.steps.module(), sizes, &is_over).take(N_INSTANCES) {
            let symmetry = self.symmetry(&found.instance);
            let task = SearchTask::unchecked(self.steps, &found.instance);
            match sample_states(task, &symmetry, n_states, self.seed, &is_over) {
                Ok(sample) if !sample.states.is_empty() => {
                    if sample.states.len() >= FEW_STATES && n_states == N_STATES {
                        n_states = N_SECONDARY_STATES;
                        until.set(until.get().child(SECONDARY_TIME));
                    }
                    sampled.push(SampledInstance { instance: found.instance, sample });
                }
                Ok(_) | Err(_) => {}
            }
        }
    }

    fn symmetry(&self, instance: &Instance) -> Symmetry {
        Symmetry::of(self.steps.module(), instance, self.formulas)
    }
}

/// Whether values of a sort contain integers.
pub fn contains_integers(module: &Module, sort: &Sort) -> bool {
    let mut found = false;
    module.sorts.visit(sort, &mut |part| found |= *part == Sort::Int);
    found
}

/// Whether a formula is false in some sampled state.
pub fn is_refuted(module: &Module, sampled: &[SampledInstance], formula: &Expr) -> bool {
    sampled.iter().any(|entry| {
        let evaluator = Evaluator::new(module, &entry.instance, Bounds::Bounded);
        let is_false =
            |state| evaluator.formula(formula, Moment { now: Some(state), next: None }) == Ok(false);
        entry.sample.states.iter().any(is_false)
    })
}
