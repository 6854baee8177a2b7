//! Finds the part of an initial predicate that may have no state at large sizes.
//!
//! A conjunct `x = e`, or `x \in S` for a set that is never empty, extends each state of the variables before `x`.
//! All other conjuncts are conditions.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use lang::typed::{Expr, ExprKind, Module, OperatorId, VariableId};
use problem::consistency::collect_conjuncts;
use vcgen::expr::{any_reachable, visit_reachable};

/// The conditions of an initial predicate, with the assignments that they depend on. If there are none, or they do not
/// depend on constants, the result is empty, and a state at one size means a state at every size.
pub(super) fn of(module: &Module, init: &[Expr]) -> Vec<Expr> {
    let (mut conjuncts, mut unfolded) = (Vec::new(), BTreeSet::new());
    for formula in init {
        collect_conjuncts(module, formula, &mut unfolded, &mut conjuncts);
    }

    let (mut assignments, mut pending) = (BTreeMap::new(), Vec::new());
    for conjunct in conjuncts {
        match assigned_variable(module, &conjunct, &assignments) {
            Some(variable) => drop(assignments.insert(variable, conjunct)),
            None => pending.push(conjunct),
        }
    }

    let (mut conditions, mut reads_constant) = (Vec::new(), false);
    while let Some(condition) = pending.pop() {
        visit_reachable(module, [&condition], |e| {
            reads_constant |= matches!(e.kind, ExprKind::Constant(_) | ExprKind::ConstantApply(..));
            if let ExprKind::Variable(variable, _) = e.kind {
                pending.extend(assignments.remove(&variable));
            }
        });
        conditions.push(condition);
    }
    if reads_constant { conditions } else { Vec::new() }
}

/// The new variable to which a conjunct gives a value, in terms of those that have one.
fn assigned_variable(
    module: &Module,
    conjunct: &Expr,
    assignments: &BTreeMap<VariableId, Expr>,
) -> Option<VariableId> {
    let (ExprKind::Equal(left, right) | ExprKind::In(left, right)) = &conjunct.kind else { return None };
    let ExprKind::Variable(variable, _) = left.kind else { return None };

    let is_unassigned =
        |e: &Expr| matches!(e.kind, ExprKind::Variable(read, _) if !assignments.contains_key(&read));
    let has_value =
        matches!(conjunct.kind, ExprKind::Equal(..)) || stays_nonempty(module, right, &mut BTreeMap::new());
    (has_value && is_unassigned(left) && !any_reachable(module, [right], is_unassigned)).then_some(variable)
}

/// Whether a set that has a member keeps one as the constants grow. `known` has the answers for definitions.
#[expect(clippy::wildcard_enum_match_arm, reason = "any other set may become empty")]
fn stays_nonempty(module: &Module, set: &Expr, known: &mut BTreeMap<OperatorId, bool>) -> bool {
    let mut stays = |part: &Expr| stays_nonempty(module, part, known);
    match &set.kind {
        ExprKind::Constant(_) | ExprKind::Builtin(_) | ExprKind::Powerset(_) | ExprKind::SequenceSet(_) => {
            true
        }
        ExprKind::SetEnum(members) => !members.is_empty(),
        ExprKind::Range(low, high) => match (&low.kind, &high.kind) {
            (ExprKind::Int(low), ExprKind::Int(high)) => low <= high,
            _ => false,
        },
        ExprKind::Union(left, right) => stays(left) || stays(right),
        ExprKind::FunctionSet(_, values) => stays(values),
        ExprKind::RecordSet(.., factors) | ExprKind::Product(factors) => factors.iter().all(stays),
        ExprKind::Apply(operator, ..) => {
            if let Entry::Vacant(entry) = known.entry(*operator) {
                // A recursive call finds this answer.
                entry.insert(false);
                let answer = stays_nonempty(module, &module.operators[*operator].body, known);
                known.insert(*operator, answer);
            }
            known[operator]
        }
        _ => false,
    }
}
