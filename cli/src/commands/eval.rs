//! `paxprove eval`: evaluates expressions in the scope of a module, on its constants or along a saved trace.

use std::fmt::Write as _;
use std::path::Path;

use anyhow::{Context as _, Result, anyhow};
use checker::{Behavior, Evaluator, Limit, Named, Program, Stuck, Task, Value};
use lang::diag::{Code, Diagnostic, Severity};
use lang::resolved::{Expr, ExprKind, Level, Module};
use project::files::{self, InputKind};
use project::load::{LoadedModule, import_core_modules, load_configured, use_built_in_operators};
use project::model_check::{Prepared, prepare_with};
use report::diagnostics::render_diagnostics;
use report::text::Style;
use serde_json::json;
use verdict::exit::ExitStatus;

use super::Output;
use super::model_check::constant_binding;
use crate::args::{Eval, ExplanationFormat};
use crate::supervisor::Supervisor;

/// The memory for values.
const MAX_BYTES: usize = 2 << 30;

/// A module that is compiled with the expressions as its invariants.
struct Compiled {
    program: Program,
    expressions: Vec<Expr>,
}

/// The value of an expression, or the reason why it has none.
struct Evaluation {
    /// The number of the state, or of the first state of the step; `None` for a constant expression.
    state: Option<usize>,
    result: Result<Value, Box<Diagnostic>>,
}

/// Evaluates the expressions and prints their values.
pub fn run(args: &Eval, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let mut loaded = load_configured(&args.file, &args.include, args.config.as_deref())?;
    super::warn_of_ignored_code(&loaded.diagnostics)?;
    supervisor.handle_interrupts()?;
    let compiled = match compile(&mut loaded, args)? {
        Ok(compiled) => compiled,
        Err(errors) => {
            return Ok(Output {
                text: render_diagnostics(&loaded.sources, &errors, style),
                status: ExitStatus::Usage,
            });
        }
    };
    let states = args.trace.as_deref().map(|path| read_trace(path, &compiled.program)).transpose()?;

    let stop = || supervisor.stop.is_set().then_some(Limit::Interrupted);
    let mut evaluator = Evaluator::new(&compiled.program, MAX_BYTES, &stop);
    let terms = compiled.program.invariants.iter().map(|(_, term)| *term);
    let results: Vec<Vec<Evaluation>> = terms
        .zip(&compiled.expressions)
        .map(|(term, expression)| {
            evaluate(&mut evaluator, term, expression, states.as_deref().unwrap_or_default())
        })
        .collect();

    let text = match args.format {
        ExplanationFormat::Human => render_text(&loaded, args, &compiled, &results, style),
        ExplanationFormat::Json => render_json(args, &results)?,
    };
    let has_values = results.iter().flatten().all(|evaluation| evaluation.result.is_ok());
    Ok(Output { text, status: if has_values { ExitStatus::Proved } else { ExitStatus::Undecided } })
}

fn compile(loaded: &mut LoadedModule, args: &Eval) -> Result<Result<Compiled, Vec<Diagnostic>>> {
    if loaded.diagnostics.iter().any(|found| found.severity == Severity::Error) {
        return Ok(Err(loaded.diagnostics.clone()));
    }
    let mut config = loaded.configuration.as_ref().map_or_default(|found| found.config.clone());
    for (name, text) in &args.constant {
        config.bind(constant_binding(loaded, name, text)?);
    }
    import_core_modules(&mut loaded.sources, &mut loaded.root, &mut loaded.library);
    let built_in_files = use_built_in_operators(loaded);
    let (Prepared { mut module, mut settings }, resolved) =
        match prepare_with(&mut loaded.sources, &loaded.root, &loaded.library, &config, &args.expressions) {
            Ok(prepared) => prepared,
            Err(error) => return Ok(Err(vec![*error])),
        };
    settings.standard_files.extend(built_in_files);
    settings.compares_parts = true;

    let mut expressions = Vec::new();
    let mut errors = Vec::new();
    for expression in resolved {
        match expression {
            Ok(expression) => {
                errors.extend(level_error(written(&module, &expression), args.trace.is_some()));
                expressions.push(expression);
            }
            Err(error) => errors.push(error),
        }
    }
    if !errors.is_empty() {
        return Ok(Err(errors));
    }

    // The specification only tells how to read a trace, for example whether a string is a model value.
    let at = loaded.root.name.span;
    let specified = args.trace.as_ref().and_then(|_| {
        let mut task = Task::configured(&mut module, &config, &settings).ok()?;
        if task.behavior.is_none() {
            task.add_theorems(&mut module, &[], at).ok()?;
        }
        task.behavior
    });
    let anything = Expr::new(ExprKind::Bool(true), Level::Constant, at);
    let behavior = specified.unwrap_or(Behavior { init: anything.clone(), next: anything });

    let named: Vec<Named> =
        expressions.iter().map(|formula| Named { name: String::new(), formula: formula.clone() }).collect();
    Ok(Ok(Compiled {
        program: Program::new(&module, &behavior, &Task { invariants: named, ..Task::default() }, &settings),
        expressions,
    }))
}

/// The user's text of an expression, which is the body of a generated definition.
fn written<'m>(module: &'m Module, expression: &'m Expr) -> &'m Expr {
    if let ExprKind::Apply(id, ..) = expression.kind { &module.defs[id].body } else { expression }
}

/// The error for an expression that needs more states than there are.
fn level_error(expression: &Expr, has_trace: bool) -> Option<Diagnostic> {
    let (message, help) = match expression.level {
        Level::Constant => return None,
        Level::State | Level::Action if has_trace => return None,
        Level::State | Level::Action => (
            "this expression reads variables, but there is no state",
            "pass `--trace` with a trace that `model-check --itf FILE` has saved",
        ),
        Level::Temporal => (
            "a temporal formula has no value in a state",
            "check it with `paxprove model-check --check NAME`",
        ),
    };
    Some(Diagnostic::error(Code("wrong-level"), message, expression.span, "cannot be evaluated").help(help))
}

fn read_trace(path: &Path, program: &Program) -> Result<Vec<Vec<Value>>> {
    let text =
        files::read(path, InputKind::Source).with_context(|| format!("cannot read `{}`", path.display()))?;
    conform::read_states(&text, program).map_err(|problem| {
        let help = problem.help.map_or_default(|help| format!("; {help}"));
        anyhow!("`{}`: {}{help}", path.display(), problem.message)
    })
}

/// The values of an expression: one if it is constant, and otherwise one for each state or step.
fn evaluate(
    evaluator: &mut Evaluator<'_>,
    term: usize,
    expression: &Expr,
    states: &[Vec<Value>],
) -> Vec<Evaluation> {
    let mut value_in = |states: &[Vec<Value>]| {
        evaluator.collect_garbage(&mut []);
        // The registers of the primed variables follow those of the unprimed ones.
        for (register, value) in states.iter().flatten().enumerate() {
            let value = evaluator.import(value);
            evaluator.replace_register(register, Some(value));
        }
        evaluator.allow_steps(u64::MAX);
        match evaluator.value(term) {
            Ok(value) => Ok(evaluator.export(value)),
            Err(Stuck::Error(error)) => Err(Box::new(error.diagnostic())),
            Err(Stuck::Limit(limit)) => {
                let reason = if limit == Limit::Memory { "has run out of memory" } else { "was stopped" };
                let message = format!("the evaluation {reason}");
                Err(Box::new(Diagnostic::error(Code("not-evaluated"), message, expression.span, "")))
            }
        }
    };

    if expression.level == Level::Constant {
        return vec![Evaluation { state: None, result: value_in(&[]) }];
    }
    let windows = states.windows(if expression.level == Level::Action { 2 } else { 1 });
    windows
        .enumerate()
        .map(|(number, states)| Evaluation { state: Some(number), result: value_in(states) })
        .collect()
}

/// A line for each value, under its expression if there are several, and then the first error of each expression.
fn render_text(
    loaded: &LoadedModule,
    args: &Eval,
    compiled: &Compiled,
    results: &[Vec<Evaluation>],
    style: Style,
) -> String {
    let mut out = String::new();
    let indent = if results.len() > 1 { "  " } else { "" };
    for ((text, expression), evaluations) in args.expressions.iter().zip(&compiled.expressions).zip(results) {
        if results.len() > 1 {
            let _ = writeln!(out, "{text}");
        }
        for Evaluation { state, result } in evaluations {
            let place = match state {
                Some(number) if expression.level == Level::Action => format!("{number} -> {}: ", number + 1),
                Some(number) => format!("{number}: "),
                None => String::new(),
            };
            let value = result.as_ref().map_or_else(|_| "no value".to_owned(), Value::to_string);
            let _ = writeln!(out, "{indent}{place}{value}");
        }
    }

    let first_error =
        |all: &Vec<Evaluation>| all.iter().find_map(|evaluation| evaluation.result.clone().err());
    let errors: Vec<Diagnostic> = results.iter().filter_map(first_error).map(|error| *error).collect();
    out + &render_diagnostics(&loaded.sources, &errors, style)
}

fn render_json(args: &Eval, results: &[Vec<Evaluation>]) -> Result<String> {
    let entry = |Evaluation { state, result }: &Evaluation| match result {
        Ok(value) => json!({ "state": state, "value": value.to_itf(), "text": value.to_string() }),
        Err(error) => json!({ "state": state, "error": error.message }),
    };
    let expressions = args.expressions.iter().zip(results).map(|(text, evaluations)| {
        json!({ "expression": text, "values": evaluations.iter().map(entry).collect::<Vec<_>>() })
    });
    Ok(serde_json::to_string_pretty(&json!({ "schema": 1, "expressions": expressions.collect::<Vec<_>>() }))?
        + "\n")
}
