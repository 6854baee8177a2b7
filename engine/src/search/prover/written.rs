//! Takes the written proofs of goals into the search, and reports those that no sorted proof has replaced.
//!
//! Sound: like an untyped proof, a written one stays outside the pool's proofs until the search is over. The verdict then blocks it
//! if it uses a theorem that is not proved.

use std::collections::BTreeSet;

use anyhow::Result;
use indexmap::IndexMap;
use lang::typed::{ImplicitAssumptionKind, Proof};
use solver::discharge::Round;
use vcgen::alpha::Key;
use vcgen::decompose::{Leaf, Premises, UntypedProof};
use vcgen::obligation::Source;

use crate::account::Charge;
use crate::attempt::Solving;
use crate::model;
use crate::resources::timed;
use crate::search::plan::WrittenProofs;
use crate::search::pool::{GoalId, Progress};
use crate::search::prover::Prover;
use crate::written::{self, Replaced, TheoremProof};

impl<'a> Prover<'a> {
    /// The written proof of a goal, if it has been checked.
    fn checked_proof(&self, goal: GoalId) -> Option<&'a TheoremProof> {
        let proof = self.front.written_proof(self.pool.goals[goal].fact)?;
        self.replaced().admits(self.front, proof).then_some(proof)
    }

    /// It is known only once the proofs are checked.
    fn replaced(&self) -> Replaced {
        *self.untyped.replaced.get_or_init(|| Replaced::of(self.front))
    }

    /// The written proof of a fact, if the kernel has confirmed it.
    pub(in crate::search) fn confirmed_lemma(&self, fact: usize) -> Option<&'a TheoremProof> {
        self.front.written_proof(fact).filter(|it| it.is_confirmed)
    }

    /// The written proof of a goal if it is complete, and if sorted proofs of the theorems that it uses are about what it has used.
    fn written_proof(&self, goal: GoalId) -> Option<&'a TheoremProof> {
        let is_exact =
            |it: &TheoremProof| !it.has_state_lemma && model::bindings(self.front.model.as_ref()).is_empty();
        let is_by_steps =
            |fact: &usize| self.pool.goal_of_fact(*fact).is_none_or(|it| self.is_unconditional(it));
        self.checked_proof(goal)
            .filter(|it| it.gaps.is_empty() && (is_exact(it) || it.facts.iter().all(is_by_steps)))
    }

    /// Whether its written proof is the one that a goal should get. A corollary of open theorems may well have another.
    fn prefers_written_proof(&self, goal: GoalId) -> bool {
        let is_temporal = self.pool.decomposition.is_temporal(self.pool.goals[goal].fact);
        self.written_proof(goal)
            .is_some_and(|it| it.is_written || !is_temporal || self.is_unconditional(goal))
    }

    /// Whether written proofs alone derive a goal from the assumptions.
    fn is_unconditional(&self, goal: GoalId) -> bool {
        let (mut seen, mut pending) = (BTreeSet::new(), vec![goal]);
        while let Some(goal) = pending.pop() {
            let Some(proof) = self.checked_proof(goal).filter(|it| it.gaps.is_empty()) else { return false };
            pending.extend(
                proof.facts.iter().filter_map(|it| self.pool.goal_of_fact(*it)).filter(|it| seen.insert(*it)),
            );
        }
        true
    }

    /// Whether a goal has a proof that only lacks well-definedness.
    pub(in crate::search) fn has_kernel_proof(&self, goal: GoalId) -> bool {
        self.untyped.proofs.contains_key(&goal)
            || (self.plan.may_prove_untyped && self.is_unconditional(goal))
    }

    fn is_standard(&self, goal: GoalId) -> bool {
        let fact = &self.pool.decomposition.program.module.facts[self.pool.goals[goal].fact];
        !fact.root && crate::load::is_standard_file(&self.front.library, fact.span.file)
    }

    /// The facts of some goals, and the lemmas with steps that an automatic proof of one of them may use.
    fn with_lemmas(&self, goals: &[GoalId]) -> BTreeSet<usize> {
        let facts = &self.pool.decomposition.program.module.facts;
        let mut wanted: BTreeSet<usize> = goals.iter().map(|it| self.pool.goals[*it].fact).collect();

        let last_automatic = wanted.iter().copied().rfind(|it| matches!(facts[*it].proof, Proof::None));
        let earlier =
            self.pool.goals.ids().filter(|it| !self.is_standard(*it)).map(|it| self.pool.goals[it].fact);
        wanted.extend(
            earlier
                .filter(|it| Some(*it) < last_automatic && matches!(facts[*it].proof, Proof::Structured(_))),
        );
        wanted
    }

    /// Checks the written proofs of the goals that have no other. Returns the goals that the sorted prover should still derive,
    /// because a later one may need them.
    pub(in crate::search) fn check_written_proofs(&mut self) -> Result<Vec<GoalId>> {
        let open: Vec<GoalId> = self
            .pool
            .goals
            .ids()
            .filter(|it| self.lacks_any_proof(*it) || self.checked_proof(*it).is_some())
            .filter(|it| !self.is_standard(*it) && self.pool.goals[*it].proof.is_none())
            .collect();
        if self.front.written.get().is_none() && !open.is_empty() {
            let wanted = self.with_lemmas(&open);
            let checked = timed(&mut self.times.solve, || {
                written::check_within(
                    self.front,
                    &wanted,
                    &self.selection,
                    self.budget,
                    &Solving { stop: &self.stop, ..self.settings },
                )
            })?;
            self.front.written.get_or_init(|| checked);
            self.untyped.forget_failures();
        }

        let is_final = |goal: &GoalId| {
            let fact = &self.pool.decomposition.program.module.facts[self.pool.goals[*goal].fact];
            let is_written = !matches!(fact.proof, Proof::None)
                || self.checked_proof(*goal).is_some_and(|it| it.is_written);
            self.settings.steps.is_required && is_written
        };
        let is_settled = |goal: &GoalId| {
            is_final(goal) || (self.plan.may_prove_untyped && self.prefers_written_proof(*goal))
        };
        let last_unsettled = open.iter().copied().rfind(|it| !is_settled(it));
        let is_skipped = |goal: &GoalId| {
            Some(*goal) > last_unsettled || (is_final(goal) && self.written_proof(*goal).is_none())
        };
        let (mut skipped, mut needed): (Vec<GoalId>, Vec<GoalId>) =
            open.iter().partition(|it| is_skipped(it));

        // An unselected theorem is derived only for the automatic proofs after it.
        let is_unused = |goal: &GoalId| {
            !self.selection.selects_theorem(self.pool.name(*goal))
                && !open.contains(goal)
                && Some(*goal) > last_unsettled
        };
        if self.plan.written_proofs == WrittenProofs::First && self.plan.charge == Charge::WorkAndTime {
            skipped.extend(self.pool.goals.ids().filter(is_unused));
        }

        for goal in skipped {
            self.pool.goals[goal].is_skipped = true;
        }
        needed.retain(|goal| self.prefers_written_proof(*goal) && self.replaced() == Replaced::Constants);
        for goal in needed.iter().copied() {
            self.pool.goals[goal].approach.written =
                self.written_proof(goal).map(|it| it.facts.iter().copied().collect());
        }
        Ok(needed)
    }

    /// Gives each goal that is left its written proof, or the reason why that is none.
    pub(in crate::search) fn adopt_written_proofs(&mut self) -> Result<()> {
        if !self.plan.may_prove_untyped || self.selection.is_sharded() {
            return Ok(());
        }

        let mut checked = BTreeSet::new();
        for goal in self.pool.goals.ids() {
            let known = &self.pool.goals[goal];
            let Some(proof) =
                self.checked_proof(goal).filter(|_| known.proof.is_none() && known.violated.is_none())
            else {
                continue;
            };
            let has_other_report =
                known.derivations.iter().any(|id| !self.pool.derivation(*id).plan.alternatives.is_empty());
            let is_unproved = |fact: &usize| {
                self.pool.goal_of_fact(*fact).is_some_and(|it| self.pool.goals[it].proof.is_none())
            };
            let is_blocked = !self.is_unconditional(goal) && proof.facts.iter().any(is_unproved);

            let is_usable = self.written_proof(goal).is_some() || (is_blocked && proof.gaps.is_empty());
            if (!is_usable || is_blocked) && (!proof.is_written || (has_other_report && !is_usable)) {
                continue;
            }
            let checks_actions = is_usable && self.has_unchecked_specification(goal, &mut checked);
            let conjuncts = if checks_actions { self.proved_invariants(goal) } else { Vec::new() };
            let rejection = (!is_usable).then(|| proof.rejection(&self.automatic_premises(proof)));
            let described = UntypedProof { conjuncts, checks_actions, rejection, ..describe(proof) };

            let premises =
                Premises { assumptions: self.assumptions.initial().clone(), ..Premises::default() };
            let Some(id) =
                self.pool.decomposition.derive_untyped(self.pool.goals[goal].fact, premises, &described)
            else {
                break;
            };
            self.pool.goals[goal].derivations.clear();
            if !is_usable {
                self.pool.goals[goal].derivations.push(id);
                self.pool.progress.insert(id, Progress::default());
                continue;
            }

            self.record_attempts(goal, id, proof.leaves.iter().map(|it| (Vec::new(), it.rlimit)));
            if self.judge(id, Round::Full)? && !is_blocked {
                self.pool.record_proof(id);
                self.pool.goals[goal].proof = Some(id);
            }
            self.inherit_sort_assumptions(goal, proof);
        }
        Ok(())
    }

    /// The names of the theorems that a written proof uses, and that written proofs alone do not derive.
    fn automatic_premises(&self, proof: &TheoremProof) -> Vec<String> {
        let used = proof.facts.iter().filter_map(|it| self.pool.goal_of_fact(*it));
        used.filter(|it| !self.is_unconditional(*it)).map(|it| self.pool.name(it).to_owned()).collect()
    }

    /// Whether a goal has a specification whose actions no earlier goal has had checked, and records that it has now.
    /// The checks of a goal that is not selected do not run.
    pub(super) fn has_unchecked_specification(&mut self, goal: GoalId, checked: &mut BTreeSet<Key>) -> bool {
        let keys: Vec<Key> = self.pool.subjects(goal).into_iter().map(|subject| subject.key).collect();
        let has_unchecked = keys.is_empty() || keys.iter().any(|key| !checked.contains(key));
        if self.selection.selects_theorem(self.pool.name(goal)) {
            checked.extend(keys);
        }
        has_unchecked
    }

    /// The conjuncts of the invariants that a goal states, and those of the proved goals about its specification.
    fn proved_invariants(&mut self, goal: GoalId) -> Vec<Leaf> {
        let mut goals = self.related_goals(goal);
        goals.retain(|other| {
            *other == goal || self.pool.goals[*other].proof.is_some() || self.has_kernel_proof(*other)
        });

        let subjects = goals.into_iter().flat_map(|other| self.pool.subjects(other));
        let conjuncts: IndexMap<String, Leaf> =
            subjects.flat_map(|subject| subject.conjuncts).map(|leaf| (leaf.name.clone(), leaf)).collect();
        conjuncts.into_values().collect()
    }

    /// A written proof depends on the sort of a constant only through the sorted proofs of the theorems that it uses.
    fn inherit_sort_assumptions(&mut self, goal: GoalId, proof: &TheoremProof) {
        let fact = self.pool.goals[goal].fact;
        let theorems: Vec<usize> =
            proof.facts.iter().copied().filter(|it| self.pool.goal_of_fact(*it).is_some()).collect();
        for assumption in &mut self.pool.decomposition.program.module.implicit_assumptions {
            if assumption.about == ImplicitAssumptionKind::Constant {
                assumption.theorems.retain(|it| *it != fact);
                assumption
                    .theorems
                    .extend(theorems.iter().any(|it| assumption.theorems.contains(it)).then_some(fact));
            }
        }
    }
}

fn describe(proof: &TheoremProof) -> UntypedProof {
    let path = |it: &str| if it.is_empty() { "by".to_owned() } else { it.to_owned() };
    UntypedProof {
        sources: proof
            .facts
            .iter()
            .chain(proof.lemmas.iter().filter(|_| proof.is_written))
            .copied()
            .map(Source::Fact)
            .collect(),
        leaves: Some(proof.leaves.iter().map(|it| (path(&it.path), it.span)).collect()),
        ..UntypedProof::default()
    }
}
