//! Processor time. Windows counts it in ticks of about 16 ms.

use std::time::Duration;

use crate::system;

/// The processor time of this process, without its children.
pub fn process_time() -> Duration {
    system::process_time().unwrap_or_default()
}

/// The processor time of this thread.
pub fn thread_time() -> Duration {
    system::thread_time().unwrap_or_default()
}

/// The processor time of a running process, if the system reports it.
pub fn time_of_process(id: u32) -> Option<Duration> {
    system::time_of_process(id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_work_of_a_thread_counts_for_its_process() {
        let work = Duration::from_millis(40);
        while system::thread_time().unwrap() < 2 * work {}

        assert!(thread_time() > work && process_time() > work);
        assert!(time_of_process(std::process::id()).unwrap() > work);
    }

    #[test]
    fn a_missing_process_has_no_time() {
        assert_eq!(time_of_process(99_999_996), None);
    }
}
