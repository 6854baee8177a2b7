//! Maps the spans of a written translation to the algorithm, whichever translator wrote it.
//!
//! Invariant: only the declarations that equal those of a fresh translation are mapped.

use std::collections::BTreeMap;

use super::compare::{Details, normalize, written_units};
use super::lexer::span_of;
use super::options::Options;
use super::source::Source;
use super::translation::Translation;
use crate::ast::Unit;
use crate::diag::Diagnostic;
use crate::source::{FileId, Span};

/// The parts of an algorithm that the parts of its written translation stand for.
#[derive(Clone, Debug, Default)]
pub struct Origins {
    /// The span of each declaration, name and expression of the translation, and its origin.
    pairs: Vec<(Span, Span)>,
}

impl Origins {
    /// Relates the translation in `text`, a text of the source map, to its algorithm. The result is empty if
    /// there is no written translation.
    pub fn new(file: FileId, text: &str) -> Self {
        Self { pairs: collect_pairs(file, text).unwrap_or_default() }
    }

    /// The number of parts of the translation that agree with the algorithm.
    pub fn n_parts(&self) -> usize {
        self.pairs.len()
    }

    /// The label, statement, declaration or expression that a span of the translation stands for.
    pub fn find(&self, span: Span) -> Option<Span> {
        let containing = self.pairs.iter().filter(|(written, _)| {
            written.file == span.file && written.start <= span.start && span.end <= written.end
        });
        containing.min_by_key(|(written, _)| written.end - written.start).map(|(_, origin)| *origin)
    }

    /// Adds a secondary label in the algorithm to a diagnostic whose primary label is in the translation.
    #[must_use]
    pub fn explain(&self, diagnostic: Diagnostic) -> Diagnostic {
        match self.find(diagnostic.primary.span) {
            Some(origin) => diagnostic.because(origin, "translated from this"),
            None => diagnostic,
        }
    }
}

fn collect_pairs(file: FileId, text: &str) -> Option<Vec<(Span, Span)>> {
    let source = Source::find(file, text)?;
    let start = source.written.as_ref()?.start;
    let mut fresh = Translation::new(&source, &Options { label: true, ..Options::default() }).value?;
    let expected = normalize(std::mem::take(&mut fresh.units), Details::Ignored);
    let mut expected: BTreeMap<String, Unit> = expected.into_iter().map(|it| (it.key, it.unit)).collect();

    let mut pairs = Vec::new();
    for written in written_units(&source, Details::Ignored) {
        let Some(twin) = expected.remove(&written.key) else { continue };
        let in_file = |span: Span| span_of(file, start + span.start as usize..start + span.end as usize);
        let twins = spans(written.unit).into_iter().zip(spans(twin));
        pairs.extend(twins.map(|(written, generated)| (in_file(written), fresh.origin(generated))));
    }
    Some(pairs)
}

fn spans(mut unit: Unit) -> Vec<Span> {
    let mut spans = Vec::new();
    unit.visit_spans_mut(&mut |span| spans.push(*span));
    spans
}
