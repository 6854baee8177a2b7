//! Builds *neighbors*: copies of the configured model with other values for some constants.

pub mod resize;

use std::collections::BTreeMap;
use std::fmt::Write as _;

use lang::ast::Name;
use lang::config::{self, Binding, Config, Replacement};
use lang::source::Span;

use crate::ParsedSpec;
use crate::backend::Value;

/// Values of constants, by name.
pub type Values = BTreeMap<String, Value>;

/// The module and the configuration with other values for some constants. A configuration cannot write a function,
/// so the module gets a definition for each value with one.
pub fn with_values(spec: &ParsedSpec, config: &Config, changed: &Values) -> (ParsedSpec, Config) {
    let (mut spec, mut config) = (spec.clone(), config.clone());
    let mut defined = Values::new();
    for binding in config.bindings.iter_mut().filter(|it| it.module.is_none()) {
        let Some(value) = changed.get(&binding.name.text) else { continue };
        binding.to = if let Some(literal) = config_value(value) {
            Replacement::Value(literal)
        } else {
            let text = format!("NeighborValueNumber{}", defined.len());
            defined.insert(text.clone(), value.clone());
            Replacement::Definition(Name { text, span: binding.name.span })
        };
    }

    let (units, model_values) = definitions(&defined);
    let added = lang::parse::parse_declarations(&mut spec.sources, "neighbor", "Neighbor", &units).value;
    config.bindings.extend(model_values.bindings(added.name.span));
    spec.root.units.extend(added.units);
    (spec, config)
}

fn config_value(value: &Value) -> Option<config::Value> {
    Some(match value {
        Value::Bool(truth) => config::Value::Bool(*truth),
        Value::Int(number) => config::Value::Int((*number).into()),
        Value::Str(text) => config::Value::Str(text.clone()),
        Value::Model(name) => config::Value::Model(name.clone()),
        Value::Set(items) => config::Value::Set(items.iter().map(config_value).collect::<Option<_>>()?),
        Value::Function(_) | Value::Symbolic(_) => return None,
    })
}

/// TLA+ text that defines each name as its value, after it declares a constant for each model value.
pub(super) fn definitions(values: &Values) -> (String, ModelValues) {
    let (mut model_values, mut defined) = (ModelValues::default(), String::new());
    for (name, value) in values {
        let _ = writeln!(defined, "{name} == {}", model_values.print(value, 0));
    }

    let mut declared = String::new();
    for constant in model_values.constants.values() {
        let _ = writeln!(declared, "CONSTANT {constant}");
    }
    (declared + &defined, model_values)
}

/// The constants that stand for model values in a generated text.
#[derive(Default)]
pub(super) struct ModelValues {
    constants: BTreeMap<String, String>,
}

impl ModelValues {
    /// The bindings of the constants to their model values.
    pub(super) fn bindings(self, span: Span) -> Vec<Binding> {
        let bind = |(value, text)| Binding {
            name: Name { text, span },
            module: None,
            args: Vec::new(),
            to: Replacement::Value(config::Value::Model(value)),
        };
        self.constants.into_iter().map(bind).collect()
    }

    /// A value as TLA+ that needs no operator of the module `TLC`. `depth` counts the functions around it.
    fn print(&mut self, value: &Value, depth: usize) -> String {
        match value {
            Value::Model(name) => {
                let fresh = format!("ModelValueNumber{}", self.constants.len());
                self.constants.entry(name.clone()).or_insert(fresh).clone()
            }
            Value::Set(items) => {
                let items: Vec<String> = items.iter().map(|item| self.print(item, depth)).collect();
                format!("{{{}}}", items.join(", "))
            }
            Value::Function(pairs) if !pairs.is_empty() => {
                let argument = format!("ArgumentNumber{depth}");
                let (mut keys, mut arms) = (Vec::new(), Vec::new());
                for (key, result) in pairs {
                    let key = self.print(key, depth + 1);
                    arms.push(format!("{argument} = {key} -> {}", self.print(result, depth + 1)));
                    keys.push(key);
                }
                format!("[{argument} \\in {{{}}} |-> CASE {}]", keys.join(", "), arms.join(" [] "))
            }
            Value::Bool(_) | Value::Int(_) | Value::Str(_) | Value::Function(_) | Value::Symbolic(_) => {
                value.to_string()
            }
        }
    }
}
