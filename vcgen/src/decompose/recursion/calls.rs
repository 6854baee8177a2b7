//! Finds the recursive calls in a body, each with its path condition.
//!
//! The value of the body does not depend on a call in a `THEN` branch whose condition is false, in a conjunct
//! after a false one, or under a binder for values outside its domain. So a call must decrease the measure
//! only under its path condition.

use lang::source::Span;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Expr, ExprKind, LocalId, OperatorId, Quantifier};

use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// One recursive call.
#[derive(Clone, Debug)]
pub(super) struct RecursiveCall {
    /// The arguments of the operator, or the single argument of a function.
    pub(super) args: Vec<Expr>,
    /// The enclosing binders and conditions, outermost first.
    path: Vec<PathElement>,
    /// The location of the call.
    pub(super) span: Span,
}

/// One element of the path to a call.
#[derive(Clone, Debug)]
enum PathElement {
    /// An enclosing binder.
    Bound(Binder),
    /// A condition that holds when the call is evaluated.
    Holds(Expr),
}

impl RecursiveCall {
    /// Wraps a formula in the binders and conditions on the path to the call.
    pub(super) fn under_path(&self, claim: Expr) -> Expr {
        self.path.iter().rev().fold(claim, |inner, turn| match turn {
            PathElement::Bound(binder) => expr::quantifier(Quantifier::Forall, vec![binder.clone()], inner),
            PathElement::Holds(condition) => expr::implies(condition, &inner),
        })
    }

    /// Returns the conditions on the path to the call.
    pub(super) fn conditions(&self) -> impl Iterator<Item = &Expr> {
        self.path.iter().filter_map(|turn| match turn {
            PathElement::Holds(condition) => Some(condition),
            PathElement::Bound(_) => None,
        })
    }
}

/// Returns the calls in a rewritten body, followed by the source calls that rewriting may have dropped:
/// `F(n) - F(n)` is 0 only if `F(n)` is defined.
///
/// Calls are compared by arguments and path, not just by span: rewriting copies a call when it expands a
/// quantifier or applies a function constructor, and may drop only some of the copies.
pub(super) fn calls_including_dropped(
    program: &Program,
    body: &Expr,
    written: &Expr,
    operator: OperatorId,
    function: Option<&[LocalId]>,
) -> Option<Vec<RecursiveCall>> {
    let kept = collect_calls(body, operator, function, false)?;
    let mut dropped = collect_calls(written, operator, function, true).unwrap_or_default();
    dropped.retain(|call| {
        !kept.iter().any(|other| other.span == call.span && is_same_call(program, other, call))
    });
    Some([kept, dropped].concat())
}

/// Whether two calls of one operator reach the same arguments, as far as rewriting shows.
fn is_same_call(program: &Program, one: &RecursiveCall, other: &RecursiveCall) -> bool {
    let fresh = |arg: &Expr| program.local_expr(program.fresh("argument", arg.sort.clone(), arg.span));
    let values: Vec<Expr> = one.args.iter().map(fresh).collect();
    let avoids_values = |call: &RecursiveCall| {
        let equations = values.iter().zip(&call.args).map(|(value, arg)| expr::equal(value, arg));
        rewrite_closed(program, &call.under_path(expr::not(&expr::and(equations, call.span))))
    };
    is_alpha_equivalent(&avoids_values(one), &avoids_values(other))
}

/// Collects the calls of an operator in its body. For a recursive function, `function` has the parameters of
/// its operator, and the result is `None` if the function occurs other than applied to an argument.
fn collect_calls(
    body: &Expr,
    operator: OperatorId,
    function: Option<&[LocalId]>,
    is_written: bool,
) -> Option<Vec<RecursiveCall>> {
    let mut walk = CallCollector {
        operator,
        function,
        is_written,
        path: Vec::new(),
        found: Vec::new(),
        is_used_unapplied: false,
    };
    walk.visit(body);
    (!walk.is_used_unapplied).then_some(walk.found)
}

struct CallCollector<'a> {
    operator: OperatorId,
    function: Option<&'a [LocalId]>,
    /// Whether the body is not rewritten, so that it still applies function constructors and tests membership
    /// in filters.
    is_written: bool,
    path: Vec<PathElement>,
    found: Vec<RecursiveCall>,
    is_used_unapplied: bool,
}

impl CallCollector<'_> {
    fn record_call(&mut self, args: Vec<Expr>, span: Span) {
        self.found.push(RecursiveCall { args, path: self.path.clone(), span });
    }

    fn visit_under(&mut self, turns: Vec<PathElement>, expr: &Expr) {
        let depth = self.path.len();
        self.path.extend(turns);
        self.visit(expr);
        self.path.truncate(depth);
    }

    /// Visits the operands of `/\` or `\/` with short-circuit semantics: each assumes that the earlier ones
    /// are true, or false for `\/`.
    fn visit_short_circuit(&mut self, items: &[Expr], conjunction: bool) {
        let depth = self.path.len();
        for item in items {
            self.visit(item);
            let holds = if conjunction { item.clone() } else { expr::not(item) };
            self.path.push(PathElement::Holds(holds));
        }
        self.path.truncate(depth);
    }

    fn visit(&mut self, expr: &Expr) {
        use ExprKind as K;
        match &expr.kind {
            K::Apply(operator, args, _) if *operator == self.operator => {
                for arg in args {
                    self.visit(arg);
                }
                if self.function.is_some() {
                    self.is_used_unapplied = true;
                } else {
                    self.record_call(args.clone(), expr.span);
                }
            }
            K::Index(function, argument) if self.is_recursive_function(function) => {
                self.visit(argument);
                self.record_call(vec![argument.clone()], expr.span);
            }
            K::Index(outer, value) | K::In(value, outer) if self.is_written => {
                self.visit(value);
                // Only the body at that value matters.
                let (K::Function(binder, body) | K::SetFilter(binder, body)) = &outer.kind else {
                    return self.visit(outer);
                };
                binder.domain.iter().for_each(|domain| self.visit(domain));
                let bound = expr::local(binder.local, value.sort.clone(), value.span);
                self.visit_under(
                    vec![PathElement::Bound(binder.clone()), PathElement::Holds(expr::equal(&bound, value))],
                    body,
                );
            }
            K::If(condition, then, otherwise) => {
                self.visit(condition);
                self.visit_under(vec![PathElement::Holds(condition.clone())], then);
                self.visit_under(vec![PathElement::Holds(expr::not(condition))], otherwise);
            }
            K::Implies(premise, conclusion) => {
                self.visit(premise);
                self.visit_under(vec![PathElement::Holds(premise.clone())], conclusion);
            }
            K::And(items) => self.visit_short_circuit(items, true),
            K::Or(items) => self.visit_short_circuit(items, false),
            K::Quantifier(_, binders, body) | K::SetMap(body, binders) => self.visit_bound(binders, body),
            K::Choose(binder, body) | K::SetFilter(binder, body) | K::Function(binder, body) => {
                self.visit_bound(std::slice::from_ref(binder), body);
            }
            _ => expr.for_each_child(&mut |child| self.visit(child)),
        }
    }

    fn visit_bound(&mut self, binders: &[Binder], body: &Expr) {
        binders.iter().filter_map(|binder| binder.domain.as_ref()).for_each(|domain| self.visit(domain));
        self.visit_under(binders.iter().cloned().map(PathElement::Bound).collect(), body);
    }

    /// Whether an expression is the recursive function itself: its operator, applied to its own parameters.
    fn is_recursive_function(&self, expr: &Expr) -> bool {
        let (Some(params), ExprKind::Apply(operator, args, _)) = (self.function, &expr.kind) else {
            return false;
        };
        let has_same_params = args
            .iter()
            .zip(params)
            .all(|(arg, param)| matches!(arg.kind, ExprKind::Local(id) if id == *param));
        *operator == self.operator && has_same_params
    }
}
