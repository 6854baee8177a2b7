//! Loads a standard module under a second name, where a user's module has taken the first.

use lang::ast::{Module, Name, UnitKind};
use lang::parse::parse;
use lang::source::SourceMap;

use crate::load::add_standard;
use crate::load::community::is_community_module;
use crate::stdlib;

/// The module of the pragmas, which has no definition that a theorem could mention.
pub(super) const PRAGMAS: &str = "TLAPS";

/// Adds a standard module under its second name, and returns its position. It refers to no module of the user's that
/// has theorems or stands for a community module.
pub(super) fn add_built_in(name: &str, sources: &mut SourceMap, library: &mut Vec<Module>) -> usize {
    let new_name = format!("{name}{}", Module::BUILT_IN_SUFFIX);
    if let Some(position) = library.iter().position(|known| known.name.text == new_name) {
        return position;
    }

    let text = stdlib::module(name).expect("the callers name standard modules");
    let mut module = parse(sources.add(crate::load::embedded_file_name(name), text), text).value;
    module.name.text = new_name;
    module.standard = true;

    for other in references_mut(&mut module) {
        let is_copied = |known: &Module| {
            known.name.text == other.text && !known.standard && crate::load::has_theorem(known)
        };
        if is_community_module(&other.text) || library.iter().any(is_copied) {
            add_built_in(&other.text, sources, library);
            other.text += Module::BUILT_IN_SUFFIX;
        } else {
            add_standard(&other.text, sources, library);
        }
    }

    library.push(module);
    library.len() - 1
}

/// Keeps the standard modules from referring to a user's module that only has the name of another.
///
/// No standard module that others refer to has a variable, so a module with variables is no copy of one. A copy of
/// the pragmas is avoided too, because the library's proofs would otherwise be checked again in each run.
pub(super) fn avoid_namesakes(sources: &mut SourceMap, library: &mut Vec<Module>) {
    let is_namesake = |module: &&Module| {
        let has_variables = module.units.iter().any(|unit| matches!(unit.kind, UnitKind::Variables(_)));
        !module.standard
            && stdlib::module(&module.name.text).is_some()
            && (has_variables || module.name.text == PRAGMAS)
    };
    let namesakes: Vec<String> =
        library.iter().filter(is_namesake).map(|module| module.name.text.clone()).collect();

    for name in namesakes {
        let mut is_needed = false;
        for module in library.iter_mut().filter(|module| module.standard) {
            for reference in references_mut(module).filter(|reference| reference.text == name) {
                reference.text += Module::BUILT_IN_SUFFIX;
                is_needed = true;
            }
        }
        if is_needed {
            add_built_in(&name, sources, library);
        }
    }
}

/// The names after `EXTENDS` and `INSTANCE` at the top level of a module.
fn references_mut(module: &mut Module) -> impl Iterator<Item = &mut Name> {
    let instances = module.units.iter_mut().filter_map(|unit| {
        if let UnitKind::Instance(instance) = &mut unit.kind { Some(&mut instance.module) } else { None }
    });
    module.extends.iter_mut().chain(instances)
}
