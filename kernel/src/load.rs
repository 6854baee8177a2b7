//! Runs name resolution on the user's module together with the formulas of a certificate.
//!
//! A certificate adds only unnamed assumptions and new definitions, at the end of a module, so it cannot
//! change the meaning of the user's text.

use std::collections::BTreeMap;

use lang::ast::{self, UnitKind};
use lang::config::{Binding, Replacement};
use lang::diag::{Diagnostic, Severity};
use lang::parse::parse;
use lang::resolve::{Options, UnparsedNames, resolve, resolve_with};
use lang::resolved::{DefId, Level, Module};
use lang::source::{FileId, SourceMap, Span};

use crate::check::LoadError;

/// The user's parsed files.
#[derive(Clone, Debug)]
pub struct Source {
    /// The text of each file.
    pub sources: SourceMap,
    /// The main module.
    pub root: ast::Module,
    /// The modules that it extends or instantiates.
    pub library: Vec<ast::Module>,
    /// The constants and definitions that its TLC configuration replaces.
    pub bindings: Vec<Binding>,
    /// The name and span of each theorem that [`crate::proofs`] has proved from the same modules, without replacements.
    pub proved: Vec<(String, Span)>,
}

impl Source {
    /// Whether the replacements only give constant values to declared constants, for all of which a theorem holds.
    pub fn keeps_theorems(&self, module: &Module) -> bool {
        let units = || self.library.iter().chain([&self.root]).flat_map(|it| &it.units).map(|it| &it.kind);
        self.bindings.iter().all(|Binding { name, to, module: scope, .. }| {
            let is_declared = units().any(
                |it| matches!(it, UnitKind::Constants(all) if all.iter().any(|it| it.name.text == name.text)),
            );
            let is_defined = units().any(|it| match it {
                UnitKind::Operator(def) => def.name.text == name.text,
                UnitKind::Function(def) => def.name.text == name.text,
                _ => matches!(it, UnitKind::Module(_)),
            });
            let is_constant = match to {
                Replacement::Definition(by) => {
                    let mut defs = module.defs.iter().filter(|it| it.name == by.text).peekable();
                    defs.peek().is_some()
                        && defs.all(|it| it.body.level == Level::Constant && it.primed.is_empty())
                }
                Replacement::Value(_) | Replacement::Constant => true,
            };
            scope.is_none() && is_declared && !is_defined && is_constant
        })
    }
}

/// A resolved module with a certificate's formulas.
pub(crate) struct Loaded {
    pub(crate) module: Module,
    pub(crate) sources: SourceMap,
    /// The definition that holds each formula.
    pub(crate) formulas: BTreeMap<String, DefId>,
    /// The text of each added assumption, by the synthetic source file that holds it.
    pub(crate) assumptions: BTreeMap<FileId, String>,
    /// Whether a TLC configuration replaces constants or definitions of the module.
    pub(crate) has_overrides: bool,
    /// The files of the standard modules.
    pub(crate) standard_files: Vec<FileId>,
}

/// Resolves the module `name`. `assumptions` holds the added assumptions of every module, by its name.
pub(crate) fn load(
    source: &Source,
    name: &str,
    assumptions: &BTreeMap<String, Vec<String>>,
    formulas: &[String],
) -> Result<Loaded, LoadError> {
    let Source { mut sources, root, mut library, mut bindings, .. } = source.clone();
    if name != root.name.text {
        bindings.clear();
    }
    library.insert(0, root);
    let position = |name: &str| library.iter().position(|module| module.name.text == name);
    let missing = |name: &str| {
        LoadError::new(format!("the certificate is about a module `{name}`, which is not used here"))
    };
    let main = position(name).ok_or_else(|| missing(name))?;
    let mut additions = Vec::new();
    for (module, texts) in assumptions {
        let position = position(module).ok_or_else(|| missing(module))?;
        additions.extend(texts.iter().map(|text| (position, text, format!("ASSUME\n{text}"))));
    }
    let n_assumptions = additions.len();
    for (number, text) in formulas.iter().enumerate() {
        let lambda = text.strip_prefix("LAMBDA ").and_then(|rest| rest.split_once(':'));
        let (params, body) =
            lambda.map_or((String::new(), text.as_str()), |(names, body)| (format!("({names})"), body));
        additions.push((main, text, format!("CertificateFormula{number}{params} ==\n{body}")));
    }
    let (mut files, mut diagnostics) = (Vec::new(), Vec::new());
    for (index, (position, text, unit)) in additions.into_iter().enumerate() {
        let wrapped = format!("---- MODULE Certificate ----\n{unit}\n====\n");
        let file = sources.add("<certificate>", wrapped.as_str());
        let parsed = parse(file, &wrapped);
        files.push((file, text.clone()));
        diagnostics.extend(parsed.diagnostics);
        // A line break could end the module early, so that the report would show text that was not parsed.
        let units = if text.contains(['\n', '\r']) { &[] } else { &parsed.value.units[..] };
        match (units, index < n_assumptions) {
            ([unit @ ast::Unit { kind: UnitKind::Assume(ast::Assume { name: None, .. }), .. }], true)
            | ([unit @ ast::Unit { kind: UnitKind::Operator(_), .. }], false) => {
                library[position].units.push(unit.clone());
            }
            _ => {
                return Err(LoadError {
                    formulas: vec![text.clone()],
                    ..LoadError::new(format!("`{text}` is not one formula"))
                });
            }
        }
    }
    let root = library.remove(main);
    let options = Options { bindings: &bindings, ..Options::default() };
    let resolved = resolve_with(&root, &library, UnparsedNames::default(), &options);
    diagnostics.extend(resolved.diagnostics);
    diagnostics.retain(|it| it.severity == Severity::Error);
    if let Some(first) = diagnostics.first() {
        let is_wrong = |file: FileId| diagnostics.iter().any(|it: &Diagnostic| it.primary.span.file == file);
        let formulas: Vec<String> =
            files.into_iter().filter(|(file, _)| is_wrong(*file)).map(|(_, text)| text).collect();
        let context = formulas.first().map_or(String::new(), |text| format!(" in `{text}`"));
        return Err(LoadError { message: format!("{}{context}", first.message), formulas });
    }
    let module = resolved.value;
    let definition = |file: FileId| {
        let is_in_module =
            |id: &DefId| module.defs[*id].span.file == file && module.defs[*id].owner.is_none();
        module.defs.ids().rfind(is_in_module)
    };
    let formulas = files.split_off(n_assumptions).into_iter();
    let formulas = formulas.filter_map(|(file, text)| Some((text, definition(file)?))).collect();
    Ok(Loaded {
        module,
        sources,
        formulas,
        assumptions: files.into_iter().collect(),
        has_overrides: !bindings.is_empty(),
        standard_files: library.iter().filter(|it| it.standard).map(|it| it.span.file).collect(),
    })
}

/// Resolves [`crate::AXIOMS`].
pub(crate) fn axioms() -> Module {
    let mut sources = SourceMap::default();
    let mut parsed = |text: &str| parse(sources.add("<axioms>", text), text).value;
    let standard = [
        include_str!("../../stdlib/Naturals.pax"),
        include_str!("../../stdlib/Integers.pax"),
        include_str!("../../stdlib/Sequences.pax"),
        include_str!("../../stdlib/FiniteSets.pax"),
    ];
    let library = standard.map(|text| ast::Module { standard: true, ..parsed(text) });
    resolve(&parsed(crate::AXIOMS), &library, UnparsedNames::default()).value
}
