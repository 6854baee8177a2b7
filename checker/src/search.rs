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
//!
//! The other searches use the same workers: `depth_first`, `guided` and `walks`.

mod audit;
mod batches;
mod cells;
mod checkpoint;
mod conclude;
mod cover;
mod depth_first;
mod disk;
mod dispatch;
mod edges;
mod expansion;
mod guided;
mod learning;
mod ledger;
mod memory;
mod origins;
mod queue;
mod replay;
mod rounds;
mod runs;
mod seen;
mod shortening;
mod symmetry_test;
mod table;
mod time_account;
mod walk_batches;
mod walk_graph;
mod walk_steps;
mod walks;
mod worker;

use std::sync::Arc;
use std::thread;
use std::time::Instant;

use lang::source::Span;

pub use self::checkpoint::symbols_of_checkpoint;
use self::disk::Disk;
use self::learning::Controller;
use self::ledger::Ledger;
use self::queue::Queue;
use self::worker::{Event, Finding, Worker};
use crate::fingerprint::Fingerprinter;
use crate::heap::OrbitHash;
use crate::model::Model;
use crate::options::{Limit, Options, Traversal};
use crate::registers::{Exported, Registers};
use crate::report::{Outcome, Report, ViolationKind};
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
    /// The registers with which a worker begins.
    initial_registers: Exported,
    /// The registers of the further workers of a checkpoint, until they are started.
    resumed_registers: Vec<Exported>,
    /// When [`crate::Task::periodic`] was last due.
    period_started: Instant,
}

/// Checks a model.
pub fn check(model: &Model, options: &Options<'_>) -> Report {
    let is_parallel = matches!(options.traversal, Traversal::BreadthFirst | Traversal::Mixed)
        && options.observer.is_none()
        && needs_one_thread(model, options).is_none();
    let n_threads = if is_parallel { options.threads.max(1) } else { 1 };
    let disk = Disk::new(options.storage);
    let run = || {
        let mut search = Search::new(model, options, &disk, n_threads);
        match (search.prepare(), options.walks, options.traversal) {
            (Err(finding), ..) => search.conclude(Some(Event::stateless(finding))),
            _ if model.generators.is_none() => search.conclude(None),
            (_, Some(walks), _) => search.walk(walks),
            (_, None, Traversal::DepthFirst) => search.explore_depth_first(),
            (_, None, Traversal::Guided) => search.explore_guided(),
            (_, None, Traversal::BreadthFirst | Traversal::Mixed) => search.explore(),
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

    if options.traversal == Traversal::Guided
        && matches!(report.outcome, Outcome::Complete)
        && model.depends_on_level()
    {
        // It may have reached a state by a longer path, and so have missed what follows that at a lower level.
        drop(disk);
        return check(model, &Options { traversal: Traversal::BreadthFirst, ..*options });
    }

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

/// The place in the model that keeps a search from using several threads.
fn needs_one_thread(model: &Model, options: &Options<'_>) -> Option<Span> {
    let effects = &model.source.side_effects;
    // Only one walk visits a state, but two threads of a search may discover it.
    let for_new_states = effects.needs_one_thread.filter(|_| options.walks.is_none());
    for_new_states.or(effects.depends_on_threads.filter(|_| !options.allows_races))
}

impl<'a> Search<'a> {
    fn new(model: &'a Model, options: &'a Options<'a>, disk: &'a Disk<'a>, n_threads: usize) -> Self {
        let started = Instant::now();
        Self {
            model,
            options,
            started,
            threads: Threads::new(n_threads),
            workers: vec![Worker::new(model, options, started, options.fingerprint_seed)],
            ledger: Ledger::new(model, options, disk),
            queue: Queue::default(),
            learning: Controller::default(),
            large_state: None,
            initial_registers: Vec::new(),
            resumed_registers: Vec::new(),
            period_started: started,
        }
    }

    /// Checks the assumptions and computes the symmetry group.
    fn prepare(&mut self) -> Result<(), Finding> {
        for line in &self.model.printed {
            (self.options.print)(line);
        }
        self.workers[0].check_assumptions()?;
        self.keep_initial_registers();
        self.choose_symmetry(OrbitHash::Sorted)
    }

    /// As in TLC, every worker has the registers that the assumptions and the initial predicate have set.
    fn keep_initial_registers(&mut self) {
        let m = &mut self.workers[0].m;
        m.effects.registers.commit();
        self.initial_registers = m.effects.registers.export(&m.heap);
    }

    fn choose_symmetry(&mut self, hash: OrbitHash) -> Result<(), Finding> {
        // A cycle among the representatives of symmetric states need not be a cycle of the model.
        if self.model.task.liveness.is_empty() && self.options.walks.is_none() {
            self.workers[0].fingerprinter.symmetry = self.workers[0].symmetry(hash)?.map(Arc::new);
        }
        Ok(())
    }

    fn choose_fingerprints(&mut self, depths: Option<Vec<usize>>) {
        let fingerprinter = &mut self.workers[0].fingerprinter;
        *fingerprinter = Fingerprinter::new(self.model, fingerprinter.symmetry.take(), depths);
    }

    /// Gives each thread a worker. See NOTE(false sharing).
    fn start_workers(&mut self) {
        let n_started = self.workers.len();
        let options = self.options;
        if n_started < self.threads.count {
            let resumed: Vec<Exported> = self
                .resumed_registers
                .drain(..self.resumed_registers.len().min(self.threads.count - 1))
                .collect();
            let template = self.workers[0].template();
            let initial = &self.initial_registers;
            let new = |index: usize| {
                let mut worker = Worker::like(&template, options, resumed.get(index - 1).unwrap_or(initial));
                (worker.index, worker.m.effects.worker) = (index, index);
                worker
            };
            let others =
                self.threads.each(0..self.threads.count, |index| (index >= n_started).then(|| new(index)));
            self.workers.extend(others.into_iter().flatten());
        }
    }

    /// The committed registers of all workers but the first, also of those that a checkpoint had.
    fn other_registers(&self) -> Vec<Exported> {
        let export = |it: &Worker<'_>| it.m.effects.registers.committed().export(&it.m.heap);
        self.workers[1..].iter().map(export).chain(self.resumed_registers.iter().cloned()).collect()
    }

    fn registers(&mut self) -> impl Iterator<Item = &mut Registers> {
        self.workers.iter_mut().map(|worker| &mut worker.m.effects.registers)
    }

    /// Evaluates the formula under `_PERIODIC` if that is due. It counts as the last assumption.
    fn check_periodic(&mut self) -> Result<(), Finding> {
        let Some(formula) = &self.model.code.periodic else { return Ok(()) };
        if self.period_started.elapsed() < self.options.period {
            return Ok(());
        }
        self.period_started = Instant::now();

        let others = self.other_registers();
        let worker = &mut self.workers[0];
        (worker.m.effects.counters, worker.m.effects.other_registers) = (self.ledger.counters(), others);
        let holds = worker.test(formula);
        worker.m.effects.other_registers.clear();
        match holds? {
            true if worker.m.effects.wants_exit => Err(Finding::Limit(Limit::Exit)),
            true => Ok(()),
            false => Err(Finding::Violated(ViolationKind::Assumption, self.model.task.assumptions.len())),
        }
    }
}
