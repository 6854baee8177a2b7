//! Finds the predicates that only group some conjuncts of an invariant, as `MsgInv2a` does in
//! `\A m \in msgs : m.type = "2a" => MsgInv2a(m)`. They are not opaque (kept as symbols for the solver) but
//! unfolded, so that each conjunct gets obligations of its own.

use std::collections::{BTreeMap, BTreeSet};

use lang::typed::{Expr, ExprKind, Module, OperatorId, Quantifier, mentions_variables};

use crate::expr;

/// The state predicates that are conjunctions, and whose only use is as a conjunct of a definition without
/// parameters, applied to bound variables. A predicate with several uses stays opaque, which relates them.
pub(super) fn grouping_predicates(module: &Module) -> BTreeSet<OperatorId> {
    let mut found = BTreeSet::new();
    for operator in module.operators.iter().filter(|operator| operator.params.is_empty()) {
        collect_conjuncts(&operator.body, &mut found);
    }
    found.retain(|id| {
        let operator = &module.operators[*id];
        matches!(operator.body.kind, ExprKind::And(_)) && mentions_variables(module, &operator.body)
    });
    if found.is_empty() {
        return found;
    }
    let mut n_uses: BTreeMap<OperatorId, usize> = BTreeMap::new();
    let bodies = module.operators.iter().map(|operator| &operator.body);
    for formula in bodies.chain(module.facts.iter().map(|fact| &fact.statement)) {
        expr::any(formula, &mut |node| {
            if let ExprKind::Apply(id, ..) = node.kind {
                *n_uses.entry(id).or_default() += 1;
            }
            false
        });
    }
    found.retain(|id| n_uses[id] == 1);
    found
}

fn collect_conjuncts(formula: &Expr, into: &mut BTreeSet<OperatorId>) {
    match &formula.kind {
        ExprKind::And(items) => items.iter().for_each(|item| collect_conjuncts(item, into)),
        ExprKind::Quantifier(Quantifier::Forall, _, inner) | ExprKind::Implies(_, inner) => {
            collect_conjuncts(inner, into);
        }
        ExprKind::Apply(id, args, _)
            if !args.is_empty() && args.iter().all(|arg| matches!(arg.kind, ExprKind::Local(_))) =>
        {
            into.insert(*id);
        }
        _ => {}
    }
}
