//! Clocks, memory and signals on Unix. `usage` has what POSIX lacks.

pub(crate) mod files;
#[cfg_attr(target_os = "linux", path = "unix/linux.rs")]
#[cfg_attr(not(target_os = "linux"), path = "unix/macos.rs")]
pub(crate) mod usage;

use std::time::Duration;
use std::{io, thread};

use nix::sys::resource::{Resource, UsageWho, getrlimit, getrusage};
use nix::time::{ClockId, clock_gettime};
use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::iterator::Signals;

pub(crate) use self::usage::{resident_kb, set_memory_limit, time_of_process, total_bytes};

pub(crate) fn process_time() -> Option<Duration> {
    clock_gettime(ClockId::CLOCK_PROCESS_CPUTIME_ID).map(Duration::from).ok()
}

pub(crate) fn thread_time() -> Option<Duration> {
    clock_gettime(ClockId::CLOCK_THREAD_CPUTIME_ID).map(Duration::from).ok()
}

pub(crate) fn peak_kb() -> Option<u64> {
    max_rss_kb(UsageWho::RUSAGE_SELF)
}

pub(crate) fn peak_of_children_kb() -> Option<u64> {
    let peak = max_rss_kb(UsageWho::RUSAGE_CHILDREN);
    #[cfg(target_os = "linux")]
    let peak = peak.max(usage::peak_of_running_children_kb());
    peak
}

fn max_rss_kb(who: UsageWho) -> Option<u64> {
    let max_rss = u64::try_from(getrusage(who).ok()?.max_rss()).ok()?;
    Some(if cfg!(target_os = "macos") { max_rss >> 10 } else { max_rss })
}

pub(crate) fn reservation_limit_bytes() -> Option<usize> {
    let limits = [Resource::RLIMIT_DATA, Resource::RLIMIT_AS].map(getrlimit);
    limits.into_iter().flatten().filter_map(|(soft, _)| usize::try_from(soft).ok()).min()
}

pub(crate) fn on_interrupt(handle: Box<dyn Fn() + Send>) -> io::Result<()> {
    let mut interrupts = Signals::new([SIGINT, SIGTERM])?;
    let listen = move || interrupts.forever().for_each(|_| handle());
    thread::Builder::new().name("interrupts".to_owned()).spawn(listen).map(drop)
}
