//! Proposes bounds for terms that grow from step to step, so that they can serve as ranking functions: a finite
//! constant superset for a set, and a range for a number.
//!
//! The bound comes from a type invariant, or is built to contain the sampled members. A *scope* is a list of
//! variables that range over constant sets, and a *frame* is an instance with values for the Skolem constants
//! (see `graph.rs`).
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms have bounds")]

use std::collections::BTreeSet;

use eval::value::Value;
use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{BuiltinSet, Expr, ExprKind as K, Time};
use vcgen::expr;
use vcgen::program::Program;

use crate::graph::Scope;
use crate::mining::is_constant;

/// Sampled values, each with its frame.
pub(crate) type Seen = BTreeSet<(usize, Value)>;

/// The bound of a set that its definition or a type invariant states.
pub(crate) fn stated(program: &Program, invariants: &[Expr], set: &Expr) -> Option<Expr> {
    if let K::SetFilter(binder, _) = &unfolded(program, set).kind
        && let Some(domain) = binder.domain.as_ref().filter(|domain| is_constant(program, domain))
    {
        return Some(domain.clone());
    }
    let K::Powerset(bound) = &type_of(program, invariants, set)?.kind else { return None };
    Some(bound.clone()).filter(|bound| is_constant(program, bound) && !is_endless(program, bound))
}

/// Whether a set is built from an infinite one in a way that usually makes it infinite too.
fn is_endless(program: &Program, set: &Expr) -> bool {
    match &unfolded(program, set).kind {
        K::Builtin(builtin) => *builtin != BuiltinSet::Boolean,
        K::SequenceSet(_) => true,
        K::Powerset(base) | K::FunctionSet(_, base) => is_endless(program, base),
        K::Union(left, right) => is_endless(program, left) || is_endless(program, right),
        K::Product(factors) | K::RecordSet(_, _, factors) => factors.iter().any(|it| is_endless(program, it)),
        _ => false,
    }
}

/// The ends of the range that a type invariant states for a number. They may depend on the state.
pub(crate) fn range(program: &Program, invariants: &[Expr], number: &Expr) -> Option<[Expr; 2]> {
    let set = type_of(program, invariants, Some(number).filter(|it| it.sort == Sort::Int)?)?;
    let K::Range(low, high) = &set.kind else { return None };
    Some([low.clone(), high.clone()])
}

/// A set that contains a term, according to the invariants.
fn type_of(program: &Program, invariants: &[Expr], term: &Expr) -> Option<Expr> {
    if let K::Index(function, _) = &term.kind {
        let K::FunctionSet(_, range) = &type_of(program, invariants, function)?.kind else { return None };
        return Some(unfolded(program, range));
    }
    let is_usable = |set: &Expr| term.sort == Sort::Int || is_constant(program, set);
    invariants.iter().find_map(|invariant| match &unfolded(program, invariant).kind {
        K::And(conjuncts) => type_of(program, conjuncts, term),
        K::In(element, set) if is_alpha_equivalent(element, term) && is_usable(set) => {
            Some(unfolded(program, set))
        }
        K::SubsetEq(subset, set) if is_alpha_equivalent(subset, term) && is_constant(program, set) => {
            Some(Expr::new(K::Powerset(set.clone()), Sort::Set(set.sort.clone().into()), set.span))
        }
        _ => None,
    })
}

fn unfolded(program: &Program, term: &Expr) -> Expr {
    match &term.kind {
        K::Apply(operator, arguments, Time::Now) if !program.is_recursive(*operator) => {
            unfolded(program, &program.unfold(*operator, arguments, Time::Now))
        }
        _ => term.clone(),
    }
}

/// Builds bounds from the domains of scopes.
pub(crate) struct Enclosure<'a> {
    pub(crate) program: &'a Program,
    pub(crate) scopes: &'a [Scope],
    /// The set that is to be bounded.
    pub(crate) set: &'a Expr,
}

impl Enclosure<'_> {
    /// A set that contains the sampled values of a sort.
    pub(crate) fn of(&self, sort: &Sort, seen: &Seen) -> Option<Expr> {
        let make = |kind| Expr::new(kind, Sort::Set(sort.clone().into()), self.set.span);
        if let Some(domain) = self.scopes.iter().find_map(|scope| covering_domain(scope, sort, seen)) {
            return Some(domain);
        }
        let parts = |select: &dyn Fn(&Value) -> Vec<Value>| -> Seen {
            seen.iter()
                .flat_map(|(frame, value)| select(value).into_iter().map(|part| (*frame, part)))
                .collect()
        };
        match sort {
            Sort::Bool => Some(make(K::Builtin(BuiltinSet::Boolean))),
            Sort::Str | Sort::Int => {
                let values: BTreeSet<&Value> = seen.iter().map(|(_, value)| value).collect();
                let literal = |value: &Value| match value {
                    Value::Str(text) => Some(Expr::new(K::Str(text.clone()), Sort::Str, self.set.span)),
                    Value::Int(number @ -1..=1) => {
                        Some(Expr::new(K::Int((*number).into()), Sort::Int, self.set.span))
                    }
                    _ => None,
                };
                Some(make(K::SetEnum(values.into_iter().map(literal).collect::<Option<_>>()?)))
            }
            Sort::Set(element) => {
                let members =
                    parts(&|value| if let Value::Set(items) = value { items.to_vec() } else { Vec::new() });
                Some(make(K::Powerset(self.of(element, &members)?)))
            }
            Sort::Tuple(sorts) => {
                let factor = |(at, sort): (usize, &Sort)| {
                    let select = |it: &Value| {
                        if let Value::Tuple(items) = it { vec![items[at].clone()] } else { Vec::new() }
                    };
                    self.of(sort, &parts(&select))
                };
                Some(make(K::Product(sorts.iter().enumerate().map(factor).collect::<Option<_>>()?)))
            }
            Sort::Record(id) if !self.program.module.sorts.is_union(sort) => {
                let record = &self.program.module.sorts.records[*id];
                let shape_of =
                    |it: &Value| if let Value::Record(_, shape, _) = it { Some(*shape) } else { None };
                let shapes: BTreeSet<usize> = seen.iter().filter_map(|(_, value)| shape_of(value)).collect();
                let of_shape = |shape: usize| {
                    let field = |(at, field): (usize, &usize)| {
                        let select = |it: &Value| match it {
                            Value::Record(_, own, items) if *own == shape => vec![items[at].clone()],
                            _ => Vec::new(),
                        };
                        self.of(&record.fields[*field].sort, &parts(&select))
                    };
                    let fields = record.shapes[shape].iter().enumerate().map(field).collect::<Option<_>>()?;
                    Some(make(K::RecordSet(*id, shape, fields)))
                };
                let sets: Vec<Expr> = shapes.into_iter().map(of_shape).collect::<Option<_>>()?;
                sets.into_iter().reduce(|left, right| make(K::Union(left, right)))
            }
            Sort::Uninterpreted(_) | Sort::Function(..) | Sort::Record(_) => None,
        }
    }
}

/// The domain of a scope with one variable, if it is finite and contains the values.
fn covering_domain(scope: &Scope, sort: &Sort, seen: &Seen) -> Option<Expr> {
    let [binder] = scope.binders.as_slice() else { return None };
    let domain = binder.domain.clone().filter(|it| it.sort == Sort::Set(sort.clone().into()))?;
    let contains =
        |(frame, value): &(usize, Value)| scope.assignments[*frame].iter().any(|it| it[0].1 == *value);
    (scope.is_finite && expr::free_locals(&domain).is_empty() && seen.iter().all(contains)).then_some(domain)
}
