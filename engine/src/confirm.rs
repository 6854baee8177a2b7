//! Has the kernel check the proofs of a run: without limits for `--kernel`, and otherwise within a budget and with the
//! cache. [`verdict::gate`] then decides which proofs count.

mod budget;
mod known;
pub mod outline;
pub mod tactics;
pub mod type_invariants;

use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::Duration;

use ::budget::clock::Stopwatch;
use ::budget::stop::{Reason, Stop};
use ::confirm::outline::Outline;
use anyhow::{Context, Result, anyhow};
use kernel::Solver as _;
use kernel::certificate::Certificate;
use kernel::check::Report;
use untyped::pool::Pool;
use vcgen::obligation::TheoremPlan;
use verdict::confirmation::{Confirmation, TheoremConfirmation};
use verdict::gate::{Demand, NOT_ATTEMPTED};
use verdict::theorem::TheoremStatus;

use self::budget::{default_budget, watchdog_time};
use crate::attempt::Solving;
use crate::cache::Cache;
use crate::driver::families::WiderProof;
use crate::driver::{Proof, Run};
use crate::identity::STAGES;
use crate::load::is_standard_file;
use crate::saved::hash_sources;

/// The time for the steps that remain when the search has been canceled.
const TIME_TO_FINISH: Duration = Duration::from_secs(1);
/// How often the limit is compared with the clock.
const TICK: Duration = Duration::from_millis(20);

const STOPPED: &str = "the kernel was stopped";
const OUT_OF_BUDGET: &str = "the kernel's default budget is used up; `--kernel` has no limit";
const NOT_CACHED: &str = "the cache lacks the kernel's results";

/// Confirms each proved theorem for its own family, and records the result in the run. The shards of a proof are left
/// to `merge`, since the kernel checks only whole theorems.
pub fn confirm(run: &mut Run, demand: Demand, solving: &Solving<'_>) -> Result<()> {
    let is_shard = run.proof.as_ref().is_some_and(|it| it.verdicts.is_sharded && it.verdicts.is_partial);
    if demand == Demand::Waived || is_shard {
        return Ok(());
    }
    let kernel = KernelRun { solving, is_required: demand == Demand::Strict };
    let certificate = kernel.confirm_family(run)?;
    let Some(Proof { kernel: Some(own), wider, certificates, .. }) = &mut run.proof else { return Ok(()) };
    certificates.extend(certificate);

    for WiderProof { theorems, only_here, run } in wider.iter_mut() {
        certificates.extend(kernel.confirm_family(run)?);
        let of_wider = run.proof.as_ref().and_then(|it| it.kernel.clone()).unwrap_or_default();
        // A wider proof that is not confirmed is not claimed, if the theorem has another.
        theorems.retain(|name| only_here.contains(name) || of_wider.confirms(name));
        for theorem in own.theorems.iter_mut().filter(|it| theorems.contains(&it.name)) {
            let worst = of_wider.named(&theorem.name).max_by_key(|it| it.outcome.is_err());
            let outcome = worst.map_or_else(|| Err(NOT_ATTEMPTED.to_owned()), |it| it.outcome.clone());
            *theorem = TheoremConfirmation::new(&theorem.name, outcome);
        }
    }
    wider.retain(|it| !it.theorems.is_empty());
    Ok(())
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

/// How the kernel is run.
struct KernelRun<'a> {
    solving: &'a Solving<'a>,
    /// Whether it checks a whole certificate, without a budget or a cache.
    is_required: bool,
}

/// The certificate that a search has found, with the kernel's result; or why there is none.
type Searched = Result<(Option<Certificate>, Confirmation), String>;

impl KernelRun<'_> {
    /// Confirms the proved theorems of one family. Unless confirmation is required, an error only leaves them unconfirmed.
    fn confirm_family(&self, run: &mut Run) -> Result<Option<Certificate>> {
        let proved = proved_theorems(run);
        if run.proof.is_none() || (proved.is_empty() && !self.is_required) {
            return Ok(None);
        }
        let unconfirmed = |reason: &str| {
            let theorems =
                proved.iter().map(|plan| TheoremConfirmation::new(&plan.name, Err(reason.to_owned())));
            Confirmation { theorems: theorems.collect(), ..Confirmation::default() }
        };

        // Unless a certificate is required, a proof that the kernel has found needs no second look.
        let (mut certificate, mut confirmation) = (None, unconfirmed(NOT_ATTEMPTED));
        known::add_known_proofs(run, &mut confirmation, true);
        if self.is_required || !confirmation.unconfirmed().is_empty() {
            (certificate, confirmation) = match self.search(run) {
                Ok(Ok(found)) => found,
                Ok(Err(reason)) => (None, unconfirmed(&reason)),
                Err(error) if self.is_required => return Err(error),
                Err(error) => (None, unconfirmed(&format!("{error:#}"))),
            };
            // The kernel's report leaves out the theorems of extended modules that it has not attempted.
            for (position, plan) in proved.iter().enumerate() {
                if confirmation.named(&plan.name).count()
                    <= proved[..position].iter().filter(|it| it.name == plan.name).count()
                {
                    confirmation
                        .theorems
                        .push(TheoremConfirmation::new(&plan.name, Err(NOT_ATTEMPTED.to_owned())));
                }
            }
            known::add_known_proofs(run, &mut confirmation, !self.is_required);
            if !self.is_required {
                known::add_corollaries(run, &mut confirmation);
            }
        }

        let plans = run.front.decomposition.as_ref().map_or(&[][..], |it| &it.tree.theorems);
        confirmation.theorems.retain(|it| self.is_required || proved.iter().any(|plan| plan.name == it.name));
        confirmation.theorems.sort_by_key(|it| plans.iter().position(|plan| plan.name == it.name));
        confirmation.is_required = self.is_required;
        self.search_only_model(run, &mut confirmation);
        if let Some(proof) = &mut run.proof {
            proof.kernel = Some(confirmation);
        }
        Ok(certificate)
    }

    /// Marks the unconfirmed properties that a complete search of a model without parameters shows.
    fn search_only_model(&self, run: &Run, confirmation: &mut Confirmation) {
        let Some(model) = run.front.model.as_ref().filter(|_| !self.is_required) else { return };
        let work = crate::search::unit(self.solving);
        let names: Vec<String> = confirmation.theorems.iter().map(|it| it.name.clone()).collect();
        for theorem in confirmation.theorems.iter_mut().filter(|it| it.outcome.is_err()) {
            // A theorem of the module may have the name of a property.
            theorem.is_searched = names.iter().filter(|it| **it == theorem.name).count() == 1
                && model.is_settled_by_search(&theorem.name, work, self.solving);
        }
    }

    /// Searches for a certificate.
    fn search(&self, run: &Run) -> Result<Searched> {
        let solving = self.solving;
        let cache = solving.cache.filter(|_| !self.is_required);
        let (entry, confirmed_entry) = (cache_entry(run), confirmed_entry(run));
        if let Some(confirmed) =
            cache.and_then(|it| serde_json::from_str(&it.kernel_results(&confirmed_entry)?).ok())
        {
            return Ok(Ok((None, confirmed)));
        }
        if solving.stop.is_set() {
            return Ok(Err(STOPPED.to_owned()));
        }

        let is_enforced = cache.is_some_and(Cache::is_enforced);
        let budget = (!self.is_required).then(|| default_budget(run, solving));
        let stop = Stop::default();
        let n_workers = if is_enforced { 0 } else { solving.n_workers.max(1) };
        let pool =
            Pool::new((0..n_workers).map(|it| solving.backends.backend(it, &stop)), solving.limits, &stop)
                .with_budget(budget.unwrap_or(u64::MAX))
                .with_results(&cache.and_then(|it| it.kernel_results(&entry)).unwrap_or_default());
        let pool = Arc::new(pool);

        let receiver = self.start(run, &pool)?;
        let mut found = wait(&receiver, solving.stop, budget.map(watchdog_time))?;
        let obstacle = match &found {
            None if solving.stop.is_set() => Some(STOPPED),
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
            cache.store_report(&entry, &pool.export());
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

        // Another run may find another proof of the same theorems, so only a success is kept.
        let is_confirmed = |plan: &&TheoremPlan| confirmation.confirms(&plan.name) || plan.is_untyped();
        if let Some(cache) = cache.filter(|_| !is_enforced && proved_theorems(run).iter().all(is_confirmed)) {
            cache.store_report(&confirmed_entry, &serde_json::to_string(&confirmation)?);
        }
        Ok(Ok((Some(certificate), confirmation)))
    }

    /// Starts the search on a thread of its own. The kernel cannot be interrupted while it builds terms, so that thread
    /// is left behind if necessary.
    fn start(&self, run: &Run, pool: &Arc<Pool>) -> Result<Receiver<::confirm::search::Found>> {
        let quiet =
            Solving { on_event: &crate::event::unwatched, on_counterexample: &|_| {}, ..*self.solving };
        let mut outlines = outline::outlines(run, &quiet)?;
        let mut source = crate::kernel_source::source(&run.front);
        if !self.is_required {
            // `confirm` checks the written proofs of the root module only, so a saved certificate must do without these.
            source.proved.extend(outlines.iter().map(|it| (it.module.clone(), it.written.clone())));
            outlines.iter_mut().for_each(Outline::retain_sorted_proofs);
            outlines.last_mut().into_iter().for_each(Outline::retain_used_library);
        }

        let solver = Arc::clone(pool);
        let (sender, receiver) = mpsc::channel();
        let search = move || drop(sender.send(::confirm::search::search(&source, &outlines, &*solver)));
        ::budget::threads::builder().spawn(search).context("cannot start a thread")?;
        Ok(receiver)
    }
}

/// The proved theorems of the user's modules. One of the library counts only through those that need it.
fn proved_theorems(run: &Run) -> Vec<&TheoremPlan> {
    let plans = run.front.decomposition.iter().flat_map(|it| &it.tree.theorems);
    let theorems = plans.zip(run.proof.iter().flat_map(|it| &it.verdicts.theorems));
    let proved =
        theorems.filter(|(_, verdict)| verdict.status == TheoremStatus::Proved).map(|(plan, _)| plan);
    proved.filter(|plan| plan.root || !is_standard_file(&run.front.library, plan.span.file)).collect()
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

/// The name under which the cache has the results of the kernel's last queries for a module.
fn cache_entry(run: &Run) -> String {
    format!("kernel {} {}", crate::identity::z3_version(), run.front.identity(false))
}

/// The name under which the cache has the kernel's result for exactly these sources, theorems and assumptions.
fn confirmed_entry(run: &Run) -> String {
    let decomposition = run.front.decomposition.iter();
    let theorems = decomposition
        .clone()
        .flat_map(|it| &it.tree.theorems)
        .zip(run.proof.iter().flat_map(|it| &it.verdicts.theorems));
    let proved: Vec<&str> =
        theorems.filter(|(_, it)| it.status == TheoremStatus::Proved).map(|(it, _)| &*it.name).collect();
    let assumed: Vec<_> = decomposition.flat_map(|it| &it.program.module.implicit_assumptions).collect();
    let family = run.front.model.as_ref().map(|model| (&model.family().dropped, &model.family().kept));

    let claims = format!("{:?}", (hash_sources(&run.front.sources), proved, assumed, family));
    format!("confirmed {} {STAGES} {claims}", cache_entry(run))
}
