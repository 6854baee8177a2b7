//! Chooses the constants with which states are sampled. In one instance many formulas hold by coincidence, such as
//! `Len(queue) <= MaxRetries` if that constant equals the capacity. Each would cost the search a failed proof.

use budget::stop::Stop;
use checker::Value;
use lang::typed::FactKind;

use crate::facts::evaluate_conjuncts;
use crate::neighbors::resize::{is_flat, resized, size};
use crate::neighbors::{Values, with_values};
use crate::{ConfiguredModel, backend};

/// The number of different increases that the numbers of an instance get in turn.
const N_INCREASES: i64 = 3;

/// The changed constants of each instance. The first has no set with a single member. The others increase the numbers
/// in opposite orders, and the last also has three members in each set.
pub(crate) fn choose(model: &ConfiguredModel, assumptions: &[String], stop: &Stop) -> Vec<Values> {
    let configured = &model.family().values;
    let are_independent = !configured.values().any(|it| matches!(it, Value::Function(_)));
    let sets_of = |least: i64| {
        let is_small = move |it: &Value| matches!(it, Value::Set(_)) && is_flat(it) && size(it) < least;
        let small = configured.iter().filter(move |(_, it)| are_independent && is_small(it));
        small.filter_map(move |(name, it)| Some((name.clone(), resized(it, least)?)))
    };

    let numbers = configured.iter().filter(|(_, it)| matches!(it, Value::Int(_)));
    let increased = |((name, value), increase): ((&String, &Value), i64)| {
        (name.clone(), Value::Int(size(value).saturating_add(increase)))
    };
    let ascending = numbers.clone().zip((1..=N_INCREASES).cycle()).map(increased).collect();
    let descending = numbers.zip((0..N_INCREASES).rev().cycle()).map(increased).chain(sets_of(3)).collect();

    let allowed = |start: &Values, changes| with_allowed(model, assumptions, start.clone(), changes, stop);
    let mut instances = vec![allowed(&Values::new(), sets_of(2).collect())];
    for changes in [ascending, descending] {
        let next = allowed(&instances[0], changes);
        instances.extend((!instances.contains(&next)).then_some(next));
    }
    instances
}

/// The changed constants of an instance with smaller numbers and sets, in which a counterexample is easier to read.
pub(crate) fn smaller(model: &ConfiguredModel, assumptions: &[String], stop: &Stop) -> Values {
    let configured = &model.family().values;
    let are_independent = !configured.values().any(|it| matches!(it, Value::Function(_)));
    let mut changes = Values::new();
    for (name, value) in configured.iter().filter(|(_, value)| are_independent && is_flat(value)) {
        // Most counterexamples need two members of a set.
        let least = if matches!(value, Value::Set(_)) { 2 } else { 1 };
        if size(value) > least {
            changes.extend(resized(value, size(value) - 1).map(|smaller| (name.clone(), smaller)));
        }
    }
    with_allowed(model, assumptions, Values::new(), changes, stop)
}

/// Applies all changes, or else each in turn that makes no assumption false.
fn with_allowed(
    model: &ConfiguredModel,
    assumptions: &[String],
    mut changed: Values,
    proposed: Values,
    stop: &Stop,
) -> Values {
    let singly = proposed.clone().into_iter().map(|it| Values::from([it]));
    for group in [proposed].into_iter().chain(singly) {
        let next: Values = changed.clone().into_iter().chain(group).collect();
        if next != changed && !stop.is_set() && is_allowed(model, assumptions, &next) {
            changed = next;
        }
    }
    changed
}

fn is_allowed(model: &ConfiguredModel, assumptions: &[String], changed: &Values) -> bool {
    let all = model.family().values.clone().into_iter().chain(changed.clone()).collect();
    if backend::evaluate_formulas(&all, assumptions).contains(&Some(false)) {
        return false;
    }

    let (spec, config) = with_values(&model.shared.spec, &model.configuration().config, changed);
    evaluate_conjuncts(&spec, &config, &|fact| fact.kind != FactKind::Theorem)
        .is_ok_and(|all| all.iter().all(|it| it.truth != Some(false)))
}
