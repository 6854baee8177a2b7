//! The memory of this process, its children and the machine. A figure is `None` if the system does not report it.

use std::io;

use crate::system;

/// The resident memory of this process, or else its peak.
pub fn resident_kb() -> Option<u64> {
    system::resident_kb().or_else(peak_kb)
}

/// The peak of the resident memory of this process.
pub fn peak_kb() -> Option<u64> {
    system::peak_kb()
}

/// The peak of the largest child process. macOS counts only those that have ended, and Windows only the others.
pub fn peak_of_children_kb() -> Option<u64> {
    system::peak_of_children_kb()
}

/// The memory of the machine, or that of the container or the batch job if it has less.
pub fn total_mb() -> Option<u64> {
    system::total_bytes().map(|bytes| bytes >> 20)
}

/// The limit on this process that also counts memory which is only reserved, such as whole stacks.
pub fn reservation_limit_bytes() -> Option<usize> {
    system::reservation_limit_bytes()
}

/// Limits the memory of this process, in place of an earlier limit. On Linux, allocations fail beyond this much
/// address space. Elsewhere, the process aborts soon after this much is resident.
pub fn set_limit(limit_mb: u64) -> io::Result<()> {
    system::set_memory_limit(limit_mb << 20)
}

/// Allows or forbids transparent huge pages in this process, where the system has them, and returns whether
/// they were allowed. It affects speed and memory only.
pub fn allow_huge_pages(is_allowed: bool) -> bool {
    #[cfg(target_os = "linux")]
    return system::usage::allow_huge_pages(is_allowed);
    #[cfg(not(target_os = "linux"))]
    is_allowed
}

#[cfg(test)]
mod tests {
    use std::hint::black_box;
    use std::process::Command;
    use std::time::Duration;
    use std::{env, thread};

    use super::*;

    #[test]
    fn the_figures_have_their_units() {
        let _block = black_box(vec![1_u8; 32 << 20]);

        assert!((16 << 10..1 << 20).contains(&resident_kb().unwrap()));
        assert!((16 << 10..16 << 20).contains(&peak_kb().unwrap()));
        assert!((64..64 << 20).contains(&total_mb().unwrap()));
    }

    #[test]
    fn a_process_ends_beyond_its_limit() {
        const IS_CHILD: &str = "PAXPROVE_TEST_IS_CHILD";
        const EXIT_CODE_OF_A_PANIC: i32 = 101;

        if env::var_os(IS_CHILD).is_some() {
            set_limit(64).unwrap();
            let _block = black_box(vec![1_u8; 128 << 20]);
            // Only a process that survives waits this long.
            return thread::sleep(Duration::from_secs(100));
        }

        let folder = tempfile::tempdir().unwrap();
        let mut child = Command::new(env::current_exe().unwrap());
        child.arg("a_process_ends_beyond_its_limit").env(IS_CHILD, "1").current_dir(&folder);
        let output = child.output().unwrap();
        assert!(!matches!(output.status.code(), Some(0 | EXIT_CODE_OF_A_PANIC)), "{output:?}");
    }
}
