//! The queues of the workers: batches, load balancing, and garbage collection of their heaps.

use super::fingerprints::Seen;
use super::worker::{Event, Worker};
use crate::heap::{Id, Symmetry};
use crate::machine::Counters;
use crate::memo::Memo;

/// A heap may collect this much garbage, or this much for each state of the search if that is more.
const MIN_GARBAGE_BYTES: usize = 2 << 20;
const GARBAGE_BYTES_PER_STATE: usize = 16;

impl Worker<'_> {
    fn row_width(&self) -> usize {
        self.m.n_variables + 1
    }

    /// The memory of the worker outside its heap; vectors double, so the queue counts twice.
    pub(super) fn n_queue_bytes(&self) -> usize {
        8 * self.queue.len()
            + if self.model.is_sequential { 0 } else { self.m.memos.iter().map(Memo::n_bytes).sum() }
    }

    /// Queues the discovery at this position under its number.
    #[inline]
    pub(super) fn enqueue(&mut self, position: usize, number: Id) {
        let n = self.m.n_variables;
        self.queue.extend(&self.discovered_values[position * n..][..n]);
        self.queue.push_back(number);
    }

    /// Takes the queued states with numbers below `end`. The heap may use `n_bytes`.
    pub(super) fn begin_batch(&mut self, end: usize, counters: Counters, n_bytes: usize, n_states: usize) {
        let width = self.row_width();
        let numbers = self.queue.iter().skip(width - 1).step_by(width);
        let n_rows = numbers.take_while(|number| (number.0 as usize) < end).count();
        self.batch.clear();
        self.batch.extend(self.queue.drain(..n_rows * width));
        self.discovered.clear();
        self.discovered_values.clear();
        self.m.effects.counters = counters;
        self.m.budget.bytes = n_bytes;
        self.allow_garbage(n_states);
    }

    pub(super) fn allow_garbage(&mut self, n_states: usize) {
        let wanted = MIN_GARBAGE_BYTES
            .max(GARBAGE_BYTES_PER_STATE * n_states / self.options.threads.max(1))
            .max(self.n_live_bytes);
        let room = (self.m.budget.bytes / 2).saturating_sub(self.n_live_bytes);
        self.n_garbage_bytes = wanted.min(room / 2).max(self.n_live_bytes / 8);
    }

    pub(super) fn expand_batch(&mut self, symmetry: Option<&Symmetry>, seen: &Seen) {
        let width = self.row_width();
        self.receive();
        self.recent.clear();
        if self.m.reserve(0).is_err() {
            self.event = Some(Event::stateless(self.limit()));
            return;
        }
        for start in (0..self.batch.len()).step_by(width) {
            self.current.clear();
            self.current.extend_from_slice(&self.batch[start..start + width - 1]);
            self.collect_garbage();
            if let Err(event) = self.expand(self.batch[start + width - 1].0, symmetry, seen) {
                self.event = Some(event);
                return;
            }
        }
    }

    /// Adds the states in the inbox to the batch, which stays ordered by number.
    fn receive(&mut self) {
        if self.inbox.is_empty() {
            return;
        }
        for parcel in std::mem::take(&mut self.inbox) {
            self.batch.extend(self.m.heap.unpack(&parcel));
        }
        let mut rows: Vec<&[Id]> = self.batch.chunks_exact(self.row_width()).collect();
        rows.sort_by_key(|row| row.last());
        self.batch = rows.concat();
    }

    /// Drops all values but the live ones, if there is enough garbage. Memo tables are emptied.
    #[inline]
    pub(super) fn collect_garbage(&mut self) {
        if self.m.heap.n_used_bytes() > self.n_live_bytes + self.n_garbage_bytes {
            self.copy_live_values();
        }
    }

    #[cold]
    fn copy_live_values(&mut self) {
        let mut constants = Vec::new();
        for memo in &mut self.m.memos {
            if memo.constant().is_some() {
                constants.extend(memo.constant());
            } else {
                memo.clear();
            }
        }
        let states = self
            .queue
            .iter_mut()
            .chain(&mut self.batch)
            .chain(&mut self.discovered_values)
            .chain(&mut self.current);
        let old = self.m.heap.reset(&self.model.heap);
        self.m.heap.adopt(&old, states.chain(constants));
        self.n_live_bytes = self.m.heap.n_used_bytes();
        let room = (self.m.budget.bytes / 2).saturating_sub(self.n_live_bytes);
        self.n_garbage_bytes = self.n_garbage_bytes.max(self.n_live_bytes.min(room / 2));
    }
}

/// Moves states from the workers with the largest batches to those with the smallest. The moved states are
/// consecutive: neighbors in the queue share successors, which both workers would otherwise discover and
/// check.
pub(super) fn balance(workers: &mut [Worker<'_>]) {
    let width = workers[0].row_width();
    let mut sizes: Vec<usize> = workers.iter().map(|worker| worker.batch.len() / width).collect();
    let fair = sizes.iter().sum::<usize>().div_ceil(workers.len());
    for giver in 0..workers.len() {
        for taker in 0..workers.len() {
            let n_moved = sizes[giver].saturating_sub(fair).min(fair.saturating_sub(sizes[taker]));
            if n_moved <= fair / 32 {
                continue;
            }
            let worker = &mut workers[giver];
            let moved = worker.batch.split_off((sizes[giver] - n_moved) * width);
            let parcel = worker.m.heap.pack(moved);
            workers[taker].inbox.push(parcel);
            sizes[giver] -= n_moved;
            sizes[taker] += n_moved;
        }
    }
}
