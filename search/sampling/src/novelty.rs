//! Novelty heuristic: finds states with rare features, from which walks should continue.
//!
//! A state is treated as a set of facts, such as "this message was sent" or "this process has this value".
//! The heuristic counts pairs of facts, up to renaming of elements (Lipovetzky and Geffner, *Width and
//! serialization of classical planning problems*, 2012). Two votes for different values are an example: walks
//! rarely reach such a pair, and bugs often lie a few steps beyond it.
//!
//! Invariant: this only guides the search, so hash collisions between pairs are harmless.

use std::hash::{BuildHasher, Hash};

use indexmap::IndexMap;
use rustc_hash::FxBuildHasher;

use crate::Dice;

/// The number of pairs sampled when picking a rare one.
const N_SAMPLED: usize = 12;
/// The number of hash buckets for pairs.
const MAX_PAIRS: u64 = 1 << 20;

/// The pairs of facts that steps have made true.
#[derive(Debug, Default)]
pub(crate) struct Novelty(IndexMap<u64, PairStats, FxBuildHasher>);

/// The number of times that a pair was made true or picked, and the shallowest state that has it.
#[derive(Clone, Copy, Debug)]
struct PairStats {
    n_times: usize,
    position: usize,
    depth: usize,
}

/// A set element or a value, together with its path in the state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StateFact {
    /// A hash of everything except the elements of uninterpreted sorts.
    form: u64,
    /// Those, by their sorts and their numbers.
    elements: Vec<(usize, u32)>,
}

impl StateFact {
    /// The fact with a further part that renaming leaves alone.
    #[must_use]
    pub fn marked(self, mark: impl Hash) -> Self {
        Self { form: hashed((self.form, mark)), ..self }
    }

    /// The fact with a further element.
    #[must_use]
    pub fn with_element(mut self, sort: usize, number: u32) -> Self {
        self.elements.push((sort, number));
        self
    }
}

impl Novelty {
    /// Counts the pairs that a step makes true. `position` and `depth` describe the state after it.
    pub(crate) fn record_step(
        &mut self,
        old: &[StateFact],
        all: &[StateFact],
        position: usize,
        depth: usize,
    ) {
        for new in all.iter().filter(|fact| !old.contains(fact)) {
            for other in all {
                let stats =
                    self.0.entry(pair_hash(new, other)).or_insert(PairStats { n_times: 0, position, depth });
                stats.n_times += 1;
                if depth <= stats.depth {
                    (stats.position, stats.depth) = (position, depth);
                }
            }
        }
    }

    /// Picks the index of a state with a rare pair.
    pub(crate) fn pick_rare_state(&mut self, dice: &Dice) -> Option<usize> {
        let some = (0..N_SAMPLED.min(self.0.len())).map(|_| dice.below(self.0.len()));
        let rarest = some.min_by_key(|at| self.0[*at].n_times * self.0[*at].depth.pow(2))?;
        self.0[rarest].n_times += 1;
        Some(self.0[rarest].position)
    }
}

fn hashed(parts: impl Hash) -> u64 {
    FxBuildHasher.hash_one(parts)
}

/// Hashes two facts: their forms, and which of their elements are equal.
fn pair_hash(one: &StateFact, other: &StateFact) -> u64 {
    let elements = || one.elements.iter().chain(&other.elements);
    let firsts = elements().map(|element| elements().position(|first| first == element));
    firsts.fold(hashed((one.form, other.form)), |hash, first| hashed((hash, first))) % MAX_PAIRS
}
