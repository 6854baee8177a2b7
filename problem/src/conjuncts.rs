//! The conjuncts of an invariant that a module has saved as definitions.

pub mod fragment;

use lang::ast::{self, ExprKind, UnitKind};
use lang::source::Span;

/// The start of the names of conjuncts: `Conjunct1`, `Conjunct2` and so on. Such definitions of a module are always
/// judged.
pub const PREFIX: &str = "Conjunct";
/// The name of the source that holds the conjuncts of the caller.
pub const SOURCE: &str = "conjuncts";
/// Whether a module has definitions that are judged without being named.
pub fn has_saved_conjuncts(root: &ast::Module) -> bool {
    !saved_conjuncts(root).is_empty()
}

/// The names of those definitions. One that only names another definition of the module stands for that.
pub fn saved_conjuncts(root: &ast::Module) -> Vec<String> {
    let saved = root.units.iter().filter_map(|unit| {
        let UnitKind::Operator(definition) = &unit.kind else { return None };
        if !definition.params.is_empty() || !is_conjunct_name(&definition.name.text) {
            return None;
        }
        let named = if let ExprKind::Name(name) = &*definition.body.kind { Some(name) } else { None };
        let named = named.filter(|name| definitions(root).any(|it| it.text == name.text));
        Some(named.unwrap_or(&definition.name).text.clone())
    });
    Vec::from_iter(saved.collect::<indexmap::IndexSet<String>>())
}

/// The place of the name of one of them.
pub fn definition_span(root: &ast::Module, name: &str) -> Option<Span> {
    definitions(root).find(|it| it.text == name).map(|it| it.span)
}

/// Whether a name is that of a saved conjunct.
pub fn is_conjunct_name(name: &str) -> bool {
    name.strip_prefix(PREFIX).is_some_and(|number| number.parse::<u32>().is_ok())
}

/// The names of the definitions without parameters.
pub fn definitions(root: &ast::Module) -> impl Iterator<Item = &ast::Name> {
    root.units.iter().filter_map(|unit| {
        let UnitKind::Operator(definition) = &unit.kind else { return None };
        definition.params.is_empty().then_some(&definition.name)
    })
}
