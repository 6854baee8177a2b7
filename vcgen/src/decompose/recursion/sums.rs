//! The normal form of recursive sums and counts: a base value, plus a summand for each element of a finite set.
//!
//! A [fold](super::folds) of numbers has this form. Addition is commutative and associative, so the order of its
//! traversal does not matter.

use std::collections::BTreeMap;

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Comparison, Expr, ExprKind, LocalId, OperatorId, Time};

use super::folds::{Fold, recognize_primed_fold};
use crate::expr;
use crate::program::Program;
use crate::rewrite::{Known, rewrite, rewrite_closed};

/// The value `base + summand(x1) + summand(x2) + ...` over the members of `set`, if that is finite and `guard` holds.
#[derive(Clone, Debug)]
pub(crate) struct Sum {
    pub(crate) set: Expr,
    pub(crate) guard: Expr,
    /// A further set that must be finite, because the sum is a function on all its subsets.
    pub(crate) superset: Option<Expr>,
    /// The variable that stands for an element in the summand.
    pub(crate) element: LocalId,
    pub(crate) summand: Expr,
    pub(crate) base: Expr,
}

/// A recursive definition whose value is a sum, or a sequence whose length is one.
#[derive(Clone, Debug)]
pub(crate) struct SumDefinition {
    /// The parameters of the operator, followed by the argument if it is a function.
    variables: Vec<LocalId>,
    /// Whether the expressions are unprimed, so that they must be primed for a primed application.
    is_unprimed: bool,
    sum: Sum,
}

/// Recognizes a sum in the post-state equation of an operator, in which next values are substituted.
pub(crate) fn recognize_primed_sum(
    program: &Program,
    operator: OperatorId,
    equation: &Expr,
) -> Option<SumDefinition> {
    let sum = SumDefinition::of(&recognize_primed_fold(program, operator, equation)?)?;
    Some(SumDefinition { is_unprimed: false, ..sum })
}

impl Sum {
    /// The sum of `summand` over a set, with nothing else added.
    pub(crate) fn plain(set: &Expr, element: LocalId, summand: Expr) -> Self {
        let guard = expr::bool(true, set.span);
        Self { set: set.clone(), guard, superset: None, element, summand, base: expr::number(0, set.span) }
    }
}

impl SumDefinition {
    /// The value of a fold, if that adds numbers.
    pub(super) fn of(fold: &Fold) -> Option<Self> {
        (fold.piece.sort == Sort::Int)
            .then(|| Self::with_summand(fold, fold.piece.clone(), fold.base.clone()))
    }

    /// A sum over the elements that a fold visits.
    pub(super) fn with_summand(fold: &Fold, summand: Expr, base: Expr) -> Self {
        let Fold { variables, set, guard, superset, element, .. } = fold.clone();
        Self { variables, is_unprimed: true, sum: Sum { set, guard, superset, element, summand, base } }
    }

    /// Whether it traverses a set. Unfolding such a definition only chooses arbitrary members.
    pub(crate) fn is_over_set(&self) -> bool {
        matches!(self.sum.set.kind, ExprKind::Local(_))
    }

    /// The sum for a call of the operator, or of the function that it defines.
    pub(crate) fn instantiate(&self, program: &Program, args: &[Expr], time: Time) -> Option<Sum> {
        if args.len() != self.variables.len() {
            return None;
        }
        let map: BTreeMap<LocalId, Expr> = self.variables.iter().copied().zip(args.iter().cloned()).collect();
        let here_under = |known: &Known, part: &Expr| {
            let is_next = self.is_unprimed && time == Time::Next;
            let part = if is_next { expr::prime(program, part) } else { part.clone() };
            rewrite(program, known, &expr::substitute(program, &part, &map))
        };
        let here = |part: &Expr| here_under(&Known::default(), part);

        let Sum { set, guard, superset, element, summand, base } = &self.sum;
        let set = match set.kind {
            ExprKind::Local(param) => map.get(&param)?.clone(),
            _ => without_clamp(here(set)),
        };

        // Only the summands of members count, and membership reduces `[x \in S |-> e][y]`.
        let mut of_member = Known::default();
        of_member.assume(&rewrite_closed(program, &expr::is_in(&program.local_expr(*element), &set)));
        Some(Sum {
            set,
            guard: here(guard),
            superset: superset.as_ref().map(here),
            element: *element,
            summand: here_under(&of_member, summand),
            base: here(base),
        })
    }
}

/// `1..n` for `1..(IF 0 =< n THEN n ELSE 0)`, the indices of a constructed sequence. Both are empty if `n < 0`.
fn without_clamp(set: Expr) -> Expr {
    if let ExprKind::Range(low, high) = &set.kind
        && let (ExprKind::Int(1), ExprKind::If(condition, length, none)) = (&low.kind, &high.kind)
        && let ExprKind::Compare(Comparison::LessEqual, least, tested) = &condition.kind
        && matches!((&least.kind, &none.kind), (ExprKind::Int(0), ExprKind::Int(0)))
        && is_alpha_equivalent(tested, length)
    {
        return expr::range(low, length);
    }
    set
}
