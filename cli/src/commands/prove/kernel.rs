//! Runs the kernel on the result of a proof: without limits for `--kernel`, and otherwise within a budget and with
//! the cache.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use ::kernel::Solver as _;
use ::kernel::certificate::Certificate;
use anyhow::{Context, Result, anyhow, bail};
use budget::clock::Stopwatch;
use confirm::budget::{default_budget, watchdog_time};
use confirm::outline::{Outline, outlines};
use engine::confirmation::{Confirmation, TheoremConfirmation};
use engine::driver::families::WiderProof;
use engine::driver::{Proof, Run};
use engine::event::unwatched;
use engine::identity::STAGES;
use engine::options::Options;
use engine::saved::hash_sources;
use engine::session::Session;
use engine::stop::{Reason, Stop};
use engine::verdict::TheoremStatus;

use crate::args::Prove;
use crate::commands::confirm::{confirmation, pool};

/// The time for the steps that remain when the watchdog has canceled the search.
const TIME_TO_FINISH: Duration = Duration::from_secs(1);
/// How often the limit is compared with the clock.
const TICK: Duration = Duration::from_millis(20);

const STOPPED: &str = "the kernel was stopped";
const NOT_ATTEMPTED: &str = "the kernel has not attempted it";
const OUT_OF_BUDGET: &str = "the kernel's default budget is used up; `--kernel` has no limit";

/// How the kernel is run.
pub(in crate::commands) struct KernelRun<'a> {
    session: &'a Session,
    options: &'a Options,
    stop: &'a Stop,
    /// Whether all theorems must be confirmed.
    is_required: bool,
    /// Whether the processor time is limited too, beside the budget.
    has_watchdog: bool,
}

impl<'a> KernelRun<'a> {
    /// The run within the default budget and without a watchdog, whose result is the same on every machine.
    pub(in crate::commands) fn reproducible(
        session: &'a Session,
        options: &'a Options,
        stop: &'a Stop,
    ) -> Self {
        Self { session, options, stop, is_required: false, has_watchdog: false }
    }

    /// The run that a command asks for, if any. The kernel checks only whole theorems.
    pub(super) fn wanted(
        args: &Prove,
        session: &'a Session,
        options: &'a Options,
        stop: &'a Stop,
    ) -> Option<Self> {
        let is_whole = args.solving.only.is_empty() && args.shard.is_none();
        let may_solve = !session.cache().is_some_and(engine::cache::Cache::is_enforced);
        let is_required = args.kernel.is_required();

        let is_wanted = is_required || (is_whole && may_solve && !args.kernel.no_kernel);
        is_wanted.then_some(Self { session, options, stop, is_required, has_watchdog: true })
    }

    /// Confirms each theorem for its own family, and returns the certificates, that of the reported family first.
    pub(in crate::commands) fn confirm(&self, run: &mut Run) -> Result<Vec<Certificate>> {
        let mut certificates = Vec::from_iter(self.confirm_family(run)?);
        let Some(Proof { kernel: Some(own), wider, .. }) = &mut run.proof else { return Ok(certificates) };

        for WiderProof { theorems, run, .. } in wider {
            certificates.extend(self.confirm_family(run)?);
            for theorem in own.theorems.iter_mut().filter(|it| theorems.contains(&it.name)) {
                let same = report::kernel::of(run)
                    .and_then(|all| all.theorems.iter().find(|it| it.name == theorem.name));
                theorem.outcome = same.map_or_else(|| Err(STOPPED.to_owned()), |it| it.outcome.clone());
            }
        }
        Ok(certificates)
    }

    /// Confirms the proved theorems of a run, records the result in the run, and returns the certificate. Unless
    /// confirmation is required, a failure only leaves theorems unconfirmed.
    fn confirm_family(&self, run: &mut Run) -> Result<Option<Certificate>> {
        let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
            return Ok(None);
        };
        let theorems = || decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
        let proved = theorems().filter(|(_, verdict)| verdict.status == TheoremStatus::Proved);
        let proved: Vec<_> = proved.map(|(plan, _)| plan).collect();
        if !self.is_required && (proved.is_empty() || self.stop.is_set()) {
            return Ok(None);
        }

        let is_standard = |file| engine::load::is_standard_file(&run.front.library, file);
        let own: Vec<_> = proved.iter().filter(|plan| plan.root || !is_standard(plan.span.file)).collect();
        let unconfirmed = |reason: String| {
            let theorems = theorems().filter(|(plan, _)| plan.root).map(|(plan, _)| TheoremConfirmation {
                name: plan.name.clone(),
                proved_at: None,
                outcome: Err(reason.clone()),
            });
            (None, Confirmation { theorems: theorems.collect(), ..Confirmation::default() })
        };
        // Unless a certificate is required, a proof that the kernel has found needs no second look.
        let found = if self.is_required { BTreeMap::new() } else { run.confirmed_by_construction() };
        let by_steps: Vec<String> =
            run.front.confirmed_by_steps().into_iter().map(|(name, _)| name).collect();
        let is_complete = !self.is_required
            && !own.is_empty()
            && own.iter().all(|plan| found.contains_key(&plan.name) || by_steps.contains(&plan.name));
        let searched = if is_complete { Ok(Ok((None, Confirmation::default()))) } else { self.search(run) };
        let (certificate, mut confirmation) = match searched {
            Ok(Ok(found)) => found,
            Ok(Err(reason)) => unconfirmed(reason),
            Err(error) if self.is_required => return Err(error),
            Err(error) => unconfirmed(format!("{error:#}")),
        };

        // The kernel's report leaves out the theorems of extended modules that it has not attempted.
        for plan in &own {
            if confirmation.theorems.iter().all(|it| it.name != plan.name) {
                let outcome = Err(NOT_ATTEMPTED.to_owned());
                confirmation.theorems.push(TheoremConfirmation {
                    name: plan.name.clone(),
                    proved_at: None,
                    outcome,
                });
            }
        }
        for (name, proof) in found {
            confirmation.add_untyped(name, proof, run);
        }
        for plan in own.iter().filter(|plan| by_steps.contains(&plan.name)) {
            confirmation.add(&plan.name);
            confirmation.n_goals += run
                .front
                .checked_leaves()
                .iter()
                .filter(|it| it.theorem == plan.name && it.answer.holds())
                .count();
        }
        // A theorem of the library counts only through the user's theorems that need it.
        let is_own = |name: &str| {
            theorems().all(|(plan, _)| plan.name != name || plan.root || !is_standard(plan.span.file))
        };
        confirmation.theorems.retain(|theorem| is_own(&theorem.name));
        confirmation.theorems.sort_by_key(|it| theorems().position(|(plan, _)| plan.name == it.name));
        confirmation.is_required = self.is_required;
        for theorem in &mut confirmation.theorems {
            theorem.proved_at = proved.iter().find(|plan| plan.name == theorem.name).map(|plan| plan.span);
        }
        confirmation.theorems.retain(|theorem| self.is_required || theorem.proved_at.is_some());
        if let Some(proof) = &mut run.proof {
            proof.kernel = Some(confirmation);
        }
        Ok(certificate)
    }

    /// Searches for a certificate. The inner error says why there is none.
    fn search(&self, run: &Run) -> Result<Result<(Option<Certificate>, Confirmation), String>> {
        let budget = (!self.is_required).then(|| default_budget(run));
        let cache = self.session.cache().filter(|_| !self.is_required);
        let (entry, confirmed_entry) = (cache_entry(run), confirmed_entry(run));
        if let Some(confirmed) = cache.and_then(|it| serde_json::from_str(&it.report(&confirmed_entry)?).ok())
        {
            return Ok(Ok((None, confirmed)));
        }

        let stop = Stop::default();
        let pool = pool(self.options, &stop)?.with_budget(budget.unwrap_or(u64::MAX));
        let pool = Arc::new(pool.with_results(&cache.and_then(|it| it.report(&entry)).unwrap_or_default()));

        // The kernel cannot be interrupted while it builds terms, so its thread is left behind if necessary.
        let mut outlines = outlines(run, &self.session.solving(self.stop, &unwatched))?;
        if !self.is_required {
            outlines.iter_mut().for_each(Outline::retain_sorted_proofs);
            outlines.last_mut().into_iter().for_each(Outline::retain_used_library);
        }
        let (source, solver) = (confirm::source(&run.front), Arc::clone(&pool));
        let (sender, receiver) = mpsc::channel();
        let search = move || drop(sender.send(confirm::search::search(&source, &outlines, &*solver)));
        budget::threads::builder().spawn(search).context("cannot start a thread")?;
        let mut found = self.wait(&receiver, budget.filter(|_| self.has_watchdog).map(watchdog_time));
        let is_exhausted = pool.is_exhausted() || matches!(found, Ok(None));
        stop.set(Reason::Time);
        if matches!(found, Ok(None)) {
            // Without a solver, the search soon ends with what it has confirmed.
            found = self.wait(&receiver, Some(TIME_TO_FINISH));
        }
        tracing::debug!(budget, spent = pool.spent(), "kernel finished");

        if let Some(cache) = cache {
            cache.store_report(&entry, &pool.export());
        }
        let (certificate, report) = match found? {
            Some(Ok(found)) => found,
            Some(Err(error)) => return Ok(Err(error.message)),
            None if self.stop.is_set() => return Ok(Err(STOPPED.to_owned())),
            None => return Ok(Err(OUT_OF_BUDGET.to_owned())),
        };
        let mut confirmation = confirmation(report, &pool)?;
        for theorem in confirmation.theorems.iter_mut().filter(|it| is_exhausted && it.outcome.is_err()) {
            theorem.outcome = Err(OUT_OF_BUDGET.to_owned());
        }

        if let Some(cache) = cache.filter(|_| !is_exhausted) {
            cache.store_report(&confirmed_entry, &serde_json::to_string(&confirmation)?);
        }
        Ok(Ok((Some(certificate), confirmation)))
    }

    /// Waits for a result, unless the run is stopped or the processor time is over.
    fn wait<T>(&self, receiver: &mpsc::Receiver<T>, allowed: Option<Duration>) -> Result<Option<T>> {
        let stopwatch = Stopwatch::start();
        while !self.stop.is_set() && allowed.is_none_or(|allowed| stopwatch.elapsed() < allowed) {
            match receiver.recv_timeout(TICK) {
                Ok(result) => return Ok(Some(result)),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return Err(anyhow!("the kernel has crashed")),
            }
        }
        Ok(None)
    }
}

/// The name under which the cache has the results of the kernel's last queries for a module.
fn cache_entry(run: &Run) -> String {
    format!("kernel {} {}", engine::identity::z3_version(), run.front.identity(false))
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

/// Writes the certificate of the only module, and those of its wider families beside it: `proof.2.json` and so on.
pub(super) fn write_certificate(path: &Path, certificates: &[Vec<Certificate>]) -> Result<()> {
    let [families] = certificates else {
        bail!(
            "`{}` is not written: a certificate is for one module with a proof, and there are {}",
            path.display(),
            certificates.len()
        );
    };

    for (number, certificate) in (1..).zip(families) {
        let path = if number == 1 { path.to_owned() } else { path.with_extension(format!("{number}.json")) };
        engine::files::write(&path, serde_json::to_string_pretty(certificate)? + "\n")?;
    }
    Ok(())
}
