//! Cancellation: any thread can set a flag, which every phase polls.
//!
//! Invariant: the first reason is kept, and the flag is never cleared.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::{Duration, Instant};

/// The interval at which [`Stop::with_limit`] polls.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// A cancellation token. Clones share one flag, so any thread can set it.
#[derive(Clone, Debug, Default)]
pub struct Stop {
    flag: Arc<AtomicBool>,
    reason: Arc<OnceLock<Reason>>,
    n_shortages: Arc<AtomicU64>,
    is_short_of_memory: Arc<AtomicBool>,
    closing: Option<Instant>,
    has_closed: Arc<AtomicBool>,
}

/// The reason for a cancellation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reason {
    /// The user or the caller requested it.
    Asked,
    /// One phase exceeded its time limit.
    Time,
    /// The time limit of the whole run was reached.
    Deadline,
    /// The main process exceeded its memory limit.
    Memory,
}

impl Stop {
    /// A token for work that has little time left from some moment on, if there is one.
    pub fn closing_at(closing: Option<Instant>) -> Self {
        Self { closing, ..Self::default() }
    }

    /// Whether little time is left. If so, the caller gives up its search, to finish what it has.
    pub fn close_if_due(&self) -> bool {
        let is_due = self.closing.is_some_and(|moment| Instant::now() >= moment);
        self.has_closed.fetch_or(is_due, Ordering::Relaxed);
        is_due
    }

    /// Whether the work or a task of it has been given up, so that another run may get further.
    pub fn has_cut_work(&self) -> bool {
        self.is_set() || self.n_shortages() > 0 || self.has_closed.load(Ordering::Relaxed)
    }

    /// Cancels the work.
    pub fn set(&self, reason: Reason) {
        // Store the reason first, so that a thread that sees the flag also sees a reason.
        let _ = self.reason.set(reason);
        self.flag.store(true, Ordering::Release);
    }

    /// Whether the work was canceled.
    pub fn is_set(&self) -> bool {
        self.flag.load(Ordering::Acquire)
    }

    /// The reason, if the work was canceled.
    pub fn reason(&self) -> Option<Reason> {
        self.reason.get().copied()
    }

    /// Asks the work to give up its current task, because memory is short. The rest of it may go on.
    /// The shortage lasts until [`Self::end_shortage`].
    pub fn report_shortage(&self) {
        if !self.is_short_of_memory.swap(true, Ordering::Relaxed) {
            self.n_shortages.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Says that there is enough memory.
    pub fn end_shortage(&self) {
        self.is_short_of_memory.store(false, Ordering::Relaxed);
    }

    /// Whether a shortage lasts, so that no optional task should begin.
    pub fn is_short_of_memory(&self) -> bool {
        self.is_short_of_memory.load(Ordering::Relaxed)
    }

    /// How often a shortage has been reported.
    pub fn n_shortages(&self) -> u64 {
        self.n_shortages.load(Ordering::Relaxed)
    }

    /// Runs `work` with a token that is set when this one is, or for [`Reason::Time`] once `is_due` holds.
    pub fn with_limit<T>(&self, is_due: impl Fn() -> bool + Sync, work: impl FnOnce(&Self) -> T) -> T {
        let limited = Self::default();
        let poll = || self.reason().or_else(|| is_due().then_some(Reason::Time)).map(|it| limited.set(it));
        let (done, is_done) = mpsc::channel::<()>();
        poll();
        thread::scope(|scope| {
            let poll = &poll;
            scope.spawn(move || {
                while is_done.recv_timeout(POLL_INTERVAL) == Err(RecvTimeoutError::Timeout)
                    && poll().is_none()
                {}
            });
            let result = work(&limited);
            drop(done);
            result
        })
    }

    /// The raw flag, for searches and solvers, which do not need the reason.
    pub fn flag(&self) -> &Arc<AtomicBool> {
        &self.flag
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_limit_stops_the_work_but_not_the_caller() {
        let (caller, is_due) = (Stop::default(), AtomicBool::new(false));
        let wait = |stop: &Stop, cause: &dyn Fn()| {
            assert!(!stop.is_set());
            cause();
            while !stop.is_set() {
                thread::yield_now();
            }
            stop.reason()
        };
        let expire = || is_due.store(true, Ordering::Relaxed);
        let reason = caller.with_limit(|| is_due.load(Ordering::Relaxed), |stop| wait(stop, &expire));
        assert_eq!((reason, caller.reason()), (Some(Reason::Time), None));
        let reason = caller.with_limit(|| false, |stop| wait(stop, &|| caller.set(Reason::Asked)));
        assert_eq!(reason, Some(Reason::Asked));
    }

    #[test]
    fn clones_share_the_flag_and_the_first_reason_is_kept() {
        let stop = Stop::default();
        let copy = stop.clone();
        assert!(!stop.is_set());
        assert_eq!(stop.reason(), None);
        copy.set(Reason::Time);
        copy.set(Reason::Asked);
        assert!(stop.is_set());
        assert_eq!(stop.reason(), Some(Reason::Time));
    }
}
