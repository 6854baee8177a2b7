//! Decides which coincidences of the configured values a proof may assume.
//!
//! A *coincidence* relates two constants, as `Workers =< Retries` does if both are 3. A *neighbor* is the
//! configured model with another value for one constant. A coincidence is assumed only if it excludes a neighbor
//! in which the model checker finds a violation, and only if it disables no action.
//!
//! This only selects among assumptions that are true of the configured model, so soundness does not depend on it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::PoisonError;

use lang::source::Span;

use crate::backend::{self, Value};
use crate::neighbors::resize::{nearby_sizes, resized, size};
use crate::neighbors::with_values;
use crate::{CheckEnd, ConfiguredModel};

/// The number of neighbors that are checked, nearest first.
const MAX_NEIGHBORS: usize = 24;
/// The number of members that a set may gain.
const MAX_NEW_MEMBERS: i64 = 2;

/// A relation between two constants that is true of the configured model.
pub struct Coincidence {
    /// The formula.
    pub text: String,
    /// The names of the constants that it relates.
    pub constants: [String; 2],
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
pub fn select_needed(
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
            let is_near =
                |wanted: &i64| matches!(values[name], Value::Int(_)) || *wanted <= own + MAX_NEW_MEMBERS;
            for wanted in nearby_sizes(own, size(&values[other])).filter(is_near) {
                changes.extend(resized(&values[name], wanted).map(|it| (own.abs_diff(wanted), name, it)));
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

/// Checks the configured model with at most one changed constant, once.
fn check(model: &ConfiguredModel, change: Option<(String, Value)>) -> NeighborCheck {
    let mut checks = model.shared.neighbors.lock().unwrap_or_else(PoisonError::into_inner);
    let result = checks.entry(change).or_insert_with_key(|change| {
        let changed = change.iter().cloned().collect();
        let (spec, config) = with_values(&model.shared.spec, &model.configuration().config, &changed);
        backend::check_neighbor(&spec, &config, &model.stop)
    });
    result.clone()
}
