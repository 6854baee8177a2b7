//! Evaluates `ENABLED A`: whether some next state satisfies `A`. The search itself is in
//! `successors::enabled`.
//!
//! Soundness: that module documents the argument for each result.

use std::rc::Rc;
use std::sync::Arc;

use lang::source::Span;
use lang::typed::{Expr, Time};

use super::lazy::LazyValue;
use super::{Evaluation, Evaluator, Stuck, StuckReason, stuck};
use crate::env::Env;
use crate::successors::{EnabledQuery, Reads};

/// The maximum nesting depth of `ENABLED`, including through operators.
const MAX_ENABLED_DEPTH: u32 = 8;

impl Evaluation<'_> {
    /// Evaluates `ENABLED A` in the current state, or in the next state under a prime.
    pub(super) fn is_enabled(&mut self, action: &Expr, span: Span) -> Result<bool, Stuck> {
        let evaluator = self.evaluator;
        let n_actions = evaluator.n_actions.get();
        if n_actions >= MAX_ENABLED_DEPTH {
            return stuck(StuckReason::TooLarge, span);
        }
        let now = self.state(Time::Now).map(|state| Arc::new(state.clone()));
        let mut names = Env::default();
        for local in evaluator.free_locals(action).iter() {
            // A local that cannot be evaluated matters only if the action reads it.
            let val = self.env.get(lang::ids::Id::index(*local)).and_then(Clone::clone);
            if let Some(Ok(value)) = val.map(|val: LazyValue| self.force(val, span)) {
                names = names.with(*local, value);
            }
        }
        let enabling = evaluator.enabled_query(action);
        evaluator.n_actions.set(n_actions + 1);
        let answer = enabling.is_enabled(evaluator, &names, now.as_ref());
        evaluator.n_actions.set(n_actions);
        answer
    }
}

impl Evaluator<'_> {
    /// The state-independent analysis of an action, cached.
    fn enabled_query(&self, action: &Expr) -> Rc<EnabledQuery> {
        if let Some((_, known)) = self.actions.borrow().get(&action.address()) {
            return Rc::clone(known);
        }
        let reads = self.reads.get_or_init(|| Reads::new(self.module));
        let enabling = Rc::new(EnabledQuery::new(self.module, reads, action));
        self.actions.borrow_mut().insert(action.address(), (action.clone(), Rc::clone(&enabling)));
        enabling
    }
}
