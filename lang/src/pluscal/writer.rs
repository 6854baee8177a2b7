//! Builds the text of a translation, and records which part of the algorithm each piece of it stands for.
//!
//! The parts form a tree of *places*: an action contains statements, a statement expressions, an expression
//! tokens, and the token of a macro's parameter contains the tokens of its argument.
//! Invariant: the text stops growing at a fixed size.

use super::expr::Expr;
use crate::source::Span;

/// The limit on the length of a translation, which can be quadratic in that of the algorithm.
const MAX_BYTES: usize = 8 << 20;

pub(super) struct Writer {
    text: String,
    /// The current column in characters, from 0.
    column: usize,
    /// The column at which lists are wrapped.
    width: usize,
    map: PlaceMap,
    /// The place of the text that is being written.
    current_idx: usize,
}

/// Maps the text of a translation to the algorithm.
pub(super) struct PlaceMap {
    /// Each place follows its parent, and the first is the root.
    places: Vec<Place>,
    /// The offset at which each piece of text starts, and its place.
    pieces: Vec<(usize, usize)>,
}

struct Place {
    span: Span,
    parent_idx: usize,
    is_token: bool,
}

impl Writer {
    pub(super) fn new(root: Span, width: usize) -> Self {
        let places = vec![Place { span: root, parent_idx: 0, is_token: false }];
        let map = PlaceMap { places, pieces: vec![(0, 0)] };
        Self { text: String::new(), column: 0, width, map, current_idx: 0 }
    }

    pub(super) fn finish(self) -> (String, PlaceMap) {
        (self.text, self.map)
    }

    pub(super) fn is_full(&self) -> bool {
        self.text.len() > MAX_BYTES
    }

    pub(super) fn offset(&self) -> usize {
        self.text.len()
    }

    pub(super) fn column(&self) -> usize {
        self.column
    }

    /// Attributes the following text to `span`, until [`Self::leave`].
    pub(super) fn enter(&mut self, span: Span) {
        self.map.places.push(Place { span, parent_idx: self.current_idx, is_token: false });
        self.current_idx = self.map.places.len() - 1;
    }

    pub(super) fn leave(&mut self) {
        self.current_idx = self.map.places[self.current_idx].parent_idx;
    }

    /// Writes text without line breaks.
    pub(super) fn put(&mut self, text: &str) {
        if self.is_full() {
            return;
        }
        if self.map.pieces.last().is_none_or(|(_, idx)| *idx != self.current_idx) {
            self.map.pieces.push((self.text.len(), self.current_idx));
        }
        self.text.push_str(text);
        self.column += text.chars().count();
    }

    /// Writes text that stands for `span`.
    pub(super) fn put_at(&mut self, text: &str, span: Span) {
        self.enter(span);
        self.put(text);
        self.leave();
    }

    /// Begins a new line, and indents it.
    pub(super) fn line(&mut self, column: usize) {
        self.put("\n");
        self.column = 0;
        self.pad(column);
    }

    /// Writes a space if `length` more characters fit in the line after it, and else begins a new line.
    pub(super) fn space_or_line(&mut self, length: usize, column: usize) {
        if self.column + length < self.width {
            self.put(" ");
        } else {
            self.line(column);
        }
    }

    /// Ends a declaration with a blank line.
    pub(super) fn end_unit(&mut self) {
        self.line(0);
        self.line(0);
    }

    fn pad(&mut self, column: usize) {
        if !self.is_full() {
            self.put(&" ".repeat(column.saturating_sub(self.column)));
        }
    }

    /// Writes names with commas between them, and wraps long lists.
    pub(super) fn names<'a>(&mut self, names: impl IntoIterator<Item = (&'a str, Span)>) {
        let margin = self.column;
        for (idx, (name, span)) in names.into_iter().enumerate() {
            if idx > 0 {
                self.put(",");
                self.space_or_line(name.len() + 1, margin);
            }
            self.put_at(name, span);
        }
    }

    /// Writes an expression in its own layout, with the current column as its margin.
    pub(super) fn expr(&mut self, expr: &Expr) {
        let (margin, outer_idx) = (self.column, self.current_idx);
        if let Some(span) = expr.span {
            self.enter(span);
        }

        let mut open: &[Span] = &[];
        for (atom, column) in expr.atoms.iter().zip(expr.aligned_columns()) {
            (0..atom.n_breaks).for_each(|_| self.line(0));
            self.pad(margin + column);

            let n_shared = open.iter().zip(&atom.origins).take_while(|(old, new)| old == new).count();
            (n_shared..open.len()).for_each(|_| self.leave());
            for origin in &atom.origins[n_shared..] {
                self.enter(*origin);
                self.map.places[self.current_idx].is_token = true;
            }
            open = &atom.origins;
            self.put(&atom.text);
        }
        self.current_idx = outer_idx;
    }

    /// Writes an expression as the right operand of `=` or `\in`.
    pub(super) fn operand(&mut self, expr: &Expr) {
        if !expr.needs_parentheses() {
            return self.expr(expr);
        }
        let outer_idx = self.current_idx;
        if let Some(span) = expr.span {
            self.enter(span);
        }
        self.put("(");
        self.expr(expr);
        self.put(")");
        self.current_idx = outer_idx;
    }
}

impl PlaceMap {
    /// The text of the algorithm that the bytes from `start` to `end` of the translation stand for: the same
    /// tokens if they are copied from one expression, and otherwise the smallest place that contains them.
    pub(super) fn origin(&self, start: usize, end: usize) -> Span {
        if start == end && start > 0 {
            let before = self.origin(start - 1, start);
            return Span { start: before.end, ..before };
        }

        let place_at = |offset| self.pieces[self.pieces.partition_point(|(from, _)| *from <= offset) - 1].1;
        let mut ends = [start, end.saturating_sub(1).max(start)].map(place_at);
        // For each end, the child of the common ancestor that leads to it.
        let mut children = [None, None];
        while ends[0] != ends[1] {
            let side = usize::from(ends[1] > ends[0]);
            let place = &self.places[ends[side]];
            (children[side], ends[side]) = (Some(place), place.parent_idx);
        }

        match children {
            [Some(first), Some(last)] if first.is_token && last.is_token => first.span.to(last.span),
            _ => self.places[ends[0]].span,
        }
    }
}
