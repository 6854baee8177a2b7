//! Recognizes formulas that differ only in how `\E` and `\/` are nested, such as two spellings of `Next`.
//!
//! Sound in untyped TLA+, whether or not the disjuncts are well defined: `\E` distributes over `\/`, and
//! quantifiers commute if no domain mentions the variable of another.

use std::collections::BTreeSet;

use lang::typed::alpha::{Key, key};
use lang::typed::{Binder, Expr, ExprKind, LocalId, Quantifier};

use crate::expr;
use crate::program::Program;

/// Whether a formula is `A <=> B`, and both sides have the same disjuncts under the same quantifiers.
pub(crate) fn is_respelling(program: &Program, formula: &Expr) -> bool {
    let ExprKind::Iff(left, right) = &formula.kind else { return false };
    let [left, right] = [left, right].map(|side| {
        let mut found = BTreeSet::new();
        collect_disjuncts(program, side, &[], &mut found);
        found
    });
    left == right
}

/// Collects the key of each disjunct, quantified over the enclosing binders in the order of their first use.
fn collect_disjuncts(program: &Program, formula: &Expr, outer: &[Binder], into: &mut BTreeSet<Key>) {
    // Unfolding a definition twice can bind the same variable again; such a quantifier stays in its disjunct.
    let is_independent = |binder: &Binder| {
        outer.iter().all(|it| {
            it.local != binder.local
                && !binder.domain.as_ref().is_some_and(|domain| expr::mentions_free(domain, it.local))
                && !it.domain.as_ref().is_some_and(|domain| expr::mentions_free(domain, binder.local))
        })
    };
    match &formula.kind {
        ExprKind::Or(items) => items.iter().for_each(|item| collect_disjuncts(program, item, outer, into)),
        ExprKind::Quantifier(Quantifier::Exists, binders, body) if binders.iter().all(is_independent) => {
            collect_disjuncts(program, body, &[outer, binders].concat(), into);
        }
        ExprKind::Apply(operator, args, time) if !program.is_opaque(*operator) => {
            collect_disjuncts(program, &program.unfold(*operator, args, *time), outer, into);
        }
        _ => {
            let mut uses = Vec::new();
            collect_locals(formula, &mut uses);
            let mut binders = outer.to_vec();
            binders.sort_by_key(|binder| uses.iter().position(|local| *local == binder.local));
            into.insert(key(&expr::quantifier(Quantifier::Exists, binders, formula.clone())));
        }
    }
}

fn collect_locals(formula: &Expr, into: &mut Vec<LocalId>) {
    if let ExprKind::Local(local) = formula.kind {
        into.push(local);
    }
    formula.for_each_child(&mut |child| collect_locals(child, into));
}
