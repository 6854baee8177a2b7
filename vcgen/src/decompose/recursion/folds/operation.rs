//! The operations with which a fold joins a piece to the result of its call.

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Arithmetic, Binder, Expr, ExprKind as K};

use crate::decompose::recursion::traversal::Direction;
use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Operation {
    /// `result + piece`, `piece + result` or `result - piece`.
    Add,
    /// `result \o piece` or `Append(result, item)`.
    Append,
    /// `piece \o result`.
    Prepend,
}

impl Operation {
    /// The operations that may give a value of this sort.
    pub(super) fn of_sort(sort: &Sort) -> Option<&'static [Self]> {
        match sort {
            Sort::Int => Some(&[Self::Add]),
            Sort::Function(index, _) if **index == Sort::Int => Some(&[Self::Append, Self::Prepend]),
            _ => None,
        }
    }

    /// Whether a traversal in this direction joins the pieces as if they were in increasing order.
    pub(super) fn keeps_order(self, direction: Option<Direction>) -> bool {
        match self {
            Self::Add => true,
            Self::Append => direction == Some(Direction::Down),
            Self::Prepend => direction == Some(Direction::Up),
        }
    }

    /// The piece that leaves a result unchanged.
    pub(super) fn neutral(self, result: &Expr) -> Expr {
        let kind = if self == Self::Add { K::Int(0) } else { K::Sequence(Vec::new()) };
        Expr::new(kind, result.sort.clone(), result.span)
    }

    /// What an expression joins to an unknown value, which must occur once in each of its cases. `has_unknown` finds
    /// the parts that have it, and `of_leaf` gives the answer for a part that is neither a join nor a conditional.
    pub(super) fn piece(
        self,
        program: &Program,
        e: &Expr,
        has_unknown: &dyn Fn(&Expr) -> bool,
        of_leaf: &mut dyn FnMut(&Expr) -> Option<Expr>,
    ) -> Option<Expr> {
        let mut piece_of = |part: &Expr| self.piece(program, part, has_unknown, of_leaf);
        let kind = match &e.kind {
            K::If(condition, then, otherwise) if !has_unknown(condition) => {
                K::If(condition.clone(), piece_of(then)?, piece_of(otherwise)?)
            }
            K::Arithmetic(operation @ (Arithmetic::Add | Arithmetic::Subtract), left, right) => {
                let (open, fixed) = if has_unknown(left) { (left, right) } else { (right, left) };
                let is_subtracted = *operation == Arithmetic::Subtract;
                if has_unknown(fixed) || is_subtracted && !has_unknown(left) {
                    return None;
                }

                let rest = piece_of(open)?;
                if matches!(rest.kind, K::Int(0)) && !is_subtracted {
                    return Some(fixed.clone());
                }
                K::Arithmetic(*operation, rest, fixed.clone())
            }
            K::Function(..) => {
                let (front, back) = as_append(program, e).or_else(|| as_concatenation(program, e))?;
                let (open, fixed) = if self == Self::Append { (front, back) } else { (back, front) };
                let is_only_piece = matches!(&piece_of(&open)?.kind, K::Sequence(items) if items.is_empty());
                return (is_only_piece && !has_unknown(&fixed)).then_some(fixed);
            }
            _ => return of_leaf(e),
        };
        Some(Expr::new(kind, e.sort.clone(), e.span))
    }
}

/// `s` and `<<item>>`, if a function is the unfolded `Append(s, item)`.
fn as_append(program: &Program, e: &Expr) -> Option<(Expr, Expr)> {
    let (item, old) = cases(e)?;
    let K::Index(front, _) = &old.kind else { return None };

    let last = expr::plus(&expr::length(front), 1);
    let value = |at: &Expr| K::If(expr::equal(at, &last), item.clone(), expr::item_at(front, at, &item.sort));
    let back = Expr::new(K::Sequence(vec![item.clone()]), e.sort.clone(), e.span);
    is_sequence_of(program, e, &last, &value).then(|| (front.clone(), back))
}

/// `s` and `t`, if a function is the unfolded `s \o t`.
fn as_concatenation(program: &Program, e: &Expr) -> Option<(Expr, Expr)> {
    let (first, second) = cases(e)?;
    let (K::Index(front, _), K::Index(back, _)) = (&first.kind, &second.kind) else { return None };

    let middle = expr::length(front);
    let value = |at: &Expr| {
        let is_in_front = expr::at_most(at, &middle);
        let later = expr::arithmetic(Arithmetic::Subtract, at, &middle);
        K::If(is_in_front, expr::item_at(front, at, &first.sort), expr::item_at(back, &later, &first.sort))
    };
    let last = expr::arithmetic(Arithmetic::Add, &middle, &expr::length(back));
    is_sequence_of(program, e, &last, &value).then(|| (front.clone(), back.clone()))
}

/// `a` and `b` of `[i \in S |-> IF c THEN a ELSE b]`.
fn cases(function: &Expr) -> Option<(&Expr, &Expr)> {
    let K::Function(_, value) = &function.kind else { return None };
    let K::If(_, then, otherwise) = &value.kind else { return None };
    Some((then, otherwise))
}

/// Whether an expression is `[i \in 1..last |-> value(i)]`, for a new variable `i`.
fn is_sequence_of(program: &Program, e: &Expr, last: &Expr, value: &dyn Fn(&Expr) -> K) -> bool {
    let Sort::Function(_, item) = &e.sort else { return false };
    let local = program.fresh("i", Sort::Int, e.span);
    let binder = Binder { local, domain: Some(expr::range(&expr::number(1, e.span), last)) };
    let value = Expr::new(value(&program.local_expr(local)), (**item).clone(), e.span);

    let expected = Expr::new(K::Function(binder, value), e.sort.clone(), e.span);
    is_alpha_equivalent(&rewrite_closed(program, e), &rewrite_closed(program, &expected))
}
