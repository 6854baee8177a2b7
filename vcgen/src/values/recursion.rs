//! A call of a recursive operator has a value where its recursion ends: `F(-1)` of an `F` that counts down to 0 is no
//! number, as far as anybody knows.

use std::collections::BTreeSet;

use lang::typed::{Expr, ExprKind, Time};

use crate::alpha::alike;
use crate::expr;
use crate::obligation::{ObligationIdx, Source};
use crate::program::Program;

/// What a call of a recursive operator needs: arguments for which its equation holds, and that there is such an equation.
/// The second is no formula; `F(x) = F(x)` stands for it, which [`terminations`] looks for. A recursive function needs
/// neither, since nothing is known to lie in its domain without them.
pub(super) fn needs(program: &Program, call: &Expr) -> Vec<Expr> {
    let ExprKind::Apply(operator, args, time) = &call.kind else { return Vec::new() };
    if !program.is_recursive(*operator) {
        return Vec::new();
    }
    // Without a measure it is known to end nowhere.
    let Some(recursion) = program.recursion(*operator) else { return vec![expr::bool(false, call.span)] };
    let Some(equation) = recursion.equations.first().filter(|_| !recursion.is_function) else {
        return Vec::new();
    };
    let guard =
        if *time == Time::Next { expr::prime(program, &equation.guard) } else { equation.guard.clone() };
    let map = equation.binders.iter().map(|binder| binder.local).zip(args.iter().cloned()).collect();
    vec![expr::substitute(program, &guard, &map), expr::equal(call, call)]
}

/// The obligations that the recursions end whose values are needed.
pub(crate) fn terminations(program: &Program, needs: &[Expr]) -> BTreeSet<ObligationIdx> {
    let sources = needs.iter().filter_map(|mut need| {
        while let ExprKind::Quantifier(_, _, inner) | ExprKind::Implies(_, inner) = &need.kind {
            need = inner;
        }
        let (ExprKind::Equal(call, same) | ExprKind::Iff(call, same)) = &need.kind else { return None };
        let ExprKind::Apply(operator, ..) = call.kind else { return None };
        Some(&program.recursion(operator).filter(|_| alike(call, same))?.sources)
    });
    sources
        .flatten()
        .filter_map(|source| if let Source::Obligation(own) = source { Some(*own) } else { None })
        .collect()
}
