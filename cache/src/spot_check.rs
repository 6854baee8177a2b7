//! Spot checks: selects the results from a shared cache that are solved again locally.
//!
//! Invariant: the writer of a result cannot predict whether it will be selected. The selection affects only
//! the running time, unless a result turns out to be wrong, which ends the run with an internal error.

use std::collections::BTreeSet;
use std::hash::{BuildHasher as _, RandomState};
use std::sync::atomic::{AtomicBool, Ordering};

use solver::canonical::Key;

/// The default percentage of results that are solved again.
pub const SAMPLE: u8 = 2;

/// The origin of a result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// A local solver run.
    Local,
    /// A shared cache in an earlier run; not solved locally since.
    SharedBefore,
    /// A shared cache, in this run.
    SharedNow,
}

/// A random sampler for spot checks.
#[derive(Debug)]
pub struct SpotChecker {
    percent: u8,
    hasher: RandomState,
    has_chosen: AtomicBool,
}

impl SpotChecker {
    /// Creates a sampler that selects `percent` percent of the results from a shared cache, and at least one
    /// of those fetched in this run.
    pub fn new(percent: u8) -> Self {
        Self { percent, hasher: RandomState::new(), has_chosen: AtomicBool::new(false) }
    }

    /// Returns the indices of the selected results.
    pub fn choose(&self, answers: &[(usize, Key, Origin)]) -> BTreeSet<usize> {
        let lot = |key: &Key| self.hasher.hash_one(key);
        let shared = || answers.iter().filter(|(_, _, origin)| *origin != Origin::Local);
        let new = || shared().filter(|(_, _, origin)| *origin == Origin::SharedNow);
        let is_chosen = |key: &Key| lot(key) % 100 < u64::from(self.percent);
        let mut chosen: BTreeSet<usize> =
            shared().filter(|(_, key, _)| is_chosen(key)).map(|(position, _, _)| *position).collect();
        if !self.has_chosen.load(Ordering::Relaxed)
            && !new().any(|(position, _, _)| chosen.contains(position))
        {
            chosen.extend(new().min_by_key(|(_, key, _)| lot(key)).map(|(position, _, _)| *position));
        }
        let has_new = new().any(|(position, _, _)| chosen.contains(position));
        self.has_chosen.fetch_or(has_new, Ordering::Relaxed);
        chosen
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use vcgen::vc::Vc;

    fn answers(n: u32, origin: Origin) -> Vec<(usize, Key, Origin)> {
        let key = |seed: u32| Key::of(&Vc::default(), seed);
        (0..n).map(|seed| (seed as usize, key(seed), origin)).collect()
    }

    #[test]
    fn all_or_some_or_one_is_chosen() {
        let new = answers(1000, Origin::SharedNow);
        assert_eq!(SpotChecker::new(100).choose(&new).len(), 1000);
        let some = SpotChecker::new(20).choose(&new).len();
        assert!((100..300).contains(&some), "{some}");
        let rare = SpotChecker::new(0);
        assert_eq!(rare.choose(&new[..5]).len(), 1, "one at least");
        assert_eq!(rare.choose(&new[5..10]).len(), 0, "in the whole run");
    }

    #[test]
    fn local_results_are_not_chosen() {
        let spot = SpotChecker::new(100);
        assert!(spot.choose(&answers(50, Origin::Local)).is_empty());
        assert!(spot.choose(&[]).is_empty());
        assert_eq!(SpotChecker::new(0).choose(&answers(50, Origin::SharedBefore)).len(), 0);
        assert_eq!(spot.choose(&answers(50, Origin::SharedBefore)).len(), 50);
        assert_eq!(SpotChecker::new(0).choose(&answers(1, Origin::SharedNow)).len(), 1);
    }

    #[test]
    fn the_choice_is_unpredictable() {
        let new = answers(200, Origin::SharedNow);
        let choices: BTreeSet<Vec<usize>> =
            (0..5).map(|_| SpotChecker::new(0).choose(&new).into_iter().collect()).collect();
        assert!(choices.len() > 1, "{choices:?}");
    }
}
