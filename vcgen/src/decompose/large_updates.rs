//! Proves that a conjunct is preserved by a next value with many nested updates, without expanding that
//! value.
//!
//! Examples are a chain of `LET` definitions that each update a function conditionally, an `EXCEPT` with a
//! hundred clauses, and a `CASE` with a thousand arms. Each update may double the size of the expansion.
//!
//! The proof is by recursion on the value. A type invariant is checked by `type_checking.rs`. Another conjunct
//! holds for `IF c THEN a ELSE b` if it holds for `a` and for `b`.
//!
//! Sound: this only ignores the conditions. If it does not suffice, the conjunct is split as usual.

use std::collections::{BTreeMap, BTreeSet};

use lang::typed::alpha::{Key, is_alpha_equivalent, key};
use lang::typed::{Expr, ExprKind, Time, VariableId};

use super::goal::Leaf;
use super::step_context::SharedHypotheses;
use super::type_checking::{TypeChecker, as_membership};
use crate::action::{Step, is_unprimed};
use crate::expr;
use crate::program::Program;
use crate::rewrite::{Known, rewrite, rewrite_closed};
use crate::stack::with_large_stack;

/// The number of nested updates from which this method is used. Smaller values are expanded.
const MIN_UPDATES: usize = 10;

/// Shows by these rules that a step preserves a conjunct, and returns the labels of the pre-state hypotheses that
/// this uses. The conjunct must read exactly one changed variable, whose next value has many nested updates.
pub(super) fn prove_preserved(
    step: &Step<'_>,
    shared: &SharedHypotheses,
    leaf: &Leaf,
) -> Option<Vec<String>> {
    let Step { program, branch, .. } = *step;
    let changed = |e: &Expr| {
        let mut read = BTreeSet::new();
        expr::reads(program, e, Time::Now, &mut read);
        read.into_iter().filter(|variable| !branch.keeps(*variable)).collect::<Vec<VariableId>>()
    };
    let [variable] = changed(&leaf.raw)[..] else { return None };
    let value = branch.next.get(&variable)?;
    let mut updates = UpdateCounter { program, seen: BTreeSet::new(), unfolded: BTreeMap::new() };
    if !with_large_stack(|| updates.has_many_updates(value)) {
        return None;
    }
    let mut known = step.known.clone();
    known.assume(&leaf.formula);
    let mut labels = vec![leaf.name.clone()];
    let stated_type =
        as_membership(&leaf.raw).filter(|(term, set)| is_unprimed(term, variable) && changed(set).is_empty());
    if let Some((_, set)) = stated_type {
        let facts = shared.before.iter().cloned().chain(branch.guards.iter().flat_map(expr::conjuncts));
        let mut checker = TypeChecker::new(program, known, facts.collect());
        with_large_stack(|| checker.check(value, &set)).then_some(())?;
        for invariant in checker.used.iter().filter_map(|position| shared.before.get(*position)) {
            let formula = rewrite_closed(program, invariant);
            labels.push(
                shared.pre_state.iter().find(|it| is_alpha_equivalent(&it.formula, &formula))?.label.clone(),
            );
        }
        return Some(labels);
    }
    let mut check =
        PreservationCheck { program, known, variable, raw: &leaf.raw, updates, holds_cache: BTreeMap::new() };
    with_large_stack(|| check.holds_for(value)).then_some(labels)
}

/// Counts the nested conditionals and updates in a value.
struct UpdateCounter<'a> {
    program: &'a Program,
    seen: BTreeSet<usize>,
    /// A cache of unfolded applications, so that equal applications share one expression.
    unfolded: BTreeMap<Key, Expr>,
}

impl UpdateCounter<'_> {
    /// Unfolds an application of an operator that is not recursive.
    fn unfold(&mut self, applied: &Expr) -> Option<Expr> {
        let ExprKind::Apply(operator, args, Time::Now) = &applied.kind else { return None };
        if self.program.is_recursive(*operator) {
            return None;
        }
        let unfold = || self.program.unfold(*operator, args, Time::Now);
        Some(self.unfolded.entry(key(applied)).or_insert_with(unfold).clone())
    }

    fn has_many_updates(&mut self, value: &Expr) -> bool {
        if self.seen.len() >= MIN_UPDATES {
            return true;
        }
        match &value.kind {
            ExprKind::If(_, first, second)
            | ExprKind::Except(first, _, second)
            | ExprKind::FieldUpdate(first, _, second) => {
                self.seen.insert(value.address())
                    && (self.has_many_updates(first) || self.has_many_updates(second))
            }
            ExprKind::Union(left, right) => self.has_many_updates(right) || self.has_many_updates(left),
            ExprKind::SetEnum(items) | ExprKind::Record(_, _, items) => {
                items.iter().any(|item| self.has_many_updates(item))
            }
            ExprKind::Index(base, _) | ExprKind::Field(base, _) => self.has_many_updates(base),
            ExprKind::Apply(..) => {
                self.unfold(value).is_some_and(|unfolded| self.has_many_updates(&unfolded))
            }
            _ => false,
        }
    }
}

/// Checks a conjunct against the possible next values of one variable.
struct PreservationCheck<'a> {
    program: &'a Program,
    known: Known,
    variable: VariableId,
    raw: &'a Expr,
    updates: UpdateCounter<'a>,
    /// Whether the conjunct holds, by the address of the value.
    holds_cache: BTreeMap<usize, bool>,
}

impl PreservationCheck<'_> {
    /// Whether the conjunct holds when the variable has this value.
    fn holds_for(&mut self, value: &Expr) -> bool {
        if let Some(known) = self.holds_cache.get(&value.address()) {
            return *known;
        }
        let holds = match &value.kind {
            _ if is_unprimed(value, self.variable) => true,
            ExprKind::If(_, then, otherwise) => self.holds_for(then) && self.holds_for(otherwise),
            ExprKind::Apply(..) => {
                let unfolded = self.updates.unfold(value);
                unfolded.is_some_and(|unfolded| self.holds_for(&unfolded))
            }
            _ => {
                let stated = self.substitute_value(self.raw, value);
                stated.is_some_and(|stated| self.is_true(&stated))
            }
        };
        self.holds_cache.insert(value.address(), holds);
        holds
    }

    fn is_true(&self, formula: &Expr) -> bool {
        expr::is_bool(&rewrite(self.program, &self.known, formula), true)
    }

    /// Substitutes a value for the variable; `None` if the variable is read inside an operator application.
    fn substitute_value(&self, part: &Expr, value: &Expr) -> Option<Expr> {
        if is_unprimed(part, self.variable) {
            return Some(value.clone());
        }
        if matches!(part.kind, ExprKind::Apply(..)) {
            let mut read = BTreeSet::new();
            expr::reads(self.program, part, Time::Now, &mut read);
            return (!read.contains(&self.variable)).then(|| part.clone());
        }
        let mut is_complete = true;
        let stated = expr::map_children(part, &mut |child| {
            self.substitute_value(child, value).unwrap_or_else(|| {
                is_complete = false;
                child.clone()
            })
        });
        is_complete.then_some(stated)
    }
}
