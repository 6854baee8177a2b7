//! The events of `--progress json`, one JSON object per line. These types define its schema.
//!
//! A condition is a verification condition. A stage is one solver attempt at it.

use std::time::Duration;

use report::json::millis;
use resources::event::QueryDone;
use schemars::JsonSchema;
use serde::Serialize;
use solver::discharge::{NotProved, Outcome};

/// A line of `--progress json`.
#[derive(Serialize, JsonSchema)]
#[serde(tag = "event", rename_all = "kebab-case")]
pub(crate) enum Event<'a> {
    /// A phase starts that may take a long time.
    Phase {
        /// A description of the phase.
        what: &'a str,
    },
    /// More verification conditions were queued.
    Expect {
        /// The number of new conditions.
        conditions: usize,
    },
    /// The solver starts on a condition.
    Start {
        /// The id of the obligation.
        obligation: &'a str,
    },
    /// A condition is still running; emitted periodically.
    Running {
        /// The id of the obligation.
        obligation: &'a str,
        /// Milliseconds since it started.
        ms: f64,
    },
    /// A condition is done.
    Done {
        /// The id of the obligation.
        obligation: &'a str,
        /// The solver's result.
        #[schemars(extend("enum" = OUTCOMES))]
        outcome: &'static str,
        /// Z3 resource units used by all stages.
        rlimit: u64,
        /// Milliseconds used by all stages.
        ms: f64,
        /// Whether the result came from the cache.
        cached: bool,
    },
    /// A cross-check with the second solver has finished.
    Asked {
        /// The id of the obligation.
        obligation: &'a str,
    },
    /// Progress on items other than conditions, such as mutants.
    Count {
        /// The number of finished items.
        done: u64,
        /// The total number of items.
        all: u64,
        /// A description of the last finished item.
        what: &'a str,
    },
}

/// The values of the `outcome` field.
const OUTCOMES: &[&str] = &["proved", "possible-counterexample", "undecided", "failed"];

impl<'a> Event<'a> {
    /// Creates the event for a finished condition.
    pub(crate) fn done(obligation: &'a str, done: &QueryDone<'_>) -> Self {
        let QueryDone { outcome, rlimit, time, is_cached } = done;
        let outcome = match outcome {
            Outcome::Proved { core: _ } => "proved",
            Outcome::NotProved(NotProved::Satisfiable(_)) => "possible-counterexample",
            Outcome::NotProved(NotProved::Unknown(_)) => "undecided",
            Outcome::NotProved(NotProved::Failed(_)) => "failed",
        };
        Self::Done { obligation, outcome, rlimit: *rlimit, ms: millis(*time), cached: *is_cached }
    }

    /// Creates the event for a running condition.
    pub(crate) fn running(obligation: &'a str, time: Duration) -> Self {
        Self::Running { obligation, ms: millis(time) }
    }

    /// Serializes the event as one line.
    pub(crate) fn line(&self) -> String {
        serde_json::to_string(self).unwrap_or_default() + "\n"
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cached_results_are_marked() {
        let outcome = Outcome::Proved { core: Vec::new() };
        let done =
            QueryDone { outcome: &outcome, rlimit: 7, time: Duration::from_millis(12), is_cached: true };
        assert_eq!(
            Event::done("T.1", &done).line(),
            "{\"event\":\"done\",\"obligation\":\"T.1\",\"outcome\":\"proved\",\"rlimit\":7,\"ms\":12.0,\
             \"cached\":true}\n"
        );
    }
}
