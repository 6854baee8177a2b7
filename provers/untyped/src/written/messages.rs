//! The diagnostics about written proofs.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;
use lang::diag::{Code, Diagnostic};
use lang::resolved::Module;
use lang::resolved::proofs::{ClaimId, LeafId};
use problem::Problem;
use problem::written::{CheckedLeaf, LeafAnswer};
use steps::LeafResult;
use verdict::wording::counted;

use crate::written::NOT_TRIED;

/// The codes of the warnings that a written step does not hold.
pub const FAILURE_CODES: [&str; 4] = ["false-step", "unproved-step", "omitted-step", "invalid-step"];

/// A warning for each leaf that is not proved as written, and for each error in the proof of a checked theorem.
pub(super) fn warnings(module: &Module, leaves: &BTreeMap<LeafId, CheckedLeaf>) -> Vec<Diagnostic> {
    let checked: BTreeSet<ClaimId> = leaves.keys().map(|id| module.proofs.leaves[*id].theorem).collect();
    let errors: Vec<Diagnostic> = module
        .proofs
        .errors
        .iter()
        .filter(|(it, _)| checked.contains(it))
        .map(|(_, it)| invalid(it))
        .collect();
    let has_error = |leaf: &&CheckedLeaf| {
        errors.iter().any(|it| {
            it.primary.span.file == leaf.span.file
                && (leaf.span.start..leaf.span.end).contains(&it.primary.span.start)
        })
    };

    let (untried, others): (Vec<_>, Vec<_>) = leaves
        .values()
        .filter(|it| !has_error(it))
        .partition(|it| matches!(&it.answer, LeafAnswer::Undecided(Some(reason)) if reason == NOT_TRIED));
    let warnings = untried_warning(&untried).into_iter().chain(others.into_iter().filter_map(warning));
    warnings.chain(errors.clone()).collect()
}

/// One warning for all the leaves that the run has not reached, at the first.
fn untried_warning(untried: &[&CheckedLeaf]) -> Option<Diagnostic> {
    let message =
        format!("a limit has ended the run before it tried {}", counted(untried.len(), "written step"));
    let error = Diagnostic::error(Code("unproved-step"), message, untried.first()?.span, "not tried");
    Some(error.help("run it again: it goes on from the results in the cache").warning())
}

pub(super) fn invalid(error: &Diagnostic) -> Diagnostic {
    Diagnostic { code: Code("invalid-step"), ..error.clone() }.warning()
}

pub(super) fn warning(leaf: &CheckedLeaf) -> Option<Diagnostic> {
    let theorem =
        if leaf.theorem.is_empty() { "an unnamed fact".to_owned() } else { format!("`{}`", leaf.theorem) };
    let subject = match (leaf.path.rsplit('.').next().filter(|it| !it.is_empty()), leaf.is_condition) {
        (Some(step), false) => format!("step `{step}` of {theorem}"),
        (Some(step), true) => format!("a formula in step `{step}` of {theorem}"),
        (None, false) => theorem,
        (None, true) if leaf.theorem.is_empty() => "a cited formula".to_owned(),
        (None, true) => format!("a formula that the proof of {theorem} cites"),
    };
    let about = |code, predicate: &str, label: &str| {
        Diagnostic::error(code, format!("{subject} {predicate}"), leaf.span, label).warning()
    };

    Some(match &leaf.answer {
        LeafAnswer::Proved | LeafAnswer::Unconfirmed => return None,
        LeafAnswer::LacksCitation(missing) => {
            about(Code("missing-citation"), "holds, but lacks a citation", "proved with more than it cites")
                .help(format!("also cite `{missing}`"))
        }
        LeafAnswer::False(values) => Diagnostic {
            notes: Vec::from_iter(
                (!values.is_empty()).then(|| format!("counterexample:\n  {}", values.join("\n  "))),
            ),
            ..about(Code("false-step"), "is false", "has a counterexample")
                .help("correct it, or add the assumption that it lacks")
        },
        LeafAnswer::Undecided(reason) => Diagnostic {
            notes: Vec::from_iter(reason.clone()),
            ..about(Code("unproved-step"), "is not proved", "neither a proof nor a counterexample was found")
                .help("split it into smaller steps, or name a witness with `PICK` or `WITNESS`")
        },
        LeafAnswer::Omitted => about(Code("omitted-step"), "is omitted", "not checked")
            .help("remove `OMITTED` to have it proved automatically"),
    })
}

/// What a leaf uses without citing it, as it would follow `BY`.
pub(super) fn missing_citations(problem: &Problem, module: &Module, result: &LeafResult) -> Option<String> {
    let name = |id: &ClaimId| {
        let claim = &module.proofs.claims[*id];
        let text = problem.sources.files[claim.span.file]
            .text
            .get(claim.span.start as usize..claim.span.end as usize);
        if claim.name.is_empty() {
            text.unwrap_or_default().split_whitespace().collect::<Vec<_>>().join(" ")
        } else {
            claim.name.clone()
        }
    };
    let claims = Vec::from_iter(result.missing_claims.iter().map(name).collect::<IndexSet<_>>());
    let defs: Vec<&str> =
        result.missing_defs.iter().filter_map(|id| module.defs[*id].name.rsplit('.').next()).collect();

    let keyword = if defs.is_empty() { "" } else { " DEF " };
    Some(format!("{}{keyword}{}", claims.join(", "), defs.join(", ")).trim().to_owned())
        .filter(|it| !it.is_empty())
}

/// The parts of a leaf that are not proved.
pub(super) fn open_parts(result: &LeafResult) -> Option<String> {
    let part = |[branch, conjunct]: &[String; 2]| {
        let goal = match conjunct.strip_prefix('.') {
            Some(position) => format!("conjunct {position}"),
            None if conjunct.is_empty() => "the goal".to_owned(),
            None => format!("`{conjunct}`"),
        };
        match branch.strip_prefix('.') {
            Some(position) => format!("{goal} in case {position}"),
            None if branch.is_empty() => goal,
            None => format!("{goal} after `{branch}`"),
        }
    };
    let parts: Vec<String> = result.open_parts.iter().map(part).collect();
    (!parts.is_empty()).then(|| format!("not proved: {}", parts.join("; ")))
}

pub(super) fn contradiction(module: &Module, core: &BTreeSet<ClaimId>) -> Option<Diagnostic> {
    let mut spans = core.iter().rev().map(|id| module.proofs.claims[*id].span);
    let error = Diagnostic::error(
        Code("vacuous"),
        "the assumptions are contradictory",
        spans.next()?,
        "cannot be true",
    );
    Some(
        spans
            .fold(error, |error, span| error.because(span, "together with this"))
            .help("correct them; until then every step follows"),
    )
}
