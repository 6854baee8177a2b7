//! Recognizes recursive operators and functions that compute a sum over a finite set, independently of the
//! order of its elements:
//! `Sum(S) == IF S = {} THEN b ELSE LET x == CHOOSE x \in S : TRUE IN e(x) + Sum(S \ {x})`.

use std::collections::BTreeMap;

use lang::sort::Sort;
use lang::typed::{Arithmetic, Binder, Expr, ExprKind, LocalId, OperatorId, Quantifier, Time};

use crate::alpha::alike;
use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// A recursive definition that is recognized as a sum.
#[derive(Clone, Debug)]
pub(crate) struct Adds {
    /// The parameters of the operator.
    params: Vec<LocalId>,
    /// Whether the expressions are unprimed, so that they must be primed for a primed application.
    is_timeless: bool,
    /// The position of the set parameter; `None` for a function.
    position: Option<usize>,
    /// The domain, if a function is defined.
    within: Option<Within>,
    /// The variable that stands for an element in the summand.
    element: LocalId,
    /// The term that is added for each element.
    summand: Expr,
    /// The value for the empty set.
    base: Expr,
}

/// The domain of a summing function: all subsets, or the finite subsets, of a base set.
#[derive(Clone, Debug)]
pub(crate) struct Within {
    pub(crate) whole: Expr,
    /// Whether the domain has all subsets. In that case the recursion terminates only if the base set is
    /// finite.
    pub(crate) has_all: bool,
}

/// An application of a summing definition to a particular set.
#[derive(Clone, Debug)]
pub(crate) struct Sum {
    /// The application itself.
    pub(crate) value: Expr,
    /// The set that is summed over.
    pub(crate) set: Expr,
    /// For a function, the domain to which `set` must belong.
    pub(crate) within: Option<Within>,
    /// The variable that stands for an element in the summand.
    pub(crate) element: LocalId,
    /// The term that is added for each element.
    pub(crate) summand: Expr,
    /// The value for the empty set.
    pub(crate) base: Expr,
}

/// Recognizes the definition of a recursive operator as a sum.
pub(crate) fn adds(program: &Program, operator: OperatorId) -> Option<Adds> {
    let definition = &program.module.operators[operator];
    if let ExprKind::Function(Binder { local, domain: Some(domain) }, body) = &definition.body.kind {
        if body.sort != Sort::Int || !is_set(program, *local) {
            return None;
        }
        let within = parts_of(&opened(program, domain))?;
        let own = |e: &Expr| match &e.kind {
            ExprKind::Index(function, argument) => {
                (is_own(function, operator, Time::Now, &definition.params, None)).then(|| argument.clone())
            }
            _ => None,
        };
        let (element, summand, base) = taken_apart(program, &opened(program, body), *local, &own)?;
        let params = definition.params.clone();
        return Some(Adds {
            params,
            is_timeless: true,
            position: None,
            within: Some(within),
            element,
            summand,
            base,
        });
    }
    let adds = over_argument(program, operator, Time::Now, &definition.params, &definition.body)?;
    Some(Adds { is_timeless: true, ..adds })
}

/// Recognizes a sum in the post-state equation of an operator, in which next values are substituted.
pub(crate) fn adds_after(program: &Program, operator: OperatorId, equation: &Expr) -> Option<Adds> {
    let mut stated = equation.clone();
    loop {
        stated = match &stated.kind {
            ExprKind::Quantifier(Quantifier::Forall, _, inner) | ExprKind::Implies(_, inner) => inner.clone(),
            _ => break,
        };
    }
    let ExprKind::Equal(left, right) = &stated.kind else { return None };
    let ExprKind::Apply(own, args, Time::Next) = &left.kind else { return None };
    let name = |arg: &Expr| match arg.kind {
        ExprKind::Local(id) => Some(id),
        _ => None,
    };
    let params: Vec<LocalId> = args.iter().map(name).collect::<Option<_>>()?;
    (*own == operator).then(|| over_argument(program, operator, Time::Next, &params, right))?
}

fn is_set(program: &Program, local: LocalId) -> bool {
    matches!(program.sort_of(local), Sort::Set(_))
}

/// Recognizes a sum over one of the set parameters of an operator.
fn over_argument(
    program: &Program,
    operator: OperatorId,
    time: Time,
    params: &[LocalId],
    body: &Expr,
) -> Option<Adds> {
    if body.sort != Sort::Int || !params.iter().any(|local| is_set(program, *local)) {
        return None;
    }
    let body = opened(program, body);
    let candidates = params.iter().enumerate().filter(|(_, local)| is_set(program, **local));
    for (position, local) in candidates {
        let own = |e: &Expr| match &e.kind {
            ExprKind::Apply(_, args, _) if is_own(e, operator, time, params, Some(position)) => {
                args.get(position).cloned()
            }
            _ => None,
        };
        if let Some((element, summand, base)) = taken_apart(program, &body, *local, &own) {
            let (params, position) = (params.to_vec(), Some(position));
            return Some(Adds { params, is_timeless: false, position, within: None, element, summand, base });
        }
    }
    None
}

/// Whether an expression applies the operator to its own parameters, except at the position `but`.
fn is_own(e: &Expr, operator: OperatorId, time: Time, params: &[LocalId], but: Option<usize>) -> bool {
    let ExprKind::Apply(id, args, at) = &e.kind else { return false };
    let same = |(position, (arg, param)): (usize, (&Expr, &LocalId))| {
        Some(position) == but || matches!(arg.kind, ExprKind::Local(local) if local == *param)
    };
    *id == operator && *at == time && args.iter().zip(params).enumerate().all(same)
}

/// Unfolds all operators in an expression that are not recursive.
fn opened(program: &Program, e: &Expr) -> Expr {
    let e = expr::map_children(e, &mut |child| opened(program, child));
    match &e.kind {
        ExprKind::Apply(id, args, time) if !program.is_recursive(*id) => {
            opened(program, &program.unfold(*id, args, *time))
        }
        _ => e,
    }
}

/// Matches `SUBSET S` or `{T \in SUBSET S : IsFiniteSet(T)}`. Both domains are closed under subsets.
fn parts_of(domain: &Expr) -> Option<Within> {
    match &domain.kind {
        ExprKind::Powerset(whole) => Some(Within { whole: whole.clone(), has_all: true }),
        ExprKind::SetFilter(Binder { local, domain: Some(domain) }, condition) => {
            let ExprKind::IsFinite(of) = &condition.kind else { return None };
            let is_own = matches!(of.kind, ExprKind::Local(id) if id == *local);
            if is_own { parts_of(domain).map(|parts| Within { has_all: false, ..parts }) } else { None }
        }
        _ => None,
    }
}

/// Matches the body of a sum, and returns the element variable, the summand and the base value.
/// `call_argument` returns the set argument if an expression is a recursive call.
fn taken_apart(
    program: &Program,
    body: &Expr,
    set: LocalId,
    own: &dyn Fn(&Expr) -> Option<Expr>,
) -> Option<(LocalId, Expr, Expr)> {
    let ExprKind::If(condition, then, otherwise) = &body.kind else { return None };
    let (base, step) = match &condition.kind {
        ExprKind::Not(inner) if is_empty(inner, set) => (otherwise, then),
        _ if is_empty(condition, set) => (then, otherwise),
        _ => return None,
    };
    let mut items = Vec::new();
    summands(step, &mut items);
    let calls: Vec<usize> = (0..items.len()).filter(|position| own(&items[*position]).is_some()).collect();
    let [call] = calls.as_slice() else { return None };
    let rest = own(&items.remove(*call))?;
    let ExprKind::Minus(whole, one) = &rest.kind else { return None };
    let ExprKind::SetEnum(taken) = &one.kind else { return None };
    let [taken] = taken.as_slice() else { return None };
    if !matches!(whole.kind, ExprKind::Local(id) if id == set) || !takes_any(taken, set) {
        return None;
    }
    let element = program.fresh("x", taken.sort.clone(), taken.span);
    let name = expr::local(element, taken.sort.clone(), taken.span);
    let summand = items.into_iter().reduce(|left, right| {
        let span = left.span;
        Expr::new(ExprKind::Arithmetic(Arithmetic::Add, left, right), Sort::Int, span)
    })?;
    let summand = replaced(&summand, taken, &name);
    let calls_itself = |e: &Expr| expr::any(e, &mut |part| own(part).is_some());
    let mentions = |e: &Expr| expr::mentions_free(e, set) || calls_itself(e);
    (!mentions(&summand) && !mentions(base)).then(|| (element, summand, base.clone()))
}

/// Matches `S = {}` and its rewritten form `\A x \in S : FALSE`.
fn is_empty(condition: &Expr, set: LocalId) -> bool {
    let is_own = |e: &Expr| matches!(e.kind, ExprKind::Local(id) if id == set);
    if let ExprKind::Quantifier(Quantifier::Forall, binders, body) = &condition.kind {
        let over = |binder: &Binder| binder.domain.as_ref().is_some_and(is_own);
        return expr::is_bool(body, false) && matches!(binders.as_slice(), [binder] if over(binder));
    }
    let ExprKind::Equal(left, right) = &condition.kind else { return false };
    let is_none = |e: &Expr| matches!(&e.kind, ExprKind::SetEnum(items) if items.is_empty());
    (is_own(left) && is_none(right)) || (is_none(left) && is_own(right))
}

/// Matches the choice of an arbitrary element: `CHOOSE x \in S : TRUE` or `CHOOSE x : x \in S`.
fn takes_any(taken: &Expr, set: LocalId) -> bool {
    let ExprKind::Choose(binder, condition) = &taken.kind else { return false };
    let is_own = |e: &Expr| matches!(e.kind, ExprKind::Local(id) if id == set);
    match (&binder.domain, &condition.kind) {
        (Some(domain), ExprKind::Bool(true)) => is_own(domain),
        (None, ExprKind::In(element, of)) => {
            is_own(of) && matches!(element.kind, ExprKind::Local(id) if id == binder.local)
        }
        _ => false,
    }
}

fn summands(e: &Expr, into: &mut Vec<Expr>) {
    match &e.kind {
        ExprKind::Arithmetic(Arithmetic::Add, left, right) => {
            summands(left, into);
            summands(right, into);
        }
        _ => into.push(e.clone()),
    }
}

fn replaced(e: &Expr, what: &Expr, by: &Expr) -> Expr {
    if alike(e, what) {
        return by.clone();
    }
    expr::map_children(e, &mut |child| replaced(child, what, by))
}

impl Adds {
    /// Instantiates the sum for an application of the operator, or of the function that it defines.
    pub(crate) fn at(&self, program: &Program, value: &Expr) -> Option<Sum> {
        let (applied, argument) = match &value.kind {
            ExprKind::Index(function, argument) => (function, Some(argument)),
            _ => (value, None),
        };
        let ExprKind::Apply(_, args, time) = &applied.kind else { return None };
        let set = match (self.position, argument) {
            (Some(position), None) => args.get(position)?,
            (None, Some(argument)) => argument,
            _ => return None,
        };
        let map: BTreeMap<LocalId, Expr> = self.params.iter().copied().zip(args.iter().cloned()).collect();
        let here = |part: &Expr| {
            let part = if self.is_timeless && *time == Time::Next {
                expr::prime(program, part)
            } else {
                part.clone()
            };
            rewrite_closed(program, &expr::substitute(program, &part, &map))
        };
        Some(Sum {
            value: value.clone(),
            set: set.clone(),
            within: self.within.as_ref().map(|within| Within { whole: here(&within.whole), ..*within }),
            element: self.element,
            summand: here(&self.summand),
            base: here(&self.base),
        })
    }
}
