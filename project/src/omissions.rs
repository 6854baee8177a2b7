//! The warnings that a run has left out a part of what the user takes it to check. With one of them, no command that
//! checks a module succeeds.

use lang::diag::{Code, Diagnostic};

/// The translation is checked, but the algorithm has changed since.
pub const STALE_TRANSLATION: Code = Code("stale-translation");
/// An inner module has a theorem.
pub const INNER_THEOREM: Code = Code("inner-theorem");
/// `model-check` does not check a theorem.
pub const SKIPPED_THEOREM: Code = Code("skipped-theorem");
/// `merge` lacks the results of some shards.
pub const MISSING_SHARDS: Code = Code("missing-shards");

const ALL: [Code; 5] =
    [STALE_TRANSLATION, INNER_THEOREM, SKIPPED_THEOREM, MISSING_SHARDS, checker::ASYMMETRY];

/// Whether a diagnostic is such a warning.
pub fn is_omission(diagnostic: &Diagnostic) -> bool {
    ALL.contains(&diagnostic.code)
}

/// The clause of a last line for the omissions among some diagnostics, if there are any.
pub fn describe<'d>(diagnostics: impl IntoIterator<Item = &'d Diagnostic>) -> Option<String> {
    let mut omissions = diagnostics.into_iter().filter(|it| is_omission(it));
    let first = &omissions.next()?.message;
    Some(match omissions.count() {
        0 => first.clone(),
        n_more => format!("{first} (and {n_more} more)"),
    })
}
