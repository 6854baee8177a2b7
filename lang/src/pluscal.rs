//! The PlusCal translator: writes a translation into a file, checks a written one, or translates in memory.
//!
//! It follows `pcal.trans`, the translator of the TLA+ tools, and like it reads only the first algorithm of a
//! file. `translation.rs` has the order of the passes. Invariant: no input causes a panic, deep recursion or
//! unbounded growth, and every diagnostic points into the text that the user wrote.

use crate::ast::{Module, Unit, UnitKind};
use crate::diag::{Checked, Diagnostic, Severity};
use crate::source::{FileId, Span, with_line_feeds};

mod actions;
mod checksum;
mod compare;
pub mod editing;
mod errors;
mod expr;
mod generate;
mod jumps;
mod labels;
mod lexer;
mod macros;
mod options;
mod origins;
mod parser;
mod rename;
mod source;
mod splice;
mod stale;
#[cfg(test)]
mod tests;
mod translation;
mod tree;
mod validate;
mod writer;

pub use options::{Fairness, Options, has_option};
pub use origins::Origins;

use source::Source;
use translation::Translation;

/// Whether the text of a file contains an algorithm.
pub fn has_algorithm(file: FileId, text: &str) -> bool {
    Source::find(file, &with_line_feeds(text.to_owned())).is_some()
}

/// The new text of a file, with its translation added or replaced; `None` if there is an error.
///
/// `text` may have any line ends. The spans of the diagnostics refer to the `file` that results from adding
/// it to a source map.
pub fn translate(file: FileId, text: &str, options: &Options) -> Checked<Option<String>> {
    with_translation(file, text, options, |source, translation| splice::splice(text, source, &translation))
}

/// Whether the written translation has the declarations that [`translate`] would write, compared as syntax
/// trees. If not, an error says why. The checksums are not compared.
pub fn is_current(file: FileId, text: &str, options: &Options) -> Checked<bool> {
    let Checked { value, diagnostics } = with_translation(file, text, options, |source, translation| {
        stale::first_difference(source, translation).map_or(Ok(()), |error| Err(error.into()))
    });
    Checked { value: value.is_some(), diagnostics }
}

/// Parses the modules of a file of the source map, as [`crate::parse::parse_all`] does.
///
/// An algorithm without a translation is translated, and its module gets the declarations, with spans in the
/// algorithm; see NOTE(pluscal-spans). A written translation is used as it is, with a warning if it is stale.
pub fn parse_modules(file: FileId, text: &str) -> Checked<Vec<Module>> {
    let mut parsed = crate::parse::parse_all(file, text);
    if let Some(source) = Source::find(file, text) {
        let is_written = source.has_written_translation();
        let found = if is_written { stale::warnings(&source) } else { insert(&source, &mut parsed.value) };
        parsed.diagnostics.extend(found);
    }
    parsed
}

/// The warning of [`parse_modules`] that the written translation was edited, if its checksum shows that.
pub fn edit_warning(file: FileId, text: &str) -> Option<Diagnostic> {
    stale::edit_warning(&Source::find(file, text)?)
}

/// The warning for replacing a written translation that was edited, or that has no checksum to exclude it.
pub fn replacement_warning(file: FileId, text: &str) -> Option<Diagnostic> {
    let source = Source::find(file, text).filter(Source::has_written_translation)?;
    if source.recorded_checksum(checksum::TLA).is_some() {
        return stale::edit_warning(&source);
    }
    let name = source.tokens.first()?;
    let message = format!("the translation of `{}` has no checksum, so it may have been edited", name.text);
    Some(Diagnostic::error(errors::CHECKSUM, message, name.span, "").warning())
}

/// Whether [`parse_modules`] translates an algorithm of this text.
pub fn is_translated_in_memory(file: FileId, text: &str) -> bool {
    Source::find(file, text).is_some_and(|source| !source.has_written_translation())
}

/// Whether a diagnostic of [`parse_modules`] means that the declarations of a translation are missing.
pub fn prevents_translation(diagnostic: &Diagnostic) -> bool {
    diagnostic.severity == Severity::Error && diagnostic.code.0.starts_with("pluscal-")
}

/// Translates the algorithm of a file, and calls `finish` unless there is an error.
fn with_translation<T>(
    file: FileId,
    text: &str,
    options: &Options,
    finish: impl FnOnce(&Source<'_>, Translation) -> errors::Fallible<T>,
) -> Checked<Option<T>> {
    let text = with_line_feeds(text.to_owned());
    let Some(source) = Source::find(file, &text) else {
        let at = Span { file, start: 0, end: 0 };
        let error = Diagnostic::error(errors::SYNTAX, "the file contains no PlusCal algorithm", at, "").help(
            "an algorithm begins with `--algorithm Name` or `--fair algorithm Name`, inside `(* ... *)`",
        );
        return Checked { value: None, diagnostics: vec![error] };
    };

    let translated = Translation::new(&source, options);
    let has_errors = translated.has_errors();
    let Checked { value, mut diagnostics } = translated;
    let finished = value.filter(|_| !has_errors).map(|translation| finish(&source, translation));
    let value = finished.and_then(|result| result.map_err(|error| diagnostics.push(*error)).ok());
    Checked { value, diagnostics }
}

/// Adds the translation where [`translate`] would write it, unless that is outside the modules, or the module
/// has a translation without markers.
fn insert(source: &Source<'_>, modules: &mut [Module]) -> Vec<Diagnostic> {
    let offset = source.written.as_ref().map_or(source.keyword.start as usize, |written| written.start);
    let module = modules.iter_mut().find(|module| contains(module.span, offset));
    let Some(units) = module.map(|module| innermost_units(module, offset)) else { return Vec::new() };
    if has_unmarked_translation(source, units) {
        return Vec::new();
    }

    let Checked { value, diagnostics } = Translation::new(source, &Options::default());
    let n_before = units.iter().take_while(|unit| (unit.span.start as usize) < offset).count();
    units.splice(n_before..n_before, value.into_iter().flat_map(|it| it.into_located_units(source.text)));
    diagnostics
}

/// The declarations of the module, or of the module nested in it, that contains an offset.
fn innermost_units(module: &mut Module, offset: usize) -> &mut Vec<Unit> {
    let is_around = |unit: &Unit| matches!(unit.kind, UnitKind::Module(_)) && contains(unit.span, offset);
    let Some(idx) = module.units.iter().position(is_around) else { return &mut module.units };
    let UnitKind::Module(inner) = &mut module.units[idx].kind else { unreachable!("the unit is a module") };
    innermost_units(inner, offset)
}

fn contains(span: Span, offset: usize) -> bool {
    (span.start as usize..span.end as usize).contains(&offset)
}

/// Whether the module declares `pc` or the first variable of the algorithm, or defines `Init` and `Next`.
fn has_unmarked_translation(source: &Source<'_>, units: &[Unit]) -> bool {
    let declares = |variable: &str| {
        units.iter().any(|unit| {
            matches!(&unit.kind, UnitKind::Variables(names) if names.iter().any(|name| name.text == variable))
        })
    };
    let defines = |name: &str| {
        units.iter().any(|unit| matches!(&unit.kind, UnitKind::Operator(it) if it.name.text == name))
    };
    declares("pc")
        || source.first_declaration().is_some_and(|pair| declares(pair[1].text))
        || defines("Init") && defines("Next")
}
