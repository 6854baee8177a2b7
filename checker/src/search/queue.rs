//! The states that a worker holds in full: its queue of chunks, and the discoveries that await their numbers.
//!
//! A *discovery* is a successor that is new as far as this worker knows. The *ledger*, the shared record of
//! all states, numbers those that really are new, and reports them in a *receipt*.
//!
//! Their values are ids in the worker's own heap. So they are the roots of its garbage collection, and a chunk
//! must be copied to move it to another worker.

use std::ops::Range;

use super::CHUNK_STATES;
use super::ledger::{Discovery, Expansion, Receipt, Snapshot};
use super::parcel::Parcel;
use super::worker::{Event, Finding, Worker};
use crate::heap::{Id, MAX_WORDS, Symmetry};
use crate::machine::Counters;
use crate::memo::Memo;
use crate::options::{Limit, Storage};

/// A search with fewer states keeps its garbage small, since that would outweigh its states.
const LARGE_SEARCH_STATES: usize = 1 << 18;
/// A heap is collected when it has this much garbage. In a large search, the heaps together may have this much
/// for each state.
const MIN_GARBAGE_BYTES: usize = 3 << 19;
const GARBAGE_BYTES_PER_STATE: usize = 16;

/// The states in a parcel on disk.
const STORED_PARCEL_STATES: usize = 16 * CHUNK_STATES;
/// While the queue is on disk, a worker runs at most this many chunks ahead of the ledger.
const MAX_CHUNKS_AHEAD: usize = 64;

/// The size of the first batch of initial states, and the factor by which their total grows.
const FIRST_INITIAL_STATES: usize = 1 << 18;
const INITIAL_STATES_FACTOR: usize = 8;

/// Queued states of one level with consecutive numbers.
pub(super) struct Chunk {
    pub(super) states: Range<usize>,
    pub(super) level: usize,
    /// The variables of each state.
    pub(super) values: Vec<Id>,
}

/// The discoveries of one expansion, until its receipt arrives.
pub(super) struct Unnumbered {
    parents: Range<usize>,
    n_states: usize,
    values: Vec<Id>,
    /// Present if a checkpoint is saved at a limit.
    undo: Option<Undo>,
}

/// The data with which an expansion is undone.
struct Undo {
    chunk: Chunk,
    /// Its share of [`Worker::witnessed`].
    witnessed: Vec<u64>,
}

impl Worker<'_> {
    /// The most states in a chunk. `TLCGet` must see the figures after each state.
    fn chunk_states(&self) -> usize {
        if self.model.is_sequential { 1 } else { CHUNK_STATES }
    }

    /// Queues the discoveries that the ledger has numbered, and drops the others.
    pub(super) fn enqueue(&mut self, receipt: &Receipt) {
        let position = self.unnumbered.iter().position(|it| it.parents == receipt.parents);
        let Unnumbered { values, .. } =
            position.and_then(|it| self.unnumbered.remove(it)).expect("a receipt answers an expansion");
        let (n, level) = (self.m.n_variables, receipt.level);
        let chunk_states = self.chunk_states();
        let mut at = self.queue.partition_point(|chunk| chunk.states.start < receipt.first);
        let new = (0..receipt.is_new.len()).filter(|position| receipt.is_new[*position]);
        for (number, position) in (receipt.first..).zip(new) {
            let continues = |last: &Chunk| last.states.end == number && last.level == level;
            if number % chunk_states == 0 || at == 0 || !continues(&self.queue[at - 1]) {
                let values = Vec::with_capacity(n * (chunk_states - number % chunk_states));
                self.queue.insert(at, Chunk { states: number..number, level, values });
                at += 1;
            }
            let chunk = &mut self.queue[at - 1];
            chunk.states.end += 1;
            chunk.values.extend_from_slice(&values[position * n..][..n]);
        }
    }

    /// Takes fewer than all chunks out of the queue, for another worker. They are the last of the level that
    /// comes next: neighbors in the queue share values and successors, so each worker should keep a long run.
    pub(super) fn pack(&mut self, n_chunks: usize) -> Parcel {
        let level = self.queue[n_chunks].level;
        let end = self.queue.partition_point(|chunk| chunk.level <= level);
        Parcel::new(self.queue.drain(end - n_chunks..end).collect(), &self.m.heap)
    }

    /// Takes the last chunks out of the queue, for the disk. Unless it is to be emptied, a parcel is full, and as
    /// many chunks stay.
    pub(super) fn pack_last(&mut self, empties: bool) -> Option<Parcel> {
        let (n_chunks, len) = (STORED_PARCEL_STATES / self.chunk_states(), self.queue.len());
        let is_due = len >= if empties { 1 } else { 2 * n_chunks };
        is_due.then(|| Parcel::new(self.queue.drain(len.saturating_sub(n_chunks)..).collect(), &self.m.heap))
    }

    pub(super) fn unpack(&mut self, parcel: Parcel) {
        for chunk in parcel.into_chunks(&mut self.m.heap) {
            let at = self.queue.partition_point(|known| known.states.start < chunk.states.start);
            self.queue.insert(at, chunk);
        }
    }

    /// Whether the discoveries of this chunk would pile up behind many others.
    pub(super) fn is_far_ahead(&self, first_state: usize) -> bool {
        self.unnumbered.len() >= MAX_CHUNKS_AHEAD
            && self.unnumbered.iter().any(|it| it.parents.start < first_state)
    }

    /// Generates and checks the initial states. They come in growing batches, so that a violation is found before
    /// a huge set is enumerated.
    pub(super) fn discover_initial(&mut self, symmetry: Option<&Symmetry>, snapshot: &Snapshot) -> Expansion {
        self.m.effects.counters.level = 1;
        self.m.wanted_initial = 0..FIRST_INITIAL_STATES;
        let event = loop {
            let event = self.expand(super::NO_PARENT, symmetry, &snapshot.seen).err();
            let end = self.m.wanted_initial.end;
            if event.is_some() || self.m.n_initial < end {
                break event;
            }
            self.m.wanted_initial = end..end.saturating_mul(INITIAL_STATES_FACTOR);
        };

        self.found.n_initial = self.n_generated;
        self.end_expansion(0..0, 0, event, None)
    }

    /// Expands the first chunk of the queue.
    pub(super) fn expand_next_chunk(
        &mut self,
        symmetry: Option<&Symmetry>,
        snapshot: &Snapshot,
    ) -> Expansion {
        let Chunk { states, level, values } = self.queue.pop_front().expect("the queue has a chunk");
        self.parents = values;
        self.m.effects.overwritten.clear();
        let witnessed_before = self.witnessed.clone();

        let event = self.begin_expansion(&states, level, snapshot).and_then(|()| {
            let n = self.m.n_variables;
            for (position, number) in states.clone().enumerate() {
                self.current.clear();
                self.current.extend_from_slice(&self.parents[position * n..][..n]);
                self.collect_garbage();
                self.expand(number as u32, symmetry, &snapshot.seen)?;
            }
            Ok(())
        });

        let undo = self.options.storage.is_some_and(Storage::saves_at_limit).then(|| Undo {
            chunk: Chunk { states: states.clone(), level, values: std::mem::take(&mut self.parents) },
            witnessed: self
                .witnessed
                .iter()
                .zip(witnessed_before)
                .map(|(now, before)| now - before)
                .collect(),
        });
        self.end_expansion(states, level, event.err(), undo)
    }

    /// Returns the chunks that have no receipt to the queue, and undoes the effects of their expansions.
    pub(super) fn undo_expansions(&mut self) {
        for Undo { chunk, witnessed } in self.unnumbered.drain(..).filter_map(|it| it.undo) {
            let at = self.queue.partition_point(|it| it.states.start < chunk.states.start);
            self.queue.insert(at, chunk);
            self.witnessed.iter_mut().zip(witnessed).for_each(|(total, n)| *total -= n);

            // A model with registers has one worker, so only its last expansion can lack a receipt.
            for (key, old) in std::mem::take(&mut self.m.effects.overwritten) {
                match old {
                    Some(value) => self.m.effects.registers.insert(key, value),
                    None => self.m.effects.registers.shift_remove(&key),
                };
            }
        }
    }

    fn begin_expansion(
        &mut self,
        states: &Range<usize>,
        level: usize,
        snapshot: &Snapshot,
    ) -> Result<(), Event> {
        if level > self.options.limits.depth {
            return Err(Event::stateless(Finding::Limit(Limit::Depth)));
        }
        // A state belongs to the first parent that has it as a successor, so the discoveries of later parents
        // must be forgotten. The others are forgotten when most of them have reached the ledger.
        let n_unnumbered: usize = self.unnumbered.iter().map(|it| it.n_states).sum();
        if states.start < self.last_parent || self.recent.len() >= 2 * n_unnumbered {
            self.recent.clear();
        }
        self.last_parent = states.start;
        self.found.n_spills = snapshot.seen.n_spills;

        let Snapshot { n_states, depth, .. } = *snapshot;
        let (generated, queue) = (self.n_generated, n_states.saturating_sub(states.end));
        let initial = snapshot.n_initial;
        self.m.effects.counters =
            Counters { level, diameter: depth + 1, distinct: n_states, generated, queue, initial, walks: 0 };
        self.m.reserve(0).map_err(|_| Event::stateless(self.limit()))
    }

    fn end_expansion(
        &mut self,
        states: Range<usize>,
        level: usize,
        event: Option<Event>,
        undo: Option<Undo>,
    ) -> Expansion {
        let fresh = Expansion { transitions: vec![0; self.model.actions.len()], ..Expansion::default() };
        let found = std::mem::replace(&mut self.found, fresh);
        let (n_states, values) = (found.discovered.len(), self.discovered_values.clone());
        self.unnumbered.push_back(Unnumbered { parents: states.clone(), n_states, values, undo });
        self.discovered_values.clear();
        self.discovered_values.shrink_to(1 << 16);
        Expansion { states, level, event, ..found }
    }

    /// Divides the worker's share of the memory. Returns whether that is running out.
    pub(super) fn plan_memory(&mut self, snapshot: &Snapshot) -> bool {
        let (n_bytes, state_bytes) = (snapshot.n_free_bytes, size_of::<Id>() * self.m.n_variables);
        let n_unnumbered: usize = self.unnumbered.iter().map(|it| it.n_states).sum();
        let n_queue_bytes = self.queue.len() * (self.chunk_states() * state_bytes + 2 * size_of::<Chunk>())
            + n_unnumbered * (state_bytes + 2 * size_of::<Discovery>());
        let n_memo_bytes =
            if self.model.is_sequential { 0 } else { self.m.memos.iter().map(Memo::n_bytes).sum() };

        self.m.budget.bytes = n_bytes.saturating_sub(n_queue_bytes + n_memo_bytes);
        self.allow_garbage(snapshot.n_states);

        n_queue_bytes > n_bytes / 4
            || self.m.n_bytes() > self.m.budget.bytes / 5 * 2
            || self.m.heap.n_words() > MAX_WORDS / 4 * 3
    }

    /// Returns all memory that the queued states do not need. Those that await their numbers cannot go to disk,
    /// and their amount depends on the schedule, so until they have, the ledger's memory is not charged.
    pub(super) fn release_memory(&mut self, snapshot: &Snapshot) {
        self.m.memos.iter_mut().for_each(Memo::release);
        self.drop_dead_values();
        self.m.heap.shrink();
        self.queue.shrink_to_fit();

        if self.plan_memory(snapshot) {
            self.m.budget.bytes = self.options.limits.memory / self.options.threads.max(1);
        }
    }

    /// Sets the amount of garbage at which the heap is collected.
    pub(super) fn allow_garbage(&mut self, n_states: usize) {
        let n_bytes = if n_states < LARGE_SEARCH_STATES { 0 } else { GARBAGE_BYTES_PER_STATE * n_states };
        let wanted = MIN_GARBAGE_BYTES.max(n_bytes / self.options.threads.max(1)).max(self.n_live_bytes);
        let room = self.n_spare_bytes();
        self.n_garbage_bytes = wanted.min(room / 2).max(self.n_live_bytes / 8);
        self.m.heap.reserve_bytes(self.n_live_bytes + self.n_garbage_bytes);
    }

    /// The room for garbage in the heap.
    fn n_spare_bytes(&self) -> usize {
        (self.m.budget.bytes / 2).min(size_of::<Id>() * MAX_WORDS).saturating_sub(self.n_live_bytes)
    }

    /// Drops all values but the live ones, if there is enough garbage. Memo tables are emptied.
    #[inline]
    pub(super) fn collect_garbage(&mut self) {
        if self.m.heap.n_used_bytes() > self.n_live_bytes + self.n_garbage_bytes {
            self.drop_dead_values();
        }
    }

    #[cold]
    fn drop_dead_values(&mut self) {
        let mut roots: Vec<&mut [Id]> =
            vec![&mut self.parents, &mut self.discovered_values, &mut self.current];
        roots.extend(self.queue.iter_mut().map(|chunk| &mut chunk.values[..]));
        for Unnumbered { values, undo, .. } in &mut self.unnumbered {
            roots.push(values);
            roots.extend(undo.as_mut().map(|it| &mut it.chunk.values[..]));
        }
        for memo in &mut self.m.memos {
            roots.extend(memo.clear_unless_constant().map(std::slice::from_mut));
        }
        self.m.heap.collect_garbage(&self.model.heap, &mut roots);
        self.n_live_bytes = self.m.heap.n_used_bytes();
        let room = self.n_spare_bytes();
        self.n_garbage_bytes = self.n_garbage_bytes.max(self.n_live_bytes.min(room / 2));
    }
}
