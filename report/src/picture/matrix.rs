//! The proof matrix of an invariant: a row per conjunct, a column for the initial states and for each action,
//! and in each cell the result and cost of those obligations.
//!
//! Invariant: each attempted obligation of the theorem's induction is in exactly one cell. Those that belong
//! to no conjunct, such as generated lemmas that a step keeps a predicate true, get additional rows.

use std::collections::{BTreeMap, BTreeSet};

use engine::attempt::Attempt;
use engine::driver::{Proof, Run};
use engine::verdict::TheoremVerdict;
use indexmap::{IndexMap, IndexSet};
use serde::Serialize;
use vcgen::obligation::{Conjunct, ObligationIdx, ObligationKind, ProofTree, TheoremPlan};

use super::mark::{Mark, Marks, marks};
use super::texts::source_excerpt;
use crate::text::group_heading;

/// The exclusive upper bounds of the cost classes, in resource units. One more class lies above the last.
pub const COST_BOUNDS: [u64; 7] = [3_000, 10_000, 30_000, 100_000, 300_000, 1_000_000, 3_000_000];

/// The matrix of an invariant.
#[derive(Clone, Debug, Serialize)]
pub struct Matrix {
    /// The name of the theorem.
    pub theorem: String,
    /// The column headings: the initial states, then the actions.
    pub columns: Vec<String>,
    /// The rows: conjuncts, then helper lemmas.
    pub rows: Vec<Row>,
    /// The marks that occur.
    pub marks: BTreeSet<Mark>,
}

/// A row of a matrix.
#[derive(Clone, Debug, Serialize)]
pub struct Row {
    /// The name of the conjunct or helper lemma.
    pub name: String,
    /// The text of the conjunct.
    pub text: Option<String>,
    /// Whether the row is a helper lemma rather than a conjunct.
    pub is_helper: bool,
    /// A cell for each column; `None` where there is no obligation.
    pub cells: Vec<Option<Cell>>,
}

/// The result of the obligations for one conjunct and one action.
#[derive(Clone, Debug, Serialize)]
pub struct Cell {
    /// The mark that summarizes the obligations.
    pub mark: Mark,
    /// Resource units.
    pub rlimit: u64,
    /// Milliseconds.
    pub time_ms: f64,
    /// The cost class: 0 if the solver was not called, otherwise according to [`COST_BOUNDS`].
    pub class: usize,
    /// Whether the theorem needs any of the obligations.
    pub is_needed: bool,
    /// The ids of the obligations, in the order of the proof tree.
    pub obligations: Vec<String>,
}

/// The cost class of a number of resource units.
pub fn cost_class(rlimit: u64) -> usize {
    if rlimit == 0 { 0 } else { 1 + COST_BOUNDS.iter().take_while(|end| **end <= rlimit).count() }
}

/// The matrices of a run, in the order of its theorems.
pub fn matrices(run: &Run) -> Vec<Matrix> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
        return Vec::new();
    };
    let tree = &decomposition.tree;
    let marks = marks(tree, proof);
    let theorems = tree.theorems.iter().zip(&proof.verdicts.theorems);
    theorems.filter_map(|(plan, verdict)| matrix(run, proof, tree, &marks, plan, verdict)).collect()
}

fn matrix(
    run: &Run,
    proof: &Proof,
    tree: &ProofTree,
    marks: &Marks,
    plan: &TheoremPlan,
    verdict: &TheoremVerdict,
) -> Option<Matrix> {
    let conjuncts = &plan.alternatives.get(verdict.alternative?)?.conjuncts;
    let mut owners: BTreeMap<ObligationIdx, usize> = BTreeMap::new();
    for (row, conjunct) in conjuncts.iter().enumerate() {
        owners.extend(conjunct.obligations.iter().map(|idx| (*idx, row)));
    }
    let attempted: Vec<ObligationIdx> = obligations(tree, proof, plan);
    if conjuncts.is_empty() || attempted.is_empty() {
        return None;
    }
    let columns: IndexSet<String> =
        attempted.iter().map(|idx| group_heading(&tree.obligations[*idx].kind)).collect();
    let mut helpers: IndexSet<String> = IndexSet::new();
    let mut filled: IndexMap<(usize, usize), Vec<ObligationIdx>> = IndexMap::new();
    for idx in attempted {
        let kind = &tree.obligations[idx].kind;
        let row = owners
            .get(&idx)
            .copied()
            .unwrap_or_else(|| conjuncts.len() + helpers.insert_full(helper_row_name(kind)).0);
        let column = columns.get_index_of(&group_heading(kind)).unwrap_or_default();
        filled.entry((row, column)).or_default().push(idx);
    }
    let cell = |obligations: &Vec<ObligationIdx>| cell(tree, proof, marks, verdict, obligations);
    let cells = |row: usize| -> Vec<Option<Cell>> {
        (0..columns.len()).map(|column| filled.get(&(row, column)).and_then(cell)).collect()
    };
    let of_conjunct = |(row, conjunct): (usize, &Conjunct)| Row {
        name: conjunct.name.clone(),
        text: Some(source_excerpt(&run.front.sources, conjunct.span)),
        is_helper: false,
        cells: cells(row),
    };
    let mut rows: Vec<Row> = conjuncts.iter().enumerate().map(of_conjunct).collect();
    rows.extend(helpers.iter().enumerate().map(|(position, name)| Row {
        name: name.clone(),
        text: None,
        is_helper: true,
        cells: cells(conjuncts.len() + position),
    }));
    let marks = rows.iter().flat_map(|row| row.cells.iter().flatten()).map(|cell| cell.mark).collect();
    Some(Matrix { theorem: plan.name.clone(), columns: columns.into_iter().collect(), rows, marks })
}

/// The attempted obligations of a theorem that belong in its matrix.
fn obligations(tree: &ProofTree, proof: &Proof, plan: &TheoremPlan) -> Vec<ObligationIdx> {
    let belongs = |idx: &ObligationIdx| {
        let obligation = &tree.obligations[*idx];
        let is_shown = match obligation.kind {
            ObligationKind::Initiation
            | ObligationKind::Consecution { .. }
            | ObligationKind::Continuity { .. } => true,
            ObligationKind::Simulation { .. }
            | ObligationKind::Implication
            | ObligationKind::Induction
            | ObligationKind::Termination { .. }
            | ObligationKind::Vacuity => false,
        };
        is_shown && engine::verdict::root_node(tree, obligation.node) == plan.node
    };
    proof.attempts.keys().copied().filter(belongs).collect()
}

/// The row name for obligations that belong to no conjunct.
fn helper_row_name(kind: &ObligationKind) -> String {
    match kind {
        ObligationKind::Continuity { operator, .. } => format!("{operator}, continuity"),
        ObligationKind::Initiation
        | ObligationKind::Consecution { .. }
        | ObligationKind::Simulation { .. }
        | ObligationKind::Implication
        | ObligationKind::Induction
        | ObligationKind::Termination { .. }
        | ObligationKind::Vacuity => "others".to_owned(),
    }
}

fn cell(
    tree: &ProofTree,
    proof: &Proof,
    marks: &Marks,
    verdict: &TheoremVerdict,
    obligations: &[ObligationIdx],
) -> Option<Cell> {
    let attempts: Vec<&Attempt> = obligations.iter().filter_map(|idx| proof.attempts.get(idx)).collect();
    let rlimit = attempts.iter().map(|attempt| attempt.rlimit).sum();
    let needed = obligations.iter().any(|idx| verdict.needed.contains(idx));
    // An unproved helper lemma that nothing needs must not spoil the mark of a needed cell.
    let relevant = obligations.iter().filter(|idx| !needed || verdict.needed.contains(idx));
    Some(Cell {
        mark: relevant.filter_map(|idx| marks.get(idx)).max().copied()?,
        rlimit,
        time_ms: super::super::json::millis(attempts.iter().map(|attempt| attempt.time).sum()),
        class: cost_class(rlimit),
        is_needed: needed,
        obligations: obligations.iter().map(|idx| tree.obligations[*idx].id.clone()).collect(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn costs_have_classes() {
        let classes = [0, 1, 2_999, 3_000, 9_999, 10_000, 2_999_999, 3_000_000, u64::MAX].map(cost_class);
        assert_eq!(classes, [0, 1, 1, 2, 2, 3, 7, 8, 8]);
    }
}
