//! What the prover needs from the model checker: validating a configuration, checking a model, evaluating constants.
//!
//! Invariant: whatever cannot be evaluated or checked is reported as such, never as true.

mod constants;

use std::collections::BTreeMap;
use std::fmt::Write as _;

use lang::ast::{self, UnitKind};
use lang::config::{self, Config};
use lang::parse;
use lang::resolve::{Lost, Options, resolve, resolve_with};
use lang::source::SourceMap;

pub(super) use self::constants::Value;
use super::{ModelCheck, Spec};
use crate::attempt::Solving;
use crate::load::{Loaded, add_standard};

/// The standard modules that formulas about constants may use.
const STANDARD: [&str; 5] = ["Naturals", "Integers", "Sequences", "FiniteSets", "TLC"];

/// Adds an error for each name of the configuration that the module does not define. Returns why there is no model to
/// check, if there is none.
pub(super) fn validate(loaded: &mut Loaded, config: &Config) -> Option<String> {
    let module = resolve(&loaded.root, &loaded.library, Lost::default()).value;
    let known: Vec<String> = module.defs.iter().map(|def| def.name.clone()).collect();
    let single =
        [&config.specification, &config.init, &config.next, &config.view, &config.symmetry, &config.alias];
    let lists = [&config.constraints, &config.action_constraints, &config.postconditions, &config.possible];
    let names = single.into_iter().flatten().chain(lists.into_iter().flatten());
    let unknown = names.filter(|name| !known.contains(&name.text));
    loaded.diagnostics.extend(unknown.map(|name| config::unknown_name(name, "definition", &known)));
    let mut constants = module.constants.iter().map(|constant| &constant.name.text);
    let unbound = constants.find(|name| config.bindings.iter().all(|binding| binding.name.text != **name));
    unbound.map(|name| format!("`{name}` has no value"))
}

/// Checks the model within a small budget.
pub(super) fn check(_spec: &Spec, _config: &Config, _solving: &Solving<'_>) -> ModelCheck {
    ModelCheck::not_checked("no model checker is available".to_owned())
}

/// The configured value of each of these constants.
pub(super) fn evaluate(spec: &Spec, config: &Config, names: &[String]) -> Vec<Option<Value>> {
    let mut root = spec.root.clone();
    root.units.extend(parse_module(&mut spec.sources.clone(), &definitions(names)).units);
    let options = Options { bindings: &config.bindings, ..Options::default() };
    values_of_definitions(&resolve_with(&root, &spec.library, Lost::default(), &options).value, names.len())
}

/// The truth value of each formula where the constants have these values.
///
/// The formulas are evaluated in a module of their own. There `Nat` is not overridden, and bound variables clash with no
/// name of the user's module.
pub(super) fn evaluate_formulas(values: &BTreeMap<String, Value>, formulas: &[String]) -> Vec<Option<bool>> {
    let mut model_values = Vec::new();
    let mut text = String::new();
    for (name, value) in values {
        let _ = writeln!(text, "{name} == {}", value.to_tla(&mut model_values));
    }
    let names: Vec<String> = (0..model_values.len()).map(constants::model_value_name).collect();
    let declared = if names.is_empty() { String::new() } else { format!("CONSTANTS {}\n", names.join(", ")) };
    let mut sources = SourceMap::default();
    let mut library = Vec::new();
    for name in STANDARD {
        add_standard(name, &mut sources, &mut library);
    }
    let text = format!("EXTENDS Integers, FiniteSets, TLC\n{declared}{text}{}", definitions(formulas));
    let mut root = parse_module(&mut sources, &text);
    root.units.retain(|unit| !matches!(unit.kind, UnitKind::Theorem(_)));
    let to_model_value = |name: &String| config::Binding {
        name: ast::Name { text: name.clone(), span: root.name.span },
        module: None,
        args: Vec::new(),
        to: config::Replacement::Value(config::Value::Model(name.clone())),
    };
    let bindings: Vec<config::Binding> = names.iter().map(to_model_value).collect();
    let module = resolve_with(
        &root,
        &library,
        Lost::default(),
        &Options { bindings: &bindings, ..Options::default() },
    );
    let truth = |value: Option<Value>| if let Some(Value::Bool(truth)) = value { Some(truth) } else { None };
    values_of_definitions(&module.value, formulas.len()).into_iter().map(truth).collect()
}

fn definition_name(idx: usize) -> String {
    format!("EvaluatedExpression{idx}")
}

fn definitions(expressions: &[String]) -> String {
    let lines: Vec<String> = expressions
        .iter()
        .enumerate()
        .map(|(idx, text)| format!("{} == {text}\n", definition_name(idx)))
        .collect();
    lines.concat()
}

fn parse_module(sources: &mut SourceMap, body: &str) -> ast::Module {
    let text = format!("---- MODULE Expressions ----\n{body}====\n");
    parse::parse(sources.add("expressions", text.as_str()), &text).value
}

fn values_of_definitions(module: &lang::resolved::Module, n_definitions: usize) -> Vec<Option<Value>> {
    let value = |idx| {
        constants::evaluate(module, &module.defs.iter().find(|def| def.name == definition_name(idx))?.body)
    };
    (0..n_definitions).map(value).collect()
}
