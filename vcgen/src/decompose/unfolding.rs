//! Recognizes goals that restate a recursive definition, such as
//! `Sum[n] = IF n = 0 THEN 0 ELSE n + Sum[n - 1]`.
//!
//! TLAPS proofs typically have such a lemma for each recursive definition, and solvers struggle when both
//! sides of an equation contain the same quantifiers.
//!
//! Sound: the goal is an instance of the operator's equation, and the caller establishes the guard of that
//! instance.

use std::collections::BTreeMap;

use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Expr, ExprKind, LocalId, Time};

use crate::expr;
use crate::obligation::Source;
use crate::program::Program;
use crate::rewrite::{Known, rewrite};

/// An instance of the equation of a recursive operator.
pub(crate) struct Unfolding {
    /// The condition under which the instance holds.
    pub(crate) guard: Expr,
    /// The general equation.
    pub(crate) equation: Expr,
    /// The termination obligations on which the equation depends.
    pub(crate) sources: Vec<Source>,
}

/// Matches a formula against the equation of a recursive operator, up to rewriting in the context `known`.
pub(crate) fn match_recursive_equation(
    program: &Program,
    known: &Known,
    formula: &Expr,
) -> Option<Unfolding> {
    let (ExprKind::Equal(left, right) | ExprKind::Iff(left, right)) = &formula.kind else { return None };
    let (left, right) = (rewrite(program, known, left), rewrite(program, known, right));
    let of = |call: &Expr, value: &Expr| {
        let (applied, at) =
            if let ExprKind::Index(of, at) = &call.kind { (of, Some(at)) } else { (call, None) };
        let ExprKind::Apply(operator, args, time) = &applied.kind else { return None };
        let recursion = program.recursion(*operator).filter(|known| known.is_function == at.is_some())?;
        let equation = recursion.equations.last()?;
        let values: Vec<&Expr> = args.iter().chain(at).collect();
        let names = equation.binders.iter().map(|binder| binder.local);
        let map: BTreeMap<LocalId, Expr> = names.zip(values.iter().copied().cloned()).collect();
        let read = |part: &Expr| if *time == Time::Next { expr::prime(program, part) } else { part.clone() };
        let instance = |part: &Expr| expr::substitute(program, &read(part), &map);
        let stated = expr::implies(&equation.guard, &expr::equal(&equation.left, &equation.right));
        let is_side =
            |part: &Expr, side: &Expr| is_alpha_equivalent(&rewrite(program, known, &instance(part)), side);
        let sets = equation.binders.iter().zip(values);
        let memberships =
            sets.filter_map(|(binder, value)| Some(expr::is_in(value, &instance(binder.domain.as_ref()?))));
        let guard = expr::and(memberships.chain([instance(&equation.guard)]), formula.span);
        (is_side(&equation.left, call) && is_side(&equation.right, value)).then(|| Unfolding {
            guard,
            equation: read(&expr::for_all(&equation.binders, stated)),
            sources: recursion.sources.clone(),
        })
    };
    of(&left, &right).or_else(|| of(&right, &left))
}
