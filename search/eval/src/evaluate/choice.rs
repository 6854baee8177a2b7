//! Evaluates `CHOOSE`. Its *candidates* are the values that satisfy its predicate.
//!
//! Invariant: the chosen value depends only on the set of candidates, as TLA+ requires.

use std::hash::{Hash, Hasher};

use lang::typed::{Binder, Expr, ExprKind};

use lang::sort::Sort;

use super::enumerate::Enumeration;
use super::lazy::LazyValue;
use super::{Evaluation, Stuck, StuckReason};
use crate::instance::Choices;
use crate::value::Value;

impl Evaluation<'_> {
    /// `CHOOSE x \in S : p`
    pub(super) fn choose(&mut self, e: &Expr, binder: &Binder, body: &Expr) -> Result<Value, Stuck> {
        if let ExprKind::Bool(false) = body.kind {
            return self.choose_among(&[], e);
        }
        if let Some(arms) = self.case_arms(binder, body) {
            let mut candidates = Vec::new();
            for (guards, value) in arms {
                if self.all(guards.into_iter(), Self::truth)? {
                    candidates.push(self.value(value)?);
                }
            }
            candidates.sort_unstable();
            candidates.dedup();
            return self.choose_among(&candidates, e);
        }
        let mut beyond = None;
        let tried = match &binder.domain {
            Some(domain) => {
                let set = self.eval(domain)?;
                let is_infinite = e.sort == Sort::Int && self.is_finite(&set, e.span)? != Some(true);
                match if is_infinite {
                    self.deciding_range(e, std::slice::from_ref(binder), body)
                } else {
                    None
                } {
                    Some((low, high)) => {
                        // Include zero, so that the least natural candidate is in the range.
                        let (low, high) = (low.min(-1), high.max(0));
                        beyond = Some((low, high));
                        Enumeration { list: self.members_between(&set, low, high, e.span)?, missing: None }
                    }
                    None => self.enumerate(&set, e.span)?,
                }
            }
            None => self.enumerate_sort(&e.sort, e.span)?,
        };
        let mut candidates = Vec::new();
        for position in 0..tried.list.len() {
            let Some(value) = tried.list.get(position) else { break };
            self.step(e.span)?;
            let before = self.bind(binder.local, LazyValue::Plain(value.clone()));
            let truth = self.truth(body);
            self.unbind(binder.local, before);
            if truth? {
                candidates.push(value);
            }
        }
        // An unbounded `CHOOSE` may also range over values outside the sort. If the sort has a candidate,
        // that one is as good a choice as any of them.
        let is_of_elements = binder.domain.is_none() && tried.missing.is_none();
        if candidates.is_empty() && is_of_elements {
            self.bounded(e.span)?;
        } else {
            self.require_complete(tried.missing, e.span)?;
        }
        candidates.sort_unstable();
        candidates.dedup();
        if let Some((low, high)) = beyond
            && [low, high].iter().any(|end| candidates.contains(&Value::Int(*end)))
        {
            return choose_from_infinite(&candidates)
                .ok_or(Stuck { reason: StuckReason::Unspecified, span: e.span });
        }
        self.choose_among(&candidates, e)
    }

    /// Recognizes `CHOOSE x : (p /\ x = a) \/ (q /\ x = b)`, the desugaring of `CASE`, and returns its guards
    /// and values. These are the only candidates, even though `x` is unbounded.
    fn case_arms<'b>(&self, binder: &Binder, body: &'b Expr) -> Option<Vec<(Vec<&'b Expr>, &'b Expr)>> {
        let (ExprKind::Or(cases), None) = (&body.kind, &binder.domain) else { return None };
        let is_apart = |part: &&Expr| !self.evaluator.free_locals(part).contains(&binder.local);
        let arm = |case: &'b Expr| {
            let ExprKind::And(parts) = &case.kind else { return None };
            let (guards, equations): (Vec<&Expr>, Vec<&Expr>) = parts.iter().partition(is_apart);
            let [equations] = equations[..] else { return None };
            let ExprKind::Equal(name, value) = &equations.kind else { return None };
            (matches!(name.kind, ExprKind::Local(_)) && is_apart(&value)).then_some((guards, value))
        };
        cases.iter().map(arm).collect()
    }

    /// Chooses from the candidates, which are ascending. If there are none, uses the instance's default for
    /// the sort.
    pub(super) fn choose_among(&self, candidates: &[Value], e: &Expr) -> Result<Value, Stuck> {
        let choices = &self.instance.choices;
        if candidates.is_empty() {
            return match choices.without_witness.get(&e.sort) {
                Some(value) => Ok(value.clone()),
                None => self.undefined(e),
            };
        }
        pick(choices, candidates).cloned().ok_or(Stuck { reason: StuckReason::Unspecified, span: e.span })
    }
}

/// Chooses from an infinite set of integers: the least non-negative member, or else the greatest member.
/// `candidates` must include it.
fn choose_from_infinite(candidates: &[Value]) -> Option<Value> {
    candidates.iter().find(|value| **value >= Value::Int(0)).or(candidates.last()).cloned()
}

/// Chooses from ascending candidates by the instance's table or seed. Returns `None` if there are none.
pub(super) fn pick<'v>(choices: &'v Choices, candidates: &'v [Value]) -> Option<&'v Value> {
    if let Some(value) = choices.table.get(candidates)
        && candidates.binary_search(value).is_ok()
    {
        return Some(value);
    }
    let position = if choices.seed == 0 {
        0
    } else {
        let mut hasher = DeterministicHasher(choices.seed);
        candidates.hash(&mut hasher);
        let n = u64::try_from(candidates.len()).ok()?;
        usize::try_from(hasher.finish().checked_rem(n)?).ok()?
    };
    candidates.get(position)
}

/// A deterministic hasher.
struct DeterministicHasher(u64);

impl Hasher for DeterministicHasher {
    fn finish(&self) -> u64 {
        let mixed = (self.0 ^ self.0 >> 32).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        mixed ^ mixed >> 29
    }

    fn write(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.0 = (self.0 ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3).rotate_left(5);
        }
    }
}
