//! Finds the models under a folder, and compares the result of each with what its configuration expects.
//!
//! Invariant: a configuration whose module cannot be determined is an error, never skipped, and so is a module that
//! cannot be parsed. Every theorem of a module is attempted.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};
use audit::run::{Run, search_status};
use lang::ast::UnitKind;
use lang::config::{self, Config};
use lang::diag::{Code, Diagnostic, Severity};
use lang::read;
use lang::source::{SourceMap, Span};
use project::configuration::{has_extension, is_module, module_path};
use project::load::{self, LoadedModule, has_theorem};
use verdict::exit::ExitStatus;
use verdict::theorem::TheoremStatus;
use verdict::wording::listed;
use walkdir::{DirEntry, WalkDir};

use crate::conjuncts::theorem_name;

/// The start of a comment in a configuration that is meant for us.
const DIRECTIVE: &str = "paxprove:";

/// A configuration, or a module that can be checked without a separate one.
#[derive(Debug)]
pub struct Entry {
    /// Its file.
    pub path: PathBuf,
    /// How to check it.
    pub model: Result<Model>,
}

/// A module, a configuration or a folder with some, which gets no run.
#[derive(Clone, Debug)]
pub struct Skipped {
    /// Its path.
    pub path: PathBuf,
    /// Why.
    pub reason: &'static str,
}

/// A module with its configuration.
#[derive(Clone, Debug, Default)]
pub struct Model {
    /// The file of the module.
    pub module: PathBuf,
    /// The file of the configuration, if it is a separate one.
    pub config: Option<PathBuf>,
    /// The property that must be violated.
    pub violates: Option<String>,
    /// Whether the module is proved without the configuration that it may have.
    pub is_unconfigured: bool,
}

/// The models under a folder, by path: each `.cfg`, and each other module with theorems, a configuration inside
/// or a syntax error. The rest is added to `skipped`, with the reason.
pub fn entries(folder: &Path, include: &[PathBuf], skipped: &mut Vec<Skipped>) -> Result<Vec<Entry>> {
    let is_hidden = |entry: &DirEntry| entry.file_name().as_encoded_bytes().starts_with(b".");
    let walk = WalkDir::new(folder).sort_by_file_name().into_iter().filter_entry(|entry| {
        let reason = if is_hidden(entry) { "hidden" } else { "a link to a folder" };
        let is_skipped =
            entry.depth() > 0 && (is_hidden(entry) || (entry.path_is_symlink() && entry.path().is_dir()));
        if is_skipped && has_model_files(entry.path()) {
            skipped.push(Skipped { path: entry.path().to_owned(), reason });
        }
        !is_skipped
    });
    let found = walk.map(|it| it.map(DirEntry::into_path));
    let mut files: Vec<PathBuf> =
        found.collect::<Result<_, _>>().with_context(|| format!("cannot read `{}`", folder.display()))?;
    files.retain(|path| path.is_file() && is_model_file(path));

    let modules: Vec<&PathBuf> = files.iter().filter(|path| is_module(path)).collect();
    let configurations = files.iter().filter(|path| has_extension(path, "cfg"));
    let mut entries: Vec<Entry> = configurations
        .filter_map(|path| {
            Some(Entry { path: path.clone(), model: configured(path, &modules, include).transpose()? })
        })
        .collect();

    for module in modules.into_iter().filter(|path| !is_toolbox_copy(path)) {
        let users: Vec<&Model> =
            entries.iter().flat_map(|it| &it.model).filter(|it| it.module == *module).collect();
        if let Some(model) = on_its_own(module, &users, include).transpose() {
            entries.push(Entry { path: module.clone(), model });
        }
    }
    entries.sort_by(|a, b| a.path.cmp(&b.path));

    let is_entry = |path: &PathBuf| {
        entries
            .iter()
            .any(|it| it.path == *path || it.model.as_ref().is_ok_and(|model| model.module == *path))
    };
    skipped.extend(files.into_iter().filter(|path| !is_entry(path)).map(|path| {
        let reason = if !is_module(&path) {
            "no configuration of TLC"
        } else if is_toolbox_copy(&path) {
            "a copy by the Toolbox"
        } else {
            "no theorem and no configuration"
        };
        Skipped { path, reason }
    }));
    Ok(entries)
}

fn is_model_file(path: &Path) -> bool {
    is_module(path) || has_extension(path, "cfg")
}

fn has_model_files(path: &Path) -> bool {
    WalkDir::new(path).into_iter().flatten().any(|entry| is_model_file(entry.path()))
}

/// The Toolbox copies each module into the folder of each model.
fn is_toolbox_copy(module: &Path) -> bool {
    module.ancestors().any(|it| has_extension(it, "toolbox"))
}

/// The model for what the `users` of a module, its configurations, leave unchecked, if anything.
fn on_its_own(module: &Path, users: &[&Model], include: &[PathBuf]) -> Result<Option<Model>> {
    if users.iter().any(|it| it.violates.is_none()) {
        return Ok(None);
    }

    let all = load::load_all(module, include)?;
    let is_due = if users.is_empty() {
        all.iter().any(|it| has_theorem(&it.root) || has_configuration(it) || has_syntax_error(it))
    } else {
        // The violation of a configured property ends a run before any proof, unlike that of a theorem.
        let mut violated = users.iter().flat_map(|it| &it.violates);
        all.first()
            .is_some_and(|main| has_theorem(&main.root) && !violated.any(|it| states_theorem(main, it)))
    };
    let is_unconfigured = !users.is_empty();
    Ok(is_due.then(|| Model { module: module.to_owned(), is_unconfigured, ..Model::default() }))
}

fn has_configuration(LoadedModule { sources, root, .. }: &LoadedModule) -> bool {
    config::embedded(root.span.file, &sources.files[root.span.file].text, &root.name.text).is_some()
}

/// Whether the file itself has an error.
fn has_syntax_error(LoadedModule { root, diagnostics, .. }: &LoadedModule) -> bool {
    let mut errors = diagnostics.iter().filter(|it| it.severity == Severity::Error);
    errors.any(|it| it.primary.span.file == root.span.file)
}

fn states_theorem(loaded: &LoadedModule, name: &str) -> bool {
    loaded.root.units.iter().any(|unit| theorem_name(unit) == Some(name))
}

/// The model of a `.cfg` file; `None` if the file is one of another program.
fn configured(path: &Path, modules: &[&PathBuf], include: &[PathBuf]) -> Result<Option<Model>> {
    let mut sources = SourceMap::default();
    let bytes = fs::read(path).with_context(|| format!("cannot read `{}`", path.display()))?;
    let file = read::read(&mut sources, &path.display().to_string(), &bytes).value;
    let text = &sources.files[file].text;

    let mut model = Model { module: module_path(path), config: Some(path.to_owned()), ..Model::default() };
    let comments = text.lines().filter_map(|line| line.split_once("\\*"));
    for directive in comments.filter_map(|(_, comment)| comment.trim_start().strip_prefix(DIRECTIVE)) {
        match directive.split_whitespace().collect::<Vec<_>>()[..] {
            ["module", name] => model.module = module_path(&path.with_file_name(name)),
            ["violates", name] if model.violates.is_none() => model.violates = Some(name.to_owned()),
            _ => bail!("`{DIRECTIVE}{directive}` must be `module NAME`, or the only `violates NAME`"),
        }
    }

    if model.module == path {
        let config = config::parse(file, text).value;
        if config == Config::default() {
            return Ok(None);
        }
        model.module = fitting_module(path, &config, modules, include)?;
    }
    Ok(Some(model))
}

/// The module that defines the names of a configuration, in the nearest folder that has one. Of several, it is the
/// one whose name starts most like the configuration's.
fn fitting_module(
    path: &Path,
    config: &Config,
    modules: &[&PathBuf],
    include: &[PathBuf],
) -> Result<PathBuf> {
    let name = |path: &Path| path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    let likeness =
        |module: &Path| name(module).chars().zip(name(path).chars()).take_while(|(a, b)| a == b).count();

    for folder in path.ancestors().skip(1) {
        let near = modules.iter().filter(|it| it.parent() == Some(folder));
        let mut fitting: Vec<&&PathBuf> = near
            .filter(|it| load::load(it, include).is_ok_and(|loaded| defines_all(&loaded, config)))
            .collect();
        let best = fitting.iter().map(|it| likeness(it)).max();
        fitting.retain(|it| Some(likeness(it)) == best);

        match fitting[..] {
            [] => {}
            [only] => return Ok((*only).clone()),
            _ => {
                let names: Vec<String> = fitting.iter().map(|it| name(it)).collect();
                bail!("it fits {}; name one with `\\* {DIRECTIVE} module NAME`", listed(&names));
            }
        }
    }
    bail!("no module defines its names; name one with `\\* {DIRECTIVE} module PATH`")
}

fn defines_all(loaded: &LoadedModule, config: &Config) -> bool {
    let units = || loaded.library.iter().chain([&loaded.root]).flat_map(|module| &module.units);
    let is_defined =
        |name: &str| units().any(|unit| matches!(&unit.kind, UnitKind::Operator(it) if it.name.text == name));

    let behavior = [&config.specification, &config.init, &config.next].into_iter().flatten();
    behavior.chain(&config.invariants).chain(&config.properties).all(|name| is_defined(&name.text))
}

/// The run for an entry that cannot be checked, whose only content is the error. So every format has that.
pub fn failed_run(path: &Path, message: &str) -> Run {
    let mut sources = SourceMap::default();
    let text = fs::read(path).and_then(|bytes| lang::decode::source(&bytes)).unwrap_or_default();
    let start = Span { file: sources.add(path.display().to_string(), text), start: 0, end: 0 };

    let mut root = lang::parse::parse(start.file, "").value;
    root.name.text = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    let code = Code(if has_extension(path, "cfg") { "invalid-configuration" } else { "unreadable-file" });
    let loaded = LoadedModule {
        diagnostics: vec![Diagnostic::error(code, message, start, "not checked")],
        ..LoadedModule::from_parsed(sources, root, Vec::new())
    };
    Run::unproved(problem::pose(path, loaded), None)
}

/// Whether a run has found the violation that its configuration expects. If not, the run gets an error.
pub fn expect_violation(run: &mut Run, property: &str) -> bool {
    let plans = run.decomposition.iter().flat_map(|it| &it.tree.theorems);
    let mut verdicts = plans.zip(run.proof.iter().flat_map(|proof| &proof.verdicts.theorems));
    let is_refuted =
        verdicts.any(|(plan, it)| plan.name == property && matches!(it.status, TheoremStatus::Refuted(_)));
    let is_violated = run.model.as_ref().is_some_and(|it| it.check.violated.as_deref() == Some(property));
    if search_status(run) == ExitStatus::Refuted && (is_refuted || is_violated) {
        return true;
    }

    if let Some((outcome, model)) = run.model.as_mut().zip(run.problem.model.as_ref()) {
        let message = format!("`{property}` must be violated, but no violation of it was found");
        let error = Diagnostic::error(Code("not-honored"), message, model.span(), "expects a violation");
        outcome.fail(error.note(outcome.check.summary()));
    }
    false
}
