//! A step that has no steps of its own: proved from what it cites, or else from all that is known.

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
    /// The obligations that prove a goal at once: as its proof is written, and if that fails, from all that is known.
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
        let own = self.out.child(node, "all", "from all that is known", goal.span);
        let from_all = self.obligations(self.library, &formula, (&hypotheses, Some(&hints)), own);
        vec![self.either([("cited", as_written), ("all", from_all)], goal, node)]
    }

    /// An obligation that stands for a goal with two proofs: that both fail is absurd if one does not. It uses the first,
    /// and the second once that is withdrawn.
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
        let either = self.out.obligation(node, "either", "in one of two ways", draft);
        self.out.tree.obligations[either].worth = Worth::Guess;
        either
    }

    /// The obligations that prove a goal from the facts that are cited, with the definitions that are.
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
        let own = self.out.child(node, "cited", "from what is cited", goal.span);
        self.obligations(&Library::default(), &formula, (&hypotheses, None), own)
    }

    /// The facts that are cited, as they are `read`: also at the sorts of the goal, and of the next state if it speaks of that.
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

    /// Spends no more than this on the obligations that were added last, and seeks no counterexample to them: that a step is
    /// false says nothing of its theorem, which has other ways.
    pub(super) fn as_guesses(&mut self, n_before: usize, worth: Worth) {
        let obligations = &mut self.out.tree.obligations;
        for idx in obligations.ids().skip(n_before).collect::<Vec<_>>() {
            let own = &mut obligations[idx];
            (own.claim, own.worth) = (None, own.worth.min(worth));
        }
    }
}

/// The facts and definitions of the module that have these names; of a definition, those inside it, too.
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
