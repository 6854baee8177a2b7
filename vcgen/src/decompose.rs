//! Decomposition: turns a typed module into a tree of obligations. Proofs are split as they would be by hand:
//! by theorem, by action, by conjunct of the invariant, and by the elements that an action adds to a set.
//!
//! This file selects the proof rules for each theorem; each rule yields an *alternative*, and the first
//! alternative whose obligations are all proved proves the theorem. The rules are in the submodules, for
//! example `consecution` for invariants, `refinement` for refinements and `lemma` for formulas without
//! temporal operators. All of them use `goal` to split formulas into cases, and `facts` to collect
//! hypotheses.
//!
//! The *image* of a refinement is the invariants of its abstract specification, under the refinement mapping.
//! A *claim* is a conjunct of a theorem's conclusion that is a liveness property.

mod action_lemma;
mod by_cases;
mod candidate_invariants;
mod consecution;
mod counted_sets;
mod errors;
mod facts;
mod finiteness;
mod goal;
mod implication;
mod inheritance;
mod large_updates;
mod lemma;
pub mod liveness;
mod missing_always;
pub mod probes;
mod property;
mod recheck;
mod recursion;
mod refinement;
mod singletons;
mod specification;
mod split_limits;
mod step_context;
mod structured_proof;
mod tree_builder;
mod type_checking;
mod type_invariants;
mod unfolding;
mod vacuity;
mod well_definedness;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lang::diag::{Checked, Diagnostic};
use lang::sort::Sort;
use lang::typed::{ExprKind, Fact, FactKind, Module, Proof, RANK_HINT};

pub(crate) use self::step_context::tier;
use crate::alpha::Key;
use crate::budget::Budget;
use crate::expr;
use crate::obligation::{Alternative, Effort, NodeId, ProofTree, Source, TheoremPlan};
use crate::program::Program;
use crate::stack::with_large_stack;
pub use candidate_invariants::{
    CandidateInvariants, SpecCandidates, SpecPosition, collect_candidate_invariants,
};
pub use facts::FOUND;
use facts::FactLibrary;
pub(crate) use facts::definition_label;
pub use finiteness::{assume_finite, with_finiteness};
use goal::split_into_leaves;
pub use inheritance::refinements_with_abstract_invariants;
pub(crate) use property::{AbstractAction, Property, classify_theorem, is_temporal};
pub use recheck::{NEXT_VALUE_LABEL_PREFIX, rewrite_step_obligation};
pub(crate) use recursion::descent::{self, Descent};
pub(crate) use recursion::sums::{Sum, SumDefinition, recognize_primed_sum};
pub(crate) use specification::Specification;
pub use structured_proof::{BY_STEPS, may_follow_steps};
use tree_builder::TreeBuilder;

pub(crate) use unfolding::match_recursive_equation;
pub use vacuity::branch_source_hypotheses;
pub(crate) use well_definedness::is_error_branch;

/// The result of decomposing a module.
#[derive(Debug)]
pub struct Decomposition {
    /// The prepared module, to which the formulas of the obligations refer.
    pub program: Program,
    /// The obligations, arranged by theorem, action and conjunct.
    pub tree: ProofTree,
    /// The feedback that it was made with.
    pub guidance: Guidance,
}

impl Decomposition {
    /// Whether the fact with this index is about behaviors.
    pub fn is_temporal(&self, fact: usize) -> bool {
        is_temporal(&self.program, &self.program.module.facts[fact].statement)
    }

    /// Identifies the specification `Spec`, if the fact with this index has the form `Spec => P`.
    pub fn specification_of(&self, fact: usize) -> Option<Key> {
        let ExprKind::Implies(premise, _) = &self.program.module.facts[fact].statement.kind else {
            return None;
        };
        let parse = || Specification::parse(&self.program, premise).key;
        is_temporal(&self.program, premise).then(|| with_large_stack(parse))
    }
}

/// Optional outputs of decomposition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Extras {
    /// Whether to generate rechecks: extra obligations that validate the decomposition itself.
    pub rechecks: bool,
    /// Whether to record the derivation (trail) of each obligation.
    pub trails: bool,
}

/// Feedback from an earlier proof attempt, which adjusts the next decomposition of the same module.
#[derive(Clone, Debug, Default)]
pub struct Guidance {
    /// The theorems for which auxiliary invariants are inferred, each with the names of the candidates that
    /// have been eliminated.
    pub eliminated_candidates: BTreeMap<SpecPosition, BTreeSet<String>>,
    /// The definition whose conjuncts are the only candidates, if any.
    pub candidate_definition: Option<String>,
    /// Whether candidate invariants get a larger budget, because some of them hit the resource limit.
    pub has_larger_budget: bool,
    /// The refinement theorems whose steps may assume the invariants of the abstract module.
    pub use_abstract_invariants: BTreeSet<usize>,
    /// The theorems that are not proved. They are withheld from later proofs, which would otherwise be
    /// blocked.
    pub unproved: BTreeSet<usize>,
    /// The proposed proofs of liveness goals.
    pub liveness_proofs: BTreeMap<liveness::GoalId, Arc<liveness::Proof>>,
}

/// Splits the proofs of all theorems of a module into obligations.
pub fn decompose(module: &Module) -> Checked<Decomposition> {
    decompose_with_guidance(module, Extras::default(), &Guidance::default())
}

/// Like [`decompose`], but also generates the obligations that validate the decomposition.
pub fn decompose_with_rechecks(module: &Module) -> Checked<Decomposition> {
    decompose_with_guidance(module, Extras { rechecks: true, trails: false }, &Guidance::default())
}

/// Like [`decompose_with_rechecks`], but also records the derivation of each obligation.
pub fn decompose_with_trails(module: &Module) -> Checked<Decomposition> {
    decompose_with_guidance(module, Extras { rechecks: true, trails: true }, &Guidance::default())
}

/// Like [`decompose`], with a choice of optional outputs and with feedback from an earlier attempt.
pub fn decompose_with_guidance(
    module: &Module,
    extras: Extras,
    guidance: &Guidance,
) -> Checked<Decomposition> {
    decompose_within(module, Budget::default(), extras, guidance)
}

/// Like [`decompose_with_guidance`], under a work budget. If the budget is stopped, the result is incomplete
/// and must be discarded.
pub fn decompose_within(
    module: &Module,
    budget: Budget,
    extras: Extras,
    guidance: &Guidance,
) -> Checked<Decomposition> {
    with_large_stack(|| decompose_all(module, budget, extras, guidance))
}

fn decompose_all(
    module: &Module,
    budget: Budget,
    extras: Extras,
    guidance: &Guidance,
) -> Checked<Decomposition> {
    // Implicit assumptions come last in `facts`, but enter the library first so that every theorem can use
    // them.
    let is_written =
        |fact: &Fact| module.implicit_assumptions.iter().all(|implicit| implicit.statement != fact.name);
    let n_written = module.facts.iter().rposition(is_written).map_or(0, |last| last + 1);
    let mut program = Program::with_budget(module, budget);
    let mut out = TreeBuilder::default();
    out.budget = Arc::clone(program.budget());
    if extras.rechecks {
        out.split_formulas = Some(Vec::new());
    }
    if extras.trails {
        program.enable_trails();
    }
    let mut library = FactLibrary::default();
    let mut diagnostics: Vec<Diagnostic> = Vec::new();
    recursion::add_termination_obligations(&mut program, &mut out, &mut diagnostics);
    let assumption_conditions = well_definedness::AssumptionConditions::add(&program, &mut out);
    for index in n_written..program.module.facts.len() {
        library.add_formula(&program, index);
    }
    for (index, fact) in program.module.facts[..n_written].iter().enumerate() {
        if program.budget().is_stopped() {
            break;
        }
        diagnostics.extend(missing_always::missing_always_warning(&program, fact));
        match fact.kind {
            FactKind::Assumption | FactKind::Axiom => library.add_formula(&program, index),
            FactKind::Theorem => {
                let plan = plan_theorem(&program, &mut out, &mut library, index, guidance);
                out.tree.theorems.push(plan);
            }
        }
    }
    diagnostics.append(&mut out.specifications.warnings);
    assumption_conditions.attach(&mut out.tree);
    for plan in &mut out.tree.theorems {
        for alternative in &mut plan.alternatives {
            for (conjunct, supports) in alternative.conjuncts.iter_mut().zip(library.supports(plan.fact)) {
                conjunct.supports = supports;
            }
        }
    }
    vacuity::check_assumptions(&program, &mut out, &library);
    out.tree.derived_invariants = library.history;
    if let Some(split_formulas) = out.split_formulas.take() {
        out.tree.rechecks = recheck::build_rechecks(&program, &out.tree, split_formulas);
    }
    Checked { value: Decomposition { program, tree: out.tree, guidance: guidance.clone() }, diagnostics }
}

fn plan_theorem(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    index: usize,
    guidance: &Guidance,
) -> TheoremPlan {
    let fact = &program.module.facts[index];
    let mut plan = TheoremPlan {
        fact: index,
        name: fact.name.clone(),
        node: out.add_root(&fact.name, fact.span),
        alternatives: Vec::new(),
        rejection: None,
        omitted: matches!(fact.proof, Proof::Omitted(_)),
        hints: 0,
        root: fact.root,
        span: fact.span,
    };
    let (node, omitted) = (plan.node, plan.omitted);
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
        Proof::None | Proof::Omitted(_) => None,
        Proof::Structured(_) => {
            let how = if fact.steps.is_empty() {
                "is not used: the theorem is attempted automatically"
            } else {
                "is used, because no automatic proof was found"
            };
            out.tree.notes.push(format!("the structured proof of `{}` {how}", fact.name));
            None
        }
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
    for (position, specification) in
        candidate_invariants::distinct_specifications(&properties).into_iter().enumerate()
    {
        candidate_invariants::add_auxiliary_invariants(
            program,
            out,
            library,
            (index, position),
            node,
            specification,
            guidance,
        );
    }
    if let [property] = properties.as_slice() {
        candidate_invariants::add_conjectures(program, out, library, (index, 0), node, property, guidance);
    }
    let (properties, claims) = liveness::separate(properties);
    let n_defined_guards = out.defined_guards.len();
    let mut alternatives: Vec<Alternative> = Vec::new();
    match properties.as_slice() {
        _ if omitted => {}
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
        [property] => {
            if let Property::Invariant { specification, invariant } = property
                && library.may_imply(program, specification, invariant)
                && hints.is_none_or(|hints| !hints.only)
            {
                let of = (specification, invariant);
                alternatives
                    .push(lemma::prove_from_invariants(program, out, library, index, node, of.0, of.1));
            }
            alternatives.extend(final_alternative(program, out, library, index, node, property, guidance));
        }
        several => alternatives.push(prove_all(program, out, library, index, node, several, guidance)),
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
        is_restated = well_definedness::add_to_restated(program, out, library, index, property, implied);
        if !is_restated {
            well_definedness::add_to_implied(program, out, property, implied, induction);
        }
    }
    // A structured proof is read only after the automatic proof was unsuccessful, so it is tried first here.
    if let ([property], Some(automatic)) = (properties.as_slice(), alternatives.last()) {
        let by_steps = structured_proof::follow_structured_proof(
            program, out, library, index, node, property, automatic,
        );
        alternatives.splice(0..0, by_steps);
    }
    for property in &properties {
        well_definedness::add_to_property(program, out, library, index, node, property, &mut alternatives);
    }
    plan.alternatives = alternatives;
    if !omitted {
        liveness::add_to_plan(program, out, library, &mut plan, &claims, guidance);
    }
    let is_known = !guidance.unproved.contains(&index);
    if is_known && plan.rejection.is_none() {
        library.liveness_lemmas.extend(claims.iter().filter_map(|claim| claim.as_lemma(index)));
    }
    if !is_known {
        out.defined_guards.truncate(n_defined_guards);
    }
    let is_composed = plan.alternatives.iter().any(|it| it.name.contains(inheritance::COMPOSED));
    for property in properties.iter().filter(|_| is_known) {
        if !omitted && !is_composed && !is_restated {
            well_definedness::record_cone(program, out, index, property);
        }
        // A theorem with an omitted proof may depend on the whole specification, including its fairness
        // conditions.
        let of = |specification: &Specification| {
            if omitted { specification.full_key.clone() } else { specification.key.clone() }
        };
        match property {
            Property::Invariant { specification, invariant } => {
                let sources = vec![Source::Fact(index)];
                library.add_invariant_with_sources(
                    program,
                    &fact.name,
                    sources,
                    &of(specification),
                    invariant,
                );
            }
            Property::Refinement { specification, conclusion: Some(conclusion), .. } => {
                inheritance::inherit_from_refinement(
                    program,
                    out,
                    library,
                    index,
                    node,
                    &of(specification),
                    conclusion,
                );
            }
            Property::Formula(_)
                if fact.root || is_cited(program, index) || !is_generic_lemma(program, index) =>
            {
                library.add_formula(program, index);
            }
            // A generic lemma of an extended module is about an unrelated sort, so it is left out unless it
            // is cited.
            Property::Refinement { conclusion: None, .. }
            | Property::Formula(_)
            | Property::Liveness(_)
            | Property::Several(_) => {}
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
    guidance: &Guidance,
) -> Option<Alternative> {
    match property {
        Property::Invariant { specification, invariant } => {
            let leaves = split_into_leaves(program, invariant);
            Some(consecution::prove_by_induction(program, out, library, index, node, specification, &leaves))
        }
        Property::Refinement { specification, init, simulated, conclusion } => {
            let known = conclusion.as_ref().and_then(|to| library.refinement(&specification.key, to));
            let span = program.module.facts[index].span;
            if let Some(known) = known {
                return Some(inheritance::by_composition(out, node, span, known));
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
                Some(to) if guidance.use_abstract_invariants.contains(&index) || needs_image() => {
                    inheritance::abstract_hypotheses(program, out, library, index, node, specification, to)
                }
                _ => inheritance::AbstractInvariants::default(),
            };
            let goal = refinement::RefinementGoal { specification, init, simulated };
            let is_retried = guidance.use_abstract_invariants.contains(&index) && image.hypotheses.is_empty();
            let lemma = is_retried.then(|| refinement::singletons::at_most_one_member(program, simulated));
            let (checkpoint, mut of_lemma) = (library.checkpoint(), Vec::new());
            if let Some(lemma) = lemma.flatten() {
                of_lemma =
                    lemma::prove_from_invariants(program, out, library, index, node, specification, &lemma)
                        .obligations;
                // A state that falsifies the lemma does not refute the theorem.
                for idx in &of_lemma {
                    out.tree.obligations[*idx].original = None;
                }
                let sources = of_lemma.iter().copied().map(Source::Obligation).collect();
                library.add_invariant_with_sources(program, "singleton", sources, &specification.key, &lemma);
            }
            let mut proof = refinement::prove_by_simulation(program, out, library, index, node, goal, image);
            library.roll_back(checkpoint);
            proof.obligations.extend(of_lemma);
            Some(proof)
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
    guidance: &Guidance,
) -> Alternative {
    let fact = &program.module.facts[index];
    let checkpoint = library.checkpoint();
    let mut all = Alternative::of("", node, Vec::new());
    let mut names: Vec<String> = Vec::new();
    for (position, property) in properties.iter().enumerate() {
        let number = (position + 1).to_string();
        let child = out.child(node, &number, "one of several properties", fact.span);
        let Some(proof) = final_alternative(program, out, library, index, child, property, guidance) else {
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

/// Whether a proof cites a fact, either in a `BY` clause of the root module or in a structured proof.
fn is_cited(program: &Program, index: usize) -> bool {
    program.module.facts.iter().any(|fact| match &fact.proof {
        Proof::By(hints) => fact.root && hints.facts.contains(&index),
        Proof::Structured(_) => {
            fact.steps.all().iter().any(|step| step.cited.facts.contains(&program.module.facts[index].name))
        }
        Proof::None | Proof::Omitted(_) => false,
    })
}
