//! Proves that a conjunct is preserved by a next value with many nested updates, without expanding that
//! value.
//!
//! Examples are a chain of `LET` definitions that each update a function conditionally, an `EXCEPT` with a
//! hundred clauses, and a `CASE` with a thousand arms. Each update may double the size of the expansion.
//!
//! The proof is by recursion on the value. A conjunct holds for `IF c THEN a ELSE b` if it holds for `a` and
//! for `b`, and `[g EXCEPT ![i] = v]` is in `[D -> R]` if `g` is and `v` is in `R`.
//!
//! Sound: these rules only ignore the conditions. If they do not suffice, the conjunct is split as usual.

use std::collections::{BTreeMap, BTreeSet};

use lang::typed::{Arithmetic, BuiltinSet, Expr, ExprKind, Time, VariableId};

use crate::action::{Branch, is_unprimed};
use crate::alpha::{Key, key};
use crate::expr;
use crate::program::Program;
use crate::rewrite::{Known, rewrite};
use crate::stack::with_large_stack;

/// The number of nested updates from which this method is used. Smaller values are expanded.
const MIN_UPDATES: usize = 20;

/// Whether a branch preserves a conjunct by these rules. The conjunct is given in source form and in
/// rewritten form. It must read exactly one changed variable, whose next value has many nested updates.
pub(super) fn preserves_conjunct(
    program: &Program,
    branch: &Branch,
    known: &Known,
    raw: &Expr,
    before: &Expr,
) -> bool {
    let mut read = BTreeSet::new();
    expr::reads(program, raw, Time::Now, &mut read);
    let mut changed = read.into_iter().filter(|variable| !branch.keeps(*variable));
    let (Some(variable), None) = (changed.next(), changed.next()) else { return false };
    let Some(value) = branch.next.get(&variable) else { return false };
    let mut steps = UpdateCounter { program, seen: BTreeSet::new(), unfolded: BTreeMap::new() };
    if !with_large_stack(|| steps.has_many_updates(value)) {
        return false;
    }
    let mut known = known.clone();
    known.assume(before);
    let range = match &raw.kind {
        ExprKind::In(element, set) if is_unprimed(element, variable) => match &set.kind {
            ExprKind::FunctionSet(domain, range) => Some((domain, range)),
            _ => None,
        },
        _ => None,
    };
    let mut values = PreservationCheck {
        program,
        known,
        variable,
        raw,
        range,
        updates: steps,
        holds_cache: BTreeMap::new(),
        in_range_cache: BTreeMap::new(),
    };
    with_large_stack(|| values.holds_for(value))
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
            ExprKind::If(_, then, otherwise) => {
                self.seen.insert(value.address());
                self.has_many_updates(otherwise)
                    || (!self.seen.contains(&then.address()) && self.has_many_updates(then))
            }
            ExprKind::Except(base, ..) => {
                self.seen.insert(value.address());
                self.has_many_updates(base)
            }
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
    /// `D` and `R`, if the conjunct is `variable \in [D -> R]`.
    range: Option<(&'a Expr, &'a Expr)>,
    updates: UpdateCounter<'a>,
    /// Memoized results by expression address: whether the conjunct holds, and whether a value is in `R`.
    holds_cache: BTreeMap<usize, bool>,
    in_range_cache: BTreeMap<usize, bool>,
}

impl PreservationCheck<'_> {
    /// Whether the conjunct holds when the variable has this value.
    fn holds_for(&mut self, value: &Expr) -> bool {
        if let Some(known) = self.holds_cache.get(&value.address()) {
            return *known;
        }
        let holds = match (&value.kind, self.range) {
            _ if is_unprimed(value, self.variable) => true,
            (ExprKind::If(_, then, otherwise), _) => self.holds_for(then) && self.holds_for(otherwise),
            (ExprKind::Except(base, _, new), Some(_)) => self.holds_for(base) && self.is_in_range(new),
            (ExprKind::Apply(..), _) => {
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

    /// Whether a value that is stored in the function is in its range `R`.
    fn is_in_range(&mut self, value: &Expr) -> bool {
        let Some((domain, range)) = self.range else { return false };
        if let Some(known) = self.in_range_cache.get(&value.address()) {
            return *known;
        }
        let is_natural = matches!(range.kind, ExprKind::Builtin(BuiltinSet::Nat));
        let is_member = match &value.kind {
            ExprKind::If(_, then, otherwise) => self.is_in_range(then) && self.is_in_range(otherwise),
            ExprKind::Arithmetic(Arithmetic::Add, left, right) if is_natural => {
                self.is_in_range(left) && self.is_in_range(right)
            }
            ExprKind::Index(function, argument) if function.sort == self.sort() => {
                self.is_true(&expr::is_in(argument, domain)) && self.holds_for(function)
            }
            ExprKind::Apply(..) => {
                let unfolded = self.updates.unfold(value);
                unfolded.is_some_and(|unfolded| self.is_in_range(&unfolded))
            }
            _ => self.is_true(&expr::is_in(value, range)),
        };
        self.in_range_cache.insert(value.address(), is_member);
        is_member
    }

    fn sort(&self) -> lang::sort::Sort {
        self.program.module.variables[self.variable].sort.clone()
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
