//! Searches for violations far from the initial states. No single strategy finds every bug, so three
//! alternate in rounds of increasing length: walks on random instances, bounded model checking, and
//! novelty-guided walks.
//!
//! Invariant: all threads end once one finds a violation.

use std::ops::RangeInclusive;
use std::panic::resume_unwind;
use std::thread;
use std::time::{Duration, Instant};

use engine::stop::Reason;
use eval::instance::{Instance, SUPPLY, drawn, roomy};
use eval::search::Swarm;
use refute::{On, Size};

use super::SMALLEST;
use crate::answer::Violation;
use crate::states::{Explorer, STACK_BYTES};

/// The maximum number of states that walks visit in one instance.
const MANY_STATES: usize = 100_000;
/// The number of random instances per round, and the time for each in the first round.
const N_DRAWN: u32 = 16;
const GLANCE: Duration = Duration::from_millis(60);
/// The sizes at which the SAT solver chooses the constants.
static SIZES: [Size; 3] = [
    SMALLEST,
    Size { elements: 2, few: 3, highest: 2, ..SMALLEST },
    Size { elements: 3, few: 2, highest: 3, ..SMALLEST },
];
/// The depth bound for bounded model checking.
const MAX_DEPTH: usize = 30;

/// The searches that are resumed in each round.
struct Turns<'i> {
    swarms: Vec<Swarm<'i>>,
    asked: Vec<(On<'i>, RangeInclusive<usize>)>,
}

impl Explorer<'_> {
    /// Searches the `natural` instance and others until a violation is found or inference stops.
    pub(crate) fn far_violation(&self, natural: Option<&Instance>) -> Option<Box<Violation>> {
        let one_more = |own: &Instance| Instance {
            integers: *own.integers.start()..=own.integers.end() + 1,
            ..own.clone()
        };
        let walked = [self.roomy(1), natural.cloned(), natural.map(one_more)];
        let asked = SIZES.iter().map(On::Size).chain(natural.map(On::Instance));
        let mut turns = Turns {
            swarms: walked
                .iter()
                .flatten()
                .map(|own| Swarm::curious(self.task(own), self.options.seed))
                .collect(),
            asked: asked.map(|on| (on, 0..=MAX_DEPTH)).collect(),
        };
        if let Some(found) = self.turn(1, &mut turns) {
            return Some(found);
        }
        let last = |found: Option<Box<Violation>>| found.inspect(|_| self.stop.set(Reason::Time));
        thread::scope(|scope| {
            let threads = [self.options.size, self.options.size + 1].map(|size| {
                thread::Builder::new()
                    .stack_size(STACK_BYTES)
                    .spawn_scoped(scope, move || last(self.using_up_names(size)))
            });
            let found =
                last((2..).take_while(|_| !self.stop.is_set()).find_map(|turn| self.turn(turn, &mut turns)));
            found.or_else(|| {
                threads
                    .into_iter()
                    .flatten()
                    .find_map(|own| own.join().unwrap_or_else(|panic| resume_unwind(panic)))
            })
        })
    }

    fn turn(&self, turn: u32, Turns { swarms, asked }: &mut Turns<'_>) -> Option<Box<Violation>> {
        let short = GLANCE * turn * turn;
        let long = short * N_DRAWN;
        let on_drawn = |number: u32| {
            let (seed, until) = (self.options.seed.wrapping_add(number.into()), Instant::now() + short);
            let instance = drawn(self.module, seed, &|| self.is_past(until))
                .filter(|own| own.keeps_apart(self.module))?;
            self.on_walks(&mut Swarm::new(self.task(&instance), seed), MANY_STATES, short)
        };
        ((turn - 1) * N_DRAWN + 1..=turn * N_DRAWN)
            .find_map(on_drawn)
            .or_else(|| asked.iter_mut().find_map(|(on, depths)| self.unrolled(*on, depths, long / 4)))
            .or_else(|| swarms.iter_mut().find_map(|swarm| self.on_walks(swarm, MANY_STATES, long)))
    }

    /// Runs bounded model checking on an instance with many fresh identifiers. If each step consumes one,
    /// small instances have only short traces. A long trace is a single hard query, so it gets its own
    /// thread: interrupting it between rounds would lose the solver's learned clauses.
    fn using_up_names(&self, size: u32) -> Option<Box<Violation>> {
        let n_steps = SUPPLY as usize - 1;
        self.unrolled(On::Instance(&self.roomy(size)?), &mut (n_steps..=n_steps), self.options.time)
    }

    fn roomy(&self, size: u32) -> Option<Instance> {
        let until = Instant::now() + GLANCE * N_DRAWN;
        roomy(self.module, size, &|| self.is_past(until))
    }
}
