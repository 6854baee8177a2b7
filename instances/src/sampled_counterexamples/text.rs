//! Writes a sampled counterexample in a few lines.

use checker::{Model, Step, Value, Violation};
use lang::ids::Id;
use lang::resolved::ExprKind;

use crate::ConfiguredModel;
use crate::neighbors::Values;

/// The most characters of the false conjunct.
const MAX_CONJUNCT: usize = 120;

/// The constants, the steps and the false conjunct. A counterexample to induction is shown against an `initial` state.
pub(super) fn lines(
    configured: &ConfiguredModel,
    model: &Model,
    constants: &Values,
    violation: &Violation,
    initial: Option<&Vec<Value>>,
) -> Vec<String> {
    let mut lines = Vec::new();
    let constants = constants.iter().filter(|(name, _)| !configured.family().is_model_value(name));
    let constants: Vec<String> = constants.map(|(name, value)| format!("{name} = {value}")).collect();
    if !constants.is_empty() {
        lines.push(format!("with {}", constants.join(", ")));
    }

    match (initial, &violation.trace.steps[..]) {
        (Some(initial), [before, after]) => {
            lines.extend(step_lines(model, violation, initial, before, after));
        }
        _ => lines.extend(violation.trace.render_changes(model).lines().map(str::to_owned)),
    }

    let text = configured.shared.spec.sources.text(violation.span);
    let mut conjunct = text.split_whitespace().collect::<Vec<_>>().join(" ");
    if let Some((end, _)) = conjunct.char_indices().nth(MAX_CONJUNCT) {
        conjunct.replace_range(end.., "...");
    }
    let bindings: Vec<String> =
        violation.bindings.iter().map(|(name, value)| format!("{name} = {value}")).collect();
    let instance = if bindings.is_empty() { String::new() } else { format!(" for {}", bindings.join(", ")) };
    lines.push(format!("then `{conjunct}` is false{instance}"));
    lines
}

/// The variables that the property reads or that are not as initially, and the changes of the step.
fn step_lines(
    model: &Model,
    violation: &Violation,
    initial: &[Value],
    before: &Step,
    after: &Step,
) -> Vec<String> {
    let task = model.task();
    let formulas =
        task.invariants.iter().chain(&task.action_properties).filter(|it| it.name == violation.name);
    let mut is_read = vec![false; initial.len()];
    for part in model.module().reachable(formulas.map(|it| &it.formula)) {
        if let ExprKind::Variable(id, _) = part.kind {
            is_read[id.index()] = true;
        }
    }

    let mut lines = Vec::new();
    let mut changes = Vec::new();
    for (position, name) in model.variables().enumerate() {
        let value = &before.state[position];
        if is_read[position] || *value != initial[position] {
            lines.push(format!("before: {name} = {value}"));
        }
        if is_read[position] {
            add_changes(name, value, &after.state[position], &mut changes);
        }
    }
    if lines.len() < initial.len() {
        lines.push("before: the other variables have initial values".to_owned());
    }
    lines.push(format!("{}: {}", after.label, changes.join(", ")));
    lines
}

/// Appends the differences between two values, by member and by argument.
fn add_changes(path: &str, old: &Value, new: &Value, changes: &mut Vec<String>) {
    match (old, new) {
        _ if old == new => {}
        (Value::Set(before), Value::Set(after)) => {
            changes
                .extend(after.iter().filter(|it| !before.contains(it)).map(|it| format!("{path}: + {it}")));
            changes
                .extend(before.iter().filter(|it| !after.contains(it)).map(|it| format!("{path}: - {it}")));
        }
        (Value::Function(before), Value::Function(after))
            if before.iter().map(|(key, _)| key).eq(after.iter().map(|(key, _)| key)) =>
        {
            for ((key, old_result), (_, new_result)) in before.iter().zip(after) {
                let part = match key {
                    Value::Str(field) if old.as_record().is_some() => format!("{path}.{field}"),
                    Value::Bool(_)
                    | Value::Int(_)
                    | Value::Str(_)
                    | Value::Model(_)
                    | Value::Set(_)
                    | Value::Function(_)
                    | Value::Symbolic(_) => format!("{path}[{key}]"),
                };
                add_changes(&part, old_result, new_result, changes);
            }
        }
        _ => changes.push(format!("{path}: {old} \u{2192} {new}")),
    }
}
