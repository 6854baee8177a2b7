//! The table as data for reports: a row for each conjunct, with a cell for each branch.

use std::collections::BTreeSet;

use indexmap::IndexMap;
use kernel::{CaseKind, GoalId};

use super::Filler;
use crate::proposals::Class;
use crate::supports::whole_text;

/// A conjunct with its cells.
#[derive(Clone, Debug)]
pub struct Row {
    /// Its name, by which other cells use it.
    pub conjunct: String,
    /// The name of the theorem that states it, or its text if it is inferred.
    pub formula: String,
    /// Whether it is inferred.
    pub is_inferred: bool,
    /// The cells by the names of their branches. That of the initial predicate is `Init`, and a conjunct that follows from the
    /// others has only the cell `implied`.
    pub cells: IndexMap<String, Cell>,
}

/// What is known of one conjunct in one branch.
#[derive(Clone, Debug, Default)]
pub struct Cell {
    /// The worst status of the goals into which it is split.
    pub status: Status,
    /// The conjuncts, facts and laws that their proofs use.
    pub uses: BTreeSet<String>,
    /// The resource units of those proofs.
    pub rlimit: u64,
}

/// The status of a cell, from the best to the worst.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Status {
    /// It follows from what it uses, which may have open cells itself.
    #[default]
    Proved,
    /// It has neither a proof nor a counterexample.
    Open,
    /// A sampled step violates it.
    False,
}

/// The rows of the stated conjuncts, and of the inferred ones that they use.
pub(super) fn rows(filler: &mut Filler<'_, '_, '_>) -> Vec<Row> {
    let (open, needed) = filler.open_cells(filler.roots.clone());
    let mut rows = Vec::new();
    for conjunct in needed {
        let mut cells: IndexMap<String, Cell> = IndexMap::new();
        for goal in filler.search.induction.goals(conjunct) {
            let cell = cells.entry(column(filler, goal)).or_default();
            if let Some((core, _)) = filler.search.induction.proof(goal).filter(|_| !open.contains(&goal)) {
                cell.uses.extend(core.using.iter().cloned());
                cell.rlimit += filler.search.costs.get(&goal).copied().unwrap_or_default();
            } else {
                let status = if filler.violated.contains(&goal) { Status::False } else { Status::Open };
                cell.status = cell.status.max(status);
            }
        }
        let candidate = &filler.search.candidates.all[conjunct];
        rows.push(Row {
            conjunct: candidate.name.clone(),
            formula: whole_text(candidate),
            is_inferred: candidate.class != Class::Property,
            cells,
        });
    }
    rows
}

/// The name of the branch of a goal.
fn column(filler: &Filler<'_, '_, '_>, goal: GoalId) -> String {
    let induction = &filler.search.induction;
    if induction.cases()[goal.case].kind == CaseKind::State {
        return "implied".to_owned();
    }
    super::open_cells::action(&induction.path(goal)).to_owned()
}
