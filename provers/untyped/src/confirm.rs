//! Has the kernel check the proofs that some outlines describe, by searching for their certificate (the crate `confirm`).

use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::Duration;

use anyhow::{Context, Result, anyhow};
use budget::Work;
use budget::clock::Stopwatch;
use budget::stop::{Reason, Stop};
use cache::Cache;
use confirm::outline::Outline;
use kernel::Solver as _;
use kernel::certificate::Certificate;
use kernel::check::Report;
use resources::Resources;
use untyped::pool::Pool;
use verdict::confirmation::{Confirmation, TheoremConfirmation};

/// The watchdog allows this multiple of the work, since building terms is not counted.
const WATCHDOG_FACTOR: u32 = 4;

/// The time for the steps that remain when the search has been canceled.
const TIME_TO_FINISH: Duration = Duration::from_secs(1);
/// How often the limit is compared with the clock.
const TICK: Duration = Duration::from_millis(20);

/// Why a theorem is not confirmed.
pub const STOPPED: &str = "the kernel was stopped";
const OUT_OF_BUDGET: &str = "the kernel's default budget is used up; `--kernel` has no limit";
const NOT_CACHED: &str = "the cache lacks the kernel's results";

/// The certificate that a search has found, with the kernel's result; or why there is none.
pub type Certified = Result<(Certificate, Confirmation), String>;

/// Searches for a certificate, within a `budget` of resource units if there is one. The cache has the results of the last
/// queries under the name `entry`. An error means that the solver or the kernel has failed.
pub fn certify(
    source: kernel::Source,
    outlines: Vec<Outline>,
    budget: Option<u64>,
    entry: &str,
    resources: Resources<'_>,
) -> Result<Certified> {
    let cache = resources.cache;
    let is_enforced = cache.is_some_and(Cache::is_enforced);
    let stop = Stop::default();
    let own = Resources { stop: &stop, ..resources };
    let pool = Pool::new(own.workers().take_while(|_| !is_enforced), resources.limits, &stop)
        .with_budget(budget.unwrap_or(u64::MAX))
        .with_results(&cache.and_then(|it| it.kernel_results(entry)).unwrap_or_default());
    let pool = Arc::new(pool);

    // The kernel cannot be interrupted while it builds terms, so its thread is left behind if necessary.
    let (sender, receiver) = mpsc::channel();
    let solver = Arc::clone(&pool);
    let search = move || drop(sender.send(confirm::search::search(&source, &outlines, &*solver)));
    budget::threads::builder().spawn(search).context("cannot start a thread")?;

    let mut found = wait(&receiver, resources.stop, budget.map(watchdog_time))?;
    let obstacle = match &found {
        None if resources.stop.is_set() => Some(STOPPED),
        None => Some(OUT_OF_BUDGET),
        Some(_) if is_enforced => Some(NOT_CACHED),
        Some(_) => pool.is_exhausted().then_some(OUT_OF_BUDGET),
    };
    stop.set(Reason::Time);
    if found.is_none() {
        // Without a solver, the search soon ends with what it has confirmed.
        found = wait(&receiver, &Stop::default(), Some(TIME_TO_FINISH))?;
    }
    tracing::debug!(budget, spent = pool.spent(), "kernel finished");

    if let Some(cache) = cache.filter(|_| !is_enforced) {
        cache.store_report(entry, &pool.export());
    }
    let (certificate, report) = match found {
        Some(Ok(found)) => found,
        Some(Err(error)) => return Ok(Err(error.message)),
        None => return Ok(Err(obstacle.unwrap_or(STOPPED).to_owned())),
    };
    let mut confirmation = confirmation(report, &pool)?;
    for (theorem, obstacle) in confirmation.theorems.iter_mut().filter_map(|it| Some((it, obstacle?))) {
        theorem.outcome = theorem.outcome.clone().map_err(|_| obstacle.to_owned());
    }

    Ok(Ok((certificate, confirmation)))
}

/// The kernel's report as a confirmation. An error means that a query could not be passed to the solver.
pub fn confirmation(report: Report, pool: &Pool) -> Result<Confirmation> {
    if let Some(error) = pool.take_error() {
        return Err(error).context("the kernel cannot query the solver");
    }
    Ok(Confirmation {
        theorems: report
            .theorems
            .into_iter()
            .map(|it| TheoremConfirmation::new(&it.name, it.outcome))
            .collect(),
        assumptions: report.assumptions,
        n_goals: report.n_goals,
        is_required: true,
    })
}

/// Waits for a result, unless `stop` is set or the processor time is over.
fn wait<T>(receiver: &Receiver<T>, stop: &Stop, allowed: Option<Duration>) -> Result<Option<T>> {
    let stopwatch = Stopwatch::start();
    while !stop.is_set() && allowed.is_none_or(|allowed| stopwatch.elapsed() < allowed) {
        match receiver.recv_timeout(TICK) {
            Ok(result) => return Ok(Some(result)),
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => return Err(anyhow!("the kernel has crashed")),
        }
    }
    Ok(None)
}

/// The processor time after which a run with this budget is canceled, for the work that the budget does not count.
fn watchdog_time(budget: u64) -> Duration {
    Work::KernelUnit.times(budget).saturating_mul(WATCHDOG_FACTOR)
}
