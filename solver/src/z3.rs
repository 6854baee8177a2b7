//! Z3 in this process, through its library.
//!
//! Invariants: each check has a fresh context, so nothing depends on what was checked before; no Z3 object outlives its
//! check; an error of Z3 ends in an error and never in an answer. A fatal fault inside Z3 takes the process along: see
//! [`crate::worker`].

pub(crate) mod context;
mod encode;
mod model;

use std::time::{Duration, Instant};

use vcgen::vc::{Stage, Vc};
use z3::{SatResult, Solver, StatisticsValue};

use crate::backend::{Answer, Backend, Check, Limits, SolverError, UnknownReason};
use crate::script::Script;
use crate::{depth, wellformed};
use context::{Settings, in_fresh_context};
use encode::{Encoded, encode};

/// The version that proofs and costs are pinned to.
pub const PINNED_VERSION: &str = env!("PAXPROVE_Z3_PINNED");

/// How Z3 was linked: `prebuilt`, `vendored` or `system`.
pub const LINKED: &str = env!("PAXPROVE_Z3_WAY");

/// The version of Z3 that runs, as the library itself gives it. The build for Windows puts its name first.
pub fn z3_version() -> String {
    z3::full_version().trim_start_matches("Z3 ").to_owned()
}

/// Fails unless the library that runs is the pinned version, or a later one if the system's library was asked for.
pub fn check_version() -> Result<(), SolverError> {
    let found = z3_version();
    if is_accepted(&found, LINKED == "system") {
        return Ok(());
    }
    Err(SolverError::WrongVersion { expected: PINNED_VERSION.to_owned(), found })
}

fn is_accepted(version: &str, may_be_later: bool) -> bool {
    let numbers =
        |text: &str| text.split(['.', ' ']).take(3).map_while(|it| it.parse().ok()).collect::<Vec<u32>>();
    let found = numbers(version);
    let pinned = numbers(PINNED_VERSION);
    found == pinned || (may_be_later && found > pinned)
}

/// Z3 in this process, which runs one check at a time.
#[derive(Debug)]
pub struct Z3 {
    /// Only [`Z3::new`] makes one, since it looks at the version.
    _version_checked: (),
}

impl Z3 {
    /// Z3, after [`check_version`].
    pub fn new() -> Result<Self, SolverError> {
        check_version().map(|()| Self { _version_checked: () })
    }
}

impl Backend for Z3 {
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError> {
        let thresholds = stage.depth.map_or(depth::DEFAULT_THRESHOLDS, depth::thresholds);
        let settings = Settings { rlimit: stage.rlimit, mbqi: stage.mbqi, thresholds, is_guided: false };
        in_fresh_context(settings, limits, || check_here(vc, stage, limits))
    }

    fn check_script(&mut self, script: &Script, limits: Limits) -> Result<Check, SolverError> {
        script.check(limits)
    }
}

/// Checks in the current context, which must be a fresh one.
fn check_here(vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError> {
    let start = Instant::now();
    wellformed::check(vc, stage)?;
    let solver = Solver::new();
    let encoded = encode(vc, stage)?;
    encoded.assert_into(&solver);
    let before = rlimit_count(&solver);
    let result = solver.check_assumptions(&encoded.assumptions());
    let rlimit = rlimit_count(&solver).saturating_sub(before);
    let answer = match result {
        SatResult::Unsat => Answer::Unsat { core: core(vc, &encoded, &solver) },
        SatResult::Sat => {
            let found =
                solver.get_model().ok_or_else(|| SolverError::Internal("sat without a model".to_owned()))?;
            Answer::Sat(model::read(vc, &encoded, &found))
        }
        SatResult::Unknown => {
            let text = solver.get_reason_unknown().unwrap_or_default();
            Answer::Unknown(reason(&text, stage, limits, rlimit, start.elapsed()))
        }
    };
    Ok(Check { answer, rlimit, time: start.elapsed() })
}

/// The labels of the hypotheses in the core, in the condition's order.
fn core(vc: &Vc, encoded: &Encoded, solver: &Solver) -> Vec<String> {
    let used = solver.get_unsat_core();
    encoded
        .hypotheses
        .iter()
        .filter(|hypothesis| used.iter().any(|literal| literal.ast_eq(&hypothesis.literal)))
        .map(|hypothesis| vc.hypotheses[hypothesis.index].label.clone())
        .collect()
}

/// How many resource units this thread's context has used so far.
pub(crate) fn rlimit_count(solver: &Solver) -> u64 {
    match solver.get_statistics().value("rlimit count") {
        Some(StatisticsValue::UInt(count)) => u64::from(count),
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "a count is a whole number"
        )]
        Some(StatisticsValue::Double(count)) => count as u64,
        None => 0,
    }
}

/// Z3's reason in our words.
///
/// It says `canceled` whichever limit was hit, so what was used up decides. Nobody interrupts it here, so where time and
/// units are left it was the memory.
fn reason(text: &str, stage: &Stage, limits: Limits, rlimit: u64, time: Duration) -> UnknownReason {
    let has = |part: &str| text.contains(part);
    if has("memout") || has("memory") {
        UnknownReason::Memory
    } else if !["cancel", "interrupt", "timeout", "resource"].into_iter().any(has) {
        UnknownReason::Incomplete(text.to_owned())
    } else if stage.rlimit > 0 && rlimit >= u64::from(stage.rlimit) {
        UnknownReason::ResourceLimit
    } else if has("timeout") || time >= limits.timeout {
        UnknownReason::Timeout
    } else if limits.memory_mb > 0 {
        UnknownReason::Memory
    } else {
        UnknownReason::Interrupted
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_system_may_have_a_later_version() {
        for may_be_later in [false, true] {
            for version in [format!("{PINNED_VERSION}.0"), format!("{PINNED_VERSION} a1b2c3")] {
                assert!(is_accepted(&version, may_be_later), "{version}");
            }
            for version in ["4.16.0.0", "5.4.12.0", "5", ""] {
                assert!(!is_accepted(version, may_be_later), "{version}");
            }
            assert_eq!(is_accepted("10.0.0.0", may_be_later), may_be_later);
        }
    }
}
