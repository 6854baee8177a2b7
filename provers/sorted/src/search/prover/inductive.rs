//! Proves auxiliary invariants in groups.
//!
//! A group assumes only goals that are proved, so it is proved as soon as its derivation is complete.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use lang::typed::alpha::{Key, key};
use resources::event::{Event, Phase};
use resources::usage::timed;
use solver::discharge::Round;
use untyped::inductive_subset::{self, Answer};
use vcgen::decompose::{DerivationId, InvariantGroup, Leaf, Premises, Subject};
use vcgen::expr;
use vcgen::obligation::ObligationIdx;

use crate::search::pool::{Assumptions, GoalId, Origin, Progress};
use crate::search::prover::Prover;

/// The goal for which auxiliary invariants are proved.
#[derive(Clone)]
pub(in crate::search) struct Target {
    pub(in crate::search) goal: GoalId,
    pub(in crate::search) subject: Subject,
    pub(in crate::search) assumptions: Assumptions,
    pub(in crate::search) origin: Origin,
    /// The name of the group, if it is to have a particular one.
    pub(in crate::search) name: Option<String>,
}

/// The derivation of a group that may not be proved yet.
pub(in crate::search) struct Trial {
    pub(in crate::search) derivation: DerivationId,
    name: String,
    pub(in crate::search) conjuncts: Vec<Leaf>,
}

impl Prover<'_> {
    /// A target for each specification of a goal, under its current assumptions.
    pub(in crate::search) fn targets(&mut self, goal: GoalId, origin: Origin) -> Vec<Target> {
        let assumptions = self.pool.goals[goal].assumptions.clone();
        let target = |subject| Target { goal, subject, assumptions: assumptions.clone(), origin, name: None };
        self.pool.subjects(goal).into_iter().map(target).collect()
    }

    fn group_premises(&mut self, target: &Target) -> Premises {
        self.pool.premises(target.goal, &(&target.assumptions | self.assumptions.finiteness()), true)
    }

    /// The conjuncts that are proved, as far as a target may use them.
    pub(in crate::search) fn proved_conjuncts(&mut self, target: &Target) -> BTreeMap<Key, Leaf> {
        let premises = self.group_premises(target);
        self.pool.known_conjuncts(&premises, &target.subject.key)
    }

    /// Removes the candidates that are proved, trivial or repeated.
    pub(in crate::search) fn retain_new(&mut self, target: &Target, candidates: &mut Vec<Leaf>) {
        let mut seen: BTreeSet<Key> = self.proved_conjuncts(target).into_keys().collect();
        candidates.retain(|leaf| !expr::is_bool(&leaf.formula, true) && seen.insert(key(&leaf.formula)));
    }

    /// Derives that some conjuncts are inductive together. Returns `None` if the search is canceled.
    pub(in crate::search) fn derive_group(&mut self, target: &Target, conjuncts: &[Leaf]) -> Option<Trial> {
        if self.is_over() {
            return None;
        }
        (self.settings.on_event)(Event::Phase(Phase::Strengthen));
        let conjuncts: Vec<Leaf> = conjuncts.iter().map(|leaf| self.pool.named(leaf.clone())).collect();
        let is_free = |name: &String| self.pool.groups.iter().all(|it| it.name != *name);
        let name = target.name.clone().filter(is_free).unwrap_or_else(|| self.pool.next_group_name());

        self.grant_finiteness(&self.pool.decomposition.sets_counted_by(&conjuncts));
        let premises = self.group_premises(target);
        let group = InvariantGroup { about: target.subject.position, name: &name, conjuncts: &conjuncts };
        let decomposition = &mut self.pool.decomposition;
        let derivation = timed(&mut self.times.decompose, || {
            decomposition.within(self.limit, |it| it.derive_invariants(&group, premises))
        })?;
        self.pool.progress.insert(derivation, Progress::default());
        Some(Trial { derivation, name, conjuncts })
    }

    /// Solves the derivation of a group, and adds the group to the pool if that succeeds. Otherwise returns the
    /// positions of the conjuncts that have failed: all of them if it `is_thorough`, and else the first ones.
    /// Steps that earlier derivations have proved are attempted only if no other fails.
    pub(in crate::search) fn solve_group(
        &mut self,
        target: &Target,
        trial: &Trial,
        round: Round,
        is_thorough: bool,
    ) -> Result<Option<BTreeSet<usize>>> {
        let id = trial.derivation;
        let conjuncts = self.pool.derivation(id).plan.alternatives.iter().flat_map(|it| &it.conjuncts);
        let obligations: Vec<Vec<ObligationIdx>> = conjuncts.map(|it| it.obligations.clone()).collect();
        let owners = obligations
            .iter()
            .enumerate()
            .flat_map(|(position, own)| own.iter().map(move |idx| (*idx, position)));
        let owners: BTreeMap<ObligationIdx, usize> = owners.collect();

        self.pool.progress.entry(id).or_default().round = Some(round);
        let unit = |idx| owners.get(&idx).copied().filter(|_| is_thorough).unwrap_or(usize::MAX);
        let (required, all) = (self.required_obligations(id), &self.pool.decomposition.tree.obligations);
        let mut doubtful = required.clone();
        doubtful.retain(|idx| !self.earlier_proofs.predicts_proof(&all[*idx]));
        if self.attempt_until_failure(id, &doubtful, round, &unit)?.is_empty() {
            self.attempt_until_failure(id, &required, round, &unit)?;
        }

        if self.judge(id, round)? {
            self.pool.add_group(
                id,
                trial.name.clone(),
                target.origin,
                &target.subject,
                trial.conjuncts.clone(),
            );
            return Ok(None);
        }

        let mut failed: BTreeSet<usize> =
            self.failed_obligations(id).iter().filter_map(|idx| owners.get(idx)).copied().collect();
        if failed.is_empty() {
            // Some proof needs a termination argument or an imported theorem that is not proved.
            let is_blocked = |position: &usize| {
                let used = self.pool.dependencies(obligations[*position].iter().copied());
                !used.inherited.is_empty() || used.obligations.iter().any(|idx| !self.pool.is_proved(*idx))
            };
            failed.extend((0..obligations.len()).filter(is_blocked));
        }
        Ok(Some(failed))
    }

    /// Drops candidates until the rest is proved, unless one of the `required` ones is dropped. Returns those
    /// that were dropped.
    pub(in crate::search) fn prove_inductive_subset(
        &mut self,
        target: &Target,
        mut candidates: Vec<Leaf>,
        required: &BTreeSet<Key>,
        round: Round,
    ) -> Result<Vec<Leaf>> {
        let ask_solver = |candidates: &[Leaf]| -> Result<Answer> {
            let Some(trial) = self.derive_group(target, candidates) else { return Ok(Answer::Unknown) };
            Ok(self.solve_group(target, &trial, round, true)?.map_or(Answer::Inductive, Answer::failed))
        };
        let is_required = |leaf: &Leaf| required.contains(&key(&leaf.formula));
        Ok(inductive_subset::find(&mut candidates, is_required, ask_solver)?
            .dropped
            .into_iter()
            .map(|(leaf, ())| leaf)
            .collect())
    }
}
