//! Describes how far the last search of a session has come.

use eval::successors::Stepper;

use crate::counterexamples::{Goal, Path};
use crate::judge::Formula;
use crate::result::{Conjunct, Falsified, InductionFailure, PartialResult};
use crate::session::Session;

impl Session<'_> {
    /// The selected candidates that are not proved.
    pub fn selected(&self) -> Vec<Formula> {
        self.selection(&self.chooser.proof_graph().0).formulas
    }

    /// The last candidates that the judge has seen, or else the selected ones, with the open counterexample.
    pub fn partial_result(&mut self) -> PartialResult {
        let (chosen, mut goals) = self.chooser.proof_graph();
        let path = self.chooser.open_counterexample();
        let path =
            path.or_else(|| goals.iter().find_map(|goal| self.chooser.known_counterexample(*goal, &[])));

        let (selection, open) =
            self.last_rejected.clone().unwrap_or_else(|| (self.selection(&chosen), Vec::new()));
        goals.retain(|goal| open.is_empty() && self.chooser.is_open(*goal));
        let is_unpreserved =
            |at: &usize| selection.groups[*at].iter().any(|id| goals.contains(&Goal::Candidate(*id)));

        PartialResult {
            unpreserved: (0..selection.groups.len()).filter(is_unpreserved).collect(),
            candidates: selection
                .formulas
                .into_iter()
                .map(|it| Conjunct { text: it.text, justification: None })
                .collect(),
            unsupported: self.unsupported.filter(|_| open.is_empty()).map(|claim| self.claim_text(claim)),
            open,
            induction_failure: path.and_then(|path| self.induction_failure(path)),
            n_states: self.chooser.pool.reached_states().len(),
            ..PartialResult::default()
        }
    }

    /// Describes the last step of a path.
    fn induction_failure(&mut self, mut path: Path) -> Option<InductionFailure> {
        let variables = self.chooser.relevant_variables(&path);
        let falsified = match path.falsified {
            Goal::Claim(claim) => Falsified::Claim(self.claim_text(claim)),
            Goal::Defined => Falsified::Definedness,
            Goal::Candidate(id) => Falsified::Claim(self.chooser.pool.text(id)),
        };

        let (instance, before) = (self.chooser.pool.instance(path.instance), path.states.pop()?);
        let steps = self.explorer.sampling_steps;
        let label = match &path.after {
            Some(after) => Some(steps.label(&Stepper::new(steps, instance).step_to(&before, after)?)),
            None => None,
        };
        let after = path.after.unwrap_or_else(|| before.clone());
        Some(InductionFailure { falsified, label, instance: instance.clone(), before, after, variables })
    }

    /// The name or text of a property. For a step property, that of its refinement.
    fn claim_text(&self, claim: usize) -> String {
        let protocol = self.explorer.protocol;
        match claim.checked_sub(self.claims.of_states.len()) {
            None if claim < protocol.claims.len() => protocol.claim_text(self.explorer.module, claim),
            None => self.claims.of_states[claim].name.clone(),
            Some(step_claim) => protocol.step_claims[step_claim].0.clone(),
        }
    }
}
