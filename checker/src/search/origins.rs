//! How each state was discovered, in 34 bits: enough to rebuild a shortest trace to it.

use std::borrow::Cow;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::NO_PARENT;
use super::disk::{Disk, Extent, ScratchFile};

/// The number of states in a block.
pub(super) const BLOCK_STATES: usize = 4096;

#[derive(Default)]
pub(super) struct Origins {
    /// The first blocks may be on disk, and the others are in memory.
    file: Option<Arc<ScratchFile>>,
    stored: Vec<Extent>,
    blocks: Vec<Block>,
    len: usize,
}

/// The origins of consecutive states.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Block {
    /// The *check* of each state: the low half of its fingerprint, which identifies it among the successors
    /// of another state.
    checks: Vec<u32>,
    first_parent: u32,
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
        self.blocks.len() * BLOCK_STATES * 9 / 2
    }

    /// Adds the state with the next number.
    #[inline]
    pub(super) fn push(&mut self, parent: u32, fingerprint: u64) {
        if self.len.is_multiple_of(BLOCK_STATES) {
            let checks = Vec::with_capacity(BLOCK_STATES);
            self.blocks.push(Block { checks, first_parent: parent, parents: Vec::new() });
        }
        let block = &mut self.blocks[self.len / BLOCK_STATES - self.stored.len()];

        let bit = block.checks.len() + parent.wrapping_sub(block.first_parent) as usize;
        block.parents.resize(bit / 64 + 1, 0);
        block.parents[bit / 64] |= 1 << (bit % 64);
        block.checks.push(fingerprint as u32);
        self.len += 1;
    }

    /// Adds the states of a block, after those of full blocks.
    pub(super) fn push_block(&mut self, block: Block) {
        self.len += block.checks.len();
        self.blocks.push(block);
    }

    /// Moves the full blocks to disk.
    pub(super) fn spill(&mut self, disk: &Disk<'_>) {
        let file = self.file.get_or_insert_with(|| disk.create());
        for block in self.blocks.drain(..self.len / BLOCK_STATES - self.stored.len()) {
            self.stored.push(file.append(&postcard::to_stdvec(&block).expect("a block can be encoded")));
        }
    }

    /// `None` after a failure of the disk.
    pub(super) fn block(&self, index: usize) -> Option<Cow<'_, Block>> {
        match self.stored.get(index) {
            Some(extent) => postcard::from_bytes(&extent.read()?).ok().map(Cow::Owned),
            None => Some(Cow::Borrowed(&self.blocks[index - self.stored.len()])),
        }
    }

    pub(super) fn check(&self, state: u32) -> u32 {
        self.block(state as usize / BLOCK_STATES)
            .map_or(0, |block| block.checks[state as usize % BLOCK_STATES])
    }

    /// The checks of the states from an initial one to this one; none for [`NO_PARENT`].
    pub(super) fn checks_to(&self, mut state: u32) -> Vec<u32> {
        let mut checks = Vec::new();
        while state != NO_PARENT
            && let index = state as usize / BLOCK_STATES
            && let Some(block) = self.block(index)
        {
            while state != NO_PARENT && state as usize / BLOCK_STATES == index {
                checks.push(block.checks[state as usize % BLOCK_STATES]);
                state = block.parent(state as usize % BLOCK_STATES);
            }
        }

        checks.reverse();
        checks
    }
}

impl Block {
    fn parent(&self, position: usize) -> u32 {
        let (mut word, mut n_skipped) = (0, position as u32);
        while self.parents[word].count_ones() <= n_skipped {
            n_skipped -= self.parents[word].count_ones();
            word += 1;
        }

        let rest = (0..n_skipped).fold(self.parents[word], |bits, _| bits & (bits - 1));
        self.first_parent.wrapping_add((64 * word + rest.trailing_zeros() as usize - position) as u32)
    }
}
