//! Well-definedness obligations: every formula that a proof uses means the same in TLA+ and in the sorted
//! reading, which is its interpretation in many-sorted logic.
//!
//! | formula | submodule |
//! | --- | --- |
//! | assumptions | `assumptions`; those of an instance in this file |
//! | initial predicate, actions, `[]P` and parameters of a specification | `typed_variables`, `actions` |
//! | abstract actions and action properties | `actions`, for each candidate proof |
//! | premises of liveness proofs about steps | `hoisting`, and `actions` for the rest |
//! | invariants, subscripts of abstract actions, lemmas | this file, and `type_premises` |
//!
//! The conditions of an invariant or a lemma may assume that formula itself, since its sorted reading is
//! proved without them. For the same reason, a theorem that a later proof uses needs no further conditions.
//! A lemma with a written proof is the exception: it is known in TLA+ only, so its conditions are those of an
//! assumption, and must not assume it.
//!
//! A *condition* is a well-definedness condition. It is *open* if rewriting does not prove it. An
//! *alternative* is one way to prove a theorem. A *cone* is a cone of influence.

mod actions;
mod assumptions;
mod cone;
mod hoisting;
mod open_conditions;
mod restated;
mod type_premises;
mod typed_variables;
mod variants;

use std::collections::BTreeSet;

use lang::typed::Expr;
use lang::typed::alpha::Key;

use self::cone::Cone;
use self::open_conditions::OpenConditions;
use super::facts::FactLibrary;
use super::goal::split_into_leaves;
use super::implication::{Implication, implication_obligations};
use super::property::Property;
use super::step_context::tier;
use super::tree_builder::TreeBuilder;
use super::written::BY_DEFINED_STEPS;
use crate::expr;
use crate::obligation::{
    Alternative, Hypothesis, NodeId, ObligationIdx, ObligationKind, Role, Source, TypePremise,
};
use crate::program::Program;
use crate::rewrite::{Known, rewrite_closed, typing};
use crate::well_definedness::{Analysis, Condition, Demand, LemmaConditions, Shapes, terminations};
pub(super) use actions::{DefinedGuards, StepConditions};
pub(super) use assumptions::AssumptionConditions;
pub(super) use cone::is_tautology;
pub(super) use hoisting::Hoisting;
pub(super) use restated::{add_to_restated, is_of_instance, restated_sources};
pub(super) use typed_variables::VariableTypesCache;
pub(crate) use typed_variables::is_error_branch;
pub(super) use variants::variant_invariants;

/// A theorem whose proof shows that the steps of a specification are well defined within a cone of influence.
#[derive(Clone, Debug)]
pub(super) struct DefinedCone {
    specification: Key,
    cone: Cone,
    theorem: usize,
}

/// The type premises that the obligations of a lemma assume.
#[derive(Default)]
pub(super) struct AssumedTypes {
    pub(super) premises: Vec<TypePremise>,
    /// The obligations that prove them all from the lemma's own premises; none if that is not attempted.
    pub(super) proof: Vec<ObligationIdx>,
}

/// Returns the well-definedness conditions of a temporal property that must hold in every reachable state.
fn state_conditions(analysis: &Analysis<'_>, property: &Property) -> Vec<Condition> {
    match property {
        Property::Invariant { invariant, .. } => analysis.conditions(invariant, Demand::Goal),
        // A step that leaves the subscript unchanged in the sorted reading must do so in TLA+.
        Property::Refinement { simulated, .. } => simulated
            .iter()
            .flat_map(|it| analysis.subscript_conditions(&it.binders, &it.subscript))
            .collect(),
        Property::Formula(_) | Property::Liveness(_) | Property::Several(_) => Vec::new(),
    }
}

/// Adds the well-definedness obligations of a property to all of its alternatives. Returns the type premises that
/// they assume.
pub(super) fn add_to_property(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    property: &Property,
    alternatives: &mut [Alternative],
) -> AssumedTypes {
    let specification = property.specification();
    let is_written = alternatives.iter().any(|alternative| alternative.name == BY_DEFINED_STEPS);
    let LemmaConditions { mut conditions, cases, assumed_typed } = match (property, specification) {
        _ if alternatives.is_empty() => return AssumedTypes::default(),
        (Property::Formula(lemma), _) if is_written => LemmaConditions::as_hypothesis(program, lemma),
        (Property::Formula(lemma), _) => {
            let concluded = type_premises::concluded(program, lemma);
            LemmaConditions::of(program, lemma, |variable| {
                !concluded.contains(&variable) && type_premises::is_printable(program, variable.0)
            })
        }
        (_, Some(specification)) => {
            let analysis =
                out.specifications.types_of(program, specification).analysis(program, specification);
            LemmaConditions {
                conditions: state_conditions(&analysis, property),
                ..LemmaConditions::default()
            }
        }
        (_, None) => return AssumedTypes::default(),
    };
    if conditions.is_empty() && cases.is_empty() {
        return AssumedTypes {
            premises: type_premises::describe(program, &assumed_typed, &[]),
            proof: Vec::new(),
        };
    }
    let mut premises = specification.map_or_else(Vec::new, |it| library.invariants_of(it, tier::FACTS));
    if let Property::Formula(claimed) | Property::Invariant { invariant: claimed, .. } = property
        && !is_written
    {
        premises.extend(
            split_into_leaves(program, claimed).into_iter().map(|leaf| premise(leaf.name, leaf.formula)),
        );
    }
    let formulas: Vec<Expr> = premises.iter().map(|premise| premise.formula.clone()).collect();
    let (shapes, known) = (Shapes::of(program), with_typing(Known::default(), &formulas));
    // Rewriting closes conditions with the domains that earlier invariants state. No unsat core names those
    // invariants, so they are added as dependencies here.
    let typing = premises.iter().zip(typing(&formulas)).filter(|(_, is_typing)| *is_typing);
    let mut sources: Vec<Source> = typing.flat_map(|(premise, _)| premise.sources.clone()).collect();
    sources.extend(terminations(program, &conditions).into_iter().map(Source::Obligation));
    sources.sort();
    sources.dedup();
    for idx in alternatives.iter().flat_map(|alternative| &alternative.obligations) {
        add_sources(out, *idx, &sources);
    }
    let mut assumed = Vec::new();
    let mut proof = Vec::new();
    if specification.is_none() && !is_written {
        assumed = type_premises::extract(program, &shapes, &known, &mut conditions);
        // Where the lemma gives each variable a type, the rest usually follows, although not by rewriting.
        if let Some(first) = assumed.first().filter(|_| assumed_typed.is_empty()) {
            let types = out.child(node, "types", "type premises", first.term.span);
            let open = OpenConditions::new(program, &shapes, &known, assumed.clone());
            proof = prove_open(program, out, library, index, types, &open, &premises);
        }
        premises.extend(assumed.iter().zip(1..).map(|(condition, number)| {
            premise(format!("value.{number}"), rewrite_closed(program, &condition.formula()))
        }));
    }
    let mut open = OpenConditions::new(program, &shapes, &known, conditions);
    open.extend(&cases);
    let obligations = prove_open(program, out, library, index, node, &open, &premises);
    for alternative in alternatives {
        alternative.obligations.extend(&obligations);
    }
    AssumedTypes { premises: type_premises::describe(program, &assumed_typed, &assumed), proof }
}

/// The obligations that an assumption of an instance is true in TLA+ if its sorted reading is. The instantiated module may
/// have read it at other sorts, or without any.
pub(super) fn of_instance_assumption(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    assumption: &Expr,
) -> Vec<ObligationIdx> {
    let conditions = Analysis::new(program, BTreeSet::new(), &[]).conditions(assumption, Demand::Goal);
    let mut obligations = Vec::from_iter(terminations(program, &conditions));
    let open = OpenConditions::new(program, &Shapes::of(program), &Known::default(), conditions);
    obligations.extend(prove_open(program, out, library, index, node, &open, &[]));
    obligations
}

/// Makes an invariant that follows from earlier ones depend on a proof that the steps are well defined within
/// its cone. That proof comes from earlier theorems if they cover the cone, and otherwise from `induction`.
pub(super) fn add_to_implied(
    program: &Program,
    out: &mut TreeBuilder,
    property: &Property,
    implied: &mut Alternative,
    induction: &Alternative,
) {
    let Some(specification) = property.specification() else { return };
    let earlier = |variable| {
        let covers =
            |it: &&DefinedCone| it.specification == specification.key && it.cone.0.contains(&variable);
        out.defined_cones.iter().find(covers).map(|it| Source::Fact(it.theorem))
    };
    let earlier: Option<Vec<Source>> = property.variables(program).into_iter().map(earlier).collect();
    // An invariant without variables still depends on the initial predicate, which may be false in the sorted
    // reading only.
    let sources = earlier.filter(|sources| !sources.is_empty()).unwrap_or_else(|| {
        let is_of_conjunct =
            |idx: &ObligationIdx| induction.conjuncts.iter().any(|it| it.obligations.contains(idx));
        implied.obligations.extend(induction.obligations.iter().filter(|idx| !is_of_conjunct(idx)));
        let guards = out.defined_guards.iter().filter(|it| it.specification == specification.key);
        let is_earlier = |it: &&DefinedGuards| {
            !it.sources.iter().any(
                |source| matches!(source, Source::Obligation(idx) if induction.obligations.contains(idx)),
            )
        };
        guards.filter(is_earlier).flat_map(|it| it.sources.clone()).collect()
    });
    for idx in implied.obligations.iter().filter(|idx| !induction.obligations.contains(idx)) {
        add_sources(out, *idx, &sources);
    }
}

/// Records that the proof of a property shows the steps to be well defined within its cone.
pub(super) fn record_cone(program: &Program, out: &mut TreeBuilder, theorem: usize, property: &Property) {
    let Some(specification) = property.specification() else { return };
    if states_tautology(program, property) {
        return;
    }
    let cone = out.specifications.types_of(program, specification).cone(program, property);
    out.defined_cones.push(DefinedCone { specification: specification.key.clone(), cone, theorem });
}

fn states_tautology(program: &Program, property: &Property) -> bool {
    matches!(property, Property::Invariant { invariant, .. } if is_tautology(program, &split_into_leaves(program, invariant)))
}

fn add_sources(out: &mut TreeBuilder, idx: ObligationIdx, sources: &[Source]) {
    let obligation = &mut out.tree.obligations[idx];
    // Termination is proved from the assumptions alone, and must not come to depend on itself.
    if matches!(obligation.kind, ObligationKind::Termination { .. }) {
        return;
    }
    let rests_on = &mut obligation.dependencies;
    for source in sources {
        if !rests_on.contains(source) {
            rests_on.push(source.clone());
        }
    }
}

/// Adds the obligations for open conditions about one state, or about constants.
fn prove_open(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    open: &OpenConditions,
    premises: &[Hypothesis],
) -> Vec<ObligationIdx> {
    let Some(formula) = open.formula() else { return Vec::new() };
    let node = out.child(node, "values", "well-definedness", formula.span);
    let before = premises.iter().filter(|it| !it.sources.is_empty()).map(|it| it.formula.clone()).collect();
    let kind = ObligationKind::Implication;
    let obligations = implication_obligations(
        program,
        out,
        library,
        index,
        node,
        Implication { formula: &formula, premises, kind: &kind, before: &before },
    );
    let path = out.tree.nodes[node].path.clone();
    let assumed = premises.iter().map(|it| it.formula.clone()).collect();
    open.annotate_obligations(program, out, &path, &obligations, (&assumed, None));
    obligations
}

fn premise(label: String, formula: Expr) -> Hypothesis {
    Hypothesis { role: Role::Known, label, formula, sources: Vec::new(), tier: tier::FACTS }
}

/// Extends a rewriting context with the typing conjuncts of some formulas, which state the domains of
/// functions.
fn with_typing(mut known: Known, formulas: &[Expr]) -> Known {
    let parts: Vec<Expr> = formulas.iter().flat_map(expr::conjuncts).collect();
    for (part, _) in parts.iter().zip(typing(&parts)).filter(|(_, is_typing)| *is_typing) {
        known.assume(part);
    }
    known
}
