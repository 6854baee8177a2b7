//! The well-definedness conditions of recursive operators. A call is well defined if the recursion terminates
//! for its arguments, and if the body is well defined at each call that it leads to.
//!
//! Sound by induction along the recursion: inside the body, calls of the operator itself are taken to be
//! defined.

use std::collections::{BTreeMap, BTreeSet};

use lang::typed::{Binder, Expr, ExprKind, LocalId, OperatorId, Time};

use super::condition::{Scope, distinct};
use super::{Condition, Demand, Walk};
use crate::decompose::descent::is_sequence;
use crate::expr::{self, domain};
use crate::obligation::{ObligationIdx, Source};
use crate::program::Program;

impl Walk<'_> {
    /// The operator, if a term is a recursively defined function.
    pub(super) fn recursive_function(&self, term: &Expr) -> Option<OperatorId> {
        let ExprKind::Apply(operator, ..) = term.kind else { return None };
        self.program.recursion(operator).is_some_and(|recursion| recursion.is_function).then_some(operator)
    }

    /// The guard of the defining equation of a call. A recursive function needs none, since nothing is known
    /// to lie in its domain without that equation.
    pub(super) fn terminates(&self, call: &Expr) -> Option<Expr> {
        let program = self.program;
        let ExprKind::Apply(operator, args, time) = &call.kind else { return None };
        if self.recursive.contains(operator) {
            return None;
        }
        let Some(recursion) = program.recursion(*operator) else { return Some(expr::bool(false, call.span)) };
        let equation = recursion.equations.first().filter(|_| !recursion.is_function)?;
        let guard =
            if *time == Time::Next { expr::prime(program, &equation.guard) } else { equation.guard.clone() };
        let map = equation.binders.iter().map(|binder| binder.local).zip(args.iter().cloned()).collect();
        Some(expr::substitute(program, &guard, &map))
    }

    /// The conditions of the arguments and of the body of a call; of a function, those of its value `at` an
    /// argument.
    pub(super) fn recursive_call(&mut self, call: &Expr, at: Option<&Expr>) -> Vec<Condition> {
        let program = self.program;
        let ExprKind::Apply(operator, args, time) = &call.kind else { return Vec::new() };
        let mut conditions = self.arguments(*operator, args, *time);
        let recursion = program.recursion(*operator).filter(|_| !self.recursive.contains(operator));
        let Some(recursion) = recursion else { return conditions };
        let definition = &program.module.operators[*operator];
        let mut given: BTreeMap<_, _> = definition.params.iter().copied().zip(args.iter().cloned()).collect();
        let descent = &recursion.descent;
        let body = match (&definition.body.kind, at) {
            (ExprKind::Function(binder, value), Some(at)) if recursion.is_function => {
                given.insert(descent.arguments[0].0, at.clone());
                Some(expr::substitute_one(
                    program,
                    value,
                    binder.local,
                    &program.local_expr(descent.arguments[0].0),
                ))
            }
            _ => (!recursion.is_function).then(|| definition.body.clone()),
        };
        let params: Vec<LocalId> = given.keys().copied().collect();
        let mut later = Vec::new();
        for &(local, first) in descent.arguments.iter().filter(|_| body.is_some()) {
            if let Some((first, value)) = first.and_then(|first| Some((first, given.remove(&local)?))) {
                given.insert(first, value);
                later.push(Binder { local, domain: None });
            }
        }
        let of_body =
            self.recursive_body(*operator, &params, body.as_ref().unwrap_or(&definition.body), &later);
        for mut condition in of_body {
            condition.scopes.extend(body.is_some().then(|| Scope::Premise(descent.relation.clone())));
            condition.scopes.push(Scope::Forall(later.as_slice().into()));
            conditions.extend(self.discharge(condition.instantiate(program, &given, *time)));
        }
        conditions
    }

    /// The conditions of the body of a recursive operator, if the calls in it are defined.
    fn recursive_body(
        &self,
        operator: OperatorId,
        params: &[LocalId],
        body: &Expr,
        changing: &[Binder],
    ) -> Vec<Condition> {
        let mut walk = self.enter_body(params);
        walk.recursive = [&self.recursive[..], &[operator]].concat();
        let mut conditions = distinct(walk.visit(body, Demand::Defined));
        let is_call = |e: &Expr| e.sort == body.sort && is_of(operator, e);
        // Every result of the operator has the domain of one of its base cases.
        let origins = origins(self.program, &is_call, body);
        let is_steady = |set: &Expr| !changing.iter().any(|name| expr::mentions_free(set, name.local));
        let known = |call: &Expr| {
            let like = |origin: &Expr| {
                let set = if let ExprKind::Function(origin_binder, _) = &origin.kind {
                    origin_binder.domain.clone()
                } else {
                    domain(origin)
                };
                let same = set
                    .filter(is_steady)
                    .zip(domain(call))
                    .map(|(set, origin_binder)| expr::equal(&origin_binder, &set));
                let listed = is_sequence(&origin.kind)
                    .then(|| expr::formula(ExprKind::IsSequence(call.clone()), call.span));
                expr::and(listed.into_iter().chain(same), call.span)
            };
            (is_call(call) && !origins.is_empty()).then(|| expr::or(origins.iter().map(like), call.span))
        };
        for condition in &mut conditions {
            if let Some(premise) = applied_function(&condition.requirement).and_then(known) {
                condition.scopes.insert(0, Scope::Premise(premise));
            }
        }
        conditions
    }
}

/// Whether an expression is a call of an operator, or a value of the function that it is.
fn is_of(operator: OperatorId, e: &Expr) -> bool {
    let applied = if let ExprKind::Index(function, _) = &e.kind { function } else { e };
    matches!(applied.kind, ExprKind::Apply(callee, ..) if callee == operator)
}

/// The values that a body returns or updates in its base cases.
fn origins(program: &Program, is_call: &dyn Fn(&Expr) -> bool, body: &Expr) -> Vec<Expr> {
    let of = |part: &Expr| origins(program, is_call, part);
    match &body.kind {
        _ if is_call(body) || domain(body).is_none() => Vec::new(),
        ExprKind::If(_, then, otherwise) => [of(then), of(otherwise)].concat(),
        ExprKind::Apply(callee, args, time) if !program.is_opaque(*callee) => {
            of(&program.unfold(*callee, args, *time))
        }
        ExprKind::Except(function, ..) => of(function),
        _ => vec![body.clone()],
    }
}

/// The function whose domain a requirement is about.
fn applied_function(requirement: &Expr) -> Option<&Expr> {
    match &requirement.kind {
        ExprKind::IsSequence(function) => Some(function),
        ExprKind::In(_, set) => match &set.kind {
            ExprKind::Domain(function) => Some(function),
            _ => None,
        },
        _ => None,
    }
}

/// The termination obligations of the recursive calls that must be defined.
pub(crate) fn terminations(program: &Program, conditions: &[Condition]) -> BTreeSet<ObligationIdx> {
    let recursions = conditions.iter().filter_map(|condition| match condition.term.kind {
        ExprKind::Apply(operator, ..) => program.recursion(operator),
        _ => None,
    });
    recursions
        .flat_map(|recursion| &recursion.sources)
        .filter_map(|source| if let Source::Obligation(idx) = source { Some(*idx) } else { None })
        .collect()
}
