//! The use of processors and memory on Linux, mostly from `/proc`.

use std::path::{Path, PathBuf};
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
    let peak = |id: &str| read_number(format!("/proc/{id}/status"), "VmHWM:");
    children.filter_map(|ids| ids.split_whitespace().filter_map(peak).max()).max()
}

pub(crate) fn total_bytes() -> Option<u64> {
    let of_machine = read_number("/proc/meminfo", "MemTotal:").map(|kb| kb << 10);
    let groups = fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
    let of_groups = memory_limit_files(&groups).into_iter().filter_map(|file| read_number(file, ""));
    of_machine.into_iter().chain(of_groups).min()
}

/// The files with the limits of the control groups in `/proc/self/cgroup`, and of all groups above them. A batch
/// system limits a group between that of the process and the root. A container sees its own group as the root.
fn memory_limit_files(groups: &str) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for line in groups.lines() {
        let (mount, file, group) = match line.splitn(3, ':').collect::<Vec<_>>()[..] {
            [_, "", group] => ("/sys/fs/cgroup", "memory.max", group),
            [_, controllers, group] if controllers.split(',').any(|it| it == "memory") => {
                ("/sys/fs/cgroup/memory", "memory.limit_in_bytes", group)
            }
            _ => continue,
        };
        let groups_above = Path::new(group.trim_start_matches('/')).ancestors();
        files.extend(groups_above.map(|it| Path::new(mount).join(it).join(file)));
    }
    files
}

/// The number after `label`, in the first line of a file that begins with it.
fn read_number(path: impl AsRef<Path>, label: &str) -> Option<u64> {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_limits_of_all_groups_above_the_process_count() {
        let unified = ["job/step/memory.max", "job/memory.max", "memory.max"];
        let separate = ["memory/job/memory.limit_in_bytes", "memory/memory.limit_in_bytes"];
        let rows: [(&str, &[&str]); 3] = [
            ("0::/job/step\n", &unified),
            ("0::/\n", &unified[2..]),
            ("5:cpu:/other\n4:memory:/job\n", &separate),
        ];

        for (groups, files) in rows {
            let expected: Vec<_> = files.iter().map(|it| Path::new("/sys/fs/cgroup").join(it)).collect();
            assert_eq!(memory_limit_files(groups), expected);
        }
    }
}
