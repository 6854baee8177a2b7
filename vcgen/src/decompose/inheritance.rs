//! Transfers the theorems of an abstract specification to the specifications that refine it.
//!
//! If `Spec => V!Spec`, and the module of `V` has the theorem `Spec => []P`, then `Spec => []V!P`. A theorem
//! holds under any substitution for its constants and variables that satisfies the assumptions of its module
//! (Lamport, *Specifying Systems*, 2002, chapter 17). So those assumptions become obligations here, and the
//! theorem must be proved in its own module. Refinements compose in the same way: `Spec => V!Spec` and
//! `V!Spec => V!C!Spec` give `Spec => V!C!Spec`. A theorem about `V!Spec` itself needs no refinement, because
//! every specification implies itself.
//!
//! NOTE(image): the proof of `Spec => V!Spec` may assume `V!P` in the pre-state of each step. By the
//! induction hypothesis, all earlier steps are steps of `V!Spec` or leave its variables unchanged. Extended
//! by infinite stuttering, they form a behavior that satisfies the safety part of `V!Spec`. Invariants are
//! proved without fairness, so `V!P` holds in that behavior, and thus in the pre-state. It may not be assumed
//! in the post-state or in an initial state.
//!
//! The *image* of a refinement is the abstract invariants `V!P`. An *alternative* is one way to prove a
//! theorem. A `Key` identifies a specification up to alpha-equivalence.

use std::collections::{BTreeMap, BTreeSet};

use lang::source::Span;
use lang::typed::alpha::Key;
use lang::typed::{Expr, FactKind, Inherited, Time};

use super::facts::FactLibrary;
use super::implication::{Implication, implication_obligations};
use super::step_context::tier;
use super::tree_builder::{DraftObligation, TreeBuilder};
use super::well_definedness::of_instance_assumption;
use super::{Decomposition, Property, Specification, classify_theorem};
use crate::expr;
use crate::obligation::{Alternative, Closed, ClosingMethod, Hypothesis, NodeId, ObligationKind, Source};
use crate::program::Program;
use crate::well_definedness::{Analysis, Condition, Demand};

/// The name of the alternative that [`by_composition`] returns.
pub(super) const COMPOSED: &str = "composed";

/// Builds the alternative for a refinement that follows from known refinements by transitivity.
pub(crate) fn by_composition(
    out: &mut TreeBuilder,
    node: NodeId,
    span: Span,
    known: &[Source],
) -> Alternative {
    let draft = DraftObligation {
        kind: ObligationKind::Implication,
        hypotheses: Vec::new(),
        goal: expr::bool(true, span),
        dependencies: known.to_vec(),
        closed: Some(Closed { means: ClosingMethod::Rewriting, used: Vec::new() }),
        span,
        action: None,
        original: None,
    };
    let obligation = out.add_obligation(node, "composed", "follows from other refinements", draft);
    Alternative::of(COMPOSED, node, vec![obligation])
}

/// Adds the consequences of the refinement theorem at `index`: the invariants and refinements that are
/// theorems of the abstract module, and of the modules that it refines in turn.
pub(crate) fn inherit_from_refinement(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    index: usize,
    node: NodeId,
    from: &Key,
    to: &Key,
) {
    let refinement = Refinement { from, to, by: vec![Source::Fact(index)] };
    inherit_transitively(program, out, library, index, node, refinement, true);
}

/// Adds the theorems that an instantiated module has about this very specification, which trivially refines
/// itself.
pub(crate) fn inherit_from_instance(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    index: usize,
    node: NodeId,
    key: &Key,
) {
    let theorems = program.module.inherited.iter().filter(|inherited| inherited.kind == FactKind::Theorem);
    let is_of_specification = |inherited: &Inherited| {
        let property = classify_theorem(program, &program.unfold(inherited.operator, &[], Time::Now));
        property.is_ok_and(|property| property.specification().is_some_and(|known| known.key == *key))
    };
    if theorems.into_iter().any(is_of_specification) {
        let refinement = Refinement { from: key, to: key, by: Vec::new() };
        inherit_transitively(program, out, library, index, node, refinement, true);
    }
}

/// The invariants of an abstract specification, under the refinement mapping.
#[derive(Default)]
pub(crate) struct AbstractInvariants {
    pub(super) hypotheses: Vec<Hypothesis>,
    /// The same invariants in source form.
    pub(super) written: Vec<Expr>,
}

/// Returns the abstract invariants that a refinement proof may assume in the pre-state, as hypotheses and in
/// source form. See [NOTE(image)](self).
pub(super) fn abstract_hypotheses(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    index: usize,
    node: NodeId,
    specification: &Specification,
    to: &Key,
) -> AbstractInvariants {
    let checkpoint = library.checkpoint();
    let refinement = Refinement { from: &specification.key, to, by: Vec::new() };
    inherit_transitively(program, out, library, index, node, refinement, false);
    let (mut hypotheses, written) = library.added_since(checkpoint, specification, tier::FACTS);
    for hypothesis in &mut hypotheses {
        hypothesis.label = format!("image.{}", hypothesis.label);
    }
    library.roll_back(checkpoint);
    AbstractInvariants { hypotheses, written }
}

impl Decomposition {
    /// Whether a theorem states a refinement whose abstract specification has an invariant theorem.
    pub fn has_abstract_invariants(&self, fact: usize) -> bool {
        let program = &self.program;
        let inherited = program.module.inherited.iter().filter(|fact| fact.kind == FactKind::Theorem);
        let inherited = inherited.filter_map(|fact| {
            classify_theorem(program, &program.unfold(fact.operator, &[], Time::Now)).ok()
        });
        let known: Vec<Key> = inherited
            .filter_map(|property| match property {
                Property::Invariant { specification, .. } => Some(specification.key),
                _ => None,
            })
            .collect();
        let has_image = |property: &Property| match property {
            Property::Refinement { conclusion, .. } => {
                conclusion.as_ref().is_some_and(|to| known.contains(to))
            }
            Property::Invariant { .. }
            | Property::Formula(_)
            | Property::Liveness(_)
            | Property::Several(_) => false,
        };
        super::subject::properties_of(program, fact).iter().any(has_image)
    }
}

/// The statement that the specification `from` implies the specification `to`.
struct Refinement<'a> {
    from: &'a Key,
    to: &'a Key,
    /// The facts and obligations on which the statement depends.
    by: Vec<Source>,
}

/// Adds the invariants that follow, transitively, from one specification implying another, with the given
/// dependencies. If `is_proved` is set, the refinements themselves are recorded, too.
fn inherit_transitively(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    index: usize,
    node: NodeId,
    refinement: Refinement<'_>,
    is_proved: bool,
) {
    let Refinement { from, to, by } = refinement;
    let mut seen: Vec<Key> = Vec::new();
    let mut assumptions: BTreeMap<String, Vec<Source>> = BTreeMap::new();
    let mut pending = vec![(to.clone(), by)];
    let analysis = Analysis::new(program, BTreeSet::new(), &[]);
    while let Some((to, sources)) = pending.pop() {
        if library.refinement(from, &to).is_some() || seen.contains(&to) {
            continue;
        }
        if is_proved {
            library.add_refinement(from.clone(), to.clone(), sources.clone());
        }
        seen.push(to.clone());
        for (position, inherited) in program.module.inherited.iter().enumerate() {
            if inherited.kind != FactKind::Theorem {
                continue;
            }
            let statement = program.unfold(inherited.operator, &[], Time::Now);
            let Ok(property) = classify_theorem(program, &statement) else { continue };
            if property.specification().is_none_or(|specification| specification.key != to) {
                continue;
            }
            let assumed = match assumptions.get(&inherited.prefix) {
                Some(known) => known.clone(),
                None => {
                    instance_assumption_obligations(program, out, library, index, node, &inherited.prefix)
                }
            };
            assumptions.insert(inherited.prefix.clone(), assumed.clone());
            let dependencies = || {
                let theorem = [Source::Inherited(position)];
                sources.iter().chain(&theorem).chain(&assumed).cloned().collect::<Vec<Source>>()
            };
            match &property {
                // Skip an invariant with a term that cannot belong to its sort here: it had another sort in
                // its own module.
                Property::Invariant { invariant, .. }
                    if analysis
                        .conditions(invariant, Demand::Defined)
                        .iter()
                        .any(Condition::is_impossible) => {}
                Property::Invariant { invariant, .. } => {
                    library.add_invariant_with_sources(
                        program,
                        &inherited.name(),
                        dependencies(),
                        from,
                        invariant,
                    );
                }
                Property::Refinement { conclusion: Some(next), .. } => {
                    pending.push((next.clone(), dependencies()));
                }
                Property::Refinement { conclusion: None, .. }
                | Property::Formula(_)
                | Property::Liveness(_)
                | Property::Several(_) => {}
            }
        }
    }
}

/// Adds the obligations that the assumptions of an instantiated module hold under its substitution.
fn instance_assumption_obligations(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    prefix: &str,
) -> Vec<Source> {
    let instance_facts = program.module.inherited.iter().filter(|inherited| inherited.prefix == prefix);
    let mut obligations = Vec::new();
    for assumption in instance_facts.filter(|inherited| inherited.kind != FactKind::Theorem) {
        let path = format!("assumptions.{}", assumption.name());
        let below = out.child(node, &path, "assumptions of an instance", assumption.span);
        let formula = program.unfold(assumption.operator, &[], Time::Now);
        let (kind, nothing) = (ObligationKind::Implication, [].into());
        obligations.extend(implication_obligations(
            program,
            out,
            library,
            index,
            below,
            Implication { formula: &formula, premises: &[], kind: &kind, before: &nothing },
        ));
        obligations.extend(of_instance_assumption(program, out, library, index, below, &formula));
    }
    obligations.into_iter().map(Source::Obligation).collect()
}
