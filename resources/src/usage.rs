//! Resource usage of a run: wall time by stage and peak memory.

use std::time::{Duration, Instant};

use platform::memory::{peak_kb, peak_of_children_kb};

/// Runs `work`, adding the time that it takes to `spent`.
pub fn timed<T>(spent: &mut Duration, work: impl FnOnce() -> T) -> T {
    let start = Instant::now();
    let result = work();
    *spent += start.elapsed();
    result
}

/// Peak memory, in kilobytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeakMemory {
    /// The peak of this process, if the operating system reports it.
    pub process_kb: Option<u64>,
    /// The peak of the largest solver process, if the operating system reports it.
    pub worker_kb: Option<u64>,
}

/// The peak memory usage so far.
pub fn peak_memory() -> PeakMemory {
    PeakMemory { process_kb: peak_kb(), worker_kb: peak_of_children_kb() }
}
