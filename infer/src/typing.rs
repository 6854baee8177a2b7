//! Finds a type invariant. The type of each variable comes from the properties, from a predicate of the
//! module, or else from the sampled states.
//!
//! Invariant: the result is not trusted. The prover must prove it like any other conjunct.
#![allow(clippy::wildcard_enum_match_arm, reason = "few formulas are type constraints")]

mod shapes;

use std::collections::BTreeSet;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::search::{Predicate, conjuncts};
use eval::value::State;
use lang::ids::IdVec;
use lang::sort::Sort;
use lang::typed::{Expr, ExprKind as K, Module, Time, VariableId};

use crate::protocol::{Protocol, state_predicates};
use crate::states::{WorldId, Worlds};
use crate::vocabulary::Vocabulary;
use shapes::{Held, Shapes};

/// A type invariant.
#[derive(Clone, Debug, Default)]
pub(crate) struct Typing {
    /// A type constraint, `x \in S` or `x \subseteq S`, for each variable whose type was found.
    pub(crate) places: Vec<Expr>,
    /// The parts that are not among the properties: predicates of the module, and generated constraints.
    pub(crate) added: Vec<Expr>,
}

/// The variable that a type constraint is about.
fn placed(e: &Expr) -> Option<VariableId> {
    let (K::In(place, _) | K::SubsetEq(place, _)) = &e.kind else { return None };
    if let K::Variable(id, Time::Now) = &place.kind { Some(*id) } else { None }
}

/// Finds a type constraint for each variable.
pub(crate) fn typing(
    module: &Module,
    protocol: &Protocol,
    vocabulary: &Vocabulary,
    (worlds, reached): (&Worlds, &[(WorldId, &State)]),
) -> Typing {
    let mut found = Typing::default();
    let mut missing: BTreeSet<VariableId> = module.variables.ids().collect();
    let mut take = |claims: &[Predicate], found: &mut Typing| {
        let formulas = claims.iter().map(|claim| &claim.formula);
        let new: Vec<Expr> = formulas
            .filter(|formula| placed(formula).is_some_and(|id| missing.remove(&id)))
            .cloned()
            .collect();
        found.places.extend(new.iter().cloned());
        (!new.is_empty(), missing.is_empty())
    };
    let (_, mut is_whole) = take(&protocol.claims, &mut found);
    let evaluators: IdVec<WorldId, Evaluator<'_>> =
        worlds.instances.iter().map(|instance| Evaluator::new(module, instance, Bounds::Bounded)).collect();
    let states = || reached.iter().copied();
    let mut predicates: Vec<_> =
        state_predicates(module).into_iter().map(|own| (conjuncts(module, "typing", &own), own)).collect();
    // Prefer predicates with few conjuncts other than type constraints, since a predicate must be proved as a
    // whole.
    predicates.sort_by_key(|(parts, _)| parts.iter().filter(|part| placed(&part.formula).is_none()).count());
    for (parts, predicate) in predicates {
        let holds = |(world, state): (WorldId, _)| {
            evaluators[world].formula(&predicate, Moment { now: Some(state), next: None }) == Ok(true)
        };
        if !is_whole && parts.iter().any(|part| placed(&part.formula).is_some()) && states().all(holds) {
            let (is_new, now_whole) = take(&parts, &mut found);
            is_whole = now_whole;
            found.added.extend(is_new.then_some(predicate));
        }
    }
    for id in missing {
        let span = module.variables[id].span;
        let held: Held<'_> = states().map(|(world, state)| (world, &state[id])).collect();
        let mut shapes =
            Shapes { module, vocabulary, evaluators: &evaluators, roles: vocabulary.roles.clone(), span };
        let Some(set) = shapes.around(&module.variables[id].sort, vocabulary.variables[id], &held) else {
            continue;
        };
        let variable = Expr::new(K::Variable(id, Time::Now), module.variables[id].sort.clone(), span);
        let place = match &set.kind {
            K::Powerset(of) => K::SubsetEq(variable, of.clone()),
            _ => K::In(variable, set),
        };
        let place = Expr::new(place, Sort::Bool, span);
        found.places.push(place.clone());
        found.added.push(place);
    }
    found
}
