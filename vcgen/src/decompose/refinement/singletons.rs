//! Suggests a lemma for an abstract action that sets a variable to a singleton, `chosen' = {v}`: that the set
//! which the refinement substitutes for it has at most one member.
//!
//! A solver derives this from the invariants far more easily in one state than inside a step. The lemma is
//! proved from the earlier invariants, and then holds before and after each step like them.

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Expr, ExprKind, Quantifier};

use super::subscript_components;
use crate::action::branches;
use crate::decompose::AbstractAction;
use crate::expr;
use crate::program::Program;

/// The conjunction of these lemmas, if there are any.
pub(in crate::decompose) fn at_most_one_member(
    program: &Program,
    simulated: &[AbstractAction],
) -> Option<Expr> {
    let mut lemmas = Vec::new();
    for AbstractAction { binders, action, subscript } in simulated {
        let guards: Vec<Expr> = branches(program, action).into_iter().flat_map(|it| it.guards).collect();
        for set in subscript_components(program, subscript) {
            let Sort::Set(element) = &set.sort else { continue };
            let after = expr::prime(program, &set);
            let mut is_singleton = |node: &Expr| {
                matches!(&node.kind, ExprKind::Equal(left, right) if is_alpha_equivalent(left, &after)
                    && matches!(&right.kind, ExprKind::SetEnum(items) if items.len() == 1))
            };
            if guards.iter().any(|guard| expr::any(guard, &mut is_singleton)) {
                let locals = ["a", "b"].map(|name| program.fresh(name, (**element).clone(), set.span));
                let same = expr::equal(&program.local_expr(locals[0]), &program.local_expr(locals[1]));
                let members = locals.map(|local| Binder { local, domain: Some(set.clone()) });
                lemmas
                    .push(expr::for_all(binders, expr::quantifier(Quantifier::Forall, members.into(), same)));
            }
        }
    }
    let span = lemmas.first()?.span;
    Some(expr::and(lemmas, span))
}
