//! Searches for violations far from the initial states. No single method finds every bug, so three alternate in
//! rounds of increasing length: walks on random instances, bounded model checking, and novelty-guided walks.

use eval::compiled::Generator;
use sampling::Swarm;
use std::ops::RangeInclusive;
use std::time::Duration;

use budget::Budget;
use eval::instance::{Instance, N_FRESH_IDS, instance_with_fresh_ids, random_instance};
use eval::successors::formulas;

use super::{Method, Violation, ViolationSearch};
use crate::sat::StopCondition;
use crate::unroll::unroll_within;
use crate::{InstanceScope, InstanceSize, TransitionSystem, UnrollEnd};

/// The states of a first, breadth-first search. Walks examine only the steps that lead to a new state.
const NEAR_STATES: usize = 1_000;
/// The most states that walks visit in one instance.
const MAX_STATES: usize = 100_000;
/// The number of random instances in a round, and the work for each in the first round.
const N_RANDOM_INSTANCES: u32 = 16;
const FIRST_WORK: Duration = Duration::from_millis(20);
/// The sizes for bounded model checking in which the SAT solver chooses the constants, and its greatest depth.
static SIZES: [InstanceSize; 3] = [
    InstanceSize { elements: 1, other_elements: 1, highest: 1, slots: 8, inner_slots: 2 },
    InstanceSize { elements: 2, other_elements: 3, highest: 2, slots: 8, inner_slots: 2 },
    InstanceSize { elements: 3, other_elements: 2, highest: 3, slots: 8, inner_slots: 2 },
];
const MAX_DEPTH: usize = 30;

impl ViolationSearch<'_> {
    /// Searches a `typical` instance and many others, until the budget is exhausted or no method can go further.
    pub fn find_deep(&self, typical: Option<&Instance>, budget: Budget) -> Option<Violation> {
        let module = self.steps.module();
        let part = |work: Duration| Budget::new(work.min(budget.left()));
        let near = |instance| {
            self.find(instance, Method::BreadthFirst(NEAR_STATES), part(FIRST_WORK * N_RANDOM_INSTANCES)).ok()
        };
        if let Some(violation) = typical.and_then(near) {
            return Some(violation);
        }

        // If each step consumes an identifier, the usual instances have only short traces.
        let [small, larger @ ..] = [1, 3, 4].map(|size| {
            let own = part(FIRST_WORK * N_RANDOM_INSTANCES);
            instance_with_fresh_ids(module, size, &|| self.is_over(own))
        });

        let one_more =
            |it: &Instance| Instance { integers: *it.integers.start()..=it.integers.end() + 1, ..it.clone() };
        let walked = [small, typical.cloned(), typical.map(one_more)];
        let mut swarms: Vec<_> =
            walked.iter().flatten().map(|it| Swarm::with_novelty(Generator::new(self.task(it)), 0)).collect();

        let scopes = SIZES.iter().map(InstanceScope::Size).chain(typical.map(InstanceScope::Instance));
        let mut unrollings: Vec<_> = scopes.map(|scope| (scope, 0..=MAX_DEPTH)).collect();
        let n_steps = N_FRESH_IDS as usize - 1;
        unrollings.extend(larger.iter().flatten().map(|it| (InstanceScope::Instance(it), n_steps..=n_steps)));

        for round in (1..=u32::from(u8::MAX)).take_while(|_| !self.is_over(budget)) {
            let short = FIRST_WORK * round * round;
            let long = short * N_RANDOM_INSTANCES;
            let mut seeds = (round - 1) * N_RANDOM_INSTANCES + 1..=round * N_RANDOM_INSTANCES;

            let found = seeds
                .find_map(|seed| self.walk_random_instance(seed.into(), part(short)))
                .or_else(|| {
                    unrollings
                        .iter_mut()
                        .find_map(|(scope, depths)| self.unroll(*scope, depths, part(long / 4)))
                })
                .or_else(|| {
                    swarms.iter_mut().find_map(|swarm| self.walk(swarm, MAX_STATES, part(long)).ok())
                });

            unrollings.retain(|(_, depths)| !depths.is_empty() && !self.invariants().is_empty());
            swarms.retain(|swarm| !swarm.is_saturated() && swarm.states().len() < MAX_STATES);
            if found.is_some() || (unrollings.is_empty() && swarms.is_empty()) {
                return found.map(|it| self.shortened(it));
            }
        }
        None
    }

    fn walk_random_instance(&self, seed: u64, budget: Budget) -> Option<Violation> {
        let module = self.steps.module();
        let instance = random_instance(module, seed, &|| self.is_over(budget));
        let instance = instance.filter(|it| it.has_distinct_model_values(module))?;
        self.past_undefined(&instance, |it| {
            self.walk(&mut Swarm::new(Generator::new(self.task(it)), seed), MAX_STATES, budget)
        })
        .ok()
    }

    /// Runs bounded model checking at some `depths`, and leaves those that more work could still decide.
    fn unroll(
        &self,
        instances: InstanceScope<'_>,
        depths: &mut RangeInclusive<usize>,
        budget: Budget,
    ) -> Option<Violation> {
        if self.invariants().is_empty() || self.is_over(budget) {
            return None;
        }
        let module = self.steps.module();
        let (init, next) = formulas(module, &self.spec);
        let claims = self.invariants().iter().map(|it| it.formula.clone()).collect();
        let system = TransitionSystem { module, instances, init, next, claims };

        let mut found = None;
        let unrolled =
            unroll_within(&system, depths.clone(), &|| StopCondition::new(self.stop, budget), &mut |run| {
                found = self.confirm_states(&run.instance, run.states.clone(), Some(run.claim));
                found.is_some()
            });

        let next = unrolled.searched.map_or(*depths.start(), |searched| searched + 1);
        *depths = if unrolled.end == UnrollEnd::Stopped { next } else { usize::MAX }..=*depths.end();
        found
    }
}
