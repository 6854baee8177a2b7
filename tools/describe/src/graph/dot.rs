//! Renders dependency graphs and proof matrices (conjuncts by actions) in Graphviz's DOT language.

use std::fmt::Write as _;

use super::{edge_tooltip, escape_xml};
use crate::picture::graphs::{Graph, NodeKind};
use crate::picture::matrix::Matrix;

/// Renders a graph; edges lead from a node to the nodes that use it.
pub fn graph(title: &str, graph: &Graph) -> String {
    let mut out = format!("digraph {} {{\n", quoted(title));
    out.push_str("  rankdir=BT;\n  node [shape=box, fontname=\"monospace\", fontsize=11];\n");
    for (position, node) in graph.nodes.iter().enumerate() {
        let style = match node.kind {
            NodeKind::Assumption => ", shape=diamond",
            NodeKind::Inherited => ", style=dashed",
            NodeKind::Theorem => "",
            NodeKind::Conjunct => ", style=rounded",
        };
        let status = node.standing.map_or_default(|word| format!("\n{word}"));
        let label = quoted(&format!("{}{status}", node.name));
        let _ = writeln!(out, "  n{position} [label={label}{style}];");
    }
    for edge in &graph.edges {
        let style = if edge.by_solver == 0 { ", style=dashed" } else { "" };
        let tooltip = quoted(&edge_tooltip(graph, edge));
        let _ = writeln!(out, "  n{} -> n{} [tooltip={tooltip}{style}];", edge.from, edge.to);
    }
    out.push_str("}\n");
    out
}

/// Renders a matrix as one node whose label is a table.
pub fn matrix(title: &str, matrix: &Matrix) -> String {
    let mut rows = String::from("<tr><td></td>");
    for column in &matrix.columns {
        let _ = write!(rows, "<td>{}</td>", escape_xml(column));
    }
    rows.push_str("</tr>");
    for row in &matrix.rows {
        let _ = write!(rows, "\n    <tr><td align=\"left\">{}</td>", escape_xml(&row.name));
        for cell in &row.cells {
            match cell {
                None => rows.push_str("<td></td>"),
                Some(cell) => {
                    let words = escape_xml(&format!("{}, rlimit {}", cell.mark.label(), cell.rlimit));
                    let _ = write!(rows, "<td href=\"#\" tooltip=\"{words}\">{}</td>", cell.mark.symbol());
                }
            }
        }
        rows.push_str("</tr>");
    }
    let table = format!("<<table border=\"0\" cellborder=\"1\" cellspacing=\"0\">{rows}</table>>");
    format!(
        "digraph {} {{\n  matrix [shape=plain, fontname=\"monospace\", label={table}];\n}}\n",
        quoted(title)
    )
}

/// Quotes text as a DOT string.
fn quoted(text: &str) -> String {
    let escaped = text.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n");
    format!("\"{escaped}\"")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strings_are_closed_where_they_should_be() {
        assert_eq!(quoted("a\"b\\\nc"), "\"a\\\"b\\\\\\nc\"");
    }
}
