//! The conjuncts of an invariant that a module has saved as definitions.

use lang::ast::{self, UnitKind};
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

/// The names of those definitions.
pub fn saved_conjuncts(root: &ast::Module) -> Vec<String> {
    definitions(root).map(|name| name.text.clone()).filter(|name| is_conjunct_name(name)).collect()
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
