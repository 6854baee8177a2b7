//! The module memo: a module's solver results by obligation name, so that completely unchanged sources need
//! not even be lowered again.
//!
//! Invariants: a memo is looked up by a hash of everything that determines the verification conditions and
//! their results: all source files read, the relevant options, the solver, and the source code of paxprove's
//! own pipeline stages. An obligation tried without some of its hypotheses has a different name. A memo holds
//! only cacheable results.

use std::collections::BTreeMap;
use std::sync::Mutex;

use serde::{Deserialize, Serialize};
use solver::canonical::{ENCODING, solver_build};
use solver::discharge::{Discharged, Outcome};
use vcgen::obligation::Obligation;
use vcgen::vc::Vc;

use super::entry::{add_checksum, verify_checksum};
use super::locked;

/// A hash of the source code of the stages that turn a module into verification conditions.
pub const STAGES: &str = env!("PAXPROVE_STAGES");

/// The magic word of a memo; the digit is the format version.
const MEMO: &str = "paxprove-module-1";

/// A solver result, with the labels of the obligation's hypotheses that its proof uses.
pub type Answer = (Discharged, Vec<String>);

/// A module's solver results: those loaded from the cache, and those added by this run.
#[derive(Debug)]
pub struct Memo {
    name: String,
    known: BTreeMap<String, Answer>,
    new: Mutex<BTreeMap<String, Answer>>,
}

/// The inputs that a module's results depend on.
#[derive(Clone, Debug)]
pub struct MemoKey<'a> {
    /// A hash of all source files.
    pub texts: &'a str,
    /// The name of the module.
    pub module: &'a str,
    /// The largest resource limit of a solver call, if it overrides the limits chosen by lowering.
    pub rlimit: Option<u32>,
    /// The solver's seed.
    pub seed: u32,
    /// Whether results may have been obtained with a previous unsat core as a hint.
    pub has_hints: bool,
}

impl MemoKey<'_> {
    /// The name of the memo.
    pub fn name(&self) -> String {
        let Self { texts, module, rlimit, seed, has_hints } = self;
        let solver = solver_build();
        format!("module {texts} {module} {rlimit:?} {seed} {has_hints} {solver} {ENCODING} {STAGES}")
    }
}

impl Memo {
    /// Creates a memo from previously cached results.
    pub fn new(name: String, known: BTreeMap<String, Answer>) -> Self {
        Self { name, known, new: Mutex::default() }
    }

    /// The name under which the memo is stored.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Looks up the result for `offered`, which is the obligation `whole` with the hypotheses actually given
    /// to the solver.
    pub fn look_up(&self, whole: &Obligation, offered: &Obligation) -> Option<Answer> {
        self.known.get(&obligation_key(whole, offered)).cloned()
    }

    /// Adds a cacheable result for the verification condition of `offered`.
    pub fn insert(&self, whole: &Obligation, offered: &Obligation, vc: &Vc, result: &Discharged) {
        let used = match &result.outcome {
            Outcome::Proved { core } => vc.used_hypotheses(core),
            Outcome::NotProved(_) => Vec::new(),
        };
        locked(&self.new).insert(obligation_key(whole, offered), (result.clone(), used));
    }

    /// Serializes all results, old and new. Returns `None` if none is new.
    pub fn to_bytes(&self) -> Option<serde_json::Result<Vec<u8>>> {
        let new = locked(&self.new);
        if new.is_empty() {
            return None;
        }
        let mut all = self.known.clone();
        all.extend(new.iter().map(|(name, answer)| (name.clone(), answer.clone())));
        let contents = Contents { name: self.name.clone(), answers: all };
        Some(serde_json::to_vec(&contents).map(|body| add_checksum(MEMO, &body)))
    }

    /// Parses the results of a memo, and checks that it has the given name.
    pub fn parse_results(text: &[u8], name: &str) -> Result<BTreeMap<String, Answer>, String> {
        let contents: Contents = serde_json::from_slice(verify_checksum(MEMO, text)?)
            .map_err(|error| format!("its contents are malformed: {error}"))?;
        if contents.name == name {
            Ok(contents.answers)
        } else {
            Err("it belongs to a different module".to_owned())
        }
    }
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Contents {
    name: String,
    answers: BTreeMap<String, Answer>,
}

/// The name of an obligation in the memo, which lists the hypotheses used if some were omitted.
fn obligation_key(whole: &Obligation, offered: &Obligation) -> String {
    if whole.hypotheses.len() == offered.hypotheses.len() {
        return whole.id.clone();
    }
    let labels: Vec<&str> = offered.hypotheses.iter().map(|hypothesis| hypothesis.label.as_str()).collect();
    format!("{} from {}", whole.id, labels.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use solver::backend::SolverError;

    fn identity() -> MemoKey<'static> {
        MemoKey { texts: "t", module: "M", rlimit: None, seed: 0, has_hints: true }
    }

    #[test]
    fn sources_options_and_seed_change_the_key() {
        let others = [
            MemoKey { texts: "u", ..identity() },
            MemoKey { module: "N", ..identity() },
            MemoKey { rlimit: Some(1), ..identity() },
            MemoKey { seed: 1, ..identity() },
            MemoKey { has_hints: false, ..identity() },
        ];
        for other in others {
            assert_ne!(other.name(), identity().name(), "{other:?}");
        }
    }

    #[test]
    fn a_memo_round_trips_and_checks_its_name() {
        let memo = Memo::new("name".to_owned(), BTreeMap::new());
        assert!(memo.to_bytes().is_none(), "nothing is new");
        let answer = (Discharged::failed(SolverError::NotKept), vec!["h".to_owned()]);
        locked(&memo.new).insert("T.1".to_owned(), answer.clone());
        let text = memo.to_bytes().unwrap().unwrap();
        assert_eq!(Memo::parse_results(&text, "name"), Ok(BTreeMap::from([("T.1".to_owned(), answer)])));
        assert!(Memo::parse_results(&text, "other").is_err());
        for position in 0..text.len() {
            let mut changed = text.clone();
            changed[position] ^= 1;
            assert!(Memo::parse_results(&changed, "name").is_err(), "byte {position}");
        }
    }
}
