//! Proposes the invariants that need no search: types, and the module's own state predicates.

use std::collections::{BTreeMap, BTreeSet};

use solver::discharge::Round;
use vcgen::alpha::{Key, key};
use vcgen::decompose::{Leaf, Subject};

use super::invariants::Invariants;
use crate::search::candidate_filter::Filter;
use crate::search::pool::{Assumptions, Origin, Pool};
use crate::search::prover::Prover;
use crate::search::prover::inductive::Target;

/// For the variables whose `sampled` type is missing or `dropped`, its parts and the types that the actions suggest.
pub(in crate::search) fn weaker_types(
    pool: &Pool,
    subject: &Subject,
    sampled: &[Leaf],
    dropped: &[Leaf],
) -> Vec<Leaf> {
    let variables = |types: &[Leaf]| types.iter().flat_map(|it| pool.variables(it)).collect();
    let untyped = &(&subject.slice - &variables(sampled)) | &variables(dropped);
    if untyped.is_empty() {
        return Vec::new();
    }

    let mut weaker: Vec<Leaf> =
        dropped.iter().flat_map(|it| infer::type_parts(&pool.decomposition, it)).collect();
    weaker.extend(infer::types_in_text(&pool.decomposition, subject));
    weaker.retain(|leaf| !pool.variables(leaf).is_disjoint(&untyped));
    weaker
}

/// The conjuncts of the module's predicates that concern a subject. If there are samples, inference proposes the types and
/// the conjuncts of `theorems`.
pub(in crate::search) fn predicates(
    pool: &Pool,
    subject: &Subject,
    theorems: Option<&BTreeSet<Key>>,
) -> Vec<Leaf> {
    let mut conjuncts = pool.decomposition.stated_candidates(subject.position);
    match theorems {
        Some(stated) => conjuncts.retain(|leaf| !stated.contains(&key(&leaf.formula))),
        None => conjuncts.extend(infer::types_in_text(&pool.decomposition, subject)),
    }

    conjuncts.retain(|leaf| !pool.variables(leaf).is_disjoint(&subject.slice));
    conjuncts
}

/// The candidates that have been dropped, with the last solver round that they had.
#[derive(Default)]
pub(in crate::search) struct Tried(BTreeMap<(Origin, Key, Assumptions), BTreeMap<Key, Round>>);

impl Tried {
    fn of(&mut self, target: &Target) -> &mut BTreeMap<Key, Round> {
        self.0.entry((target.origin, target.subject.key.clone(), target.assumptions.clone())).or_default()
    }

    pub(in crate::search) fn add(&mut self, target: &Target, dropped: &[Leaf], round: Round) {
        self.of(target).extend(dropped.iter().map(|leaf| (key(&leaf.formula), round)));
    }

    pub(in crate::search) fn contains(&mut self, target: &Target, candidate: &Leaf, round: Round) -> bool {
        self.of(target).get(&key(&candidate.formula)).is_some_and(|last| *last >= round)
    }
}

impl Invariants<'_> {
    pub(in crate::search) fn true_in_samples(
        &mut self,
        prover: &Prover<'_>,
        target: &Target,
        mut candidates: Vec<Leaf>,
    ) -> Vec<Leaf> {
        let dropped = self.with_filter(prover, target, |filter| filter.drop_false(&mut candidates));
        self.tried.add(target, &dropped, Round::Full);
        candidates
    }

    /// Removes and returns the candidates that the samples or a circuit refute, given the `known` invariants and the `types`.
    pub(in crate::search) fn drop_refuted(
        &self,
        prover: &Prover<'_>,
        target: &Target,
        candidates: &mut Vec<Leaf>,
        known: &[Leaf],
        types: &[Leaf],
    ) -> Vec<Leaf> {
        self.with_filter(prover, target, |filter| {
            let mut dropped = filter.drop_false(candidates);
            dropped.extend(
                filter.drop_not_inductive(candidates, known, types).dropped.into_iter().map(|it| it.0),
            );
            dropped
        })
    }

    /// Runs a filter on the samples of a target, if it has any.
    pub(in crate::search) fn with_filter<T>(
        &self,
        prover: &Prover<'_>,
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
        run(&filter)
    }
}
