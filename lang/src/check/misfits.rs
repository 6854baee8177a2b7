//! Finds the values to which unification has given the sort of other values that they are only mixed with, as
//! `Nil` is in `Nat \cup {Nil}`. Such a module needs the union sort, which holds all values, although
//! unification succeeds.
//!
//! Both readings are sound, so this only decides how much is proved, and under which assumptions.
//!
//! A *misfit* is such a value. An *outline* is the structure of the value that the TLC configuration gives to
//! a constant; in it, an *atom* is a model value.

use std::collections::BTreeSet;

use super::infer::Infer;
use super::unify::{Node, SortVar, Store};
use crate::ids::Id;
use crate::resolved::{Expr, ExprKind, Module, Outline};
use crate::typed::{BuiltinSet, FactKind, ImplicitAssumption, ImplicitAssumptionKind};

/// Whether a model value, or a `CHOOSE v : v \notin S`, has a sort that it need not belong to. `reached`
/// marks the definitions that the assumptions and theorems at the positions `kept` depend on.
pub(super) fn has_misfit(infer: &Infer<'_>, kept: &[usize], reached: &[bool]) -> bool {
    let (module, store) = (infer.module, &infer.store);
    let bodies =
        module.defs.iter_enumerated().filter(|(def, _)| reached[def.index()]).map(|(_, def)| &def.body);
    let mut formulas = bodies.chain(kept.iter().map(|position| &module.facts[*position].statement));
    // A module that only compares strings cannot tell them from model values.
    let may_be_strings = !module.outlines.is_empty() && !formulas.any(mentions_all_strings);
    infer.chosen_outside.iter().any(|sort| !is_plain(store, *sort))
        || infer.updates.iter().any(|(record, field)| replaces_model_value(infer, *record, field))
        || module
            .outlines
            .iter()
            .any(|(id, outline)| !fits(store, outline, infer.constants[id.index()].1, may_be_strings))
}

/// Whether an updated field holds a model value in one shape (variant) of a record sort, and a value of
/// another sort in another.
fn replaces_model_value(infer: &Infer<'_>, record: SortVar, field: &str) -> bool {
    let store = &infer.store;
    let Node::Record(class) = *store.node(record) else { return false };
    let versions = store.versions(class, field, &[]);
    let mut atoms = infer.module.outlines.iter().filter(|(_, outline)| **outline == Outline::Atom);
    versions.iter().any(|(sort, _)| !store.same(*sort, versions[0].0))
        && atoms
            .any(|(id, _)| versions.iter().any(|(sort, _)| store.same(*sort, infer.constants[id.index()].1)))
}

fn mentions_all_strings(expr: &Expr) -> bool {
    let mut found = matches!(expr.kind, ExprKind::Builtin(BuiltinSet::String));
    expr.kind.for_each_child(|child| found = found || mentions_all_strings(child));
    found
}

/// Whether a sort may be taken to contain all values.
fn is_plain(store: &Store, sort: SortVar) -> bool {
    let node = store.node(sort);
    matches!(node, Node::Free | Node::Error)
        || matches!(node, Node::Set(element) if is_plain(store, *element))
}

/// Whether a configured value belongs to a sort.
fn fits(store: &Store, outline: &Outline, sort: SortVar, may_be_strings: bool) -> bool {
    let part_fits = |outline: &Outline, sort: &SortVar| fits(store, outline, *sort, false);
    match (outline, store.node(sort)) {
        (Outline::Atom, Node::Str) => may_be_strings,
        (Outline::Atom, _) => is_plain(store, sort),
        (_, Node::Free | Node::Error)
        | (Outline::Bool, Node::Bool)
        | (Outline::Int, Node::Int)
        | (Outline::Str, Node::Str) => true,
        (Outline::Set(members), Node::Set(element)) => {
            members.iter().all(|member| fits(store, member, *element, may_be_strings))
        }
        (Outline::Function(arguments, values), Node::Function(from, to)) => {
            arguments.iter().all(|it| part_fits(it, from)) && values.iter().all(|it| part_fits(it, to))
        }
        (Outline::Tuple(parts), Node::Function(_, to)) => parts.iter().all(|part| part_fits(part, to)),
        (Outline::Tuple(parts), Node::Tuple(sorts)) => {
            parts.len() == sorts.len() && parts.iter().zip(sorts).all(|(part, sort)| part_fits(part, sort))
        }
        (Outline::Record(fields), Node::Function(_, to)) => fields.iter().all(|(_, it)| part_fits(it, to)),
        (Outline::Record(fields), Node::Record(class)) => fields.iter().all(|(name, field)| {
            let versions = store.versions(*class, name, &[]);
            versions.is_empty() || versions.iter().any(|(sort, _)| part_fits(field, sort))
        }),
        _ => false,
    }
}

/// The constants whose assumed sort is likely not meant: it has only two values, or an assumption excludes
/// the constant from a set of that sort.
pub(super) fn doubtful_assumptions(
    infer: &Infer<'_>,
    assumptions: &[ImplicitAssumption],
) -> BTreeSet<String> {
    let module = infer.module;
    let mut doubtful = BTreeSet::new();
    for fact in module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem) {
        collect_excluded(module, &fact.statement, &mut doubtful);
    }
    let constants = module.constants.iter().zip(&infer.constants);
    let booleans = constants.filter(|(_, (_, sort))| has_boolean_part(&infer.store, *sort));
    doubtful.extend(booleans.map(|(constant, _)| constant.name.text.clone()));
    doubtful.retain(|name| {
        assumptions.iter().any(|it| it.about == ImplicitAssumptionKind::Constant && it.name == *name)
    });
    doubtful
}

/// Collects each constant `c` of a conjunct `c \notin S`.
fn collect_excluded(module: &Module, formula: &Expr, names: &mut BTreeSet<String>) {
    if let ExprKind::And(items) = &formula.kind {
        for item in items {
            collect_excluded(module, item, names);
        }
    } else if let ExprKind::Not(inner) = &formula.kind
        && let ExprKind::In(element, _) = &inner.kind
        && let ExprKind::Constant(id, _) = element.kind
    {
        names.insert(module.constants[id].name.text.clone());
    }
}

/// Whether a sort is Boolean, or a set, function or tuple with a Boolean part.
fn has_boolean_part(store: &Store, sort: SortVar) -> bool {
    match store.node(sort) {
        Node::Bool => true,
        Node::Set(element) => has_boolean_part(store, *element),
        Node::Function(from, to) => has_boolean_part(store, *from) || has_boolean_part(store, *to),
        Node::Tuple(parts) | Node::Literal(parts) => parts.iter().any(|part| has_boolean_part(store, *part)),
        Node::Link(_)
        | Node::Free
        | Node::Error
        | Node::Int
        | Node::Str
        | Node::Uninterpreted(_)
        | Node::Record(_)
        | Node::Union => false,
    }
}
