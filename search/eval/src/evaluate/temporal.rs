//! Evaluates the part of a temporal formula that constrains the initial state, or the part that constrains
//! each step.
//!
//! A behavior satisfies `Init /\ [][A]_v` exactly if its first state satisfies `Init` and each of its steps
//! satisfies `[A]_v`. The same holds for each `x` in `\A x \in S : Init /\ [][A]_v`, if `S` is constant. So
//! the constraint on the first state is obtained by dropping everything under `[]`, and the constraint on a
//! step by keeping only the formulas under `[]`.

use lang::typed::{Binder, Expr, ExprKind, Quantifier, Time};

use super::lazy::LazyValue;
use super::{Evaluation, Evaluator, Moment, Stuck, StuckReason, stuck};
use crate::specification::is_temporal;
use crate::value::Value;

/// The part of a behavior that is checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TemporalPart {
    /// Its first state.
    InitialState,
    /// One of its steps.
    Step,
}

impl Evaluator<'_> {
    /// Evaluates a temporal formula's constraint on the first state or on one step. Any other temporal
    /// subformula is stuck: it has no truth value here.
    pub fn temporal_part(
        &self,
        formula: &Expr,
        view: TemporalPart,
        moment: Moment<'_>,
    ) -> Result<bool, Stuck> {
        self.run(moment, |run| run.temporal_part(formula, view))
    }
}

impl Evaluation<'_> {
    #[expect(clippy::wildcard_enum_match_arm, reason = "few temporal formulas apply to a single step")]
    fn temporal_part(&mut self, e: &Expr, view: TemporalPart) -> Result<bool, Stuck> {
        if !is_temporal(self.module, e) {
            return match view {
                TemporalPart::InitialState => self.truth(e),
                TemporalPart::Step => Ok(true),
            };
        }
        match &e.kind {
            ExprKind::And(items) => self
                .all_temporal_parts(items.len(), |run, position| run.temporal_part(&items[position], view)),
            ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
                self.temporal_part_for_all(binders, body, view)
            }
            ExprKind::Apply(operator, args, Time::Now) => {
                self.apply(*operator, args, Time::Now, e.span, |run, body| run.temporal_part(body, view))
            }
            ExprKind::Always(inner) => match (&inner.kind, view) {
                (ExprKind::ActionBox(..), TemporalPart::InitialState) => Ok(true),
                (ExprKind::ActionBox(..), TemporalPart::Step) => self.truth(inner),
                _ => stuck(StuckReason::Temporal, e.span),
            },
            _ => stuck(StuckReason::Temporal, e.span),
        }
    }

    /// Evaluates the body for all values of the bound variables, whose domains must be finite sets.
    fn temporal_part_for_all(
        &mut self,
        binders: &[Binder],
        body: &Expr,
        view: TemporalPart,
    ) -> Result<bool, Stuck> {
        let [binder, rest @ ..] = binders else { return self.temporal_part(body, view) };
        let Some(domain) = &binder.domain else { return stuck(StuckReason::Infinite, body.span) };
        let Value::Set(values) = self.value(domain)? else {
            return stuck(StuckReason::Infinite, domain.span);
        };
        self.all_temporal_parts(values.len(), |run, position| {
            run.step(body.span)?;
            let before = run.bind(binder.local, LazyValue::Plain(values[position].clone()));
            let result = run.temporal_part_for_all(rest, body, view);
            run.unbind(binder.local, before);
            result
        })
    }

    /// The conjunction of `n_items` items. One false item decides it, even if others are stuck.
    fn all_temporal_parts(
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
