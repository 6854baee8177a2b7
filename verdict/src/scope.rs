//! The scope of a proof: the values of the constants that it covers.

use indexmap::IndexSet;
use serde::{Deserialize, Serialize};

use crate::wording::listed_up_to;

/// The three kinds of scope, the widest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ScopeKind {
    /// Nothing bounds a size.
    AllSizes,
    /// Some size is bounded, or may be, or the specification has no size as a parameter.
    Bounded,
    /// No parameter is left.
    Model,
}

impl ScopeKind {
    /// The name in machine-readable reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::AllSizes => "all-sizes",
            Self::Bounded => "bounded",
            Self::Model => "model",
        }
    }
}

/// The parameters of some theorems, by the values that their proofs cover.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Scope {
    /// The sizes that may be arbitrarily large.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unbounded: Vec<String>,
    /// The sizes for which neither a bound nor a larger instance is known.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unchecked: Vec<String>,
    /// The sizes that are bounded, or may be, but have more than one value.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub bounded: Vec<String>,
    /// The sizes that have one value.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub fixed: Vec<String>,
    /// The numbers that are no sizes and are bounded, or may be, but have more than one value.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub bounded_numbers: Vec<String>,
    /// The other parameters that have more than one value.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub free: Vec<String>,
    /// Whether the theorems are about no specification, and so need no size to be general.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_lemma: bool,
    /// Whether it is the scope of a module whose specification has an `Assert`, which no proof covers.
    #[serde(skip)]
    pub has_assertions: bool,
}

impl Scope {
    /// Its kind.
    pub fn kind(&self) -> ScopeKind {
        let is_general = !self.unbounded.is_empty() || (self.is_lemma && self.bounded_numbers.is_empty());
        if self.general().next().is_none() && self.limited().count() == self.fixed.len() {
            ScopeKind::Model
        } else if is_general && !self.has_assertions && self.limited().count() == self.bounded_numbers.len() {
            ScopeKind::AllSizes
        } else {
            ScopeKind::Bounded
        }
    }

    /// The parameters without a bound.
    pub fn general(&self) -> impl Iterator<Item = &String> {
        self.unbounded.iter().chain(&self.free)
    }

    /// The other parameters.
    fn limited(&self) -> impl Iterator<Item = &String> {
        [&self.unchecked, &self.bounded, &self.fixed, &self.bounded_numbers].into_iter().flatten()
    }

    /// Whether it covers less than an earlier scope in some respect. Renaming a parameter does not count.
    pub fn is_narrower_than(&self, earlier: &Self) -> bool {
        let is_limited = |name| self.limited().any(|it| it == name);
        self.kind() > earlier.kind()
            || self.general().count() < earlier.general().count()
            || self.fixed.len() > earlier.fixed.len()
            || earlier.general().any(is_limited)
            || earlier.unchecked.iter().any(|name| self.bounded.contains(name))
    }

    /// The scope as the end of a sentence: ``for all sizes of `Node` ``.
    pub fn text(&self) -> String {
        self.text_as(self.kind(), usize::MAX)
    }

    /// Like [`Self::text`], with at most this many names in each list.
    pub fn abridged_text(&self, n_names: usize) -> String {
        self.text_as(self.kind(), n_names)
    }

    /// Like [`Self::text`], for some theorems of a module. In a last line, "all sizes" is a claim about all of them.
    pub fn partial_text(&self) -> String {
        self.text_as(self.kind().max(ScopeKind::Bounded), usize::MAX)
    }

    fn text_as(&self, kind: ScopeKind, n_names: usize) -> String {
        let phrase = |parts: &[(&str, &[String])]| {
            let parts = parts.iter().filter(|(_, names)| !names.is_empty());
            // Several theorems may each declare a constant of the same name.
            let list = |names: &[String]| {
                listed_up_to(&Vec::from_iter(IndexSet::<_>::from_iter(names.to_vec())), n_names)
            };
            parts.map(|(words, names)| format!("{words} {}", list(names))).collect::<Vec<_>>().join(" and ")
        };
        let general = match kind {
            ScopeKind::Model => return "for this model".to_owned(),
            ScopeKind::AllSizes => phrase(&[("all sizes of", &self.unbounded), ("any", &self.free)]),
            ScopeKind::Bounded => {
                let any: Vec<String> = self.general().cloned().collect();
                phrase(&[("any", &any), ("the sizes that the module allows for", &self.unchecked)])
            }
        };
        let bounded = [&self.bounded[..], &self.bounded_numbers].concat();
        let limited = phrase(&[("fixed", &self.fixed), ("bounded", &bounded)]);

        match (general.is_empty(), limited.is_empty()) {
            (true, _) => format!("only for {limited}"),
            (false, true) if self.has_assertions => format!("for {general}, but not its assertions"),
            (false, true) => format!("for {general}"),
            (false, false) => format!("for {general}, but only for {limited}"),
        }
    }
}
