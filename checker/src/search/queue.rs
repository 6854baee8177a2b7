//! The states that are not expanded yet, in the order of their numbers.
//!
//! A *chunk* has states that one expansion has discovered. They stay in the form in which it built them,
//! until a worker needs another form or the memory runs short. A *job* refers to consecutive states, which it
//! leaves in the queue.

use std::collections::VecDeque;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard};

use super::disk::Extent;
use super::worker::Worker;
use crate::heap::{Arena, Heap, Id};
use crate::learned::{Layout, PackedRows, Rows};
use crate::threads::lock;

/// The memory of a chunk besides its states.
const CHUNK_BYTES: usize = 320;
/// Rows with fewer words are not worth packing.
const MIN_PACKED_WIDTH: usize = 16;

#[derive(Default)]
pub(super) struct Queue {
    chunks: VecDeque<Chunk>,
    /// The first state that is not expanded, and the first after those that went to disk.
    start: usize,
    stored_end: usize,
    pub(super) n_bytes: usize,
}

#[derive(Clone)]
pub(super) struct Chunk {
    pub(super) numbers: Range<usize>,
    /// 1 for initial states, 2 for their successors, and so on.
    pub(super) level: usize,
    pub(super) form: Form,
    pub(super) states: Arc<Mutex<States>>,
    pub(super) n_bytes: usize,
}

/// What it takes to read some states.
#[derive(Clone)]
pub(super) enum Form {
    /// The heap of the worker with this index.
    Values(usize),
    Parcel,
    Rows(Arc<Layout>),
}

pub(super) enum States {
    /// The variables of each state.
    Values(Vec<Id>),
    Parcel(Parcel),
    Rows(Rows),
    Packed(PackedRows),
    /// The bytes of a parcel or of rows.
    Stored(Extent),
}

/// The variables of some states, with a copy of their values.
pub(super) struct Parcel {
    pub(super) ids: Vec<Id>,
    pub(super) arena: Arena,
}

/// Consecutive states of one level and one form.
pub(super) struct Job {
    pub(super) numbers: Range<usize>,
    chunks: Vec<Chunk>,
}

impl PartialEq for Form {
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Values(a), Self::Values(b)) => a == b,
            (Self::Rows(a), Self::Rows(b)) => Arc::ptr_eq(a, b),
            (Self::Parcel, Self::Parcel) => true,
            _ => false,
        }
    }
}

impl Queue {
    pub(super) fn push(&mut self, chunk: Chunk) {
        if !chunk.numbers.is_empty() {
            self.n_bytes += CHUNK_BYTES + chunk.n_bytes;
            self.chunks.push_back(chunk);
        }
    }

    /// Drops the states before this one.
    pub(super) fn advance(&mut self, start: usize) {
        self.start = start;
        let n_done = self.chunks.iter().take_while(|it| it.numbers.end <= start).count();
        self.n_bytes -= self.chunks.drain(..n_done).map(|it| CHUNK_BYTES + it.n_bytes).sum::<usize>();
    }

    /// The first queued state beyond a level.
    pub(super) fn end_of_level(&self, level: usize) -> Option<usize> {
        Some(self.chunks.get(self.chunks.partition_point(|it| it.level <= level))?.numbers.start)
    }

    /// Divides the queued states in a range into jobs of at most this size.
    pub(super) fn jobs(&self, numbers: Range<usize>, size: usize) -> impl Iterator<Item = Job> {
        let mut start = numbers.start.max(self.start);
        let mut position =
            if start == self.start { 0 } else { self.chunks.partition_point(|it| it.numbers.end <= start) };
        std::iter::from_fn(move || {
            let (first, end) =
                (self.chunks.get(position).filter(|_| start < numbers.end)?, numbers.end.min(start + size));
            let belongs =
                |it: &&Chunk| it.numbers.start < end && it.level == first.level && it.form == first.form;
            let chunks: Vec<Chunk> = self.chunks.range(position..).take_while(belongs).cloned().collect();

            let last_end = chunks.last()?.numbers.end;
            position += chunks.len() - usize::from(end < last_end);
            Some(Job { numbers: std::mem::replace(&mut start, end.min(last_end))..start, chunks })
        })
    }

    /// Takes out the states that have not been on disk, as jobs of this size. The caller pushes them back.
    pub(super) fn take_resident(&mut self, size: usize) -> Vec<Job> {
        let jobs: Vec<Job> = self.jobs(self.stored_end..usize::MAX, size).collect();
        let n_stored = self.chunks.partition_point(|it| it.numbers.end <= self.stored_end);
        self.n_bytes -= self.chunks.drain(n_stored..).map(|it| CHUNK_BYTES + it.n_bytes).sum::<usize>();
        self.stored_end = jobs.last().map_or(self.stored_end, |it| it.numbers.end);
        jobs
    }

    /// Adds states on disk, after others that are.
    pub(super) fn push_stored(&mut self, numbers: Range<usize>, level: usize, form: Form, extent: Extent) {
        self.stored_end = numbers.end;
        self.push(Chunk {
            numbers,
            level,
            form,
            states: Arc::new(Mutex::new(States::Stored(extent))),
            n_bytes: 0,
        });
    }
}

impl States {
    /// Keeps the states at these increasing positions, and returns their memory. There are `n` variables.
    pub(super) fn keep(&mut self, positions: Option<&[u32]>, n: usize) -> usize {
        fn keep<T: Copy>(items: &mut Vec<T>, positions: Option<&[u32]>, width: usize) -> usize {
            if let Some(positions) = positions {
                let mut kept = Vec::with_capacity(positions.len() * width);
                for run in positions.chunk_by(|a, b| a + 1 == *b) {
                    kept.extend_from_slice(&items[run[0] as usize * width..][..run.len() * width]);
                }
                *items = kept;
            }
            items.capacity() * size_of::<T>()
        }

        match self {
            Self::Values(ids) => keep(ids, positions, n),
            Self::Rows(rows) => keep(&mut rows.words, positions, rows.width),
            Self::Parcel(_) | Self::Packed(_) | Self::Stored(_) => {
                unreachable!("an expansion builds values or rows")
            }
        }
    }

    /// Packs wide rows, if that halves them, and then returns their memory.
    pub(super) fn pack(&mut self) -> Option<usize> {
        let Self::Rows(rows @ Rows { width: MIN_PACKED_WIDTH.., .. }) = self else { return None };
        let packed = Some(PackedRows::new(rows)).filter(|it| 2 * it.words.len() < rows.words.len())?;
        let n_bytes = size_of_val(&packed.words[..]);
        *self = Self::Packed(packed);
        Some(n_bytes)
    }
}

impl Parcel {
    pub(super) fn new(mut ids: Vec<Id>, heap: &Heap) -> Self {
        Self { arena: heap.extract(&mut ids), ids }
    }

    /// The number of ids, the ids and the arena: all as 32-bit words.
    pub(super) fn to_bytes(&self) -> Vec<u8> {
        let words = [&[Id(self.ids.len() as u32)], &self.ids[..], &self.arena.words].concat();
        words.into_iter().map(|word| word.0.to_le_bytes()).collect::<Vec<_>>().into_flattened()
    }

    fn from_bytes(bytes: &[u8]) -> Self {
        let words = words_of(bytes);
        let (ids, arena) = words[1..].split_at(words[0].0 as usize);
        Self { ids: ids.to_vec(), arena: Arena::of_words(arena.to_vec()) }
    }
}

pub(super) fn words_of(bytes: &[u8]) -> Vec<Id> {
    bytes.as_chunks().0.iter().map(|it| Id(u32::from_le_bytes(*it))).collect()
}

impl Job {
    pub(super) fn level(&self) -> usize {
        self.chunks[0].level
    }

    pub(super) fn form(&self) -> &Form {
        &self.chunks[0].form
    }

    /// The worker that alone can read it, if there is one.
    pub(super) fn owner(&self) -> Option<usize> {
        if let Form::Values(owner) = self.form() { Some(*owner) } else { None }
    }

    /// The same job, whose chunks stay on disk when it is read.
    pub(super) fn detached(mut self) -> Self {
        for chunk in &mut self.chunks {
            let extent = if let States::Stored(it) = &*lock(&chunk.states) { it.clone() } else { continue };
            chunk.states = Arc::new(Mutex::new(States::Stored(extent)));
        }
        self
    }

    /// The states of each chunk, with the positions of those that belong to the job. They are still stored
    /// only after a failure of the disk.
    fn parts(&self) -> impl Iterator<Item = (MutexGuard<'_, States>, Range<usize>)> {
        self.chunks.iter().map(|Chunk { numbers, form, states, .. }| {
            let mut states = lock(states);
            if let States::Packed(packed) = &*states {
                *states = States::Rows(packed.unpack());
            } else if let States::Stored(extent) = &*states
                && let Some(bytes) = extent.read()
            {
                *states = if *form == Form::Parcel {
                    States::Parcel(Parcel::from_bytes(&bytes))
                } else {
                    States::Rows(Rows::from_bytes(&bytes))
                };
            }
            (
                states,
                self.numbers.start.saturating_sub(numbers.start)
                    ..self.numbers.end.min(numbers.end) - numbers.start,
            )
        })
    }

    /// Its states, if they have the form of rows.
    pub(super) fn rows(&self) -> Option<Rows> {
        let mut all = Rows::default();
        for (states, positions) in self.parts() {
            let States::Rows(Rows { width, words }) = &*states else { return None };
            all.words.reserve((self.numbers.len() * width).saturating_sub(all.words.len()));
            all.extend(&words[positions.start * width..positions.end * width], *width);
        }
        Some(all)
    }
}

impl Worker<'_> {
    /// The variables of a job's states; `None` after a failure of the disk.
    pub(super) fn values_of(&mut self, job: &Job) -> Option<Vec<Id>> {
        let n = self.m.n_variables;
        let mut all = Vec::with_capacity(n * job.numbers.len());
        if let Form::Rows(layout) = job.form() {
            let (rows, codec) = (job.rows()?, self.codec(layout));
            for row in rows.words.chunks_exact(rows.width) {
                all.extend((0..n).map(|variable| self.codecs[codec].decode(&mut self.m.heap, variable, row)));
            }
            return Some(all);
        }

        for (states, positions) in job.parts() {
            let (States::Values(ids) | States::Parcel(Parcel { ids, .. })) = &*states else { return None };
            let first = all.len();
            all.extend_from_slice(&ids[positions.start * n..positions.end * n]);
            if let States::Parcel(parcel) = &*states {
                self.m.heap.adopt(&parcel.arena, &mut all[first..]);
            }
        }
        Some(all)
    }

    pub(super) fn parcel_of(&mut self, job: &Job) -> Parcel {
        Parcel::new(self.values_of(job).unwrap_or_default(), &self.m.heap)
    }

    /// A copy of one of its own jobs that any worker can read.
    pub(super) fn released(&mut self, job: &Job) -> Job {
        let states = Arc::new(Mutex::new(States::Parcel(self.parcel_of(job))));
        let chunk = Chunk {
            numbers: job.numbers.clone(),
            level: job.level(),
            form: Form::Parcel,
            states,
            n_bytes: 0,
        };
        Job { numbers: job.numbers.clone(), chunks: vec![chunk] }
    }
}
