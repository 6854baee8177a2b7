//! Collects atoms for inference from weakest preconditions.
//!
//! The goal of a consecution obligation is a conjunct after the step, with the next values substituted and rewritten.
//! So it is a part of the weakest precondition of that conjunct, which some invariant must imply. The grammar of
//! inference generates its simple atoms anyway, but not its quantified formulas.

use std::collections::BTreeSet;

use lang::typed::{Expr, ExprKind, Form};
use vcgen::expr;
use vcgen::obligation::ObligationKind;

use crate::search::Search;
use crate::search::inductive::Target;

/// The size of the largest atom, in nodes.
const MAX_NODES: u32 = 50;

impl Search<'_, '_> {
    /// The quantified formulas in the failed steps of the last derivation of a target's goal that the step has
    /// changed.
    pub(super) fn precondition_atoms(&self, target: &Target) -> Vec<Expr> {
        let program = &self.pool.decomposition.program;
        let mut stated = Vec::new();
        for conjunct in &target.subject.conjuncts {
            expr::any(&conjunct.formula, &mut |part| {
                stated.extend(matches!(part.kind, ExprKind::Quantifier(..)).then(|| part.clone()));
                false
            });
        }
        let stated: BTreeSet<String> = stated.iter().map(|it| vcgen::print::formula(program, it)).collect();

        let mut atoms = Vec::new();
        for idx in self.pool.latest(target.goal).into_iter().flat_map(|id| self.failed_obligations(id)) {
            let obligation = &self.pool.decomposition.tree.obligations[idx];
            if matches!(obligation.kind, ObligationKind::Consecution { .. }) && obligation.undefined.is_none()
            {
                add_quantified(&obligation.goal, &mut atoms);
            }
        }

        atoms.retain(|atom| {
            atom.has(Form::State)
                && atom.n_nodes() <= MAX_NODES
                && !expr::mentions_next(program, atom)
                && !stated.contains(&vcgen::print::formula(program, atom))
        });
        atoms
    }
}

/// Adds the outermost quantified formulas in a formula.
fn add_quantified(formula: &Expr, into: &mut Vec<Expr>) {
    if let ExprKind::Quantifier(..) = formula.kind {
        into.push(formula.clone());
    } else if formula.binders().is_empty() {
        formula.for_each_child(&mut |child| add_quantified(child, into));
    }
}
