//! Claims that do not stand in the module: those of the command line, and of a model checker's configuration beside
//! it. Most modules have no theorem, and such a configuration.
//!
//! Invariant: what a module states itself is never left out; a configuration makes claims only where it states nothing.

mod values;

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use lang::ast::UnitKind;
use lang::config::{self, Config};
use lang::diag::Diagnostic;
use lang::source::{FileId, SourceMap};
use lang::typed::Module;

use crate::load::Loaded;
use crate::words::listed;

/// The configuration beside a module.
#[derive(Clone, Debug)]
pub struct Beside {
    config: Config,
    /// Whether claims are made of such models as it has: then what it says of constants is assumed from the start.
    is_of_models: bool,
}

/// Adds theorems for the invariants that were named, or else for those of `Module.cfg` beside a module that states
/// no theorem.
pub(crate) fn add(file: &Path, loaded: &mut Loaded, invariants: &[String]) {
    let is_theorem = |kind: &UnitKind| matches!(kind, UnitKind::Theorem(_));
    let is_of_models = !invariants.is_empty() || !loaded.root.units.iter().any(|unit| is_theorem(&unit.kind));
    let path = file.with_extension("cfg");
    let mut config = Config::default();
    if let Ok(bytes) = fs::read(&path) {
        // A text that claims nothing is none of the module's.
        let mut other = SourceMap::default();
        let sources = if is_of_models { &mut loaded.sources } else { &mut other };
        let id = lang::read::read(sources, &path.display().to_string(), &bytes).value;
        config = config::parse(id, &sources.files[id].text).value;
        loaded.beside = Some(Beside { config: config.clone(), is_of_models });
    }
    if !is_of_models {
        return;
    }
    let mut named_alone = None;
    if !invariants.is_empty() {
        let text = format!("INVARIANTS {}", invariants.join(" "));
        let id = loaded.sources.add("--invariant", text.as_str());
        let named = config::parse(id, &text).value;
        named_alone = Some(Config { invariants: named.invariants.clone(), ..Config::default() });
        config = Config { invariants: named.invariants, properties: Vec::new(), ..config };
    }
    match config::theorems(&config, &loaded.root, &loaded.library) {
        Ok(theorems) => loaded.root.units.extend(theorems),
        // Nobody asked for what a configuration says, which may belong to another module.
        Err(problems) => {
            let alone = named_alone.map(|named| config::theorems(&named, &loaded.root, &loaded.library));
            match alone {
                Some(Err(problems)) => loaded.diagnostics.extend(problems),
                alone => {
                    loaded.diagnostics.extend(problems.into_iter().map(Diagnostic::warning));
                    loaded.root.units.extend(alone.and_then(Result::ok).unwrap_or_default());
                }
            }
        }
    }
}

/// Assumes of constants what a configuration says if claims are made of such models.
pub(crate) fn assume_values(module: &mut Module, beside: Option<&Beside>) {
    if let Some(beside) = beside.filter(|beside| beside.is_of_models) {
        values::assume(module, &beside.config);
    }
}

/// Makes claims ones about such models as the configuration has, if they were not.
pub(crate) fn assume_all(module: &mut Module, beside: &mut Beside) {
    if !std::mem::replace(&mut beside.is_of_models, true) {
        values::assume(module, &beside.config);
    }
}

/// The module with what the configuration beside it says of constants. Nothing if that is nothing, or assumed already.
pub(crate) fn with_values(module: &Module, beside: Option<&Beside>) -> Option<Module> {
    let beside = beside.filter(|beside| !beside.is_of_models)?;
    let mut assuming = module.clone();
    values::assume(&mut assuming, &beside.config);
    (assuming.facts.len() > module.facts.len()).then_some(assuming)
}

/// What the reader is to know of claims that do not stand in the module.
pub(crate) fn notes(
    root: &lang::ast::Module,
    library: &[lang::ast::Module],
    sources: &SourceMap,
) -> Vec<String> {
    let origins = origins(root, sources);
    if origins.is_empty() {
        return Vec::new();
    }
    let from = format!("what is claimed comes from {}", listed(&origins));
    std::iter::once(from).chain(replaced(root, library, sources)).collect()
}

/// What a configuration puts in the place of definitions, which the claims it makes are not about: a sentence for each.
fn replaced(root: &lang::ast::Module, library: &[lang::ast::Module], sources: &SourceMap) -> Vec<String> {
    let theorems = root.units.iter().filter(|unit| matches!(unit.kind, UnitKind::Theorem(_)));
    let files = theorems.map(|unit| unit.span.file).filter(|file| *file != root.span.file);
    let files: BTreeSet<FileId> = files.collect();
    let is_defined = |name: &str| {
        let units = std::iter::once(root).chain(library).flat_map(|module| &module.units);
        units.clone().any(|unit| matches!(&unit.kind, UnitKind::Operator(own) if own.name.text == name))
    };
    let mut notes = Vec::new();
    for file in files {
        let source = &sources.files[file];
        for config::Binding { name, to, .. } in config::parse(file, &source.text).value.bindings {
            let config::Replacement::Definition(by) = to else { continue };
            if is_defined(&name.text) {
                let (name, by) = (name.text, by.text);
                notes.push(format!(
                    "`{name}` is taken as the module defines it, and not as `{by}`, which `{}` puts in its place",
                    source.name
                ));
            }
        }
    }
    notes
}

/// Where the claims of a module come from, if not from itself: the names of the files.
fn origins(root: &lang::ast::Module, sources: &SourceMap) -> Vec<String> {
    let theorems = root.units.iter().filter(|unit| matches!(unit.kind, UnitKind::Theorem(_)));
    let elsewhere = theorems.filter(|unit| unit.span.file != root.span.file);
    let mut names: Vec<String> = elsewhere.map(|unit| sources.files[unit.span.file].name.clone()).collect();
    names.dedup();
    names
}
