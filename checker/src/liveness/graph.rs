//! The graph of the reachable states. It is recorded only for a model with liveness properties.
//!
//! A state is its number in the order of discovery. An edge has a *label*: one bit for each *atom*, a state
//! predicate or an action that occurs in the temporal formulas. The first edge of each state is its
//! stuttering step.

use std::hash::{BuildHasherDefault, Hasher};
use std::ops::Range;

use indexmap::IndexSet;

#[derive(Clone, serde::Serialize, serde::Deserialize)]
pub(crate) struct StateGraph {
    /// The fingerprints of the states, by number.
    fingerprints: IndexSet<u64, BuildHasherDefault<Unhashed>>,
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

impl StateGraph {
    pub(crate) fn new(n_atoms: usize) -> Self {
        Self {
            fingerprints: IndexSet::default(),
            n_initial: 0,
            starts: vec![0],
            targets: Vec::new(),
            labels: Vec::new(),
            label_width: n_atoms.div_ceil(32),
            is_constrained: false,
        }
    }

    /// Adds the state with the next number.
    pub(crate) fn add_state(&mut self, fingerprint: u64, is_initial: bool) {
        self.fingerprints.insert(fingerprint);
        self.n_initial += usize::from(is_initial);
    }

    /// Adds the edges of the next states. A target that is beyond the limit on states is left out.
    pub(crate) fn add_edges(&mut self, edges: &Edges) {
        self.is_constrained |= edges.is_constrained;
        let mut start = 0;
        for end in &edges.ends {
            for edge in start..*end {
                let target = match edges.targets[edge] {
                    0 => Some(self.n_expanded()),
                    fingerprint => self.fingerprints.get_index_of(&fingerprint),
                };
                if let Some(target) = target {
                    self.targets.push(target as u32);
                    self.labels
                        .extend_from_slice(&edges.labels[edge * self.label_width..][..self.label_width]);
                }
            }
            self.starts.push(self.targets.len());
            start = *end;
        }
    }

    /// The memory that it needs soon: vectors double.
    pub(crate) fn n_peak_bytes(&self) -> usize {
        2 * (32 * self.fingerprints.len()
            + 8 * self.starts.len()
            + 4 * (self.targets.len() + self.labels.len()))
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

/// The hasher for fingerprints, which are hashes already.
#[derive(Default)]
struct Unhashed(u64);

impl Hasher for Unhashed {
    fn write(&mut self, bytes: &[u8]) {
        self.0 = bytes.iter().fold(self.0, |hash, byte| hash.rotate_left(8) ^ u64::from(*byte));
    }

    #[inline]
    fn write_u64(&mut self, fingerprint: u64) {
        self.0 = fingerprint;
    }

    #[inline]
    fn finish(&self) -> u64 {
        self.0
    }
}
