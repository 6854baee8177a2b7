//! Finds out whether a written translation still belongs to its algorithm.
//!
//! A changed algorithm is `stale-translation`, with which no command succeeds. A checksum that differs although the
//! translation says what the algorithm does, or because the user has edited the translation, is only a warning.

use std::collections::BTreeMap;
use std::ops::Range;

use super::checksum;
use super::compare::{Details, Normalized, normalize, written_units};
use super::errors::{CHECKSUM, STALE};
use super::lexer::{span_of, tokenize};
use super::options::Options;
use super::source::Source;
use super::translation::Translation;
use crate::diag::{Diagnostic, Severity};
use crate::source::Span;

const HELP: &str = "run `paxprove translate`: proofs are about the translation";

/// The warnings for a module that is loaded. They follow the checksums where those are usable, as TLC's do.
pub(super) fn warnings(source: &Source<'_>) -> Vec<Diagnostic> {
    let (Some(written), Some(name)) = (source.written.clone(), source.tokens.first()) else {
        return Vec::new();
    };
    let warn =
        |message: String, span, label| Diagnostic::error(STALE, message, span, label).help(HELP).warning();

    let mut warnings = Vec::from_iter(edit_warning(source));
    let checksum = checksum::of_algorithm(source);
    // TLC ignores the checksum of an algorithm that is outside a comment, before the module.
    let is_before = |span: Span| (span.start as usize) < written.start;
    let is_bare = is_before(name.span) && source.tokens.last().is_some_and(|last| !is_before(last.span));
    let recorded = source.recorded_checksum(checksum::PCAL).filter(|_| !is_bare);
    let is_mismatch =
        recorded.as_ref().is_some_and(|recorded| checksum.is_none_or(|it| differs(source, recorded, it)));
    if recorded.is_some() && !is_mismatch && !source.is_fair {
        return warnings;
    }

    // The labels may have been added by an option on the command line.
    let fresh = Translation::new(source, &Options { label: true, ..Options::default() });
    if let Some(error) = fresh.diagnostics.iter().find(|it| it.severity == Severity::Error) {
        let message = format!(
            "the PlusCal algorithm `{}` has an error, so its translation may not match it",
            name.text
        );
        warnings.push(
            warn(message, name.span, "cannot be translated").because(error.primary.span, &error.message),
        );
        return warnings;
    }

    let has_other_fairness = fresh.value.as_ref().is_some_and(|fresh| !has_same_fairness(source, fresh));
    let (span, label) =
        match fresh.value.map_or(Some(Difference::Other), |fresh| compare_steps(source, fresh)) {
            Some(Difference::Missing(span)) => (span, "not found in the translation"),
            None if is_mismatch && !has_other_fairness => {
                let message = format!("the PlusCal algorithm `{}` does not have its checksum", name.text);
                let warning = Diagnostic::error(CHECKSUM, message, name.span, "its translation is the same");
                warnings.push(warning.help("run `paxprove translate`").warning());
                return warnings;
            }
            _ if is_mismatch => (name.span, "does not match `chksum(pcal)` in the `BEGIN TRANSLATION` line"),
            Some(Difference::Other) if warnings.is_empty() => (name.span, "has a different translation"),
            // With a checksum, an option of the translator is the likelier cause.
            None if has_other_fairness && recorded.is_none() && warnings.is_empty() => {
                (name.span, "its translation has other fairness conditions")
            }
            Some(Difference::Other) | None => return warnings,
        };
    let message = format!("the PlusCal algorithm `{}` was changed after its translation", name.text);
    warnings.push(warn(message, span, label));
    warnings
}

/// The warning that the written translation does not have its recorded checksum.
pub(super) fn edit_warning(source: &Source<'_>) -> Option<Diagnostic> {
    let (written, name) = (source.written.clone()?, source.tokens.first()?);
    let checksum = checksum::of_translation(&source.text[written]);
    let recorded = source.recorded_checksum(checksum::TLA).filter(|it| differs(source, it, checksum))?;

    let message = format!("the translation of `{}` was edited after it was generated", name.text);
    let label = "this checksum does not match the translation";
    Some(Diagnostic::error(CHECKSUM, message, span_of(source.file, recorded), label).help(HELP).warning())
}

fn differs(source: &Source<'_>, recorded: &Range<usize>, checksum: u32) -> bool {
    u32::from_str_radix(&source.text[recorded.clone()], 16) != Ok(checksum)
}

/// The error for the first declaration in which the written translation differs from `fresh`, if any does.
pub(super) fn first_difference(source: &Source<'_>, mut fresh: Translation) -> Option<Diagnostic> {
    let expected = normalize(std::mem::take(&mut fresh.units), Details::Compared);
    let written = written_units(source, Details::Compared);
    let name = &fresh.name.text;
    if written.is_empty() {
        let message = format!("the PlusCal algorithm `{name}` has no translation in the file");
        return Some(Diagnostic::error(STALE, message, fresh.name.span, "").help("run `paxprove translate`"));
    }

    let n_equal = expected.iter().zip(&written).take_while(|(left, right)| left.key == right.key).count();
    let (span, label) = match (expected.get(n_equal), written.get(n_equal)) {
        (None, None) => return None,
        (None, Some(_)) => (fresh.name.span, "the translation has additional declarations".to_owned()),
        (Some(Normalized { name, unit, .. }), _) => {
            let what = if name.is_empty() { "the declarations".to_owned() } else { format!("`{name}`") };
            (
                fresh.origin(Span { end: unit.span.start + 1, ..unit.span }),
                format!("the first difference is in {what}"),
            )
        }
    };
    let message = format!("the translation of the PlusCal algorithm `{name}` is out of date");
    Some(Diagnostic::error(STALE, message, span, label).help(HELP))
}

enum Difference {
    /// This condition or assigned value does not occur in the definition that should contain it.
    Missing(Span),
    Other,
}

/// Compares the definitions that depend neither on options nor on the version of `pcal.trans`.
fn compare_steps(source: &Source<'_>, fresh: Translation) -> Option<Difference> {
    let Translation { generated, units, .. } = fresh;
    let is_compared = |definition: &Normalized| match definition.name.as_str() {
        "" | "vars" | "Terminating" | "Spec" | "Termination" => false,
        "Next" => generated.is_next_an_action,
        _ => true,
    };
    let written = written_units(source, Details::Ignored);
    let written: BTreeMap<&str, &Normalized> = written.iter().map(|it| (it.name.as_str(), it)).collect();
    let words = |text: &str| words(source, text);

    let mut difference = None;
    for expected in normalize(units, Details::Ignored).into_iter().filter(is_compared) {
        let found = written.get(expected.name.as_str());
        if found.is_some_and(|found| found.key == expected.key) {
            continue;
        }
        difference = Some(Difference::Other);

        let Some(found) = found else { continue };
        let found = words(&source.text[source.written.clone()?][range_of(found.unit.span)]);
        let within = range_of(expected.unit.span);
        let mut operands = generated.operands.iter().filter(|(range, _)| within.contains(&range.start));
        if let Some((_, span)) =
            operands.find(|(range, _)| !found.contains(&words(&generated.text[range.clone()])))
        {
            return Some(Difference::Missing(*span));
        }
    }
    difference
}

/// Whether the written `Spec`, if there is one, has the fairness conditions of the algorithm.
fn has_same_fairness(source: &Source<'_>, fresh: &Translation) -> bool {
    let fairness = |units: &[Normalized], text: &str| -> Option<String> {
        let spec = units.iter().find(|definition| definition.name == "Spec")?;
        let words = words(source, &text[range_of(spec.unit.span)]).replace(" /\\ ", "");
        let start = [" WF_", " SF_"].iter().filter_map(|keyword| words.find(keyword)).min();
        Some(start.map_or("", |start| &words[start..]).to_owned())
    };

    let Some(range) = source.written.clone() else { return true };
    let written = fairness(&written_units(source, Details::Ignored), &source.text[range]);
    let expected = fairness(&normalize(fresh.units.clone(), Details::Ignored), &fresh.generated.text);
    written.is_none() || expected.is_none() || written == expected
}

/// The tokens of a text except parentheses, each between spaces.
fn words(source: &Source<'_>, text: &str) -> String {
    let tokens = tokenize(source.file, text, 0).into_iter().filter(|token| !matches!(token.text, "(" | ")"));
    tokens.flat_map(|token| [" ", token.text, " "]).collect()
}

fn range_of(span: Span) -> Range<usize> {
    span.start as usize..span.end as usize
}
