//! Induction along the calls of an operator that recurses over a finite set, such as a fold.
//!
//! The set `S` that the lemma passes is generalized to any subset `T`, while the operator's other arguments
//! stay fixed even if they mention `S`. The step proves `P(T)` from `P(U)` for the arguments `U` of the
//! recursive calls, wherever `U` is a proper subset of `T`.
//!
//! Sound: this is strong induction over the subsets of `S`, which is shown to be finite, and `P(S)` is the
//! lemma's conclusion under some of its premises. The definition only suggests the instances.

use lang::ids::Id;
use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Expr, ExprKind as K, OperatorId, Quantifier, Time};

use super::induction_variable::prefix;
use crate::expr;
use crate::program::Program;

/// A call of an operator, or a value of a function, whose recursion decreases one set.
struct Call {
    operator: OperatorId,
    /// The operator's arguments, followed by that of the function.
    args: Vec<Expr>,
    /// The position of the set among them.
    position: usize,
}

impl Call {
    fn of(program: &Program, e: &Expr) -> Option<Self> {
        let (applied, at) =
            if let K::Index(function, at) = &e.kind { (function, Some(at)) } else { (e, None) };
        let K::Apply(operator, args, Time::Now) = &applied.kind else { return None };
        let recursion = program.recursion(*operator).filter(|it| it.is_function == at.is_some())?;
        let [measured] = recursion.measured[..] else { return None };
        let position = if at.is_some() { args.len() } else { measured };
        let args: Vec<Expr> = args.iter().chain(at).cloned().collect();
        // Sums have axioms of their own.
        (matches!(args[position].sort, Sort::Set(_)) && recursion.adds.is_none()).then_some(Self {
            operator: *operator,
            args,
            position,
        })
    }
}

/// A formula that implies the lemma by this induction, if it applies.
pub(super) fn induction_step(program: &Program, lemma: &Expr) -> Option<Expr> {
    program.recursive().next()?;
    let (binders, premises, conclusion) = prefix(lemma);
    premises.iter().find(|premise| matches!(premise.kind, K::IsFinite(_)))?;
    let conclusion = expose_calls(program, conclusion, &recursive_users(program));
    let call = calls(program, &conclusion, &binders).into_iter().next()?;
    let (whole, span) = (&call.args[call.position], lemma.span);
    let Sort::Set(element) = &whole.sort else { return None };
    let local = program.fresh("T", whole.sort.clone(), span);
    let part = program.local_expr(local);

    // A variable that ranges over the set ranges over each subset in turn.
    let is_member = |binder: &Binder| {
        let mut sets = binders.iter().filter_map(|other| other.domain.as_ref()).chain(&call.args);
        binder.domain.as_ref().is_some_and(|set| is_alpha_equivalent(set, whole))
            && !sets.any(|set| expr::mentions_free(set, binder.local))
    };
    let (members, mut binders): (Vec<Binder>, Vec<Binder>) = binders.iter().cloned().partition(is_member);
    let is_about_member = |premise: &Expr| members.iter().any(|it| expr::mentions_free(premise, it.local));
    let (of_members, premises): (Vec<Expr>, Vec<Expr>) = premises.into_iter().partition(is_about_member);
    let conclusion = expr::for_all(&members, expr::implies(&expr::and(of_members, span), &conclusion));
    let is_about_set = |premise: &&Expr| expr::free_locals(premise) == expr::free_locals(whole);
    let of_set = expr::and(premises.iter().filter(is_about_set).cloned(), span);
    let predicate = generalize(program, &expr::implies(&of_set, &conclusion), whole, &part);
    let is_subset = |a: &Expr, b: &Expr| expr::formula(K::SubsetEq(a.clone(), b.clone()), span);
    let is_finite = |set: &Expr| expr::formula(K::IsFinite(set.clone()), span);

    let equation = program.recursion(call.operator)?.equations.last()?;
    let mut args = call.args.clone();
    args[call.position] = part.clone();
    let map = equation.binders.iter().map(|binder| binder.local).zip(args).collect();
    let body = expr::substitute(program, &equation.right, &map);
    let mut hypotheses = vec![is_subset(&part, whole), is_finite(&part)];
    binders.push(Binder { local, domain: None });
    for inner in calls(program, &body, &binders).iter().filter(|it| it.operator == call.operator) {
        let smaller = &inner.args[inner.position];
        let lost =
            Binder { local: program.fresh("x", (**element).clone(), span), domain: Some(part.clone()) };
        let is_lost = expr::not(&expr::is_in(&program.local_expr(lost.local), smaller));
        let is_proper =
            [is_subset(smaller, &part), expr::quantifier(Quantifier::Exists, vec![lost], is_lost)];
        let holds = expr::substitute_one(program, &predicate, local, smaller);
        let instance = expr::implies(&expr::and(is_proper, span), &holds);
        if !hypotheses.iter().any(|known| is_alpha_equivalent(known, &instance)) {
            hypotheses.push(instance);
        }
    }
    let subset = binders.split_off(binders.len() - 1);
    let step = expr::for_all(&subset, expr::implies(&expr::and(hypotheses, span), &predicate));
    let goal = expr::and([is_finite(whole), step], span);
    Some(expr::for_all(&binders, expr::implies(&expr::and(premises, span), &goal)))
}

/// For each operator, whether it is recursive or applies one that is.
fn recursive_users(program: &Program) -> Vec<bool> {
    let mut is_user: Vec<bool> = Vec::new();
    for operator in &program.module.operators {
        let mut applies_one =
            |node: &Expr| matches!(node.kind, K::Apply(id, ..) if is_user.get(id.index()) == Some(&true));
        let found = operator.recursive || expr::any(&operator.body, &mut applies_one);
        is_user.push(found);
    }
    is_user
}

/// Unfolds the definitions that hide a recursive operator.
fn expose_calls(program: &Program, e: &Expr, is_user: &[bool]) -> Expr {
    match &e.kind {
        K::Apply(id, args, time)
            if is_user[id.index()] && !program.is_recursive(*id) && !program.blows_up(*id) =>
        {
            expose_calls(program, &program.unfold(*id, args, *time), is_user)
        }
        _ => expr::map_children(e, &mut |child| expose_calls(program, child, is_user)),
    }
}

/// The calls in an expression whose sets mention no variables but those of `binders`.
fn calls(program: &Program, e: &Expr, binders: &[Binder]) -> Vec<Call> {
    let is_in_scope = |call: &Call| {
        let free = expr::free_locals(&call.args[call.position]);
        free.iter().all(|local| binders.iter().any(|binder| binder.local == *local))
    };
    let mut found = Vec::new();
    expr::any(e, &mut |node| {
        found.extend(Call::of(program, node).filter(is_in_scope));
        false
    });
    found
}

/// Replaces `whole` by `part`, except in the arguments of a call that its recursion does not decrease.
fn generalize(program: &Program, e: &Expr, whole: &Expr, part: &Expr) -> Expr {
    if e.sort == whole.sort && is_alpha_equivalent(e, whole) {
        return part.clone();
    }
    let kind = match (&e.kind, Call::of(program, e)) {
        (K::Index(function, at), Some(_)) => K::Index(function.clone(), generalize(program, at, whole, part)),
        (_, Some(Call { operator, mut args, position })) => {
            args[position] = generalize(program, &args[position], whole, part);
            K::Apply(operator, args, Time::Now)
        }
        (_, None) => return expr::map_children(e, &mut |child| generalize(program, child, whole, part)),
    };
    Expr::new(kind, e.sort.clone(), e.span)
}
