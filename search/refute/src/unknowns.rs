//! Creates the symbolic values of constants and variables, which the SAT solver chooses, from their type
//! constraints (`x = e`, `x \in S`, `x \subseteq S`).
#![allow(clippy::wildcard_enum_match_arm, reason = "few formulas are type constraints")]

use lang::typed::{ConstantId, Expr, ExprKind, Module, Time, VariableId};

use crate::builder::Builder;
use crate::circuit::{Lit, Truth};
use crate::value::V;

/// A constant or a variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Unknown {
    Constant(ConstantId),
    Variable(VariableId),
}

/// The relation in a type constraint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ConstraintKind {
    Equal,
    Member,
    Subset,
}

/// Collects the conjuncts of a formula, expanding operators without parameters.
pub(crate) fn conjuncts(module: &Module, formula: &Expr, into: &mut Vec<Expr>) {
    match &formula.kind {
        ExprKind::And(items) => items.iter().for_each(|item| conjuncts(module, item, into)),
        ExprKind::Apply(operator, args, Time::Now)
            if args.is_empty() && !module.operators[*operator].recursive =>
        {
            conjuncts(module, &module.operators[*operator].body, into);
        }
        _ => into.push(formula.clone()),
    }
}

fn as_unknown(expr: &Expr) -> Option<Unknown> {
    match &expr.kind {
        ExprKind::Constant(id) => Some(Unknown::Constant(*id)),
        ExprKind::Variable(id, Time::Now) => Some(Unknown::Variable(*id)),
        _ => None,
    }
}

/// Recognizes the type constraints `x = e`, `x \in S` and `x \subseteq S`. Returns the symbol, the relation
/// and the other side.
fn type_constraint(formula: &Expr) -> Vec<(Unknown, ConstraintKind, Expr)> {
    match &formula.kind {
        ExprKind::Equal(left, right) => {
            let there = as_unknown(left).map(|name| (name, ConstraintKind::Equal, right.clone()));
            let back = as_unknown(right).map(|name| (name, ConstraintKind::Equal, left.clone()));
            there.into_iter().chain(back).collect()
        }
        ExprKind::In(left, set) => {
            as_unknown(left).map(|name| (name, ConstraintKind::Member, set.clone())).into_iter().collect()
        }
        ExprKind::SubsetEq(left, set) => {
            as_unknown(left).map(|name| (name, ConstraintKind::Subset, set.clone())).into_iter().collect()
        }
        _ => Vec::new(),
    }
}

impl Builder<'_> {
    /// Creates all constants and variables, in the dependency order of their type constraints. Returns their
    /// side condition.
    pub(crate) fn make_unknowns(&mut self, assumptions: &[Expr], before: &[Expr]) -> Lit {
        let names = self.module.constants.ids().map(Unknown::Constant);
        let waiting = names.chain(self.module.variables.ids().map(Unknown::Variable)).collect();
        self.make(waiting, assumptions, before)
    }

    /// Creates all variables, given that the constants are fixed. Returns their side condition.
    pub(crate) fn make_variables(&mut self, before: &[Expr]) -> Lit {
        let waiting = self.module.variables.ids().map(Unknown::Variable).collect();
        self.make(waiting, &[], before)
    }

    fn make(&mut self, mut waiting: Vec<Unknown>, assumptions: &[Expr], before: &[Expr]) -> Lit {
        self.is_state = true;
        let mut formulas = Vec::new();
        for formula in assumptions.iter().chain(before) {
            conjuncts(self.module, formula, &mut formulas);
        }
        let mut constraints: Vec<(Unknown, ConstraintKind, Expr, Expr)> = Vec::new();
        for formula in &formulas {
            for (name, constraint_kind, set) in type_constraint(formula) {
                constraints.push((name, constraint_kind, set, formula.clone()));
            }
        }
        // Equations are the strongest constraints, so they come first.
        constraints.sort_by_key(|(_, constraint_kind, _, _)| *constraint_kind != ConstraintKind::Equal);
        let mut required = Vec::new();
        while !waiting.is_empty() {
            let n_waiting = waiting.len();
            let mut still = Vec::new();
            for name in waiting {
                match self.make_constrained(name, &constraints) {
                    Some(requirement) => required.push(requirement),
                    None => still.push(name),
                }
            }
            waiting = still;
            if waiting.len() == n_waiting {
                // No progress: every constraint needs another symbol. Let the first symbol range over its
                // whole sort.
                let name = waiting.remove(0);
                self.make_any(name);
            }
        }
        self.keep_alive.extend(formulas);
        self.is_state = false;
        self.circuit.and(required)
    }

    /// Creates a symbol from its type constraint, and returns the side condition. Returns `None` if no
    /// constraint is usable yet, for example because it reads a symbol that has not been created.
    fn make_constrained(
        &mut self,
        name: Unknown,
        constraints: &[(Unknown, ConstraintKind, Expr, Expr)],
    ) -> Option<Lit> {
        let mut is_constrained = false;
        for (other, constraint_kind, set, formula) in constraints {
            if *other != name {
                continue;
            }
            is_constrained = true;
            if !self.is_known(set) {
                continue;
            }
            let set = self.value(set);
            let (value, inside) = match constraint_kind {
                ConstraintKind::Equal => (set, Truth::TRUE),
                ConstraintKind::Member => self.fresh_member(set, 0),
                ConstraintKind::Subset => self.fresh_subset(set, 0),
            };
            let defined = self.defined(value);
            let required = self.circuit.both(inside.yes, defined);
            if required != Lit::FALSE {
                self.set_unknown(name, value);
                self.true_by_construction.insert(formula.address());
                return Some(required);
            }
        }
        if is_constrained {
            return None;
        }
        self.make_any(name);
        Some(Lit::TRUE)
    }

    /// Creates a symbol that ranges over its whole sort.
    fn make_any(&mut self, name: Unknown) {
        let module = self.module;
        let sort = match name {
            Unknown::Constant(id) => &module.constants[id].sort,
            Unknown::Variable(id) => &module.variables[id].sort,
        };
        let value = self.fresh_of_sort(sort, 0);
        if let Unknown::Constant(_) = name {
            self.order_elements(sort, value);
        }
        self.set_unknown(name, value);
    }

    /// Whether every symbol that an expression reads has been created.
    fn is_known(&mut self, expr: &Expr) -> bool {
        let reads = self.reads(expr);
        let variables =
            reads.variables.iter().all(|(id, time)| *time == Time::Now && self.now[*id].is_some());
        reads.locals.is_empty() && variables && reads.constants.iter().all(|id| self.constants[*id].is_some())
    }

    fn set_unknown(&mut self, name: Unknown, value: V) {
        match name {
            Unknown::Constant(id) => self.constants[id] = Some(value),
            Unknown::Variable(id) => self.now[id] = Some(value),
        }
    }
}
