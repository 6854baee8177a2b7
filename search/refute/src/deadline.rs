//! Deadlines in processor time, so that a search does the same work on a busy machine as on an idle one.

use std::thread::{self, ThreadId};
use std::time::{Duration, Instant};

use nix::sys::resource::{UsageWho, getrusage};
use nix::sys::time::TimeValLike as _;

/// The point at which a single-threaded search gives up.
#[derive(Clone, Copy, Debug)]
pub struct Deadline {
    /// The earliest wall-clock time. Reading that clock is far cheaper than reading the processor time.
    earliest: Instant,
    processor: Option<ProcessorLimit>,
}

#[derive(Clone, Copy, Debug)]
struct ProcessorLimit {
    thread: ThreadId,
    /// The processor time that this thread had used.
    start: Duration,
    allowed: Duration,
}

impl Deadline {
    /// Allows the given processor time: from now on to this thread, or in all to a thread that it starts.
    pub fn after(allowed: Duration) -> Self {
        let processor =
            thread_time().map(|start| ProcessorLimit { thread: thread::current().id(), start, allowed });
        Self { earliest: Instant::now() + allowed, processor }
    }

    /// Whether the time is used up.
    pub fn is_past(&self) -> bool {
        let is_used_up = |limit: ProcessorLimit| {
            let start = if limit.thread == thread::current().id() { limit.start } else { Duration::ZERO };
            thread_time().is_none_or(|now| now >= start + limit.allowed)
        };
        Instant::now() >= self.earliest && self.processor.is_none_or(is_used_up)
    }
}

impl From<Instant> for Deadline {
    /// A deadline in wall-clock time.
    fn from(earliest: Instant) -> Self {
        Self { earliest, processor: None }
    }
}

/// The processor time that this process has used, if the system reports it.
pub fn process_time() -> Option<Duration> {
    processor_time(UsageWho::RUSAGE_SELF)
}

/// The processor time that this thread has used, or where that is unknown, this process.
pub fn thread_time() -> Option<Duration> {
    #[cfg(target_os = "linux")]
    return processor_time(UsageWho::RUSAGE_THREAD);
    #[cfg(not(target_os = "linux"))]
    return process_time();
}

fn processor_time(who: UsageWho) -> Option<Duration> {
    let usage = getrusage(who).ok()?;
    let microseconds = (usage.user_time() + usage.system_time()).num_microseconds();
    Some(Duration::from_micros(u64::try_from(microseconds).ok()?))
}
