//! How each state was discovered, in 34 bits: enough to rebuild a shortest trace to it.

use std::borrow::Cow;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::NO_PARENT;
use super::disk::{Disk, Extent, ScratchFile};
use crate::threads::Threads;

/// A block with fewer states is appended to the one before, unless that has this many.
const MIN_BLOCK_STATES: usize = 64;
const MAX_BLOCK_STATES: usize = 4096;
/// The number of blocks in a *volume*, which goes to disk as a whole.
const VOLUME_BLOCKS: usize = 64;

#[derive(Default)]
pub(super) struct Origins {
    file: Option<Arc<ScratchFile>>,
    /// The volumes on disk and the later blocks in memory, each with its first state.
    stored: Vec<(usize, Extent)>,
    blocks: Vec<(usize, Block)>,
    len: usize,
}

/// The origins of consecutive states.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Block {
    /// The *check* of each state: the low half of its fingerprint, which identifies it among the successors
    /// of another state.
    checks: Vec<u32>,
    pub(super) first_parent: usize,
    /// The parents, which never decrease, in unary. Each state has a set bit, and the number of clear bits
    /// before it is the distance of its parent from the first, where [`NO_PARENT`] comes before 0.
    parents: Vec<u64>,
}

impl Origins {
    /// The number of states.
    pub(super) fn len(&self) -> usize {
        self.len
    }

    pub(super) fn n_bytes(&self) -> usize {
        let n_states = self.blocks.first().map_or(0, |(first, _)| self.len - first);
        5 * n_states + 2 * (size_of_val(&self.blocks[..]) + size_of_val(&self.stored[..]))
    }

    /// Adds the states with the next numbers.
    pub(super) fn push(&mut self, block: Block) {
        let first = self.len;
        self.len += block.len();
        match self.blocks.last_mut() {
            _ if block.checks.is_empty() => {}
            Some((_, last)) if block.len() < MIN_BLOCK_STATES && last.len() < MAX_BLOCK_STATES => {
                block.parents().zip(&block.checks).for_each(|(parent, check)| last.push(parent, *check));
            }
            _ => self.blocks.push((first, block)),
        }
    }

    /// Counts states whose origins are never asked for.
    pub(super) fn skip(&mut self, n_states: usize) {
        self.len += n_states;
    }

    /// Moves all blocks to disk.
    pub(super) fn spill(&mut self, disk: &Disk<'_>, threads: &Threads) {
        let file = self.file.get_or_insert_with(|| disk.create());
        self.stored
            .extend(threads.map(self.blocks.chunks(VOLUME_BLOCKS), |it| (it[0].0, file.append(&encode(it)))));
        self.blocks.clear();
    }

    /// All blocks, as encoded volumes.
    pub(super) fn volumes(&self) -> impl Iterator<Item = Vec<u8>> {
        let stored = self.stored.iter().map(|(_, extent)| extent.read().unwrap_or_default());
        stored.chain(self.blocks.chunks(VOLUME_BLOCKS).map(encode))
    }

    /// The blocks around a state; `None` after a failure of the disk.
    fn volume(&self, state: usize) -> Option<Cow<'_, [(usize, Block)]>> {
        if self.blocks.first().is_some_and(|(first, _)| *first <= state) {
            return Some(Cow::Borrowed(&self.blocks));
        }
        postcard::from_bytes(&containing(&self.stored, state)?.1.read()?).ok()
    }

    pub(super) fn check(&self, state: usize) -> u32 {
        let volume = self.volume(state).unwrap_or_default();
        containing(&volume, state).map_or(0, |(first, block)| block.checks[state - first])
    }

    /// The checks of the states from an initial one to this one; none for [`NO_PARENT`].
    pub(super) fn checks_to(&self, mut state: usize) -> Vec<u32> {
        let mut checks = Vec::new();
        while state != NO_PARENT
            && let Some(volume) = self.volume(state)
        {
            while state != NO_PARENT
                && let Some((first, block)) = containing(&volume, state)
            {
                checks.push(block.checks[state - first]);
                state = block.parent(state - first);
            }
        }

        checks.reverse();
        checks
    }
}

/// The last item that does not begin after a state.
fn containing<T>(items: &[(usize, T)], state: usize) -> Option<&(usize, T)> {
    items[..items.partition_point(|(first, _)| *first <= state)].last()
}

fn encode(volume: &[(usize, Block)]) -> Vec<u8> {
    postcard::to_vec(volume).expect("blocks can be encoded")
}

impl Block {
    pub(super) fn with_capacity(n_states: usize) -> Self {
        Self { checks: Vec::with_capacity(n_states), ..Self::default() }
    }

    pub(super) fn len(&self) -> usize {
        self.checks.len()
    }

    #[inline]
    pub(super) fn push(&mut self, parent: usize, check: u32) {
        if self.checks.is_empty() {
            self.first_parent = parent;
        }
        let bit = self.checks.len() + parent.wrapping_sub(self.first_parent);
        self.parents.resize(bit / 64 + 1, 0);
        self.parents[bit / 64] |= 1 << (bit % 64);
        self.checks.push(check);
    }

    fn parents(&self) -> impl Iterator<Item = usize> {
        (0..self.len()).map(|position| self.parent(position))
    }

    fn parent(&self, position: usize) -> usize {
        let (mut word, mut n_skipped) = (0, position as u32);
        while self.parents[word].count_ones() <= n_skipped {
            n_skipped -= self.parents[word].count_ones();
            word += 1;
        }

        let rest = (0..n_skipped).fold(self.parents[word], |bits, _| bits & (bits - 1));
        self.first_parent.wrapping_add(64 * word + rest.trailing_zeros() as usize - position)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_is_found_beyond_32_bits() {
        let first = 5 << 32;
        let mut origins = Origins { len: first, ..Origins::default() };
        for parent in [NO_PARENT, first, first + 100] {
            let mut block = Block::default();
            (0..100).for_each(|check| {
                block.push(if parent == NO_PARENT { parent } else { parent + check / 2 }, check as u32);
            });
            origins.push(block);
        }

        assert_eq!(origins.checks_to(first + 280), [20, 40, 80]);
    }
}
