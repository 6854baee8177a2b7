//! Enlarges the constants of a model, and decides whether a proof claims to cover the result. It shares no code with
//! the prover's own search for larger models.

use audit::assumptions::added_assumptions;
use audit::run::Run;
use lang::config::{Replacement, Value};
use project::load::LoadedModule;

use super::prepared;

/// The model with each number greater by one, and one more member in each set of scalars, if it has any of these.
pub(super) fn enlarged(model: &LoadedModule) -> Option<LoadedModule> {
    let mut larger = model.clone();
    let config = &mut larger.configuration.as_mut()?.config;
    for binding in &mut config.bindings {
        if let Replacement::Value(value) = &mut binding.to {
            enlarge(value, &binding.name.text);
        }
    }
    (*config != model.configuration.as_ref()?.config).then_some(larger)
}

fn enlarge(value: &mut Value, name: &str) {
    match value {
        Value::Int(number) => *number += 1,
        Value::Set(members) => members.extend(match members.last() {
            Some(Value::Int(last)) => Some(Value::Int(last + 1)),
            Some(Value::Str(_)) => Some(Value::Str(format!("another{name}"))),
            Some(Value::Model(_)) => Some(Value::Model(format!("another{name}"))),
            Some(Value::Bool(_) | Value::Set(_)) | None => None,
        }),
        Value::Bool(_) | Value::Str(_) | Value::Model(_) => {}
    }
}

/// Whether the conditions that a run reports for a theorem admit a model: it has the bindings that are kept, and
/// falsifies no implicit assumption.
pub(super) fn is_covered(model: &LoadedModule, run: &Run, theorem: &str) -> bool {
    let (Some(larger), Some(proved), Some(typed)) =
        (prepared(model.clone()).model, &run.problem.model, &run.problem.typed)
    else {
        return true;
    };

    let used =
        added_assumptions(run).filter(|it| it.theorems.iter().any(|fact| typed.facts[*fact].name == theorem));
    let assumptions: Vec<String> = used.map(|it| it.statement.clone()).collect();
    proved.family().kept.iter().all(|binding| larger.family().kept.contains(binding))
        && !larger.evaluate_in_module(&assumptions).contains(&Some(false))
}
