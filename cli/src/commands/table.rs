//! `paxprove table`: prints proof statistics for each module next to those of published proofs.

use std::fmt::Write as _;
use std::path::Path;

use anyhow::Result;
use audit::run::{Proof, Run, needed, search_status};
use describe::{line_without_kernel, module_diagnostics};
use lang::ast::{Module, UnitKind};
use lang::ids::{Id, IdVec};
use report::text::{Printed, Style};
use sorted_prover::attempt::{Attempt, Finding};
use studies::size::size;
use vcgen::decompose::Decomposition;
use vcgen::lower::hypothesis_of;
use vcgen::obligation::{Node, NodeId, ObligationIdx, Source};
use verdict::exit::ExitStatus;

use super::Output;
use super::prove::{prove_uncached, report_request};
use crate::args::Table;
use crate::supervisor::Supervisor;

/// The rows of the table.
const ROWS: [&str; 11] = [
    "size of specification (lines)",
    "size of proof (lines)",
    "max level of proof tree nodes",
    "max degree of proof tree nodes",
    "lemmas",
    "continuity lemmas",
    "uses of continuity lemmas",
    "proofs by induction on set increment",
    "proofs by contradiction",
    "obligations",
    "seconds",
];

/// Published statistics, by file name and prover. The TLAPS figures are from Chand, Liu and Stoller, "Formal
/// Verification of Multi-Paxos for Distributed Consensus", Fig. 7. The Coq figures are from Honoré,
/// "The Atomic Distributed Object Model for Distributed System Verification", which gives only rounded line
/// counts.
const PUBLISHED: [(&str, &str, &[u32]); 9] = [
    ("paxos", "TLAPS", &[115, 423, 7, 3, 4, 1, 8, 0, 1, 239, 24]),
    ("multipaxos", "TLAPS", &[133, 1106, 11, 17, 11, 5, 27, 4, 1, 918, 128]),
    ("multipaxos_preemption", "TLAPS", &[158, 1136, 11, 17, 12, 6, 29, 4, 1, 959, 94]),
    ("advert", "Coq", &[2000, 18_000]),
    ("adob", "Coq", &[720, 8100]),
    ("benign", "Coq", &[700, 6800]),
    ("genjolteon", "Coq", &[900, 4000]),
    // For these, the source counts only the proof, or specification and proof together.
    ("adore", "Coq", &[0, 10_800]),
    ("sraft", "Coq", &[0, 2500]),
];

/// Proves each file and prints its column.
pub fn run(args: &Table, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let (wanted, options) = (args.input.wanted(&args.solving.only), args.solving.options());
    let runs = prove_uncached(&wanted, &options, supervisor)?;
    let status = runs.iter().map(search_status).fold(ExitStatus::Proved, ExitStatus::and);
    let mut text = String::new();
    let mut columns: Vec<(String, Vec<String>)> = Vec::new();
    for run in &runs {
        let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
            text.push_str(&module_diagnostics(&run.problem, &run.problem.diagnostics, style));
            continue;
        };
        super::warn_of_ignored_code(&run.problem.diagnostics)?;
        if style.detail > 1 {
            let verdict = describe::judge(run, &report_request(&wanted, &options, true));
            text += &report::text::render_results(&verdict, &Printed::default(), style);
        }

        let name = stem(&run.problem.file);
        columns.push((name.clone(), measured_column(run, proof, decomposition)));
        if let Some((_, by, figures)) = PUBLISHED.iter().find(|(file, _, _)| *file == name) {
            columns.push((format!("{by}, published"), published_column(figures)));
        }
    }
    if style.detail > 0 {
        text.push_str(&render(&columns));
    }
    for run in &runs {
        let _ = writeln!(text, "{}: {}", run.problem.file.display(), line_without_kernel(run));
    }
    Ok(Output { text, status })
}

/// Formats a published column, with `-` for missing figures.
fn published_column(figures: &[u32]) -> Vec<String> {
    let is_counted = |position: usize| position > 0 || figures.first() != Some(&0);
    let figure = |position: usize| figures.get(position).filter(|_| is_counted(position)).map(u32::to_string);
    (0..ROWS.len()).map(|position| figure(position).unwrap_or_else(|| "-".to_owned())).collect()
}

fn stem(file: &Path) -> String {
    file.file_stem().map_or_default(|stem| stem.to_string_lossy().into_owned())
}

fn measured_column(run: &Run, proof: &Proof, decomposition: &Decomposition) -> Vec<String> {
    let tree = &decomposition.tree;
    let size = size(&run.problem);
    let set_inductions = tree.theorems.iter().zip(&proof.verdicts.theorems).filter(|(plan, verdict)| {
        verdict.alternative.is_some_and(|idx| plan.alternatives[idx].name.contains("set induction"))
    });
    let uses: Vec<usize> =
        tree.continuity.iter().map(|lemma| uses_of(&lemma.obligations, proof, decomposition)).collect();
    let counts = [
        size.specification,
        size.proof,
        levels(&tree.nodes),
        tree.nodes.iter().map(|node| node.children.len()).max().unwrap_or(0),
        n_lemmas(&run.problem.ast),
        uses.iter().filter(|uses| **uses > 0).count(),
        uses.iter().sum(),
        set_inductions.count(),
    ];
    let mut figures: Vec<String> = counts.iter().map(usize::to_string).collect();
    // The solver refutes the negation of every goal, so proofs by contradiction cannot be counted.
    figures.push("-".to_owned());
    figures.push((needed(proof).len() + run.kernel_goals().count()).to_string());
    figures.push(format!("{:.2}", run.problem.times.total().as_secs_f64()));
    figures
}

/// The number of proofs that use the continuity lemma (that a step keeps a predicate true) which these
/// obligations prove.
fn uses_of(lemma: &[ObligationIdx], proof: &Proof, decomposition: &Decomposition) -> usize {
    let sources: Vec<Source> = lemma.iter().copied().map(Source::Obligation).collect();
    let uses = |(idx, attempt): &(&ObligationIdx, &Attempt)| match &attempt.finding {
        Finding::Proved { core, .. } => decomposition.tree.obligations[**idx]
            .hypotheses
            .iter()
            .filter(|hypothesis| hypothesis.sources == sources)
            .any(|hypothesis| core.iter().any(|label| hypothesis_of(label) == hypothesis.label)),
        Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_) => false,
    };
    proof.attempts.iter().filter(uses).count()
}

/// The number of levels of the tree below its theorems.
fn levels(nodes: &IdVec<NodeId, Node>) -> usize {
    let mut level_of: Vec<usize> = Vec::with_capacity(nodes.len());
    for node in nodes {
        let level = node.parent.and_then(|parent| level_of.get(parent.index())).map_or(0, |above| above + 1);
        level_of.push(level);
    }
    level_of.into_iter().max().unwrap_or(0)
}

fn n_lemmas(module: &Module) -> usize {
    let is_lemma = |kind: &UnitKind| match kind {
        UnitKind::Theorem(theorem) => theorem.keyword == "LEMMA",
        UnitKind::Constants(_)
        | UnitKind::Variables(_)
        | UnitKind::Assume(_)
        | UnitKind::Operator(_)
        | UnitKind::Function(_)
        | UnitKind::Recursive(_)
        | UnitKind::Instance(_)
        | UnitKind::InstanceDef(_)
        | UnitKind::Module(_)
        | UnitKind::Use(_) => false,
    };
    module.units.iter().filter(|unit| is_lemma(&unit.kind)).count()
}

/// The columns side by side, in Markdown.
fn render(columns: &[(String, Vec<String>)]) -> String {
    let mut lines = vec![vec![String::new()], vec!["---".to_owned()]];
    lines.extend(ROWS.iter().map(|row| vec![(*row).to_owned()]));
    for (heading, figures) in columns {
        lines[0].push(heading.clone());
        lines[1].push("---:".to_owned());
        for (line, figure) in lines[2..].iter_mut().zip(figures) {
            line.push(figure.clone());
        }
    }
    lines.iter().fold(String::new(), |mut out, line| {
        let _ = writeln!(out, "| {} |", line.join(" | "));
        out
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_stand_side_by_side() {
        let columns = [("a".to_owned(), vec!["1".to_owned(); ROWS.len()])];
        let table = render(&columns);
        assert!(
            table.starts_with("|  | a |\n| --- | ---: |\n| size of specification (lines) | 1 |\n"),
            "{table}"
        );
        assert_eq!(table.lines().count(), ROWS.len() + 2);
    }
}
