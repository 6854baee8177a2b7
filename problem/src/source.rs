//! Loads the modules of a file with their configuration, and poses their problems. An error means that a file cannot be
//! read.

use std::path::{Path, PathBuf};

use anyhow::Result;
use instances::ConfiguredModel;
use lang::ast;
use lang::config::Config;
use lang::source::SourceMap;
use project::configuration::{self, ApalacheOptions};
use project::load::{self, LoadedModule};
use resources::usage::timed;
use verdict::times::StageTimes;

use crate::assumptions::Strength;
use crate::{Problem, pose};

/// The modules to load and the parts of them to prove.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProofRequest {
    /// The modules, as the user named them.
    pub files: Vec<PathBuf>,
    /// Additional directories that are searched for referenced modules.
    pub include: Vec<PathBuf>,
    /// Globs over obligation ids and theorem names. An empty list selects everything.
    pub only: Vec<String>,
    /// State predicates to prove as invariants, in addition to the modules' theorems.
    pub invariants: Vec<String>,
    /// The TLC configuration, if not the one with the module's name.
    pub config: Option<PathBuf>,
}

/// A parsed module, with the properties of its configuration as theorems.
#[derive(Clone, Debug)]
pub struct Source {
    /// The module.
    pub module: LoadedModule,
    /// The model of its configuration, and the family for which it is proved.
    pub model: Option<ConfiguredModel>,
    /// The strongest class of assumptions about the constants that a proof starts with.
    pub strength: Strength,
    /// The time that has been spent on it.
    pub times: StageTimes,
}

/// The module with only the theorems that it states.
impl From<LoadedModule> for Source {
    fn from(module: LoadedModule) -> Self {
        Self { module, model: None, strength: Strength::Basic, times: StageTimes::default() }
    }
}

impl Source {
    /// A module with its own configuration. The `invariants` of `--invariant` replace the properties of that.
    pub fn configured(mut module: LoadedModule, invariants: &[String]) -> Self {
        let config = configuration::configure(&mut module, &ApalacheOptions::default(), invariants);
        Self::with_config(module, &config)
    }

    /// A module with a changed copy of its configuration.
    pub fn with_config(mut module: LoadedModule, config: &Config) -> Self {
        Self { model: instances::prepare(&mut module, config), ..module.into() }
    }

    /// Modules that were parsed without errors, and may have been changed since.
    pub fn from_parsed(
        sources: SourceMap,
        root: ast::Module,
        library: Vec<ast::Module>,
        model: Option<ConfiguredModel>,
    ) -> Self {
        Self { model, ..LoadedModule::from_parsed(sources, root, library).into() }
    }
}

/// Loads the main module of a file with the theorems of its configuration and of `--invariant`.
pub fn load_main(file: &Path, wanted: &ProofRequest) -> Result<Source> {
    let mut times = StageTimes::default();
    let source = timed(&mut times.parse, || -> Result<Source> {
        let mut loaded = load::load_configured(file, &wanted.include, wanted.config.as_deref())?;
        load::link_proofs(
            &mut loaded,
            &load::search_path(&configuration::module_path(file), &wanted.include),
        );
        Ok(Source::configured(loaded, &wanted.invariants))
    })?;
    Ok(Source { times, ..source })
}

/// The problem of the main module of a file.
pub fn read_main(file: &Path, wanted: &ProofRequest) -> Result<Problem> {
    Ok(pose(&configuration::module_path(file), load_main(file, wanted)?))
}

/// The problem of each module of a file that has theorems. The main one comes first, and only it has a configuration.
pub fn read_all(file: &Path, wanted: &ProofRequest) -> Result<Vec<Problem>> {
    read_all_with(file, wanted, &ApalacheOptions::default())
}

/// [`read_all`], with the definitions that Apalache's options name in the main module.
pub fn read_all_with(file: &Path, wanted: &ProofRequest, options: &ApalacheOptions) -> Result<Vec<Problem>> {
    let file = &load::find_module(file)?;
    let mut times = StageTimes::default();
    let mut loaded = timed(&mut times.parse, || load_linked(file, wanted))?;
    let mut model = loaded.first_mut().and_then(|main| {
        configuration::attach(main, file, wanted.config.as_deref());
        let config = configuration::configure(main, options, &wanted.invariants);
        instances::prepare(main, &config)
    });

    load::drop_main_without_theorems(&mut loaded);
    let source = |module: LoadedModule| Source {
        model: model.take(),
        times: std::mem::take(&mut times),
        ..module.into()
    };
    Ok(loaded.into_iter().map(source).map(|source| pose(file, source)).collect())
}

/// Like [`read_all`], but with only the theorems that the modules state, and no configuration.
pub fn read_unconfigured(file: &Path, wanted: &ProofRequest) -> Result<Vec<Problem>> {
    let mut loaded = load_linked(file, wanted)?;
    load::drop_main_without_theorems(&mut loaded);
    Ok(loaded.into_iter().map(|module| pose(file, module)).collect())
}

/// The modules of a file that get a run, each with the proofs of its libraries.
fn load_linked(file: &Path, wanted: &ProofRequest) -> Result<Vec<LoadedModule>> {
    let mut all = load::load_all(file, &wanted.include)?;
    for loaded in &mut all {
        load::link_proofs(loaded, &load::search_path(file, &wanted.include));
    }
    Ok(all)
}
