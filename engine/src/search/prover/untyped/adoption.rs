//! Reports the kernel's proofs of the goals that the sorted prover has left open, at the end of a search.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::Result;
use indexmap::IndexMap;
use lang::typed::{FactKind, ImplicitAssumptionKind};
use solver::discharge::Round;
use untyped::Proof;
use vcgen::decompose::{DerivationId, Premises, UntypedProof};
use vcgen::obligation::{ClosingMethod, ObligationIdx, Source};

use crate::attempt::{Attempt, Finding};
use crate::search::pool::{GoalId, Progress};
use crate::search::prover::Prover;

impl Prover<'_> {
    /// Gives each goal that only the kernel has proved its derivation. No goal is settled after that.
    pub(in crate::search) fn adopt_untyped_proofs(&mut self) -> Result<()> {
        // A trace that violates a theorem overrules any proof.
        self.untyped.proofs.retain(|goal, (_, used)| {
            self.pool.goals[*goal].violated.as_ref().is_none_or(|(_, satisfied)| !used.is_subset(satisfied))
        });

        // A proof that has been found is reported even if the run is canceled.
        if self.stop.is_set() {
            self.pool.decomposition.set_stop_flag(std::sync::Arc::default());
        }

        let (mut recorded, mut checked) = (BTreeMap::new(), BTreeSet::new());
        for (goal, (proof, used)) in self.untyped.proofs.clone() {
            if self.pool.goals[goal].proof.is_some() {
                continue;
            }
            let (old, new): (Vec<_>, Vec<_>) = proof.goals.iter().partition(|it| recorded.contains_key(*it));
            let related = self.related_goals(goal);

            let mut described = self.describe(&related, &proof);
            described.goals = new.iter().map(|it| it.path.clone()).collect();
            described.sources.extend(used.iter().copied().map(Source::Fact));
            described.sources.extend(old.into_iter().map(|it| Source::Obligation(recorded[it])));
            described.are_all_actions_taken = !self.may_have_dead_action(goal);
            described.checks_actions =
                self.has_unchecked_specification(goal, &mut checked) && !described.are_all_actions_taken;

            let premises =
                Premises { assumptions: &used | self.assumptions.initial(), ..Premises::default() };
            let decomposition = &mut self.pool.decomposition;
            decomposition.program.module.may_disable_actions =
                self.assumptions.may_disable_actions(&premises.assumptions);
            let Some(id) = decomposition.derive_untyped(self.pool.goals[goal].fact, premises, &described)
            else {
                break;
            };

            let obligations =
                self.record_attempts(goal, id, new.iter().map(|it| (it.core.clone(), it.rlimit)));
            for (proved, idx) in new.iter().zip(&obligations) {
                let id = self.pool.decomposition.tree.obligations[*idx].id.clone();
                self.untyped.adopted_queries.extend(proved.query.clone().map(|query| (id, query)));
            }
            recorded.extend(new.into_iter().cloned().zip(obligations));
            if self.judge(id, Round::Full)? {
                self.pool.record_proof(id);
                self.pool.goals[goal].proof = Some(id);
                self.depend_on_sorts(goal, &proof);
            }
        }
        Ok(())
    }

    /// The conjuncts of a proof, and the written assumptions that it uses.
    fn describe(&mut self, related: &[GoalId], proof: &Proof) -> UntypedProof {
        let proved = related.iter().filter(|it| self.untyped.proofs.contains_key(it));
        let subjects = proved.flat_map(|it| self.pool.subjects(*it));
        let conjuncts: IndexMap<_, _> =
            subjects.flat_map(|it| it.conjuncts).map(|it| (it.name.clone(), it)).collect();

        let facts = &self.pool.decomposition.program.module.facts;
        let is_used = |it: &usize| {
            (facts[*it].kind != FactKind::Theorem || self.confirmed_lemma(*it).is_some())
                && proof.assumptions.contains(&facts[*it].name)
        };
        let assumptions =
            |it| self.confirmed_lemma(it).map_or_else(|| [it].into(), |lemma| lemma.facts.clone());
        UntypedProof {
            sources: (0..self.pool.decomposition.implicit_facts().start)
                .filter(is_used)
                .flat_map(assumptions)
                .map(Source::Fact)
                .collect(),
            conjuncts: conjuncts.into_values().collect(),
            texts: proof
                .lemmas
                .iter()
                .filter_map(|it| Some((it.name.clone(), it.inferred()?.clone())))
                .collect(),
            ..UntypedProof::default()
        }
    }

    fn may_have_dead_action(&self, goal: GoalId) -> bool {
        let model = self.front.model.as_ref().filter(|it| it.is_configured(self.pool.name(goal)));
        let check = model.filter(|it| it.family().dropped.is_empty()).map(|it| it.check(&self.settings));
        // A model check that knows only one action says nothing about its parts.
        check.is_none_or(|it| it.actions.taken.len() <= 1 || !it.actions.never_taken.is_empty())
    }

    /// Records the core and the cost of the obligations of a derivation, which has one for each goal and then one for the whole.
    pub(in crate::search) fn record_attempts(
        &mut self,
        goal: GoalId,
        id: DerivationId,
        mut costs: impl Iterator<Item = (Vec<String>, u64)>,
    ) -> Vec<ObligationIdx> {
        let obligations = self.pool.derivation(id).plan.alternatives[0].obligations.clone();
        for idx in &obligations {
            let (core, rlimit) = costs.next().unwrap_or_default();
            let finding = Finding::Proved { means: ClosingMethod::Kernel, core, used: Vec::new() };
            self.pool
                .attempts
                .insert(*idx, Attempt { finding, rlimit, time: Duration::ZERO, n_stages: 0, tier: None });
        }

        self.settle_taken_actions(goal, id);
        self.pool.goals[goal].derivations.push(id);
        self.pool.progress.insert(id, Progress { round: Some(Round::Full), ..Progress::default() });
        obligations
    }

    /// An assumption about a sort is no fact, but lists the theorems that depend on it.
    fn depend_on_sorts(&mut self, goal: GoalId, proof: &Proof) {
        let fact = self.pool.goals[goal].fact;
        for assumption in &mut self.pool.decomposition.program.module.implicit_assumptions {
            if assumption.about == ImplicitAssumptionKind::Constant {
                assumption.theorems.retain(|it| *it != fact);
                assumption.theorems.extend(proof.assumptions.contains(&assumption.statement).then_some(fact));
            }
        }
    }

    /// The kernel's proof of a goal, if that is the one that is reported.
    pub(in crate::search) fn adopted(&self, goal: GoalId) -> Option<&Proof> {
        let plan = &self.pool.derivation(self.pool.goals[goal].proof?).plan;
        self.untyped.proofs.get(&goal).map(|it| &it.0).filter(|_| plan.is_untyped())
    }
}
