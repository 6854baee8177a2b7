//! The blocks by which `GenJolteon` represents logs: each has one entry, and its parent's SHA-256 digest.

use std::collections::BTreeSet;

use sha2::{Digest as _, Sha256};

use super::TRANSFER_BYTES;
pub use crate::generated::genjolteon_nodes::HeightDigestParentMethod as Block;
use crate::generated::genjolteon_nodes::{Digest, Method};
use crate::store::NO_OPERATIONS;

/// The length of a digest in hexadecimal.
const DIGEST_BYTES: usize = 64;

/// The block of the empty log. Its digest is no hash.
pub fn genesis() -> Block {
    let origin = Digest("".into());
    Block { height: 0, digest: origin.clone(), parent: origin, method: Method(NO_OPERATIONS.into()) }
}

/// The block of a log with one more entry.
pub fn child(parent: &Block, method: Method) -> Block {
    let (height, parent) = (parent.height + 1, parent.digest.clone());
    Block { height, digest: hash(height, &parent, &method), parent, method }
}

/// Whether a block has the right digest, and fields of a size that honest replicas can pass on.
pub fn is_sealed(block: &Block) -> bool {
    let Block { height, digest, parent, method } = block;
    let is_small = parent.0.len() <= DIGEST_BYTES && method.0.len() <= TRANSFER_BYTES;
    *block == genesis()
        || is_small && (1..i64::MAX / 2).contains(height) && *digest == hash(*height, parent, method)
}

/// The blocks of a set that have this height. The set is ordered by height first.
pub fn at(blocks: &BTreeSet<Block>, height: i64) -> impl Iterator<Item = &Block> {
    from(blocks, height).take_while(move |block| block.height == height)
}

/// The blocks of a set from this height on.
pub fn from(blocks: &BTreeSet<Block>, height: i64) -> impl Iterator<Item = &Block> {
    blocks.range(Block { height, method: Method("".into()), ..genesis() }..)
}

/// A bound on the size of an encoded block.
pub fn size(block: &Block) -> usize {
    block.method.0.len() + 3 * DIGEST_BYTES
}

fn hash(height: i64, parent: &Digest, method: &Method) -> Digest {
    let head = format!("{height} {} {}", parent.0.len(), parent.0);
    Digest(hex::encode(Sha256::new().chain_update(head).chain_update(&*method.0).finalize()).into())
}
