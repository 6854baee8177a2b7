//! Decomposition: turns a typed module into a tree of obligations. Proofs are split as they would be by hand:
//! by theorem, by action, by conjunct of the invariant, and by the elements that an action adds to a set.
//!
//! This file selects the proof rules for each theorem. The rules are in the submodules, for example
//! `consecution` for invariants, `refinement` for refinements and `lemma` for formulas without temporal
//! operators. All of them use `goal` to split formulas into cases, and `facts` to collect hypotheses.

mod beside;
mod by_cases;
mod claim;
mod consecution;
mod counted;
mod each_value;
mod errors;
mod facts;
mod finiteness;
mod found;
mod goal;
mod implication;
mod inheritance;
mod initial;
mod lemma;
mod output;
mod places;
pub mod probes;
mod recheck;
mod recursion;
mod refinement;
mod specification;
mod splitting;
mod step;
mod steps;
mod transition;
mod unfolding;
mod vacuity;
mod well_definedness;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lang::diag::{Checked, Diagnostic};
use lang::sort::Sort;
use lang::typed::{AssumedAbout, ExprKind, Fact, FactKind, Module, Proof};

use crate::budget::Budget;
use crate::expr;
use crate::obligation::{Alternative, NodeId, ProofTree, Source, TheoremPlan, Worth};
use crate::program::Program;
use crate::stack::with_room;
pub(crate) use beside::may_be_alike;
pub(crate) use claim::{Claim, Simulated, claim, is_temporal};
pub use facts::FOUND;
use facts::Library;
pub(crate) use facts::definition_label;
pub use finiteness::with_finiteness;
pub use found::{About, Candidate, Candidates, worth_a_search};
use goal::leaves;
pub use inheritance::with_images;
use output::Output;
pub use recheck::{ACROSS, equation};
pub(crate) use recursion::descent::{self, Descent};
pub(crate) use recursion::summands::{Adds, Sum, adds_after};
pub(crate) use specification::Specification;
pub use steps::{BY_STEPS, may_follow_steps};
pub(crate) use unfolding::unfolding;
pub use vacuity::as_written;

/// The result of decomposing a module.
#[derive(Debug)]
pub struct Decomposition {
    /// The prepared module, to which the formulas of the obligations refer.
    pub program: Program,
    /// The obligations, arranged by theorem, action and conjunct.
    pub tree: ProofTree,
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
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Guidance {
    /// The theorems for which auxiliary invariants are inferred, each with the names of the candidates that
    /// have been eliminated.
    pub found: BTreeMap<About, BTreeSet<String>>,
    /// Whether candidate invariants get a larger budget, because some of them hit the resource limit.
    pub is_patient: bool,
    /// The refinement theorems whose steps may assume the invariants of the abstract module.
    pub joint: BTreeSet<usize>,
    /// The theorems that are not proved. They are withheld from later proofs, which would otherwise be
    /// blocked.
    pub unproved: BTreeSet<usize>,
}

/// Splits the proofs of all theorems of a module into obligations.
pub fn decompose(module: &Module) -> Checked<Decomposition> {
    decompose_again(module, Extras::default(), &Guidance::default())
}

/// Like [`decompose`], but also generates the obligations that validate the decomposition.
pub fn decompose_with_rechecks(module: &Module) -> Checked<Decomposition> {
    decompose_again(module, Extras { rechecks: true, trails: false }, &Guidance::default())
}

/// Like [`decompose_with_rechecks`], but also records the derivation of each obligation.
pub fn decompose_with_trails(module: &Module) -> Checked<Decomposition> {
    decompose_again(module, Extras { rechecks: true, trails: true }, &Guidance::default())
}

/// Like [`decompose`], with a choice of optional outputs and with feedback from an earlier attempt.
pub fn decompose_again(module: &Module, extras: Extras, guidance: &Guidance) -> Checked<Decomposition> {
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
    with_room(|| decompose_all(module, budget, extras, guidance))
}

fn decompose_all(
    module: &Module,
    budget: Budget,
    extras: Extras,
    guidance: &Guidance,
) -> Checked<Decomposition> {
    // Implicit assumptions come last in `facts`, but enter the library first so that every theorem can use
    // them.
    let is_written = |fact: &Fact| module.assumed_sorts.iter().all(|own| own.statement != fact.name);
    let n_written = module.facts.iter().rposition(is_written).map_or(0, |last| last + 1);
    let mut program = Program::with_budget(module, budget);
    let mut out = Output::default();
    out.budget = Arc::clone(program.budget());
    if extras.rechecks {
        out.wholes = Some(Vec::new());
    }
    if extras.trails {
        program.want_trails();
    }
    let mut library = Library::default();
    let mut diagnostics: Vec<Diagnostic> = Vec::new();
    recursion::terminations(&mut program, &mut out, &mut diagnostics);
    let assumption_conditions = well_definedness::AssumptionConditions::add(&program, &mut out);
    for index in n_written..program.module.facts.len() {
        library.add_formula(&program, index);
    }
    for (index, fact) in program.module.facts[..n_written].iter().enumerate() {
        if program.budget().is_stopped() {
            break;
        }
        diagnostics.extend(initial::warning(&program, fact));
        match fact.kind {
            FactKind::Assumption | FactKind::Axiom => library.add_formula(&program, index),
            FactKind::Theorem => {
                let plan = theorem(&program, &mut out, &mut library, index, guidance);
                out.tree.theorems.push(plan);
            }
        }
    }
    if out.specifications.wants_kinds
        && !module.assumed_sorts.iter().any(|own| own.about == AssumedAbout::Choice)
    {
        let mut alike = module.clone();
        if beside::assume_alike(&program, &mut alike) {
            return decompose_all(&alike, program.budget().renewed(), extras, guidance);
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
    vacuity::assumptions(&program, &mut out, &library);
    if let Some(wholes) = out.wholes.take() {
        out.tree.rechecks = recheck::rechecks(&program, &out.tree, wholes);
    }
    Checked { value: Decomposition { program, tree: out.tree }, diagnostics }
}

fn theorem(
    program: &Program,
    out: &mut Output,
    library: &mut Library,
    index: usize,
    guidance: &Guidance,
) -> TheoremPlan {
    let fact = &program.module.facts[index];
    let mut plan = TheoremPlan {
        fact: index,
        name: fact.name.clone(),
        node: out.root(&fact.name, fact.span),
        alternatives: Vec::new(),
        refused: None,
        omitted: matches!(fact.proof, Proof::Omitted(_)),
        hints: 0,
        root: fact.root,
        span: fact.span,
    };
    let (node, omitted) = (plan.node, plan.omitted);
    let claim = match claim(program, &fact.statement) {
        Ok(claim) => claim,
        Err(error) => {
            plan.refused = Some(error.into());
            return plan;
        }
    };
    let hints = match &fact.proof {
        Proof::By(hints) => {
            for strategy in &hints.strategies {
                let is_heeded = match strategy.name.as_str() {
                    "NatInduction" | "SetInduction" => true,
                    "Witness" => matches!(claim, Claim::Refinement { .. } | Claim::Several(_)),
                    _ => false,
                };
                if !is_heeded {
                    let remark =
                        format!("hint `{}` in the `BY` of `{}` is ignored", strategy.name, fact.name);
                    out.tree.notes.push(remark);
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
    let claims = match claim {
        Claim::Several(claims) => claims,
        one @ (Claim::Invariant { .. } | Claim::Refinement { .. } | Claim::Formula(_)) => vec![one],
    };
    plan.refused = claims.iter().find_map(|claim| out.specifications.refusal(program, index, claim));
    if plan.refused.is_some() {
        return plan;
    }
    for specification in claims.iter().filter_map(Claim::specification) {
        library.add_premises(program, specification);
        for unused in &specification.unused {
            let text = crate::print::formula(program, unused);
            out.tree.notes.push(format!("`{text}` among the premises of `{}` is not used", fact.name));
        }
        inheritance::inherit_own(program, out, library, index, node, &specification.key);
    }
    for (position, specification) in found::specifications(&claims).into_iter().enumerate() {
        found::add(program, out, library, ((index, position), node), specification, guidance);
    }
    let n_defined_guards = out.defined_guards.len();
    let mut alternatives: Vec<Alternative> = Vec::new();
    match claims.as_slice() {
        _ if omitted => {}
        [Claim::Formula(formula)] => {
            let is_free = hints.is_none_or(|hints| !hints.only);
            let split = is_free.then(|| transition::by_action(program, out, library, node, formula));
            match split.flatten() {
                Some(split) => alternatives.push(split),
                None => lemma::alternatives(program, out, library, index, node, formula, &mut alternatives),
            }
        }
        [claim] => {
            if let Claim::Invariant { specification, invariant } = claim
                && library.may_imply(program, specification, invariant)
                && hints.is_none_or(|hints| !hints.only)
            {
                let of = (specification, invariant);
                alternatives.push(lemma::implied(program, out, library, index, node, of.0, of.1));
            }
            alternatives.extend(decisive(program, out, library, (index, node), claim, guidance));
        }
        several => alternatives.push(all_of(program, out, library, (index, node), several, guidance)),
    }
    if let Some((_, before)) = alternatives.split_last() {
        for obligation in before.iter().flat_map(Alternative::all) {
            let worth = &mut out.tree.obligations[obligation].worth;
            *worth = (*worth).min(Worth::Tentative);
        }
    }
    let mut is_restated = false;
    if let ([claim @ Claim::Invariant { .. }], [implied, induction]) =
        (claims.as_slice(), alternatives.as_mut_slice())
    {
        is_restated = well_definedness::add_to_restated(program, out, library, index, claim, implied);
        if !is_restated {
            well_definedness::add_to_implied(program, out, claim, implied, induction);
        }
    }
    // A structured proof is read only after the automatic proof was unsuccessful, so it is tried first here.
    if let ([claim], Some(usual)) = (claims.as_slice(), alternatives.last()) {
        let by_steps = steps::by_steps(program, out, library, (index, node), claim, usual);
        alternatives.splice(0..0, by_steps);
    }
    for claim in &claims {
        well_definedness::add_to_claim(program, out, library, index, node, claim, &mut alternatives);
    }
    let is_known = !guidance.unproved.contains(&index);
    if !is_known {
        out.defined_guards.truncate(n_defined_guards);
    }
    let is_composed = alternatives.iter().any(|it| it.name.contains(inheritance::COMPOSED));
    for claim in claims.iter().filter(|_| is_known) {
        if !omitted && !is_composed && !is_restated {
            well_definedness::record_cone(program, out, index, claim);
        }
        // A theorem with an omitted proof may depend on the whole specification, including its fairness
        // conditions.
        let of = |specification: &Specification| {
            if omitted { specification.whole.clone() } else { specification.key.clone() }
        };
        match claim {
            Claim::Invariant { specification, invariant } => {
                let sources = vec![Source::Fact(index)];
                library.inherit_invariant(program, &fact.name, sources, &of(specification), invariant);
            }
            Claim::Refinement { specification, conclusion: Some(conclusion), .. } => {
                inheritance::inherit(program, out, library, index, node, (&of(specification), conclusion));
            }
            Claim::Formula(_) if fact.root || is_cited(program, index) || !is_law(program, index) => {
                library.add_formula(program, index);
            }
            // A generic lemma of an extended module is about an unrelated sort, so it is left out unless it
            // is cited.
            Claim::Refinement { conclusion: None, .. } | Claim::Formula(_) | Claim::Several(_) => {}
        }
    }
    plan.alternatives = alternatives;
    plan.hints = usize::from(hints.is_some());
    plan
}

/// Builds the final alternative for a temporal property: induction for an invariant, composition or
/// simulation for a refinement.
fn decisive(
    program: &Program,
    out: &mut Output,
    library: &mut Library,
    (index, node): (usize, NodeId),
    claim: &Claim,
    guidance: &Guidance,
) -> Option<Alternative> {
    match claim {
        Claim::Invariant { specification, invariant } => {
            let leaves = leaves(program, invariant);
            Some(consecution::induction(program, out, library, index, node, specification, &leaves))
        }
        Claim::Refinement { specification, init, simulated, conclusion } => {
            let known = conclusion.as_ref().and_then(|to| library.refinement(&specification.key, to));
            let span = program.module.facts[index].span;
            if let Some(known) = known {
                return Some(inheritance::composed(out, node, span, known));
            }
            // The invariants of the abstract specification may be needed to show that the steps are well
            // defined.
            let mut needs_image = || {
                let variables = claim.variables(program);
                !library.has_invariants_of(specification)
                    && well_definedness::StepConditions::new(program, out, index, specification, &variables)
                        .needs_invariant()
            };
            let image = match conclusion {
                Some(to) if guidance.joint.contains(&index) || needs_image() => {
                    inheritance::of_image(program, out, library, index, node, (specification, to))
                }
                _ => (Vec::new(), Vec::new()),
            };
            let claimed = (init, simulated.as_slice());
            Some(refinement::simulation(program, out, library, (index, node), specification, claimed, image))
        }
        Claim::Formula(_) | Claim::Several(_) => None,
    }
}

/// Builds one alternative that proves several properties in order. Each may assume the invariants before it.
fn all_of(
    program: &Program,
    out: &mut Output,
    library: &mut Library,
    (index, node): (usize, NodeId),
    claims: &[Claim],
    guidance: &Guidance,
) -> Alternative {
    let fact = &program.module.facts[index];
    let mark = library.mark();
    let mut all = Alternative::of("", node, Vec::new());
    let mut names: Vec<String> = Vec::new();
    for (position, claim) in claims.iter().enumerate() {
        let number = (position + 1).to_string();
        let own = out.child(node, &number, "one of several properties", fact.span);
        let Some(proof) = decisive(program, out, library, (index, own), claim, guidance) else { continue };
        if let Claim::Invariant { specification, invariant } = claim {
            let name = format!("{}.{number}", fact.name);
            let sources = proof.obligations.iter().copied().map(Source::Obligation).collect();
            library.inherit_invariant(program, &name, sources, &specification.key, invariant);
        }
        if !names.contains(&proof.name) {
            names.push(proof.name);
        }
        all.obligations.extend(proof.obligations);
        all.parts.extend(proof.parts);
        all.conjuncts.extend(proof.conjuncts);
    }
    library.forget(mark);
    all.name = names.join(" and ");
    all
}

/// Whether a fact is a generic lemma: it mentions no constant, variable or operator, and quantifies over an
/// uninterpreted sort.
fn is_law(program: &Program, index: usize) -> bool {
    let mut is_open = false;
    let mentions = expr::any(&program.module.facts[index].statement, &mut |node| {
        is_open |= matches!(node.kind, ExprKind::Local(_)) && is_of_unknown(&node.sort);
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

fn is_of_unknown(sort: &Sort) -> bool {
    match sort {
        Sort::Uninterpreted(_) => true,
        Sort::Set(inner) => is_of_unknown(inner),
        Sort::Function(from, to) => is_of_unknown(from) || is_of_unknown(to),
        Sort::Tuple(items) => items.iter().any(is_of_unknown),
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
