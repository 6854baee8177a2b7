//! The last check of the audit: has the kernel check the proofs of a run, without limits for `--kernel` and `--write`, and otherwise
//! within a budget and with the cache. [`verdict::gate`] then decides which proofs count.
//!
//! It is no method of the search, because the kernel must be given exactly the assumptions that the report lists. The other
//! checks decide those.

mod budget;
mod known;
pub mod outlines;

use std::collections::BTreeSet;

use ::confirm::outline::Outline;
use anyhow::Result;
use audit::assumptions::added_assumptions;
use audit::run::Run;
use kernel::certificate::Certificate;
use problem::Problem;
use project::texts::hash_sources;
use resources::Resources;
use sorted_prover::solving::Solving;
use untyped_prover::confirm::{STOPPED, certify};
use verdict::confirmation::{Confirmation, TheoremConfirmation};
use verdict::gate::{Demand, NOT_ATTEMPTED};

use crate::confirm::budget::default_budget;
use crate::driver::Request;
use crate::identity::STAGES;
use crate::kept::ProofFile;

/// Confirms the proved theorems of one family, and records the result beside its other side checks. The shards of a proof
/// are left to `merge`, since the kernel checks only whole theorems.
pub(crate) fn check(
    run: &mut Run,
    request: &Request,
    proof_file: &ProofFile,
    solving: &Solving<'_>,
) -> Result<()> {
    let is_shard = run.proof.as_ref().is_some_and(|it| it.verdicts.is_sharded && it.verdicts.is_partial);
    if request.kernel == Demand::Waived || is_shard {
        return Ok(());
    }
    let is_required = request.kernel == Demand::Strict;
    let kernel =
        KernelRun { solving, proof_file, is_required, is_whole: is_required || request.wants_certificate };
    if let (Some((certificate, confirmation)), Some(proof)) = (kernel.confirm(run)?, &mut run.proof) {
        proof.kernel = Some(confirmation);
        proof.certificates.extend(certificate);
    }
    Ok(())
}

/// Gives some theorems of a run the kernel's results for a wider family, from which they are reported.
pub(crate) fn adopt(reported: &mut Run, wider: &Run, theorems: &BTreeSet<String>) {
    let (Some(proof), Some(other)) = (&mut reported.proof, &wider.proof) else { return };
    if proof.kernel.is_none() && other.kernel.is_none() {
        return;
    }
    let own = proof.kernel.get_or_insert_default();
    own.theorems.retain(|it| !theorems.contains(&it.name));
    own.theorems.extend(
        other.kernel.iter().flat_map(|it| &it.theorems).filter(|it| theorems.contains(&it.name)).cloned(),
    );
    sort_theorems(own, &reported.problem);
    proof.certificates.extend_from_slice(&other.certificates);
}

fn sort_theorems(confirmation: &mut Confirmation, problem: &Problem) {
    confirmation
        .theorems
        .sort_by_key(|it| problem.theorems().find(|theorem| problem.facts()[*theorem].name == it.name));
}

/// How the kernel is run.
struct KernelRun<'a> {
    solving: &'a Solving<'a>,
    proof_file: &'a ProofFile,
    /// Whether nothing else counts: neither the cache, nor what it has proved during the search.
    is_required: bool,
    /// Whether it checks a whole certificate, without a budget.
    is_whole: bool,
}

/// The kernel's result, with the certificate that it has checked, unless the result was known.
type Confirmed = (Option<Certificate>, Confirmation);

impl KernelRun<'_> {
    /// Confirms the proved theorems of one family. Unless confirmation is required, an error only leaves them unconfirmed.
    fn confirm(&self, run: &Run) -> Result<Option<Confirmed>> {
        let proved: Vec<String> =
            proved_theorems(run).into_iter().map(|theorem| run.name(theorem).to_owned()).collect();
        if run.proof.is_none() || (proved.is_empty() && !self.is_required) {
            return Ok(None);
        }
        let unconfirmed = |reason: &str| {
            let theorems = proved.iter().map(|name| TheoremConfirmation::new(name, Err(reason.to_owned())));
            Confirmation { theorems: theorems.collect(), ..Confirmation::default() }
        };

        // Unless a certificate is required, a proof that the kernel has found needs no second look.
        let (mut certificate, mut confirmation) = (None, unconfirmed(NOT_ATTEMPTED));
        known::add_known_proofs(run, &mut confirmation, true);
        if self.is_whole || !confirmation.unconfirmed().is_empty() {
            (certificate, confirmation) = match self.search(run) {
                Ok(Ok(found)) => found,
                Ok(Err(reason)) => (None, unconfirmed(&reason)),
                Err(error) if self.is_required => return Err(error),
                Err(error) => (None, unconfirmed(&format!("{error:#}"))),
            };
            // The kernel's report leaves out the theorems of extended modules that it has not attempted.
            for (position, name) in proved.iter().enumerate() {
                if confirmation.named(name).count()
                    <= proved[..position].iter().filter(|it| *it == name).count()
                {
                    confirmation.theorems.push(TheoremConfirmation::new(name, Err(NOT_ATTEMPTED.to_owned())));
                }
            }
            known::add_known_proofs(run, &mut confirmation, !self.is_required);
            if !self.is_required {
                known::add_corollaries(run, &mut confirmation);
            }
        }

        confirmation.theorems.retain(|it| self.is_required || proved.contains(&it.name));
        sort_theorems(&mut confirmation, &run.problem);
        confirmation.is_required = self.is_required;
        self.search_only_model(run, &mut confirmation);
        Ok(Some((certificate, confirmation)))
    }

    /// Marks the unconfirmed properties that a complete search of a model without parameters shows.
    fn search_only_model(&self, run: &Run, confirmation: &mut Confirmation) {
        let Some(model) = run.problem.model.as_ref().filter(|_| !self.is_required) else { return };
        let work = crate::schedule::unit(self.solving);
        let names: Vec<String> = confirmation.theorems.iter().map(|it| it.name.clone()).collect();
        for theorem in confirmation.theorems.iter_mut().filter(|it| it.outcome.is_err()) {
            // A theorem of the module may have the name of a property.
            theorem.is_searched = names.iter().filter(|it| **it == theorem.name).count() == 1
                && model.is_settled_by_search(&theorem.name, work, &self.solving.resources);
        }
    }

    /// Searches for a certificate. The inner error says why there is none.
    fn search(&self, run: &Run) -> Result<Result<Confirmed, String>> {
        let solving = self.solving;
        let cache = solving.cache.filter(|_| !self.is_required);
        let (entry, confirmed_entry) = (cache_entry(run), confirmed_entry(run));
        if let Some(confirmed) = cache
            .filter(|_| !self.is_whole)
            .and_then(|it| serde_json::from_str(&it.kernel_results(&confirmed_entry)?).ok())
        {
            return Ok(Ok((None, confirmed)));
        }
        if solving.stop.is_set() {
            return Ok(Err(STOPPED.to_owned()));
        }

        let mut outlines = outlines::outlines(run);
        let mut source = run.kernel_source();
        if self.is_whole {
            outlines::add_kept(&mut outlines, self.proof_file.modules(&run.problem), &run.problem);
        } else {
            // `confirm` checks the written proofs of the root module only, so a saved certificate must do without these.
            source.proved.extend(outlines.iter().map(|it| (it.module.clone(), it.written.clone())));
            outlines.iter_mut().for_each(Outline::retain_sorted_proofs);
            outlines.last_mut().into_iter().for_each(Outline::retain_used_library);
        }
        let budget = (!self.is_whole).then(|| default_budget(run, solving));
        let certified = certify(source, outlines, budget, &entry, Resources { cache, ..solving.resources })?;

        if let (Ok((_, confirmation)), Some(cache)) = (&certified, cache.filter(|it| !it.is_enforced())) {
            // Another run may find another proof of the same theorems, so only a success is kept.
            let is_confirmed = |theorem: usize| {
                confirmation.confirms(run.name(theorem)) || run.kernel_proof(theorem).is_some()
            };
            if proved_theorems(run).into_iter().all(is_confirmed) {
                cache.store_report(&confirmed_entry, &serde_json::to_string(confirmation)?);
            }
        }
        Ok(certified.map(|(certificate, confirmation)| (Some(certificate), confirmation)))
    }
}

/// The proved theorems of the user's modules. One of the library counts only through those that need it.
fn proved_theorems(run: &Run) -> Vec<usize> {
    run.proved_theorems().filter(|theorem| !run.problem.is_standard(*theorem)).collect()
}

/// The name under which the cache has the results of the kernel's last queries for a module.
fn cache_entry(run: &Run) -> String {
    format!("kernel {} {}", crate::identity::z3_version(), run.problem.identity(false))
}

/// The name under which the cache has the kernel's result for exactly these sources, theorems and assumptions.
fn confirmed_entry(run: &Run) -> String {
    let proved: Vec<&str> = run.proved_theorems().map(|theorem| run.name(theorem)).collect();
    let assumed: Vec<_> = added_assumptions(run).collect();
    let family = run.problem.model.as_ref().map(|model| (&model.family().dropped, &model.family().kept));

    let claims = format!("{:?}", (hash_sources(&run.problem.sources), proved, assumed, family));
    format!("confirmed {} {STAGES} {claims}", cache_entry(run))
}
