//! Predicts which obligations of a new derivation will be proved, from the proofs of earlier derivations.
//!
//! Derivations that differ in a few conjuncts share most of their steps. The prediction only orders the
//! obligations, so that a derivation fails before it repeats these proofs; one that succeeds has repeated all.

use std::collections::BTreeMap;

use vcgen::obligation::Obligation;

use crate::attempt::Finding;

/// The labels of the hypotheses that the last proof of each step has used.
#[derive(Default)]
pub(super) struct EarlierProofs(BTreeMap<String, Vec<String>>);

/// The action and the conjunct of a step, which have the same names in all derivations.
fn step_name(obligation: &Obligation) -> Option<&str> {
    obligation.id.split_once(".step.").map(|(_, name)| name)
}

impl EarlierProofs {
    /// Records the result of an attempt.
    pub(super) fn record(&mut self, obligation: &Obligation, finding: &Finding) {
        let Some(name) = step_name(obligation) else { return };
        if let Finding::Proved { used, .. } = finding {
            self.0.insert(name.to_owned(), used.clone());
        } else {
            self.0.remove(name);
        }
    }

    /// Whether the solver is needed, and the same step has been proved from hypotheses that this obligation has too.
    pub(super) fn predicts_proof(&self, obligation: &Obligation) -> bool {
        let is_offered = |label: &String| obligation.hypotheses.iter().any(|it| it.label == *label);
        let used = step_name(obligation).and_then(|name| self.0.get(name));
        obligation.closed.is_none() && used.is_some_and(|used| used.iter().all(is_offered))
    }
}
