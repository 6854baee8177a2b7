//! An invariant of a recursion: a relation between the arguments of the initial call and those of any nested
//! call.
//!
//! Sound: each conjunct holds for the initial call and is preserved from caller to callee, either by the
//! termination obligations or by the syntactic form of the argument.

use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind as K, LocalId, Quantifier};

use super::measures::Measure;
use super::{Definition, guard};
use crate::alpha::alike;
use crate::expr::{self, domain};
use crate::program::Program;

/// The relation between the arguments of the initial call and those of a nested call.
#[derive(Clone, Debug)]
pub(crate) struct Descent {
    /// For each argument, its variable and, if calls change it, a variable for its initial value.
    pub(crate) arguments: Vec<(LocalId, Option<LocalId>)>,
    /// The relation between these variables.
    pub(crate) relation: Expr,
}

pub(super) fn descent(program: &Program, definition: &Definition, measure: &Measure) -> Descent {
    let mut known = vec![guard(program, definition, measure)];
    let mut arguments = Vec::new();
    for (position, &local) in definition.arguments.iter().enumerate() {
        let own = program.named(local);
        let given = definition.calls.iter().map(|call| &call.args[position]);
        let changed: Vec<&Expr> = given.filter(|value| !alike(value, &own)).collect();
        let first = (!changed.is_empty()).then(|| program.fresh_like(local));
        if let Some(first) = first.map(|first| program.named(first)) {
            known.extend(kept(program, [&own, &first], &changed));
            known.extend(given_anew(program, [&own, &first], &changed));
        }
        arguments.push((local, first));
    }
    let firsts = arguments.iter().filter_map(|(own, first)| Some((*own, program.named((*first)?)))).collect();
    known.extend(measure.at_most(&|part| expr::substitute(program, part, &firsts)));
    Descent { arguments, relation: expr::and(known, definition.body.span) }
}

/// Returns the properties of a function argument that all recursive calls preserve: an `EXCEPT` keeps the
/// domain, a sequence stays a sequence, and a subsequence has no new elements.
fn kept(program: &Program, [own, first]: [&Expr; 2], values: &[&Expr]) -> Vec<Expr> {
    let (Some(now), Some(before)) = (domain(own), domain(first)) else { return Vec::new() };
    let all = |is_so: &dyn Fn(&K) -> bool| values.iter().all(|value| is_in_each_case(value, own, is_so));
    let mut known = Vec::new();
    if all(&|kind| matches!(kind, K::Except(of, ..) if alike(of, own))) {
        known.push(expr::equal(&now, &before));
    }
    if all(&is_sequence) {
        let [own, first] = [own, first].map(|of| expr::formula(K::IsSequence(of.clone()), of.span));
        known.push(expr::implies(&first, &own));
    }
    if all(
        &|kind| matches!(kind, K::Function(_, item) if matches!(&item.kind, K::Index(of, _) if alike(of, own))),
    ) {
        let is_old = |(place, item)| Some(expr::for_all(&[place], is_value_of(program, &item, first)?));
        known.extend(each_value(program, own).and_then(is_old));
    }
    known
}

/// Describes an argument that every call replaces by a function with a fixed domain, or by a value of a fixed
/// function: it has one of these forms or its initial value.
fn given_anew(program: &Program, [own, first]: [&Expr; 2], values: &[&Expr]) -> Option<Expr> {
    let is_fixed = |part: &Expr| expr::free_locals(part).is_empty();
    let ways = values.iter().map(|value| match &value.kind {
        K::Function(Binder { domain: Some(set), .. }, _) if is_fixed(set) => {
            Some(expr::equal(&domain(own)?, set))
        }
        K::Index(function, _) if is_fixed(function) => is_value_of(program, own, function),
        _ => None,
    });
    Some(expr::or(ways.chain([Some(expr::equal(own, first))]).collect::<Option<Vec<_>>>()?, own.span))
}

/// Returns a fresh binder over the domain of a function, and the value of the function at that variable.
fn each_value(program: &Program, function: &Expr) -> Option<(Binder, Expr)> {
    let Sort::Function(from, to) = &function.sort else { return None };
    let local = program.fresh("i", (**from).clone(), function.span);
    let value = Expr::new(K::Index(function.clone(), program.named(local)), (**to).clone(), function.span);
    Some((Binder { local, domain: domain(function) }, value))
}

fn is_value_of(program: &Program, item: &Expr, function: &Expr) -> Option<Expr> {
    let (argument, value) = each_value(program, function)?;
    Some(expr::quantifier(Quantifier::Exists, vec![argument], expr::equal(item, &value)))
}

/// Whether every branch of a conditional value has the expected form or is the unchanged `argument`. A
/// `CHOOSE` with the body `FALSE` is undefined, and is ignored.
fn is_in_each_case(value: &Expr, own: &Expr, is_so: &dyn Fn(&K) -> bool) -> bool {
    match &value.kind {
        K::If(_, then, otherwise) => [then, otherwise].iter().all(|case| is_in_each_case(case, own, is_so)),
        K::Choose(_, property) if expr::is_bool(property, false) => true,
        kind => alike(value, own) || is_so(kind),
    }
}

/// Whether an expression is syntactically a sequence.
pub(crate) fn is_sequence(kind: &K) -> bool {
    match kind {
        K::Sequence(_) => true,
        K::Function(Binder { domain: Some(places), .. }, _) => {
            matches!(&places.kind, K::Range(low, _) if matches!(low.kind, K::Int(1)))
        }
        _ => false,
    }
}
