//! Finds and parses the TLC configuration of a module.
//!
//! The first of these is used: the file named by `--config`, `Foo.cfg` beside `Foo.tla`, a configuration
//! inside the file.
//!
//! Invariant: a configuration that cannot be read or parsed is an error among the diagnostics, never skipped.

mod command_line;

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use lang::ast::{Module, UnitKind};
use lang::config::{self, Binding, Config, Replacement};
use lang::diag::{Checked, Code, Diagnostic, Severity};
use lang::read;
use lang::resolve::{self, Purpose, UnparsedNames};
use lang::source::{FileId, Span};

pub use self::command_line::{ApalacheOptions, NO_FILE, configure};
use crate::files::{self, InputKind};
use crate::load::{LoadedModule, has_theorem};
use verdict::wording::listed;

/// The extensions of modules, in the order in which they are tried.
const MODULE_EXTENSIONS: [&str; 2] = ["tla", "pax"];
/// The size of the largest configuration file. A model needs up to 500 times as much memory for its values.
const MAX_CONFIGURATION_KB: usize = 256;

/// The note that a module has no configuration, but its folder has some.
const OTHER_CONFIGURATIONS: Code = Code("other-configurations");

/// A parsed TLC configuration.
#[derive(Clone, Debug)]
pub struct Configuration {
    /// The name of its file, for messages.
    pub name: String,
    /// The start of its file.
    pub span: Span,
    /// Its contents.
    pub config: Config,
    /// The predicate of the constants that the command line has made an assumption of the module.
    pub assumed: Option<String>,
}

/// The module that a command-line argument names: `Foo` and `Foo.cfg` both mean `Foo.tla` or `Foo.pax`.
pub fn module_path(argument: &Path) -> PathBuf {
    let stem = if has_extension(argument, "cfg") {
        argument.with_extension("")
    } else if argument.is_file() || is_module(argument) || argument == Path::new("-") {
        return argument.to_owned();
    } else {
        argument.to_owned()
    };
    let mut candidates = MODULE_EXTENSIONS.iter().map(|extension| stem.with_added_extension(extension));
    candidates.find(|path| path.is_file()).unwrap_or_else(|| argument.to_owned())
}

/// Sets [`LoadedModule::configuration`] for the module in `file`; `explicit` is the argument of `--config`.
pub fn attach(loaded: &mut LoadedModule, file: &Path, explicit: Option<&Path>) {
    let path = match explicit {
        Some(path) if !path.exists() && path.with_added_extension("cfg").is_file() => {
            Some(path.with_added_extension("cfg"))
        }
        Some(path) => Some(path.to_owned()),
        None => Some(file.with_extension("cfg")).filter(|path| path.is_file()),
    };
    let configuration = match path {
        Some(path) => Some(read_file(loaded, &path)),
        None => read_embedded(loaded),
    };
    let Some((id, parsed)) = configuration else {
        loaded.diagnostics.extend(other_configurations(loaded, file));
        return;
    };
    loaded.diagnostics.extend(parsed.diagnostics);
    let (name, mut config) = (loaded.sources.files[id].name.clone(), parsed.value);
    drop_undeclared_constants(loaded, &mut config);
    loaded.configuration = Some(Configuration { name, span: start_of(id), config, assumed: None });
}

/// Removes each `C = v` for which the module has no `C`, with a warning. TLC ignores such lines, so
/// configurations accumulate them.
fn drop_undeclared_constants(loaded: &mut LoadedModule, config: &mut Config) {
    let options = resolve::Options {
        purpose: Purpose::ModelChecking,
        bindings: &config.bindings,
        ..resolve::Options::default()
    };
    // Resolving a large module takes as long as a small search, so the usual case is told from the declarations.
    let declared = declared_names(loaded);
    let is_plain = |it: &Binding| {
        !matches!(it.to, Replacement::Value(_)) || (it.module.is_none() && declared.contains(&*it.name.text))
    };
    if config.bindings.iter().all(is_plain)
        || loaded.diagnostics.iter().any(|it| it.severity == Severity::Error)
    {
        return;
    }
    let resolved = resolve::resolve_with(&loaded.root, &loaded.library, UnparsedNames::default(), &options);
    for error in resolved.diagnostics.into_iter().filter(|it| it.code == Code("unknown-name")) {
        let is_unknown =
            |it: &Binding| matches!(it.to, Replacement::Value(_)) && it.name.span == error.primary.span;
        if let Some(position) = config.bindings.iter().position(is_unknown) {
            config.bindings.remove(position);
            let message = format!("{}; the line is ignored, as by TLC", error.message);
            loaded.diagnostics.push(Diagnostic { message, ..error.warning() });
        }
    }
}

/// The constants and the operators that the root module and the modules that it extends declare themselves.
fn declared_names(loaded: &LoadedModule) -> BTreeSet<&str> {
    let mut names = BTreeSet::new();
    let units = extended_modules(loaded).into_iter().flat_map(|module| &module.units);
    for unit in units.filter(|unit| !unit.local) {
        if let UnitKind::Constants(constants) = &unit.kind {
            names.extend(constants.iter().map(|constant| constant.name.text.as_str()));
        } else if let UnitKind::Operator(definition) = &unit.kind {
            names.insert(definition.name.text.as_str());
        }
    }
    names
}

/// The root module, and those that it extends directly or indirectly.
fn extended_modules(loaded: &LoadedModule) -> Vec<&Module> {
    let mut modules = Vec::new();
    let mut visited = BTreeSet::new();
    let mut pending = vec![&loaded.root];
    while let Some(module) = pending.pop() {
        modules.push(module);
        for extended in module.extends.iter().filter(|name| visited.insert(&name.text)) {
            pending.extend(loaded.library.iter().find(|known| known.name.text == extended.text));
        }
    }
    modules
}

/// Parses a configuration file, or the configuration inside a module's file.
fn read_file(loaded: &mut LoadedModule, path: &Path) -> (FileId, Checked<Config>) {
    let name = path.display().to_string();
    let read = match read_bytes(path) {
        Ok(bytes) => read::read(&mut loaded.sources, &name, &bytes),
        Err(error) => {
            let mut unreadable = read::unreadable(&mut loaded.sources, &name, &error.to_string());
            if error.kind() == io::ErrorKind::FileTooLarge {
                let help =
                    "define large values by expressions in the module, and write `CONSTANT C <- Definition`";
                unreadable.diagnostics = unreadable.diagnostics.into_iter().map(|it| it.help(help)).collect();
            }
            unreadable
        }
    };
    let id = read.value;
    if read.has_errors() {
        return (id, Checked { value: Config::default(), diagnostics: read.diagnostics });
    }
    let text = &loaded.sources.files[id].text;
    let embedded = is_module(path).then(|| config::embedded(id, text, &loaded.root.name.text)).flatten();
    (id, embedded.unwrap_or_else(|| config::parse(id, text)))
}

fn read_bytes(path: &Path) -> io::Result<Vec<u8>> {
    if is_module(path) {
        return files::read(path, InputKind::Source);
    }

    let (mut bytes, limit) = (Vec::new(), MAX_CONFIGURATION_KB << 10);
    files::open(path, InputKind::Source)?.take(limit as u64 + 1).read_to_end(&mut bytes)?;
    if bytes.len() > limit {
        let message = format!("a configuration may have at most {MAX_CONFIGURATION_KB} KB");
        return Err(io::Error::new(io::ErrorKind::FileTooLarge, message));
    }
    Ok(bytes)
}

/// Parses the configuration inside the module's file. The file is added to the sources again, so that the
/// file id of a span distinguishes the module from its configuration.
fn read_embedded(loaded: &mut LoadedModule) -> Option<(FileId, Checked<Config>)> {
    let source = loaded.sources.files[loaded.root.span.file].clone();
    config::embedded(loaded.root.span.file, &source.text, &loaded.root.name.text)?;
    let id = loaded.sources.add(source.name, source.text.clone());
    Some((id, config::embedded(id, &source.text, &loaded.root.name.text)?))
}

/// A note that lists the configurations in the directory of a module that has none. Those that belong to
/// other modules are listed only if the module has nothing to prove.
fn other_configurations(loaded: &LoadedModule, file: &Path) -> Option<Diagnostic> {
    let folder = file.parent().filter(|_| file.is_file())?;
    let entries = fs::read_dir(if folder.is_empty() { Path::new(".") } else { folder }).ok()?;
    let mut paths: Vec<PathBuf> = entries.flatten().map(|entry| folder.join(entry.file_name())).collect();
    paths.retain(|path| has_extension(path, "cfg"));
    paths.sort();
    let (orphans, paired): (Vec<_>, Vec<_>) = paths.into_iter().partition(|path| module_path(path) == *path);
    let help = match (orphans.first(), paired.first()) {
        (Some(first), _) => format!("choose one with `--config {}`", first.display()),
        (None, Some(first)) if !has_theorem(&loaded.root) => {
            format!("each belongs to another module: try `paxprove {}`", first.display())
        }
        (None, _) => return None,
    };
    let paths = if orphans.is_empty() { paired } else { orphans };
    let names: Vec<String> = paths.iter().map(|path| path.display().to_string()).collect();
    let message = format!("no configuration is used, but the module's directory contains {}", listed(&names));
    let note = Diagnostic::error(OTHER_CONFIGURATIONS, message, loaded.root.name.span, "").help(help);
    Some(Diagnostic { severity: Severity::Note, ..note })
}

fn start_of(file: FileId) -> Span {
    Span { file, start: 0, end: 0 }
}

/// Whether a path has this extension.
pub fn has_extension(path: &Path, extension: &str) -> bool {
    path.extension().is_some_and(|actual| actual == extension)
}

/// Whether a path has the extension of a module.
pub fn is_module(path: &Path) -> bool {
    MODULE_EXTENSIONS.iter().any(|extension| has_extension(path, extension))
}
