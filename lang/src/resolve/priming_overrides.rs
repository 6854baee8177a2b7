//! Refuses an override that primes a parameter, where the second pass has relied on it not doing so.
//!
//! A stub has no body during that pass, so its applications count as leaving their arguments unprimed. Rebuilding them
//! later restores the primes, but does not revise three decisions: that a recursion is a state function, what an
//! `ENABLED` of an instance binds, and that a declared state function is not primed.

use super::Resolver;
use super::overrides::Override;
use crate::ast;
use crate::diag::{Code, Diagnostic};
use crate::resolved::{DefId, Expr, ExprKind};

impl Resolver<'_> {
    /// The name that an override replaces by an operator that primes a parameter, once the stubs have their bodies.
    pub(super) fn priming_override(&self) -> Option<ast::Name> {
        let primes_parameter = |id: DefId| {
            let def = &self.out.defs[id];
            self.primed_params(&def.body, &def.params).contains(&true)
        };
        let mut stubs = self.overrides.all.iter().filter_map(Override::stub);
        stubs.find(|(id, _)| primes_parameter(*id)).map(|(_, name)| name.clone())
    }

    /// The error for such an override, if it affects one of those decisions.
    pub(super) fn unsupported_priming_override(&mut self) -> Option<Diagnostic> {
        let name = self.priming_override()?;
        let stubs: Vec<DefId> =
            self.overrides.all.iter().filter_map(Override::stub).map(|(id, _)| id).collect();

        let is_recursion =
            |this: &Self, id: DefId| !stubs.contains(&id) && applies_later(&this.out.defs[id].body, id);
        let place = if self.newly_priming().into_iter().any(|id| is_recursion(self, id)) {
            "in a recursive definition"
        } else if self.is_model_checking() {
            return None;
        } else if self.has_eliminated_marks {
            "together with a substitution into `ENABLED` or a fairness condition"
        } else if self.has_declared_state {
            "together with `NEW STATE`"
        } else {
            return None;
        };

        let message =
            format!("the replacement of `{}` primes a parameter, which is not supported {place}", name.text);
        let error = Diagnostic::error(Code("invalid-configuration"), message, name.span, "not supported");
        Some(error.help("pass the next value as a further argument"))
    }

    /// The definitions that prime a parameter only through an override.
    fn newly_priming(&mut self) -> Vec<DefId> {
        let recorded: Vec<Vec<bool>> = self.out.defs.iter().map(|def| def.primed.clone()).collect();
        let mut has_changed = true;
        while has_changed {
            has_changed = false;
            for id in self.out.defs.ids() {
                let found = self.primed_params(&self.out.defs[id].body, &self.out.defs[id].params);
                for (known, found) in self.out.defs[id].primed.iter_mut().zip(found) {
                    has_changed |= found && !*known;
                    *known |= found;
                }
            }
        }

        let mut changed = Vec::new();
        for (id, before) in self.out.defs.ids().zip(recorded) {
            if std::mem::replace(&mut self.out.defs[id].primed, before) != self.out.defs[id].primed {
                changed.push(id);
            }
        }
        changed
    }
}

/// Whether an expression applies a definition that does not precede `id`, as only a recursion or a stub does.
fn applies_later(expr: &Expr, id: DefId) -> bool {
    expr.parts().any(|part| matches!(part.kind, ExprKind::Apply(callee, ..) if callee >= id))
}
