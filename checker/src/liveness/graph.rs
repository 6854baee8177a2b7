//! The graph of the reachable states. It is recorded only for a model with liveness properties.
//!
//! A state is its number in the order of discovery. An edge has a *label*: one bit for each *atom*, a state
//! predicate or an action that occurs in the temporal formulas. The first edge of each state is its
//! stuttering step.

use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use prefetch_index::prefetch_index;

use crate::threads::Threads;

/// State numbers have 32 bits here. This leaves room for the states of one more round.
const MAX_STATES: usize = 1 << 31;
/// The states that a thread adds to the index at once, and the lists of edges that are resolved at once.
const INDEXED_STATES: usize = 1 << 14;
const RESOLVED_LISTS: usize = 256;
/// Shorter lists are joined.
const MIN_LIST_EDGES: usize = 256;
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
    /// The edges of the next states, until [`Self::resolve_edges`], and their memory.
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

impl StateGraph {
    pub(crate) fn new(n_atoms: usize) -> Self {
        Self {
            fingerprints: Vec::new(),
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
    pub(crate) fn add_states(&mut self, fingerprints: &[u64], are_initial: bool) {
        self.fingerprints.extend_from_slice(fingerprints);
        self.n_initial += if are_initial { fingerprints.len() } else { 0 };
    }

    /// The fingerprint of a state.
    pub(crate) fn fingerprint(&self, state: u32) -> u64 {
        self.fingerprints[state as usize]
    }

    /// Adds the edges of the next states.
    pub(crate) fn add_edges(&mut self, edges: Edges) {
        self.is_constrained |= edges.is_constrained;
        self.n_unresolved_bytes += edges.n_bytes();
        match self.unresolved.last_mut() {
            Some(last) if last.targets.len() + edges.targets.len() < MIN_LIST_EDGES => {
                last.ends.extend(edges.ends.iter().map(|end| last.targets.len() + end));
                last.targets.extend(edges.targets);
                last.labels.extend(edges.labels);
            }
            _ => self.unresolved.push(edges),
        }
    }

    /// Gives the targets of the added edges their numbers. A target that is beyond the limit on states is
    /// left out.
    pub(crate) fn resolve_edges(&mut self, threads: &Threads) {
        let (index, width) = (Index::new(&self.fingerprints, threads), self.label_width);
        let n_edges = self.unresolved.iter().map(|it| it.targets.len()).sum();
        self.targets.reserve_exact(n_edges);
        self.labels.reserve_exact(n_edges * width);

        let mut n_states = self.n_expanded();
        let mut lists = std::mem::take(&mut self.unresolved).into_iter().map(|edges| {
            n_states += edges.ends.len();
            (n_states - edges.ends.len(), edges)
        });
        while lists.len() > 0 {
            let resolve =
                |(first, mut edges): (usize, Edges)| (index.resolve(first, &mut edges, width), edges);
            for (targets, edges) in threads.map(lists.by_ref().take(RESOLVED_LISTS), resolve) {
                self.starts.extend(edges.ends.iter().map(|end| self.targets.len() + end));
                self.labels.extend_from_slice(&edges.labels[..targets.len() * width]);
                self.targets.extend(targets);
            }
        }
        self.n_unresolved_bytes = 0;
    }

    /// The memory that it needs soon: vectors double, and each state has two slots in the index.
    pub(crate) fn n_peak_bytes(&self) -> usize {
        if self.fingerprints.len() > MAX_STATES {
            return usize::MAX / 2;
        }
        let n_bytes = 16 * self.fingerprints.len()
            + 8 * self.starts.len()
            + 4 * (self.targets.len() + self.labels.len());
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
        let index =
            Self { fingerprints, slots: (0..=2 * fingerprints.len()).map(|_| AtomicU64::new(0)).collect() };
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

    /// The numbers of the targets of the states from `first` on. The edges without one are removed.
    fn resolve(
        &self,
        first: usize,
        Edges { ends, targets, labels, .. }: &mut Edges,
        width: usize,
    ) -> Vec<u32> {
        let (mut numbers, mut start) = (Vec::with_capacity(targets.len()), 0);
        for (end, source) in ends.iter_mut().zip(first as u32..) {
            for edge in start..*end {
                self.prefetch(targets, edge);
                if edge != numbers.len() {
                    labels.copy_within(edge * width..(edge + 1) * width, numbers.len() * width);
                }
                numbers.extend(if targets[edge] == 0 { Some(source) } else { self.number(targets[edge]) });
            }
            start = std::mem::replace(end, numbers.len());
        }
        numbers
    }
}
