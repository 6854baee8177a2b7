//! Draws the proof matrix of an invariant as SVG: a row per conjunct, a column per action, and the result in
//! each cell.

use std::fmt::Write as _;

use verdict::wording::format_resource_units;

use super::{Drawing, escape_xml, index_to_f64, truncate_name, width_of};
use crate::picture::matrix::{COST_BOUNDS, Matrix};

/// The size of a cell.
const CELL: f64 = 26.0;

/// Draws a matrix with its legend.
pub fn draw(title: String, matrix: &Matrix) -> Drawing {
    let widest = |names: &mut dyn Iterator<Item = &String>| {
        names.map(|name| width_of(&truncate_name(name))).fold(0.0, f64::max)
    };
    let left = 24.0 + widest(&mut matrix.rows.iter().map(|row| &row.name));
    let top = 16.0 + widest(&mut matrix.columns.iter());
    let mut body = String::new();
    for (column, name) in matrix.columns.iter().enumerate() {
        let (x, y) = (left + CELL * index_to_f64(column) + CELL / 2.0 + 4.0, top - 8.0);
        let _ = writeln!(
            body,
            "<text transform=\"translate({x:.1} {y:.1}) rotate(-90)\">{}</text>",
            escape_xml(&truncate_name(name))
        );
    }
    for (position, row) in matrix.rows.iter().enumerate() {
        let y = top + CELL * index_to_f64(position);
        let _ = writeln!(
            body,
            "<text x=\"{:.1}\" y=\"{:.1}\" text-anchor=\"end\">{}</text>",
            left - 8.0,
            y + CELL / 2.0 + 4.0,
            escape_xml(&truncate_name(&row.name))
        );
        for (column, cell) in row.cells.iter().enumerate() {
            let Some(cell) = cell else { continue };
            let words = format!(
                "{}, {}: {}, {}",
                matrix.columns[column],
                row.name,
                cell.mark.label(),
                format_resource_units(cell.rlimit)
            );
            let color = match cell.mark.css_class() {
                "good" => format!("c{}", cell.class),
                mood => mood.to_owned(),
            };
            square(&mut body, left + CELL * index_to_f64(column), y, &color, cell.mark.symbol(), &words);
        }
    }
    let bottom = top + CELL * index_to_f64(matrix.rows.len()) + 16.0;
    let width = legend(&mut body, matrix, 16.0, bottom);
    let width = width.max(left + CELL * index_to_f64(matrix.columns.len()) + 16.0);
    Drawing { title, width, height: bottom + 3.0 * CELL, body }
}

fn square(body: &mut String, x: f64, y: f64, color: &str, sign: &str, words: &str) {
    let _ = writeln!(
        body,
        "<g class=\"g-cell g-{color}\"><title>{}</title><rect x=\"{:.1}\" y=\"{:.1}\" width=\"{size:.1}\" \
         height=\"{size:.1}\" rx=\"2\"/>\
         <text x=\"{:.1}\" y=\"{:.1}\" text-anchor=\"middle\">{sign}</text></g>",
        escape_xml(words),
        x + 1.0,
        y + 1.0,
        x + CELL / 2.0,
        y + CELL / 2.0 + 4.0,
        size = CELL - 2.0,
    );
}

/// Draws the legend of colors and symbols, and returns its width.
fn legend(body: &mut String, matrix: &Matrix, left: f64, top: f64) -> f64 {
    let mut x = left;
    for class in 0..=COST_BOUNDS.len() + 1 {
        let words = cost_label(class);
        square(body, x, top, &format!("c{class}"), "", &words);
        let _ = writeln!(
            body,
            "<text x=\"{:.1}\" y=\"{:.1}\">{}</text>",
            x + CELL + 2.0,
            top + CELL / 2.0 + 4.0,
            escape_xml(&words)
        );
        x += CELL + 14.0 + width_of(&words);
    }
    let signs: Vec<String> =
        matrix.marks.iter().map(|mark| format!("{} {}", mark.symbol(), mark.label())).collect();
    let signs = signs.join("   ");
    let _ = writeln!(
        body,
        "<text x=\"{left:.1}\" y=\"{:.1}\" xml:space=\"preserve\">{}</text>",
        top + 1.5 * CELL + 8.0,
        escape_xml(&signs)
    );
    x.max(left + width_of(&signs) + 16.0)
}

/// The label of a cost class: a range of resource units that has one color.
pub fn cost_label(class: usize) -> String {
    let short = |units: u64| match units {
        0..1_000_000 => format!("{}k", units / 1_000),
        _ => format!("{}M", units / 1_000_000),
    };
    match class.checked_sub(1).map(|position| (COST_BOUNDS.get(position), position)) {
        None => "no solver".to_owned(),
        Some((Some(end), _)) => format!("< {}", short(*end)),
        Some((None, _)) => format!("\u{2265} {}", short(COST_BOUNDS[COST_BOUNDS.len() - 1])),
    }
}
