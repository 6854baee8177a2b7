//! Turns a small instance of a module without a configuration into a model for the model checker.

use eval::instance::{Constant, Instance};
use eval::show::Names;
use instances::ParsedSpec;
use lang::config::{self, Config};
use lang::typed::{Module, Symbol};
use problem::Problem;

/// A module with a configuration that only gives values to its constants.
pub(super) struct InstanceModel {
    pub(super) spec: ParsedSpec,
    pub(super) config: Config,
    /// The values, as `N = 3`.
    pub(super) bindings: Vec<String>,
}

/// The model of an instance, if a configuration can express its constants.
pub(super) fn as_model(problem: &Problem, module: &Module, instance: &Instance) -> Option<InstanceModel> {
    let names = Names::new(module, instance);
    let binding = |(symbol, constant): (&Symbol, &Constant)| match constant {
        Constant::Value(value) => Some(format!("{} = {}", symbol.name, names.value(value))),
        Constant::Operator { .. } => None,
    };
    let bindings: Vec<String> =
        module.constants.iter().zip(&instance.constants).map(binding).collect::<Option<_>>()?;

    let text: Vec<String> = bindings.iter().map(|binding| format!("CONSTANT {binding}")).collect();
    let text = text.join("\n");
    let mut spec = without_values(problem).spec;
    let parsed = config::parse(spec.sources.add("instance", text.as_str()), &text);
    (!parsed.has_errors()).then_some(InstanceModel { spec, config: parsed.value, bindings })
}

/// The model that gives no constant a value. It can be checked only if the module has none.
pub(super) fn without_values(problem: &Problem) -> InstanceModel {
    let spec = ParsedSpec {
        sources: problem.sources.clone(),
        root: problem.ast.clone(),
        library: problem.library.clone(),
    };
    InstanceModel { spec, config: Config::default(), bindings: Vec::new() }
}
