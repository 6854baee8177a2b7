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

use std::collections::{BTreeMap, BTreeSet};

use lang::source::Span;
use lang::typed::{Expr, FactKind, Inherited, Time};

use super::facts::Library;
use super::implication::by_leaves;
use super::output::{Draft, Output};
use super::step::tier;
use super::{Claim, Decomposition, Specification, claim};
use crate::alpha::Key;
use crate::expr;
use crate::obligation::{Alternative, Closed, Hypothesis, Means, NodeId, ObligationKind, Source};
use crate::program::Program;
use crate::well_definedness::{Analysis, Condition, Demand};

/// The name of the alternative that [`by_composition`] returns.
pub(super) const COMPOSED: &str = "composed";

/// Builds the alternative for a refinement that follows from known refinements by transitivity.
pub(crate) fn composed(out: &mut Output, node: NodeId, span: Span, known: &[Source]) -> Alternative {
    let draft = Draft {
        kind: ObligationKind::Implication,
        hypotheses: Vec::new(),
        goal: expr::bool(true, span),
        rests_on: known.to_vec(),
        closed: Some(Closed { means: Means::Rewriting, used: Vec::new() }),
        span,
        action: None,
        claim: None,
    };
    let obligation = out.obligation(node, "composed", "follows from other refinements", draft);
    Alternative::of(COMPOSED, node, vec![obligation])
}

/// Adds the consequences of the refinement theorem at `index`: the invariants and refinements that are
/// theorems of the abstract module, and of the modules that it refines in turn.
pub(crate) fn inherit(
    program: &Program,
    out: &mut Output,
    library: &mut Library,
    index: usize,
    node: NodeId,
    (from, to): (&Key, &Key),
) {
    inherit_by(program, out, library, index, node, (from, to, vec![Source::Fact(index)]), true);
}

/// Adds the theorems that an instantiated module has about this very specification, which trivially refines
/// itself.
pub(crate) fn inherit_own(
    program: &Program,
    out: &mut Output,
    library: &mut Library,
    index: usize,
    node: NodeId,
    own: &Key,
) {
    let theorems = program.module.inherited.iter().filter(|inherited| inherited.kind == FactKind::Theorem);
    let is_own = |inherited: &Inherited| {
        let claimed = claim(program, &program.unfold(inherited.operator, &[], Time::Now));
        claimed.is_ok_and(|claimed| claimed.specification().is_some_and(|known| known.key == *own))
    };
    if theorems.into_iter().any(is_own) {
        inherit_by(program, out, library, index, node, (own, own, Vec::new()), true);
    }
}

/// Returns the abstract invariants that a refinement proof may assume in the pre-state, as hypotheses and in
/// source form. See [NOTE(image)](self).
pub(super) fn of_image(
    program: &Program,
    out: &mut Output,
    library: &mut Library,
    index: usize,
    node: NodeId,
    (specification, to): (&Specification, &Key),
) -> (Vec<Hypothesis>, Vec<Expr>) {
    let mark = library.mark();
    let own = (&specification.key, to, Vec::new());
    inherit_by(program, out, library, index, node, own, false);
    let (mut hypotheses, written) = library.added_since(mark, specification, tier::FACTS);
    for hypothesis in &mut hypotheses {
        hypothesis.label = format!("image.{}", hypothesis.label);
    }
    library.forget(mark);
    (hypotheses, written)
}

/// Selects those of `theorems` that state a refinement whose abstract specification has an invariant theorem.
pub fn with_images(decomposition: &Decomposition, theorems: &BTreeSet<usize>) -> BTreeSet<usize> {
    // Work on a copy, so that fresh variables do not leak into the decomposition.
    let program = &decomposition.program.clone();
    let inherited = program.module.inherited.iter().filter(|own| own.kind == FactKind::Theorem);
    let inherited =
        inherited.filter_map(|own| claim(program, &program.unfold(own.operator, &[], Time::Now)).ok());
    let known: Vec<Key> = inherited
        .filter_map(|claimed| match claimed {
            Claim::Invariant { specification, .. } => Some(specification.key),
            Claim::Refinement { .. } | Claim::Formula(_) | Claim::Several(_) => None,
        })
        .collect();
    if known.is_empty() {
        return BTreeSet::new();
    }
    let has_image = |claimed: &Claim| match claimed {
        Claim::Refinement { conclusion: Some(to), .. } => known.contains(to),
        Claim::Refinement { .. } | Claim::Invariant { .. } | Claim::Formula(_) | Claim::Several(_) => false,
    };
    let is_wanted = |index: &usize| match claim(program, &program.module.facts[*index].statement) {
        Ok(Claim::Several(claims)) => claims.iter().any(has_image),
        Ok(claimed) => has_image(&claimed),
        Err(_) => false,
    };
    theorems.iter().copied().filter(is_wanted).collect()
}

/// Adds the invariants that follow, transitively, from one specification implying another, with the given
/// dependencies. If `is_proved` is set, the refinements themselves are recorded, too.
fn inherit_by(
    program: &Program,
    out: &mut Output,
    library: &mut Library,
    index: usize,
    node: NodeId,
    (from, to, by): (&Key, &Key, Vec<Source>),
    is_proved: bool,
) {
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
            let Ok(claimed) = claim(program, &statement) else { continue };
            if claimed.specification().is_none_or(|specification| specification.key != to) {
                continue;
            }
            let assumed = match assumptions.get(&inherited.prefix) {
                Some(known) => known.clone(),
                None => assumed(program, out, library, index, node, &inherited.prefix),
            };
            assumptions.insert(inherited.prefix.clone(), assumed.clone());
            let rests_on = || {
                let own = [Source::Inherited(position)];
                sources.iter().chain(&own).chain(&assumed).cloned().collect::<Vec<Source>>()
            };
            match &claimed {
                // Skip an invariant with a term that cannot belong to its sort here: it had another sort in
                // its own module.
                Claim::Invariant { invariant, .. }
                    if analysis
                        .conditions(invariant, Demand::Defined)
                        .iter()
                        .any(Condition::is_impossible) => {}
                Claim::Invariant { invariant, .. } => {
                    library.inherit_invariant(program, &inherited.name(), rests_on(), from, invariant);
                }
                Claim::Refinement { conclusion: Some(next), .. } => pending.push((next.clone(), rests_on())),
                Claim::Refinement { conclusion: None, .. } | Claim::Formula(_) | Claim::Several(_) => {}
            }
        }
    }
}

/// Adds the obligations that the assumptions of an instantiated module hold under its substitution.
fn assumed(
    program: &Program,
    out: &mut Output,
    library: &Library,
    index: usize,
    node: NodeId,
    prefix: &str,
) -> Vec<Source> {
    let own = program.module.inherited.iter().filter(|inherited| inherited.prefix == prefix);
    let mut obligations = Vec::new();
    for assumption in own.filter(|inherited| inherited.kind != FactKind::Theorem) {
        let path = format!("assumptions.{}", assumption.name());
        let below = out.child(node, &path, "assumptions of an instance", assumption.span);
        let formula = program.unfold(assumption.operator, &[], Time::Now);
        let (kind, nothing) = (ObligationKind::Implication, [].into());
        obligations.extend(by_leaves(program, out, library, index, below, &formula, &[], &kind, &nothing));
    }
    obligations.into_iter().map(Source::Obligation).collect()
}
