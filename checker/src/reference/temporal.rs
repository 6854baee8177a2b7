//! The truth value of a temporal formula on a lasso, by the definitions of the temporal operators.
//!
//! A lasso has finitely many different suffixes, one for each of its positions. The suffixes of the one at
//! position `i` are those at `i` and after it, and those in the loop.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms can have temporal operands")]

use lang::resolved::{Expr, ExprKind as K, Level};
use lang::typed::{Quantifier, TemporalOp};

use super::interpret::{Env, Interpreter, Outcome, any};
use crate::model::Model;
use crate::stack::with_stack;
use crate::value::Value;

/// The truth value of a formula on the suffix at each position.
type Truths = Vec<Outcome<bool>>;

/// Definitions are unfolded to this depth, which ends a recursive one.
const MAX_DEPTH: usize = 200;

pub(super) struct LassoInterpreter<'a> {
    pub(super) model: &'a Model,
    /// The state at each position, with the state that follows it.
    pub(super) steps: &'a [[&'a [Value]; 2]],
    /// The first position of the loop.
    pub(super) loop_start: usize,
}

impl<'a> LassoInterpreter<'a> {
    /// Whether the behavior satisfies a closed formula.
    pub(super) fn holds(&self, formula: &'a Expr) -> Outcome<bool> {
        self.truths(formula, &Env::default(), 0)?[0]
    }

    fn truths(&self, formula: &'a Expr, env: &Env<'a>, depth: usize) -> Outcome<Truths> {
        let constants = Interpreter::new(self.model, &[], &[]);
        if !is_temporal(&constants, formula, env) {
            return Ok(self.at_each_step(env, |it, env| it.truth(formula, env)));
        }
        let truths = |operand| {
            let truths = with_stack(|| self.truths(operand, env, depth));
            truths.unwrap_or_else(|span| vec![Err(span); self.steps.len()])
        };
        Ok(match &formula.kind {
            K::Not(a) => not(truths(a)),
            K::And(items) => self.and(items.iter().map(truths).collect()),
            K::Or(items) => self.or(&items.iter().map(truths).collect::<Vec<_>>()),
            K::Implies(a, b) => self.or(&[not(truths(a)), truths(b)]),
            K::Iff(a, b) => truths(a).into_iter().zip(truths(b)).map(|(a, b)| Ok(a? == b?)).collect(),
            K::If(condition, then, otherwise) => {
                let arms = truths(then).into_iter().zip(truths(otherwise));
                truths(condition)
                    .into_iter()
                    .zip(arms)
                    .map(|(is, arms)| if is? { arms.0 } else { arms.1 })
                    .collect()
            }
            K::Quantifier(quantifier, binders, body) => {
                let instances = constants.bindings(binders, env, formula)?;
                let instances = instances.iter().map(|env| self.truths(body, env, depth));
                let instances = instances.collect::<Outcome<Vec<Truths>>>()?;
                if *quantifier == Quantifier::Exists { self.or(&instances) } else { self.and(instances) }
            }
            K::Always(a) => self.always(truths(a)),
            K::Temporal(TemporalOp::Eventually, operands) => self.eventually(&truths(&operands[0])),
            K::Temporal(TemporalOp::LeadsTo, operands) => {
                self.always(self.or(&[not(truths(&operands[0])), self.eventually(&truths(&operands[1]))]))
            }
            K::Temporal(operator @ (TemporalOp::WeakFair | TemporalOp::StrongFair), operands) => {
                let [action, subscript, variables @ ..] = &operands[..] else { return Err(formula.span) };
                let enabled =
                    self.at_each_step(env, |it, env| it.enabled(action, Some(subscript), variables, env));
                let taken = self.at_each_step(env, |it, env| {
                    Ok(!it.is_unchanged(subscript, env)? && it.truth(action, env)?)
                });
                let is_due = if *operator == TemporalOp::WeakFair {
                    self.eventually(&self.always(enabled))
                } else {
                    self.always(self.eventually(&enabled))
                };
                self.or(&[not(is_due), self.always(self.eventually(&taken))])
            }
            _ => match constants.unfold(formula, env).filter(|_| depth < MAX_DEPTH) {
                Some((body, env)) => self.truths(body, &env, depth + 1)?,
                None => return Err(formula.span),
            },
        })
    }

    fn at_each_step(
        &self,
        env: &Env<'a>,
        evaluate: impl Fn(&Interpreter<'a>, &Env<'a>) -> Outcome<bool>,
    ) -> Truths {
        let at = |step: &[&'a [Value]; 2]| {
            evaluate(&Interpreter::new(self.model, step[0], step[1]), &env.uncached())
        };
        self.steps.iter().map(at).collect()
    }

    fn or(&self, operands: &[Truths]) -> Truths {
        (0..self.steps.len()).map(|position| any(operands.iter().map(|truths| truths[position]))).collect()
    }

    fn and(&self, operands: Vec<Truths>) -> Truths {
        not(self.or(&operands.into_iter().map(not).collect::<Vec<_>>()))
    }

    fn eventually(&self, operand: &Truths) -> Truths {
        let mut later = any(operand[self.loop_start..].iter().copied());
        let mut truths = vec![later; operand.len()];
        for position in (0..self.loop_start).rev() {
            later = any([operand[position], later].into_iter());
            truths[position] = later;
        }
        truths
    }

    fn always(&self, operand: Truths) -> Truths {
        not(self.eventually(&not(operand)))
    }
}

fn not(operand: Truths) -> Truths {
    operand.into_iter().map(|truth| truth.map(|truth| !truth)).collect()
}

/// Whether a formula is temporal, which it may also be through the argument of a parameter.
fn is_temporal<'a>(interpreter: &Interpreter<'a>, formula: &'a Expr, env: &Env<'a>) -> bool {
    if let (K::Local(..), Some((argument, env))) = (&formula.kind, interpreter.unfold(formula, env)) {
        return is_temporal(interpreter, argument, &env);
    }
    let mut found = formula.level == Level::Temporal;
    formula.kind.for_each_child(|child| found = found || with_stack(|| is_temporal(interpreter, child, env)));
    found
}
