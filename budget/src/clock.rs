//! The processor time of this process together with its solver processes.
//!
//! The operating system counts a child only after it has exited, so the time of each worker is recorded while it
//! runs.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

pub use platform::clock::{process_time, time_of_process};

/// The microseconds that workers have reported.
static WORKER_TIME: AtomicU64 = AtomicU64::new(0);

/// Records processor time that a worker has used.
pub fn add_worker_time(time: Duration) {
    WORKER_TIME.fetch_add(u64::try_from(time.as_micros()).unwrap_or(0), Ordering::Relaxed);
}

fn total_time() -> Duration {
    process_time() + Duration::from_micros(WORKER_TIME.load(Ordering::Relaxed))
}

/// Measures the time of a run, such that neither a busy machine nor other runs in this process add to it.
#[derive(Clone, Copy, Debug)]
pub struct Stopwatch {
    start: Instant,
    first_time: Duration,
}

impl Stopwatch {
    /// Starts to measure.
    pub fn start() -> Self {
        Self { start: Instant::now(), first_time: total_time() }
    }

    /// The processor time since the start, or the wall-clock time if that is less.
    pub fn elapsed(&self) -> Duration {
        total_time().saturating_sub(self.first_time).min(self.start.elapsed())
    }

    /// Whether this much time has elapsed. It reads the processor time, which is slow, only if that may be so.
    pub fn has_reached(&self, time: Duration) -> bool {
        self.start.elapsed() >= time && self.elapsed() >= time
    }
}
