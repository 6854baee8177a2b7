//! A TLA+ expression inside an algorithm: unparsed tokens with their layout, and substitution on them.
//!
//! The checksum covers line breaks and the columns of `/\` and `\/`, so substitution must move tokens as
//! `pcal.trans` does. Invariant: positions are relative, so junction lists stay aligned when a token grows.

use std::ops::Range;

use super::lexer::{Token, is_word_character, tokenize};
use crate::ids::Id;
use crate::source::{FileId, Span};

/// A possibly empty sequence of tokens.
#[derive(Clone, Default)]
pub(super) struct Expr {
    pub(super) atoms: Vec<Atom>,
    /// The text in the algorithm, before any substitution; `None` if the expression is empty or generated.
    pub(super) span: Option<Span>,
}

/// A token with its position relative to earlier tokens.
#[derive(Clone, Default)]
pub(super) struct Atom {
    pub(super) text: String,
    /// The token in the algorithm. If that is a parameter of a macro, the token of the argument follows, and
    /// so on. Empty for a generated token.
    pub(super) origins: Vec<Span>,
    /// The number of line breaks before the token.
    pub(super) n_breaks: usize,
    /// For the first token of a line: the token above it that it moves with.
    anchor_idx: Option<usize>,
    /// For the first token of an inserted line without an anchor: the bracket after which the margin lies.
    margin_idx: Option<usize>,
    /// The distance from the previous token in the line, else from the anchor's start, else from the margin.
    offset: usize,
}

impl Atom {
    fn width(&self) -> usize {
        self.text.encode_utf16().count()
    }

    /// A token that directly follows this one, and stands for the same text of the algorithm.
    fn followed_by(&self, text: &str) -> Self {
        Self { text: text.to_owned(), origins: self.origins.clone(), ..Self::default() }
    }
}

impl Expr {
    pub(super) fn new(tokens: &[Token<'_>]) -> Self {
        let (Some(first), Some(last)) = (tokens.first(), tokens.last()) else { return Self::default() };
        let mut line = first.line;
        let atoms = tokens.iter().map(|token| {
            let n_breaks = token.line - std::mem::replace(&mut line, token.line);
            Atom { text: token.text.to_owned(), origins: vec![token.span], n_breaks, ..Atom::default() }
        });
        let columns: Vec<_> = tokens.iter().map(|token| token.column).collect();
        Self { atoms: lay_out(atoms.collect(), &columns), span: Some(first.span.to(last.span)) }
    }

    /// An expression that is not written in the algorithm.
    pub(super) fn generate(text: &str) -> Self {
        Self::new(&tokenize(FileId::from_index(0), text, 0)).without_origins()
    }

    /// The generated expression `before inner after`.
    pub(super) fn enclose(before: &str, inner: &Self, after: &str) -> Self {
        let mut enclosed = Self::generate(before);
        enclosed.append(inner, &[]);
        enclosed.append(&Self::generate(after), &[]);
        enclosed.without_origins()
    }

    fn without_origins(mut self) -> Self {
        self.atoms.iter_mut().for_each(|atom| atom.origins.clear());
        Self { span: None, ..self }
    }

    pub(super) fn texts(&self) -> Vec<&str> {
        self.atoms.iter().map(|atom| atom.text.as_str()).collect()
    }

    pub(super) fn is_multiline(&self) -> bool {
        self.atoms.iter().any(|atom| atom.n_breaks > 0)
    }

    /// A measure of the memory that a copy takes.
    pub(super) fn size(&self) -> usize {
        self.atoms.iter().map(|atom| 1 + atom.origins.len() + atom.text.len() / 16).sum()
    }

    /// Whether an operator outside brackets may bind less tightly than `=`.
    pub(super) fn needs_parentheses(&self) -> bool {
        const TIGHT: [&str; 17] =
            ["+", "-", "*", "%", "^", "..", ".", "'", "!", "~", "@", "@@", ",", ":", "\\", "\\o", "\\X"];
        let mut depth = 0_usize;
        self.atoms.iter().any(|Atom { text, .. }| {
            match text.as_str() {
                "(" | "[" | "{" | "<<" | "⟨" => depth += 1,
                ")" | "]" | "}" | ">>" | "⟩" | "]_" | ">>_" | "⟩_" => depth = depth.saturating_sub(1),
                text if text.starts_with(is_word_character) || text.starts_with('"') => {}
                text => return depth == 0 && !TIGHT.contains(&text),
            }
            false
        })
    }

    /// The column of each token, with every inserted expression to the right of its opening bracket.
    pub(super) fn aligned_columns(&self) -> Vec<usize> {
        self.columns_with(|atom| atom.margin_idx)
    }

    /// The column of each token according to `pcal.trans`, which leaves the lines without an anchor at the
    /// margin of the whole expression, where they can end an enclosing junction list.
    pub(super) fn checksum_columns(&self) -> Vec<usize> {
        self.columns_with(|_| None)
    }

    fn columns_with(&self, margin_idx: fn(&Atom) -> Option<usize>) -> Vec<usize> {
        let mut columns: Vec<usize> = Vec::with_capacity(self.atoms.len());
        let mut end = 0;
        for atom in &self.atoms {
            let base = match (atom.n_breaks, atom.anchor_idx, margin_idx(atom)) {
                (0, ..) => end,
                (_, Some(idx), _) => columns[idx],
                (_, None, Some(idx)) => columns[idx] + self.atoms[idx].width(),
                (_, None, None) => 0,
            };
            columns.push(base + atom.offset);
            end = base + atom.offset + atom.width();
        }
        columns
    }

    /// The tokens from `first_idx` on, moved to the margin and anchored afresh.
    pub(super) fn normalize_from(&self, first_idx: usize, layout: Layout) -> Self {
        let columns = match layout {
            Layout::Aligned => self.aligned_columns(),
            Layout::Checksum => self.checksum_columns(),
        };
        Self { atoms: lay_out(self.atoms[first_idx..].to_vec(), &columns[first_idx..]), span: self.span }
    }

    /// Appends `other` without a space. Its tokens replace the text with these `origins`.
    pub(super) fn append(&mut self, other: &Self, origins: &[Span]) {
        let n_before = self.atoms.len();
        self.atoms.extend(other.atoms.iter().map(|atom| Atom {
            text: atom.text.clone(),
            origins: [origins, &atom.origins].concat(),
            anchor_idx: atom.anchor_idx.map(|idx| idx + n_before),
            margin_idx: atom.margin_idx.map(|idx| idx + n_before).or(n_before.checked_sub(1)),
            ..*atom
        }));
    }

    /// Replaces identifiers other than record fields. A replacement of several tokens is parenthesized,
    /// unless it replaces the whole expression.
    pub(super) fn substitute<'a>(&mut self, mut replacement: impl FnMut(&str) -> Option<&'a Self>) {
        let is_single = self.atoms.len() == 1;
        self.rewrite(|mut atom, result| match replacement(&atom.text) {
            Some(value) if is_single => result.append(value, &atom.origins),
            Some(value) if value.atoms.len() == 1 => {
                atom.text.clone_from(&value.atoms[0].text);
                atom.origins.extend(&value.atoms[0].origins);
                result.atoms.push(atom);
            }
            Some(value) => {
                let closing = atom.followed_by(")");
                result.atoms.push(Atom { text: "(".to_owned(), ..atom });
                result.append(value, &closing.origins);
                result.atoms.push(closing);
            }
            None => result.atoms.push(atom),
        });
    }

    /// Renames identifiers other than record fields.
    pub(super) fn rename(&mut self, mut rename: impl FnMut(&mut String)) {
        self.rewrite(|mut atom, result| {
            rename(&mut atom.text);
            result.atoms.push(atom);
        });
    }

    /// Adds a prime, a subscript or both after identifiers other than record fields.
    pub(super) fn decorate<'a>(&mut self, mut decoration: impl FnMut(&Atom) -> (bool, Option<&'a Self>)) {
        self.rewrite(|atom, result| {
            let (is_primed, subscript) = decoration(&atom);
            let prime = atom.followed_by("'");
            result.atoms.push(atom);
            if is_primed {
                result.atoms.push(prime.clone());
            }
            if let Some(subscript) = subscript {
                result.append(subscript, &prime.origins);
            }
        });
    }

    /// Rebuilds the expression. `emit` appends at least one token for each token that is not a record field.
    fn rewrite(&mut self, mut emit: impl FnMut(Atom, &mut Self)) {
        let atoms = std::mem::take(&mut self.atoms);
        let text = |idx: usize| atoms.get(idx).map_or("", |atom| atom.text.as_str());
        let mut new_idxs = Vec::with_capacity(atoms.len());
        let mut n_skipped = 0;
        for (idx, atom) in atoms.iter().enumerate() {
            new_idxs.push(self.atoms.len());
            let [anchor_idx, margin_idx] =
                [atom.anchor_idx, atom.margin_idx].map(|idx| idx.map(|idx| new_idxs[idx]));
            let atom = Atom { anchor_idx, margin_idx, ..atom.clone() };
            match (n_skipped, text(idx), text(idx + 2)) {
                (1.., _, _) => n_skipped -= 1,
                (_, ".", _) => n_skipped = 1,
                (_, "[" | ",", ":" | "|->" | "↦") => n_skipped = 2,
                _ => {
                    emit(atom, self);
                    continue;
                }
            }
            self.atoms.push(atom);
        }
    }
}

/// Which columns the expansion of a macro preserves.
#[derive(Clone, Copy)]
pub(super) enum Layout {
    /// [`Expr::aligned_columns`], for a translation.
    Aligned,
    /// [`Expr::checksum_columns`].
    Checksum,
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
        atoms[idx].margin_idx = None;
        atoms[idx].offset = column.saturating_sub(base);
    }
    atoms
}
