//! The graph of the reachable states. It is recorded only for a model with liveness properties.
//!
//! A state is its number in the order of discovery. An edge has a *label*: one bit for each *atom*, a state
//! predicate or an action that occurs in the temporal formulas. The first edge of each state is its
//! stuttering step.

use std::mem::take;
use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use prefetch_index::prefetch_index;

use crate::threads::Threads;

/// State numbers have 32 bits here. This leaves room for the states of one more round.
const MAX_STATES: usize = 1 << 31;
/// The number of a target beyond the limit on states. Like any state that is not expanded, it lies on no lasso.
const BEYOND_LIMIT: u32 = u32::MAX;
/// The states that a thread adds to the index at once.
const INDEXED_STATES: usize = 1 << 14;
/// Shorter lists are joined.
const MIN_LIST_LENGTH: usize = 256;
const PREFETCH_DISTANCE: usize = 16;

#[derive(serde::Serialize, serde::Deserialize)]
pub(crate) struct StateGraph {
    /// The fingerprints of the states, by number.
    fingerprints: Vec<u64>,
    /// The initial states have the lowest numbers.
    pub(super) n_initial: usize,
    /// The first edge of each expanded state, and then the number of edges.
    starts: Vec<usize>,
    targets: Vec<u32>,
    labels: Vec<u32>,
    /// The words of one label.
    pub(super) label_width: usize,
    /// Whether a constraint has removed a state or a step.
    pub(crate) is_constrained: bool,
    /// The fingerprints of the next states, until [`Self::resolve_edges`], and their number.
    #[serde(skip)]
    added: Vec<Vec<u64>>,
    #[serde(skip)]
    n_added: usize,
    /// Likewise the edges of the next states, and their memory.
    #[serde(skip)]
    unresolved: Vec<Edges>,
    #[serde(skip)]
    n_unresolved_bytes: usize,
}

/// The edges of consecutive states as a worker records them, before their targets have numbers.
#[derive(Default)]
pub(crate) struct Edges {
    /// For each state, the number of edges up to its last.
    pub(crate) ends: Vec<usize>,
    /// The fingerprints of the targets; `0` for a stuttering step.
    pub(crate) targets: Vec<u64>,
    pub(crate) labels: Vec<u32>,
    pub(crate) is_constrained: bool,
}

impl Edges {
    pub(crate) fn n_bytes(&self) -> usize {
        8 * (self.ends.capacity() + self.targets.capacity()) + 4 * self.labels.capacity()
    }

    #[inline]
    pub(crate) fn push(&mut self, target: u64, label: &[u32]) {
        self.targets.push(target);
        for word in label {
            self.labels.push(*word);
        }
    }

    /// The targets and the labels of the state at a position.
    pub(crate) fn of_state(&self, position: usize) -> (&[u64], &[u32]) {
        let (start, end) =
            (position.checked_sub(1).map_or(0, |before| self.ends[before]), self.ends[position]);
        let width = self.labels.len() / self.targets.len();
        (&self.targets[start..end], &self.labels[start * width..end * width])
    }
}

/// The part of the graph that one list of [`Edges`] fills.
struct Section<'g> {
    first_state: usize,
    first_edge: usize,
    ends: &'g mut [usize],
    targets: &'g mut [u32],
    labels: &'g mut [u32],
}

impl Section<'_> {
    /// Splits off the room for some edges.
    fn split_off(&mut self, edges: &Edges) -> Self {
        let Self { first_state, first_edge, .. } = *self;
        self.first_state += edges.ends.len();
        self.first_edge += edges.targets.len();
        Self {
            first_state,
            first_edge,
            ends: split_front(&mut self.ends, edges.ends.len()),
            targets: split_front(&mut self.targets, edges.targets.len()),
            labels: split_front(&mut self.labels, edges.labels.len()),
        }
    }

    fn fill(self, edges: &Edges, index: &Index<'_>) {
        self.labels.copy_from_slice(&edges.labels);

        let mut start = 0;
        for (position, end) in edges.ends.iter().copied().enumerate() {
            self.ends[position] = self.first_edge + end;
            for edge in start..end {
                index.prefetch(&edges.targets, edge);
                self.targets[edge] = match edges.targets[edge] {
                    0 => (self.first_state + position) as u32,
                    fingerprint => index.number(fingerprint).unwrap_or(BEYOND_LIMIT),
                };
            }
            start = end;
        }
    }
}

#[expect(clippy::mut_mut, reason = "the slice itself is shortened")]
fn split_front<'l, T>(room: &mut &'l mut [T], length: usize) -> &'l mut [T] {
    room.split_off_mut(..length).expect("there is room for all lists")
}

impl StateGraph {
    pub(crate) fn new(n_atoms: usize) -> Self {
        Self {
            fingerprints: Vec::new(),
            added: Vec::new(),
            n_added: 0,
            unresolved: Vec::new(),
            n_unresolved_bytes: 0,
            n_initial: 0,
            starts: vec![0],
            targets: Vec::new(),
            labels: Vec::new(),
            label_width: n_atoms.div_ceil(32),
            is_constrained: false,
        }
    }

    /// Adds the states with the next numbers.
    pub(crate) fn add_states(&mut self, fingerprints: Vec<u64>, are_initial: bool) {
        self.n_initial += if are_initial { fingerprints.len() } else { 0 };
        self.n_added += fingerprints.len();
        match self.added.last_mut() {
            Some(last) if last.len() + fingerprints.len() < MIN_LIST_LENGTH => last.extend(fingerprints),
            _ => self.added.push(fingerprints),
        }
    }

    /// The fingerprint of a state of the resolved graph.
    pub(crate) fn fingerprint(&self, state: u32) -> u64 {
        self.fingerprints[state as usize]
    }

    /// Adds the edges of the next states.
    pub(crate) fn add_edges(&mut self, mut edges: Edges) {
        // A limit or an error may have left the last state unfinished.
        edges.targets.truncate(edges.ends.last().copied().unwrap_or(0));
        edges.labels.truncate(edges.targets.len() * self.label_width);

        self.is_constrained |= edges.is_constrained;
        self.n_unresolved_bytes += edges.n_bytes();
        match self.unresolved.last_mut() {
            Some(last) if last.targets.len() + edges.targets.len() < MIN_LIST_LENGTH => {
                last.ends.extend(edges.ends.iter().map(|end| last.targets.len() + end));
                last.targets.extend(edges.targets);
                last.labels.extend(edges.labels);
            }
            _ => self.unresolved.push(edges),
        }
    }

    /// Gives the targets of the added edges their numbers.
    pub(crate) fn resolve_edges(&mut self, threads: &Threads) {
        let mut room = threads.grow(&mut self.fingerprints, take(&mut self.n_added));
        let added = take(&mut self.added).into_iter().map(|list| (split_front(&mut room, list.len()), list));
        threads.map(added, |(place, list)| place.copy_from_slice(&list));
        let index = Index::new(&self.fingerprints, threads);

        let lists = take(&mut self.unresolved);
        let total = |length: fn(&Edges) -> usize| lists.iter().map(length).sum();
        let mut rest = Section {
            first_state: self.n_expanded(),
            first_edge: self.n_edges(),
            ends: threads.grow(&mut self.starts, total(|it| it.ends.len())),
            targets: threads.grow(&mut self.targets, total(|it| it.targets.len())),
            labels: threads.grow(&mut self.labels, total(|it| it.labels.len())),
        };
        let sections = lists.into_iter().map(|edges| (rest.split_off(&edges), edges));
        threads.map(sections, |(section, edges)| section.fill(&edges, &index));
        self.n_unresolved_bytes = 0;
    }

    /// The memory that it needs soon: vectors are copied to grow, and each state has two slots in the index.
    pub(crate) fn n_peak_bytes(&self) -> usize {
        let n_states = self.fingerprints.len() + self.n_added;
        if n_states > MAX_STATES {
            return usize::MAX / 2;
        }
        let n_bytes = 16 * n_states + 8 * self.starts.len() + 4 * (self.targets.len() + self.labels.len());
        2 * (n_bytes + size_of_val(&self.unresolved[..])) + self.n_unresolved_bytes
    }

    /// The number of states whose edges are known; these have the lowest numbers.
    pub(super) fn n_expanded(&self) -> usize {
        self.starts.len() - 1
    }

    pub(super) fn n_edges(&self) -> usize {
        self.targets.len()
    }

    #[inline]
    pub(super) fn edges(&self, state: u32) -> Range<usize> {
        self.starts[state as usize]..self.starts[state as usize + 1]
    }

    pub(super) fn source(&self, edge: usize) -> u32 {
        self.starts.partition_point(|start| *start <= edge) as u32 - 1
    }

    #[inline]
    pub(super) fn target(&self, edge: usize) -> u32 {
        self.targets[edge]
    }

    #[inline]
    pub(super) fn label(&self, edge: usize) -> &[u32] {
        &self.labels[edge * self.label_width..][..self.label_width]
    }

    pub(super) fn is_stuttering(&self, edge: usize) -> bool {
        self.starts.binary_search(&edge).is_ok()
    }
}

/// Finds the number of a fingerprint, with linear probing. A slot has the low half of the fingerprint, and 1
/// more than the number.
struct Index<'g> {
    fingerprints: &'g [u64],
    slots: Vec<AtomicU64>,
}

impl<'g> Index<'g> {
    fn new(fingerprints: &'g [u64], threads: &Threads) -> Self {
        // The allocator zeroes a large list lazily, and the conversion is in place.
        let slots = vec![0; 2 * fingerprints.len() + 1].into_iter().map(AtomicU64::new).collect();
        let index = Self { fingerprints, slots };

        threads.map(fingerprints.chunks(INDEXED_STATES).enumerate(), |(chunk, own)| {
            for (position, fingerprint) in own.iter().enumerate() {
                index.prefetch(own, position);
                let entry = fingerprint << 32 | (chunk * INDEXED_STATES + position + 1) as u64;
                index.probes(*fingerprint).find(|slot| {
                    slot.load(Relaxed) == 0 && slot.compare_exchange(0, entry, Relaxed, Relaxed).is_ok()
                });
            }
        });
        index
    }

    #[inline]
    fn first_slot(&self, fingerprint: u64) -> usize {
        ((u128::from(fingerprint) * self.slots.len() as u128) >> 64) as usize
    }

    #[inline]
    fn probes(&self, fingerprint: u64) -> impl Iterator<Item = &AtomicU64> {
        self.slots[self.first_slot(fingerprint)..].iter().chain(&self.slots)
    }

    /// Requests the slot of a later fingerprint of a list.
    #[inline]
    fn prefetch(&self, fingerprints: &[u64], position: usize) {
        if let Some(later) = fingerprints.get(position + PREFETCH_DISTANCE) {
            prefetch_index(&self.slots[..], self.first_slot(*later));
        }
    }

    #[inline]
    fn number(&self, fingerprint: u64) -> Option<u32> {
        let is_it = |entry: u64| {
            (entry >> 32) as u32 == fingerprint as u32
                && self.fingerprints[entry as u32 as usize - 1] == fingerprint
        };
        let entry = self.probes(fingerprint).map(|it| it.load(Relaxed)).find(|it| *it == 0 || is_it(*it))?;
        (entry as u32).checked_sub(1)
    }
}
