//! Candidates for auxiliary invariants that the text of a module suggests: the conjuncts of its state predicates,
//! and types. The engine drops candidates until the rest is inductive.
//!
//! A *leaf* is one conjunct of a formula, with its enclosing universal quantifiers and premises.

use std::collections::BTreeSet;

use lang::sort::Sort;
use lang::typed::{
    Binder, BuiltinSet, Comparison, Expr, ExprKind, FactKind, Operator, OperatorId, Quantifier, Time,
};

use super::facts::is_constant;
use super::goal::{Leaf, split_into_leaves};
use super::property::{Property, classify_theorem, is_temporal};
use super::specification::Specification;
use super::type_invariants::infer_type_invariants;
use super::well_definedness::variant_invariants;
use crate::action::branches;
use crate::alpha::{Key, key};
use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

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

/// Returns the type invariants that the initial predicate and the actions suggest.
pub(super) fn type_candidates(program: &Program, specification: &Specification) -> Vec<Leaf> {
    let of_unions = variant_invariants(program, specification, &stated_invariants(program, specification));
    let mut all = Vec::new();
    let mut typed = types_from_init(program, specification);
    for (id, formula) in infer_type_invariants(program, specification) {
        let name = &program.module.variables[id].name;
        match typed.iter_mut().find(|(known, _)| known == name) {
            Some((_, known)) => *known = expr::and([known.clone(), formula], known.span),
            None => typed.push((name.clone(), formula)),
        }
    }
    typed.extend(of_unions.map(|formula| ("defined".to_owned(), formula)));
    for (variable, formula) in typed {
        let parts = split_into_leaves(program, &formula).into_iter().enumerate();
        all.extend(
            parts.map(|(position, leaf)| Leaf { name: format!("{variable}.{}", position + 1), ..leaf }),
        );
    }
    distinct(program, all)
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
fn is_state_predicate(program: &Program, id: OperatorId, operator: &Operator) -> bool {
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

/// Derives candidate type invariants from the initial predicate, by variable: domains of functions,
/// membership in `Nat`, and membership in constant sets.
fn types_from_init(program: &Program, specification: &Specification) -> Vec<(String, Expr)> {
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
