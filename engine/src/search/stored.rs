//! Stored proofs: the invariants, assumptions and liveness rules that a search has found, as text. Baselines, saved
//! runs and the cache keep them, so that a later run can start from them.
//!
//! Sound: a stored proof is only a proposal. Its formulas are resolved in the current module, and become
//! derivations like any others; a step that no longer fits is skipped.

mod formulas;
mod rules;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use anyhow::Result;
use lang::typed::ExprKind;
use serde::{Deserialize, Serialize};
use solver::discharge::Round;
use vcgen::alpha::key;
use vcgen::decompose::{BY_MODEL_CHECK, DerivationId, Leaf};
use vcgen::expr::visit_reachable;
use vcgen::print::source_formula;

use self::formulas::TypedFormulas;
pub use self::rules::StoredRules;
use super::Search;
use super::inductive::Target;
use super::pool::{Assumptions, GoalId, Origin};
use super::solve::Effort;
use crate::model::assumptions::Strength;

/// The derivations that have proved the theorems of a module, in order. It is empty if all are proved as written.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StoredProof {
    /// The names of the operators for sums that the formulas use, and that the module does not define.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub sums: BTreeSet<String>,
    /// Whether it is about the model without its bounding overrides.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unbounded: bool,
    /// Whether it is about any sets of names, rather than the configured ones.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_free_names: bool,
    /// Whether the sources have changed since it was found. Its strong assumptions may then be unnecessary.
    #[serde(skip)]
    pub is_outdated: bool,
    /// The derivations.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<Step>,
}

/// One derivation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Step {
    /// The theorem that it proves, or that has asked for it.
    pub theorem: String,
    /// The implicit assumptions that it may make, besides those that every derivation does.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub assumptions: Vec<String>,
    /// What it proves.
    pub method: Method,
}

/// The content of a [`Step`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum Method {
    /// The theorem, from those before it.
    Written,
    /// The theorem, from the earlier steps.
    Derived {
        /// Whether the steps of a refinement assume the invariants of the abstract module.
        assumes_abstract_invariants: bool,
        /// The proof of each liveness goal.
        liveness: Vec<StoredRules>,
    },
    /// The theorem, by a complete model check.
    ModelCheck,
    /// Auxiliary invariants.
    Invariants {
        /// The path segment of their obligations.
        name: String,
        /// The position of their specification in the theorem.
        specification: usize,
        /// Whether they are predicates of the module.
        are_stated: bool,
        /// The name and the formula of each.
        conjuncts: Vec<(String, String)>,
        /// The texts that reports show instead of some formulas, by name.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        readable: BTreeMap<String, String>,
    },
}

impl StoredProof {
    /// Whether there is nothing to start from.
    pub fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    /// Whether a theorem was not proved as written.
    pub(super) fn replaces(&self, theorem: &str) -> bool {
        self.steps.iter().any(|step| step.theorem == theorem && matches!(step.method, Method::Derived { .. }))
    }

    /// The texts of all formulas.
    fn texts(&self) -> Vec<&str> {
        let mut texts = Vec::new();
        for step in &self.steps {
            match &step.method {
                Method::Written | Method::ModelCheck => {}
                Method::Derived { liveness, .. } => texts.extend(liveness.iter().map(|it| it.terms.as_str())),
                Method::Invariants { conjuncts, .. } => {
                    texts.extend(conjuncts.iter().map(|(_, text)| text.as_str()));
                }
            }
        }
        texts
    }
}

impl Search<'_, '_> {
    /// The reported derivations that are proved.
    pub(super) fn store(&mut self, reported: &BTreeSet<DerivationId>) -> StoredProof {
        let mut stored = StoredProof::default();
        for id in self.pool.proofs.clone().into_iter().filter(|id| reported.contains(id)) {
            let Some(method) = self.method(id, &mut stored.sums) else { continue };
            let derivation = self.pool.derivation(id);
            let assumptions = self.assumptions.statements(&derivation.premises.assumptions);
            stored.steps.push(Step { theorem: derivation.plan.name.clone(), assumptions, method });
        }

        if stored.steps.iter().all(|step| step.method == Method::Written) {
            StoredProof::default()
        } else {
            stored
        }
    }

    fn method(&mut self, id: DerivationId, sums: &mut BTreeSet<String>) -> Option<Method> {
        if let Some(group) = self.pool.groups.iter().find(|group| group.derivation == id) {
            let program = &self.pool.decomposition.program;
            visit_reachable(&program.module, group.conjuncts.iter().map(|it| &it.raw), |node| {
                if let ExprKind::Apply(operator, ..) = node.kind {
                    let operator = &program.module.operators[operator];
                    sums.extend(
                        (operator.recursive && operator.definition.is_none()).then(|| operator.name.clone()),
                    );
                }
            });
            let readable = |leaf: &Leaf| {
                let text = self.pool.readable.get(&key(&leaf.formula))?;
                (*text != source_formula(program, &leaf.raw)).then(|| (leaf.name.clone(), text.clone()))
            };
            return Some(Method::Invariants {
                readable: group.conjuncts.iter().filter_map(readable).collect(),
                name: group.name.clone(),
                specification: group.position,
                are_stated: group.origin == Origin::Stated,
                conjuncts: group
                    .conjuncts
                    .iter()
                    .map(|it| (it.name.clone(), source_formula(program, &it.raw)))
                    .collect(),
            });
        }

        if self.pool.derivation(id).plan.alternatives.iter().any(|it| it.name == BY_MODEL_CHECK) {
            return Some(Method::ModelCheck);
        }
        if self.pool.goals.iter().any(|goal| goal.written == Some(id)) {
            return Some(Method::Written);
        }
        let cases =
            self.pool.decomposition.tree.liveness[self.pool.derivation(id).extent.liveness.clone()].to_vec();
        Some(Method::Derived {
            assumes_abstract_invariants: self.pool.progress[&id].approach.assumes_abstract_invariants,
            liveness: cases
                .iter()
                .map(|case| StoredRules::of(&mut self.pool.decomposition, case))
                .collect::<Option<_>>()?,
        })
    }

    /// Repeats the steps of an earlier run. Auxiliary invariants that are no longer inductive are dropped.
    pub(super) fn replay(&mut self, stored: &StoredProof) -> Result<()> {
        if stored.is_empty() {
            return Ok(());
        }
        let formulas =
            crate::resources::timed(&mut self.times.check, || TypedFormulas::new(self.front, stored));

        for step in &stored.steps {
            let goal = self.pool.goals.ids().find(|goal| self.pool.name(*goal) == step.theorem);
            let strongest = if stored.is_outdated { Strength::Relations } else { Strength::Values };
            if let Some((goal, assumptions)) = goal.zip(self.offer_named(&step.assumptions, strongest)?) {
                tracing::info!(theorem = step.theorem, "task: stored proof");
                self.replay_step(goal, &step.method, assumptions, &formulas)?;
            }
        }
        Ok(())
    }

    fn replay_step(
        &mut self,
        goal: GoalId,
        method: &Method,
        assumptions: Assumptions,
        formulas: &TypedFormulas,
    ) -> Result<()> {
        let effort = Effort { round: Round::Full, ..self.first_effort() };
        match method {
            Method::Invariants { name, specification, are_stated, conjuncts, readable } => {
                let Some(subject) = self.pool.subjects(goal).into_iter().nth(*specification) else {
                    return Ok(());
                };
                let origin = if *are_stated { Origin::Stated } else { Origin::Inferred };
                let target = Target { goal, subject, assumptions, origin, name: Some(name.clone()) };

                let mut candidates = Vec::new();
                for (name, text) in conjuncts {
                    let formula = formulas.import(&mut self.pool.decomposition, text);
                    let leaves =
                        formula.iter().flat_map(|formula| self.pool.decomposition.conjuncts(formula));
                    candidates.extend(leaves.map(|leaf| leaf.named(name)));
                }
                let texts = candidates
                    .iter()
                    .filter_map(|it| Some((key(&it.formula), readable.get(&it.name)?.clone())));
                self.pool.readable.extend(texts);
                self.retain_new(&target, &mut candidates);
                self.prove_inductive_subset(&target, candidates, &BTreeSet::new(), Round::Full).map(drop)
            }
            _ if self.pool.goals[goal].proof.is_some() => Ok(()),
            Method::ModelCheck => {
                self.derive_written(goal);
                self.prove_by_model_check(goal)?;
                self.settle()
            }
            Method::Written => {
                let written = self.derive_written(goal).filter(|id| self.pool.progress[id].round.is_none());
                self.solve(&Vec::from_iter(written), effort)?;
                self.settle()
            }
            Method::Derived { assumes_abstract_invariants, liveness } => {
                let proofs = liveness.iter().enumerate();
                let proofs = proofs.map(|(position, it)| {
                    Some((position, Arc::new(it.to_proof(&mut self.pool.decomposition, formulas)?)))
                });
                let Some(liveness) = proofs.collect::<Option<BTreeMap<_, _>>>() else { return Ok(()) };

                let known = &mut self.pool.goals[goal];
                let own = std::mem::replace(&mut known.assumptions, assumptions.clone());
                (known.approach.assumes_abstract_invariants, known.approach.liveness) =
                    (*assumes_abstract_invariants, liveness);
                let premises = self.pool.premises(goal, &assumptions, true);
                let derived = Vec::from_iter(self.derive(goal, premises, true));
                self.solve(&derived, effort)?;

                // The assumptions were weakened when the proof was found.
                for proved in self.pool.settle(self.assumptions.granted(), self.assumptions.conditions()) {
                    self.announce_proof(proved)?;
                }
                let known = &mut self.pool.goals[goal];
                known.approach.liveness.clear();
                if known.proof.is_none() {
                    known.assumptions = own;
                }
                Ok(())
            }
        }
    }
}
