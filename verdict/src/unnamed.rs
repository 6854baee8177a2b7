//! Describes unnamed assumptions and theorems to the user.
//!
//! The resolver numbers them, as in `ASSUME@1`. Obligation ids, solver queries, stored files and JSON reports use
//! these names, which survive edits of other lines. Text for people gives the line instead.

use std::collections::BTreeMap;
use std::path::Path;

use lang::diag::Diagnostic;
use lang::resolved::{Level, Module};
use lang::source::{FileId, SourceMap, Span};

/// The nouns that messages put before a name, and that a description makes redundant.
const NOUNS: [&str; 8] =
    ["assumption ", "axiom ", "theorem ", "lemma ", "invariant ", "property ", "refinement ", "conjunct "];
/// The prefixes of the hypothesis labels that give the number of an operator, as in `definition:Sum@0`.
const OPERATOR_LABELS: [&str; 3] = ["definition:", "continuity:", "persistence:"];
/// What precedes a name that is part of an id, a string or a command line.
const VERBATIM_AFTER: [&str; 5] = [".", "\"", "--only ", "--only '", "explain "];

/// The unnamed assumptions and theorems of a module, by their internal names.
#[derive(Clone, Debug, Default)]
pub struct UnnamedFacts(BTreeMap<String, UnnamedFact>);

#[derive(Clone, Debug)]
struct UnnamedFact {
    keyword: String,
    /// The line, with the file unless it is that of the root module.
    place: String,
    /// Whether `NAME.2` is one of its conjuncts. For other facts, that is an obligation id.
    is_temporal: bool,
}

impl UnnamedFacts {
    /// Finds those of a module, of the modules that it extends, and of its instances.
    pub fn new(module: &Module, sources: &SourceMap, root: FileId) -> Self {
        let entry = |prefix: &str, name: &str, span: Span, is_temporal: bool| {
            let keyword = name.split_once('@')?.0.to_owned();
            let (line, _) = sources.line_col(span);
            let place = match Path::new(&sources.files[span.file].name).file_name() {
                Some(file) if span.file != root => format!("line {line} of {}", file.display()),
                _ => format!("line {line}"),
            };
            Some((format!("{prefix}{name}"), UnnamedFact { keyword, place, is_temporal }))
        };

        let own = module
            .facts
            .iter()
            .filter_map(|it| entry("", &it.name, it.span, it.statement.level == Level::Temporal));
        let inherited = module.inherited.iter().filter_map(|it| entry(&it.prefix, &it.fact, it.span, false));
        Self(own.chain(inherited).collect())
    }

    /// Replaces the internal names in a text, except within obligation ids. A name in backticks becomes "the
    /// `ASSUME` at line 12", and a bare one, as in a list, "ASSUME at line 12".
    pub fn describe(&self, text: &str) -> String {
        let (mut out, mut rest) = (String::with_capacity(text.len()), text);

        while let Some(at) = rest.find('@') {
            let before = rest[..at].trim_end_matches(is_in_name);
            let after = rest[at + 1..].trim_start_matches(|it: char| it.is_ascii_digit());
            let name = &rest[before.len()..rest.len() - after.len()];

            out.push_str(before);
            rest = self.replace(&mut out, name, after).unwrap_or_else(|| {
                out.push_str(name);
                after
            });
        }
        out + rest
    }

    /// Replaces the internal names in all texts of a diagnostic.
    pub fn describe_diagnostic(&self, diagnostic: &Diagnostic) -> Diagnostic {
        let mut described = diagnostic.clone();
        let Diagnostic { severity: _, code: _, message, primary, secondary, notes, help } = &mut described;

        let labels = secondary.iter_mut().chain([primary]).map(|label| &mut label.message);
        for text in labels.chain([message]).chain(notes).chain(help) {
            *text = self.describe(text);
        }
        described
    }

    /// Appends the replacement of a name, if it has one, and returns the text that remains to be read.
    fn replace<'t>(&self, out: &mut String, name: &str, after: &'t str) -> Option<&'t str> {
        let Some(UnnamedFact { keyword, place, is_temporal }) = self.0.get(name) else {
            OPERATOR_LABELS.iter().find(|it| out.ends_with(*it))?;
            out.push_str(name.split_once('@')?.0);
            return Some(after);
        };

        let path = after.split(|it| !is_in_name(it) && it != '.').next()?.trim_end_matches('.');
        let is_conjunct = *is_temporal && path.chars().all(|it| it.is_ascii_digit() || it == '.');
        if !(path.is_empty() || is_conjunct) || VERBATIM_AFTER.iter().any(|it| out.ends_with(it)) {
            return None;
        }

        let part = path.strip_prefix('.').map_or_default(|number| format!("conjunct {number} of "));
        let after = &after[path.len()..];
        let Some((before, rest)) = out.strip_suffix('`').zip(after.strip_prefix('`')) else {
            out.extend([&*part, keyword, " at ", place]);
            return Some(after);
        };

        let without_noun = NOUNS.iter().find_map(|noun| before.strip_suffix(noun)).unwrap_or(before);
        let n_kept = without_noun.trim_suffix("the ").len();
        out.truncate(n_kept);
        out.extend([&*part, "the `", keyword, "` at ", place]);
        Some(rest)
    }
}

fn is_in_name(letter: char) -> bool {
    letter.is_alphanumeric() || matches!(letter, '_' | '!')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn describe(text: &str) -> String {
        let facts = [("ASSUME", 4), ("LEMMA", 5), ("THEOREM", 6)].map(|(keyword, line)| {
            let (place, is_temporal) = (format!("line {line}"), keyword == "THEOREM");
            (format!("{keyword}@1"), UnnamedFact { keyword: keyword.to_owned(), place, is_temporal })
        });
        UnnamedFacts(facts.into()).describe(text)
    }

    #[test]
    fn names_become_places() {
        for (text, expected) in [
            ("the assumption `ASSUME@1` is false", "the `ASSUME` at line 4 is false"),
            ("LEMMA@1 uses \u{2227} ASSUME@1.", "LEMMA at line 5 uses \u{2227} ASSUME at line 4."),
            ("conjunct `THEOREM@1.2` fails", "conjunct 2 of the `THEOREM` at line 6 fails"),
            ("`definition:V!Sum@10'`", "`definition:V!Sum'`"),
        ] {
            assert_eq!(describe(text), expected);
        }
    }

    #[test]
    fn ids_commands_and_formulas_stay() {
        let text =
            "`LEMMA@1.1` THEOREM@1.2.init assumptions.ASSUME@1 --only LEMMA@1 \"ASSUME@1\" ASSUME@12 f@@1 @";
        assert_eq!(describe(text), text);
    }
}
