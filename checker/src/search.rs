//! Breadth-first search on several threads, with the result that one thread would have.
//!
//! States are numbered in the order of their discovery, and are queued in *chunks* of consecutive numbers.
//! To *expand* a state is to generate its successors and check them.
//!
//! ```text
//! chunk ─worker expands→ expansion ─ledger commits→ receipt ─worker queues the new states→ chunks
//! ```
//!
//! Each thread is a [`Worker`], which expands the chunks of its own queue. The [`Ledger`] takes the
//! expansions strictly in the order of their chunks, and numbers the successors that are new. A worker does
//! not wait for that: it goes on to its next chunk. The [`Exchange`] connects them.
//!
//! A state is stored in full only while it is queued. Afterwards its *fingerprint*, a 64-bit hash, and the
//! number of its parent remain, and a trace is rebuilt by generating successors again. As in TLC, two states
//! with the same fingerprint are taken to be equal.
//!
//! With a [`Storage`], what exceeds the memory goes to `disk`: the queue in `parcel`s, the fingerprints in
//! sorted `runs`, and the `origins`. That changes no number and no result. A `checkpoint` is a copy of these
//! three.

mod checkpoint;
mod conclude;
mod cover;
mod disk;
mod edges;
mod exchange;
mod fingerprints;
mod ledger;
mod origins;
mod parcel;
mod queue;
mod replay;
mod runs;
mod walk_graph;
mod walks;
mod worker;

use std::io;
use std::thread::{self, Scope, ScopedJoinHandle};
use std::time::Instant;

use self::disk::Disk;
use self::exchange::{Exchange, StoredQueue};
use self::ledger::Ledger;
use self::worker::{Event, Finding, Worker};
use crate::heap::Symmetry;
use crate::model::Model;
use crate::options::{Limit, Options, Storage};
use crate::report::{Outcome, Report};

/// The most states in a chunk. No chunk continues across a multiple of this number, so those multiples are
/// boundaries between chunks on any number of threads.
const CHUNK_STATES: usize = 128;
/// The stack of a search thread, for deeply nested expressions.
const STACK_BYTES: usize = 32 << 20;
/// The parent of an initial state.
const NO_PARENT: u32 = u32::MAX;

/// A search before its threads start, or after they have ended.
struct Search<'a> {
    model: &'a Model,
    options: &'a Options<'a>,
    symmetry: Option<Symmetry>,
    started: Instant,
    /// The first worker, and after the search also the others.
    workers: Vec<Worker<'a>>,
    ledger: Ledger<'a>,
}

/// Checks a model.
pub fn check(model: &Model, options: &Options<'_>) -> Report {
    let n_threads =
        if model.is_sequential || options.observer.is_some() { 1 } else { options.threads.max(1) };
    let disk = Disk::new(options.storage);
    let run = || {
        let started = Instant::now();
        let (workers, ledger) =
            (vec![Worker::new(model, options, started)], Ledger::new(model, options, &disk));
        let mut search = Search { model, options, symmetry: None, started, workers, ledger };
        match (search.prepare(), options.walks) {
            (Err(finding), _) => search.conclude(Some(Event::stateless(finding))),
            _ if model.generators.is_none() => search.conclude(None),
            (Ok(()), Some(walks)) => search.walk(walks, n_threads),
            (Ok(()), None) => search.explore(n_threads),
        }
    };
    // NOTE(false sharing): each of several workers is created on a new thread. The allocator then keeps its
    // registers, which it writes all the time, out of the cache lines of other workers and of the shared
    // code.
    let report = if n_threads == 1 {
        stacker::grow(STACK_BYTES, run)
    } else {
        thread::scope(|scope| join(spawn(scope, run)))
    };

    let Some(error) = disk.failure() else { return report };
    Report {
        outcome: Outcome::Stopped(Limit::Disk),
        disk_error: Some(error.to_string()),
        is_liveness_checked: false,
        deadlock: None,
        walks: Vec::new(),
        passed: Vec::new(),
        n_passed: 0,
        ..report
    }
}

fn spawn<'s, T: Send + 's>(
    scope: &'s Scope<'s, '_>,
    work: impl FnOnce() -> T + Send + 's,
) -> ScopedJoinHandle<'s, T> {
    thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, work).expect("a thread can be started")
}

fn join<T>(thread: ScopedJoinHandle<'_, T>) -> T {
    thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}

impl Search<'_> {
    /// Checks the assumptions and computes the symmetry group.
    fn prepare(&mut self) -> Result<(), Finding> {
        self.workers[0].check_assumptions()?;
        // A cycle among the representatives of symmetric states need not be a cycle of the model.
        if self.model.task.liveness.is_empty() {
            self.symmetry = self.workers[0].symmetry()?;
        }
        Ok(())
    }

    fn explore(mut self, n_threads: usize) -> Report {
        let disk = self.ledger.disk;
        let mut stored = disk.checked(self.start()).unwrap_or_default();
        while !self.ledger.is_over() {
            let exchange = Exchange::new(self.ledger, stored, n_threads);
            let mut known = std::mem::take(&mut self.workers).into_iter();
            let work = |index, worker: Option<_>| {
                // See NOTE(false sharing).
                let mut worker =
                    worker.unwrap_or_else(|| Worker::new(self.model, self.options, self.started));
                exchange.work(index, &mut worker, self.symmetry.as_ref());
                worker
            };
            self.workers = thread::scope(|scope| {
                let first = known.next();
                let others = (1..n_threads).map(|index| (index, known.next()));
                let threads: Vec<_> =
                    others.map(|(index, it)| spawn(scope, move || work(index, it))).collect();
                [work(0, first)].into_iter().chain(threads.into_iter().map(join)).collect()
            });
            (self.ledger, stored) = exchange.finish(&mut self.workers);

            if !self.ledger.is_over() {
                self.save_checkpoint(&stored);
            }
            self.ledger.commit_withheld();
        }

        let can_save = self.ledger.can_save_at_limit() && disk.failure().is_none();
        let failure = disk.failure().map(|_| Event::stateless(Finding::Limit(Limit::Disk)));
        let event = failure.or_else(|| self.ledger.finish());
        // All states are expanded, but the last check for lassos has reached a limit.
        if can_save && matches!(event, Some(Event { finding: Finding::Limit(_), .. })) {
            self.save_checkpoint(&stored);
        }
        self.conclude(event)
    }

    fn save_checkpoint(&self, queue: &StoredQueue) {
        let disk = self.ledger.disk;
        if let Some(storage) = disk.storage {
            let mut write =
                |out: &mut dyn io::Write| checkpoint::save(&self.ledger, queue, &self.workers, out);
            disk.checked(storage.save_checkpoint(&mut write));
        }
    }

    /// Queues the initial states, or restores a checkpoint. Returns the part of the queue that is on disk.
    fn start(&mut self) -> io::Result<StoredQueue> {
        let first = &mut self.workers[0];
        if let Some(mut input) = self.options.storage.map_or(Ok(None), Storage::checkpoint_to_resume)? {
            return checkpoint::restore(&mut self.ledger, first, &mut input);
        }

        let initial = first.discover_initial(self.symmetry.as_ref(), &self.ledger.snapshot());
        first.enqueue(&self.ledger.commit(initial));
        Ok(StoredQueue::new())
    }
}
