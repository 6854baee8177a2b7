//! Decides which coincidences of the configured values a proof may assume.
//!
//! A *coincidence* relates two constants, as `Workers =< Retries` does if both are 3. A *neighbor* is the
//! configured model with another value for one constant. A coincidence is assumed only if it excludes a neighbor
//! in which the model checker finds a violation, and only if it disables no action.
//!
//! This only selects among assumptions that are true of the configured model, so soundness does not depend on it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::PoisonError;

use lang::config::{self, Replacement};
use lang::source::Span;

use super::backend::{self, Value};
use super::{CheckEnd, ConfiguredModel};

/// The number of neighbors that are checked, nearest first.
const MAX_NEIGHBORS: usize = 24;

/// A relation between two constants that is true of the configured model.
pub(super) struct Coincidence {
    pub(super) text: String,
    pub(super) constants: [String; 2],
}

/// The result of a short check of a model.
#[derive(Clone, Debug)]
pub(super) struct NeighborCheck {
    pub(super) end: CheckEnd,
    /// The definitions of the actions that were taken.
    pub(super) actions: BTreeSet<Span>,
}

/// A neighbor that was checked.
struct Neighbor {
    /// For each coincidence, whether it is false here.
    is_excluded: Vec<bool>,
    check: NeighborCheck,
}

/// The texts of the coincidences that counterexamples need. Weaker ones should come first. Neighbors that violate
/// one of the `assumed` formulas do not count.
pub(super) fn select_needed(
    model: &ConfiguredModel,
    coincidences: &[Coincidence],
    assumed: &[String],
) -> BTreeSet<String> {
    let neighbors = neighbors(model, coincidences, assumed);
    let is_wrong =
        |it: &&Neighbor| matches!(it.check.end, CheckEnd::Violated(_) | CheckEnd::EvaluationError(_));
    let n_correct_excluded = |idx: &usize| {
        neighbors
            .iter()
            .filter(|it| {
                it.is_excluded[*idx] && matches!(it.check.end, CheckEnd::Complete | CheckEnd::Stopped)
            })
            .count()
    };

    let mut needed: Vec<usize> = Vec::new();
    for neighbor in neighbors.iter().filter(is_wrong) {
        if needed.iter().all(|idx| !neighbor.is_excluded[*idx]) {
            let excluding = (0..coincidences.len()).filter(|idx| neighbor.is_excluded[*idx]);
            let harmless = excluding.filter(|idx| !disables_action(model, &neighbors, *idx));
            needed.extend(harmless.min_by_key(n_correct_excluded));
        }
    }
    needed.into_iter().map(|idx| coincidences[idx].text.clone()).collect()
}

/// Whether some action is taken only in models that the coincidence excludes.
fn disables_action(model: &ConfiguredModel, neighbors: &[Neighbor], idx: usize) -> bool {
    let mut taken = check(model, None).actions;
    for neighbor in neighbors.iter().filter(|it| !it.is_excluded[idx]) {
        taken.extend(&neighbor.check.actions);
    }
    neighbors.iter().any(|it| !it.check.actions.is_subset(&taken))
}

/// The nearest neighbors that satisfy the `assumed` formulas and that some coincidence excludes.
fn neighbors(model: &ConfiguredModel, coincidences: &[Coincidence], assumed: &[String]) -> Vec<Neighbor> {
    let values = &model.family().values;
    let mut changes: BTreeSet<(u64, &String, Value)> = BTreeSet::new();
    for Coincidence { constants: [left, right], .. } in coincidences {
        for (name, other) in [(left, right), (right, left)] {
            let own = size(&values[name]);
            for wanted in nearby_sizes(own, size(&values[other])) {
                changes
                    .extend(resized(&values[name], name, wanted).map(|it| (own.abs_diff(wanted), name, it)));
            }
        }
    }

    let formulas: Vec<String> = coincidences.iter().map(|it| &it.text).chain(assumed).cloned().collect();
    let neighbor = |(_, name, value): (u64, &String, Value)| {
        let mut constants: BTreeMap<String, Value> = values.clone();
        constants.insert(name.clone(), value.clone());
        let truths = backend::evaluate_formulas(&constants, &formulas);
        let mut is_excluded: Vec<bool> = truths.into_iter().map(|truth| truth == Some(false)).collect();
        let is_outside = is_excluded.split_off(coincidences.len()).contains(&true);
        (!is_outside && is_excluded.contains(&true))
            .then(|| Neighbor { is_excluded, check: check(model, Some((name.clone(), value))) })
    };
    changes.into_iter().filter_map(neighbor).take(MAX_NEIGHBORS).collect()
}

/// A number, or the cardinality of a set.
fn size(value: &Value) -> i64 {
    match value {
        Value::Int(number) => *number,
        Value::Set(items) => i64::try_from(items.len()).unwrap_or(i64::MAX),
        Value::Bool(_) | Value::Str(_) | Value::Model(_) | Value::Function(_) | Value::Symbolic(_) => 0,
    }
}

/// The sizes next to `own`, and those at which a comparison with `other` changes its value.
fn nearby_sizes(own: i64, other: i64) -> impl Iterator<Item = i64> {
    let boundaries = [own.saturating_sub(1), own.saturating_add(1), other, other / 2, other / 3];
    let boundaries = boundaries.into_iter().chain([other.saturating_mul(2), other.saturating_mul(3)]);
    let around = boundaries.flat_map(|size| [size.saturating_sub(1), size, size.saturating_add(1)]);
    around.filter(move |size| *size >= 0 && *size != own)
}

/// The value with another size. A set of numbers or of model values gains at most two members.
fn resized(value: &Value, name: &str, wanted: i64) -> Option<Value> {
    let Value::Set(items) = value else { return Some(Value::Int(wanted)) };
    let wanted = usize::try_from(wanted).ok().filter(|wanted| *wanted <= items.len() + 2)?;

    let mut items = items.clone();
    while items.len() < wanted {
        items.push(match items.iter().max()? {
            Value::Int(greatest) => Value::Int(greatest.checked_add(1)?),
            Value::Model(_) => Value::Model(format!("{name}_{}", items.len() + 1)),
            Value::Bool(_) | Value::Str(_) | Value::Set(_) | Value::Function(_) | Value::Symbolic(_) => {
                return None;
            }
        });
    }
    items.truncate(wanted);
    Some(Value::Set(items))
}

/// Checks the configured model with at most one changed constant, once.
fn check(model: &ConfiguredModel, change: Option<(String, Value)>) -> NeighborCheck {
    let mut checks = model.shared.neighbors.lock().unwrap_or_else(PoisonError::into_inner);
    let result = checks.entry(change).or_insert_with_key(|change| {
        let mut config = model.configuration().config.clone();
        for binding in config.bindings.iter_mut().filter(|it| it.module.is_none()) {
            let changed = change.as_ref().filter(|(name, _)| *name == binding.name.text);
            if let Some(value) = changed.and_then(|(_, value)| config_value(value)) {
                binding.to = Replacement::Value(value);
            }
        }
        backend::check_neighbor(&model.shared.spec, &config, &model.stop)
    });
    result.clone()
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
