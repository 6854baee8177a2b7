//! A memory limit for the systems that do not enforce one: a thread that watches the resident memory.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use std::{io, process, thread};

use crate::memory::resident_kb;

const POLL: Duration = Duration::from_millis(100);
const UNLIMITED: u64 = u64::MAX;

static LIMIT_KB: AtomicU64 = AtomicU64::new(UNLIMITED);

pub(crate) fn set_memory_limit(n_bytes: u64) -> io::Result<()> {
    if LIMIT_KB.swap(n_bytes >> 10, Ordering::Relaxed) == UNLIMITED {
        thread::Builder::new().name("memory".to_owned()).spawn(watch)?;
    }
    Ok(())
}

fn watch() {
    while resident_kb().is_none_or(|used| used <= LIMIT_KB.load(Ordering::Relaxed)) {
        thread::sleep(POLL);
    }
    process::abort();
}
