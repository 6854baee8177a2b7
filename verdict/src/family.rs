//! The models that the proofs cover. They generalize the configured one: a constant ranges over sets of any size, or
//! over numbers.

use std::fmt::Write as _;

use unicode_width::UnicodeWidthStr as _;

use crate::scope::{Scope, ScopeKind};
use crate::wording::{counted, listed};

/// The most names in a list of a last line that cannot have its whole scope.
const MAX_NAMES: usize = 12;

/// The models that the proofs of a run cover, in words.
#[derive(Clone, Debug, Default)]
pub struct Family {
    /// The scope that all proved theorems have.
    pub scope: Option<Scope>,
    /// What is said instead of a scope.
    pub remark: Option<&'static str>,
    /// The clauses ``with `Room = 2` `` and ``without `Nat <- Few` ``.
    pub conditions: Vec<String>,
    /// The formulas of the first clause.
    pub assumed: Vec<String>,
    /// The overrides of the second.
    pub dropped: Vec<String>,
    /// A clause for the theorems of each wider family.
    pub wider: Vec<String>,
    /// Whether some of those have no proof for this one.
    pub has_exceptions: bool,
}

impl Family {
    /// Adds the theorems that are proved for a wider family, of which some may have no proof for this one.
    pub fn add_wider(&mut self, wider: &Self, also: &[String], instead: &[String]) {
        let text = wider.own_text(Scope::partial_text);
        self.has_exceptions |= !instead.is_empty();
        for (names, word) in [(also, "also"), (instead, "instead")] {
            if !names.is_empty() {
                self.wider.push(format!("{} {word} {text}", listed(names)));
            }
        }
    }

    fn own_text(&self, of_scope: fn(&Scope) -> String) -> String {
        let scope = self.scope.as_ref().map(of_scope).or(self.remark.map(str::to_owned));
        scope.into_iter().chain(self.conditions.clone()).collect::<Vec<_>>().join(", ")
    }

    /// The end of a sentence: ``for all sizes of `Node`, with `Room = 2` ``. The theorems that are proved for a wider
    /// family follow with that.
    pub fn text(&self) -> String {
        [&[self.own_text(Scope::text)], &self.wider[..]].concat().join("; ")
    }

    /// The same on several lines.
    pub(crate) fn lines(&self) -> String {
        let mut out = String::new();
        for scope in self.scope.iter().map(Scope::text).chain(self.wider.clone()) {
            let _ = writeln!(out, "scope: {scope}");
        }
        for (heading, formulas) in [("assuming", &self.assumed), ("without", &self.dropped)] {
            if !formulas.is_empty() {
                let _ = writeln!(out, "{heading}: {}", listed(formulas));
            }
        }
        out
    }

    /// The scope and the number of conditions, with as many names as fit into some characters.
    pub(crate) fn within(&self, room: usize) -> String {
        let mut conditions = String::new();
        if !self.assumed.is_empty() {
            let _ = write!(conditions, ", with {}", counted(self.assumed.len(), "assumption"));
        }
        if !self.dropped.is_empty() {
            let _ = write!(conditions, ", without {}", counted(self.dropped.len(), "override"));
        }
        if self.has_exceptions {
            conditions.push_str(", some for other models");
        }

        let Some(scope) = &self.scope else {
            return self.remark.unwrap_or("for the models above").to_owned() + &conditions;
        };
        let text = |n_names: usize| scope.abridged_text(n_names) + &conditions;
        let without_names = match scope.kind() {
            ScopeKind::AllSizes => "for all sizes of the constants above",
            ScopeKind::Bounded => "only within the bounds above",
            ScopeKind::Model => "for this model",
        };
        let fitting = (1..=MAX_NAMES).rev().map(text).find(|text| text.width() <= room);
        fitting.unwrap_or_else(|| format!("{without_names}{conditions}"))
    }
}
