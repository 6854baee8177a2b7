//! A cache entry and its serialized form.
//!
//! Invariants: an entry identifies the solver that produced it, and a checksum covers all its content, so
//! foreign, partial or modified data is detected. An unsat core is stored as hypothesis indices, because the
//! key of a verification condition does not depend on the names of its hypotheses.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use solver::backend::{SolverError, UnknownReason};
use solver::canonical::{ENCODING, Key, solver_build};
use solver::discharge::{Discharged, NotProved, Outcome, SatResultKind, StageReport};
use solver::model::Model;
use vcgen::vc::Vc;

/// The solver result of one query, with its key.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// The key of the query.
    pub key: Key,
    /// The solver that produced the result. The key covers this too; here it is readable.
    pub by: SolverIdentity,
    /// Whether the entry came from a shared cache and has not been solved locally since.
    pub is_shared: bool,
    /// Whether the verification condition is valid.
    pub answer: Answer,
    /// The stages (solver calls) that ran.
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
pub struct SolverIdentity {
    /// The solver's build.
    pub solver: String,
    /// A hash of the source code that encodes verification conditions for the solver.
    pub encoding: String,
}

impl SolverIdentity {
    /// The solver and encoding of this build.
    pub fn current() -> Self {
        Self { solver: solver_build(), encoding: ENCODING.to_owned() }
    }
}

/// Whether a verification condition is valid.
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
                let used =
                    vc.hypotheses.iter().enumerate().filter(|(_, hypothesis)| is_used(&hypothesis.label));
                Answer::Proved { core: used.map(|(position, _)| position).collect() }
            }
            Outcome::NotProved(NotProved::Satisfiable(model)) => Answer::Satisfiable(model.clone()),
            Outcome::NotProved(NotProved::Unknown(reason)) => Answer::Unknown(reason.clone()),
            Outcome::NotProved(NotProved::Failed(error)) => Answer::Failed(error.clone()),
        };
        Self {
            key,
            by: SolverIdentity::current(),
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
    pub(crate) fn for_test(key: Key, answer: Answer) -> Self {
        let by = SolverIdentity::current();
        let (stages, had_hint, is_shared) = (Vec::new(), false, false);
        Self { key, by, is_shared, answer, stages, had_hint, rlimit: 1, time_us: 1 }
    }

    /// Converts the entry back to a solver result for `vc`, which must have the entry's key. Fails if the
    /// core does not fit `vc`.
    pub fn into_discharged(self, vc: &Vc) -> Result<Discharged, String> {
        let outcome = match self.answer {
            Answer::Proved { core } => {
                let label =
                    |position: usize| vc.hypotheses.get(position).map(|hypothesis| hypothesis.label.clone());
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

    /// The entry in the form that may be cached, or `None` if it may not be. A proof is always cacheable, and
    /// so is an undecided result that is deterministic, which excludes timeouts, memory limits and
    /// interrupts. A model is too large to store, so a satisfiable query is cacheable only if no report
    /// shows its model (`is_failure_final`).
    #[must_use]
    pub fn into_cacheable(self, is_failure_final: bool) -> Option<Self> {
        match self.answer {
            Answer::Proved { .. } => Some(self),
            Answer::Satisfiable(_) if is_failure_final => {
                Some(Self { answer: Answer::Satisfiable(Model::default()), ..self })
            }
            Answer::Unknown(ref reason) if is_deterministic(reason) => {
                let is_exhausted = |stage: &StageReport| match &stage.said {
                    SatResultKind::Unknown(reason) => is_deterministic(reason),
                    SatResultKind::Sat | SatResultKind::Unsat => true,
                };
                self.stages.iter().all(is_exhausted).then_some(self)
            }
            Answer::Satisfiable(_) | Answer::Unknown(_) | Answer::Failed(_) => None,
        }
    }

    /// Whether the verification condition is valid.
    pub fn is_proved(&self) -> bool {
        matches!(self.answer, Answer::Proved { .. })
    }

    /// Serializes the entry.
    pub fn to_bytes(&self) -> serde_json::Result<Vec<u8>> {
        Ok(add_checksum(ANSWER, &serde_json::to_vec(self)?))
    }

    /// Parses an entry, and checks that it has the given key and comes from this solver build.
    pub fn from_bytes(text: &[u8], key: Key) -> Result<Self, String> {
        let entry = Self::from_bytes_any_key(text)?;
        if entry.key != key {
            return Err("it belongs to a different query".to_owned());
        }
        if entry.by != SolverIdentity::current() {
            return Err("it comes from a different solver build".to_owned());
        }
        Ok(entry)
    }

    /// Parses an entry with any key and from any solver.
    pub fn from_bytes_any_key(text: &[u8]) -> Result<Self, String> {
        serde_json::from_slice(verify_checksum(ANSWER, text)?)
            .map_err(|error| format!("its contents are malformed: {error}"))
    }
}

/// Whether repeating the query with the same budget would give the same result.
pub fn is_deterministic(reason: &UnknownReason) -> bool {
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
pub fn encode_hint(labels: &[String]) -> serde_json::Result<Vec<u8>> {
    Ok(add_checksum(HINT, &serde_json::to_vec(labels)?))
}

/// Parses the labels of an unsat core.
pub fn decode_hint(text: &[u8]) -> Result<Vec<String>, String> {
    serde_json::from_slice(verify_checksum(HINT, text)?)
        .map_err(|error| format!("its contents are malformed: {error}"))
}

/// Prefixes `body` with a header line that holds its kind and its checksum.
pub fn add_checksum(kind: &str, body: &[u8]) -> Vec<u8> {
    let mut text = format!("{kind} {}\n", blake3::hash(body).to_hex()).into_bytes();
    text.extend_from_slice(body);
    text
}

/// Verifies the header line written by [`add_checksum`], and returns the body.
pub fn verify_checksum<'a>(kind: &str, text: &'a [u8]) -> Result<&'a [u8], String> {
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
        let result = SatResultKind::Unknown(UnknownReason::ResourceLimit);
        let stage =
            StageReport { tier: 0, mbqi: false, said: result, rlimit: 7, time: Duration::from_micros(8) };
        Entry { stages: vec![stage], rlimit: 7, time_us: 8, ..Entry::for_test(key, answer) }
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
            assert_eq!(Entry::from_bytes(&entry.to_bytes().unwrap(), entry.key), Ok(entry));
        }
    }

    #[test]
    fn every_corruption_is_detected() {
        let entry = entry(Answer::Proved { core: vec![0, 3] });
        let text = entry.to_bytes().unwrap();
        for position in 0..text.len() {
            assert!(Entry::from_bytes(&text[..position], entry.key).is_err(), "cut at {position}");
            for bit in 0..8 {
                let mut changed = text.clone();
                changed[position] ^= 1 << bit;
                assert!(Entry::from_bytes(&changed, entry.key).is_err(), "bit {bit} of {position}");
            }
        }
        let more: Vec<u8> = text.iter().copied().chain(*b" ").collect();
        assert!(Entry::from_bytes(&more, entry.key).is_err());
        assert!(Entry::from_bytes(&text, Key::of(&Vc::default(), 1)).is_err());
        let by = SolverIdentity { solver: "another".to_owned(), ..SolverIdentity::current() };
        let foreign = Entry { by, ..entry.clone() }.to_bytes().unwrap();
        assert_eq!(
            Entry::from_bytes(&foreign, entry.key),
            Err("it comes from a different solver build".to_owned())
        );
        assert!(decode_hint(&text).is_err());
    }

    #[test]
    fn only_deterministic_results_are_cacheable() {
        let proved = entry(Answer::Proved { core: Vec::new() });
        assert_eq!(proved.clone().into_cacheable(false), Some(proved));
        let exhausted = entry(Answer::Unknown(UnknownReason::ResourceLimit));
        assert_eq!(entry(Answer::Satisfiable(Model::default())).into_cacheable(false), None);
        assert_eq!(exhausted.clone().into_cacheable(false), Some(exhausted.clone()));
        for reason in [
            UnknownReason::Timeout,
            UnknownReason::Memory,
            UnknownReason::Interrupted,
            UnknownReason::SolverDied("how".to_owned()),
        ] {
            assert_eq!(entry(Answer::Unknown(reason.clone())).into_cacheable(true), None);
            let mut earlier = exhausted.clone();
            earlier.stages[0].said = SatResultKind::Unknown(reason);
            assert_eq!(earlier.into_cacheable(true), None, "a stage before the last ended by chance");
        }
        assert_eq!(entry(Answer::Failed(SolverError::Internal("how".to_owned()))).into_cacheable(true), None);
    }
}
