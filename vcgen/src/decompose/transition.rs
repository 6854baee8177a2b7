//! Proves an action lemma, `J /\ Next => P`, by splitting the action into branches as for consecution.
//!
//! The action in the premise is equivalent to the disjunction of its branches, so the lemma holds if each
//! branch implies the conclusion. The state predicates in the premise are hypotheses about the pre-state. A
//! conjunct `C'` of the conclusion, where `C` is a premise, is proved like a conjunct of an invariant.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lang::typed::{Expr, ExprKind, Quantifier, Time};

use super::consecution::steps;
use super::facts::{Library, at_hand};
use super::goal::{Leaf, conjunct_keys, leaves};
use super::output::Output;
use super::step::{Ground, Stated, StepContext, prepare, tier};
use crate::action::{Branch, Step, branches};
use crate::alpha::key;
use crate::expr;
use crate::obligation::{
    Alternative, Claim, Goal, Hypothesis, NodeId, ObligationIdx, ObligationKind, Role, Source,
};
use crate::program::Program;

/// An action lemma, split into premises and conclusion.
struct Transition {
    /// The premises that are state predicates.
    before: Vec<Expr>,
    /// The premises that are actions.
    actions: Vec<Expr>,
    conclusion: Expr,
}

/// Builds the alternative that proves a lemma branch by branch; `None` if no premise is an action.
pub(crate) fn by_action(
    program: &Program,
    out: &mut Output,
    library: &Library,
    node: NodeId,
    formula: &Expr,
) -> Option<Alternative> {
    if !expr::mentions_next(program, formula) {
        return None;
    }
    let Transition { before, actions, conclusion } = transition(program, formula)?;
    let known = leaves(program, &expr::and(before, formula.span));
    let own: Vec<Hypothesis> = known
        .iter()
        .map(|leaf| Hypothesis {
            role: Role::Known,
            label: leaf.name.clone(),
            formula: leaf.formula.clone(),
            sources: Vec::new(),
            tier: tier::FACTS,
        })
        .collect();
    let own_at_hand = at_hand(program, &own);
    let ground = Ground {
        own,
        throughout: Vec::new(),
        before: known.iter().map(|leaf| leaf.raw.clone()).collect(),
        written: known.iter().map(|leaf| (leaf.name.clone(), leaf.raw.clone())).collect(),
        constants: library.constant_facts(program, |_| tier::FACTS),
    };
    let goals = goals(program, &conclusion, &known);
    let mut obligations = Vec::new();
    for branch in &ways(program, &actions) {
        let branch_node = out.child(node, &branch.name, "action", branch.span);
        let (rewriting, guards, typing) = prepare(program, branch, &ground.own);
        let step = Step::new(program, branch, &rewriting);
        let facts = library.state_facts(program, Some(&step), &own_at_hand, |_| tier::FACTS);
        let mut context = StepContext::across(&ground, &step, (guards, typing), facts, branch_node);
        let kind = ObligationKind::Consecution { branch: branch.name.clone() };
        let (mut at_hand_next, mut used_facts) = (BTreeMap::new(), BTreeSet::new());
        for goal in &goals {
            context.add_facts_after(library, &mut at_hand_next, &mut used_facts);
            let these = goal.obligations(program, out, &context, branch_node, &kind);
            if let Some(leaf) = goal.state() {
                let sources: Vec<Source> = these.iter().copied().map(Source::Obligation).collect();
                for key in conjunct_keys(&leaf.formula) {
                    at_hand_next.insert(key, sources.clone());
                }
                context.add_next(&leaf.name, &leaf.formula, &sources, tier::ALL);
            }
            obligations.extend(these);
        }
    }
    Some(Alternative::of("by action", node, obligations))
}

/// Splits a lemma into premises and conclusion, with fresh constants for its universal variables.
fn transition(program: &Program, formula: &Expr) -> Option<Transition> {
    let (mut before, mut actions) = (Vec::new(), Vec::new());
    let mut rest = formula.clone();
    loop {
        rest = match &rest.kind {
            ExprKind::Quantifier(Quantifier::Forall, binders, body) if actions.is_empty() => {
                let mut map = BTreeMap::new();
                for binder in binders {
                    let name = program.rigid(binder.local);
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
    (!actions.is_empty()).then_some(Transition { before, actions, conclusion: rest })
}

fn ways(program: &Program, actions: &[Expr]) -> Vec<Branch> {
    match actions {
        [only] => match &only.kind {
            ExprKind::ActionBox(action, subscript) => steps(program, action, subscript),
            _ => branches(program, only),
        },
        several => branches(program, &expr::and(several.iter().cloned(), several[0].span)),
    }
}

/// A conjunct of the conclusion, which is proved for each branch.
enum Aim {
    /// `C'`, where `C` is a premise.
    Kept(Leaf),
    /// `C'`, where `C` is any other state predicate.
    After(Leaf),
    /// An action formula, with its name.
    OfStep(Expr, String),
}

fn goals(program: &Program, conclusion: &Expr, known: &[Leaf]) -> Vec<Aim> {
    let keys: BTreeMap<_, &Leaf> = known.iter().map(|leaf| (key(&leaf.formula), leaf)).collect();
    let (mut states, mut aims) = (Vec::new(), Vec::new());
    for (position, part) in expr::conjuncts(conclusion).iter().enumerate() {
        match before(program, part) {
            Some(state) => states.push(state),
            None => aims.push(Aim::OfStep(part.clone(), (position + 1).to_string())),
        }
    }
    let after = leaves(program, &expr::and(states, conclusion.span));
    let after = after.into_iter().map(|leaf| match keys.get(&key(&leaf.formula)) {
        Some(own) => Aim::Kept((*own).clone()),
        None => Aim::After(Leaf { name: format!("after.{}", leaf.name), ..leaf }),
    });
    after.chain(aims).collect()
}

impl Aim {
    /// Returns the state predicate that must hold in the post-state; `None` for an action formula.
    fn state(&self) -> Option<&Leaf> {
        match self {
            Self::Kept(leaf) | Self::After(leaf) => Some(leaf),
            Self::OfStep(..) => None,
        }
    }

    fn obligations(
        &self,
        program: &Program,
        out: &mut Output,
        context: &StepContext<'_>,
        node: NodeId,
        kind: &ObligationKind,
    ) -> Vec<ObligationIdx> {
        let (raw, name, goal, time) = match self {
            Self::Kept(leaf) => return context.leaf(out, node, leaf, kind),
            Self::After(leaf) => (&leaf.raw, &leaf.name, Goal::State(leaf.raw.clone()), Time::Next),
            Self::OfStep(formula, name) => (formula, name, Goal::Step(formula.clone()), Time::Now),
        };
        let (forward, trail) = match self {
            Self::Kept(leaf) | Self::After(leaf) => {
                let primed = expr::prime(program, &leaf.formula);
                let forward = context.step.forward(&primed);
                (forward.clone(), context.trail_of(leaf, &primed, &forward))
            }
            Self::OfStep(formula, _) => {
                let forward = context.step.forward(formula);
                (forward.clone(), context.step.told(formula, &forward).into_iter().collect())
            }
        };
        let claim = Claim {
            before: context.ground.before.clone(),
            branch: Some(Arc::new(context.step.branch.clone())),
            goal,
        };
        let stated = Stated {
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
        context.split(out, node, &stated)
    }
}

/// Returns `C` for `C'`; `None` if the formula also reads the pre-state.
pub(super) fn before(program: &Program, formula: &Expr) -> Option<Expr> {
    let mut now = BTreeSet::new();
    expr::reads(program, formula, Time::Now, &mut now);
    if !now.is_empty() || expr::any(formula, &mut |node| is_of_both(program, node)) {
        return None;
    }
    Some(read_before(formula))
}

/// Whether a node is an action without an explicit prime, such as `UNCHANGED x`.
fn is_of_both(program: &Program, node: &Expr) -> bool {
    match &node.kind {
        ExprKind::Unchanged(_) | ExprKind::ActionBox(..) => true,
        ExprKind::Apply(operator, _, Time::Now) => program.is_action(*operator),
        _ => false,
    }
}

fn read_before(formula: &Expr) -> Expr {
    let mapped = expr::map_children(formula, &mut |child| read_before(child));
    let kind = match &mapped.kind {
        ExprKind::Variable(id, Time::Next) => ExprKind::Variable(*id, Time::Now),
        ExprKind::Apply(operator, args, Time::Next) => ExprKind::Apply(*operator, args.clone(), Time::Now),
        _ => return mapped,
    };
    Expr::new(kind, mapped.sort.clone(), mapped.span)
}
