//! The end of a report: the verdict, the models that it covers, and what would make it misleading alone.
//!
//! A format with one field for it gets [`Conclusion::sentence`]. A person gets [`Conclusion::lines`]: a short last line,
//! and before it a line for each caveat and for whatever else does not fit.

use std::fmt::Write as _;

use unicode_width::UnicodeWidthStr as _;

use crate::family::Family;
use crate::wording::counted;

/// The most characters of a last line.
const MAX_LAST_LINE: usize = 160;

/// A verdict with its qualifications.
#[derive(Clone, Debug, Default)]
pub struct Conclusion {
    /// The first words, such as `PROVED: 2 theorems`.
    verdict: String,
    /// The models for which the verdict holds; they continue its sentence.
    family: Option<Family>,
    clauses: Vec<Clause>,
}

/// A part of a conclusion after a semicolon.
#[derive(Clone, Debug)]
pub enum Clause {
    /// A few words that the last line always has, such as the result of the kernel.
    Brief(String),
    /// A further result, which the last line has if it fits.
    Detail(String),
    /// A qualification that has lines of its own.
    Caveat(Caveat),
}

/// A fact without which a reader of the verdict would be misled.
#[derive(Clone, Debug)]
pub struct Caveat {
    /// Its words in a summary of one line.
    pub clause: String,
    /// Its lines in the text report, with the reasons.
    pub lines: Vec<String>,
}

impl Caveat {
    /// One that has the same words in both.
    pub fn new(text: String) -> Self {
        Self { lines: vec![text.clone()], clause: text }
    }
}

impl Conclusion {
    /// A verdict without qualifications.
    pub fn new(verdict: impl Into<String>) -> Self {
        Self { verdict: verdict.into(), ..Self::default() }
    }

    /// The same for some models.
    #[must_use]
    pub fn for_family(self, family: Family) -> Self {
        Self { family: Some(family).filter(|family| !family.text().is_empty()), ..self }
    }

    /// The same with further clauses.
    #[must_use]
    pub fn and(mut self, clauses: impl IntoIterator<Item = Clause>) -> Self {
        self.clauses.extend(clauses);
        self
    }

    /// All of it on one line.
    pub fn sentence(&self) -> String {
        let mut out = self.verdict.clone();
        if let Some(family) = &self.family {
            let _ = write!(out, " {}", family.text());
        }
        for clause in &self.clauses {
            let (Clause::Brief(text) | Clause::Detail(text) | Clause::Caveat(Caveat { clause: text, .. })) =
                clause;
            let _ = write!(out, "; {text}");
        }
        out
    }

    /// The last line, after those with what it leaves out. `describe` puts a text into its final words.
    pub fn lines(&self, describe: impl Fn(&str) -> String) -> String {
        let mut briefs = Vec::new();
        let mut details = Vec::new();
        let mut caveats = Vec::new();
        for clause in &self.clauses {
            match clause {
                Clause::Brief(text) => briefs.push(text.clone()),
                Clause::Detail(text) => details.push(describe(text)),
                Clause::Caveat(caveat) => caveats.extend(&caveat.lines),
            }
        }
        if !caveats.is_empty() {
            briefs.push(counted(caveats.len(), "caveat"));
        }
        let end: String = briefs.iter().flat_map(|text| ["; ", text]).collect();
        let room = MAX_LAST_LINE.saturating_sub(end.width());

        let mut out = String::new();
        let mut last = describe(&self.verdict);
        if let Some(family) = &self.family {
            let whole = describe(&family.text());
            if last.width() + 1 + whole.width() <= room {
                last = format!("{last} {whole}");
            } else {
                out += &describe(&family.lines());
                last = format!("{last} {}", family.within(room.saturating_sub(last.width() + 1)));
            }
        }
        if last.width() > room {
            let _ = writeln!(out, "note: {}", last.split_once(": ").map_or(&*last, |(_, rest)| rest));
            last = last.chars().take(room.saturating_sub(3)).chain("...".chars()).collect();
        }
        for detail in details {
            if last.width() + 2 + detail.width() <= room {
                last = format!("{last}; {detail}");
            } else {
                let _ = writeln!(out, "note: {detail}");
            }
        }
        for caveat in caveats {
            let _ = writeln!(out, "caveat: {}", describe(caveat));
        }
        out + &last + &end + "\n"
    }
}
