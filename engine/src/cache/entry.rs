//! A cache entry and its serialized form.
//!
//! Invariants: an entry identifies the solver that produced it, and a checksum covers all its content, so
//! foreign, partial or modified data is detected. An unsat core is stored as hypothesis indices, because the
//! key of a verification condition does not depend on the names of its hypotheses.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use solver::backend::{SolverError, UnknownReason};
use solver::canonical::{ENCODING, Key, solver_build};
use solver::discharge::{Discharged, NotProved, Outcome, Said, StageReport};
use solver::model::Model;
use vcgen::vc::Vc;

/// The solver result of one query, with its key.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// The key of the query.
    pub key: Key,
    /// The solver that produced the result. The key covers this too; here it is readable.
    pub by: Author,
    /// Whether the entry came from a shared cache and has not been solved locally since.
    pub is_shared: bool,
    /// Whether the condition holds.
    pub answer: Answer,
    /// The stages that ran.
    pub stages: Vec<StageReport>,
    /// Whether a previous unsat core was tried first, in which case the cost is not that of solving from
    /// scratch.
    pub had_hint: bool,
    /// Resource units.
    pub rlimit: u64,
    /// Wall time when it was solved, in microseconds.
    pub time_us: u64,
}

/// A solver build and an encoding of verification conditions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Author {
    /// The solver's build.
    pub solver: String,
    /// A hash of the source code that encodes verification conditions for the solver.
    pub encoding: String,
}

impl Author {
    /// The solver and encoding of this build.
    pub fn own() -> Self {
        Self { solver: solver_build(), encoding: ENCODING.to_owned() }
    }
}

/// Whether a condition holds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum Answer {
    /// It holds, by the hypotheses in the unsat core.
    Proved {
        /// Indices of hypotheses, ascending.
        core: Vec<usize>,
    },
    /// The hypotheses and the negated goal are satisfiable. The model may have been omitted.
    Satisfiable(Model),
    /// The solver found neither a proof nor a model.
    Unknown(UnknownReason),
    /// The query could not be run.
    Failed(SolverError),
}

impl Entry {
    /// Builds the entry for a solver result.
    pub fn new(key: Key, vc: &Vc, discharged: &Discharged) -> Self {
        let answer = match &discharged.outcome {
            Outcome::Proved { core } => {
                let is_used = |label: &String| core.contains(label);
                let used = vc.hypotheses.iter().enumerate().filter(|(_, own)| is_used(&own.label));
                Answer::Proved { core: used.map(|(position, _)| position).collect() }
            }
            Outcome::NotProved(NotProved::Satisfiable(model)) => Answer::Satisfiable(model.clone()),
            Outcome::NotProved(NotProved::Unknown(reason)) => Answer::Unknown(reason.clone()),
            Outcome::NotProved(NotProved::Failed(error)) => Answer::Failed(error.clone()),
        };
        Self {
            key,
            by: Author::own(),
            is_shared: false,
            answer,
            stages: discharged.stages.clone(),
            had_hint: discharged.had_hint,
            rlimit: discharged.rlimit_total,
            time_us: u64::try_from(discharged.time_total.as_micros()).unwrap_or(u64::MAX),
        }
    }

    /// An entry with a nominal cost, for tests.
    #[cfg(test)]
    pub(crate) fn made(key: Key, answer: Answer) -> Self {
        let by = Author::own();
        let (stages, had_hint, is_shared) = (Vec::new(), false, false);
        Self { key, by, is_shared, answer, stages, had_hint, rlimit: 1, time_us: 1 }
    }

    /// Converts the entry back to a solver result for `vc`, which must have the entry's key. Fails if the
    /// core does not fit `vc`.
    pub fn discharged(self, vc: &Vc) -> Result<Discharged, String> {
        let outcome = match self.answer {
            Answer::Proved { core } => {
                let label = |position: usize| vc.hypotheses.get(position).map(|own| own.label.clone());
                let core: Option<Vec<String>> = core.into_iter().map(label).collect();
                Outcome::Proved { core: core.ok_or("its unsat core does not match the query")? }
            }
            Answer::Satisfiable(model) => Outcome::NotProved(NotProved::Satisfiable(model)),
            Answer::Unknown(reason) => Outcome::NotProved(NotProved::Unknown(reason)),
            Answer::Failed(error) => Outcome::NotProved(NotProved::Failed(error)),
        };
        Ok(Discharged {
            outcome,
            stages: self.stages,
            had_hint: self.had_hint,
            rlimit_total: self.rlimit,
            time_total: Duration::from_micros(self.time_us),
        })
    }

    /// The entry in the form that may be cached, or `None` if it may not be. A proof is always cacheable. A
    /// failure is cacheable only if no proof needs the query to succeed (`is_failure_final`), and only if it
    /// is deterministic, which excludes timeouts, memory limits and interrupts.
    #[must_use]
    pub fn lasting(self, is_failure_final: bool) -> Option<Self> {
        match self.answer {
            Answer::Proved { .. } => Some(self),
            Answer::Satisfiable(_) if is_failure_final => {
                Some(Self { answer: Answer::Satisfiable(Model::default()), ..self })
            }
            Answer::Unknown(ref reason) if is_failure_final && is_lasting(reason) => {
                let is_exhausted = |stage: &StageReport| match &stage.said {
                    Said::Unknown(reason) => is_lasting(reason),
                    Said::Sat | Said::Unsat => true,
                };
                self.stages.iter().all(is_exhausted).then_some(self)
            }
            Answer::Satisfiable(_) | Answer::Unknown(_) | Answer::Failed(_) => None,
        }
    }

    /// Whether the condition holds.
    pub fn is_proved(&self) -> bool {
        matches!(self.answer, Answer::Proved { .. })
    }

    /// Serializes the entry.
    pub fn text(&self) -> serde_json::Result<Vec<u8>> {
        Ok(sealed(ANSWER, &serde_json::to_vec(self)?))
    }

    /// Parses an entry, and checks that it has the given key and comes from this solver build.
    pub fn of_text(text: &[u8], key: Key) -> Result<Self, String> {
        let entry = Self::of_any(text)?;
        if entry.key != key {
            return Err("it belongs to a different query".to_owned());
        }
        if entry.by != Author::own() {
            return Err("it comes from a different solver build".to_owned());
        }
        Ok(entry)
    }

    /// Parses an entry with any key and from any solver.
    pub fn of_any(text: &[u8]) -> Result<Self, String> {
        serde_json::from_slice(opened(ANSWER, text)?).map_err(|error| format!("its contents are malformed: {error}"))
    }
}

/// Whether repeating the query with the same budget would give the same result.
pub fn is_lasting(reason: &UnknownReason) -> bool {
    match reason {
        UnknownReason::ResourceLimit | UnknownReason::Incomplete(_) => true,
        UnknownReason::Timeout
        | UnknownReason::Memory
        | UnknownReason::Interrupted
        | UnknownReason::SolverDied(_) => false,
    }
}

/// The magic word of an entry; the digit is the format version.
const ANSWER: &str = "paxprove-answer-1";

/// The magic word of a hint, which holds the labels of an unsat core.
const HINT: &str = "paxprove-hint-1";

/// Serializes the labels of an unsat core.
pub fn hint_text(labels: &[String]) -> serde_json::Result<Vec<u8>> {
    Ok(sealed(HINT, &serde_json::to_vec(labels)?))
}

/// Parses the labels of an unsat core.
pub fn hint_of_text(text: &[u8]) -> Result<Vec<String>, String> {
    serde_json::from_slice(opened(HINT, text)?).map_err(|error| format!("its contents are malformed: {error}"))
}

/// Prefixes `body` with a header line that holds its kind and its checksum.
pub fn sealed(kind: &str, body: &[u8]) -> Vec<u8> {
    let mut text = format!("{kind} {}\n", blake3::hash(body).to_hex()).into_bytes();
    text.extend_from_slice(body);
    text
}

/// Verifies the header line written by [`add_checksum`], and returns the body.
pub fn opened<'a>(kind: &str, text: &'a [u8]) -> Result<&'a [u8], String> {
    let end = text.iter().position(|byte| *byte == b'\n').ok_or("it is truncated")?;
    let (head, body) = (&text[..end], &text[end + 1..]);
    let sum = head.strip_prefix(kind.as_bytes()).and_then(|rest| rest.strip_prefix(b" "));
    let sum = sum.ok_or("its header is invalid")?;
    if sum == blake3::hash(body).to_hex().as_bytes() {
        Ok(body)
    } else {
        Err("its checksum is wrong".to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(answer: Answer) -> Entry {
        let key = Key::of(&Vc::default(), 0);
        let said = Said::Unknown(UnknownReason::ResourceLimit);
        let stage = StageReport { tier: 0, mbqi: false, said, rlimit: 7, time: Duration::from_micros(8) };
        Entry { stages: vec![stage], rlimit: 7, time_us: 8, ..Entry::made(key, answer) }
    }

    #[test]
    fn an_entry_is_read_back() {
        for answer in [
            Answer::Proved { core: vec![0, 3] },
            Answer::Satisfiable(Model::default()),
            Answer::Unknown(UnknownReason::Incomplete("why".to_owned())),
            Answer::Failed(SolverError::Internal("how".to_owned())),
        ] {
            let entry = entry(answer);
            assert_eq!(Entry::of_text(&entry.text().unwrap(), entry.key), Ok(entry));
        }
    }

    #[test]
    fn no_change_of_a_text_goes_unnoticed() {
        let entry = entry(Answer::Proved { core: vec![0, 3] });
        let text = entry.text().unwrap();
        for position in 0..text.len() {
            assert!(Entry::of_text(&text[..position], entry.key).is_err(), "cut at {position}");
            for bit in 0..8 {
                let mut changed = text.clone();
                changed[position] ^= 1 << bit;
                assert!(Entry::of_text(&changed, entry.key).is_err(), "bit {bit} of {position}");
            }
        }
        let more: Vec<u8> = text.iter().copied().chain(*b" ").collect();
        assert!(Entry::of_text(&more, entry.key).is_err());
        assert!(Entry::of_text(&text, Key::of(&Vc::default(), 1)).is_err());
        let by = Author { solver: "another".to_owned(), ..Author::own() };
        let foreign = Entry { by, ..entry.clone() }.text().unwrap();
        assert_eq!(Entry::of_text(&foreign, entry.key), Err("it comes from a different solver build".to_owned()));
        assert!(hint_of_text(&text).is_err());
    }

    #[test]
    fn only_what_must_come_out_the_same_again_lasts() {
        let proved = entry(Answer::Proved { core: Vec::new() });
        assert_eq!(proved.clone().lasting(false), Some(proved));
        let exhausted = entry(Answer::Unknown(UnknownReason::ResourceLimit));
        assert_eq!(exhausted.clone().lasting(false), None);
        assert_eq!(exhausted.clone().lasting(true), Some(exhausted.clone()));
        for reason in [
            UnknownReason::Timeout,
            UnknownReason::Memory,
            UnknownReason::Interrupted,
            UnknownReason::SolverDied("how".to_owned()),
        ] {
            assert_eq!(entry(Answer::Unknown(reason.clone())).lasting(true), None);
            let mut earlier = exhausted.clone();
            earlier.stages[0].said = Said::Unknown(reason);
            assert_eq!(earlier.lasting(true), None, "a stage before the last ended by chance");
        }
        assert_eq!(entry(Answer::Failed(SolverError::Internal("how".to_owned()))).lasting(true), None);
    }
}
