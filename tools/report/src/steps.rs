//! Renders the answers for the leaves of written proofs.

use engine::driver::Run;
use engine::wording::counted;
use engine::written::{CheckedLeaf, LeafAnswer};
use schemars::JsonSchema;
use serde::Serialize;
use vcgen::decompose::BY_STEPS;

use crate::location::{Columns, source_range};

/// The answers, each with its words in a summary.
const ANSWERS: [(&str, &str); 6] = [
    ("proved", "proved"),
    ("lacks-citation", "proved with further citations"),
    ("unconfirmed", "proved without the kernel"),
    ("false", "false"),
    ("undecided", "undecided"),
    ("omitted", "omitted"),
];

/// A leaf of a written proof.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Step<'a> {
    theorem: &'a str,
    /// The names of the steps around it; empty for a theorem without steps.
    path: &'a str,
    file: &'a str,
    line: usize,
    /// Whether it is a formula after `BY`, `USE`, `HAVE`, `TAKE` or `WITNESS`.
    is_condition: bool,
    #[schemars(extend("enum" = ANSWERS.map(|it| it.0)))]
    answer: &'static str,
    /// What it needs and does not cite, as it would follow `BY`.
    #[serde(skip_serializing_if = "Option::is_none")]
    missing: Option<&'a str>,
    /// The values of a counterexample.
    #[serde(skip_serializing_if = "Option::is_none")]
    values: Option<&'a [String]>,
    rlimit: u64,
}

pub(crate) fn json<'a>(run: &'a Run) -> Vec<Step<'a>> {
    let step = |leaf: &'a CheckedLeaf| Step {
        theorem: &leaf.theorem,
        path: &leaf.path,
        file: &run.front.sources.files[leaf.span.file].name,
        line: source_range(&run.front.sources, leaf.span, Columns::Characters).start.0,
        is_condition: leaf.is_condition,
        answer: leaf.answer.name(),
        missing: if let LeafAnswer::LacksCitation(missing) = &leaf.answer { Some(missing) } else { None },
        values: if let LeafAnswer::False(values) = &leaf.answer { Some(values) } else { None },
        rlimit: leaf.rlimit,
    };
    run.front.checked_leaves().iter().map(step).collect()
}

/// `12 written steps: 11 proved, 1 false`
pub(crate) fn note(run: &Run) -> Option<String> {
    let leaves = run.front.checked_leaves();
    let count = |(name, words): &(&str, &str)| {
        Some(leaves.iter().filter(|it| it.answer.name() == *name).count())
            .filter(|n| *n > 0)
            .map(|n| format!("{n} {words}"))
    };
    let counts: Vec<String> = ANSWERS.iter().filter_map(count).collect();
    (!counts.is_empty()).then(|| format!("{}: {}", counted(leaves.len(), "written step"), counts.join(", ")))
}

/// What the conclusion says of the steps that do not hold, and of replacements.
pub(crate) fn clauses(run: &Run) -> Vec<String> {
    let mut clauses = Vec::new();
    let n_open = run.front.checked_leaves().iter().filter(|leaf| !leaf.answer.holds()).count();
    if n_open > 0 {
        clauses.push(format!("{} not proved", counted(n_open, "written step")));
    }
    if is_as_written(run) {
        clauses.push("written proofs are about the module without replacements".to_owned());
    }
    clauses
}

/// Whether a written proof counts although the configuration replaces definitions, which it does not know of.
pub(crate) fn is_as_written(run: &Run) -> bool {
    let mut plans =
        run.front.decomposition.iter().flat_map(|it| &it.tree.theorems).flat_map(|it| &it.alternatives);
    plans.any(|it| it.name == BY_STEPS) && run.front.has_replaced_definitions()
}
