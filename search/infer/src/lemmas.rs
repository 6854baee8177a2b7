//! Proves the inductive part of a search that has failed, so that its work is not lost.
//!
//! `claim` in names means a property to prove.

use anyhow::Result;
use eval::search::Predicate;
use lang::print_typed::expr as print;
use lang::typed::Operator;

use crate::counterexamples::Goal;
use crate::edit::InvariantForm;
use crate::pool::CandidateId;
use crate::proof::{Effort, finite_sets};
use crate::result::Lemmas;
use crate::stage::StageContext;

/// The number of times that the prover runs. Each run drops the formulas that the last did not prove.
const N_ATTEMPTS: usize = 3;

impl StageContext<'_> {
    /// Proves as many properties and selected candidates as are inductive together. As a strategy of the prover
    /// it does so only if that completes a theorem.
    pub(crate) fn prove_lemmas(&mut self) -> Result<Option<Lemmas>> {
        let (module, protocol) = (self.explorer.module, self.explorer.protocol);
        let is_strategy = self.explorer.options.budget.is_some();
        let kept = if is_strategy { Vec::new() } else { self.chooser.proof_graph().0 };
        self.chooser.settle_for_lemmas(&kept);
        (self.report_progress)("proving the inductive conjuncts");
        for _ in 0..N_ATTEMPTS {
            let Some(chosen) = self.choose_lemmas(is_strategy) else { break };
            let (claims, printed) = (self.chooser.claims(), self.print_conjuncts(&chosen));
            let mut complete = protocol.claims_of_theorems.clone();
            complete.retain(|(_, own)| own.iter().all(|claim| claims.contains(claim)));
            let texts: Vec<String> =
                claims.iter().map(|claim| self.claim_formula(*claim)).chain(printed.texts).collect();
            match self.prove_conjuncts(&texts, InvariantForm::Lemmas, Effort::Brief)? {
                Ok((change, run)) => {
                    let theorems =
                        complete.iter().map(|(fact, _)| module.facts[*fact].name.clone()).collect();
                    return Ok(Some(Lemmas { texts, change, finite_sets: finite_sets(&run), theorems }));
                }
                Err(gaps) if gaps.unproved_conjuncts.is_empty() => break,
                Err(gaps) => {
                    for position in gaps.unproved_conjuncts {
                        let goals = match position.checked_sub(claims.len()) {
                            Some(group) => {
                                printed.groups[group].iter().copied().map(Goal::Candidate).collect()
                            }
                            None => vec![Goal::Claim(claims[position])],
                        };
                        for goal in goals {
                            self.chooser.drop_goal(goal);
                        }
                    }
                }
            }
        }
        Ok(None)
    }

    /// A property as a conjunct. Its name will not do if that is the name of `[]P`.
    fn claim_formula(&self, claim: usize) -> String {
        let (module, Predicate { name, formula, .. }) = (self.explorer.module, &self.claims.of_states[claim]);
        let is_other = |it: &Operator| it.name == *name && !it.body.same_node(formula);
        if module.operators.iter().any(is_other) { print(module, formula) } else { self.claim_text(claim) }
    }

    /// Selects the candidates for the properties that are still goals, unless that is of no use. With
    /// `needs_theorem`, the properties of theorems that cannot be completed are dropped.
    fn choose_lemmas(&mut self, needs_theorem: bool) -> Option<Vec<CandidateId>> {
        loop {
            let chosen = self.chooser.choose().ok()?;
            if !needs_theorem {
                return Some(chosen).filter(|chosen| !chosen.is_empty());
            }
            let (protocol, mut claims) = (self.explorer.protocol, self.chooser.claims());
            let (complete, incomplete): (Vec<&Vec<usize>>, Vec<&Vec<usize>>) =
                (protocol.claims_of_theorems.iter())
                    .map(|(_, own)| own)
                    .partition(|own| own.iter().all(|claim| claims.contains(claim)));
            let is_in =
                |theorems: &[&Vec<usize>], claim: &usize| theorems.iter().any(|own| own.contains(claim));
            claims.retain(|it| is_in(&incomplete, it) && !is_in(&complete, it) && !self.claims.is_type(*it));
            if complete.is_empty() || claims.is_empty() {
                return (!complete.is_empty()).then_some(chosen);
            }
            for claim in claims {
                self.chooser.drop_goal(Goal::Claim(claim));
            }
        }
    }
}
