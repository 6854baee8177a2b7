//! Breadth-first search, in batches that several threads expand.
//!
//! The workers expand their states of a batch against a frozen set of fingerprints. Their discoveries are
//! then merged in the order of the parents, so states are numbered as a single thread would number them. A
//! state is stored in full only while it is queued; afterwards its fingerprint and its parent remain, and a
//! trace is rebuilt by replaying it.
//!
//! As in TLC, two states with the same 64-bit fingerprint are taken to be equal.

mod conclude;
mod fingerprints;
mod queue;
mod replay;
mod walks;
mod worker;

use std::time::Instant;

use self::fingerprints::Seen;
use self::worker::{Discovery, Event, Finding, Worker};
use crate::heap::{Id, Symmetry};
use crate::machine::Counters;
use crate::model::Model;
use crate::options::{Limit, Options, Progress};
use crate::report::Report;

/// States per thread in a batch.
const BATCH: usize = 4096;
/// A smaller batch is not worth starting threads for.
const MIN_PARALLEL_BATCH: usize = 64;
/// The smallest number of fingerprints that are inserted in parallel.
const MIN_PARALLEL_MERGE: usize = 2048;
/// The stack of a search thread, for deeply nested expressions.
const STACK_BYTES: usize = 32 << 20;
/// The parent of an initial state.
const NO_PARENT: u32 = u32::MAX;
/// State numbers are stored in the same words as values, so they must not look like ids in the arena.
const MAX_STATES: usize = (1 << 31) - 1;

/// How a state was discovered.
#[derive(Clone, Copy, Debug)]
struct Origin {
    parent: u32,
    /// The low half of its fingerprint, which identifies it among the parent's successors.
    check: u32,
}

struct Search<'a> {
    model: &'a Model,
    options: &'a Options<'a>,
    symmetry: Option<Symmetry>,
    workers: Vec<Worker<'a>>,
    seen: Seen,
    origins: Vec<Origin>,
    /// The first state without successors.
    deadlock: Option<u32>,
    depth: usize,
    /// The number of states that each action discovered.
    discoveries: Vec<u64>,
}

/// Checks a model.
pub fn check(model: &Model, options: &Options<'_>) -> Report {
    stacker::grow(STACK_BYTES, || {
        let n_threads =
            if model.is_sequential || options.walks.is_some() { 1 } else { options.threads.max(1) };
        let started = Instant::now();
        let mut search = Search {
            model,
            options,
            symmetry: None,
            workers: (0..n_threads).map(|_| Worker::new(model, options, started)).collect(),
            seen: Seen::default(),
            origins: Vec::new(),
            deadlock: None,
            depth: 0,
            discoveries: vec![0; model.actions.len()],
        };
        if let Err(finding) = search.prepare() {
            return search.conclude(Some(Event::stateless(finding)));
        }
        match options.walks {
            Some(walks) if model.generators.is_some() => search.walk(walks),
            _ => {
                let event = search.explore().err();
                search.conclude(event)
            }
        }
    })
}

impl Search<'_> {
    /// Checks the assumptions and computes the symmetry group.
    fn prepare(&mut self) -> Result<(), Finding> {
        self.workers[0].check_assumptions()?;
        self.symmetry = self.workers[0].symmetry()?;
        Ok(())
    }

    fn explore(&mut self) -> Result<(), Event> {
        if self.model.generators.is_none() {
            return Ok(());
        }
        self.workers[0].discover_initial(self.symmetry.as_ref(), &self.seen);
        self.merge()?;
        let mut start = 0;
        while start < self.origins.len() {
            if self.depth >= self.options.limits.depth {
                return Err(Event::stateless(Finding::Limit(Limit::Depth)));
            }
            let (level, level_end) = (self.depth + 1, self.origins.len());
            while start < level_end {
                let size = if self.model.is_sequential { 1 } else { BATCH * self.workers.len() };
                let end = level_end.min(start + size);
                self.expand(start..end, level);
                let merged = self.merge();
                self.depth = if self.origins.len() > level_end { level } else { level - 1 };
                merged?;
                start = end;
                let n_states = self.origins.len();
                (self.options.progress)(Progress { n_states, n_queued: n_states - start, depth: self.depth });
            }
        }
        Ok(())
    }

    /// Expands the states with these numbers, which are at `level`, counted from 1.
    fn expand(&mut self, states: std::ops::Range<usize>, level: usize) {
        let counters = Counters { level, queue: self.origins.len() - states.end, ..self.counters() };
        let queued: usize = self.workers.iter().map(Worker::n_queue_bytes).sum();
        let shared = self.seen.n_peak_bytes() + 2 * size_of_val(self.origins.as_slice()) + queued;
        let share = self.options.limits.memory.saturating_sub(shared) / self.workers.len();
        for worker in &mut self.workers {
            worker.begin_batch(states.end, counters, share, self.origins.len());
        }
        let (seen, symmetry) = (&self.seen, self.symmetry.as_ref());
        if self.workers.len() == 1 || states.len() < MIN_PARALLEL_BATCH {
            return self.workers.iter_mut().for_each(|worker| worker.expand_batch(symmetry, seen));
        }
        queue::balance(&mut self.workers);
        in_parallel(&mut self.workers, |worker| worker.expand_batch(symmetry, seen));
    }

    fn counters(&self) -> Counters {
        let generated = self.workers.iter().map(|worker| worker.n_generated).sum();
        Counters { level: 0, diameter: self.depth + 1, distinct: self.origins.len(), generated, queue: 0 }
    }

    /// Numbers the states that the workers have discovered, up to the first event.
    fn merge(&mut self) -> Result<(), Event> {
        let mut event =
            self.workers.iter_mut().filter_map(|worker| worker.event.take()).min_by_key(Event::order);
        let last_parent = event.as_ref().map_or(NO_PARENT, Event::order);
        let deadlocks = self.workers.iter_mut().filter_map(|worker| worker.deadlock.take());
        self.deadlock = deadlocks.chain(self.deadlock).min().filter(|state| *state <= last_parent);
        let max_states = self.options.limits.states.min(MAX_STATES);
        let order = self.discovery_order(last_parent);
        let fingerprints: Vec<u64> =
            order.iter().map(|(worker, at)| self.workers[*worker].discovered[*at].fingerprint).collect();
        let n_threads = if order.len() < MIN_PARALLEL_MERGE { 1 } else { self.workers.len() };
        for ((worker, position), is_new) in
            order.into_iter().zip(self.seen.insert_all(&fingerprints, n_threads))
        {
            if !is_new {
                continue;
            }
            if self.origins.len() >= max_states {
                event = event.or(Some(Event::stateless(Finding::Limit(Limit::States))));
                break;
            }
            let worker = &mut self.workers[worker];
            let Discovery { fingerprint, parent, action } = worker.discovered[position];
            worker.enqueue(position, Id(self.origins.len() as u32));
            self.origins.push(Origin { parent, check: fingerprint as u32 });
            self.discoveries[action as usize] += u64::from(parent != NO_PARENT);
        }
        event.map_or(Ok(()), Err)
    }

    /// The worker and the position of each discovery, in the order of the parents, up to `last_parent`.
    fn discovery_order(&self, last_parent: u32) -> Vec<(usize, usize)> {
        let mut order = Vec::with_capacity(self.workers.iter().map(|worker| worker.discovered.len()).sum());
        let mut cursors = vec![0; self.workers.len()];
        loop {
            let heads = self.workers.iter().zip(&cursors).enumerate();
            let heads = heads.filter_map(|(index, (worker, cursor))| {
                Some((worker.discovered.get(*cursor)?.parent, index))
            });
            let Some((parent, index)) = heads.min().filter(|(parent, _)| *parent <= last_parent) else {
                return order;
            };
            let (start, discovered) = (cursors[index], &self.workers[index].discovered);
            cursors[index] += discovered[start..].iter().take_while(|found| found.parent == parent).count();
            order.extend((start..cursors[index]).map(|position| (index, position)));
        }
    }
}

/// Processes each item on a separate thread; the calling thread takes the first.
fn in_parallel<T: Send>(items: &mut [T], work: impl Fn(&mut T) + Sync) {
    let Some((first, others)) = items.split_first_mut() else { return };
    std::thread::scope(|scope| {
        for item in others {
            let thread = std::thread::Builder::new().stack_size(STACK_BYTES);
            thread.spawn_scoped(scope, || work(item)).expect("a thread can be started");
        }
        work(first);
    });
}
