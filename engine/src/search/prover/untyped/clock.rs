//! Measures the time of the kernel's searches, by which the time limit of the sorted prover is extended.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use budget::clock::Stopwatch;

/// The time of all searches. Its clones share that, since another thread watches the limit.
#[derive(Clone, Default)]
pub(in crate::search) struct SearchClock(Arc<Mutex<Searches>>);

#[derive(Default)]
struct Searches {
    finished: Duration,
    is_running: bool,
}

impl SearchClock {
    /// Runs a search, and adds its time.
    pub(super) fn measure<T>(&self, search: impl FnOnce() -> T) -> T {
        let stopwatch = Stopwatch::start();
        self.searches().is_running = true;
        let result = search();

        let mut searches = self.searches();
        *searches = Searches { finished: searches.finished + stopwatch.elapsed(), is_running: false };
        result
    }

    /// The extension of the limit, up to `most`. A running search has all of it, or its own time would end the sorted
    /// prover's.
    pub(in crate::search) fn extension(&self, most: Duration) -> Duration {
        let searches = self.searches();
        if searches.is_running { most } else { searches.finished.min(most) }
    }

    fn searches(&self) -> MutexGuard<'_, Searches> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_running_search_has_the_whole_extension() {
        let clock = SearchClock::default();
        let watcher = clock.clone();
        let extension = || watcher.extension(Duration::MAX);

        assert_eq!(extension(), Duration::ZERO);
        assert_eq!(clock.measure(extension), Duration::MAX);
        assert!(extension() < Duration::MAX);
    }
}
