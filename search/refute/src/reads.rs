//! Dependency analysis: the parameters and bound variables that occur free in an expression, and the
//! constants and variables that it reads, directly or through operators.

#![allow(clippy::wildcard_enum_match_arm, reason = "few expressions read something or bind names")]

use std::collections::BTreeSet;
use std::rc::Rc;

use eval::hash::FastHash;
use indexmap::IndexMap;
use lang::typed::{ConstantId, Expr, ExprKind, LocalId, Module, OperatorId, Time, VariableId};

/// The dependencies of an expression.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Reads {
    /// The bound variables and parameters that occur free in it, ascending.
    pub(crate) locals: BTreeSet<LocalId>,
    /// The constants that it reads.
    pub(crate) constants: BTreeSet<ConstantId>,
    /// The variables that it reads, each in the current or the next state.
    pub(crate) variables: BTreeSet<(VariableId, Time)>,
}

impl Reads {
    /// Whether the expression mentions the next state.
    pub(crate) fn is_primed(&self) -> bool {
        self.variables.iter().any(|(_, time)| *time == Time::Next)
    }
}

/// A cache of dependencies for one module. It is keyed by address, so it must not outlive the expressions.
#[derive(Debug, Default)]
pub(crate) struct Dependencies {
    known: IndexMap<usize, Rc<Reads>, FastHash>,
    operators: IndexMap<OperatorId, Rc<Reads>>,
}

impl Dependencies {
    /// The dependencies of `expr`.
    pub(crate) fn of(&mut self, module: &Module, expr: &Expr) -> Rc<Reads> {
        if let Some(known) = self.known.get(&expr.address()) {
            return Rc::clone(known);
        }
        let mut reads = Reads::default();
        match &expr.kind {
            ExprKind::Local(local) => {
                reads.locals.insert(*local);
            }
            ExprKind::Constant(constant) | ExprKind::ConstantApply(constant, _) => {
                reads.constants.insert(*constant);
            }
            ExprKind::Variable(variable, time) => {
                reads.variables.insert((*variable, *time));
            }
            ExprKind::Apply(operator, _, time) => {
                let of_body = self.of_operator(module, *operator);
                reads.constants.extend(&of_body.constants);
                reads.variables.extend(of_body.variables.iter().map(|(variable, read)| match time {
                    Time::Now => (*variable, *read),
                    Time::Next => (*variable, Time::Next),
                }));
            }
            _ => {}
        }
        // Binders of one quantifier are not in scope in each other's domains. Ids are unique, so no domain
        // mentions them and they can be removed from the union.
        for child in children(expr) {
            let of_child = self.of(module, child);
            reads.locals.extend(&of_child.locals);
            reads.constants.extend(&of_child.constants);
            reads.variables.extend(&of_child.variables);
        }
        for binder in expr.binders() {
            reads.locals.remove(&binder.local);
        }
        if let ExprKind::Unchanged(inner) = &expr.kind {
            let of_inner = self.of(module, inner);
            reads.variables.extend(of_inner.variables.iter().map(|(variable, _)| (*variable, Time::Next)));
        }
        if let ExprKind::ActionBox(_, subscript) = &expr.kind {
            let of_inner = self.of(module, subscript);
            reads.variables.extend(of_inner.variables.iter().map(|(variable, _)| (*variable, Time::Next)));
        }
        let reads = Rc::new(reads);
        self.known.insert(expr.address(), Rc::clone(&reads));
        reads
    }

    fn of_operator(&mut self, module: &Module, operator: OperatorId) -> Rc<Reads> {
        if let Some(known) = self.operators.get(&operator) {
            return Rc::clone(known);
        }
        // The recursive call contributes nothing beyond the dependencies of the rest of the body.
        self.operators.insert(operator, Rc::default());
        let reads = self.of(module, &module.operators[operator].body);
        self.operators.insert(operator, Rc::clone(&reads));
        reads
    }
}

/// The direct subexpressions of an expression, including the domains of its binders.
pub(crate) fn children(expr: &Expr) -> Vec<&Expr> {
    let mut found = Vec::new();
    expr.for_each_child(&mut |child| found.push(child));
    found
}
