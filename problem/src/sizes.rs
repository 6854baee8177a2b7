//! Finds the constants that determine the size of a model, like the `N` of `1..N`.
//!
//! A proof with such a constant fixed would be a model check by other means, so it is never assumed to keep
//! its value.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms give a domain its size")]

use std::collections::{BTreeMap, BTreeSet};

use lang::sort::{RecordId, Sort};
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::walk::{any_reachable, visit_reachable};
use lang::typed::{ConstantId, Expr, ExprKind, LocalId, Module, OperatorId};

/// The statements of all assumptions and theorems.
pub fn statements(module: &Module) -> impl Iterator<Item = &Expr> {
    module.facts.iter().map(|fact| &fact.statement)
}

/// Whether an expression mentions neither a variable nor a bound name, which may stand for one.
pub fn is_constant(module: &Module, expr: &Expr) -> bool {
    !any_reachable(module, [expr], |part| matches!(part.kind, ExprKind::Variable(..) | ExprKind::Local(_)))
}

/// The constants of which a field or a value is a set or the end of a range, as in `1..Size[n]`.
pub fn containers_of_sizes(module: &Module) -> BTreeSet<ConstantId> {
    let mut sets = Vec::new();
    visit_reachable(module, statements(module), |expr| {
        let is_set_part =
            matches!((&expr.kind, &expr.sort), (ExprKind::Field(..) | ExprKind::Component(..), Sort::Set(_)));
        sets.extend((is_set_part || matches!(expr.kind, ExprKind::Range(..))).then_some(expr));
    });

    let mut containers = BTreeSet::new();
    visit_reachable(module, sets, |expr| match &expr.kind {
        ExprKind::ConstantApply(id, _) => drop(containers.insert(*id)),
        ExprKind::Index(whole, _) | ExprKind::Field(whole, ..) | ExprKind::Component(whole, _) => {
            if let ExprKind::Constant(id) = whole.kind {
                containers.insert(id);
            }
        }
        _ => {}
    });
    containers
}

/// The names that the bounds of a range, the domain of a function or the type of a variable depend on.
#[derive(Debug, Default)]
pub struct Sizing {
    /// The constants.
    pub constants: BTreeSet<ConstantId>,
    /// The definitions.
    pub operators: BTreeSet<OperatorId>,
    /// The fields, each by its record sort and its position.
    pub fields: BTreeSet<(RecordId, usize)>,
}

impl Sizing {
    pub(crate) fn of(module: &Module) -> Self {
        Self::including(module, Vec::new())
    }

    /// Also counts the numbers that are compared with the size of a part of the state, as in `Len(queue) < Room`.
    pub fn with_capacities(module: &Module) -> Self {
        let counts_state = |side: &Expr| has_count(module, side) && !is_constant(module, side);

        let mut capacities = Vec::new();
        visit_reachable(module, statements(module), |expr| {
            if let ExprKind::Compare(_, left, right) | ExprKind::Equal(left, right) = &expr.kind
                && left.sort == Sort::Int
            {
                let sides = [(left, right), (right, left)].into_iter();
                capacities.extend(sides.filter(|(count, _)| counts_state(count)).map(|(_, other)| other));
            }
        });
        Self::including(module, capacities)
    }

    fn including<'m>(module: &'m Module, mut domains: Vec<&'m Expr>) -> Self {
        let mut arguments: BTreeMap<LocalId, Vec<&Expr>> = BTreeMap::new();
        let is_variable = |expr: &Expr| matches!(expr.kind, ExprKind::Variable(..));
        visit_reachable(module, statements(module), |expr| match &expr.kind {
            ExprKind::Range(..) => domains.push(expr),
            ExprKind::Function(binder, _) => domains.extend(&binder.domain),
            ExprKind::FunctionSet(domain, _) | ExprKind::Powerset(domain) => domains.push(domain),
            ExprKind::In(element, set) | ExprKind::SubsetEq(element, set) if is_variable(element) => {
                domains.push(set);
            }
            ExprKind::SetFilter(binder, _)
                if binder
                    .domain
                    .as_ref()
                    .is_some_and(|domain| matches!(domain.kind, ExprKind::Builtin(_))) =>
            {
                domains.push(expr);
            }
            ExprKind::Apply(operator, args, _) => {
                for (param, arg) in module.operators[*operator].params.iter().zip(args) {
                    arguments.entry(*param).or_default().push(arg);
                }
            }
            _ => {}
        });

        let mut sizing = Self::default();
        while !domains.is_empty() {
            visit_reachable(module, std::mem::take(&mut domains), |expr| match &expr.kind {
                ExprKind::Constant(id) => drop(sizing.constants.insert(*id)),
                ExprKind::Apply(id, ..) => drop(sizing.operators.insert(*id)),
                ExprKind::Field(whole, position) => {
                    if let Sort::Record(record) = whole.sort {
                        sizing.fields.insert((record, *position));
                    }
                }
                ExprKind::Local(param) => domains.extend(arguments.remove(param).unwrap_or_default()),
                _ => {}
            });
        }
        sizing
    }
}

/// Whether a length or a cardinality may be a part of a number. It is not if it only selects the last item of a
/// sequence, or an arm of `IF`, whose condition is a comparison of its own.
fn has_count(module: &Module, number: &Expr) -> bool {
    let mut pending = vec![number];
    let mut seen = BTreeSet::new();
    while let Some(part) = pending.pop() {
        match &part.kind {
            ExprKind::Len(_) | ExprKind::Cardinality(_) => return true,
            ExprKind::If(_, then, otherwise) => pending.extend([then, otherwise]),
            ExprKind::Index(sequence, position) if is_length_of(position, sequence) => pending.push(sequence),
            kind => {
                if let ExprKind::Apply(operator, ..) = kind
                    && seen.insert(operator)
                {
                    pending.push(&module.operators[*operator].body);
                }
                part.for_each_child(&mut |child| pending.push(child));
            }
        }
    }
    false
}

fn is_length_of(number: &Expr, sequence: &Expr) -> bool {
    matches!(&number.kind, ExprKind::Len(measured) if is_alpha_equivalent(measured, sequence))
}

/// The absolute values of the numbers that formulas depend on by name, in ascending order, each with a term for it:
/// `Missing` for `Missing == 9999`, and `-Unset` for `Unset == -9999`.
pub fn named_numbers<'m>(
    module: &'m Module,
    formulas: impl IntoIterator<Item = &'m Expr>,
) -> Vec<(i128, Expr)> {
    let mut found = BTreeMap::new();
    visit_reachable(module, formulas, |e| {
        let ExprKind::Apply(operator, args, _) = &e.kind else { return };
        let (literal, term) = match &module.operators[*operator].body.kind {
            ExprKind::Negate(inner) => {
                (&inner.kind, Expr::new(ExprKind::Negate(e.clone()), Sort::Int, e.span))
            }
            other => (other, e.clone()),
        };
        if let (ExprKind::Int(number), []) = (literal, &args[..]) {
            found.entry((*number, *operator)).or_insert(term);
        }
    });
    found.into_iter().map(|((number, _), name)| (number, name)).collect()
}
