//! Evaluates the part of a temporal formula that constrains the initial state, or the part that constrains
//! each step.
//!
//! A behavior satisfies `Init /\ [][A]_v` exactly if its first state satisfies `Init` and each of its steps
//! satisfies `[A]_v`. The same holds for each `x` in `\A x \in S : Init /\ [][A]_v`, if `S` is constant. So
//! the constraint on the first state is obtained by dropping everything under `[]`, and the constraint on a
//! step by keeping only the formulas under `[]`.

use lang::typed::{Binder, Expr, ExprKind, Quantifier, Time};

use super::lazy::Val;
use super::{Evaluator, Moment, Run, Stuck, Why, stuck};
use crate::behaviour::is_temporal;
use crate::value::Value;

/// The part of a behavior that is checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum View {
    /// Its first state.
    First,
    /// One of its steps.
    Step,
}

impl Evaluator<'_> {
    /// Evaluates a temporal formula's constraint on the first state or on one step. Any other temporal
    /// subformula is stuck.
    pub fn seen(&self, formula: &Expr, view: View, moment: Moment<'_>) -> Result<bool, Stuck> {
        self.run(moment, |run| run.seen(formula, view))
    }
}

impl Run<'_> {
    #[expect(clippy::wildcard_enum_match_arm, reason = "few temporal formulas apply to a single step")]
    fn seen(&mut self, e: &Expr, view: View) -> Result<bool, Stuck> {
        if !is_temporal(self.module, e) {
            return match view {
                View::First => self.truth(e),
                View::Step => Ok(true),
            };
        }
        match &e.kind {
            ExprKind::And(items) => {
                self.all_seen(items.len(), |run, position| run.seen(&items[position], view))
            }
            ExprKind::Quantifier(Quantifier::Forall, binders, body) => self.seen_for_all(binders, body, view),
            ExprKind::Apply(operator, args, Time::Now) => {
                self.apply((*operator, args, Time::Now), e.span, |run, body| run.seen(body, view))
            }
            ExprKind::Always(inner) => match (&inner.kind, view) {
                (ExprKind::ActionBox(..), View::First) => Ok(true),
                (ExprKind::ActionBox(..), View::Step) => self.truth(inner),
                _ => stuck(Why::Temporal, e.span),
            },
            _ => stuck(Why::Temporal, e.span),
        }
    }

    /// Evaluates the body for all values of the bound variables, whose domains must be finite sets.
    fn seen_for_all(&mut self, binders: &[Binder], body: &Expr, view: View) -> Result<bool, Stuck> {
        let [binder, rest @ ..] = binders else { return self.seen(body, view) };
        let Some(domain) = &binder.domain else { return stuck(Why::Infinite, body.span) };
        let Value::Set(values) = self.value(domain)? else { return stuck(Why::Infinite, domain.span) };
        self.all_seen(values.len(), |run, position| {
            run.step(body.span)?;
            let before = run.bind(binder.local, Val::Is(values[position].clone()));
            let result = run.seen_for_all(rest, body, view);
            run.unbind(binder.local, before);
            result
        })
    }

    /// The conjunction of `n_items` items. One false item decides it, even if others are stuck.
    fn all_seen(
        &mut self,
        n_items: usize,
        mut item: impl FnMut(&mut Self, usize) -> Result<bool, Stuck>,
    ) -> Result<bool, Stuck> {
        let mut open = None;
        for position in 0..n_items {
            match item(self, position) {
                Ok(true) => {}
                Ok(false) => return Ok(false),
                Err(reason) => {
                    open.get_or_insert(reason);
                }
            }
        }
        open.map_or(Ok(true), Err)
    }
}
