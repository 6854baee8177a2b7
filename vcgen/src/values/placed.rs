//! A choice has a value of its sort where a premise or an assumption says in which set it is, whether anything has its
//! property or not: `AXIOM \A S \in D : Max(S) \in S`.
//!
//! Sound: a choice without a witness is any value of its sort to the solver, so that it may be the one that it is in TLA+.

use std::collections::BTreeMap;

use lang::typed::{Binder, Expr, ExprKind as K, FactKind, Quantifier};

use super::Values;
use crate::alpha::alike;
use crate::expr;

impl Values<'_> {
    /// The conditions under which something says where the value of an operator lies that is a choice.
    pub(super) fn where_placed(&self, applied: &Expr) -> Vec<Expr> {
        let module = &self.program.module;
        if !matches!(applied.kind, K::Apply(own, ..) if matches!(module.operators[own].body.kind, K::Choose(..)))
        {
            return Vec::new();
        }
        let assumed =
            module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem).map(|fact| &fact.statement);
        assumed
            .chain(&*self.premises.borrow())
            .filter_map(|said| self.placing(applied, said, &[], &[]))
            .collect()
    }

    /// The same of what is `said` for all values of `names` that satisfy the `guards`.
    fn placing(&self, applied: &Expr, said: &Expr, names: &[Binder], guards: &[Expr]) -> Option<Expr> {
        let program = self.program;
        match &said.kind {
            K::And(items) => items.iter().find_map(|item| self.placing(applied, item, names, guards)),
            K::Quantifier(Quantifier::Forall, more, body) => {
                self.placing(applied, body, &[names, more].concat(), guards)
            }
            K::Implies(guard, body) => {
                self.placing(applied, body, names, &[guards, std::slice::from_ref(guard)].concat())
            }
            K::Apply(own, args, time) if !program.is_opaque(*own) => {
                self.placing(applied, &program.unfold(*own, args, *time), names, guards)
            }
            K::In(element, set) if self.has_sure_elements(set) => {
                let (K::Apply(own, pattern, _), K::Apply(wanted, args, _)) = (&element.kind, &applied.kind)
                else {
                    return None;
                };
                if own != wanted {
                    return None;
                }
                let value = |name: &Binder| {
                    let position = pattern
                        .iter()
                        .position(|part| matches!(part.kind, K::Local(id) if id == name.local))?;
                    Some((name.local, args[position].clone()))
                };
                let map: BTreeMap<_, _> = names.iter().map(value).collect::<Option<_>>()?;
                let inside = names
                    .iter()
                    .filter_map(|name| Some(expr::is_in(&program.named(name.local), name.domain.as_ref()?)));
                let condition = expr::and(inside.chain(guards.iter().cloned()), said.span);
                alike(&expr::substitute(program, element, &map), applied)
                    .then(|| expr::substitute(program, &condition, &map))
            }
            _ => None,
        }
    }
}
