//! Unrolls a recursive action whose depth is a numeral.
//!
//! Sound: each call is replaced by the body, and an `IF` by the arm that a comparison of numerals selects.
//! The recursion ends at these arguments, or a call remains and is reported as unsupported.

#![allow(clippy::wildcard_enum_match_arm, reason = "few forms are computed from numerals")]

use indexmap::IndexMap;

use super::Resolver;
use crate::resolved::{DefId, Expr, ExprKind};
use crate::typed::{Arithmetic, Comparison, Time};

/// The maximum number of calls that are unrolled for one use.
const MAX_CALLS: usize = 32;

/// The recursive actions of a module.
#[derive(Clone, Debug, Default)]
pub(super) struct Unrolling {
    /// The body of each, which its definition lacks.
    pub(super) bodies: IndexMap<DefId, Expr>,
    /// The number of calls that were unrolled for the current use.
    n_calls: usize,
}

impl Unrolling {
    /// Whether a use is being unrolled.
    pub(super) fn is_active(&self) -> bool {
        self.n_calls > 0
    }
}

impl Resolver<'_> {
    /// The body of a recursive action at these arguments, if one of them is computed from numerals.
    pub(super) fn unroll(&mut self, id: DefId, args: &[Expr], time: Time) -> Option<Expr> {
        let actions = &self.recursion.actions;
        let body =
            actions.bodies.get(&id).filter(|_| time == Time::Now && actions.n_calls < MAX_CALLS)?.clone();
        args.iter().find_map(|arg| self.number(arg))?;
        let is_outermost = !actions.is_active();
        self.recursion.actions.n_calls += 1;
        let map = self.out.defs[id].params.iter().copied().zip(args.iter().cloned()).collect();
        let unrolled = self.substitute(&body, &map);
        let is_complete = !is_outermost || std::mem::take(&mut self.recursion.actions.n_calls) < MAX_CALLS;
        is_complete.then_some(unrolled)
    }

    /// The truth value of a comparison of terms that are computed from numerals.
    pub(super) fn numeric_truth(&self, formula: &Expr) -> Option<bool> {
        Some(match &formula.kind {
            ExprKind::Not(inner) => !self.numeric_truth(inner)?,
            ExprKind::Equal(a, b) => self.number(a)? == self.number(b)?,
            ExprKind::Compare(Comparison::Less, a, b) => self.number(a)? < self.number(b)?,
            ExprKind::Compare(Comparison::LessEqual, a, b) => self.number(a)? <= self.number(b)?,
            _ => return None,
        })
    }

    fn number(&self, term: &Expr) -> Option<i128> {
        match &term.kind {
            ExprKind::Int(value) => Some(*value),
            ExprKind::Arithmetic(Arithmetic::Add, a, b) => self.number(a)?.checked_add(self.number(b)?),
            ExprKind::Arithmetic(Arithmetic::Subtract, a, b) => self.number(a)?.checked_sub(self.number(b)?),
            ExprKind::Apply(def, args, _) if args.is_empty() => match self.out.defs[*def].body.kind {
                ExprKind::Int(value) => Some(value),
                _ => None,
            },
            _ => None,
        }
    }
}
