//! Records a proof that the kernel has found as obligations, so that reports treat it like any other.
//!
//! Nothing is proved here. The only open obligations are the vacuity checks.

use std::collections::BTreeMap;

use lang::diag::Diagnostic;
use lang::source::Span;
use lang::typed::Expr;

use super::facts::FactLibrary;
use super::goal::Leaf;
use super::subject::specification_at;
use super::tree_builder::{DraftObligation, TreeBuilder};
use super::{BY_STEPS, theorem, vacuity};
use crate::expr;
use crate::obligation::{
    Alternative, Closed, ClosingMethod, Hypothesis, ObligationIdx, ObligationKind, Source, SpecificationPart,
    TheoremPlan,
};
use crate::program::Program;

/// The name of the method of such a proof.
pub const UNTYPED: &str = "untyped";

impl TheoremPlan {
    /// Whether it records a proof of the kernel.
    pub fn is_untyped(&self) -> bool {
        self.alternatives.iter().any(|it| it.name == UNTYPED || it.name == BY_STEPS)
    }
}

/// A proof that the kernel has accepted.
#[derive(Debug, Default)]
pub struct UntypedProof {
    /// Its goals that have no obligation yet: `init`, `step` or `state`; the branch; the conjunct.
    pub goals: Vec<[String; 3]>,
    /// The assumptions that it uses, and the obligations of its other goals.
    pub sources: Vec<Source>,
    /// The conjuncts of the theorems about its specification that the kernel has proved.
    pub conjuncts: Vec<Leaf>,
    /// The text of each other conjunct, by name.
    pub texts: BTreeMap<String, String>,
    /// Whether the actions get vacuity checks.
    pub checks_actions: bool,
    /// Whether a model check has taken a step of each, so that they need none.
    pub are_all_actions_taken: bool,
    /// If it is a written proof, the path and the span of each proved leaf.
    pub leaves: Option<Vec<(String, Span)>>,
    /// Why that proof is incomplete.
    pub rejection: Option<Diagnostic>,
}

/// Adds an obligation for each goal, in order, and a last one for the whole theorem, which depends on the sources.
pub(super) fn plan(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    fact: usize,
    proof: &UntypedProof,
) -> TheoremPlan {
    let mut plan = theorem::empty_plan(program, out, fact);
    if proof.rejection.is_some() {
        return TheoremPlan { rejection: proof.rejection.clone(), ..plan };
    }
    let draft = |kind, goal: Expr, span| DraftObligation {
        kind,
        hypotheses: Vec::new(),
        goal,
        dependencies: Vec::new(),
        closed: Some(Closed { means: ClosingMethod::Kernel, used: Vec::new() }),
        span,
        action: None,
        original: None,
    };

    let (method, title) =
        if proof.leaves.is_some() { (BY_STEPS, "written proof") } else { (UNTYPED, "untyped proof") };
    let node = out.child(plan.node, method, title, plan.span);
    let mut obligations: Vec<ObligationIdx> = Vec::new();
    for (path, span) in proof.leaves.iter().flatten() {
        obligations.push(out.add_obligation(
            node,
            path,
            "a step",
            draft(ObligationKind::Implication, expr::bool(true, *span), *span),
        ));
    }
    for [kind, branch, conjunct] in &proof.goals {
        let segments: Vec<&str> =
            [kind, branch, conjunct].into_iter().map(String::as_str).filter(|it| !it.is_empty()).collect();
        let name = conjunct.split('#').next().unwrap_or_default();
        let span = proof.conjuncts.iter().find(|it| it.name == name).map_or(plan.span, |it| it.span);
        let kind = match kind.as_str() {
            "step" => ObligationKind::Consecution { branch: branch.clone() },
            "init" if specification_at(program, (fact, 0)).is_some() => ObligationKind::Initiation,
            _ => ObligationKind::Implication,
        };

        let idx = out.add_obligation(
            node,
            &segments.join("."),
            "untyped proof",
            draft(kind, expr::bool(true, span), span),
        );
        let title = proof.texts.get(name).map_or(name, String::as_str);
        title.clone_into(&mut out.tree.nodes[out.tree.obligations[idx].node].title);
        obligations.push(idx);
    }
    let whole = draft(ObligationKind::Implication, expr::bool(true, plan.span), plan.span);
    obligations.push(out.add_obligation(node, "whole", "the whole theorem", whole));
    plan.alternatives.push(Alternative::of(method, node, obligations));

    add_vacuity_checks(program, out, library, &plan, proof);
    plan
}

fn add_vacuity_checks(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    plan: &TheoremPlan,
    proof: &UntypedProof,
) {
    let known = |it: &Leaf| Hypothesis::local(it.name.clone(), it.formula.clone());
    let invariants: Vec<Hypothesis> = proof.conjuncts.iter().map(known).collect();
    let specifications: Vec<_> =
        (0..).map_while(|position| specification_at(program, (plan.fact, position))).collect();
    // The conjuncts do not say which specification they are invariants of.
    let invariants = if specifications.len() == 1 { invariants } else { Vec::new() };

    for specification in &specifications {
        vacuity::check_initial_predicate(program, out, library, plan.fact, plan.node, specification);
        if proof.checks_actions {
            vacuity::check_actions(program, out, library, plan.fact, plan.node, specification, &invariants);
        } else if proof.are_all_actions_taken {
            out.record_check(specification, SpecificationPart::Actions);
        }
    }
}
