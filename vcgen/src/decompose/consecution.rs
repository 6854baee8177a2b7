//! The inductive invariance rule: the initial states satisfy each conjunct (initiation), and each branch of
//! the next-state action preserves it (consecution).
//!
//! The hypotheses of a step are the conjuncts of the invariant in the pre-state, the guards of the branch,
//! earlier facts, continuity lemmas (that a predicate stays true across the branch), and the preceding
//! conjuncts in the post-state. A proof that uses a post-state conjunct depends on the obligations of that
//! conjunct for the same branch.
//!
//! A *branch* is one disjunct of an action, as guards and next values. A *leaf* is one conjunct of a formula,
//! with its enclosing universal quantifiers and premises. An *alternative* is one way to prove a theorem.

use std::collections::{BTreeMap, BTreeSet};

use lang::typed::{Expr, ExprKind, Time};

use super::Specification;
use super::facts::{FactLibrary, index_available};
use super::goal::{Leaf, conjunct_keys};
use super::step_context::{SharedHypotheses, StepContext, branch_context, tier};
use super::tree_builder::TreeBuilder;
use super::well_definedness::{StepConditions, is_tautology};
use crate::action::{Branch, Step, UNNAMED_BRANCH, branches};
use crate::expr;
use crate::obligation::{
    Alternative, Conjunct, Hypothesis, NodeId, ObligationIdx, ObligationKind, Role, Source, SpecificationPart,
};
use crate::program::Program;
use crate::rewrite::typing;

/// The formulas of an induction over steps.
#[derive(Clone, Copy)]
pub(crate) struct Induction<'a> {
    /// The conjuncts that are proved and assumed.
    pub(crate) conjuncts: &'a [Leaf],
    /// The conjuncts of the theorem, if there is one. The steps must be well defined as far as they influence it,
    /// and must not be vacuous.
    pub(crate) property: Option<&'a [Leaf]>,
}

/// Builds the alternative that proves an invariant, given as conjuncts, by initiation and consecution.
pub(crate) fn prove_by_induction(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    specification: &Specification,
    induction: Induction<'_>,
) -> Alternative {
    let Induction { conjuncts: leaves, property } = induction;
    let fact = &program.module.facts[index];
    let mut pre_state: Vec<Hypothesis> = leaves
        .iter()
        .map(|leaf| Hypothesis {
            role: Role::Known,
            label: leaf.name.clone(),
            formula: leaf.formula.clone(),
            sources: Vec::new(),
            tier: tier::FACTS,
        })
        .collect();
    let established = library.invariants_of(specification, tier::FACTS);
    pre_state.extend(established.iter().cloned());
    let held: Vec<Expr> = pre_state.iter().map(|hypothesis| hypothesis.formula.clone()).collect();
    let mut conjuncts: Vec<Conjunct> = leaves
        .iter()
        .zip(typing(&held))
        .map(|(leaf, is_typing)| Conjunct {
            name: leaf.name.clone(),
            span: leaf.span,
            obligations: Vec::new(),
            supports: Vec::new(),
            is_typing,
        })
        .collect();

    let next: Vec<Vec<Branch>> = specification
        .next
        .iter()
        .map(|(action, subscript)| branches_with_stuttering(program, action, subscript))
        .collect();
    let mut read = BTreeSet::new();
    for leaf in property.unwrap_or_default() {
        expr::reads(program, &leaf.raw, Time::Now, &mut read);
    }
    let conditions = StepConditions::new(program, out, index, specification, &read);
    let needs_steps = property.is_some_and(|property| !is_tautology(program, property));
    let mut of_conditions = Vec::new();

    let constants = library.constant_facts(program, |_| tier::FACTS);
    for_each_initial_branch(program, out, library, index, node, specification, &mut |out, context, node| {
        for (leaf, conjunct) in leaves.iter().zip(&mut conjuncts) {
            conjunct.obligations.extend(context.add_conjunct(out, node, leaf, &ObligationKind::Initiation));
        }
        if needs_steps {
            of_conditions.extend(conditions.initial(out, node, context));
        }
    });

    if property.is_some() {
        out.record_check(specification, SpecificationPart::Actions);
    }
    let step_node = out.child(node, "step", "consecution", fact.span);
    let available = index_available(program, &pre_state);
    let before =
        leaves.iter().map(|leaf| leaf.raw.clone()).chain(library.raw_invariants_of(specification)).collect();
    let written: BTreeMap<String, Expr> = if out.split_formulas.is_some() {
        let pre_state = leaves.iter().map(|leaf| (leaf.name.clone(), leaf.raw.clone()));
        pre_state.chain(library.labeled_invariants_of(specification)).collect()
    } else {
        BTreeMap::new()
    };
    let shared = SharedHypotheses { pre_state, established, before, written, constants };
    for branches in &next {
        for branch in branches {
            let branch_node = out.child(step_node, &branch.name, "action", branch.span);
            out.common_dependencies = conditions.earlier_proof(out, branch);
            let (known, guards, typing) = branch_context(program, branch, &shared.pre_state);
            let step = Step::new(program, branch, &known);
            let facts = library.state_facts(program, Some(&step), &available, |_| tier::FACTS);
            let mut context = StepContext::for_action(&shared, &step, guards, typing, facts, branch_node);
            let kind = ObligationKind::Consecution { branch: branch.name.clone() };
            // An invariant of an earlier theorem also holds in the post-state.
            let mut available_next = context.add_invariants_after(tier::ALL);
            let mut used_facts = BTreeSet::new();
            for (leaf, conjunct) in leaves.iter().zip(&mut conjuncts) {
                context.add_facts_after(library, &mut available_next, &mut used_facts);
                let conjunct_obligations = context.add_conjunct(out, branch_node, leaf, &kind);
                let sources: Vec<Source> =
                    conjunct_obligations.iter().copied().map(Source::Obligation).collect();
                for key in conjunct_keys(&leaf.formula) {
                    available_next.insert(key, sources.clone());
                }
                context.add_next(&leaf.name, &leaf.formula, &sources, tier::ALL);
                conjunct.obligations.extend(conjunct_obligations);
            }
            if needs_steps {
                of_conditions.extend(conditions.step(out, branch_node, &context));
            }
            out.common_dependencies.clear();
            if !branch.is_stuttering_step && property.is_some() {
                super::vacuity::check_action(
                    program,
                    out,
                    &fact.name,
                    branch,
                    context.all_hypotheses(),
                    node,
                );
            }
        }
    }
    let mut obligations: Vec<ObligationIdx> = conjuncts
        .iter()
        .flat_map(|conjunct| conjunct.obligations.iter().copied())
        .chain(of_conditions)
        .collect();
    obligations.sort_unstable();
    Alternative { conjuncts, ..Alternative::of("induction", node, obligations) }
}

/// Calls `visit` with the context and the node of each branch of the initial predicate, and adds the vacuity
/// check of that branch.
pub(super) fn for_each_initial_branch(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    specification: &Specification,
    visit: &mut dyn FnMut(&mut TreeBuilder, &StepContext<'_>, NodeId),
) {
    let fact = &program.module.facts[index];
    let init = expr::prime(program, &expr::and(specification.init.iter().cloned(), fact.span));
    let init_node = out.child(node, "init", "initiation", fact.span);
    let shared = SharedHypotheses {
        pre_state: Vec::new(),
        established: Vec::new(),
        before: specification.init.clone().into(),
        written: BTreeMap::new(),
        constants: library.constant_facts(program, |_| tier::FACTS),
    };
    let branches = branches(program, &init);
    // The constants of a configuration may switch off a disjunct, as they may an action.
    let is_checked = branches.len() == 1 || !program.module.may_disable_actions;
    if is_checked {
        out.record_check(specification, SpecificationPart::Initial);
    }
    for branch in branches {
        let (known, guards, typing) = branch_context(program, &branch, &[]);
        let step = Step::new(program, &branch, &known);
        let context = StepContext::initial(&shared, &step, guards, typing, init_node);
        let branch_node = if branch.name == UNNAMED_BRANCH {
            init_node
        } else {
            out.child(init_node, &branch.name, "initial branch", branch.span)
        };
        visit(out, &context, branch_node);
        if is_checked {
            super::vacuity::check_initial(program, out, &fact.name, context.all_hypotheses(), &branch, node);
        }
    }
}

/// The name of the stuttering branch, which leaves the subscript unchanged.
const STUTTER: &str = "stutter";

/// Returns the branches of `[action]_subscript`, including stuttering.
pub(super) fn branches_with_stuttering(program: &Program, action: &Expr, subscript: &Expr) -> Vec<Branch> {
    let mut all = branches(program, action);
    all.extend(stuttering_branches(program, subscript));
    all
}

/// Returns the branches of `UNCHANGED vars`. Variables that `vars` does not mention may change arbitrarily.
fn stuttering_branches(program: &Program, subscript: &Expr) -> Vec<Branch> {
    let unchanged = expr::formula(ExprKind::Unchanged(subscript.clone()), subscript.span);
    let mut branches = branches(program, &unchanged);
    for branch in &mut branches {
        STUTTER.clone_into(&mut branch.name);
        branch.is_stuttering_step = true;
    }
    branches
}
