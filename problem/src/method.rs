//! A way to prove or refute theorems, and the turn that it gets from the schedule.

use anyhow::Result;
use budget::Budget;
use budget::stop::Reason;
use resources::Resources;
use verdict::times::StageTimes;

use crate::Problem;
use crate::ledger::{Finding, Ledger};

/// A way to prove or refute theorems. What it finds depends on neither the machine nor the number of workers.
pub trait Method {
    /// Its name in the log.
    fn name(&self) -> String;

    /// Whether it has anything to work on.
    fn is_due(&mut self, ledger: &Ledger) -> bool;

    /// Takes a turn. An error means that a query could not be written to a file.
    fn run(&mut self, turn: &mut Turn<'_>) -> Result<End>;
}

/// How a turn has ended, unless it was canceled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// More work would change nothing.
    Done,
    /// Some part of it has lacked work.
    OutOfWork,
}

/// A limit that ends a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunLimit {
    /// The work or the time that `--search` allows.
    Search,
    /// An enforced cache has lacked a result.
    Cache,
    /// The run was canceled.
    Stopped(Reason),
}

/// The work that a turn may do.
#[derive(Clone, Copy, Debug)]
pub struct Allowance {
    /// Its share of the account, which every search for a proposal heeds.
    pub share: Budget,
    /// The same for the check of a proposal. It has no limit if the user wants each obligation to get its whole budget.
    pub budget: Budget,
    /// The work after which even a check is given up. That is lost, so it may exceed the share.
    pub limit: Budget,
}

/// One turn of a method.
pub struct Turn<'a> {
    /// The problem.
    pub problem: &'a Problem,
    /// The resources, with a flag that the watchdog may set.
    pub resources: Resources<'a>,
    /// The work that it may do.
    pub allowance: Allowance,
    /// The time that the stages have taken so far.
    pub times: &'a mut StageTimes,
    ledger: &'a mut Ledger,
    log: Vec<String>,
}

impl<'a> Turn<'a> {
    /// Begins a turn.
    pub fn new(
        problem: &'a Problem,
        ledger: &'a mut Ledger,
        resources: Resources<'a>,
        allowance: Allowance,
        times: &'a mut StageTimes,
    ) -> Self {
        Self { problem, resources, allowance, times, ledger, log: Vec::new() }
    }

    /// The findings so far, with those of this turn.
    pub fn ledger(&self) -> &Ledger {
        self.ledger
    }

    /// Records a finding.
    pub fn add(&mut self, finding: Finding) {
        self.log.push(finding.summary(self.problem).to_string());
        self.ledger.add(self.problem, finding);
    }

    /// Ends the turn, and returns a summary of each finding.
    pub fn finish(self) -> Vec<String> {
        self.log
    }
}
