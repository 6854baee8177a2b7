//! Traversals of the terms of a verification condition: their children, their variables, and substitution.

use std::collections::BTreeMap;

use crate::vc::{Quant, Term, VarId};

/// Visits each direct subterm, excluding triggers.
pub(super) fn each_child<'t>(term: &'t Term, mut visit: impl FnMut(&'t Term)) {
    match term {
        Term::Bool(_) | Term::Int(_) | Term::Var(_) => {}
        Term::App(_, items) | Term::And(items) | Term::Or(items) | Term::Distinct(items) => {
            items.iter().for_each(visit);
        }
        Term::Not(a) => visit(a),
        Term::Implies(a, b) | Term::Eq(a, b) | Term::Arith(_, a, b) | Term::Lt(a, b) | Term::Le(a, b) => {
            visit(a);
            visit(b);
        }
        Term::Ite(a, b, c) => {
            visit(a);
            visit(b);
            visit(c);
        }
        Term::Quant(quant) => visit(&quant.body),
    }
}

/// The same term with each child replaced, those in triggers included.
pub(super) fn map_children(term: &Term, map: &mut dyn FnMut(&Term) -> Term) -> Term {
    fn all(items: &[Term], map: &mut dyn FnMut(&Term) -> Term) -> Vec<Term> {
        items.iter().map(map).collect()
    }
    match term {
        Term::Var(_) | Term::Bool(_) | Term::Int(_) => term.clone(),
        Term::App(symbol, items) => Term::App(*symbol, all(items, map)),
        Term::And(items) => Term::And(all(items, map)),
        Term::Or(items) => Term::Or(all(items, map)),
        Term::Distinct(items) => Term::Distinct(all(items, map)),
        Term::Not(a) => Term::Not(map(a).into()),
        Term::Implies(a, b) => Term::Implies(map(a).into(), map(b).into()),
        Term::Eq(a, b) => Term::Eq(map(a).into(), map(b).into()),
        Term::Arith(op, a, b) => Term::Arith(*op, map(a).into(), map(b).into()),
        Term::Lt(a, b) => Term::Lt(map(a).into(), map(b).into()),
        Term::Le(a, b) => Term::Le(map(a).into(), map(b).into()),
        Term::Ite(a, b, c) => Term::Ite(map(a).into(), map(b).into(), map(c).into()),
        Term::Quant(quant) => {
            let Quant { forall, vars, triggers, body, name } = quant.as_ref();
            let triggers = triggers.iter().map(|trigger| all(trigger, map)).collect();
            Term::Quant(Box::new(Quant {
                forall: *forall,
                vars: vars.clone(),
                triggers,
                body: map(body),
                name: name.clone(),
            }))
        }
    }
}

/// The variables that occur in a term, in ascending order.
pub(super) fn variables_of(term: &Term) -> Vec<VarId> {
    let mut found = Vec::new();
    variables(term, &mut found);
    found.sort_unstable();
    found.dedup();
    found
}

fn variables(term: &Term, into: &mut Vec<VarId>) {
    if let Term::Var(id) = term
        && into.last() != Some(id)
    {
        into.push(*id);
    }
    each_child(term, |child| variables(child, into));
}

/// Whether a variable occurs in a term.
pub(super) fn mentions_variable(term: &Term, id: VarId) -> bool {
    if let Term::Var(var_id) = term {
        return *var_id == id;
    }
    let mut found = false;
    each_child(term, |child| found = found || mentions_variable(child, id));
    found
}

/// Substitutes terms for variables.
pub(super) fn replace(term: &Term, map: &BTreeMap<VarId, Term>) -> Term {
    let mut replaced = term.clone();
    replace_in(&mut replaced, map);
    replaced
}

/// Substitutes terms for variables, in place.
pub(super) fn replace_in(term: &mut Term, map: &BTreeMap<VarId, Term>) {
    match term {
        Term::Var(id) => {
            if let Some(value) = map.get(id) {
                *term = value.clone();
            }
        }
        Term::Bool(_) | Term::Int(_) => {}
        Term::App(_, items) | Term::And(items) | Term::Or(items) | Term::Distinct(items) => {
            for item in items {
                replace_in(item, map);
            }
        }
        Term::Not(a) => replace_in(a, map),
        Term::Implies(a, b) | Term::Eq(a, b) | Term::Arith(_, a, b) | Term::Lt(a, b) | Term::Le(a, b) => {
            replace_in(a, map);
            replace_in(b, map);
        }
        Term::Ite(a, b, c) => [a, b, c].into_iter().for_each(|part| replace_in(part, map)),
        Term::Quant(quant) => {
            quant.triggers.iter_mut().flatten().for_each(|part| replace_in(part, map));
            replace_in(&mut quant.body, map);
        }
    }
}

/// The size of a term.
pub fn n_terms(term: &Term) -> usize {
    let mut size = 1;
    each_child(term, |child| size += n_terms(child));
    size
}
