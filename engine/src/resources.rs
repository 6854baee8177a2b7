//! Resource usage of a run: wall time by stage and peak memory.

use std::time::{Duration, Instant};

pub use platform::memory::{allow_huge_pages, resident_kb as memory_kb};
use platform::memory::{peak_kb, peak_of_children_kb};

/// Wall time of each stage of one module.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StageTimes {
    /// Reading and parsing, extended modules included.
    pub parse: Duration,
    /// Resolving names.
    pub resolve: Duration,
    /// Inferring sorts.
    pub check: Duration,
    /// Splitting into obligations.
    pub decompose: Duration,
    /// Lowering to verification conditions.
    pub lower: Duration,
    /// Solving, vacuity checks included.
    pub solve: Duration,
    /// Searching for counterexamples and replaying them.
    pub search: Duration,
    /// All stages of the modules whose theorems are imported.
    pub imported: Duration,
}

impl StageTimes {
    /// All stages together.
    pub fn total(&self) -> Duration {
        let pipeline = self.parse + self.resolve + self.check + self.decompose + self.lower + self.solve;
        pipeline + self.search + self.imported
    }
}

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
