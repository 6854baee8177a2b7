//! Resource usage of a run: wall time by stage and peak memory.

use std::time::{Duration, Instant};

use nix::sys::resource::{UsageWho, getrusage};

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
    PeakMemory {
        process_kb: max_rss_kb(UsageWho::RUSAGE_SELF),
        worker_kb: max_rss_kb(UsageWho::RUSAGE_CHILDREN).max(peak_of_children()),
    }
}

/// The peak of the largest running child process, read from `/proc`. Solver processes stay alive between
/// queries, so `getrusage` does not count them.
fn peak_of_children() -> Option<u64> {
    let tasks = std::fs::read_dir("/proc/self/task").ok()?.flatten();
    let children = tasks.filter_map(|task| std::fs::read_to_string(task.path().join("children")).ok());
    let peak = |pid: &str| status_kb(pid, "VmHWM:");
    children.flat_map(|pids| pids.split_whitespace().filter_map(peak).collect::<Vec<u64>>()).max()
}

/// Reads a memory field from `/proc/<process>/status`.
fn status_kb(process: &str, name: &str) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix(name))?;
    line.split_whitespace().next()?.parse().ok()
}

/// The current memory usage of this process in kilobytes, or its peak usage if the former is unavailable.
pub fn memory_kb() -> Option<u64> {
    status_kb("self", "VmRSS:").or_else(|| max_rss_kb(UsageWho::RUSAGE_SELF))
}

fn max_rss_kb(who: UsageWho) -> Option<u64> {
    let max_rss = u64::try_from(getrusage(who).ok()?.max_rss()).ok()?;
    Some(if cfg!(target_os = "macos") { max_rss / 1024 } else { max_rss })
}

/// Allows or forbids transparent huge pages in this process, where the system has them, and returns whether
/// they were allowed. It affects speed and memory only.
pub fn allow_huge_pages(is_allowed: bool) -> bool {
    #[cfg(target_os = "linux")]
    {
        let was_forbidden = nix::sys::prctl::get_thp_disable() == Ok(true);
        nix::sys::prctl::set_thp_disable(!is_allowed).ok();
        !was_forbidden
    }
    #[cfg(not(target_os = "linux"))]
    is_allowed
}
