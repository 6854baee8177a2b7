//! Small instances with some of their reachable states: enough to learn what a module is about.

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

/// How many states a sample has, and one that only confirms what others say.
const N_STATES: usize = 300;
const N_OTHERS: usize = 60;
/// An instance with fewer states has little to show; then others are looked at, too.
const FEW_STATES: usize = 40;
/// How many instances of each size are looked at.
const N_INSTANCES: usize = 6;
/// The first instances are the most natural ones; one that has less than a part of so many of the states of another one
/// has to stand back.
const FEWER: usize = 2;
/// The time for instances that only confirm what others say.
const TIME_FOR_OTHERS: Duration = Duration::from_millis(200);
/// The integers of instances, and those where these give few states.
const INTEGERS: RangeInclusive<i64> = -1..=2;
const MORE_INTEGERS: RangeInclusive<i64> = -1..=4;
/// An instance with some of its states.
#[derive(Debug)]
pub struct World {
    /// The instance.
    pub instance: Instance,
    /// States that are reached.
    pub sample: Sample,
}

/// What to look at, and for how long.
#[derive(Clone, Copy)]
pub struct Look<'a> {
    /// The behaviour.
    pub steps: &'a Steps<'a>,
    /// What tells elements apart.
    pub formulas: &'a [&'a Expr],
    /// How many elements constant sets have.
    pub size: u32,
    /// The seed of random walks.
    pub seed: u64,
    /// The time for one size. What is too large is given up, so that something smaller has its turn.
    pub time: Duration,
    /// Whether the user wants no more.
    pub is_over: &'a dyn Fn() -> bool,
}

impl Look<'_> {
    /// Some instances with states, of which the first has most to show.
    pub fn worlds(&self) -> Vec<World> {
        let module = self.steps.module();
        let mut worlds: Vec<World> = Vec::new();
        // The last ones only where the others have no states at all.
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

    /// The same instance with more numbers, if variables have any: some things are true only where these end soon.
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

    /// Samples the instances of some sizes.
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

/// Whether values of a sort hold numbers.
pub fn speaks_of_integers(module: &Module, sort: &Sort) -> bool {
    let mut found = false;
    module.sorts.visit(sort, &mut |part| found |= *part == Sort::Int);
    found
}

/// Whether a formula is false in some of the states of these worlds.
pub fn is_refuted(module: &Module, worlds: &[World], formula: &Expr) -> bool {
    worlds.iter().any(|world| {
        let evaluator = Evaluator::new(module, &world.instance, Bounds::Bounded);
        let is_false =
            |state| evaluator.formula(formula, Moment { now: Some(state), next: None }) == Ok(false);
        world.sample.states.iter().any(is_false)
    })
}
