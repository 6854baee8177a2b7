//! Keeps the solver's answers in a folder, so that the tests ask Z3 each query once.
//!
//! The key covers the whole query with its budget and seed, the build of Z3, and the sources that call it. Z3
//! answers such a query alike every time, unless the time limit ends it. A test of that limit must not use kept
//! answers: inside a solver process, the limit is only a late safeguard, since the parent enforces the real one.
//! The prover's own cache cannot serve here: it is under test, and it skips more than the call of Z3.

use std::fs::{self, File};
use std::io::Write as _;
use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use solver::backend::{Answer, Backend, Check, Limits, SolverError, UnknownReason};
use solver::script::Script;
use solver::z3::{LINKED, z3_version};
use vcgen::vc::{Stage, Vc};

/// The subfolder of Cargo's folder for temporary files of tests. `.ci/run` and `cargo xtask ci` delete it.
pub const FOLDER: &str = "answers";

/// This many digits of a key name its file. One file for each answer would waste most of its disk block.
const FILE_DIGITS: usize = 3;

/// A backend that asks another only for the answers that its folder lacks.
pub struct KeptAnswers {
    backend: Box<dyn Backend + Send>,
    folder: PathBuf,
}

/// An answer, and the time limit under which it was given.
#[derive(Serialize, Deserialize)]
struct Entry {
    check: Check,
    timeout: Duration,
}

impl Entry {
    /// Whether the solver would answer the same under this time limit. The limit is no part of the key, because
    /// the prover derives it from the time that is left.
    fn holds_within(&self, timeout: Duration) -> bool {
        if self.check.answer == Answer::Unknown(UnknownReason::Timeout) {
            timeout <= self.timeout
        } else {
            timeout >= self.timeout || timeout > self.check.time
        }
    }
}

impl KeptAnswers {
    /// Keeps the answers of `backend` in `folder`, which other processes may use at the same time.
    pub fn new(backend: Box<dyn Backend + Send>, folder: PathBuf) -> Self {
        Self { backend, folder }
    }

    fn answer(
        &mut self,
        query: &impl Serialize,
        limits: Limits,
        solve: impl FnOnce(&mut dyn Backend) -> Result<Check, SolverError>,
    ) -> Result<Check, SolverError> {
        let solver = (env!("PAXPROVE_SOLVER_SOURCES"), LINKED, z3_version());
        let bytes =
            postcard::to_vec(&(solver, limits.seed, limits.memory_mb, query)).expect("a query is plain data");
        let key = blake3::hash(&bytes).to_hex();
        let file = self.folder.join(&key[..FILE_DIGITS]);

        // A line that a killed process has left incomplete does not parse.
        let lines = fs::read_to_string(&file).unwrap_or_default();
        let kept = lines
            .lines()
            .filter_map(|line| serde_json::from_str::<Entry>(line.strip_prefix(key.as_str())?).ok())
            .find(|entry| entry.holds_within(limits.timeout));
        if let Some(entry) = kept {
            return Ok(entry.check);
        }

        let entry = Entry { check: solve(self.backend.as_mut())?, timeout: limits.timeout };
        if is_repeatable(&entry.check.answer) {
            let line = format!("\n{key}{}", serde_json::to_string(&entry).expect("an answer is plain data"));
            // An answer that cannot be written is only asked for again.
            let _ = fs::create_dir_all(&self.folder)
                .and_then(|()| File::options().create(true).append(true).open(&file))
                .and_then(|mut file| file.write_all(line.as_bytes()));
        }
        Ok(entry.check)
    }
}

/// Whether an answer follows from the query and its limits, and not from what happened to the process.
fn is_repeatable(answer: &Answer) -> bool {
    match answer {
        Answer::Unsat { .. }
        | Answer::Sat(_)
        | Answer::Unknown(
            UnknownReason::ResourceLimit | UnknownReason::Timeout | UnknownReason::Incomplete(_),
        ) => true,
        Answer::Unknown(
            UnknownReason::Memory | UnknownReason::Interrupted | UnknownReason::SolverDied(_),
        ) => false,
    }
}

impl Backend for KeptAnswers {
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError> {
        self.answer(&("condition", vc, stage), limits, |backend| backend.check(vc, stage, limits))
    }

    fn check_script(&mut self, script: &Script, limits: Limits) -> Result<Check, SolverError> {
        self.answer(&("script", script), limits, |backend| backend.check_script(script, limits))
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    const UNSAT: Answer = Answer::Unsat { core: Vec::new() };
    const TIMEOUT: Answer = Answer::Unknown(UnknownReason::Timeout);
    const OTHER: Answer = Answer::Unknown(UnknownReason::Interrupted);

    /// A solver that takes two seconds to give this answer.
    struct Always(Answer);

    impl Backend for Always {
        fn check(&mut self, _: &Vc, _: &Stage, _: Limits) -> Result<Check, SolverError> {
            Err(SolverError::NotKept)
        }

        fn check_script(&mut self, _: &Script, _: Limits) -> Result<Check, SolverError> {
            Ok(Check { answer: self.0.clone(), rlimit: 7, time: Duration::from_secs(2) })
        }
    }

    fn script() -> Script {
        Script {
            text: "(assert false)".to_owned(),
            rlimit: 100,
            mbqi: false,
            is_guided: false,
            is_shallow: false,
            depth: [1, 2],
            n_assumptions: 0,
        }
    }

    fn within(seconds: u64) -> Limits {
        Limits { timeout: Duration::from_secs(seconds), ..Limits::default() }
    }

    fn ask(folder: &Path, solver: Answer, script: &Script, limits: Limits) -> Answer {
        KeptAnswers::new(Box::new(Always(solver)), folder.to_owned())
            .check_script(script, limits)
            .unwrap()
            .answer
    }

    #[test]
    fn an_answer_is_kept_for_its_query_budget_and_seed_only() {
        let folder = tempfile::tempdir().unwrap();
        ask(folder.path(), UNSAT, &script(), within(9));
        let again = |script: Script, limits: Limits| ask(folder.path(), OTHER, &script, limits);

        assert_eq!(again(script(), within(9)), UNSAT);
        assert_eq!(again(Script { text: "(assert true)".to_owned(), ..script() }, within(9)), OTHER);
        assert_eq!(again(Script { rlimit: 99, ..script() }, within(9)), OTHER);
        assert_eq!(again(script(), Limits { seed: 1, ..within(9) }), OTHER);
    }

    #[test]
    fn a_time_limit_that_could_change_the_answer_asks_the_solver() {
        for (first, same_limit, other_limit) in [(UNSAT, 3, 1), (TIMEOUT, 1, 3)] {
            let folder = tempfile::tempdir().unwrap();
            ask(folder.path(), first.clone(), &script(), within(2));

            assert_eq!(ask(folder.path(), OTHER, &script(), within(same_limit)), first);
            assert_eq!(ask(folder.path(), OTHER, &script(), within(other_limit)), OTHER);
        }
    }

    #[test]
    fn an_interrupted_call_is_not_kept() {
        let folder = tempfile::tempdir().unwrap();
        ask(folder.path(), OTHER, &script(), within(9));
        assert_eq!(ask(folder.path(), UNSAT, &script(), within(9)), UNSAT);
    }

    #[test]
    fn an_incomplete_line_is_replaced() {
        let folder = tempfile::tempdir().unwrap();
        ask(folder.path(), TIMEOUT, &script(), within(9));
        let file = fs::read_dir(folder.path()).unwrap().next().unwrap().unwrap().path();
        let text = fs::read_to_string(&file).unwrap();
        fs::write(&file, &text[..text.len() - 1]).unwrap();

        assert_eq!(ask(folder.path(), UNSAT, &script(), within(9)), UNSAT);
        assert_eq!(ask(folder.path(), OTHER, &script(), within(9)), UNSAT);
    }
}
