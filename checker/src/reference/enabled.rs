//! `ENABLED A` in the reference interpreter: a backtracking search for next values that make `A` true.
//!
//! Conjuncts are taken from left to right. One of the forms `x' = e`, `x' \in S`, `x' \subseteq S` or
//! `UNCHANGED x` tries values for `x'` if it has none yet. Any other formula that reads such an `x'` has no
//! value.
#![allow(clippy::wildcard_enum_match_arm, reason = "other formulas are only tested")]

use lang::ids::Id as _;
use lang::resolved::{DefId, Expr, ExprKind as K};
use lang::typed::{Quantifier, TemporalOp, Time};

use super::interpret::{Env, Interpreter, Outcome, any};
use crate::value::Value;

/// A variable whose next value an `ENABLED` quantifies.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Unknown {
    Variable(usize),
    /// A variable of an instantiated module; see [`lang::resolved::SUBSTITUTED_VARIABLE`].
    Substituted(DefId),
}

/// The next state that an `ENABLED` is trying.
pub(super) struct Trial {
    /// The variables of the enclosing instance. If there are none, the module's variables are quantified.
    substituted: Vec<DefId>,
    values: Vec<(Unknown, Value)>,
}

/// The conjuncts that remain to be satisfied.
type Rest<'r> = &'r dyn Fn() -> Outcome<bool>;

impl<'a> Interpreter<'a> {
    /// `ENABLED action`, or `ENABLED <<action>>_subscript`. `variables` are the expressions that the
    /// enclosing `INSTANCE` substitutes for its variables, each wrapped in an identity operator that
    /// identifies the variable.
    pub(super) fn enabled(
        &self,
        action: &'a Expr,
        subscript: Option<&'a Expr>,
        variables: &[Expr],
        env: &Env<'a>,
    ) -> Outcome<bool> {
        let mark = |variable: &Expr| if let K::Apply(id, ..) = variable.kind { Some(id) } else { None };
        let trial = Trial { substituted: variables.iter().filter_map(mark).collect(), values: Vec::new() };
        let outer = self.trial.replace(Some(trial));
        let changes = || subscript.map_or(Ok(true), |it| self.is_unchanged(it, env).map(|is_same| !is_same));
        let result = self.satisfy(action, env, &changes);
        self.trial.replace(outer);
        result
    }

    /// The unknown that an expression is, if it is a primed variable under an `ENABLED`.
    pub(super) fn as_unknown(&self, expr: &Expr, env: &Env<'a>) -> Option<Unknown> {
        let trial = self.trial.borrow();
        let (unknown, time) = match (&expr.kind, trial.as_ref()?) {
            (K::Variable(id, time), _) => (Unknown::Variable(id.index()), time),
            (K::Apply(id, _, time), trial) if trial.substituted.contains(id) => {
                (Unknown::Substituted(*id), time)
            }
            _ => return None,
        };
        (env.is_primed || *time == Time::Next).then_some(unknown)
    }

    /// The value that is being tried for an unknown.
    pub(super) fn tried_value(&self, unknown: Unknown) -> Option<Value> {
        self.n_tried_reads.set(self.n_tried_reads.get() + 1);
        self.trial.borrow().as_ref()?.values.iter().find(|it| it.0 == unknown).map(|it| it.1.clone())
    }

    /// The unknown without a value that an expression is, through definitions and parameters.
    fn unassigned(&self, expr: &'a Expr, env: &Env<'a>) -> Option<Unknown> {
        let Some(unknown) = self.as_unknown(expr, env) else {
            let (body, env) = self.unfold(expr, env)?;
            return self.nested(expr, || Ok(self.unassigned(body, &env))).ok()?;
        };
        let is_of_instance = self.trial.borrow().as_ref().is_some_and(|it| !it.substituted.is_empty());
        let is_quantified = matches!(unknown, Unknown::Substituted(_)) == is_of_instance;
        (is_quantified && self.tried_value(unknown).is_none()).then_some(unknown)
    }

    fn try_each(&self, unknown: Unknown, values: Vec<Value>, rest: Rest<'_>) -> Outcome<bool> {
        any(values.into_iter().map(|value| {
            self.trial.borrow_mut().as_mut().expect("a trial is under way").values.push((unknown, value));
            let result = rest();
            self.trial.borrow_mut().as_mut().expect("a trial is under way").values.pop();
            result
        }))
    }

    /// Whether some values for the unassigned unknowns satisfy the action and then the rest.
    fn satisfy(&self, action: &'a Expr, env: &Env<'a>, rest: Rest<'_>) -> Outcome<bool> {
        let test = || Ok(self.truth(action, env)? && rest()?);
        self.nested(action, || match &action.kind {
            K::And(items) => all(items, &|item, rest| self.satisfy(item, env, rest), rest),
            K::Or(items) => any(items.iter().map(|item| self.satisfy(item, env, rest))),
            K::If(condition, then, otherwise) => {
                self.satisfy(if self.truth(condition, env)? { then } else { otherwise }, env, rest)
            }
            K::Implies(premise, then) if self.truth(premise, env)? => self.satisfy(then, env, rest),
            K::Quantifier(quantifier, binders, body) if action.level >= lang::resolved::Level::Action => {
                let instances = self.bindings(binders, env, action)?;
                match quantifier {
                    Quantifier::Exists => any(instances.iter().map(|env| self.satisfy(body, env, rest))),
                    Quantifier::Forall => all(&instances, &|env, rest| self.satisfy(body, env, rest), rest),
                }
            }
            K::Equal(left, right) => match (self.unassigned(left, env), self.unassigned(right, env)) {
                (Some(unknown), _) => self.try_each(unknown, vec![self.value(right, env)?], rest),
                (_, Some(unknown)) => self.try_each(unknown, vec![self.value(left, env)?], rest),
                (None, None) => test(),
            },
            K::In(item, set) => match self.unassigned(item, env) {
                Some(unknown) => self.try_each(unknown, self.elements(set, env)?, rest),
                None => test(),
            },
            K::SubsetEq(item, set) => match self.unassigned(item, env) {
                Some(unknown) => self.try_each(unknown, self.subsets(set, env)?, rest),
                None => test(),
            },
            K::Unchanged(kept) => self.keep(kept, env, rest),
            K::ActionBox(inner, subscript) => {
                Ok(self.keep(subscript, env, rest)? || self.satisfy(inner, env, rest)?)
            }
            K::Temporal(TemporalOp::AngleAction, operands) => {
                self.satisfy(&operands[0], env, &|| Ok(!self.is_unchanged(&operands[1], env)? && rest()?))
            }
            _ => self.unfold(action, env).map_or_else(test, |(body, env)| self.satisfy(body, &env, rest)),
        })
    }

    /// Satisfies `UNCHANGED kept` and then the rest.
    fn keep(&self, kept: &'a Expr, env: &Env<'a>, rest: Rest<'_>) -> Outcome<bool> {
        let primed = env.primed(Time::Next);
        if let Some(unknown) = self.unassigned(kept, &primed) {
            return self.try_each(unknown, vec![self.value(kept, env)?], rest);
        }
        let body = self.unfold(kept, env).filter(|_| self.as_unknown(kept, &primed).is_none());
        self.nested(kept, || match (&kept.kind, body) {
            (K::Tuple(items), _) => all(items, &|item, rest| self.keep(item, env, rest), rest),
            (_, Some((body, env))) => self.keep(body, &env, rest),
            _ => Ok(self.is_unchanged(kept, env)? && rest()?),
        })
    }
}

/// Satisfies each item in turn, and then the rest.
fn all<'i, T>(
    items: &'i [T],
    satisfy: &dyn Fn(&'i T, Rest<'_>) -> Outcome<bool>,
    rest: Rest<'_>,
) -> Outcome<bool> {
    match items {
        [] => rest(),
        [first, others @ ..] => satisfy(first, &|| all(others, satisfy, rest)),
    }
}
