//! The options of a translation: those of the caller, and the `PlusCal options (...)` statement of the file.
//!
//! Invariant: as in `pcal.trans`, the file's options override the caller's, and an invalid option ends the
//! list while the options before it apply.

use super::errors::OPTION;
use super::lexer::{is_word_character, span_of};
use super::source::Source;
use crate::diag::{Checked, Diagnostic};

/// The options that a caller can give. Each has the name that it has in `PlusCal options (...)`.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// `wf`, `sf`, `wfNext` or `nof`.
    pub fairness: Option<Fairness>,
    /// `termination`: the same as `wf`, unless another fairness option is given.
    pub termination: bool,
    /// `label`: add missing labels instead of reporting them.
    pub label: bool,
    /// `labelRoot`: the prefix of added labels, by default `Lbl_`.
    pub label_root: Option<String>,
    /// `noDoneDisjunct`: omit `Terminating` from `Next`.
    pub no_done_disjunct: bool,
    /// `-lineWidth`: the column at which generated lists are wrapped, by default 78.
    pub line_width: Option<usize>,
}

/// A fairness option.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fairness {
    /// `wf`: weak fairness of each process that is not marked `fair` or `fair+`.
    Weak,
    /// `sf`: strong fairness of each such process.
    Strong,
    /// `wfNext`: weak fairness of `Next`.
    WeakNext,
    /// `nof`: no fairness, even for the processes that are marked.
    Unfair,
}

/// The options in effect for a file.
#[derive(Clone)]
pub(super) struct Settings {
    pub(super) options: Options,
    /// The major and minor version of the language, if `version` selects one.
    pub(super) version: Option<(u32, u32)>,
}

impl Settings {
    /// Combines the caller's options with those in the file.
    pub(super) fn new(source: &Source<'_>, given: &Options) -> Checked<Self> {
        let mut settings = Self { options: given.clone(), version: None };
        let mut diagnostics = Vec::new();
        if let Some(root) = given.label_root.as_ref().filter(|root| !is_label_root(root)) {
            let message = format!("`{root}` cannot be the prefix of labels");
            let help = "use a letter followed by letters, digits and `_`";
            diagnostics.push(Diagnostic::error(OPTION, message, source.keyword, "").help(help));
        }
        settings.imply_fairness();

        match settings.apply(find_list(source.text).unwrap_or_default()) {
            Ok(()) => settings.imply_fairness(),
            Err((word, label)) => {
                let start = word.as_ptr().addr() - source.text.as_ptr().addr();
                let span = span_of(source.file, start..start + word.len());
                let message = format!("the PlusCal option `{word}` and those after it are ignored");
                let help = "the options are `wf`, `sf`, `wfNext`, `nof`, `termination`, `label`, \
                            `labelRoot NAME`, `noDoneDisjunct`, `version N` and `-lineWidth N`";
                diagnostics.push(Diagnostic::error(OPTION, message, span, label).help(help).warning());
            }
        }
        Checked { value: settings, diagnostics }
    }

    pub(super) fn label_root(&self) -> &str {
        self.options.label_root.as_deref().unwrap_or("Lbl_")
    }

    pub(super) fn line_width(&self) -> usize {
        self.options.line_width.unwrap_or(78)
    }

    /// Whether `version` selects a language older than 1.5, which had no fairness annotations and always had
    /// a `pc`.
    pub(super) fn is_legacy(&self) -> bool {
        self.version.is_some_and(|version| version < (1, 5))
    }

    /// `wf` or `sf`, if the processes that are not marked `fair` are fair.
    pub(super) fn process_fairness(&self) -> Option<&'static str> {
        match self.options.fairness? {
            Fairness::Weak => Some("wf"),
            Fairness::Strong => Some("sf"),
            Fairness::WeakNext | Fairness::Unfair => None,
        }
    }

    fn imply_fairness(&mut self) {
        if self.options.termination {
            self.options.fairness.get_or_insert(Fairness::Weak);
        }
    }

    /// Applies a list of options. An error has the invalid option, as a part of `list`, and the reason.
    fn apply<'t>(&mut self, list: &'t str) -> Result<(), (&'t str, &'static str)> {
        let mut words = list.split(',').flat_map(str::split_whitespace);
        let mut has_fairness = false;
        while let Some(word) = words.next() {
            let invalid = (word, "its value is missing or invalid");
            let mut set_fairness = |fairness| {
                if std::mem::replace(&mut has_fairness, true) {
                    return Err((word, "a second fairness option"));
                }
                self.options.fairness = Some(fairness);
                Ok(())
            };
            match word.trim_prefix('-') {
                "wf" => set_fairness(Fairness::Weak)?,
                "sf" => set_fairness(Fairness::Strong)?,
                "wfNext" => set_fairness(Fairness::WeakNext)?,
                "nof" => set_fairness(Fairness::Unfair)?,
                "termination" => self.options.termination = true,
                "label" => self.options.label = true,
                "noDoneDisjunct" => self.options.no_done_disjunct = true,
                "labelRoot" => {
                    let root = words.next().filter(|root| is_label_root(root)).ok_or(invalid)?;
                    self.options.label_root = Some(root.to_owned());
                }
                "version" => self.version = Some(words.next().and_then(parse_version).ok_or(invalid)?),
                "lineWidth" if word.starts_with('-') => {
                    let width = words.next().and_then(|width| width.parse().ok());
                    self.options.line_width = Some(width.filter(|width| *width >= 60).ok_or(invalid)?);
                }
                // They concern files that only `pcal.trans` writes.
                "nocfg" | "noold" if word.starts_with('-') => {}
                _ => return Err((word, "unknown option")),
            }
        }
        Ok(())
    }
}

/// The text between the parentheses of `PlusCal options (...)`.
fn find_list(text: &str) -> Option<&str> {
    text.match_indices("PlusCal").find_map(|(start, word)| {
        let starts_word = text[..start].chars().next_back().is_none_or(char::is_whitespace);
        let rest = text[start + word.len()..].trim_start().strip_prefix("options")?;
        rest.trim_start().strip_prefix('(').filter(|_| starts_word)?.split(')').next()
    })
}

fn is_label_root(root: &str) -> bool {
    root.starts_with(|first: char| first.is_ascii_alphabetic()) && root.chars().all(is_word_character)
}

fn parse_version(text: &str) -> Option<(u32, u32)> {
    let (major, minor) = text.split_once('.').unwrap_or((text, "0"));
    Some((major.parse().ok()?, minor.parse().ok()?))
}

/// Whether the `PlusCal options (...)` of a text have this one, with or without a dash.
pub fn has_option(text: &str, name: &str) -> bool {
    let mut words = find_list(text).unwrap_or_default().split(',').flat_map(str::split_whitespace);
    words.any(|word| word.trim_start_matches('-') == name)
}
