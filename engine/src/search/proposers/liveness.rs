//! Proposes proofs of liveness theorems: the crate `liveness` finds rules, and their premises become obligations.
//!
//! If the premises are not proved, inference is asked for the invariants that they lack.
//!
//! A *proposal* is a candidate proof: a list of rules that fits the sampled steps of small instances.

mod rounds;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use infer::Demand;
use liveness::Impasse;
use solver::discharge::Round;
use vcgen::alpha::{is_alpha_equivalent, key};
use vcgen::decompose::DerivationId;
use vcgen::decompose::liveness::{Goal as Case, LIVENESS};

use self::rounds::Failure;
use crate::search::Search;
use crate::search::pool::{Assumptions, GoalId, Origin, Status};
use crate::search::solve::Effort;
use crate::select::glob_of;
use crate::wording::listed;

/// The last failure of each liveness theorem.
#[derive(Default)]
pub(in crate::search) struct Failures(BTreeMap<GoalId, LastSearch>);

struct LastSearch {
    failure: Failure,
    allowance: Duration,
    /// The number of proofs in the pool at its end.
    n_proofs: usize,
    /// The derivation with the best proposal.
    derivation: Option<DerivationId>,
}

impl Failures {
    /// The derivation that shows the premises at which the best proposal fails.
    pub(in crate::search) fn derivation(&self, goal: GoalId) -> Option<DerivationId> {
        self.0.get(&goal)?.derivation
    }

    /// An account of the search for a goal that has no proof.
    pub(in crate::search) fn notes(&self, goal: GoalId) -> Vec<String> {
        let unsearched = Failure::cut_short();
        let failure = self.0.get(&goal).map_or(&unsearched, |last| &last.failure);
        let mut notes: Vec<String> = failure.impasse.iter().flat_map(describe).collect();
        if failure.is_cut_short {
            notes.push(
                "the search ran out of budget; `--only` with a larger `--search` goes further".to_owned(),
            );
        }
        notes.extend(failure.overridden.iter().map(|name| {
            format!("a proof would need `{name}` to be finite, but the configuration replaces its definition")
        }));
        notes
    }
}

impl Search<'_, '_> {
    /// The cases of a violation that a derivation must exclude.
    fn liveness_cases(&self, id: DerivationId) -> &[Case] {
        &self.pool.decomposition.tree.liveness[self.pool.derivation(id).extent.liveness.clone()]
    }

    /// Whether a goal has a liveness property, and everything else of it is proved.
    pub(in crate::search) fn awaits_liveness(&self, goal: GoalId) -> bool {
        let is_waiting = |id: &DerivationId| {
            self.pool.status(*id) == Status::Blocked
                && self.liveness_cases(*id).iter().any(|it| it.derivation.is_none())
        };
        self.pool.goals[goal].derivations.iter().any(is_waiting)
    }

    /// Whether a liveness theorem is selected, or precedes one that is and that may use it as a lemma.
    pub(in crate::search) fn wants_liveness_proof(&self, goal: GoalId) -> bool {
        let has_cases = |goal: GoalId| {
            self.pool.goals[goal].derivations.first().is_some_and(|id| !self.liveness_cases(*id).is_empty())
        };
        let is_selected = |goal: GoalId| {
            let prefix = format!("{}.{LIVENESS}", glob_of(self.pool.name(goal)));
            self.selection.selects_theorem(self.pool.name(goal))
                || self.selection.globs().iter().any(|it| it.starts_with(&prefix))
        };
        let mut later = self.pool.goals.ids().filter(|other| *other >= goal);
        self.settings.may_redecompose
            && has_cases(goal)
            && later.any(|other| has_cases(other) && is_selected(other))
    }

    /// Searches for a proof of a liveness theorem, unless the last search had as much to go on. A repeated search
    /// may also make the assumptions of the proved theorems, in order to use these.
    pub(in crate::search) fn prove_liveness(&mut self, goal: GoalId, allowance: Duration) -> Result<()> {
        let proofs =
            self.pool.goals.iter().filter_map(|it| it.proof).filter(|_| self.liveness.0.contains_key(&goal));
        let inherited: Assumptions =
            proofs.flat_map(|id| self.pool.progress[&id].uses.iter().copied()).collect();
        let is_due = |last: &LastSearch| {
            !inherited.is_subset(&self.pool.goals[goal].assumptions)
                || last.n_proofs < self.pool.proofs.len()
                || (last.failure.is_cut_short && last.allowance < allowance)
        };
        if !self.wants_liveness_proof(goal) || !self.liveness.0.get(&goal).is_none_or(is_due) {
            return Ok(());
        }
        self.grant_relations(goal)?;

        let (budget, assumptions) = (Budget::new(allowance), self.pool.goals[goal].assumptions.clone());
        self.pool.goals[goal].assumptions.extend(inherited);
        let mut failure = match self.failure_of_twin(goal, allowance) {
            Some(failure) => Some(failure),
            None => self.search_rules(goal, budget)?,
        };
        if let Some(lacking) =
            failure.as_ref().filter(|it| !it.best_proposal.is_empty() && !it.is_transferred)
            && self.infer_for_proposal(goal, lacking, allowance)?
        {
            let is_proved = self.pool.latest(goal).is_some_and(|id| self.pool.status(id) >= Status::Complete);
            failure = if is_proved { None } else { self.search_rules(goal, Budget::new(allowance))? };
        }

        let Some(failure) = failure else { return Ok(()) };
        let derivation = self.derive_with(goal, &failure);
        if let Some(id) = derivation {
            let effort = if self.is_plain_model {
                Effort::until_failure(Round::Moderate)
            } else {
                self.first_effort()
            };
            self.solve(&[id], effort)?;
        }
        if derivation.is_none_or(|id| self.pool.status(id) != Status::Complete) {
            self.pool.goals[goal].assumptions = assumptions;
        }
        self.pool.goals[goal].approach.liveness.clear();
        self.liveness
            .0
            .insert(goal, LastSearch { failure, allowance, n_proofs: self.pool.proofs.len(), derivation });
        Ok(())
    }

    /// The failure of an earlier theorem with the same statement and no hints. A configuration often repeats a
    /// theorem of its module.
    fn failure_of_twin(&self, goal: GoalId, allowance: Duration) -> Option<Failure> {
        let fact = |goal: GoalId| &self.pool.decomposition.program.module.facts[self.pool.goals[goal].fact];
        let is_twin = |(other, last): &(&GoalId, &LastSearch)| {
            **other != goal
                && (last.allowance, last.n_proofs) == (allowance, self.pool.proofs.len())
                && !matches!(fact(goal).proof, lang::typed::Proof::By(_))
                && is_alpha_equivalent(&fact(**other).statement, &fact(goal).statement)
        };
        self.liveness
            .0
            .iter()
            .find(is_twin)
            .map(|(_, last)| Failure { is_transferred: true, ..last.failure.clone() })
    }

    /// Derives a goal with the best proposal of a failed search, if there is one.
    fn derive_with(&mut self, goal: GoalId, failure: &Failure) -> Option<DerivationId> {
        failure.best_proposal.first_key_value()?;
        self.pool.goals[goal].approach.liveness.clone_from(&failure.best_proposal);
        self.derive_from_proved(goal)
    }

    fn derive_from_proved(&mut self, goal: GoalId) -> Option<DerivationId> {
        let assumptions = self.pool.goals[goal].assumptions.clone();
        let premises = self.pool.premises(goal, &assumptions, true);
        self.derive(goal, premises, true)
    }

    /// Infers an invariant from which the premises of the best proposal follow. Returns whether one is proved.
    fn infer_for_proposal(&mut self, goal: GoalId, failure: &Failure, allowance: Duration) -> Result<bool> {
        let Some(id) = self.derive_with(goal, failure) else {
            return Ok(false);
        };
        let mut seen = BTreeSet::new();
        let premises =
            self.liveness_cases(id).iter().flat_map(|it| &it.derivation).flat_map(|it| &it.premises);
        let premises =
            premises.filter(|it| seen.insert(key(&it.formula))).map(|it| it.formula.clone()).collect();

        let known = &self.pool.derivation(id).premises.derivations;
        let unproved =
            self.pool.goals.iter().filter(|it| it.proof.is_none_or(|proof| !known.contains(&proof)));
        let demand = Demand {
            theorem: self.pool.goals[goal].fact,
            premises,
            unproved: unproved.map(|it| it.fact).collect(),
        };

        let Some(target) = self.targets(goal, Origin::Inferred).into_iter().next() else { return Ok(false) };
        self.infer_for_premises(&target, &demand, allowance)
    }
}

/// Notes on where the search for a proof got stuck.
fn describe(impasse: &Impasse) -> Vec<String> {
    let Impasse { lines, actions, state } = impasse;
    let rest = if actions.is_empty() {
        "nothing then keeps the behavior from stuttering forever".to_owned()
    } else {
        format!("from there, a behavior may repeat {} forever", listed(actions))
    };
    vec![
        format!("judging by small instances, the argument gets this far:\n{}", lines.join("\n")),
        format!("{rest}, for example from this state:\n{}", state.join("\n")),
    ]
}
