//! `HAVE`, `TAKE` and `WITNESS`, which replace the goal by a part of it.
//!
//! Sound: what is assumed comes from the goal. What the step itself states is a condition, which must be proved.

use indexmap::IndexMap;

use super::steps::Level;
use crate::ast;
use crate::resolve::Resolver;
use crate::resolve::errors::ResolveError;
use crate::resolve::prime::error;
use crate::resolved::proofs::Basis;
use crate::resolved::{self, Binder, Expr, ExprKind};
use crate::source::Span;
use crate::typed::{Quantifier, Time};

impl<'a> Resolver<'a> {
    pub(super) fn have(&mut self, level: &mut Level, written: &'a ast::Expr) {
        let (stated, goal) = (self.expr(written), self.unfolded(&level.goal));
        let ExprKind::Implies(premise, conclusion) = &goal.kind else {
            return self.misfit(level, "HAVE", "an implication", written.span);
        };

        self.claim(&mut level.context, None, premise, Basis::Assumed);
        self.condition(&mut level.context, &stated);
        level.goal = conclusion.clone();
    }

    pub(super) fn take(&mut self, level: &mut Level, bounds: &'a [ast::Bound], span: Span) {
        for stated in self.bounds(bounds) {
            let variable = self.make(ExprKind::Local(stated.local, Time::Now), span);
            let Some(binder) = self.instantiate_goal(level, Quantifier::Forall, &variable) else {
                return self.misfit(level, "TAKE", "of the form `\\A x : P`", span);
            };

            if let Some(domain) = binder.domain {
                let membership = self.make(ExprKind::In(variable.clone(), domain), span);
                self.bound(&mut level.context, &membership, Basis::Assumed);
            }
            if let Some(domain) = stated.domain {
                let membership = self.make(ExprKind::In(variable, domain), span);
                self.condition(&mut level.context, &membership);
            }
        }
    }

    pub(super) fn witness(&mut self, level: &mut Level, written: &'a ast::Expr) {
        let (mut value, span) = (self.expr(written), written.span);
        let is_bounded =
            self.unfolded(&level.goal).kind.binders().first().is_some_and(|it| it.domain.is_some());
        if let (ExprKind::In(member, _), true) = (&value.clone().kind, is_bounded) {
            self.condition(&mut level.context, &value);
            value = member.clone();
        }

        // A bound variable is a constant, so it stands for the value in the current state.
        if value.level > resolved::Level::Constant {
            let local = self.fresh(&ast::Name { text: "witness".to_owned(), span }, false);
            let constant = self.make(ExprKind::Local(local, Time::Now), span);
            let equation = self.make(ExprKind::Equal(constant.clone(), value), span);
            self.bound(&mut level.context, &equation, Basis::Assumed);
            value = constant;
        }

        let Some(binder) = self.instantiate_goal(level, Quantifier::Exists, &value) else {
            return self.misfit(level, "WITNESS", "of the form `\\E x : P`", span);
        };
        if let Some(domain) = binder.domain {
            let membership = self.make(ExprKind::In(value, domain), span);
            level.required.push(self.condition(&mut level.context, &membership));
        }
    }

    /// Substitutes a constant for the first variable of a quantified goal, and returns its binder.
    fn instantiate_goal(&mut self, level: &mut Level, expected: Quantifier, value: &Expr) -> Option<Binder> {
        let goal = self.unfolded(&level.goal);
        let ExprKind::Quantifier(quantifier, binders, body) = &goal.kind else { return None };
        let (first, others) =
            binders.split_first().filter(|(it, _)| *quantifier == expected && it.arity.is_none())?;

        let mut rest = body.clone();
        if !others.is_empty() {
            rest = self.make(ExprKind::Quantifier(expected, others.to_vec(), rest), goal.span);
        }
        level.goal = self.substitute(&rest, &IndexMap::from([(first.local, value.clone())]));
        Some(first.clone())
    }

    /// A formula with the definitions at its root expanded.
    fn unfolded(&mut self, formula: &Expr) -> Expr {
        let ExprKind::Apply(id, args, time) = &formula.kind else { return formula.clone() };
        match self.inlined(*id, args, *time, formula.span) {
            Some(body) if !matches!(body.kind, ExprKind::Apply(inner, ..) if inner >= *id) => {
                self.unfolded(&body)
            }
            Some(_) | None => formula.clone(),
        }
    }

    fn misfit(&mut self, level: &mut Level, keyword: &'static str, expected: &'static str, at: Span) {
        self.errors.push(ResolveError::StepMisfit { keyword, expected, at, goal: level.goal.span });
        level.goal = error(at);
    }
}
