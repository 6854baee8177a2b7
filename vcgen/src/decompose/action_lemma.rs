//! Proves an action lemma, `J /\ Next => P`, by splitting the action into branches as for consecution.
//!
//! The action in the premise is equivalent to the disjunction of its branches, so the lemma holds if each
//! branch implies the conclusion. The state predicates in the premise are hypotheses about the pre-state. A
//! conjunct `C'` of the conclusion, where `C` is a premise, is proved like a conjunct of an invariant.
//!
//! A *branch* is one disjunct of an action, as guards and next values. A *leaf* is one conjunct of a formula,
//! with its enclosing universal quantifiers and premises. An *alternative* is one way to prove a theorem.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lang::typed::alpha::key;
use lang::typed::{Expr, ExprKind, Quantifier, Time};

use super::consecution::branches_with_stuttering;
use super::facts::{FactLibrary, index_available};
use super::goal::{Leaf, conjunct_keys, split_into_leaves};
use super::step_context::{SharedHypotheses, StepContext, StepGoal, branch_context, tier};
use super::tree_builder::TreeBuilder;
use crate::action::{Branch, Step, branches};
use crate::expr;
use crate::obligation::{
    Alternative, Goal, Hypothesis, NodeId, ObligationIdx, ObligationKind, OriginalFormula, Role, Source,
};
use crate::program::Program;

/// An action lemma, split into premises and conclusion.
struct ActionLemma {
    /// The premises that are state predicates.
    before: Vec<Expr>,
    /// The premises that are actions.
    actions: Vec<Expr>,
    conclusion: Expr,
}

/// Builds the alternative that proves a lemma branch by branch; `None` if no premise is an action.
pub(crate) fn prove_by_action(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    node: NodeId,
    formula: &Expr,
) -> Option<Alternative> {
    if !expr::mentions_next(program, formula) {
        return None;
    }
    let ActionLemma { before, actions, conclusion } = parse_action_lemma(program, formula)?;
    let known = split_into_leaves(program, &expr::and(before, formula.span));
    let pre_state: Vec<Hypothesis> = known
        .iter()
        .map(|leaf| Hypothesis {
            role: Role::Known,
            label: leaf.name.clone(),
            formula: leaf.formula.clone(),
            sources: Vec::new(),
            tier: tier::FACTS,
        })
        .collect();
    let available = index_available(program, &pre_state);
    let shared = SharedHypotheses {
        pre_state,
        established: Vec::new(),
        before: known.iter().map(|leaf| leaf.raw.clone()).collect(),
        written: known.iter().map(|leaf| (leaf.name.clone(), leaf.raw.clone())).collect(),
        constants: library.constant_facts(program, |_| tier::FACTS),
    };
    let goals = split_conclusion(program, &conclusion, &known);
    let mut obligations = Vec::new();
    for branch in &action_branches(program, &actions) {
        let branch_node = out.child(node, &branch.name, "action", branch.span);
        let (rewriting, guards, typing) = branch_context(program, branch, &shared.pre_state);
        let step = Step::new(program, branch, &rewriting);
        let facts = library.state_facts(program, Some(&step), &available, |_| tier::FACTS);
        let mut context = StepContext::for_action(&shared, &step, guards, typing, facts, branch_node);
        let kind = ObligationKind::Consecution { branch: branch.name.clone() };
        let (mut available_next, mut used_facts) = (BTreeMap::new(), BTreeSet::new());
        for goal in &goals {
            context.add_facts_after(library, &mut available_next, &mut used_facts);
            let goal_obligations = goal.obligations(program, out, &context, branch_node, &kind);
            if let Some(leaf) = goal.state() {
                let sources: Vec<Source> = goal_obligations.iter().copied().map(Source::Obligation).collect();
                for key in conjunct_keys(&leaf.formula) {
                    available_next.insert(key, sources.clone());
                }
                context.add_next(&leaf.name, &leaf.formula, &sources, tier::ALL);
            }
            obligations.extend(goal_obligations);
        }
    }
    Some(Alternative::of("by action", node, obligations))
}

/// Splits a lemma into premises and conclusion, with fresh constants for its universal variables.
fn parse_action_lemma(program: &Program, formula: &Expr) -> Option<ActionLemma> {
    let (mut before, mut actions) = (Vec::new(), Vec::new());
    let mut rest = formula.clone();
    loop {
        rest = match &rest.kind {
            ExprKind::Quantifier(Quantifier::Forall, binders, body) if actions.is_empty() => {
                let mut map = BTreeMap::new();
                for binder in binders {
                    let name = program.fresh_constant(binder.local);
                    before.extend(binder.domain.iter().map(|domain| expr::is_in(&name, domain)));
                    map.insert(binder.local, name);
                }
                expr::substitute(program, body, &map)
            }
            ExprKind::Implies(premise, conclusion) if actions.is_empty() => {
                for part in expr::conjuncts(premise) {
                    let of_step = expr::mentions_next(program, &part);
                    if of_step { &mut actions } else { &mut before }.push(part);
                }
                conclusion.clone()
            }
            _ => break,
        };
    }
    (!actions.is_empty()).then_some(ActionLemma { before, actions, conclusion: rest })
}

fn action_branches(program: &Program, actions: &[Expr]) -> Vec<Branch> {
    match actions {
        [only] => match &only.kind {
            ExprKind::ActionBox(action, subscript) => branches_with_stuttering(program, action, subscript),
            _ => branches(program, only),
        },
        several => branches(program, &expr::and(several.iter().cloned(), several[0].span)),
    }
}

/// A conjunct of the conclusion, which is proved for each branch.
enum LemmaGoal {
    /// `C'`, where `C` is a premise.
    Preserved(Leaf),
    /// `C'`, where `C` is any other state predicate.
    PostState(Leaf),
    /// An action formula, with its name.
    Action(Expr, String),
}

fn split_conclusion(program: &Program, conclusion: &Expr, known: &[Leaf]) -> Vec<LemmaGoal> {
    let keys: BTreeMap<_, &Leaf> = known.iter().map(|leaf| (key(&leaf.formula), leaf)).collect();
    let (mut states, mut action_goals) = (Vec::new(), Vec::new());
    for (position, part) in expr::conjuncts(conclusion).iter().enumerate() {
        match unprime(program, part) {
            Some(state) => states.push(state),
            None => action_goals.push(LemmaGoal::Action(part.clone(), (position + 1).to_string())),
        }
    }
    let after = split_into_leaves(program, &expr::and(states, conclusion.span));
    let after = after.into_iter().map(|leaf| match keys.get(&key(&leaf.formula)) {
        Some(premise) => LemmaGoal::Preserved((*premise).clone()),
        None => LemmaGoal::PostState(Leaf { name: format!("after.{}", leaf.name), ..leaf }),
    });
    after.chain(action_goals).collect()
}

impl LemmaGoal {
    /// Returns the state predicate that must hold in the post-state; `None` for an action formula.
    fn state(&self) -> Option<&Leaf> {
        match self {
            Self::Preserved(leaf) | Self::PostState(leaf) => Some(leaf),
            Self::Action(..) => None,
        }
    }

    fn obligations(
        &self,
        program: &Program,
        out: &mut TreeBuilder,
        context: &StepContext<'_>,
        node: NodeId,
        kind: &ObligationKind,
    ) -> Vec<ObligationIdx> {
        let (raw, name, goal, time) = match self {
            Self::Preserved(leaf) => return context.add_conjunct(out, node, leaf, kind),
            Self::PostState(leaf) => (&leaf.raw, &leaf.name, Goal::State(leaf.raw.clone()), Time::Next),
            Self::Action(formula, name) => (formula, name, Goal::Step(formula.clone()), Time::Now),
        };
        let (forward, trail) = match self {
            Self::Preserved(leaf) | Self::PostState(leaf) => {
                let primed = expr::prime(program, &leaf.formula);
                let forward = context.step.substitute_next(&primed);
                (forward.clone(), context.trail_of(leaf, &primed, &forward))
            }
            Self::Action(formula, _) => {
                let forward = context.step.substitute_next(formula);
                (forward.clone(), context.step.substitution_move(formula, &forward).into_iter().collect())
            }
        };
        let claim = OriginalFormula {
            before: context.shared.before.clone(),
            branch: Some(Arc::new(context.step.branch.clone())),
            goal,
        };
        let stated = StepGoal {
            name,
            raw,
            time,
            trail,
            forward,
            now: None,
            kind,
            claim: Arc::new(claim),
            span: raw.span,
        };
        context.add_cases(out, node, &stated)
    }
}

/// Returns `C` for `C'`; `None` if the formula also reads the pre-state.
pub(super) fn unprime(program: &Program, formula: &Expr) -> Option<Expr> {
    let mut now = BTreeSet::new();
    expr::reads(program, formula, Time::Now, &mut now);
    if !now.is_empty() || expr::any(formula, &mut |node| is_implicit_action(program, node)) {
        return None;
    }
    Some(remove_primes(formula))
}

/// Whether a node is an action without an explicit prime, such as `UNCHANGED x`.
fn is_implicit_action(program: &Program, node: &Expr) -> bool {
    match &node.kind {
        ExprKind::Unchanged(_) | ExprKind::ActionBox(..) => true,
        ExprKind::Apply(operator, _, Time::Now) => program.is_action(*operator),
        _ => false,
    }
}

fn remove_primes(formula: &Expr) -> Expr {
    let mapped = expr::map_children(formula, &mut |child| remove_primes(child));
    let kind = match &mapped.kind {
        ExprKind::Variable(id, Time::Next) => ExprKind::Variable(*id, Time::Now),
        ExprKind::Apply(operator, args, Time::Next) => ExprKind::Apply(*operator, args.clone(), Time::Now),
        _ => return mapped,
    };
    Expr::new(kind, mapped.sort.clone(), mapped.span)
}
