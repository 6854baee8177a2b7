//! The view model of a run, called a picture: statistics, theorems, matrices, graphs, the proof tree and
//! counterexamples. The HTML report and all drawings of proofs are rendered from this data alone.
//!
//! Invariants: every attempted obligation occurs once in the tree, and every attempted obligation of an
//! invariant occurs in one cell of that invariant's matrix. An obligation is shown as proved only if its
//! [`mark`] (its displayed result) names a proof method.

pub mod finding_view;
pub mod graphs;
pub mod mark;
pub mod matrix;
pub mod overview;
pub mod texts;
pub mod tree;

use audit::run::Run;
use serde::Serialize;
use verdict::Verdict;
use verdict::exit::ExitStatus;

use crate::Request;
use finding_view::FindingView;
use graphs::Graph;
use matrix::Matrix;
use overview::{Action, AssumedFact, ExpensiveObligation, Statistics, Theorem};
use texts::{SharedText, TextTable};
use tree::TreeNode;

/// The view model of one run.
#[derive(Clone, Debug, Serialize)]
pub struct Picture {
    /// The path as given on the command line.
    pub file: String,
    /// The name of the module.
    pub module: String,
    /// The overall result.
    pub conclusion: Conclusion,
    /// Summary statistics; `None` if no proof was attempted.
    pub figures: Option<Statistics>,
    /// The theorems, in source order.
    pub theorems: Vec<Theorem>,
    /// Errors and warnings.
    pub stories: Vec<FindingView>,
    /// Remarks on the proof, such as the inferred invariant.
    pub notes: Vec<String>,
    /// A matrix of conjuncts by actions for each invariant whose proof by induction was attempted.
    pub matrices: Vec<Matrix>,
    /// The actions in the matrices, with their definitions.
    pub actions: Vec<Action>,
    /// For each of these invariants, the dependencies among its conjuncts.
    pub helps: Vec<Graph>,
    /// The dependencies of theorems on other facts.
    pub proof: Option<Graph>,
    /// The most expensive obligations, in descending order of cost.
    pub costliest: Vec<ExpensiveObligation>,
    /// The attempted part of the proof tree.
    pub tree: Vec<TreeNode>,
    /// Assumptions, axioms, and theorems that are omitted or imported.
    pub assumed: Vec<AssumedFact>,
    /// The formulas and source excerpts that the tree refers to by index.
    pub texts: Vec<SharedText>,
}

/// The overall result of a run.
#[derive(Clone, Debug, Serialize)]
pub struct Conclusion {
    /// The verdict line of the text report.
    pub sentence: String,
    /// The CSS class of the verdict: `good`, `bad` or `open`.
    pub mood: &'static str,
}

/// Builds the view model of a run.
pub fn picture(run: &Run, verdict: &Verdict, request: &Request) -> Picture {
    let mut texts = TextTable::default();
    let stories = finding_view::finding_views(run, verdict, request);
    let tree = tree::tree(run, &mut texts);
    Picture {
        file: run.problem.file.display().to_string(),
        module: run.problem.ast.name.text.clone(),
        conclusion: Conclusion { sentence: verdict.line(), mood: verdict_class(verdict) },
        figures: overview::statistics(run),
        theorems: overview::theorems(run, verdict),
        stories,
        notes: run.decomposition.iter().flat_map(|it| it.tree.notes.clone()).collect(),
        matrices: matrix::matrices(run),
        actions: overview::actions(run),
        helps: graphs::conjunct_graphs(run).into_iter().map(|it| it.described(run)).collect(),
        proof: graphs::theorem_graph(run).map(|it| it.described(run)),
        costliest: overview::costliest(run),
        tree,
        assumed: overview::assumed(run),
        texts: texts.into_entries(),
    }
}

/// The CSS class of the overall result; `good` only if the whole module is proved.
fn verdict_class(verdict: &Verdict) -> &'static str {
    match verdict.status() {
        ExitStatus::Proved if verdict.is_verified() => "good",
        ExitStatus::Proved | ExitStatus::NothingSelected | ExitStatus::Regressed | ExitStatus::Undecided => {
            "open"
        }
        ExitStatus::Vacuous | ExitStatus::Refuted | ExitStatus::Usage | ExitStatus::Internal => "bad",
    }
}
