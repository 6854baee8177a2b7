//! Finds the constants that are meant as model values, such as `Nil` in `Value \cup {Nil}`, or `Follower` and
//! `Leader` as values of a variable.
//!
//! TLC makes a model value distinct from all other values, so few modules state `Nil \notin Value` or
//! `Leader # Follower`. TLA+ does not imply these, and proofs do not assume them silently. This analysis
//! recovers the intent: finite instances that respect it are tried first, and an inferred invariant comes
//! with the `ASSUME` that it needs.
//!
//! Only constants that are stored in variables count. The constant formula
//! `Cardinality(S \cup {a}) = Cardinality(S) + 1` is false if `a \in S`, and must remain refutable.

#![allow(clippy::wildcard_enum_match_arm, reason = "few forms define a constant")]

use std::collections::BTreeSet;

use super::walk::{any_reachable, visit, visit_reachable};
use super::{ConstantId, Expr, ExprKind, FactKind, Module};
use crate::sort::Sort;

/// The pairs of constants that a module treats as distinct: two elements, or an element and a set that does
/// not contain it.
pub fn distinct_constants(module: &Module) -> Vec<(ConstantId, ConstantId)> {
    let is_element =
        |constant: &ConstantId| matches!(module.constants[*constant].sort, Sort::Uninterpreted(_));
    let mut elements: Vec<ConstantId> = module.constants.ids().filter(is_element).collect();
    if elements.is_empty() {
        return Vec::new();
    }
    let mut uses = ConstantUses::default();
    let (of_states, of_constants): (Vec<_>, Vec<_>) = module
        .facts
        .iter()
        .partition(|fact| fact.kind == FactKind::Theorem && mentions_variables(module, &fact.statement));
    // The module constrains the constants of an assumption or a constant-level theorem explicitly.
    visit_reachable(module, of_constants.iter().map(|fact| &fact.statement), |node| uses.mark_member(node));
    // A definition that no theorem uses, such as `TypeOK`, may be the only one that adds `Nil` to a set.
    let bodies = module.operators.iter().map(|operator| &operator.body);
    for formula in of_states.iter().map(|fact| &fact.statement).chain(bodies) {
        visit(formula, &mut |node| uses.record(node));
    }
    elements.retain(|constant| uses.seen.contains(constant) && !uses.members.contains(constant));
    let mut pairs = Vec::new();
    for (position, one) in elements.iter().enumerate() {
        let others = elements[position + 1..].iter();
        let same_sort = others.filter(|other| module.constants[**other].sort == module.constants[*one].sort);
        pairs.extend(same_sort.map(|other| (*one, *other)));
        pairs.extend(uses.added_to.iter().filter(|(element, _)| element == one));
    }
    pairs
}

/// Whether a formula reads a variable, directly or through definitions.
pub fn mentions_variables(module: &Module, formula: &Expr) -> bool {
    any_reachable(module, [formula], |node| matches!(node.kind, ExprKind::Variable(..)))
}

/// How a module uses its constants.
#[derive(Default)]
struct ConstantUses {
    seen: BTreeSet<ConstantId>,
    /// The constants that appear to be members of some set, or that an assumption or constant-level theorem
    /// mentions.
    members: BTreeSet<ConstantId>,
    /// The pairs `(c, S)` for which `S \cup {c}` occurs.
    added_to: BTreeSet<(ConstantId, ConstantId)>,
}

impl ConstantUses {
    fn record(&mut self, expr: &Expr) {
        match &expr.kind {
            ExprKind::Constant(constant) => {
                self.seen.insert(*constant);
            }
            // The argument of a function is in its domain.
            ExprKind::Index(_, key) | ExprKind::Except(_, key, _) => self.mark_member(key),
            ExprKind::In(item, set) if !matches!(set.kind, ExprKind::SetEnum(_)) => self.mark_member(item),
            ExprKind::Apply(_, args, _) | ExprKind::ConstantApply(_, args) => {
                for arg in args {
                    self.mark_member(arg);
                }
            }
            // Comparing two constants suggests that they may be equal.
            ExprKind::Equal(left, right) if is_constant(left) && is_constant(right) => {
                self.mark_member(left);
                self.mark_member(right);
            }
            ExprKind::Union(..) => {
                let (mut elements, mut sets) = (Vec::new(), Vec::new());
                collect_union_operands(expr, &mut elements, &mut sets);
                let pairs = elements.iter().flat_map(|element| sets.iter().map(|set| (*element, *set)));
                self.added_to.extend(pairs);
            }
            _ => {}
        }
    }

    fn mark_member(&mut self, expr: &Expr) {
        if let ExprKind::Constant(constant) = expr.kind {
            self.members.insert(constant);
        }
    }
}

fn is_constant(expr: &Expr) -> bool {
    matches!(expr.kind, ExprKind::Constant(_))
}

/// Collects the constants that a union lists as elements, and those that are its operands.
fn collect_union_operands(expr: &Expr, elements: &mut Vec<ConstantId>, sets: &mut Vec<ConstantId>) {
    match &expr.kind {
        ExprKind::Union(left, right) => {
            collect_union_operands(left, elements, sets);
            collect_union_operands(right, elements, sets);
        }
        ExprKind::SetEnum(items) => elements.extend(items.iter().filter_map(|item| match item.kind {
            ExprKind::Constant(constant) => Some(constant),
            _ => None,
        })),
        ExprKind::Constant(set) => sets.push(*set),
        _ => {}
    }
}
