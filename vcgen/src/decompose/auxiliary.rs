//! The obligations of auxiliary invariants, which no theorem states.
//!
//! Sound: the invariants of a group are proved together, so a proof that uses one of them depends on all of them.
//! They are proved only of the sorted reading of the specification, and have no well-definedness obligations: a
//! theorem that uses them shows itself that the steps in its cone of influence are well defined, and so that each
//! TLA+ behavior agrees on that cone with a sorted one.

use lang::source::Span;

use super::consecution::{Induction, prove_by_induction};
use super::facts::FactLibrary;
use super::goal::{Leaf, split_into_leaves};
use super::implication::{Implication, implication_obligations};
use super::property::Property;
use super::step_context::tier;
use super::subject::{SpecPosition, specification_at};
use super::tree_builder::{DraftObligation, TreeBuilder};
use super::well_definedness::add_to_property;
use super::{inheritance, singletons, theorem};
use crate::expr;
use crate::obligation::{
    Alternative, Closed, ClosingMethod, Conjunct, Effort, GeneratedInvariants, NodeId, ObligationIdx,
    ObligationKind, Source, TheoremPlan,
};
use crate::program::Program;

/// The name of the conjecture that a set has at most one member.
const SINGLETON: &str = "singleton";

/// Formulas that may together be an inductive invariant.
#[derive(Clone, Copy, Debug)]
pub struct InvariantGroup<'a> {
    /// The theorem below which the obligations go, and the specification.
    pub about: SpecPosition,
    /// The path segment of the obligations.
    pub name: &'a str,
    /// The formulas, with distinct names.
    pub conjuncts: &'a [Leaf],
}

/// Adds the obligations that a group is inductive, and its conjuncts to the library.
pub(super) fn plan_invariants(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    group: &InvariantGroup<'_>,
) -> Option<TheoremPlan> {
    let InvariantGroup { about, name, conjuncts } = *group;
    let (index, span) = (about.0, conjuncts.first()?.span);
    let specification = &specification_at(program, about)?;
    let mut plan = TheoremPlan { omitted: false, ..theorem::empty_plan(program, out, index) };
    let node = out.fresh_child(plan.node, name, "auxiliary invariants", plan.span);

    library.add_state_constraints(program, specification);
    inheritance::inherit_from_instance(program, out, library, index, node, &specification.key);
    let (n_checks, guards) = (out.tree.vacuity.len(), std::mem::take(&mut out.defined_guards));
    let induction = Induction { conjuncts, property: None };
    let mut proof = prove_by_induction(program, out, library, index, node, specification, induction);
    // The theorem checks the initial predicate itself.
    out.tree.vacuity.truncate(n_checks);
    out.defined_guards = guards;

    let whole = add_conjunction(out, node, &proof.obligations, span);
    library.add_auxiliary(conjuncts.to_vec(), vec![Source::Obligation(whole)], &specification.key);
    let formulas = conjuncts.iter().map(|leaf| leaf.raw.clone()).collect();
    let conjuncts = proof.conjuncts.clone();
    let invariants = GeneratedInvariants { about, conjuncts, formulas, whole, is_implied: false };
    out.tree.generated_invariants.push(invariants);

    proof.obligations.push(whole);
    plan.alternatives.push(proof);
    Some(plan)
}

/// Adds the invariant that the form of a refinement suggests, if any, with the obligations that it follows from
/// the known ones. These are attempted only if a proof uses it.
pub(super) fn add_conjectures(
    program: &Program,
    out: &mut TreeBuilder,
    library: &mut FactLibrary,
    index: usize,
    node: NodeId,
    property: &Property,
) {
    let Property::Refinement { specification, simulated, .. } = property else { return };
    let before: Vec<_> = library.raw_invariants_of(specification).collect();
    let Some(formula) = singletons::conjecture(program, simulated, &before).filter(|_| !before.is_empty())
    else {
        return;
    };
    let leaves = split_into_leaves(program, &formula).into_iter();
    let leaves: Vec<Leaf> = leaves.map(|leaf| Leaf { name: SINGLETON.to_owned(), ..leaf }).collect();
    let Some(span) = leaves.first().map(|leaf| leaf.span) else { return };

    let title = "invariants of the abstract specification";
    let child = out.fresh_child(node, SINGLETON, title, program.module.facts[index].span);
    let known = library.invariants_of(specification, tier::FACTS);
    let (kind, before) = (ObligationKind::Implication, before.into());
    let mut conjuncts = Vec::new();
    for leaf in &leaves {
        let implication = Implication { formula: &leaf.raw, premises: &known, kind: &kind, before: &before };
        let implied = implication_obligations(program, out, library, index, child, implication);
        let claimed =
            Property::Invariant { specification: specification.clone(), invariant: leaf.raw.clone() };
        let mut alternative = [Alternative::of(SINGLETON, child, implied)];
        add_to_property(program, out, library, index, child, &claimed, &mut alternative);

        let [Alternative { obligations, .. }] = alternative;
        for obligation in &obligations {
            out.tree.obligations[*obligation].effort = Effort::Likely;
        }
        let (name, span) = (leaf.name.clone(), leaf.span);
        conjuncts.push(Conjunct { name, span, obligations, supports: Vec::new(), is_typing: false });
    }

    let all: Vec<ObligationIdx> = conjuncts.iter().flat_map(|it| it.obligations.iter().copied()).collect();
    let whole = add_conjunction(out, child, &all, span);
    let formulas = leaves.iter().map(|leaf| leaf.raw.clone()).collect();
    // A hypothesis is withdrawn only if one of its direct sources fails.
    let sources = all.into_iter().chain([whole]).map(Source::Obligation).collect();
    library.add_auxiliary(leaves, sources, &specification.key);
    let invariants = GeneratedInvariants { about: (index, 0), conjuncts, formulas, whole, is_implied: true };
    out.tree.generated_invariants.push(invariants);
}

/// Adds a trivially true obligation that depends on all the given ones.
fn add_conjunction(
    out: &mut TreeBuilder,
    node: NodeId,
    obligations: &[ObligationIdx],
    span: Span,
) -> ObligationIdx {
    let draft = DraftObligation {
        kind: ObligationKind::Implication,
        hypotheses: Vec::new(),
        goal: expr::bool(true, span),
        dependencies: obligations.iter().copied().map(Source::Obligation).collect(),
        closed: Some(Closed { means: ClosingMethod::Rewriting, used: Vec::new() }),
        span,
        action: None,
        original: None,
    };
    out.add_obligation(node, "all", "conjunction of all conjuncts", draft)
}
