//! Liveness theorems: assume a fair behavior that violates the conclusion, and learn facts about a suffix of
//! it (its *tail*) until they are contradictory.
//!
//! ```text
//! theorem ─violation→ facts about a violating behavior ─rules, with a proof→ premises ─premises→ obligations
//! ```
//!
//! A *violation* is the set of facts about such a hypothetical behavior. The *premises* of a proof are the
//! formulas about states or steps that its rules require. Decomposition does not search for proofs. The first
//! decomposition only lists the [`Goal`]s; the crate `liveness` proposes a proof for each, and [`Approach`]
//! passes it to the next decomposition.
//!
//! Invariant: a theorem has an error (its `rejection`), and so is not proved, unless each of its goals has a
//! checked proof.

mod premises;
mod proof;
mod rules;
mod terms;
mod violation;
mod wording;

use std::collections::BTreeSet;
use std::sync::Arc;

use lang::diag::Diagnostic;
use lang::source::Span;
use lang::typed::alpha::{Key, key};
use lang::typed::{Binder, Expr, ExprKind, TemporalOp};

use self::premises::PremiseProver;
use self::violation::{Statement, violations};
use super::errors::DecomposeError;
use super::facts::FactLibrary;
use super::property::{Property, is_temporal, unfold_temporal};
use super::tree_builder::TreeBuilder;
use super::{Approach, Specification};
use crate::expr;
use crate::obligation::{NodeId, ObligationIdx, TheoremPlan};
use crate::program::Program;
pub use proof::{Argument, ConditionArgument, ConditionUse, Direction, Order, Proof, Rank, Rule};
pub use rules::{Derivation, Premise, derive};
pub use violation::{Condition, ConditionKind, Suffix, Violation};

/// The name of the proof rule, and the start of the path segment of each goal.
pub const LIVENESS: &str = "liveness";

/// Identifies a goal: the index of its theorem, and its position among the goals of that theorem.
pub type GoalId = (usize, usize);

/// One case of a violation of a liveness theorem, which a proof must exclude.
#[derive(Clone, Debug)]
pub struct Goal {
    /// Its theorem and position.
    pub id: GoalId,
    /// The conjunct of the conclusion that is violated.
    pub span: Span,
    /// The facts about the violating behavior.
    pub violation: Violation,
    /// The conjuncts of the initial predicate.
    pub init: Vec<Expr>,
    /// The action and the subscript of each `[][Next]_vars`.
    pub next: Vec<(Expr, Expr)>,
    /// The conjuncts `[]P` of the specification, as `P`.
    pub constraints: Vec<Expr>,
    /// The invariants that premises may use.
    pub invariants: Vec<Expr>,
    /// The proof that was proposed for it, if any.
    pub proof: Option<Arc<Proof>>,
    /// The premises and the wording of its proof, if it has one.
    pub derivation: Option<Derivation>,
    /// The obligations that the specification is well defined as far as the premises depend on it.
    pub common_obligations: Vec<ObligationIdx>,
}

impl Goal {
    /// The obligations of its proof.
    pub fn obligations(&self) -> impl Iterator<Item = ObligationIdx> {
        let premises = self.derivation.iter().flat_map(|it| &it.premises);
        premises.flat_map(|it| &it.obligations).chain(&self.common_obligations).copied()
    }
}

/// A conjunct of a theorem's conclusion that is a liveness property.
pub(crate) struct Claim {
    /// The safety part of the first `n_of_specification` premises.
    pub(super) specification: Specification,
    pub(super) n_of_specification: usize,
    pub(super) premises: Vec<Expr>,
    /// The enclosing universal quantifiers, except those over parameters of the specification.
    pub(super) binders: Vec<Binder>,
    pub(super) conclusion: Expr,
}

/// A claim of an earlier theorem.
#[derive(Clone, Debug)]
pub(crate) struct Lemma {
    fact: usize,
    /// The keys of the conjuncts of its premises.
    premises: BTreeSet<Key>,
    conclusion: Expr,
}

impl Claim {
    fn premise_keys(&self) -> BTreeSet<Key> {
        self.premises.iter().flat_map(expr::conjuncts).map(|premise| key(&premise)).collect()
    }

    /// The claim as a lemma, unless its premises mention bound variables.
    pub(super) fn as_lemma(&self, fact: usize) -> Option<Lemma> {
        let conclusion = expr::for_all(&self.binders, self.conclusion.clone());
        let is_closed = self.premises.iter().chain([&conclusion]).all(|it| expr::free_locals(it).is_empty());
        is_closed.then(|| Lemma { fact, premises: self.premise_keys(), conclusion })
    }
}

/// Separates the liveness claims of a theorem from its other properties.
pub(super) fn separate(properties: Vec<Property>) -> (Vec<Property>, Vec<Claim>) {
    let (mut others, mut claims) = (Vec::new(), Vec::new());
    for property in properties {
        match property {
            Property::Liveness(claim) => claims.push(claim),
            other => others.push(other),
        }
    }
    (others, claims)
}

/// Whether a formula needs the liveness rules: it contains `<>`, `~>` or fairness, or is `~[]F`.
pub(super) fn is_liveness(program: &Program, formula: &Expr) -> bool {
    fn has_eventuality(program: &Program, formula: &Expr) -> bool {
        expr::any(formula, &mut |node| match &node.kind {
            ExprKind::Temporal(
                TemporalOp::Eventually | TemporalOp::LeadsTo | TemporalOp::WeakFair | TemporalOp::StrongFair,
                _,
            ) => true,
            ExprKind::Apply(operator, ..) if is_temporal(program, node) => {
                has_eventuality(program, &program.module.operators[*operator].body)
            }
            _ => false,
        })
    }
    match &formula.kind {
        ExprKind::Not(inner) if matches!(unfold_temporal(program, inner).kind, ExprKind::Always(_)) => true,
        _ => has_eventuality(program, formula),
    }
}

/// Adds the obligations of a theorem's claims to each of its alternative proofs, or else rejects it.
pub(super) fn add_to_plan(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    plan: &mut TheoremPlan,
    claims: &[Claim],
    approach: &Approach,
) {
    let n_before = out.tree.liveness.len();
    for claim in claims {
        let own = claim.premise_keys();
        let lemmas = library.liveness_lemmas.iter().filter(|lemma| lemma.premises.is_subset(&own));
        let lemmas: Vec<(usize, Expr)> = lemmas.map(|lemma| (lemma.fact, lemma.conclusion.clone())).collect();
        let (specification, premises) = claim.premises.split_at(claim.n_of_specification);
        let statement = Statement {
            fixed: &claim.binders,
            specification,
            premises,
            lemmas: &lemmas,
            conclusion: &claim.conclusion,
        };
        let cases = match violations(program, &statement) {
            Ok(cases) => cases,
            Err(error) => {
                plan.rejection = Some(error.into());
                out.tree.liveness.truncate(n_before);
                return;
            }
        };
        for violation in cases {
            let Specification { init, next, always: constraints, .. } = claim.specification.clone();
            let mut goal = Goal {
                id: (plan.fact, out.tree.liveness.len() - n_before),
                span: claim.conclusion.span,
                violation,
                init,
                next,
                constraints,
                invariants: library.raw_invariants_of(&claim.specification).collect(),
                proof: None,
                derivation: None,
                common_obligations: Vec::new(),
            };
            if let Some(proof) = approach.liveness.get(&goal.id.1) {
                goal.proof = Some(Arc::clone(proof));
                add_proof(program, out, library, plan.node, &claim.specification, &mut goal, proof);
            }
            out.tree.liveness.push(goal);
        }
    }
    let goals = &out.tree.liveness[n_before..];
    for alternative in plan.alternatives.iter_mut().filter(|_| !goals.is_empty()) {
        alternative.obligations.extend(goals.iter().flat_map(Goal::obligations));
        let and = if alternative.name.is_empty() { "" } else { " and " };
        alternative.name = format!("{}{and}{LIVENESS}", alternative.name);
    }
    if let Some(goal) = goals.iter().find(|goal| goal.derivation.is_none()) {
        let error = DecomposeError::NoLivenessProof { theorem: plan.name.clone(), at: goal.span };
        plan.rejection = Some(Diagnostic::from(error));
    }
}

/// Checks a proof of a goal, and adds the obligations of its premises below the theorem's node.
fn add_proof(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    theorem: NodeId,
    specification: &Specification,
    goal: &mut Goal,
    proof: &Proof,
) {
    let Some(mut derivation) = derive(program, &goal.violation, proof, goal.span) else { return };
    let ((index, position), span) = (goal.id, goal.span);
    let segment = if position == 0 { LIVENESS.to_owned() } else { format!("{LIVENESS}{}", position + 1) };
    let node = out.child(theorem, &segment, "no fair behavior violates it", span);
    let prover = PremiseProver { program, library, index, specification, node, span };
    goal.common_obligations = prover.prove(out, &mut derivation.premises);
    if position == 0 {
        super::vacuity::check_actions(program, out, library, index, node, specification, &[]);
    }
    // Every proof ends with a contradiction, whose obligations depend on the lemmas.
    for obligation in derivation.premises.last().iter().flat_map(|it| &it.obligations) {
        out.tree.obligations[*obligation].dependencies.extend(derivation.sources.iter().cloned());
    }
    goal.derivation = Some(derivation);
}
