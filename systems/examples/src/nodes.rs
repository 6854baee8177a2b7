//! The hand-written part of each node. It decides when to try which action, and so affects only progress.

#[cfg(feature = "full")]
mod blocks;
#[cfg(feature = "full")]
mod chain;
#[cfg(feature = "full")]
pub mod disel;
#[cfg(feature = "full")]
mod genjolteon;
#[cfg(feature = "full")]
mod liar;
mod multipaxos;
mod planted;
mod progress;
#[cfg(feature = "full")]
mod raft;
#[cfg(feature = "full")]
pub mod signatures;

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Result;
use paxprove_runtime::MAX_FRAME_BYTES;

use crate::cluster::{Description, System};

/// The most entries that a leader has proposed and not committed. Further operations wait, and form batches.
const MAX_IN_FLIGHT: i64 = 2;

/// The size of the entries in one message, and of those on their way to one node. One more entry may exceed
/// it, and no entry of the store is larger, so a message fills at most half a frame.
const TRANSFER_BYTES: usize = MAX_FRAME_BYTES / 4;

/// Runs one node until an error stops it.
pub async fn run(description: &Description, index: usize) -> Result<()> {
    let config = &description.config(index);
    match description.system {
        System::Multipaxos => multipaxos::replica::run(config).await,
        System::Planted => planted::replica::run(config).await,
        #[cfg(feature = "full")]
        System::Disel => disel::run(config).await,
        #[cfg(feature = "full")]
        System::Chain => chain::run(config).await,
        #[cfg(feature = "full")]
        System::Raft => raft::run(config).await,
        #[cfg(feature = "full")]
        System::Genjolteon if index == liar::INDEX => liar::run(config).await,
        #[cfg(feature = "full")]
        System::Genjolteon => genjolteon::run(config).await,
        #[cfg(not(feature = "full"))]
        system => anyhow::bail!("{system:?} needs the feature `full`"),
    }
}

/// The name of a node in a specification.
fn name(index: usize) -> Arc<str> {
    format!("n{index}").into()
}

/// The node with this name, if there is one.
fn index_of(name: &str) -> Option<usize> {
    name.strip_prefix('n')?.parse().ok().filter(|index| *self::name(*index) == *name)
}

/// The time at which a node stands for election, unless it hears of a leader.
fn election_deadline() -> Instant {
    Instant::now() + Duration::from_millis(fastrand::u64(500..1000))
}
