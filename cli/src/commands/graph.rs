//! `paxprove graph`: proves modules and draws their dependency graphs or action-conjunct matrices.

use std::io::{self, Write as _};

use anyhow::Result;
use engine::driver::{Run, exit};
use engine::exit::ExitStatus;
use report::graph::{Drawing, Graphs, Matrices, arcs, dot, grid, json, layered, svg};
use report::picture::graphs::{self, helps};
use report::picture::matrix::{Matrix, matrices};
use report::text::{Style, diagnostics};

use super::Output;
use super::prove::prove_kept;
use crate::args::{Graph, GraphFormat, GraphOf};
use crate::user::User;

/// Proves each file, and draws all of them.
pub fn run(args: &Graph, style: Style, user: &User) -> Result<Output> {
    let wanted = args.input.wanted(&args.solving.only);
    let runs = prove_kept(&wanted, &args.solving.options(), &args.caching, user)?;
    for run in &runs {
        io::stderr().write_all(diagnostics(&run.front.sources, &run.front.diagnostics, style).as_bytes())?;
    }
    let text = match args.of {
        GraphOf::Proof => {
            let own = |run: &Run| graphs::proof(run).into_iter().collect();
            of_graphs(&runs, args.format, ("proof", own, layered), |it| format!("Dependencies of {it}"))
        }
        GraphOf::Helps => of_graphs(&runs, args.format, ("helps", helps, arcs::draw), |it| {
            format!("Conjunct dependencies in {it}")
        }),
        GraphOf::Matrix => of_matrices(&runs, args.format),
    }?;
    if runs.iter().all(|run| run.proof.is_some() && is_bare(args.of, run)) {
        writeln!(
            io::stderr(),
            "there is nothing to draw: no proof of an invariant by induction was attempted (`--of helps` \
             also needs an invariant with several conjuncts)"
        )?;
    }
    let status = runs.iter().map(exit).fold(ExitStatus::Proved, ExitStatus::and);
    Ok(Output { text, status })
}

/// Whether a run has no graph of this kind.
fn is_bare(of: GraphOf, run: &Run) -> bool {
    match of {
        GraphOf::Proof => graphs::proof(run).is_none(),
        GraphOf::Helps => helps(run).is_empty(),
        GraphOf::Matrix => matrices(run).is_empty(),
    }
}

fn names(run: &Run) -> (String, &str) {
    (run.front.file.display().to_string(), &run.front.ast.name.text)
}

/// A kind of graph: its name, the function that extracts it from a run, and its layout function.
type Kind = (&'static str, fn(&Run) -> Vec<graphs::Graph>, fn(String, &graphs::Graph) -> Drawing);

fn of_graphs(
    runs: &[Run],
    format: GraphFormat,
    (of, find, draw): Kind,
    title: fn(&str) -> String,
) -> Result<String> {
    let found: Vec<Vec<graphs::Graph>> = runs.iter().map(find).collect();
    let all = || found.iter().flatten();
    Ok(match format {
        GraphFormat::Svg => svg(&all().map(|it| draw(title(&it.subject), it)).collect::<Vec<_>>()),
        GraphFormat::Dot => all().map(|it| dot::graph(&title(&it.subject), it)).collect(),
        GraphFormat::Json => {
            let names: Vec<(String, &str)> = runs.iter().map(names).collect();
            let modules = names.iter().zip(&found).map(|((file, module), graphs)| {
                (file.as_str(), *module, Graphs { graphs: graphs.iter().collect() })
            });
            json(of, modules.collect())?
        }
    })
}

fn of_matrices(runs: &[Run], format: GraphFormat) -> Result<String> {
    let found: Vec<Vec<Matrix>> = runs.iter().map(matrices).collect();
    let all = || found.iter().flatten();
    Ok(match format {
        GraphFormat::Svg => svg(&all().map(|it| grid::draw(it.theorem.clone(), it)).collect::<Vec<_>>()),
        GraphFormat::Dot => all().map(|it| dot::matrix(&it.theorem, it)).collect(),
        GraphFormat::Json => {
            let names: Vec<(String, &str)> = runs.iter().map(names).collect();
            let modules = names
                .iter()
                .zip(&found)
                .map(|((file, module), matrices)| (file.as_str(), *module, Matrices { matrices }));
            json("matrix", modules.collect())?
        }
    })
}
