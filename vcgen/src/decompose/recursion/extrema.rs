//! Describes a recursive maximum or minimum by the same [traversal](Traversal) as a sum: it bounds the base value and
//! the key of each element, and equals one of them.
//!
//! The description is only a guess, which [`super::postconditions`] has the solver prove.

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Comparison, Expr, ExprKind as K, OperatorId};

use super::folds::{call_parts, conditional_recursion, unfold_all};
use super::traversal::Traversal;
use crate::expr;
use crate::program::{Equation, Program};

/// What the result of a definition is, if that seems to keep the greater or the lesser of two numbers in each step.
pub(super) fn describe_extremum(
    program: &Program,
    operator: OperatorId,
    equation: &Equation,
) -> Option<Expr> {
    let written = &program.module.operators[operator].body;
    let body = unfold_all(program, if let K::Function(_, value) = &written.kind { value } else { written });
    let (is_done, base, step) = conditional_recursion(&body, operator)?;
    let (operands, is_maximum) = find(step, selection_of_two)?;
    let passed = find(step, |e| {
        let (_, args, _) = call_parts(e).filter(|(callee, ..)| *callee == operator)?;
        (args.len() == equation.binders.len()).then_some(args)
    })?;

    equation.binders.iter().zip(&passed).find_map(|(binder, next)| {
        let traversal = Traversal::of(program, &program.local_expr(binder.local), &is_done, next)?;
        let (element, key) = operands.iter().find_map(|operand| {
            let is_result =
                expr::any(operand, &mut |it| matches!(it.kind, K::Apply(id, ..) if id == operator));
            let (element, key) = traversal.at_any_element(program, operand, binder.local)?;
            (!is_result && expr::mentions_free(&key, element)).then_some((element, key))
        })?;

        let base = traversal.at_end(program, base, binder.local);
        let (result, span) = (&equation.left, equation.left.span);
        let is_within = |number: &Expr| {
            let (low, high) = if is_maximum { (number, result) } else { (result, number) };
            expr::formula(K::Compare(Comparison::LessEqual, low.clone(), high.clone()), span)
        };

        let any = Binder { local: element, domain: Some(traversal.set.clone()) };
        let is_attained = [expr::equal(result, &base), expr::exists(any.clone(), expr::equal(result, &key))];
        let parts = [is_within(&base), expr::for_all(&[any], is_within(&key)), expr::or(is_attained, span)];
        Some(expr::implies(&traversal.guard, &expr::and(parts, span)))
    })
}

/// The first result of `matcher` for a part of an expression.
fn find<T>(e: &Expr, matcher: impl Fn(&Expr) -> Option<T>) -> Option<T> {
    let mut found = None;
    expr::any(e, &mut |part| {
        found = matcher(part);
        found.is_some()
    });
    found
}

/// The operands of `IF a < b THEN b ELSE a` or the like, and whether it selects the greater.
fn selection_of_two(e: &Expr) -> Option<([Expr; 2], bool)> {
    let K::If(condition, then, otherwise) = &e.kind else { return None };
    let K::Compare(_, low, high) = &condition.kind else { return None };
    let selects = |first, second| is_alpha_equivalent(then, first) && is_alpha_equivalent(otherwise, second);

    let is_maximum = selects(high, low);
    (e.sort == Sort::Int && (is_maximum || selects(low, high)))
        .then(|| ([low.clone(), high.clone()], is_maximum))
}
