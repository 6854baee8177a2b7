//! Selects random walks that together take each action, and each pair of consecutive actions, that any walk
//! took.

use std::collections::BTreeSet;

use super::replay::Waypoint;

/// An action with the one before it, which the first step of a walk lacks.
type Pair = (Option<u32>, u32);

/// A greedy cover of the pairs of actions.
#[derive(Default)]
pub(super) struct Cover {
    covered: BTreeSet<Pair>,
    /// The selected paths, with the pairs of their steps.
    selected: Vec<(Vec<Waypoint<'static>>, Vec<Pair>)>,
}

impl Cover {
    /// Selects a walk up to its last step with a new pair, if it has one.
    pub(super) fn offer(&mut self, path: &[Waypoint<'static>], actions: &[u32]) {
        let before = std::iter::once(None).chain(actions.iter().copied().map(Some));
        let pairs = before.zip(actions.iter().copied());

        let mut n_steps = 0;
        for (position, pair) in pairs.clone().enumerate() {
            if self.covered.insert(pair) {
                n_steps = position + 1;
            }
        }
        if n_steps > 0 {
            self.selected.push((path[..=n_steps].to_vec(), pairs.take(n_steps).collect()));
        }
    }

    /// The selected paths, without those that later ones have made redundant.
    pub(super) fn into_paths(self) -> Vec<Vec<Waypoint<'static>>> {
        let (mut uncovered, mut paths) = (self.covered, Vec::new());
        for (path, pairs) in self.selected.into_iter().rev() {
            let n_uncovered = uncovered.len();
            uncovered.retain(|pair| !pairs.contains(pair));
            if uncovered.len() < n_uncovered {
                paths.push(path);
            }
        }
        paths.sort_by_key(Vec::len);
        paths
    }
}
