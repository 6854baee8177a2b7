//! Cancellation: any thread can set a flag, which every phase polls.
//!
//! Invariant: the first reason is kept, and the flag is never cleared.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

/// A cancellation token. Clones share one flag, so any thread can set it.
#[derive(Clone, Debug, Default)]
pub struct Stop {
    flag: Arc<AtomicBool>,
    reason: Arc<OnceLock<Reason>>,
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

    /// The raw flag, for searches and solvers, which do not need the reason.
    pub fn flag(&self) -> &Arc<AtomicBool> {
        &self.flag
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
