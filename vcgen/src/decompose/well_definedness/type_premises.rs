//! The type premises of a lemma about states: the conditions on a state that it is reported to assume.
//!
//! A lemma such as `Inv => Safe` is meant for states that satisfy a type invariant, and often does not
//! mention it. So the type of a variable, the domain of a function and the fields of a record may be assumed
//! where the lemma's own premises leave them open. They are printed as TLA+, and the lemma is proved as
//! `premises => lemma`.
//!
//! Sound for the theorems that use the lemma: they use its reading in many-sorted logic, which is proved
//! without these premises, and they prove their own well-definedness conditions.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use indexmap::IndexSet;
use lang::typed::{Expr, ExprKind, Quantifier, Time, VariableId};

use super::with_typing;
use crate::decompose::facts::is_constant;
use crate::program::Program;
use crate::rewrite::{Known, rewrite, rewrite_closed};
use crate::well_definedness::{Condition, Shapes, type_text};
use crate::{expr, print};

/// Moves the type premises out of the conditions of a lemma. `known` has the domains that the lemma itself
/// states.
pub(super) fn extract(
    program: &Program,
    shapes: &Shapes,
    known: &Known,
    conditions: &mut Vec<Condition>,
) -> Vec<Condition> {
    let mut premises = Vec::new();
    conditions.retain(|condition| {
        let formula = condition.formula();
        if !condition.is_indirect || (is_constant(program, &formula) && is_constant(program, &condition.term))
        {
            return true;
        }
        let left = given_premises(program, shapes, known, &formula);
        let is_selection =
            matches!(condition.term.kind, ExprKind::Index(..) | ExprKind::Field(..) | ExprKind::Len(_));
        let is_projection = condition.term.as_conversion(&program.module.sorts).is_some();
        if is_selection && !is_projection && !condition.is_untyped() && asks_for_type(&left) {
            premises.push(condition.clone());
            return false;
        }
        !expr::is_bool(&left, true)
    });
    premises
}

/// Whether the type of a variable can be written in TLA+.
pub(super) fn is_printable(program: &Program, variable: VariableId) -> bool {
    of_variable(program, &Shapes::of(program), variable, Time::Now).is_some()
}

fn of_variable(program: &Program, shapes: &Shapes, variable: VariableId, time: Time) -> Option<String> {
    let symbol = &program.module.variables[variable];
    let prime = if time == Time::Next { "'" } else { "" };
    type_text(program, shapes, &format!("{}{prime}", symbol.name), &symbol.sort)
}

/// Builds the note that lists the type premises of a lemma, starting with those about whole variables.
pub(super) fn note(
    program: &Program,
    index: usize,
    variables: &BTreeSet<(VariableId, Time)>,
    premises: &[Condition],
) -> Option<String> {
    let shapes = LazyCell::new(|| Shapes::of(program));
    let of_variables = variables.iter().filter_map(|(id, time)| of_variable(program, &shapes, *id, *time));
    let of_terms = premises.iter().map(|condition| print::formula(program, &condition.conjunct(program)));
    let all: IndexSet<String> = of_variables.chain(of_terms).collect();
    let noun = if all.len() == 1 { "premise" } else { "premises" };
    let all: Vec<String> = all.iter().map(|premise| format!("`{premise}`")).collect();
    let name = &program.module.facts[index].name;
    (!all.is_empty())
        .then(|| format!("`{name}` {} {noun} {}", crate::decompose::TYPE_PREMISE, all.join(", ")))
}

/// Simplifies a condition by rewriting, assuming the domains that its own premises state.
fn given_premises(program: &Program, shapes: &Shapes, known: &Known, condition: &Expr) -> Expr {
    let mut premises = Vec::new();
    let rest = without_premises(&shapes.simplify_requirement(program, condition, &[]), &mut premises);
    let premises: Vec<Expr> = premises.iter().map(|premise| rewrite_closed(program, premise)).collect();
    rewrite(program, &with_typing(known.clone(), &premises), &rest)
}

/// Moves the premises of a formula that mention no bound variable into `premises`, and returns the rest.
fn without_premises(formula: &Expr, premises: &mut Vec<Expr>) -> Expr {
    match &formula.kind {
        ExprKind::Quantifier(Quantifier::Forall, names, inner) => {
            expr::for_all(names, without_premises(inner, premises))
        }
        ExprKind::Implies(premise, inner) => {
            let (closed, others): (Vec<_>, Vec<_>) =
                expr::conjuncts(premise).into_iter().partition(|it| expr::free_locals(it).is_empty());
            premises.extend(closed);
            expr::implies(&expr::and(others, premise.span), &without_premises(inner, premises))
        }
        _ => formula.clone(),
    }
}

/// Whether the conclusion of a formula is about a domain or a record's set of fields that is still unknown.
fn asks_for_type(formula: &Expr) -> bool {
    match &formula.kind {
        ExprKind::Quantifier(Quantifier::Forall, _, inner) | ExprKind::Implies(_, inner) => {
            asks_for_type(inner)
        }
        _ => expr::any(formula, &mut |part| match &part.kind {
            ExprKind::Domain(_) | ExprKind::IsSequence(_) => true,
            ExprKind::In(_, set) => matches!(set.kind, ExprKind::RecordSet(..)),
            _ => false,
        }),
    }
}
