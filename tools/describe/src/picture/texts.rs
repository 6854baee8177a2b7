//! Interns the formulas and source excerpts that many obligations share.

use indexmap::IndexSet;
use lang::ast::Unit;
use lang::source::{SourceMap, Span};
use problem::Problem;
use serde::Serialize;

/// Source excerpts with more lines than this are truncated.
const MAX_LINES: usize = 8;

/// A formula or a source excerpt.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct SharedText {
    /// The kind of text.
    pub kind: TextKind,
    /// The label of a hypothesis, or a source location such as `paxos.pax:12`.
    pub name: String,
    /// The text.
    pub text: String,
    /// For a hypothesis, the facts (assumptions and theorems) and obligations that it depends on.
    pub from: Vec<Dependency>,
}

/// The kind of an interned text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum TextKind {
    /// A goal.
    Goal,
    /// A hypothesis.
    Hypothesis,
    /// A source excerpt.
    Source,
}

/// A fact or obligation that a hypothesis depends on.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Dependency {
    /// The name of the fact, or the id of the obligation.
    pub name: String,
    /// Whether it is an obligation.
    pub is_obligation: bool,
}

/// An interner for texts.
#[derive(Clone, Debug, Default)]
pub struct TextTable {
    entries: IndexSet<SharedText>,
}

impl TextTable {
    /// Interns a text and returns its index.
    pub fn intern(&mut self, kind: TextKind, name: &str, text: &str, from: Vec<Dependency>) -> usize {
        let text = SharedText { kind, name: name.to_owned(), text: text.to_owned(), from };
        self.entries.insert_full(text).0
    }

    /// All texts, in order.
    pub fn into_entries(self) -> Vec<SharedText> {
        self.entries.into_iter().collect()
    }
}

/// The source lines that a span touches, without their common indentation.
pub fn source_excerpt(sources: &SourceMap, span: Span) -> String {
    let text = &sources.files[span.file].text;
    let start = text[..span.start as usize].rfind('\n').map_or(0, |newline| newline + 1);
    let end = text[span.end as usize..].find('\n').map_or(text.len(), |at| span.end as usize + at);
    let all = text[start..end].lines();
    let full = all.clone().filter(|line| !line.trim().is_empty());
    let indent = full.map(|line| line.len() - line.trim_start_matches(' ').len()).min().unwrap_or(0);
    let mut lines: Vec<&str> = all.map(|line| line.get(indent..).unwrap_or_default().trim_end()).collect();
    if lines.len() > MAX_LINES {
        lines.truncate(MAX_LINES);
        lines.push("...");
    }
    lines.join("\n")
}

/// The span of the declaration that contains a name.
pub fn declaration(problem: &Problem, name: Span) -> Option<Span> {
    let modules = std::iter::once(&problem.ast).chain(&problem.library);
    let holds = |unit: &&Unit| {
        let span = unit.span;
        span.file == name.file && span.start <= name.start && name.end <= span.end
    };
    Some(modules.flat_map(|module| &module.units).find(holds)?.span)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_texts_have_one_position() {
        let mut texts = TextTable::default();
        let positions = ["a", "b", "a"].map(|text| texts.intern(TextKind::Goal, "", text, Vec::new()));
        assert_eq!(positions, [0, 1, 0]);
        assert_eq!(texts.intern(TextKind::Hypothesis, "", "a", Vec::new()), 2);
        assert_eq!(texts.into_entries().len(), 3);
    }

    #[test]
    fn lines_are_whole_and_unindented() {
        let mut sources = SourceMap::default();
        let file = sources.add("a.pax", "A ==\n    /\\ x\n\n      /\\ y\n");
        assert_eq!(source_excerpt(&sources, Span { file, start: 11, end: 23 }), "/\\ x\n\n  /\\ y");
        assert_eq!(source_excerpt(&sources, Span { file, start: 0, end: 1 }), "A ==");
    }
}
