//! The side checks of a run in the JSON report.

use engine::driver::Run;
use schemars::JsonSchema;
use serde::Serialize;

/// A side check: a test of whether a proof says what it seems to.
#[derive(Serialize, JsonSchema)]
pub(super) struct Check<'a> {
    /// What is checked, such as `larger-sizes` or `fairness`.
    kind: &'static str,
    /// The theorems that it is about.
    theorems: Vec<&'a str>,
    /// For `larger-sizes`, the constants that are enlarged.
    constants: &'a [String],
    #[schemars(extend("enum" = ["passed", "failed", "not-run"]))]
    result: &'static str,
    /// Why it has not passed.
    reason: Option<String>,
}

pub(super) fn collect(run: &Run) -> Vec<Check<'_>> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
        return Vec::new();
    };
    let facts = &decomposition.program.module.facts;

    let checks = proof.verdicts.checks.iter().map(|check| Check {
        kind: check.kind.name(),
        theorems: check.theorems.iter().map(|fact| facts[*fact].name.as_str()).collect(),
        constants: &check.constants,
        result: check.result.name(),
        reason: check.result.reason(),
    });
    checks.collect()
}
