//! Keeps a search within its memory: it collects the garbage of the workers' heaps, and moves the queue to
//! disk.

use std::ops::ControlFlow;
use std::sync::{Arc, Mutex, Weak};

use super::Search;
use super::batches::BatchResult;
use super::expansion::Round;
use super::queue::{Form, States};
use super::walk_steps::Instances;
use super::worker::Worker;
use crate::heap::{Id, MAX_WORDS};
use crate::learned::{Codec, Diagram};
use crate::memo::Memo;
use crate::threads::lock;

/// A collection empties the memo tables and drops the diagram, so it should be rare. The heaps together may
/// have this much garbage for each state, up to this fraction of the memory. A search with few states keeps
/// its garbage small.
const GARBAGE_BYTES_PER_STATE: usize = 512;
const GARBAGE_DIVISOR: usize = 16;
const MIN_GARBAGE_BYTES: usize = 3 << 19;
const FEW_STATES: usize = 1 << 15;
/// The queue may take this fraction of the memory that the ledger leaves, and a diagram that of its worker's.
const QUEUE_DIVISOR: usize = 4;
pub(super) const DIAGRAM_DIVISOR: usize = 4;
/// The states of a chunk on disk.
pub(super) const STORED_STATES: usize = 2048;

impl Search<'_> {
    /// Prepares for a round, and returns the memory of each worker. For a state that `needs_all`, the workers
    /// give up what they can, and the reserves of the others and of the ledger are not charged.
    pub(super) fn make_room(&mut self, needs_all: bool) -> usize {
        self.ledger.make_room(&self.threads);
        let (n_free_bytes, has_disk) = (self.ledger.n_free_bytes(), self.ledger.disk.storage.is_some());

        let is_short = needs_all || (has_disk && self.workers.iter().any(Worker::is_short_of_memory));
        if is_short || (has_disk && self.queue.n_bytes > n_free_bytes / QUEUE_DIVISOR) {
            self.store_queue();
        }
        if is_short {
            self.threads.each(self.workers.iter_mut(), Worker::release_memory);
        } else if self.workers.len() > 1 && self.workers.iter().any(|it| it.has_garbage(3, 4)) {
            // One that collected during a round would hold up the others.
            self.threads.each(self.workers.iter_mut(), |worker| {
                worker.has_garbage(1, 2).then(|| worker.drop_dead_values())
            });
        }

        if needs_all && self.ledger.graph.is_none() {
            return self.options.limits.memory;
        }
        n_free_bytes.saturating_sub(self.queue.n_bytes + self.learning.n_bytes()) / self.threads.count
    }

    fn store_queue(&mut self) {
        let jobs = self.queue.take_resident(STORED_STATES);
        let stored = self.dispatch(jobs, |worker, job, ledger| {
            let (form, bytes) = match job.rows() {
                Some(rows) => (job.form().clone(), rows.to_bytes()),
                None => (Form::Parcel, worker.parcel_of(job).to_bytes()),
            };
            ControlFlow::Continue((job.numbers.clone(), job.level(), form, ledger.disk.enqueue(&bytes)))
        });

        for (numbers, level, form, extent) in stored {
            self.queue.push_stored(numbers, level, form, extent);
        }
    }
}

impl Worker<'_> {
    /// Keeps the values of some states alive for as long as they are queued.
    pub(super) fn hold(&mut self, states: &Arc<Mutex<States>>) {
        while self.held.front().is_some_and(|it| it.strong_count() == 0) {
            self.held.pop_front();
        }
        self.held.push_back(Arc::downgrade(states));
    }

    /// Divides the worker's share of the memory.
    pub(super) fn plan_memory(&mut self, round: &Round, n_states: usize) {
        self.codecs.retain(Codec::is_needed);
        let is_needed = |diagram: &Diagram| self.codecs.iter().any(|it| diagram.is_for(it));
        self.diagram.take_if(|it| !is_needed(it) || 2 * it.n_bytes() > round.n_bytes / DIAGRAM_DIVISOR);

        // It is not worth counting them for each single state.
        let n_memo_bytes = if round.is_timed { self.m.memos.iter().map(Memo::n_bytes).sum() } else { 0 };
        let n_codec_bytes: usize = self.codecs.iter().map(Codec::n_bytes).sum();
        self.m.budget.bytes = round
            .n_bytes
            .saturating_sub(n_memo_bytes + n_codec_bytes + self.diagram.as_ref().map_or(0, Diagram::n_bytes));
        self.allow_garbage(if round.plan.is_some() || self.diagram.is_some() {
            usize::MAX
        } else {
            n_states
        });
    }

    fn is_short_of_memory(&self) -> bool {
        self.m.n_bytes() > self.m.budget.bytes / 3 || self.m.heap.n_words() > MAX_WORDS / 4 * 3
    }

    /// Returns all memory that the queued states do not need.
    fn release_memory(&mut self) {
        self.m.memos.iter_mut().for_each(Memo::release);
        self.drop_dead_values();
        self.m.heap.shrink();
        self.batch_result = BatchResult::default();
    }

    /// Sets the amount of garbage at which the heap is collected.
    pub(super) fn allow_garbage(&mut self, n_states: usize) {
        let n_bytes = n_states.saturating_sub(FEW_STATES).saturating_mul(GARBAGE_BYTES_PER_STATE);
        let share = n_bytes.min(self.options.limits.memory / GARBAGE_DIVISOR) / self.options.threads.max(1);

        let wanted = MIN_GARBAGE_BYTES.max(share).max(self.n_live_bytes);
        self.n_garbage_bytes = wanted.min(self.n_spare_bytes() / 2).max(self.n_live_bytes / 8);
        self.m.heap.reserve_bytes(self.n_live_bytes + self.n_garbage_bytes);
    }

    /// The room for garbage in the heap.
    fn n_spare_bytes(&self) -> usize {
        (self.m.budget.bytes / 2).min(size_of::<Id>() * MAX_WORDS).saturating_sub(self.n_live_bytes)
    }

    /// Whether it has this fraction of the garbage that is allowed.
    #[inline]
    fn has_garbage(&self, numerator: usize, denominator: usize) -> bool {
        self.m.heap.n_used_bytes() > self.n_live_bytes + self.n_garbage_bytes / denominator * numerator
    }

    /// Drops all values but the live ones, if there is enough garbage.
    #[inline]
    pub(super) fn collect_garbage(&mut self) {
        if self.has_garbage(1, 1) {
            self.drop_dead_values();
        }
    }

    #[cold]
    fn drop_dead_values(&mut self) {
        self.diagram = None;
        self.fingerprinter.clear();
        self.held.retain(|it| it.strong_count() > 0);
        let held: Vec<_> = self.held.iter().filter_map(Weak::upgrade).collect();
        let mut queued: Vec<_> = held.iter().map(|it| lock(it)).collect();
        let mut of_codecs: Vec<Vec<Id>> = self.codecs.iter().map(Codec::roots).collect();

        let mut roots: Vec<&mut [Id]> = vec![
            &mut self.parents,
            &mut self.discovered_values,
            &mut self.current,
            &mut self.walk_learning.samples,
        ];
        roots.extend(self.m.effects.registers.roots());
        roots.extend(self.instances.iter_mut().flat_map(Instances::roots));
        roots.extend(of_codecs.iter_mut().map(Vec::as_mut_slice));
        roots.extend(
            self.m.memos.iter_mut().filter_map(Memo::clear_unless_constant).map(std::slice::from_mut),
        );
        for states in &mut queued {
            if let States::Values(ids) = &mut **states {
                roots.push(ids);
            }
        }
        self.m.heap.collect_garbage(&self.model.heap, &mut roots);
        self.codecs.iter_mut().zip(&of_codecs).for_each(|(codec, roots)| codec.move_roots(roots));

        self.n_live_bytes = self.m.heap.n_used_bytes();
        self.n_garbage_bytes = self.n_garbage_bytes.max(self.n_live_bytes.min(self.n_spare_bytes() / 2));
    }
}
