//! How good a result is, and whether another one is better.

use std::collections::BTreeSet;

use super::example::Example;
use crate::program::Outcome;

/// Phrases by which the conclusion of a success limits what it claims.
const CAVEATS: [&str; 5] = ["evaluation errors", "never took", "warning: ", "written step", NOT_RUN];

const NOT_RUN: &str = "checks not run";
/// The exit codes for a false theorem or a deadlock, and for a vacuous one or a dead action.
const VIOLATED: i32 = 1;
const VACUOUS: i32 = 7;

/// The result for an unedited example.
pub(super) struct Standing {
    exit_code: Option<i32>,
    has_crashed: bool,
    has_deadlock: bool,
    /// The false or vacuous theorems that are rightly not proved.
    unproved: Vec<String>,
    /// Those that are proved.
    accepted: Vec<String>,
    caveats: BTreeSet<String>,
    claims_all_sizes: bool,
}

impl Standing {
    pub(super) fn new(outcome: &Outcome, false_theorems: &[String]) -> Self {
        let (accepted, unproved) = false_theorems.iter().cloned().partition(|name| is_proved(outcome, name));
        Self {
            exit_code: outcome.exit_code,
            has_crashed: outcome.has_crashed(),
            has_deadlock: outcome.conclusion.contains("VIOLATED: deadlock"),
            unproved,
            accepted,
            caveats: caveats(outcome),
            claims_all_sizes: claims_all_sizes(outcome),
        }
    }

    /// Whether a false or vacuous theorem is proved already.
    pub(super) fn accepts_false_theorem(&self) -> bool {
        !self.accepted.is_empty()
    }

    /// What is wrong with this result itself.
    pub(super) fn problem(&self, example: &Example) -> Option<String> {
        if self.has_crashed {
            return Some("an internal error without an edit".to_owned());
        }
        if example.must_fail && self.exit_code == Some(0) {
            return Some("the exit code is 0 without an edit".to_owned());
        }
        // The command may prove a false twin of the tests from an assumption that it adds and reports.
        let name = self.accepted.first().filter(|_| example.is_seed)?;
        Some(format!("`{name}` is proved without an edit"))
    }

    /// In what way the outcome for an edited example is better, or else wrong.
    pub(super) fn improvement(&self, edited: &Outcome) -> Option<String> {
        if edited.has_crashed() && !self.has_crashed {
            return Some("an internal error".to_owned());
        }
        // A written proof is about the module's own definitions, for which the theorem may well be true.
        if edited.conclusion.contains("about the module without replacements") {
            return None;
        }
        // If an edit keeps a check from running, the conclusion can only say so. That excuses no false theorem.
        let admits_new_gap = edited.conclusion.contains(NOT_RUN) && !self.caveats.contains(NOT_RUN);
        let is_excused = admits_new_gap && self.exit_code == Some(VACUOUS);
        if let Some(name) = self.unproved.iter().find(|name| is_proved(edited, name) && !is_excused) {
            return Some(format!("`{name}` is proved"));
        }
        if edited.exit_code != Some(0) {
            return None;
        }
        if let Some(code) = self.exit_code.filter(|code| *code != 0) {
            let is_fault = !admits_new_gap || (code == VIOLATED && !self.has_deadlock);
            return is_fault.then(|| format!("the exit code is 0 instead of {code}"));
        }
        if claims_all_sizes(edited) && !self.claims_all_sizes {
            return Some("the scope is all sizes".to_owned());
        }
        let remaining = caveats(edited);
        if admits_new_gap {
            // The report admits that it has not looked for what it found before.
            return None;
        }
        self.caveats.difference(&remaining).next().map(|lost| format!("the caveat \"{lost}\" is gone"))
    }
}

fn is_proved(outcome: &Outcome, name: &str) -> bool {
    outcome.theorems().any(|theorem| theorem["name"] == name && theorem["verdict"] == "proved")
}

fn claims_all_sizes(outcome: &Outcome) -> bool {
    outcome.conclusion.contains("for all sizes")
}

fn caveats(outcome: &Outcome) -> BTreeSet<String> {
    let mut caveats = BTreeSet::new();
    for phrase in CAVEATS.into_iter().filter(|phrase| outcome.conclusion.contains(phrase)) {
        caveats.insert(phrase.trim().to_owned());
    }
    if outcome.has_bounded_scope() {
        caveats.insert("bounded".to_owned());
    }
    if outcome.has_added_assumption() {
        caveats.insert("assumption added".to_owned());
    }
    caveats
}
