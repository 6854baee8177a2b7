//! Breadth-first search on several threads, with the result that one thread would have.
//!
//! States are numbered in the order of their discovery. To *expand* a state is to generate its successors and
//! check them. The search works in `rounds` on the front of the `queue`, each with three parallel phases:
//!
//! 1. Each thread is a [`Worker`], which expands *jobs* of consecutive states (`dispatch`, `expansion`). It
//!    runs the closures on each state, or a learned diagram on `batches` of them, as `learning` decides; the
//!    `audit` compares the two. A successor that is not `seen` yet is a *discovery*.
//! 2. Each shard of the `table` takes its discoveries in the order of the jobs, and finds the duplicates.
//! 3. The [`Ledger`] numbers the others, and queues them.
//!
//! A state is stored in full only while it is queued. Afterwards its *fingerprint*, a 64-bit hash, and the
//! number of its parent remain, and a trace is rebuilt by generating successors again. As in TLC, two states
//! with the same fingerprint are taken to be equal.
//!
//! With a [`Storage`](crate::Storage), what exceeds the `memory` goes to `disk`: the queue, the fingerprints
//! in sorted `runs`, and the `origins`. That changes no number and no result. A `checkpoint` is a copy of
//! these three.

mod audit;
mod batches;
mod checkpoint;
mod conclude;
mod cover;
mod depth_first;
mod disk;
mod dispatch;
mod edges;
mod expansion;
mod learning;
mod ledger;
mod memory;
mod origins;
mod queue;
mod replay;
mod rounds;
mod runs;
mod seen;
mod table;
mod walk_graph;
mod walks;
mod worker;

use std::sync::Arc;
use std::thread;
use std::time::Instant;

use self::disk::Disk;
use self::learning::Controller;
use self::ledger::Ledger;
use self::queue::Queue;
use self::worker::{Event, Finding, Worker};
use crate::fingerprint::Fingerprinter;
use crate::model::Model;
use crate::options::{Limit, Options, Traversal};
use crate::report::{Outcome, Report};
use crate::threads::{STACK_BYTES, Threads};

/// The parent of an initial state.
const NO_PARENT: usize = usize::MAX;

struct Search<'a> {
    model: &'a Model,
    options: &'a Options<'a>,
    started: Instant,
    threads: Threads,
    /// The first worker, or one for each thread.
    workers: Vec<Worker<'a>>,
    ledger: Ledger<'a>,
    queue: Queue,
    learning: Controller,
    /// The last state whose expansion ran out of memory.
    large_state: Option<usize>,
}

/// Checks a model.
pub fn check(model: &Model, options: &Options<'_>) -> Report {
    let is_depth_first = options.traversal == Traversal::DepthFirst;
    let n_threads = if model.is_sequential || is_depth_first || options.observer.is_some() {
        1
    } else {
        options.threads.max(1)
    };
    let disk = Disk::new(options.storage);
    let run = || {
        let (started, threads) = (Instant::now(), Threads::new(n_threads));
        let (workers, ledger) =
            (vec![Worker::new(model, options, started)], Ledger::new(model, options, &disk));
        let (queue, learning) = Default::default();
        let mut search =
            Search { model, options, started, threads, workers, ledger, queue, learning, large_state: None };
        match (search.prepare(), options.walks) {
            (Err(finding), _) => search.conclude(Some(Event::stateless(finding))),
            _ if model.generators.is_none() => search.conclude(None),
            (Ok(()), Some(walks)) => search.walk(walks),
            (Ok(()), None) if is_depth_first => search.explore_depth_first(),
            (Ok(()), None) => search.explore(),
        }
    };
    // NOTE(false sharing): each of several workers is created on a new thread. The allocator then keeps its
    // registers, which it writes all the time, out of the cache lines of other workers and of the shared
    // code.
    let report = if n_threads == 1 {
        stacker::grow(STACK_BYTES, run)
    } else {
        let builder = thread::Builder::new().stack_size(STACK_BYTES);
        thread::scope(|scope| builder.spawn_scoped(scope, run).expect("a thread can be started").join())
            .unwrap_or_else(|panic| std::panic::resume_unwind(panic))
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

impl Search<'_> {
    /// Checks the assumptions and computes the symmetry group.
    fn prepare(&mut self) -> Result<(), Finding> {
        self.workers[0].check_assumptions()?;
        // A cycle among the representatives of symmetric states need not be a cycle of the model.
        if self.model.task.liveness.is_empty() {
            self.workers[0].fingerprinter.symmetry = self.workers[0].symmetry()?.map(Arc::new);
        }
        Ok(())
    }

    fn choose_fingerprints(&mut self, depths: Option<Vec<usize>>) {
        let fingerprinter = &mut self.workers[0].fingerprinter;
        *fingerprinter = Fingerprinter::new(self.model, fingerprinter.symmetry.take(), depths);
    }

    /// Gives each thread a worker. See NOTE(false sharing).
    fn start_workers(&mut self) {
        let (first, n_started) = (&self.workers[0].fingerprinter, self.workers.len());
        if n_started < self.threads.count {
            let new = |index| Worker {
                index,
                fingerprinter: first.for_another_heap(self.model),
                ..Worker::new(self.model, self.options, self.started)
            };
            let others =
                self.threads.each(0..self.threads.count, |index| (index >= n_started).then(|| new(index)));
            self.workers.extend(others.into_iter().flatten());
        }
    }
}
