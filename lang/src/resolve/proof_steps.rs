//! Resolves the steps of structured proofs, for the theorems whose steps were requested.
//!
//! Invariant: no error is reported for a step. A faulty step is ignored, just as when steps are not
//! requested.

use super::Resolver;
use crate::ast::{self, ProofStepKind as Written};
use crate::ids::Id;
use crate::print;
use crate::resolved::{DefId, Expr, ExprKind};
use crate::source::Span;
use crate::steps::{Cited, Step, StepKind};
use crate::typed::Quantifier;

impl<'a> Resolver<'a> {
    /// Resolves the steps of a theorem's proof; the variables of its `ASSUME` must be in scope.
    pub(super) fn steps_of(&mut self, theorem: &'a ast::Theorem, statement: &Expr) -> Vec<Step<Expr>> {
        let (n_errors, n_defs) = (self.errors.len(), self.out.defs.len());
        let mark = self.scope.enter();
        if let Some(name) = &theorem.name {
            self.name_parts(name, &theorem.statement, statement);
        }
        let steps = if let ast::ProofKind::By(citations) = &theorem.proof.kind {
            self.expand_by(citations, theorem.proof.span)
        } else {
            self.steps(&theorem.proof)
        };
        self.scope.leave(mark);
        self.errors.truncate(n_errors);
        self.out.of_steps.extend((n_defs..self.out.defs.len()).map(DefId::from_index));
        steps
    }

    fn steps(&mut self, proof: &'a ast::Proof) -> Vec<Step<Expr>> {
        let written = match &proof.kind {
            ast::ProofKind::Structured(written) => written,
            ast::ProofKind::By(citations) if formulas(citations).next().is_some() => {
                return self.expand_by(citations, proof.span);
            }
            ast::ProofKind::By(_)
            | ast::ProofKind::None
            | ast::ProofKind::Obvious
            | ast::ProofKind::Omitted => {
                return Vec::new();
            }
        };
        let mark = self.scope.enter();
        let mut steps = Vec::new();
        for step in written {
            self.step(step, &mut steps);
        }
        self.scope.leave(mark);
        steps
    }

    /// Expands a `BY` into one step for each formula that it cites and one for the goal, all with its
    /// citations.
    fn expand_by(&mut self, citations: &'a ast::Citations, span: Span) -> Vec<Step<Expr>> {
        let mut parts: Vec<_> = formulas(citations)
            .map(|cited_formula| (StepKind::Assert(0), self.expr(cited_formula)))
            .collect();
        parts.push((StepKind::Qed, self.true_expr(span)));
        let step = |(kind, formula)| Step {
            name: "<by>".to_owned(),
            kind,
            formula,
            cited: cited(citations),
            steps: Vec::new(),
            span,
        };
        parts.into_iter().map(step).collect()
    }

    /// Resolves a step and appends it to `into`. The variables that it introduces stay in scope for later
    /// steps.
    fn step(&mut self, written: &'a ast::ProofStep, into: &mut Vec<Step<Expr>>) {
        let span = written.span;
        let mut add = |kind, formula, citations: Option<&ast::Citations>, steps| {
            let cited = citations.map(cited).unwrap_or_default();
            into.push(Step { name: written.name.text.clone(), kind, formula, cited, steps, span });
        };
        let by = if let ast::ProofKind::By(citations) = &written.proof.kind { Some(citations) } else { None };
        match &written.kind {
            Written::Assert(statement) => {
                let mark = self.scope.enter();
                let (formula, n_assumed) = self.statement(statement);
                let steps = self.steps(&written.proof);
                self.scope.leave(mark);
                add(StepKind::Assert(n_assumed), formula, by, steps);
            }
            Written::Suffices(statement) => {
                let steps = self.steps(&written.proof);
                let (formula, n_assumed) = self.statement(statement);
                add(StepKind::Suffices(n_assumed), formula, by, steps);
            }
            Written::Case(case) => add(StepKind::Case, self.expr(case), by, self.steps(&written.proof)),
            Written::Have(premise) => add(StepKind::Have, self.expr(premise), None, Vec::new()),
            Written::Take(bounds) => {
                let kind =
                    ExprKind::Quantifier(Quantifier::Forall, self.bounds(bounds), self.true_expr(span));
                add(StepKind::Take, self.make(kind, span), None, Vec::new());
            }
            Written::Witness(witnesses) => {
                for witness in witnesses {
                    add(StepKind::Witness, self.witness(witness), None, Vec::new());
                }
            }
            Written::Pick { bounds, body } => {
                let steps = self.steps(&written.proof);
                let kind = ExprKind::Quantifier(Quantifier::Exists, self.bounds(bounds), self.expr(body));
                add(StepKind::Pick, self.make(kind, span), by, steps);
            }
            Written::Define(definitions) => {
                let pending = self.placeholders();
                for unit in definitions {
                    self.let_definition(unit);
                }
                self.all_defined(&pending);
            }
            Written::Use(used) if used.hide => {}
            Written::Use(used) => add(StepKind::Use, self.true_expr(span), Some(&used.citations), Vec::new()),
            Written::Qed => add(StepKind::Qed, self.true_expr(span), by, self.steps(&written.proof)),
        }
    }

    /// Allows steps to refer to subexpressions of their theorem, as in `Name!2`.
    fn name_parts(&mut self, name: &ast::Name, written: &'a ast::Statement, statement: &Expr) {
        let ast::Statement::Formula(formula) = written else { return };
        let (inner, bound) = (self.out.defs.len(), self.scope.bound().clone());
        let meaning = self.define(name.text.clone(), Vec::new(), statement.clone(), name.span, inner, None);
        self.record_source(&meaning, &[], formula, bound);
        self.scope.shadow(&name.text, meaning);
    }

    /// Normalizes a witness: `e \in S` is unchanged, and a bare `e` becomes `e \in {e}`.
    fn witness(&mut self, written: &'a ast::Expr) -> Expr {
        let witness = self.expr(written);
        if matches!(witness.kind, ExprKind::In(..)) {
            return witness;
        }
        let singleton = self.make(ExprKind::SetEnum(vec![witness.clone()]), written.span);
        self.make(ExprKind::In(witness, singleton), written.span)
    }

    fn true_expr(&mut self, span: Span) -> Expr {
        self.make(ExprKind::Bool(true), span)
    }
}

/// The cited items that are formulas, as opposed to names of facts or back ends.
fn formulas(citations: &ast::Citations) -> impl Iterator<Item = &ast::Expr> {
    use ast::ExprKind::{Apply, Name, Path};
    citations.facts.iter().filter_map(|cited| match cited {
        ast::Cited::Expr(cited) if !matches!(*cited.kind, Name(_) | Apply { .. } | Path(_)) => Some(cited),
        ast::Cited::Expr(_) | ast::Cited::Module(_) => None,
    })
}

fn cited(citations: &ast::Citations) -> Cited {
    let names = |all: &[ast::Cited]| {
        let name = |cited: &ast::Cited| match cited {
            ast::Cited::Expr(cited) => Some(print::expr(cited)),
            ast::Cited::Module(_) => None,
        };
        all.iter().filter_map(name).collect()
    };
    Cited { facts: names(&citations.facts), defs: names(&citations.defs) }
}
