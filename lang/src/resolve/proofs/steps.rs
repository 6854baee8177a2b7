//! Elaborates the steps of one level of a structured proof.
//!
//! Sound: each step is a rule of natural deduction. Its assumptions are claims of its own proof only, and later steps get
//! the implication. `SUFFICES` is an assertion whose two proofs have changed places. A variable is new, so no earlier claim
//! mentions it.

use super::Context;
use crate::ast::{self, ProofStepKind};
use crate::resolve::Resolver;
use crate::resolve::prime::error;
use crate::resolve::sequent::Sequent;
use crate::resolved::proofs::{Basis, ClaimId, LeafId};
use crate::resolved::{Expr, ExprKind};
use crate::source::Span;
use crate::typed::{Quantifier, Time};

/// A level of a proof, up to some step.
pub(super) struct Level {
    pub(super) context: Context,
    pub(super) goal: Expr,
    /// The claims without which the goal does not imply the one before it.
    pub(super) required: Vec<ClaimId>,
    /// The last `SUFFICES`, which the remaining steps prove.
    sufficient: Option<ClaimId>,
    /// The leaf of the level's first goal.
    result: Option<LeafId>,
}

impl<'a> Resolver<'a> {
    /// Returns the leaf on which the goal rests, unless `QED` is missing.
    pub(super) fn elaborate_steps(
        &mut self,
        context: Context,
        steps: &'a [ast::ProofStep],
        goal: &Expr,
    ) -> Option<LeafId> {
        let mut level =
            Level { context, goal: goal.clone(), required: Vec::new(), sufficient: None, result: None };
        let n_outer = self.at.len();
        for step in steps {
            let is_last = matches!(step.kind, ProofStepKind::Qed);
            let suffix = if is_last && step.name.text.ends_with('>') { "QED" } else { "" };
            level.context.path.push(format!("{}{suffix}", step.name.text));
            level.context.steps.push(step.name.text.clone());
            self.step(&mut level, step);
            level.context.path.pop();
        }
        self.at.truncate(n_outer);
        level.result
    }

    fn step(&mut self, level: &mut Level, step: &'a ast::ProofStep) {
        match &step.kind {
            ProofStepKind::Assert(statement) => self.assertion(level, step, statement),
            ProofStepKind::Suffices(statement) => self.suffices(level, step, statement),
            ProofStepKind::Case(case) => self.case_step(level, step, case),
            ProofStepKind::Pick { bounds, body } => self.pick(level, step, bounds, body),
            ProofStepKind::Have(premise) => self.have(level, premise),
            ProofStepKind::Take(bounds) => self.take(level, bounds, step.span),
            ProofStepKind::Witness(all) => all.iter().for_each(|it| self.witness(level, it)),
            ProofStepKind::Define(definitions) => self.define_step(level, definitions),
            ProofStepKind::Use(used) => self.cite(&mut level.context, &used.citations, used.hide),
            ProofStepKind::Qed => {
                let leaf =
                    self.elaborate_proof(level.context.clone(), &step.proof, &level.goal, step.name.span);
                self.close_goal(level, leaf);
            }
        }
    }

    /// Records the leaf on which the current goal rests.
    fn close_goal(&mut self, level: &mut Level, leaf: LeafId) {
        self.out.proofs.leaves[leaf].required.append(&mut level.required);
        match level.sufficient.take() {
            Some(claim) => self.out.proofs.claims[claim].basis = Basis::Proved(leaf),
            None => level.result = level.result.or(Some(leaf)),
        }
    }

    fn assertion(&mut self, level: &mut Level, step: &'a ast::ProofStep, statement: &'a ast::Statement) {
        let (mark, mut inner) = (self.scope.enter(), level.context.clone());
        let sequent = self.statement(statement);
        self.name_parts(&step.name, statement, &sequent);
        self.assume_premises(&mut inner, &sequent, Some(&step.name));
        let leaf = self.elaborate_proof(inner, &step.proof, &sequent.goal, heading(step, statement.span()));
        if statement.formula().is_none() {
            self.scope.leave(mark);
        }

        let id = self.claim(&mut level.context, Some(&step.name), &sequent.formula, Basis::Proved(leaf));
        self.set_operators(id, &sequent);

        // In a chain of equations, `@` is the last right side.
        if let Some(ast::ExprKind::Infix { right, .. }) = statement.formula().map(|it| &*it.kind) {
            let right = self.expr(right);
            self.at.push(right);
        }
    }

    fn suffices(&mut self, level: &mut Level, step: &'a ast::ProofStep, statement: &'a ast::Statement) {
        // The statement is resolved last, because its variables are not in scope in its own proof.
        let mut inner = level.context.clone();
        let id = self.claim(&mut inner, None, &error(statement.span()), Basis::Missing);
        let leaf = self.elaborate_proof(inner, &step.proof, &level.goal, heading(step, statement.span()));
        self.close_goal(level, leaf);

        let sequent = self.statement(statement);
        self.out.proofs.claims[id].formula = self.detached(&sequent.formula);
        self.set_operators(id, &sequent);
        self.name_parts(&step.name, statement, &sequent);
        self.assume_premises(&mut level.context, &sequent, Some(&step.name));
        (level.goal, level.sufficient) = (sequent.goal, Some(id));
    }

    fn case_step(&mut self, level: &mut Level, step: &'a ast::ProofStep, written: &'a ast::Expr) {
        let (case, mut inner) = (self.expr(written), level.context.clone());
        self.claim(&mut inner, Some(&step.name), &case, Basis::Assumed);
        let leaf = self.elaborate_proof(inner, &step.proof, &level.goal, heading(step, written.span));

        let formula = self.make(ExprKind::Implies(case, level.goal.clone()), written.span);
        self.claim(&mut level.context, Some(&step.name), &formula, Basis::Proved(leaf));
    }

    fn pick(
        &mut self,
        level: &mut Level,
        step: &'a ast::ProofStep,
        bounds: &'a [ast::Bound],
        body: &'a ast::Expr,
    ) {
        let (mark, span) = (self.scope.enter(), heading(step, body.span));
        let exists = ExprKind::Quantifier(Quantifier::Exists, self.bounds(bounds), self.expr(body));
        let exists = self.make(exists, span);
        self.scope.leave(mark);
        let basis = Basis::Picked(self.elaborate_proof(level.context.clone(), &step.proof, &exists, span));

        for binder in self.bounds(bounds) {
            let variable = self.make(ExprKind::Local(binder.local, Time::Now), span);
            if let Some(domain) = binder.domain {
                let membership = self.make(ExprKind::In(variable, domain), span);
                self.bound(&mut level.context, &membership, basis);
            }
        }
        let body = self.expr(body);
        self.claim(&mut level.context, Some(&step.name), &body, basis);
    }

    /// The definitions of a proof are expanded until a `HIDE`.
    fn define_step(&mut self, level: &mut Level, definitions: &'a [ast::Unit]) {
        let pending = self.placeholders();
        for unit in definitions {
            self.let_definition(unit);
            level.context.usable.defs.extend(self.make_opaque(unit));
        }
        self.all_defined(&pending);
    }

    /// Lets expressions mention a step as `<1>2`, and the parts of its `ASSUME` as `<1>2!1` and so on.
    fn name_parts(&mut self, name: &ast::Name, statement: &'a ast::Statement, sequent: &Sequent) {
        match statement {
            _ if name.text.ends_with('>') => {}
            ast::Statement::Formula(written) => {
                let meaning = self.named_formula(name, &sequent.formula, Some(written));
                self.scope.shadow(&name.text, meaning);
            }
            ast::Statement::AssumeProve(ast::AssumeProve { assumptions, goal, .. }) => {
                let formulas = assumptions
                    .iter()
                    .map(|it| if let ast::Assumption::Formula(it) = it { Some(it) } else { None });
                for (number, written) in (1..).zip(formulas.chain([Some(goal)])) {
                    let Some(formula) = written.map(|it| self.expr(it)) else { continue };
                    let meaning = self.named_formula(name, &formula, written);
                    self.scope.shadow(&format!("{}!{number}", name.text), meaning);
                }
            }
        }
    }
}

/// A step without its proof.
fn heading(step: &ast::ProofStep, statement: Span) -> Span {
    step.name.span.to(statement)
}
