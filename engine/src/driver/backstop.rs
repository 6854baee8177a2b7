//! The backstop: the processor time after which the proof of a TLC model gives up, decomposition included.

use std::time::Duration;

use lang::diag::{Code, Diagnostic};
use solver::clock::Stopwatch;
use vcgen::decompose::Extras;

use super::{Front, decompose};
use crate::attempt::Solving;
use crate::options::DEFAULT_SEARCH;
use crate::stop::Stop;

/// The backstop, as a multiple of `--search`.
const FACTOR: u32 = 4;

/// A smaller `--search` than the default does not shorten the proof.
fn total_time(solving: &Solving<'_>) -> Duration {
    FACTOR * solving.search.unwrap_or_default().max(Duration::from_secs(DEFAULT_SEARCH.into()))
}

/// The time that is left after decomposition.
pub(super) fn time_for_proof(front: &Front, solving: &Solving<'_>) -> Duration {
    total_time(solving).saturating_sub(front.times.decompose)
}

/// Takes a module that has sorts as far as its obligations. It gets none if this finds an error, is canceled, or
/// reaches the backstop.
pub fn decompose_for_proof(front: &mut Front, extras: Extras, solving: &Solving<'_>) {
    if front.model.is_some() {
        decompose_before(front, extras, solving.stop, total_time(solving));
    } else {
        decompose(front, extras, solving.stop);
    }
}

fn decompose_before(front: &mut Front, extras: Extras, user: &Stop, allowed: Duration) {
    let stopwatch = Stopwatch::start();
    let is_stopped = user.with_limit(
        || stopwatch.elapsed() >= allowed,
        |stop| {
            decompose(front, extras, stop);
            stop.is_set()
        },
    );
    front.times.decompose = stopwatch.elapsed();
    if is_stopped && !user.is_set() && front.decomposition.is_none() && !front.has_errors() {
        let message = format!("the obligations were not generated within {} s", allowed.as_secs());
        let error = Diagnostic::error(Code("out-of-time"), message, front.ast.name.span, "not proved");
        let help = "raise `--search`, or choose one property with `--invariant`";
        front.diagnostics.push(error.help(help).warning());
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::driver::{Until, read};

    #[test]
    fn decomposition_ends_at_the_backstop_with_a_warning() {
        let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../specs/paxos.pax");
        let after = |allowed| {
            let mut front = read(&file, &[], Until::Typed).unwrap();
            decompose_before(&mut front, Extras::default(), &Stop::default(), allowed);
            (front.decomposition.is_some(), front.diagnostics.iter().any(|it| it.code == Code("out-of-time")))
        };
        assert_eq!(after(Duration::ZERO), (false, true));
        assert_eq!(after(Duration::MAX), (true, false));
    }
}
