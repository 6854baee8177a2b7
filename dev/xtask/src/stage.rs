//! Prints the processor time of each stage of a check. `.ci/run` prints its own stages in the same form.

use std::time::{Duration, Instant};

use crate::{Problem, print_message};

/// Runs a stage, and prints its time, also if it fails.
pub(crate) fn stage(name: &str, work: impl FnOnce() -> Result<(), Problem>) -> Result<(), Problem> {
    let start = Instant::now();
    let earlier_time = processor_time();
    let result = work();

    let elapsed = format!("{} s elapsed", start.elapsed().as_secs());
    match processor_time().zip(earlier_time) {
        Some((time, earlier)) => {
            let seconds = time.saturating_sub(earlier).as_secs();
            print_message(&format!("== {name}: {seconds} processor seconds, {elapsed}"));
        }
        None => print_message(&format!("== {name}: {elapsed}")),
    }
    result
}

/// The processor time of all programs that this one has run to their end.
#[cfg(unix)]
pub(crate) fn processor_time() -> Option<Duration> {
    use nix::sys::resource::{UsageWho, getrusage};
    use nix::sys::time::TimeValLike as _;

    let usage = getrusage(UsageWho::RUSAGE_CHILDREN).ok()?;
    let microseconds = (usage.user_time() + usage.system_time()).num_microseconds();
    u64::try_from(microseconds).ok().map(Duration::from_micros)
}

#[cfg(not(unix))]
pub(crate) fn processor_time() -> Option<Duration> {
    None
}
