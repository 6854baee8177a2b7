//! Turns the well-definedness conditions that a derivation lacks into conjuncts, which inference proves like the
//! properties themselves.
//!
//! A *condition* here is a closed state predicate: wherever the path to a term is taken, the term is defined.

use std::collections::BTreeSet;

use anyhow::Result;
use budget::Budget;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::samples::Size;
use eval::specification::SafetySpec;
use eval::successors::SpecPlan;
use lang::typed::{Expr, Module};
use solver::discharge::Round;
use vcgen::decompose::DerivationId;
use vcgen::obligation::{ObligationIdx, Remedy};

use crate::search::Search;
use crate::search::pool::{Assumptions, GoalId};
use crate::search::solve::AttemptOptions;

/// The sizes of the instances in whose states a formula is evaluated.
const SIZES: [Size; 2] = [Size { members: 3, highest: 3 }, Size { members: 2, highest: 2 }];

/// The work on one formula in the instances of one size, in percent of `--search`.
const EVALUATION_PERCENT: u32 = 1;

impl Search<'_, '_> {
    /// The conditions of the well-definedness obligations that a derivation does not prove cheaply, if it has
    /// failed at one.
    pub(super) fn lacking_conditions(&mut self, id: DerivationId) -> Result<Vec<Expr>> {
        if !self.has_undefined_term(id) {
            return Ok(Vec::new());
        }
        let mut obligations = self.required_obligations(id);
        obligations.retain(|idx| self.condition(*idx).is_some());
        self.attempt(&obligations, Round::Cheap, AttemptOptions::HURRIED)?;

        let failed = obligations.into_iter().filter(|idx| !self.pool.is_proved(*idx));
        Ok(failed.filter_map(|idx| self.condition(idx)).cloned().collect())
    }

    fn condition(&self, idx: ObligationIdx) -> Option<&Expr> {
        let conjecture = self.pool.decomposition.tree.obligations[idx].conjecture.as_ref();
        let is_condition = self.pool.decomposition.tree.obligations[idx].undefined.is_some();
        conjecture.filter(|_| is_condition).map(|it| it.goal.as_written())
    }

    /// The module in which conditions can be evaluated, under the assumptions of a goal.
    pub(super) fn module_for_conditions(&self, goal: GoalId) -> Module {
        self.module_with_locals(&(&self.pool.goals[goal].assumptions | self.assumptions.granted()))
    }

    /// The module in which the formulas of obligations can be evaluated, with only these implicit assumptions.
    pub(in crate::search) fn module_with_locals(&self, assumptions: &Assumptions) -> Module {
        self.assumptions.restricted(self.pool.decomposition.program.module_with_locals(), assumptions)
    }

    /// For each formula, whether it is true in the sampled states of a goal's specification, as far as the budget
    /// reaches, or `None` if it cannot be evaluated in some.
    pub(super) fn truths_in_samples(&mut self, goal: GoalId, formulas: &[Expr]) -> Vec<Option<bool>> {
        let mut truths = vec![Some(true); formulas.len()];
        let subject = self.pool.subjects(goal).into_iter().next();
        let Some(subject) = subject.filter(|it| !it.has_state_constraint && !formulas.is_empty()) else {
            return truths;
        };

        let (module, is_stopped) = (self.module_for_conditions(goal), || self.stop.is_set());
        let steps = SpecPlan::new(&module, &SafetySpec { init: subject.init, next: subject.next });
        for size in SIZES {
            let sampled = self.front.samples.of_size(&steps, size, &is_stopped);
            for (formula, truth) in formulas.iter().zip(&mut truths).filter(|(_, it)| **it == Some(true)) {
                let budget = Budget::new(self.share(EVALUATION_PERCENT));
                for sample in &sampled.all {
                    let evaluator =
                        Evaluator::new(&module, &sample.instance, Bounds::Bounded).until(&is_stopped);
                    let states = sample.states.iter().take_while(|_| !budget.is_exhausted() && !is_stopped());
                    let value =
                        |state| evaluator.formula(formula, Moment { now: Some(state), next: None }).ok();
                    *truth = states.map(value).find(|it| *it != Some(true)).unwrap_or(*truth);
                }
            }
        }
        truths
    }

    /// Replaces each invariant that a report would suggest for a derivation, and that is false in a sampled state,
    /// by the exact condition.
    pub(in crate::search) fn correct_remedies(&mut self, goal: GoalId, id: DerivationId) {
        let failed: BTreeSet<ObligationIdx> = self.failed_obligations(id).into_iter().collect();
        for idx in failed {
            if self.stop.is_set() {
                break;
            }

            let undefined = self.pool.decomposition.tree.obligations[idx].undefined.as_ref();
            let Some(Remedy::Invariant(suggested)) = undefined.and_then(|it| it.remedy.clone()) else {
                continue;
            };
            let candidates: Vec<Expr> = [suggested].into_iter().chain(self.condition(idx).cloned()).collect();

            let truths = self.truths_in_samples(goal, &candidates);
            let plausible = candidates.into_iter().zip(truths).find(|(_, truth)| *truth != Some(false));
            if let Some(undefined) = &mut self.pool.decomposition.tree.obligations[idx].undefined {
                undefined.remedy = Some(plausible.map_or(Remedy::Reachable, |(it, _)| Remedy::Invariant(it)));
            }
        }
    }
}
