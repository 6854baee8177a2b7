//! Claims that say of a recursive operator what its definition says: `Sum[n] = IF n = 0 THEN 0 ELSE n + Sum[n - 1]`.
//!
//! Whoever writes for a proof system states one for each such definition, and a solver is at a loss where both sides of an
//! equation hold the same quantifiers. Sound: the claim is an instance of the operator's equation, whose guard is known.

use std::collections::BTreeMap;

use lang::typed::{Expr, ExprKind, LocalId, Time};

use crate::alpha::alike;
use crate::expr;
use crate::obligation::Source;
use crate::program::Program;
use crate::rewrite::{Known, rewrite};

/// An instance of the equation of a recursive operator.
pub(crate) struct Unfolding {
    /// Where it holds.
    pub(crate) guard: Expr,
    /// The equation of which it is one.
    pub(crate) equation: Expr,
    /// What it rests on.
    pub(crate) sources: Vec<Source>,
}

/// The instance that a formula is where this is known, if it is one.
pub(crate) fn unfolding(program: &Program, known: &Known, formula: &Expr) -> Option<Unfolding> {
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
        let is_side = |part: &Expr, side: &Expr| alike(&rewrite(program, known, &instance(part)), side);
        let sets = equation.binders.iter().zip(values);
        let placed =
            sets.filter_map(|(binder, value)| Some(expr::is_in(value, &instance(binder.domain.as_ref()?))));
        let guard = expr::and(placed.chain([instance(&equation.guard)]), formula.span);
        (is_side(&equation.left, call) && is_side(&equation.right, value)).then(|| Unfolding {
            guard,
            equation: read(&expr::for_all(&equation.binders, stated)),
            sources: recursion.sources.clone(),
        })
    };
    of(&left, &right).or_else(|| of(&right, &left))
}
