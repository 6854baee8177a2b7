//! Recognizes a recursive definition as a fold: it [traverses](super::traversal) one parameter, and joins a piece for
//! the current item to the result of its call, or to an accumulator.
//!
//! A fold of numbers is a [sum](super::sums), and one of sequences is a [selection](super::selections).

mod operation;

use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Comparison, Expr, ExprKind, LocalId, OperatorId, Quantifier, Time};

use super::traversal::Traversal;
use crate::expr;
use crate::program::Program;
use operation::Operation;

/// A definition whose value joins `base` and the pieces of all members of `set`, if that is finite and `guard` holds.
/// Numbers are added. Sequences are concatenated in the order of the set, which is then a range.
#[derive(Clone, Debug)]
pub(super) struct Fold {
    /// The parameters of the operator, followed by the argument if it is a function.
    pub(super) variables: Vec<LocalId>,
    pub(super) set: Expr,
    pub(super) guard: Expr,
    /// A further set that must be finite, because the fold is a function on all its subsets.
    pub(super) superset: Option<Expr>,
    /// The variable that stands for an element in the piece.
    pub(super) element: LocalId,
    pub(super) piece: Expr,
    pub(super) base: Expr,
}

/// Recognizes the definition of a recursive operator as a fold.
pub(super) fn recognize_fold(program: &Program, operator: OperatorId) -> Option<Fold> {
    let definition = &program.module.operators[operator];
    let (argument, body) = match &definition.body.kind {
        ExprKind::Function(binder, body) => (Some(binder), body),
        _ => (None, &definition.body),
    };
    Definition { program, operator, time: Time::Now, params: &definition.params, argument }.recognize(body)
}

/// Recognizes a fold in the post-state equation of an operator, in which next values are substituted.
pub(super) fn recognize_primed_fold(
    program: &Program,
    operator: OperatorId,
    equation: &Expr,
) -> Option<Fold> {
    // The equation of a function follows that of its domain, and binds the argument last.
    let (mut stated, mut last_binder) = (equation, None);
    loop {
        stated = match &stated.kind {
            ExprKind::Quantifier(Quantifier::Forall, binders, inner) => {
                last_binder = binders.last();
                inner
            }
            ExprKind::Implies(_, inner) => inner,
            ExprKind::And(parts) => parts.last()?,
            _ => break,
        };
    }
    let ExprKind::Equal(left, right) = &stated.kind else { return None };
    let name = |arg: &Expr| match arg.kind {
        ExprKind::Local(id) => Some(id),
        _ => None,
    };
    let (applied, binder) = match &left.kind {
        ExprKind::Index(function, argument) => {
            (function, Some(last_binder.filter(|binder| name(argument) == Some(binder.local))?))
        }
        _ => (left, None),
    };
    let ExprKind::Apply(id, args, Time::Next) = &applied.kind else { return None };
    let params: Vec<LocalId> = args.iter().map(name).collect::<Option<_>>().filter(|_| *id == operator)?;
    Definition { program, operator, time: Time::Next, params: &params, argument: binder }.recognize(right)
}

/// The left side of a recursive definition.
struct Definition<'a> {
    program: &'a Program,
    operator: OperatorId,
    time: Time,
    params: &'a [LocalId],
    /// The argument, if a function is defined.
    argument: Option<&'a Binder>,
}

impl Definition<'_> {
    fn variables(&self) -> Vec<LocalId> {
        self.params.iter().copied().chain(self.argument.map(|it| it.local)).collect()
    }

    fn recognize(&self, body: &Expr) -> Option<Fold> {
        let operations = Operation::of_sort(&body.sort)?;
        let body = unfold_all(self.program, body);
        let (is_done, base, step) = conditional_recursion(&body, self.operator)?;

        // A function is defined by recursion on its argument only.
        let first = if self.argument.is_some() { self.params.len() } else { 0 };
        self.variables()[first..].iter().find_map(|param| {
            operations.iter().find_map(|operation| self.fold_along(*param, *operation, &is_done, base, step))
        })
    }

    /// Matches `IF is_done THEN base ELSE step` as a fold that traverses `param`.
    fn fold_along(
        &self,
        param: LocalId,
        operation: Operation,
        is_done: &Expr,
        base: &Expr,
        step: &Expr,
    ) -> Option<Fold> {
        let program = self.program;
        let accumulator = match base.kind {
            ExprKind::Local(id) if id != param && self.argument.is_none() && self.changes(step, id) => {
                Some(id)
            }
            _ => None,
        };
        if accumulator.is_some() && operation != Operation::Add {
            return None;
        }

        let mut passed: Vec<Expr> = Vec::new();
        let added = operation.piece(program, step, &|part| self.recurs(part), &mut |call| {
            let (next, added) = self.read_call(call, param, operation, accumulator)?;
            passed.push(next);
            Some(added)
        })?;
        let next = passed.first().filter(|first| passed.iter().all(|it| is_alpha_equivalent(it, first)))?;
        let traversed = program.local_expr(param);
        let traversal = Traversal::of(program, &traversed, is_done, next)?;
        if !operation.keeps_order(traversal.direction) {
            return None;
        }

        let (element, piece) = traversal.at_any_element(program, &added, param)?;
        let base = traversal.at_end(program, base, param);

        // A call with other arguments need not terminate.
        let varies = |e: &Expr| self.recurs(e) || expr::mentions_free(e, param);
        let is_accumulated = |e: &Expr| accumulator.is_some_and(|id| expr::mentions_free(e, id));
        if self.recurs(&piece)
            || varies(&base)
            || self.recurs(is_done)
            || [&piece, is_done].into_iter().any(is_accumulated)
        {
            return None;
        }

        let (guard, superset) = match self.argument {
            Some(binder) => {
                traversal.guard_in(program, &traversed, &unfold_all(program, binder.domain.as_ref()?))?
            }
            None => (traversal.guard, None),
        };
        Some(Fold { variables: self.variables(), set: traversal.set, guard, superset, element, piece, base })
    }

    /// The value that a recursive call passes for `param`, and what it adds to the accumulator. All other
    /// variables must be passed unchanged.
    fn read_call(
        &self,
        call: &Expr,
        param: LocalId,
        operation: Operation,
        accumulator: Option<LocalId>,
    ) -> Option<(Expr, Expr)> {
        let (mut next, mut added) = (None, operation.neutral(call));
        for (variable, value) in self.arguments(call)? {
            let is_variable = |e: &Expr| matches!(e.kind, ExprKind::Local(id) if id == variable);
            if variable == param {
                next = Some(value);
            } else if Some(variable) == accumulator {
                let mentions = |part: &Expr| expr::mentions_free(part, variable);
                let of_leaf = &mut |rest: &Expr| is_variable(rest).then(|| operation.neutral(rest));
                added = operation.piece(self.program, &value, &mentions, of_leaf)?;
            } else if !is_variable(&value) {
                return None;
            }
        }
        Some((next?, added))
    }

    /// The value of each variable, if an expression is a recursive call.
    fn arguments(&self, call: &Expr) -> Option<Vec<(LocalId, Expr)>> {
        let (operator, args, time) = call_parts(call)?;
        let variables = self.variables();
        let is_call = (operator, time) == (self.operator, self.time) && args.len() == variables.len();
        is_call.then(|| variables.into_iter().zip(args).collect())
    }

    /// Whether some recursive call passes another value for a variable.
    fn changes(&self, body: &Expr, variable: LocalId) -> bool {
        let is_changed = |(own, value): &(LocalId, Expr)| {
            *own == variable && !matches!(value.kind, ExprKind::Local(id) if id == variable)
        };
        expr::any(body, &mut |part| self.arguments(part).is_some_and(|all| all.iter().any(is_changed)))
    }

    fn recurs(&self, e: &Expr) -> bool {
        expr::any(e, &mut |it| matches!(it.kind, ExprKind::Apply(id, ..) if id == self.operator))
    }
}

/// The stop condition, the base case and the step of `IF is_done THEN base ELSE step`, in either order.
pub(super) fn conditional_recursion(body: &Expr, operator: OperatorId) -> Option<(Expr, &Expr, &Expr)> {
    let ExprKind::If(condition, then, otherwise) = &body.kind else { return None };
    Some(if expr::any(then, &mut |it| matches!(it.kind, ExprKind::Apply(id, ..) if id == operator)) {
        (negated(condition), otherwise, then)
    } else {
        (condition.clone(), then, otherwise)
    })
}

/// The operator of `Op(a, b)` or `Op(a)[b]`, with all these arguments.
pub(crate) fn call_parts(call: &Expr) -> Option<(OperatorId, Vec<Expr>, Time)> {
    let (applied, argument) = match &call.kind {
        ExprKind::Index(function, argument) => (function, Some(argument)),
        _ => (call, None),
    };
    let ExprKind::Apply(operator, args, time) = &applied.kind else { return None };
    Some((*operator, args.iter().chain(argument).cloned().collect(), *time))
}

fn negated(condition: &Expr) -> Expr {
    let ExprKind::Compare(comparison, low, high) = &condition.kind else { return expr::not(condition) };
    let opposite = if *comparison == Comparison::Less { Comparison::LessEqual } else { Comparison::Less };
    expr::formula(ExprKind::Compare(opposite, high.clone(), low.clone()), condition.span)
}

/// Unfolds all operators in an expression that are not recursive.
pub(super) fn unfold_all(program: &Program, e: &Expr) -> Expr {
    let e = expr::map_children(e, &mut |child| unfold_all(program, child));
    match &e.kind {
        ExprKind::Apply(id, args, time) if !program.is_recursive(*id) => {
            unfold_all(program, &program.unfold(*id, args, *time))
        }
        _ => e,
    }
}
