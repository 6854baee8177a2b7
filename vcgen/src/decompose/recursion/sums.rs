//! The normal form of recursive sums and counts: a base value, plus a summand for each element of a finite set.
//!
//! A recursion has this form if it [traverses](super::traversal) one parameter, and adds a term for the current item either
//! to the result of its call or to an accumulator. Addition is commutative and associative, so the order of the
//! traversal does not matter.

use std::collections::BTreeMap;

use lang::sort::Sort;
use lang::typed::{Arithmetic, Binder, Comparison, Expr, ExprKind, LocalId, OperatorId, Quantifier, Time};

use super::traversal::Traversal;
use crate::alpha::is_alpha_equivalent;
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
    pub(super) variables: Vec<LocalId>,
    /// Whether the expressions are unprimed, so that they must be primed for a primed application.
    pub(super) is_unprimed: bool,
    pub(super) sum: Sum,
}

/// Recognizes the definition of a recursive operator as a sum.
pub(crate) fn recognize_sum(program: &Program, operator: OperatorId) -> Option<SumDefinition> {
    let definition = &program.module.operators[operator];
    let (argument, body) = match &definition.body.kind {
        ExprKind::Function(binder, body) => (Some(binder), body),
        _ => (None, &definition.body),
    };
    Definition { program, operator, time: Time::Now, params: &definition.params, argument }.recognize(body)
}

/// Recognizes a sum in the post-state equation of an operator, in which next values are substituted.
pub(crate) fn recognize_primed_sum(
    program: &Program,
    operator: OperatorId,
    equation: &Expr,
) -> Option<SumDefinition> {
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

    fn recognize(&self, body: &Expr) -> Option<SumDefinition> {
        if body.sort != Sort::Int {
            return None;
        }
        let body = unfold_all(self.program, body);
        let (is_done, base, step) = conditional_recursion(&body, self.operator)?;

        // A function is defined by recursion on its argument only.
        let variables = self.variables();
        let first = if self.argument.is_some() { self.params.len() } else { 0 };
        let sum = variables[first..].iter().find_map(|param| self.sum_along(*param, &is_done, base, step))?;
        Some(SumDefinition { variables, is_unprimed: self.time == Time::Now, sum })
    }

    /// Matches `IF is_done THEN base ELSE step` as a sum that traverses `param`.
    fn sum_along(&self, param: LocalId, is_done: &Expr, base: &Expr, step: &Expr) -> Option<Sum> {
        let (program, span) = (self.program, step.span);
        let accumulator = match base.kind {
            ExprKind::Local(id) if id != param && self.argument.is_none() && self.changes(step, id) => {
                Some(id)
            }
            _ => None,
        };

        let mut passed: Vec<Expr> = Vec::new();
        let added = difference(step, &|part| self.recurs(part), &mut |call| {
            let (next, added) = self.read_call(call, param, accumulator)?;
            passed.push(next);
            Some(added)
        })?;
        let next = passed.first().filter(|first| passed.iter().all(|it| is_alpha_equivalent(it, first)))?;
        let traversed = program.local_expr(param);
        let traversal = Traversal::of(program, &traversed, is_done, next)?;

        let (element, summand) = traversal.at_any_element(program, &added, param)?;
        let base = traversal.at_end(program, base, param);

        // A call with other arguments need not terminate.
        let varies = |e: &Expr| self.recurs(e) || expr::mentions_free(e, param);
        let is_accumulated = |e: &Expr| accumulator.is_some_and(|id| expr::mentions_free(e, id));
        if self.recurs(&summand)
            || varies(&base)
            || self.recurs(is_done)
            || [&summand, is_done].into_iter().any(is_accumulated)
        {
            return None;
        }

        let (stays, superset) = match self.argument {
            Some(binder) => {
                traversal.stays_in(program, &traversed, &unfold_all(program, binder.domain.as_ref()?))?
            }
            None => (expr::bool(true, span), None),
        };
        Some(Sum {
            set: traversal.set,
            guard: expr::and([traversal.guard, stays], span),
            superset,
            element,
            summand,
            base,
        })
    }

    /// The value that a recursive call passes for `param`, and what it adds to the accumulator. All other
    /// variables must be passed unchanged.
    fn read_call(&self, call: &Expr, param: LocalId, accumulator: Option<LocalId>) -> Option<(Expr, Expr)> {
        let (mut next, mut added) = (None, zero(call));
        for (variable, value) in self.arguments(call)? {
            let is_variable = |e: &Expr| matches!(e.kind, ExprKind::Local(id) if id == variable);
            if variable == param {
                next = Some(value);
            } else if Some(variable) == accumulator {
                let mentions = |part: &Expr| expr::mentions_free(part, variable);
                added = difference(&value, &mentions, &mut |rest| is_variable(rest).then(|| zero(rest)))?;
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

/// What an expression adds to an unknown number, which must occur once in each of its cases. `has_unknown` finds the
/// parts that have it, and `of_leaf` gives the answer for a part that is neither a sum nor a conditional.
fn difference(
    e: &Expr,
    has_unknown: &dyn Fn(&Expr) -> bool,
    of_leaf: &mut dyn FnMut(&Expr) -> Option<Expr>,
) -> Option<Expr> {
    let kind = match &e.kind {
        ExprKind::Arithmetic(operation @ (Arithmetic::Add | Arithmetic::Subtract), left, right) => {
            let (open, fixed) = if has_unknown(left) { (left, right) } else { (right, left) };
            let is_subtracted = *operation == Arithmetic::Subtract;
            if has_unknown(fixed) || is_subtracted && !has_unknown(left) {
                return None;
            }

            let rest = difference(open, has_unknown, of_leaf)?;
            if matches!(rest.kind, ExprKind::Int(0)) && !is_subtracted {
                return Some(fixed.clone());
            }
            ExprKind::Arithmetic(*operation, rest, fixed.clone())
        }
        ExprKind::If(condition, then, otherwise) if !has_unknown(condition) => ExprKind::If(
            condition.clone(),
            difference(then, has_unknown, of_leaf)?,
            difference(otherwise, has_unknown, of_leaf)?,
        ),
        _ => return of_leaf(e),
    };
    Some(Expr::new(kind, Sort::Int, e.span))
}

fn zero(at: &Expr) -> Expr {
    Expr::new(ExprKind::Int(0), Sort::Int, at.span)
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

impl Sum {
    /// The sum of `summand` over a set, with nothing else added.
    pub(crate) fn plain(set: &Expr, element: LocalId, summand: Expr) -> Self {
        let guard = expr::bool(true, set.span);
        Self { set: set.clone(), guard, superset: None, element, summand, base: zero(set) }
    }
}

impl SumDefinition {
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
