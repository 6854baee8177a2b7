//! `paxprove graph`: proves modules and draws the dependencies between their theorems or invariant conjuncts,
//! or a matrix with the result for each pair of action and conjunct.

use std::io::{self, Write as _};

use anyhow::Result;
use audit::run::{Run, search_status};
use describe::graph::{Drawing, Graphs, Matrices, arcs, dot, grid, json, layered, svg};
use describe::module_diagnostics;
use describe::picture::graphs::{self, conjunct_graphs};
use describe::picture::matrix::{Matrix, matrices};
use report::text::Style;
use verdict::exit::ExitStatus;
use verdict::gate::Demand;

use super::Output;
use super::prove::prove_cached;
use crate::args::{Graph, GraphFormat, GraphOf};
use crate::supervisor::Supervisor;

/// Proves each file, and draws all of them.
pub fn run(args: &Graph, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let wanted = args.input.wanted(&args.solving.only);
    let runs = prove_cached(&wanted, &args.solving.options(), &args.caching, Demand::Waived, supervisor)?;
    for run in &runs {
        io::stderr()
            .write_all(module_diagnostics(&run.problem, &run.problem.diagnostics, style).as_bytes())?;
    }
    let text = match args.of {
        GraphOf::Proof => {
            let proof_graphs = |run: &Run| graphs::theorem_graph(run).into_iter().collect();
            let kind = GraphKind { of: "proof", find: proof_graphs, draw: layered };
            render_graphs(&runs, args.format, kind, |it| format!("Dependencies of {it}"))
        }
        GraphOf::Helps => {
            let kind = GraphKind { of: "helps", find: conjunct_graphs, draw: arcs::draw };
            render_graphs(&runs, args.format, kind, |it| format!("Conjunct dependencies in {it}"))
        }
        GraphOf::Matrix => render_matrices(&runs, args.format),
    }?;
    if runs.iter().all(|run| run.proof.is_some() && has_nothing_to_draw(args.of, run)) {
        writeln!(
            io::stderr(),
            "there is nothing to draw: no proof of an invariant by induction was attempted (`--of helps` \
             also needs an invariant with several conjuncts)"
        )?;
    }
    let status = runs.iter().map(search_status).fold(ExitStatus::Proved, ExitStatus::and);
    Ok(Output { text, status })
}

/// Whether a run has no graph of this kind.
fn has_nothing_to_draw(of: GraphOf, run: &Run) -> bool {
    match of {
        GraphOf::Proof => graphs::theorem_graph(run).is_none(),
        GraphOf::Helps => conjunct_graphs(run).is_empty(),
        GraphOf::Matrix => matrices(run).is_empty(),
    }
}

fn file_and_module(run: &Run) -> (String, &str) {
    (run.problem.file.display().to_string(), &run.problem.ast.name.text)
}

/// A kind of graph, with the functions that extract and draw it.
#[derive(Clone, Copy)]
struct GraphKind {
    /// The name in JSON output.
    of: &'static str,
    /// Extracts the graphs from a run.
    find: fn(&Run) -> Vec<graphs::Graph>,
    /// Lays out a graph under a title.
    draw: fn(String, &graphs::Graph) -> Drawing,
}

fn render_graphs(
    runs: &[Run],
    format: GraphFormat,
    kind: GraphKind,
    title: fn(&str) -> String,
) -> Result<String> {
    let GraphKind { of, find, draw } = kind;
    let found: Vec<Vec<graphs::Graph>> = runs.iter().map(find).collect();
    let all = || {
        runs.iter().zip(&found).flat_map(|(run, of_run)| of_run.iter().map(|it| it.clone().described(run)))
    };
    Ok(match format {
        GraphFormat::Svg => svg(&all().map(|it| draw(title(&it.subject), &it)).collect::<Vec<_>>()),
        GraphFormat::Dot => all().map(|it| dot::graph(&title(&it.subject), &it)).collect(),
        GraphFormat::Json => {
            let names: Vec<(String, &str)> = runs.iter().map(file_and_module).collect();
            let modules = names.iter().zip(&found).map(|((file, module), graphs)| {
                (file.as_str(), *module, Graphs { graphs: graphs.iter().collect() })
            });
            json(of, modules.collect())?
        }
    })
}

fn render_matrices(runs: &[Run], format: GraphFormat) -> Result<String> {
    let found: Vec<Vec<Matrix>> = runs.iter().map(matrices).collect();
    let all = || {
        runs.iter()
            .zip(&found)
            .flat_map(|(run, of_run)| of_run.iter().map(|it| (run.problem.unnamed.describe(&it.theorem), it)))
    };
    Ok(match format {
        GraphFormat::Svg => svg(&all().map(|(title, it)| grid::draw(title, it)).collect::<Vec<_>>()),
        GraphFormat::Dot => all().map(|(title, it)| dot::matrix(&title, it)).collect(),
        GraphFormat::Json => {
            let names: Vec<(String, &str)> = runs.iter().map(file_and_module).collect();
            let modules = names
                .iter()
                .zip(&found)
                .map(|((file, module), matrices)| (file.as_str(), *module, Matrices { matrices }));
            json("matrix", modules.collect())?
        }
    })
}
