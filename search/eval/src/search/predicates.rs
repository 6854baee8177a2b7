//! Extracts the predicates to check from a module's theorems: the conjuncts of invariants, and lemmas about
//! states.

use lang::typed::{Expr, ExprKind, Fact, FactKind, Module, Time};

use super::Predicate;
use crate::specification::{self, SafetySpec};
use crate::successors::Reads;

/// Collects the conjuncts of `P` for every theorem `Spec => []P` about this specification, and every theorem
/// without primes or temporal operators.
pub fn default_predicates(module: &Module, spec: &SafetySpec) -> Vec<Predicate> {
    let reads = Reads::new(module);
    let mut collected: Vec<Predicate> = Vec::new();
    for fact in module.facts.iter().filter(|fact| fact.root && fact.kind == FactKind::Theorem) {
        let predicates = predicates_of(module, &reads, spec, fact).unwrap_or_default();
        for predicate in predicates {
            if !collected.iter().any(|known| known.formula.same_node(&predicate.formula)) {
                collected.push(predicate);
            }
        }
    }
    collected
}

/// Whether the [`default_predicates`] cover a theorem.
pub fn is_checked(module: &Module, spec: &SafetySpec, theorem: &Fact) -> bool {
    predicates_of(module, &Reads::new(module), spec, theorem).is_some()
}

fn predicates_of(module: &Module, reads: &Reads, spec: &SafetySpec, fact: &Fact) -> Option<Vec<Predicate>> {
    if let Some(claim) = specification::invariance_claim(module, fact) {
        let parts = claim.invariants.iter().flat_map(|invariant| conjuncts(module, &fact.name, invariant));
        return is_same_spec(&claim.spec, spec).then(|| parts.collect());
    }
    let is_predicate = !specification::is_temporal(module, &fact.statement)
        && reads.of(&fact.statement, Time::Next).is_empty();
    let reads_state = !reads.of(&fact.statement, Time::Now).is_empty();
    is_predicate
        .then(|| vec![Predicate { name: fact.name.clone(), formula: fact.statement.clone(), reads_state }])
}

/// Whether two specifications come from the same source locations.
fn is_same_spec(one: &SafetySpec, other: &SafetySpec) -> bool {
    let spans = |spec: &SafetySpec| {
        let init = spec.init.iter().map(|formula| formula.span);
        let next = spec.next.iter().flat_map(|(action, subscript)| [action.span, subscript.span]);
        init.chain(next).collect::<Vec<_>>()
    };
    spans(one) == spans(other)
}

/// Splits a formula into conjuncts, unfolding operators without parameters.
pub fn conjuncts(module: &Module, name: &str, formula: &Expr) -> Vec<Predicate> {
    let mut collected = Vec::new();
    let reads = Reads::new(module);
    collect_conjuncts(module, &reads, name.to_owned(), formula, &mut collected);
    collected
}

fn collect_conjuncts(
    module: &Module,
    reads: &Reads,
    name: String,
    formula: &Expr,
    into: &mut Vec<Predicate>,
) {
    if let ExprKind::And(items) = &formula.kind {
        for (position, item) in items.iter().enumerate() {
            collect_conjuncts(module, reads, format!("{name}.{}", position + 1), item, into);
        }
        return;
    }
    if let ExprKind::Apply(operator, args, Time::Now) = &formula.kind
        && args.is_empty()
        && !module.operators[*operator].recursive
    {
        let operator = &module.operators[*operator];
        return collect_conjuncts(module, reads, operator.name.clone(), &operator.body, into);
    }
    let reads_state = !reads.of(formula, Time::Now).is_empty();
    into.push(Predicate { name, formula: formula.clone(), reads_state });
}
