//! The continuity lemma of a predicate that recurses over the natural numbers: `P(n) => P(n)'`.
//!
//! Sound by strong induction on `n`. The step may assume the lemma for smaller naturals. It shows that the
//! guard of the defining equation still holds in the next state, and that the body implies the primed body.

use lang::sort::Sort;
use lang::typed::{Binder, Comparison, Expr, ExprKind as K, OperatorId, Quantifier};

use super::super::facts::is_constant;
use crate::expr;
use crate::program::Program;

/// The lemma, and an action formula that implies it wherever the operator's equation holds.
pub(in crate::decompose) fn continuity_by_induction(
    program: &Program,
    operator: OperatorId,
) -> Option<(Expr, Expr)> {
    let recursion = program.recursion(operator)?;
    let equation = recursion.equations.last()?;
    let [measured] = recursion.measured[..] else { return None };
    let position = if recursion.is_function { equation.binders.len() - 1 } else { measured };
    let (number, span) = (program.local_expr(equation.binders[position].local), equation.left.span);
    if number.sort != Sort::Int || equation.left.sort != Sort::Bool {
        return None;
    }
    let compare = |comparison, low: &Expr, high: &Expr| {
        expr::formula(K::Compare(comparison, low.clone(), high.clone()), span)
    };
    let (binders, in_domains) = unbounded(program, &equation.binders);
    let is_natural = compare(Comparison::LessEqual, &Expr::new(K::Int(0), Sort::Int, span), &number);
    let guard = expr::and([is_natural, equation.guard.clone(), in_domains], span);
    let stays = expr::implies(
        &expr::and([guard.clone(), equation.left.clone()], span),
        &expr::prime(program, &equation.left),
    );

    // The parameters of a function's definition are the same in all of its calls.
    let changing = if recursion.is_function { &binders[position..] } else { &binders[..] };
    let copies: Vec<Binder> =
        changing.iter().map(|it| Binder { local: program.fresh_like(it.local), domain: None }).collect();
    let map =
        changing.iter().zip(&copies).map(|(old, new)| (old.local, program.local_expr(new.local))).collect();
    let is_smaller = compare(Comparison::Less, &expr::substitute(program, &number, &map), &number);
    let below = expr::implies(&is_smaller, &expr::substitute(program, &stays, &map));
    let hypothesis = expr::quantifier(Quantifier::Forall, copies, below);

    let goal = expr::and([expr::prime(program, &guard), preserved(program, &equation.right)], span);
    let step = expr::implies(&expr::and([guard, hypothesis], span), &goal);
    let close = |body| expr::quantifier(Quantifier::Forall, binders.clone(), body);
    Some((close(stays), close(step)))
}

/// The same variables without their domains, and the formula that they lie in those.
fn unbounded(program: &Program, binders: &[Binder]) -> (Vec<Binder>, Expr) {
    let is_member = |it: &Binder| Some(expr::is_in(&program.local_expr(it.local), it.domain.as_ref()?));
    let members = expr::and(binders.iter().filter_map(is_member), program.local(binders[0].local).span);
    (binders.iter().map(|it| Binder { local: it.local, domain: None }).collect(), members)
}

/// A formula that implies `P => P'`: the same disjunct and the same witnesses serve in both states.
fn preserved(program: &Program, formula: &Expr) -> Expr {
    let span = formula.span;
    let each = |items: &[Expr]| expr::and(items.iter().map(|item| preserved(program, item)), span);
    match &formula.kind {
        _ if is_constant(program, formula) => expr::bool(true, span),
        K::Or(items) => each(items),
        K::And(items) => expr::implies(formula, &each(items)),
        K::Implies(premise, conclusion) if is_constant(program, premise) => {
            expr::implies(premise, &preserved(program, conclusion))
        }
        K::If(condition, then, otherwise) if is_constant(program, condition) => {
            let arms = [(condition.clone(), then), (expr::not(condition), otherwise)];
            expr::and(arms.map(|(premise, arm)| expr::implies(&premise, &preserved(program, arm))), span)
        }
        K::Quantifier(Quantifier::Exists, binders, body) => {
            let (binders, in_domains) = unbounded(program, binders);
            let witnessed = expr::and([in_domains, body.clone()], span);
            expr::quantifier(Quantifier::Forall, binders, preserved(program, &witnessed))
        }
        _ => expr::implies(formula, &expr::prime(program, formula)),
    }
}
