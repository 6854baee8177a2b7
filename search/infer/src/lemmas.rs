//! Proves the inductive part of a search that has failed, so that its work is not lost.
//!
//! `claim` in names means a property to prove.

use anyhow::Result;

use crate::counterexamples::Goal;
use crate::judge::{Effort, Formula, InvariantForm};
use crate::result::Lemmas;
use crate::stage::StageContext;
use crate::states::Explorer;

/// The number of times that the prover runs. Each run drops the formulas that the last did not prove.
const N_ATTEMPTS: usize = 3;

impl StageContext<'_, '_> {
    /// Proves as many properties and selected candidates as are inductive together.
    pub(crate) fn prove_lemmas(&mut self) -> Result<Option<Lemmas>> {
        let Explorer { module, protocol, .. } = self.session.explorer;
        let kept = self.session.chooser.proof_graph().0;
        self.session.chooser.settle_for_lemmas(&kept);
        self.judge.report_progress("proving the inductive conjuncts");

        for _ in 0..N_ATTEMPTS {
            let Some(chosen) = self.session.chooser.choose().ok().filter(|it| !it.is_empty()) else { break };
            let (claims, selection) = (self.session.chooser.claims(), self.selection(&chosen));
            let formulas: Vec<Formula> =
                claims.iter().map(|claim| self.session.claim(*claim)).chain(selection.formulas).collect();

            let Some(gaps) = self.submit(&formulas, InvariantForm::Lemmas, Effort::Brief)? else {
                let complete = protocol.claims_of_theorems.iter();
                let complete = complete.filter(|(_, own)| own.iter().all(|claim| claims.contains(claim)));
                let theorems = complete.map(|(fact, _)| module.facts[*fact].name.clone()).collect();
                return Ok(Some(Lemmas {
                    texts: formulas.into_iter().map(|it| it.text).collect(),
                    theorems,
                }));
            };
            if gaps.conjuncts.is_empty() {
                break;
            }
            for position in gaps.conjuncts {
                let goals = match position.checked_sub(claims.len()) {
                    Some(group) => selection.groups[group].iter().copied().map(Goal::Candidate).collect(),
                    None => vec![Goal::Claim(claims[position])],
                };
                for goal in goals {
                    self.session.chooser.drop_goal(goal);
                }
            }
        }
        Ok(None)
    }
}
