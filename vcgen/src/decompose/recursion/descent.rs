//! An invariant of a recursion: a relation between the arguments of the initial call and those of any nested
//! call.
//!
//! Sound: each conjunct holds for the initial call and is preserved from caller to callee, either by the
//! termination obligations or by the syntactic form of the argument.

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Expr, ExprKind as K, LocalId, Quantifier};

use super::measures::Measure;
use super::{RecursiveDefinition, equation_guard};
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

pub(super) fn call_invariant(
    program: &Program,
    definition: &RecursiveDefinition,
    measure: &Measure,
) -> Descent {
    let mut known = vec![equation_guard(program, definition, measure)];
    let mut arguments = Vec::new();
    for (position, &local) in definition.arguments.iter().enumerate() {
        let argument = program.local_expr(local);
        let given = definition.calls.iter().map(|call| &call.args[position]);
        let changed: Vec<&Expr> = given.filter(|value| !is_alpha_equivalent(value, &argument)).collect();
        let first = (!changed.is_empty()).then(|| program.fresh_like(local));
        if let Some(first) = first.map(|first| program.local_expr(first)) {
            known.extend(preserved_properties(program, [&argument, &first], &changed));
            known.extend(replaced_argument(program, [&argument, &first], &changed));
        }
        arguments.push((local, first));
    }
    let firsts = arguments
        .iter()
        .filter_map(|(argument, first)| Some((*argument, program.local_expr((*first)?))))
        .collect();
    known.extend(measure.at_most(&|part| expr::substitute(program, part, &firsts)));
    Descent { arguments, relation: expr::and(known, definition.body.span) }
}

/// Returns the properties of a function argument that all recursive calls preserve: an `EXCEPT` keeps the
/// domain, a sequence stays a sequence, and a subsequence has no new elements.
fn preserved_properties(program: &Program, [argument, first]: [&Expr; 2], values: &[&Expr]) -> Vec<Expr> {
    let (Some(now), Some(before)) = (domain(argument), domain(first)) else { return Vec::new() };
    let all =
        |has_form: &dyn Fn(&K) -> bool| values.iter().all(|value| is_in_each_case(value, argument, has_form));
    let mut known = Vec::new();
    if all(&|kind| matches!(kind, K::Except(of, ..) if is_alpha_equivalent(of, argument))) {
        known.push(expr::equal(&now, &before));
    }
    if all(&is_sequence) {
        let [argument, first] = [argument, first].map(|of| expr::formula(K::IsSequence(of.clone()), of.span));
        known.push(expr::implies(&first, &argument));
    }
    if all(
        &|kind| matches!(kind, K::Function(_, item) if matches!(&item.kind, K::Index(of, _) if is_alpha_equivalent(of, argument))),
    ) {
        let is_old =
            |(index_binder, item)| Some(expr::for_all(&[index_binder], is_value_of(program, &item, first)?));
        known.extend(generic_application(program, argument).and_then(is_old));
    }
    known
}

/// Describes an argument that every call replaces by a function with a fixed domain, or by a value of a fixed
/// function: it has one of these forms or its initial value.
fn replaced_argument(program: &Program, [argument, first]: [&Expr; 2], values: &[&Expr]) -> Option<Expr> {
    let is_fixed = |part: &Expr| expr::free_locals(part).is_empty();
    let forms = values.iter().map(|value| match &value.kind {
        K::Function(Binder { domain: Some(set), .. }, _) if is_fixed(set) => {
            Some(expr::equal(&domain(argument)?, set))
        }
        K::Index(function, _) if is_fixed(function) => is_value_of(program, argument, function),
        _ => None,
    });
    Some(expr::or(
        forms.chain([Some(expr::equal(argument, first))]).collect::<Option<Vec<_>>>()?,
        argument.span,
    ))
}

/// Returns a fresh binder over the domain of a function, and the value of the function at that variable.
fn generic_application(program: &Program, function: &Expr) -> Option<(Binder, Expr)> {
    let Sort::Function(from, to) = &function.sort else { return None };
    let local = program.fresh("i", (**from).clone(), function.span);
    let value =
        Expr::new(K::Index(function.clone(), program.local_expr(local)), (**to).clone(), function.span);
    Some((Binder { local, domain: domain(function) }, value))
}

fn is_value_of(program: &Program, item: &Expr, function: &Expr) -> Option<Expr> {
    let (argument, value) = generic_application(program, function)?;
    Some(expr::quantifier(Quantifier::Exists, vec![argument], expr::equal(item, &value)))
}

/// Whether every branch of a conditional value has the expected form or is the unchanged `argument`. A
/// `CHOOSE` with the body `FALSE` is undefined, and is ignored.
fn is_in_each_case(value: &Expr, argument: &Expr, has_form: &dyn Fn(&K) -> bool) -> bool {
    match &value.kind {
        K::If(_, then, otherwise) => {
            [then, otherwise].iter().all(|case| is_in_each_case(case, argument, has_form))
        }
        K::Choose(_, property) if expr::is_bool(property, false) => true,
        kind => is_alpha_equivalent(value, argument) || has_form(kind),
    }
}

/// Whether an expression is syntactically a sequence.
pub(crate) fn is_sequence(kind: &K) -> bool {
    match kind {
        K::Sequence(_) => true,
        K::Function(Binder { domain: Some(indices), .. }, _) => {
            matches!(&indices.kind, K::Range(low, _) if matches!(low.kind, K::Int(1)))
        }
        _ => false,
    }
}
