//! Looks ahead at guards to prune quantifiers. In `\E p, Q, t : Leads(p) /\ ...`, most values of `p` falsify
//! the body regardless of `Q` and `t`.
//!
//! Invariant: a plan node is ruled out only by a guard that is false while the remaining bound variables are
//! undefined.

use super::{Context, Walker, moment};
use crate::env::Env;
use crate::successors::plan::{Range, Step};

impl Walker<'_, '_> {
    /// Whether a plan node is false for all values of these bound variables.
    pub(super) fn rules_out<B>(
        &self,
        names: &[Range],
        step: &Step,
        env: &Env,
        context: &Context<'_, B>,
    ) -> bool {
        let env = &names.iter().fold(env.clone(), |env, name| env.without(name.local));
        let rules_out = |part: &Step| self.rules_out(&[], part, env, context);
        match step {
            Step::All(parts) => parts.iter().any(rules_out),
            Step::Any(parts) => parts.iter().all(rules_out),
            Step::Named(_, body) => rules_out(body),
            Step::Exists(names, body) => self.rules_out(names, body, env, context),
            Step::Call(args, body) => self.rules_out(&[], body, &self.called(args, env, context), context),
            Step::Guard(term) => {
                term.reads.is_empty()
                    && self.evaluator.formula_with(&term.expr, &env.names(), moment(context, None))
                        == Ok(false)
            }
            Step::Forall(..) | Step::Assign(..) | Step::Member(..) | Step::Keep(_) | Step::If(..) => false,
        }
    }
}
