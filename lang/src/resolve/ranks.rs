//! The hint `BY Rank(e)`, which suggests a term to the search for a liveness proof.
//!
//! The term becomes a definition that the proof cites, so that it gets sorts like any unused definition.

use indexmap::IndexMap;

use super::Resolver;
use super::scope::Meaning;
use crate::ast;
use crate::resolved::{DefId, Expr, ExprKind};
use crate::typed::{Quantifier, RANK_HINT};

impl<'a> Resolver<'a> {
    /// Defines `\A x \in S : e = e` for each `Rank(e)` that a proof cites, where `x` stands for the variables
    /// that the theorem's `ASSUME` declares. These must be in scope.
    pub(super) fn define_ranks(&mut self, proof: &'a ast::Proof, statement: &Expr) -> Vec<DefId> {
        let ast::ProofKind::By(citations) = &proof.kind else { return Vec::new() };
        let mut defs = Vec::new();
        for cited in &citations.facts {
            if let ast::Cited::Expr(cited) = cited
                && let ast::ExprKind::Apply { operator, args } = cited.kind.as_ref()
                && let ("Rank", [term]) = (operator.text.as_str(), args.as_slice())
                && matches!(self.scope.get("Rank").map(|it| &it.meaning), Some(Meaning::Pragma { .. }))
            {
                let (inner, term) = (self.out.defs.len(), self.expr(term));
                let body = self.make(ExprKind::Equal(term.clone(), term), cited.span);
                let body = self.under_quantifiers_of(statement, body);
                let body = self.substitute(&body, &IndexMap::new());
                if let Meaning::Def { id, .. } =
                    self.define(RANK_HINT.to_owned(), Vec::new(), body, cited.span, inner, None)
                {
                    defs.push(id);
                }
            }
        }
        defs
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "`ASSUME` gives only quantifiers and implications")]
    fn under_quantifiers_of(&mut self, statement: &Expr, body: Expr) -> Expr {
        match &statement.kind {
            ExprKind::Quantifier(Quantifier::Forall, binders, inner) => {
                let body = self.under_quantifiers_of(inner, body);
                self.make(ExprKind::Quantifier(Quantifier::Forall, binders.clone(), body), statement.span)
            }
            ExprKind::Implies(_, conclusion) => self.under_quantifiers_of(conclusion, body),
            _ => body,
        }
    }
}
