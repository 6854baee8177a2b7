//! Looks ahead at guards to prune quantifiers. In `\E p, Q, t : Leads(p) /\ ...`, most values of `p` falsify
//! the body regardless of `Q` and `t`.
//!
//! Invariant: a part of an action (a plan node) is ruled out only by a guard that is false while the
//! remaining bound variables are undefined.

use super::{WalkContext, Walker, moment};
use crate::env::Env;
use crate::successors::plan::{Plan, Range};

impl Walker<'_, '_> {
    /// Whether a plan node is false for all values of these bound variables.
    pub(super) fn rules_out<B>(
        &self,
        names: &[Range],
        step: &Plan,
        env: &Env,
        context: &WalkContext<'_, B>,
    ) -> bool {
        let env = &names.iter().fold(env.clone(), |env, name| env.with_undefined(name.local));
        let rules_out = |part: &Plan| self.rules_out(&[], part, env, context);
        match step {
            Plan::All(parts) => parts.iter().any(rules_out),
            Plan::Any(parts) => parts.iter().all(rules_out),
            Plan::Named(_, body) => rules_out(body),
            Plan::Exists(names, body) => self.rules_out(names, body, env, context),
            Plan::Call(args, body) => self.rules_out(&[], body, &self.call_env(args, env, context), context),
            Plan::Guard(term) => {
                term.reads.is_empty()
                    && self.evaluator.formula_with(&term.expr, &env.visible_bindings(), moment(context, None))
                        == Ok(false)
            }
            Plan::Forall(..) | Plan::Assign(..) | Plan::Member(..) | Plan::Unchanged(_) | Plan::If(..) => {
                false
            }
        }
    }
}
