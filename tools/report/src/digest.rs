//! Selects the findings (errors and warnings) that the human-readable report shows in full: one per cause, in
//! order of priority. The others are only counted.
//!
//! Findings about obligations share a cause if they concern the same action or the same conjunct: when ten
//! actions falsify one conjunct, or one action falsifies ten, the user should read one counterexample first.
//! Findings about theorems share a cause if they point to the same span.

use std::collections::BTreeSet;

use lang::diag::Diagnostic;
use lang::source::Span;
use verdict::Verdict;
use verdict::finding::{Finding, Priority};
use verdict::record::Proof;

/// The findings of the model check and the proofs, split by how they are shown.
#[derive(Debug, Default)]
pub(crate) struct Digest {
    /// The findings shown in full.
    pub(crate) full: Vec<Diagnostic>,
    /// The number of the remaining findings.
    pub(crate) n_others: usize,
    /// The command that helps most with the most important finding, if that is about an obligation.
    pub(crate) next_step: Option<String>,
}

/// Selects the findings to show in full, all if `show_all`, except those that are `printed` already.
pub(crate) fn select_findings(
    verdict: &Verdict,
    proof: &Proof,
    printed: &[Diagnostic],
    show_all: bool,
) -> Digest {
    let mut findings = verdict.findings.clone();
    findings.sort_by_key(|finding| finding.priority);
    let next_step = findings.first().filter(|it| it.obligation.is_some()).and_then(|it| it.next_step.clone());
    let mut seen: BTreeSet<Span> = BTreeSet::new();
    let mut digest = Digest { next_step, ..Digest::default() };
    let is_printed = |finding: &mut Finding| {
        let Diagnostic { message, primary, .. } = &finding.diagnostic;
        printed.iter().any(|it| it.message == *message && it.primary == *primary)
    };
    seen.extend(findings.extract_if(.., is_printed).flat_map(|finding| causes(proof, &finding)));
    for finding in findings {
        let causes = causes(proof, &finding);
        let is_new = match finding.priority {
            Priority::Consequence => digest.full.is_empty() && printed.is_empty(),
            Priority::Refutation
            | Priority::OutsideModel
            | Priority::Counterexample
            | Priority::Other
            | Priority::Undecided => !causes.iter().any(|cause| seen.contains(cause)),
        };
        if show_all || is_new {
            seen.extend(causes);
            digest.full.push(finding.flattened(show_all));
        } else if !digest.full.iter().any(|shown| shown.message == finding.diagnostic.message) {
            digest.n_others += 1;
        }
    }
    digest
}

/// The causes of a finding: the action and conjunct of an obligation, or otherwise the spans of its secondary
/// labels.
fn causes(proof: &Proof, finding: &Finding) -> Vec<Span> {
    let Some(number) = finding.obligation else {
        return finding.diagnostic.secondary.iter().map(|label| label.span).collect();
    };
    // A vacuity check has no such cause.
    let Some(obligation) = proof.obligations.get(&number) else { return Vec::new() };
    match finding.priority {
        Priority::Other => Vec::new(),
        // Each false conjunct has its trace, even if one action falsifies several.
        Priority::Refutation => vec![obligation.span],
        Priority::OutsideModel | Priority::Counterexample | Priority::Undecided | Priority::Consequence => {
            obligation.action.into_iter().chain([obligation.span]).collect()
        }
    }
}
