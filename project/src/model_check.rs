//! Compiles a module with its TLC configuration for the model checker, and evaluates expressions on that
//! model.

use std::path::Path;
use std::sync::Arc;

use checker::{Model, Named, Settings, Task, Value};
use lang::ast;
use lang::config::Config;
use lang::diag::{Code, Diagnostic, Severity};
use lang::resolve::{self, Purpose, UnparsedNames};
use lang::resolved::{self, ExprKind, Level};
use lang::source::{FileId, SourceMap};

use crate::module_environment::readable_variables;
use crate::module_files::ModuleFiles;
use crate::string_order::string_order;

/// The evaluation steps for one expression of [`evaluate`].
pub const EVALUATION_STEPS: u64 = 2_000_000;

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
    prepare_for(Purpose::ModelChecking, sources, root, library, config)
}

/// [`prepare`], for either purpose of a search.
pub fn prepare_for(
    purpose: Purpose,
    sources: &mut SourceMap,
    root: &ast::Module,
    library: &[ast::Module],
    config: &Config,
) -> Result<Prepared, Vec<Diagnostic>> {
    prepare_with_generated(purpose, sources, root, library, config, &[])
}

/// In the generated files, names such as `Nat` have their standard meanings.
fn prepare_with_generated(
    purpose: Purpose,
    sources: &mut SourceMap,
    root: &ast::Module,
    library: &[ast::Module],
    config: &Config,
    generated_files: &[FileId],
) -> Result<Prepared, Vec<Diagnostic>> {
    let string_order = string_order(sources, root, library, config);
    let mut library = library.to_vec();
    let standard_files = checker::override_standard_modules(&mut library, sources).into_iter().collect();
    let options = resolve::Options { purpose, bindings: &config.bindings, generated_files };
    let resolved = resolve::resolve_with(root, &library, UnparsedNames::default(), &options);
    if resolved.has_errors() {
        return Err(resolved
            .diagnostics
            .into_iter()
            .filter(|found| found.severity == Severity::Error)
            .collect());
    }
    let environment = readable_variables(sources.files.iter().map(|file| &*file.text));
    let files = ModuleFiles::new(Path::new(&sources.files[root.span.file].name), false);
    let settings = Settings {
        standard_files,
        string_order,
        environment_refusal: environment.clone().and_then(Result::err),
        environment: environment.into_iter().flatten().flatten().collect(),
        files: Some(Arc::new(files)),
        itf_types: checker::ItfTypes::of(&resolved.value, sources),
        ..Settings::default()
    };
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
    values_of(prepare_with(sources, root, library, config, expressions), expressions.len())
}

/// [`evaluate`] for added assumptions, which are read as the kernel reads them: `Nat` is the set of all natural
/// numbers, even if the module or the configuration defines that name.
pub fn evaluate_added_assumptions(
    sources: &mut SourceMap,
    root: &ast::Module,
    library: &[ast::Module],
    config: &Config,
    assumptions: &[String],
) -> Vec<Result<Value, Diagnostic>> {
    values_of(prepare_texts(sources, root, library, config, assumptions, Author::Prover), assumptions.len())
}

/// Who has written a text.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Author {
    User,
    Prover,
}

fn values_of(
    prepared: Result<(Prepared, Vec<ResolvedText>), Box<Diagnostic>>,
    n_expressions: usize,
) -> Vec<Result<Value, Diagnostic>> {
    let (Prepared { module, settings }, resolved) = match prepared {
        Ok(prepared) => prepared,
        Err(error) => return vec![Err(*error); n_expressions],
    };

    let named = |formula: &resolved::Expr| Named { name: String::new(), formula: formula.clone() };
    let task = Task { constants: resolved.iter().flatten().map(named).collect(), ..Task::default() };
    let mut values = Model::new(module, task, &settings).evaluate_constants(EVALUATION_STEPS).into_iter();

    let mut results = Vec::new();
    for expression in resolved {
        results.push(match expression {
            Ok(_) => values.next().expect("one value for each expression").map_err(|it| it.diagnostic()),
            Err(error) => Err(error),
        });
    }
    results
}

/// An expression that was given as text, or its first error.
pub type ResolvedText = Result<resolved::Expr, Diagnostic>;

/// [`prepare`], which also resolves expressions in the scope of the root module. An error in one of them does not
/// affect the others.
pub fn prepare_with(
    sources: &mut SourceMap,
    root: &ast::Module,
    library: &[ast::Module],
    config: &Config,
    expressions: &[String],
) -> Result<(Prepared, Vec<ResolvedText>), Box<Diagnostic>> {
    prepare_texts(sources, root, library, config, expressions, Author::User)
}

fn prepare_texts(
    sources: &mut SourceMap,
    root: &ast::Module,
    library: &[ast::Module],
    config: &Config,
    expressions: &[String],
    author: Author,
) -> Result<(Prepared, Vec<ResolvedText>), Box<Diagnostic>> {
    // No identifier has a space, so these names are fresh.
    let name = |position: usize| format!("expression {position}");
    let mut units: Vec<Result<ast::Unit, Diagnostic>> = Vec::new();
    for (position, expression) in expressions.iter().enumerate() {
        units.push(parse_definition(sources, name(position), expression).map_err(|error| *error));
    }

    let files = units.iter().flatten().map(|unit| unit.span.file);
    let generated: Vec<FileId> = files.filter(|_| author == Author::Prover).collect();

    let prepared = loop {
        let mut root = root.clone();
        root.units.extend(units.iter().flatten().cloned());
        let prepared =
            prepare_with_generated(Purpose::ModelChecking, sources, &root, library, config, &generated);
        let mut errors = match prepared {
            Ok(prepared) => break prepared,
            Err(errors) => errors,
        };

        let n_usable = units.iter().flatten().count();
        for error in &errors {
            let has_it = |unit: &ast::Unit| unit.span.file == error.primary.span.file;
            if let Some(unit) = units.iter_mut().find(|unit| unit.as_ref().is_ok_and(has_it)) {
                *unit = Err(error.clone());
            }
        }
        if units.iter().flatten().count() == n_usable {
            return Err(Box::new(errors.swap_remove(0)));
        }
    };

    let mut resolved = Vec::new();
    for (position, unit) in units.into_iter().enumerate() {
        resolved.push(unit.map(|unit| {
            let unsupported = || resolved::Expr::new(ExprKind::Error, Level::Constant, unit.span);
            prepared.module.names.get(&name(position)).cloned().unwrap_or_else(unsupported)
        }));
    }
    Ok((prepared, resolved))
}

/// Parses an expression as the body of a definition, in a source of its own.
fn parse_definition(
    sources: &mut SourceMap,
    name: String,
    expression: &str,
) -> Result<ast::Unit, Box<Diagnostic>> {
    let mut parsed = lang::parse::parse_declarations(
        sources,
        "expression",
        "Expression",
        &format!("Value ==\n{expression}"),
    );
    if parsed.has_errors() {
        return Err(Box::new(parsed.diagnostics.swap_remove(0)));
    }

    let span = parsed.value.span;
    let Ok([mut unit]) = <[ast::Unit; 1]>::try_from(parsed.value.units) else {
        return Err(Diagnostic::error(Code("not-evaluated"), "expected a single expression", span, "").into());
    };
    if let ast::UnitKind::Operator(def) = &mut unit.kind {
        def.name.text = name;
    }
    Ok(unit)
}
