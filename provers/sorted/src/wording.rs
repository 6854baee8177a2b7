//! Helpers for wording messages: counts, lists of names, and reasons for unknown results.

use solver::backend::UnknownReason;
use solver::discharge::is_skipped;
use vcgen::obligation::ObligationKind;

use crate::search::is_cut_off;

/// Describes why the solver returned unknown, and whether a larger budget may help.
pub fn reason_text(reason: &UnknownReason) -> String {
    match reason {
        UnknownReason::ResourceLimit => "resource limit reached; try a higher `--rlimit`".to_owned(),
        UnknownReason::Timeout => "time limit reached; try a higher `--timeout`".to_owned(),
        UnknownReason::Memory => "memory limit reached; try a higher `--memory`".to_owned(),
        UnknownReason::Incomplete(why) if is_skipped(reason) || is_cut_off(reason) => why.clone(),
        UnknownReason::Incomplete(why) => {
            // Z3 puts some of its reasons in parentheses.
            let why = why.strip_circumfix('(', ')').unwrap_or(why);
            format!("the solver gave up, and a larger budget will not help ({why})")
        }
        UnknownReason::Interrupted => "interrupted".to_owned(),
        UnknownReason::SolverDied(how) => format!("the solver died ({how})"),
    }
}

/// The name of an obligation kind in reports.
pub fn kind_name(kind: &ObligationKind) -> &'static str {
    match kind {
        ObligationKind::Initiation => "initiation",
        ObligationKind::Consecution { .. } => "consecution",
        ObligationKind::Simulation { .. } => "simulation",
        ObligationKind::Continuity { .. } => "continuity",
        ObligationKind::Implication => "implication",
        ObligationKind::Induction => "induction",
        ObligationKind::Termination { .. } => "termination",
        ObligationKind::Postcondition { .. } => "postcondition",
        ObligationKind::Vacuity => "vacuity",
    }
}
