//! The kernel's solver: Z3 in worker processes, within an optional budget.
//!
//! Invariant: the answers depend neither on the number of workers nor on the results that were known before. Each
//! distinct query is charged once, in order, and those beyond the budget are not unsat.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use engine::stop::Stop;
use kernel::{Query, Solver};
use solver::backend::{Answer, Limits, SolverError};
use solver::script::Script;
use solver::worker::{Subprocess, WorkerCommand};

/// The resource units that take as long as starting a query.
pub const QUERY_COST: u64 = 10_000;
/// The bytes of a query that take as long to encode and parse as one resource unit.
const BYTES_PER_UNIT: u64 = 2;

/// Worker processes, with the results of the queries that they have answered.
#[derive(Debug)]
pub struct Pool {
    workers: Vec<Mutex<Subprocess>>,
    limits: Limits,
    stop: Stop,
    budget: u64,
    /// The results of an earlier run, by the hash of the query.
    cached: BTreeMap<String, QueryResult>,
    /// The results that were charged to the budget.
    results: Mutex<BTreeMap<String, QueryResult>>,
    spent: AtomicU64,
    error: Mutex<Option<SolverError>>,
}

#[derive(Clone, Copy, Debug)]
struct QueryResult {
    is_unsat: bool,
    /// In resource units.
    cost: u64,
}

impl Pool {
    /// Workers start on first use. After `stop` is set, no query is unsat.
    pub fn new(command: &WorkerCommand, n_workers: usize, limits: Limits, stop: &Stop) -> Self {
        let worker = |_| Mutex::new(Subprocess::new(command.clone(), Arc::clone(stop.flag())));
        Self {
            workers: (0..n_workers.max(1)).map(worker).collect(),
            limits,
            stop: stop.clone(),
            budget: u64::MAX,
            cached: BTreeMap::new(),
            results: Mutex::default(),
            spent: AtomicU64::new(0),
            error: Mutex::default(),
        }
    }

    /// Limits the total cost of the queries, in resource units.
    #[must_use]
    pub fn with_budget(self, budget: u64) -> Self {
        Self { budget, ..self }
    }

    /// Reuses the results that [`Self::export`] has returned.
    #[must_use]
    pub fn with_results(self, exported: &str) -> Self {
        let parse = |line: &str| {
            let [key, answer, cost] = line.split(' ').collect::<Vec<_>>()[..] else { return None };
            Some((key.to_owned(), QueryResult { is_unsat: answer.parse().ok()?, cost: cost.parse().ok()? }))
        };
        Self { cached: exported.lines().filter_map(parse).collect(), ..self }
    }

    /// The results of this run, one on each line.
    pub fn export(&self) -> String {
        let mut text = String::new();
        for (key, QueryResult { is_unsat, cost }) in lock(&self.results).iter() {
            let _ = writeln!(text, "{key} {is_unsat} {cost}");
        }
        text
    }

    /// The cost of the queries so far.
    pub fn spent(&self) -> u64 {
        self.spent.load(Ordering::Relaxed)
    }

    /// The first solver error, if there was one.
    pub fn take_error(&self) -> Option<SolverError> {
        lock(&self.error).take()
    }

    /// Solves queries in parallel, until the cost of those that have finished exceeds the budget.
    fn solve_all(&self, queries: &[(&String, &Query)]) -> BTreeMap<String, QueryResult> {
        let spent = AtomicU64::new(self.spent());
        let solved = budget::threads::map(self.workers.len(), queries, |worker, (key, query)| {
            if self.stop.is_set() || spent.load(Ordering::Relaxed) >= self.budget {
                return None;
            }

            let cached = self.cached.get(*key).copied();
            let result = cached.or_else(|| self.solve(&mut lock(&self.workers[worker]), query))?;
            spent.fetch_add(result.cost, Ordering::Relaxed);
            Some(((*key).clone(), result))
        });
        solved.into_iter().flatten().collect()
    }

    fn solve(&self, worker: &mut Subprocess, query: &Query) -> Option<QueryResult> {
        let Query { script, rlimit, mbqi, depth } = query;
        let overhead = QUERY_COST + script.len() as u64 / BYTES_PER_UNIT;
        let script = Script { text: script.clone(), rlimit: *rlimit, mbqi: *mbqi, depth: *depth };
        match worker.check_script(&script, self.limits) {
            Ok(_) if self.stop.is_set() => None,
            Ok(check) => {
                let is_unsat = matches!(check.answer, Answer::Unsat { .. });
                tracing::debug!(is_unsat, check.rlimit, overhead, ?check.time, "kernel query");
                Some(QueryResult { is_unsat, cost: check.rlimit + overhead })
            }
            Err(error) => {
                lock(&self.error).get_or_insert(error);
                None
            }
        }
    }
}

impl Solver for Pool {
    fn stack_bytes(&self) -> usize {
        *budget::threads::STACK_BYTES
    }

    fn are_unsat(&self, queries: &[Query]) -> Vec<bool> {
        let key = |Query { script, rlimit, mbqi, depth }: &Query| {
            blake3::hash(format!("{rlimit} {mbqi} {depth:?} {script}").as_bytes()).to_hex().to_string()
        };
        let keys: Vec<String> = queries.iter().map(key).collect();
        let mut new: Vec<(&String, &Query)> = Vec::new();
        for (key, query) in keys.iter().zip(queries) {
            if !lock(&self.results).contains_key(key) && new.iter().all(|(known, _)| *known != key) {
                new.push((key, query));
            }
        }

        let solved = self.solve_all(&new);
        let mut results = lock(&self.results);
        for (key, _) in new {
            if let Some(result) = solved.get(key).filter(|_| self.spent() < self.budget) {
                self.spent.fetch_add(result.cost, Ordering::Relaxed);
                results.insert(key.clone(), *result);
            }
        }
        keys.iter().map(|key| results.get(key).is_some_and(|result| result.is_unsat)).collect()
    }

    fn is_exhausted(&self) -> bool {
        self.stop.is_set() || self.spent() >= self.budget
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
