//! The hand-written part of each node. It decides when to try which action, and so affects only progress.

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
#[cfg(feature = "full")]
mod raft;
#[cfg(feature = "full")]
pub mod signatures;

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Result;

use crate::cluster::{Description, System};

/// The most entries that a leader has proposed and not committed. Further operations wait, and form batches.
const MAX_IN_FLIGHT: i64 = 2;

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

/// What a sender knows of a receiver's log. If the receiver stops short of what was sent, sending resumes
/// from there.
#[derive(Clone, Copy, Default)]
struct Progress {
    /// The length that the receiver has reported.
    reported: i64,
    /// The length up to which entries were sent; `None` before the first report.
    sent: Option<i64>,
    /// The number of reports in a row that were equal and short.
    n_stalled: u32,
}

impl Progress {
    fn report(&mut self, length: i64) {
        let is_stalled = length == self.reported && self.sent.is_some_and(|sent| length < sent);
        self.n_stalled = if is_stalled { self.n_stalled + 1 } else { 0 };
        self.reported = length;
        self.sent =
            Some(self.sent.filter(|_| self.n_stalled % 4 != 3).map_or(length, |sent| sent.max(length)));
    }

    /// The positions to send next, from a log of this length, a limited number ahead of the receiver.
    fn next_positions(&mut self, length: i64) -> std::ops::Range<i64> {
        let Some(sent) = &mut self.sent else { return 0..0 };
        let first = *sent + 1;
        *sent = length.min(self.reported + 512).max(*sent);
        first..*sent + 1
    }
}
