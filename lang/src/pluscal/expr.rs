//! A TLA+ expression inside an algorithm: unparsed tokens with their layout, and substitution on them.
//!
//! The checksum covers line breaks and the columns of `/\` and `\/`, so substitution must move tokens as the
//! translator does. Invariant: positions are relative, so junction lists stay aligned when a token grows.

use std::ops::Range;

use super::lexer::{Token, tokenize};

/// A possibly empty sequence of tokens.
#[derive(Clone, Default)]
pub(super) struct Expr {
    pub(super) atoms: Vec<Atom>,
    /// The bytes of the source, before any substitution.
    pub(super) range: Range<usize>,
}

/// A token with its position relative to earlier tokens.
#[derive(Clone, Default)]
pub(super) struct Atom {
    pub(super) text: String,
    /// The number of line breaks before the token.
    pub(super) n_breaks: usize,
    /// For the first token of a line: the token above it that it moves with.
    anchor_idx: Option<usize>,
    /// The distance from the previous token in the line, else from the anchor's start, else from the margin.
    offset: usize,
}

impl Atom {
    fn width(&self) -> usize {
        self.text.encode_utf16().count()
    }
}

impl Expr {
    pub(super) fn new(tokens: &[Token<'_>]) -> Self {
        let (Some(first), Some(last)) = (tokens.first(), tokens.last()) else { return Self::default() };
        let mut line = first.line;
        let atoms = tokens.iter().map(|token| {
            let n_breaks = token.line - std::mem::replace(&mut line, token.line);
            Atom { text: token.text.to_owned(), n_breaks, ..Atom::default() }
        });
        let columns: Vec<_> = tokens.iter().map(|token| token.column).collect();
        Self { atoms: lay_out(atoms.collect(), &columns), range: first.start..last.start + last.text.len() }
    }

    /// An expression that the translator generates.
    pub(super) fn generate(text: &str) -> Self {
        Self::new(&tokenize(text, 0))
    }

    pub(super) fn texts(&self) -> Vec<&str> {
        self.atoms.iter().map(|atom| atom.text.as_str()).collect()
    }

    pub(super) fn columns(&self) -> Vec<usize> {
        let mut columns: Vec<usize> = Vec::with_capacity(self.atoms.len());
        let mut end = 0;
        for atom in &self.atoms {
            let base = if atom.n_breaks == 0 { end } else { atom.anchor_idx.map_or(0, |idx| columns[idx]) };
            columns.push(base + atom.offset);
            end = base + atom.offset + atom.width();
        }
        columns
    }

    /// The tokens from `first_idx` on, moved to the margin and anchored afresh.
    pub(super) fn normalize_from(&self, first_idx: usize) -> Self {
        let atoms = lay_out(self.atoms[first_idx..].to_vec(), &self.columns()[first_idx..]);
        Self { atoms, range: self.range.clone() }
    }

    /// Appends `other` without a space.
    pub(super) fn append(&mut self, other: &Self) {
        let n_before = self.atoms.len();
        let relocate =
            |atom: &Atom| Atom { anchor_idx: atom.anchor_idx.map(|idx| idx + n_before), ..atom.clone() };
        self.atoms.extend(other.atoms.iter().map(relocate));
    }

    /// Replaces identifiers other than record fields. A replacement of several tokens is parenthesized,
    /// unless it replaces the whole expression.
    pub(super) fn substitute(&mut self, mut replacement: impl FnMut(&str) -> Option<Self>) {
        let atoms = std::mem::take(&mut self.atoms);
        let text = |idx: usize| atoms.get(idx).map_or("", |atom| atom.text.as_str());
        let mut new_idxs = Vec::with_capacity(atoms.len());
        let mut n_skipped = 0;
        for (idx, atom) in atoms.iter().enumerate() {
            new_idxs.push(self.atoms.len());
            let mut atom = Atom { anchor_idx: atom.anchor_idx.map(|idx| new_idxs[idx]), ..atom.clone() };
            let mut value = None;
            match (n_skipped, text(idx), text(idx + 2)) {
                (1.., _, _) => n_skipped -= 1,
                (_, ".", _) => n_skipped = 1,
                (_, "[" | ",", ":" | "|->" | "↦") => n_skipped = 2,
                (_, name, _) => value = replacement(name),
            }
            match value {
                Some(value) if atoms.len() == 1 => self.atoms = value.atoms,
                Some(value) if value.atoms.len() == 1 => {
                    atom.text.clone_from(&value.atoms[0].text);
                    self.atoms.push(atom);
                }
                Some(value) => {
                    self.atoms.push(Atom { text: "(".to_owned(), ..atom });
                    self.append(&value);
                    self.atoms.push(Atom { text: ")".to_owned(), ..Atom::default() });
                }
                None => self.atoms.push(atom),
            }
        }
    }
}

/// Turns absolute columns into relative positions, with the leftmost line at the margin.
fn lay_out(mut atoms: Vec<Atom>, columns: &[usize]) -> Vec<Atom> {
    let Some(first) = atoms.first_mut() else { return atoms };
    first.n_breaks = 0;
    let margin = columns.iter().copied().min().unwrap_or(0);
    // The earlier lines that can still hold an anchor, by increasing indentation.
    let mut lines: Vec<Range<usize>> = Vec::new();
    for (idx, &column) in columns.iter().enumerate() {
        let mut anchor_idx = None;
        let base = if let Some(line) = lines.last_mut().filter(|_| atoms[idx].n_breaks == 0) {
            line.end += 1;
            columns[idx - 1] + atoms[idx - 1].width()
        } else {
            while lines.pop_if(|line| columns[line.start] > column).is_some() {}
            anchor_idx = lines.last().and_then(|line| line.clone().rfind(|&above| columns[above] <= column));
            lines.push(idx..idx + 1);
            anchor_idx.map_or(margin, |above| columns[above])
        };
        atoms[idx].anchor_idx = anchor_idx;
        atoms[idx].offset = column.saturating_sub(base);
    }
    atoms
}
