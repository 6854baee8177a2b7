//! The pool of solver processes, and the trait that lets callers supply other backends.

use std::sync::{Arc, Mutex, PoisonError};

use budget::stop::Stop;
use solver::backend::{Backend, Check, Limits, SolverError};
use solver::script::Script;
use solver::worker::{Subprocess, WorkerCommand};
use vcgen::vc::{Stage, Vc};

/// A factory of solver backends for worker threads.
pub trait Backends: Sync {
    /// A backend for the thread `worker_idx`. Its checks are interrupted when `stop` is set.
    fn backend(&self, worker_idx: usize, stop: &Stop) -> Box<dyn Backend + Send>;
}

impl<F: Fn(usize) -> Box<dyn Backend + Send> + Sync> Backends for F {
    fn backend(&self, worker_idx: usize, _stop: &Stop) -> Box<dyn Backend + Send> {
        self(worker_idx)
    }
}

/// A pool that starts solver processes and reuses idle ones. Reuse is safe because a result does not depend
/// on a process's earlier queries.
#[derive(Clone, Debug)]
pub struct SolverPool {
    command: WorkerCommand,
    idle: Arc<Mutex<Vec<Subprocess>>>,
}

/// A process borrowed from the pool, to which it returns when dropped.
struct PooledProcess {
    process: Option<Subprocess>,
    stop: Stop,
    solvers: SolverPool,
}

impl Backend for PooledProcess {
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError> {
        self.process.get_or_insert_with(|| self.solvers.new_process(&self.stop)).check(vc, stage, limits)
    }

    fn check_script(&mut self, script: &Script, limits: Limits) -> Result<Check, SolverError> {
        self.process.get_or_insert_with(|| self.solvers.new_process(&self.stop)).check_script(script, limits)
    }
}

impl Drop for PooledProcess {
    fn drop(&mut self) {
        if let Some(process) = self.process.take() {
            self.solvers.release(process);
        }
    }
}

impl Backends for SolverPool {
    fn backend(&self, _worker_idx: usize, stop: &Stop) -> Box<dyn Backend + Send> {
        let idle = self.idle.lock().unwrap_or_else(PoisonError::into_inner).pop();
        let process = idle.map(|mut process| {
            process.set_stop_flag(Arc::clone(stop.flag()));
            process
        });
        Box::new(PooledProcess { process, stop: stop.clone(), solvers: self.clone() })
    }
}

impl SolverPool {
    /// An empty pool whose processes `command` starts. The command must call [`solver::worker::serve`].
    pub fn new(command: WorkerCommand) -> Self {
        Self { command, idle: Arc::default() }
    }

    /// Starts processes until `n_processes` are idle, without waiting until they are loaded. One that cannot be started
    /// is reported when it is used.
    pub fn warm_up(&self, n_processes: usize) {
        // Not in the background: on Windows, a process stays suspended forever if its parent exits while creating it.
        for _ in self.n_idle()..n_processes {
            let mut process = self.new_process(&Stop::default());
            if process.warm_up().is_ok() {
                self.release(process);
            }
        }
    }

    fn n_idle(&self) -> usize {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner).len()
    }

    fn release(&self, process: Subprocess) {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner).push(process);
    }

    fn new_process(&self, stop: &Stop) -> Subprocess {
        Subprocess::new(self.command.clone(), Arc::clone(stop.flag()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warming_up_again_starts_only_the_missing_processes() {
        let args = vec!["--version".to_owned()];
        let pool = SolverPool::new(WorkerCommand { program: env!("CARGO").into(), args });

        for (n_wanted, n_idle) in [(2, 2), (2, 2), (1, 2), (3, 3)] {
            pool.warm_up(n_wanted);
            assert_eq!(pool.n_idle(), n_idle);
        }
    }
}
