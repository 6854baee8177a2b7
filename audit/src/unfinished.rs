//! The obligations that a stopped run did not attempt. They imply nothing about the module, but must be
//! reported.

use std::collections::BTreeMap;
use std::fmt;

use solver::backend::UnknownReason;
use sorted_prover::attempt::{Attempt, Finding};
use vcgen::obligation::{ObligationIdx, ProofTree};
use verdict::wording::{counted, listed};

/// The maximum number of obligations that the message lists.
const MAX_LISTED: usize = 10;

/// A run that was stopped before all obligations were attempted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unfinished {
    /// The number of queries that finished.
    pub n_tried: usize,
    /// The ids of the obligations whose queries did not finish.
    pub untried: Vec<String>,
}

impl Unfinished {
    /// Collects the interrupted attempts; `None` if there are none.
    pub fn from_attempts(tree: &ProofTree, attempts: &BTreeMap<ObligationIdx, Attempt>) -> Option<Self> {
        let open = attempts.iter().filter(|(idx, _)| tree.obligations[**idx].closed.is_none());
        let (untried, tried): (Vec<_>, Vec<_>) = open.partition(|(_, attempt)| is_untried(attempt));
        let untried: Vec<String> =
            untried.into_iter().map(|(idx, _)| tree.obligations[*idx].id.clone()).collect();
        (!untried.is_empty()).then_some(Self { n_tried: tried.len(), untried })
    }
}

/// Whether the run was stopped before this attempt had a result.
pub fn is_untried(attempt: &Attempt) -> bool {
    matches!(attempt.finding, Finding::Unknown(UnknownReason::Interrupted))
}

impl fmt::Display for Unfinished {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { n_tried, untried } = self;
        let named = &untried[..untried.len().min(MAX_LISTED)];
        let all = counted(n_tried + untried.len(), "obligation");
        write!(f, "stopped: {n_tried} of {all} were attempted; not attempted: {}", listed(named))?;
        match untried.len() - named.len() {
            0 => Ok(()),
            n_more => write!(f, " and {n_more} more"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_unattempted_obligations_are_listed() {
        let untried = |n: usize| (1..=n).map(|number| format!("T.{number}")).collect();
        let two = Unfinished { n_tried: 1, untried: untried(2) };
        assert_eq!(
            two.to_string(),
            "stopped: 1 of 3 obligations were attempted; not attempted: `T.1`, `T.2`"
        );
        let many = Unfinished { n_tried: 0, untried: untried(12) };
        assert!(many.to_string().ends_with("`T.10` and 2 more"), "{many}");
    }
}
