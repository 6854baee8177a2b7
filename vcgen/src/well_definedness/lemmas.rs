//! The well-definedness conditions of a lemma, which is a formula about constants, one state or one step.
//!
//! Invariant: the conditions of a premise assume that the conclusion is false only if the conclusion has none
//! itself.
//!
//! A *branch* is one disjunct of an action, as guards and next values. An *opaque* operator is not unfolded,
//! but stays a symbol for the solver.

use std::collections::BTreeSet;

use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Expr, ExprKind, Quantifier, Time, VariableId};

use super::condition::{Scope, distinct, within};
use super::exemptions::has_empty_domain;
use super::{Analysis, BranchWalk, Condition, Demand, Range, Walk, out_of_sort};
use crate::action::{Branch, branches};
use crate::decompose::{is_error_branch, match_recursive_equation};
use crate::equivalence::is_respelling;
use crate::expr;
use crate::program::Program;
use crate::rewrite::Known;

/// The conditions under which a lemma that is true in many-sorted logic is true in untyped TLA+.
#[derive(Default)]
pub(crate) struct LemmaConditions {
    pub(crate) conditions: Vec<Condition>,
    /// Further formulas to prove: the cases in which unbounded variables lie outside their sorts.
    pub(crate) cases: Vec<Expr>,
    /// The state variables that must lie in their sorts, and to which no premise gives a type.
    pub(crate) assumed_typed: BTreeSet<(VariableId, Time)>,
}

impl LemmaConditions {
    /// The conditions of a lemma that may assume the types of the variables for which `may_assume` holds.
    pub(crate) fn of(
        program: &Program,
        lemma: &Expr,
        may_assume: impl Fn((VariableId, Time)) -> bool,
    ) -> Self {
        let premises = premises_of(program, lemma);
        // A variable that an action leaves unspecified is a mistake, not a missing premise.
        let has_action = premises.iter().any(|premise| action_branches(program, premise).is_some());
        let mut assumed = BTreeSet::new();
        loop {
            let found = Self::given(program, lemma, &assumed);
            let needed = found.conditions.iter().filter_map(Condition::untyped_variable);
            let needed: BTreeSet<_> = needed.filter(|(_, time)| *time == Time::Now || !has_action).collect();
            let n_assumed = assumed.len();
            assumed.extend(needed.into_iter().filter(|variable| may_assume(*variable)));
            if assumed.len() == n_assumed {
                return Self { assumed_typed: assumed, ..found };
            }
        }
    }

    /// The conditions for the converse: a lemma that is true in TLA+ is true in many-sorted logic, where all
    /// variables lie in their sorts.
    pub(crate) fn as_hypothesis(program: &Program, lemma: &Expr) -> Self {
        let analysis = Analysis::new(program, BTreeSet::new(), &[]);
        let mut walk = Walk { typed_next: program.module.variables.ids().collect(), ..analysis.walk() };
        Self { conditions: distinct(walk.visit(lemma, Demand::Hypothesis)), ..Self::default() }
    }

    fn given(program: &Program, lemma: &Expr, assumed: &BTreeSet<(VariableId, Time)>) -> Self {
        let variables = || program.module.variables.ids();
        let analysis = Analysis::new(
            program,
            variables().filter(|id| !assumed.contains(&(*id, Time::Now))).collect(),
            &[],
        );
        let typed_next: BTreeSet<VariableId> =
            variables().filter(|id| assumed.contains(&(*id, Time::Next))).collect();
        let walk = || Walk { typed_next: typed_next.clone(), ..analysis.walk() };
        let conditions = distinct(walk().lemma(lemma));
        let is_unbounded = |it: &Condition| it.is_untyped() && matches!(it.term.kind, ExprKind::Local(_));
        let split = conditions.iter().any(is_unbounded).then(|| out_of_sort::cases(program, lemma)).flatten();
        let Some((in_sort, cases)) = split else { return Self { conditions, ..Self::default() } };
        let conditions =
            std::iter::once(&in_sort).chain(&cases).flat_map(|case| walk().lemma(case)).collect();
        Self { conditions: distinct(conditions), cases, ..Self::default() }
    }
}

fn premises_of(program: &Program, lemma: &Expr) -> Vec<Expr> {
    match &lemma.kind {
        ExprKind::And(items) => items.iter().flat_map(|item| premises_of(program, item)).collect(),
        ExprKind::Implies(premise, conclusion) => {
            [vec![premise.clone()], premises_of(program, conclusion)].concat()
        }
        ExprKind::Quantifier(Quantifier::Forall, _, body) => premises_of(program, body),
        ExprKind::Apply(operator, args, time) if !program.is_opaque(*operator) => {
            premises_of(program, &program.unfold(*operator, args, *time))
        }
        _ => Vec::new(),
    }
}

/// The branches of the conjuncts of a premise that mention the next state, if they assign a variable.
fn action_branches(program: &Program, premise: &Expr) -> Option<Vec<Branch>> {
    let actions = expr::conjuncts(premise).into_iter().filter(|it| expr::mentions_next(program, it));
    Some(branches(program, &expr::and(actions, premise.span)))
        .filter(|all| all.iter().any(|it| !it.next.is_empty()))
}

/// For an inductive step such as `I /\ I' /\ J /\ Next => J'`, the formula `I /\ I' /\ J /\ J'`. The conditions of
/// the conclusion assume it in place of the action, as those of an invariant do. It follows from the premises,
/// since the lemma is proved in many-sorted logic.
fn post_state_invariants(program: &Program, premises: &[Expr], conclusion: &Expr) -> Option<Expr> {
    let states = premises.iter().filter(|it| !expr::mentions_next(program, it));
    let after: Vec<Expr> = states.clone().map(|state| expr::prime(program, state)).collect();
    let is_among = |all: &[Expr], e: &Expr| all.iter().any(|it| is_alpha_equivalent(it, e));
    let concluded = expr::conjuncts(conclusion);
    let is_inductive_step = concluded.iter().all(|it| is_among(&after, it))
        && after.iter().all(|it| is_among(&concluded, it) || is_among(premises, it));
    is_inductive_step.then(|| expr::and(states.cloned().chain(after), conclusion.span))
}

impl Walk<'_> {
    fn lemma(&mut self, e: &Expr) -> Vec<Condition> {
        let program = self.program;
        match &e.kind {
            ExprKind::And(items) => items.iter().flat_map(|item| self.lemma(item)).collect(),
            ExprKind::Quantifier(Quantifier::Forall, binders, body) if !has_empty_domain(binders) => {
                self.bind(binders, Range::ONE_VALUE, |walk| walk.lemma(body))
            }
            ExprKind::Implies(premise, conclusion) => self.implication(premise, conclusion),
            ExprKind::Apply(operator, args, time) if !program.is_opaque(*operator) => {
                self.lemma(&program.unfold(*operator, args, *time))
            }
            // Reflexivity, up to definitions.
            ExprKind::Equal(left, right) | ExprKind::Iff(left, right)
                if is_alpha_equivalent(&unfold_all(program, left), &unfold_all(program, right)) =>
            {
                Vec::new()
            }
            ExprKind::Iff(..) if is_respelling(program, e) => Vec::new(),
            // A lemma that restates a recursive predicate is treated like the body of that predicate.
            ExprKind::Iff(..) if match_recursive_equation(program, &Known::default(), e).is_some() => {
                indirect(self.visit(e, Demand::Goal))
            }
            _ => self.visit(e, Demand::Goal),
        }
    }

    fn implication(&mut self, premise: &Expr, conclusion: &Expr) -> Vec<Condition> {
        let program = self.program;
        let premises = expr::conjuncts(premise);
        let outer_next = self.typed_next.clone();
        let mut assumed = premise.clone();
        let mut conditions;
        if let Some(steps) = action_branches(program, premise) {
            let states: Vec<Expr> =
                premises.iter().filter(|it| !expr::mentions_next(program, it)).cloned().collect();
            conditions = self.premises(&states);
            assumed = post_state_invariants(program, &premises, conclusion).unwrap_or(assumed);
            let of_steps = self.assuming(&states, |walk| walk.steps(&steps, conclusion));
            conditions.extend(within(&Scope::Premise(expr::and(states, premise.span)), indirect(of_steps)));
        } else {
            conditions = self.premises(&premises);
            // If the conclusion is always well defined, the premises need to be so only where it is false;
            // see SHORT CIRCUIT in `exemptions.rs`.
            if !conditions.is_empty() && self.visit(conclusion, Demand::Goal).is_empty() {
                conditions = within(&Scope::Premise(expr::not(conclusion)), conditions);
            }
        }
        let of_conclusion = self.assuming(&premises, |walk| walk.lemma(conclusion));
        conditions.extend(within(&Scope::Premise(assumed), of_conclusion));
        self.typed_next = outer_next;
        conditions
    }

    /// Premises with a `CHOOSE` come last, since a witness often depends on all the others.
    fn premises(&mut self, premises: &[Expr]) -> Vec<Condition> {
        let each = self.each_conjunct(premises, Demand::Hypothesis);
        let is_choice = |it: &Condition| matches!(it.term.kind, ExprKind::Choose(..));
        let rank = |all: &[Condition]| usize::from(!all.is_empty()) + usize::from(all.iter().any(is_choice));
        indirect(self.in_order(premises, each, rank))
    }

    /// The conditions of an action among the premises. Records the variables to which all its branches give a
    /// type.
    fn steps(&mut self, steps: &[Branch], conclusion: &Expr) -> Vec<Condition> {
        let mut read = BTreeSet::new();
        if expr::mentions_next(self.program, conclusion) {
            // `UNCHANGED x` reads `x'` without a prime.
            expr::reads(self.program, conclusion, Time::Now, &mut read);
            expr::reads(self.program, conclusion, Time::Next, &mut read);
        }
        // The conditions of its guards show that an error branch is never taken, so its next values do not matter.
        let (errors, steps): (Vec<&Branch>, Vec<&Branch>) =
            steps.iter().partition(|branch| is_error_branch(self.program, branch));
        let enter = |branch: &&Branch| BranchWalk::new(self.clone(), branch);
        let mut walks: Vec<BranchWalk<'_>> = steps.iter().map(enter).collect();
        let mut is_typed = |id: &VariableId| {
            let of_value = |walk: &mut BranchWalk<'_>| walk.value_conditions(*id, Demand::Defined);
            // The type of a variable in the current state may become a type premise, which the lemma is
            // reported to assume.
            let is_of_state = |it: &Condition| matches!(it.untyped_variable(), Some((_, Time::Now)));
            !walks.iter_mut().flat_map(of_value).any(|it| it.is_impossible() && !is_of_state(&it))
        };
        let typed: BTreeSet<VariableId> = read.iter().copied().filter(|id| is_typed(id)).collect();
        let mut conditions: Vec<Condition> =
            errors.iter().flat_map(|it| enter(it).close(Vec::new())).collect();
        for mut walk in walks {
            let demand = |id| if typed.contains(id) { Demand::Defined } else { Demand::Projected };
            let of_values = read.iter().flat_map(|id| walk.value_conditions(*id, demand(id))).collect();
            conditions.extend(walk.close(of_values));
        }
        self.typed_next.extend(typed);
        conditions
    }
}

fn indirect(mut conditions: Vec<Condition>) -> Vec<Condition> {
    for condition in &mut conditions {
        condition.is_indirect = true;
    }
    conditions
}

/// An expression with all operators unfolded that are not opaque.
fn unfold_all(program: &Program, e: &Expr) -> Expr {
    match &e.kind {
        ExprKind::Apply(operator, args, time) if !program.is_opaque(*operator) => {
            unfold_all(program, &program.unfold(*operator, args, *time))
        }
        _ => expr::map_children(e, &mut |child| unfold_all(program, child)),
    }
}
