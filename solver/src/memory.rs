//! Tells a check that has run out of memory from one that has failed.
//!
//! Within a search, Z3 reports its limit on memory as a reason for "unknown". While it creates a context or a
//! term, it returns a null pointer, as it does for an ill-sorted term, and the bindings panic.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Instant;

use z3::{Solver, StatisticsValue, set_global_param};

use crate::backend::{Answer, Check, Limits, SolverError, UnknownReason};
use crate::panic_text;
use crate::z3::context::counted_limit_mb;

/// Runs a check in a process that runs no other. A panic becomes an error, and an error becomes "unknown" if Z3
/// has exceeded its limit.
///
/// Z3's peak covers the life of the process, so the process must not be used after either.
pub(crate) fn check_within_limit(
    limits: Limits,
    check: impl FnOnce() -> Result<Check, SolverError>,
) -> Result<Check, SolverError> {
    let start = Instant::now();
    let result = catch_unwind(AssertUnwindSafe(check))
        .unwrap_or_else(|payload| Err(SolverError::Internal(panic_text(&*payload))));
    if matches!(result, Err(SolverError::Internal(_)))
        && limits.memory_mb > 0
        && has_reached(counted_limit_mb(limits.memory_mb))
    {
        return Ok(Check {
            answer: Answer::Unknown(UnknownReason::Memory),
            rlimit: 0,
            time: start.elapsed(),
        });
    }
    result
}

/// Whether Z3 has at some time held this many megabytes. Only a solver can tell, so this lifts the limit.
fn has_reached(memory_mb: u32) -> bool {
    set_global_param("memory_max_size", "0");
    match Solver::new().get_statistics().value("max memory") {
        Some(StatisticsValue::Double(peak)) => peak >= f64::from(memory_mb),
        Some(StatisticsValue::UInt(peak)) => peak >= memory_mb,
        None => false,
    }
}
