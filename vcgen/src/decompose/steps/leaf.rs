//! Proves a proof step that has no substeps: first from its citations, and otherwise from the whole context.

use lang::steps::Cited;
use lang::typed::{Expr, Fact, Hints};

use super::Reader;
use super::context::Context;
use super::masks::masked;
use crate::decompose::facts::{Library, is_constant};
use crate::decompose::implication::by_leaves_citing;
use crate::decompose::output::Draft;
use crate::decompose::step::tier;
use crate::expr;
use crate::obligation::{Hypothesis, NodeId, ObligationIdx, ObligationKind, Source, Worth};
use crate::program::{Program, written_name};
use crate::rewrite::rewrite_closed;

impl Reader<'_> {
    /// Adds the obligations that prove a goal directly, from its citations or else from all available facts.
    pub(super) fn leaf(
        &mut self,
        context: &Context<'_>,
        goal: &Expr,
        cited: &Cited,
        node: NodeId,
    ) -> Vec<ObligationIdx> {
        let cited = context.with_standing(cited);
        let as_written = self.as_written(context, goal, &cited, node);
        let (formula, mut hypotheses) = context.sequent(goal, &cited);
        hypotheses.extend(self.facts(context, goal, &cited, &Expr::clone));
        let hints = hints(self.program, &cited, goal);
        let own = self.out.child(node, "all", "from all available facts", goal.span);
        let from_all = self.obligations(self.library, &formula, (&hypotheses, Some(&hints)), own);
        vec![self.either([("cited", as_written), ("all", from_all)], goal, node)]
    }

    /// Adds an obligation that is proved if either of two proofs succeeds.
    ///
    /// Its goal is `FALSE`, read as "both proofs are unsuccessful", and each proof supplies `FALSE` as a
    /// hypothesis that depends on the obligations of that proof. The first hypothesis is in a nearer tier, so
    /// the second is used only after the first has been withdrawn.
    pub(super) fn either(
        &mut self,
        ways: [(&str, Vec<ObligationIdx>); 2],
        goal: &Expr,
        node: NodeId,
    ) -> ObligationIdx {
        let absurd = expr::bool(false, goal.span);
        let way = |((label, proof), tier): ((&str, Vec<ObligationIdx>), u8)| {
            let sources = proof.into_iter().map(Source::Obligation).collect();
            Hypothesis { sources, tier, ..Hypothesis::near(label, absurd.clone()) }
        };
        let draft = Draft {
            kind: ObligationKind::Implication,
            hypotheses: ways.into_iter().zip([tier::NEAR, tier::FACTS]).map(way).collect(),
            goal: absurd,
            rests_on: Vec::new(),
            closed: None,
            span: goal.span,
            action: None,
            claim: None,
        };
        let either = self.out.obligation(node, "either", "by either of two proofs", draft);
        self.out.tree.obligations[either].worth = Worth::Guess;
        either
    }

    /// Adds the obligations that prove a goal from the cited facts, with only the cited definitions unfolded.
    pub(super) fn as_written(
        &mut self,
        context: &Context<'_>,
        goal: &Expr,
        cited: &Cited,
        node: NodeId,
    ) -> Vec<ObligationIdx> {
        let program = self.program;
        let read = |formula: &Expr| masked(program, formula, &cited.defs);
        let (formula, mut hypotheses) = (read(goal), context.as_read(cited, &read));
        hypotheses.extend(self.facts(context, goal, cited, &read));
        let own = self.out.child(node, "cited", "from the cited facts", goal.span);
        self.obligations(&Library::default(), &formula, (&hypotheses, None), own)
    }

    /// Returns the cited facts as hypotheses, each transformed by `read`. Includes their instances at the
    /// sorts of the goal, and their primed forms if the goal is an action.
    fn facts(
        &self,
        context: &Context<'_>,
        goal: &Expr,
        cited: &Cited,
        read: &dyn Fn(&Expr) -> Expr,
    ) -> Vec<Hypothesis> {
        let program = self.program;
        let spoken: Vec<Expr> = std::iter::once(goal.clone()).chain(context.cited(cited)).collect();
        let spoken: Vec<Expr> = spoken.iter().map(|formula| masked(program, formula, &cited.defs)).collect();
        let is_of_step = expr::mentions_next(program, goal);
        let mut hypotheses = Vec::new();
        for index in self.library.facts() {
            let Fact { name, statement, .. } = &program.module.facts[index];
            if !cited.facts.contains(name) {
                continue;
            }
            let mut all = vec![statement.clone()];
            all.extend(self.generic.iter().flat_map(|generic| generic.instances(statement, &spoken)));
            if is_of_step && !is_constant(program, statement) && !expr::mentions_next(program, statement) {
                all.push(expr::prime(program, statement));
            }
            for (position, said) in all.iter().enumerate() {
                let label = format!("premise.{name}.{}", position + 1);
                let said = Hypothesis::near(label, rewrite_closed(program, &read(said)));
                hypotheses.push(Hypothesis { sources: vec![Source::Fact(index)], ..said });
            }
        }
        hypotheses
    }

    fn obligations(
        &mut self,
        library: &Library,
        formula: &Expr,
        from: (&[Hypothesis], Option<&Hints>),
        node: NodeId,
    ) -> Vec<ObligationIdx> {
        let (kind, before, n_before) =
            (ObligationKind::Implication, [].into(), self.out.tree.obligations.len());
        let obligations = by_leaves_citing(
            self.program,
            self.out,
            library,
            self.index,
            node,
            formula,
            from,
            &kind,
            &before,
        );
        self.as_guesses(n_before, Worth::Likely);
        obligations
    }

    /// Caps the budget of the obligations from index `n_before` on, and disables the counterexample search
    /// for them: a false proof step does not refute its theorem.
    pub(super) fn as_guesses(&mut self, n_before: usize, worth: Worth) {
        let obligations = &mut self.out.tree.obligations;
        for idx in obligations.ids().skip(n_before).collect::<Vec<_>>() {
            let own = &mut obligations[idx];
            (own.claim, own.worth) = (None, own.worth.min(worth));
        }
    }
}

/// Resolves cited names to the facts and definitions of the module. Citing a definition includes its local
/// ones.
fn hints(program: &Program, cited: &Cited, goal: &Expr) -> Hints {
    let module = &program.module;
    let facts = (0..module.facts.len()).filter(|fact| cited.facts.contains(&module.facts[*fact].name));
    let is_cited = |name: &str| cited.defs.iter().any(|def| def == name);
    let defs = module.operators.ids().filter(|id| is_cited(written_name(&module.operators[*id])));
    Hints {
        only: false,
        facts: facts.collect(),
        defs: defs.collect(),
        strategies: Vec::new(),
        span: goal.span,
    }
}
