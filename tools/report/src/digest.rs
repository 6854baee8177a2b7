//! Selects the findings (errors and warnings) that the human-readable report shows in full: one per cause, in
//! order of priority. The others are only counted.
//!
//! Findings about obligations share a cause if they concern the same action or the same conjunct: when ten
//! actions falsify one conjunct, or one action falsifies ten, the user should read one counterexample first.
//! Findings about theorems share a cause if they point to the same span.

use std::collections::BTreeSet;

use engine::driver::Run;
use lang::diag::Diagnostic;
use lang::source::Span;
use vcgen::obligation::ObligationIdx;

use super::Request;
use super::findings::{Finding, Priority, detailed_findings};

/// The findings of the model check and the proofs, split by how they are shown.
#[derive(Debug, Default)]
pub struct Digest {
    /// The findings shown in full.
    pub full: Vec<Diagnostic>,
    /// The number of the remaining findings.
    pub n_others: usize,
    /// The obligation of the most important finding, with its priority.
    pub first: Option<(ObligationIdx, Priority)>,
}

/// Selects the findings to show in full; all of them if `show_all`.
pub fn select_findings(run: &Run, request: &Request, show_all: bool) -> Digest {
    let mut findings = detailed_findings(run, request);
    findings.sort_by_key(|finding| finding.priority);
    let first = findings.first().and_then(|finding| Some((finding.obligation?, finding.priority)));
    let mut seen: BTreeSet<Span> = BTreeSet::new();
    let mut digest = Digest { first, ..Digest::default() };
    let printed: Vec<&Diagnostic> =
        request.printed.iter().filter(|it| it.file == run.front.file).map(|it| &it.diagnostic).collect();
    let is_printed = |finding: &mut Finding| {
        let Diagnostic { message, primary, .. } = &finding.diagnostic;
        printed.iter().any(|it| it.message == *message && it.primary == *primary)
    };
    seen.extend(findings.extract_if(.., is_printed).flat_map(|finding| causes(run, &finding)));
    for finding in findings {
        let causes = causes(run, &finding);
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
            digest.full.push(finding.flatten(request).diagnostic);
        } else if !digest.full.iter().any(|shown| shown.message == finding.diagnostic.message) {
            digest.n_others += 1;
        }
    }
    digest
}

/// The causes of a finding: the action and conjunct of an obligation, or otherwise the spans of its secondary
/// labels.
fn causes(run: &Run, finding: &Finding) -> Vec<Span> {
    let (Some(idx), Some(decomposition)) = (finding.obligation, &run.front.decomposition) else {
        return finding.diagnostic.secondary.iter().map(|label| label.span).collect();
    };
    let obligation = &decomposition.tree.obligations[idx];
    match finding.priority {
        Priority::Other => Vec::new(),
        Priority::Refutation
        | Priority::OutsideModel
        | Priority::Counterexample
        | Priority::Undecided
        | Priority::Consequence => obligation.action.into_iter().chain([obligation.span]).collect(),
    }
}
