//! Loads the modules of a file and those that they extend or instantiate.
//!
//! The search order for a module is: the directory of the file, each `-I DIR`, the file itself, the embedded
//! standard modules, and the parent directory, where specs in sibling directories keep shared modules. A
//! module that is not found is left to name resolution, which knows the built-in modules and reports the
//! others.
//!
//! Invariant: an unreadable file becomes an error diagnostic, so that every report format shows it and the
//! other files are still processed.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use lang::diag::{Checked, Code, Diagnostic, Severity};
use lang::resolve::UnparsedNames;
use lang::source::{FileId, SourceMap, Span};
use lang::{ast, parse, pluscal, read};

use crate::configuration::{self, Configuration};
use crate::stdlib;
use crate::texts::{SearchPath, SourceProvider, Text};

mod built_in;
mod community;
mod linked_proofs;
mod official;
mod recovery;

pub use self::community::use_built_in_operators;
pub use self::linked_proofs::link_proofs;

/// The warning that TLC would replace definitions of a module by Java code.
pub const JAVA_OVERRIDE: Code = Code("java-override");

/// A parsed module with all the modules that it extends or instantiates.
#[derive(Clone, Debug)]
pub struct LoadedModule {
    /// All source files that were read.
    pub sources: SourceMap,
    /// The root module.
    pub root: ast::Module,
    /// The modules that the root refers to, directly or indirectly. Each precedes those that it refers to.
    pub library: Vec<ast::Module>,
    /// The diagnostics from reading and parsing.
    pub diagnostics: Vec<Diagnostic>,
    /// The names that unparsed source may have declared.
    pub lost: UnparsedNames,
    /// Its TLC configuration, if one was looked for and found.
    pub configuration: Option<Configuration>,
}

impl LoadedModule {
    /// Wraps modules that were parsed without errors and may have been modified since.
    pub fn from_parsed(sources: SourceMap, root: ast::Module, library: Vec<ast::Module>) -> Self {
        Self {
            sources,
            root,
            library,
            diagnostics: Vec::new(),
            lost: UnparsedNames::default(),
            configuration: None,
        }
    }
}

/// Reads the module that a command-line argument names (see [`configuration::module_path`]) with its
/// configuration. `config` is the argument of `--config`.
pub fn load_configured(argument: &Path, include: &[PathBuf], config: Option<&Path>) -> Result<LoadedModule> {
    let file = find_module(argument)?;
    let mut loaded = load(&file, include)?;
    configuration::attach(&mut loaded, &file, config);
    Ok(loaded)
}

/// [`configuration::module_path`], or an error for a configuration without a module of its name.
pub fn find_module(argument: &Path) -> Result<PathBuf> {
    let file = configuration::module_path(argument);
    ensure!(
        !configuration::has_extension(&file, "cfg") || !file.is_file(),
        "`{0}` is a configuration without a module of the same name: try `paxprove MODULE.tla --config {0}`",
        file.display()
    );
    Ok(file)
}

/// Loads the main module of a file: the one with the file's name, or else the first.
pub fn load(file: &Path, include: &[PathBuf]) -> Result<LoadedModule> {
    Ok(ParsedFile::open(file, include).main())
}

/// The folders in which the modules that a file refers to are looked up.
pub fn search_path(file: &Path, include: &[PathBuf]) -> SearchPath {
    let folder = file.parent().unwrap_or(Path::new("")).to_owned();
    SearchPath(std::iter::once(folder).chain(include.iter().cloned()).collect())
}

/// [`load`], with another order of looking for modules.
pub fn load_with(file: &Path, texts: &dyn SourceProvider) -> LoadedModule {
    ParsedFile::open_with(file, ModuleLookup::Texts(texts)).main()
}

/// Reads the main module of a file, and each other module in it that has theorems.
pub fn load_all(file: &Path, include: &[PathBuf]) -> Result<Vec<LoadedModule>> {
    Ok(ParsedFile::open(file, include).load_all_modules())
}

/// The names of the other modules in the file of `root` that have theorems.
pub fn sibling_module_names(sources: &SourceMap, root: &ast::Module) -> Vec<String> {
    let file = root.span.file;
    let modules = parse::parse_all(file, &sources.files[file].text).value;
    let others = modules.into_iter().filter(|module| module.span != root.span);
    others.filter(|module| module.units.iter().any(is_theorem)).map(|module| module.name.text).collect()
}

/// Drops the main module if it has nothing to prove and another module of its file does. The file's
/// diagnostics move to that module.
pub fn drop_main_without_theorems(loaded: &mut Vec<LoadedModule>) {
    let [main, next, ..] = loaded.as_mut_slice() else { return };
    if main.configuration.is_some() || has_claim(main) || has_error(main) {
        return;
    }
    let of_file =
        main.diagnostics.iter().filter(|diagnostic| diagnostic.primary.span.file == next.root.span.file);
    next.diagnostics.extend(of_file.cloned());
    loaded.remove(0);
}

/// Whether a module has a theorem or a `USE`, or refers to such a module in another of the user's files.
fn has_claim(loaded: &LoadedModule) -> bool {
    let others = loaded.library.iter().filter(|it| !it.standard && it.span.file != loaded.root.span.file);
    let mut units = others.chain([&loaded.root]).flat_map(|module| &module.units);
    units.any(|unit| matches!(unit.kind, ast::UnitKind::Theorem(_) | ast::UnitKind::Use(_)))
}

fn has_error(loaded: &LoadedModule) -> bool {
    let resolved = lang::resolve::resolve(&loaded.root, &loaded.library, loaded.lost.clone());
    loaded.diagnostics.iter().chain(&resolved.diagnostics).any(|it| it.severity == Severity::Error)
}

/// Whether a module states a theorem.
pub fn has_theorem(module: &ast::Module) -> bool {
    module.units.iter().any(is_theorem)
}

fn is_theorem(unit: &ast::Unit) -> bool {
    matches!(unit.kind, ast::UnitKind::Theorem(_))
}

/// Parses an in-memory source. The modules that it refers to are looked up in `folders`.
pub fn load_text(name: &str, text: String, folders: &[PathBuf]) -> Result<LoadedModule> {
    load_from(Text { name: name.to_owned(), bytes: text.into_bytes() }, &SearchPath(folders.to_vec()))
}

/// Parses a source. The modules that it refers to are looked up in `texts`.
pub fn load_from(root: Text, texts: &dyn SourceProvider) -> Result<LoadedModule> {
    Ok(ParsedFile::read(root, ModuleLookup::Texts(texts), None).main())
}

/// The same for each module in the source.
pub fn load_each_from(root: Text, texts: &dyn SourceProvider) -> Vec<LoadedModule> {
    let file = ParsedFile::read(root, ModuleLookup::Texts(texts), None);
    (0..file.modules.len()).map(|position| file.load_module(position)).collect()
}

/// A source file with its parsed modules.
struct ParsedFile<'t> {
    sources: SourceMap,
    modules: Vec<ast::Module>,
    /// The index of the main module.
    main: usize,
    /// The diagnostics for the whole file.
    diagnostics: Vec<Diagnostic>,
    texts: ModuleLookup<'t>,
}

/// The place where referenced modules are looked up.
enum ModuleLookup<'t> {
    Folders(SearchPath),
    Texts(&'t dyn SourceProvider),
}

impl ModuleLookup<'_> {
    fn texts(&self) -> &dyn SourceProvider {
        match self {
            Self::Folders(folders) => folders,
            Self::Texts(texts) => *texts,
        }
    }
}

impl<'t> ParsedFile<'t> {
    fn open(file: &Path, include: &[PathBuf]) -> Self {
        Self::open_with(file, ModuleLookup::Folders(search_path(file, include)))
    }

    fn open_with(file: &Path, lookup: ModuleLookup<'t>) -> Self {
        // Standard input has no file name to compare with the module's name.
        let stem = file.file_stem().and_then(|stem| stem.to_str()).filter(|stem| *stem != "-");
        match Text::from_module_file(file) {
            Ok(text) => Self::read(text, lookup, stem),
            Err(error) => {
                let mut sources = SourceMap::default();
                let read = read::unreadable(
                    &mut sources,
                    &file.display().to_string(),
                    &error.root_cause().to_string(),
                );
                Self::from_source(sources, read, lookup, stem)
            }
        }
    }

    fn read(text: Text, lookup: ModuleLookup<'t>, stem: Option<&str>) -> Self {
        let Text { name, bytes } = text;
        let mut sources = SourceMap::default();
        let read = read::read(&mut sources, &name, &bytes);
        Self::from_source(sources, read, lookup, stem)
    }

    fn from_source(
        sources: SourceMap,
        read: Checked<FileId>,
        lookup: ModuleLookup<'t>,
        stem: Option<&str>,
    ) -> Self {
        let Checked { value: mut modules, mut diagnostics } = parse(&sources, read);
        if let ([only], Some(stem)) = (modules.as_mut_slice(), stem)
            && only.name.text.is_empty()
        {
            // Reports need a module name even if the file contains no module.
            stem.clone_into(&mut only.name.text);
        }
        let named = stem.and_then(|stem| modules.iter().position(|module| module.name.text == stem));
        let main = named.unwrap_or(0);
        let name = &modules[main].name;
        if let (None, Some(stem), false) = (named, stem, name.text.is_empty()) {
            diagnostics.push(name_mismatch_warning(name, stem));
        }
        Self { sources, modules, main, diagnostics, texts: lookup }
    }

    fn main(&self) -> LoadedModule {
        self.load_module(self.main)
    }

    fn load_all_modules(&self) -> Vec<LoadedModule> {
        let others = (0..self.modules.len()).filter(|position| self.has_separate_run(*position));
        std::iter::once(self.main).chain(others).map(|position| self.load_module(position)).collect()
    }

    /// Whether a module other than the main one gets a separate run.
    fn has_separate_run(&self, position: usize) -> bool {
        position != self.main && self.modules[position].units.iter().any(is_theorem)
    }

    /// Loads the module at `position` with all the modules that it refers to.
    fn load_module(&self, position: usize) -> LoadedModule {
        let mut sources = self.sources.clone();
        let root = self.modules[position].clone();
        // The modules of this file that the run uses.
        let mut used_modules = vec![position];
        let mut library = Vec::new();
        let mut diagnostics = Vec::new();
        let mut lost = UnparsedNames::default();
        let mut seen = BTreeSet::from([root.name.text.clone()]);
        let mut pending = root.referenced_modules();
        pending.reverse();
        while let Some(name) = pending.pop() {
            if !seen.insert(name.clone()) {
                continue;
            }
            let within = self.modules.iter().position(|module| module.name.text == name);
            let external = load_external_module(&mut sources, &name, self.texts.texts(), within.is_none());
            let module = match (external, within) {
                (Some(found), _) => {
                    recovery::collect_unparsed_names(&sources, &found, &mut lost);
                    diagnostics.extend(found.diagnostics);
                    found.value
                }
                (None, Some(position)) => {
                    used_modules.push(position);
                    self.modules[position].clone()
                }
                (None, None) => continue,
            };
            pending.extend(module.referenced_modules().into_iter().rev());
            library.push(module);
        }
        built_in::avoid_namesakes(&mut sources, &mut library);
        let of_file: Vec<Diagnostic> = self
            .diagnostics
            .iter()
            .filter_map(|found| self.reported(found, position, &used_modules))
            .collect();
        for position in used_modules {
            let value = self.modules[position].clone();
            let within = of_file.iter().filter(|found| span_contains(value.span, found.primary.span));
            let diagnostics = within.cloned().collect();
            recovery::collect_unparsed_names(&sources, &Checked { value, diagnostics }, &mut lost);
        }
        diagnostics.splice(0..0, of_file);
        let nonstandard = std::iter::once(&root).chain(&library).filter(|module| !module.standard);
        diagnostics.extend(
            nonstandard.filter_map(|module| {
                java_override_warning(&sources, module, self.texts.texts().class_path())
            }),
        );
        lost.any |= diagnostics.iter().any(pluscal::prevents_translation);
        LoadedModule { sources, root, library, diagnostics, lost, configuration: None }
    }

    /// A diagnostic of the file, if it is reported with the module at `position`, whose run uses the modules
    /// in `used_modules`. One that belongs to no module with a separate run is reported with the main module.
    /// It is only a warning in an unused module after that, where people keep drafts.
    fn reported(
        &self,
        diagnostic: &Diagnostic,
        position: usize,
        used_modules: &[usize],
    ) -> Option<Diagnostic> {
        let at = diagnostic.primary.span;
        match self.modules.iter().position(|module| span_contains(module.span, at)) {
            Some(module) if used_modules.contains(&module) => Some(diagnostic.clone()),
            Some(module) if self.has_separate_run(module) => None,
            _ if position != self.main => None,
            Some(module) if module > self.main && diagnostic.severity == Severity::Error => {
                Some(diagnostic.clone().warning().note("this module is not used, so it is ignored"))
            }
            Some(_) | None => Some(diagnostic.clone()),
        }
    }
}

/// Parses the modules of a file and collects their diagnostics.
fn parse(sources: &SourceMap, read: Checked<FileId>) -> Checked<Vec<ast::Module>> {
    let Checked { value: file, mut diagnostics } = read;
    let text = sources.files[file].text.clone();
    let parsed = pluscal::parse_modules(file, &text);
    let modules = parsed.value;
    let is_unreadable = diagnostics.iter().any(|diagnostic| diagnostic.severity == Severity::Error);
    if !is_unreadable {
        diagnostics.extend(parsed.diagnostics);
    }
    Checked { value: modules, diagnostics }
}

fn span_contains(outer: Span, inner: Span) -> bool {
    outer.file == inner.file && outer.start <= inner.start && inner.end <= outer.end
}

/// Loads a module from a separate file or from the standard library.
fn load_external_module(
    sources: &mut SourceMap,
    name: &str,
    texts: &dyn SourceProvider,
    may_be_standard: bool,
) -> Option<Checked<ast::Module>> {
    let standard = |sources: &mut SourceMap| {
        let text = stdlib::module(name)?;
        Some(sources.add(embedded_file_name(name), text))
    };
    let found = match texts.read(name) {
        Ok(None) if may_be_standard && stdlib::module(name).is_none() => texts.read_from_parent(name),
        found => found,
    };
    let mut read = match found {
        Ok(Some(text)) => read::read(sources, &text.name, &text.bytes),
        Ok(None) if may_be_standard => Checked { value: standard(sources)?, diagnostics: Vec::new() },
        Ok(None) => return None,
        Err(error) => read::unreadable(sources, name, &error.root_cause().to_string()),
    };
    if official::is_official_stub(name, &sources.files[read.value].text)
        && let Some(file) = standard(sources)
    {
        let message = format!(
            "using the built-in `{name}`, because this file is only the official stub of that module"
        );
        let at = Span { file: read.value, start: 0, end: 0 };
        read = Checked {
            value: file,
            diagnostics: vec![standard_module_note(message, at, "remove the file, since it is not needed")],
        };
    }
    let file = read.value;
    let Checked { value: mut modules, mut diagnostics } = parse(sources, read);
    let position = modules.iter().position(|module| module.name.text == name).unwrap_or(0);
    let mut module = modules.swap_remove(position);
    let standard = stdlib::module(name);
    module.standard = standard == Some(&*sources.files[file].text);
    if standard.is_some() && !module.standard {
        let message = format!("this `{name}` shadows the standard module of the same name");
        diagnostics.push(standard_module_note(
            message,
            module.name.span,
            "rename the module, unless this is intended",
        ));
    }
    Some(Checked { value: module, diagnostics })
}

/// Adds a built-in module to `library`, with those that it refers to, unless it already has a module of that name.
pub fn add_standard(name: &str, sources: &mut SourceMap, library: &mut Vec<ast::Module>) {
    if let Some(text) = stdlib::module(name).filter(|_| library.iter().all(|known| known.name.text != name)) {
        let modules = parse::parse_all(sources.add(embedded_file_name(name), text), text).value;
        let referenced: Vec<String> = modules.iter().flat_map(ast::Module::referenced_modules).collect();
        library.extend(modules.into_iter().map(|module| ast::Module { standard: true, ..module }));
        for name in referenced {
            add_standard(&name, sources, library);
        }
    }
}

/// Makes the operators of `Integers`, `FiniteSets` and `Sequences` visible at the end of a module, for formulas
/// that the prover writes. A module whose names clash with the user's is left out.
pub fn import_core_modules(sources: &mut SourceMap, root: &mut ast::Module, library: &mut Vec<ast::Module>) {
    for name in ["Integers", "FiniteSets", "Sequences"] {
        if root.extends.iter().any(|extended| extended.text == name) {
            continue;
        }

        add_standard(name, sources, library);
        let imports =
            parse::parse_declarations(sources, "imports", "Imports", &format!("LOCAL INSTANCE {name}")).value;
        let file = imports.span.file;
        root.units.extend(imports.units);
        let resolved = lang::resolve::resolve(root, library, UnparsedNames::default());
        if resolved.diagnostics.iter().any(|found| found.primary.span.file == file) {
            root.units.pop();
        }
    }
}

/// A warning if a Java class with the name of a module is beside its file, or on the class path.
fn java_override_warning(
    sources: &SourceMap,
    module: &ast::Module,
    class_path: &[PathBuf],
) -> Option<Diagnostic> {
    let name = &module.name.text;
    let folder = Path::new(&sources.files[module.span.file].name).parent();
    let folders = folder.into_iter().chain(class_path.iter().map(PathBuf::as_path));

    folders.map(|it| it.join(format!("{name}.class"))).find(|it| it.is_file()).map(|class| {
        let message = format!("the Java override `{}` is ignored", class.display());
        Diagnostic::error(JAVA_OVERRIDE, message, module.name.span, "its TLA+ definitions are used instead")
            .help("define the operators in TLA+, and remove the class file")
            .warning()
    })
}

/// A note that says which of two modules with the same name is used.
fn standard_module_note(message: String, at: Span, help: &str) -> Diagnostic {
    let note = Diagnostic::error(Code("standard-module"), message, at, "").help(help);
    Diagnostic { severity: Severity::Note, ..note }
}

/// A warning that a module's name differs from its file name, so that other modules cannot find it.
fn name_mismatch_warning(module: &ast::Name, stem: &str) -> Diagnostic {
    let name = &module.text;
    let message = format!("the module `{name}` does not match its file name `{stem}`");
    Diagnostic::error(
        Code("module-name"),
        message,
        module.span,
        "other modules look for a file with this name",
    )
    .help(format!("rename the file to `{name}.tla`"))
    .warning()
}

/// How messages name the file of a standard module that is part of the program.
pub fn embedded_file_name(module: &str) -> String {
    format!("stdlib/{module}.pax")
}

/// Whether a file holds one of the standard modules of a library.
pub fn is_standard_file(library: &[ast::Module], file: FileId) -> bool {
    library.iter().any(|it| it.standard && it.span.file == file)
}
