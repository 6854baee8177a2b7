//! The leaves of written proofs in the JSON report.

use schemars::JsonSchema;
use serde::Serialize;
use verdict::Verdict;
use verdict::record::{STEP_ANSWERS, WrittenStep};

/// A leaf of a written proof.
#[derive(Serialize, JsonSchema)]
pub(super) struct Step<'a> {
    theorem: &'a str,
    /// The names of the steps around it; empty for a theorem without steps.
    path: &'a str,
    file: &'a str,
    line: usize,
    /// Whether it is a formula after `BY`, `USE`, `HAVE`, `TAKE` or `WITNESS`.
    is_condition: bool,
    #[schemars(extend("enum" = STEP_ANSWERS.map(|it| it.0)))]
    answer: &'static str,
    /// What it needs and does not cite, as it would follow `BY`.
    #[serde(skip_serializing_if = "Option::is_none")]
    missing: Option<&'a str>,
    /// The values of a counterexample.
    #[serde(skip_serializing_if = "Option::is_none")]
    values: Option<&'a [String]>,
    rlimit: u64,
}

pub(super) fn collect<'a>(verdict: &'a Verdict) -> Vec<Step<'a>> {
    let step = |leaf: &'a WrittenStep| Step {
        theorem: &leaf.theorem,
        path: &leaf.path,
        file: &verdict.sources.files[leaf.span.file].name,
        line: verdict.sources.line_col(leaf.span).0,
        is_condition: leaf.is_condition,
        answer: leaf.answer,
        missing: leaf.missing.as_deref(),
        values: leaf.values.as_deref(),
        rlimit: leaf.rlimit,
    };
    verdict.steps.iter().map(step).collect()
}
