//! The conditions of a lemma: a formula about constants, one state or one step.
//!
//! Invariant: the conditions of a premise never assume anything about the conclusion.

use std::collections::BTreeSet;
use std::rc::Rc;

use lang::typed::{Expr, ExprKind, Quantifier, Time, VariableId};

use super::condition::{Scope, distinct, within};
use super::type_facts::TypeFact;
use super::{Analysis, BranchWalk, Condition, Demand, Range, Walk, out_of_sort};
use crate::action::{Branch, branches};
use crate::alpha::alike;
use crate::decompose::unfolding;
use crate::expr;
use crate::program::Program;
use crate::rewrite::Known;

/// The conditions under which a lemma is true in TLA+ if it is true in the sorted reading, and further formulas to
/// prove: the cases in which its unbounded variables lie outside their sorts.
pub(crate) fn lemma_conditions(program: &Program, lemma: &Expr) -> (Vec<Condition>, Vec<Expr>) {
    let mut analysis = Analysis::new(program, BTreeSet::new(), &[]);
    let mut facts = Vec::new();
    premise_facts(program, lemma, &mut facts);
    analysis.distrust(&facts);
    let walk = || Walk { typed_next: BTreeSet::new(), ..analysis.walk() };
    let conditions = distinct(walk().lemma(lemma));
    let is_unbounded = |it: &Condition| it.is_untyped() && matches!(it.term.kind, ExprKind::Local(_));
    let cases = conditions.iter().any(is_unbounded).then(|| out_of_sort::cases(program, lemma)).flatten();
    let Some((in_sort, out_of_sort)) = cases else { return (conditions, Vec::new()) };
    let mut conditions = walk().lemma(&in_sort);
    for case in &out_of_sort {
        conditions.extend(walk().lemma(case));
    }
    (distinct(conditions), out_of_sort)
}

fn premise_facts(program: &Program, lemma: &Expr, facts: &mut Vec<Rc<TypeFact>>) {
    match &lemma.kind {
        ExprKind::Implies(premise, conclusion) => {
            facts.extend(TypeFact::all_of(program, premise));
            premise_facts(program, conclusion, facts);
        }
        ExprKind::Quantifier(Quantifier::Forall, _, body) => premise_facts(program, body, facts),
        ExprKind::Apply(operator, args, time) if !program.is_opaque(*operator) => {
            premise_facts(program, &program.unfold(*operator, args, *time), facts);
        }
        _ => {}
    }
}

impl Walk<'_> {
    fn lemma(&mut self, e: &Expr) -> Vec<Condition> {
        let program = self.program;
        match &e.kind {
            ExprKind::And(items) => items.iter().flat_map(|item| self.lemma(item)).collect(),
            ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
                self.bind(binders, Range { is_sorted: false, is_single: true }, |walk| walk.lemma(body))
            }
            ExprKind::Implies(premise, conclusion) => self.implication(premise, conclusion),
            ExprKind::Apply(operator, args, time) if !program.is_opaque(*operator) => {
                self.lemma(&program.unfold(*operator, args, *time))
            }
            // Reflexivity, up to definitions.
            ExprKind::Equal(left, right) | ExprKind::Iff(left, right)
                if alike(&unfold_all(program, left), &unfold_all(program, right)) =>
            {
                Vec::new()
            }
            // A lemma that restates a recursive predicate is treated like the body of that predicate.
            ExprKind::Iff(..) if unfolding(program, &Known::default(), e).is_some() => {
                indirect(self.visit(e, Demand::Goal))
            }
            _ => self.visit(e, Demand::Goal),
        }
    }

    fn implication(&mut self, premise: &Expr, conclusion: &Expr) -> Vec<Condition> {
        let program = self.program;
        let premises = expr::conjuncts(premise);
        let (actions, states): (Vec<Expr>, Vec<Expr>) =
            premises.iter().cloned().partition(|it| expr::mentions_next(program, it));
        let steps = branches(program, &expr::and(actions, premise.span));
        let outer_next = self.typed_next.clone();
        let mut conditions;
        if steps.iter().all(|branch| branch.next.is_empty()) {
            conditions = self.premises(&premises);
        } else {
            conditions = self.premises(&states);
            let of_steps = self.assuming(&states, |walk| walk.steps(&steps, conclusion));
            conditions.extend(within(&Scope::Premise(expr::and(states, premise.span)), indirect(of_steps)));
        }
        let of_conclusion = self.assuming(&premises, |walk| walk.lemma(conclusion));
        conditions.extend(within(&Scope::Premise(premise.clone()), of_conclusion));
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

    /// The conditions of an action among the premises. Records the variables to which all its branches give a type.
    fn steps(&mut self, steps: &[Branch], conclusion: &Expr) -> Vec<Condition> {
        let mut read = BTreeSet::new();
        if expr::mentions_next(self.program, conclusion) {
            // `UNCHANGED x` reads `x'` without a prime.
            expr::reads(self.program, conclusion, Time::Now, &mut read);
            expr::reads(self.program, conclusion, Time::Next, &mut read);
        }
        let mut walks: Vec<BranchWalk<'_>> = steps.iter().map(|branch| BranchWalk::new(self.clone(), branch)).collect();
        let mut is_typed = |id: &VariableId| {
            let of_value = |walk: &mut BranchWalk<'_>| walk.value_conditions(*id, Demand::Defined);
            !walks.iter_mut().flat_map(of_value).any(|condition| condition.is_impossible())
        };
        let typed: BTreeSet<VariableId> = read.iter().copied().filter(|id| is_typed(id)).collect();
        let mut conditions = Vec::new();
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
