//! Gives the theorems of a library the proofs that stand in another module.
//!
//! A library for TLAPS states its theorems in `X`, and states them again with proofs in `X_proofs`. A local copy of a
//! standard library has its proofs in the built-in module. For each such theorem `T`, the module `X` gets
//!
//! ```text
//! LOCAL X_linked == INSTANCE X_proofs
//! THEOREM T == ...  BY X_linked!T
//! ```
//!
//! Sound: that is an ordinary proof, which the kernel checks. So the statements need not be compared here, and an
//! assumption that only the other module has becomes a goal.

use std::collections::BTreeSet;

use lang::ast::{Module, ProofKind, Theorem, Unit, UnitKind};
use lang::diag::{Code, Diagnostic, Severity};
use lang::resolve::resolve;

use crate::load::built_in::{PRAGMAS, add_built_in, avoid_namesakes};
use crate::load::{LoadedModule, load_external_module};
use crate::stdlib;
use crate::texts::SourceProvider;

/// The end of the name of a module with the proofs of another.
const PROOFS_SUFFIX: &str = "_proofs";

/// Links each of the user's modules with the module that has its proofs, if there is one.
pub fn link_proofs(loaded: &mut LoadedModule, texts: &dyn SourceProvider) {
    let modules = loaded.library.iter().chain([&loaded.root]);
    let candidates = modules.filter(|module| !module.standard && open_theorems(module).next().is_some());
    let names: Vec<String> = candidates.map(|module| module.name.text.clone()).collect();

    for name in names {
        let of_proofs = format!("{name}{PROOFS_SUFFIX}");
        let has_file = matches!(texts.read(&of_proofs), Ok(Some(_)));
        let is_copy = stdlib::module(&name).is_some() && name != loaded.root.name.text;
        if !(has_file || is_copy) || first_error(loaded).is_some() {
            continue;
        }

        let mut linked = loaded.clone();
        let source = if is_copy {
            let position = add_built_in(&name, &mut linked.sources, &mut linked.library);
            linked.library[position].name.text.clone()
        } else {
            of_proofs
        };
        // A module that extends the statements proves them under other names, and is a root of its own.
        if load_with_references(&mut linked, &source, texts).contains(&name)
            || !cite_theorems(&mut linked, &name, &source)
        {
            continue;
        }
        match first_error(&linked) {
            None => *loaded = linked,
            Some(error) => {
                loaded.diagnostics.push(unused_proofs_warning(module_named(loaded, &name), &source, &error));
            }
        }
    }
}

/// The named theorems of a module that have no proof of their own.
fn open_theorems(module: &Module) -> impl Iterator<Item = &str> {
    let theorems = module.units.iter().filter_map(theorem_of).filter(|theorem| is_open(theorem));
    theorems.filter_map(|theorem| Some(theorem.name.as_ref()?.text.as_str()))
}

fn is_open(theorem: &Theorem) -> bool {
    matches!(theorem.proof.kind, ProofKind::None | ProofKind::Omitted | ProofKind::Obvious)
}

fn theorem_of(unit: &Unit) -> Option<&Theorem> {
    if let UnitKind::Theorem(theorem) = &unit.kind { Some(theorem) } else { None }
}

fn module_named<'l>(loaded: &'l LoadedModule, name: &str) -> &'l Module {
    loaded.library.iter().find(|module| module.name.text == name).unwrap_or(&loaded.root)
}

/// Adds a module and those that it refers to, and returns the names of them all.
fn load_with_references(
    loaded: &mut LoadedModule,
    name: &str,
    texts: &dyn SourceProvider,
) -> BTreeSet<String> {
    let mut reached = BTreeSet::new();
    let mut pending = vec![name.to_owned()];
    while let Some(name) = pending.pop() {
        if !reached.insert(name.clone()) {
            continue;
        }
        if module_named(loaded, &name).name.text != name {
            let Some(found) = load_external_module(&mut loaded.sources, &name, texts, true) else { continue };
            loaded.diagnostics.extend(found.diagnostics);
            loaded.library.push(found.value);
        }
        pending.extend(module_named(loaded, &name).referenced_modules());
    }
    avoid_namesakes(&mut loaded.sources, &mut loaded.library);
    reached
}

/// Gives each open theorem of a module a proof from its namesake in the source. Returns whether there is any.
fn cite_theorems(loaded: &mut LoadedModule, name: &str, source: &str) -> bool {
    let of_source = module_named(loaded, source);
    let is_available = |unit: &&Unit| {
        !unit.local
            && theorem_of(unit).is_some_and(|theorem| {
                of_source.standard || !matches!(theorem.proof.kind, ProofKind::None | ProofKind::Omitted)
            })
    };
    let available: BTreeSet<String> = of_source
        .units
        .iter()
        .filter(is_available)
        .filter_map(theorem_of)
        .filter_map(|theorem| Some(theorem.name.as_ref()?.text.clone()))
        .collect();

    // The instance needs all constants and variables, so it comes after them.
    let units = &module_named(loaded, name).units;
    let is_declaration = |unit: &Unit| matches!(unit.kind, UnitKind::Constants(_) | UnitKind::Variables(_));
    let start = units.iter().rposition(is_declaration).map_or(0, |position| position + 1);
    let wanted_name = |position: usize| {
        let name = theorem_of(&units[position]).filter(|theorem| is_open(theorem))?.name.as_ref()?;
        available.contains(&name.text).then(|| (position, name.text.clone()))
    };
    let wanted: Vec<(usize, String)> = (start..units.len()).filter_map(wanted_name).collect();
    let Some(&(first, _)) = wanted.first() else { return false };

    // `AutoUSE` expands the definitions, of which the instance has its own copies.
    let position = add_built_in(PRAGMAS, &mut loaded.sources, &mut loaded.library);
    let pragmas = loaded.library[position].name.text.clone();
    let proofs = wanted
        .iter()
        .map(|(_, theorem)| format!("THEOREM TRUE BY {name}_linked!{theorem}, {name}_pragmas!AutoUSE\n"));
    let text = format!(
        "LOCAL {name}_linked == INSTANCE {source}\nLOCAL {name}_pragmas == INSTANCE {pragmas}\n{}",
        proofs.collect::<String>()
    );
    let origin = format!("the link of {name} with {source}");
    let generated =
        lang::parse::parse_declarations(&mut loaded.sources, &origin, "Links", text.trim_end()).value;
    let (theorems, instances): (Vec<Unit>, Vec<Unit>) =
        generated.units.into_iter().partition(|unit| theorem_of(unit).is_some());

    let module =
        loaded.library.iter_mut().find(|module| module.name.text == name).unwrap_or(&mut loaded.root);
    for ((position, _), citing) in wanted.iter().zip(theorems) {
        if let (UnitKind::Theorem(theorem), UnitKind::Theorem(citing)) =
            (&mut module.units[*position].kind, citing.kind)
        {
            theorem.proof = citing.proof;
        }
    }
    module.units.splice(first..first, instances);
    true
}

fn first_error(loaded: &LoadedModule) -> Option<Diagnostic> {
    let resolved = resolve(&loaded.root, &loaded.library, loaded.lost.clone());
    loaded
        .diagnostics
        .iter()
        .chain(&resolved.diagnostics)
        .find(|found| found.severity == Severity::Error)
        .cloned()
}

fn unused_proofs_warning(module: &Module, source: &str, error: &Diagnostic) -> Diagnostic {
    let message = format!("the proofs in `{source}` are not used: {}", error.message);
    Diagnostic::error(Code("unused-proofs"), message, module.name.span, "its theorems have proofs there")
        .help(format!("check that module with `paxprove check {source}.tla`"))
        .warning()
}
