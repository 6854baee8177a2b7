//! Progress events, which the engine sends to an observer while it proves a module.

use std::time::Duration;

use solver::discharge::{Discharged, Outcome};

/// An observer of progress events. It may be called from any thread.
pub type Tell<'a> = &'a (dyn Fn(Event<'_>) + Sync);

/// A progress event.
#[derive(Clone, Copy, Debug)]
pub enum Event<'a> {
    /// A phase that may take a long time has started.
    Phase(Phase),
    /// The queries of these obligations were added to the queue.
    Expected(&'a [&'a str]),
    /// A solver has started on the query of this obligation.
    Started(&'a str),
    /// The query of this obligation has a result.
    Done(&'a str, QueryDone<'a>),
    /// A second solver has cross-checked this obligation.
    Asked(&'a str),
}

/// A phase of a run other than solving.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// Obligations are lowered to verification conditions.
    Lower,
    /// Auxiliary invariants are inferred.
    Strengthen,
    /// Nearly proved theorems are retried with a larger budget.
    Retry,
    /// Counterexamples to unproved obligations are searched for.
    Search,
    /// Solving is over, and the verdicts are computed.
    Judge,
}

/// The result of one query, as reported to an observer.
#[derive(Clone, Copy, Debug)]
pub struct QueryDone<'a> {
    /// Whether the verification condition was proved.
    pub outcome: &'a Outcome,
    /// Resource units of all its solver calls.
    pub rlimit: u64,
    /// Wall time of all its solver calls.
    pub time: Duration,
    /// Whether the result came from the cache.
    pub is_cached: bool,
}

impl<'a> QueryDone<'a> {
    /// The result of a query that was just solved.
    pub fn solved(discharged: &'a Discharged) -> Self {
        let Discharged { outcome, stages: _, had_hint: _, rlimit_total, time_total } = discharged;
        Self { outcome, rlimit: *rlimit_total, time: *time_total, is_cached: false }
    }
}

/// An observer that ignores all events.
pub fn unwatched(_event: Event<'_>) {}
