//! Assumptions that a `CHOOSE` over constants has a witness, as in
//! `Index == CHOOSE f \in [Node -> 1..N] : IsInjective(f)`. TLC would have stopped if the model had none, so
//! authors do not state them.

use lang::typed::walk::visit_reachable;
use lang::typed::{Binder, Expr, ExprKind, Quantifier, build, mentions_variables, walk};

use crate::assumptions::{CandidateGenerator, GeneralizedConstant, Strength};
use crate::sizes::statements;

impl CandidateGenerator<'_> {
    /// Proposes `\E x \in S : P` for each `CHOOSE x \in S : P` that depends on nothing but constants and the
    /// arguments of enclosing functions.
    pub(super) fn witnesses(&mut self, constants: &[GeneralizedConstant<'_>]) {
        let module = &*self.module;
        let mut formulas = Vec::new();
        visit_reachable(module, statements(module), |e| formulas.extend(witness_formula(e)));
        formulas
            .retain(|formula| walk::free_locals(formula).is_empty() && !mentions_variables(module, formula));
        for formula in formulas {
            if let Some(about) = self.first_constant(&formula, constants) {
                self.propose(Strength::Relations, about, formula);
            }
        }
    }
}

/// The formula that a `CHOOSE`, or each value of a function whose body is one, has a witness.
fn witness_formula(e: &Expr) -> Option<Expr> {
    let quantified = |quantifier, binder: &Binder, body| {
        binder.domain.is_some().then(|| build::quantifier(quantifier, vec![binder.clone()], body))
    };
    if let ExprKind::Function(binder, body) = &e.kind {
        return quantified(Quantifier::Forall, binder, witness_formula(body)?);
    }
    let ExprKind::Choose(binder, body) = &e.kind else { return None };
    // The assumption that a set is not empty covers `CHOOSE x \in S : TRUE`.
    quantified(Quantifier::Exists, binder, body.clone()).filter(|_| !build::is_bool(body, true))
}
