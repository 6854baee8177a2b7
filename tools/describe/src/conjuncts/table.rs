//! The table of `paxprove try` in its JSON report.

use std::collections::BTreeSet;

use engine::conjuncts::{Cell, Judgment, Row, Status};
use schemars::JsonSchema;
use serde::Serialize;

/// A conjunct with its cells.
#[derive(Serialize, JsonSchema)]
pub(super) struct TableRow<'a> {
    /// Its name, by which other cells use it.
    conjunct: &'a str,
    /// The name of the property or conjunct that it is a part of, or its text if it is inferred.
    formula: &'a str,
    /// Whether paxprove has inferred it.
    is_inferred: bool,
    /// One for `Init` and for each branch, or only one for `implied` if it follows from the other conjuncts.
    cells: Vec<TableCell<'a>>,
}

/// The claim that one branch establishes or preserves one conjunct.
#[derive(Serialize, JsonSchema)]
struct TableCell<'a> {
    /// The branch of the action.
    branch: &'a str,
    /// A proved cell follows from what it uses, which may have open cells.
    #[schemars(extend("enum" = ["proved", "open", "false"]))]
    status: &'static str,
    /// The conjuncts, assumptions, lemmas and axioms that its proof uses.
    uses: &'a BTreeSet<String>,
    /// The resource units of that proof.
    rlimit: u64,
}

/// The rows of all tables of a judgment.
pub(super) fn rows(judgment: &Judgment) -> Vec<TableRow<'_>> {
    judgment.rows().map(row).collect()
}

fn row(Row { conjunct, formula, is_inferred, cells }: &Row) -> TableRow<'_> {
    let cells = cells.iter().map(|(branch, Cell { status, uses, rlimit })| {
        let status = match status {
            Status::Proved => "proved",
            Status::Open => "open",
            Status::False => "false",
        };
        TableCell { branch, status, uses, rlimit: *rlimit }
    });
    TableRow { conjunct, formula, is_inferred: *is_inferred, cells: cells.collect() }
}
