//! Executable replacements for some operators of the standard modules.
//!
//! The standard modules define some operators for proofs, in ways that take exponential or infinite time to
//! evaluate, or fold in another order than TLC. The files in `overrides/` redefine them.

mod json;
mod native;

use lang::ast::{Module, Unit, UnitKind};
use lang::source::{FileId, SourceMap};

pub use self::json::to_json;
pub(crate) use self::native::Native;

const OVERRIDES: [(&str, &str); 9] = [
    ("BagsExt", include_str!("../overrides/BagsExt.tla")),
    ("DyadicRationals", include_str!("../overrides/DyadicRationals.tla")),
    ("Graphs", include_str!("../overrides/Graphs.tla")),
    ("UndirectedGraphs", include_str!("../overrides/UndirectedGraphs.tla")),
    ("TLC", include_str!("../overrides/TLC.tla")),
    ("Functions", include_str!("../overrides/Functions.tla")),
    ("FiniteSetsExt", include_str!("../overrides/FiniteSetsExt.tla")),
    ("Sequences", include_str!("../overrides/Sequences.tla")),
    ("SequencesExt", include_str!("../overrides/SequencesExt.tla")),
];

/// Replaces definitions in the standard modules of a library, and adds local ones. Returns the files of all standard definitions.
pub fn override_standard_modules(library: &mut [Module], sources: &mut SourceMap) -> Vec<FileId> {
    let mut files = Vec::new();
    for module in library.iter_mut().filter(|module| module.standard) {
        files.push(module.span.file);
        let Some((name, text)) = OVERRIDES.iter().find(|(name, _)| *name == module.standard_name()) else {
            continue;
        };
        let path = format!("stdlib/overrides/{name}.tla");
        let known = sources.files.iter_enumerated().find(|(_, file)| file.name == path).map(|(id, _)| id);
        let file = known.unwrap_or_else(|| sources.add(path, *text));
        files.push(file);
        // A new definition goes before the replaced ones that follow it.
        let mut first_user = module.units.len();
        for new in lang::parse::parse(file, text).value.units.into_iter().rev() {
            match module.units.iter().position(|old| defined_name(old) == defined_name(&new)) {
                Some(position) => (module.units[position], first_user) = (new, first_user.min(position)),
                None => module.units.insert(first_user, new),
            }
        }
    }
    files
}

fn defined_name(unit: &Unit) -> Option<&str> {
    if let UnitKind::Operator(def) = &unit.kind { Some(&def.name.text) } else { None }
}
