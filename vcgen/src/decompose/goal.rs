//! Splits a formula into leaves, and a leaf into cases.
//!
//! A *leaf* is one conjunct together with its enclosing universal quantifiers and premises. A *case* is a
//! goal that remains after these have been turned into fresh constants and hypotheses.
//!
//! Each step of the split is a sound introduction rule:
//! - `\A x \in S : P` is proved for a fresh constant `x`, assuming `x \in S`.
//! - `P => Q` is proved by proving `Q`, assuming `P`.
//! - A conjunction is proved conjunct by conjunct.
//! - `\A x \in S \cup {e} : P(x)` is proved for an old element `x \in S`, and for the new element `e`.
//! - `\A i \in 1..n + 1 : P(i)` is split in the same way if `n` is known to be nonnegative.
//!
//! A case is *closed* if it is proved without the solver. A *trail* is the recorded derivation of an
//! obligation, and a *move* is one step of it.

use std::collections::BTreeMap;

use lang::source::Span;
use lang::typed::alpha::{Key, is_alpha_equivalent, key};
use lang::typed::{Binder, Comparison, Expr, ExprKind, Quantifier, Time};

use super::by_cases;
use super::split_limits::{pre_state_instance, should_split};
use crate::expr;
use crate::obligation::Hypothesis;
use crate::program::Program;
use crate::rewrite::integers::{Linear, split_upper_bound};
use crate::rewrite::{Known, rewrite, rewrite_closed};
use crate::trail::{Move, Rule};

/// A range is split into old and new numbers if a step extends it by at most this many.
const MAX_GROWTH: i128 = 2;

/// One conjunct of a formula, wrapped in its enclosing quantifiers and premises.
#[derive(Clone, Debug)]
pub struct Leaf {
    /// The name of the innermost enclosing operator and the position in it, such as `MsgInv1b.3`.
    pub name: String,
    /// The formula, not rewritten.
    pub raw: Expr,
    /// The rewritten formula.
    pub formula: Expr,
    /// The location of the conjunct itself.
    pub span: Span,
    /// The rewriting steps that were applied to the formula; empty unless derivations (trails) are recorded.
    pub(crate) trail: Vec<Move>,
}

impl Leaf {
    /// The same conjunct under another name.
    #[must_use]
    pub fn named(self, name: &str) -> Self {
        Self { name: name.to_owned(), ..self }
    }
}

/// Splits a formula into leaves, through definitions, `\A` and `=>`. Names are unique.
pub(crate) fn split_into_leaves(program: &Program, formula: &Expr) -> Vec<Leaf> {
    let mut found = Vec::new();
    collect_leaves(
        program,
        formula,
        &LeafPosition { operator: String::new(), positions: Vec::new() },
        &mut Vec::new(),
        &mut found,
    );
    let mut seen: BTreeMap<String, usize> = BTreeMap::new();
    for leaf in &mut found {
        if leaf.name.is_empty() {
            "1".clone_into(&mut leaf.name);
        }
        let count = seen.entry(leaf.name.clone()).or_default();
        *count += 1;
        if *count > 1 {
            leaf.name = format!("{}#{count}", leaf.name);
        }
    }
    found
}

struct LeafPosition {
    operator: String,
    positions: Vec<usize>,
}

impl LeafPosition {
    fn name(&self) -> String {
        let mut parts: Vec<String> = Vec::new();
        if !self.operator.is_empty() {
            parts.push(self.operator.clone());
        }
        parts.extend(self.positions.iter().map(ToString::to_string));
        parts.join(".")
    }
}

enum Wrapper {
    Forall(Vec<Binder>),
    Premise(Expr),
}

fn collect_leaves(
    program: &Program,
    formula: &Expr,
    location: &LeafPosition,
    around: &mut Vec<Wrapper>,
    out: &mut Vec<Leaf>,
) {
    match &formula.kind {
        ExprKind::And(items) => {
            for (position, item) in items.iter().enumerate() {
                let mut positions = location.positions.clone();
                positions.push(position + 1);
                collect_leaves(
                    program,
                    item,
                    &LeafPosition { operator: location.operator.clone(), positions },
                    around,
                    out,
                );
            }
        }
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            around.push(Wrapper::Forall(binders.clone()));
            collect_leaves(program, body, location, around, out);
            around.pop();
        }
        ExprKind::Implies(premise, conclusion) => {
            around.push(Wrapper::Premise(premise.clone()));
            collect_leaves(program, conclusion, location, around, out);
            around.pop();
        }
        ExprKind::Apply(operator, args, Time::Now) if !program.is_opaque(*operator) => {
            let name = program.module.operators[*operator].name.clone();
            let body = program.unfold(*operator, args, Time::Now);
            let first = out.len();
            collect_leaves(
                program,
                &body,
                &LeafPosition { operator: name, positions: Vec::new() },
                around,
                out,
            );
            // A nested operator that yields a single leaf does not rename it: the leaf is named after its
            // position in the enclosing conjunction.
            if let ([leaf], false, false) =
                (&mut out[first..], around.is_empty(), location.operator.is_empty())
            {
                leaf.name = location.name();
                leaf.span = formula.span;
            }
        }
        _ => {
            let span = formula.span;
            let wrapped = around.iter().rev().fold(formula.clone(), |inner, wrapper| match wrapper {
                Wrapper::Forall(binders) => expr::quantifier(Quantifier::Forall, binders.clone(), inner),
                Wrapper::Premise(premise) => expr::implies(premise, &inner),
            });
            let (formula, trail) = program.recorded(|| rewrite_closed(program, &wrapped));
            out.push(Leaf { name: location.name(), raw: wrapped, formula, span, trail });
        }
    }
}

/// One case of a leaf: a goal under premises.
#[derive(Clone, Debug)]
pub(crate) struct Case {
    /// The path segments that name the case, such as `old`, `new`, or the position of a conjunct.
    pub(crate) segments: Vec<String>,
    /// Premises, rewritten.
    pub(crate) premises: Vec<Expr>,
    /// The goal, rewritten.
    pub(crate) goal: Expr,
    /// The context for rewriting: that of the caller, extended with the premises.
    pub(crate) known: Known,
    /// The reason why the case is closed without the solver, if it is.
    pub(crate) closed: Option<CloseReason>,
    /// The derivation of the goal; empty unless trails are requested.
    pub(crate) trail: Vec<Move>,
}

/// The reason why a case is closed, other than by rewriting its goal to `TRUE`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CloseReason {
    /// The goal is an instance of the same conjunct in the pre-state.
    Hypothesis,
    /// In every case of its conditionals, the goal is true or is such an instance.
    Cases,
    /// The premises are contradictory.
    Contradiction,
}

impl Case {
    /// Returns `premises => goal`, in which the fresh constants are free.
    pub(crate) fn statement(&self) -> Expr {
        expr::implies(&expr::and(self.premises.iter().cloned(), self.goal.span), &self.goal)
    }

    /// Returns the premises as hypotheses.
    pub(crate) fn premise_hypotheses(&self) -> Vec<Hypothesis> {
        let numbered = self.premises.iter().enumerate();
        numbered
            .map(|(position, premise)| {
                Hypothesis::premise(format!("premise.{}", position + 1), premise.clone())
            })
            .collect()
    }
}

/// Splits a goal into cases by introducing its quantifiers and premises.
///
/// `now` is the same formula in the pre-state, if it is a hypothesis. It is instantiated in parallel with the
/// goal, and closes each case in which the two become equal.
pub(crate) fn split_into_cases(
    program: &Program,
    known: &Known,
    now: Option<&Expr>,
    goal: &Expr,
) -> Vec<Case> {
    let start = || SplitState {
        segments: Vec::new(),
        n_splits: 0,
        premises: Vec::new(),
        premises_now: Vec::new(),
        known: known.clone(),
        now: now.cloned(),
        trail: Vec::new(),
    };
    let mut out = Vec::new();
    program.budget().reset();
    split_goal(program, start(), goal, &mut out);
    // If the split exceeds the budget, keep the goal whole. It is reported as too large and is not attempted.
    if program.budget().reject_if_spent(goal) { vec![start().into_case(goal.clone(), None)] } else { out }
}

#[derive(Clone)]
struct SplitState {
    segments: Vec<String>,
    /// The number of enclosing quantifiers that were split into cases.
    n_splits: usize,
    premises: Vec<Expr>,
    premises_now: Vec<Expr>,
    known: Known,
    now: Option<Expr>,
    trail: Vec<Move>,
}

impl SplitState {
    /// Finishes the case with the given goal.
    fn into_case(self, goal: Expr, closed: Option<CloseReason>) -> Case {
        let Self { segments, premises, known, trail, .. } = self;
        Case { segments, premises, goal, known, closed, trail }
    }

    fn assume(&mut self, program: &Program, premise: &Expr) {
        self.known.assume(premise);
        self.premises.extend(skolemize(program, premise));
    }

    /// Rewrites a subformula of the goal, and records the steps in the trail.
    fn rewritten(&mut self, program: &Program, part: &Expr) -> Expr {
        let (rewritten, moves) = program.recorded(|| rewrite(program, &self.known, part));
        self.trail.extend(moves);
        rewritten
    }

    /// Returns the reason that closes a case with this rewritten goal, if there is one.
    fn close_reason(&self, program: &Program, goal: &Expr) -> Option<CloseReason> {
        if expr::is_bool(goal, true) {
            return self.known.contradictory().then_some(CloseReason::Contradiction);
        }
        let held = |premise: &Expr| expr::is_bool(&rewrite(program, &self.known, premise), true);
        let now = self.now.as_ref().filter(|_| self.premises_now.iter().all(held));
        if now.is_some_and(|now| is_alpha_equivalent(&rewrite(program, &self.known, now), goal)) {
            Some(CloseReason::Hypothesis)
        } else if self.known.contradictory() {
            Some(CloseReason::Contradiction)
        } else if now.is_some_and(|now| by_cases::closes_by_cases(program, &self.known, now, goal)) {
            Some(CloseReason::Cases)
        } else {
            None
        }
    }

    /// Records a transformation of the goal, if trails are requested.
    fn record_move(&mut self, program: &Program, rule: Rule, goals: impl FnOnce() -> [Expr; 2]) {
        if program.has_trails() {
            let [before, after] = goals();
            self.trail.push(Move::new(rule, &before, &after, self.known.formulas()));
        }
    }
}

/// Splits a premise into conjuncts and Skolemizes its existential quantifiers. An opaque predicate that hides
/// an existential is both kept and unfolded.
pub(crate) fn skolemize(program: &Program, premise: &Expr) -> Vec<Expr> {
    let mut out = Vec::new();
    skolemize_into(program, premise, &mut out);
    out
}

fn skolemize_into(program: &Program, premise: &Expr, out: &mut Vec<Expr>) {
    match &premise.kind {
        ExprKind::Bool(true) => {}
        ExprKind::And(items) => items.iter().for_each(|item| skolemize_into(program, item, out)),
        ExprKind::Quantifier(Quantifier::Exists, binders, body) => {
            let mut map = BTreeMap::new();
            for binder in binders {
                let name = program.fresh_constant(binder.local);
                if let Some(domain) = &binder.domain {
                    skolemize_into(program, &rewrite_closed(program, &expr::is_in(&name, domain)), out);
                }
                map.insert(binder.local, name);
            }
            skolemize_into(program, &expr::substitute(program, body, &map), out);
        }
        ExprKind::Apply(operator, args, Time::Now)
            if program.is_opaque(*operator) && !program.is_recursive(*operator) =>
        {
            out.push(premise.clone());
            let unfolded = rewrite_closed(program, &program.unfold(*operator, args, Time::Now));
            if hides_existential(&unfolded) {
                skolemize_into(program, &unfolded, out);
            }
        }
        _ => out.push(premise.clone()),
    }
}

fn hides_existential(formula: &Expr) -> bool {
    match &formula.kind {
        ExprKind::Quantifier(Quantifier::Exists, _, _) => true,
        ExprKind::And(items) => items.iter().any(hides_existential),
        _ => false,
    }
}

fn split_goal(program: &Program, mut state: SplitState, goal: &Expr, out: &mut Vec<Case>) {
    if program.budget().is_spent() {
        return;
    }
    match &goal.kind {
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            let now = match state.now.as_ref().map(|now| &now.kind) {
                Some(ExprKind::Quantifier(Quantifier::Forall, pre_state, inner))
                    if pre_state.len() == binders.len() =>
                {
                    Some((pre_state.clone(), inner.clone()))
                }
                _ => None,
            };
            split_quantifier(program, state, binders, body, now, out);
        }
        ExprKind::Implies(premise, conclusion) => {
            let premise = state.rewritten(program, premise);
            state.now = match state.now.as_ref().map(|now| &now.kind) {
                Some(ExprKind::Implies(pre_state, inner)) => {
                    state.premises_now.push(pre_state.clone());
                    Some(inner.clone())
                }
                _ => None,
            };
            let whole = || [expr::implies(&premise, conclusion), conclusion.clone()];
            state.record_move(program, Rule::Assume, whole);
            state.assume(program, &premise);
            split_goal(program, state, conclusion, out);
        }
        ExprKind::And(items) => {
            let now = match state.now.as_ref().map(|now| &now.kind) {
                Some(ExprKind::And(pre_state)) if pre_state.len() == items.len() => Some(pre_state.clone()),
                _ => None,
            };
            for (position, item) in items.iter().enumerate() {
                let mut part = state.clone();
                part.segments.push((position + 1).to_string());
                part.record_move(program, Rule::Conjunct(position + 1), || [goal.clone(), item.clone()]);
                part.now = now.as_ref().map(|pre_state| pre_state[position].clone());
                split_goal(program, part, item, out);
            }
        }
        _ => {
            let rewritten = state.rewritten(program, goal);
            let changed = !is_alpha_equivalent(&rewritten, goal);
            if changed && is_splittable(&rewritten) {
                state.now = state.now.map(|now| rewrite(program, &state.known, &now));
                return split_goal(program, state, &rewritten, out);
            }
            let closed = state.close_reason(program, &rewritten);
            let rule = closed.map(|end| match end {
                CloseReason::Hypothesis => Rule::Hypothesis,
                CloseReason::Cases => Rule::Cases,
                CloseReason::Contradiction => Rule::Contradiction,
            });
            if let Some(rule) = rule {
                state.record_move(program, rule, || [rewritten.clone(), expr::bool(true, goal.span)]);
            }
            out.push(state.into_case(rewritten, closed));
        }
    }
}

fn is_splittable(goal: &Expr) -> bool {
    matches!(
        goal.kind,
        ExprKind::Quantifier(Quantifier::Forall, _, _) | ExprKind::Implies(..) | ExprKind::And(_)
    )
}

fn split_quantifier(
    program: &Program,
    mut state: SplitState,
    binders: &[Binder],
    body: &Expr,
    now: Option<(Vec<Binder>, Expr)>,
    out: &mut Vec<Case>,
) {
    let Some((binder, rest)) = binders.split_first() else {
        state.now = now.map(|(_, inner)| inner);
        return split_goal(program, state, body, out);
    };
    let whole = body;
    let pre_state =
        now.as_ref().map(|(pre_state, inner)| (pre_state[0].clone(), pre_state[1..].to_vec(), inner.clone()));
    let go = |mut state: SplitState,
              (rule, domain): (Rule, Option<&Expr>),
              value: &Expr,
              keep_now: bool,
              out: &mut Vec<Case>| {
        let body = expr::substitute_one(
            program,
            &expr::quantifier(Quantifier::Forall, rest.to_vec(), body.clone()),
            binder.local,
            value,
        );
        let now = pre_state.clone().filter(|_| keep_now).map(|(pre_state, rest, inner)| {
            let inner = expr::quantifier(Quantifier::Forall, rest, inner);
            expr::substitute_one(program, &inner, pre_state.local, value)
        });
        state.now = now;
        state.record_move(program, rule, || {
            let mut binders = vec![Binder { local: binder.local, domain: domain.cloned() }];
            binders.extend_from_slice(rest);
            [expr::quantifier(Quantifier::Forall, binders, whole.clone()), body.clone()]
        });
        split_goal(program, state, &body, out);
    };
    let Some(domain) = &binder.domain else {
        let name = program.fresh_constant(binder.local);
        // The hypothesis may have a bounded quantifier where the goal has an unbounded one.
        let domain_now = pre_state.as_ref().and_then(|(pre_state, _, _)| pre_state.domain.as_ref());
        state.premises_now.extend(domain_now.map(|domain| expr::is_in(&name, domain)));
        return go(state, (Rule::Let, None), &name, true, out);
    };
    let domain = state.rewritten(program, domain);
    let domain_now = pre_state
        .as_ref()
        .and_then(|(pre_state, _, _)| pre_state.domain.as_ref())
        .map(|domain| rewrite(program, &state.known, domain));
    if let Some((condition, [then, otherwise])) = conditional_range(&domain) {
        let cases = [("then", condition.clone(), &then), ("else", expr::not(condition), &otherwise)];
        for (segment, condition, range) in cases {
            let mut state = state.clone();
            state.segments.push(segment.to_owned());
            let condition = state.rewritten(program, &condition);
            let over = |range: &Expr| {
                let mut binders = vec![Binder { local: binder.local, domain: Some(range.clone()) }];
                binders.extend_from_slice(rest);
                binders
            };
            let rule = if segment == "then" { Rule::Then } else { Rule::Else };
            let stated = |range: &Expr| expr::quantifier(Quantifier::Forall, over(range), body.clone());
            state.record_move(program, rule, || [stated(&domain), stated(range)]);
            state.assume(program, &condition);
            let binders = over(range);
            split_quantifier(program, state, &binders, body, now.clone(), out);
        }
        return;
    }
    let mut parts = Vec::new();
    match domain_now.as_ref().and_then(|now| range_parts(program, &state.known, now, &domain)) {
        Some(ranges) => parts = ranges,
        None => expr::flatten_union(&domain, &mut parts),
    }
    if parts.len() > 1 && !should_split(state.n_splits, binder.local, rest, body) {
        parts = vec![domain.clone()];
    }
    if parts.len() == 1 && !matches!(domain.kind, ExprKind::SetEnum(_)) {
        let name = program.fresh_constant(binder.local);
        if let Some(domain_now) = &domain_now {
            let element = pre_state_instance(&state.known, &name, binder.local, rest, body, domain_now);
            state.premises_now.push(expr::is_in(&element, domain_now));
        }
        let member = state.rewritten(program, &expr::is_in(&name, &domain));
        // Also assume the membership in its original form, which is the form that rewriting looks up.
        state.known.assume(&expr::is_in(&name, &domain));
        state.assume(program, &member);
        return go(state, (Rule::Let, Some(&domain)), &name, true, out);
    }
    state.n_splits += 1;
    let mut n_new = 0;
    let n_new_total: usize = parts
        .iter()
        .map(|part| match &part.kind {
            ExprKind::SetEnum(items) => items.len(),
            _ => 0,
        })
        .sum();
    for (position, part) in parts.iter().enumerate() {
        if let ExprKind::SetEnum(items) = &part.kind {
            for item in items {
                n_new += 1;
                let mut state = state.clone();
                state.segments.push(if n_new_total > 1 { format!("new{n_new}") } else { "new".to_owned() });
                go(state, (Rule::New, Some(&domain)), item, false, out);
            }
            continue;
        }
        let mut state = state.clone();
        let name = program.fresh_constant(binder.local);
        let is_old = domain_now.as_ref().is_some_and(|domain| is_alpha_equivalent(domain, part));
        state.segments.push(if is_old { "old".to_owned() } else { format!("part{}", position + 1) });
        let member = state.rewritten(program, &expr::is_in(&name, part));
        state.known.assume(&expr::is_in(&name, part));
        state.assume(program, &member);
        let rule = if is_old { Rule::Old } else { Rule::Part(position + 1) };
        go(state, (rule, Some(&domain)), &name, is_old, out);
    }
}

/// Matches a range with a conditional upper bound, and returns the condition and the range in each case.
fn conditional_range(set: &Expr) -> Option<(&Expr, [Expr; 2])> {
    let ExprKind::Range(low, high) = &set.kind else { return None };
    let ExprKind::If(condition, then, otherwise) = &high.kind else { return None };
    let up_to =
        |high: &Expr| Expr::new(ExprKind::Range(low.clone(), high.clone()), set.sort.clone(), set.span);
    Some((condition, [up_to(then), up_to(otherwise)]))
}

/// Splits a range whose upper bound has grown into the old range and the set of new numbers.
///
/// `a..n + 1` equals `a..n \cup {n + 1}` if `a <= n + 1`.
fn range_parts(program: &Program, known: &Known, before: &Expr, after: &Expr) -> Option<Vec<Expr>> {
    let (ExprKind::Range(low, old), ExprKind::Range(new_low, high)) = (&before.kind, &after.kind) else {
        return None;
    };
    if !is_alpha_equivalent(low, new_low) {
        return None;
    }
    let growth = Linear::of(high)?.minus(&Linear::of(old)?)?.constant()?;
    if !(1..=MAX_GROWTH).contains(&growth) {
        return None;
    }
    let (_, numbers) = split_upper_bound(high, growth)?;
    let first = numbers.first()?.clone();
    let reached = ExprKind::Compare(Comparison::LessEqual, low.clone(), first);
    let reached = rewrite(program, known, &expr::formula(reached, after.span));
    let new = Expr::new(ExprKind::SetEnum(numbers), after.sort.clone(), after.span);
    expr::is_bool(&reached, true).then(|| vec![before.clone(), new])
}

/// Returns the keys of the conjuncts of a rewritten formula.
pub(crate) fn conjunct_keys(formula: &Expr) -> Vec<Key> {
    expr::conjuncts(formula).iter().map(key).collect()
}
