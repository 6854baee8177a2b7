//! Decomposition: turns a typed module into a tree of obligations. Proofs are split as they would be by hand:
//! by theorem, by action, by conjunct of the invariant, and by the elements that an action adds to a set.
//!
//! `derivations` appends the obligations of one attempt at a theorem, and `retain` keeps those that are reported.
//! `theorem` selects the proof rules for an attempt. The rules are in the other submodules, for example
//! `consecution` for invariants, `refinement` for refinements and `lemma` for formulas without temporal
//! operators. All of them use `goal` to split formulas into cases, and `facts` to collect hypotheses.

mod action_lemma;
mod auxiliary;
mod by_cases;
mod candidate_invariants;
mod checks_only;
mod consecution;
mod counted_sets;
mod derivations;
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
mod retain;
mod singletons;
mod specification;
mod split_limits;
mod step_context;
mod subject;
mod theorem;
mod tree_builder;
mod type_checking;
mod unfolding;
mod vacuity;
mod well_definedness;
mod written;

use lang::diag::Checked;
use lang::typed::{Expr, ExprKind, FactKind, Module, Time};

pub(crate) use self::step_context::tier;
use crate::obligation::ProofTree;
use crate::program::Program;
use crate::stack::with_large_stack;
use crate::step_limit::StepLimit;
pub use auxiliary::InvariantGroup;
use derivations::Decomposer;
pub use derivations::{Approach, BY_MODEL_CHECK, Derivation, DerivationId, Extent, Premises};
pub(crate) use facts::definition_label;
pub use facts::{FOUND, is_constant};
pub use finiteness::{assume_finite, with_finiteness};
pub use goal::Leaf;
use lang::typed::alpha::Key;
pub(crate) use property::{AbstractAction, Property, classify_theorem, is_temporal};
pub use recheck::{NEXT_VALUE_LABEL_PREFIX, rewrite_step_obligation};
pub(crate) use recursion::descent::{self, Descent};
pub(crate) use recursion::folds::call_parts;
pub use recursion::postconditions::Postcondition;
pub(crate) use recursion::selections::Selection;
pub(crate) use recursion::sums::{Sum, SumDefinition, recognize_primed_sum};
pub(crate) use specification::Specification;
pub use written::{BY_DEFINED_STEPS, BY_STEPS, has_written_proof};

pub use subject::{SpecPosition, Subject};

pub use checks_only::ActionChecks;
pub(crate) use unfolding::match_recursive_equation;
pub use vacuity::{add_definitions, branch_source_hypotheses};
pub(crate) use well_definedness::is_error_branch;

/// The obligations of a module. The tree lists theorems once [`decompose`] or [`Self::retain`] has chosen a
/// derivation for each.
#[derive(Debug)]
pub struct Decomposition {
    /// The prepared module, to which the formulas of the obligations refer.
    pub program: Program,
    /// The obligations, arranged by theorem, action and conjunct.
    pub tree: ProofTree,
    decomposer: Decomposer,
}

impl Decomposition {
    /// Whether the fact with this index is about behaviors.
    pub fn is_temporal(&self, fact: usize) -> bool {
        is_temporal(&self.program, &self.program.module.facts[fact].statement)
    }

    /// Whether a formula is about one state.
    pub fn is_state_formula(&self, formula: &Expr) -> bool {
        let mut primed = std::collections::BTreeSet::new();
        crate::expr::reads(&self.program, formula, Time::Next, &mut primed);
        primed.is_empty() && !is_temporal(&self.program, formula)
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

/// Splits the proofs of all theorems of a module into obligations. Each theorem assumes those before it.
pub fn decompose(module: &Module) -> Checked<Decomposition> {
    decompose_within(module, StepLimit::default(), Extras::default(), &|_| Approach::default())
}

/// Like [`decompose`], but also generates the obligations that validate the decomposition.
pub fn decompose_with_rechecks(module: &Module) -> Checked<Decomposition> {
    let extras = Extras { rechecks: true, trails: false };
    decompose_within(module, StepLimit::default(), extras, &|_| Approach::default())
}

/// Like [`decompose_with_rechecks`], but also records the derivation of each obligation.
pub fn decompose_with_trails(module: &Module) -> Checked<Decomposition> {
    let extras = Extras { rechecks: true, trails: true };
    decompose_within(module, StepLimit::default(), extras, &|_| Approach::default())
}

/// Like [`decompose`], with a limit on rewriting, optional outputs, and an approach for each theorem, by the
/// index of its fact. If the limit's flag is set, the result is incomplete and must be discarded.
pub fn decompose_within(
    module: &Module,
    limit: StepLimit,
    extras: Extras,
    approach: &dyn Fn(usize) -> Approach,
) -> Checked<Decomposition> {
    let Checked { value: mut decomposition, mut diagnostics } = Decomposition::new(module, limit, extras);
    let mut premises =
        Premises { assumptions: decomposition.implicit_facts().collect(), ..Premises::default() };

    for (index, _) in module.facts.iter().enumerate().filter(|(_, fact)| fact.kind == FactKind::Theorem) {
        let Some(id) = decomposition.derive_theorem(index, premises.clone(), &approach(index)) else { break };
        premises.derivations.push(id);
    }
    if !decomposition.program.budget().is_stopped() {
        decomposition.check_consistency(&premises.assumptions);
    }

    decomposition.tree.theorems =
        with_large_stack(|| decomposition.plans_with_supports(&premises.derivations));
    diagnostics.extend(decomposition.take_warnings());
    Checked { value: decomposition, diagnostics }
}
