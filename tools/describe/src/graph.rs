//! Draws states, and the dependency graphs and proof matrices (conjuncts by actions) of a run's
//! [view model](crate::picture), as SVG (inline or standalone), DOT and JSON.
//!
//! Invariant: all text that comes from a module is escaped, in each of these formats.

pub mod arcs;
mod boxes;
pub mod dot;
mod forest;
pub mod grid;
pub mod layers;
pub mod panels;
pub mod state;

use std::fmt::Write as _;

use engine::identity;
use serde::Serialize;

use crate::palette;
use crate::picture::graphs::{Edge, Graph, NodeKind};
use crate::picture::matrix::Matrix;

/// The style sheet of all drawings; the HTML report includes it too.
pub const STYLE: &str = include_str!("graph/graph.css");
/// The line height and the character width of labels, in pixels.
const LINE: f64 = 24.0;
const CHARACTER: f64 = 7.25;
/// Names with more characters than this are truncated.
const MAX_NAME: usize = 40;
/// A graph with more nodes is drawn in one column.
const MAX_LAYERED: usize = 60;

/// The content of an SVG drawing, without the `<svg>` element.
#[derive(Clone, Debug, PartialEq)]
pub struct Drawing {
    /// The title.
    pub title: String,
    /// The width in pixels.
    pub width: f64,
    /// The height in pixels.
    pub height: f64,
    /// The SVG elements.
    pub body: String,
}

impl Drawing {
    /// The drawing as an `<svg>` element for a page that supplies the styles and colors.
    pub fn inline(&self) -> String {
        format!(
            "<svg class=\"graph\" viewBox=\"0 0 {0:.0} {1:.0}\" width=\"{0:.0}\" height=\"{1:.0}\" \
             role=\"group\" aria-label=\"{2}\">{3}</svg>",
            self.width,
            self.height,
            escape_xml(&self.title),
            self.body
        )
    }
}

/// Stacks drawings vertically in a standalone SVG file.
pub fn svg(drawings: &[Drawing]) -> String {
    let (mut height, mut body) = (0.0, String::new());
    for drawing in drawings {
        let heading = escape_xml(&drawing.title);
        let _ =
            writeln!(body, "<text class=\"g-title\" x=\"16\" y=\"{:.0}\">{heading}</text>", height + 26.0);
        let _ = writeln!(body, "<g transform=\"translate(0 {:.0})\">{}</g>", height + 40.0, drawing.body);
        height += drawing.height + 56.0;
    }
    let widths = drawings.iter().map(|drawing| drawing.width.max(32.0 + width_of(&drawing.title) * 1.2));
    let width = widths.fold(200.0, f64::max);
    let height = height.max(40.0);
    let colors = palette::svg_css();
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width:.0} {height:.0}\" \
         width=\"{width:.0}\" height=\"{height:.0}\" class=\"graph\">\n<style>\n{colors}{STYLE}</style>\n\
         <rect class=\"g-paper\" width=\"100%\" height=\"100%\"/>\n{body}</svg>\n"
    )
}

/// Draws a graph in layers, or as an arc diagram if it has too many nodes.
pub fn layered(title: String, graph: &Graph) -> Drawing {
    if graph.nodes.len() > MAX_LAYERED { arcs::draw(title, graph) } else { layers::draw(title, graph) }
}

#[derive(Serialize)]
struct Report<'a, T> {
    schema_version: u32,
    tool: &'static str,
    version: &'static str,
    of: &'a str,
    modules: Vec<Module<'a, T>>,
}

#[derive(Serialize)]
struct Module<'a, T> {
    file: &'a str,
    name: &'a str,
    #[serde(flatten)]
    content: T,
}

/// Renders the data behind a drawing as JSON, given the file, module name and content of each run.
pub fn json<T: Serialize>(of: &str, modules: Vec<(&str, &str, T)>) -> serde_json::Result<String> {
    let modules = modules.into_iter().map(|(file, name, content)| Module { file, name, content });
    let report = Report {
        schema_version: 1,
        tool: "paxprove",
        version: identity::VERSION,
        of,
        modules: modules.collect(),
    };
    Ok(serde_json::to_string_pretty(&report)? + "\n")
}

/// Graphs in JSON.
#[derive(Serialize)]
pub struct Graphs<'a> {
    /// The graphs.
    pub graphs: Vec<&'a Graph>,
}

/// Matrices in JSON.
#[derive(Serialize)]
pub struct Matrices<'a> {
    /// The matrices.
    pub matrices: &'a [Matrix],
}

/// The tooltip of an edge.
fn edge_tooltip(graph: &Graph, edge: &Edge) -> String {
    let (from, to) = (&graph.nodes[edge.from].name, &graph.nodes[edge.to].name);
    let counts: Vec<String> = [(edge.by_solver, "by Z3"), (edge.by_rewriting, "by decomposition")]
        .iter()
        .filter(|(n, _)| *n > 0)
        .map(|(n, by)| format!("{n} {by}"))
        .collect();
    format!("{from} is used by {to}; obligations proved: {}", counts.join(", "))
}

/// The tooltip of a node: its status and its neighbors.
fn node_tooltip(graph: &Graph, node: usize) -> String {
    let (helpers, helped) = graph.neighbors(node);
    let names = |nodes: &[usize]| match nodes {
        [] => "nothing".to_owned(),
        _ => nodes.iter().map(|it| graph.nodes[*it].name.as_str()).collect::<Vec<_>>().join(", "),
    };
    let status = graph.nodes[node].standing.map_or_default(|word| format!(", {word}"));
    let name = &graph.nodes[node].name;
    format!("{name}{status}; depends on {}; used by {}", names(&helpers), names(&helped))
}

/// The opening tag and tooltip of a node's SVG group.
fn open_node(graph: &Graph, node: usize) -> String {
    let words = escape_xml(&node_tooltip(graph, node));
    let kind = kind_class(graph.nodes[node].kind);
    let mood = graph.nodes[node].standing.map_or("", |status| match status {
        "proved" => "",
        "refuted" | "vacuous" => " g-bad",
        _ => " g-open",
    });
    format!(
        "<g class=\"g-node g-{kind}{mood}\" data-node=\"{node}\" tabindex=\"0\" role=\"img\" \
         aria-label=\"{words}\"><title>{words}</title>"
    )
}

/// The SVG group of an edge, given the paths of its line and its arrowhead.
fn edge_path(graph: &Graph, edge: &Edge, path: &str, head: &str) -> String {
    let weight = match edge.by_solver + edge.by_rewriting {
        0..=1 => 1,
        2..=4 => 2,
        _ => 3,
    };
    let class = if edge.by_solver == 0 { " g-weak" } else { "" };
    format!(
        "<g class=\"g-edge g-w{weight}{class}\" data-from=\"{}\" data-to=\"{}\"><title>{}</title>\
         <path d=\"{path}\"/><path class=\"g-head\" d=\"{head}\"/></g>\n",
        edge.from,
        edge.to,
        escape_xml(&edge_tooltip(graph, edge))
    )
}

fn kind_class(kind: NodeKind) -> &'static str {
    match kind {
        NodeKind::Assumption => "assumption",
        NodeKind::Theorem => "theorem",
        NodeKind::Inherited => "inherited",
        NodeKind::Conjunct => "conjunct",
    }
}

/// Truncates a name that is too long.
fn truncate_name(name: &str) -> String {
    if name.chars().count() <= MAX_NAME {
        return name.to_owned();
    }
    name.chars().take(MAX_NAME - 1).chain(['\u{2026}']).collect()
}

/// The approximate width of a label.
fn width_of(label: &str) -> f64 {
    let n = u16::try_from(label.chars().count()).unwrap_or(u16::MAX);
    f64::from(n) * CHARACTER
}

/// Converts an index to a coordinate.
fn index_to_f64(position: usize) -> f64 {
    f64::from(u32::try_from(position).unwrap_or(u32::MAX))
}

/// Escapes text for an XML element or attribute.
pub fn escape_xml(text: &str) -> String {
    // XML cannot represent these control characters.
    let text = text.replace(|it: char| it.is_control() && !matches!(it, '\n' | '\t'), "\u{fffd}");
    quick_xml::escape::escape(text).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_escaped() {
        assert_eq!(
            escape_xml("a<b> & \"c\" 'd'\u{0}"),
            "a&lt;b&gt; &amp; &quot;c&quot; &apos;d&apos;\u{fffd}"
        );
    }

    #[test]
    fn long_names_are_cut() {
        assert_eq!(truncate_name("Inv"), "Inv");
        assert_eq!(truncate_name(&"\u{e4}".repeat(41)).chars().count(), 40);
    }
}
