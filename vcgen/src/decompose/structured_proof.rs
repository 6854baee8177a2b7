//! Proves a theorem by following its structured (TLAPS-style) proof. Each proof step is offered as a
//! hypothesis within its scope, and is proved only if it is used.
//!
//! Sound for any proof text: each step is a cut. Its hypothesis depends on obligations that prove it from a
//! subset of the assumptions that hold where it is used. So a wrong or unsupported step can only make the
//! theorem not proved.
//!
//! An *alternative* is one way to prove a theorem. A `Step` here is a proof step, not a step of a behavior.

mod context;
mod generic_lemmas;
mod induction_rules;
mod invariance;
mod leaf_step;
mod masks;

use lang::steps::{Cited, Step, StepKind};
use lang::typed::{Expr, ExprKind, Fact, Proof, Quantifier};

use self::context::ProofContext;
use self::generic_lemmas::GenericSort;
use super::action_lemma::{prove_by_action, unprime};
use super::facts::FactLibrary;
use super::property::{Property, classify_theorem};
use super::tree_builder::TreeBuilder;
use crate::alpha::is_alpha_equivalent;
use crate::expr;
use crate::obligation::{Alternative, Effort, NodeId, ObligationIdx};
use crate::program::Program;

/// The name of the alternative that follows a structured proof.
pub const BY_STEPS: &str = "steps";

/// Whether a theorem has a written proof that can be followed. It must be a lemma or state an invariant.
pub fn may_follow_steps(program: &Program, theorem: &Fact) -> bool {
    // `BY ONLY` has already been tried with all the facts that it allows.
    let is_written = match &theorem.proof {
        Proof::By(hints) => !hints.only,
        Proof::Structured(_) => true,
        Proof::None | Proof::Omitted(_) => false,
    };
    is_written
        && matches!(
            classify_theorem(program, &theorem.statement),
            Ok(Property::Formula(_) | Property::Invariant { .. })
        )
}

/// Builds the alternative that follows the proof of a theorem, if its steps have been loaded. `automatic` is
/// the last alternative that does not use them.
pub(crate) fn follow_structured_proof(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    property: &Property,
    automatic: &Alternative,
) -> Option<Alternative> {
    let Fact { statement, steps, span, .. } = &program.module.facts[index];
    if steps.is_empty() {
        return None;
    }
    let child = out.child(node, BY_STEPS, "by its structured proof", *span);
    let mut translator = ProofTranslator { program, out, library, index, generic: GenericSort::of(program) };
    let obligations = match property {
        Property::Formula(_) => {
            let mut context = ProofContext::new(program);
            let goal = context.introduce(statement, steps.n_assumed, None)?;
            translator.prove_steps(context, goal, &steps.outermost, child)
        }
        Property::Invariant { specification, invariant } => {
            translator.prove_invariant(specification, invariant, automatic, &steps.outermost, child)
        }
        Property::Refinement { .. } | Property::Liveness(_) | Property::Several(_) => return None,
    };
    Some(Alternative::of(BY_STEPS, child, obligations))
}

/// Translates the proof steps of one theorem into obligations.
struct ProofTranslator<'a> {
    program: &'a Program,
    out: &'a mut TreeBuilder,
    library: &'a FactLibrary,
    index: usize,
    generic: Option<GenericSort<'a>>,
}

impl<'a> ProofTranslator<'a> {
    /// Adds the obligations that prove a goal by a list of proof steps.
    fn prove_steps(
        &mut self,
        mut context: ProofContext<'a>,
        mut goal: Expr,
        steps: &[Step<Expr>],
        node: NodeId,
    ) -> Vec<ObligationIdx> {
        for (position, step) in steps.iter().enumerate() {
            let Some(statement) = context.try_substitute(&step.formula) else { continue };
            let name = label(step);
            match step.kind {
                StepKind::Assert(n_assumed) => {
                    self.add_assertion(&mut context, step, n_assumed, Some(&goal), node);
                }
                StepKind::Case => {
                    let mut inner = context.clone();
                    inner.assume(name, &statement);
                    let proof = self.prove_case(&context, inner, &goal, step, node);
                    context.add_proved(name, &expr::not(&statement), &proof);
                }
                StepKind::Pick => {
                    let proof = self.prove_step(context.clone(), statement, step, node);
                    context.pick(name, &step.formula, &proof);
                }
                StepKind::Suffices(n_assumed) => {
                    let mut inner = context.clone();
                    let Some(claimed) = inner.introduce(&step.formula, n_assumed, name) else { continue };
                    let rest = self.prove_steps(inner, claimed, &steps[position + 1..], node);
                    context.add_proved(None, &statement, &rest);
                    return self.prove_step(context, goal, step, node);
                }
                StepKind::Have => goal = context.have(&goal),
                StepKind::Take => goal = context.take(&step.formula, &goal),
                StepKind::Witness => goal = self.with_witness(&statement, &goal).unwrap_or(goal),
                StepKind::Use => context.always_cite(&step.cited),
                StepKind::Qed => return self.prove_step(context, goal, step, node),
            }
        }
        self.prove_leaf(&context, &goal, &Cited::default(), node)
    }

    /// Adds the obligations of an assertion step, and adds its formula to the context.
    fn add_assertion(
        &mut self,
        context: &mut ProofContext<'a>,
        step: &Step<Expr>,
        n_assumed: usize,
        goal: Option<&Expr>,
        node: NodeId,
    ) {
        let (name, mut inner) = (label(step), context.clone());
        let Some(statement) = context.try_substitute(&step.formula) else { return };
        let Some(claimed) = inner.introduce(&step.formula, n_assumed, name) else { return };
        // A step that concludes the current goal settles its case, so later steps may assume that the case is
        // false.
        let known = if goal.is_some_and(|goal| is_alpha_equivalent(&claimed, goal)) {
            negate_assumptions(&statement, n_assumed)
        } else {
            statement
        };
        let proof = self.prove_case(context, inner, &claimed, step, node);
        context.add_proved(name, &known, &proof);
    }

    /// Like [`Self::prove_step`], for a step that adds assumptions to the context `outside`.
    ///
    /// If it assumes an action, the goal is first attempted branch by branch, as for consecution. A typical
    /// proof has hundreds of steps, but only a few of its cases need them.
    fn prove_case(
        &mut self,
        outside: &ProofContext<'_>,
        context: ProofContext<'a>,
        goal: &Expr,
        step: &Step<Expr>,
        node: NodeId,
    ) -> Vec<ObligationIdx> {
        let program = self.program;
        let (mut around, mut assumed) = (outside.assumed(), context.assumed());
        let new_assumptions = assumed.split_off(around.len());
        let is_box = |part: &Expr| matches!(part.kind, ExprKind::ActionBox(..));
        let is_action = |part: &Expr| expr::mentions_next(program, part) && unprime(program, part).is_none();
        let written = self.prove_step(context, goal.clone(), step, node);
        if step.steps.is_empty()
            || !new_assumptions.iter().any(is_action)
            || new_assumptions.iter().any(is_box)
        {
            return written;
        }
        around.retain(|part| !is_action(part));
        let formula = expr::implies(&expr::and(around.into_iter().chain(new_assumptions), goal.span), goal);
        let node = self.out.fresh_child(node, &segment(step), "proof step, split by action", step.span);
        let n_before = self.out.tree.obligations.len();
        let Some(split) = prove_by_action(program, self.out, self.library, node, &formula) else {
            return written;
        };
        self.limit_effort(n_before, Effort::Tentative);
        vec![self.add_either([("split", split.obligations), ("written", written)], goal, node)]
    }

    /// Adds the obligations that prove a goal by the proof of one step.
    fn prove_step(
        &mut self,
        mut context: ProofContext<'a>,
        goal: Expr,
        step: &Step<Expr>,
        node: NodeId,
    ) -> Vec<ObligationIdx> {
        let node = self.out.fresh_child(node, &segment(step), "proof step", step.span);
        if !step.steps.is_empty() {
            return self.prove_steps(context, goal, &step.steps, node);
        }
        if let Some(principle) =
            induction_rules::cited_induction_rule(self.program, &step.cited, &context.cited(&step.cited))
        {
            let child = self.out.child(node, "induction", "premise of the induction rule", step.span);
            let proof = self.prove_leaf(&context, &principle.premise, &step.cited, child);
            context.add_proved(None, &principle.conclusion, &proof);
        }
        self.prove_leaf(&context, &goal, &step.cited, node)
    }

    /// Applies `WITNESS e \in T` to a goal `\E x \in S : P(x)`, which gives `e \in S /\ P(e)`.
    fn with_witness(&self, statement: &Expr, goal: &Expr) -> Option<Expr> {
        let ExprKind::In(witness, _) = &statement.kind else { return None };
        let (membership, rest) = context::instantiate_first(self.program, goal, Quantifier::Exists, witness)?;
        Some(expr::and([membership, rest], goal.span))
    }
}

/// Returns the segment that names a step in obligation ids: `2-3` for `<2>3`.
fn segment(step: &Step<Expr>) -> String {
    step.name.trim_matches(['<', '>']).replace('>', "-")
}

/// Returns the name by which a step must be cited. An unnamed step is used without being cited.
fn label(step: &Step<Expr>) -> Option<&str> {
    step.is_named().then_some(&step.name)
}

/// Turns `ASSUME NEW x, P PROVE G`, where `G` is the current goal, into `\A x : P => FALSE`. Later steps may
/// assume this, because otherwise the goal is already proved.
fn negate_assumptions(sequent: &Expr, n_assumed: usize) -> Expr {
    match (&sequent.kind, n_assumed.checked_sub(1)) {
        (_, None) => expr::bool(false, sequent.span),
        (ExprKind::Quantifier(Quantifier::Forall, binders, body), Some(n_left)) => {
            expr::quantifier(Quantifier::Forall, binders.clone(), negate_assumptions(body, n_left))
        }
        (ExprKind::Implies(premise, conclusion), Some(n_left)) => {
            expr::implies(premise, &negate_assumptions(conclusion, n_left))
        }
        _ => sequent.clone(),
    }
}
