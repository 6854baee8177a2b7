//! Reads candidate types off the initial predicate.

use lang::sort::Sort;
use lang::typed::{Binder, BuiltinSet, Expr, ExprKind, Quantifier, Time};
use vcgen::action::branches;
use vcgen::decompose::{Subject, is_constant};
use vcgen::expr;
use vcgen::program::Program;
use vcgen::rewrite::rewrite_closed;

/// Derives candidate type invariants from the initial predicate, by variable: domains of functions,
/// membership in `Nat`, and membership in constant sets.
pub(super) fn types_from_init(program: &Program, specification: &Subject) -> Vec<(String, Expr)> {
    let Some(span) = specification.init.first().map(|state| state.span) else { return Vec::new() };
    let init = expr::prime(program, &expr::and(specification.init.iter().cloned(), span));
    let mut found = Vec::new();
    for branch in branches(program, &init).into_iter().take(1) {
        for (variable, value) in &branch.next {
            let symbol = &program.module.variables[*variable];
            let current = ExprKind::Variable(*variable, Time::Now);
            let current = Expr::new(current, symbol.sort.clone(), symbol.span);
            let mut of_value = Vec::new();
            collect_type_candidates(program, &current, &rewrite_closed(program, value), &mut of_value);
            let is_rigid = |formula: &Expr| expr::free_locals(formula).is_empty();
            of_value.retain(is_rigid);
            if !of_value.is_empty() {
                found.push((symbol.name.clone(), expr::and(of_value, symbol.span)));
            }
        }
        let memberships = branch.guards.iter().filter_map(|guard| match &guard.kind {
            ExprKind::In(element, set) if is_constant(program, set) => match element.kind {
                ExprKind::Variable(id, Time::Next) => Some((id, element, set)),
                _ => None,
            },
            _ => None,
        });
        for (id, element, set) in memberships.filter(|(_, _, set)| expr::free_locals(set).is_empty()) {
            let current = ExprKind::Variable(id, Time::Now);
            let current = Expr::new(current, element.sort.clone(), element.span);
            found.push((program.module.variables[id].name.clone(), expr::is_in(&current, set)));
        }
    }
    found
}

/// Collects the properties of an initial value that updates of its components are likely to preserve.
fn collect_type_candidates(program: &Program, term: &Expr, value: &Expr, into: &mut Vec<Expr>) {
    let span = term.span;
    match &value.kind {
        ExprKind::Function(binder, body) => {
            let Some(domain) = binder.domain.as_ref().filter(|domain| is_constant(program, domain)) else {
                return;
            };
            let term_domain = Expr::new(ExprKind::Domain(term.clone()), domain.sort.clone(), span);
            into.push(expr::equal(&term_domain, domain));
            let name = program.fresh_constant(binder.local);
            let ExprKind::Local(local) = name.kind else { return };
            let at = Expr::new(ExprKind::Index(term.clone(), name), body.sort.clone(), span);
            let mut inner = Vec::new();
            collect_type_candidates(program, &at, body, &mut inner);
            let binder = Binder { local, domain: Some(domain.clone()) };
            let of_all = |part| expr::quantifier(Quantifier::Forall, vec![binder.clone()], part);
            into.extend(inner.into_iter().map(of_all));
        }
        ExprKind::Int(number) if *number >= 0 => {
            let naturals = Sort::Set(Sort::Int.into());
            into.push(expr::is_in(term, &Expr::new(ExprKind::Builtin(BuiltinSet::Nat), naturals, span)));
        }
        ExprKind::Sequence(_) => into.push(expr::formula(ExprKind::IsSequence(term.clone()), span)),
        ExprKind::Record(_, _, values) => {
            // If a record sort has several shapes, a field is defined only for some of them.
            let Sort::Record(id) = &value.sort else { return };
            if program.module.sorts.records[*id].shapes.len() > 1 {
                return;
            }
            for (field, part) in program.module.sorts.records[*id].shapes[0].clone().into_iter().zip(values) {
                let at = Expr::new(ExprKind::Field(term.clone(), field), part.sort.clone(), span);
                collect_type_candidates(program, &at, part, into);
            }
        }
        _ => {}
    }
}
