//! The use of processors and memory on Linux, mostly from `/proc`.

use std::time::Duration;
use std::{fs, io};

use nix::sys::prctl::{get_thp_disable, set_thp_disable};
use nix::sys::resource::{Resource, getrlimit, setrlimit};
use nix::time::{clock_getcpuclockid, clock_gettime};
use nix::unistd::Pid;

pub(crate) fn time_of_process(id: u32) -> Option<Duration> {
    clock_getcpuclockid(Pid::from_raw(id.try_into().ok()?)).and_then(clock_gettime).map(Duration::from).ok()
}

pub(crate) fn resident_kb() -> Option<u64> {
    read_number("/proc/self/status", "VmRSS:")
}

pub(crate) fn peak_of_running_children_kb() -> Option<u64> {
    let tasks = fs::read_dir("/proc/self/task").ok()?.flatten();
    let children = tasks.filter_map(|task| fs::read_to_string(task.path().join("children")).ok());
    let peak = |id: &str| read_number(&format!("/proc/{id}/status"), "VmHWM:");
    children.filter_map(|ids| ids.split_whitespace().filter_map(peak).max()).max()
}

pub(crate) fn total_bytes() -> Option<u64> {
    let of_machine = read_number("/proc/meminfo", "MemTotal:").map(|kb| kb << 10);
    let of_container = read_number("/sys/fs/cgroup/memory.max", "");
    of_machine.into_iter().chain(of_container).min()
}

/// The number after `label`, in the first line of a file that begins with it.
fn read_number(path: &str, label: &str) -> Option<u64> {
    let text = fs::read_to_string(path).ok()?;
    let line = text.lines().find_map(|line| line.strip_prefix(label))?;
    line.split_whitespace().next()?.parse().ok()
}

pub(crate) fn set_memory_limit(n_bytes: u64) -> io::Result<()> {
    let (current, maximum) = getrlimit(Resource::RLIMIT_AS)?;
    let allowed = maximum.min(n_bytes);
    if current != allowed {
        setrlimit(Resource::RLIMIT_AS, allowed, maximum)?;
    }
    Ok(())
}

pub(crate) fn allow_huge_pages(is_allowed: bool) -> bool {
    let was_forbidden = get_thp_disable() == Ok(true);
    set_thp_disable(!is_allowed).ok();
    !was_forbidden
}
