//! Formats states, steps and finite instances as text, for all reports that show them.

use std::sync::Arc;

use eval::instance::{Constant, Instance};
use eval::show::{Names, action_text, is_sequence};
use eval::successors::Label;
use eval::value::{State, Value};
use lang::sort::Sort;
use lang::typed::{ConstantId, Expr, ExprKind, FactKind, Module};

/// Lists the values of the constants in a finite instance, one per line, followed by the choices made for
/// `CHOOSE`.
pub fn format_constants(module: &Module, instance: &Instance, names: &Names<'_>) -> Vec<String> {
    let constants = module.constants.iter().zip(&instance.constants);
    let mut lines: Vec<String> = constants
        .map(|(symbol, constant)| match constant {
            Constant::Value(value @ Value::Element(..)) if names.value(value) == symbol.name => {
                format!("{} is a model value", symbol.name)
            }
            Constant::Value(value) => format!("{} = {}", symbol.name, names.value(value)),
            Constant::Operator { entries, otherwise } => {
                let entries = entries.iter().map(|(args, value)| {
                    let args: Vec<String> = args.iter().map(|arg| names.value(arg)).collect();
                    format!("{}({}) = {}", symbol.name, args.join(", "), names.value(value))
                });
                let otherwise = format!("{}(...) = {} otherwise", symbol.name, names.value(otherwise));
                entries.chain([otherwise]).collect::<Vec<_>>().join(", ")
            }
        })
        .collect();
    let several = instance.choices.table.iter().filter(|(candidates, _)| candidates.len() > 1);
    lines.extend(several.map(|(candidates, taken)| {
        let candidates: Vec<String> = candidates.iter().map(|value| names.value(value)).collect();
        format!("CHOOSE picks {} from {}", names.value(taken), candidates.join(", "))
    }));
    let without_witness = instance.choices.without_witness.values();
    lines.extend(without_witness.map(|value| format!("CHOOSE without a witness is {}", names.value(value))));
    if instance.choices.undefined.is_some() {
        lines.push("undefined terms have arbitrary values, here 0, FALSE, {} and so on".to_owned());
    }
    lines
}

/// A hint for an instance in which two constant sets overlap and no assumption mentions both. The author of
/// `CONSTANTS Client, Server` rarely intends a client to be a server.
pub fn overlap_hint(module: &Module, instance: &Instance) -> Option<String> {
    let sets: Vec<(ConstantId, &Arc<[Value]>)> = module
        .constants
        .iter_enumerated()
        .zip(&instance.constants)
        .filter_map(|((id, symbol), constant)| match (&symbol.sort, constant) {
            (Sort::Set(element), Constant::Value(Value::Set(items)))
                if matches!(**element, Sort::Uninterpreted(_)) =>
            {
                Some((id, items))
            }
            (_, _) => None,
        })
        .collect();
    let mentions = |formula: &Expr, id: ConstantId| {
        vcgen::expr::any(formula, &mut |part| matches!(part.kind, ExprKind::Constant(other) if other == id))
    };
    let is_free = |one: ConstantId, other: ConstantId| {
        let mut assumed = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
        !assumed.any(|fact| mentions(&fact.statement, one) && mentions(&fact.statement, other))
    };
    let mut pairs =
        sets.iter().enumerate().flat_map(|(n, one)| sets[n + 1..].iter().map(move |other| (one, other)));
    let (one, other) = pairs.find(|((one, items), (other, others))| {
        items.iter().any(|item| others.contains(item)) && is_free(*one, *other)
    })?;
    let (one, other) = (&module.constants[one.0].name, &module.constants[other.0].name);
    Some(format!(
        "`{one}` and `{other}` overlap in this counterexample, which the module allows; if they are \
         disjoint, add `ASSUME {one} \\cap {other} = {{}}`"
    ))
}

/// Formats an action with its arguments and its other existential witnesses: `Vote(a = a1), m = ...`.
pub fn format_action(names: &Names<'_>, label: &Label) -> String {
    action_text(&label.action, &label.args, &label.taken, |value| names.output(value))
}

/// Formats names with their values: `a = a1, m = ...`.
pub fn format_bindings<'v>(
    names: &Names<'_>,
    pairs: impl IntoIterator<Item = &'v (String, Value)>,
) -> String {
    let pairs = pairs.into_iter().map(|(name, value)| format!("{name} = {}", names.value(value)));
    pairs.collect::<Vec<String>>().join(", ")
}

/// Lists the changes that a step makes, one line per changed part of a variable.
pub fn state_changes(module: &Module, names: &Names<'_>, before: &State, after: &State) -> Vec<String> {
    let mut lines = Vec::new();
    for (symbol, (before, after)) in module.variables.iter().zip(before.iter().zip(after.iter())) {
        diff_values(names, &symbol.name, before, after, &mut lines);
    }
    lines
}

/// Appends the differences between two values, descending into sets and functions where that is easier to
/// read.
pub fn diff_values(names: &Names<'_>, path: &str, before: &Value, after: &Value, lines: &mut Vec<String>) {
    if before == after {
        return;
    }
    match (before, after) {
        (Value::Set(old), Value::Set(new)) if !old.is_empty() || new.len() < 4 => {
            diff_sets(names, path, old, new, lines);
        }
        (Value::Families(old), Value::Families(new)) if old.families() == new.families() => {
            diff_sets(names, path, old.others(), new.others(), lines);
        }
        (Value::Function(old), Value::Function(new))
            if old.len() == new.len() && old.iter().zip(new.iter()).all(|(old, new)| old.0 == new.0) =>
        {
            for ((argument, old), (_, new)) in old.iter().zip(new.iter()) {
                diff_values(names, &format!("{path}[{}]", names.value(argument)), old, new, lines);
            }
        }
        (Value::Function(old), Value::Function(new))
            if !(old.is_empty() || is_sequence(old) && is_sequence(new)) =>
        {
            for (argument, new) in new.iter() {
                match old.iter().find(|(key, _)| key == argument) {
                    Some((_, old)) => {
                        diff_values(names, &format!("{path}[{}]", names.value(argument)), old, new, lines);
                    }
                    None => lines.push(format_entry(names, path, '+', argument, new)),
                }
            }
            let removed = old.iter().filter(|(argument, _)| !new.iter().any(|(key, _)| key == argument));
            lines.extend(removed.map(|(argument, value)| format_entry(names, path, '-', argument, value)));
        }
        (_, _) => lines.push(format!("{path}: {} \u{2192} {}", names.value(before), names.value(after))),
    }
}

/// Formats an entry that was added to or removed from a function.
fn format_entry(names: &Names<'_>, path: &str, sign: char, argument: &Value, value: &Value) -> String {
    format!("{path}: {sign} {} :> {}", names.value(argument), names.value(value))
}

/// Appends the elements that were added to or removed from a set.
fn diff_sets(names: &Names<'_>, path: &str, old: &[Value], new: &[Value], lines: &mut Vec<String>) {
    let (added, removed) =
        (new.iter().filter(|item| !old.contains(item)), old.iter().filter(|item| !new.contains(item)));
    lines.extend(added.map(|item| format!("{path}: + {}", names.value(item))));
    lines.extend(removed.map(|item| format!("{path}: - {}", names.value(item))));
}

/// A trace as the action and the changes of each step. The first entry has the initial state.
pub(crate) fn trace_steps(
    module: &Module,
    names: &Names<'_>,
    trace: &eval::search::Trace,
) -> Vec<(String, Vec<String>)> {
    let Some(first) = trace.states.first() else { return Vec::new() };
    let initial = module
        .variables
        .iter()
        .zip(first.iter())
        .map(|(it, value)| format!("{} = {}", it.name, names.value(value)));

    let mut steps = vec![("Init".to_owned(), initial.collect())];
    for (label, states) in trace.labels.iter().zip(trace.states.windows(2)) {
        steps.push((format_action(names, label), state_changes(module, names, &states[0], &states[1])));
    }
    steps
}
