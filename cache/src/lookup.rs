//! Resolves a batch of solver jobs: from the cache first, then with the solver.
//!
//! Invariant: results are returned in job order. If a cache hit is solved again as a check, the cached result
//! is the one returned.
//!
//! A *job* is a verification condition with its solver settings.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;

use solver::backend::SolverError;
use solver::canonical::Key;
use solver::discharge::{Discharged, Job, Outcome};

use crate::entry::Entry;
use crate::spot_check::Origin;
use crate::{Cache, CacheHit, Mode, locked};

/// The result of a job.
#[derive(Clone, Debug, PartialEq)]
pub struct JobResult {
    /// The result, or `None` if the run was interrupted first.
    pub discharged: Option<Discharged>,
    /// Whether it came from the cache.
    pub is_cached: bool,
}

/// Solves some jobs. One that is interrupted has no result.
pub type Solve<'a> = dyn Fn(&[&Job]) -> Vec<Option<Discharged>> + 'a;

/// The solver behind a cache.
pub struct Solver<'a> {
    /// Its seed, which is a part of each key.
    pub seed: u32,
    /// The number of its workers.
    pub n_workers: usize,
    /// Solves the jobs that the cache lacks.
    pub solve: &'a Solve<'a>,
    /// Receives the result of each other job, and whether the cache has it.
    pub on_known: &'a dyn Fn(&Job, &Discharged, bool),
}

/// Resolves the jobs of the named module, in order, from the cache or the solver. `is_failure_final` decides,
/// by index, whether a job is expected to fail, so that its failure may be shared with others.
pub fn resolve_jobs(
    cache: Option<&Cache>,
    module: &str,
    jobs: &mut [Job],
    is_failure_final: &(dyn Fn(usize) -> bool + Sync),
    solver: &Solver<'_>,
) -> Vec<JobResult> {
    let Some(cache) = cache else {
        return solve_jobs(jobs, (0..jobs.len()).collect(), solver)
            .into_iter()
            .map(uncached_result)
            .collect();
    };
    let mut known = look_up_all(cache, jobs, solver);
    if cache.mode == Mode::Enforce {
        return resolve_from_cache_only(cache, jobs, known, solver);
    }
    cache.look_up_shared(jobs, is_failure_final, &mut known);
    let to_verify = cache.hits_to_verify(&known);
    add_hints(cache, module, jobs, &known);
    for (position, (job, (_, known))) in jobs.iter().zip(&known).enumerate() {
        if let Some(known) = known.as_ref().filter(|_| !to_verify.contains(&position)) {
            (solver.on_known)(job, &known.discharged, true);
        }
    }
    let is_wanted = |position: &usize| known[*position].1.is_none() || to_verify.contains(position);
    let wanted: Vec<usize> = (0..jobs.len()).filter(is_wanted).collect();
    let mut answers: BTreeMap<usize, Option<Discharged>> =
        wanted.iter().copied().zip(solve_jobs(jobs, wanted.clone(), solver)).collect();
    let keys: Vec<Key> = known.iter().map(|(key, _)| *key).collect();
    let mut all = Vec::with_capacity(jobs.len());
    for (position, (key, known)) in known.into_iter().enumerate() {
        let solver_result = answers.remove(&position).flatten();
        if let (Some(known), Some(again)) = (&known, &solver_result) {
            cache.compare(&jobs[position], key, known, again);
        }
        all.push(match known {
            Some(CacheHit { discharged, origin }) => {
                (JobResult { discharged: Some(discharged), is_cached: true }, origin)
            }
            None => (uncached_result(solver_result), Origin::Local),
        });
    }
    record_results(cache, module, jobs, &keys, &all, is_failure_final);
    all.into_iter().map(|(answered, _)| answered).collect()
}

/// Counts, records and caches results.
fn record_results(
    cache: &Cache,
    module: &str,
    jobs: &[Job],
    keys: &[Key],
    all: &[(JobResult, Origin)],
    is_failure_final: &(dyn Fn(usize) -> bool + Sync),
) {
    let mut new = Vec::new();
    for (position, (answered, origin)) in all.iter().enumerate() {
        let count = if answered.is_cached { &cache.n_hits } else { &cache.n_solved };
        count.fetch_add(1, Ordering::Relaxed);
        let Some(discharged) = &answered.discharged else { continue };
        let job = &jobs[position];
        let entry =
            Entry { is_shared: *origin != Origin::Local, ..Entry::new(keys[position], &job.vc, discharged) };
        if let Some(record) = &cache.record {
            locked(record).insert(entry.key, entry.clone());
        }
        if answered.is_cached || !cache.writes() || cache.is_shared_distrusted() || discharged.is_cut_short()
        {
            continue;
        }
        if let Some(entry) = entry.into_cacheable(is_failure_final(position)) {
            let name = hint_name(module, &job.id);
            let hint = match &discharged.outcome {
                Outcome::Proved { core } => Some((name.as_str(), core.as_slice())),
                Outcome::NotProved(_) => None,
            };
            cache.store(&entry, hint);
            if entry.is_proved() || is_failure_final(position) {
                new.push(entry);
            }
        }
    }
    cache.upload(&new);
}

/// The name under which an obligation's unsat core is stored as a hint.
fn hint_name(module: &str, id: &str) -> String {
    format!("{module} {id}")
}

/// Attaches previous unsat cores as hints to the jobs that missed the cache.
fn add_hints(cache: &Cache, module: &str, jobs: &mut [Job], known: &[(Key, Option<CacheHit>)]) {
    if cache.has_hints && cache.reads() {
        for (job, _) in jobs.iter_mut().zip(known).filter(|(_, (_, known))| known.is_none()) {
            job.hint = cache.folder.hint(&hint_name(module, &job.id));
        }
    }
}

fn uncached_result(discharged: Option<Discharged>) -> JobResult {
    JobResult { discharged, is_cached: false }
}

/// Computes the jobs' keys and looks them up locally, with one thread per solver worker.
fn look_up_all(cache: &Cache, jobs: &[Job], solver: &Solver<'_>) -> Vec<(Key, Option<CacheHit>)> {
    let seed = solver.seed;
    let recall = |job: &Job| {
        let key = job.key(seed);
        (key, cache.look_up(key, job))
    };
    budget::threads::map(solver.n_workers, jobs, |_, job| recall(job))
}

/// Solves the jobs at the given indices.
fn solve_jobs(jobs: &[Job], positions: Vec<usize>, solver: &Solver<'_>) -> Vec<Option<Discharged>> {
    let wanted: Vec<&Job> = positions.into_iter().map(|position| &jobs[position]).collect();
    (solver.solve)(&wanted)
}

/// Resolves jobs from the cache alone: a miss is a failure.
fn resolve_from_cache_only(
    cache: &Cache,
    jobs: &[Job],
    known: Vec<(Key, Option<CacheHit>)>,
    solver: &Solver<'_>,
) -> Vec<JobResult> {
    let answer = |(job, (_, known)): (&Job, (Key, Option<CacheHit>))| {
        let is_cached = known.is_some();
        let discharged = known.map_or_else(|| Discharged::failed(SolverError::NotKept), |it| it.discharged);
        (solver.on_known)(job, &discharged, is_cached);
        if is_cached { &cache.n_hits } else { &cache.n_missing }.fetch_add(1, Ordering::Relaxed);
        JobResult { discharged: Some(discharged), is_cached }
    };
    jobs.iter().zip(known).map(answer).collect()
}
