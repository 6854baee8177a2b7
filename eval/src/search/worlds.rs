//! Small instances with samples of their reachable states, for testing conjectures about a module cheaply.

use std::cell::Cell;
use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use lang::sort::Sort;
use lang::typed::{Expr, Module};

use super::symmetry::Symmetry;
use super::{Sample, Task, sample};
use crate::evaluate::{Bounds, Evaluator, Moment};
use crate::instance::{Instance, Sizes, instances_until};
use crate::successors::Steps;

/// The sample size for a main instance, and for a secondary one that serves as a cross-check.
const N_STATES: usize = 300;
const N_OTHERS: usize = 60;
/// A sample with fewer states is uninformative, so further instances are tried.
const FEW_STATES: usize = 40;
/// The number of instances sampled per size.
const N_INSTANCES: usize = 6;
/// The main instance is the first, and so the most natural, whose sample is larger than the largest sample
/// divided by this number.
const FEWER: usize = 2;
/// The time limit for secondary instances.
const TIME_FOR_OTHERS: Duration = Duration::from_millis(200);
/// The integers of an instance, and the wider range used if those give few states.
const INTEGERS: RangeInclusive<i64> = -1..=2;
const MORE_INTEGERS: RangeInclusive<i64> = -1..=4;
/// An instance with a sample of its reachable states.
#[derive(Debug)]
pub struct World {
    /// The instance.
    pub instance: Instance,
    /// The reachable states.
    pub sample: Sample,
}

/// The parameters for sampling instances.
#[derive(Clone, Copy)]
pub struct Look<'a> {
    /// The specification.
    pub steps: &'a Steps<'a>,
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

impl Look<'_> {
    /// Samples several instances, and returns the main one first.
    pub fn worlds(&self) -> Vec<World> {
        let module = self.steps.module();
        let mut worlds: Vec<World> = Vec::new();
        // The last two sizes are tried only if the others have no states at all.
        let sizes = [(self.size, INTEGERS), (self.size, MORE_INTEGERS), (2, INTEGERS), (4, INTEGERS)];
        for (number, (size, integers)) in sizes.into_iter().enumerate() {
            let has_enough = worlds.iter().any(|world| world.sample.states.len() >= FEW_STATES);
            if has_enough || (number > 1 && !worlds.is_empty()) {
                break;
            }
            self.collect(&Sizes::all(module, size, integers), &mut worlds);
        }
        if worlds.is_empty() {
            return worlds;
        }
        let n_most = worlds.iter().map(|world| world.sample.states.len()).max().unwrap_or(0);
        let main = worlds.iter().position(|world| world.sample.states.len() * FEWER > n_most).unwrap_or(0);
        worlds[..=main].rotate_right(1);
        let larger = self.with_more_integers(&worlds[0].instance);
        worlds.splice(1..1, larger);
        worlds
    }

    /// Samples the same instance with more integers, if variables hold any. Some formulas hold only for a
    /// narrow range.
    fn with_more_integers(&self, instance: &Instance) -> Option<World> {
        let module = self.steps.module();
        let has_numbers = module.variables.iter().any(|symbol| speaks_of_integers(module, &symbol.sort));
        if !has_numbers || instance.integers == MORE_INTEGERS {
            return None;
        }
        let instance = Instance { integers: MORE_INTEGERS, ..instance.clone() };
        let until = Instant::now() + self.time;
        let is_over = || (self.is_over)() || Instant::now() >= until;
        let task = Task::unchecked(self.steps, &instance);
        let sample = sample(task, &self.symmetry(&instance), (N_STATES, self.seed), &is_over).ok()?;
        (!sample.states.is_empty()).then_some(World { instance, sample })
    }

    /// Samples the instances of the given sizes.
    fn collect(&self, sizes: &Sizes, worlds: &mut Vec<World>) {
        let until = Cell::new(Instant::now() + self.time);
        let mut n_states = N_STATES;
        let is_over = || (self.is_over)() || Instant::now() >= until.get();
        for found in instances_until(self.steps.module(), sizes, &is_over).take(N_INSTANCES) {
            let symmetry = self.symmetry(&found.instance);
            let task = Task::unchecked(self.steps, &found.instance);
            match sample(task, &symmetry, (n_states, self.seed), &is_over) {
                Ok(sample) if !sample.states.is_empty() => {
                    if sample.states.len() >= FEW_STATES && n_states == N_STATES {
                        n_states = N_OTHERS;
                        until.set(until.get().min(Instant::now() + TIME_FOR_OTHERS));
                    }
                    worlds.push(World { instance: found.instance, sample });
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
pub fn speaks_of_integers(module: &Module, sort: &Sort) -> bool {
    let mut found = false;
    module.sorts.visit(sort, &mut |part| found |= *part == Sort::Int);
    found
}

/// Whether a formula is false in some sampled state.
pub fn is_refuted(module: &Module, worlds: &[World], formula: &Expr) -> bool {
    worlds.iter().any(|world| {
        let evaluator = Evaluator::new(module, &world.instance, Bounds::Bounded);
        let is_false =
            |state| evaluator.formula(formula, Moment { now: Some(state), next: None }) == Ok(false);
        world.sample.states.iter().any(is_false)
    })
}
