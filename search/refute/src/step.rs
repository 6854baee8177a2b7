//! Symbolic execution of an action, read as a program that computes the next state.
//!
//! `x' = e` assigns to `x'`, `\E` picks an element of its domain, and `\/` and `IF` branch. Any other
//! conjunct is deferred until the variables that it reads are assigned. A variable that is never assigned is
//! unconstrained.
#![allow(clippy::wildcard_enum_match_arm, reason = "actions have few forms")]

use lang::ids::IdVec;
use lang::typed::{Expr, ExprKind, LocalId, Quantifier, Time, VariableId};

use crate::builder::{Builder, Extension};
use crate::circuit::{Lit, Truth};
use crate::evaluate::Polarity;
use crate::undefined::Assignment;
use crate::value::V;

/// One path through an action.
#[derive(Clone, Debug)]
struct Branch {
    /// The path condition.
    guards: Vec<Lit>,
    next: IdVec<VariableId, Option<V>>,
    /// Deferred formulas, which read variables that are not yet assigned.
    waiting: Vec<Deferred>,
    assignments: Vec<Assignment>,
}

/// A deferred formula, the values of its bound variables, and whether it is primed.
type Deferred = (Expr, Vec<(LocalId, V)>, bool);

/// The maximum number of paths followed through an action.
const MAX_BRANCHES: usize = 64;

impl Builder<'_> {
    /// Builds the next state, and returns the condition under which the step satisfies `action`.
    pub(crate) fn step(&mut self, action: &Expr) -> Lit {
        let mut none = IdVec::new();
        for _ in &self.module.variables {
            none.push(None);
        }
        let start =
            Branch { guards: Vec::new(), next: none.clone(), waiting: Vec::new(), assignments: Vec::new() };
        let branches = self.execute(action, start);
        let mut finished: Vec<(Lit, Branch)> = Vec::new();
        for mut branch in branches {
            let guard = self.finish(&mut branch);
            if guard != Lit::FALSE {
                finished.push((guard, branch));
            }
        }
        if finished.is_empty() {
            self.set_next(none);
            return Lit::FALSE;
        }
        let chosen = self.circuit.one_of(finished.len());
        if self.is_state {
            self.ranks.extend(chosen.iter().filter(|guard| **guard != Lit::TRUE).map(|guard| (0, *guard)));
        }
        let mut required = Vec::with_capacity(finished.len());
        for (chosen, (guard, _)) in chosen.iter().zip(&finished) {
            required.push(self.circuit.or([!*chosen, *guard]));
        }
        let mut next = none;
        for variable in self.module.variables.ids() {
            let cases: Vec<(Lit, V)> = chosen
                .iter()
                .zip(&finished)
                .filter_map(|(chosen, (_, branch))| Some((*chosen, branch.next[variable]?)))
                .collect();
            next[variable] = Some(self.select(&cases, true));
        }
        self.set_next(next);
        self.assignments =
            chosen.into_iter().zip(finished.into_iter().map(|(_, it)| it.assignments)).collect();
        self.circuit.and(required)
    }

    fn reads_next(&mut self, expr: &Expr) -> bool {
        self.is_primed && !self.reads(expr).variables.is_empty() || self.reads(expr).is_primed()
    }

    /// Whether all primed variables that a formula reads are assigned.
    fn is_ready(&mut self, expr: &Expr, branch: &Branch) -> bool {
        let is_primed = self.is_primed;
        let reads = self.reads(expr);
        reads.variables.iter().all(|(variable, time)| match (time, is_primed) {
            (Time::Now, false) => true,
            _ => branch.next[*variable].is_some(),
        })
    }

    fn execute(&mut self, action: &Expr, mut branch: Branch) -> Vec<Branch> {
        if self.is_stopped() {
            return Vec::new();
        }
        if !self.reads_next(action) {
            let truth = self.formula(action, Polarity::YES);
            if truth.yes == Lit::FALSE {
                return Vec::new();
            }
            branch.guards.push(truth.yes);
            return vec![branch];
        }
        match &action.kind {
            ExprKind::And(items) => {
                let mut branches = vec![branch];
                for item in items {
                    let mut after = Vec::new();
                    for branch in branches {
                        after.extend(self.execute(item, branch));
                    }
                    after.truncate(MAX_BRANCHES);
                    branches = after;
                }
                branches
            }
            ExprKind::Or(items) => {
                let mut branches = Vec::new();
                for item in items {
                    branches.extend(self.execute(item, branch.clone()));
                }
                branches.truncate(MAX_BRANCHES);
                branches
            }
            ExprKind::ActionBox(inner, subscript) => {
                let mut branches = self.execute(inner, branch.clone());
                self.assign_unchanged(subscript, &mut branch);
                branches.push(branch);
                branches
            }
            ExprKind::If(condition, then, otherwise) if !self.reads_next(condition) => {
                let condition = self.formula(condition, Polarity::BOTH);
                let mut branches = Vec::new();
                for (guard, part) in [(condition.yes, then), (condition.no, otherwise)] {
                    if guard != Lit::FALSE {
                        let mut branch = branch.clone();
                        branch.guards.push(guard);
                        branches.extend(self.execute(part, branch));
                    }
                }
                branches
            }
            ExprKind::Quantifier(Quantifier::Exists, binders, body)
                if binders
                    .iter()
                    .all(|binder| binder.domain.as_ref().is_none_or(|domain| !self.reads_next(domain))) =>
            {
                let domains: Vec<V> = binders.iter().map(|binder| self.domain_of(binder)).collect();
                let mut outer = Vec::with_capacity(binders.len());
                for (binder, domain) in binders.iter().zip(domains) {
                    let (value, inside) = self.fresh_member(domain, 1);
                    branch.guards.push(inside.yes);
                    outer.push((binder.local, self.locals.insert(binder.local, value)));
                }
                let branches =
                    if branch.guards.contains(&Lit::FALSE) { Vec::new() } else { self.execute(body, branch) };
                self.restore(outer);
                branches
            }
            ExprKind::Apply(operator, args, time) if !self.module.operators[*operator].recursive => {
                let args: Vec<V> = args.iter().map(|arg| self.value(arg)).collect();
                let definition = &self.module.operators[*operator];
                let outer: Vec<_> = definition
                    .params
                    .iter()
                    .zip(args)
                    .map(|(param, value)| (*param, self.locals.insert(*param, value)))
                    .collect();
                let outer_primed = self.is_primed;
                self.is_primed |= *time == Time::Next;
                let branches = self.execute(&definition.body, branch);
                self.is_primed = outer_primed;
                self.restore(outer);
                branches
            }
            ExprKind::Unchanged(inner) => {
                self.assign_unchanged(inner, &mut branch);
                vec![branch]
            }
            ExprKind::Equal(left, right) | ExprKind::Iff(left, right) => {
                for (target, value) in [(left, right), (right, left)] {
                    if let Some(variable) = self.target(target, &branch)
                        && self.is_ready(value, &branch)
                    {
                        self.set_next(branch.next.clone());
                        branch.next[variable] = Some(self.value(value));
                        if self.extension == Some(Extension::Undefined) {
                            let locals = self.captured(value);
                            branch.assignments.push(Assignment { variable, value: value.clone(), locals });
                        }
                        return vec![branch];
                    }
                }
                self.defer(action, branch)
            }
            ExprKind::In(target, set) => {
                if let Some(variable) = self.target(target, &branch)
                    && self.is_ready(set, &branch)
                {
                    self.set_next(branch.next.clone());
                    let set = self.value(set);
                    let (value, inside) = self.fresh_member(set, 0);
                    branch.guards.push(inside.yes);
                    branch.next[variable] = Some(value);
                    return vec![branch];
                }
                self.defer(action, branch)
            }
            _ => self.defer(action, branch),
        }
    }

    fn restore(&mut self, outer: Vec<(LocalId, Option<V>)>) {
        for (local, value) in outer {
            match value {
                Some(value) => {
                    self.locals.insert(local, value);
                }
                None => {
                    self.locals.swap_remove(&local);
                }
            }
        }
    }

    /// The variable `x`, if `expr` is `x'` and it is not yet assigned.
    fn target(&self, expr: &Expr, branch: &Branch) -> Option<VariableId> {
        match &expr.kind {
            ExprKind::Variable(variable, time)
                if (*time == Time::Next || self.is_primed) && branch.next[*variable].is_none() =>
            {
                Some(*variable)
            }
            _ => None,
        }
    }

    fn assign_unchanged(&mut self, expr: &Expr, branch: &mut Branch) {
        match &expr.kind {
            ExprKind::Variable(variable, Time::Now) => {
                let old = self.now[*variable];
                match branch.next[*variable] {
                    None => branch.next[*variable] = old,
                    Some(new) => {
                        let same = match old {
                            Some(old) => self.equal(old, new),
                            None => Truth::UNKNOWN,
                        };
                        branch.guards.push(same.yes);
                    }
                }
            }
            ExprKind::Tuple(items) => items.iter().for_each(|item| self.assign_unchanged(item, branch)),
            ExprKind::Apply(operator, args, Time::Now) if args.is_empty() => {
                let body = self.module.operators[*operator].body.clone();
                self.assign_unchanged(&body, branch);
            }
            _ => {
                // `UNCHANGED f[a]` is not an assignment: other parts of `f` may change.
                let unchanged =
                    Expr::new(ExprKind::Unchanged(expr.clone()), lang::sort::Sort::Bool, expr.span);
                let locals = self.captured(&unchanged);
                self.keep_alive.push(unchanged.clone());
                branch.waiting.push((unchanged, locals, self.is_primed));
            }
        }
    }

    fn captured(&mut self, expr: &Expr) -> Vec<(LocalId, V)> {
        let reads = self.reads(expr);
        reads.locals.iter().filter_map(|local| self.locals.get(local).map(|value| (*local, *value))).collect()
    }

    fn defer(&mut self, formula: &Expr, mut branch: Branch) -> Vec<Branch> {
        let locals = self.captured(formula);
        branch.waiting.push((formula.clone(), locals, self.is_primed));
        vec![branch]
    }

    /// Completes a path: performs the assignments that have become ready, gives the unassigned variables
    /// unknown values, and evaluates the remaining deferred formulas. Returns its condition.
    fn finish(&mut self, branch: &mut Branch) -> Lit {
        loop {
            let n_assigned = branch.next.iter().flatten().count();
            for (formula, locals, is_primed) in std::mem::take(&mut branch.waiting) {
                let outer_locals = std::mem::take(&mut self.locals);
                self.locals.extend(locals.iter().copied());
                let outer_primed = std::mem::replace(&mut self.is_primed, is_primed);
                let is_assignment =
                    matches!(&formula.kind, ExprKind::Equal(..) | ExprKind::Iff(..) | ExprKind::In(..));
                if is_assignment {
                    let mut after = self.execute(&formula, branch.clone());
                    if let (Some(only), true) = (after.pop(), after.is_empty()) {
                        *branch = only;
                    }
                } else {
                    branch.waiting.push((formula, locals, is_primed));
                }
                self.is_primed = outer_primed;
                self.locals = outer_locals;
            }
            if branch.next.iter().flatten().count() == n_assigned {
                break;
            }
        }
        for variable in self.module.variables.ids() {
            if branch.next[variable].is_none() {
                let sort = &self.module.variables[variable].sort;
                branch.next[variable] = Some(self.fresh_of_sort(sort, 0));
            }
        }
        self.set_next(branch.next.clone());
        let mut guards = std::mem::take(&mut branch.guards);
        for (formula, locals, is_primed) in std::mem::take(&mut branch.waiting) {
            let outer_locals = std::mem::take(&mut self.locals);
            self.locals.extend(locals);
            let outer_primed = std::mem::replace(&mut self.is_primed, is_primed);
            let truth = self.formula(&formula, Polarity::YES);
            guards.push(truth.yes);
            self.is_primed = outer_primed;
            self.locals = outer_locals;
        }
        if self.extension != Some(Extension::Undefined) {
            for value in branch.next.iter().flatten() {
                let is_defined = self.defined(*value);
                self.may_assign_undefined |= is_defined != Lit::TRUE;
                guards.push(is_defined);
            }
        }
        self.circuit.and(guards)
    }
}
