//! The solver of the tests: worker processes, as `paxprove` has them, behind the kept answers.
//!
//! Z3 in this process would be slower: a call that sets global parameters excludes the calls of all other tests.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::{env, thread};

use budget::stop::Stop;
use harness::answers::{self, KeptAnswers};
use resources::solvers::{Backends, SolverPool};
use solver::backend::Backend;
use solver::worker::WorkerCommand;

thread_local! {
    /// The running tests share one pool. The last of them ends its processes, which a static pool would leave
    /// behind, with their processor time uncounted.
    static POOL: Arc<SolverPool> = shared_pool();
}

fn shared_pool() -> Arc<SolverPool> {
    static SHARED: Mutex<Weak<SolverPool>> = Mutex::new(Weak::new());
    let mut shared = SHARED.lock().unwrap_or_else(PoisonError::into_inner);
    shared.upgrade().unwrap_or_else(|| {
        let program = env::var_os("CARGO_BIN_EXE_solver-for-tests");
        let program = program.map_or_else(|| profile_folder().join("solver-for-tests"), PathBuf::from);
        let pool = Arc::new(SolverPool::new(WorkerCommand { program, args: Vec::new() }));
        *shared = Arc::downgrade(&pool);
        pool
    })
}

/// Keeps the solver processes until the calling test ends. Only the thread of a test is named `SUITE::TEST`; the
/// prover's own threads never end, and must not hold the pool.
pub(crate) fn keep_processes() {
    if thread::current().name().is_some_and(|name| name.contains("::")) {
        POOL.with(|_| {});
    }
}

/// A folder such as `target/release`. Cargo tells a library neither where the programs nor where temporary files are.
fn profile_folder() -> PathBuf {
    let program = env::current_exe().expect("the path of this test program");
    program.ancestors().nth(2).map(Path::to_owned).expect("a test program in `deps`")
}

/// Z3, with the answers that it has given to any test before.
pub fn z3() -> Box<dyn Backend + Send> {
    let folder = profile_folder().with_file_name("tmp").join(answers::FOLDER);
    Box::new(KeptAnswers::new(fresh_z3(), folder))
}

/// Z3, which solves every query anew. A test that answers are reproducible needs this.
pub fn fresh_z3() -> Box<dyn Backend + Send> {
    keep_processes();
    shared_pool().backend(0, &Stop::default())
}
