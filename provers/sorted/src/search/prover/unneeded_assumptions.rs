//! Drops the implicit assumptions that a complete derivation does not need. An unsat core may name one that it could do
//! without.
//!
//! Sound: an obligation only exchanges its proof for another, which uses nothing new but assumptions.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use lang::typed::{ExprKind, FactKind};
use solver::discharge::Round;
use vcgen::expr::visit_reachable;
use vcgen::obligation::{Hypothesis, ObligationIdx, Source};

use crate::attempt::{Attempt, AttemptContext, Withdrawn, attempt};
use crate::search::dependencies::Dependencies;
use crate::search::pool::Assumptions;
use crate::search::prover::Prover;
use crate::solving::Solving;

impl Prover<'_> {
    /// Repeats the obligations of a proof without each implicit assumption that they use, the strongest first. They may
    /// use weaker ones instead. Returns whether any has a new proof.
    pub(in crate::search) fn drop_unneeded_assumptions(&mut self, used: &Dependencies) -> Result<bool> {
        if !self.plan.varies_derivations {
            return Ok(false);
        }

        let all = self.pool.decomposition.implicit_facts();
        let mut has_dropped = false;
        for fact in all.clone().rev() {
            let users = self.users_of(fact, used);
            if users.is_empty() {
                continue;
            }

            let is_offered = |other: &usize| {
                *other != fact && (self.is_weaker(*other, fact) || !self.users_of(*other, used).is_empty())
            };
            let withheld: Assumptions = all.clone().filter(|other| !is_offered(other)).collect();
            if let Some(proofs) = self.proofs_without(fact, &users, &withheld)? {
                // The cost of an obligation stays that of finding its proof.
                for (idx, proof) in proofs {
                    self.pool.attempts.entry(idx).and_modify(|known| known.finding = proof.finding);
                }
                has_dropped = true;
            }
        }
        Ok(has_dropped)
    }

    /// The obligations of a proof whose cores name a fact.
    fn users_of(&self, fact: usize, used: &Dependencies) -> BTreeSet<ObligationIdx> {
        let is_user = |idx: &ObligationIdx| self.pool.core_sources(*idx).any(|it| *it == Source::Fact(fact));
        used.obligations.iter().copied().filter(is_user).collect()
    }

    /// Whether an assumption was offered before another, and may replace it. An initial one is hardly stronger than
    /// those before it, so it gives way only to one about the same constants.
    fn is_weaker(&self, fact: usize, other: usize) -> bool {
        let module = &self.pool.decomposition.program.module;
        let constants = |fact: usize| {
            let mut found = BTreeSet::new();
            visit_reachable(module, [&module.facts[fact].statement], |part| {
                if let ExprKind::Constant(id) = part.kind {
                    found.insert(id);
                }
            });
            found
        };
        fact < other
            && (!self.assumptions.initial().contains(&other) || constants(fact).is_subset(&constants(other)))
    }

    /// A proof of each user of a fact without the withheld assumptions, if all have one.
    fn proofs_without(
        &mut self,
        fact: usize,
        users: &BTreeSet<ObligationIdx>,
        withheld: &Assumptions,
    ) -> Result<Option<BTreeMap<ObligationIdx, Attempt>>> {
        let is_bound = |idx: &ObligationIdx| {
            self.pool.decomposition.tree.obligations[*idx].closed.is_some()
                || self.pool.needed_assumptions.contains(&(*idx, fact))
        };
        if users.iter().any(is_bound) {
            return Ok(None);
        }

        let stop = self.stop.clone();
        let solving = Solving { last_round: Round::Cheap, ..self.solving(&stop) };
        let mut proofs = BTreeMap::new();
        for idx in users.iter().copied() {
            if self.is_over() {
                return Ok(None);
            }
            let cores = [(idx, self.hypotheses_without_new_dependency(idx))].into();
            let withdrawn = Withdrawn { facts: withheld.clone(), cores, ..Withdrawn::default() };
            let context = AttemptContext::plain(&solving);
            attempt(
                &self.pool.decomposition,
                &[idx].into(),
                &withdrawn,
                context,
                &mut proofs,
                &mut self.times,
            )?;

            if !proofs.get(&idx).is_some_and(Attempt::is_proved) {
                self.pool.needed_assumptions.insert((idx, fact));
                return Ok(None);
            }
        }
        Ok(Some(proofs))
    }

    /// The labels of the hypotheses of an obligation that rest only on assumptions, and on what its proof uses already.
    fn hypotheses_without_new_dependency(&self, idx: ObligationIdx) -> BTreeSet<String> {
        let decomposition = &self.pool.decomposition;
        let used: Vec<&Source> = self.pool.core_sources(idx).collect();
        let is_allowed = |source: &Source| match source {
            Source::Fact(fact) if decomposition.program.module.facts[*fact].kind != FactKind::Theorem => true,
            Source::Definition(_) => true,
            Source::Fact(_) | Source::Obligation(_) | Source::Inherited(_) => used.contains(&source),
        };
        let allowed = |it: &&Hypothesis| it.sources.iter().all(is_allowed);
        decomposition.tree.obligations[idx]
            .hypotheses
            .iter()
            .filter(allowed)
            .map(|it| it.label.clone())
            .collect()
    }
}
