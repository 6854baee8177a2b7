//! Runs invariant inference, and summarizes its result for the tests and for the tables of `cargo xtask infer`.

use std::path::PathBuf;
use std::time::Duration;

use annotate::{InferenceOutcome, infer};
use budget::stop::Stop;
use infer::Options;

use crate::{local_solving, read};

/// The time limit per spec, if `PAXPROVE_INFER` requests all specs.
pub fn requested_time_limit() -> Option<Duration> {
    std::env::var("PAXPROVE_INFER").ok()?.parse().ok().map(Duration::from_secs)
}

/// A time limit within which even a slow machine finds the expected invariants.
pub const TIME_LIMIT: Duration = Duration::from_secs(600);

/// Runs inference and returns a summary of the result and the number of conjuncts.
pub fn summarize_inference(
    name: &str,
    text: &str,
    folders: &[PathBuf],
    time: Duration,
) -> (&'static str, usize) {
    let decomposed = read(name, text, folders);
    if decomposed.problem.has_errors() {
        return ("cannot be decomposed", 0);
    }
    match infer(
        &decomposed.problem,
        &local_solving(&Stop::default()),
        Options { time, ..Options::default() },
        verdict::gate::Demand::Waived,
        false,
        &|_| {},
    ) {
        Ok(answer) => match answer.outcome {
            InferenceOutcome::Invariant(found) => ("found", found.conjuncts.len()),
            InferenceOutcome::AlreadyProved(_) => ("nothing needed", 0),
            InferenceOutcome::Violation(_) => ("violated", 0),
            InferenceOutcome::Partial(partial) => ("not found", partial.candidates.len()),
        },
        // The evaluator cannot enumerate the states.
        Err(_) => ("no states", 0),
    }
}
