//! Focusing: a smaller verification condition (VC), for a goal on which E-matching exhausts its budget.
//!
//! It has only the hypotheses that are related to the goal, only the directions of definitions that
//! [`polarity`] finds useful, and linear forms of the [`uniqueness`] clauses. Every model of the original
//! extends to a model of the result, so if the result is unsatisfiable, the original is too.

mod polarity;
mod uniqueness;

use super::hypothesis_of;
use crate::vc::{Relevance, SymbolId, Term, Vc};

/// The focused form of a VC. Its hypotheses keep their labels, so an unsat core applies to the original.
pub fn focus(vc: &Vc) -> Vc {
    let mut focused = vc.filter_hypotheses(|it| it.tier == 0 || it.relevance <= Relevance::Related);
    polarity::drop_blocked_clauses(&mut focused);
    uniqueness::introduce_functions(&mut focused);
    focused
}

/// The symbol that the hypothesis with this label defines.
fn defined_symbol(vc: &Vc, label: &str) -> Option<SymbolId> {
    super::clauses::defined_symbol(vc, hypothesis_of(label))
}

/// The clauses of a hypothesis.
fn clauses_of(formula: &Term) -> &[Term] {
    if let Term::And(clauses) = formula { clauses } else { std::slice::from_ref(formula) }
}
