//! Starts threads with large stacks: formulas are deep, and only the pages that are touched use memory.
//!
//! A limit on the data segment or the address space counts whole stacks, so under such a limit they are smaller.

use std::num::NonZero;
use std::sync::LazyLock;
use std::thread::{self, Builder};

use nix::sys::resource::{Resource, getrlimit};

/// The size of a stack without a limit, and the least size.
const LARGE_STACK: usize = 1 << 30;
const SMALL_STACK: usize = 8 << 20;
/// The threads that may run besides one for each core: the command, the kernel and those of a search.
const N_OTHER_THREADS: usize = 8;

/// The size of each stack. All of them together take at most a third of a limit.
pub static STACK_BYTES: LazyLock<usize> = LazyLock::new(|| {
    let limits = [Resource::RLIMIT_DATA, Resource::RLIMIT_AS].map(getrlimit);
    let limit = limits.into_iter().flatten().filter_map(|(soft, _)| usize::try_from(soft).ok()).min();
    let n_threads = thread::available_parallelism().map_or(1, NonZero::get) + N_OTHER_THREADS;

    limit.map_or(LARGE_STACK, |limit| limit / 3 / n_threads).clamp(SMALL_STACK, LARGE_STACK)
});

/// A builder for a thread that may recurse deeply.
pub fn builder() -> Builder {
    Builder::new().stack_size(*STACK_BYTES)
}
