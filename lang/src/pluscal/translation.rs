//! Runs the passes from an algorithm to its translation, as text and as declarations with PlusCal spans.
//!
//! ```text
//! tokens ─parser, macros→ tree ─labels, validate, rename→ tree ─actions, generate→ text ─parse→ units
//! ```
//!
//! NOTE(pluscal-spans). Each span of the declarations lies in the algorithm. A copied expression has the span
//! of its own text, and a generated one that of the statement, label or declaration that it stands for. So
//! different expressions can share a span, as they do in two instances of a module, and the text under a span
//! need not be TLA+. Two things that later stages rely on still hold: the declared names have different
//! spans, and so have the different parts of one written expression.

use std::collections::{BTreeMap, BTreeSet};

use super::errors::SYNTAX;
use super::expr::Layout;
use super::generate::{Generated, generate};
use super::options::{Options, Settings};
use super::source::Source;
use super::{labels, parser, rename, validate};
use crate::ast::{Name, Unit, UnitKind};
use crate::diag::{Checked, Diagnostic, Severity};
use crate::source::{FileId, Span};

/// At most this many problems of an algorithm are reported.
const MAX_REPORTED: usize = 20;

pub(super) struct Translation {
    /// The name of the algorithm.
    pub(super) name: Name,
    /// The span of the algorithm.
    pub(super) span: Span,
    pub(super) generated: Generated,
    /// The declarations, with spans in the generated text.
    pub(super) units: Vec<Unit>,
}

impl Translation {
    /// Translates the algorithm. If the only errors are in the syntax of its expressions, there is a result.
    pub(super) fn new(source: &Source<'_>, options: &Options) -> Checked<Option<Self>> {
        let Checked { value: settings, mut diagnostics } = Settings::new(source, options);
        let value = Self::build(source, &settings, &mut diagnostics).unwrap_or_else(|error| {
            diagnostics.push(*error);
            None
        });

        // Each call of a macro repeats the errors in its body.
        diagnostics.sort_by_key(Diagnostic::sort_key);
        diagnostics.dedup_by_key(|diagnostic| diagnostic.sort_key());
        diagnostics.truncate(MAX_REPORTED);
        Checked { value, diagnostics }
    }

    fn build(
        source: &Source<'_>,
        settings: &Settings,
        diagnostics: &mut Vec<Diagnostic>,
    ) -> Result<Option<Self>, Box<Diagnostic>> {
        let mut algorithm = parser::parse(source, settings, Layout::Aligned)?;
        diagnostics.extend(labels::add_labels(&mut algorithm, settings));
        diagnostics.extend(validate::validate(&algorithm));
        if diagnostics.iter().any(|diagnostic| diagnostic.severity == Severity::Error) {
            return Ok(None);
        }

        let renamings = rename::resolve_names(&mut algorithm);
        let generated = generate(source, &algorithm, settings, &renamings)?;
        let parsed = parse_units(source.file, &generated.text);
        let translation = Self { name: algorithm.name, span: algorithm.span, generated, units: parsed.value };
        for mut error in parsed.diagnostics {
            for label in error.secondary.iter_mut().chain([&mut error.primary]) {
                label.span = translation.origin(label.span);
            }
            diagnostics.push(error);
        }
        Ok(Some(translation))
    }

    /// The text of the algorithm that a span of the generated text stands for.
    pub(super) fn origin(&self, span: Span) -> Span {
        self.generated.places.origin(span.start as usize, span.end as usize)
    }

    /// The declarations with spans in `text`, the file of the algorithm; see NOTE(pluscal-spans).
    pub(super) fn into_located_units(mut self, text: &str) -> Vec<Unit> {
        let mut units = std::mem::take(&mut self.units);
        let mut name_spans = DistinctSpans { text, taken: BTreeSet::new(), latest: BTreeMap::new() };
        for unit in &mut units {
            unit.visit_spans_mut(&mut |span| *span = self.origin(*span));
            if let UnitKind::Variables(names) = &mut unit.kind {
                for name in names {
                    name_spans.claim(&mut name.span);
                }
            } else if let UnitKind::Constants(constants) = &mut unit.kind {
                for constant in constants {
                    name_spans.claim(&mut constant.name.span);
                }
            } else if let UnitKind::Operator(definition) = &mut unit.kind {
                name_spans.claim(&mut definition.name.span);
                unit.span = unit.span.to(definition.name.span);
            }
        }
        units
    }
}

/// Makes spans different from each other by extending them to the right, which preserves their positions.
struct DistinctSpans<'t> {
    text: &'t str,
    taken: BTreeSet<Span>,
    /// The last result for each span that was claimed.
    latest: BTreeMap<Span, Span>,
}

impl DistinctSpans<'_> {
    fn claim(&mut self, span: &mut Span) {
        let latest = self.latest.entry(*span).or_insert(*span);
        while !self.taken.insert(*latest)
            && let Some(next) = self.text[latest.end as usize..].chars().next()
        {
            latest.end += u32::try_from(next.len_utf8()).expect("a character has at most four bytes");
        }
        *span = *latest;
    }
}

/// Parses the text of a translation. The spans of the result are offsets in that text.
pub(super) fn parse_units(file: FileId, text: &str) -> Checked<Vec<Unit>> {
    const HEADER: &str = "---- MODULE Translation ----\n";
    let module = format!("{HEADER}{text}\n====");
    let Checked { value: mut parsed, mut diagnostics } = crate::parse::parse(file, &module);
    if (parsed.span.end as usize) < module.len() && diagnostics.is_empty() {
        let at = Span { start: parsed.span.end.saturating_sub(1), ..parsed.span };
        let error = Diagnostic::error(SYNTAX, "the module cannot end inside the algorithm", at, "");
        diagnostics.push(error.help("remove the `====`"));
    }

    let shift = &mut |span: &mut Span| {
        let offset = |at: u32| (at as usize).saturating_sub(HEADER.len()).min(text.len());
        *span = super::lexer::span_of(file, offset(span.start)..offset(span.end));
    };
    parsed.units.iter_mut().for_each(|unit| unit.visit_spans_mut(shift));
    for error in &mut diagnostics {
        error.secondary.iter_mut().chain([&mut error.primary]).for_each(|label| shift(&mut label.span));
    }
    Checked { value: parsed.units, diagnostics }
}
