//! Runs name resolution on the user's module together with the formulas of a certificate.
//!
//! A certificate adds only unnamed assumptions and new definitions, at the end of a module, so it cannot
//! change the meaning of the user's text. Nor can that text change the meaning of an added assumption: there, `Nat` and
//! the other built-in operators have their standard meaning. Any other formula is proved before it is used, so it is
//! read in the module's own scope.

use lang::resolved::Fact;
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
    /// For some modules, the name and span of each theorem that [`crate::proofs`] has proved with that module as the
    /// root, without replacements.
    pub proved: BTreeMap<String, Vec<(String, Span)>>,
}

impl Source {
    /// Whether a fact of a module has been [`proved`](Self::proved).
    pub fn has_written_proof(&self, module: &Module, fact: &Fact) -> bool {
        self.proved.get(&module.name).is_some_and(|all| all.contains(&(fact.name.clone(), fact.span)))
    }

    /// Whether every theorem of the module as it is written holds under the replacements.
    ///
    /// - Side conditions, for each replacement:
    ///   1. It replaces a declared constant, and no definition of that name, in all modules alike.
    ///   2. What it puts there is a constant value.
    /// - Why it is sound: a theorem holds for all meanings of the declared constants that satisfy the assumptions.
    pub fn keeps_theorems(&self, module: &Module) -> bool {
        self.bindings.iter().all(|binding| {
            binding.module.is_none()
                && self.is_only_declared(&binding.name.text)
                && is_constant_replacement(&binding.to, module)
        })
    }

    /// Side condition 1. A nested module is not searched, so it counts as a definition of every name.
    fn is_only_declared(&self, name: &str) -> bool {
        let mut is_declared = false;
        for unit in self.library.iter().chain([&self.root]).flat_map(|module| &module.units) {
            match &unit.kind {
                UnitKind::Constants(constants) => {
                    is_declared |= constants.iter().any(|constant| constant.name.text == name);
                }
                UnitKind::Operator(def) if def.name.text == name => return false,
                UnitKind::Function(def) if def.name.text == name => return false,
                UnitKind::Module(_) => return false,
                _ => {}
            }
        }
        is_declared
    }
}

/// Side condition 2 of [`Source::keeps_theorems`].
fn is_constant_replacement(replacement: &Replacement, module: &Module) -> bool {
    let Replacement::Definition(by) = replacement else { return true };
    let mut namesakes = module.defs.iter().filter(|def| def.name == by.text).peekable();
    // An operator with parameters could prime them, or draw another value at each call.
    namesakes.peek().is_some()
        && namesakes.all(|def| def.body.level == Level::Constant && def.params.is_empty())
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
    let mut extension = Extension::new(source);
    let main = extension.position(name)?;

    let mut assumption_files = BTreeMap::new();
    for (module, texts) in assumptions {
        let position = extension.position(module)?;
        for text in texts {
            assumption_files.insert(extension.add_assumption(position, text)?, text.clone());
        }
    }
    let mut formula_files = BTreeMap::new();
    for (number, text) in formulas.iter().enumerate() {
        formula_files.insert(extension.add_definition(main, number, text)?, text.clone());
    }

    // The configuration belongs to the root module, and says nothing about one that this instantiates.
    let bindings: &[Binding] = if name == source.root.name.text { &source.bindings } else { &[] };
    let generated_files: Vec<FileId> = assumption_files.keys().copied().collect();
    let options = Options { bindings, generated_files: &generated_files, ..Options::default() };

    let Extension { sources, modules: mut library, mut diagnostics } = extension;
    let root = library.remove(main);
    let resolved = resolve_with(&root, &library, UnparsedNames::default(), &options);
    diagnostics.extend(resolved.diagnostics);
    reject_errors(&diagnostics, assumption_files.iter().chain(&formula_files))?;

    let module = resolved.value;
    let mut formulas = BTreeMap::new();
    for (file, text) in formula_files {
        // The `LET` definitions of a formula are in its file too.
        let is_whole = |id: &DefId| module.defs[*id].span.file == file && module.defs[*id].owner.is_none();
        if let Some(id) = module.defs.ids().rfind(is_whole) {
            formulas.insert(text, id);
        }
    }
    Ok(Loaded {
        module,
        sources,
        formulas,
        assumptions: assumption_files,
        has_overrides: !bindings.is_empty(),
        standard_files: library
            .iter()
            .filter(|module| module.standard)
            .map(|module| module.span.file)
            .collect(),
    })
}

/// The user's modules, while the formulas of a certificate are added to them.
struct Extension {
    sources: SourceMap,
    /// The root module comes first.
    modules: Vec<ast::Module>,
    /// The diagnostics of parsing the formulas.
    diagnostics: Vec<Diagnostic>,
}

impl Extension {
    fn new(source: &Source) -> Self {
        let modules = [&source.root].into_iter().chain(&source.library).cloned().collect();
        Self { sources: source.sources.clone(), modules, diagnostics: Vec::new() }
    }

    fn position(&self, name: &str) -> Result<usize, LoadError> {
        self.modules.iter().position(|module| module.name.text == name).ok_or_else(|| {
            LoadError::new(format!("the certificate is about a module `{name}`, which is not used here"))
        })
    }

    /// Appends an unnamed assumption to a module, and returns the file that holds it.
    fn add_assumption(&mut self, module: usize, text: &str) -> Result<FileId, LoadError> {
        let is_assumption =
            |kinds: &[&UnitKind]| matches!(kinds, [UnitKind::Assume(ast::Assume { name: None, .. })]);
        self.add_unit(module, text, &format!("ASSUME\n{text}"), is_assumption)
    }

    /// Appends a definition of a formula, which may be `LAMBDA x, y : e`, and returns the file that holds it.
    /// A text `RECURSIVE F(_) F(x) == e` is a definition itself, which the formulas after it may use.
    fn add_definition(&mut self, module: usize, number: usize, text: &str) -> Result<FileId, LoadError> {
        if text.starts_with("RECURSIVE ") {
            let is_recursion =
                |kinds: &[&UnitKind]| matches!(kinds, [UnitKind::Recursive(_), UnitKind::Operator(_)]);
            return self.add_unit(module, text, text, is_recursion);
        }
        let definition = match text.strip_prefix("LAMBDA ").and_then(|rest| rest.split_once(':')) {
            Some((parameters, body)) => format!("CertificateFormula{number}({parameters}) ==\n{body}"),
            None => format!("CertificateFormula{number} ==\n{text}"),
        };
        self.add_unit(module, text, &definition, |kinds| matches!(kinds, [UnitKind::Operator(_)]))
    }

    /// Appends a declaration that holds a certificate's `text`, if it parses as units of the expected kinds.
    fn add_unit(
        &mut self,
        module: usize,
        text: &str,
        declaration: &str,
        is_expected: fn(&[&UnitKind]) -> bool,
    ) -> Result<FileId, LoadError> {
        let wrapped = format!("---- MODULE Certificate ----\n{declaration}\n====\n");
        let file = self.sources.add("<certificate>", wrapped.as_str());
        let parsed = parse(file, &wrapped);
        self.diagnostics.extend(parsed.diagnostics);

        // These could end the module early, so that the report would show text that was not parsed.
        let may_end_module = text.contains(['\n', '\r']) || text.contains("====");
        let units = parsed.value.units;
        if may_end_module || !is_expected(&units.iter().map(|unit| &unit.kind).collect::<Vec<_>>()) {
            let message = format!("`{text}` is not one formula");
            return Err(LoadError { message, formulas: vec![text.to_owned()] });
        }
        self.modules[module].units.extend(units);
        Ok(file)
    }
}

/// Fails if there is an error, and names the added formulas that have one.
fn reject_errors<'t>(
    diagnostics: &[Diagnostic],
    added: impl Iterator<Item = (&'t FileId, &'t String)>,
) -> Result<(), LoadError> {
    let errors: Vec<&Diagnostic> =
        diagnostics.iter().filter(|found| found.severity == Severity::Error).collect();
    let Some(first) = errors.first() else { return Ok(()) };

    let has_error = |file: &FileId| errors.iter().any(|error| error.primary.span.file == *file);
    let formulas: Vec<String> =
        added.filter(|(file, _)| has_error(file)).map(|(_, text)| text.clone()).collect();
    let context = formulas.first().map_or(String::new(), |text| format!(" in `{text}`"));
    Err(LoadError { message: format!("{}{context}", first.message), formulas })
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
