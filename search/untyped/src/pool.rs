//! The kernel's solver: Z3 in worker processes, within an optional budget.
//!
//! Invariant: the answers depend neither on the number of workers nor, unless those are free, on the results that were
//! known before. Each distinct query is charged once, in order, and those beyond the budget are not unsat.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use budget::stop::Stop;
use kernel::{Answer, Query, Solver};
use solver::backend::{self, Backend, Limits, SolverError};
use solver::canonical::solver_build;
use solver::script::Script;

/// The resource units that take as long as starting a query.
pub const QUERY_COST: u64 = 10_000;
/// The bytes of a query that take as long to encode and parse as one resource unit.
const BYTES_PER_UNIT: u64 = 2;
/// The resource units that take as long as a step of simplification.
const STEP_COST: u64 = 5;
/// How much slower than the machine for which work is counted another may be.
const SLOWDOWN: u64 = 4;

/// Worker processes, with the results of the queries that they have answered.
pub struct Pool {
    workers: Vec<Mutex<Box<dyn Backend + Send>>>,
    /// Part of the key of each result, so that those of another solver, as in a saved run, are not found.
    build: String,
    limits: Limits,
    stop: Stop,
    budget: u64,
    /// The results of an earlier run, by the hash of the query.
    cached: BTreeMap<String, QueryResult>,
    are_cached_results_free: bool,
    /// The results that were charged to the budget.
    results: Mutex<BTreeMap<String, QueryResult>>,
    spent: AtomicU64,
    /// The part of that which is not for queries.
    overhead: AtomicU64,
    error: Mutex<Option<SolverError>>,
}

#[derive(Clone, Debug)]
struct QueryResult {
    answer: Answer,
    /// In resource units, with the overhead of the query.
    cost: u64,
}

impl Pool {
    /// Without a worker, only the known results count. After `stop` is set, no query is unsat.
    pub fn new(
        workers: impl IntoIterator<Item = Box<dyn Backend + Send>>,
        limits: Limits,
        stop: &Stop,
    ) -> Self {
        Self {
            workers: workers.into_iter().map(Mutex::new).collect(),
            build: solver_build(),
            limits,
            stop: stop.clone(),
            budget: u64::MAX,
            cached: BTreeMap::new(),
            are_cached_results_free: false,
            results: Mutex::default(),
            spent: AtomicU64::new(0),
            overhead: AtomicU64::new(0),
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
            let [key, is_unsat, ref numbers @ ..] = line.split(' ').collect::<Vec<_>>()[..] else {
                return None;
            };
            let (cost, rlimit) =
                (numbers.first()?.parse().ok()?, numbers.get(1).unwrap_or(&"0").parse().ok()?);
            let core = numbers.iter().skip(2).map(|it| it.parse().ok()).collect::<Option<_>>()?;
            let answer = Answer { core: is_unsat.parse::<bool>().ok()?.then_some(core), rlimit };
            Some((key.to_owned(), QueryResult { answer, cost }))
        };
        Self { cached: exported.lines().filter_map(parse).collect(), ..self }
    }

    /// Charges nothing for the results that are reused, so that a later run gets further.
    #[must_use]
    pub fn with_free_results(mut self) -> Self {
        self.are_cached_results_free = true;
        self
    }

    /// Continues another pool, whose queries are not charged again.
    #[must_use]
    pub fn after(self, earlier: Self) -> Self {
        Self { cached: earlier.cached, results: earlier.results, ..self }
    }

    /// The results of this run, one on each line.
    pub fn export(&self) -> String {
        Self::to_text(lock(&self.results).iter())
    }

    /// The same with the earlier results that it has not needed, for a run that has not come to its end.
    pub fn export_with_unused(&self) -> String {
        let results = lock(&self.results);
        Self::to_text(results.iter().chain(self.cached.iter().filter(|(key, _)| !results.contains_key(*key))))
    }

    fn to_text<'r>(results: impl Iterator<Item = (&'r String, &'r QueryResult)>) -> String {
        let mut text = String::new();
        for (key, QueryResult { answer: Answer { core, rlimit }, cost }) in results {
            let _ = write!(text, "{key} {} {cost} {rlimit}", core.is_some());
            for number in core.iter().flatten() {
                let _ = write!(text, " {number}");
            }
            text.push('\n');
        }
        text
    }

    /// The cost of the queries so far.
    pub fn spent(&self) -> u64 {
        self.spent.load(Ordering::Relaxed)
    }

    /// The cost of the work other than queries, which a later search repeats.
    pub fn overhead(&self) -> u64 {
        self.overhead.load(Ordering::Relaxed)
    }

    fn add_overhead(&self, units: u64) {
        self.spent.fetch_add(units, Ordering::Relaxed);
        self.overhead.fetch_add(units, Ordering::Relaxed);
    }

    /// Charges other work to the budget.
    pub(crate) fn charge(&self, work: Duration) {
        let units = work.as_nanos() / budget::Work::ResourceUnit.times(1).as_nanos();
        self.add_overhead(u32::try_from(units).unwrap_or(u32::MAX).into());
    }

    /// The first solver error, if there was one.
    pub fn take_error(&self) -> Option<SolverError> {
        lock(&self.error).take()
    }

    fn cost_of(&self, key: &str, result: &QueryResult) -> u64 {
        if self.are_cached_results_free && self.cached.contains_key(key) { 0 } else { result.cost }
    }

    /// Solves queries in parallel, until the cost of those that have finished exceeds the budget.
    fn solve_all(&self, queries: &[(&String, &Query)]) -> BTreeMap<String, QueryResult> {
        let spent = AtomicU64::new(self.spent());
        let solved = budget::threads::map(self.workers.len().max(1), queries, |worker, (key, query)| {
            if self.stop.is_set() || spent.load(Ordering::Relaxed) >= self.budget {
                return None;
            }

            let cached = self.cached.get(*key).cloned();
            let result = cached.or_else(|| self.check(lock(self.workers.get(worker)?).as_mut(), query))?;
            spent.fetch_add(self.cost_of(key, &result), Ordering::Relaxed);
            Some(((*key).clone(), result))
        });
        solved.into_iter().flatten().collect()
    }

    fn check(&self, worker: &mut dyn Backend, query: &Query) -> Option<QueryResult> {
        let Query { ref script, rlimit, mbqi, is_guided, is_shallow, depth, n_assumptions } = *query;
        let overhead = QUERY_COST + script.len() as u64 / BYTES_PER_UNIT;
        let script =
            Script { text: script.clone(), rlimit, mbqi, is_guided, is_shallow, depth, n_assumptions };
        // A guided query has no matching loop, so it may have the time that its budget stands for, even on a slow machine.
        let extra = if is_guided {
            budget::Work::KernelUnit.times(SLOWDOWN * u64::from(rlimit))
        } else {
            Duration::ZERO
        };
        let limits = Limits { timeout: self.limits.timeout + extra, ..self.limits };
        match worker.check_script(&script, limits) {
            Ok(_) if self.stop.is_set() => None,
            Ok(check) => {
                // How far a query gets in its time depends on the machine, so it is charged for that time.
                let is_timed_out = check.answer == backend::Answer::Unknown(backend::UnknownReason::Timeout);
                let cost = if is_timed_out {
                    budget::Work::KernelUnit.units_in(limits.timeout)
                } else {
                    check.rlimit
                };
                let core: Option<Vec<usize>> = match check.answer {
                    backend::Answer::Unsat { core } => {
                        core.iter().map(|number| number.parse().ok()).collect()
                    }
                    backend::Answer::Sat(_) | backend::Answer::Unknown(_) => None,
                };
                tracing::debug!(is_unsat = core.is_some(), check.rlimit, overhead, ?check.time, "kernel query");
                Some(QueryResult { answer: Answer { core, rlimit: check.rlimit }, cost: cost + overhead })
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

    fn solve(&self, queries: &[Query]) -> Vec<Answer> {
        let key = |Query { script, rlimit, mbqi, is_guided, is_shallow, depth, .. }: &Query| {
            let method = match (is_guided, is_shallow) {
                (true, true) => "shallow".to_owned(),
                (true, false) => "guided".to_owned(),
                (false, _) => format!("{mbqi} {depth:?}"),
            };
            blake3::hash(format!("{} {rlimit} {method} {script}", self.build).as_bytes()).to_hex().to_string()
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
                self.spent.fetch_add(self.cost_of(key, result), Ordering::Relaxed);
                results.insert(key.clone(), result.clone());
            }
        }
        keys.iter().map(|key| results.get(key).map_or_default(|result| result.answer.clone())).collect()
    }

    fn count_steps(&self, n_steps: usize) {
        self.add_overhead(STEP_COST * n_steps as u64);
    }

    fn is_exhausted(&self) -> bool {
        self.stop.is_set() || self.spent() >= self.budget
    }
}

/// A query as a file for the `z3` program, with the options that it was solved with.
pub fn to_smtlib(query: &Query, limits: Limits) -> String {
    let Query { script, rlimit, mbqi, is_guided, depth: [eager, lazy], n_assumptions, .. } = query;
    let mut text = String::new();
    if *is_guided {
        text.push_str(
            "; paxprove has instantiated the quantifiers itself, so Z3 alone may need far longer.\n",
        );
    } else {
        let _ = writeln!(text, "(set-option :smt.mbqi {mbqi})\n(set-option :rlimit {rlimit})");
        let _ = writeln!(
            text,
            "(set-option :smt.qi.eager_threshold {eager})\n(set-option :smt.qi.lazy_threshold {lazy})"
        );
    }
    let _ = writeln!(text, "(set-option :auto_config false)\n(set-option :smt.case_split 3)");
    let _ = writeln!(text, "(set-option :smt.random_seed {})", limits.seed);

    let assumptions: Vec<String> = (0..*n_assumptions).map(|number| format!("h{number}")).collect();
    let declared = assumptions.into_iter().filter(|name| script.contains(&format!("(declare-const {name} ")));
    format!("{text}{script}(check-sat-assuming ({}))\n", Vec::from_iter(declared).join(" "))
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
