//! How a replica of `GenJolteon` gets the ancestors of its decided block, and gives them to others.
//!
//! They travel as hints, which are not signed: `Settle` takes only the block with the right digest.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use paxprove_runtime::{Node, Service};
use serde::{Deserialize, Serialize};

use super::N_REPLICAS;
use crate::generated::genjolteon_nodes::{Digest, NidNode, NidState};
use crate::nodes::TRANSFER_BYTES;
use crate::nodes::blocks::{self, Block};

/// The size of the blocks in an answer, but for the last. It is small because all replicas get the answer.
const ANSWER_BYTES: usize = TRANSFER_BYTES / 4;

#[derive(Serialize, Deserialize)]
pub enum Hint {
    /// Asks one replica for a block, and for its ancestors above a height.
    Wanted {
        of: usize,
        height: i64,
        digest: Digest,
        above: i64,
    },
    Blocks(Vec<Block>),
}

#[derive(Default)]
pub struct Ancestors {
    /// The blocks that others have sent since the last call of [`Ancestors::settle`].
    received: BTreeSet<Block>,
    /// The hints to send in the next tick, by the replica that has asked.
    answers: BTreeMap<usize, Hint>,
    n_ticks: usize,
}

impl Ancestors {
    pub fn on_hint(&mut self, state: &NidState, index: usize, from: usize, hint: Hint) {
        match hint {
            Hint::Wanted { of, height, digest, above } if of == index => {
                let sets = [&state.settled, &state.kept];
                let (mut answer, mut n_bytes, mut next) = (Vec::new(), 0, find(sets, height, &digest));
                while let Some(block) = next.filter(|block| block.height > above && n_bytes < ANSWER_BYTES) {
                    answer.push(block.clone());
                    n_bytes += blocks::size(block);
                    next = find(sets, block.height - 1, &block.parent);
                }
                self.answers.insert(from, Hint::Blocks(answer));
            }
            Hint::Wanted { .. } => {}
            Hint::Blocks(blocks) => self.received.extend(blocks.into_iter().filter(blocks::is_sealed)),
        }
    }

    /// Sends the answers, and asks the replicas in turn for a missing block.
    pub fn on_tick<S: Service<Machine = NidNode, Hint = Hint>>(
        &mut self,
        node: &Node<S>,
        n_applied: i64,
    ) -> Result<()> {
        for answer in std::mem::take(&mut self.answers).into_values() {
            node.broadcast(&answer)?;
        }

        self.n_ticks += 1;
        let Some(orphan) = first_orphan(node.machine.state(), n_applied) else { return Ok(()) };
        let (of, height, digest) = (self.n_ticks % N_REPLICAS, orphan.height - 1, orphan.parent.clone());
        node.broadcast(&Hint::Wanted { of, height, digest, above: n_applied })
    }

    /// Fills the gap after the applied blocks from above, as far as this replica has the blocks.
    pub fn settle<S: Service<Machine = NidNode>>(
        &mut self,
        node: &mut Node<S>,
        n_applied: i64,
    ) -> Result<()> {
        let received = std::mem::take(&mut self.received);
        let settle = |machine: &NidNode| {
            let state = machine.state();
            let Some(orphan) = first_orphan(state, n_applied) else { return Ok(None) };
            let parent = find([&state.kept, &received], orphan.height - 1, &orphan.parent);
            parent.map_or(Ok(None), |parent| machine.settle(orphan, parent))
        };
        while node.take(settle)? {}
        Ok(())
    }
}

/// The lowest settled block that cannot be applied next, if none can.
fn first_orphan(state: &NidState, n_applied: i64) -> Option<&Block> {
    blocks::from(&state.settled, n_applied + 1).next().filter(|block| block.height > n_applied + 1)
}

fn find<'a>(sets: [&'a BTreeSet<Block>; 2], height: i64, digest: &Digest) -> Option<&'a Block> {
    sets.into_iter().flat_map(|set| blocks::at(set, height)).find(|block| block.digest == *digest)
}
