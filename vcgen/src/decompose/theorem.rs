//! Selects the proof rules for a theorem. Each rule yields an *alternative*, and the first alternative whose
//! obligations are all proved proves the theorem.
//!
//! The *image* of a refinement is the invariants of its abstract specification, under the refinement mapping.
//! A *claim* is a conjunct of a theorem's conclusion that is a liveness property.

use lang::sort::Sort;
use lang::typed::alpha::Key;
use lang::typed::{ExprKind, Proof, RANK_HINT};

use super::consecution::{Induction, prove_by_induction};
use super::facts::FactLibrary;
use super::goal::split_into_leaves;
use super::subject::properties_of;
use super::tree_builder::TreeBuilder;
use super::{
    Approach, Property, Specification, action_lemma, auxiliary, classify_theorem, inheritance, lemma,
    liveness, refinement, vacuity, well_definedness, written,
};
use crate::expr;
use crate::obligation::{Alternative, Effort, NodeId, Source, TheoremPlan};
use crate::program::Program;

/// A plan for a theorem without alternatives, at a new root.
pub(super) fn empty_plan(program: &Program, out: &mut TreeBuilder, index: usize) -> TheoremPlan {
    let fact = &program.module.facts[index];
    plan_at(program, index, out.add_root(&fact.name, fact.span))
}

/// A plan for a theorem without alternatives.
pub(super) fn plan_at(program: &Program, index: usize, node: NodeId) -> TheoremPlan {
    let fact = &program.module.facts[index];
    TheoremPlan {
        fact: index,
        name: fact.name.clone(),
        node,
        alternatives: Vec::new(),
        rejection: None,
        type_premises: Vec::new(),
        proof_of_type_premises: Vec::new(),
        restated: std::collections::BTreeSet::new(),
        checked_parts: std::collections::BTreeSet::new(),
        omitted: matches!(fact.proof, Proof::Omitted(_)),
        hints: 0,
        root: fact.root,
        span: fact.span,
    }
}

/// Puts before the alternatives a copy of each that also proves the type premises.
fn try_without_type_premises(out: &mut TreeBuilder, plan: &mut TheoremPlan) {
    if plan.proof_of_type_premises.is_empty() {
        return;
    }
    for obligation in &plan.proof_of_type_premises {
        let effort = &mut out.tree.obligations[*obligation].effort;
        *effort = (*effort).min(Effort::Tentative);
    }
    let mut copies = plan.alternatives.clone();
    for copy in &mut copies {
        copy.obligations.extend(&plan.proof_of_type_premises);
    }
    plan.alternatives.splice(..0, copies);
}

/// The hypotheses that a theorem gives to others without a derivation.
pub(super) fn statement(program: &Program, index: usize) -> FactLibrary {
    let mut library = FactLibrary::default();
    for property in properties_of(program, index) {
        add_statement(program, &mut library, index, &property);
    }
    library
}

/// Adds an invariant or a lemma that a theorem states to the library.
fn add_statement(program: &Program, library: &mut FactLibrary, index: usize, property: &Property) {
    let fact = &program.module.facts[index];
    match property {
        Property::Invariant { specification, invariant } => {
            let key = assumed_specification(program, index, specification);
            library.add_invariant_with_sources(
                program,
                &fact.name,
                vec![Source::Fact(index)],
                key,
                invariant,
            );
        }
        Property::Formula(_)
            if fact.root || is_cited(program, index) || !is_generic_lemma(program, index) =>
        {
            library.add_formula(program, index);
        }
        // A generic lemma of an extended module is about an unrelated sort, so it is left out unless it is cited.
        Property::Refinement { .. } | Property::Formula(_) | Property::Liveness(_) | Property::Several(_) => {
        }
    }
}

/// The specification that a theorem is about. One with an omitted proof may depend on the fairness conditions.
fn assumed_specification<'s>(program: &Program, index: usize, specification: &'s Specification) -> &'s Key {
    let is_omitted = matches!(program.module.facts[index].proof, Proof::Omitted(_));
    if is_omitted { &specification.full_key } else { &specification.key }
}

/// Adds the obligations of a theorem, and its conclusions to the library.
pub(super) fn plan_theorem(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    index: usize,
    approach: &Approach,
) -> TheoremPlan {
    let fact = &program.module.facts[index];
    let mut plan = empty_plan(program, out, index);
    let (node, omitted) = (plan.node, plan.omitted);
    if fact.rejection.is_some() {
        return TheoremPlan { rejection: fact.rejection.clone(), ..plan };
    }
    let property = match classify_theorem(program, &fact.statement) {
        Ok(property) => property,
        Err(error) => {
            plan.rejection = Some(error.into());
            return plan;
        }
    };
    let hints = match &fact.proof {
        Proof::By(hints) => {
            for strategy in &hints.strategies {
                let is_supported = match strategy.name.as_str() {
                    "NatInduction" | "SetInduction" => true,
                    "Witness" => matches!(property, Property::Refinement { .. } | Property::Several(_)),
                    "Rank" => hints
                        .defs
                        .iter()
                        .map(|def| &program.module.operators[*def])
                        .any(|operator| operator.name == RANK_HINT && operator.span == strategy.span),
                    _ => false,
                };
                if !is_supported {
                    let message =
                        format!("hint `{}` in the `BY` of `{}` is ignored", strategy.name, fact.name);
                    out.tree.notes.push(message);
                }
            }
            Some(hints)
        }
        Proof::None | Proof::Omitted(_) | Proof::Structured(_) => None,
    };
    let properties = match property {
        Property::Several(properties) => properties,
        one => vec![one],
    };
    plan.rejection =
        properties.iter().find_map(|property| out.specifications.rejection(program, index, property));
    if plan.rejection.is_some() {
        return plan;
    }
    for specification in properties.iter().filter_map(Property::specification) {
        library.add_state_constraints(program, specification);
        for unused in specification.unused.iter().filter(|it| !liveness::is_liveness(program, it)) {
            let text = crate::print::formula(program, unused);
            out.tree.notes.push(format!(
                "the premise `{text}` of `{}` is ignored: its form is not supported",
                fact.name
            ));
        }
        inheritance::inherit_from_instance(program, out, library, index, node, &specification.key);
    }
    if let [property] = properties.as_slice() {
        auxiliary::add_conjectures(program, out, library, index, node, property);
    }
    let (properties, claims) = liveness::separate(properties);
    let mut alternatives: Vec<Alternative> = Vec::new();
    match properties.as_slice() {
        _ if omitted => {}
        [Property::Formula(_)]
            if approach.written.is_some() && written::is_bounded(program, &fact.statement) =>
        {
            alternatives
                .extend(approach.written.as_ref().map(|facts| written::given(out, node, fact, facts)));
        }
        [Property::Formula(formula)] => {
            let may_use_all_facts = hints.is_none_or(|hints| !hints.only);
            let split = may_use_all_facts
                .then(|| action_lemma::prove_by_action(program, out, library, node, formula));
            match split.flatten() {
                Some(split) => alternatives.push(split),
                None => lemma::add_lemma_alternatives(
                    program,
                    out,
                    library,
                    index,
                    node,
                    formula,
                    &mut alternatives,
                ),
            }
        }
        [property @ Property::Invariant { specification, invariant }]
            if library.has_auxiliary(specification, &split_into_leaves(program, invariant)) =>
        {
            let mut implied =
                lemma::prove_from_invariants(program, out, library, index, node, specification, invariant);
            // Auxiliary invariants do not show that the steps are well defined.
            let leaves = split_into_leaves(program, invariant);
            let induction = Induction { conjuncts: &[], property: Some(&leaves) };
            let conditions = prove_by_induction(program, out, library, index, node, specification, induction);
            well_definedness::add_to_implied(program, out, property, &mut implied, &conditions);
            alternatives.push(implied);
        }
        [property] => {
            if let Property::Invariant { specification, invariant } = property
                && library.may_imply(program, specification, invariant)
                && hints.is_none_or(|hints| !hints.only)
            {
                let of = (specification, invariant);
                alternatives
                    .push(lemma::prove_from_invariants(program, out, library, index, node, of.0, of.1));
            }
            alternatives.extend(final_alternative(program, out, library, index, node, property, approach));
        }
        several => alternatives.push(prove_all(program, out, library, index, node, several, approach)),
    }
    if let Some((_, before)) = alternatives.split_last() {
        for obligation in before.iter().flat_map(Alternative::all_obligations) {
            let worth = &mut out.tree.obligations[obligation].effort;
            *worth = (*worth).min(Effort::Tentative);
        }
    }
    let mut is_restated = false;
    if let ([property @ Property::Invariant { .. }], [implied, induction]) =
        (properties.as_slice(), alternatives.as_mut_slice())
    {
        let restated = well_definedness::restated_sources(program, library, property);
        if let Some(sources) = restated.filter(|_| !approach.checks_inherited_steps) {
            well_definedness::add_to_restated(out, &sources, implied);
            is_restated = true;
        } else {
            well_definedness::add_to_implied(program, out, property, implied, induction);
        }
    }
    let mut are_types_provable = true;
    for property in &properties {
        let types = well_definedness::add_to_property(
            program,
            out,
            library,
            index,
            node,
            property,
            &mut alternatives,
        );
        are_types_provable &= types.premises.is_empty() || !types.proof.is_empty();
        plan.type_premises.extend(types.premises);
        plan.proof_of_type_premises.extend(types.proof);
    }
    plan.alternatives = alternatives;
    plan.restated = std::mem::take(&mut out.restated);
    if !are_types_provable {
        plan.proof_of_type_premises.clear();
    }
    try_without_type_premises(out, &mut plan);
    if !omitted {
        liveness::add_to_plan(program, out, library, &mut plan, &claims, approach);
    }
    if plan.rejection.is_none() {
        library.liveness_lemmas.extend(claims.iter().filter_map(|claim| claim.as_lemma(index)));
    }

    let is_composed = plan.alternatives.iter().any(|it| it.name.contains(inheritance::COMPOSED));
    for property in &properties {
        if !omitted && !is_composed && !is_restated {
            well_definedness::record_cone(program, out, index, property);
        }
        add_statement(program, library, index, property);
        if let Property::Refinement { specification, conclusion: Some(conclusion), .. } = property {
            let key = assumed_specification(program, index, specification);
            inheritance::inherit_from_refinement(program, out, library, index, node, key, conclusion);
        }
    }
    plan.hints = usize::from(hints.is_some());
    plan
}

/// Builds the final alternative for a temporal property: induction for an invariant, composition or
/// simulation for a refinement.
fn final_alternative(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    index: usize,
    node: NodeId,
    property: &Property,
    approach: &Approach,
) -> Option<Alternative> {
    match property {
        Property::Invariant { specification, invariant } => {
            let leaves = split_into_leaves(program, invariant);
            let induction = Induction { conjuncts: &leaves, property: Some(&leaves) };
            Some(prove_by_induction(program, out, library, index, node, specification, induction))
        }
        Property::Refinement { specification, init, simulated, conclusion } => {
            let known = conclusion.as_ref().and_then(|to| library.refinement(&specification.key, to));
            let span = program.module.facts[index].span;
            let is_restated = known.is_some_and(well_definedness::is_of_instance);
            if let Some(known) = known.filter(|_| !(is_restated && approach.checks_inherited_steps)) {
                let proof = inheritance::by_composition(out, node, span, known);
                if is_restated {
                    well_definedness::add_to_restated(out, known, &proof);
                }
                // No earlier theorem has checked the specification, which a substitution may have made vacuous.
                if !known.iter().any(|source| matches!(source, Source::Fact(_))) {
                    vacuity::check_initial_predicate(program, out, library, index, node, specification);
                    vacuity::check_actions(program, out, library, index, node, specification, &[]);
                }
                return Some(proof);
            }
            // The invariants of the abstract specification may be needed to show that the steps are well
            // defined.
            let mut needs_image = || {
                let variables = property.variables(program);
                !library.has_invariants_of(specification)
                    && well_definedness::StepConditions::new(program, out, index, specification, &variables)
                        .needs_invariant()
            };
            let image = match conclusion {
                Some(to) if approach.assumes_abstract_invariants || needs_image() => {
                    inheritance::abstract_hypotheses(program, out, library, index, node, specification, to)
                }
                _ => inheritance::AbstractInvariants::default(),
            };
            let goal = refinement::RefinementGoal { specification, init, simulated };
            Some(refinement::prove_by_simulation(program, out, library, index, node, goal, image))
        }
        Property::Formula(_) | Property::Liveness(_) | Property::Several(_) => None,
    }
}

/// Builds one alternative that proves several properties in order. Each may assume the invariants before it.
fn prove_all(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    index: usize,
    node: NodeId,
    properties: &[Property],
    approach: &Approach,
) -> Alternative {
    let fact = &program.module.facts[index];
    let checkpoint = library.checkpoint();
    let mut all = Alternative::of("", node, Vec::new());
    let mut names: Vec<String> = Vec::new();
    for (position, property) in properties.iter().enumerate() {
        let number = (position + 1).to_string();
        let child = out.child(node, &number, "one of several properties", fact.span);
        let Some(proof) = final_alternative(program, out, library, index, child, property, approach) else {
            continue;
        };
        if let Property::Invariant { specification, invariant } = property {
            let name = format!("{}.{number}", fact.name);
            let sources = proof.obligations.iter().copied().map(Source::Obligation).collect();
            library.add_invariant_with_sources(program, &name, sources, &specification.key, invariant);
        }
        if !names.contains(&proof.name) {
            names.push(proof.name);
        }
        all.obligations.extend(proof.obligations);
        all.parts.extend(proof.parts);
        all.conjuncts.extend(proof.conjuncts);
    }
    library.roll_back(checkpoint);
    all.name = names.join(" and ");
    all
}

/// Whether a fact is a generic lemma: it mentions no constant, variable or operator, and quantifies over an
/// uninterpreted sort.
fn is_generic_lemma(program: &Program, index: usize) -> bool {
    let mut is_open = false;
    let mentions = expr::any(&program.module.facts[index].statement, &mut |node| {
        is_open |= matches!(node.kind, ExprKind::Local(_)) && has_uninterpreted_sort(&node.sort);
        matches!(
            node.kind,
            ExprKind::Constant(_)
                | ExprKind::ConstantApply(..)
                | ExprKind::Variable(..)
                | ExprKind::Apply(..)
        )
    });
    is_open && !mentions
}

fn has_uninterpreted_sort(sort: &Sort) -> bool {
    match sort {
        Sort::Uninterpreted(_) => true,
        Sort::Set(inner) => has_uninterpreted_sort(inner),
        Sort::Function(from, to) => has_uninterpreted_sort(from) || has_uninterpreted_sort(to),
        Sort::Tuple(items) => items.iter().any(has_uninterpreted_sort),
        Sort::Bool | Sort::Int | Sort::Str | Sort::Record(_) => false,
    }
}

/// Whether a `BY` clause of the root module cites a fact.
fn is_cited(program: &Program, index: usize) -> bool {
    program.module.facts.iter().any(|fact| match &fact.proof {
        Proof::By(hints) => fact.root && hints.facts.contains(&index),
        Proof::Structured(_) | Proof::None | Proof::Omitted(_) => false,
    })
}
