//! Draws named values, with or without sorts: sequences as rows of cells, tree-shaped relations as trees, and functions as
//! tables. The shape of a value, never its name, determines how it is drawn.

#![allow(clippy::wildcard_enum_match_arm, reason = "all other values are drawn as text")]

use std::fmt::Write as _;

use eval::show::OutputValue as Value;

use super::Drawing;
use super::boxes::{Piece, column, middle, rows, table};
use super::forest::Forest;

/// The maximum width of a drawing, unless a single part is wider.
const WIDTH: f64 = 1_000.0;
/// Characters per line in a panel, and in the caption above the panels.
const LINE: usize = 48;
const WIDE_LINE: usize = 130;
/// The margin around a drawing.
const MARGIN: f64 = 16.0;

/// The name and the value of a variable or a field.
pub type Part = (String, Value);

/// Draws a panel for each part below a caption, and highlights those that had another value `before`.
pub fn draw(title: &str, text: &str, now: &[Part], before: &[Part]) -> Drawing {
    let panels: Vec<Piece> = now
        .iter()
        .map(|(name, value)| {
            let old = before.iter().find(|(old_name, _)| old_name == name);
            let class = if old.is_some_and(|(_, old)| old != value) { "g-changed" } else { "g-panel" };
            let heading = Piece::text(name, LINE);
            column(&[heading, piece(value)], 2.0).framed(class)
        })
        .collect();

    let panels = rows(&panels, 10.0, WIDTH);
    let whole = if text.is_empty() { panels } else { column(&[Piece::text(text, WIDE_LINE), panels], 4.0) };
    Drawing {
        title: title.to_owned(),
        width: whole.width + 2.0 * MARGIN,
        height: whole.height + MARGIN,
        body: whole.moved(MARGIN, 0.0),
    }
}

fn text(value: &Value) -> Piece {
    Piece::text(&value.to_string(), LINE)
}

fn piece(value: &Value) -> Piece {
    match value {
        Value::Sequence(items) if is_log(items) => {
            rows(&items.iter().map(cell).collect::<Vec<_>>(), 0.0, WIDTH / 2.0)
        }
        Value::Sequence(items) if !items.is_empty() => labeled((1..).zip(items)),
        Value::Set(items) => match Forest::of(items) {
            Some(forest) => {
                column(&forest.roots.iter().map(|root| tree(&forest, root)).collect::<Vec<_>>(), 8.0)
            }
            None if items.iter().any(is_composite) => {
                column(&items.iter().map(text).collect::<Vec<_>>(), 2.0)
            }
            None => text(value),
        },
        Value::Function(entries) => labeled(entries.iter().map(|(argument, value)| (argument, value))),
        Value::Record(fields) if has_sequence_or_tree(value) => {
            labeled(fields.iter().map(|(name, value)| (name, value)))
        }
        Value::Tuple(items) if has_sequence_or_tree(value) => {
            column(&items.iter().map(piece).collect::<Vec<_>>(), 4.0)
        }
        _ => text(value),
    }
}

fn labeled<'v>(entries: impl Iterator<Item = (impl ToString, &'v Value)>) -> Piece {
    table(&entries.map(|(label, value)| (label.to_string(), piece(value))).collect::<Vec<_>>(), LINE / 2)
}

/// Draws a sequence entry or tree node in a box; a tuple of scalars becomes space-separated words.
fn cell(value: &Value) -> Piece {
    let word = |value: &Value| match value {
        Value::Str(text) => text.clone(),
        _ => value.to_string(),
    };
    let content = match value {
        Value::Tuple(items) if !items.iter().any(is_composite) => {
            Piece::text(&items.iter().map(word).collect::<Vec<String>>().join(" "), LINE)
        }
        _ => piece(value),
    };
    content.framed("g-box")
}

/// Draws a subtree from left to right, so that a path without forks looks like a sequence.
fn tree(forest: &Forest<'_>, node: &Value) -> Piece {
    let label = cell(node);
    let (x, middle) = (label.width + 22.0, middle());
    let mut whole = Piece::default();
    let mut y = 0.0;
    for child in forest.children.get(node).into_iter().flatten() {
        let below = tree(forest, child);
        let (from, bend, to) = (label.width, label.width + 11.0, y + middle);
        let _ = write!(
            whole.body,
            "<path class=\"g-branch\" d=\"M{from:.0} {middle:.0}H{bend:.0}V{to:.0}H{x:.0}\"/>"
        );
        whole.put(&below, x, y);
        y += below.height + 8.0;
    }
    whole.put(&label, 0.0, 0.0);
    whole
}

/// Whether to draw a sequence as a row of cells. One of functions, such as the logs of replicas `1..3`, is a table.
fn is_log(items: &[Value]) -> bool {
    !items.is_empty() && !items.iter().any(|it| matches!(it, Value::Function(_) | Value::Sequence(_)))
}

/// Whether a value has parts.
fn is_composite(value: &Value) -> bool {
    matches!(
        value,
        Value::Set(_) | Value::Function(_) | Value::Sequence(_) | Value::Tuple(_) | Value::Record(..)
    )
}

/// Whether a value contains a sequence or a tree, which is clearer as a drawing than as text.
pub(super) fn has_sequence_or_tree(value: &Value) -> bool {
    match value {
        Value::Sequence(items) if is_log(items) => true,
        Value::Sequence(items) | Value::Tuple(items) => items.iter().any(has_sequence_or_tree),
        Value::Function(entries) => entries.iter().any(|(_, value)| has_sequence_or_tree(value)),
        Value::Record(fields) => fields.iter().any(|(_, value)| has_sequence_or_tree(value)),
        Value::Set(items) => Forest::of(items).is_some(),
        _ => false,
    }
}
