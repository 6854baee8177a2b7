//! The kernel's solver: Z3 in worker processes. Results are never read from the cache on disk.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use engine::stop::Stop;
use kernel::{Query, Solver};
use solver::backend::{Answer, Limits, SolverError};
use solver::script::Script;
use solver::worker::{Subprocess, WorkerCommand};

/// Worker processes, with the results of the queries that they have answered.
#[derive(Debug)]
pub struct Pool {
    workers: Vec<Mutex<Subprocess>>,
    limits: Limits,
    stop: Stop,
    results: Mutex<BTreeMap<[u8; 32], bool>>,
    error: Mutex<Option<SolverError>>,
}

impl Pool {
    /// Workers start on first use. After `stop` is set, no query is unsat.
    pub fn new(command: &WorkerCommand, n_workers: usize, limits: Limits, stop: &Stop) -> Self {
        let worker = |_| Mutex::new(Subprocess::new(command.clone(), Arc::clone(stop.flag())));
        let workers = (0..n_workers.max(1)).map(worker).collect();
        Self { workers, limits, stop: stop.clone(), results: Mutex::default(), error: Mutex::default() }
    }

    /// The first solver error, if there was one.
    pub fn take_error(&self) -> Option<SolverError> {
        lock(&self.error).take()
    }

    fn is_unsat(&self, worker: &mut Subprocess, query: &Query) -> bool {
        let Query { script, rlimit, mbqi, depth } = query;
        let key = *blake3::hash(format!("{rlimit} {mbqi} {depth:?} {script}").as_bytes()).as_bytes();
        if let Some(known) = lock(&self.results).get(&key) {
            return *known;
        }
        let script = Script { text: script.clone(), rlimit: *rlimit, mbqi: *mbqi, depth: *depth };
        let is_unsat = match worker.check_script(&script, self.limits) {
            Ok(check) => matches!(check.answer, Answer::Unsat { .. }),
            Err(error) => {
                lock(&self.error).get_or_insert(error);
                false
            }
        };
        lock(&self.results).insert(key, is_unsat);
        is_unsat
    }
}

impl Solver for Pool {
    fn are_unsat(&self, queries: &[Query]) -> Vec<bool> {
        let (next, answers) = (AtomicUsize::new(0), Mutex::new(vec![false; queries.len()]));
        std::thread::scope(|scope| {
            for worker in self.workers.iter().take(queries.len()) {
                scope.spawn(|| {
                    while !self.stop.is_set() {
                        let position = next.fetch_add(1, Ordering::Relaxed);
                        let Some(query) = queries.get(position) else { break };
                        let is_unsat = self.is_unsat(&mut lock(worker), query);
                        lock(&answers)[position] = is_unsat;
                    }
                });
            }
        });
        answers.into_inner().unwrap_or_else(PoisonError::into_inner)
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
