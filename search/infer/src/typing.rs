//! Finds a type invariant. The type of each variable comes from the properties, from a predicate of the
//! module, or else from the types by rule that hold in the sampled states.
//!
//! Invariant: the result is not trusted. The prover must prove it like any other conjunct.
#![allow(clippy::wildcard_enum_match_arm, reason = "few formulas are type constraints")]

mod finiteness;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::search::{Predicate, conjuncts};
use eval::value::State;
use lang::ids::IdVec;
use lang::print_typed::expr as print;
use lang::source::Span;
use lang::typed::{Expr, ExprKind as K, Module, Symbol, Time, VariableId};
use vcgen::decompose::{Decomposition, Leaf};

use crate::candidate::Candidate;
use crate::judge::Formula;
use crate::pretty::readable_formula;
use crate::protocol::Protocol;
use crate::states::{InstanceId, InstanceSet};
use crate::vocabulary::Vocabulary;
use finiteness::Finiteness;

/// The type of a variable, as the text of its specification suggests it.
#[derive(Clone, Debug, Default)]
pub struct ProposedType {
    /// Formulas `x \in S` or `x \subseteq S`, in the order of preference.
    pub memberships: Vec<TypeFormula>,
    /// Formulas about its components, the outer ones first.
    pub parts: Vec<TypeFormula>,
}

/// A formula that reads one variable.
#[derive(Clone, Debug)]
pub struct TypeFormula {
    /// The formula with its sorts.
    pub formula: Expr,
    /// Its source. Sort inference may rewrite a formula into one that does not print as valid TLA+.
    pub text: String,
}

/// A type invariant.
#[derive(Clone, Debug, Default)]
pub(crate) struct TypeInvariant {
    /// For each variable, a type constraint, `x \in S` or `x \subseteq S`, or formulas about its parts.
    pub(crate) constraints: Vec<Expr>,
    /// The parts that are not among the properties: predicates of the module, and generated constraints.
    pub(crate) added: Vec<AddedType>,
}

/// A part of a type invariant that is not a property.
#[derive(Clone, Debug)]
pub(crate) struct AddedType {
    pub(crate) formula: Expr,
    pub(crate) text: String,
    /// The form in which it is proved, if that differs.
    readable: Option<Formula>,
}

impl AddedType {
    fn of_formula(module: &Module, formula: Expr) -> Self {
        Self { text: print(module, &formula), formula, readable: None }
    }

    fn of_clause(module: &Module, vocabulary: &Vocabulary, clause: &Candidate, span: Span) -> Self {
        let readable = readable_formula(module, vocabulary, clause);
        Self { formula: clause.formula(span), text: readable.text.clone(), readable: Some(readable) }
    }

    /// The form in which it is proved.
    pub(crate) fn readable(&self, module: &Arc<Module>) -> Formula {
        let plain =
            || Formula { module: Arc::clone(module), expr: self.formula.clone(), text: self.text.clone() };
        self.readable.clone().unwrap_or_else(plain)
    }
}

impl TypeInvariant {
    fn add(&mut self, constraint: AddedType) {
        self.constraints.push(constraint.formula.clone());
        self.added.push(constraint);
    }
}

/// The variable that a type constraint is about.
fn constrained_variable(e: &Expr) -> Option<VariableId> {
    let (K::In(element, _) | K::SubsetEq(element, _)) = &e.kind else { return None };
    if let K::Variable(id, Time::Now) = &element.kind { Some(*id) } else { None }
}

/// Finds a type constraint for each variable, and states which of its sets are finite.
pub(crate) fn infer_type_invariant(
    module: &Module,
    protocol: &Protocol,
    vocabulary: &Vocabulary,
    proposed: &BTreeMap<VariableId, ProposedType>,
    instances: &InstanceSet,
    reached: &[(InstanceId, &State)],
) -> TypeInvariant {
    let mut invariant = TypeInvariant::default();
    let mut missing: BTreeSet<VariableId> = module.variables.ids().collect();
    let mut take = |claims: &[Predicate], invariant: &mut TypeInvariant| {
        let formulas = claims.iter().map(|claim| &claim.formula);
        let new: Vec<Expr> = formulas
            .filter(|formula| constrained_variable(formula).is_some_and(|id| missing.remove(&id)))
            .cloned()
            .collect();
        invariant.constraints.extend(new.iter().cloned());
        (!new.is_empty(), missing.is_empty())
    };
    let (_, mut is_complete) = take(&protocol.claims, &mut invariant);
    let evaluators: IdVec<InstanceId, Evaluator<'_>> = instances
        .instances
        .iter()
        .map(|instance| Evaluator::new(module, instance, Bounds::Bounded))
        .collect();
    let holds = |formula: &Expr, states: &[(InstanceId, &State)]| {
        states.iter().all(|(instance, state)| {
            evaluators[*instance].formula(formula, Moment { now: Some(state), next: None }) == Ok(true)
        })
    };
    let mut predicates: Vec<_> = protocol
        .predicates
        .iter()
        .filter(|predicate| !protocol.is_initial(module, predicate))
        .cloned()
        .map(|definition| (conjuncts(module, "typing", &definition), definition))
        .collect();
    // Prefer predicates with few conjuncts other than type constraints, since a predicate must be proved as a
    // whole.
    predicates.sort_by_key(|(parts, _)| {
        parts.iter().filter(|part| constrained_variable(&part.formula).is_none()).count()
    });
    for (parts, predicate) in predicates {
        if !is_complete
            && parts.iter().any(|part| constrained_variable(&part.formula).is_some())
            && holds(&predicate, reached)
        {
            let (is_new, now_whole) = take(&parts, &mut invariant);
            is_complete = now_whole;
            invariant.added.extend(is_new.then(|| AddedType::of_formula(module, predicate)));
        }
    }

    for (id, ProposedType { memberships, parts }) in proposed.iter().filter(|it| missing.contains(it.0)) {
        let mut values = BTreeSet::new();
        let mut distinct = reached.to_vec();
        distinct.retain(|&(instance, state)| values.insert((instance, &state[*id])));

        let formulas = match memberships.iter().find(|it| holds(&it.formula, &distinct)) {
            Some(whole) => vec![whole],
            None => parts.iter().filter(|it| holds(&it.formula, &distinct)).collect(),
        };
        for TypeFormula { formula, text } in formulas.into_iter().cloned() {
            invariant.add(AddedType { formula, text, readable: None });
        }
    }

    for (id, Symbol { sort, span, .. }) in module.variables.iter_enumerated() {
        let variable = Expr::new(K::Variable(id, Time::Now), sort.clone(), *span);
        let mut finiteness = Finiteness { module, vocabulary, roles: vocabulary.roles.clone() };
        for clause in finiteness.clauses(&variable, vocabulary.variables[id], &[]) {
            invariant.added.push(AddedType::of_clause(module, vocabulary, &clause, protocol.next.span));
        }
    }
    tracing::debug!("inferred types: {:#?}", invariant.added.iter().map(|it| &it.text).collect::<Vec<_>>());
    invariant
}

/// The facts that a type consists of: domains, lower bounds, upper bounds and so on. Some may be inductive although
/// the whole is not.
pub fn type_parts(decomposition: &Decomposition, whole: &Leaf) -> Vec<Leaf> {
    let parts = decomposition.conjuncts(&whole.formula);
    if parts.len() == 1 {
        return Vec::new();
    }
    parts.into_iter().zip(1..).map(|(leaf, number)| leaf.named(&format!("{}.{number}", whole.name))).collect()
}
