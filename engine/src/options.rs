//! What a run is asked: which modules, and how to solve.

use std::num::NonZero;
use std::path::PathBuf;
use std::thread;
use std::time::Duration;

use solver::backend::Limits;

/// Which modules are read, and what of them is proved.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Wanted {
    /// The modules, as the user named them.
    pub files: Vec<PathBuf>,
    /// Where else modules are looked for that are extended.
    pub include: Vec<PathBuf>,
    /// Globs over the ids of obligations and the names of theorems; everything, if there is none.
    pub only: Vec<String>,
    /// State predicates that are claimed to be invariants, beside what the modules claim.
    pub invariants: Vec<String>,
    /// The TLC configuration, if not the one that is found by the module's name.
    pub config: Option<PathBuf>,
}

/// How to solve.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// How many solvers run at a time; as many as there are cores, if nobody says.
    pub jobs: Option<u16>,
    /// The largest budget of a stage, in resource units, if not what lowering chose.
    pub rlimit: Option<u32>,
    /// Seconds of wall time after which a stage is stopped.
    pub timeout: u32,
    /// Megabytes of memory.
    pub memory: u32,
    /// The solver's seed.
    pub seed: u32,
    /// Seconds to search for a counterexample to each claim that is not proved; 0 for no search.
    pub search: u32,
    /// Where conditions are written, if anywhere.
    pub dump_smt: Option<PathBuf>,
    /// Whether no implicit assumption is added: a theorem that needs one is not proved.
    pub is_strict: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            jobs: None,
            rlimit: None,
            timeout: 60,
            memory: 2048,
            seed: 0,
            search: 10,
            dump_smt: None,
            is_strict: false,
        }
    }
}

impl Options {
    /// What bounds each check.
    pub fn limits(&self) -> Limits {
        let timeout = Duration::from_secs(self.timeout.into());
        Limits { timeout, seed: self.seed, memory_mb: self.memory }
    }

    /// How many solvers run at a time.
    pub fn n_workers(&self) -> usize {
        let all = || thread::available_parallelism().map_or(1, NonZero::get);
        self.jobs.map_or_else(all, usize::from)
    }

    /// How long a counterexample is sought to each claim that is not proved; none if not at all.
    pub fn search_time(&self) -> Option<Duration> {
        (self.search > 0).then(|| Duration::from_secs(self.search.into()))
    }
}
