//! Turns on huge pages once a search is large. They make it faster, but cost about 25 MB.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};

use platform::memory::{allow_huge_pages, resident_kb};

/// A search is large when the process has this much memory, which is read at one in this many polls.
const LARGE_KB: u64 = 44 << 10;
const POLLS_PER_READING: usize = 64;
/// A search with a lower limit on its memory cannot spare them.
const MIN_LIMIT_MB: u32 = 512;

pub(super) struct Switch {
    is_pending: AtomicBool,
    n_polls: AtomicUsize,
}

impl Switch {
    pub(super) fn new(limit_mb: u32) -> Self {
        Self { is_pending: AtomicBool::new(limit_mb >= MIN_LIMIT_MB), n_polls: AtomicUsize::new(0) }
    }

    pub(super) fn poll(&self) {
        let is_due = self.is_pending.load(Relaxed)
            && self.n_polls.fetch_add(1, Relaxed).is_multiple_of(POLLS_PER_READING);
        if is_due && resident_kb().is_none_or(|it| it >= LARGE_KB) {
            allow_huge_pages(true);
            self.is_pending.store(false, Relaxed);
        }
    }
}
