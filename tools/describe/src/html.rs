//! The HTML report: one self-contained page, with no network access, no web fonts and little JavaScript. It
//! renders the [view model](crate::picture) of each run with the templates in `html/`.
//!
//! A mark is the result of an obligation: its proof method, or the way in which it failed.
//!
//! Invariants: the templates escape all text that comes from a module, and the page's content security policy
//! allows only its own script. Each attempted obligation has an element with the obligation's id.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use anyhow::{Context as _, Result};
use audit::run::Run;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use minijinja::syntax::SyntaxConfig;
use minijinja::value::{Serde, ValueKind};
use minijinja::{AutoEscape, Environment, Value, context};
use serde::Serialize;
use sha2::{Digest as _, Sha256};
use verdict::unnamed::UnnamedFacts;
use verdict::wording::{counted, format_resource_units};

use crate::graph::{self, arcs, escape_xml, grid};
use crate::picture::graphs::Graph;
use crate::picture::mark::Mark;
use crate::picture::matrix::{COST_BOUNDS, Cell, Matrix};
use crate::picture::tree::TreeNode;
use crate::picture::{Picture, picture};
use crate::{Request, palette};

const SCRIPT: &str = include_str!("html/page.js");
const STYLE: &str = include_str!("html/page.css");
const TEMPLATES: [(&str, &str); 5] = [
    ("page.html", include_str!("html/page.html")),
    ("story.html", include_str!("html/story.html")),
    ("matrix.html", include_str!("html/matrix.html")),
    ("graphs.html", include_str!("html/graphs.html")),
    ("tree.html", include_str!("html/tree.html")),
];
/// If more obligations of a module than this went to the solver, the script renders their details on demand.
const MAX_INLINE: usize = 1_500;
/// The fields of the template data that are link targets, or markup that the templates do not escape.
const VERBATIM_FIELDS: [&str; 6] = ["id", "path", "anchor", "obligation", "svg", "drawings"];

/// The template data for one run.
#[derive(Serialize)]
struct Module {
    /// The prefix of the module's anchors; empty if the page has only one module.
    prefix: String,
    picture: Picture,
    matrices: Vec<MatrixView>,
    helps: Vec<GraphView>,
    proof: Option<GraphView>,
    is_inline: bool,
}

/// A matrix with its links and CSS classes.
#[derive(Serialize)]
struct MatrixView {
    matrix: Matrix,
    rows: Vec<Vec<Option<CellView>>>,
    legend: Vec<(Mark, &'static str, &'static str, &'static str)>,
}

/// A matrix cell, with links to its obligations in the proof tree.
#[derive(Serialize)]
struct CellView {
    anchor: String,
    leaves: String,
    n: usize,
    sign: &'static str,
    class: String,
}

/// A graph as SVG and as a table.
#[derive(Serialize)]
struct GraphView {
    subject: String,
    svg: String,
    rows: Vec<NeighborRow>,
    undrawn: Vec<String>,
}

/// A node of a graph with its neighbors.
#[derive(Serialize)]
struct NeighborRow {
    name: String,
    helpers: Vec<String>,
    helped: Vec<String>,
}

/// Renders the page for all runs.
pub fn render(runs: &[Run], request: &Request) -> Result<String> {
    // The page has all details, and collapses the long ones.
    let whole = &Request { show_all: true, ..request.clone() };
    let pictures: Vec<Picture> =
        runs.iter().map(|run| picture(run, &crate::judge(run, whole), request)).collect();
    let prefixes = prefixes(&pictures);
    let modules = pictures.into_iter().zip(prefixes).map(|(picture, prefix)| module(picture, prefix));
    let modules: Vec<Value> = modules
        .zip(runs)
        .map(|(it, run)| describe_texts(&Value::from(Serde(it)), &run.problem.unnamed))
        .collect();

    let environment = environment()?;
    let hash = BASE64_STANDARD.encode(Sha256::digest(SCRIPT));
    let costs: Vec<(usize, String)> =
        (0..=COST_BOUNDS.len() + 1).map(|class| (class, grid::cost_label(class))).collect();
    let words: Vec<(String, &str, &str)> =
        Mark::ALL.iter().map(|mark| (class_of(*mark), mark.label(), mark.css_class())).collect();
    let page = environment.get_template("page.html").and_then(|page| {
        page.render(context! {
            modules => modules,
            colours => palette::page_css(),
            style => STYLE,
            graph_style => graph::STYLE,
            script => SCRIPT,
            policy => format!(
                "default-src 'none'; script-src 'sha256-{hash}'; style-src 'unsafe-inline'; img-src data:; \
                 base-uri 'none'; form-action 'none'"
            ),
            costs => Serde(&costs),
            words => Serde(&words),
        })
    });
    page.context("cannot render the HTML report")
}

/// Replaces the internal names of unnamed assumptions and theorems in all texts of the template data.
fn describe_texts(data: &Value, unnamed: &UnnamedFacts) -> Value {
    let items = || data.try_iter().into_iter().flatten();
    let field = |key: Value| {
        let value = data.get_item(&key).unwrap_or_default();
        let is_verbatim = key.as_str().is_some_and(|it| VERBATIM_FIELDS.contains(&it));
        (key, if is_verbatim { value } else { describe_texts(&value, unnamed) })
    };

    match (data.as_str(), data.kind()) {
        (Some(text), _) => unnamed.describe(text).into(),
        (_, ValueKind::Seq) => items().map(|it| describe_texts(&it, unnamed)).collect(),
        (_, ValueKind::Map) => Value::from_pairs(items().map(field)),
        _ => data.clone(),
    }
}

fn module(picture: Picture, prefix: String) -> Module {
    let mut leaves = BTreeMap::new();
    let mut n_solver = 0;
    for branch in &picture.tree {
        number_leaves(branch, &mut leaves, &mut n_solver);
    }
    let matrices = picture.matrices.iter().map(|matrix| matrix_view(matrix, &prefix, &leaves)).collect();
    let title = |graph: &Graph| format!("Conjunct dependencies of {}", graph.subject);
    let helps = picture.helps.iter().map(|it| graph_view(it, &arcs::draw(title(it), it), true)).collect();
    let proof = picture.proof.as_ref().map(|it| {
        let title = format!("Theorem dependencies of {}", it.subject);
        graph_view(it, &graph::layered(title, it), false)
    });
    Module { prefix, matrices, helps, proof, is_inline: n_solver <= MAX_INLINE, picture }
}

/// An anchor prefix for each module, so that anchors are unique on the page.
fn prefixes(pictures: &[Picture]) -> Vec<String> {
    let mut taken: BTreeSet<String> = BTreeSet::new();
    let prefix = |(position, picture): (usize, &Picture)| {
        let plain = format!("{}:", picture.module);
        if taken.insert(plain.clone()) { plain } else { format!("{}:{}:", picture.module, position + 1) }
    };
    if pictures.len() == 1 {
        return vec![String::new()];
    }
    pictures.iter().enumerate().map(prefix).collect()
}

/// Numbers the leaves of the proof tree in page order, and counts those that needed the solver.
fn number_leaves<'a>(branch: &'a TreeNode, leaves: &mut BTreeMap<&'a str, usize>, n_solver: &mut usize) {
    if let Some(leaf) = &branch.leaf {
        leaves.insert(&leaf.id, leaves.len());
        *n_solver += usize::from(!is_closed(leaf.mark));
    }
    for child in &branch.children {
        number_leaves(child, leaves, n_solver);
    }
}

fn matrix_view(matrix: &Matrix, prefix: &str, leaves: &BTreeMap<&str, usize>) -> MatrixView {
    let square = |cell: &Option<Cell>| {
        let cell = cell.as_ref()?;
        let positions = cell.obligations.iter().filter_map(|id| leaves.get(id.as_str()).copied());
        let idle = if cell.is_needed { "" } else { " idle" };
        let color = match cell.mark.css_class() {
            "good" => format!("c{}", cell.class),
            mood => mood.to_owned(),
        };
        Some(CellView {
            anchor: anchor(&format!("{prefix}{}", cell.obligations.first()?)),
            leaves: ranges(positions),
            n: cell.obligations.len(),
            sign: cell.mark.symbol(),
            class: format!("{color} {}{idle}", class_of(cell.mark)),
        })
    };
    let legend = matrix.marks.iter().map(|mark| (*mark, mark.symbol(), mark.label(), mark.meaning()));
    MatrixView {
        rows: matrix.rows.iter().map(|row| row.cells.iter().map(square).collect()).collect(),
        legend: legend.collect(),
        matrix: matrix.clone(),
    }
}

fn graph_view(graph: &Graph, drawing: &graph::Drawing, has_undrawn: bool) -> GraphView {
    let names = |nodes: Vec<usize>| nodes.into_iter().map(|it| graph.nodes[it].name.clone()).collect();
    let rows = (0..graph.nodes.len()).map(|node| {
        let (helpers, helped) = graph.neighbors(node);
        let name = graph.nodes[node].name.clone();
        NeighborRow { name, helpers: names(helpers), helped: names(helped) }
    });
    let weak = graph.edges.iter().filter(|edge| has_undrawn && edge.by_solver == 0).map(|edge| edge.from);
    let weak: BTreeSet<usize> = weak.collect();
    GraphView {
        subject: graph.subject.clone(),
        svg: drawing.inline(),
        rows: rows.collect(),
        undrawn: names(weak.into_iter().collect()),
    }
}

fn environment() -> Result<Environment<'static>> {
    let mut environment = Environment::new();
    environment.set_auto_escape_callback(|_| AutoEscape::Html);
    let mut syntax = SyntaxConfig::builder();
    environment.set_syntax(syntax.trim_blocks(true).lstrip_blocks(true).keep_trailing_newline(true).build()?);
    environment.add_filter("anchor", |text: &str| anchor(text));
    environment.add_filter("fragment", |text: &str| fragment(text));
    environment.add_filter("units", format_resource_units);
    environment.add_filter("counted", |n: usize, noun: &str| counted(n, noun));
    environment.add_filter("seconds", |ms: f64| format!("{:.2} s", ms / 1000.0));
    environment.add_filter("ticks", |text: &str| Value::from_safe_string(backticks_to_code(text)));
    environment.add_filter("tla", |text: &str| Value::from_safe_string(escape_formula(text)));
    environment.add_filter("ranges", |positions: Vec<usize>| ranges(positions.into_iter()));
    for (name, field) in
        [("sign", Mark::symbol as fn(Mark) -> &'static str), ("word", Mark::label), ("mood", Mark::css_class)]
    {
        environment.add_filter(name, move |mark: &str| mark_of(mark).map(field));
    }
    environment.add_filter("closed", |mark: &str| mark_of(mark).is_some_and(is_closed));
    for (name, source) in TEMPLATES {
        environment
            .add_template(name, source)
            .with_context(|| format!("cannot load the template `{name}`"))?;
    }
    Ok(environment)
}

/// The mark with this name in the templates.
fn mark_of(name: &str) -> Option<Mark> {
    Mark::ALL.into_iter().find(|mark| class_of(*mark) == name)
}

/// The serialized name of a mark, which templates and CSS classes use.
fn class_of(mark: Mark) -> String {
    serde_json::to_value(mark).ok().and_then(|it| it.as_str().map(str::to_owned)).unwrap_or_default()
}

/// Whether the obligation was proved without the solver, so that it has few details to show.
fn is_closed(mark: Mark) -> bool {
    matches!(mark, Mark::Frame | Mark::Increment | Mark::Rewriting)
}

/// Converts an id to an HTML id, which may not contain whitespace.
fn anchor(id: &str) -> String {
    id.chars().map(|c| if c.is_whitespace() || c.is_control() { '_' } else { c }).collect()
}

/// The percent-encoded URL fragment for an anchor.
fn fragment(anchor: &str) -> String {
    let mut out = String::from("#");
    for byte in anchor.bytes() {
        if byte.is_ascii_alphanumeric() || b"._-~!:@".contains(&byte) {
            out.push(char::from(byte));
        } else {
            let _ = write!(out, "%{byte:02X}");
        }
    }
    out
}

/// Escapes text and turns spans in backticks into `<code>` elements.
fn backticks_to_code(text: &str) -> String {
    let parts: Vec<&str> = text.split('`').collect();
    let last = parts.len() - 1;
    let mut out = String::new();
    for (position, part) in parts.into_iter().enumerate() {
        let part = escape_xml(part);
        match position {
            _ if position % 2 == 0 => out.push_str(&part),
            // An unmatched backtick is literal.
            _ if position == last => drop(write!(out, "`{part}")),
            _ => drop(write!(out, "<code>{part}</code>")),
        }
    }
    out
}

/// Escapes a formula and prevents line breaks inside `|->`.
fn escape_formula(text: &str) -> String {
    escape_xml(text).replace("|-&gt;", "<span class=\"nb\">|-&gt;</span>")
}

/// Formats indices, abbreviating consecutive ones as `3-7`.
fn ranges(positions: impl Iterator<Item = usize>) -> String {
    let positions: BTreeSet<usize> = positions.collect();
    let mut runs: Vec<(usize, usize)> = Vec::new();
    for position in positions {
        match runs.last_mut() {
            Some((_, last)) if *last + 1 == position => *last = position,
            _ => runs.push((position, position)),
        }
    }
    let run = |(first, last): (usize, usize)| {
        if first == last { first.to_string() } else { format!("{first}-{last}") }
    };
    runs.into_iter().map(run).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_lead_to_anchors() {
        assert_eq!(fragment(&anchor("Inv.step.f[x] y#2")), "#Inv.step.f%5Bx%5D_y%232");
        assert_eq!(fragment("V!Inv:1"), "#V!Inv:1");
    }

    #[test]
    fn words_in_ticks_are_code() {
        assert_eq!(backticks_to_code("`a<b` is `c`"), "<code>a&lt;b</code> is <code>c</code>");
        assert_eq!(backticks_to_code("one ` alone"), "one ` alone");
    }

    #[test]
    fn runs_of_positions_are_short() {
        assert_eq!(ranges([3, 1, 2, 7, 9, 10].into_iter()), "1-3 7 9-10");
        assert_eq!(ranges(std::iter::empty()), "");
    }

    #[test]
    fn each_mark_has_a_name() {
        for mark in Mark::ALL {
            assert_eq!(mark_of(&class_of(mark)), Some(mark));
        }
    }
}
