//! Ctrl-C, requests for a status report, and colors.

use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use crate::system;

/// From now on, Ctrl-C, and on Unix `SIGTERM`, calls `handle` on another thread instead of ending the process. Earlier handlers stay.
pub fn on_interrupt(handle: impl Fn() + Send + 'static) -> io::Result<()> {
    system::on_interrupt(Box::new(handle))
}

/// A flag that `SIGUSR1` sets from now on. On Windows, or if registration fails, it is never set.
pub fn status_request_flag() -> Arc<AtomicBool> {
    let flag = Arc::default();
    // A failure only disables status reports.
    #[cfg(unix)]
    let _ = signal_hook::flag::register(signal_hook::consts::SIGUSR1, Arc::clone(&flag));
    flag
}

/// Makes the terminal interpret the escape sequences for colors, and returns whether it does.
pub fn enable_colors() -> bool {
    #[cfg(windows)]
    return anstyle_query::windows::enable_ansi_colors() == Some(true);
    #[cfg(unix)]
    true
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use std::sync::atomic::Ordering;
    use std::sync::mpsc;

    use signal_hook::consts::{SIGINT, SIGUSR1};
    use signal_hook::low_level::raise;

    use super::*;

    #[test]
    fn each_interrupt_is_handled() {
        let (sender, interrupts) = mpsc::channel();
        on_interrupt(move || sender.send(()).unwrap()).unwrap();

        for _ in 0..2 {
            raise(SIGINT).unwrap();
            interrupts.recv().unwrap();
        }
    }

    #[test]
    fn a_status_request_sets_the_flag() {
        let flag = status_request_flag();
        assert!(!flag.load(Ordering::SeqCst));

        raise(SIGUSR1).unwrap();
        assert!(flag.load(Ordering::SeqCst));
    }
}
