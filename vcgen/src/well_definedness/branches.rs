//! The well-definedness conditions of one branch (disjunct) of an action: those of its guards, and those of
//! the next values that it gives.
//!
//! Invariant: parameters and unassigned next values have no type unless a guard gives them one.

use std::collections::BTreeSet;

use lang::source::Span;
use lang::typed::{Expr, LocalId, VariableId};

use super::condition::distinct;
use super::type_facts::TypeFact;
use super::visited::without_placeholders;
use super::{Analysis, Condition, Demand, Walk, next_variable};
use crate::action::{Branch, substitute_next_values};

/// A traversal inside a branch.
pub(crate) struct BranchWalk<'a> {
    walk: Walk<'a>,
    /// The guards, with assigned next values substituted.
    guards: Vec<Expr>,
    params: Vec<LocalId>,
    span: Span,
}

impl Analysis<'_> {
    /// Enters a branch.
    pub(crate) fn branch(&self, branch: &Branch) -> BranchWalk<'_> {
        BranchWalk::new(self.walk(), branch)
    }
}

impl<'a> BranchWalk<'a> {
    pub(super) fn new(mut walk: Walk<'a>, branch: &Branch) -> Self {
        let program = walk.program;
        let guards: Vec<Expr> =
            branch.guards.iter().map(|guard| substitute_next_values(program, guard, &branch.next)).collect();
        walk.facts.extend(guards.iter().flat_map(|guard| TypeFact::all_of(program, guard)));
        walk.typed_next = BTreeSet::new();
        walk.assigned.clone_from(&branch.next);
        Self { walk, guards, params: branch.params.clone(), span: branch.span }
    }

    /// The conditions under which the guards, if true in TLA+, are true in many-sorted logic; and for each
    /// guard whether it has none.
    pub(crate) fn guard_conditions(&mut self) -> (Vec<Condition>, Vec<bool>) {
        let each: Vec<_> = self
            .walk
            .sharing(|walk| self.guards.iter().map(|guard| walk.visit(guard, Demand::Hypothesis)).collect());
        let is_total = each.iter().map(Vec::is_empty).collect();
        let rank = |conditions: &[Condition]| usize::from(!conditions.is_empty());
        (distinct(without_placeholders(self.walk.in_order(&self.guards, each, rank))), is_total)
    }

    /// The conditions of the next value of a variable, where the guards hold.
    pub(crate) fn value_conditions(&mut self, variable: VariableId, demand: Demand) -> Vec<Condition> {
        distinct(self.repeated_value_conditions(variable, demand))
    }

    /// [`Self::value_conditions`] with repetitions, whose removal takes longer than the traversal.
    pub(crate) fn repeated_value_conditions(
        &mut self,
        variable: VariableId,
        demand: Demand,
    ) -> Vec<Condition> {
        let assigned = self.walk.assigned.get(&variable).cloned();
        let value = assigned.unwrap_or_else(|| next_variable(self.walk.program, variable, self.span));
        self.walk.visit(&value, demand)
    }

    /// Whether the branch assigns a variable or puts its next value into a set.
    pub(crate) fn gives_value(&self, variable: VariableId) -> bool {
        let next = next_variable(self.walk.program, variable, self.span);
        self.walk.assigned.contains_key(&variable) || self.walk.facts.iter().any(|fact| fact.is_about(&next))
    }

    /// The conditions of the guards and these conditions of next values, for all values of the parameters.
    pub(super) fn close(mut self, of_values: Vec<Condition>) -> Vec<Condition> {
        let (of_guards, is_total) = self.guard_conditions();
        let total = self.guards.iter().zip(is_total).filter(|(_, is_total)| *is_total);
        let total: Vec<Expr> = total.map(|(guard, _)| guard.clone()).collect();
        let of_guards = of_guards.into_iter().map(|condition| condition.in_branch(&self.params, &total));
        let of_values =
            of_values.into_iter().map(|condition| condition.in_branch(&self.params, &self.guards));
        of_guards.chain(of_values).collect()
    }
}
