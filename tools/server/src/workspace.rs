//! The modules and configurations that may use the names of a file: those beside it, and the open ones.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use lang::config::{self, Config, Replacement};
use lang::source::{SourceMap, Span};
use project::load::{LoadedModule, load_each_from};

use crate::documents::{Documents, is_configuration};
use crate::index::{Index, Use};
use crate::names::occurrences;

/// Some bytes of a file. Unlike a span, it has the same meaning for all modules that use the file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Place {
    pub(crate) path: PathBuf,
    pub(crate) start: usize,
    pub(crate) end: usize,
}

/// A module with its library.
pub(crate) struct IndexedModule {
    pub(crate) path: PathBuf,
    pub(crate) loaded: LoadedModule,
    pub(crate) index: Index,
}

#[derive(Default)]
pub(crate) struct Workspace {
    pub(crate) modules: Vec<IndexedModule>,
    /// The text of each file that has an occurrence, as the parser has read it.
    pub(crate) texts: BTreeMap<PathBuf, Arc<str>>,
    /// Each occurrence of a name with its declaration. One in a configuration may fit several modules.
    uses: BTreeSet<(Place, Place)>,
}

impl Place {
    pub(crate) fn of(sources: &SourceMap, span: Span) -> Self {
        Self {
            path: PathBuf::from(&sources.files[span.file].name),
            start: span.start as usize,
            end: span.end as usize,
        }
    }
}

impl Workspace {
    /// Loads the open documents, and the files in the folders of some paths.
    pub(crate) fn around(documents: &Documents, paths: &[&Path]) -> Self {
        let entries = paths.iter().filter_map(|it| std::fs::read_dir(it.parent()?).ok()).flatten().flatten();
        let is_module = |path: &Path| path.extension().is_some_and(|it| it == "tla" || it == "pax");
        let on_disk =
            entries.map(|it| it.path()).filter(|it| it.is_file() && (is_module(it) || is_configuration(it)));
        let files: BTreeSet<PathBuf> = on_disk.chain(documents.open.keys().cloned()).collect();

        let mut workspace = Self::default();
        for path in files.iter().filter(|it| !is_configuration(it)) {
            workspace.add_modules(documents, path);
        }
        for path in files.iter().filter(|it| is_configuration(it)) {
            workspace.add_configuration(documents, path);
        }
        workspace
    }

    fn add_modules(&mut self, documents: &Documents, path: &Path) {
        let Some((root, loader)) = documents.root_and_loader(path) else { return };
        for loaded in load_each_from(root, &loader) {
            let index = Index::new(&loaded.root, &loaded.library);
            let sources = &loaded.sources;
            for module in loaded.library.iter().chain([&loaded.root]).filter(|it| !it.standard) {
                let file = module.span.file;
                let source = &sources.files[module.span.file];
                self.texts.insert(PathBuf::from(&source.name), source.text.as_ref().into());
                let place = |Use { at, declared }| (Place::of(sources, at), Place::of(sources, declared));
                self.uses.extend(occurrences(sources, &index, module).into_iter().map(place));

                let embedded = (module.span == loaded.root.span)
                    .then(|| config::embedded(file, &source.text, &module.name.text));
                if let Some(config) = embedded.flatten() {
                    self.uses.extend(
                        names_in(&config.value, sources, &loaded, &index).into_iter().flatten().flatten(),
                    );
                }
            }
            self.modules.push(IndexedModule { path: path.to_owned(), loaded, index });
        }
    }

    /// A configuration belongs to the module with its name, or else to each module beside it that has all its names.
    fn add_configuration(&mut self, documents: &Documents, path: &Path) {
        let Some((text, _)) = documents.root_and_loader(path) else { return };
        let mut sources = SourceMap::default();
        let file = lang::read::read(&mut sources, &text.name, &text.bytes).value;
        let config = config::parse(file, &sources.files[file].text).value;
        self.texts.insert(path.to_owned(), sources.files[file].text.as_ref().into());

        let is_namesake = |it: &IndexedModule| it.path.with_extension("cfg") == path;
        let has_namesake = self.modules.iter().any(is_namesake);
        for module in self.modules.iter().filter(|it| it.path.parent() == path.parent()) {
            let names = names_in(&config, &sources, &module.loaded, &module.index);
            if is_namesake(module) || (!has_namesake && names.iter().all(Option::is_some)) {
                self.uses.extend(names.into_iter().flatten().flatten());
            }
        }
    }

    /// The occurrence at an offset of a file, and its declaration.
    pub(crate) fn use_at(&self, path: &Path, offset: usize) -> Option<&(Place, Place)> {
        self.uses.iter().find(|(at, _)| at.path == path && (at.start..=at.end).contains(&offset))
    }

    /// The occurrences of a name, its declaration included, in the order of the files and their texts.
    pub(crate) fn occurrences_of(&self, declared: &Place) -> Vec<&Place> {
        self.uses.iter().filter(|it| it.1 == *declared).map(|it| &it.0).collect()
    }

    /// The declarations that an occurrence may refer to.
    pub(crate) fn declarations_of<'w>(&'w self, at: &'w Place) -> impl Iterator<Item = &'w Place> {
        self.uses.iter().filter(move |it| it.0 == *at).map(|it| &it.1)
    }

    pub(crate) fn text(&self, Place { path, start, end }: &Place) -> Option<&str> {
        self.texts.get(path)?.get(*start..*end)
    }
}

/// For each name in a configuration, its parts with their declarations, if the module has them. As TLC does, it
/// ignores a value for a name that the module lacks.
fn names_in(
    config: &Config,
    sources: &SourceMap,
    loaded: &LoadedModule,
    index: &Index,
) -> Vec<Option<Vec<(Place, Place)>>> {
    let root = &loaded.root.name.text;
    let find = |module: &str, name: &lang::ast::Name| {
        let declarations = index.declarations(module, &name.text)?;
        let mut place = Place::of(sources, name.span);
        let part = |(text, declared): (&str, Span)| {
            let start = place.start + text.len() - text.trim_start().len();
            place.start += text.len() + "!".len();
            (
                Place { start, end: start + text.trim().len(), ..place.clone() },
                Place::of(&loaded.sources, declared),
            )
        };
        Some(sources.text(name.span).split('!').zip(declarations).map(part).collect())
    };

    let mut names: Vec<_> = config.formulas().map(|name| find(root, name)).collect();
    for binding in &config.bindings {
        let replaced = find(binding.module.as_ref().map_or(root, |it| &it.text), &binding.name);
        match &binding.to {
            Replacement::Definition(definition) => names.extend([replaced, find(root, definition)]),
            Replacement::Value(_) | Replacement::Constant => names.extend(replaced.map(Some)),
        }
    }
    names
}
