//! The replacement for the shared cache in builds without the `shared-cache` feature.
//!
//! Invariant: [`Shared`] is uninhabited, so only [`Shared::open`] can run, and it reports that the feature is
//! missing.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Result, bail};
use solver::canonical::Key;

use super::SharedMode;
use super::entry::Entry;

/// An uninhabited placeholder for the shared cache.
#[derive(Debug)]
pub enum Shared {}

impl Shared {
    /// Always fails, explaining how to enable the feature.
    pub fn open(_url: &str, _mode: SharedMode) -> Result<Self> {
        bail!(
            "this build does not support shared caches: rebuild with `cargo build --release --features \
             shared-cache`, or omit `--shared-cache` and unset `PAXPROVE_SHARED_CACHE`"
        )
    }

    /// Whether results may be uploaded.
    pub fn may_write(&self) -> bool {
        match *self {}
    }

    /// Fetches the given keys.
    pub fn fetch(&self, _keys: &BTreeSet<Key>) -> BTreeMap<Key, Result<Entry, String>> {
        match *self {}
    }

    /// Uploads entries.
    pub fn upload(&self, _entries: &[Entry]) -> usize {
        match *self {}
    }

    /// Stops using the shared cache.
    pub fn disable(&self) {
        match *self {}
    }

    /// Describes the failures.
    pub fn failure_summary(&self) -> Option<String> {
        match *self {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_error_names_the_feature() {
        let problem = Shared::open("/somewhere", SharedMode::Read).unwrap_err();
        assert!(problem.to_string().contains("--features shared-cache"), "{problem}");
    }
}
