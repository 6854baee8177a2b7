//! A call of a recursive operator has a value where its recursion ends, and where its body has one at each call that it
//! leads to. `F(-1)` of an `F` that counts down to 0 is no number, as far as anybody knows, and neither is a sum of `f[x]`
//! outside of the domain of `f`.
//!
//! Sound by induction along the recursion: in the body, calls of the operator itself are taken to have values.

use std::collections::{BTreeMap, BTreeSet};

use lang::typed::{Binder, Expr, ExprKind, OperatorId, Quantifier, Time};

use super::{About, Values};
use crate::alpha::alike;
use crate::decompose::descent::is_sequence;
use crate::expr::{self, domain};
use crate::obligation::{ObligationIdx, Source};
use crate::program::Program;

impl Values<'_> {
    /// Adds what a call of a recursive operator needs; of a function, what its value `at` an argument does.
    pub(super) fn add_call(&self, call: &Expr, at: Option<&Expr>, whole: bool, out: &mut Vec<Expr>) {
        let program = self.program;
        let ExprKind::Apply(operator, args, time) = &call.kind else { return };
        for arg in args {
            self.add(arg, true, out);
        }
        if self.inside.contains(operator) {
            return;
        }
        if whole {
            out.extend(needs(program, call));
        }
        let Some(recursion) = program.recursion(*operator) else { return };
        let definition = &program.module.operators[*operator];
        let mut given: BTreeMap<_, _> = definition.params.iter().copied().zip(args.iter().cloned()).collect();
        let descent = &recursion.descent;
        let body = match (&definition.body.kind, at) {
            (ExprKind::Function(own, value), Some(at)) if recursion.is_function => {
                given.insert(descent.arguments[0].0, at.clone());
                Some(expr::substitute_one(program, value, own.local, &program.named(descent.arguments[0].0)))
            }
            _ => (!recursion.is_function).then(|| definition.body.clone()),
        };
        let mut later = Vec::new();
        for &(local, first) in descent.arguments.iter().filter(|_| body.is_some()) {
            if let Some((first, value)) = first.and_then(|first| Some((first, given.remove(&local)?))) {
                given.insert(first, value);
                later.push(Binder { local, domain: None });
            }
        }
        for need in self.of_body(*operator, body.as_ref().unwrap_or(&definition.body), &later) {
            let need = if body.is_some() { expr::implies(&descent.relation, &need) } else { need };
            let need = expr::quantifier(Quantifier::Forall, later.clone(), need);
            let need = if *time == Time::Next { expr::prime(program, &need) } else { need };
            out.push(expr::substitute(program, &need, &given));
        }
    }

    /// What the body of a recursive operator needs if the calls in it have values.
    fn of_body(&self, operator: OperatorId, body: &Expr, changing: &[Binder]) -> Vec<Expr> {
        let inside = [&self.inside[..], &[operator]].concat();
        let values = Self { about: About::Whole, inside, ..Self::new(self.program, self.open.clone()) };
        let (needs, missing) = values.of(body);
        self.missing.borrow_mut().extend(missing);
        let is_call = |e: &Expr| e.sort == body.sort && is_of(operator, e);
        // All values of the operator have the domains of those that the body makes without a call.
        let origins = origins(self.program, &is_call, body);
        let is_steady = |set: &Expr| !changing.iter().any(|name| expr::mentions_free(set, name.local));
        let known = |call: &Expr| {
            let like = |origin: &Expr| {
                let set = if let ExprKind::Function(own, _) = &origin.kind {
                    own.domain.clone()
                } else {
                    domain(origin)
                };
                let same = set.filter(is_steady).zip(domain(call)).map(|(set, own)| expr::equal(&own, &set));
                let listed = is_sequence(&origin.kind)
                    .then(|| expr::formula(ExprKind::IsSequence(call.clone()), call.span));
                expr::and(listed.into_iter().chain(same), call.span)
            };
            (is_call(call) && !origins.is_empty()).then(|| expr::or(origins.iter().map(like), call.span))
        };
        needs.iter().map(|need| knowing(&known, need)).collect()
    }
}

/// Whether an expression is a call of an operator, or a value of the function that it is.
fn is_of(operator: OperatorId, e: &Expr) -> bool {
    let applied = if let ExprKind::Index(function, _) = &e.kind { function } else { e };
    matches!(applied.kind, ExprKind::Apply(own, ..) if own == operator)
}

/// What a body is, or updates, in the cases in which that is no call.
fn origins(program: &Program, is_call: &dyn Fn(&Expr) -> bool, body: &Expr) -> Vec<Expr> {
    let of = |part: &Expr| origins(program, is_call, part);
    match &body.kind {
        _ if is_call(body) || domain(body).is_none() => Vec::new(),
        ExprKind::If(_, then, otherwise) => [of(then), of(otherwise)].concat(),
        ExprKind::Apply(own, args, time) if !program.is_opaque(*own) => {
            of(&program.unfold(*own, args, *time))
        }
        ExprKind::Except(function, ..) => of(function),
        _ => vec![body.clone()],
    }
}

/// A need, with what is `known` of the function whose domain it is about.
fn knowing(known: &dyn Fn(&Expr) -> Option<Expr>, need: &Expr) -> Expr {
    let premise = match &need.kind {
        ExprKind::Implies(premise, inner) => return expr::implies(premise, &knowing(known, inner)),
        ExprKind::Quantifier(Quantifier::Forall, names, inner) => {
            return expr::for_all(names, knowing(known, inner));
        }
        ExprKind::IsSequence(of) => known(of),
        ExprKind::In(_, set) => {
            if let ExprKind::Domain(of) = &set.kind {
                known(of)
            } else {
                None
            }
        }
        _ => None,
    };
    premise.map_or_else(|| need.clone(), |premise| expr::implies(&premise, need))
}

/// What a call of a recursive operator needs: arguments for which its equation holds, and that there is such an equation.
/// The second is no formula; `F(x) = F(x)` stands for it, which [`terminations`] looks for. A recursive function needs
/// neither, since nothing is known to lie in its domain without them.
fn needs(program: &Program, call: &Expr) -> Vec<Expr> {
    let ExprKind::Apply(operator, args, time) = &call.kind else { return Vec::new() };

    // Without a measure it is known to end nowhere.
    let Some(recursion) = program.recursion(*operator) else { return vec![expr::bool(false, call.span)] };
    let Some(equation) = recursion.equations.first().filter(|_| !recursion.is_function) else {
        return Vec::new();
    };
    let guard =
        if *time == Time::Next { expr::prime(program, &equation.guard) } else { equation.guard.clone() };
    let map = equation.binders.iter().map(|binder| binder.local).zip(args.iter().cloned()).collect();
    vec![expr::substitute(program, &guard, &map), expr::equal(call, call)]
}

/// The obligations that the recursions end whose values are needed.
pub(crate) fn terminations(program: &Program, needs: &[Expr]) -> BTreeSet<ObligationIdx> {
    let sources = needs.iter().filter_map(|mut need| {
        while let ExprKind::Quantifier(_, _, inner) | ExprKind::Implies(_, inner) = &need.kind {
            need = inner;
        }
        let (ExprKind::Equal(call, same) | ExprKind::Iff(call, same)) = &need.kind else { return None };
        let ExprKind::Apply(operator, ..) = call.kind else { return None };
        Some(&program.recursion(operator).filter(|_| alike(call, same))?.sources)
    });
    sources
        .flatten()
        .filter_map(|source| if let Source::Obligation(own) = source { Some(*own) } else { None })
        .collect()
}
