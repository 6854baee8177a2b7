//! Violations far from the initial states. Nobody knows where a mistake shows, so that searches take turns, each longer
//! than the one before: walks on random instances, walks that go on where something rare happened, and a SAT solver.
//!
//! Invariant: all threads end once one has found something.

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

/// How many states of one instance walks meet at most.
const MANY_STATES: usize = 100_000;
/// How many random instances a turn looks at, and for how long in the first one.
const N_DRAWN: u32 = 16;
const GLANCE: Duration = Duration::from_millis(60);
/// The sizes at which a solver chooses the constants.
static SIZES: [Size; 3] = [
    SMALLEST,
    Size { elements: 2, few: 3, highest: 2, ..SMALLEST },
    Size { elements: 3, few: 2, highest: 3, ..SMALLEST },
];
/// How many steps the solver is asked about.
const MAX_DEPTH: usize = 30;

/// Searches that go on from turn to turn.
struct Turns<'i> {
    swarms: Vec<Swarm<'i>>,
    asked: Vec<(On<'i>, RangeInclusive<usize>)>,
}

impl Explorer<'_> {
    /// Looks until the search ends, on the `natural` instance and on others.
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

    /// Where each step takes a fresh name, small instances have short behaviours only. A long one is a single hard question,
    /// which cannot wait for its turn: the solver would lose what it has learnt.
    fn using_up_names(&self, size: u32) -> Option<Box<Violation>> {
        let n_steps = SUPPLY as usize - 1;
        self.unrolled(On::Instance(&self.roomy(size)?), &mut (n_steps..=n_steps), self.options.time)
    }

    fn roomy(&self, size: u32) -> Option<Instance> {
        let until = Instant::now() + GLANCE * N_DRAWN;
        roomy(self.module, size, &|| self.is_past(until))
    }
}
