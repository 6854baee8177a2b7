//! The use of processors and memory on macOS, and on any other Unix that `sysinfo` knows.

use std::sync::{LazyLock, Mutex, PoisonError};
use std::time::Duration;

use sysinfo::{Pid, Process, ProcessRefreshKind, ProcessesToUpdate, System};

pub(crate) use crate::watchdog::set_memory_limit;

/// It is kept, because the first look at a process costs more than the later ones.
static SYSTEM: LazyLock<Mutex<System>> = LazyLock::new(Mutex::default);

pub(crate) fn time_of_process(id: u32) -> Option<Duration> {
    measure(id, Process::accumulated_cpu_time).map(Duration::from_millis)
}

pub(crate) fn resident_kb() -> Option<u64> {
    measure(std::process::id(), Process::memory).map(|bytes| bytes >> 10)
}

pub(crate) fn total_bytes() -> Option<u64> {
    let mut system = SYSTEM.lock().unwrap_or_else(PoisonError::into_inner);
    system.refresh_memory();
    Some(system.total_memory()).filter(|bytes| *bytes > 0)
}

fn measure(id: u32, figure: fn(&Process) -> u64) -> Option<u64> {
    let (id, figures) = (Pid::from_u32(id), ProcessRefreshKind::nothing().with_cpu().with_memory());

    let mut system = SYSTEM.lock().unwrap_or_else(PoisonError::into_inner);
    system.refresh_processes_specifics(ProcessesToUpdate::Some(&[id]), true, figures);
    system.process(id).map(figure)
}
