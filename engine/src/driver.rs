//! Proves a problem: checks its model briefly, and has each of its families searched and audited.

use std::sync::OnceLock;
use std::time::Duration;

use anyhow::Result;
use audit::model::outcome::ModelOutcome;
use audit::run::Run;
use problem::Problem;
use problem::select::Selection;
use resources::usage::timed;
use sorted_prover::answers::Judging;
use sorted_prover::decomposed::{Decomposed, Extras, PLAIN};
use sorted_prover::imported::ImportRun;
use sorted_prover::search::stored::StoredProof;
use sorted_prover::solving::{Solving, Techniques};
use verdict::gate::Demand;

use crate::account::Account;
use crate::kept::ProofFile;
use crate::search::{self, Terms};
use crate::strict::prove_strictly;
use crate::{confirm, families};

/// A problem, and how it is to be attempted.
#[derive(Debug)]
pub struct Request {
    /// The problem, perhaps with the derivations that the search starts from.
    pub decomposed: Decomposed,
    /// The proof that the search starts from; by default, the last one in the cache.
    pub stored: Option<StoredProof>,
    /// What the run is for.
    pub purpose: Purpose,
    /// What the kernel must check. By default it is not asked, and then no proof passes the usual gate.
    pub kernel: Demand,
    /// Whether it is to leave a certificate of all that it can confirm, for the [proof file](crate::kept::write).
    pub wants_certificate: bool,
}

/// What a run is for. It chooses the methods of the search, and their settings.
#[derive(Clone, Debug, Default)]
pub enum Purpose {
    /// Proving the theorems.
    #[default]
    Prove,
    /// [Judging](crate::conjuncts) the invariants together, without a search for others.
    Judge(Judging),
    /// Proving the theorems, with as much inference as these options allow.
    Infer(infer::Options),
}

impl From<Decomposed> for Request {
    fn from(decomposed: Decomposed) -> Self {
        Self {
            decomposed,
            stored: None,
            purpose: Purpose::Prove,
            kernel: Demand::Waived,
            wants_certificate: false,
        }
    }
}

impl From<Problem> for Request {
    fn from(problem: Problem) -> Self {
        Self::new(problem, PLAIN)
    }
}

impl Request {
    /// A request to prove a problem, whose obligations are to have some optional outputs.
    pub fn new(problem: Problem, extras: Extras) -> Self {
        Decomposed { problem, decomposition: None, extras }.into()
    }

    /// The problem.
    pub fn problem(&self) -> &Problem {
        &self.decomposed.problem
    }

    /// The same request for another problem.
    #[must_use]
    pub fn for_problem(&self, problem: Problem) -> Self {
        Self {
            stored: self.stored.clone(),
            purpose: self.purpose.clone(),
            kernel: self.kernel,
            wants_certificate: self.wants_certificate,
            ..Self::new(problem, self.decomposed.extras)
        }
    }

    /// A copy without derivations or samples.
    #[must_use]
    pub fn afresh(&self) -> Self {
        self.for_problem(self.problem().afresh())
    }
}

/// Proves the selected theorems of a module, after a brief check of its configured model. An error means that a query could
/// not be written to a file.
pub fn prove(request: impl Into<Request>, selection: &Selection, solving: &Solving<'_>) -> Result<Run> {
    prove_with(request.into(), selection, solving, LastChecks::Due)
}

/// Whether the families that are reported get the costly checks of the audit: witnesses for their scope, and the kernel's
/// confirmation.
#[derive(Clone, Copy)]
pub(crate) enum LastChecks {
    Due,
    Skipped,
}

/// [`prove`], which also selects whatever a selected theorem rests on. Which theorems those are shows only in a proof.
pub fn prove_with_premises(request: Request, selection: &Selection, solving: &Solving<'_>) -> Result<Run> {
    if selection.is_everything() || selection.is_sharded() {
        return prove(request, selection, solving);
    }
    let mut selection = selection.clone();
    loop {
        let run = prove(request.afresh(), &selection, solving)?;
        let runs = [&run].into_iter().chain(run.wider().iter().map(|it| &it.run));
        let premises = runs.flat_map(|it| &it.proof).flat_map(|proof| &proof.verdicts.unselected_premises);
        if !selection.add_names(premises) {
            return Ok(run);
        }
    }
}

/// [`prove`] for a study of the obligations. Those of the sorted prover show more, so the kernel's proofs are taken only if
/// some theorem has no other.
pub fn prove_for_study(
    request: impl Into<Request>,
    selection: &Selection,
    solving: &Solving<'_>,
) -> Result<Run> {
    let request = request.into();
    let unproved = request.afresh();
    let sorted = prove(request, selection, &solving.without(Techniques::KERNEL))?;
    if sorted.has_open_theorem() && !solving.stop.is_set() {
        prove(unproved, selection, solving)
    } else {
        Ok(sorted)
    }
}

/// [`prove`] without the last checks. No scope is "all sizes", and no proof is confirmed.
pub fn prove_without_last_checks(
    request: impl Into<Request>,
    selection: &Selection,
    solving: &Solving<'_>,
) -> Result<Run> {
    prove_with(Request { kernel: Demand::Waived, ..request.into() }, selection, solving, LastChecks::Skipped)
}

/// [`prove`], with or without the last checks.
pub(crate) fn prove_with(
    request: Request,
    selection: &Selection,
    solving: &Solving<'_>,
    last_checks: LastChecks,
) -> Result<Run> {
    if !solving.has(Techniques::ASSUMPTIONS) {
        return prove_strictly(request, selection, solving, last_checks);
    }
    families::prove(request, selection, solving, &|_| {}, last_checks)
}

/// Proves a module without a configuration within this much work, whatever its author has written.
pub(crate) fn prove_within(problem: Problem, work: Duration, solving: &Solving<'_>) -> Result<Run> {
    let terms = Terms {
        selection: Selection::everything(),
        goals: None,
        conjectures: &[],
        narrower_tables: &[],
        proof_file: &ProofFile::default(),
        account: &Account::new(work),
        kept: Duration::ZERO,
        is_all_charged: true,
        written: &OnceLock::new(),
    };
    prove_family(Request { stored: Some(StoredProof::default()), ..problem.into() }, None, terms, solving)
}

/// Proves a module whose theorems another uses.
pub(crate) fn prove_import(problem: Problem, solving: &Solving<'_>) -> Result<Option<ImportRun>> {
    let run = prove_without_last_checks(problem, Selection::everything(), solving)?;
    let (Some(proof), Some(typed)) = (&run.proof, &run.problem.typed) else { return Ok(None) };
    // A written proof may use an assumption that sort inference ignores. No instance would have to prove that.
    let mut written = run.ledger.written().into_iter().flat_map(|written| written.theorems.values());
    if proof.verdicts.internal.is_empty() && written.any(|proof| !proof.ignored.is_empty()) {
        return Ok(None);
    }
    Ok(Some(ImportRun {
        typed: typed.clone(),
        implicit: audit::assumptions::added_assumptions(&run).cloned().collect(),
        proved: run.proved_theorems().collect(),
        costs: audit::run::needed(proof).iter().map(|idx| proof.attempts[idx].rlimit).collect(),
        internal: proof.verdicts.internal.clone(),
        outlines: confirm::outlines::of_import(&run),
    }))
}

/// Checks the configured model of a module briefly, if it has one.
pub fn check_model(problem: &mut Problem, solving: &Solving<'_>) -> Option<ModelOutcome> {
    let model = problem.model.as_ref()?;
    Some(ModelOutcome::from_check(model, timed(&mut problem.times.search, || model.check(solving))))
}

/// Searches for the proofs of one family and audits them, unless the brief check of its model has settled the run.
pub(crate) fn prove_family(
    mut request: Request,
    mut checked: Option<ModelOutcome>,
    terms: Terms<'_>,
    solving: &Solving<'_>,
) -> Result<Run> {
    // A selection asks about particular obligations, whatever the model does.
    let is_settled =
        terms.selection.is_everything() && checked.as_mut().is_some_and(|it| it.settles(request.problem()));
    let found = if is_settled { None } else { search::search(&mut request, terms, solving)? };

    let Request { decomposed: Decomposed { problem, decomposition, .. }, purpose, .. } = request;
    if let Some(found) = found {
        return Ok(audit::audit(problem, found, checked, terms.selection, solving));
    }
    let mut run =
        Run { decomposition, judging: purpose.judging().cloned(), ..Run::unproved(problem, checked) };
    if let Some(reason) = solving.stop.reason().filter(|_| !is_settled && !run.problem.has_errors()) {
        run.record_stop(reason);
    }
    Ok(run)
}

impl Purpose {
    /// The options of judging, if that is the purpose.
    pub(crate) fn judging(&self) -> Option<&Judging> {
        if let Self::Judge(judging) = self { Some(judging) } else { None }
    }
}
