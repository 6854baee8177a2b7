//! A fresh Z3 context for each check, with its parameters.
//!
//! Invariant: everything that decides between answers is set here, explicitly; nothing is left to Z3's guess
//! at what kind of problem it has before it.
//!
//! The parameters are those of the process, so checks take turns. Z3 reads some from nowhere else, and the bindings
//! build a second solver to validate those of a solver, which makes a small check a third slower.

use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Mutex, PoisonError};

use z3::{Context, set_global_param};

use crate::backend::{Limits, SolverError};
use crate::panic_text;

/// Z3 counts the memory of each thread apart, in steps of 100 KB, and loses the last step when a thread ends. So its
/// total grows by up to a megabyte for this many checks, although the memory is free.
const CHECKS_PER_MISCOUNTED_MB: u32 = 10;

/// The checks that this process has started.
static N_CHECKS: AtomicU32 = AtomicU32::new(0);

/// How a check searches.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Settings {
    /// The budget in resource units; zero is no bound.
    pub(crate) rlimit: u32,
    /// Whether model-based quantifier instantiation is on.
    pub(crate) mbqi: bool,
    /// The costs up to which quantifiers are instantiated at once, and at all.
    pub(crate) thresholds: [u32; 2],
    /// Whether the formulas have no quantifiers, and their models select instances.
    pub(crate) is_guided: bool,
}

impl Settings {
    fn parameters(self, limits: Limits) -> [(&'static str, String); 11] {
        let [eager, lazy] = self.thresholds;
        [
            ("auto_config", false.to_string()),
            ("rlimit", self.rlimit.to_string()),
            ("timeout", u32::try_from(limits.timeout.as_millis()).unwrap_or(u32::MAX).to_string()),
            ("memory_max_size", counted_limit_mb(limits.memory_mb).to_string()),
            ("smt.random_seed", limits.seed.to_string()),
            ("smt.mbqi", self.mbqi.to_string()),
            ("smt.qi.eager_threshold", eager.to_string()),
            ("smt.qi.lazy_threshold", lazy.to_string()),
            // No formula has Z3's strings, and their solver takes a fifth of a small check to set up.
            ("smt.string_solver", "none".to_owned()),
            // 3 splits on what is relevant to the goal (see `docs/decisions/solver.md`), and 1 by activity.
            ("smt.case_split", if self.is_guided { "1" } else { "3" }.to_owned()),
            // A compact model has conditional terms in place of tables.
            ("model.compact", (!self.is_guided).to_string()),
        ]
    }
}

/// Runs a check in a context of its own. The bindings tie a context to a thread, and report some of Z3's errors by a
/// panic, which becomes an error.
pub(crate) fn in_fresh_context<T: Send>(
    settings: Settings,
    limits: Limits,
    check: impl FnOnce() -> Result<T, SolverError> + Send,
) -> Result<T, SolverError> {
    static CHECKING: Mutex<()> = Mutex::new(());
    let _turn = CHECKING.lock().unwrap_or_else(PoisonError::into_inner);
    N_CHECKS.fetch_add(1, Ordering::Relaxed);
    for (name, value) in settings.parameters(limits) {
        set_global_param(name, &value);
    }

    std::thread::scope(|scope| {
        let thread = budget::threads::builder().spawn_scoped(scope, check);
        let thread =
            thread.map_err(|error| SolverError::Internal(format!("cannot start a thread: {error}")))?;
        // Unlike the end of the scope, this waits until the thread's context is deleted.
        thread.join().unwrap_or_else(|payload| Err(SolverError::Internal(panic_text(&*payload))))
    })
}

/// Sets the budget of each later call of a solver in this thread's context.
pub(crate) fn set_budget(rlimit: u32) {
    Context::thread_local().update_param_value("rlimit", &rlimit.to_string());
}

/// A limit on memory as Z3 counts it; zero is no limit.
pub(crate) fn counted_limit_mb(memory_mb: u32) -> u32 {
    if memory_mb == 0 {
        return 0;
    }
    memory_mb.saturating_add(N_CHECKS.load(Ordering::Relaxed) / CHECKS_PER_MISCOUNTED_MB)
}
