//! Recognizes recursive operators and functions that compute a sum over a finite set, independently of the
//! order of its elements:
//! `Sum(S) == IF S = {} THEN b ELSE LET x == CHOOSE x \in S : TRUE IN e(x) + Sum(S \ {x})`.

use std::collections::BTreeMap;

use lang::sort::Sort;
use lang::typed::{Arithmetic, Binder, Expr, ExprKind, LocalId, OperatorId, Quantifier, Time};

use crate::expr;
use crate::program::Program;
use crate::rewrite::{Known, rewrite, rewrite_closed};

/// A recursive definition that is recognized as a sum.
#[derive(Clone, Debug)]
pub(crate) struct SumDefinition {
    /// The parameters of the operator.
    params: Vec<LocalId>,
    /// Whether the expressions are unprimed, so that they must be primed for a primed application.
    is_unprimed: bool,
    /// The position of the set parameter; `None` for a function.
    position: Option<usize>,
    /// The domain, if a function is defined.
    within: Option<SubsetDomain>,
    /// The variable that stands for an element in the summand.
    element: LocalId,
    /// The term that is added for each element.
    summand: Expr,
    /// The value for the empty set.
    base: Expr,
}

/// The domain of a summing function: all subsets, or the finite subsets, of a base set.
#[derive(Clone, Debug)]
pub(crate) struct SubsetDomain {
    pub(crate) base_set: Expr,
    /// Whether the domain has all subsets. In that case the recursion terminates only if the base set is
    /// finite.
    pub(crate) has_infinite_subsets: bool,
}

/// An application of a summing definition to a particular set.
#[derive(Clone, Debug)]
pub(crate) struct Sum {
    /// The application itself.
    pub(crate) value: Expr,
    /// The set that is summed over.
    pub(crate) set: Expr,
    /// For a function, the domain to which `set` must belong.
    pub(crate) within: Option<SubsetDomain>,
    /// The variable that stands for an element in the summand.
    pub(crate) element: LocalId,
    /// The term that is added for each element.
    pub(crate) summand: Expr,
    /// The value for the empty set.
    pub(crate) base: Expr,
}

/// Recognizes the definition of a recursive operator as a sum.
pub(crate) fn recognize_sum(program: &Program, operator: OperatorId) -> Option<SumDefinition> {
    let definition = &program.module.operators[operator];
    let sum = match &definition.body.kind {
        ExprKind::Function(binder, body) => {
            sum_over_argument(program, operator, Time::Now, &definition.params, binder, body)?
        }
        _ => sum_over_parameter(program, operator, Time::Now, &definition.params, &definition.body)?,
    };
    Some(SumDefinition { is_unprimed: true, ..sum })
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
    match binder {
        Some(binder) => sum_over_argument(program, operator, Time::Next, &params, binder, right),
        None => sum_over_parameter(program, operator, Time::Next, &params, right),
    }
}

/// Recognizes a sum over the argument of a function.
fn sum_over_argument(
    program: &Program,
    operator: OperatorId,
    time: Time,
    params: &[LocalId],
    Binder { local, domain }: &Binder,
    body: &Expr,
) -> Option<SumDefinition> {
    if body.sort != Sort::Int || !is_set(program, *local) {
        return None;
    }
    let within = Some(subset_domain(&unfold_all(program, domain.as_ref()?))?);
    let call_argument = |e: &Expr| match &e.kind {
        ExprKind::Index(function, argument) => {
            is_self_call(function, operator, time, params, None).then(|| argument.clone())
        }
        _ => None,
    };
    let (element, summand, base) =
        match_sum_body(program, operator, &unfold_all(program, body), *local, &call_argument)?;
    Some(SumDefinition {
        params: params.to_vec(),
        is_unprimed: false,
        position: None,
        within,
        element,
        summand,
        base,
    })
}

fn is_set(program: &Program, local: LocalId) -> bool {
    matches!(program.sort_of(local), Sort::Set(_))
}

/// Recognizes a sum over one of the set parameters of an operator.
fn sum_over_parameter(
    program: &Program,
    operator: OperatorId,
    time: Time,
    params: &[LocalId],
    body: &Expr,
) -> Option<SumDefinition> {
    if body.sort != Sort::Int || !params.iter().any(|local| is_set(program, *local)) {
        return None;
    }
    let body = unfold_all(program, body);
    let candidates = params.iter().enumerate().filter(|(_, local)| is_set(program, **local));
    for (position, local) in candidates {
        let call_argument = |e: &Expr| match &e.kind {
            ExprKind::Apply(_, args, _) if is_self_call(e, operator, time, params, Some(position)) => {
                args.get(position).cloned()
            }
            _ => None,
        };
        if let Some((element, summand, base)) =
            match_sum_body(program, operator, &body, *local, &call_argument)
        {
            let (params, position) = (params.to_vec(), Some(position));
            return Some(SumDefinition {
                params,
                is_unprimed: false,
                position,
                within: None,
                element,
                summand,
                base,
            });
        }
    }
    None
}

/// Whether an expression applies the operator to its own parameters, except at the position `but`.
fn is_self_call(e: &Expr, operator: OperatorId, time: Time, params: &[LocalId], but: Option<usize>) -> bool {
    let ExprKind::Apply(id, args, at) = &e.kind else { return false };
    let same = |(position, (arg, param)): (usize, (&Expr, &LocalId))| {
        Some(position) == but || matches!(arg.kind, ExprKind::Local(local) if local == *param)
    };
    *id == operator && *at == time && args.iter().zip(params).enumerate().all(same)
}

/// Unfolds all operators in an expression that are not recursive.
fn unfold_all(program: &Program, e: &Expr) -> Expr {
    let e = expr::map_children(e, &mut |child| unfold_all(program, child));
    match &e.kind {
        ExprKind::Apply(id, args, time) if !program.is_recursive(*id) => {
            unfold_all(program, &program.unfold(*id, args, *time))
        }
        _ => e,
    }
}

/// Matches `SUBSET S` or `{T \in SUBSET S : IsFiniteSet(T)}`. Both domains are closed under subsets.
fn subset_domain(domain: &Expr) -> Option<SubsetDomain> {
    match &domain.kind {
        ExprKind::Powerset(whole) => {
            Some(SubsetDomain { base_set: whole.clone(), has_infinite_subsets: true })
        }
        ExprKind::SetFilter(Binder { local, domain: Some(domain) }, condition) => {
            let ExprKind::IsFinite(of) = &condition.kind else { return None };
            let is_bound_set = matches!(of.kind, ExprKind::Local(id) if id == *local);
            if is_bound_set {
                subset_domain(domain).map(|parts| SubsetDomain { has_infinite_subsets: false, ..parts })
            } else {
                None
            }
        }
        _ => None,
    }
}

/// Matches the body of a sum, and returns the element variable, the summand and the base value.
/// `call_argument` returns the set argument if an expression is a recursive call.
fn match_sum_body(
    program: &Program,
    operator: OperatorId,
    body: &Expr,
    set: LocalId,
    call_argument: &dyn Fn(&Expr) -> Option<Expr>,
) -> Option<(LocalId, Expr, Expr)> {
    let ExprKind::If(condition, then, otherwise) = &body.kind else { return None };
    let (base, step) = match &condition.kind {
        ExprKind::Not(inner) if is_empty(inner, set) => (otherwise, then),
        _ if is_empty(condition, set) => (then, otherwise),
        _ => return None,
    };
    let mut items = Vec::new();
    summands(step, &mut items);
    let calls: Vec<usize> =
        (0..items.len()).filter(|position| call_argument(&items[*position]).is_some()).collect();
    let [call] = calls.as_slice() else { return None };
    let rest = call_argument(&items.remove(*call))?;
    let ExprKind::Minus(whole, one) = &rest.kind else { return None };
    let ExprKind::SetEnum(taken) = &one.kind else { return None };
    let [taken] = taken.as_slice() else { return None };
    if !matches!(whole.kind, ExprKind::Local(id) if id == set) || !is_arbitrary_element(taken, set) {
        return None;
    }
    let element = program.fresh("x", taken.sort.clone(), taken.span);
    let name = expr::local(element, taken.sort.clone(), taken.span);
    let summand = items.into_iter().reduce(|left, right| {
        let span = left.span;
        Expr::new(ExprKind::Arithmetic(Arithmetic::Add, left, right), Sort::Int, span)
    })?;
    let summand = expr::replace(&summand, taken, &name);
    // A call with other arguments need not terminate.
    let calls_itself =
        |e: &Expr| expr::any(e, &mut |it| matches!(it.kind, ExprKind::Apply(id, ..) if id == operator));
    let mentions = |e: &Expr| expr::mentions_free(e, set) || calls_itself(e);
    (!mentions(&summand) && !mentions(base)).then(|| (element, summand, base.clone()))
}

/// Matches `S = {}` and its rewritten form `\A x \in S : FALSE`.
fn is_empty(condition: &Expr, set: LocalId) -> bool {
    let is_the_set = |e: &Expr| matches!(e.kind, ExprKind::Local(id) if id == set);
    if let ExprKind::Quantifier(Quantifier::Forall, binders, body) = &condition.kind {
        let over = |binder: &Binder| binder.domain.as_ref().is_some_and(is_the_set);
        return expr::is_bool(body, false) && matches!(binders.as_slice(), [binder] if over(binder));
    }
    let ExprKind::Equal(left, right) = &condition.kind else { return false };
    let is_none = |e: &Expr| matches!(&e.kind, ExprKind::SetEnum(items) if items.is_empty());
    (is_the_set(left) && is_none(right)) || (is_none(left) && is_the_set(right))
}

/// Matches the choice of an arbitrary element: `CHOOSE x \in S : TRUE` or `CHOOSE x : x \in S`.
fn is_arbitrary_element(taken: &Expr, set: LocalId) -> bool {
    let ExprKind::Choose(binder, condition) = &taken.kind else { return false };
    let is_the_set = |e: &Expr| matches!(e.kind, ExprKind::Local(id) if id == set);
    match (&binder.domain, &condition.kind) {
        (Some(domain), ExprKind::Bool(true)) => is_the_set(domain),
        (None, ExprKind::In(element, of)) => {
            is_the_set(of) && matches!(element.kind, ExprKind::Local(id) if id == binder.local)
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

impl SumDefinition {
    /// Instantiates the sum for an application of the operator, or of the function that it defines.
    pub(crate) fn instantiate(&self, program: &Program, value: &Expr) -> Option<Sum> {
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
        let here_under = |known: &Known, part: &Expr| {
            let part = if self.is_unprimed && *time == Time::Next {
                expr::prime(program, part)
            } else {
                part.clone()
            };
            rewrite(program, known, &expr::substitute(program, &part, &map))
        };
        let here = |part: &Expr| here_under(&Known::default(), part);
        // Only the summands of members count, and membership reduces `[x \in S |-> e][y]`.
        let mut of_member = Known::default();
        of_member.assume(&rewrite_closed(program, &expr::is_in(&program.local_expr(self.element), set)));
        Some(Sum {
            value: value.clone(),
            set: set.clone(),
            within: self
                .within
                .as_ref()
                .map(|within| SubsetDomain { base_set: here(&within.base_set), ..*within }),
            element: self.element,
            summand: here_under(&of_member, &self.summand),
            base: here(&self.base),
        })
    }
}
