//! Helpers that inspect and build typed expressions.

use std::collections::BTreeSet;

use eval::substitute::substitute;
use lang::ids::Id;
use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind as K, LocalId, Module, Time, VariableId};
use vcgen::expr::visit_reachable;

/// Builds a reference to a bound variable.
pub(crate) fn local_expr(module: &Module, local: LocalId) -> Expr {
    let symbol = &module.locals[local];
    Expr::new(K::Local(local), symbol.sort.clone(), symbol.span)
}

/// Builds a Boolean expression with the span of `near`.
pub(crate) fn formula(kind: K, near: &Expr) -> Expr {
    Expr::new(kind, Sort::Bool, near.span)
}

/// Builds an access to a record field or tuple component.
pub(crate) fn project(module: &Module, whole: &Expr, at: usize) -> Expr {
    let make = if matches!(whole.sort, Sort::Tuple(_)) { K::Component } else { K::Field };
    Expr::new(make(whole.clone(), at), part_sorts(module, &whole.sort).swap_remove(at), whole.span)
}

/// The sorts of the fields of a record sort or the components of a tuple sort.
pub(crate) fn part_sorts(module: &Module, sort: &Sort) -> Vec<Sort> {
    match sort {
        Sort::Tuple(parts) => parts.to_vec(),
        Sort::Record(id) => module.sorts.records[*id].fields.iter().map(|field| field.sort.clone()).collect(),
        Sort::Bool | Sort::Int | Sort::Str | Sort::Uninterpreted(_) | Sort::Set(_) | Sort::Function(..) => {
            Vec::new()
        }
    }
}

/// Whether a sort is atomic and not Boolean.
pub(crate) fn is_scalar(sort: &Sort) -> bool {
    matches!(sort, Sort::Int | Sort::Str | Sort::Uninterpreted(_))
}

/// Unfolds a call to a nonrecursive operator. Any other expression is returned unchanged.
pub(crate) fn unfold_call(module: &Module, e: &Expr) -> Expr {
    let K::Apply(id, args, Time::Now) = &e.kind else { return e.clone() };
    let operator = &module.operators[*id];
    if operator.recursive {
        return e.clone();
    }
    substitute(&operator.body, &operator.params.iter().copied().zip(args.iter().cloned()).collect())
}

/// Whether an expression is a string, a number, or a scalar constant or definition without arguments.
pub(crate) fn is_literal(e: &Expr) -> bool {
    let is_name = matches!(&e.kind, K::Apply(_, args, _) if args.is_empty());
    is_scalar(&e.sort) && (is_name || matches!(e.kind, K::Str(_) | K::Int(_) | K::Constant(_)))
}

/// For `CHOOSE n \in Nat : P` or the like, the set variables that `P` reads: the number is usually fresh for them,
/// and exists only if they are finite.
pub(crate) fn fresh_for(module: &Module, e: &Expr) -> BTreeSet<VariableId> {
    let mut sets = BTreeSet::new();
    if let K::Choose(Binder { domain: Some(domain), .. }, condition) = &e.kind
        && e.sort == Sort::Int
        && matches!(unfold_call(module, domain).kind, K::Builtin(_))
    {
        visit_reachable(module, [condition], |part| {
            if let (K::Variable(id, _), Sort::Set(_)) = (&part.kind, &part.sort) {
                sets.insert(*id);
            }
        });
    }
    sets
}

/// Whether an operator name is a plain identifier: not a symbol, and not qualified by a `LET` or an instance.
pub fn is_plain_name(name: &str) -> bool {
    name.chars().all(|c| c.is_alphanumeric() || c == '_')
}

/// A bit set that has a bit for each of these variables. Distant variables may share a bit.
pub(crate) fn variable_mask(variables: impl IntoIterator<Item = VariableId>) -> u64 {
    variables.into_iter().fold(0, |mask, variable| mask | 1 << (variable.index() % 64))
}

/// The names of a module's constants, variables, operators and facts.
pub(crate) fn global_names(module: &Module) -> BTreeSet<String> {
    let symbols = module.constants.iter().chain(&module.variables).map(|symbol| &symbol.name);
    let operators = module.operators.iter().map(|operator| &operator.name);
    symbols.chain(operators).chain(module.facts.iter().map(|fact| &fact.name)).cloned().collect()
}

/// A name that is not taken yet, with a number appended if necessary. It is then taken.
pub fn fresh_name(taken: &mut BTreeSet<String>, name: &str) -> String {
    let numbered = (2..).map(|number| format!("{name}{number}"));
    let unused = std::iter::once(name.to_owned()).chain(numbered).find(|name| !taken.contains(name));
    let unused = unused.unwrap_or_else(|| name.to_owned());
    taken.insert(unused.clone());
    unused
}

/// The names that a new definition must avoid.
pub fn used_names(module: &Module) -> BTreeSet<String> {
    global_names(module).into_iter().chain(module.locals.iter().map(|local| local.name.clone())).collect()
}

/// Whether the type of a set does not show that it is finite, even if the constant sets are.
pub(crate) fn may_be_infinite(module: &Module, set: &Sort) -> bool {
    matches!(set, Sort::Set(of) if matches!(**of, Sort::Int | Sort::Record(_) | Sort::Tuple(_)) && !module.sorts.is_union(of))
}
