//! Searches for violations far from the initial states. No single strategy finds every bug, so three
//! alternate in rounds of increasing length: walks on random instances, bounded model checking, and
//! novelty-guided walks.
//!
//! Invariant: all threads end once one finds a violation.

use std::ops::RangeInclusive;
use std::time::Duration;

use budget::Budget;
use budget::stop::Reason;
use eval::instance::{Instance, N_FRESH_IDS, instance_with_fresh_ids, random_instance};
use eval::search::Swarm;
use refute::{InstanceScope, InstanceSize};

use super::SMALLEST;
use crate::result::Violation;
use crate::states::Explorer;

/// The maximum number of states that walks visit in one instance.
const MANY_STATES: usize = 100_000;
/// The number of random instances per round, and the time for each in the first round.
const N_RANDOM_INSTANCES: u32 = 16;
const FIRST_ROUND_TIME: Duration = Duration::from_millis(60);
/// The instance sizes for bounded model checking, in which the SAT solver chooses the constants.
static SIZES: [InstanceSize; 3] = [
    SMALLEST,
    InstanceSize { elements: 2, other_elements: 3, highest: 2, ..SMALLEST },
    InstanceSize { elements: 3, other_elements: 2, highest: 3, ..SMALLEST },
];
/// The depth bound for bounded model checking.
const MAX_DEPTH: usize = 30;

/// The searches that are resumed in each round.
struct Rounds<'i> {
    swarms: Vec<Swarm<'i>>,
    unrollings: Vec<(InstanceScope<'i>, RangeInclusive<usize>)>,
}

impl Explorer<'_> {
    /// Searches the main instance of inference (`natural`) and others until a violation is found or inference
    /// stops.
    pub(crate) fn deep_violation(&self, natural: Option<&Instance>) -> Option<Box<Violation>> {
        let one_more = |source: &Instance| Instance {
            integers: *source.integers.start()..=source.integers.end() + 1,
            ..source.clone()
        };
        let walked = [self.instance_with_supply(1), natural.cloned(), natural.map(one_more)];
        let asked = SIZES.iter().map(InstanceScope::Size).chain(natural.map(InstanceScope::Instance));
        let mut rounds = Rounds {
            swarms: walked
                .iter()
                .flatten()
                .map(|source| Swarm::with_novelty(self.task(source), self.options.seed))
                .collect(),
            unrollings: asked.map(|on| (on, 0..=MAX_DEPTH)).collect(),
        };
        if let Some(found) = self.run_round(1, &mut rounds) {
            return Some(found);
        }
        let last = |found: Option<Box<Violation>>| found.inspect(|_| self.stop.set(Reason::Time));
        let with_fresh_ids = || {
            let sizes = [self.options.size, self.options.size + 1];
            budget::threads::map(sizes.len(), sizes, |_, size| last(self.search_with_fresh_ids(size)))
        };
        let in_rounds = || {
            last(
                (2..)
                    .take_while(|_| !self.stop.is_set())
                    .find_map(|round| self.run_round(round, &mut rounds)),
            )
        };

        let (others, found) = budget::threads::beside(with_fresh_ids, in_rounds);
        found.or_else(|| others?.into_iter().flatten().next())
    }

    fn run_round(
        &self,
        round: u32,
        Rounds { swarms, unrollings: asked }: &mut Rounds<'_>,
    ) -> Option<Box<Violation>> {
        let short = FIRST_ROUND_TIME * round * round;
        let long = short * N_RANDOM_INSTANCES;
        let on_drawn = |number: u32| {
            let (seed, until) = (self.options.seed.wrapping_add(number.into()), Budget::new(short));
            let instance = random_instance(self.module, seed, &|| self.is_past(until))
                .filter(|sampled| sampled.has_distinct_model_values(self.module))?;
            self.search_by_walks(&mut Swarm::new(self.task(&instance), seed), MANY_STATES, short)
        };
        ((round - 1) * N_RANDOM_INSTANCES + 1..=round * N_RANDOM_INSTANCES)
            .find_map(on_drawn)
            .or_else(|| {
                asked.iter_mut().find_map(|(on, depths)| self.search_by_unrolling(*on, depths, long / 4))
            })
            .or_else(|| swarms.iter_mut().find_map(|swarm| self.search_by_walks(swarm, MANY_STATES, long)))
    }

    /// Runs bounded model checking on an instance with many fresh identifiers. If each step consumes one,
    /// small instances have only short traces. A long trace is a single hard query, so it gets its own
    /// thread: interrupting it between rounds would lose the solver's learned clauses.
    fn search_with_fresh_ids(&self, size: u32) -> Option<Box<Violation>> {
        let n_steps = N_FRESH_IDS as usize - 1;
        self.search_by_unrolling(
            InstanceScope::Instance(&self.instance_with_supply(size)?),
            &mut (n_steps..=n_steps),
            self.options.time,
        )
    }

    fn instance_with_supply(&self, size: u32) -> Option<Instance> {
        let until = Budget::new(FIRST_ROUND_TIME * N_RANDOM_INSTANCES);
        instance_with_fresh_ids(self.module, size, &|| self.is_past(until))
    }
}
