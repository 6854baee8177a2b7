//! Searches the translation for the assignments and conditions of an algorithm.
//!
//! The translator copies them unchanged except for primes, `[self]` and renamed variables. The search locates
//! an edit, and is the only check where there is no usable checksum. Invariant: it may miss an edit, but
//! everything that it searches for occurs in an up-to-date translation.

use std::ops::Range;

use indexmap::IndexMap;

use super::expr::Expr;
use super::lexer::tokenize;
use super::tree::{Algorithm, Kind, Statement};

/// The tokens `'` and `=` of an assignment in the translation, merged into one.
const ASSIGNED: &str = "' =";

/// The occurrences in the algorithm of each expression, keyed by its tokens and the variable assigned, if
/// any.
type Occurrences<'a> = IndexMap<(Option<&'a str>, Vec<&'a str>), Vec<Range<usize>>>;

/// The first expression that occurs more often in the algorithm than in the translation.
pub(super) fn find_untranslated(algorithm: &Algorithm, translation: &str) -> Option<Range<usize>> {
    let tokens: Vec<_> = tokenize(translation, 0).iter().map(|token| token.text).collect();
    let tokens = strip_decorations(&tokens);
    let mut occurrences = Occurrences::new();
    for routine in algorithm.procedures.iter().chain(&algorithm.processes) {
        collect(&routine.body, &mut occurrences);
    }
    occurrences.into_iter().find_map(|((variable, value), ranges)| {
        let value = strip_decorations(&value);
        let is_match = |&idx: &usize| match variable {
            Some(variable) => is_assignment_at(&tokens, idx, variable, &value),
            None => starts_with(&tokens[idx..], &value),
        };
        ranges.get((0..tokens.len()).filter(is_match).count()).cloned()
    })
}

fn collect<'a>(statements: &'a [Statement], occurrences: &mut Occurrences<'a>) {
    let mut is_dead = false;
    for statement in statements {
        is_dead &= statement.label.is_none();
        if is_dead {
            continue;
        }
        is_dead = statement.is_infinite_loop();
        let mut record = |variable, value: &'a Expr| {
            occurrences.entry((variable, value.texts())).or_default().push(value.range.clone());
        };
        statement.assignments().for_each(|(variable, _, value)| record(Some(variable), value));
        if !is_dead
            && matches!(statement.kind, Kind::If | Kind::While | Kind::Await | Kind::Print | Kind::Assert)
        {
            record(None, &statement.operands[0]);
        }
        statement.bodies.iter().for_each(|body| collect(body, occurrences));
    }
}

/// Whether the token at `idx` is the `=` of `variable' = value` or of `[variable EXCEPT ![i] = value]`.
fn is_assignment_at(tokens: &[&str], idx: usize, variable: &str, value: &[&str]) -> bool {
    let (before, after) = (&tokens[..idx], &tokens[idx + 1..]);
    // The translator parenthesizes some values.
    let has_value = || {
        starts_with(after, value) || after.strip_prefix(&["("]).is_some_and(|inner| starts_with(inner, value))
    };
    let through_variable = match (before, tokens[idx]) {
        (_, ASSIGNED) if has_value() => before,
        ([.., "]" | "!"] | [.., ".", _], "=") if has_value() => {
            &before[..before.iter().rposition(|&token| token == "EXCEPT").unwrap_or(0)]
        }
        _ => return false,
    };
    through_variable.last().is_some_and(|token| is_translation_of(token, variable))
}

fn starts_with(tokens: &[&str], value: &[&str]) -> bool {
    tokens.len() >= value.len()
        && tokens.iter().zip(value).all(|(token, source)| is_translation_of(token, source))
}

/// Compares tokens; a clashing name gets a suffix, and `self` may be replaced with the identifier of a
/// process.
fn is_translation_of(token: &str, source: &str) -> bool {
    source == "self"
        || (token, source) == (ASSIGNED, "=")
        || token.strip_prefix(source).is_some_and(|suffix| suffix.is_empty() || suffix.starts_with('_'))
}

/// Removes primes and `[self]`.
fn strip_decorations<'t>(mut tokens: &[&'t str]) -> Vec<&'t str> {
    let mut stripped = Vec::with_capacity(tokens.len());
    loop {
        tokens = match tokens {
            [] => return stripped,
            ["'", "=", rest @ ..] => {
                stripped.push(ASSIGNED);
                rest
            }
            ["[", "self", "]", rest @ ..] | ["'", rest @ ..] => rest,
            [token, rest @ ..] => {
                stripped.push(token);
                rest
            }
        };
    }
}
