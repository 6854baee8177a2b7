//! Adds the vacuity checks of the theorems whose reported proofs are the kernel's, at the end of a search.

use std::collections::BTreeSet;
use std::sync::Arc;

use indexmap::IndexMap;
use lang::typed::alpha::Key;
use problem::ledger::KernelProofs;
use problem::proof::Proof;
use vcgen::decompose::{ActionChecks, DerivationId, Leaf, Premises};

use crate::search::pool::{GoalId, Progress, Status};
use crate::search::prover::Prover;

impl Prover<'_> {
    /// Derives the checks of each of these proofs. No goal is settled after that.
    pub(in crate::search) fn derive_checks(&mut self, reported: &KernelProofs) {
        // A proof that has been found is reported even if the run is canceled.
        self.pool.decomposition.set_stop_flag(Arc::default());
        let mut checked = BTreeSet::new();
        for (fact, kernel_proof) in &reported.proofs {
            let goal = self.pool.goal_of_fact(*fact).expect("each theorem is a goal");
            let actions = self.action_checks(goal, &mut checked);
            let premises = self.premises_of(&kernel_proof.proof);
            let decomposition = &mut self.pool.decomposition;
            decomposition.program.module.may_disable_actions =
                self.assumptions.may_disable_actions(&premises.assumptions);
            let id = decomposition.derive_checks(*fact, premises, &actions).expect("the flag is not set");
            self.settle_taken_actions(goal, id);
            let status = if kernel_proof.is_blocked { Status::Blocked } else { Status::Complete };
            self.pool.progress.insert(id, Progress { status, ..Progress::default() });
            self.pool.goals[goal].checks = Some(id);
        }
        if !self.stop.is_set() {
            self.pool.decomposition.set_stop_flag(Arc::clone(self.stop.flag()));
        }
    }

    /// Gives each goal that has nothing else to report the reason why its written proof is none.
    pub(in crate::search) fn derive_gaps(&mut self) {
        for goal in self.pool.goals.ids() {
            let known = &self.pool.goals[goal];
            let has_report = known.proof.or(known.checks).is_some()
                || known.derivations.iter().any(|id| !self.pool.derivation(*id).plan.alternatives.is_empty());
            let Some(error) = self.ledger.gaps(self.problem, known.fact).filter(|_| !has_report) else {
                continue;
            };
            let premises =
                Premises { assumptions: self.assumptions.initial().clone(), ..Premises::default() };
            if let Some(id) = self.pool.decomposition.derive_rejection(known.fact, premises, &error) {
                self.pool.goals[goal].derivations = vec![id];
                self.pool.progress.insert(id, Progress::default());
            }
        }
    }

    /// Whether a derivation has the checks of a selected theorem.
    pub(in crate::search) fn has_selected_kernel_proof(&self, id: DerivationId) -> bool {
        let plan = &self.pool.derivation(id).plan;
        self.pool.goal_of_fact(plan.fact).is_some_and(|goal| self.pool.goals[goal].checks == Some(id))
            && self.selection.selects_theorem(&plan.name)
    }

    fn premises_of(&self, proof: &Proof) -> Premises {
        let implicit = self.pool.decomposition.implicit_facts();
        let used = proof.uses.iter().filter(|fact| implicit.contains(fact));
        Premises {
            assumptions: used.chain(self.assumptions.initial()).copied().collect(),
            ..Premises::default()
        }
    }

    /// How the actions of a goal are checked. The specifications whose actions have been `checked` gain its own, unless it is
    /// not selected, since its checks then do not run.
    fn action_checks(&mut self, goal: GoalId, checked: &mut BTreeSet<Key>) -> ActionChecks {
        let keys: Vec<Key> = self.pool.subjects(goal).into_iter().map(|subject| subject.key).collect();
        let has_unchecked = keys.iter().any(|key| !checked.contains(key));
        if self.selection.selects_theorem(self.pool.name(goal)) {
            checked.extend(keys.iter().cloned());
        }
        match keys.first() {
            _ if !self.may_have_dead_action(goal) => ActionChecks::Taken,
            Some(key) if has_unchecked => ActionChecks::Under(self.proved_invariants(goal, key)),
            _ => ActionChecks::Elsewhere,
        }
    }

    fn may_have_dead_action(&self, goal: GoalId) -> bool {
        let model = self.problem.model.as_ref().filter(|it| it.is_configured(self.pool.name(goal)));
        let check = model.filter(|it| !it.family().is_unbounded()).map(|it| it.check(&self.settings));
        // A model check that knows only one action says nothing about its parts.
        check.is_none_or(|it| it.actions.taken.len() <= 1 || !it.actions.never_taken.is_empty())
    }

    /// The conjuncts of the invariants that a goal states, and those of the proved goals about its specification.
    fn proved_invariants(&mut self, goal: GoalId, specification: &Key) -> Vec<Leaf> {
        let is_proved = |other: &GoalId| {
            *other == goal || self.pool.goals[*other].proof.is_some() || self.has_kernel_proof(*other)
        };
        let proved: Vec<GoalId> = self.pool.goals.ids().filter(is_proved).collect();
        let subjects = proved.into_iter().flat_map(|other| self.pool.subjects(other));
        let conjuncts = subjects.filter(|it| it.key == *specification).flat_map(|it| it.conjuncts);
        let by_name: IndexMap<String, Leaf> = conjuncts.map(|leaf| (leaf.name.clone(), leaf)).collect();
        by_name.into_values().collect()
    }
}
