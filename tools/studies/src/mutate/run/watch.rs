//! Early termination: detects when a mutant's outcome is settled.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use resources::event::Event;
use solver::discharge::Outcome;
use vcgen::decompose::Decomposition;
use vcgen::obligation::{Alternative, ObligationKind};

/// Watches for the first failure of an obligation that its theorem cannot do without.
pub(super) struct FailureWatch {
    /// The obligations of the last proof rule that is tried for each theorem, which has no fallback.
    decisive: BTreeSet<String>,
    /// The obligations already tried. Only a first attempt counts: an obligation may fail when retried and
    /// still be proved using the first attempt's result.
    tried: Mutex<BTreeSet<String>>,
    failed: Mutex<Option<String>>,
    /// Set once no further result can change the verdict.
    pub(super) is_enough: Arc<AtomicBool>,
    is_exhaustive: bool,
}

impl FailureWatch {
    pub(super) fn new(decomposition: &Decomposition, is_exhaustive: bool) -> Self {
        let tree = &decomposition.tree;
        let last = tree.theorems.iter().filter_map(|plan| plan.alternatives.last());
        let obligations = last.flat_map(Alternative::last_obligations).map(|idx| &tree.obligations[idx]);
        let decisive = obligations.filter(|obligation| match obligation.kind {
            ObligationKind::Initiation
            | ObligationKind::Consecution { .. }
            | ObligationKind::Implication
            | ObligationKind::Induction
            | ObligationKind::Simulation { .. } => true,
            // A failed auxiliary lemma is only removed from the hypotheses, and an obligation that waits for
            // a termination proof may be proved another way.
            ObligationKind::Continuity { .. }
            | ObligationKind::Termination { .. }
            | ObligationKind::Postcondition { .. }
            | ObligationKind::Vacuity => false,
        });
        Self {
            decisive: decisive.map(|obligation| obligation.id.clone()).collect(),
            tried: Mutex::default(),
            failed: Mutex::default(),
            is_enough: Arc::default(),
            is_exhaustive,
        }
    }

    pub(super) fn failed(&self) -> Option<String> {
        self.failed.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Records the result of an obligation.
    pub(super) fn observe(&self, event: Event<'_>) {
        let (obligation, done) = match event {
            Event::Done(obligation, done) => (obligation, done),
            Event::Phase(_) | Event::Expected(_) | Event::Started(_) | Event::Asked(_) => return,
        };
        let is_first =
            self.tried.lock().unwrap_or_else(PoisonError::into_inner).insert(obligation.to_owned());
        let is_failure = match done.outcome {
            Outcome::Proved { .. } => false,
            Outcome::NotProved(_) => is_first && self.decisive.contains(obligation),
        };
        if is_failure {
            self.failed
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .get_or_insert_with(|| obligation.to_owned());
            if !self.is_exhaustive {
                self.is_enough.store(true, Ordering::Relaxed);
            }
        }
    }
}
