//! Chooses the proofs of the kernel that are reported, and gives their goals ids.

use std::collections::BTreeMap;
use std::sync::Arc;

use indexmap::IndexMap;
use lang::define_id;
use lang::diag::Diagnostic;
use lang::ids::IdVec;

use super::Ledger;
use crate::Problem;
use crate::proof::{Goal, GoalKind, Proof};

define_id! {
    /// A goal of a reported proof.
    pub struct GoalId;
}

/// The proofs of the theorems that have no sorted one.
#[derive(Clone, Debug, Default)]
pub struct KernelProofs {
    /// By the facts of their theorems: those that a search has found, and then the written ones.
    pub proofs: IndexMap<usize, ReportedProof>,
    /// Their goals.
    pub goals: IdVec<GoalId, ReportedGoal>,
}

/// A proof with the ids of its goals.
#[derive(Clone, Debug)]
pub struct ReportedProof {
    /// The proof.
    pub proof: Arc<Proof>,
    /// Its goals. The theorems of one induction share them.
    pub goals: Vec<GoalId>,
    /// Whether it uses a theorem that has no proof.
    pub is_blocked: bool,
}

/// A goal with its id.
#[derive(Clone, Debug)]
pub struct ReportedGoal {
    /// The id that users see.
    pub id: String,
    /// The first theorem that needs it.
    pub theorem: usize,
    /// The goal.
    pub goal: Goal,
}

impl Ledger {
    /// The proofs to report besides the sorted ones. A written proof that uses an unproved theorem is among them, so that
    /// the report can say what it waits for.
    pub fn kernel_proofs(&self, problem: &Problem) -> KernelProofs {
        let mut reported = KernelProofs::default();
        let mut shared = BTreeMap::new();
        for (theorem, proof) in &self.proofs {
            if !self.is_defined(*theorem) && !self.is_overruled(*theorem, proof) {
                reported.add(problem, *theorem, Arc::clone(proof), &mut shared);
            }
        }

        let Some((written, module)) =
            self.written().zip(problem.typed.as_ref()).filter(|_| self.reports_written)
        else {
            return reported;
        };
        for theorem in problem.theorems() {
            let Some(proof) = written.admitted(theorem).filter(|it| it.gaps.is_empty()) else { continue };
            if self.is_proved(&reported, theorem) || self.is_violated(theorem) {
                continue;
            }
            let is_unproved = |fact: &usize| problem.is_theorem(*fact) && !self.is_proved(&reported, *fact);
            let is_blocked = !self.unconditional.contains(&theorem) && proof.facts.iter().any(is_unproved);
            let is_reported =
                if is_blocked { proof.is_written } else { written.complete(problem, theorem).is_some() };
            if is_reported {
                let proof = Arc::new(Proof::written(module, theorem, proof));
                reported.add(problem, theorem, proof, &mut BTreeMap::new());
                reported.proofs[&theorem].is_blocked = is_blocked;
            }
        }
        reported
    }

    /// For a theorem without a reported proof, the error that says what its written proof lacks, if it has one.
    pub fn gaps(&self, problem: &Problem, theorem: usize) -> Option<Diagnostic> {
        let written = self.written().filter(|_| self.reports_written && !self.is_violated(theorem))?;
        let proof = written.admitted(theorem).filter(|proof| proof.is_written)?;
        let automatic = proof
            .facts
            .iter()
            .filter(|fact| problem.is_theorem(**fact) && !self.unconditional.contains(fact));
        Some(proof.rejection(&automatic.map(|fact| problem.facts()[*fact].name.clone()).collect::<Vec<_>>()))
    }

    fn is_proved(&self, reported: &KernelProofs, theorem: usize) -> bool {
        self.is_defined(theorem) || reported.proofs.get(&theorem).is_some_and(|it| !it.is_blocked)
    }
}

impl KernelProofs {
    /// The reported proof of a theorem.
    pub fn of(&self, theorem: usize) -> Option<&Proof> {
        self.proofs.get(&theorem).map(|it| &*it.proof)
    }

    /// The goals of that proof.
    pub fn goals_of(&self, theorem: usize) -> impl Iterator<Item = &ReportedGoal> {
        self.proofs.get(&theorem).into_iter().flat_map(|it| &it.goals).map(|id| &self.goals[*id])
    }

    /// Adds a proof. A goal that is among the `shared` ones of earlier proofs keeps its id.
    fn add(
        &mut self,
        problem: &Problem,
        theorem: usize,
        proof: Arc<Proof>,
        shared: &mut BTreeMap<Goal, GoalId>,
    ) {
        let fact = &problem.facts()[theorem];
        let mut n_uses = BTreeMap::<&str, usize>::new();
        let mut goals = Vec::new();
        let mut added = Vec::new();
        for goal in &proof.goals {
            // The place of an inferred conjunct is that of the theorem at hand.
            let key = Goal { span: problem.ast.name.span, ..goal.clone() };
            if let Some(id) = shared.get(&key) {
                goals.push(*id);
                continue;
            }
            let mut id = format!("{}.{}.{}", fact.name, proof.method, goal.path);
            let n_uses = n_uses.entry(&goal.path).or_default();
            *n_uses += 1;
            if *n_uses > 1 {
                id = format!("{id}#{n_uses}");
            }
            let id = self.goals.push(ReportedGoal { id, theorem, goal: goal.clone() });
            if goal.kind != GoalKind::Whole {
                added.push((key, id));
            }
            goals.push(id);
        }
        shared.extend(added);
        goals.sort_unstable();
        self.proofs.insert(theorem, ReportedProof { proof, goals, is_blocked: false });
    }
}
