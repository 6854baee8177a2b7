//! Gives a method its turn: within a share of the account, under the watchdog, and with a line in the log.

use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use budget::clock::Stopwatch;
use budget::stop::Reason;
use cache::Cache;
use problem::Problem;
use problem::ledger::Ledger;
use problem::method::{Allowance, End, Method, RunLimit, Turn};
use resources::Resources;
use sorted_prover::search::strategy::Strategy;
use sorted_prover::solving::Solving;
use verdict::gate::Demand;
use verdict::times::StageTimes;

use crate::account::{Account, Cancellation, Charge};
use crate::driver::{Purpose, Request};
use crate::search::Terms;

/// How the turns of a search are charged, and what they must leave.
#[derive(Clone, Copy)]
pub(crate) struct Charges {
    pub(crate) search: Charge,
    /// The charge for the obligations that the author has written.
    pub(crate) written: Charge,
    /// Whether they leave work for the explanation of failures.
    awaits_explanation: bool,
    /// Whether they leave time for the kernel to confirm the sorted proofs.
    awaits_kernel: bool,
}

impl Charges {
    pub(crate) fn of(request: &Request, terms: Terms<'_>, sorted: &Strategy, solving: &Solving<'_>) -> Self {
        let problem = request.problem();
        let is_inference = matches!(request.purpose, Purpose::Infer(_));
        let is_limited = is_inference || !terms.is_exact(problem, solving);
        let is_all_limited =
            is_inference || terms.is_all_charged || (problem.model.is_some() && request.stored.is_none());
        Self {
            search: if is_limited { Charge::WorkAndTime } else { Charge::Work },
            written: if is_limited && is_all_limited { Charge::WorkAndTime } else { Charge::Nothing },
            awaits_explanation: sorted.explanation.is_some(),
            awaits_kernel: request.kernel != Demand::Waived,
        }
    }
}

/// The ledger of a search, and the work that is left for it.
#[expect(clippy::struct_excessive_bools, reason = "the limits are independent")]
pub(crate) struct Turns<'a> {
    pub(crate) problem: &'a Problem,
    pub(crate) ledger: Ledger,
    pub(crate) times: StageTimes,
    /// The work that the account had for this search at its start.
    pub(crate) allowance: Duration,
    /// The work that the current turn must leave in the account, besides that for other searches.
    pub(crate) reserve: Duration,
    /// Whether a method has lacked work, since this was last cleared.
    pub(crate) is_cut_off: bool,
    /// The number of turns that the watchdog or a shortage of memory or time has canceled.
    pub(crate) n_cancellations: usize,
    pub(crate) charges: Charges,
    account: &'a Account,
    for_other_searches: Duration,
    resources: Resources<'a>,
    has_met_watchdog: bool,
    has_lacked_memory: bool,
    has_lacked_time: bool,
}

impl<'a> Turns<'a> {
    pub(crate) fn new(
        problem: &'a Problem,
        ledger: Ledger,
        charges: Charges,
        terms: Terms<'a>,
        resources: Resources<'a>,
    ) -> Self {
        Self {
            problem,
            ledger,
            times: problem.times,
            allowance: terms.account.left().saturating_sub(terms.kept),
            reserve: if charges.awaits_explanation {
                terms.account.for_explanation()
            } else {
                Duration::ZERO
            },
            is_cut_off: false,
            n_cancellations: 0,
            charges,
            account: terms.account,
            for_other_searches: terms.kept,
            resources,
            has_met_watchdog: false,
            has_lacked_memory: false,
            has_lacked_time: false,
        }
    }

    /// What the account has for the next turn.
    pub(crate) fn work_left(&self) -> Duration {
        self.account.left().saturating_sub(self.for_other_searches + self.reserve)
    }

    /// Gives a method at most a share of the work, if it is due and there is work and memory left.
    pub(crate) fn offer(&mut self, mut method: impl Method, share: Duration) -> Result<()> {
        let allowed = share.min(self.work_left());
        if !method.is_due(&self.ledger) || self.resources.cache.is_some_and(Cache::has_only_missed) {
            return Ok(());
        }
        if self.resources.stop.is_short_of_memory() {
            self.has_lacked_memory = true;
        } else if self.account.is_closing(self.resources.stop) {
            self.has_lacked_time = true;
        } else if allowed.is_zero() {
            self.is_cut_off = true;
        } else {
            self.run(method, allowed, self.charges.search)?;
        }
        Ok(())
    }

    /// Gives a turn to a method that works on what the author has written, or an earlier run has stored.
    pub(crate) fn as_written(&mut self, method: impl Method) -> Result<()> {
        match self.charges.written {
            Charge::Nothing => self.free(method),
            charge @ (Charge::Work | Charge::WorkAndTime) => {
                self.run(method, self.work_left().saturating_sub(self.allowance / 8), charge)
            }
        }
    }

    /// Gives a method all the work that it takes, without a charge.
    pub(crate) fn free(&mut self, method: impl Method) -> Result<()> {
        self.run(method, Duration::MAX, Charge::Nothing)
    }

    /// Gives a method a turn with this much work, whatever the account has.
    pub(crate) fn run(&mut self, mut method: impl Method, allowed: Duration, charge: Charge) -> Result<()> {
        let stopwatch = Stopwatch::start();
        let binding =
            |work| if charge == Charge::WorkAndTime { Budget::new(work) } else { Budget::UNLIMITED };
        let allowance = Allowance {
            share: Budget::new(allowed),
            budget: binding(allowed),
            limit: binding(self.work_left().max(allowed)),
        };
        let (((end, findings), cancellation), work) = budget::measure(|| {
            self.account.spend(charge, self.resources.stop, |stop| {
                let resources = Resources { stop, ..self.resources };
                let mut turn =
                    Turn::new(self.problem, &mut self.ledger, resources, allowance, &mut self.times);
                (method.run(&mut turn), turn.finish())
            })
        });

        let end = end?;
        self.is_cut_off |= end == End::OutOfWork;
        self.n_cancellations += usize::from(cancellation.is_some());
        self.has_met_watchdog |= cancellation == Some(Cancellation::Watchdog);
        self.has_lacked_memory |= cancellation == Some(Cancellation::Memory);
        self.has_lacked_time |= cancellation == Some(Cancellation::Closing);
        if self.charges.awaits_kernel && self.ledger.has_unconfirmed() {
            self.account.await_confirmation();
        }
        if !work.is_zero() || !findings.is_empty() {
            tracing::info!(?work, time = ?stopwatch.elapsed(), ?findings, ?end, ?cancellation, "turn: {}", method.name());
        }
        Ok(())
    }

    pub(crate) fn has_met_watchdog(&self) -> bool {
        self.has_met_watchdog
    }

    /// Whether the search has used up its work, its time or the memory.
    pub(crate) fn is_out_of_time(&self) -> bool {
        self.has_met_watchdog
            || self.has_lacked_memory
            || self.has_lacked_time
            || self.account.left() <= self.for_other_searches
    }

    /// The limit that has ended the search, if one has.
    pub(crate) fn limit(&self, has_open_goal: bool) -> Option<RunLimit> {
        let is_spent = self.is_out_of_time() || (self.is_cut_off && self.charges.awaits_explanation);
        let reason = self.resources.stop.reason().or(self.has_lacked_memory.then_some(Reason::Memory));
        let of_cache = self.resources.cache.is_some_and(Cache::has_missed).then_some(RunLimit::Cache);
        let of_time = self.has_lacked_time.then_some(RunLimit::Stopped(Reason::Deadline));
        let of_search =
            of_cache.or(of_time).or(is_spent.then_some(RunLimit::Search)).filter(|_| has_open_goal);
        reason.map(RunLimit::Stopped).or(of_search)
    }
}
