//! Compiles a module with its TLC configuration for the model checker, and evaluates expressions on that
//! model.

use checker::{Model, Named, Settings, Task, Value};
use lang::ast;
use lang::config::{self, Config, Replacement};
use lang::diag::{Code, Diagnostic, Severity};
use lang::resolve::{self, Purpose, UnparsedNames};
use lang::resolved;
use lang::source::SourceMap;

/// The evaluation steps for one expression of [`evaluate`].
const EVALUATION_STEPS: u64 = 2_000_000;

/// Compiles the configured model. It needs no sorts. The errors are those of names, in the module or the
/// configuration.
pub fn compile(
    sources: &mut SourceMap,
    root: &ast::Module,
    library: &[ast::Module],
    config: &Config,
) -> Result<Model, Vec<Diagnostic>> {
    let Prepared { mut module, settings } = prepare(sources, root, library, config)?;
    let task = Task::configured(&mut module, config, &settings)?;
    Ok(Model::new(module, task, &settings))
}

/// A module that is resolved for model checking.
#[derive(Debug)]
pub struct Prepared {
    /// The module, with the bindings of the configuration applied.
    pub module: resolved::Module,
    /// The settings that follow from its sources.
    pub settings: Settings,
}

/// The first half of [`compile`], for callers that change the settings or the task.
pub fn prepare(
    sources: &mut SourceMap,
    root: &ast::Module,
    library: &[ast::Module],
    config: &Config,
) -> Result<Prepared, Vec<Diagnostic>> {
    let mut library = library.to_vec();
    let standard_files = checker::override_standard_modules(&mut library, sources).into_iter().collect();
    let options = resolve::Options {
        purpose: Purpose::ModelChecking,
        bindings: &config.bindings,
        ..Default::default()
    };
    let resolved = resolve::resolve_with(root, &library, UnparsedNames::default(), &options);
    if resolved.has_errors() {
        return Err(resolved
            .diagnostics
            .into_iter()
            .filter(|found| found.severity == Severity::Error)
            .collect());
    }
    // TLC reads the configuration first, then the root module, then the modules that it refers to.
    let configured = config.bindings.iter().filter(|binding| matches!(binding.to, Replacement::Value(_)));
    let modules = std::iter::once(root).chain(library.iter().filter(|module| !module.standard));
    let mut files: Vec<_> = configured
        .map(|binding| binding.name.span.file)
        .chain(modules.map(|module| module.span.file))
        .collect();
    files.dedup();
    let string_order =
        files.into_iter().flat_map(|file| config::words(file, &sources.files[file].text)).collect();
    let environment =
        std::env::vars_os().filter_map(|(name, value)| name.into_string().ok().zip(value.into_string().ok()));
    let settings =
        Settings { standard_files, string_order, environment: environment.collect(), ..Settings::default() };
    Ok(Prepared { module: resolved.value, settings })
}

/// Evaluates constant expressions, given as TLA+ text, on the configured model. The names of the root module
/// are in scope.
pub fn evaluate(
    sources: &mut SourceMap,
    root: &ast::Module,
    library: &[ast::Module],
    config: &Config,
    expressions: &[String],
) -> Vec<Result<Value, Diagnostic>> {
    match evaluate_all(sources, root, library, config, expressions) {
        Ok(values) => values,
        Err(mut errors) if expressions.len() == 1 => vec![Err(errors.swap_remove(0))],
        // An expression with a syntax error or an unknown name must not affect the others, so bisect.
        Err(_) => {
            let halves = expressions.chunks(expressions.len().div_ceil(2).max(1));
            halves.flat_map(|half| evaluate(sources, root, library, config, half)).collect()
        }
    }
}

fn evaluate_all(
    sources: &mut SourceMap,
    root: &ast::Module,
    library: &[ast::Module],
    config: &Config,
    expressions: &[String],
) -> Result<Vec<Result<Value, Diagnostic>>, Vec<Diagnostic>> {
    let mut root = root.clone();
    // No identifier has a space, so these names are fresh.
    let name = |position: usize| format!("expression {position}");
    for (position, expression) in expressions.iter().enumerate() {
        let text = format!("---- MODULE Expression ----\nValue ==\n{expression}\n====\n");
        let parsed = lang::parse::parse(sources.add("expression", text.as_str()), &text);
        if parsed.has_errors() {
            return Err(parsed.diagnostics);
        }
        let span = parsed.value.span;
        let Ok([mut unit]) = <[ast::Unit; 1]>::try_from(parsed.value.units) else {
            return Err(vec![Diagnostic::error(
                Code("not-evaluated"),
                "expected a single expression",
                span,
                "",
            )]);
        };
        if let ast::UnitKind::Operator(def) = &mut unit.kind {
            def.name.text = name(position);
        }
        root.units.push(unit);
    }
    let Prepared { module, settings } = prepare(sources, &root, library, config)?;
    let named = |name: String| Named { formula: module.names[&name].clone(), name };
    let task = Task { constants: (0..expressions.len()).map(name).map(named).collect(), ..Task::default() };
    let values = Model::new(module, task, &settings).evaluate_constants(EVALUATION_STEPS);
    let mut results = Vec::new();
    for value in values {
        results.push(value.map_err(|error| error.diagnostic()));
    }
    Ok(results)
}
