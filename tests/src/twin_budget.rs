//! The solver budget of a false twin, which uses up whatever it is given.

use std::path::Path;
use std::time::Duration;

use audit::run::Run;
use budget::stop::Stop;
use cache::{Cache, Mode};
use resources::solvers::Backends;
use solver::backend::{Backend, Check, Limits, SolverError};
use solver::discharge::CallCache;
use vcgen::vc::{Stage, Vc};

use crate::{Setup, z3};

/// A brief call gets this multiple of the costliest obligation of the median true theorem, within these limits.
const FACTOR: u64 = 4;
const FLOOR: u64 = 10_000;
const CEILING: u64 = 100_000;
/// The time of a brief call. Nonlinear arithmetic may take a minute to use up a small budget.
const BRIEF_CALL: Duration = Duration::from_secs(1);
/// The time of a call with the full budget, as in the proof of a TLC model.
const FULL_CALL: Duration = Duration::from_secs(10);

/// How long the false twins of an example are attempted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Effort {
    /// With a few times what the true theorems needed. An unsound rule proves a twin about as fast as it proves them.
    Brief,
    /// With the full budget and invariant inference.
    Full,
}

/// The budget for the false twins of one example.
pub(crate) struct TwinBudget {
    effort: Effort,
    /// The resource units of a brief call.
    rlimit: u32,
    /// The cache that the true theorems have filled. A brief attempt must not record its failures in it.
    cache: Cache,
    /// The calls that the twins have in common.
    calls: CallCache,
}

impl TwinBudget {
    pub(crate) fn new(effort: Effort, true_theorems: &Run, cache_folder: &Path) -> Self {
        let mut costs = Vec::new();
        if let (Some(proof), Some(decomposition)) = (&true_theorems.proof, &true_theorems.decomposition) {
            let theorems = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
            for (_, verdict) in theorems.filter(|(plan, _)| plan.root) {
                costs.extend(verdict.needed.iter().map(|idx| proof.attempts[idx].rlimit).max());
            }
        }
        costs.sort_unstable();
        let median = costs.get(costs.len() / 2).copied().unwrap_or(0);

        let rlimit = u32::try_from((FACTOR * median).clamp(FLOOR, CEILING)).unwrap_or(u32::MAX);
        let mode = match effort {
            Effort::Brief => Mode::Read,
            Effort::Full => Mode::Rw,
        };
        Self {
            effort,
            rlimit,
            calls: CallCache::default(),
            cache: Cache::new(mode, cache_folder).without_hints(),
        }
    }

    /// The options. A query that has used up its budget is not asked again with other solver settings.
    pub(crate) fn setup(&self) -> Setup<'_> {
        let usual = Setup {
            may_retry: false,
            calls: Some(&self.calls),
            cache: Some(&self.cache),
            ..Setup::default()
        };
        match self.effort {
            Effort::Brief => Setup { make_backend: self, timeout: Some(BRIEF_CALL), ..usual },
            Effort::Full => Setup { learning: Some(Duration::ZERO), timeout: Some(FULL_CALL), ..usual },
        }
    }
}

impl Backends for TwinBudget {
    fn backend(&self, _worker_idx: usize, _stop: &Stop) -> Box<dyn Backend + Send> {
        Box::new(Capped { solver: z3(), rlimit: self.rlimit })
    }
}

/// A solver with a limit on each call. `--rlimit` would shrink the early stages far below it.
struct Capped {
    solver: Box<dyn Backend + Send>,
    rlimit: u32,
}

impl Backend for Capped {
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError> {
        self.solver.check(vc, &Stage { rlimit: stage.rlimit.min(self.rlimit), ..stage.clone() }, limits)
    }
}
