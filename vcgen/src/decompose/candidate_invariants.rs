//! Candidates for auxiliary invariants that the text of a module suggests: the conjuncts of its state predicates.
//! The engine drops candidates until the rest is inductive.
//!
//! A *leaf* is one conjunct of a formula, with its enclosing universal quantifiers and premises.

use std::collections::BTreeSet;

use lang::sort::Sort;
use lang::typed::alpha::{Key, key};
use lang::typed::{Comparison, Expr, ExprKind, FactKind, Operator, OperatorId, Time};

use super::facts::is_constant;
use super::goal::{Leaf, split_into_leaves};
use super::property::{Property, classify_theorem, is_temporal};
use super::specification::Specification;
use super::well_definedness::variant_invariants;
use crate::expr;
use crate::program::Program;

/// The name prefix of candidates that are invariants of an abstract specification, under the refinement mapping.
const IMAGE: &str = "image";

/// Returns the conjuncts of the state predicates and invariants that the module states.
pub(super) fn stated_candidates(program: &Program, specification: &Specification) -> Vec<Leaf> {
    let module = &program.module;
    let initial = |id: OperatorId| {
        specification
            .init
            .iter()
            .any(|other| matches!(other.kind, ExprKind::Apply(known, _, _) if known == id))
    };
    let mut formulas: Vec<Expr> = module
        .operators
        .iter_enumerated()
        .filter(|(id, operator)| !initial(*id) && is_state_predicate(program, *id, operator))
        .map(|(id, _)| program.applied(id, Time::Now))
        .collect();
    for fact in module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem) {
        if let Ok(Property::Formula(formula)) = classify_theorem(program, &fact.statement) {
            formulas.extend(pre_state_premises(program, &formula));
        }
    }
    formulas.extend(stated_invariants(program, specification));

    let mut all = match formulas.first().map(|formula| formula.span) {
        Some(span) => split_into_leaves(program, &expr::and(formulas, span)),
        None => Vec::new(),
    };
    all.extend(abstract_invariants(program, specification));
    distinct(program, all)
}

/// Returns the invariants that theorems state for a specification.
fn stated_invariants(program: &Program, specification: &Specification) -> Vec<Expr> {
    let theorems = program.module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem);
    let invariant = |fact: &lang::typed::Fact| match classify_theorem(program, &fact.statement) {
        Ok(Property::Invariant { specification: other, invariant }) if other.key == specification.key => {
            Some(invariant)
        }
        Ok(_) | Err(_) => None,
    };
    theorems.filter_map(invariant).collect()
}

/// Returns the conditions on values of the union sort under which the specification is well defined.
pub(super) fn variant_candidates(program: &Program, specification: &Specification) -> Option<Expr> {
    variant_invariants(program, specification, &stated_invariants(program, specification))
}

/// Removes repeated leaves, and those that say nothing about a state.
fn distinct(program: &Program, mut all: Vec<Leaf>) -> Vec<Leaf> {
    let mut seen = BTreeSet::new();
    all.retain(|leaf| {
        let is_nontrivial = !expr::is_bool(&leaf.formula, true) && !is_constant(program, &leaf.formula);
        is_nontrivial && seen.insert(key(&leaf.formula))
    });
    all
}

/// Returns the invariants of the abstract specifications that this one is stated to refine. If the refinement
/// holds, they are invariants of this specification, too.
fn abstract_invariants(program: &Program, specification: &Specification) -> Vec<Leaf> {
    let claims =
        |formulas: Vec<Expr>| formulas.into_iter().filter_map(|item| classify_theorem(program, &item).ok());
    let of_module = program.module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem);
    let refined: Vec<Key> = claims(of_module.map(|fact| fact.statement.clone()).collect())
        .filter_map(|claimed| match claimed {
            Property::Refinement { specification: item, conclusion, .. } if item.key == specification.key => {
                conclusion
            }
            _ => None,
        })
        .collect();
    if refined.is_empty() {
        return Vec::new();
    }
    let inherited = program.module.inherited.iter().filter(|item| item.kind == FactKind::Theorem);
    let invariants = claims(inherited.map(|item| program.unfold(item.operator, &[], Time::Now)).collect())
        .filter_map(|claimed| match claimed {
            Property::Invariant { specification: of, invariant } if refined.contains(&of.key) => {
                Some(invariant)
            }
            _ => None,
        });
    let conjuncts =
        invariants.flat_map(|invariant| split_into_leaves(program, &invariant)).map(|leaf| leaf.raw);
    let conjuncts: Vec<Expr> =
        conjuncts.filter_map(|conjuncts| eliminate_cardinality(program, conjuncts)).collect();
    let Some(span) = conjuncts.first().map(|conjuncts| conjuncts.span) else { return Vec::new() };
    let numbered = split_into_leaves(program, &expr::and(conjuncts, span)).into_iter().enumerate();
    numbered.map(|(position, leaf)| Leaf { name: format!("{IMAGE}.{}", position + 1), ..leaf }).collect()
}

/// Eliminates `Cardinality` and `IsFiniteSet`, which solvers handle poorly. `Cardinality(S) <= 1` becomes
/// `\A x, y \in S : x = y`; any other use gives `None`.
fn eliminate_cardinality(program: &Program, formula: Expr) -> Option<Expr> {
    use ExprKind as K;
    if let K::Compare(Comparison::LessEqual, size, one) = &formula.kind
        && let (K::Cardinality(set), K::Int(1)) = (&size.kind, &one.kind)
    {
        return crate::size_test::at_most_one(program, set);
    }
    let counts = expr::any(&formula, &mut |part| matches!(part.kind, K::IsFinite(_) | K::Cardinality(_)));
    (!counts).then_some(formula)
}

/// Whether an operator is a user-written state predicate without parameters.
pub(super) fn is_state_predicate(program: &Program, id: OperatorId, operator: &Operator) -> bool {
    let is_user_written = !operator.name.contains(['.', '!', '[']) && program.twin_of(id).is_none();
    is_user_written
        && operator.params.is_empty()
        && !operator.recursive
        && operator.body.sort == Sort::Bool
        && !program.is_action(id)
        && !program.support(id, Time::Now).is_empty()
        && !is_temporal(program, &operator.body)
}

/// Returns the state predicates among the premises of an action lemma: `J` in `J /\ [Next]_v => J'`.
fn pre_state_premises(program: &Program, formula: &Expr) -> Vec<Expr> {
    let ExprKind::Implies(premise, conclusion) = &formula.kind else { return Vec::new() };
    if !expr::mentions_next(program, conclusion) {
        return Vec::new();
    }
    let premises = expr::conjuncts(premise).into_iter();
    premises.filter(|premise| !expr::mentions_next(program, premise)).collect()
}
