//! Proves a proof step that has no substeps: first from its citations, and otherwise from the whole context.

use lang::steps::Cited;
use lang::typed::{Expr, Fact, Hints};

use super::ProofTranslator;
use super::context::ProofContext;
use super::masks::masked;
use crate::decompose::facts::{FactLibrary, is_constant};
use crate::decompose::implication::{Implication, implication_obligations_with_hints};
use crate::decompose::step_context::tier;
use crate::decompose::tree_builder::DraftObligation;
use crate::expr;
use crate::obligation::{Effort, Hypothesis, NodeId, ObligationIdx, ObligationKind, Source};
use crate::program::{Program, cited_name};
use crate::rewrite::rewrite_closed;

impl ProofTranslator<'_> {
    /// Adds the obligations that prove a goal directly, from its citations or else from all available facts.
    pub(super) fn prove_leaf(
        &mut self,
        context: &ProofContext<'_>,
        goal: &Expr,
        cited: &Cited,
        node: NodeId,
    ) -> Vec<ObligationIdx> {
        let cited = context.with_always_cited(cited);
        let as_written = self.prove_from_citations(context, goal, &cited, node);
        let (formula, mut hypotheses) = context.sequent(goal, &cited);
        hypotheses.extend(self.cited_facts(context, goal, &cited, &Expr::clone));
        let hints = resolve_citations(self.program, &cited, goal);
        let child = self.out.child(node, "all", "from all available facts", goal.span);
        let from_all = self.obligations(self.library, &formula, &hypotheses, Some(&hints), child);
        vec![self.add_either([("cited", as_written), ("all", from_all)], goal, node)]
    }

    /// Adds an obligation that is proved if either of two proofs succeeds.
    ///
    /// Its goal is `FALSE`, read as "both proofs are unsuccessful", and each proof supplies `FALSE` as a
    /// hypothesis that depends on the obligations of that proof. The first hypothesis has a higher relevance
    /// rank (a lower tier), so the second is used only after the first has been withdrawn.
    pub(super) fn add_either(
        &mut self,
        proofs: [(&str, Vec<ObligationIdx>); 2],
        goal: &Expr,
        node: NodeId,
    ) -> ObligationIdx {
        let absurd = expr::bool(false, goal.span);
        let to_hypothesis = |((label, proof), tier): ((&str, Vec<ObligationIdx>), u8)| {
            let sources = proof.into_iter().map(Source::Obligation).collect();
            Hypothesis { sources, tier, ..Hypothesis::local(label, absurd.clone()) }
        };
        let draft = DraftObligation {
            kind: ObligationKind::Implication,
            hypotheses: proofs.into_iter().zip([tier::NEAR, tier::FACTS]).map(to_hypothesis).collect(),
            goal: absurd,
            dependencies: Vec::new(),
            closed: None,
            span: goal.span,
            action: None,
            original: None,
        };
        let either = self.out.add_obligation(node, "either", "by either of two proofs", draft);
        self.out.tree.obligations[either].effort = Effort::Guess;
        either
    }

    /// Adds the obligations that prove a goal from the cited facts, with only the cited definitions unfolded.
    pub(super) fn prove_from_citations(
        &mut self,
        context: &ProofContext<'_>,
        goal: &Expr,
        cited: &Cited,
        node: NodeId,
    ) -> Vec<ObligationIdx> {
        let program = self.program;
        let read = |formula: &Expr| masked(program, formula, &cited.defs);
        let (formula, mut hypotheses) = (read(goal), context.cited_hypotheses(cited, &read));
        hypotheses.extend(self.cited_facts(context, goal, cited, &read));
        let child = self.out.child(node, "cited", "from the cited facts", goal.span);
        self.obligations(&FactLibrary::default(), &formula, &hypotheses, None, child)
    }

    /// Returns the cited facts as hypotheses, each transformed by `read`. Includes their instances at the
    /// sorts of the goal, and their primed forms if the goal is an action.
    fn cited_facts(
        &self,
        context: &ProofContext<'_>,
        goal: &Expr,
        cited: &Cited,
        read: &dyn Fn(&Expr) -> Expr,
    ) -> Vec<Hypothesis> {
        let program = self.program;
        let formulas: Vec<Expr> = std::iter::once(goal.clone()).chain(context.cited(cited)).collect();
        let formulas: Vec<Expr> =
            formulas.iter().map(|formula| masked(program, formula, &cited.defs)).collect();
        let is_of_step = expr::mentions_next(program, goal);
        let mut hypotheses = Vec::new();
        for index in self.library.facts() {
            let Fact { name, statement, .. } = &program.module.facts[index];
            if !cited.facts.contains(name) {
                continue;
            }
            let mut all = vec![statement.clone()];
            all.extend(self.generic.iter().flat_map(|generic| generic.instances(statement, &formulas)));
            if is_of_step && !is_constant(program, statement) && !expr::mentions_next(program, statement) {
                all.push(expr::prime(program, statement));
            }
            for (position, instance) in all.iter().enumerate() {
                let label = format!("premise.{name}.{}", position + 1);
                let instance = Hypothesis::premise(label, rewrite_closed(program, &read(instance)));
                hypotheses.push(Hypothesis { sources: vec![Source::Fact(index)], ..instance });
            }
        }
        hypotheses
    }

    fn obligations(
        &mut self,
        library: &FactLibrary,
        formula: &Expr,
        premises: &[Hypothesis],
        hints: Option<&Hints>,
        node: NodeId,
    ) -> Vec<ObligationIdx> {
        let (kind, before, n_before) =
            (ObligationKind::Implication, [].into(), self.out.tree.obligations.len());
        let obligations = implication_obligations_with_hints(
            self.program,
            self.out,
            library,
            self.index,
            node,
            Implication { formula, premises, kind: &kind, before: &before },
            hints,
        );
        self.limit_effort(n_before, Effort::Likely);
        obligations
    }

    /// Caps the budget of the obligations from index `n_before` on, and disables the counterexample search
    /// for them: a false proof step does not refute its theorem.
    pub(super) fn limit_effort(&mut self, n_before: usize, effort: Effort) {
        let obligations = &mut self.out.tree.obligations;
        for idx in obligations.ids().skip(n_before).collect::<Vec<_>>() {
            let obligation = &mut obligations[idx];
            (obligation.original, obligation.effort) = (None, obligation.effort.min(effort));
        }
    }
}

/// Resolves cited names to the facts and definitions of the module. Citing a definition includes its local
/// ones.
fn resolve_citations(program: &Program, cited: &Cited, goal: &Expr) -> Hints {
    let module = &program.module;
    let facts = (0..module.facts.len()).filter(|fact| cited.facts.contains(&module.facts[*fact].name));
    let is_cited = |name: &str| cited.defs.iter().any(|def| def == name);
    let defs = module.operators.ids().filter(|id| is_cited(cited_name(&module.operators[*id])));
    Hints {
        only: false,
        facts: facts.collect(),
        defs: defs.collect(),
        strategies: Vec::new(),
        span: goal.span,
    }
}
