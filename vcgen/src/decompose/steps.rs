//! Proves a theorem by following its structured (TLAPS-style) proof. Each proof step is offered as a
//! hypothesis within its scope, and is proved only if it is used.
//!
//! Sound for any proof text: each step is a cut. Its hypothesis depends on obligations that prove it from a
//! subset of the assumptions that hold where it is used. So a wrong or unsupported step can only make the
//! theorem not proved.

mod context;
mod generic;
mod induction;
mod invariant;
mod leaf;
mod masks;

use lang::steps::{Cited, Step, StepKind};
use lang::typed::{Expr, ExprKind, Fact, Proof, Quantifier};

use self::context::Context;
use self::generic::Generic;
use super::claim::{Claim, claim};
use super::facts::Library;
use super::output::Output;
use super::transition::{before, by_action};
use crate::alpha::alike;
use crate::expr;
use crate::obligation::{Alternative, NodeId, ObligationIdx, Worth};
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
        && matches!(claim(program, &theorem.statement), Ok(Claim::Formula(_) | Claim::Invariant { .. }))
}

/// Builds the alternative that follows the proof of a theorem, if its steps have been loaded. `automatic` is
/// the last alternative that does not use them.
pub(crate) fn by_steps(
    program: &Program,
    out: &mut Output,
    library: &Library,
    (index, node): (usize, NodeId),
    claim: &Claim,
    usual: &Alternative,
) -> Option<Alternative> {
    let Fact { statement, steps, span, .. } = &program.module.facts[index];
    if steps.is_empty() {
        return None;
    }
    let own = out.child(node, BY_STEPS, "by its structured proof", *span);
    let mut reader = Reader { program, out, library, index, generic: Generic::of(program) };
    let obligations = match claim {
        Claim::Formula(_) => {
            let mut context = Context::new(program);
            let goal = context.open(statement, steps.n_assumed, None)?;
            reader.proof(context, goal, &steps.outermost, own)
        }
        Claim::Invariant { specification, invariant } => {
            reader.invariant(specification, invariant, usual, &steps.outermost, own)
        }
        Claim::Refinement { .. } | Claim::Several(_) => return None,
    };
    Some(Alternative::of(BY_STEPS, own, obligations))
}

/// Translates the proof steps of one theorem into obligations.
struct Reader<'a> {
    program: &'a Program,
    out: &'a mut Output,
    library: &'a Library,
    index: usize,
    generic: Option<Generic<'a>>,
}

impl<'a> Reader<'a> {
    /// Adds the obligations that prove a goal by a list of proof steps.
    fn proof(
        &mut self,
        mut context: Context<'a>,
        mut goal: Expr,
        steps: &[Step<Expr>],
        node: NodeId,
    ) -> Vec<ObligationIdx> {
        for (position, step) in steps.iter().enumerate() {
            let Some(said) = context.read(&step.formula) else { continue };
            let name = label(step);
            match step.kind {
                StepKind::Assert(n_assumed) => {
                    self.assert(&mut context, (step, n_assumed), Some(&goal), node);
                }
                StepKind::Case => {
                    let mut inner = context.clone();
                    inner.assume(name, &said);
                    let proof = self.case(&context, inner, &goal, step, node);
                    context.know(name, &expr::not(&said), &proof);
                }
                StepKind::Pick => {
                    let proof = self.step(context.clone(), said, step, node);
                    context.pick(name, &step.formula, &proof);
                }
                StepKind::Suffices(n_assumed) => {
                    let mut inner = context.clone();
                    let Some(claimed) = inner.open(&step.formula, n_assumed, name) else { continue };
                    let rest = self.proof(inner, claimed, &steps[position + 1..], node);
                    context.know(None, &said, &rest);
                    return self.step(context, goal, step, node);
                }
                StepKind::Have => goal = context.have(&goal),
                StepKind::Take => goal = context.take(&step.formula, &goal),
                StepKind::Witness => goal = self.with_witness(&said, &goal).unwrap_or(goal),
                StepKind::Use => context.always_cite(&step.cited),
                StepKind::Qed => return self.step(context, goal, step, node),
            }
        }
        self.leaf(&context, &goal, &Cited::default(), node)
    }

    /// Adds the obligations of an assertion step, and adds its formula to the context.
    fn assert(
        &mut self,
        context: &mut Context<'a>,
        (step, n_assumed): (&Step<Expr>, usize),
        goal: Option<&Expr>,
        node: NodeId,
    ) {
        let (name, mut inner) = (label(step), context.clone());
        let Some(said) = context.read(&step.formula) else { return };
        let Some(claimed) = inner.open(&step.formula, n_assumed, name) else { return };
        // A step that concludes the current goal settles its case, so later steps may assume that the case is
        // false.
        let known =
            if goal.is_some_and(|goal| alike(&claimed, goal)) { excluded(&said, n_assumed) } else { said };
        let proof = self.case(context, inner, &claimed, step, node);
        context.know(name, &known, &proof);
    }

    /// Like [`Self::prove_step`], for a step that adds assumptions to the context `outside`.
    ///
    /// If it assumes an action, the goal is first attempted branch by branch, as for consecution. A typical
    /// proof has hundreds of steps, but only a few of its cases need them.
    fn case(
        &mut self,
        outside: &Context<'_>,
        context: Context<'a>,
        goal: &Expr,
        step: &Step<Expr>,
        node: NodeId,
    ) -> Vec<ObligationIdx> {
        let program = self.program;
        let (mut around, mut assumed) = (outside.assumed(), context.assumed());
        let own = assumed.split_off(around.len());
        let is_box = |part: &Expr| matches!(part.kind, ExprKind::ActionBox(..));
        let is_action = |part: &Expr| expr::mentions_next(program, part) && before(program, part).is_none();
        let written = self.step(context, goal.clone(), step, node);
        if step.steps.is_empty() || !own.iter().any(is_action) || own.iter().any(is_box) {
            return written;
        }
        around.retain(|part| !is_action(part));
        let formula = expr::implies(&expr::and(around.into_iter().chain(own), goal.span), goal);
        let node = self.out.fresh_child(node, &segment(step), "proof step, split by action", step.span);
        let n_before = self.out.tree.obligations.len();
        let Some(split) = by_action(program, self.out, self.library, node, &formula) else { return written };
        self.as_guesses(n_before, Worth::Tentative);
        vec![self.either([("split", split.obligations), ("written", written)], goal, node)]
    }

    /// Adds the obligations that prove a goal by the proof of one step.
    fn step(
        &mut self,
        mut context: Context<'a>,
        goal: Expr,
        step: &Step<Expr>,
        node: NodeId,
    ) -> Vec<ObligationIdx> {
        let node = self.out.fresh_child(node, &segment(step), "proof step", step.span);
        if !step.steps.is_empty() {
            return self.proof(context, goal, &step.steps, node);
        }
        if let Some(principle) = induction::cited(self.program, &step.cited, &context.cited(&step.cited)) {
            let own = self.out.child(node, "induction", "premise of the induction rule", step.span);
            let proof = self.leaf(&context, &principle.premise, &step.cited, own);
            context.know(None, &principle.conclusion, &proof);
        }
        self.leaf(&context, &goal, &step.cited, node)
    }

    /// Applies `WITNESS e \in T` to a goal `\E x \in S : P(x)`, which gives `e \in S /\ P(e)`.
    fn with_witness(&self, said: &Expr, goal: &Expr) -> Option<Expr> {
        let ExprKind::In(witness, _) = &said.kind else { return None };
        let (placed, rest) = context::instance(self.program, goal, Quantifier::Exists, witness)?;
        Some(expr::and([placed, rest], goal.span))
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
fn excluded(sequent: &Expr, n_assumed: usize) -> Expr {
    match (&sequent.kind, n_assumed.checked_sub(1)) {
        (_, None) => expr::bool(false, sequent.span),
        (ExprKind::Quantifier(Quantifier::Forall, binders, body), Some(n_left)) => {
            expr::quantifier(Quantifier::Forall, binders.clone(), excluded(body, n_left))
        }
        (ExprKind::Implies(premise, conclusion), Some(n_left)) => {
            expr::implies(premise, &excluded(conclusion, n_left))
        }
        _ => sequent.clone(),
    }
}
