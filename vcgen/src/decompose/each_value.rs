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

use crate::action::{Branch, is_now};
use crate::alpha::{Key, key};
use crate::expr;
use crate::program::Program;
use crate::rewrite::{Known, rewrite};
use crate::stack::with_room;

/// The number of nested updates from which this method is used. Smaller values are expanded.
const MANY: usize = 20;

/// Whether a branch preserves a conjunct by these rules. The conjunct is given in source form and in
/// rewritten form. It must read exactly one changed variable, whose next value has many nested updates.
pub(super) fn keep(program: &Program, branch: &Branch, known: &Known, (raw, before): (&Expr, &Expr)) -> bool {
    let mut read = BTreeSet::new();
    expr::reads(program, raw, Time::Now, &mut read);
    let mut changed = read.into_iter().filter(|variable| !branch.keeps(*variable));
    let (Some(variable), None) = (changed.next(), changed.next()) else { return false };
    let Some(value) = branch.next.get(&variable) else { return false };
    let mut steps = Steps { program, seen: BTreeSet::new(), unfolded: BTreeMap::new() };
    if !with_room(|| steps.are_many(value)) {
        return false;
    }
    let mut known = known.clone();
    known.assume(before);
    let range = match &raw.kind {
        ExprKind::In(element, set) if is_now(element, variable) => match &set.kind {
            ExprKind::FunctionSet(domain, range) => Some((domain, range)),
            _ => None,
        },
        _ => None,
    };
    let mut values = Values {
        program,
        known,
        variable,
        raw,
        range,
        steps,
        whole: BTreeMap::new(),
        single: BTreeMap::new(),
    };
    with_room(|| values.hold_of(value))
}

/// Counts the nested conditionals and updates in a value.
struct Steps<'a> {
    program: &'a Program,
    seen: BTreeSet<usize>,
    /// A cache of unfolded applications, so that equal applications share one expression.
    unfolded: BTreeMap<Key, Expr>,
}

impl Steps<'_> {
    /// Unfolds an application of an operator that is not recursive.
    fn unfold(&mut self, applied: &Expr) -> Option<Expr> {
        let ExprKind::Apply(operator, args, Time::Now) = &applied.kind else { return None };
        if self.program.is_recursive(*operator) {
            return None;
        }
        let unfold = || self.program.unfold(*operator, args, Time::Now);
        Some(self.unfolded.entry(key(applied)).or_insert_with(unfold).clone())
    }

    fn are_many(&mut self, value: &Expr) -> bool {
        if self.seen.len() >= MANY {
            return true;
        }
        match &value.kind {
            ExprKind::If(_, then, otherwise) => {
                self.seen.insert(value.address());
                self.are_many(otherwise) || (!self.seen.contains(&then.address()) && self.are_many(then))
            }
            ExprKind::Except(base, ..) => {
                self.seen.insert(value.address());
                self.are_many(base)
            }
            ExprKind::Apply(..) => self.unfold(value).is_some_and(|unfolded| self.are_many(&unfolded)),
            _ => false,
        }
    }
}

/// Checks a conjunct against the possible next values of one variable.
struct Values<'a> {
    program: &'a Program,
    known: Known,
    variable: VariableId,
    raw: &'a Expr,
    /// `D` and `R`, if the conjunct is `variable \in [D -> R]`.
    range: Option<(&'a Expr, &'a Expr)>,
    steps: Steps<'a>,
    /// Memoized results by expression address: whether the conjunct holds, and whether a value is in `R`.
    whole: BTreeMap<usize, bool>,
    single: BTreeMap<usize, bool>,
}

impl Values<'_> {
    /// Whether the conjunct holds when the variable has this value.
    fn hold_of(&mut self, value: &Expr) -> bool {
        if let Some(known) = self.whole.get(&value.address()) {
            return *known;
        }
        let holds = match (&value.kind, self.range) {
            _ if is_now(value, self.variable) => true,
            (ExprKind::If(_, then, otherwise), _) => self.hold_of(then) && self.hold_of(otherwise),
            (ExprKind::Except(base, _, new), Some(_)) => self.hold_of(base) && self.lies_in_range(new),
            (ExprKind::Apply(..), _) => {
                let unfolded = self.steps.unfold(value);
                unfolded.is_some_and(|unfolded| self.hold_of(&unfolded))
            }
            _ => {
                let stated = self.stated_of(self.raw, value);
                stated.is_some_and(|stated| self.is_true(&stated))
            }
        };
        self.whole.insert(value.address(), holds);
        holds
    }

    /// Whether a value that is stored in the function is in its range `R`.
    fn lies_in_range(&mut self, value: &Expr) -> bool {
        let Some((domain, range)) = self.range else { return false };
        if let Some(known) = self.single.get(&value.address()) {
            return *known;
        }
        let is_natural = matches!(range.kind, ExprKind::Builtin(BuiltinSet::Nat));
        let lies = match &value.kind {
            ExprKind::If(_, then, otherwise) => self.lies_in_range(then) && self.lies_in_range(otherwise),
            ExprKind::Arithmetic(Arithmetic::Add, left, right) if is_natural => {
                self.lies_in_range(left) && self.lies_in_range(right)
            }
            ExprKind::Index(function, argument) if function.sort == self.sort() => {
                self.is_true(&expr::is_in(argument, domain)) && self.hold_of(function)
            }
            ExprKind::Apply(..) => {
                let unfolded = self.steps.unfold(value);
                unfolded.is_some_and(|unfolded| self.lies_in_range(&unfolded))
            }
            _ => self.is_true(&expr::is_in(value, range)),
        };
        self.single.insert(value.address(), lies);
        lies
    }

    fn sort(&self) -> lang::sort::Sort {
        self.program.module.variables[self.variable].sort.clone()
    }

    fn is_true(&self, formula: &Expr) -> bool {
        expr::is_bool(&rewrite(self.program, &self.known, formula), true)
    }

    /// Substitutes a value for the variable; `None` if the variable is read inside an operator application.
    fn stated_of(&self, part: &Expr, value: &Expr) -> Option<Expr> {
        if is_now(part, self.variable) {
            return Some(value.clone());
        }
        if matches!(part.kind, ExprKind::Apply(..)) {
            let mut read = BTreeSet::new();
            expr::reads(self.program, part, Time::Now, &mut read);
            return (!read.contains(&self.variable)).then(|| part.clone());
        }
        let mut is_told = true;
        let stated = expr::map_children(part, &mut |child| {
            self.stated_of(child, value).unwrap_or_else(|| {
                is_told = false;
                child.clone()
            })
        });
        is_told.then_some(stated)
    }
}
