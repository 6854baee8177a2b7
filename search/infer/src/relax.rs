//! Relaxes `CHOOSE` in actions to a nondeterministic choice, for sampling.
//!
//! An evaluator makes one fixed choice, often the empty set, so its states satisfy many formulas that do not
//! follow from the specification. The prover knows little more about a choice than its predicate, and the
//! states of the relaxed action have just the properties that follow from that.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms make up an action")]

use eval::substitute::substitute;
use eval::successors::Reads;
use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind as K, Module, Quantifier, Time};
use vcgen::expr::{and, free_locals, is_in, map_children, not, quantifier};

use crate::expr::{local_expr, unfold_call};

/// The most calls that are unfolded in one assignment. Nested definitions may have exponentially many.
const MAX_UNFOLDED: usize = 12;

/// A copy of the module in which each action `A(CHOOSE x \in S : P)` is `\E x \in S : P /\ A(x)`; `None` if
/// there is no such action. A choice from a finite set of numbers is usually unique, and one that depends on
/// neither the state nor a parameter is a constant, so these stay.
pub(crate) fn relax_choices(module: &Module) -> Option<Module> {
    let mut relaxer = Relaxer { module: module.clone(), reads: Reads::new(module), n_unfolded: 0 };
    for (id, operator) in module.operators.iter_enumerated() {
        relaxer.module.operators[id].body = relaxer.relax(&operator.body);
    }
    (relaxer.module.locals.len() > module.locals.len()).then_some(relaxer.module)
}

struct Relaxer {
    module: Module,
    reads: Reads,
    /// The calls that have been unfolded in the current assignment.
    n_unfolded: usize,
}

impl Relaxer {
    fn relax(&mut self, action: &Expr) -> Expr {
        if action.sort != Sort::Bool || self.reads.of(action, Time::Next).is_empty() {
            return action.clone();
        }
        match &action.kind {
            K::And(_) | K::Or(_) | K::If(..) | K::Quantifier(Quantifier::Exists, ..) => {
                map_children(action, &mut |part| self.relax(part))
            }
            K::Equal(..) | K::Apply(..) => {
                let mut choices = Vec::new();
                self.n_unfolded = 0;
                let rest = map_children(action, &mut |part| self.lift(part, &mut choices));
                choices.into_iter().rfold(rest, |body, (binder, condition)| {
                    quantifier(Quantifier::Exists, vec![binder], and([condition, body], action.span))
                })
            }
            _ => action.clone(),
        }
    }

    fn is_relaxable(&self, binder: &Binder) -> bool {
        let is_infinite = |set: &Expr| matches!(unfold_call(&self.module, set).kind, K::Builtin(_));
        let is_number = self.module.locals[binder.local].sort == Sort::Int;
        binder.domain.as_ref().is_some_and(|set| !is_number || is_infinite(set))
    }

    /// Replaces the choices that an expression always evaluates by new variables, which it adds to `choices`
    /// with their predicates.
    fn lift(&mut self, e: &Expr, choices: &mut Vec<(Binder, Expr)>) -> Expr {
        let is_constant = free_locals(e).is_empty() && self.reads.of(e, Time::Now).is_empty();
        match &e.kind {
            _ if is_constant || e.sort == Sort::Bool => e.clone(),
            K::Choose(binder, condition) if self.is_relaxable(binder) => {
                let local = self.module.locals.push(self.module.locals[binder.local].clone());
                let chosen = local_expr(&self.module, local);
                let condition = substitute(condition, &[(binder.local, chosen.clone())].into());
                // Members can be drawn from `SUBSET S` without building it, but not from `SUBSET S \ T`.
                let (mut domain, mut conditions) = (binder.domain.clone(), vec![condition]);
                while let Some(K::Minus(whole, excluded)) = domain.clone().as_ref().map(|set| &set.kind) {
                    conditions.insert(0, not(&is_in(&chosen, excluded)));
                    domain = Some(whole.clone());
                }
                choices.push((Binder { local, domain }, and(conditions, e.span)));
                chosen
            }
            K::Apply(id, _, Time::Now)
                if !self.module.operators[*id].recursive && self.n_unfolded < MAX_UNFOLDED =>
            {
                self.n_unfolded += 1;
                let n_before = choices.len();
                let lifted = self.lift(&unfold_call(&self.module, e), choices);
                if choices.len() > n_before { lifted } else { e.clone() }
            }
            K::If(..) | K::Apply(..) => e.clone(),
            _ if e.binders().is_empty() => map_children(e, &mut |part| self.lift(part, choices)),
            _ => e.clone(),
        }
    }
}
