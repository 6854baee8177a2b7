//! The log of mutant outcomes: one JSON line per mutant, written as soon as the outcome is known, so that an
//! interrupted run can resume.
//!
//! Invariant: a line is reused only for the same sources, change, options and versions, all of which are
//! hashed into its key. An unreadable line is reported, and its mutant is run again.

use std::io::{ErrorKind, Read, Write};
use std::path::Path;

use anyhow::{Context, Result};
use engine::identity;
use indexmap::IndexMap;
use lang::source::SourceMap;
use project::files::{self, InputKind, OutputFile, WriteMode};
use resources::Resources;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use sorted_prover::solving::Solving;

use super::Mutant;
use super::run::{Fate, MutantResult, MutationOptions};

/// One line of a mutation log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Line {
    /// A hash of everything that the outcome depends on.
    key: String,
    /// The mutant's name.
    mutant: String,
    /// The location, as `file:line:column`.
    place: String,
    /// A description of the change.
    change: String,
    /// The outcome.
    fate: Fate,
    /// The obligation, premises or message that shows the outcome.
    because: String,
}

/// The outcomes read from a log.
#[derive(Debug, Default)]
pub struct RecordedOutcomes {
    judged: IndexMap<String, MutantResult>,
    /// The line numbers that could not be parsed.
    pub damaged: Vec<usize>,
    ends_in_line: bool,
}

impl RecordedOutcomes {
    /// Reads a log. A missing file is an empty log.
    pub fn read(path: &Path) -> Result<Self> {
        let mut bytes = Vec::new();
        match files::open(path, InputKind::Data) {
            Ok(mut file) => file.read_to_end(&mut bytes),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(0),
            Err(error) => Err(error),
        }
        .with_context(|| format!("cannot read `{}`", path.display()))?;
        Ok(Self::parse(&bytes))
    }

    /// Parses a log. If two lines have the same key, the later one wins.
    fn parse(bytes: &[u8]) -> Self {
        let mut known =
            Self { ends_in_line: !bytes.is_empty() && !bytes.ends_with(b"\n"), ..Self::default() };
        for (line_idx, line) in bytes.split(|byte| *byte == b'\n').enumerate() {
            if line.iter().all(u8::is_ascii_whitespace) {
                continue;
            }
            match serde_json::from_slice::<Line>(line) {
                Ok(Line { key, mutant: _, place: _, change: _, fate, because }) => {
                    known.judged.insert(key, MutantResult { fate, because });
                }
                Err(_) => known.damaged.push(line_idx + 1),
            }
        }
        known
    }

    /// The recorded outcome of the mutant with this key.
    pub fn look_up(&self, key: &str) -> Option<&MutantResult> {
        self.judged.get(key)
    }
}

/// A log that is open for appending.
#[derive(Debug)]
pub struct MutationLog {
    file: OutputFile<'static>,
}

impl MutationLog {
    /// Creates a new log; fails if the file exists.
    pub fn create(path: &Path) -> Result<Self> {
        let file = OutputFile::open(path, WriteMode::Create);
        let file = file.with_context(|| {
            format!("cannot create `{}`; to continue an existing log, use `--resume`", path.display())
        })?;
        Ok(Self { file })
    }

    /// Opens the log that `known` was read from, creating it if necessary.
    pub fn append(path: &Path, known: &RecordedOutcomes) -> Result<Self> {
        let file = OutputFile::open(path, WriteMode::Append);
        let mut file = file.with_context(|| format!("cannot write `{}`", path.display()))?;
        if known.ends_in_line {
            // Terminate a truncated last line, so that it does not corrupt the next one.
            file.write_all(b"\n").with_context(|| format!("cannot write `{}`", path.display()))?;
        }
        Ok(Self { file })
    }

    /// Appends a line with a single write.
    pub fn add(
        &mut self,
        sources: &SourceMap,
        mutant: &Mutant,
        key: &str,
        judged: &MutantResult,
    ) -> Result<()> {
        let line = Line {
            key: key.to_owned(),
            mutant: mutant.name.clone(),
            place: mutant.location_text(sources),
            change: mutant.describe_change(),
            fate: judged.fate,
            because: judged.because.clone(),
        };
        let mut text = serde_json::to_string(&line)?;
        text.push('\n');
        self.file.write_all(text.as_bytes()).context("cannot write the outcome of a mutant to the log")
    }
}

/// The key of a mutant: a hash of everything that its outcome depends on.
pub fn key(sources: &SourceMap, mutant: &Mutant, judging: &MutationOptions<'_>) -> String {
    let mut hasher = blake3::Hasher::new();
    // The length prefix makes the boundaries between strings unambiguous.
    let mut add = |text: &str| {
        hasher.update(&(text.len() as u64).to_le_bytes()).update(text.as_bytes());
    };
    add(identity::VERSION);
    add(&identity::z3_version());
    let MutationOptions { solving, is_exhaustive } = judging;
    let Solving { resources: Resources { limits, .. }, rlimit, search, .. } = solving;
    add(&format!("{limits:?} {rlimit:?} {search:?} {is_exhaustive}"));
    for file in &sources.files {
        add(&file.text);
    }
    add(&mutant.name);
    add(&mutant.identity());
    hasher.finalize().to_hex()[..32].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    const LINE: &str =
        r#"{"key":"1","mutant":"A.1.drop","place":"a.pax:1:1","change":"c","fate":"survives","because":""}"#;

    #[test]
    fn corrupt_lines_are_reported_and_ignored() {
        let text = format!("{LINE}\n{{\"key\":\"2\",\n\n{}", LINE.replace("\"1\"", "\"3\""));
        let known = RecordedOutcomes::parse(text.as_bytes());
        assert_eq!(known.damaged, [2]);
        assert!(known.ends_in_line);
        assert_eq!(known.look_up("1").map(|judged| judged.fate), Some(Fate::Survives));
        assert_eq!(known.look_up("2"), None);
        assert!(known.look_up("3").is_some());
    }

    #[test]
    fn an_unknown_outcome_is_corruption() {
        assert_eq!(RecordedOutcomes::parse(LINE.replace("survives", "flourishes").as_bytes()).damaged, [1]);
    }
}
