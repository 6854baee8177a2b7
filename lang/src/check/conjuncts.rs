//! Splits assumptions into conjuncts, so that only the conjuncts that are ill sorted or unsupported are
//! dropped.
//!
//! Invariant: the conjunction of the parts is equivalent to the assumption.

#![allow(clippy::wildcard_enum_match_arm, reason = "few forms are conjunctions")]

use super::{mark_dependencies, mark_mentioned};
use crate::ids::Id;
use crate::resolved::{Expr, ExprKind, Fact, Level, Module};
use crate::typed::{DroppedConjunct, Quantifier};

/// Definitions can double the number of conjuncts at each level; beyond this number they are not unfolded.
const MAX_CONJUNCTS: usize = 64;

/// The conjuncts of a formula, through definitions without parameters, `\A` and the conclusion of `=>`.
pub(super) fn split(module: &Module, formula: &Expr) -> Vec<Expr> {
    let mut n_unfoldings_left = MAX_CONJUNCTS;
    split_within(module, formula, &mut n_unfoldings_left)
}

fn split_within(module: &Module, formula: &Expr, n_unfoldings_left: &mut usize) -> Vec<Expr> {
    let wrap = |part: Expr, kind: &dyn Fn(Expr) -> ExprKind| {
        let span = part.span;
        Expr::new(kind(part), formula.level, span)
    };
    let parts: Vec<Expr> = match &formula.kind {
        ExprKind::And(items) => {
            items.iter().flat_map(|item| split_within(module, item, n_unfoldings_left)).collect()
        }
        ExprKind::Apply(def, args, _)
            if args.is_empty()
                && formula.level == Level::Constant
                && !module.defs[*def].recursive
                && *n_unfoldings_left > 0 =>
        {
            *n_unfoldings_left -= 1;
            split_within(module, &module.defs[*def].body, n_unfoldings_left)
        }
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            split_within(module, body, n_unfoldings_left)
                .into_iter()
                .map(|part| {
                    wrap(part, &|part| ExprKind::Quantifier(Quantifier::Forall, binders.clone(), part))
                })
                .collect()
        }
        ExprKind::Implies(premise, conclusion) => split_within(module, conclusion, n_unfoldings_left)
            .into_iter()
            .map(|part| wrap(part, &|part| ExprKind::Implies(premise.clone(), part)))
            .collect(),
        _ => Vec::new(),
    };
    if parts.len() > 1 { parts } else { vec![formula.clone()] }
}

/// The conjunction of some conjuncts of `whole`; there is at least one.
pub(super) fn join(whole: &Expr, parts: &[Expr]) -> Expr {
    match parts {
        [only] => only.clone(),
        _ => Expr::new(ExprKind::And(parts.to_vec()), whole.level, whole.span),
    }
}

/// Describes a dropped conjunct of the assumption `fact`.
pub(super) fn describe_dropped(module: &Module, fact: &Fact, conjunct: &Expr) -> DroppedConjunct {
    let mut reached = vec![false; module.defs.len()];
    mark_mentioned(conjunct, &mut reached);
    mark_dependencies(module, &mut reached);
    let bodies = module.defs.iter_enumerated().filter(|(def, _)| reached[def.index()]);
    let mut pending: Vec<&Expr> = bodies.map(|(_, def)| &def.body).chain([conjunct]).collect();
    let mut constants = std::collections::BTreeSet::new();
    while let Some(expr) = pending.pop() {
        match &expr.kind {
            ExprKind::Constant(id, _) => {
                constants.insert(*id);
            }
            // Its operands were dropped, so it may mention any constant that was declared before it.
            ExprKind::Unsupported(_) => {
                let declared = module.constants.iter_enumerated().filter(|(_, constant)| {
                    let at = constant.name.span;
                    if at.file == expr.span.file { at.start < expr.span.start } else { fact.root }
                });
                constants.extend(declared.map(|(id, _)| id));
            }
            _ => {}
        }
        expr.kind.for_each_child(|child| pending.push(child));
    }
    DroppedConjunct { fact: fact.name.clone(), constants, span: conjunct.span }
}
