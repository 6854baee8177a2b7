//! Builds models that are likely to satisfy a formula, by executing the formula as a program.
//!
//! `x \in S` assigns a member to an unassigned `x`, `x' = e` assigns the next value, `\/` and `\E` choose at
//! random, and everything else is arbitrary. This is only a heuristic: the evaluator checks each model
//! afterwards.
//!
//! A *slot* is a constant, or a variable in one state. The *pool* is the list of values that a model draws
//! from.

use lang::resolved::{Binder, Expr, ExprKind};
use lang::typed::{Quantifier, Time};

use super::evaluate::{Evaluator, Moment, results_in};
use super::model::Slot;
use super::value::{EvalResult, Value};

impl Evaluator<'_> {
    /// Assigns the constants and variables of a formula so that it is likely to be true.
    #[expect(clippy::wildcard_enum_match_arm, reason = "other forms are left to chance")]
    pub fn make_true(&mut self, formula: &Expr, at: Moment) {
        match &formula.kind {
            ExprKind::And(items) => items.iter().for_each(|item| self.make_true(item, at)),
            ExprKind::Or(items) => {
                let chosen = self.model.below(items.len());
                if let Some(item) = items.get(chosen) {
                    self.make_true(item, at);
                }
            }
            ExprKind::If(condition, a, b) => {
                let chosen = if self.truth(condition, at) == Ok(true) { a } else { b };
                self.make_true(chosen, at);
            }
            ExprKind::Implies(a, b) if self.truth(a, at) == Ok(true) => self.make_true(b, at),
            ExprKind::Quantifier(Quantifier::Exists, binders, body) => self.pick(binders, body, at),
            ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
                if let Some((constant, set)) = results_in(binders, body)
                    && let Ok(members) = self.value(set, at).and_then(|set| set.members())
                {
                    self.model.restrict_results(constant, members.items);
                }
                if let [binder] = binders.as_slice()
                    && let Some(set) = &binder.domain
                    && let Some(slot) = self.unassigned_slot(set, at)
                {
                    // Choose a set of pool values that satisfy the body.
                    let mut items = self.model.pool.clone();
                    items.retain(|item| {
                        self.with(binder.local, Ok(item.clone()), |this| this.truth(body, at)) == Ok(true)
                    });
                    items.retain(|_| self.model.below(3) > 0);
                    items.truncate(4);
                    self.assign(slot, Value::set(items));
                }
            }
            ExprKind::Equal(a, b) | ExprKind::Iff(a, b) => {
                if let Some(slot) = self.unassigned_slot(a, at) {
                    let value = self.value(b, at);
                    self.assign(slot, value);
                } else if let Some(slot) = self.unassigned_slot(b, at) {
                    let value = self.value(a, at);
                    self.assign(slot, value);
                }
            }
            ExprKind::In(item, set) => {
                if let Some(slot) = self.unassigned_slot(item, at) {
                    let members = self.value(set, at).and_then(|set| set.members());
                    let chosen = members.map(|members| members.items);
                    self.assign_one_of(slot, chosen);
                }
            }
            ExprKind::SubsetEq(part, set) => {
                if let Some(slot) = self.unassigned_slot(part, at) {
                    let members = self.value(set, at).and_then(|set| set.members());
                    let part = members.and_then(|members| {
                        let items = members.items.into_iter().take(6);
                        Value::set(items.filter(|_| self.model.below(3) > 0).collect::<Vec<_>>())
                    });
                    self.assign(slot, part);
                }
            }
            ExprKind::Not(a) => {
                if let Some(slot) = self.unassigned_slot(a, at) {
                    self.model.assign(slot, Value::Truth(false));
                }
            }
            ExprKind::Apply(def, args, time) => {
                let inner = if *time == Time::Next { at.next() } else { at };
                // Errors such as nontermination are ignored: unassigned slots get random values later.
                let _ = self.inside(*def, args, at, |this, body| {
                    this.make_true(body, inner);
                    Ok(())
                });
            }
            ExprKind::Unchanged(expr) => self.make_unchanged(expr, at),
            ExprKind::ActionBox(action, subscript) => {
                if self.model.below(5) == 0 {
                    self.make_unchanged(subscript, at);
                } else {
                    self.make_true(action, at);
                }
            }
            ExprKind::Always(inner) => {
                let n_states = self.model.n_states();
                // The last state stutters forever, so no step is generated from it.
                let is_action = matches!(inner.kind, ExprKind::ActionBox(..));
                for state in at.state..n_states - usize::from(is_action) {
                    self.make_true(inner, Moment { state, is_next: false });
                }
            }
            ExprKind::Variable(..) | ExprKind::Constant(..) => {
                if let Some(slot) = self.unassigned_slot(formula, at) {
                    self.model.assign(slot, Value::Truth(true));
                }
            }
            _ => {}
        }
    }

    fn pick(&mut self, binders: &[Binder], body: &Expr, at: Moment) {
        let Some((binder, binders)) = binders.split_first() else { return self.make_true(body, at) };
        let Ok((items, _)) = self.range(binder, at) else { return };
        let chosen = self.model.below(items.len());
        if let Some(item) = items.into_iter().nth(chosen) {
            self.with(binder.local, Ok(item), |this| this.pick(binders, body, at));
        }
    }

    /// Returns the slot of an expression that is an unassigned constant or variable.
    #[expect(clippy::wildcard_enum_match_arm, reason = "other forms are not slots")]
    fn unassigned_slot(&mut self, expr: &Expr, at: Moment) -> Option<Slot> {
        let slot = match &expr.kind {
            ExprKind::Constant(id, args) if args.is_empty() => Slot::Constant(*id),
            ExprKind::Variable(id, time) => {
                let is_next = at.is_next || *time == Time::Next;
                Slot::Variable(*id, self.model.state(at.state + usize::from(is_next)))
            }
            _ => return None,
        };
        self.model.is_unassigned(slot).then_some(slot)
    }

    fn assign(&mut self, slot: Slot, value: EvalResult<Value>) {
        if let Ok(value) = value {
            self.model.assign(slot, value);
        }
    }

    fn assign_one_of(&mut self, slot: Slot, items: EvalResult<Vec<Value>>) {
        let Ok(items) = items else { return };
        let chosen = self.model.below(items.len());
        if let Some(value) = items.into_iter().nth(chosen) {
            self.model.assign(slot, value);
        }
    }

    /// Assigns each variable in an expression its current value in the next state.
    #[expect(clippy::wildcard_enum_match_arm, reason = "other forms are left to chance")]
    fn make_unchanged(&mut self, expr: &Expr, at: Moment) {
        match &expr.kind {
            ExprKind::Variable(id, _) => {
                let value = self.model.value(Slot::Variable(*id, self.model.state(at.state)));
                let next = Slot::Variable(*id, self.model.state(at.state + 1));
                if self.model.is_unassigned(next) {
                    self.assign(next, value);
                }
            }
            ExprKind::Tuple(items) => items.iter().for_each(|item| self.make_unchanged(item, at)),
            ExprKind::Apply(def, args, _) => {
                let _ = self.inside(*def, args, at, |this, body| {
                    this.make_unchanged(body, at);
                    Ok(())
                });
            }
            _ => {}
        }
    }
}
