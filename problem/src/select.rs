//! The selection of obligations by `--only` and `--shard`.

use std::collections::BTreeSet;

use glob::{Pattern, PatternError};

use crate::shard::Shards;

/// A selection of obligations, by globs over their ids and the names of their theorems.
#[derive(Clone, Debug, Default)]
pub struct Selection {
    globs: Vec<Pattern>,
    /// The selected shards; `None` for all.
    shards: Option<Shards>,
    /// The ids of the obligations in these shards, once the proof tree is known.
    shard_ids: BTreeSet<String>,
}

impl Selection {
    /// Selects by globs. An empty list selects everything.
    pub fn new(globs: &[String]) -> Result<Self, PatternError> {
        let globs = globs.iter().map(|glob| Pattern::new(glob)).collect::<Result<_, _>>()?;
        Ok(Self { globs, ..Self::default() })
    }

    /// The selection that leaves nothing out.
    pub fn everything() -> &'static Self {
        static EVERYTHING: Selection =
            Selection { globs: Vec::new(), shards: None, shard_ids: BTreeSet::new() };
        &EVERYTHING
    }

    /// Also selects the theorems or obligations with these names. Returns whether any is new.
    pub fn add_names<'n>(&mut self, names: impl IntoIterator<Item = &'n String>) -> bool {
        let n_globs = self.globs.len();
        for glob in names.into_iter().filter_map(|name| Pattern::new(&glob_of(name)).ok()) {
            if !self.globs.contains(&glob) {
                self.globs.push(glob);
            }
        }
        self.globs.len() > n_globs
    }

    /// Restricts the selection to some shards.
    #[must_use]
    pub fn in_shards(self, shards: Option<Shards>) -> Self {
        Self { shards, ..self }
    }

    /// The same selection, in which the shards have the obligations with these ids.
    #[must_use]
    pub fn with_shard_ids(&self, ids: impl FnOnce(&Shards) -> BTreeSet<String>) -> Self {
        Self { shard_ids: self.shards.as_ref().map_or_default(ids), ..self.clone() }
    }

    /// Whether nothing is left out.
    pub fn is_everything(&self) -> bool {
        self.globs.is_empty() && self.shards.is_none()
    }

    /// Whether some shards are left out.
    pub fn is_sharded(&self) -> bool {
        self.shards.is_some()
    }

    /// Whether an obligation of a theorem is selected.
    pub fn selects(&self, obligation: &str, theorem: Option<&str>) -> bool {
        (self.shards.is_none() || self.shard_ids.contains(obligation)) && self.may_use(obligation, theorem)
    }

    /// Whether an obligation may be attempted when another one uses it, regardless of its shard.
    pub fn may_use(&self, obligation: &str, theorem: Option<&str>) -> bool {
        self.globs.is_empty()
            || self
                .globs
                .iter()
                .any(|glob| glob.matches(obligation) || theorem.is_some_and(|name| glob.matches(name)))
    }

    /// Whether the selected shards have the item at a position of a list that all shards share.
    pub fn has_in_shard(&self, position: usize) -> bool {
        self.shards.as_ref().is_none_or(|it| {
            it.indices.iter().any(|index| position % it.count as usize + 1 == *index as usize)
        })
    }

    /// Whether a theorem is selected by its name.
    pub fn selects_theorem(&self, theorem: &str) -> bool {
        self.globs.is_empty() || self.globs.iter().any(|glob| glob.matches(theorem))
    }

    /// Whether it selects whole theorems, because each glob matches one of these names.
    pub fn names_only(&self, theorems: &[&str]) -> bool {
        !self.is_sharded() && self.globs.iter().all(|glob| theorems.iter().any(|name| glob.matches(name)))
    }

    /// The globs as written.
    pub fn globs(&self) -> Vec<String> {
        self.globs.iter().map(|glob| glob.as_str().to_owned()).collect()
    }
}

/// The glob that matches `id` and nothing else.
pub fn glob_of(id: &str) -> String {
    Pattern::escape(id)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn selection(globs: &[&str]) -> Selection {
        Selection::new(&globs.iter().map(|glob| (*glob).to_owned()).collect::<Vec<_>>()).unwrap()
    }

    #[test]
    fn a_star_matches_dots() {
        assert!(selection(&["Inv.*.1"]).selects("Inv.step.A.1", None));
        assert!(!selection(&["Inv.*.1"]).selects("Inv.step.A.2", None));
    }

    #[test]
    fn a_name_selects_the_whole_theorem() {
        assert!(selection(&["Inv"]).selects("Inv.step.A.1", Some("Inv")));
        assert!(!selection(&["Inv"]).selects("Inv.step.A.1", Some("Other")));
    }

    #[test]
    fn the_glob_of_an_id_matches_that_id_only() {
        let glob = glob_of("Inv.f[*].1");
        assert!(selection(&[&glob]).selects("Inv.f[*].1", None));
        assert!(!selection(&[&glob]).selects("Inv.f*.1", None));
    }

    #[test]
    fn an_invalid_glob_is_an_error() {
        assert!(Selection::new(&["a[".to_owned()]).is_err());
    }
}
