//! The names in theorems and their proofs.

use std::mem::discriminant;

use lang::ast::{
    AssumeProve, Assumption, Citations, Cited, Proof, ProofKind, ProofStep, ProofStepKind, Statement, Theorem,
};

use super::{Indexer, Shape};

impl Indexer<'_> {
    pub(super) fn theorem(&mut self, theorem: &Theorem, is_local: bool) {
        theorem.name.iter().for_each(|name| self.declare(name, |it| it.is_local = is_local));
        if !self.scope.is_standard {
            self.scoped(|this| {
                this.statement(&theorem.statement);
                this.proof(&theorem.proof);
            });
        }
    }

    /// Visits a statement, and leaves its `NEW` names bound.
    fn statement(&mut self, statement: &Statement) {
        match statement {
            Statement::Formula(formula) => self.expression(formula),
            Statement::AssumeProve(sequent) => self.sequent(sequent),
        }
    }

    fn sequent(&mut self, sequent: &AssumeProve) {
        for assumption in &sequent.assumptions {
            match assumption {
                Assumption::Formula(formula) => self.expression(formula),
                Assumption::Sequent(inner) => self.scoped(|this| this.sequent(inner)),
                Assumption::New { name, domain, .. } => {
                    if let Some(domain) = domain {
                        self.expression(domain);
                    }
                    self.bind([name]);
                }
            }
        }
        self.expression(&sequent.goal);
    }

    fn proof(&mut self, proof: &Proof) {
        match &proof.kind {
            ProofKind::None | ProofKind::Obvious | ProofKind::Omitted => {}
            ProofKind::By(citations) => self.citations(citations),
            ProofKind::Structured(steps) => self.scoped(|this| steps.iter().for_each(|it| this.step(it))),
        }
        self.index.shape.push(Shape::End);
    }

    fn step(&mut self, step: &ProofStep) {
        self.index.shape.push(Shape::Step(discriminant(&step.kind)));
        self.bind([&step.name]);
        // The names of an assertion belong to its own proof, and those of other steps to the later steps.
        self.scoped(|this| {
            if let ProofStepKind::Assert(statement) = &step.kind {
                this.statement(statement);
            }
            this.proof(&step.proof);
        });
        match &step.kind {
            ProofStepKind::Assert(_) | ProofStepKind::Qed => {}
            ProofStepKind::Suffices(statement) => self.statement(statement),
            ProofStepKind::Case(formula) | ProofStepKind::Have(formula) => self.expression(formula),
            ProofStepKind::Take(bounds) => self.bounds(bounds),
            ProofStepKind::Witness(values) => values.iter().for_each(|it| self.expression(it)),
            ProofStepKind::Pick { bounds, body } => self.binder(bounds, body),
            ProofStepKind::Define(units) => self.units(units),
            ProofStepKind::Use(used) => self.citations(&used.citations),
        }
    }

    pub(super) fn citations(&mut self, citations: &Citations) {
        for cited in citations.facts.iter().chain(&citations.defs) {
            match cited {
                Cited::Expr(expr) => self.expression(expr),
                Cited::Module(name) => _ = self.names_of(name),
            }
        }
    }
}
