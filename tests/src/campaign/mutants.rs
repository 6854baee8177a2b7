//! The mutants of a TLC model: those of `paxprove mutate` for its modules, and changed values in its configuration.

use audit::run::Run;
use lang::ast;
use lang::config::{Binding, Replacement, Value};
use project::load::LoadedModule;
use studies::mutate::operators::{candidate_mutants, sorts_by_span};

/// One change of a model.
pub(super) enum Mutant {
    Module(Box<studies::mutate::Mutant>),
    Configuration(Binding),
}

/// The mutants of a model that `run` has proved, except those whose properties follow from the model's.
pub(super) fn of_model(model: &LoadedModule, run: &Run) -> Vec<Mutant> {
    // The mutation operators start from the theorems, which the configuration adds after all other units.
    let with_theorems = super::prepared(model.clone()).module;
    let sorts = run.problem.typed.as_ref().map_or_default(sorts_by_span);
    let mut of_modules = candidate_mutants(&own_modules(&with_theorems), &sorts, &[]);
    let configuration = model.configuration.as_ref();
    of_modules.retain(|it| {
        !it.is_implied() && it.definition != super::INFERRED && it.is_within(&own_modules(model))
    });

    let mut mutants: Vec<Mutant> = of_modules.into_iter().map(|it| Mutant::Module(Box::new(it))).collect();
    for binding in configuration.iter().flat_map(|it| &it.config.bindings) {
        let Replacement::Value(value) = &binding.to else { continue };
        let rebound =
            |value| Mutant::Configuration(Binding { to: Replacement::Value(value), ..binding.clone() });
        mutants.extend(other_values(value).into_iter().map(rebound));
    }
    mutants
}

impl Mutant {
    pub(super) fn apply(&self, model: &LoadedModule) -> LoadedModule {
        let mut mutant = model.clone();
        match self {
            Self::Module(change) => {
                let (position, changed) = change.apply(&own_modules(model));
                let modules = std::iter::once(&mut mutant.root).chain(&mut mutant.library);
                if let Some(module) = modules.filter(|module| !module.standard).nth(position) {
                    *module = changed;
                }
            }
            Self::Configuration(binding) => {
                if let Some(configuration) = &mut mutant.configuration {
                    configuration.config.bind(binding.clone());
                }
            }
        }
        mutant
    }

    pub(super) fn describe(&self, model: &LoadedModule) -> String {
        match self {
            Self::Module(it) => {
                format!("{} at {}: {}", it.name, it.location_text(&model.sources), it.describe_change())
            }
            Self::Configuration(it) => format!("the configuration with `{}` as {:?}", it.name.text, it.to),
        }
    }
}

fn own_modules(model: &LoadedModule) -> Vec<&ast::Module> {
    std::iter::once(&model.root).chain(&model.library).filter(|module| !module.standard).collect()
}

/// Values near a configured one.
fn other_values(value: &Value) -> Vec<Value> {
    match value {
        Value::Bool(truth) => vec![Value::Bool(!truth)],
        Value::Int(number) => {
            let mut others = vec![-1, 0, number - 1, number + 1];
            others.sort_unstable();
            others.dedup();
            others.into_iter().filter(|other| other != number).map(Value::Int).collect()
        }
        Value::Set(members) => (0..members.len()).map(|size| Value::Set(members[..size].to_vec())).collect(),
        Value::Str(_) | Value::Model(_) => Vec::new(),
    }
}
