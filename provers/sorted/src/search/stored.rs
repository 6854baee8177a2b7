//! Stored proofs: the invariants, assumptions and liveness rules that a search has found, as text. Baselines, saved
//! runs and the cache keep them, so that a later run can start from them.
//!
//! Sound: a stored proof is only a proposal. Its formulas are resolved in the current module, and become
//! derivations like any others; if it no longer fits, the search starts again without it.

mod rules;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use anyhow::Result;
use lang::typed::alpha::key;
use lang::typed::{ExprKind, Module};
use problem::ledger::reported::KernelProofs;
use serde::{Deserialize, Serialize};
use solver::discharge::Round;
use untyped::Lemma;
use vcgen::decompose::{BY_MODEL_CHECK, BY_STEPS, DerivationId, Leaf};
use vcgen::expr::visit_reachable;
use vcgen::print::source_formula;

pub use self::rules::StoredRules;
use super::pool::{Assumptions, GoalId, Origin};
use super::prover::Prover;
use super::prover::inductive::Target;
use super::prover::solve::Effort;
use super::typed_formulas::TypedFormulas;
use problem::assumptions::Strength;

/// The derivations that have proved the theorems of a module, in order. It is empty if all are proved as written.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[expect(clippy::struct_excessive_bools, reason = "each is a field of the stored format")]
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
    /// The same for tables and empty sets.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_free_tables: bool,
    /// Whether the sources have changed since it was found. Its strong assumptions may then be unnecessary.
    #[serde(skip)]
    pub is_outdated: bool,
    /// The proofs of some theorems for wider families.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub wider: Vec<Self>,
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
    /// The theorem, by its written proof.
    Steps,
    /// The theorem, by the kernel.
    Untyped {
        /// The conjuncts of its induction that no earlier step lists.
        lemmas: Vec<Lemma>,
    },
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
    /// The name of each of its [sums](Self::sums), with the definition on one line.
    pub fn sum_definitions(&self, module: &Module) -> Vec<(String, String)> {
        let definition =
            |name| Vec::from_iter(infer::sum_definition(module, name).split_whitespace()).join(" ");
        self.sums.iter().map(|name| (name.clone(), definition(name))).collect()
    }

    /// Whether there is nothing to start from.
    pub fn is_empty(&self) -> bool {
        self.steps.is_empty() && self.wider.is_empty() && !self.has_free_names && !self.has_free_tables
    }

    /// Whether a theorem was not proved as written.
    pub(super) fn replaces(&self, theorem: &str) -> bool {
        self.steps.iter().any(|step| {
            step.theorem == theorem && matches!(step.method, Method::Derived { .. } | Method::Untyped { .. })
        })
    }

    /// Whether a theorem was proved by its written steps.
    pub fn has_written_proof(&self) -> bool {
        self.steps.iter().any(|step| step.method == Method::Steps)
    }

    /// Whether a theorem was proved by the kernel's search.
    pub fn has_untyped_proof(&self) -> bool {
        self.steps.iter().any(|step| matches!(step.method, Method::Untyped { .. }))
    }

    /// The conjuncts of all untyped proofs.
    pub fn lemmas(&self) -> impl Iterator<Item = &Lemma> {
        self.steps
            .iter()
            .flat_map(|step| if let Method::Untyped { lemmas } = &step.method { &lemmas[..] } else { &[] })
    }

    /// The texts of the invariants that the module does not state.
    pub fn inferred_invariants(&self) -> Vec<String> {
        let mut texts: Vec<&String> = self.lemmas().filter_map(Lemma::inferred).collect();
        for step in &self.steps {
            if let Method::Invariants { conjuncts, .. } = &step.method {
                texts.extend(conjuncts.iter().map(|(_, text)| text));
            }
        }
        texts.into_iter().map(|text| text.replace('\n', " ")).collect()
    }

    /// The strongest assumptions that a replay may make.
    fn strongest(&self) -> Strength {
        if self.is_outdated { Strength::Relations } else { Strength::Values }
    }

    /// The texts of all formulas.
    fn texts(&self) -> Vec<&str> {
        let mut texts = Vec::new();
        for step in &self.steps {
            match &step.method {
                Method::Written | Method::ModelCheck | Method::Steps | Method::Untyped { .. } => {}
                Method::Derived { liveness, .. } => texts.extend(liveness.iter().map(|it| it.terms.as_str())),
                Method::Invariants { conjuncts, .. } => {
                    texts.extend(conjuncts.iter().map(|(_, text)| text.as_str()));
                }
            }
        }
        texts
    }
}

/// The reported derivations that are proved, and then the kernel's proofs.
pub(super) fn store(
    prover: &mut Prover<'_>,
    reported: &BTreeSet<DerivationId>,
    kernel: &KernelProofs,
) -> StoredProof {
    let mut stored = StoredProof::default();
    let step = |prover: &Prover<'_>, id, method| {
        let derivation = prover.pool.derivation(id);
        let assumptions = prover.assumptions.statements(&derivation.premises.assumptions);
        Step { theorem: derivation.plan.name.clone(), assumptions, method }
    };
    for id in prover.pool.proofs.clone().into_iter().filter(|id| reported.contains(id)) {
        let method = method(prover, id, &mut stored.sums);
        stored.steps.extend(method.map(|method| step(prover, id, method)));
    }
    for (fact, reported) in kernel.proofs.iter().filter(|(_, it)| !it.is_blocked) {
        let method = reported.proof.induction.as_ref().map_or(Method::Steps, |induction| {
            let new = induction.lemmas.iter().filter(|lemma| stored.lemmas().all(|it| it != *lemma));
            Method::Untyped { lemmas: new.cloned().collect() }
        });
        let checks = prover.pool.goal_of_fact(*fact).and_then(|goal| prover.pool.goals[goal].checks);
        stored.steps.extend(checks.map(|id| step(prover, id, method)));
    }
    if stored.steps.iter().all(|step| step.method == Method::Written) {
        StoredProof::default()
    } else {
        stored
    }
}

fn method(prover: &mut Prover<'_>, id: DerivationId, sums: &mut BTreeSet<String>) -> Option<Method> {
    if let Some(group) = prover.pool.groups.iter().find(|group| group.derivation == id) {
        let program = &prover.pool.decomposition.program;
        visit_reachable(&program.module, group.conjuncts.iter().map(|it| &it.raw), |node| {
            if let ExprKind::Apply(operator, ..) = node.kind {
                let operator = &program.module.operators[operator];
                sums.extend(
                    (operator.recursive && operator.definition.is_none()).then(|| operator.name.clone()),
                );
            }
        });
        let readable = |leaf: &Leaf| {
            let text = prover.pool.readable.get(&key(&leaf.formula))?;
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

    if prover.pool.derivation(id).plan.alternatives.iter().any(|it| it.name == BY_MODEL_CHECK) {
        return Some(Method::ModelCheck);
    }
    if prover.pool.derivation(id).plan.alternatives.iter().any(|it| it.name.starts_with(BY_STEPS)) {
        return Some(Method::Steps);
    }
    if prover.pool.goals.iter().any(|goal| goal.written == Some(id)) {
        return Some(Method::Written);
    }
    let cases =
        prover.pool.decomposition.tree.liveness[prover.pool.derivation(id).extent.liveness.clone()].to_vec();
    Some(Method::Derived {
        assumes_abstract_invariants: prover.pool.progress[&id].approach.assumes_abstract_invariants,
        liveness: cases
            .iter()
            .map(|case| StoredRules::of(&mut prover.pool.decomposition, case))
            .collect::<Option<_>>()?,
    })
}

/// Repeats the steps of an earlier run. Auxiliary invariants that are no longer inductive are dropped. If each
/// theorem that has needed a search is proved again, returns the assumptions of the untyped proofs that remain.
pub(super) fn replay(
    prover: &mut Prover<'_>,
    stored: &StoredProof,
) -> Result<Option<BTreeMap<usize, Assumptions>>> {
    if stored.steps.is_empty() {
        return Ok(Some(BTreeMap::new()));
    }
    let formulas = resources::usage::timed(&mut prover.times.check, || {
        TypedFormulas::new(prover.problem, stored.texts(), &stored.sums)
    });

    for step in &stored.steps {
        let goal = prover.pool.goals.ids().find(|goal| prover.pool.name(*goal) == step.theorem);
        let Some(goal) = goal.filter(|goal| !prover.pool.goals[*goal].is_skipped) else { continue };

        let Some(assumptions) = prover.offer_named(&step.assumptions, stored.strongest())? else { continue };
        tracing::info!(theorem = step.theorem, "stored proof");
        replay_step(prover, goal, &step.method, assumptions, &formulas)?;

        // A plan without a search has nothing better than the rest of the stored proof.
        if prover.plan.varies_derivations
            && matches!(step.method, Method::Derived { .. })
            && prover.pool.goals[goal].proof.is_none()
        {
            let failed = prover.pool.latest(goal).map_or_default(|id| prover.failed_obligations(id));
            let failed: Vec<_> =
                failed.iter().map(|idx| &prover.pool.decomposition.tree.obligations[*idx].id).collect();
            tracing::info!(theorem = step.theorem, ?failed, "the stored proof does not fit");
            return Ok(None);
        }
    }
    recall_untyped(prover, stored)
}

/// The assumptions of the untyped proofs of the open goals, by their facts, if all can be offered again.
fn recall_untyped(
    prover: &mut Prover<'_>,
    stored: &StoredProof,
) -> Result<Option<BTreeMap<usize, Assumptions>>> {
    let mut recalled = BTreeMap::new();
    for step in stored.steps.iter().filter(|it| matches!(it.method, Method::Untyped { .. })) {
        let goal = prover.pool.goals.ids().find(|goal| prover.pool.name(*goal) == step.theorem);
        if let Some(goal) = goal.filter(|it| prover.plan.may_prove_untyped && prover.lacks_any_proof(*it)) {
            let Some(assumptions) = prover.offer_named(&step.assumptions, stored.strongest())? else {
                return Ok(None);
            };
            recalled.insert(prover.pool.goals[goal].fact, assumptions);
        }
    }
    Ok(Some(recalled))
}

/// Gives the last derivation of a goal all that it may have had when it succeeded.
fn solve_fully(prover: &mut Prover<'_>, goal: GoalId, derivation: Option<DerivationId>) -> Result<()> {
    prover.solve(derivation.as_slice(), Effort { round: Round::Full, ..prover.plan.first_effort })?;
    for tactic in &prover.plan.retries {
        prover.retry(goal, *tactic)?;
    }
    Ok(())
}

fn replay_step(
    prover: &mut Prover<'_>,
    goal: GoalId,
    method: &Method,
    assumptions: Assumptions,
    formulas: &TypedFormulas,
) -> Result<()> {
    match method {
        Method::Invariants { name, specification, are_stated, conjuncts, readable } => {
            let Some(subject) = prover.pool.subjects(goal).into_iter().nth(*specification) else {
                return Ok(());
            };
            let origin = if *are_stated { Origin::Stated } else { Origin::Inferred };
            let target = Target { goal, subject, assumptions, origin, name: Some(name.clone()) };

            let mut candidates = Vec::new();
            for (name, text) in conjuncts {
                let formula = formulas.import(&mut prover.pool.decomposition, text);
                let leaves = formula.iter().flat_map(|formula| prover.pool.decomposition.conjuncts(formula));
                candidates.extend(leaves.map(|leaf| leaf.named(name)));
            }
            let texts =
                candidates.iter().filter_map(|it| Some((key(&it.formula), readable.get(&it.name)?.clone())));
            prover.pool.readable.extend(texts);
            prover.retain_new(&target, &mut candidates);
            prover.prove_inductive_subset(&target, candidates, &BTreeSet::new(), Round::Full).map(drop)
        }
        _ if prover.pool.goals[goal].proof.is_some() => Ok(()),
        Method::Steps | Method::Untyped { .. } => Ok(()),
        Method::ModelCheck => {
            prover.derive_written(goal);
            prover.prove_by_model_check(goal)?;
            prover.settle()
        }
        Method::Written => {
            let written = prover.derive_written(goal).filter(|id| prover.pool.progress[id].round.is_none());
            solve_fully(prover, goal, written)?;
            prover.settle()
        }
        Method::Derived { assumes_abstract_invariants, liveness } => {
            let proofs = liveness.iter().enumerate();
            let proofs = proofs.map(|(position, it)| {
                Some((position, Arc::new(it.to_proof(&mut prover.pool.decomposition, formulas)?)))
            });
            let Some(liveness) = proofs.collect::<Option<BTreeMap<_, _>>>() else { return Ok(()) };

            let known = &mut prover.pool.goals[goal];
            known.assumptions.clone_from(&assumptions);
            (known.approach.assumes_abstract_invariants, known.approach.liveness) =
                (*assumes_abstract_invariants, liveness);
            let premises = prover.pool.premises(goal, &assumptions, true);
            let derived = prover.derive(goal, premises);
            solve_fully(prover, goal, derived)?;

            // The assumptions were weakened when the proof was found.
            for proved in prover.pool.settle(prover.assumptions.granted(), prover.assumptions.conditions()) {
                prover.announce_proof(proved)?;
            }
            prover.pool.goals[goal].approach.liveness.clear();
            Ok(())
        }
    }
}
