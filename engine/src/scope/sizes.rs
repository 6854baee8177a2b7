//! Finds the constants that determine the size of a model, like the `N` of `1..N`.
//!
//! A proof with such a constant fixed would be a model check by other means, so it is never assumed to keep
//! its value.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms give a domain its size")]

use std::collections::{BTreeMap, BTreeSet};

use lang::typed::{ConstantId, Expr, ExprKind, LocalId, Module, OperatorId};

/// Calls `visit` on each part of a formula and of the definitions that it mentions.
pub fn visit_reachable<'m>(
    module: &'m Module,
    formulas: impl IntoIterator<Item = &'m Expr>,
    mut visit: impl FnMut(&'m Expr),
) {
    let mut seen: BTreeSet<OperatorId> = BTreeSet::new();
    let mut pending: Vec<&Expr> = formulas.into_iter().collect();
    while let Some(expr) = pending.pop() {
        visit(expr);
        if let ExprKind::Apply(operator, ..) = &expr.kind
            && seen.insert(*operator)
        {
            pending.push(&module.operators[*operator].body);
        }
        expr.for_each_child(&mut |child| pending.push(child));
    }
}

/// The statements of all assumptions and theorems.
pub(crate) fn statements(module: &Module) -> impl Iterator<Item = &Expr> {
    module.facts.iter().map(|fact| &fact.statement)
}

/// The names that the bounds of a range, the domain of a function or the type of a variable depend on.
#[derive(Debug, Default)]
pub(crate) struct Sizing {
    pub(crate) constants: BTreeSet<ConstantId>,
    pub(crate) operators: BTreeSet<OperatorId>,
}

impl Sizing {
    pub(crate) fn of(module: &Module) -> Self {
        let mut domains: Vec<&Expr> = Vec::new();
        let mut arguments: BTreeMap<LocalId, Vec<&Expr>> = BTreeMap::new();
        let is_variable = |expr: &Expr| matches!(expr.kind, ExprKind::Variable(..));
        visit_reachable(module, statements(module), |expr| match &expr.kind {
            ExprKind::Range(..) => domains.push(expr),
            ExprKind::Function(binder, _) => domains.extend(&binder.domain),
            ExprKind::FunctionSet(domain, _) | ExprKind::Powerset(domain) => domains.push(domain),
            ExprKind::In(element, set) | ExprKind::SubsetEq(element, set) if is_variable(element) => {
                domains.push(set);
            }
            ExprKind::SetFilter(binder, _)
                if binder
                    .domain
                    .as_ref()
                    .is_some_and(|domain| matches!(domain.kind, ExprKind::Builtin(_))) =>
            {
                domains.push(expr);
            }
            ExprKind::Apply(operator, args, _) => {
                for (param, arg) in module.operators[*operator].params.iter().zip(args) {
                    arguments.entry(*param).or_default().push(arg);
                }
            }
            _ => {}
        });

        let mut sizing = Self::default();
        while !domains.is_empty() {
            visit_reachable(module, std::mem::take(&mut domains), |expr| match &expr.kind {
                ExprKind::Constant(id) => drop(sizing.constants.insert(*id)),
                ExprKind::Apply(id, ..) => drop(sizing.operators.insert(*id)),
                ExprKind::Local(param) => domains.extend(arguments.remove(param).unwrap_or_default()),
                _ => {}
            });
        }
        sizing
    }
}
