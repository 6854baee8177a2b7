//! Box layout for SVG: text, frames, rows, columns and tables.

use std::fmt::Write as _;

use super::{CHARACTER, escape_xml, width_of};

/// The height of a line of text.
const TEXT: f64 = 18.0;
/// The padding inside a frame.
const PAD: f64 = 6.0;

/// A part of a drawing, whose upper left corner is at (0, 0).
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Piece {
    /// The width in pixels.
    pub(super) width: f64,
    /// The height in pixels.
    pub(super) height: f64,
    /// The SVG elements.
    pub(super) body: String,
}

impl Piece {
    /// Text wrapped at `limit` characters; longer words are not split.
    pub(super) fn text(text: &str, limit: usize) -> Self {
        let mut piece = Self::default();
        for line in lines(text, limit) {
            let (y, line_text) = (piece.height + 13.0, escape_xml(&line));
            let _ = write!(piece.body, "<text x=\"0\" y=\"{y:.0}\">{line_text}</text>");
            piece.height += TEXT;
            piece.width = piece.width.max(width_of(&line));
        }
        piece
    }

    /// The piece in a frame.
    pub(super) fn framed(self, class: &str) -> Self {
        let (width, height) = (self.width + 2.0 * PAD, self.height + PAD);
        let frame = format!("<rect class=\"{class}\" width=\"{width:.0}\" height=\"{height:.0}\" rx=\"2\"/>");
        Self { width, height, body: frame + &self.moved(PAD, PAD / 2.0) }
    }

    /// The piece as an SVG group, translated by (`x`, `y`).
    pub(super) fn moved(&self, x: f64, y: f64) -> String {
        format!("<g transform=\"translate({x:.0} {y:.0})\">{}</g>", self.body)
    }

    /// Adds another piece at (`x`, `y`), growing this one to contain it.
    pub(super) fn put(&mut self, other: &Self, x: f64, y: f64) {
        self.body.push_str(&other.moved(x, y));
        self.width = self.width.max(x + other.width);
        self.height = self.height.max(y + other.height);
    }
}

/// Stacks pieces vertically.
pub(super) fn column(pieces: &[Piece], gap: f64) -> Piece {
    let mut whole = Piece::default();
    for piece in pieces {
        let y = if whole.height > 0.0 { whole.height + gap } else { 0.0 };
        whole.put(piece, 0.0, y);
    }
    whole
}

/// Places pieces side by side, wrapping at the width `limit`.
pub(super) fn rows(pieces: &[Piece], gap: f64, limit: f64) -> Piece {
    let (mut whole, mut x, mut y) = (Piece::default(), 0.0, 0.0);
    for piece in pieces {
        if x > 0.0 && x + piece.width > limit {
            (x, y) = (0.0, whole.height + gap);
        }
        whole.put(piece, x, y);
        x += piece.width + gap;
    }
    whole
}

/// A two-column table of names and pieces.
pub(super) fn table(entries: &[(String, Piece)], limit: usize) -> Piece {
    let names: Vec<Piece> = entries.iter().map(|(name, _)| Piece::text(name, limit)).collect();
    let indent = names.iter().map(|name| name.width).fold(0.0, f64::max) + 2.0 * CHARACTER;
    let mut whole = Piece::default();
    for (name, (_, piece)) in names.iter().zip(entries) {
        let y = whole.height;
        // Align the name with framed content, which starts lower than plain text.
        whole.put(name, 0.0, y + if piece.height > TEXT { PAD / 2.0 } else { 0.0 });
        whole.put(piece, indent, y);
        whole.height += 2.0;
    }
    whole
}

/// Wraps text at `limit` characters, preferably after commas.
fn lines(text: &str, limit: usize) -> Vec<String> {
    let n = |text: &str| text.trim_end().chars().count();
    let parts = text.split_inclusive(", ").flat_map(|part| {
        let end = if n(part) > limit { " " } else { ", " };
        part.split_inclusive(end)
    });
    let mut lines = vec![String::new()];
    for part in parts {
        match lines.last_mut() {
            Some(line) if line.is_empty() || line.chars().count() + n(part) <= limit => line.push_str(part),
            _ => lines.push(part.to_owned()),
        }
    }
    lines
}

/// The vertical center of a framed piece's first line, where edges attach.
pub(super) fn middle() -> f64 {
    PAD / 2.0 + TEXT / 2.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_end_after_commas() {
        assert_eq!(lines("[a |-> 1, b |-> 2, c |-> 3]", 20), ["[a |-> 1, b |-> 2, ", "c |-> 3]"]);
        assert_eq!(lines("one two three", 7), ["one two ", "three"]);
        assert_eq!(lines("", 7), [""]);
    }

    #[test]
    fn pieces_beside_each_other_go_on_below() {
        let piece = |width| Piece { width, height: 10.0, body: String::new() };
        let whole = rows(&[piece(60.0), piece(30.0), piece(30.0)], 5.0, 100.0);
        assert_eq!((whole.width, whole.height), (95.0, 25.0));
    }
}
