//! Tests of the model checker: tables of small models, and differential tests against the reference
//! interpreter.
#![allow(clippy::unwrap_used, reason = "test helpers fail by panicking")]

mod differential;
mod effects;
mod generator;
mod guided;
mod learning;
mod liveness;
mod semantics;
mod storage;
mod symmetry;
mod walks;

use checker::{Effort, Learning, Model, Named, Options, Report, Settings, Task, check};
use lang::ast;
use lang::resolve::{self, Purpose, UnparsedNames};
use lang::source::SourceMap;

/// A report as text, without the part that varies from run to run.
fn result_of(report: &Report) -> String {
    format!("{:?}", Report { effort: Effort::default(), ..report.clone() })
}

/// Checks a model with learned diagrams, and asserts that the closures on one thread have the same result.
fn check_both(model: &Model, options: &Options<'_>, description: &str) -> Report {
    let learned = check(model, &Options { learning: Learning::Always, ..*options });
    let expected = check(model, &Options { learning: Learning::Never, threads: 1, ..*options });
    assert_eq!(result_of(&learned), result_of(&expected), "{description}");
    learned
}

/// Compiles a module, given without its first and last line, under a configuration. The definitions that are
/// named in `constants` become [`Task::constants`].
fn compile(body: &str, config: &str, constants: &[String], settings: Settings) -> Model {
    let text = format!("---- MODULE Test ----\n{body}\n====\n");
    let mut sources = SourceMap::default();
    let root = lang::parse::parse(sources.add("Test.tla", text.as_str()), &text);
    assert!(!root.has_errors(), "{text}{:?}", root.diagnostics);
    let config = lang::config::parse(sources.add("Test.cfg", config), config);
    assert!(!config.has_errors(), "{text}{:?}", config.diagnostics);
    let mut library = Vec::new();
    load_standard_modules(&text, &mut sources, &mut library);
    let standard_files = checker::override_standard_modules(&mut library, &mut sources).into_iter().collect();
    let options = resolve::Options {
        purpose: Purpose::ModelChecking,
        bindings: &config.value.bindings,
        ..resolve::Options::default()
    };
    let resolved = resolve::resolve_with(&root.value, &library, UnparsedNames::default(), &options);
    assert!(!resolved.has_errors(), "{text}{:?}", resolved.diagnostics);
    let (mut module, settings) = (resolved.value, Settings { standard_files, ..settings });
    let mut task = Task::configured(&mut module, &config.value, &settings)
        .unwrap_or_else(|errors| panic!("{text}{errors:?}"));
    let named = |name: &String| Named { name: name.clone(), formula: module.names[name].clone() };
    task.constants = constants.iter().map(named).collect();
    Model::new(module, task, &settings)
}

/// Parses the standard modules that a text extends or instantiates, transitively.
#[allow(clippy::disallowed_methods, reason = "the standard modules are test data")]
fn load_standard_modules(text: &str, sources: &mut SourceMap, library: &mut Vec<ast::Module>) {
    let imports = text.lines().filter(|line| line.contains("EXTENDS") || line.contains("INSTANCE"));
    for name in imports.flat_map(|line| line.split([' ', ','])) {
        if library.iter().any(|known| known.name.text == name) {
            continue;
        }
        let path = format!("{}/../stdlib/{name}.pax", env!("CARGO_MANIFEST_DIR"));
        let Ok(text) = std::fs::read_to_string(&path) else { continue };
        let modules = lang::parse::parse_all(sources.add(path, text.as_str()), &text).value;
        library.extend(modules.into_iter().map(|module| ast::Module { standard: true, ..module }));
        load_standard_modules(&text, sources, library);
    }
}
