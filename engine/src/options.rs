//! The options of a run: the modules and theorems to prove, and the solver settings.

use sorted_prover::solving::Techniques;
use std::num::NonZero;
use std::path::PathBuf;
use std::thread;
use std::time::Duration;

use solver::backend::Limits;

/// The default of [`Options::search`].
pub(crate) const DEFAULT_SEARCH: u32 = 10;

/// The solver and search settings.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "the options are independent")]
pub struct Options {
    /// The number of parallel solver processes; by default, the number of cores.
    pub jobs: Option<u16>,
    /// The largest budget of a solver call, in resource units; by default, lowering chooses it.
    pub rlimit: Option<u32>,
    /// Seconds of wall time after which a solver call is stopped.
    pub timeout: u32,
    /// The solver's memory limit, in megabytes.
    pub memory: u32,
    /// The solver's seed.
    pub seed: u32,
    /// Seconds to search for a counterexample to each unproved property; 0 disables the search.
    pub search: u32,
    /// The directory to which queries are written as SMT-LIB, if any.
    pub dump_smt: Option<PathBuf>,
    /// Whether no implicit assumption is added: a theorem that needs one is not proved.
    pub is_strict: bool,
    /// Whether invariants that are not inductive are strengthened by inference.
    pub may_infer: bool,
    /// Whether an action that is never enabled is a warning instead of an error.
    pub allows_dead_actions: bool,
    /// Whether a deadlock of the configured model is only a warning.
    pub allows_deadlock: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            jobs: None,
            rlimit: None,
            timeout: 60,
            memory: solver::backend::DEFAULT_MEMORY_MB,
            seed: 0,
            search: DEFAULT_SEARCH,
            dump_smt: None,
            is_strict: false,
            may_infer: true,
            allows_dead_actions: false,
            allows_deadlock: false,
        }
    }
}

impl Options {
    /// The limits of each solver call.
    pub fn limits(&self) -> Limits {
        let timeout = Duration::from_secs(self.timeout.into());
        Limits { timeout, seed: self.seed, memory_mb: self.memory }
    }

    /// What a search may do.
    pub(crate) fn techniques(&self) -> Techniques {
        let mut techniques = Techniques::all();
        // An explicit `--rlimit` is never exceeded.
        techniques.set(Techniques::RETRIES, self.rlimit.is_none());
        techniques.set(Techniques::ASSUMPTIONS, !self.is_strict);
        techniques.set(Techniques::INFERENCE, self.may_infer);
        techniques
    }

    /// The number of parallel solver processes.
    pub fn n_workers(&self) -> usize {
        let all = || thread::available_parallelism().map_or(1, NonZero::get);
        self.jobs.map_or_else(all, usize::from)
    }

    /// The time for the counterexample search per unproved property; `None` if the search is disabled.
    pub fn search_time(&self) -> Option<Duration> {
        (self.search > 0).then(|| Duration::from_secs(self.search.into()))
    }
}
