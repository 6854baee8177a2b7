//! The side checks of a run in the JSON report.

use schemars::JsonSchema;
use serde::Serialize;
use verdict::record;

/// A side check: a test of whether a proof says what it seems to.
#[derive(Serialize, JsonSchema)]
pub(super) struct Check<'a> {
    /// What is checked, such as `larger-sizes` or `fairness`.
    kind: &'static str,
    /// The theorems that it is about.
    theorems: &'a [String],
    /// For `larger-sizes`, the constants that are enlarged.
    constants: &'a [String],
    #[schemars(extend("enum" = ["passed", "failed", "not-run"]))]
    result: &'static str,
    /// Why it has not passed.
    reason: Option<&'a str>,
}

impl<'a> From<&'a record::Check> for Check<'a> {
    fn from(record::Check { kind, theorems, constants, result, reason }: &'a record::Check) -> Self {
        Self { kind, theorems, constants, result, reason: reason.as_deref() }
    }
}
