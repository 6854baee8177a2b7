//! Proposes the invariants that need no search: types, and the module's own state predicates.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use solver::discharge::Round;
use vcgen::alpha::{Key, key};
use vcgen::decompose::Leaf;

use super::invariants::Invariants;
use crate::resources::timed;
use crate::search::candidate_filter::Filter;
use crate::search::pool::{Assumptions, GoalId, Origin};
use crate::search::prover::Prover;
use crate::search::prover::inductive::Target;

/// The candidates that have been dropped, with the last solver round that they had.
#[derive(Default)]
pub(in crate::search) struct Tried(BTreeMap<(Origin, Key, Assumptions), BTreeMap<Key, Round>>);

impl Tried {
    fn of(&mut self, target: &Target) -> &mut BTreeMap<Key, Round> {
        self.0.entry((target.origin, target.subject.key.clone(), target.assumptions.clone())).or_default()
    }

    fn contains(&mut self, target: &Target, candidate: &Leaf, round: Round) -> bool {
        self.of(target).get(&key(&candidate.formula)).is_some_and(|last| *last >= round)
    }
}

impl Invariants<'_> {
    /// Proves types for the variables that influence a goal: those that are stated or that fit the samples, and
    /// where these fail, their parts and those that the text of the actions suggests.
    pub(in crate::search) fn prove_types(
        &mut self,
        prover: &mut Prover<'_>,
        goal: GoalId,
        round: Round,
    ) -> Result<()> {
        if !prover.plan.adds_invariants {
            return Ok(());
        }

        for target in &prover.targets(goal, Origin::Inferred) {
            let mut sampled = self.sampled_types(prover, target)?;
            if prover.pool.goals[goal].assumptions != target.assumptions || !prover.pool.is_open(goal) {
                break;
            }
            sampled.retain(|leaf| prover.pool.variables(leaf).is_subset(&target.subject.slice));
            let mut untyped = target.subject.slice.clone();
            for leaf in &sampled {
                untyped = &untyped - &prover.pool.variables(leaf);
            }

            let mut new = self.untried(prover, target, sampled, round);
            let dropped = self.prove_candidates(prover, target, new.clone(), &BTreeSet::new(), round)?;
            untyped.extend(dropped.iter().flat_map(|leaf| prover.pool.variables(leaf)));
            if untyped.is_empty() {
                continue;
            }

            let decomposition = &prover.pool.decomposition;
            let mut weaker: Vec<Leaf> =
                dropped.iter().flat_map(|it| infer::type_parts(decomposition, it)).collect();
            weaker.extend(infer::types_in_text(decomposition, &target.subject));
            weaker.retain(|leaf| !prover.pool.variables(leaf).is_disjoint(&untyped));
            new = self.untried(prover, target, weaker, round);
            // A type may have failed only because that of another variable did.
            if !new.is_empty() {
                self.prove_candidates(prover, target, [new, dropped].concat(), &BTreeSet::new(), round)?;
            }
        }
        Ok(())
    }

    /// Proves the conjuncts of the module's predicates that are inductive, if those of a goal are among them.
    pub(in crate::search) fn prove_predicates(
        &mut self,
        prover: &mut Prover<'_>,
        goal: GoalId,
        round: Round,
    ) -> Result<()> {
        let fact = prover.pool.goals[goal].fact;
        prover.pool.goals[goal].approach.assumes_abstract_invariants =
            prover.pool.decomposition.has_abstract_invariants(fact);

        if !prover.plan.adds_invariants {
            return Ok(());
        }

        for target in &prover.targets(goal, Origin::Stated) {
            let mut own = target.subject.conjuncts.clone();
            prover.retain_new(target, &mut own);
            let is_settled =
                own.is_empty() && !target.subject.conjuncts.is_empty() && !target.subject.has_step_property;
            if is_settled && !prover.pool.latest(goal).is_some_and(|id| prover.has_undefined_term(id))
                || own.iter().any(|it| self.tried.contains(target, it, round))
            {
                continue;
            }

            let mut others = prover.pool.decomposition.stated_candidates(target.subject.position);
            if self.has_session(prover, goal) {
                // Inference lets the other theorems join an invariant where they help.
                let stated = prover.pool.theorem_conjuncts();
                others.retain(|leaf| !stated.contains(&key(&leaf.formula)));
            } else {
                others.extend(infer::types_in_text(&prover.pool.decomposition, &target.subject));
            }
            others.retain(|leaf| !prover.pool.variables(leaf).is_disjoint(&target.subject.slice));
            let others = self.untried(prover, target, others, round);
            let mut others = self.true_in_samples(prover, target, others);

            let required: BTreeSet<Key> = own.iter().map(|leaf| key(&leaf.formula)).collect();
            others.retain(|leaf| !required.contains(&key(&leaf.formula)));
            if !others.is_empty() {
                let mut all = [self.sampled_types(prover, target)?, others, own].concat();
                prover.retain_new(target, &mut all);
                self.prove_candidates(prover, target, all, &required, round)?;
            }
        }
        Ok(())
    }

    /// The candidates that are neither proved nor have been dropped in this round.
    fn untried(
        &mut self,
        prover: &mut Prover<'_>,
        target: &Target,
        mut candidates: Vec<Leaf>,
        round: Round,
    ) -> Vec<Leaf> {
        prover.retain_new(target, &mut candidates);
        candidates.retain(|leaf| !self.tried.contains(target, leaf, round));
        candidates
    }

    fn true_in_samples(
        &mut self,
        prover: &mut Prover<'_>,
        target: &Target,
        mut candidates: Vec<Leaf>,
    ) -> Vec<Leaf> {
        let dropped = self.with_filter(prover, target, |filter| filter.drop_false(&mut candidates));
        self.tried.of(target).extend(dropped.iter().map(|leaf| (key(&leaf.formula), Round::Full)));
        candidates
    }

    /// Runs a filter on the samples of a target, if it has any.
    pub(in crate::search) fn with_filter<T>(
        &mut self,
        prover: &mut Prover<'_>,
        target: &Target,
        run: impl FnOnce(&Filter<'_>) -> T,
    ) -> T
    where
        T: Default,
    {
        let Some(session) = self.get(prover, target).filter(|_| !target.subject.has_state_constraint) else {
            return T::default();
        };
        let module = prover.pool.decomposition.program.module_with_locals();
        let filter = Filter {
            module: &module,
            subject: &target.subject,
            samples: session.samples(),
            stop: &prover.stop,
        };
        timed(&mut prover.times.search, || run(&filter))
    }

    /// Proves the inductive subset of some candidates. The samples are asked first, then a circuit, and then the
    /// solver. Returns the candidates that were dropped.
    pub(super) fn prove_candidates(
        &mut self,
        prover: &mut Prover<'_>,
        target: &Target,
        mut candidates: Vec<Leaf>,
        required: &BTreeSet<Key>,
        round: Round,
    ) -> Result<Vec<Leaf>> {
        if candidates.is_empty() {
            return Ok(Vec::new());
        }
        let types = self.sampled_types(prover, target)?;
        let known: Vec<Leaf> = prover.proved_conjuncts(target).into_values().collect();
        let mut dropped = self.with_filter(prover, target, |filter| {
            let mut dropped = filter.drop_false(&mut candidates);
            dropped.extend(
                filter.drop_not_inductive(&mut candidates, &known, &types).dropped.into_iter().map(|it| it.0),
            );
            dropped
        });
        tracing::debug!(n_left = candidates.len(), n_dropped = dropped.len(), "filtered candidates");

        if dropped.iter().all(|leaf| !required.contains(&key(&leaf.formula))) {
            dropped.extend(prover.prove_inductive_subset(target, candidates, required, round)?);
        }
        self.tried.of(target).extend(dropped.iter().map(|leaf| (key(&leaf.formula), round)));
        Ok(dropped)
    }
}
