//! `SIGUSR1`, which requests a status report from a running command.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use signal_hook::consts::SIGUSR1;

/// Registers a handler that only sets the returned flag. If registration fails, the flag is never set.
pub fn status_request_flag() -> Arc<AtomicBool> {
    let flag = Arc::default();
    // A failure only disables status reports.
    let _ = signal_hook::flag::register(SIGUSR1, Arc::clone(&flag));
    flag
}
