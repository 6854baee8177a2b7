//! The time that learning has gained or lost, from which a search decides whether to go on with it.
//!
//! The *balance* is the time that the closures would have taken, less the time that was taken. Learning may lose a
//! small share of the time that the search is sure to take, the *allowance*. When that is used up, even within a job,
//! the search returns to the closures until the allowance has grown. So it is never much slower than they are,
//! whenever it ends. All times are in seconds.

use std::time::Duration;

/// The allowance is this share of the first seconds, and then a smaller one.
const FIRST_SHARE: f64 = 0.12;
const FIRST_SECONDS: f64 = 1.0;
const LATER_SHARE: f64 = 0.03;
/// An attempt begins with at least this much time to lose, and a search that always learns has this much.
const MIN_CREDIT: f64 = 0.003;
const TESTING_CREDIT: f64 = 30.0;
/// Earlier gains cover losses of at most this many allowances.
const MAX_SAVINGS: f64 = 4.0;
/// The time of the closures is averaged over about this long.
const RECENT_TIME: f64 = 0.02;

/// The account of a breadth-first search, or of the walks of one thread.
#[derive(Default)]
pub(super) struct TimeAccount {
    /// The time of all work so far, and the part of the closures.
    pub(super) spent: f64,
    pub(super) spent_on_closures: f64,
    pub(super) balance: f64,
    allowance: f64,
    /// The recent time of the closures, the states that they expanded in it, and those with their successors.
    recent_time: f64,
    n_recent_states: f64,
    n_recent_visits: f64,
}

#[expect(clippy::cast_precision_loss, reason = "these are estimates")]
impl TimeAccount {
    /// Records that the closures have expanded some states. The visits are those states and their successors.
    pub(super) fn record_closures(&mut self, time: Duration, n_states: usize, n_visits: usize) {
        let time = time.as_secs_f64();
        let weight = RECENT_TIME / (RECENT_TIME + time);
        self.recent_time = weight * self.recent_time + time;
        self.n_recent_states = weight * self.n_recent_states + n_states as f64;
        self.n_recent_visits = weight * self.n_recent_visits + n_visits as f64;
        self.spent += time;
        self.spent_on_closures += time;
    }

    /// Records time that went into learning, in which a diagram has made this many visits.
    pub(super) fn record_learning(&mut self, time: Duration, n_visits: usize) {
        let saved = n_visits as f64 * self.recent_time / self.n_recent_visits.max(1.0);
        self.spent += time.as_secs_f64();
        self.balance += saved - time.as_secs_f64();
    }

    /// The time that the closures take to expand this many states.
    pub(super) fn closure_time(&self, n_states: usize) -> f64 {
        n_states as f64 * self.recent_time / self.n_recent_states.max(1.0)
    }

    /// Computes the allowance anew, for a search that is sure to expand this many more states.
    pub(super) fn update_allowance(&mut self, n_ahead: usize) {
        let certain = self.spent + self.closure_time(n_ahead);
        self.allowance = LATER_SHARE * self.spent + (FIRST_SHARE - LATER_SHARE) * certain.min(FIRST_SECONDS);
        self.balance = self.balance.min(MAX_SAVINGS * self.allowance);
    }

    /// Gives a search that always learns all the time that it needs.
    pub(super) fn lift_limit(&mut self) {
        self.balance = TESTING_CREDIT;
    }

    /// The time that learning may still lose.
    pub(super) fn credit(&self) -> f64 {
        (self.allowance + self.balance).max(0.0)
    }

    /// Whether there is enough credit for a new attempt.
    pub(super) fn may_begin(&self) -> bool {
        self.credit() >= MIN_CREDIT.max(self.allowance / 3.0)
    }
}
