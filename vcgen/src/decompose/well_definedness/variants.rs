//! Candidate invariants that say which variant a value of the union sort has, such as
//! `pc = "done" => count \in Int`.
//!
//! The *union sort* holds the values of several other sorts, its *variants*. No sort shows which variant a
//! value has, and few modules state it. The candidates are the well-definedness conditions themselves; like
//! all candidates, they are proved before they are used.

use std::collections::BTreeSet;

use lang::typed::{Expr, ExprKind};

use crate::action::branches;
use crate::decompose::facts::is_constant;
use crate::decompose::specification::Specification;
use crate::expr;
use crate::program::Program;
use crate::well_definedness::{Analysis, Condition, Demand, Shapes};

/// More candidates than this would use up the budget of the search.
const MAX_CANDIDATES: usize = 32;

/// The conjunction of the candidates for a specification with these invariants, if there are any.
pub(in crate::decompose) fn variant_invariants(
    program: &Program,
    specification: &Specification,
    invariants: &[Expr],
) -> Option<Expr> {
    let sorts = &program.module.sorts;
    sorts.union()?;
    // A record that is used as a function has lost its fields along with its sort.
    let is_wanted = |condition: &Condition| {
        let is_field =
            matches!(&condition.term.kind, ExprKind::Index(_, key) if matches!(key.kind, ExprKind::Str(_)));
        !condition.is_untyped() && (is_field || condition.term.as_conversion(sorts).is_some())
    };
    let (analysis, shapes) = (Analysis::new(program, BTreeSet::new(), &[]), Shapes::of(program));
    let of_invariants = invariants.iter().flat_map(|invariant| analysis.conditions(invariant, Demand::Goal));
    let mut formulas: Vec<Expr> =
        of_invariants.filter(is_wanted).map(|condition| condition.formula()).collect();
    for branch in specification.next.iter().take(1).flat_map(|(action, _)| branches(program, action)) {
        let mut walk = analysis.branch(&branch);
        let mut conditions = walk.guard_conditions().0;
        conditions.extend(branch.next.keys().flat_map(|id| walk.value_conditions(*id, Demand::Defined)));
        let closed =
            conditions.into_iter().filter(is_wanted).map(|it| it.in_branch(&branch.params, &branch.guards));
        formulas.extend(closed.map(|condition| condition.conjunct(program)));
    }
    formulas.retain(|formula| {
        let is_open = !expr::is_bool(&shapes.simplify_requirement(program, formula, &[]), true);
        is_open
            && !expr::mentions_next(program, formula)
            && !is_constant(program, formula)
            && expr::free_locals(formula).is_empty()
    });
    let mut seen = BTreeSet::new();
    formulas.retain(|formula| seen.insert(lang::typed::alpha::key(formula)));
    formulas.truncate(MAX_CANDIDATES);
    let span = formulas.first()?.span;
    Some(expr::and(formulas, span))
}
