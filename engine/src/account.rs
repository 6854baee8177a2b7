//! The one account of work for the proof of a module, and the watchdog that guards it.
//!
//! Work does not depend on the machine, so neither does a result that the account has ended. The watchdog measures
//! processor time, for work that is not counted. It only cancels, and the report then says so.

use std::cell::Cell;
use std::time::{Duration, Instant};

use budget::clock::Stopwatch;
use budget::stop::Stop;

/// The watchdog allows this multiple of the work as processor time.
const WATCHDOG_FACTOR: u32 = 2;
/// How long the end of a shortage of memory is awaited.
const TIME_TO_FREE_MEMORY: Duration = Duration::from_secs(1);

/// The work and the time that are left.
#[derive(Clone, Debug)]
pub(crate) struct Account {
    total: Duration,
    work_left: Cell<Duration>,
    time_left: Cell<Duration>,
    /// Whether some family has a proof that the kernel has yet to confirm.
    has_unconfirmed: Cell<bool>,
}

/// How a step is accounted for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Charge {
    /// Its work is charged, and the watchdog may cancel it.
    WorkAndTime,
    /// Its work is charged, but it may take any time.
    Work,
    /// It may take any work and time, and goes on through a shortage of memory.
    Nothing,
}

/// Why a step was canceled although the run goes on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cancellation {
    Watchdog,
    Memory,
    /// The rest of the time limit is the kernel's.
    Closing,
}

impl Account {
    pub(crate) fn new(total: Duration) -> Self {
        Self {
            total,
            work_left: Cell::new(total),
            time_left: Cell::new(total * WATCHDOG_FACTOR),
            has_unconfirmed: Cell::new(false),
        }
    }

    pub(crate) fn total(&self) -> Duration {
        self.total
    }

    pub(crate) fn left(&self) -> Duration {
        self.work_left.get()
    }

    /// The work that is kept for the explanation of failures.
    pub(crate) fn for_explanation(&self) -> Duration {
        self.total / 20
    }

    /// The processor time after which the watchdog cancels.
    pub(crate) fn time_allowed(&self) -> Duration {
        self.total * WATCHDOG_FACTOR
    }

    /// Takes back all that was charged since a copy was made.
    pub(crate) fn restore(&self, earlier: &Self) {
        self.work_left.set(earlier.work_left.get());
        self.time_left.set(earlier.time_left.get());
    }

    /// Leaves the end of the time limit to the kernel. Without that time, the proofs so far would not count.
    pub(crate) fn await_confirmation(&self) {
        self.has_unconfirmed.set(true);
    }

    /// Whether the kernel's time has come.
    pub(crate) fn is_closing(&self, caller: &Stop) -> bool {
        self.has_unconfirmed.get() && caller.close_if_due()
    }

    /// Runs a step with a flag that is set by the caller's, by the watchdog, by a shortage of memory, or for the kernel.
    pub(crate) fn spend<T>(
        &self,
        charge: Charge,
        caller: &Stop,
        step: impl FnOnce(&Stop) -> T,
    ) -> (T, Option<Cancellation>) {
        let stopwatch = Stopwatch::start();
        let time_left = self.time_left.get();
        let n_shortages = caller.n_shortages();
        let may_close = charge != Charge::Nothing && self.has_unconfirmed.get();
        let cancellation = || {
            if may_close && caller.close_if_due() {
                return Some(Cancellation::Closing);
            }
            if charge != Charge::Nothing && caller.n_shortages() > n_shortages {
                return Some(Cancellation::Memory);
            }
            (charge == Charge::WorkAndTime && stopwatch.has_reached(time_left))
                .then_some(Cancellation::Watchdog)
        };

        let watched = |stop: &Stop| {
            let result = step(stop);
            (result, cancellation().filter(|_| stop.is_set() && !caller.is_set()))
        };
        let (result, work) = budget::measure(|| caller.with_limit(|| cancellation().is_some(), watched));

        if result.1 == Some(Cancellation::Memory) {
            await_free_memory(caller);
        }

        if charge != Charge::Nothing {
            self.work_left.set(self.left().saturating_sub(work));
            self.time_left.set(time_left.saturating_sub(stopwatch.elapsed()));
        }
        result
    }
}

/// Waits until the allocator has returned what a canceled step has freed, if that ends the shortage.
fn await_free_memory(stop: &Stop) {
    let start = Instant::now();
    while stop.is_short_of_memory() && !stop.is_set() && start.elapsed() < TIME_TO_FREE_MEMORY {
        std::thread::sleep(TIME_TO_FREE_MEMORY / 50);
    }
}

#[cfg(test)]
mod tests {
    use budget::Work;

    use super::*;

    fn wait_for(stop: &Stop) {
        while !stop.is_set() {
            std::hint::spin_loop();
        }
    }

    #[test]
    fn only_charged_work_is_taken_from_the_account() {
        let account = Account::new(Work::Conflict.times(1_000_000));
        let opening = account.clone();
        for charge in [Charge::WorkAndTime, Charge::Work, Charge::Nothing] {
            account.spend(charge, &Stop::default(), |_| Work::Conflict.charge(100_000));
        }
        assert_eq!(account.left(), Work::Conflict.times(800_000));

        account.restore(&opening);
        assert_eq!(account.left(), account.total());
    }

    #[test]
    fn the_watchdog_cancels_work_that_is_not_counted() {
        let account = Account::new(Duration::from_millis(1));
        let caller = Stop::default();
        assert_eq!(account.spend(Charge::WorkAndTime, &caller, wait_for), ((), Some(Cancellation::Watchdog)));
        assert_eq!((account.left(), caller.reason()), (account.total(), None));
    }

    #[test]
    fn the_end_of_the_time_limit_is_left_only_for_a_proof() {
        let account = Account::new(Duration::from_secs(100));
        let caller = Stop::closing_at(Some(Instant::now()));
        assert_eq!(account.spend(Charge::Work, &caller, Stop::is_set), (false, None));
        assert!(!caller.has_cut_work());
        account.await_confirmation();
        assert_eq!(account.spend(Charge::Work, &caller, Stop::is_set), (true, Some(Cancellation::Closing)));
        assert_eq!(account.spend(Charge::Nothing, &caller, Stop::is_set), (false, None));
        assert!(caller.has_cut_work() && !caller.is_set());
    }

    #[test]
    fn a_shortage_of_memory_ends_one_step() {
        let account = Account::new(Duration::from_secs(1));
        let caller = Stop::default();
        let first = account.spend(Charge::Work, &caller, |stop| {
            caller.report_shortage();
            wait_for(stop);
            caller.end_shortage();
        });
        assert_eq!(first, ((), Some(Cancellation::Memory)));
        assert_eq!(account.spend(Charge::Work, &caller, Stop::is_set), (false, None));
    }
}
